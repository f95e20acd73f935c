package console

import (
	"strings"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/hotlinetest"
)

// TestCaseTellsBothSides: one view has every statement of a case in order, with its status, the
// signatures and the indexes in the logs. A later statement of less urgency leaves the case as
// urgent as before in the list.
func TestCaseTellsBothSides(t *testing.T) {
	b := newBed(t, "L1")
	at := hotlinetest.Epoch + 10_000
	seen := b.XB.Detection(at)
	alert := b.XB.Alert(at+1000, seen, []hotline.Party{"XA"})
	b.Group.Take(alert)
	b.Group.Take(b.XA.Acknowledgement(at+2000, alert))
	b.Group.Take(b.XB.Ratification(at+3000, alert))
	list := b.Until("/cases", "Use of ICTs")
	b.Until(list.Link("/case/"), "Ratification from XB").Has("Alert from XB", "Acknowledgement from XA",
		"XA-L1", "Provable", "verified", "ACTUAL</b>", ">IMMEDIATE</b>")
	b.Group.Take(b.XB.By(b.XB.Header(hotline.KindText, at+4000, hotlinetest.To("XA"),
		hotlinetest.In(*alert.InCase()), hotlinetest.Precedence(hotline.Routine)), &hotline.Note{Text: "More."}, "L1"))
	b.Until("/cases", "<p>Text").Has(">IMMEDIATE</b>")
}

// Promise: a case names the way of a statement only where a third party signed that it passed the
// statement on.
func TestCaseNamesThePartyThatPassedOn(t *testing.T) {
	b := newBed(t, "L1")
	alert := b.XB.Alert(hotlinetest.Epoch+1000, b.XB.Detection(hotlinetest.Epoch), []hotline.Party{"XA"})
	b.Group.Take(alert)
	b.Group.Take(b.XA.Acknowledgement(hotlinetest.Epoch+2000, alert))
	answer := b.Group.items[1]
	b.Group.Set(func(*memory) { answer.Receipts = []hotline.Claims{{Party: "XB", Index: 7, Voters: 3}} })
	place := b.Until("/cases", "Use of ICTs").Link("/case/")
	if view := b.Until(place, "entry 7 of the log"); strings.Contains(view.Text, "<dt>way</dt>") {
		t.Errorf("the way of a statement on the line is shown:\n%s", view.Text)
	}
	b.Group.Set(func(*memory) {
		answer.PassedOn = []desk.PassedOnView{{By: "XC", To: "XB", Time: hotlinetest.Epoch + 3000}}
	})
	b.Until(place, "<dt>way</dt>").Has("XC signed at", "passed this on to XB")
}

// Promise: the desk shows a question with the positions on it, the words of each chosen option, the
// party that proves each, and the silent parties.
func TestCaseCountsPositions(t *testing.T) {
	b := newBed(t, "A1")
	at := hotlinetest.Epoch + 10_000
	asks := &hotline.Question{Matter: 4, Text: "Do we meet in March?", Options: []string{"In March", "Later"},
		Closes: at + 1e9, Share: hotline.Share{Num: 1, Den: 2}}
	question := b.XB.By(b.XB.Header(hotline.KindQuestion, at, hotlinetest.To("XA")), asks, "A1")
	b.Group.Take(question)
	b.Until("/cases", "Do we meet in March?")
	b.Until(b.Until("/cases", "Do we meet in March?").Link("/case/"),
		"no position").Has("parties for option 1: 0 of 2; needed: 1", "positions can still come")
	b.Group.Take(b.XA.By(b.XA.Header(hotline.KindPosition, at+1000, hotlinetest.To("XB"),
		hotlinetest.In(*question.InCase()), hotlinetest.Re(question.ID)),
		&hotline.Position{Choice: 2, Confidence: 3, Text: "We need time."}, "A1"))
	b.Until(b.Until("/cases", "Do we meet in March?").Link("/case/"), "We need time.").Has("2: Later",
		"parties for option 1: 0 of 2; needed: 1", "Take a position")
	b.Until("/statement/hotline/"+question.ID.String(), "option 2, confidence: high").Has("NOT COUNTED YET: no other party has logged it")
}

