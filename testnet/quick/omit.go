package quick

import (
	"testing"

	"example.org/hotline/testnet/long"
)

// Omit skips t in an ordinary run, as long.Test does, but not under the race detector. It is for a
// slow test with goroutines. cause says why the test is slow.
func Omit(t testing.TB, cause string) {
	t.Helper()
	if !race {
		long.Test(t, cause)
	}
}

// Thorough reports whether a sweep is to be whole: it is wherever [Omit] skips nothing.
func Thorough() bool { return race || long.Asked() }
