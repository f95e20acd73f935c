package console

import (
	"strings"
	"testing"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/hotlinetest"
)

// Promise: the sheet of a NOTIFIABLE assessment says that its words may go to the other party.
func TestSheetNamesTheReaders(t *testing.T) {
	t.Parallel()
	b := newBed(t, "O1")
	b.Browser.Post("/write/hotline/detection", "do", "review", "about", "", "text", "A worm.").
		Has("The content is sent to no other party.", "Our operators")
	detection := b.XA.Detection(hotlinetest.Epoch)
	b.Group.Take(detection)
	sheet := b.Browser.Post("/write/hotline/assessment", "do", "review", "about", detection.ID.String(),
		"verdict", "notifiable", "notify", "XB", "answer", "yes", "answer", "yes", "answer", "no", "answer", "no",
		"nature", "attack", "category", "cybercrime", "relation", "origin", "state", "ongoing")
	sheet.Has("our group sends this assessment to XB")
	if strings.Contains(sheet.Text, "stays in our own log") {
		t.Error("the sheet promises that the assessment stays here")
	}
}

// Promise: a draft whose automatic alert has left says so, and so does the sheet of its releaser.
// The draft lacks what its author took out, and both officers are told of a wider label.
func TestDraftTellsOfTheAutomaticAlert(t *testing.T) {
	t.Parallel()
	b := newBed(t, "O1")
	detection := b.XA.Detection(hotlinetest.Epoch, func(h *hotline.Header) { h.TLP = hotline.TLPRed })
	facts := hotlinetest.Facts()
	facts.Indicators = []string{"secret.example.org"}
	h := b.XA.Header(hotline.KindAssessment, hotlinetest.Epoch, hotlinetest.In(*detection.InCase()),
		hotlinetest.Re(detection.ID), hotlinetest.Assessed(hotlinetest.Epoch), hotlinetest.Judged(hotline.Notifiable, "XB"),
		hotlinetest.Answers(true, true, false, false))
	assessment := b.XA.By(h, &hotline.Assessment{Facts: facts}, "O1")
	b.Group.Take(detection)
	b.Group.Take(assessment)
	const wider = "TLP:GREEN allows more readers than TLP:RED"
	sheet := b.Browser.Post("/write/hotline/alert", "do", "review", "about", detection.ID.String(),
		"releaser", "XA-R1", "tlp", "GREEN", "indicator", "").Has("as soon as XA-R1", wider)
	if strings.Contains(sheet.Text, facts.Indicators[0]) {
		t.Error("an indicator that the officer took out came back")
	}
	draft := b.Browser.Post(sheet.Link("/sheet/")).Has("Nothing was sent yet")

	b.Pass(61 * time.Minute) // the deadline of the alert
	var automatic desk.InboxItem
	b.Group.Await("the automatic alert", func() bool {
		automatic = b.Group.Statements()[0]
		return automatic.Kind == hotline.KindAutomaticAlert
	})
	left := "The automatic warning " + automatic.ID.Short() + " has already left for XB"
	if got := b.Browser.Get(draft.Path).Has(left); strings.Contains(got.Text, "Nothing was sent") {
		t.Error("the draft says that nothing was sent")
	}
	releaser := b.Colleague("R1").Browser
	releaser.Get(releaser.Get(draft.Path).Link("/release/")).Has(left, wider, "as soon as you sign")
}
