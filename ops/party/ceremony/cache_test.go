package ceremony

import (
	"bytes"
	"os"
	"path/filepath"
	"reflect"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/chain"
	"example.org/hotline/hotline/hotlinetest"
)

// writeConvention writes the documents of a convention of n parties to a new directory.
func writeConvention(tb testing.TB, n int) (dir string, parties []*hotlinetest.Party) {
	tb.Helper()
	for i := range n {
		parties = append(parties, hotlinetest.NewParty(hotline.Party([]byte{byte('A' + i/26), byte('A' + i%26)}), "documents"))
	}
	c := hotlinetest.Convention(hotlinetest.Terms("crisis"), parties...)
	dir = tb.TempDir()
	writeFile(tb, dir, "convention", c.Raw)
	for _, p := range parties {
		p.Convention = c
		writeFile(tb, dir, string(p.Code), p.SignDirectory(p.Page(1)))
	}
	return dir, parties
}

func writeFile(tb testing.TB, dir, name string, raw []byte) {
	tb.Helper()
	if err := os.WriteFile(filepath.Join(dir, name+chain.Ext), raw, 0o600); err != nil {
		tb.Fatal(err)
	}
}

// BenchmarkLoadDocuments prints the time in which a command of an officer reads the documents of
// the largest convention: all verified, and known from an earlier command.
func BenchmarkLoadDocuments(b *testing.B) {
	dir, parties := writeConvention(b, hotline.MaxParties)
	pin := parties[0].Convention.ID
	b.Run("verified", func(b *testing.B) {
		for b.Loop() {
			if _, err := LoadDocuments(dir, pin); err != nil {
				b.Fatal(err)
			}
		}
	})
	b.Run("known", func(b *testing.B) {
		known := filepath.Join(b.TempDir(), "known")
		for b.Loop() {
			if d, err := LoadKnown(dir, pin, known); err != nil || d.Directory("AA") == nil {
				b.Fatal(err)
			}
		}
	})
}

// Promise: loading from the cache gives the same documents as full verification, and any other set
// of files is verified again.
func TestKnownDocuments(t *testing.T) {
	dir, parties := writeConvention(t, 3)
	pin, known := parties[0].Convention.ID, filepath.Join(t.TempDir(), "known")
	load := func(recalled bool) *Documents {
		t.Helper()
		d, err := LoadKnown(dir, pin, known)
		if err != nil {
			t.Fatal(err)
		}
		if (d.unread != nil) != recalled {
			t.Errorf("the documents came from the known set: %t, want %t", d.unread != nil, recalled)
		}
		whole, err := LoadDocuments(dir, pin)
		if err != nil {
			t.Fatal(err)
		}
		if !reflect.DeepEqual(d.Raw(), whole.Raw()) || !reflect.DeepEqual(d.Parties(), whole.Parties()) ||
			d.Newest("AB") != whole.Newest("AB") {
			t.Error("the known documents differ from the verified ones")
		}
		return d
	}
	load(false)
	d := load(true)
	second := parties[1].SignDirectory(parties[1].Page(2))
	if err := d.Add(second); err != nil || d.Newest("AB") != 2 {
		t.Errorf("a new directory was not added to known documents: %v", err)
	}
	writeFile(t, dir, "second", second)
	load(false)
	load(true)
	if _, err := LoadKnown(dir, hotline.ID{1}, known); hotline.CodeOf(err) != hotline.CodeConvention {
		t.Errorf("another pin accepts the known set: %v", err)
	}
	load(true)
	damaged := append([]byte{}, second...)
	damaged[len(damaged)-1] ^= 1
	writeFile(t, dir, "second", damaged)
	for range 2 {
		if d, err := LoadKnown(dir, pin, known); err != nil || len(d.Refused) != 1 || d.Newest("AB") != 1 {
			t.Errorf("a damaged document: %v, %v", d, err)
		}
	}
	if err := os.Remove(filepath.Join(dir, "second"+chain.Ext)); err != nil {
		t.Fatal(err)
	}
	load(true)
	text, err := os.ReadFile(known)
	if err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(known, bytes.ReplaceAll(text, []byte(`"number":1,"version":1`), []byte(`"number":1,"version":9`)), 0o600); err != nil {
		t.Fatal(err)
	}
	load(false) // the file names a version that is not there
}
