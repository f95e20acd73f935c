// Package long lets slow tests be skipped in an ordinary run. Such a test starts by calling [Test].
package long

import (
	"os"
	"testing"
)

// Variable is the environment variable that turns the slow tests on.
const Variable = "HOTLINE_LONG"

// Asked reports whether the slow tests are turned on.
func Asked() bool { return os.Getenv(Variable) != "" }

// Test skips t unless slow tests are enabled. cause says why the test is slow.
func Test(t testing.TB, cause string) {
	t.Helper()
	if !Asked() {
		t.Skipf("%s: set %s=1 to run this test", cause, Variable)
	}
}
