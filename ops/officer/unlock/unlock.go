// Package unlock opens an officer's signing key, and locks it again. Start at [Key]. The key may be
// in an encrypted file, in a hardware token, or in the agent: a background process that keeps it
// unlocked for some hours (agent*.go). A key that no agent holds is locked by way of held.go and
// lock_mark.go.
package unlock

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"time"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/crypto/token"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/home"
	"example.org/hotline/ops/party/ceremony"
)

// passphraseAttempts is the number of times that an officer may type a passphrase.
const passphraseAttempts = 3

// Prompts says how a secret reaches this package. The fields are those of officer.Options.
type Prompts struct {
	Passphrase string
	Ask        func(label string) ([]byte, error)
	Keep       func(passphrase []byte) error
	Warn       func(error)
}

// Key returns the officer's key from a token, a running agent or the key file. If the
// passphrase was typed, it starts an agent so that later commands need not ask again.
func Key(settings *home.Settings, o Prompts) (keys.Signer, error) {
	source := cmp.Or(o.Passphrase, settings.Passphrase)
	// A script cannot type its secret again, and a desk in a browser has a lock of its own.
	atTerminal := source == "prompt" && o.Keep != nil
	if token.IsAddress(settings.Key) {
		key, err := openToken(settings.Key, source, o.Ask)
		if err != nil || !atTerminal {
			return key, err
		}
		return o.lockable(settings, key, 0), nil
	}
	period := home.SittingOf(settings)
	if atTerminal && period > 0 {
		if key := keyFromAgent(settings); key != nil {
			return key, nil
		}
	}
	key, pass, err := unlockKeyFile(settings.Key, source, o.Ask)
	defer clear(pass)
	if err != nil {
		return nil, err // a literal nil: a nil *Private would make a non-nil interface
	}
	if !atTerminal {
		return key, nil
	}
	if period == 0 {
		return o.lockable(settings, key, 0), nil
	}
	err = o.Keep(pass)
	if held := keyFromAgent(settings); held != nil {
		return held, nil
	}
	o.warn(fmt.Errorf("no agent holds the key, so each command asks for the passphrase: %w", err))
	return o.lockable(settings, key, period), nil
}

// lockable puts a key that no agent holds within the reach of hotline lock. If that fails, the
// officer is told, and can still sign.
func (o Prompts) lockable(settings *home.Settings, key keys.Signer, period time.Duration) keys.Signer {
	held, err := hold(settings.Home, key, period)
	if err != nil {
		o.warn(err)
	}
	return held
}

func (o Prompts) warn(err error) {
	if o.Warn != nil {
		o.Warn(err)
	}
}

// openToken opens a key in a token. It asks for the PIN once, since a token locks itself after a
// few wrong ones, and no agent holds such a key.
func openToken(tokenURI, pinSource string, ask func(string) ([]byte, error)) (keys.Signer, error) {
	if _, err := token.ParseAddress(tokenURI); err != nil {
		return nil, err
	}
	var askPIN func(string) ([]byte, error)
	if ask != nil { // an officer with several secrets must see which one is wanted
		askPIN = func(label string) ([]byte, error) { return ask(token.SecretName(tokenURI, label)) }
	}
	pin, err := keys.Passphrase(pinSource, askPIN)
	if err != nil {
		return nil, err
	}
	defer clear(pin)
	return ceremony.OpenKey(tokenURI, keys.PurposeOfficer, pin)
}

// ConfiguredHardwareToken returns the token with the key of a home directory, as an address without
// an object. It is zero for a key file, and for settings that Open will refuse.
func ConfiguredHardwareToken(homeDir string) token.Address {
	settings, err := home.LoadSettings(homeDir)
	if err != nil || !token.IsAddress(settings.Key) {
		return token.Address{}
	}
	a, _ := token.ParseAddress(settings.Key)
	a.Object = ""
	return a
}

// NamingPrompt returns ask, with the convention of a home directory added to each question.
func NamingPrompt(homeDir string, ask func(string) ([]byte, error)) func(string) ([]byte, error) {
	settings, err := home.LoadSettings(homeDir)
	if err != nil || ask == nil {
		return ask
	}
	name := cmp.Or(settings.Name, filepath.Base(homeDir))
	return func(label string) ([]byte, error) { return ask(label + " for " + name) }
}

