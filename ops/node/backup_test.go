package node_test

import (
	"bytes"
	"context"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/ops/node"
	"example.org/hotline/testnet/quick"
)

// backUp makes a backup of a party's running node, as a technician.
func (w *network) backUp(p *party) string {
	w.t.Helper()
	c, err := p.connectDesk(w.t, "T1")
	if err != nil {
		w.t.Fatal(err)
	}
	ctx, cancel := context.WithTimeout(w.t.Context(), deadline)
	defer cancel()
	documents := map[string][]byte{}
	list, err := os.ReadDir(w.docs)
	if err != nil {
		w.t.Fatal(err)
	}
	for _, e := range list {
		if documents[e.Name()], err = os.ReadFile(filepath.Join(w.docs, e.Name())); err != nil {
			w.t.Fatal(err)
		}
	}
	// the parent directory does not exist yet
	dir := filepath.Join(w.t.TempDir(), "backups", "first")
	size := p.size(w.t)
	b, err := c.Backup(ctx, dir, p.Log.Public(), documents)
	if err != nil {
		w.t.Fatal(err)
	}
	if b.Size < size {
		w.t.Fatalf("the backup holds %d entries, the log %d", b.Size, size)
	}
	return dir
}

// lose stops a party's node and deletes its data directory.
func (p *party) lose(t *testing.T) {
	t.Helper()
	p.stop(t, 0)
	if err := os.RemoveAll(p.cfgs[0].Data); err != nil {
		t.Fatal(err)
	}
	p.nodes = nil
}

func (p *party) restore(t *testing.T, dir string) {
	t.Helper()
	if _, err := node.RestoreOffline(p.cfgs[0], dir, testPassphrase, slog.New(slog.DiscardHandler)); err != nil {
		t.Fatal(err)
	}
}

func (w *network) settled(from, to hotline.Party) {
	w.t.Helper()
	seen := w.parties[from].watch(w.t, 0)
	st := w.warn(from, to)
	wait(w.t, seen, func(e desk.Event) bool { return e.Type == desk.EventSettled && e.ID == st.ID })
}

// Promise: a node restored from a backup has its old log and state, and signs again once its peers
// confirm that they have seen nothing newer.
func TestRestoredNodeSignsWhenItsPeersHaveAnswered(t *testing.T) {
	t.Parallel()
	simulate(t, func(t *testing.T) {
		w := newNetwork(t, hotlinetest.Terms("crisis"), 1, "XA", "XB")
		w.ready()
		a, b := w.parties["XA"], w.parties["XB"]
		w.settled("XA", "XB")
		b.stop(t, 0) // so that XA signs nothing new for XB
		var dir string
		var before *desk.StatusView
		until(t, "a backup of the whole log", func() bool {
			// an entry that records cosigned heads may be added meanwhile
			before = a.status(t)
			dir = w.backUp(a)
			return a.status(t).Size == before.Size
		})
		a.lose(t)
		a.restore(t, dir)
		w.startAll(a)
		a.untilBehind(t, true) // XB has not answered
		if !a.alarmed(t, "XB") {
			t.Error("the alarm does not name who has not answered")
		}
		after := a.status(t)
		if after.Size != before.Size || after.Root != before.Root || len(after.Duties) != len(before.Duties) {
			t.Errorf("restored: %d entries, %d duties; before: %d, %d", after.Size, len(after.Duties),
				before.Size, len(before.Duties))
		}
		b.nodes = nil
		w.startAll(b)
		a.untilBehind(t, false)
		w.settled("XA", "XB")
		if err := node.ConfirmWithoutPeers(a.cfgs[0]); err == nil {
			t.Error("a node that has heard its peers still waits for them")
		}
	})
}

// Promise: a restored node refuses to sign if its peers have seen a longer log than the backup
// holds, even if a person has told it not to wait for them.
func TestRestoredNodeBehindItsPeersRefuses(t *testing.T) {
	t.Parallel()
	simulate(t, func(t *testing.T) {
		w := newNetwork(t, hotlinetest.Terms("crisis"), 1, "XA", "XB")
		w.ready()
		a := w.parties["XA"]
		w.settled("XA", "XB")
		dir := w.backUp(a)
		w.settled("XA", "XB")
		w.settled("XA", "XB")
		a.lose(t)
		a.restore(t, dir)
		w.startAll(a)
		a.untilBehind(t, true)
		a.untilAlarmed(t, "XB holds a signed head")
		if err := a.nodes[0].Healthy(); hotline.CodeOf(err) != hotline.CodeBehind {
			t.Errorf("whoever counts on a node that signs nothing hears: %v", err)
		}
		a.stop(t, 0)
		if err := node.ConfirmWithoutPeers(a.cfgs[0]); err != nil {
			t.Fatal(err)
		}
		b := w.parties["XB"]
		b.stop(t, 0)
		a.nodes = nil
		w.startAll(a)
		b.nodes = nil
		w.startAll(b)
		a.untilAlarmed(t, "XB holds a signed head")
		a.untilBehind(t, true)
	})
}

