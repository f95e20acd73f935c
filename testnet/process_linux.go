package testnet

import (
	"os/exec"
	"syscall"
)

// tie puts the process into a group of its own, so that Ctrl-C at the terminal reaches only the
// testnet, which then ends its nodes in order. If the testnet dies, the kernel kills the process,
// even a frozen one.
func tie(cmd *exec.Cmd) {
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true, Pdeathsig: syscall.SIGKILL}
}
