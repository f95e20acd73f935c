package testnet

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"

	"example.org/hotline/ops/strict"
	"example.org/hotline/testnet/internal/conform"
	"example.org/hotline/testnet/long"
)

// peerModule is the second implementation, from the root of this module.
const peerModule = "hotline/testdata/peer"

// plantedFaults are mistakes that an implementer might make. Each is named after the check that
// must catch it, and is active when $PEER_FAULT has that name.
var plantedFaults = []struct {
	check, got string
	edit
}{
	{"possession", "bad-signature", edit{"join.go", "possessionMessage(me.Party,",
		`possessionMessage(planted("possession", "XX", me.Party),`}},
	{"wrong-listener", "a question to the stranger", edit{"endpoint.go", "!ok || want != nil && r != *want",
		`planted("wrong-listener", !ok && want == nil, !ok || want != nil && r != *want)`}},
	{"padding", "an empty code", edit{"frame.go", "!bytes.Equal(frame(content), f)",
		`planted("padding", false, !bytes.Equal(frame(content), f))`}},
	{"receipt", "leaf hash", edit{"receive.go", "in.logged.Salt", `planted("receipt", in.entry.Salt, in.logged.Salt)`}},
	{"sequence", "a receipt", edit{"receive.go", "in.id() != p.id()", `planted("sequence", false, in.id() != p.id())`}},
	{"signature", "a receipt", edit{"receive.go", "p.verify(n.keysOf(from))",
		`planted("signature", nil, p.verify(n.keysOf(from)))`}},
	{"ended-key", "a receipt", edit{"receive.go", "t >= o.Revoked", `planted("ended-key", false, t >= o.Revoked)`}},
	{"acknowledge", "role", edit{"speak.go", "n.me.Liaison", `planted("acknowledge", n.me.Operator, n.me.Liaison)`}},
	{"restart", "the code duplicate", edit{"node.go", "	return n, nil\n",
		`clear(planted("restart", n.windows, nil)); return n, nil` + "\n"}},
	{"fork", "a cosignature", edit{"witness.go", "r.old > 0 && tlog.CheckTree(",
		`planted("fork", false, r.old > 0) && tlog.CheckTree(`}},
	// This export has only the genesis and the documents, so the audit alone finds nothing.
	{"export", "4 entries", edit{"export.go", "	size := n.log.size()\n", `
		defer func(all [][]byte) { n.log.entries = all }(n.log.entries)
		size := planted("export", 4, n.log.size())
		n.log.entries, n.cosigned = n.log.entries[:size], planted("export", "", n.cosigned)
`}},
}

const plantedSource = `package main

import "os"

func planted[T any](fault string, wrong, right T) T {
	if os.Getenv("PEER_FAULT") == fault {
		return wrong
	}
	return right
}
`

// faultOverlay returns the folder of the peer, and the overlay that plants every fault in it.
func faultOverlay(t *testing.T) (source, overlay string) {
	edits := []edit{{"planted.go", "", plantedSource}}
	for _, f := range plantedFaults {
		edits = append(edits, f.edit)
	}
	source, err := filepath.Abs(filepath.Join("..", peerModule))
	noError(t, err)
	overlay, err = writeBuildOverlay(source, t.TempDir(), edits)
	noError(t, err)
	return source, overlay
}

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
	bin := programFolder(t.TempDir())
	for _, args := range [][]string{
		{"-C", "..", "-buildvcs=false", "-o", string(bin), "./cmd/..."},
		{"-C", source, "-buildvcs=false", "-o", bin.path("peer")},
		{"-C", source, "-buildvcs=false", "-o", bin.path("faulty-peer"), "-overlay", overlay},
	} {
		if out, err := exec.CommandContext(t.Context(), "go", append([]string{"build"}, args...)...).CombinedOutput(); err != nil {
			t.Fatalf("go build %v: %v\n%s", args, err, out)
		}
	}
	run := func(name string, test func(*testing.T)) {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			test(t)
		})
	}
	run("hotlined conforms", func(t *testing.T) { bin.conforms(t, bin.hotlined(t)) })
	run("peer conforms", func(t *testing.T) { bin.conforms(t, bin.peer(t)) })
	run("FLASH each way", bin.exchangeFlashes)
	run("missed deadline", bin.missDeadline)
	for _, f := range plantedFaults {
		run("fault in "+f.check, func(t *testing.T) {
			report, exit := bin.conform(t, bin.drive(t, bin.path("faulty-peer"), f.check), "--only", f.check)
			failed := slices.DeleteFunc(report.Checks, func(r conform.Result) bool { return r.Outcome != conform.Failed })
			if exit != 1 || len(failed) != 1 || failed[0].Name != f.check || !strings.Contains(failed[0].Got, f.got) {
				t.Errorf("want one failure with %q, got %+v and the exit code %d", f.got, failed, exit)
			}
		})
	}
}

// programFolder holds the programs of both implementations.
type programFolder string

func (bin programFolder) path(name string) string { return filepath.Join(string(bin), name) }

// drivenParty is a party behind the --command of testnet conform.
type drivenParty struct{ command, address string }

func (bin programFolder) peer(t *testing.T) drivenParty { return bin.drive(t, bin.path("peer"), "") }

func (bin programFolder) hotlined(t *testing.T) drivenParty {
	script, err := filepath.Abs("testdata/conform-hotlined.sh")
	noError(t, err)
	return bin.drive(t, script, "")
}

// drive gives a command a folder and an address of its own.
func (bin programFolder) drive(t *testing.T, command, fault string) drivenParty {
	ports, err := freePorts(1)
	noError(t, err)
	p := drivenParty{command: filepath.Join(t.TempDir(), "drive"), address: ports[0]}
	script := fmt.Sprintf(`#!/bin/sh
cd %s && PARTY_DIR=. PARTY_ADDRESS=%s PEER_FAULT=%s PATH=%s:$PATH exec %s "$@"
`, strict.Shell(t.TempDir()), p.address, fault, strict.Shell(string(bin)), strict.Shell(command))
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
	ports, err := freePorts(1)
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
	if report, exit := bin.conform(t, p); exit != 0 || report.Reached != conform.Record {
		t.Errorf("reached the level %s, with the exit code %d", report.Reached, exit)
	}
}
