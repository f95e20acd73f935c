// This folder has the tests of those packages below it that are tested through their exported names
// alone. Each file is named after its package. They share one test program, because to link one for
// each takes far longer than to run it.
package officer_test
