package main

import (
	"context"
	"fmt"
	"strings"
	"testing"

	"example.org/hotline/cmd/hotline/internal/signing"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/ready"
	"example.org/hotline/hotline/rota"
	"example.org/hotline/ops/officer/form"
)

// Promise: the terminal offers no suspended officer as the second signer.
func TestPromptLeavesOutSuspendedOfficers(t *testing.T) {
	suspended := ready.Finding{Code: ready.KeySuspended, About: []string{"XA-L1"}}
	s := sessionAt(t, hostFunc(func(_ context.Context, req *desk.Request, send func(*desk.Reply) error) error {
		if req.Ready != nil {
			return send(&desk.Reply{Ready: &ready.Report{Party: "XA", Findings: []ready.Finding{suspended}}})
		}
		return send(&desk.Reply{Status: &desk.StatusView{Party: "XA"}})
	}))
	s.Self = new(*s.Self)
	s.Self.Roles = hotline.Roles // so that any colleague can take over
	given := form.Answers{"text": {"All quiet."}, "precedence": {"ROUTINE"}, "status": {"TEST"}, "case": nil}
	_, err := signing.PromptAnswers(t.Context(), s, s.NewPrinter(s.Err), form.Of(hotline.KindHandover), "",
		given, given, false)
	if got := fmt.Sprint(s.Err); strings.Contains(got, "XA-L1") || !strings.Contains(got, "XA-L2") {
		t.Errorf("%v after:\n%s", err, got)
	}
}

// Promise: the terminal says which second signer is on call. Each keeps the number of the earlier
// releases, by which a script may answer.
func TestPromptNamesTheOfficerOnCall(t *testing.T) {
	var ladder *hotline.Ladder
	s := sessionAt(t, hostFunc(func(_ context.Context, req *desk.Request, send func(*desk.Reply) error) error {
		return send(&desk.Reply{Ladder: ladder, Ready: &ready.Report{Party: "XA"}})
	}))
	s.Self = new(*s.Self)
	s.Self.Roles = hotline.Roles
	choices := s.Profile().Successors()
	last := choices[len(choices)-1].Answer
	w := rota.Watch{From: s.Time() - rota.Minute, Until: s.Time() + 60*rota.Minute, Officers: []string{last}}
	ladder = &hotline.Ladder{From: w.From, Until: w.Until,
		Rotas: []hotline.Rota{rota.Pack(&rota.Rota{Name: "desk", Watches: []rota.Watch{w}})}}
	given := form.Answers{"text": {"All quiet."}, "precedence": {"ROUTINE"}, "status": {"TEST"}, "case": nil}
	p := s.NewPrinter(s.Err)
	_, err := signing.PromptAnswers(t.Context(), s, p, form.Of(hotline.KindHandover), "", given, given, false)
	want := fmt.Sprintf("%d  %s\n", len(choices), p.Text("terminal.on-call", "officer", last))
	if got := fmt.Sprint(s.Err); !strings.Contains(got, want) {
		t.Errorf("%v, and no %q in:\n%s", err, want, got)
	}
}

// Promise: the prompt for a question proposes its options in the officer's language, and takes
// others on a line each.
func TestPromptProposesOptions(t *testing.T) {
	for typed, want := range map[string]string{"\n": "[Oui Non Abstention]", "Lundi, tôt\nMardi\n\n": "[Lundi, tôt Mardi]"} {
		s := sessionAt(t, hostFunc(func(_ context.Context, _ *desk.Request, send func(*desk.Reply) error) error {
			return send(&desk.Reply{Status: &desk.StatusView{Party: "XA"}})
		}))
		s.In = strings.NewReader(typed)
		p := s.NewPrinter(s.Err)
		p.Book = codebook.Open(codebook.French)
		given := form.Answers{"text": {"Quand ?"}, "precedence": {"ROUTINE"}, "to": {"XB"}, "matter": {"other"}}
		_, err := signing.PromptAnswers(t.Context(), s, p, form.Of(hotline.KindQuestion), "", nil, given, false)
		if got := fmt.Sprint(given["option"]); got != want {
			t.Errorf("the options are %s, after %v:\n%s", got, err, s.Err)
		}
	}
}

// Promise: an officer who goes through a form again keeps each answer with an empty line.
func TestPromptKeepsEarlierAnswers(t *testing.T) {
	s := sessionAt(t, hostFunc(func(_ context.Context, _ *desk.Request, send func(*desk.Reply) error) error {
		return send(&desk.Reply{Status: &desk.StatusView{Party: "XA"}})
	}))
	s.In = strings.NewReader(strings.Repeat("\n", 20))
	given := form.Answers{"text": {"Words of a tired officer."}, "precedence": {"FLASH"}, "to": {"XB"}}
	_, err := signing.PromptAnswers(t.Context(), s, s.NewPrinter(s.Err), form.Of(hotline.KindText), "", nil, given, true)
	if given.Text("text") != "Words of a tired officer." || given.Text("precedence") != "FLASH" {
		t.Errorf("the answers are %v, after %v:\n%s", given, err, s.Err)
	}
}
