package setup

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/ops/party/ceremony"
	"example.org/hotline/testnet/quick"
)

// Promise: the kit holds no key of a person. Its copy of a node follows a rotation after the node's
// folder has left, and a destroyed key does not survive in it.
func TestKitFollowsTheKeys(t *testing.T) {
	quick.Omit(t, "runs setup or its jobs many times")
	a, _ := setUp(t, false)
	kit := filepath.Join(a, kitDir)
	err := filepath.WalkDir(kit, func(path string, e fs.DirEntry, err error) error {
		if err == nil && (e.Name() == ceremony.RootKeyFile || strings.HasPrefix(e.Name(), "XA-O1")) {
			t.Errorf("the kit holds %s", path)
		}
		return err
	})
	_, unmarked := os.Stat(filepath.Join(a, "XA-1", kitMark))
	if err := errors.Join(err, unmarked, os.RemoveAll(filepath.Join(a, "XA-1"))); err != nil {
		t.Fatal(err)
	}
	holds := func(want ...keys.ID) {
		t.Helper()
		for _, dir := range []string{ceremony.GroupDir, "XA-1/keys"} {
			got := ceremony.OpenKeyring(filepath.Join(kit, dir), nil).IDs(keys.PurposeSealing, true)
			if slices.ContainsFunc(got, func(id keys.ID) bool { return !slices.Contains(want, id) }) ||
				slices.ContainsFunc(want, func(id keys.ID) bool { return !slices.Contains(got, id) }) {
				t.Errorf("%s holds the sealing keys %v, want %v", dir, got, want)
			}
		}
	}
	doJob(t, a, time.Now(), (*Ceremony).RotateKeys)
	docs, err := ceremony.LoadDocuments(filepath.Join(kit, "XA-1", documentsDir), [32]byte{})
	if err != nil || len(docs.Of("XA")) != 2 {
		t.Fatalf("the node's documents in the kit: %v", err)
	}
	old, current := docs.Of("XA")[0].Sealing.ID(), docs.Directory("XA").Sealing.ID()
	holds(old, current)
	doJob(t, a, time.Now(), func(c *Ceremony) (*Changed, error) { return c.OrderSealingKeyDestroyed(1) })
	doJob(t, a, time.Now(), func(c *Ceremony) (*Changed, error) { return c.DeleteSealingKeyCopies(1) })
	holds(current)
}

// Promise: a kit with half a copy of a node, or with half of the group's keys, does not count as
// complete.
func TestHalfAKitIsNotComplete(t *testing.T) {
	a, _ := setUp(t, false)
	node, copied := filepath.Join(a, "XA-1"), filepath.Join(a, kitDir, "XA-1")
	err := errors.Join(os.RemoveAll(copied), os.Remove(filepath.Join(node, kitMark)),
		os.Symlink("nowhere", filepath.Join(node, keysDir, "middle")))
	if err != nil {
		t.Fatal(err)
	}
	c := newTools(&Ceremony{Dir: a, People: &fakePeople{t: t}, Now: time.Now})
	if err := c.openPartyFolder(); err != nil {
		t.Fatal(err)
	}
	if err := c.handout.writeKit(); !errors.Is(err, fs.ErrNotExist) {
		t.Fatalf("the copy ended with %v", err)
	}
	if err := errors.Join(os.RemoveAll(node), c.openPartyFolder(), c.handout.writeKit()); err != nil {
		t.Fatal(err)
	}
	if _, err := os.Stat(filepath.Join(copied, kitMark)); err == nil {
		t.Error("half a node counts as whole")
	}
	group := filepath.Join(a, ceremony.GroupDir)
	if err := os.Remove(filepath.Join(group, keys.PurposeWitness+ceremony.KeyExt)); err != nil {
		t.Fatal(err)
	}
	if hasPrivateKeys(group) {
		t.Error("half of the group's keys count as all")
	}
}

// listeningPeople remember what they are told.
type listeningPeople struct {
	fakePeople
	told []string
}

func (p *listeningPeople) Tell(format string, _ ...any) { p.told = append(p.told, format) }

// Promise: people whose setup was interrupted between the root key and its spare copy are told so.
func TestMissingSpareIsNamed(t *testing.T) {
	dir := t.TempDir()
	if _, _, err := ceremony.InitParty(dir, "XA", []byte("secret"), []byte("secret"), keys.TestnetCost()); err != nil {
		t.Fatal(err)
	}
	people := &listeningPeople{fakePeople: fakePeople{t: t}}
	c := newTools(&Ceremony{Dir: dir, People: people, Now: time.Now})
	if err := c.maker.makeRootAndGroupKeys(); err != nil {
		t.Fatal(err)
	}
	if !slices.ContainsFunc(people.told, func(text string) bool { return strings.Contains(text, "--spare") }) {
		t.Errorf("they are told %q", people.told)
	}
}

