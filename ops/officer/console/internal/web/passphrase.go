package web

import (
	"encoding/base64"
	"maps"
	"net/url"

	"example.org/hotline/crypto/token"
	"example.org/hotline/ops/officer/console/internal/session"
	"example.org/hotline/ops/officer/fault"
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

// Unlock reports whether a post may change something under a convention: the desk is open, or the
// post has the passphrase that opens it. Either restarts the idle time. failure is nil unless a
// passphrase was refused.
func (r *Request) Unlock(i *session.Session) (open bool, failure *fault.Failure) {
	if r.Site.Lock.IsLockedForConvention(i.Name) {
		_ = r.ParseForm() // a form that cannot be read has no passphrase
		pass := r.PostForm.Get("passphrase")
		// It must reach no page or store, and no other convention's token.
		r.PostForm.Del("passphrase")
		if pass == "" { // a token would count it as a wrong PIN
			return false, nil
		}
		if err := i.CheckPassphrase([]byte(pass)); err != nil {
			return false, fault.Explain(err)
		}
	}
	r.Site.Lock.UnlockForConvention(i.Name)
	return true, nil
}

var lockedTemplate = NewTemplate[*LockedPage]("locked")

// LockedPage asks for the passphrase, and then posts Fields to Action.
type LockedPage struct {
	Act, Remark string // what the passphrase is for
	Action      string
	Fields      url.Values
	Typed       []string // the words of a post that Fields does not hold
	Passphrase  *Passphrase
	Failure     *fault.Failure
}

// Held returns Fields as the value of one field. Apart, [Escape] would change their tabs and
// unprintable characters.
func (p *LockedPage) Held() string {
	return base64.RawURLEncoding.EncodeToString([]byte(p.Fields.Encode()))
}

// restoreHeldFields puts the fields of a [LockedPage] back into the form, which must have been
// read.
func (r *Request) restoreHeldFields() {
	text, _ := base64.RawURLEncoding.DecodeString(r.PostForm.Get("held"))
	fields, _ := url.ParseQuery(string(text)) // a damaged value is like a form without those fields
	r.PostForm.Del("held")
	maps.Copy(r.PostForm, fields)
	maps.Copy(r.Form, fields)
}

// Show returns the page.
func (p *LockedPage) Show() *Response {
	v := lockedTemplate.Show(p.Act, p)
	v.Refused = p.Failure != nil
	return v
}

// tokenLabel returns the label of the token with the officer's key, or "" for a key file.
func tokenLabel(i *session.Session) string {
	a, err := token.ParseAddress(i.Settings.Key)
	if err != nil {
		return ""
	}
	return a.Token
}
