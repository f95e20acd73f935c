package main

import (
	"context"
	"errors"
	"io"
	"slices"
	"strings"
	"testing"
	"time"

	"example.org/hotline/cmd/hotline/internal/cli"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/officer/card"
	"example.org/hotline/ops/officer/compose"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/home"
	"example.org/hotline/ops/officer/terminal"
	"example.org/hotline/ops/party/ceremony"
)

// observedSeat is the machine of XB-L1 in a convention of XA, XB and the observers.
func observedSeat(t *testing.T, l codebook.Language, observers ...hotline.Party) *cli.Session {
	t.Helper()
	all := []*hotlinetest.Party{hotlinetest.NewParty("XA", "observed"), hotlinetest.NewParty("XB", "observed")}
	for _, code := range observers {
		all = append(all, hotlinetest.NewParty(code, "observed"))
	}
	docs := new(ceremony.Documents)
	list := [][]byte{hotlinetest.Observed(hotlinetest.Terms("crisis"), observers, all...).Raw}
	for _, p := range all {
		list = append(list, p.Directory(1).Raw)
	}
	for _, raw := range list {
		if err := docs.Add(raw); err != nil {
			t.Fatal(err)
		}
	}
	now := func() time.Time { return time.UnixMilli(int64(hotlinetest.Epoch)) }
	return &cli.Session{App: &cli.App{Out: new(strings.Builder), Err: io.Discard, Clock: now, Lang: string(l)},
		Session: &officer.Session{Settings: &home.Settings{Party: "XB", Officer: "XB-L1"}, Documents: docs, Now: now}}
}

// TestObserverIsShownAsOne: an officer sees the observers, and whether an independent witness
// exists, before they count on either.
func TestObserverIsShownAsOne(t *testing.T) {
	for _, v := range []struct {
		observers []hotline.Party
		want      string
	}{
		{nil, "witnessed by XA: in a convention of two no party is independent"},
		{[]hotline.Party{"XC"}, "witnessed by XC,XA; independent of every pair: XC\n"},
		{[]hotline.Party{"XC", "XD"}, "witnessed by XC,XD,XA; independent of every pair: XC,XD\n"},
	} {
		var out strings.Builder
		s := observedSeat(t, codebook.English, v.observers...)
		s.Out, s.Self = &out, s.Directory().OfficerByName("XB-L1")
		noNews := func(context.Context, *desk.Request, func(*desk.Reply) error) error { return nil }
		s.Client = desk.Local(desk.Officer{Roles: s.Self.Roles}, hostFunc(noNews))
		must(t, runAt(t.Context(), s, "documents"))
		if !strings.Contains(out.String(), v.want) || strings.Count(out.String(), "(observer)") != len(v.observers) {
			t.Errorf("with observers %v the documents say %s", v.observers, out.String())
		}
	}
	for _, l := range codebook.Languages {
		var out strings.Builder
		p := observedSeat(t, l, "XC").NewPrinter(&out)
		p.WriteStatus(&desk.StatusView{Party: "XC", Generation: 1, Observer: true,
			Peers: []desk.PeerView{{Party: "XA", Link: desk.LinkUp}, {Party: "XD", Link: desk.LinkUp, Observer: true}}})
		for _, want := range []string{p.Say("observes", "party", "XC"),
			p.Say("line-observer", "party", terminal.Pad("XD", 8), "link", p.Column("link", p.Word(codebook.Links, "up")))} {
			if !strings.Contains(out.String(), want) {
				t.Errorf("%s: the status lacks %q: %s", l, want, out.String())
			}
		}
	}
}

// TestNothingIsComposedForAnObserver: a statement for an observer is refused on the officer's own
// machine with the code of a ledger, before its body is sealed; and no card covers a dead line to
// an observer.
func TestNothingIsComposedForAnObserver(t *testing.T) {
	s := observedSeat(t, codebook.English, "XC")
	s.Self = s.Directory().OfficerByName("XB-L1")
	m := &compose.Message{Kind: hotline.KindText, To: []hotline.Party{"XC"}, Status: hotline.Actual, Body: &hotline.Note{Text: "words"}}
	var f *fault.Failure
	if _, err := s.PrepareMessages(t.Context(), m); !errors.As(err, &f) || f.Code != string(hotline.CodeObserver) {
		t.Errorf("a body for an observer: %v", err)
	}
	d := &card.Deck{Self: "XB", Docs: s.Documents, Now: hotlinetest.Epoch}
	if cards, err := d.Pick(nil); err != nil || len(cards) != 2 {
		t.Errorf("%d cards, want that of the duty and that of XA: %v", len(cards), err)
	}
	if _, err := d.Pick([]string{"XC"}); err == nil {
		t.Error("a card for the line to an observer")
	}
}

// TestWhatIsSaidLikeAStatementGoesToWhoCanBeTold: a retraction, ratification or report goes to
// those addressees of the statement that can still be addressed. If none is left, it goes to all,
// and is refused with the reason.
func TestWhatIsSaidLikeAStatementGoesToWhoCanBeTold(t *testing.T) {
	s := observedSeat(t, codebook.English, "XC")
	for _, v := range []struct{ said, want []hotline.Party }{
		{[]hotline.Party{"XA"}, []hotline.Party{"XA"}},
		{[]hotline.Party{"XA", "XC", "XD"}, []hotline.Party{"XA"}}, // XD is no party
		{[]hotline.Party{"XC", "XD"}, []hotline.Party{"XC", "XD"}},
	} {
		if got := s.Profile().FilterAddressable(v.said); !slices.Equal(got, v.want) {
			t.Errorf("what went to %v goes to %v, want %v", v.said, got, v.want)
		}
	}
}
