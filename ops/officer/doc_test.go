package officer_test

// This folder also has the tests of those packages below it that are tested through their exported
// names alone. Most such files are named after their package. They share one test program, because
// to link one for each takes far longer than to run it.
