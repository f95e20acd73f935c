package web

import (
	"example.org/hotline/crypto/token"
	"example.org/hotline/ops/console/internal/session"
)

// Passphrase is the data of the part "passphrase": the field for the passphrase of an officer's
// key, or for the PIN of its token.
type Passphrase struct {
	ID         string
	Officer    string
	Token      string // the label of the token; "" for a key file
	Instrument string // "" if the page names the convention elsewhere
	Focus      bool
}

// NewPassphrase returns the field that unlocks the desk for a convention, or nil if it is unlocked.
func (r *Request) NewPassphrase(i *session.Session) *Passphrase {
	if !r.Site.Lock.IsLockedForConvention(i.Name) {
		return nil
	}
	return &Passphrase{ID: "passphrase", Officer: i.Self.Name, Token: tokenLabel(i), Instrument: i.Name,
		Focus: true}
}

// tokenLabel returns the label of the token with the officer's key, or "" for a key file.
func tokenLabel(i *session.Session) string {
	a, err := token.ParseAddress(i.Settings.Key)
	if err != nil {
		return ""
	}
	return a.Token
}
