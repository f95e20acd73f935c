package main

import (
	"context"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/ops/officer/compose"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/party/ceremony"
)

// TestWhoWillLeaveIsAPartyUntilThen: officers can write to a party that will leave until the
// version without the party is in force.
func TestWhoWillLeaveIsAPartyUntilThen(t *testing.T) {
	s := sessionAt(t, hostFunc(func(_ context.Context, _ *desk.Request, send func(*desk.Reply) error) error {
		return send(&desk.Reply{Status: &desk.StatusView{Party: "XA"}})
	}))
	a, b, c := hotlinetest.NewParty("XA", "seat"), hotlinetest.NewParty("XB", "seat"), hotlinetest.NewParty("XC", "seat")
	v1 := hotlinetest.Convention(hotlinetest.Terms("crisis"), a, b, c)
	next := v1.Convention
	next.Version, next.Previous, next.Parties = 2, v1.Hash, next.Parties[:2]
	next.ValidFrom = s.Time() + 1000
	s.Documents = new(ceremony.Documents)
	for _, raw := range [][]byte{v1.Raw, a.Directory(1).Raw, b.Directory(1).Raw, c.Directory(1).Raw,
		hotlinetest.SignConvention(v1, &next, a, b)} {
		if err := s.Documents.Add(raw); err != nil {
			t.Fatal(err)
		}
	}
	text := &compose.Message{Kind: hotline.KindText, Status: hotline.Actual, Precedence: hotline.Priority,
		To: []hotline.Party{"XC"}, Body: &hotline.Note{Text: "words"}}
	if _, err := s.PrepareMessages(t.Context(), text); err != nil {
		t.Errorf("before the party leaves: %v", err)
	}
	text.To = []hotline.Party{"XD"}
	if _, err := s.PrepareMessages(t.Context(), text); err == nil || fault.Explain(err).Code != string(hotline.CodeWrongAddressee) {
		t.Errorf("to a stranger: %v", err)
	}
}
