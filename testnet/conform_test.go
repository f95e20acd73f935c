package testnet

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"syscall"
	"testing"

	"example.org/hotline/ops/input/strict"
	"example.org/hotline/testnet/conform"
	"example.org/hotline/testnet/long"
	"example.org/hotline/testnet/network"
)

// peerModule is the second implementation, from the root of this module.
const peerModule = "hotline/testdata/peer"

func noError(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// Promise: a state can write its own peer, test it, talk to hotlined, and be judged fairly.
func TestSecondImplementation(t *testing.T) {
	t.Parallel()                       // mostly waits for other programs
	source, overlay := faultOverlay(t) // every run checks that the edits fit
	long.Test(t, "builds and runs two implementations")
	bin := buildWithPeers(t, "./cmd/...", source, overlay)
	for name, test := range map[string]func(*testing.T){
		"hotlined conforms": func(t *testing.T) { bin.conforms(t, bin.hotlined(t)) },
		"peer conforms":     func(t *testing.T) { bin.conforms(t, bin.peer(t)) },
		"FLASH each way":    bin.exchangeFlashes,
		"missed deadline":   bin.missDeadline,
		"recovery":          bin.recoverBesidePeer,
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			test(t)
		})
	}
	bin.catches(t, quickFaults, "2m")
}

// buildWithPeers builds programs of this module, the peer, and the peer with the planted faults.
func buildWithPeers(t *testing.T, programs, source, overlay string) programFolder {
	if err := network.DependOnSources(".."); err != nil {
		t.Fatal(err)
	}
	bin := programFolder(t.TempDir())
	for _, args := range [][]string{
		{"-C", "..", "-buildvcs=false", "-o", string(bin), programs},
		{"-C", source, "-buildvcs=false", "-o", bin.path("peer")},
		{"-C", source, "-buildvcs=false", "-o", bin.path("faulty-peer"), "-overlay", overlay},
	} {
		if out, err := exec.CommandContext(t.Context(), "go", append([]string{"build"}, args...)...).CombinedOutput(); err != nil {
			t.Fatalf("go build %v: %v\n%s", args, err, out)
		}
	}
	return bin
}

// programFolder holds the programs of both implementations.
type programFolder string

func (bin programFolder) path(name string) string { return filepath.Join(string(bin), name) }

// drivenParty is a party behind the --command of testnet conform.
type drivenParty struct{ command, address, dir string }

func (bin programFolder) peer(t *testing.T) drivenParty { return bin.drive(t, bin.path("peer"), "") }

func (bin programFolder) hotlined(t *testing.T) drivenParty {
	script, err := filepath.Abs("testdata/conform-hotlined.sh")
	noError(t, err)
	return bin.drive(t, script, "")
}

// drive gives a command a folder and an address of its own.
func (bin programFolder) drive(t *testing.T, command, fault string) drivenParty {
	ports, err := network.FreePorts(1)
	noError(t, err)
	p := drivenParty{command: filepath.Join(t.TempDir(), "drive"), address: ports[0], dir: t.TempDir()}
	script := fmt.Sprintf(`#!/bin/sh
cd %s && PARTY_DIR=. PARTY_ADDRESS=%s PEER_FAULT=%s PATH=%s:$PATH exec %s "$@"
`, strict.Shell(p.dir), p.address, fault, strict.Shell(string(bin)), strict.Shell(command))
	syscall.ForkLock.RLock() // a child that inherits the open file would keep it from being run
	defer syscall.ForkLock.RUnlock()
	noError(t, os.WriteFile(p.command, []byte(script), 0o700))
	return p
}

// runJSON runs a program, decodes its output into v, and returns its exit code.
func (bin programFolder) runJSON(t *testing.T, v any, program string, args ...string) int {
	t.Helper()
	var lines bytes.Buffer
	cmd := exec.Command(bin.path(program), append(args, "--json")...)
	cmd.Stderr = &lines
	out, err := cmd.Output()
	if t.Logf("%s: %v\n%s", program, err, &lines); json.Unmarshal(out, v) != nil {
		t.Fatalf("%s printed %s", program, out)
	}
	return cmd.ProcessState.ExitCode()
}

func (bin programFolder) conform(t *testing.T, p drivenParty, flags ...string) (report conform.Report, exit int) {
	ports, err := network.FreePorts(1)
	noError(t, err)
	dir := t.TempDir()
	t.Cleanup(func() {
		if log, err := os.ReadFile(filepath.Join(dir, "commands.log")); err == nil && t.Failed() {
			t.Logf("%s", log)
		}
	})
	args := []string{"conform", p.address, "--listen", ports[0], "--command", p.command, "--dir", dir, "--wait", "2m"}
	exit = bin.runJSON(t, &report, "testnet", append(args, flags...)...)
	return report, exit
}

func (bin programFolder) conforms(t *testing.T, p drivenParty) {
	if report, exit := bin.conform(t, p, "--optional"); exit != 0 || report.Reached != conform.Record ||
		report.Optional != conform.Passed {
		t.Errorf("reached the level %s, the optional part %s, exit code %d", report.Reached, report.Optional, exit)
	}
}
