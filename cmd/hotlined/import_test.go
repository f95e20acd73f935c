package main

import (
	"context"
	"os"
	"path/filepath"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/ops/party/ceremony"
	"example.org/hotline/ops/party/config"
)

// Promise: an import outlasts a change of leader, and does not repeat a refusal.
func TestImportIsRepeatedUntilDecided(t *testing.T) {
	codes := []hotline.Code{hotline.CodeUnknown, hotline.CodeNotLeader, hotline.CodeMalformed}
	tries := 0
	err := retryUntilAcceptedOrRefused(t.Context(), func(context.Context) error {
		tries++
		return hotline.Refuse(codes[tries-1], "words")
	})
	if hotline.CodeOf(err) != hotline.CodeMalformed {
		t.Errorf("after %d tries: %v", tries, err)
	}
}

// Promise: an old directory is an error by itself, but not beside a later one that the group has.
func TestOldDirectoryIsExcusedOnlyBesideAKnownOne(t *testing.T) {
	directory := func(path string, number uint64) ceremony.Gathered {
		return ceremony.Gathered{Path: path, Statement: &hotline.Statement{
			Header: hotline.Header{Kind: hotline.KindDirectory, From: "XA", Directory: number}}}
	}
	for later, want := range map[string]string{outcomeKnown: "superseded", outcomePublished: outcomeRefused} {
		results := []importResult{{File: "2", Outcome: outcomeRefused, Code: hotline.CodeOldNumber}, {File: "3", Outcome: later}}
		excuseSuperseded([]ceremony.Gathered{directory("2", 2), directory("3", 3)}, results)
		if results[0].Outcome != want {
			t.Errorf("beside one that is %s: %s", later, results[0].Outcome)
		}
	}
}

// Promise: an accepted directory is saved where a node without data finds it, again without harm,
// and never so that the folder has a fault. Until it is saved, ready advises the import.
func TestAcceptedDirectoryIsSaved(t *testing.T) {
	xa, xb := hotlinetest.NewParty("XA", "import"), hotlinetest.NewParty("XB", "import")
	convention := hotlinetest.Convention(hotlinetest.Terms("crisis"), xa, xb)
	alone, other := xa.Page(1), xa.Page(2)
	alone.Nodes, other.Nodes = alone.Nodes[:1], other.Nodes[:2]
	grown, err := hotline.Parse(xa.SignDirectory(xa.Page(2)))
	if err != nil {
		t.Fatal(err)
	}
	store := func(dir string, documents ...[]byte) string {
		for _, raw := range documents {
			if _, err := ceremony.StoreDocument(dir, raw); err != nil {
				t.Fatal(err)
			}
		}
		return dir
	}
	cfg := &config.Config{Party: "XA", Node: "XA-1", Data: t.TempDir(),
		Documents: store(t.TempDir(), convention.Raw, xa.SignDirectory(alone))}
	if err := os.Mkdir(filepath.Join(cfg.Data, "accepted"), 0o700); err != nil {
		t.Fatal(err)
	}
	store(filepath.Join(cfg.Data, "accepted"), grown.Raw)
	if advice := adviceToSaveDirectory(cfg); len(advice) != 1 {
		t.Errorf("before the import: %q", advice)
	}
	for range 2 {
		if err := saveAcceptedDirectory(cfg, grown, nil); err != nil {
			t.Fatal(err)
		}
	}
	docs, err := ceremony.LoadDocuments(cfg.Documents, hotline.ID{})
	if err != nil || len(docs.Directory("XA").Nodes) != 3 || adviceToSaveDirectory(cfg) != nil {
		t.Errorf("after the import: %v, %q", err, adviceToSaveDirectory(cfg))
	}

	cfg.Documents = store(t.TempDir(), convention.Raw, xa.SignDirectory(alone), xa.SignDirectory(other))
	if err := saveAcceptedDirectory(cfg, grown, nil); err == nil {
		t.Error("a second directory of one number is saved")
	}
	if _, err := ceremony.LoadDocuments(cfg.Documents, hotline.ID{}); err != nil {
		t.Errorf("the folder is left with a fault: %v", err)
	}
}

// Promise: a directory that was signed under an amended convention is saved with that amendment,
// without which the node would refuse the file.
func TestDirectoryIsSavedWithItsConvention(t *testing.T) {
	xa, xb := hotlinetest.NewParty("XA", "import"), hotlinetest.NewParty("XB", "import")
	first := hotlinetest.Convention(hotlinetest.Terms("crisis"), xa, xb)
	cfg := &config.Config{Party: "XA", Documents: t.TempDir()}
	if _, err := ceremony.StoreDocument(cfg.Documents, first.Raw); err != nil {
		t.Fatal(err)
	}
	draft := first.Convention
	draft.Version, draft.Previous, draft.ValidFrom = 2, first.Hash, draft.ValidFrom+1
	second := hotlinetest.Amend(first, &draft, xa, xb)
	directory, err := hotline.Parse(xa.SignDirectory(xa.Page(2)))
	if err != nil {
		t.Fatal(err)
	}
	if err := saveAcceptedDirectory(cfg, directory, nil); err == nil {
		t.Error("the directory is saved without its convention")
	}
	if err := saveAcceptedDirectory(cfg, directory, map[uint64][]byte{2: second.Raw}); err != nil {
		t.Fatal(err)
	}
	if docs, err := ceremony.LoadDocuments(cfg.Documents, hotline.ID{}); err != nil || docs.Newest("XA") != 2 {
		t.Errorf("the folder lacks the directory: %v", err)
	}
}
