package unlock

import (
	"errors"
	"fmt"
	"path/filepath"
	"sync"
	"testing"
	"time"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/crypto/token"
	"example.org/hotline/ops/officer/internal/agent"
	"example.org/hotline/ops/officer/internal/profile"
)

const passphrase = "a passphrase for tests"

// newHome returns the settings of an officer with a key file, and the key.
func newHome(t *testing.T) (*profile.Settings, *keys.Private) {
	t.Helper()
	key, err := keys.Generate(keys.Ed25519)
	if err != nil {
		t.Fatal(err)
	}
	home := t.TempDir()
	settings := &profile.Settings{Home: home, Key: filepath.Join(home, "officer.key"), Passphrase: "prompt"}
	raw, err := key.Encrypt(keys.PurposeOfficer, []byte(passphrase), keys.TestnetCost())
	if err := errors.Join(err, keys.Write(settings.Key, raw)); err != nil {
		t.Fatal(err)
	}
	return settings, key
}

// Promise: an officer may mistype the passphrase twice.
func TestPassphraseIsAskedThreeTimes(t *testing.T) {
	settings, _ := newHome(t)
	for mistakes, want := range []error{nil, nil, nil, keys.ErrDecrypt} {
		asked := 0
		_, err := Key(settings, Prompts{Ask: func(string) ([]byte, error) {
			asked++
			if asked <= mistakes {
				return []byte("not " + passphrase), nil
			}
			return []byte(passphrase), nil
		}})
		if !errors.Is(err, want) || asked != min(mistakes+1, 3) {
			t.Errorf("%d mistakes, %d questions: %v", mistakes, asked, err)
		}
	}
}

// Promise: an agent serves only settings that name its key. After the sitting, only that key with
// its passphrase lets a running command sign again.
func TestKeyStaysTheSame(t *testing.T) {
	settings, key := newHome(t)
	replaced, _ := newHome(t)
	replaced.Home = settings.Home
	started := make(chan error, 2)
	var serving sync.WaitGroup
	t.Cleanup(serving.Wait)
	serving.Go(func() {
		started <- agent.ServeKey(t.Context(), settings.Home, key, time.Hour, func() { started <- nil })
	})
	if err := <-started; err != nil {
		t.Fatal(err)
	}
	held := keyFromAgent(settings)
	if held == nil || keyFromAgent(replaced) != nil {
		t.Fatal("the agent serves the wrong settings")
	}
	if _, err := agent.StopSigning(settings.Home); err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		name, typed string
		settings    *profile.Settings
		signs       bool
	}{
		{"another key", passphrase, replaced, false},
		{"another passphrase", "not " + passphrase, settings, false},
		{"the same key", passphrase, settings, true},
	} {
		unlockErr := Again(held, c.settings, []byte(c.typed))
		_, signErr := held.Sign([]byte("statement"))
		if (unlockErr == nil) != c.signs || (signErr == nil) != c.signs {
			t.Errorf("%s: unlocking: %v; signing: %v", c.name, unlockErr, signErr)
		}
	}
}

// Promise: a token is offered only what was typed for it, and only once, or it might lock itself.
func TestSecretIsReusedOnceForItsToken(t *testing.T) {
	typed := 0
	ask := func(string) ([]byte, error) {
		typed++
		return fmt.Append(nil, typed), nil
	}
	cache := SecretCache{}
	for _, step := range []struct {
		token string
		want  []string
	}{{"a", []string{"1"}}, {"b", []string{"2"}}, {"a", []string{"1", "3"}}, {"a", []string{"3"}}} {
		prompt := cache.CachingPrompt(token.Address{Token: step.token}, ask)
		for _, want := range step.want {
			got, err := prompt("PIN")
			if string(got) != want || err != nil {
				t.Errorf("token %s gets %q, want %q: %v", step.token, got, want, err)
			}
			clear(got) // as each caller does
		}
	}
	secret := cache[secretFor{token.Address{Token: "a"}, "PIN"}]
	cache.EraseAll()
	if len(cache) > 0 || secret[0] != 0 {
		t.Error("a secret stays in memory")
	}
}
