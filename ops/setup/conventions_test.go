package setup

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/ops/input/strict"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/party/ceremony"
)

// Promise: a job that takes a key out of one convention gives the same job for the party's other
// convention, but not for a copy of its own folder.
func TestLostKeyIsFollowedIntoTheOtherConvention(t *testing.T) {
	a, _ := setUp(t, false)
	second := a + "-nuclear"
	found(t, second, filepath.Join(t.TempDir(), "XB"), false)
	if err := os.CopyFS(a+"-copy", os.DirFS(a)); err != nil {
		t.Fatal(err)
	}
	check := func(job func(*Ceremony) (*Changed, error), want ...string) {
		t.Helper()
		var got []string
		for _, s := range doJob(t, a, time.Now(), job).Next {
			if command, dir, ok := strings.Cut(s.Command, " --dir "); ok {
				got = append(got, command)
				if dir != strict.Shell(second) {
					t.Errorf("a step names another folder: %s", s.Command)
				}
			}
		}
		if !slices.Equal(got, want) {
			t.Errorf("the steps for other folders are %q, want %q", got, want)
		}
	}
	check(func(c *Ceremony) (*Changed, error) { return c.RenewOfficers(Renewal{}) })
	check(func(c *Ceremony) (*Changed, error) {
		return c.RenewOfficers(Renewal{Names: []string{"XA-O1"}, NewKey: true})
	}, "hotline officer renew XA-O1 --new-key")
	check(func(c *Ceremony) (*Changed, error) {
		c.Given.LockOut = true
		return c.RemoveOfficers([]string{"XA-R1"})
	}, "hotline officer remove XA-R1")
}

// Promise: setup never sets the passphrase of key files as the PIN of a token.
func TestSetupGivesATokenNoPassphrase(t *testing.T) {
	a, b := filepath.Join(t.TempDir(), "XA"), filepath.Join(t.TempDir(), "XB")
	home := filepath.Join(a, "XA-O1")
	_, err := ceremony.NewOfficer(home, "XA-O1", keys.Ed25519, []byte("secret"), keys.TestnetCost())
	if err != nil {
		t.Fatal(err)
	}
	if err := os.Remove(filepath.Join(home, "XA-O1.key")); err != nil {
		t.Fatal(err)
	}
	const address = "pkcs11:token=card;object=key?module-path=none.so"
	if err := WritePKCS11URI(home, "XA-O1", address); err != nil {
		t.Fatal(err)
	}
	run(t, a, Answers{Party: "XA", Nodes: []string{"192.0.2.1"}}, false)
	run(t, b, Answers{Party: "XB", Nodes: []string{"192.0.2.2"},
		From: []string{filepath.Join(a, PublicDir)}}, false)
	run(t, a, Answers{From: []string{filepath.Join(b, PublicDir)}, Source: "file:/pass"}, false)
	for name, want := range map[string]string{"XA-O1": "prompt", "XA-R1": "file:/pass"} {
		settings, _, err := officer.Load(filepath.Join(a, name))
		if err != nil {
			t.Fatal(err)
		}
		if settings.Passphrase != want {
			t.Errorf("%s has the passphrase %q, want %q", name, settings.Passphrase, want)
		}
	}
}
