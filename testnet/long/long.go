// Package long skips slow tests in an ordinary run. Start with Test.
package long

import (
	"os"
	"testing"
)

// Variable is the environment variable that turns the slow tests on.
const Variable = "HOTLINE_LONG"

// Asked reports whether the slow tests are turned on.
func Asked() bool { return os.Getenv(Variable) != "" }

// Test skips a slow test unless the slow tests are turned on. cause is the reason for its long
// time.
func Test(t testing.TB, cause string) {
	t.Helper()
	if !Asked() {
		t.Skipf("%s: set %s=1 to run this test", cause, Variable)
	}
}
