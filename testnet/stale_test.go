package testnet_test

import (
	"bytes"
	"encoding/json"
	"flag"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer"
	"example.org/hotline/testnet/long"
	"example.org/hotline/testnet/network"
)

var (
	staleDesk = flag.String("stale.desk", "", "the hotline program of another version, for TestNoStaleAnswerPasses")
	staleNode = flag.String("stale.node", "", "the testnet program of another version, for TestNoStaleAnswerPasses")
)

// Promise: commands leave a node that is cut off from its group or is being replaced. If no node
// has a leader, they show what there is with its age, and neither "nothing waits" nor a backup
// passes for current.
func TestNoStaleAnswerPasses(t *testing.T) {
	t.Parallel() // mostly waits for timeouts
	long.Test(t, "builds and runs whole daemons")
	terms, _ := hotline.Profile("standard")
	options, program := network.Options{Dir: t.TempDir(), Parties: 2, Nodes: 3, Terms: terms, Relay: true}, *staleDesk
	if *staleNode != "" {
		options.Program = []string{*staleNode, "node"}
	}
	if program == "" {
		program = filepath.Join(t.TempDir(), "hotline")
		check(t, network.BuildPrograms(t.Context(), filepath.Dir(program), "hotline"))
	}
	w, err := network.New(options)
	check(t, err)
	t.Cleanup(func() { check(t, w.Close()) })
	check(t, w.Start(t.Context()))
	check(t, w.Ready(t.Context()))
	xb, dir := w.Party("XB"), t.TempDir()
	cutOff := func(n *network.Node) {
		for _, other := range xb.Nodes {
			w.Cut(n, other)
			w.Cut(other, n)
		}
	}
	// expect runs a command, and looks for texts in all that it prints.
	expect := func(post, line string, exit int, texts ...string) (stdout string) {
		t.Helper()
		var out, complaints strings.Builder
		cmd := exec.CommandContext(t.Context(), program, append([]string{"--home", xb.Officer(post).Home},
			strings.Fields(line)...)...)
		cmd.Dir, cmd.Stdout, cmd.Stderr = dir, &out, &complaints
		_ = cmd.Run() // the exit code is checked
		all, ok := out.String()+complaints.String(), cmd.ProcessState.ExitCode() == exit
		for _, text := range texts {
			ok = ok && strings.Contains(all, text)
		}
		if !ok {
			t.Errorf("hotline %s: want exit %d and %q, got %v:\n%s", line, exit, texts, cmd.ProcessState, all)
		}
		return out.String()
	}

	cutOff(xb.Nodes[0]) // commands try it first
	_, err = xb.Leader(t.Context(), xb.Nodes[0])
	check(t, err)
	flash, _, err := w.Party("XA").Officer("L1").Say(t.Context(), network.Letter{Kind: hotline.KindText,
		Precedence: hotline.Flash, To: []hotline.Party{"XB"}, Body: &hotline.Note{Text: "Power stations are attacked."}})
	check(t, err)
	var index uint64
	eventually(t, func() error {
		v, _, err := xb.Officer("L1").Show(t.Context(), flash.ID)
		if err == nil {
			index = v.Item.Index
		}
		return err
	})
	expect("L1", "inbox", 0, flash.ID.Short())
	expect("L1", "inbox --json", 0, flash.ID.String())
	expect("L1", "ack", 1, "Power stations are attacked.", "not confirmed")
	var copied struct{ Size uint64 }
	if err := json.Unmarshal([]byte(expect("T1", "backup first --json", 0)), &copied); err != nil || copied.Size <= index {
		t.Errorf("the backup has %d entries, and the FLASH is entry %d: %v", copied.Size, index, err)
	}

	// The node is replaced by an empty one, which cannot join yet.
	check(t, xb.Nodes[0].Stop())
	home := filepath.Dir(xb.Nodes[0].Log)
	check(t, os.RemoveAll(filepath.Join(home, "data")))
	settings, err := os.ReadFile(filepath.Join(home, "hotlined.toml"))
	check(t, err)
	settings = bytes.Replace(settings, []byte("join = false"), []byte("join = true"), 1)
	check(t, os.WriteFile(filepath.Join(home, "hotlined.toml"), settings, 0o600))
	check(t, xb.Nodes[0].Start(t.Context()))
	expect("L1", "inbox", 0, flash.ID.Short())
	expect("L1", "ack "+flash.ID.Short(), 0)

	// The leader is asked at once after it has lost its quorum, before it steps down.
	leader, err := xb.Leader(t.Context(), xb.Nodes[0])
	check(t, err)
	s, err := officer.Open(t.Context(), officer.Options{Home: xb.Officer("L1").Home})
	check(t, err)
	defer s.Close()
	listed := s.Directory().Nodes[slices.Index(xb.Nodes, leader)]
	s.Client.Use([]desk.Node{{Name: listed.Name, Addr: listed.Addr, Key: listed.Key}})
	_, err = s.Connection().Status(t.Context())
	check(t, err)
	cutOff(leader)
	ctx := desk.TrackStale(t.Context())
	if _, err := s.Connection().Status(ctx); err != nil || desk.StaleAnswer(ctx) == nil {
		t.Errorf("the answer of a deposed leader passes for current: %v", err)
	}

	const age = "min old"
	expect("L1", "ack", 1, "not-leader", age)
	expect("L1", "ack --from XA", 1, "not-leader", age)
	expect("L1", "inbox", 1, "old-answer", flash.ID.Short(), age)
	expect("L1", "inbox --json --despite old-answer", 0, `"stale"`, `"age_ms"`)
	expect("R1", "release", 1, age)
	expect("L1", "status", 1, "XB-", age)
	expect("L1", "ready", 1, "no-leader")
	for _, name := range []string{"backup", "export"} {
		expect("T1", name+" "+name, 1, "is not current", age)
		if _, err := os.Stat(filepath.Join(dir, name)); err != nil {
			t.Errorf("what is left of the group is not kept: %v", err)
		}
	}

	check(t, xb.Nodes[1].Stop())
	check(t, xb.Nodes[2].Stop())
	expect("L1", "ack", 1, "XB-1 holds nothing yet")
	expect("L1", "status", 1, "XB-1 holds nothing yet")
}
