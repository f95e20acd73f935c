package main

import (
	"context"
	"fmt"
	"strings"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer/form"
)

// Promise: where two parties list the network of an attack as theirs, the operator chooses, and no
// party is asked by default.
func TestOperatorChoosesBetweenTwoClaims(t *testing.T) {
	hit := hotline.Hit{Key: strings.Repeat("ab", 32), Source: "suricata", First: 1, Last: 2, Count: 100,
		Direction: hotline.HitInbound, From: []string{"203.0.113.7"}, FromTotal: 1,
		To: []string{}, Protocol: "TCP", Signatures: []string{"scan"}, Evidence: hotline.HitObserved,
		Hint: &hotline.HitHint{Table: hotline.HitParties, Countries: []string{"203.0.113.7=XB", "203.0.113.7=XC"}}}
	s := sessionAt(t, hostFunc(func(_ context.Context, req *desk.Request, send func(*desk.Reply) error) error {
		if req.Triage != nil {
			return send(&desk.Reply{Triage: &desk.TriageView{Hits: []hotline.Hit{hit}}})
		}
		return send(&desk.Reply{Status: &desk.StatusView{Party: "XA"}})
	}), "XC", "XD")
	inquiry := form.Of(hotline.KindInquiry)
	if _, err := s.Composer().Fill(t.Context(), inquiry, hit.Key, form.Answers{}); err == nil ||
		!strings.Contains(err.Error(), "XB,XC list the network of these attacks as theirs") {
		t.Errorf("%v", err)
	}
	m, err := s.Composer().Fill(t.Context(), inquiry, hit.Key, form.Answers{"to": {"XC"}, "status": {"TEST"}})
	must(t, err)
	if got := fmt.Sprint(m.To, m.Body.(*hotline.Inquiry).Networks); got != "[XC] [203.0.113.7/32]" {
		t.Errorf("it asks %s", got)
	}
	g, err := s.Composer().Guide(t.Context(), inquiry, hit.Key, form.Answers{})
	if err != nil {
		t.Fatal(err)
	}
	for _, q := range g.Questions {
		if q.Name == "to" && (len(q.Choices) != 2 || len(q.Usual) != 0) {
			t.Errorf("offered %v, proposed %v", q.Choices, q.Usual)
		}
	}
}
