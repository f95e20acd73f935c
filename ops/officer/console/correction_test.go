package console

import (
	"net/url"
	"strings"
	"testing"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/ops/officer/prose"
)

// Promise: when a new warning replaces an acknowledged one, the reports that are owed do not look
// retracted.
func TestCorrectionKeepsTheCourseOfACase(t *testing.T) {
	t.Parallel()
	b := newBed(t, "L1")
	at := hotlinetest.Epoch + 30_000
	detection := b.XB.Detection(at)
	alert := b.XB.FlashAlert(at, detection, []hotline.Party{"XA"})
	b.Group.Take(alert)
	b.Browser.Post(b.Browser.Get("/acknowledge/hotline/" + alert.ID.String()).Link("/sheet/"))
	b.Pass(2 * time.Minute)
	h := b.XB.Header(hotline.KindRetract, b.Time(), hotlinetest.To("XA"), hotlinetest.In(*alert.InCase()))
	h.Re, h.Reason = &alert.ID, "mistaken"
	retraction := b.XB.By(h, &hotline.Words{Language: "en", Text: "One address was wrong."}, "O1", "R1")
	b.Group.Take(b.XB.FlashAlert(b.Time()-1, detection, []hotline.Party{"XA"}), retraction)
	b.Until(casePathOf(alert), "One address was wrong.", "RETRACTED")
	b.Until("/", "One address was wrong.", `id="attack-`).Lacks("RETRACTED")
}

// Promise: the review of a case strikes what a correction has taken back, as the page of the single
// statement does.
func TestReviewOfACaseStrikesWrongValues(t *testing.T) {
	after(t, func(*play) {}, nil, func(p *play) {
		xa := p.desks["XA"]
		alert := xa.warn([]string{"XB"}, "observation="+rowFrom(firstHost), "observation="+rowFrom(secondHost))[0]
		xa.send(hotline.KindSupplement, alert, "wrong="+secondHost, "text=A typo.")
		time.Sleep(time.Second)
		review := p.desks["XB"].liaison.refreshed().open("/review/hotline/"+alert.InCase().Key(), nil)
		if struck := review.all("tr", "class=wrong"); len(struck) != 1 || !strings.Contains(struck[0].text(), secondHost) {
			p.Errorf("%d rows are struck in: %s", len(struck), review.text())
		}
	})
}

// Promise: a correction must correct something. Its review names the wrong address, and has the
// urgency with which it rings. Both tables then say that a source was corrected.
func TestCorrectionSaysWhatItCorrects(t *testing.T) {
	after(t, func(*play) {}, nil, func(p *play) {
		xa := p.desks["XA"]
		alert := xa.warn([]string{"XB"}, "observation="+rowFrom(firstHost), "observation="+rowFrom(secondHost))[0]
		review := func(typed url.Values) element {
			page := xa.refreshed().open(casePathOf(alert)+"?write=supplement&change=correct", nil)
			return xa.press(page.first("form", "action=change=correct").reviewButton(), typed)
		}
		xa.refusable = true
		if page := review(url.Values{"text": {"A typo."}}); page.signButton().Node != nil {
			p.Errorf("a correction of nothing can be signed: %s", page.text())
		}
		page := review(url.Values{"text": {"A typo."}, "wrong": {secondHost}})
		if !strings.Contains(page.first("data-code=retracts").text(), secondHost) {
			p.Errorf("the review does not name the wrong address: %s", page.text())
		}
		if urgency := page.first("class=reading").text(); !strings.Contains(urgency, alert.Header.Precedence.String()) {
			p.Errorf("the correction of a %s reads: %s", alert.Header.Precedence, urgency)
		}

		xa.send(hotline.KindSupplement, alert, "wrong="+secondHost, "observation="+rowFrom("198.51.100.99"), "text=A typo.")
		time.Sleep(time.Second)
		for _, b := range []*farBrowser{xa.farBrowser, p.desks["XB"].liaison} {
			if said := b.refreshed().open("/", nil).first("data-said=source").text(); !strings.Contains(said, prose.English("situation.said-source-corrected")) {
				p.Errorf("the table says %q", said)
			}
		}
	})
}
