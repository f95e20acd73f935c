package unlock

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"sync"
	"testing"
	"time"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/crypto/token"
	"example.org/hotline/hotline"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/home"
)

const passphrase = "a passphrase for tests"

// newHome returns the settings of an officer with a key file, and the key.
func newHome(t *testing.T) (*home.Settings, *keys.Private) {
	t.Helper()
	key, err := keys.Generate(keys.Ed25519)
	if err != nil {
		t.Fatal(err)
	}
	homeDir := t.TempDir()
	settings := &home.Settings{Home: homeDir, Key: filepath.Join(homeDir, "officer.key"), Passphrase: "prompt"}
	raw, err := key.Encrypt(keys.PurposeOfficer, []byte(passphrase), keys.TestnetCost())
	if err := errors.Join(err, keys.Write(settings.Key, raw)); err != nil {
		t.Fatal(err)
	}
	return settings, key
}

// homeWithSitting is like newHome, with settings that are read from a file.
func homeWithSitting(t *testing.T, sitting string) (*home.Settings, *keys.Private) {
	t.Helper()
	plain, key := newHome(t)
	text := fmt.Sprintf("party = 'XA'\nofficer = 'XA-L1'\nkey = 'officer.key'\nconvention = '%s'\nsitting = '%s'\n",
		hotline.ID{1}, sitting)
	if err := os.WriteFile(filepath.Join(plain.Home, home.SettingsFile), []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	settings, err := home.LoadSettings(plain.Home)
	if err != nil {
		t.Fatal(err)
	}
	return settings, key
}

// startAgent starts an agent that ends with the test.
func startAgent(t *testing.T, home string, key keys.Signer) error {
	started := make(chan error, 2)
	var serving sync.WaitGroup
	t.Cleanup(serving.Wait)
	serving.Go(func() {
		started <- serveKey(t.Context(), home, key, time.Hour, func() { started <- nil })
	})
	return <-started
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
	if err := startAgent(t, settings.Home, key); err != nil {
		t.Fatal(err)
	}
	held := keyFromAgent(settings)
	if held == nil || keyFromAgent(replaced) != nil {
		t.Fatal("the agent serves the wrong settings")
	}
	if _, err := StopSigning(settings.Home); err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		name, typed string
		settings    *home.Settings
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

// Promise: each lock reaches a running command, wherever that holds its key.
func TestLockReachesARunningCommand(t *testing.T) {
	for _, c := range []struct {
		name, sitting string
		hasAgent      bool
	}{
		{"with an agent", "1h", true},
		{"the agent does not start", "1h", false},
		{"without a sitting", "0s", false},
	} {
		t.Run(c.name, func(t *testing.T) {
			settings, key := homeWithSitting(t, c.sitting)
			alone := Prompts{
				Ask:  func(string) ([]byte, error) { return []byte(passphrase), nil },
				Keep: func([]byte) error { return errors.New("no agent") }}
			first := alone
			if c.hasAgent {
				first.Keep = func([]byte) error { return startAgent(t, settings.Home, key) }
			}
			running, err := Key(settings, first)
			if err != nil {
				t.Fatal(err)
			}
			for round := range 3 {
				if _, err := running.Sign([]byte("statement")); err != nil {
					t.Fatalf("round %d: the open key: %v", round, err)
				}
				lockable := running.(interface{ IsLocked() bool }) // as the watch asks
				if lockable.IsLocked() {
					t.Errorf("round %d: the open key says that it is locked", round)
				}
				if _, err := StopSigning(settings.Home); err != nil {
					t.Fatal(err)
				}
				// The officer unlocks another command.
				if _, err := Key(settings, alone); err != nil {
					t.Fatal(err)
				}
				if _, err := running.Sign([]byte("statement")); !isLocked(err) || !lockable.IsLocked() {
					t.Fatalf("round %d: the locked key: %v", round, err)
				}
				if err := Again(running, settings, []byte(passphrase)); err != nil {
					t.Fatal(err)
				}
			}
		})
	}
}

// Promise: an officer is told if no agent holds the key, or if a lock cannot reach it, and can
// still sign. Without a sitting no agent is started.
func TestOfficerIsToldOfAKeyOutsideTheAgent(t *testing.T) {
	for _, c := range []struct {
		name, sitting         string
		markIsBlocked         bool
		agentStarts, warnings int
	}{
		{"without a sitting", "0s", false, 0, 0},
		{"the agent does not start", "1h", false, 1, 1},
		{"a lock cannot reach the key", "0s", true, 0, 1},
	} {
		settings, _ := homeWithSitting(t, c.sitting)
		if c.markIsBlocked {
			// A file in the place of the agent's folder blocks root too.
			if err := os.WriteFile(filepath.Join(settings.Home, "agent"), nil, 0o600); err != nil {
				t.Fatal(err)
			}
		}
		var agentStarts, warnings int
		key, err := Key(settings, Prompts{
			Ask:  func(string) ([]byte, error) { return []byte(passphrase), nil },
			Warn: func(error) { warnings++ },
			Keep: func([]byte) error {
				agentStarts++
				return errors.New("no agent")
			}})
		if err != nil {
			t.Fatal(err)
		}
		if _, err := key.Sign([]byte("statement")); err != nil {
			t.Errorf("%s: %v", c.name, err)
		}
		if agentStarts != c.agentStarts || warnings != c.warnings {
			t.Errorf("%s: %d starts of an agent and %d warnings, want %d and %d",
				c.name, agentStarts, warnings, c.agentStarts, c.warnings)
		}
	}
}

func isLocked(err error) bool {
	var f *fault.Failure
	return errors.As(err, &f) && f.Code == string(fault.CodeLocked)
}

// Promise: a lock reaches neither a script, which cannot type, nor a desk in a browser, which has
// a lock of its own.
func TestLockLeavesScriptsAndDesksAlone(t *testing.T) {
	settings, _ := homeWithSitting(t, "1h")
	file := filepath.Join(settings.Home, "passphrase")
	if err := os.WriteFile(file, []byte(passphrase), 0o600); err != nil {
		t.Fatal(err)
	}
	for name, prompts := range map[string]Prompts{
		"script": {Passphrase: "file:" + file, Keep: func([]byte) error { return nil }},
		"desk":   {Ask: func(string) ([]byte, error) { return []byte(passphrase), nil }},
	} {
		running, err := Key(settings, prompts)
		if err != nil {
			t.Fatal(err)
		}
		_, lockErr := StopSigning(settings.Home)
		_, signErr := running.Sign([]byte("statement"))
		if err := errors.Join(lockErr, signErr); err != nil {
			t.Errorf("%s: %v", name, err)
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
