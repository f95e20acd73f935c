package main

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"

	"example.org/hotline/cmd/hotline/internal/signing"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/ops/officer/compose"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/form"
	"example.org/hotline/ops/officer/review"
	"example.org/hotline/testnet/quick"
)

// sixty holds the codes of 58 parties beside XA and XB.
func sixty() (codes []hotline.Party) {
	for i := range 58 {
		codes = append(codes, hotline.Party(fmt.Sprintf("Y%02d", i)))
	}
	return codes
}

// fakeGroup is a group that keeps drafts and statements.
type fakeGroup struct {
	mu           sync.Mutex
	drafts, sent []*hotline.Statement
	tries, busy  int // the busy-th submission is put off; 0: none
}

func (c *fakeGroup) Handle(_ context.Context, _ desk.Officer, req *desk.Request, send func(*desk.Reply) error) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	switch {
	case req.Draft != nil:
		if c.tries++; c.tries == c.busy {
			return hotline.Refuse(hotline.CodeBusy, "try again")
		}
		st, err := hotline.Parse(req.Draft.Statement)
		if err != nil {
			return err
		}
		c.drafts = append(c.drafts, st)
		return send(&desk.Reply{})
	case req.Drafts != nil:
		for _, st := range c.drafts {
			blind, body, err := st.OpenSealed(hotlinetest.NewParty("XA", "seat").Sealing)
			if err != nil {
				return err
			}
			if err := send(&desk.Reply{Draft: &desk.DraftView{ID: st.ID, Raw: st.Raw, Since: st.Header.Issued,
				Body: body, Blind: blind[:]}}); err != nil {
				return err
			}
		}
		return nil
	case req.Show != nil:
		for i, st := range c.sent {
			if st.ID.String() == req.Show.ID {
				return send(&desk.Reply{Show: &desk.ShowView{Item: desk.InboxItem{Index: uint64(i + 1), ID: st.ID, Kind: st.Header.Kind},
					Raw: st.Raw, Scope: hotline.Common()}})
			}
		}
		return hotline.Refuse(hotline.CodeNotFound, "not there")
	case req.Submit != nil:
		if c.tries++; c.tries == c.busy {
			return hotline.Refuse(hotline.CodeBusy, "try again")
		}
		st, err := hotline.Parse(req.Submit.Statement)
		if err != nil {
			return err
		}
		c.sent = append(c.sent, st)
		return send(&desk.Reply{Submit: &desk.SubmitView{ID: st.ID, Index: uint64(len(c.sent))}})
	}
	return send(&desk.Reply{Status: &desk.StatusView{Party: "XA"}})
}

// held returns the drafts and the statements that the group keeps.
func (c *fakeGroup) held() (drafts, sent []*hotline.Statement) {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.drafts, c.sent
}

// check fails unless the sent statements reach each other party once.
func (c *fakeGroup) check(t *testing.T) {
	t.Helper()
	_, sent := c.held()
	var told []hotline.Party
	for _, st := range sent {
		if len(st.Header.To) > hotline.MaxAddressees || !st.Complete() {
			t.Errorf("%d addressees, %d signatures", len(st.Header.To), st.Signed)
		}
		told = append(told, st.Header.To...)
	}
	slices.Sort(told)
	if want := append([]hotline.Party{"XB"}, sixty()...); !slices.Equal(told, want) || len(sent) != 3 {
		t.Errorf("%d statements tell %v", len(sent), told)
	}
}

// toAll announces an exercise to every party.
var toAll = form.Answers{"to": {form.Everybody}, "activity": {"exercise"}, "begins": {"2026-03-01T12:00:00Z"},
	"until": {"2026-03-01T13:00:00Z"}, "text": {"A drill."}}

// Promise: where the group takes only a part of an act, hotline retry sends the rest, and no party
// is told twice.
func TestRetryFinishesAnAct(t *testing.T) {
	quick.Omit(t, "sixty parties")
	t.Parallel()
	c := &fakeGroup{busy: 2}
	s := sessionAt(t, c, sixty()...)
	err := signing.SendForm(t.Context(), s, form.Of(hotline.KindAdvanceNotice), "", toAll)
	if f := fault.Explain(err); f.Effect != fault.Unknown || !strings.Contains(f.Next, "hotline retry") {
		t.Errorf("after a part the officer reads %v", err)
	}
	if err := runAt(t.Context(), s, "retry"); err != nil {
		t.Fatal(err)
	}
	c.check(t)
}

