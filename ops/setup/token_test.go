//go:build pkcs11 && cgo

package setup

import (
	"errors"
	"os"
	"path/filepath"
	"testing"
	"time"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/crypto/token"
	"example.org/hotline/crypto/token/tokentest"
	"example.org/hotline/hotline"
	"example.org/hotline/ops/ceremony"
)

func TestMain(m *testing.M) { os.Exit(tokentest.Main(m)) }

// tokenPeople know the PIN of every token.
type tokenPeople struct{ fakePeople }

func (p *tokenPeople) Secret(string, bool) ([]byte, error) { return []byte(tokentest.PIN), nil }

// Promise: a root key in a token signs the convention and the directory, an officer's key in a
// token is in the directory, and no file holds either private key. A ceremony without the token
// names the token.
func TestKeysInTokens(t *testing.T) {
	module := tokentest.New(t)
	dir := t.TempDir()
	a, b := filepath.Join(dir, "XA"), filepath.Join(dir, "XB")
	root := token.Address{Token: tokentest.Root, Object: "root", Module: module}.String()
	officer := token.Address{Token: tokentest.Officer, Object: "XA-O1", Module: module}.String()
	key, err := ceremony.CreateInToken(officer, 0, []byte(tokentest.PIN))
	if err != nil {
		t.Fatal(err)
	}
	if _, err := ceremony.ShowOfficer(filepath.Join(a, "XA-O1"), "XA-O1", key); err != nil {
		t.Fatal(err)
	}
	with := func(root string, from ...string) (*Result, error) {
		c := Ceremony{Dir: a, Given: Answers{Party: "XA", RootKey: root, From: from, NoStart: true},
			People: &tokenPeople{fakePeople{t: t}}, Now: time.Now, Cost: keys.TestnetCost()}
		return c.Run(t.Context())
	}
	if _, err := with(root); err != nil {
		t.Fatal(err)
	}
	run(t, b, Answers{Party: "XB", From: []string{a}}, false)
	lost := token.Address{Token: "lost", Object: "root", Module: module}.String()
	if _, err := with(lost, b); !errors.Is(err, token.ErrGone) {
		t.Errorf("without the token: %v", err)
	}
	if _, err := with(root, b); err != nil {
		t.Fatal(err)
	}
	docs, err := ceremony.LoadDocuments(filepath.Join(a, PublicDir), hotline.ID{})
	if err != nil {
		t.Fatal(err)
	}
	if o := docs.Directory("XA").Officer(key.Public().ID()); o == nil || o.Name != "XA-O1" {
		t.Errorf("the directory lists %v for the key in the token", o)
	}
	for _, file := range []string{"root.key", "XA-O1/XA-O1.key"} {
		if _, err := os.Stat(filepath.Join(a, file)); !errors.Is(err, os.ErrNotExist) {
			t.Errorf("%s: %v", file, err)
		}
	}
}
