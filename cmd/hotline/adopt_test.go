package main

import (
	"context"
	"strings"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/ops/officer"
)

// Promise: one key in the watch makes an inquiry of another party a detection, and nothing is
// signed before Enter.
func TestWatchAdoptsAnInquiry(t *testing.T) {
	var st *hotline.Statement
	var view *desk.ShowView
	var sent []*hotline.Statement
	s := sessionAt(t, hostFunc(func(_ context.Context, req *desk.Request, send func(*desk.Reply) error) error {
		switch {
		case req.Triage != nil:
			return nil
		case req.Show != nil:
			return send(&desk.Reply{Show: view})
		case req.Submit != nil:
			x, err := hotline.Parse(req.Submit.Statement)
			if err != nil {
				return err
			}
			sent = append(sent, x)
			return send(&desk.Reply{Submit: &desk.SubmitView{ID: x.ID, Index: 9}})
		}
		return send(&desk.Reply{Status: &desk.StatusView{Party: "XA"}})
	}))
	a, b := hotlinetest.NewParty("XA", "seat"), hotlinetest.NewParty("XB", "seat")
	hotlinetest.Convention(hotlinetest.Terms("crisis"), a, b)
	st = b.By(b.Header(hotline.KindInquiry, hotlinetest.Epoch, hotlinetest.To("XA")),
		&hotline.Inquiry{Questions: []string{"Is this yours?"}, Indicators: []string{"SMB service scan"},
			Networks: []string{"198.51.100.7/32"}}, "O1", "R1")
	blind, body, err := st.OpenSealed(a.Sealing)
	if err != nil {
		t.Fatal(err)
	}
	view = &desk.ShowView{Raw: st.Raw, Body: body, Blind: blind[:],
		Item: desk.InboxItem{ID: st.ID, Kind: st.Header.Kind, From: "XB", Time: hotlinetest.Epoch, Direction: desk.Received}}
	d := desk.DutyView{Class: hotline.DutyAcknowledge, Status: hotline.Actual, Precedence: hotline.Immediate, Peer: "XB", Subject: st.ID}
	w := &screen{watch: &watch{session: s, open: []desk.DutyView{d}}}
	w.selectStatement(t.Context(), 0)
	if text := strings.Join(w.renderFrame(79, 24), "\n"); !strings.Contains(text, "d adopt") {
		t.Errorf("the key is not shown:\n%s", text)
	}
	w.handleInput(t.Context(), "d")
	if text := strings.Join(w.renderFrame(79, 24), "\n"); len(sent) != 0 || !strings.Contains(text, "sign this detection") ||
		!strings.Contains(text, "198.51.100.7") {
		t.Errorf("%d statements were sent:\n%s", len(sent), text)
	}
	w.handleInput(t.Context(), "\r")
	if len(sent) != 1 || sent[0].Header.Kind != hotline.KindDetection || !strings.Contains(w.lastResult, "entry 9") {
		t.Errorf("%d statements were sent; %s", len(sent), w.lastResult)
	}
}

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
	form := officer.FormOf(hotline.KindInquiry)
	if _, err := s.Composer().FillDefaultAnswers(t.Context(), form, hit.Key, officer.Answers{}); err == nil ||
		!strings.Contains(err.Error(), "XB,XC list the network of these attacks as theirs") {
		t.Errorf("%v", err)
	}
	a, err := s.Composer().FillDefaultAnswers(t.Context(), form, hit.Key, officer.Answers{"to": {"XC"}})
	if err != nil || a.Text("to") != "XC" || a.Text("network") != "203.0.113.7/32" {
		t.Errorf("%v, %v", a, err)
	}
	g, err := s.Composer().Guide(t.Context(), form, hit.Key, officer.Answers{})
	if err != nil {
		t.Fatal(err)
	}
	for _, q := range g.Questions {
		if q.Name == "to" && (len(q.Choices) != 2 || len(q.Usual) != 0) {
			t.Errorf("offered %v, proposed %v", q.Choices, q.Usual)
		}
	}
}