// Promise: where an act stops midway, the same command goes on where the act stopped and says so.
// No party is told twice, and one release sends all drafts of the act.
func TestSameCommandGoesOn(t *testing.T) {
	quick.Omit(t, "sixty parties")
	t.Parallel()
	for name, given := range map[string]form.Answers{
		"advance-notice": toAll,
		"inquiry":        {"to": {form.Everybody}, "question": {"Who has seen this?"}, "releaser": {"XA-R1"}},
	} {
		t.Run(name, func(t *testing.T) {
			c := &fakeGroup{busy: 2}
			s := sessionAt(t, c, sixty()...)
			var said []string
			s.Warn = func(err error) { said = append(said, err.Error()) }
			f := form.Of(kindNamed(t, name))
			if err := signing.SendForm(t.Context(), s, f, "", given); fault.Explain(err).Effect != fault.Unknown {
				t.Errorf("after a part the officer reads %v", err)
			}
			if err := signing.SendForm(t.Context(), s, f, "", given); err != nil {
				t.Fatal(err)
			}
			if len(said) != 1 || !strings.Contains(said[0], "Parties that have it: 24 (") {
				t.Errorf("said %q", said)
			}
			if drafts, _ := c.held(); len(drafts) > 0 {
				s.Key, s.Settings.Officer = hotlinetest.NewParty("XA", "seat").Officer("R1"), "XA-R1"
				if err := s.Identify(); err != nil {
					t.Fatal(err)
				}
				d, err := s.Reader().Draft(t.Context(), drafts[0].ID.String())
				if err != nil {
					t.Fatal(err)
				}
				if err := s.PrepareRelease(d).Sign(t.Context(), review.Consent{}); err != nil {
					t.Fatal(err)
				}
			}
			c.check(t)
		})
	}
}

// Promise: one judgement names every party of the convention once, with as many assessments as it
// takes, and so the group can warn all of them.
func TestOneJudgementNamesEveryParty(t *testing.T) {
	c := new(fakeGroup)
	s := sessionAt(t, c, sixty()...)
	m := &compose.Message{Kind: hotline.KindAssessment, Status: hotline.Actual, Precedence: hotline.Flash,
		Notify: append(sixty(), "XB"), Case: &hotline.CaseID{Party: "XA", ID: hotline.ID{1}},
		Re: &hotline.ID{1}, Assessed: s.Time(), Verdict: hotline.Notifiable, Body: &hotline.Assessment{Facts: hotlinetest.Facts()}}
	if _, err := s.Signer().Deliver(t.Context(), m); err != nil {
		t.Fatal(err)
	}
	_, sent := c.held()
	var named []hotline.Party
	for _, st := range sent {
		named = append(named, st.Header.Notify...)
	}
	if slices.Sort(named); len(sent) != 3 || !slices.Equal(named, append([]hotline.Party{"XB"}, sixty()...)) {
		t.Errorf("%d assessments name %v", len(sent), named)
	}
}

func kindNamed(t *testing.T, name string) hotline.Kind {
	for _, r := range hotline.Kinds() {
		if r.Name == name {
			return r.Kind
		}
	}
	t.Fatal(name)
	return 0
}

// Promise: a text without a case, which can go to one party alone, reaches every party too.
func TestTextReachesEveryParty(t *testing.T) {
	c := new(fakeGroup)
	s := sessionAt(t, c, "XC", "XD")
	if err := signing.SendForm(t.Context(), s, form.Of(hotline.KindText), "",
		form.Answers{"to": {form.Everybody}, "text": {"Are you there?"}}); err != nil {
		t.Fatal(err)
	}
	if _, sent := c.held(); len(sent) != 3 {
		t.Errorf("%d statements, want one for each party", len(sent))
	}
}

// Promise: one act tells every party of the convention once, with as many statements as it takes.
func TestOneActReachesEveryParty(t *testing.T) {
	c := new(fakeGroup)
	s := sessionAt(t, c, sixty()...)
	if err := signing.SendForm(t.Context(), s, form.Of(hotline.KindAdvanceNotice), "", toAll); err != nil {
		t.Fatal(err)
	}
	c.check(t)
	if out := s.Out.(*strings.Builder).String(); strings.Count(out, "advance-notice ") != 3 {
		t.Errorf("told %q", out)
	}
}

// Promise: one release sends all drafts of one act, and no draft with other words.
func TestOneReleaseReachesEveryParty(t *testing.T) {
	c := new(fakeGroup)
	s := sessionAt(t, c, sixty()...)
	ask := func(to, question string) {
		t.Helper()
		err := signing.SendForm(t.Context(), s, form.Of(hotline.KindInquiry), "",
			form.Answers{"to": {to}, "question": {question}, "releaser": {"XA-R1"}})
		if err != nil {
			t.Fatal(err)
		}
	}
	ask("XB", "Is this yours?")
	ask(form.Everybody, "Who has seen this?")
	s.Key, s.Settings.Officer = hotlinetest.NewParty("XA", "seat").Officer("R1"), "XA-R1"
	if err := s.Identify(); err != nil {
		t.Fatal(err)
	}
	drafts, _ := c.held()
	d, err := s.Reader().Draft(t.Context(), drafts[2].ID.String())
	if err != nil {
		t.Fatal(err)
	}
	if n := len(d.Whole().Header.To); n != 59 {
		t.Errorf("the releaser reads %d addressees", n)
	}
	if err := s.PrepareRelease(d).Sign(t.Context(), review.Consent{}); err != nil {
		t.Fatal(err)
	}
	c.check(t)
}
