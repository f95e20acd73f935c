package network

import (
	"os/exec"
	"syscall"
)

// SetProcessGroup gives the process its own process group, so that Ctrl-C reaches only the testnet,
// which then stops its nodes in order. If the testnet dies, the kernel kills the process, even a
// frozen one.
func SetProcessGroup(cmd *exec.Cmd) {
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true, Pdeathsig: syscall.SIGKILL}
}
