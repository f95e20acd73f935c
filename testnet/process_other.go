//go:build !linux

package testnet

import (
	"os/exec"
	"syscall"
)

// setProcessGroup gives the process its own process group, so that Ctrl-C reaches only the testnet.
// If the testnet dies, the process exits because its standard input closes.
func setProcessGroup(cmd *exec.Cmd) {
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
}
