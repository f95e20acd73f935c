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
	s.dropRemovedFiles(store.folder.Removed)
	keeps("removed by an operator", 2, 3)
	s.replaceDraftsDropOldRefs(nil, 0)
	keeps("withdrawn", 2)
	for party, want := range map[hotline.Party]bool{"XA": true, "XB": true, "XC": false} {
		if got := s.partyMayRead(party, hotline.ID{2}); got != want {
			t.Errorf("the file goes to %s: %v", party, got)
		}
	}
}

// Promise: a statement that cannot be remembered closes files to all readers below RED, for as long
// as it would have counted.
func TestForgottenStatementCountsAsRed(t *testing.T) {
	s := New(Config{Dir: t.TempDir()})
	often, once := hotline.ID{1}, hotline.ID{2}
	expect := func(when string, file hotline.ID, want hotline.TLP) {
		t.Helper()
		if entries, label := s.Mentions(file); label != want || len(entries) > maxMentionsOfFile {
			t.Errorf("%s: %d statements and %s, want %s", when, len(entries), label, want)
		}
	}
	for range maxMentionsOfFile + 1 {
		s.mentions.add(often, mention{recordedAt: 1, label: hotline.TLPClear})
	}
	s.mentions.add(once, mention{recordedAt: 3, label: hotline.TLPClear})
	expect("named too often", often, hotline.TLPRed)
	expect("beside that", once, hotline.TLPClear)
	s.mentions.count = maxMentions
	s.mentions.add(hotline.ID{3}, mention{recordedAt: 2, label: hotline.TLPClear})
	expect("in a full index", once, hotline.TLPRed)
	s.mentions.dropBefore(3)
	expect("later", once, hotline.TLPClear)
	expect("forgotten", often, 0)
}
