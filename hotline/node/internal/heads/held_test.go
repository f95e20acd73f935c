package heads

import (
	"errors"
	"os"
	"path/filepath"
	"testing"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/crypto/tlog"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/hotline/node/internal/documents"
	"example.org/hotline/ops/ceremony"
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
		g := &Guard{Store: s, Docs: &documents.View{Party: "XA", Folder: folder, Store: s}}
		if err := g.LoadRecoveryState(t.TempDir()); err != nil {
			t.Fatal(err)
		}
		if err := g.TakeHeld("XB", c.path); (err == nil) != c.answers || g.answered["XB"] != c.answers {
			t.Errorf("%s has answered: %v, %v", name, g.answered["XB"], err)
		}
	}
}
