package web

import "example.org/hotline/ops/console/internal/session"

// Passphrase is the data of the part "passphrase": the field for the passphrase of an officer's
// key.
type Passphrase struct {
	ID         string
	Officer    string
	Instrument string // "" if the page names the convention elsewhere
	Focus      bool
}

// NewPassphrase returns the field that unlocks the desk for a convention, or nil if it is unlocked.
func (r *Request) NewPassphrase(i *session.Session) *Passphrase {
	if !r.Site.Lock.IsLockedForConvention(i.Name) {
		return nil
	}
	return &Passphrase{ID: "passphrase", Officer: i.Self.Name, Instrument: i.Name, Focus: true}
}
