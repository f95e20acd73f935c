package testnet_test

import (
	"bytes"
	"context"
	"encoding/json"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"reflect"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/fxamacker/cbor/v2"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/hotline/timing"
	"example.org/hotline/testnet/network"
)

var checksStored = flag.Bool("stored", false, "build the last release, and open what it stores")

// Promise: what the last release has stored opens whole: keys, documents, data directories with a
// snapshot, a backup, exports and a dossier.
func TestStoredDataOfTheLastRelease(t *testing.T) {
	if !*checksStored {
		t.Skip("builds the last release from git's history: run .ci/run stored")
	}
	if err := network.CheckCommit(network.LastRelease); err != nil {
		t.Fatalf("the last release cannot be built, so its data cannot be checked: %v", err)
	}
	dir := t.TempDir()
	old, current := programs{t, t.TempDir(), dir}, programs{t, t.TempDir(), dir}
	old.must(network.BuildCommit(t.Context(), old.bin, network.LastRelease, "testnet", "hotline", "hotlined", "hotline-audit"))
	current.must(network.BuildPrograms(t.Context(), current.bin, "hotline", "hotlined", "hotline-audit"))

	s := store(old)
	t.Log("the exports and the dossier")
	for _, args := range [][]string{{"replay", "exports/XA", "exports/XB"},
		{"dossier", "--check", "dossier", "--html", filepath.Join(t.TempDir(), "verified.html")}} {
		if was, is := old.audit(args...), current.audit(args...); is != was {
			t.Errorf("hotline-audit %s exits with %d, and the release's with %d", args[0], is, was)
		}
	}

	t.Log("the ledger's state")
	checkStateReadsWhole(t, filepath.Join(dir, "backup", hotline.BackupState))

	t.Log("the backup") // XB is down, so the restored node signs nothing.
	current.must(os.Rename(filepath.Join(dir, dataOfXA), filepath.Join(dir, "kept")))
	current.run("hotlined", "restore", "--config", configOf("XA"), "--from", "backup")
	stop := current.startNode("XA")
	s.compareStatements(current)
	stop()
	current.must(os.RemoveAll(filepath.Join(dir, dataOfXA)))
	current.must(os.Rename(filepath.Join(dir, "kept"), filepath.Join(dir, dataOfXA)))

	t.Log("the data directories")
	current.startNode("XA")
	current.startNode("XB")
	s.compareStatements(current)
	if notes := current.await("XA-O1", "note", s.alert); !bytes.Contains(notes, []byte(noteText)) {
		t.Errorf("the note is lost: %s", notes)
	}
	current.await("XA-R1", "release", s.draft, "--yes")
	current.await("XB-L1", "ack", s.draft)
	current.await("XB-L1", "ack", s.unacknowledged)
}

// checkStateReadsWhole reads the release's state from a backup, which encodes it as a snapshot
// does, and writes it again. A node could lose a deadline there, and still show every statement.
func checkStateReadsWhole(t *testing.T, path string) {
	must := programs{t: t}.must
	raw, err := os.ReadFile(path)
	must(err)
	var was, is map[string]cbor.RawMessage
	must(cbor.Unmarshal(raw, &was))
	delete(was, "Sealed") // the notes and drafts, which only a node can open
	var cases []cbor.RawMessage
	must(cbor.Unmarshal(was["Cases"], &cases))
	if len(cases) == 0 {
		t.Fatal("the release has stored no case")
	}
	raw, err = cbor.Marshal(was)
	must(err)
	state, err := ledger.RestoreState(raw)
	must(err)
	raw, err = state.Snapshot()
	must(err)
	must(cbor.Unmarshal(raw, &is))
	for field := range was {
		if !bytes.Equal(is[field], was[field]) {
			t.Errorf("reading the state changes its field %s", field)
		}
	}
}

const (
	dataOfXA = "XA/XA-1/data"
	noteText = "The provider has been called."
)

func configOf(party string) string { return party + "/" + party + "-1/hotlined.toml" }

// stored is what the test remembers of the release's work.
type stored struct {
	alert, draft, unacknowledged string
	shown                        map[string]statement // by id, as XA's desk showed them
}

// statement holds the parts of "hotline show --json" that never change.
type statement struct {
	Raw  string
	Body map[string]any
}