// SecretCache holds what an officer has typed while several conventions are opened. A token
// locks itself after a few wrong PINs, so it is offered only what was typed for it.
type SecretCache map[secretFor][]byte

type secretFor struct {
	token token.Address // the hardware token; zero means key files
	label string
}

// CachingPrompt returns a function that answers its first question with an earlier answer to the
// same question for the same token, and passes all others to ask.
func (t SecretCache) CachingPrompt(in token.Address, ask func(string) ([]byte, error)) func(string) ([]byte, error) {
	if ask == nil {
		return nil
	}
	first := true
	return func(label string) ([]byte, error) {
		key := secretFor{in, label}
		reuse := first && t[key] != nil
		first = false
		if reuse {
			return bytes.Clone(t[key]), nil
		}
		secret, err := ask(label)
		clear(t[key])
		t[key] = bytes.Clone(secret)
		return secret, err
	}
}

// EraseAll overwrites the cached secrets and empties the cache.
func (t SecretCache) EraseAll() {
	for _, secret := range t {
		clear(secret)
	}
	clear(t)
}

// unlockKeyFile opens a key file. After a wrong passphrase it asks again.
func unlockKeyFile(path, passphraseSource string, ask func(string) ([]byte, error)) (key *keys.Private, pass []byte, err error) {
	for range passphraseAttempts {
		if pass, err = keys.Passphrase(passphraseSource, ask); err != nil {
			return nil, nil, err
		}
		if key, err = keys.Load(path, keys.PurposeOfficer, pass); !errors.Is(err, keys.ErrDecrypt) ||
			passphraseSource != "prompt" {
			break
		}
	}
	return key, pass, err
}

// keyFromAgent returns the key that an agent holds, or nil if none holds the key of the settings.
func keyFromAgent(settings *home.Settings) keys.Signer {
	key, err := dialSigner(settings.Home)
	if err != nil {
		return nil
	}
	if file, _, err := ceremony.InspectKey(settings.Key); err != nil || file.Signing != key.Public() {
		_ = key.Close()
		return nil
	}
	return key
}

// HoldKey unlocks the officer's key in a home directory and signs with it for other commands. It
// returns when Settings.Sitting has elapsed, Lock is called, ctx ends, or the socket is removed.
// ready is called once commands can connect.
func HoldKey(ctx context.Context, homeDir string, passphrase []byte, ready func()) error {
	settings, err := home.LoadSettings(homeDir)
	if err != nil {
		return err
	}
	key, err := keys.Load(settings.Key, keys.PurposeOfficer, passphrase)
	clear(passphrase)
	if err != nil {
		return err
	}
	return serveKey(ctx, homeDir, key, home.SittingOf(settings), ready)
}

// Again opens the key of the settings, and refuses it unless it is inUse. That then signs for a new
// sitting. If an agent held it, it signs from then on without the agent.
func Again(inUse keys.Signer, settings *home.Settings, pass []byte) error {
	key, err := ceremony.OpenKey(settings.Key, keys.PurposeOfficer, pass)
	if err != nil {
		return fault.ExplainFile(err)
	}
	if inToken, ok := key.(io.Closer); ok {
		defer inToken.Close()
	}
	if key.Public().ID() != inUse.Public().ID() {
		return fault.Say(fault.CodeKey, "start again", "other-key", "file", settings.Key)
	}
	switch inUse := inUse.(type) {
	case *heldKey:
		inUse.Unlock()
	case *agentKey:
		held, err := hold(settings.Home, key, home.SittingOf(settings))
		if err != nil {
			return err
		}
		inUse.Local.Store(held)
	}
	return nil
}

// LimitToSitting makes a key that was unlocked for one command lock at the end of the sitting in
// the settings, as a key in an agent does. Without a sitting it locks now.
func LimitToSitting(inUse keys.Signer, settings *home.Settings) {
	if held, ok := inUse.(*heldKey); ok {
		held.Limit(home.SittingOf(settings))
	}
}