// Promise: a restored node does not sign if its log ends before a cosigned checkpoint. Only
// witnesses can detect the loss of entries that were never sent to a peer.
func TestRestoredNodeBehindACosignedCheckpointRefuses(t *testing.T) {
	t.Parallel()
	simulate(t, func(t *testing.T) {
		terms := hotlinetest.Terms("crisis")
		terms.LineTest, terms.LineAlarm = 0, 0 // no line tests, so no other receipts
		w := newNetwork(t, terms, 1, "XA", "XB")
		w.ready()
		a := w.parties["XA"]
		w.settled("XA", "XB")
		w.untilCosigned("XA", 0, w.size(t), 2, "XB")
		dir := w.backUp(a)
		a.submit(t, 0, a.Detection(now()))
		w.untilCosigned("XA", 0, w.size(t), 2, "XB")
		a.lose(t)
		a.restore(t, dir)
		w.startAll(a)
		a.untilAlarmed(t, "XB holds a signed head")
		a.untilBehind(t, true)
	})
}

// Promise: two restored parties do not deadlock: each tells the other the newest head it has seen
// of the other's log.
func TestRestoredNodesOfTwoPartiesDoNotWaitForEachOther(t *testing.T) {
	t.Parallel()
	simulate(t, func(t *testing.T) {
		w := newNetwork(t, hotlinetest.Terms("crisis"), 1, "XA", "XB")
		w.ready()
		w.settled("XA", "XB")
		a, b := w.parties["XA"], w.parties["XB"]
		ofA, ofB := w.backUp(a), w.backUp(b)
		a.lose(t)
		b.lose(t)
		a.restore(t, ofA)
		b.restore(t, ofB)
		w.startAll(a)
		w.startAll(b)
		a.untilBehind(t, false)
		w.settled("XA", "XB")
	})
}

// Promise: a person may let a restored node sign without its peers.
func TestRestoredNodeSignsWhenConfirmed(t *testing.T) {
	t.Parallel()
	simulate(t, func(t *testing.T) {
		w := newNetwork(t, hotlinetest.Terms("crisis"), 1, "XA", "XB")
		w.ready()
		a := w.parties["XA"]
		w.parties["XB"].stop(t, 0)
		dir := w.backUp(a)
		a.lose(t)
		a.restore(t, dir)
		if err := node.ConfirmWithoutPeers(a.cfgs[0]); err != nil {
			t.Fatal(err)
		}
		w.startAll(a)
		a.untilBehind(t, false)
	})
}

// Promise: a backup in which one byte of any file was changed, or a file is
// missing, is refused with the name of the file, and nothing is written.
func TestTamperedBackupIsRefused(t *testing.T) {
	t.Parallel()
	simulate(t, func(t *testing.T) {
		w := newNetwork(t, hotlinetest.Terms("crisis"), 1, "XA", "XB")
		w.ready()
		a := w.parties["XA"]
		w.settled("XA", "XB")
		dir := w.backUp(a)
		if _, err := node.RestoreOffline(a.cfgs[0], dir, testPassphrase, slog.New(slog.DiscardHandler)); err == nil ||
			!strings.Contains(err.Error(), "not empty") {
			t.Fatalf("a data directory in use is written over: %v", err)
		}
		a.lose(t)
		refused := func(name, want string) {
			t.Helper()
			_, err := node.RestoreOffline(a.cfgs[0], dir, testPassphrase, slog.New(slog.DiscardHandler))
			if err == nil || !strings.Contains(err.Error(), want) {
				t.Errorf("%s changed: %v, want an error that names %s", name, err, want)
			}
			if _, err := os.Stat(a.cfgs[0].Data); err == nil {
				t.Fatalf("%s changed: there is a data directory", name)
			}
		}
		var files []string
		err := filepath.WalkDir(dir, func(path string, d os.DirEntry, err error) error {
			if err == nil && !d.IsDir() {
				files = append(files, path)
			}
			return err
		})
		if err != nil || len(files) < 6 {
			t.Fatalf("the backup holds %v: %v", files, err)
		}
		for _, path := range files {
			raw, err := os.ReadFile(path)
			if err != nil {
				t.Fatal(err)
			}
			name, err := filepath.Rel(dir, path)
			if err != nil {
				t.Fatal(err)
			}
			if name == hotline.BackupBuild {
				continue // a note for people; restore ignores it
			}
			want := name
			if strings.HasPrefix(name, "tile/") {
				want = "tile/" // the error may name the entry bundle or its hash tile
			}
			changed := slices.Clone(raw)
			changed[len(changed)/2] ^= 1
			for _, content := range [][]byte{changed, raw[:len(raw)-1], nil} {
				if content == nil {
					err = os.Remove(path)
				} else {
					err = os.WriteFile(path, content, 0o600)
				}
				if err != nil {
					t.Fatal(err)
				}
				if content == nil && strings.HasPrefix(name, "documents/directory") {
					continue // a missing directory is harmless: the log holds it too
				}
				if content == nil && strings.HasPrefix(name, "documents/") {
					want = "documents/" // the error names a document that depends on this one
				}
				refused(name, want)
			}
			if err := os.WriteFile(path, raw, 0o600); err != nil {
				t.Fatal(err)
			}
		}
		a.restore(t, dir)
	})
}