// store has the release play its demonstration, and then leave some work open. Each party has one
// node, so that no other node can replace what one fails to read.
func store(old programs) *stored {
	old.run("testnet", "up", "--once", "--keep", "--parties", "2", "--nodes", "1", "--dir", old.dir)
	const snapshotEvery = 16 // the least that a node takes
	config := filepath.Join(old.dir, configOf("XA"))
	text, err := os.ReadFile(config)
	old.must(err)
	setting := regexp.MustCompile(`snapshot_every = \d+`)
	old.must(os.WriteFile(config, setting.ReplaceAll(text, fmt.Append(nil, "snapshot_every = ", snapshotEvery)), 0o600))
	defer old.startNode("XA")()
	defer old.startNode("XB")()

	s := &stored{shown: map[string]statement{}}
	for line := range bytes.Lines(old.await("XA-O1", "events")) {
		var event struct{ ID, Kind, Type string }
		old.must(json.Unmarshal(line, &event))
		if event.Type != "accepted" && event.Type != "received" {
			continue
		}
		s.shown[event.ID] = old.show(event.ID)
		if event.Kind == "alert" {
			s.alert = event.ID
		}
	}
	// A note and a draft are in no entry of the log. Once they are in a snapshot, only that has
	// them.
	old.await("XA-O1", "note", s.alert, "--text", noteText)
	var sent struct{ ID, Draft string }
	old.must(json.Unmarshal(old.await("XA-O1", "inquire", "--to", "XB", "--question", "Is it over?", "--releaser", "XA-R1"), &sent))
	s.draft = sent.Draft
	snapshots := filepath.Join(old.dir, dataOfXA, "raft", "snapshots", "*")
	before, _ := filepath.Glob(snapshots)
	for n := range 2 * snapshotEvery {
		old.must(json.Unmarshal(old.await("XA-O1", "send", "text", "--to", "XB", "--text", fmt.Sprint("Message ", n)), &sent))
	}
	s.unacknowledged = sent.ID
	s.shown[sent.ID] = old.show(sent.ID)
	old.until(func() error {
		if now, _ := filepath.Glob(snapshots); len(now) == 0 || reflect.DeepEqual(now, before) {
			return fmt.Errorf("no new snapshot among %q", now)
		}
		return nil
	})
	old.await("XA-T1", "backup", "backup")
	old.audit("dossier", s.alert, "--out", "dossier", "exports/XA", "exports/XB")
	return s
}

// compareStatements checks that XA's desk shows each statement as the release did. A body may gain
// fields.
func (s *stored) compareStatements(p programs) {
	for id, was := range s.shown {
		is := p.show(id)
		if is.Raw != was.Raw {
			p.t.Errorf("statement %s has other bytes", id)
		}
		for field, value := range was.Body {
			if !reflect.DeepEqual(is.Body[field], value) {
				p.t.Errorf("statement %s: %s is %v, and was %v", id, field, is.Body[field], value)
			}
		}
	}
}

// programs runs the programs of one version in the folder of the network.
type programs struct {
	t        *testing.T
	bin, dir string
}

func (p programs) must(err error) {
	p.t.Helper()
	if err != nil {
		p.t.Fatal(err)
	}
}

func (p programs) command(name string, args ...string) *exec.Cmd {
	cmd := exec.CommandContext(p.t.Context(), filepath.Join(p.bin, name), args...)
	cmd.Dir = p.dir
	return cmd
}

func (p programs) try(name string, args ...string) ([]byte, error) {
	var complaints strings.Builder
	cmd := p.command(name, args...)
	cmd.Stderr = &complaints
	out, err := cmd.Output()
	if err != nil {
		return nil, fmt.Errorf("%s %q: %w\n%s%s", name, args, err, out, &complaints)
	}
	return out, nil
}

func (p programs) run(name string, args ...string) {
	p.t.Helper()
	_, err := p.try(name, args...)
	p.must(err)
}

// audit returns the auditor's exit code. The demonstration misses a deadline, which gives 1.
func (p programs) audit(args ...string) int {
	p.t.Helper()
	cmd := p.command("hotline-audit", args...)
	out, err := cmd.CombinedOutput()
	code := cmd.ProcessState.ExitCode()
	if code != 0 && code != 1 {
		p.t.Fatalf("hotline-audit %q: %v\n%s", args, err, out)
	}
	return code
}

// until polls, because nodes must first elect a leader and connect.
func (p programs) until(done func() error) {
	p.t.Helper()
	ctx, cancel := context.WithTimeout(p.t.Context(), 2*time.Minute)
	defer cancel()
	for err := done(); err != nil; err = done() {
		if !timing.Sleep(ctx, 200*time.Millisecond) {
			p.t.Fatal(err)
		}
	}
}

// await repeats an officer's command until it succeeds, and returns its JSON.
func (p programs) await(officer string, args ...string) (out []byte) {
	p.t.Helper()
	home := filepath.Join(officer[:2], officer)
	p.until(func() (err error) {
		out, err = p.try("hotline", append([]string{"--home", home, "--json"}, args...)...)
		return err
	})
	return out
}

func (p programs) show(id string) (st statement) {
	p.t.Helper()
	p.must(json.Unmarshal(p.await("XA-O1", "show", id), &st))
	return st
}

// startNode runs a party's node until stop is called, or the test ends.
func (p programs) startNode(party string) (stop func()) {
	p.t.Helper()
	var log bytes.Buffer
	cmd := p.command("hotlined", "run", "--config", configOf(party))
	cmd.Stderr = &log
	p.must(cmd.Start())
	stop = func() {
		if cmd.ProcessState != nil {
			return
		}
		_ = cmd.Process.Kill()
		_ = cmd.Wait() // The error is the kill, or is in the log.
		if p.t.Failed() {
			p.t.Logf("the node of %s has logged:\n%s", party, &log)
		}
	}
	p.t.Cleanup(stop)
	return stop
}
