package session

import (
	"testing"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/ready"
	"example.org/hotline/hotline/rota"
	"example.org/hotline/hotline/schema"
	"example.org/hotline/ops/officer/form"
	"example.org/hotline/ops/officer/guide"
	"example.org/hotline/testnet/desktest"
)

// Promise: the desk proposes the releaser who knows the case, then the one on duty, then the only
// one, and never one who is suspended.
func TestWhichReleaserIsProposed(t *testing.T) {
	s, _, xb := desktest.Offline(t)
	s.Self = s.Directory().OfficerByName("XB-O1")
	released := &hotline.Statement{Header: hotline.Header{Authors: []keys.ID{xb.Officer("R1").Public().ID()}}}
	for _, c := range []struct {
		about                   *hotline.Statement
		onDuty, suspended, want string
	}{
		{nil, "", "", ""},
		{nil, "XB-R2", "", "XB-R2"},
		{nil, "XB-R2", "XB-R2", "XB-R1"},
		{released, "XB-R2", "", "XB-R1"},
		{released, "", "XB-R1", "XB-R2"},
	} {
		i := New(s, func() {}).Load()
		i.cached.Status = &desk.StatusView{Posts: []desk.PostView{{Role: hotline.Releaser, Officer: c.onDuty}}}
		i.cached.Findings = []ready.Finding{{Code: ready.KeySuspended, About: []string{c.suspended}}}
		if got := i.ProposedReleaser(c.about); got != c.want {
			t.Errorf("%+v: %q", c, got)
		}
		alone := c.suspended == "XB-R2"
		releaser := &Session{new(*s), i.state}
		releaser.Self = s.Directory().OfficerByName("XB-R1")
		if releaser.IsOnlyReleaser(hotline.KindFinal, hotline.Actual) != alone || releaser.IsOnlyReleaser(hotline.KindFinal, hotline.Exercise) {
			t.Errorf("%+v: want XB-R1 to be the only releaser: %v", c, alone)
		}
	}
}

// Promise: a form names the releaser on call first, and proposes that one, also before the one who
// knows the case. Time without a plan puts nobody first.
func TestReleaserOnCallComesFirst(t *testing.T) {
	s, _, xb := desktest.Offline(t)
	s.Self = s.Directory().OfficerByName("XB-O1")
	released := &hotline.Statement{Header: hotline.Header{Authors: []keys.ID{xb.Officer("R1").Public().ID()}}}
	for unplanned, want := range map[bool]string{false: "XB-R2", true: "XB-R1"} {
		i := New(s, func() {}).Load()
		w := rota.Watch{From: i.Time() - rota.Minute, Until: i.Time() + 60*rota.Minute,
			Officers: []string{"XB-L1", "XB-R2"}, Unplanned: unplanned}
		i.cached.Ladder = &hotline.Ladder{From: w.From, Until: w.Until,
			Rotas: []hotline.Rota{rota.Pack(&rota.Rota{Name: "desk", Watches: []rota.Watch{w}})}}
		q := &guide.Question{Choices: []form.Choice{{Answer: "XB-R1"}, {Answer: "XB-R2"}}}
		q.Name = schema.Releaser
		i.ArrangeReleasers(q)
		if proposed := i.ProposedReleaser(released); proposed != want || i.Releasers()[0] != want || q.Choices[0].Answer != want {
			t.Errorf("proposed %s, listed %v and %v; want %s first", proposed, i.Releasers(), q.Choices, want)
		}
	}
}