// Promise: after a group loses every disk, one restored node leads, and the others join with empty
// disks and become voters again.
func TestLostGroupIsRestored(t *testing.T) {
	quick.Omit(t, "a long story of several nodes")
	t.Parallel()
	simulate(t, func(t *testing.T) {
		w := newNetwork(t, hotlinetest.Terms("crisis"), 3, "XA", "XB")
		w.ready()
		a, b := w.parties["XA"], w.parties["XB"]
		w.settled("XA", "XB")
		for i := range b.nodes {
			b.stop(t, i) // so that XA signs nothing new for XB
		}
		dir := w.backUp(a)
		for i := range a.nodes {
			a.stop(t, i)
			if err := os.RemoveAll(a.cfgs[i].Data); err != nil {
				t.Fatal(err)
			}
		}
		a.nodes, b.nodes = nil, nil
		a.restore(t, dir)
		a.nodes = append(a.nodes, w.start(a.cfgs[0]))
		for _, c := range b.cfgs {
			b.nodes = append(b.nodes, w.start(c))
		}
		for _, c := range a.cfgs[1:] {
			c.Group.Join = true
			a.nodes = append(a.nodes, w.start(c))
		}
		a.untilBehind(t, false)
		limit := time.NewTimer(deadline)
		defer limit.Stop()
		for {
			re, err := a.ask(t, 2, &desk.Request{Status: &desk.StatusRequest{}})
			if err == nil && len(re.Status.Voters) == 3 && len(re.Status.Learners) == 0 {
				break
			}
			select {
			case <-time.After(50 * time.Millisecond):
			case <-limit.C:
				t.Fatalf("the group is not whole again: %+v, %v", re, err)
			}
		}
		w.settled("XA", "XB")
	})
}

// Promise: a backup does not reveal the triage queue or drafts to the technician who takes it, yet
// a restored node has both.
func TestBackupHidesTriageAndDrafts(t *testing.T) {
	t.Parallel()
	simulate(t, func(t *testing.T) {
		w := newNetwork(t, hotlinetest.Terms("crisis"), 1, "XA", "XB")
		w.ready()
		a := w.parties["XA"]
		hit := reported("0a", "")
		hit.Signatures = []string{"ET SCAN victim-plc-7"}
		if _, err := a.ask(t, 0, &desk.Request{Hits: &desk.HitsRequest{Hits: []hotline.Hit{hit}}}); err != nil {
			t.Fatal(err)
		}
		draft := a.drafted(t)
		if _, err := a.ask(t, 0, &desk.Request{Draft: &desk.DraftRequest{Statement: draft.Raw}}); err != nil {
			t.Fatal(err)
		}
		dir := w.backUp(a)
		state, err := os.ReadFile(filepath.Join(dir, hotline.BackupState))
		if err != nil {
			t.Fatal(err)
		}
		for what, words := range map[string][]byte{"hit": []byte(hit.Signatures[0]), "draft": draft.Raw[:64]} {
			if bytes.Contains(state, words) {
				t.Errorf("the backup shows a %s that waits", what)
			}
		}
		a.lose(t)
		a.restore(t, dir)
		w.startAll(a)
		if hits := a.waiting(t, 0); len(hits) != 1 || hits[0].Key != hit.Key {
			t.Errorf("hits that wait after the restore: %+v", hits)
		}
		re, err := a.ask(t, 0, &desk.Request{Drafts: &desk.DraftsRequest{}})
		if err != nil || re == nil || re.Draft.ID != draft.ID {
			t.Errorf("the draft is not there after the restore: %v", err)
		}
	})
}
