package parcel

import (
	"archive/zip"
	"bytes"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"testing/fstest"

	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/ops/party/ceremony"
)

const sender = `{"party": "XB", "suite": 1}`

// files holds the content of each path.
type files map[string]string

func (f files) folder() fstest.MapFS {
	folder := fstest.MapFS{}
	for name, content := range f {
		folder[name] = &fstest.MapFile{Data: []byte(content)}
	}
	return folder
}

func (f files) zipped(t *testing.T) string {
	var b bytes.Buffer
	w := zip.NewWriter(&b)
	if err := errors.Join(w.AddFS(f.folder()), w.Close()); err != nil {
		t.Fatal(err)
	}
	return b.String()
}

// Promise: a parcel arrives as it was packed, also if a mail filter has renamed it.
func TestParcelArrivesAsPacked(t *testing.T) {
	a, b := hotlinetest.NewParty("XA", "1"), hotlinetest.NewParty("XB", "1")
	convention := hotlinetest.Amend(nil, hotlinetest.Draft(hotlinetest.Terms("crisis"), a, b), a, b).Raw
	directory := a.Directory(1).Raw
	packed, err := (&Outgoing{Sender: "XA", Documents: [][]byte{convention}, Pending: [][]byte{directory}}).ZIP()
	name := filepath.Join(t.TempDir(), "XA.renamed")
	var s Search
	if err := errors.Join(err, os.WriteFile(name, packed, 0o600), s.All(name)); err != nil || len(s.Found) != 1 {
		t.Fatalf("%d parcels: %v", len(s.Found), err)
	}
	p := s.Found[0]
	if p.Sender.Party != "XA" || len(p.Pending) != 1 || !p.Holds(convention) || !p.Holds(directory) || p.Holds(nil) {
		t.Errorf("%+v", p)
	}
}

// Promise: a search skips what belongs to no parcel, and refuses a parcel that is damaged.
func TestSearchTellsClutterFromDamage(t *testing.T) {
	once := files{ProgramFile: sender}.zipped(t)
	twice := files{"XB.ZIP": once}.zipped(t)
	for name, c := range map[string]struct {
		files          files
		found, skipped int
		refused        bool
	}{
		"two folders":        {files: files{"a/version.json": sender, "b/VERSION.JSON": sender}, found: 2},
		"a hidden file":      {files: files{ProgramFile: sender, "._XB.pub": "?"}, found: 1},
		"other settings":     {files: files{ProgramFile: sender, "other.toml": "?"}, found: 1, skipped: 1},
		"a key of SSH":       {files: files{"ssh/id.pub": "?"}, skipped: 1},
		"no suite":           {files: files{ProgramFile: `{"party": "XB"}`}, skipped: 1},
		"a damaged key":      {files: files{ProgramFile: sender, "XB.pub": "?"}, refused: true},
		"a damaged draft":    {files: files{ProgramFile: sender, DraftFile: "?"}, refused: true},
		"half an archive":    {files: files{"XB.zip": once[:len(once)/2]}, refused: true},
		"packed twice":       {files: files{"mail.zip": twice}, found: 1},
		"packed three times": {files: files{"all.zip": files{"mail.zip": twice}.zipped(t)}, refused: true},
	} {
		var s Search
		err := s.walk(place{FS: c.files.folder()}, ".")
		if len(s.Found) != c.found || len(s.Skipped) != c.skipped || (err != nil) != c.refused {
			t.Errorf("%s: %d parcels, skipped %v: %v", name, len(s.Found), s.Skipped, err)
		}
	}
}

// Promise: a search ends at its limits, and counts the skipped files that it does not list.
func TestSearchEndsAtItsLimits(t *testing.T) {
	clutter := files{}
	for i := range maxSkipped + 1 {
		clutter[fmt.Sprint(i, ".toml")] = "?"
	}
	for over := range 2 {
		room := len(clutter) - over // in files, and in bytes
		for limit, s := range map[string]*Search{
			"files":  {entries: ceremony.MaxCarriedFiles - room},
			"bytes":  {bytes: maxRead - room},
			"drafts": {draftBytes: maxDrafts - room},
		} {
			err := s.walk(place{FS: clutter.folder()}, ".")
			if (err == nil) != (over == 0) || err == nil && s.MoreSkipped != 1 {
				t.Errorf("%d over the limit of %s: %d files are not listed: %v", over, limit, s.MoreSkipped, err)
			}
		}
	}
}
