//go:build !unix

package page

import "os/exec"

// isolate returns the function that kills cmd. Nodes run only on Unix, but the officer's program
// links this package everywhere.
func isolate(cmd *exec.Cmd) (kill func() error) { return func() error { return cmd.Process.Kill() } }
