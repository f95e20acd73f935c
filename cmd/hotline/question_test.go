package main

import (
	"maps"
	"strings"
	"testing"

	"example.org/hotline/cmd/hotline/internal/cli"
	"example.org/hotline/cmd/hotline/internal/signing"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/form"
	"example.org/hotline/testnet/desktest"
	"example.org/hotline/testnet/quick"
)

// asking returns a session of an authority of XA among sixty parties.
func asking(t *testing.T, c *fakeGroup, suite uint64) *cli.Session {
	s := commandAt(desktest.SessionInSuite(t, c, suite, sixty()...))
	s.Key, s.Settings.Officer = hotlinetest.NewParty("XA", "seat").Officer("A1"), "XA-A1"
	if err := s.Identify(); err != nil {
		t.Fatal(err)
	}
	return s
}

func ask(t *testing.T, s *cli.Session, changes form.Answers) error {
	a := form.Answers{"to": {form.Everybody}, "matter": {"other"}, "text": {"Agreed?"}, "option": {"yes", "no"},
		"share": {"1/60"}, "closes": {"2027-06-01T12:00:00Z"}}
	maps.Copy(a, changes)
	return signing.SendForm(t.Context(), s, form.Of(hotline.KindQuestion), "", a)
}

// Promise: a question that cannot reach its share or its addressees is refused with the cause.
func TestHopelessQuestionIsRefused(t *testing.T) {
	quick.Omit(t, "sixty parties")
	t.Parallel()
	for want, x := range map[string]struct {
		suite uint64
		given form.Answers
	}{
		"needs 40 of 60 votes, and the asked parties and yours have only 2": {2, form.Answers{"to": {"XB"}, "share": {"2/3"}}},
		"needs 3 of 60 votes": {3, form.Answers{"to": {"XB"}, "share": {"1/20"}}},
		"needs suite 3":       {2, nil},
		"or write all":        {3, form.Answers{"to": hotline.Strings(sixty())}},
	} {
		c := &fakeGroup{}
		err := ask(t, asking(t, c, x.suite), x.given)
		if _, sent := c.held(); err == nil || !strings.Contains(fault.Explain(err).Text, want) || len(sent) > 0 {
			t.Errorf("want %q, got %v", want, err)
		}
	}
}

// Promise: a question to all that stops midway goes on as the same question, by the same command or
// by retry.
func TestQuestionToAllResumes(t *testing.T) {
	quick.Omit(t, "sixty parties")
	t.Parallel()
	for name, again := range map[string]func(*cli.Session) error{
		"retry": func(s *cli.Session) error { return runAt(t.Context(), s, "retry") },
		"again": func(s *cli.Session) error { return ask(t, s, form.Answers{"closes": {"2027-06-01T12:00:09Z"}}) },
	} {
		c := &fakeGroup{busy: 2}
		s := asking(t, c, hotline.Suite3)
		s.Warn = func(error) {}
		if err := ask(t, s, nil); fault.Explain(err).Effect != fault.Unknown {
			t.Fatalf("%s: after a part the officer reads %v", name, err)
		}
		if err := again(s); err != nil {
			t.Fatal(err)
		}
		c.check(t)
		_, sent := c.held()
		for i, st := range sent {
			if !sent[0].SameQuestion(st) || (st.Header.Case == nil) != (i == 0) {
				t.Errorf("%s: statement %d is no part of the first", name, i)
			}
		}
	}
}
