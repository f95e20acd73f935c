//go:build !linux

package testnet

import (
	"os/exec"
	"syscall"
)

// tie puts the process into a group of its own, so that Ctrl-C at the terminal reaches only the
// testnet. If the testnet dies, the end of standard input ends the process.
func tie(cmd *exec.Cmd) {
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
}
