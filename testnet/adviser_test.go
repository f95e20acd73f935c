package testnet_test

import (
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"syscall"
	"testing"
	"time"

	"example.org/hotline/testnet/long"
	"example.org/hotline/testnet/network"
)

// Promise: an adviser reads one case and no other, and an outsider verifies the adviser's finding
// from a dossier that holds no address of the attack. The session uses only the real programs.
func TestAdviserReadsOneCase(t *testing.T) {
	t.Parallel() // mostly waits for other programs
	long.Test(t, "builds and runs whole daemons")
	root, err := filepath.Abs("..")
	if err != nil {
		t.Fatal(err)
	}
	work, bin := t.TempDir(), t.TempDir()
	check(t, network.BuildPrograms(t.Context(), bin, "hotline", "hotlined", "hotline-audit"))
	ctx, cancel := context.WithTimeout(t.Context(), 8*time.Minute)
	defer cancel()
	cmd := exec.CommandContext(ctx, "bash", filepath.Join(root, "testnet/testdata/adviser.sh"))
	cmd.Dir, cmd.SysProcAttr, cmd.WaitDelay = work, &syscall.SysProcAttr{Setpgid: true}, 5*time.Second
	cmd.Cancel = func() error { return syscall.Kill(-cmd.Process.Pid, syscall.SIGKILL) }
	cmd.Env = append(os.Environ(), "PATH="+bin+":"+os.Getenv("PATH"), "VERIFIER="+root+"/hotline/testdata/verifier",
		"XA="+freeUDP(t), "XB="+freeUDP(t), "XE="+freeUDP(t))
	out, err := cmd.CombinedOutput()
	endDaemons(t, work)
	if t.Logf("%s", out); err != nil {
		t.Fatal(err)
	}
}
