package main

import (
	"context"
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"example.org/hotline/cmd/hotline/internal/viewing"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/audit/export"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/home"
)

// automatic makes an automatic alert of XA, the assessment in it, and the view that a node of XB
// sends to an officer.
func automatic(t *testing.T, a *hotlinetest.Party) (alert, assessment *hotline.Statement, result *desk.ShowView) {
	t.Helper()
	at := hotlinetest.Epoch
	says := &hotline.Assessment{Facts: hotline.Facts{Nature: 1, Category: 4, Relation: 1, Sectors: []uint16{1}, Actor: 1, State: 1,
		Networks: []string{"198.51.100.0/24"}}, Note: "Two pumps stopped.\nCall the plant."}
	detection := a.Detection(at)
	h := a.Header(hotline.KindAssessment, at+1, hotlinetest.In(hotlinetest.CaseOf(detection)),
		hotlinetest.Re(detection.ID), hotlinetest.Assessed(at+1),
		hotlinetest.Judged(hotline.Notifiable, "XB"), hotlinetest.Answers(true, false))
	assessment = a.By(h, says, "O1")
	alert = a.AutomaticAlert(at+2, assessment, 9)
	blind, body, err := assessment.OpenSealed(a.Sealing)
	if err != nil {
		t.Fatal(err)
	}
	return alert, assessment,
		&desk.ShowView{Item: desk.InboxItem{Index: 5, Time: at + 5, ID: alert.ID, Direction: desk.Received}, Raw: alert.Raw,
			Scope: hotline.Common(), Body: body, Blind: blind[:]}
}

// Promise: an officer reads an automatic alert as an alert: the facts in their own language, the
// note of the assessment, and that no officer released the alert. The renderings in testdata/render
// show each language; -update writes them.
func TestAutomaticAlertIsReadAsAnAlert(t *testing.T) {
	for _, l := range codebook.Languages {
		s, a, _ := readerAt(t, l)
		alert, assessment, result := automatic(t, a)
		if err := viewing.ShowStatement(s, result, alert, nil, viewing.Standing{}); err != nil {
			t.Fatal(err)
		}
		out := s.Out.(*strings.Builder).String()
		compare(t, "automatic-alert."+string(l)+".txt",
			strings.NewReplacer(alert.ID.String(), "ALERT", assessment.ID.String(), "ASSESSMENT",
				assessment.Header.Case.Key(), "CASE", assessment.Header.Case.ID.String(), "DETECTION").Replace(out))
	}
}

// Promise: --json shows the facts of an automatic alert under the names that they have in an alert,
// beside the fields of before, and says which signed assessment they come from.
func TestAutomaticAlertInJSONHasFacts(t *testing.T) {
	s, a, _ := readerAt(t, codebook.English)
	s.JSON = true
	alert, assessment, result := automatic(t, a)
	if err := viewing.ShowStatement(s, result, alert, nil, viewing.Standing{}); err != nil {
		t.Fatal(err)
	}
	var got struct {
		Body struct {
			Assessment, Note string
			Facts            struct{ Nature, Category, Relation, State string }
		}
		Carries struct{ ID, Signatures string }
	}
	if err := json.Unmarshal([]byte(s.Out.(*strings.Builder).String()), &got); err != nil {
		t.Fatal(err)
	}
	if f := got.Body.Facts; f.Nature != "attack" || f.Relation != "origin" || f.State != "ongoing" ||
		!strings.HasPrefix(got.Body.Note, "Two pumps") ||
		len(got.Body.Assessment) != 2*len(assessment.Raw) || got.Carries.ID != assessment.ID.String() ||
		got.Carries.Signatures != home.Verified {
		t.Errorf("%+v", got)
	}
}

// Promise: an officer whose role does not read bodies sees why the facts of an automatic alert are
// missing.
func TestAutomaticAlertSaysWhyFactsAreMissing(t *testing.T) {
	s, a, _ := readerAt(t, codebook.English)
	alert, _, result := automatic(t, a)
	result.Body, result.Blind, result.Unreadable = nil, nil, "this role does not read bodies"
	if err := viewing.ShowStatement(s, result, alert, nil, viewing.Standing{}); err != nil {
		t.Fatal(err)
	}
	if out := s.Out.(*strings.Builder).String(); !strings.Contains(out, result.Unreadable) || strings.Contains(out, "Two pumps") {
		t.Error(out)
	}
}

// Promise: an officer can show a third person the facts of an automatic alert: the disclosed file
// holds the assessment that the sender's officer signed.
func TestAutomaticAlertIsDisclosed(t *testing.T) {
	s, a, _ := readerAt(t, codebook.English)
	alert, assessment, result := automatic(t, a)
	file := filepath.Join(t.TempDir(), "shown.json")
	s.Client = desk.Local(desk.Officer{Name: "XB-L1", Roles: hotline.Roles},
		hostFunc(func(_ context.Context, _ *desk.Request, send func(*desk.Reply) error) error {
			return send(&desk.Reply{Show: result})
		}))
	defer s.Client.Close()
	must(t, runAt(t.Context(), s, "show", alert.ID.String(), "--disclose", file, "--yes"))
	text, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	_, st, says, err := export.ParseDisclosure(text)
	if err != nil || st.ID != assessment.ID || says.(*hotline.Assessment).Facts.Nature != 1 {
		t.Errorf("%v, %+v", err, says)
	}
}

// Promise: hotline watch prints below an automatic alert its facts, the officer and the note of the
// assessment, and that no officer released the alert.
func TestWatchTellsTheFactsOfAnAutomaticAlert(t *testing.T) {
	for _, l := range codebook.Languages {
		s, a, _ := readerAt(t, l)
		alert, _, result := automatic(t, a)
		says, err := history.OpenBody(alert, result.Body, result.Blind)
		if err != nil {
			t.Fatal(err)
		}
		p := s.NewPrinter(s.Out)
		line := p.Formatter().FactsLine(s.Documents, alert, says)
		for _, want := range []string{p.Say("not-released"), "XA-O1", p.Fact("nature", 1),
			p.Fact("relation", 1), p.Fact("state", 1), "Two pumps stopped. Call the plant."} {
			if !strings.Contains(line, want) {
				t.Errorf("%s: %q is missing: %s", l, want, line)
			}
		}
	}
}
