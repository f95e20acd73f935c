package officer

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/crypto/token"
	"example.org/hotline/ops/ceremony"
)

// tries is the number of times that an officer may type a passphrase.
const tries = 3

// openKey returns the officer's key. Every other part of a session only calls its two methods, so
// the key may lie outside this process. A key with a typed passphrase is handed to an agent, which
// then holds the key for the sitting.
func openKey(settings *Settings, o *Options) (keys.Signer, error) {
	source := cmp.Or(o.Passphrase, settings.Passphrase)
	if token.IsAddress(settings.Key) {
		return openToken(settings.Key, source, o.Ask)
	}
	kept := source == "prompt" && o.Keep != nil && settings.sitting > 0
	if kept {
		if key := agentOf(settings); key != nil {
			return key, nil
		}
	}
	key, pass, err := unlock(settings.Key, source, o.Ask)
	defer clear(pass)
	if err != nil {
		return nil, err // not key: a nil *Private in an interface is not nil
	}
	if !kept {
		return key, nil
	}
	err = o.Keep(pass)
	if held := agentOf(settings); held != nil {
		return held, nil
	}
	if o.Warn != nil {
		o.Warn(fmt.Errorf("no agent holds the key, so each command asks for the passphrase: %w", err))
	}
	return key, nil
}

// openToken opens a key in a token. It asks for the PIN once, since a token locks itself after a
// few wrong ones, and no agent holds such a key.
func openToken(address, source string, ask func(string) ([]byte, error)) (keys.Signer, error) {
	a, err := token.ParseAddress(address)
	if err != nil {
		return nil, err
	}
	var askPIN func(string) ([]byte, error)
	if ask != nil { // an officer with several secrets must see which one is wanted
		askPIN = func(string) ([]byte, error) { return ask(fmt.Sprintf("PIN of the token %q", a.Token)) }
	}
	pin, err := keys.Passphrase(source, askPIN)
	if err != nil {
		return nil, err
	}
	defer clear(pin)
	return ceremony.OpenKey(address, keys.PurposeOfficer, pin)
}

// tokenOf returns the token with the key of a home directory, as an address without an object. It
// is zero for a key file, and for settings that Open will refuse.
func tokenOf(home string) token.Address {
	settings, err := loadSettings(home)
	if err != nil || !token.IsAddress(settings.Key) {
		return token.Address{}
	}
	a, _ := token.ParseAddress(settings.Key)
	a.Object = ""
	return a
}

// typedSecrets holds what an officer has typed while several conventions are opened. A token
// locks itself after a few wrong PINs, so it is offered only what was typed for it.
type typedSecrets map[secretFor][]byte

type secretFor struct {
	token token.Address // zero: key files
	label string
}

// asker returns a function that answers its first question with an earlier answer to the same
// question for the same token, and passes all others to ask.
func (t typedSecrets) asker(in token.Address, ask func(string) ([]byte, error)) func(string) ([]byte, error) {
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

// forget erases all secrets.
func (t typedSecrets) forget() {
	for _, secret := range t {
		clear(secret)
	}
	clear(t)
}

// unlock opens a key file. After a wrong passphrase it asks again.
func unlock(path, source string, ask func(string) ([]byte, error)) (key *keys.Private, pass []byte, err error) {
	for range tries {
		if pass, err = keys.Passphrase(source, ask); err != nil {
			return nil, nil, err
		}
		if key, err = keys.Load(path, keys.PurposeOfficer, pass); !errors.Is(err, keys.ErrDecrypt) ||
			source != "prompt" {
			break
		}
	}
	return key, pass, err
}

// agentOf returns the key that an agent holds, or nil if none holds the key of the settings.
func agentOf(settings *Settings) keys.Signer {
	key, err := dialAgent(settings.Home)
	if err != nil {
		return nil
	}
	if file, _, err := ceremony.InspectKey(settings.Key); err != nil || file.Signing != key.Public() {
		_ = key.Close()
		return nil
	}
	return key
}
