package hotline_test

import (
	"testing"

	"example.org/hotline/crypto/keys"
	. "example.org/hotline/hotline"
	"example.org/hotline/hotline/hotlinetest"
)

// Promise: a statement counts only if each author is a different person, who has the role and a key
// in force. So only a liaison officer can acknowledge.
func TestAuthorsNeedTheirRoleAndAKeyInForce(t *testing.T) {
	w := newWorld()
	withSeats := minimalConvention(w)
	withSeats.Suite = Suite2
	w.conv = hotlinetest.Amend(nil, withSeats, w.a, w.b)
	ack, alert := w.header(KindAcknowledgement, false), w.header(KindAlert, false)
	flash, technical, handover := alert, ack, w.header(KindHandover, false)
	flash.Precedence, technical.Seats = Flash, Technical
	by := func(h Header, posts ...string) *Statement { return w.a.By(h, body(w, h.Kind, false), posts...) }
	acknowledged, released := by(ack, "L1"), by(alert, "O1", "R1")
	service := w.a.ServiceMessage(at, "XB", "maintenance")
	other := w.a.Key(keys.Ed25519, "other").Public()
	officer := func(post string, change func(*Officer)) func(*Directory) {
		return func(d *Directory) { change(d.OfficerByName(w.a.Name(post))) }
	}
	for name, c := range map[string]struct {
		st     *Statement
		change func(*Directory)
		want   Code
	}{
		"a liaison acknowledges":       {acknowledged, nil, ""},
		"an operator acknowledges":     {by(ack, "O1"), nil, CodeRole},
		"a key that is not listed":     {acknowledged, officer("L1", func(o *Officer) { o.Key = other }), CodeUnknownKey},
		"revoked at this instant":      {acknowledged, officer("L1", func(o *Officer) { o.Revoked = at }), CodeRevoked},
		"revoked an instant later":     {acknowledged, officer("L1", func(o *Officer) { o.Revoked = at + 1 }), ""},
		"valid for this instant alone": {acknowledged, officer("L1", func(o *Officer) { o.From, o.Until = at, at+1 }), ""},
		"not valid yet":                {acknowledged, officer("L1", func(o *Officer) { o.From = at + 1 }), CodeExpired},
		"no longer valid":              {acknowledged, officer("L1", func(o *Officer) { o.Until = at }), CodeExpired},
		"for the officer's seat":       {by(technical, "L1"), officer("L1", func(o *Officer) { o.Seat = Technical }), ""},
		"for the other seat":           {by(technical, "L1"), officer("L1", func(o *Officer) { o.Seat = Diplomatic }), CodeRole},
		"drafter and releaser":         {released, nil, ""},
		"a releaser alone":             {by(flash, "R1"), nil, ""},
		"a drafter alone":              {by(flash, "O1"), nil, CodeRole},
		"one person with two keys": {released, func(d *Directory) {
			d.OfficerByName("XA-O1").Person, d.OfficerByName("XA-R1").Person = ID{7}, ID{7}
		}, CodeSameOfficer},
		"a handover within a role":   {by(handover, "L1", "L2"), nil, ""},
		"a handover to another role": {by(handover, "O1", "L1"), nil, CodeRole},
		"a handover to an officer with both roles": {by(handover, "O1", "L1"),
			officer("L1", func(o *Officer) { o.Roles = []Role{Operator, Liaison} }), ""},
		"the group":           {service, nil, ""},
		"another service key": {service, func(d *Directory) { d.Service = other }, CodeUnknownKey},
		"a document":          {w.statement(t, KindDirectory, false), nil, CodeHeader},
	} {
		d := w.a.Page(1)
		if c.change != nil {
			c.change(d)
		}
		signed := must(ParseDirectory(w.a.SignDirectory(d), w.conv))
		wantCode(t, name, signed.CheckAuthors(c.st, at), c.want)
	}
}
