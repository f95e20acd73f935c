//go:build unix

package page

import (
	"os/exec"
	"syscall"
)

// useOwnProcessGroup makes cmd start its own process group, and returns the function that kills
// that group.
func useOwnProcessGroup(cmd *exec.Cmd) (kill func() error) {
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	return func() error { return syscall.Kill(-cmd.Process.Pid, syscall.SIGKILL) }
}
