//go:build !unix

package page

import "os/exec"

// useOwnProcessGroup returns the function that kills cmd. Nodes run only on Unix, but the officer's
// program links this package everywhere.
func useOwnProcessGroup(cmd *exec.Cmd) (kill func() error) {
	return func() error { return cmd.Process.Kill() }
}