// Promise: no job replaces a setting or a secret that a person has put into the kit, and each says
// that it has kept one. A file that only jobs have written follows the party's folder.
func TestKitKeepsWhatPeoplePutThere(t *testing.T) {
	a, _ := setUp(t, false)
	kit := filepath.Join(a, kitDir)
	read := func(names ...string) string {
		text, err := os.ReadFile(filepath.Join(names...))
		if err != nil {
			t.Fatal(err)
		}
		return string(text)
	}
	renew := func(wantWarnings int, want map[string]string) {
		t.Helper()
		people := &listeningPeople{fakePeople: fakePeople{t: t}}
		c := newTools(&Ceremony{Dir: a, People: people, Now: time.Now})
		if err := errors.Join(c.openPartyFolder(), c.handout.writeKit()); err != nil {
			t.Fatal(err)
		}
		warnings := slices.DeleteFunc(people.told, func(text string) bool { return !strings.Contains(text, "WARNING") })
		if len(warnings) != wantWarnings {
			t.Errorf("the warnings are %q, want %d", warnings, wantWarnings)
		}
		for name, text := range want {
			if got := read(kit, name); got != text {
				t.Errorf("%s in the kit is %q, want %q", name, got, text)
			}
		}
	}
	first := read(a, "XA-1", ConfigFile)
	version := func(word string) map[string]string {
		return map[string]string{"XA-1/" + ConfigFile: first + "# " + word, "XA-1/hook": word, "page-token": word}
	}
	for _, word := range []string{"first", "second"} {
		writeFiles(t, a, version(word))
		renew(0, version(word))
	}
	writeFiles(t, kit, version("of the machine"))
	renew(3, version("of the machine"))
	writeFiles(t, a, version("third"))
	renew(3, version("of the machine"))
	if err := os.Remove(filepath.Join(kit, copiedFile)); err != nil { // as in the kit of an earlier release
		t.Fatal(err)
	}
	renew(3, version("of the machine"))
	writeFiles(t, kit, version("third"))
	renew(0, version("third"))
	writeFiles(t, a, version("fourth"))
	renew(0, version("fourth"))
}

// Promise: the secrets that a person has put into the kit outlast their node. A new node that takes
// other ones gets a warning.
func TestKitKeepsSecretsOfANodeThatLeaves(t *testing.T) {
	a, _ := setUp(t, false)
	kit := filepath.Join(a, kitDir)
	writeFiles(t, a, map[string]string{"XA-1/hook": "first"})
	writeFiles(t, kit, map[string]string{"XA-1/hook": "of the machine"})
	people := &listeningPeople{fakePeople: fakePeople{t: t}}
	jobs := &nodeJobs{newEditor(&Ceremony{Dir: a, People: people, Now: time.Now})}
	if err := jobs.openPartyFolder(); err != nil {
		t.Fatal(err)
	}
	if _, err := jobs.chooseConfigToCopy("XA-1", filepath.Join(a, "XA-1"), true); err != nil || len(people.told) != 1 {
		t.Errorf("the choice of settings tells %q: %v", people.told, err)
	}
	doJob(t, a, time.Now(), func(c *Ceremony) (*Changed, error) {
		return c.AddNodes(Addition{Addresses: []string{"192.0.2.7", "192.0.2.8"}, WithoutChannels: true})
	})
	for node, want := range map[string][]string{"XA-1": {"hook"}, "XA-2": nil} {
		doJob(t, a, time.Now(), func(c *Ceremony) (*Changed, error) { return c.RemoveNode(node) })
		if left, _ := fs.Glob(os.DirFS(filepath.Join(kit, node)), "*"); !slices.Equal(left, want) {
			t.Errorf("the kit keeps %q of %s, want %q", left, node, want)
		}
	}
}

// Promise: the settings that a person has put into the kit are proposed for a new node, also to a
// script.
func TestKitsSettingsAreProposed(t *testing.T) {
	a, _ := setUp(t, false)
	kit := filepath.Join(a, kitDir)
	proposes := func(terminal bool, want string) {
		t.Helper()
		people := &typists{fakePeople: fakePeople{t: t}, terminal: terminal}
		jobs := &nodeJobs{newEditor(&Ceremony{Dir: a, People: people, Now: time.Now})}
		if err := jobs.openPartyFolder(); err != nil {
			t.Fatal(err)
		}
		m, err := jobs.chooseConfigToCopy("XA-1", "", true)
		if err != nil {
			t.Fatal(err)
		}
		if m.file != filepath.Join(want, "XA-1", ConfigFile) {
			t.Errorf("at a terminal: %t; the settings come from %s, want %s", terminal, m.file, want)
		}
	}
	proposes(true, a)
	writeFiles(t, a, map[string]string{"XA-1/hook": "first"}) // the kit is now the older one
	proposes(true, a)
	writeFiles(t, kit, map[string]string{"XA-1/hook": "of the machine"})
	proposes(true, kit)
	proposes(false, kit)
	writeFiles(t, kit, map[string]string{"XA-1/" + ConfigFile: "damaged"})
	proposes(true, a)
}

// Promise: a new node gets a key that is ordered destroyed, since the group may have refused the
// order. Once people have confirmed the destruction, no folder has the key.
func TestNewNodeGetsKeyThatMayBeNeeded(t *testing.T) {
	quick.Omit(t, "runs setup or its jobs many times")
	a, _ := setUp(t, false)
	old := opened(t, a).ourDirectory().Sealing.ID()
	holds := func(want bool) {
		t.Helper()
		for _, dir := range []string{a, filepath.Join(a, kitDir)} {
			ids := ceremony.OpenKeyring(filepath.Join(dir, "XA-2", keysDir), nil).IDs(keys.PurposeSealing, true)
			if slices.Contains(ids, old) != want {
				t.Errorf("XA-2 in %s holds the old key: %v, want %v", dir, !want, want)
			}
		}
	}
	doJob(t, a, time.Now(), (*Ceremony).RotateKeys)
	doJob(t, a, time.Now(), func(c *Ceremony) (*Changed, error) { return c.OrderSealingKeyDestroyed(1) })
	doJob(t, a, time.Now(), func(c *Ceremony) (*Changed, error) {
		return c.AddNodes(Addition{Addresses: []string{"192.0.2.7"}, WithoutChannels: true})
	})
	holds(true)
	doJob(t, a, time.Now(), func(c *Ceremony) (*Changed, error) { return c.DeleteSealingKeyCopies(1) })
	doJob(t, a, time.Now(), (*Ceremony).RotateKeys)
	holds(false)
}