// Promise: the case doesn't call a party silent while our question waits for its receipt.
func TestCaseShowsUndeliveredQuestion(t *testing.T) {
	b := newBed(t, "A1")
	at := hotlinetest.Epoch + 10_000
	asks := &hotline.Question{Matter: 4, Text: "Do we meet?", Options: []string{"Yes", "No"}, Closes: at + 1e9,
		Share: hotline.Share{Num: 1, Den: 2}}
	question := b.XA.By(b.XA.Header(hotline.KindQuestion, at, hotlinetest.To("XB")), asks, "A1")
	b.Group.Take(question)
	for _, place := range []string{b.Until("/cases", "Do we meet?").Link("/case/"), "/statement/hotline/" + question.ID.String()} {
		b.Until(place, "parties for option 1").Has("unconfirmed", "no proof here that the question arrived")
	}
}

// Promise: a long case shows the whole result of a question, also if the positions are older than
// the statements that the view shows.
func TestLongCaseCountsEveryPosition(t *testing.T) {
	b := newBed(t, "L1")
	at := hotlinetest.Epoch + 10_000
	in := func(kind hotline.Kind, opening *hotline.Statement, body hotline.Body, post string, o ...hotlinetest.Option) *hotline.Statement {
		at++
		return b.XB.By(b.XB.Header(kind, at, append(o, hotlinetest.To("XA"), hotlinetest.In(*opening.InCase()))...), body, post)
	}
	opening := b.XB.By(b.XB.Header(hotline.KindInquiry, at, hotlinetest.To("XA")),
		&hotline.Inquiry{Questions: []string{"Is this yours?"}}, "O1", "R1")
	asks := &hotline.Question{Matter: 4, Text: "Do we meet?", Options: []string{"Yes", "No"},
		Closes: at + 1e9, Share: hotline.Share{Num: 1, Den: 2}}
	question := in(hotline.KindQuestion, opening, asks, "A1")
	b.Group.Take(opening)
	b.Group.Take(in(hotline.KindPosition, opening, &hotline.Position{Choice: 1, Confidence: 3}, "A1", hotlinetest.Re(question.ID)))
	for range maxSteps - 1 {
		b.Group.Take(in(hotline.KindText, opening, &hotline.Note{Text: "More."}, "L1"))
	}
	b.Group.Take(question) // arrives by another route
	s := b.Until(b.Until("/cases", "Is this yours?").Link("/case/"), "Do we meet?").Has("parties for option 1: 1 of 2; needed: 1")
	if strings.Contains(s.Text, "/write/hotline/position") {
		t.Error("a liaison officer gets a button for the position of an authority")
	}
}

// Promise: each view that shows a retracted alert marks it.
func TestRetractedAlertIsMarked(t *testing.T) {
	const mark = `<strong class="tag">RETRACTED</strong>`
	b := newBed(t, "L1")
	at := hotlinetest.Epoch + 10_000
	alert := b.XB.Alert(at+1000, b.XB.Detection(at), []hotline.Party{"XA"})
	b.Group.Take(alert)
	if text := b.Until("/cases", "Use of ICTs").Text; strings.Contains(text, mark) {
		t.Errorf("a valid alert is marked:\n%s", text)
	}
	h := b.XB.Header(hotline.KindRetract, at+2000, hotlinetest.To("XA"), hotlinetest.In(*alert.InCase()))
	h.Re, h.Reason = &alert.ID, hotline.RetractReasons[0]
	b.Group.Take(b.XB.By(h, &hotline.Note{Text: "Wrong."}, "O1", "R1"))
	b.Until(b.Until("/cases", mark).Link("/case/"), "Alert from XB</a> "+mark)
	b.Browser.Get("/statement/hotline/"+alert.ID.String()).Has(mark, "RETRACTED by its author")
}
