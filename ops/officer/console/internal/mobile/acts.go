package mobile

import (
	"cmp"
	"context"
	"crypto/rand"
	"crypto/sha256"
	"fmt"
	"slices"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/officer/board"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/words"
)

// offer is a button of a screen: one act, which the answer of a passkey to its challenge sets off.
type offer struct {
	kind       ActKind
	peer       hotline.Party
	statements []statement      // to acknowledge
	drafts     []*history.Draft // to release: one, or those of a flood
	// These name the draft, or the statement and the case to which the director is called.
	subject   hotline.ID
	in        *hotline.CaseID
	status    hotline.Status
	seen      hotline.Time // for telephoned: what becomes late after this still rings
	challenge string
}

// newOffer adds the challenge to an offer.
func newOffer(state *State, o offer) *offer {
	bound := fmt.Appendf(nil, "hotline/mobile-act/1 %s %s %s %s %d %s", rand.Text(), state.Settings.Pin, o.kind, o.peer,
		o.seen, o.subject)
	for _, st := range o.statements {
		bound = fmt.Appendf(bound, " %s", st.id)
	}
	for _, d := range o.drafts {
		bound = fmt.Appendf(bound, " %s", d.Statement.ID)
	}
	sum := sha256.Sum256(bound)
	o.challenge = encode(sum[:])
	return &o
}

// act does what a button of the visit's screen offers. The next screen replaces that one, so an
// answer works once.
func (s *Site) act(ctx context.Context, c *call, v *visit, l *List) error {
	n := slices.IndexFunc(v.screen.offers, func(o *offer) bool { return o.challenge == c.Challenge })
	if n < 0 {
		return errOldPage
	}
	o := v.screen.offers[n]
	if t, err := verifyAssertion(s.config, l, o.challenge, c.Answer); err != nil || t.ID != v.telephone {
		return errPasskey
	}
	s.access.prolong(v)
	d := &deed{offer: o, state: &c.state, at: s.time()}
	var err error
	switch o.kind {
	case acknowledge:
		v.screen, err = d.acknowledge(ctx, v.screen.task)
	case release:
		v.screen, err = s.release(ctx, c, v.screen, d)
	case telephoned:
		v.screen, err = d.sayTelephoned(ctx)
	case callDirector:
		v.screen, err = d.callDirector(ctx)
	case trial:
		v.screen, err = s.try(ctx, c)
	}
	if err != nil {
		v.screen = &screen{failure: err, call: []hotline.Party{o.peer}}
	}
	if d.done != nil {
		if err := s.telephones.update(func(l *List) error {
			l.record(v.telephone, d.done)
			c.telephone = cmp.Or(l.findPaired(v.telephone), c.telephone)
			return nil
		}); err != nil {
			s.warn(fmt.Errorf("mobile desk: what a telephone has done is missing in %s: %w", listFile, err))
		}
	}
	s.desk.Acted(ctx, d.sent...)
	s.look(c)
	if x := v.screen; x.done != nil {
		x.addresses = s.readAddresses(ctx, &c.state, caseOfAll(x.statements))
	}
	return nil
}

// deed carries out an offer, and collects what came of it.
type deed struct {
	*offer
	state *State
	at    hotline.Time
	done  []Act
	sent  []*words.Sent
}

// note adds an act for the desk's list, unless err says that it has not taken place.
func (d *deed) note(peer hotline.Party, subject string, err error) {
	if err == nil || fault.Explain(err).Code == string(hotline.CodeUnknown) {
		d.done = append(d.done, Act{Kind: d.kind, At: d.at, Peer: peer, Subject: subject, Unsure: err != nil})
	}
}

func (d *deed) acknowledge(ctx context.Context, t *board.Task) (*screen, error) {
	next := &screen{notice: say("mobile.acknowledged"), done: t, statements: d.statements, call: []hotline.Party{d.peer}}
	var overtaken error
	for _, st := range d.statements {
		sent, err := d.state.Signer().Deliver(ctx, st.ack)
		d.note(d.peer, st.id.String(), err)
		switch {
		case isNotOwed(err):
			overtaken = err
			continue
		case err != nil:
			return nil, err
		}
		d.sent = append(d.sent, sent)
	}
	if d.sent == nil {
		next.notice = explain(overtaken)
	}
	first := d.statements[0]
	next.offerDirector(d.state, offer{peer: d.peer, subject: first.id, in: first.InCase(), status: first.Header.Status})
	return next, nil
}

func (d *deed) sayTelephoned(ctx context.Context) (*screen, error) {
	_, err := d.state.Connection().Take(ctx, d.peer, d.seen)
	d.note(d.peer, "", err)
	return &screen{notice: say("attention.take-means")}, err
}

func (d *deed) callDirector(ctx context.Context) (*screen, error) {
	b, err := d.state.Signer().Note(ctx, officer.NewNote{Case: *d.in, Status: d.status, Act: hotline.NoteCalls})
	d.note(d.peer, d.subject.String(), err)
	next := &screen{notice: say("notes.called"), call: []hotline.Party{d.state.Party()}}
	if b != nil && b.Call != nil {
		// These lines also say whom no page reaches.
		next.notice = func(f *words.Formatter) string { return strings.Join(f.CallLines(b.Call), "\n") }
	}
	return next, err
}
