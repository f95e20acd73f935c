//go:build pkcs11 && cgo

package setup

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/crypto/token"
	"example.org/hotline/hotline"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/home"
	"example.org/hotline/ops/officer/unlock"
	"example.org/hotline/ops/party/ceremony"
	"example.org/hotline/testnet/outside"
)

func TestMain(m *testing.M) { os.Exit(outside.RunWithTokens(m)) }

// tokenPeople know the PIN of every token.
type tokenPeople struct{ fakePeople }

func (p *tokenPeople) Secret(label string, _ bool) ([]byte, error) {
	if strings.Contains(label, "root key") {
		p.t.Errorf("the PIN of a token is asked for as %q", label)
	}
	return []byte(outside.TokenPIN), nil
}

// Promise: a root key in a token signs the convention and the directory, an officer's key in a
// token is in the directory, and no file holds either private key. A ceremony without the token
// names the token.
func TestKeysInTokens(t *testing.T) {
	module := outside.NewTokens(t)
	dir := t.TempDir()
	a, b := filepath.Join(dir, "XA"), filepath.Join(dir, "XB")
	root := token.Address{Token: outside.RootToken, Object: "root", Module: module}.String()
	place := token.Address{Token: outside.OfficerToken, Object: "XA-O1", Module: module}.String()
	key, err := ceremony.CreateInToken(place, 0, []byte(outside.TokenPIN))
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

// laxModule is the source of a module that passes all calls to SoftHSM, but logs in for the word
// VERIFY_NONE, as Yubico's does. A module is a version and 68 functions; C_Login has the index 18.
const laxModule = `
#include <dlfcn.h>
#include <string.h>
typedef unsigned long ulong;
static struct list { unsigned char version[2]; void *function[68]; } ours, *real;
static ulong login(ulong session, ulong user, char *pin, ulong size) {
	ulong (*next)(ulong, ulong, char *, ulong) = real->function[18];
	int isWord = size == 11 && memcmp(pin, "VERIFY_NONE", 11) == 0;
	return isWord ? next(session, user, PIN, strlen(PIN)) : next(session, user, pin, size);
}
ulong C_GetFunctionList(struct list **out) {
	ulong (*get)(struct list **) = dlsym(dlopen(MODULE, RTLD_NOW), "C_GetFunctionList");
	ulong result = get(&real);
	ours = *real;
	ours.function[18] = login;
	*out = &ours;
	return result;
}`

// homeWithToken returns the folder of an officer whose key was renewed in a token.
func homeWithToken(t *testing.T, module string) string {
	dir := t.TempDir()
	place := token.Address{Token: outside.OfficerToken, Object: t.Name(), Module: module}.String()
	key, err := ceremony.CreateInToken(place, 0, []byte(outside.TokenPIN))
	if err != nil {
		t.Fatal(err)
	}
	_, err = ceremony.ShowOfficer(dir, "XA-O1", key)
	if err := errors.Join(err, WritePKCS11URI(dir, "XA-O1", place)); err != nil {
		t.Fatal(err)
	}
	a, _ := setUp(t, false)
	doJob(t, a, time.Now(), func(c *Ceremony) (*Changed, error) {
		return c.RenewOfficers(Renewal{Names: []string{"XA-O1"}, Public: filepath.Join(dir, "XA-O1.pub")})
	})
	return filepath.Join(a, "XA-O1")
}

// Promise: the folder of an officer with a new token opens that token, and names it in the
// question. A locked desk then opens only for the PIN, even if the module takes a word instead.
func TestTokensUnlockADeskOnlyWithThePIN(t *testing.T) {
	module := filepath.Join(t.TempDir(), "lax.so")
	cc := exec.Command("cc", "-shared", "-fPIC", "-o", module, `-DPIN="`+outside.TokenPIN+`"`,
		`-DMODULE="`+outside.NewTokens(t)+`"`, "-x", "c", "-", "-ldl")
	cc.Stdin = strings.NewReader(laxModule)
	if out, err := cc.CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	s, err := officer.Open(t.Context(), officer.Options{Home: homeWithToken(t, module), Later: true,
		Ask: func(label string) ([]byte, error) {
			if !strings.Contains(label, outside.OfficerToken) {
				t.Errorf("the question is %q", label)
			}
			return []byte(outside.TokenPIN), nil
		}})
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close()
	if err := s.CheckPassphrase([]byte("VERIFY_NONE")); err == nil {
		t.Error("the word unlocks the desk")
	}
	if err := s.CheckPassphrase([]byte(outside.TokenPIN)); err != nil {
		t.Errorf("the PIN: %v", err)
	}
}

// Promise: hotline lock reaches a running command whose key is in a token. The command then signs
// again only after the PIN.
func TestTokensLockInARunningCommand(t *testing.T) {
	dir := homeWithToken(t, outside.NewTokens(t))
	watch, err := officer.Open(t.Context(), officer.Options{Home: dir, Later: true,
		Ask:  func(string) ([]byte, error) { return []byte(outside.TokenPIN), nil },
		Keep: func([]byte) error { return errors.New("an agent must not get a PIN") }})
	if err != nil {
		t.Fatal(err)
	}
	defer watch.Close()
	for round := range 2 {
		if _, err := watch.Key.Sign([]byte("statement")); err != nil {
			t.Fatalf("round %d: the open key: %v", round, err)
		}
		if _, err := unlock.StopSigning(dir); err != nil {
			t.Fatal(err)
		}
		if watch.CheckPassphrase([]byte("0000")) == nil {
			t.Fatal("a wrong PIN is accepted")
		}
		_, err := watch.Key.Sign([]byte("statement"))
		if err == nil || fault.Explain(err).Code != string(fault.CodeLocked) {
			t.Fatalf("round %d: the locked key: %v", round, err)
		}
		if err := watch.CheckPassphrase([]byte(outside.TokenPIN)); err != nil {
			t.Fatal(err)
		}
	}
}

// Promise: a watch whose key is in a token follows the sitting, and a single command does not.
func TestWatchWithATokenFollowsTheSitting(t *testing.T) {
	dir := homeWithToken(t, outside.NewTokens(t))
	settings := filepath.Join(dir, home.SettingsFile)
	text, err := os.ReadFile(settings)
	if err := errors.Join(err, os.WriteFile(settings, append([]byte("sitting = '0s'\n"), text...), 0o600)); err != nil {
		t.Fatal(err)
	}
	s, err := officer.Open(t.Context(), officer.Options{Home: dir, Later: true,
		Ask:  func(string) ([]byte, error) { return []byte(outside.TokenPIN), nil },
		Keep: func([]byte) error { return errors.New("an agent must not get a PIN") }})
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close()

	if _, err := s.Key.Sign([]byte("statement")); err != nil {
		t.Errorf("a command: %v", err)
	}
	s.LimitToSitting()
	if _, err := s.Key.Sign([]byte("statement")); err == nil {
		t.Error("a watch signs after its sitting")
	}
}
