package mobile

import (
	"context"
	"crypto/rand"
	"crypto/sha256"
	"fmt"
	"slices"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/officer/view"
)

// offer is a button of a screen: one act, which the answer of a passkey to its challenge sets off.
type offer struct {
	kind       ActKind
	peer       hotline.Party
	statements []statement  // to acknowledge, or whose case the director is called to
	seen       hotline.Time // for telephoned: what becomes late after this still rings
	challenge  string
}

// newOffer adds the challenge to an offer.
func newOffer(state *State, o offer) *offer {
	bound := fmt.Appendf(nil, "hotline/mobile-act/1 %s %s %s %s %d", rand.Text(), state.Settings.Pin, o.kind, o.peer, o.seen)
	for _, st := range o.statements {
		bound = fmt.Appendf(bound, " %s", st.id)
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
		v.screen, err = d.acknowledge(ctx)
	case telephoned:
		v.screen, err = d.sayTelephoned(ctx)
	case callDirector:
		v.screen, err = d.callDirector(ctx)
	case trial:
		v.screen, err = s.try(ctx, &c.state, v.telephone)
	}
	if err != nil {
		v.screen = &screen{failure: err, call: o.peer}
	}
	if d.done != nil {
		if err := s.telephones.update(func(l *List) error {
			l.record(v.telephone, d.done)
			return nil
		}); err != nil {
			s.warn(fmt.Errorf("mobile desk: what a telephone has done is missing in %s: %w", listFile, err))
		}
	}
	s.desk.Acted(ctx, d.sent...)
	c.state = s.desk.State()
	return nil
}

// deed carries out an offer, and collects what came of it.
type deed struct {
	*offer
	state *State
	at    hotline.Time
	done  []Act
	sent  []*view.Sent
}

// note adds an act for the desk's list, unless err says that it has not taken place.
func (d *deed) note(subject string, err error) {
	if err == nil || officer.Explain(err).Code == string(hotline.CodeUnknown) {
		d.done = append(d.done, Act{Kind: d.kind, At: d.at, Peer: d.peer, Subject: subject, Unsure: err != nil})
	}
}

func (d *deed) acknowledge(ctx context.Context) (*screen, error) {
	next := &screen{notice: say("mobile.acknowledged"), call: d.peer}
	var overtaken error
	for _, st := range d.statements {
		sent, err := d.state.Signer().Deliver(ctx, st.ack)
		d.note(st.id.String(), err)
		switch {
		case isNotOwed(err):
			overtaken = err
			continue
		case err != nil:
			return nil, err
		}
		d.sent = append(d.sent, sent)
		if casefile.IsAlert(st.Header.Kind) {
			next.share = hotline.StrictestTLP(next.share, st.label)
		}
	}
	if d.sent == nil {
		next.notice = explain(overtaken)
	}
	if first := d.statements[:1]; first[0].InCase() != nil && d.state.Profile().MayKeepNotes() {
		next.offers = []*offer{newOffer(d.state, offer{kind: callDirector, peer: d.peer, statements: first})}
	}
	return next, nil
}

func (d *deed) sayTelephoned(ctx context.Context) (*screen, error) {
	_, err := d.state.Connection().Take(ctx, d.peer, d.seen)
	d.note("", err)
	return &screen{notice: say("attention.take-means")}, err
}

func (d *deed) callDirector(ctx context.Context) (*screen, error) {
	st := d.statements[0]
	b, err := d.state.Signer().Note(ctx, officer.NewNote{Case: *st.InCase(), Status: st.Header.Status, Act: hotline.NoteCalls})
	d.note(st.id.String(), err)
	next := &screen{notice: say("notes.called"), call: d.state.Party()}
	if b != nil && b.Call != nil {
		// These lines also say whom no page reaches.
		next.notice = func(f *view.Formatter) string { return strings.Join(f.CallLines(b.Call), "\n") }
	}
	return next, err
}

// try goes the way of an acknowledgement without a statement: the group gives a current answer,
// and the officer's key signs the time of the trial into the list of telephones.
func (s *Site) try(ctx context.Context, state *State, telephone string) (*screen, error) {
	ctx = desk.TrackStale(ctx)
	if _, err := state.Connection().Status(ctx); err != nil {
		return nil, err
	}
	if err := officer.CheckCurrent(ctx); err != nil {
		return nil, err
	}
	next := &screen{notice: say("mobile.trial-passed")}
	if !state.Profile().MayAcknowledge(0) {
		next.notice = say("mobile.trial-no-liaison")
	}
	return next, s.telephones.update(func(l *List) error {
		t := l.findPaired(telephone)
		if t == nil {
			return errNotOurList()
		}
		t.Tried = s.time()
		return nil
	})
}
