package guard

import (
	"errors"
	"os"
	"path/filepath"
	"testing"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/crypto/tlog"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/ops/node/internal/keyring"
	"example.org/hotline/ops/node/internal/nodetest"
	"example.org/hotline/ops/party/ceremony"
	"example.org/hotline/ops/party/recovery"
)

// Promise: a file counts as a peer's answer only with that party's signature, and an export only
// with the entries of its checkpoint. Otherwise anybody could hide a head, and let a node fork.
func TestOnlyAProvenFileAnswersForAPeer(t *testing.T) {
	a, b := hotlinetest.NewParty("XA", "1"), hotlinetest.NewParty("XB", "1")
	convention := hotlinetest.Convention(hotlinetest.Terms("crisis"), a, b)
	folder := &ceremony.Documents{Conventions: []*hotline.SignedConvention{convention},
		Directories: map[hotline.Party][]*hotline.SignedDirectory{"XA": {a.Directory(1)}, "XB": {b.Directory(1)}}}
	s, _ := storeFromSnapshot(t)
	entries := hotlinetest.NewJournal(b, hotlinetest.Epoch).Entries
	export := func(of string, key keys.Signer, root func(tlog.Hash) tlog.Hash) string {
		dir := t.TempDir()
		w := tlog.NewArchiveWriter(dir)
		err := errors.Join(w.Append(entries...), w.Finish())
		note, signErr := tlog.SignCheckpoint(tlog.Checkpoint{Origin: tlog.Origin(of, 1), Size: w.Size(), Root: root(w.Root())}, key)
		if err := errors.Join(err, signErr, os.WriteFile(filepath.Join(dir, "checkpoint"), note, 0o600)); err != nil {
			t.Fatal(err)
		}
		return dir
	}
	same, other := func(h tlog.Hash) tlog.Hash { return h }, func(tlog.Hash) tlog.Hash { return tlog.Hash{1} }
	for name, c := range map[string]struct {
		path    string
		answers bool
	}{
		"XB's export":                  {export("XB", b.Log, same), true},
		"an export under another key":  {export("XB", a.Log, same), false},
		"an export with other entries": {export("XB", b.Log, other), false},
		"our checkpoint":               {filepath.Join(export("XA", a.Log, same), "checkpoint"), true},
		"a forged checkpoint of ours":  {filepath.Join(export("XA", b.Log, same), "checkpoint"), false},
	} {
		g := &Heads{Store: s, Docs: &keyring.Documents{Party: "XA", Folder: folder, Store: s}}
		if err := g.LoadRecoveryState(t.TempDir()); err != nil {
			t.Fatal(err)
		}
		if err := g.TakeHeld("XB", c.path); (err == nil) != c.answers || g.answered["XB"] != c.answers {
			t.Errorf("%s has answered: %v, %v", name, g.answered["XB"], err)
		}
	}
}

// Promise: a checkpoint is read as a head only for the party whose log it names.
func TestCheckpointIsOnlyItsOwnPartysHead(t *testing.T) {
	key, err := keys.FromSeed(keys.Ed25519, [keys.SeedSize]byte{1})
	nodetest.Must(t, err)
	note, err := tlog.SignCheckpoint(tlog.Checkpoint{Origin: tlog.Origin("XB", 1), Size: 1}, key)
	nodetest.Must(t, err)
	path := filepath.Join(t.TempDir(), "checkpoint")
	nodetest.Must(t, os.WriteFile(path, note, 0o600))
	for party, want := range map[hotline.Party]bool{"XA": false, "XB": true} {
		if _, err := readCheckpoint(path, party); (err == nil) != want {
			t.Errorf("XB's checkpoint as a head of %s: %v", party, err)
		}
	}
}

// Promise: a third party's tender in a peer's export is no head of our log. If it counted, a longer
// log of that party would hide our newest head.
func TestTenderInAnExportIsOnlyItsSendersHead(t *testing.T) {
	a, b := hotlinetest.NewParty("XA", "1"), hotlinetest.NewParty("XB", "1")
	hotlinetest.Convention(hotlinetest.Terms("crisis"), a, b)
	const now = hotlinetest.Epoch
	sender, receiver := hotlinetest.NewJournal(a, now), hotlinetest.NewJournal(b, now)
	receiver.Receive(sender.Send(a.Text(now, "XB", "words"), now), now)
	for party, want := range map[hotline.Party]bool{"XA": true, "XC": false} {
		g := &Heads{Docs: &keyring.Documents{Party: party}}
		head, err := g.headInEntry(nil, receiver.Entries[1])
		if err != nil || (head != nil) != want {
			t.Errorf("in XA's tender, %s finds the head %+v: %v", party, head, err)
		}
	}
}

// Promise: the newest head of ours in a peer's export counts, whether it came with our tender or
// with our receipt. So a recovery does not close our log short of what that peer can prove.
func TestExportYieldsOurNewestHead(t *testing.T) {
	nodetest.Run(t, func(t *testing.T, w *nodetest.World) {
		now := nodetest.Now()
		g := startGuard(t, w.Alone(), t.TempDir())
		lostLog := hotlinetest.NewJournal(w.A, now)
		record := &recovery.Record{Heads: map[hotline.Party]*recovery.Head{}}
		expectWholeLog := func(proof string) {
			t.Helper()
			nodetest.Must(t, g.TakeHeld("XB", exportPeerLog(t, w)))
			g.CopyPeerHeadsTo(record)
			if head := record.Heads["XB"]; head == nil || head.Size != uint64(len(lostLog.Entries)) {
				t.Errorf("from %s: %+v, want size %d", proof, head, len(lostLog.Entries))
			}
		}

		older := lostLog.Send(w.A.Text(now, "XB", "first"), now)
		newer := lostLog.Send(w.A.Text(now, "XB", "second"), now)
		w.PeerLog.Receive(newer, now)
		w.PeerLog.Receive(older, now)
		expectWholeLog("a tender")

		theirs := w.PeerLog.Send(w.B.Text(now, "XA", "third"), now)
		receipted := &hotline.Receipted{Statement: theirs.Statement.ID, Index: theirs.Index,
			Tender: theirs.Tender, Receipt: lostLog.Receive(theirs, now)}
		w.PeerLog.Append(hotline.EntryReceipted, now, hotlinetest.SentScope(theirs.Statement), hotline.Outside, receipted)
		expectWholeLog("a receipt")
	})
}

// exportPeerLog returns a folder with a full export of XB's log.
func exportPeerLog(t *testing.T, w *nodetest.World) string {
	dir := t.TempDir()
	archive := tlog.NewArchiveWriter(dir)
	nodetest.Must(t, archive.Append(w.PeerLog.Entries...), archive.Finish())
	c := tlog.Checkpoint{Origin: tlog.Origin("XB", 1), Size: archive.Size(), Root: archive.Root()}
	note, err := tlog.SignCheckpoint(c, w.B.Log)
	nodetest.Must(t, err, os.WriteFile(filepath.Join(dir, "checkpoint"), note, 0o600))
	return dir
}
