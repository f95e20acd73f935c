package quick

import (
	"flag"
	"testing"

	"example.org/hotline/testnet/long"
)

// Omit skips a slow test in an ordinary run. Unlike [long.Test], it lets the test run when -run
// has chosen it, and when -update is to rewrite all golden files. cause says why the test is slow.
func Omit(t testing.TB, cause string) {
	t.Helper()
	wanted := false
	flag.Visit(func(f *flag.Flag) { wanted = wanted || f.Name == "test.run" || f.Name == "update" })
	if !wanted {
		long.Test(t, cause)
	}
}
