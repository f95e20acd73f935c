//go:build !linux

package network

import (
	"os/exec"
	"syscall"
)

// SetProcessGroup gives the process its own process group, so that Ctrl-C reaches only the testnet.
// If the testnet dies, the process exits because its standard input closes.
func SetProcessGroup(cmd *exec.Cmd) {
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
}
