package setup

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/ops/party/ceremony"
)

// doJob runs a job on a party's folder, interrupting it once at each question.
func doJob(t *testing.T, dir string, now time.Time, do func(*Ceremony) (*Changed, error)) *Changed {
	t.Helper()
	for leave := 1; ; leave++ {
		r, err := do(&Ceremony{Dir: dir, People: &fakePeople{t: t, leave: leave},
			Now: func() time.Time { return now }, Cost: keys.TestnetCost()})
		if errors.Is(err, errLeft) {
			continue
		}
		if err != nil {
			t.Fatal(err)
		}
		return r
	}
}

// Promise: a job signs one directory, wherever it is interrupted, and keeps the rest of party.toml
// and every officer's dates, even if the clock of the ceremony is a day fast.
func TestJobSignsOnceAndKeepsDates(t *testing.T) {
	a, _ := setUp(t, false)
	if err := os.RemoveAll(filepath.Join(a, "XA-R1")); err != nil {
		t.Fatal(err)
	}
	confirmed, failures := time.Now().Add(-time.Hour).Truncate(time.Second), 1
	r := doJob(t, a, time.Now().Add(24*time.Hour), func(c *Ceremony) (*Changed, error) {
		e := newEditor(c)
		return e.runDirectoryChange(job{name: "test",
			edit: func() error {
				e.directoryFile.Confirmed = confirmed
				return e.directoryFile.SetUTCOffset("-5h30m")
			},
			signed: func() error {
				if failures--; failures == 0 {
					return errLeft
				}
				return nil
			}})
	})
	if r.Number != 2 || len(r.Changes) != 2 {
		t.Errorf("directory %d with changes %q", r.Number, r.Changes)
	}
	run(t, a, Answers{}, false) // setup accepts the saved page file as the signed one
	page, err := ceremony.LoadPage(filepath.Join(a, PageFile))
	if err != nil || page.UTCOffset != -330*60_000 || !page.Confirmed.Equal(confirmed) {
		t.Fatalf("page %+v, %v", page, err)
	}
	if !slices.ContainsFunc(page.Officers, func(o ceremony.PageOfficer) bool {
		return o.Key == filepath.Join(a, officerPublicKeyPath("XA-R1"))
	}) {
		t.Errorf("the officer whose folder has left is not in %+v", page.Officers)
	}
}

// opened reads the folder of a party that setup has completed.
func opened(t *testing.T, dir string) *folder {
	t.Helper()
	f := newFolder(staying(t, dir, Answers{}))
	if err := f.openPartyFolder(); err != nil {
		t.Fatal(err)
	}
	return f
}
