package setup

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/party/ceremony"
	"example.org/hotline/testnet/quick"
)

// Promise: after one command, an old copy of the party's folder signs directories that go on from
// the group's. No removed officer, replaced node or retired key returns, and the refused
// directories are in no folder that leaves the machine.
func TestOldCopyIsBroughtUpToDate(t *testing.T) {
	quick.Omit(t, "runs setup or its jobs many times")
	_, current := setUp(t, false)
	add := func(name string) func(*Ceremony) (*Changed, error) {
		return func(c *Ceremony) (*Changed, error) { return c.AddOfficer(name+"=liaison", "") }
	}
	do := func(dir string, job func(*Ceremony) (*Changed, error)) *Changed {
		return doJob(t, dir, time.Now(), job)
	}
	load := func(dir string) *ceremony.Documents {
		t.Helper()
		docs, err := ceremony.LoadDocuments(dir, hotline.ID{})
		if err != nil {
			t.Fatal(err)
		}
		return docs
	}
	do(current, add("XB-L2"))
	old := filepath.Join(t.TempDir(), "XB")
	if err := copyTree(current, old); err != nil {
		t.Fatal(err)
	}
	do(current, func(c *Ceremony) (*Changed, error) { return c.RemoveOfficers([]string{"XB-L2"}) })
	do(current, func(c *Ceremony) (*Changed, error) {
		return c.RenewOfficers(Renewal{Names: []string{"XB-O1"}, NewKey: true})
	})
	do(current, (*Ceremony).RotateKeys)
	do(current, func(c *Ceremony) (*Changed, error) {
		return c.ReplaceNode(Replacement{Node: "XB-2", Address: "192.0.2.9:4000", WithoutChannels: true})
	})
	accepted := filepath.Join(current, PublicDir)
	history := load(accepted).Of("XB")
	for _, name := range []string{"XB-L3", "XB-L4", "XB-L5", "XB-L6", "XB-L7"} {
		do(old, add(name))
	}
	stale := load(filepath.Join(old, PublicDir)).Directory("XB")
	want := []string{"the group's retired keys", "node XB-2", "officer XB-L2", "officer XB-O1"}
	if got := ceremony.ReturningKeys(history, &stale.Directory); stale.Number != 7 || !slices.Equal(got, want) {
		t.Fatalf("directory %d brings back %q", stale.Number, got)
	}

	for range 2 {
		if r := do(old, func(c *Ceremony) (*Changed, error) { return c.UpdateFolder(accepted) }); r.Number != 6 ||
			r.Next[0].Command != "hotline key rotate" {
			t.Fatalf("directory %d, then %v", r.Number, r.Next)
		}
	}
	r := do(old, add("XB-L3"))
	if r.Number != 8 || len(r.Changes) != 1 || !strings.HasPrefix(r.Changes[0], "officer XB-L3 is added") {
		t.Errorf("directory %d with changes %q", r.Number, r.Changes)
	}
	for _, dir := range []string{PublicDir, "XB-1/documents", "XB-R1/documents", "XB-L3/documents",
		kitDir + "/public", kitDir + "/XB-1/documents"} {
		if _, dropped := load(filepath.Join(old, dir)).Reconcile("XB", load(accepted).Raw()); len(dropped) > 0 {
			t.Errorf("%s still holds %d refused documents", dir, len(dropped))
		}
	}
	if _, err := os.Stat(filepath.Join(old, "XB-O1")); err == nil {
		t.Error("the home with the replaced key can still be handed out")
	}
	if r := do(old, (*Ceremony).RotateKeys); r.Number != 9 {
		t.Errorf("the rotation signs directory %d", r.Number)
	}
}

// Promise: a job that lists a removed key again on purpose names the option that the import needs.
func TestReinstatementNamesItsOption(t *testing.T) {
	quick.Omit(t, "runs setup or its jobs many times")
	a, _ := setUp(t, false)
	doJob(t, a, time.Now(), func(c *Ceremony) (*Changed, error) { return c.AddOfficer("XA-L2=liaison", "") })
	doJob(t, a, time.Now(), func(c *Ceremony) (*Changed, error) { return c.RemoveOfficers([]string{"XA-L2"}) })
	r := doJob(t, a, time.Now(), func(c *Ceremony) (*Changed, error) {
		return c.AddOfficer("XA-L2=liaison", filepath.Join(a, "XA-L2", "XA-L2.pub"))
	})
	if !strings.HasSuffix(r.Next[0].Command, " --reinstate") {
		t.Errorf("the next step is %q", r.Next[0].Command)
	}
}

// Promise: an old copy finds the group's keys under the number that the newest copy gave them, also
// if the group no longer has that directory. It says what it lacks, and what it must not keep.
func TestOldCopyTakesTheKeysOfTheNewest(t *testing.T) {
	quick.Omit(t, "runs setup or its jobs many times")
	_, current := setUp(t, false)
	old, accepted := filepath.Join(t.TempDir(), "XB"), filepath.Join(t.TempDir(), "accepted")
	if err := copyTree(current, old); err != nil {
		t.Fatal(err)
	}
	doJob(t, current, time.Now(), (*Ceremony).RotateKeys)
	doJob(t, current, time.Now(), func(c *Ceremony) (*Changed, error) { return c.OrderSealingKeyDestroyed(1) })
	if err := errors.Join(copyTree(filepath.Join(current, PublicDir), accepted),
		os.Remove(filepath.Join(accepted, "directory-XB-2.cbor"))); err != nil {
		t.Fatal(err)
	}
	c, people := heard(t, old, Answers{})
	c.People = consenting{people}
	r, err := c.UpdateFolder(accepted)
	if err != nil {
		t.Fatal(err)
	}
	if next := fmt.Sprint(r.Next); strings.Contains(next, "group/3") || !strings.Contains(next, "key destroy 1 --finish") {
		t.Errorf("the next steps are %s", next)
	}
	if strings.Contains(fmt.Sprint(people.told), "in place of any earlier") {
		t.Error("a kit without the group's keys is to replace the one in the safe")
	}
	if err := copyTree(filepath.Join(current, "group", "2"), filepath.Join(old, "group", "2")); err != nil {
		t.Fatal(err)
	}
	doJob(t, old, time.Now(), func(c *Ceremony) (*Changed, error) {
		return c.ReplaceNode(Replacement{Node: "XB-2", Address: "192.0.2.9:4000", WithoutChannels: true})
	})
}

type consenting struct{ *listeners }

func (consenting) Agree(string) (bool, error) { return true, nil }

// Promise: a job with another party's root key asks for the right one.
func TestJobWithAnotherRootKey(t *testing.T) {
	a, b := setUp(t, false)
	_, err := staying(t, a, Answers{RootKey: filepath.Join(b, ceremony.RootKeyFile)}).AddOfficer("XA-L2=liaison", "")
	if err == nil || !strings.Contains(fault.Explain(err).Next, "--root-key") {
		t.Errorf("the job ends with %v", err)
	}
}
