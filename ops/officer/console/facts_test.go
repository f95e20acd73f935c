package console

import (
	"strings"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/hotlinetest"
)

// Promise: the alarm shows the title as text and the advice as a sentence.
func TestAlarmShowsTitleAndAdvice(t *testing.T) {
	t.Parallel()
	b := newBedUnder(t, hotline.Suite3, "L1", "hotline")
	body := hotlinetest.AlertBody()
	body.Facts.Title, body.Facts.Advice = "<b>Flood", []uint16{1}
	b.Group.Take(b.XB.By(b.alert().Header, body, "R1"))
	b.Until("/", "XB warns").Has(`<q dir="auto">&lt;b&gt;Flood</q>`, "Block traffic from the source.")
}

// Promise: a form offers the facts of suite 3 only under that suite, and proposes the sensor's.
func TestFormOffersTheFactsOfItsSuite(t *testing.T) {
	t.Parallel()
	hit := seenFromXB()
	hit.Notes = append(hit.Notes, "reported severity: high")
	for _, suite := range []uint64{hotline.Suite2, hotline.Suite3} {
		b := newBedUnder(t, suite, "O1", "hotline")
		b.Group.Report(hit)
		form := b.Browser.Get("/write/hotline/inquiry?about=" + hit.Key).Has("SMB service scan")
		if strings.Contains(form.Text, `name="title"`) != (suite == hotline.Suite3) {
			t.Errorf("suite %d: %s", suite, form.Text)
		}
		if suite == hotline.Suite3 {
			form.Has(`value="high" selected`)
			b.Browser.Post("/write/hotline/inquiry", "do", "review", "about", hit.Key, "to", "XB", "question", "Yours?",
				"title", "Scans of a port", "ticket", "XA#7", "releaser", "XA-R1").Has("Scans of a port", "XA#7")
		}
	}
}

// Promise: a card's largest words are the sector and the kind of attack, or else the title. A fact
// that says nothing is only under "Exactly this is signed".
func TestLargestWordsSaySomething(t *testing.T) {
	t.Parallel()
	b := newBedUnder(t, hotline.Suite3, "L1", "hotline")
	body := &hotline.Alert{Facts: hotline.Facts{Nature: 3, Category: 5, Relation: 4, Actor: 1, State: 1, Title: "Portal down"}}
	alert := b.XB.By(b.alert().Header, body, "R1")
	b.Group.Take(alert)
	b.Until("/", `XB warns (ongoing)</span> <q dir="auto">Portal down</q></h2>`)
	shown, exact, _ := strings.Cut(b.Browser.Get("/statement/hotline/"+alert.ID.String()).Text, "Exactly this is signed")
	if strings.Contains(shown, "not assessed") || !strings.Contains(exact, "not assessed") {
		t.Errorf("before the fold:\n%s", shown)
	}
}

// Promise: the main part of the warning form asks for the sector and the kind of attack.
func TestWarningFormAsksWhatIsAttacked(t *testing.T) {
	t.Parallel()
	form := newBedUnder(t, hotline.Suite3, "O1", "hotline").Browser.Get("/warn")
	main, folds, _ := strings.Cut(form.Text, `<details class="card fold"`)
	summary, _, _ := strings.Cut(folds, "</summary>")
	if !strings.Contains(main, `name="sector"`) || !strings.Contains(main, `name="incident"`) ||
		strings.Contains(summary, "Not assessed") {
		t.Error(form.Text)
	}
}
