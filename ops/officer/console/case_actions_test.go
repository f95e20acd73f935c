package console

import (
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/hotlinetest"
)

// advisingAlert returns an alert that advises to block the source.
func (b *bed) advisingAlert(from *hotlinetest.Party, to hotline.Party) *hotline.Statement {
	re := from.Detection(hotlinetest.Epoch, hotlinetest.Precedence(hotline.Flash))
	if from == b.XA {
		b.Group.Take(re)
		re = from.Assessment(hotlinetest.Epoch, re, []hotline.Party{to})
		b.Group.Take(re)
	}
	body := hotlinetest.AlertBody()
	body.Facts.Advice = []uint16{1}
	return from.By(from.Alert(hotlinetest.Epoch, re, []hotline.Party{to}).Header, body, "O1", "R1")
}

// Promise: an acknowledged warning still asks for action, with the sender's advice.
func TestAcknowledgedWarningAsksForAction(t *testing.T) {
	t.Parallel()
	b := newBedUnder(t, hotline.Suite3, "L1", "hotline")
	alert := b.advisingAlert(b.XB, "XA")
	b.Group.Take(alert)
	b.Group.Take(b.XA.Acknowledgement(hotlinetest.Epoch+1000, alert))
	b.Browser.Get(casePathOf(alert)).Has("responders act on this warning", "only as TLP:AMBER allows",
		"<b>Advice:</b> Block traffic from the source.").Lacks("needs nothing")
}

// Promise: the next step is the report that is due first.
func TestNextStepIsTheEarliestReport(t *testing.T) {
	t.Parallel()
	b := newBedUnder(t, hotline.Suite3, "O1", "hotline")
	alert := b.advisingAlert(b.XA, "XB")
	b.Group.Take(alert)
	step := `id="step-duty-` + alert.ID.Short()
	b.Browser.Get(casePathOf(alert)).Has(step + "-progress").Lacks(step + "-supplement")
}

// Promise: a short report shows the advice that it would repeat. A final report repeats it only if
// the officer chooses so.
func TestReportShowsRepeatedAdvice(t *testing.T) {
	t.Parallel()
	const advice, action = "Block traffic from the source.", "/write/hotline/final"
	b := newBedUnder(t, hotline.Suite3, "O1", "hotline")
	alert := b.advisingAlert(b.XA, "XB")
	b.Group.Take(alert)
	b.Browser.Get(casePathOf(alert) + "?write=supplement").Has(`type="checkbox" checked> <span>` + advice)
	form := b.Browser.Get(casePathOf(alert) + "?write=final").Has(`type="checkbox"> <span>` + advice)
	answers := append(form.hiddenFields(action), "do", "review", "text", "Cleaned.", "state", "ended",
		"releaser", "XA-R1")
	b.Browser.Post(action, answers...).Has(`action="/sheet/`, "Cleaned.").Lacks(advice)
	b.Browser.Post(action, append(answers, "advice", "block-source")...).Has(`action="/sheet/`, advice)
}
