package filestore

import (
	"os"
	"path/filepath"
	"testing"

	"example.org/hotline/hotline"
)

// Promise: a party's files never exceed its quota. Withdrawing a draft or removing a file frees
// quota. Only the statement's author and addressees may fetch a file.
func TestFilesStayWithinTheQuota(t *testing.T) {
	dir := t.TempDir()
	store := New(Config{Dir: dir})
	s := &store.index
	tag := func(id byte, size uint64, to ...hotline.Party) *fileRef {
		return &fileRef{by: "XA", to: to, recordedAt: 1,
			file: hotline.File{Sealed: &hotline.SealedFile{Hash: hotline.ID{id}, Size: size}}}
	}
	keeps := func(when string, want ...byte) {
		t.Helper()
		var got []byte
		for _, k := range s.filesWithinQuota() {
			got = append(got, k.fileHash()[0])
		}
		if string(got) != string(want) {
			t.Errorf("%s: the files %v have room, want %v", when, got, want)
		}
	}
	s.add(tag(1, hotline.FilesOfOne/2, "XB"))
	s.add(tag(2, hotline.FilesOfOne/2, "XB"))
	s.replaceDraftsDropOldRefs([]*fileRef{tag(3, 1), tag(2, 1)}, 0)
	keeps("full", 1, 2)
	if err := os.WriteFile(filepath.Join(dir, hotline.ID{1}.String()+".removed"), nil, 0o600); err != nil {
		t.Fatal(err)
	}
	s.dropFiles(func(t *fileRef) bool { return store.folder.Removed(t.fileHash()) })
	keeps("removed by an operator", 2, 3)
	s.replaceDraftsDropOldRefs(nil, 0)
	keeps("withdrawn", 2)
	for party, want := range map[hotline.Party]bool{"XA": true, "XB": true, "XC": false} {
		if got := s.authorsFor(party, hotline.ID{2}, 0) != nil; got != want {
			t.Errorf("the file goes to %s: %v", party, got)
		}
	}
}

// Promise: a statement that cannot be remembered closes its file to all readers below RED, and no
// other file. No peer can use up the room for our own statements.
func TestForgottenStatementCountsAsRed(t *testing.T) {
	s := New(Config{Dir: t.TempDir()})
	often, once, late, ours := hotline.ID{1}, hotline.ID{2}, hotline.ID{3}, hotline.ID{4}
	expect := func(when string, file hotline.ID, want hotline.TLP) {
		t.Helper()
		if entries, label := s.Mentions(file); label != want || len(entries) > maxMentionsOfFile {
			t.Errorf("%s: %d statements and %s, want %s", when, len(entries), label, want)
		}
	}
	byPeer := mention{From: "XB", Label: hotline.TLPClear}
	for range maxMentionsOfFile + 1 {
		s.catalog.add(often, byPeer, false)
	}
	s.catalog.add(once, byPeer, false)
	expect("before the end of the log", once, hotline.TLPRed)
	s.catalog.markComplete()
	expect("named too often", often, hotline.TLPRed)
	expect("beside that", once, hotline.TLPClear)
	if s.CatalogAlarm() != "" {
		t.Error("one file fills the catalog")
	}

	s.catalog.byParty["XB"] = maxMentionsOfPeer
	s.catalog.add(late, byPeer, false)
	s.catalog.add(late, mention{From: "XC", Label: hotline.TLPClear}, false)
	s.catalog.add(ours, mention{From: "XA", Label: hotline.TLPClear}, true)
	expect("beyond a peer's limit", late, hotline.TLPRed)
	expect("before that", once, hotline.TLPClear)
	expect("ours", ours, hotline.TLPClear)
	if s.CatalogAlarm() == "" {
		t.Error("the limit is reached in silence")
	}
}
