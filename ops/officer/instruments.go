package officer

import (
	"context"
	"errors"
	"path/filepath"
	"slices"

	"example.org/hotline/crypto/token"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/home"
	"example.org/hotline/ops/officer/unlock"
	"example.org/hotline/ops/party/instrument"
)

// Homes returns the directories with the settings of an officer: rootDir itself, and each directory
// in it with settings of its own: one for each convention of the officer's party.
func Homes(rootDir string) ([]string, error) {
	list, err := home.Homes(rootDir)
	if err != nil {
		return nil, err
	}
	if len(list) == 0 {
		list = append(list, rootDir) // so that Load reports the missing settings
	}
	return list, nil
}

// Closed is the error for one of an officer's several conventions for which no [Session] could be
// opened on this machine.
type Closed struct {
	Name string // name of the directory for this convention
	Err  error
}

func (c *Closed) Error() string {
	return "the instrument in " + c.Name + " is closed: " + fault.Explain(c.Err).Error()
}

func (c *Closed) Unwrap() error { return c.Err }

// OpenAll opens a session for each convention of an officer. A typed passphrase is tried for the
// other key files too, but a token gets no secret that was meant for another key. failed holds a
// Closed for each convention whose session could not be opened; the error is set if none could.
func OpenAll(ctx context.Context, o Options) (open []*Session, failed []error, err error) {
	o.setDefaults()
	homes, err := Homes(o.Home)
	if err != nil {
		return nil, nil, err
	}
	typed := unlock.SecretCache{}
	defer typed.EraseAll()
	for _, dir := range homes {
		one, in := o, unlock.ConfiguredHardwareToken(dir)
		if in != (token.Address{}) && len(homes) > 1 {
			one.Ask = unlock.NamingPrompt(dir, o.Ask)
		}
		one.Home, one.Ask = dir, typed.CachingPrompt(in, one.Ask)
		if in != (token.Address{}) && o.Passphrase != "" && o.Passphrase != "prompt" &&
			slices.ContainsFunc(homes, func(other string) bool { return unlock.ConfiguredHardwareToken(other) != in }) {
			one.Passphrase = ""
			if o.Warn != nil {
				o.Warn(fault.Refuse(fault.CodePassphrase, "its PIN comes from passphrase in "+filepath.Join(dir, home.SettingsFile),
					"--passphrase is not tried on the token %q, since it may belong to another key", in.Token))
			}
		}
		s, err := Open(ctx, one)
		if err != nil {
			if errors.Is(err, token.ErrPIN) {
				typed.EraseAll() // one typo must not use up two of the token's attempts
			}
			failed = append(failed, &Closed{filepath.Base(dir), err})
			continue
		}
		if s.Settings.Name == "" && dir != o.Home {
			s.Settings.Name = instrument.OfFolder(dir)
		}
		open = append(open, s)
	}
	if len(homes) == 1 && len(failed) == 1 { // there is no other convention to tell it from
		return nil, nil, fault.WithCause(errors.Unwrap(failed[0]), failed[0])
	}
	if len(open) == 0 {
		return nil, nil, errors.Join(failed...)
	}
	return open, failed, nil
}
