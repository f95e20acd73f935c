package ledger_test

import (
	"testing"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/ledger"
)

// Promise: a party may close its log at exactly the head that we have cosigned or hold proof of
// (CORE §7.5 rule 2).
func TestLogMayCloseAtAKnownHead(t *testing.T) {
	w, a, b := pairWorld(t, nil)
	w.send(b, "text to=XA")
	size := b.state.Size()
	head, extension := w.checkpointOf(t, b, 0, size, false)
	w.must(a, &ledger.Command{Type: ledger.Cosign, Peer: "XB", Extension: extension})
	d := b.Page(2)
	d.Generation, d.Closed = 2, &hotline.ClosedLog{Size: size, Root: hotline.ID(head.Root)}
	w.must(a, &ledger.Command{Type: ledger.Document, Document: b.SignDirectory(d)})
}

// Promise: a missing older directory does not come into force when it arrives, but its log key is
// known from then on, for its own generation (CORE §5.3 rule 4).
func TestOlderDirectoryIsKnownButNotInForce(t *testing.T) {
	w, a, b := pairWorld(t, nil)
	older := b.Page(2)
	older.Log = b.Key(keys.Ed25519, "log of two").Public()
	if a.state.SignsLog("XB", 1, older.Log) {
		t.Error("a key signs the log before any directory lists it")
	}
	w.must(a, &ledger.Command{Type: ledger.Document, Document: b.Directory(3).Raw})
	w.must(a, &ledger.Command{Type: ledger.Document, Document: b.SignDirectory(older)})
	if n := a.state.Directory("XB").Number; n != 3 {
		t.Errorf("directory %d is in force", n)
	}
	if !a.state.SignsLog("XB", 1, older.Log) || a.state.SignsLog("XB", 2, older.Log) {
		t.Error("the key does not sign exactly its own generation")
	}
}

// Promise: all nodes give the same refusal for a directory that reuses several keys.
func TestReusedKeysGetOneRefusal(t *testing.T) {
	w, a, b := pairWorld(t, nil)
	d := &hotline.SignedDirectory{Directory: *b.Page(2)}
	d.Officers = w.members["XC"].Page(1).Officers
	first := a.state.TakesDirectory(d, w.now)
	wantCode(t, "the keys of XC", hotline.CodeOf(first), hotline.CodeDocument)
	for range 20 {
		if err := a.state.TakesDirectory(d, w.now); err.Error() != first.Error() {
			t.Fatalf("first %q, then %q", first, err)
		}
	}
}
