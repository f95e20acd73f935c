package console

import (
	"html"
	"strings"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/hotlinetest"
)

// Promise: the forms under More are about the warning, whatever was said since. A request for help
// proposes no addressee, and reaches a state that does not know the case.
func TestMoreActsOnTheWarning(t *testing.T) {
	t.Parallel()
	b := newDoorBed(t, false)
	alert := b.advisingAlert(b.XB, "XA")
	b.Group.Take(alert, b.XB.Text(hotlinetest.Epoch, "XA", "Good morning.", hotlinetest.In(*alert.InCase())))
	page := b.Browser.Get(casePathOf(alert))
	for _, kind := range []string{"assistance-request", "evidence", "inquiry"} {
		page.Has("/write/hotline/" + kind + "?about=" + alert.ID.String())
	}
	form := b.Browser.Get(page.Link("/write/hotline/assistance-request")).Lacks(`value="XB" checked`)
	review := b.Browser.submit(form, "do", "review", "to", "XC", "form", "technical", "text", "Help us.")
	b.Browser.Post(review.Link("/sheet/"))
	if signed := b.Group.Signed(); len(signed) != 1 || signed[0].Kind != hotline.KindAssistanceRequest {
		t.Errorf("the log has %+v", signed)
	}
}

// Promise: a warning asks in sight whether it is an accident, and the list of jobs leads there.
func TestAccidentIsReportedFromTheJobs(t *testing.T) {
	t.Parallel()
	b := newBedUnder(t, hotline.Suite3, "O1", "hotline")
	jobs := b.Browser.Get("/write").Has("Call for consultations").Lacks(`id="job-consult"`)
	form := b.Browser.Get(html.UnescapeString(jobs.Link("/warn/")))
	inSight, _, _ := strings.Cut(form.Text, `id="address"`)
	if !strings.Contains(inSight, `name="nature" value="accident" checked`) {
		t.Errorf("the main section does not ask for the nature:\n%s", inSight)
	}
}

// Promise: an operator who is also a releaser can choose to send a FLASH alone, and nothing but
// that choice does so.
func TestWarningFormOffersToSendAFlashAlone(t *testing.T) {
	t.Parallel()
	b := newParties(t, hotline.Suite3)
	b.Group = b.startGroup()
	s := b.session(b.Group, "O1")
	s.Self.Roles = append(s.Self.Roles, hotline.Releaser)
	b.run(s)
	const offer, alone = `name="releaser" value="XA-O1"`, `data-code="alone"`
	post := func(precedence string, more ...string) *shown {
		answers := []string{"text", "A worm.", "precedence", precedence,
			"answer-0", "yes", "answer-1", "yes", "answer-2", "yes", "answer-3", "yes"}
		return b.Browser.Post("/warn/hotline", append(answers, more...)...)
	}
	post("IMMEDIATE").Lacks(offer)
	post("FLASH").Has(offer).Lacks(offer+" checked", alone)
	post("FLASH", "releaser", "", "do", "review").Lacks(alone)
	post("FLASH", "releaser", "XA-O1", "do", "review").Has(`action="/sheet/`, alone)
	post("IMMEDIATE", "releaser", "XA-O1", "do", "review").Lacks(alone)
}

// Promise: urgent words in a ratification are in the receiver's row, as those of a message are.
func TestRowShowsUrgentWordsThatWakeNobody(t *testing.T) {
	t.Parallel()
	b := newBedUnder(t, hotline.Suite3, "L1", "hotline")
	alert := b.advisingAlert(b.XB, "XA")
	h := b.XB.Ratification(hotlinetest.Epoch+1, alert, hotlinetest.Precedence(hotline.Flash)).Header
	b.Group.Take(alert, b.XB.By(h, &hotline.Note{Text: "Call me now"}, "A1"))
	b.Until("/", "Call me now")
}
