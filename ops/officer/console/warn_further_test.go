package console

import (
	"net/netip"
	"net/url"
	"strings"
	"testing"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/ops/officer/prose"
)

// warnedOf signs a whole warning to XB, and returns its alert.
func (b *bed) warnedOf(options ...hotlinetest.Option) *hotline.Statement {
	detection := b.XA.Detection(hotlinetest.Epoch, options...)
	assessment := b.XA.Assessment(hotlinetest.Epoch, detection, []hotline.Party{"XB"}, options...)
	body := hotlinetest.AlertBody()
	body.Facts.Title, body.Facts.Indicators, body.Text = "A worm", []string{"worm.example"}, "It has reached 203.0.113.60."
	body.Facts.Networks, body.Facts.Typed = nil, nil
	body.Traffic = &hotline.Traffic{Rows: []hotline.TrafficRow{{First: hotlinetest.Epoch, Source: "198.51.100.7", Target: "203.0.113.60"}}}
	alert := b.XA.By(b.XA.Alert(hotlinetest.Epoch, assessment, []hotline.Party{"XB"}, options...).Header, body, "O1", "R1")
	b.Group.Take(detection, assessment, alert)
	b.catchUp()
	return alert
}

// Promise: a case offers to warn a further state. The form begins with the facts of the case, but
// not with the first victim's address, nor with anything that a label keeps for that victim.
func TestCaseOffersToWarnAFurtherState(t *testing.T) {
	t.Parallel()
	formFor := func(label hotline.TLP) (*bed, *shown) {
		b := newDoorBed(t, true)
		page := b.Browser.Get(casePathOf(b.warnedOf(func(h *hotline.Header) { h.TLP = label }))).Lacks("further=XB")
		return b, b.Browser.Get(strings.ReplaceAll(page.attribute(`href="(/warn/[^"]*further=XC)"`), "&amp;", "&"))
	}
	const caution = `data-code="no-facts"`
	facts := []string{"A worm", "worm.example", "It has reached", "198.51.100.7"}
	b, form := formFor(hotline.TLPAmber)
	b.Browser.submit(form.Has(facts...), "do", "review", "releaser", "XA-R1").Has(`action="/sheet/`).Has(facts...).Lacks("203.0.113.60", caution)

	b, form = formFor(hotline.TLPRed)
	b.Browser.submit(form.Lacks(facts[:3]...), "do", "review", "releaser", "XA-R1").Has(`action="/sheet/`, caution)
}

// Promise: pasted traffic can join an exercise only if it says that it is one.
func TestRealTrafficJoinsNoExercise(t *testing.T) {
	t.Parallel()
	b := newDoorBed(t, true)
	b.warnedOf(hotlinetest.Status(hotline.Exercise))
	const row, add = "198.51.100.7:4000 -> 203.0.113.61:22", `name="add"`
	b.Browser.Post("/report/hotline", "observation", "EXERCISE\n"+row).Has(add)
	b.Browser.Post("/report/hotline", "observation", row).Lacks(add)
}

// Promise: a warning to a further state repeats no address that we have taken back, and is no
// correction.
func TestFurtherWarningLeavesOutWhatWasTakenBack(t *testing.T) {
	after(t, func(*play) {}, nil, func(p *play) {
		xa := p.desks["XA"]
		detection := xa.send(hotline.KindDetection, nil, "text=Seen.", "detected="+time.Now().UTC().Format(time.RFC3339),
			"observation="+rowFrom(firstHost), "observation="+rowFrom(secondHost))
		assessment := xa.send(hotline.KindAssessment, detection, "verdict=notifiable", "notify=XB", "answer=yes",
			"answer=yes", "answer=yes", "answer=yes", "nature=attack", "category=other", "relation=origin", "state=ongoing")
		alert := xa.send(hotline.KindAlert, assessment, "to=XB", "text=A worm in clinics, from "+secondHost+".")
		xa.send(hotline.KindSupplement, alert, "wrong="+secondHost, "text="+secondHost+" was a typing error.")
		time.Sleep(time.Second)

		offer := xa.refreshed().open(casePathOf(alert), nil).first("href=further=XC")
		form := xa.press(offer, nil)
		review := xa.press(form.reviewButton(), url.Values{"releaser": {"XA-R1"}, "target": {""}})
		if review.first("form", "action=/sheet/").Node == nil {
			p.Fatalf("there is no review: %s", review.text())
		}
		shown := func(page element) string { return page.text() + page.reviewButton().form().answers().Encode() }

		// Once XB lists the target, XC gets no rows, and the form offers the sources that it lacks.
		networks := []netip.Prefix{netip.MustParsePrefix("203.0.113.0/24")}
		_, err := p.desks["XB"].session().Signer().SendNetworks(p.Context(), networks, []hotline.Party{"XA"})
		xa.must(err)
		time.Sleep(time.Minute)
		withoutRows := xa.refreshed().press(offer, nil)

		for _, text := range []string{shown(form), review.text(), shown(withoutRows)} {
			if !strings.Contains(text, firstHost) || strings.Contains(text, secondHost) {
				p.Errorf("want only %s in: %s", firstHost, text)
			}
			if !strings.Contains(text, "A worm in clinics, from [wrong].") {
				p.Errorf("the officer's words are lost: %s", text)
			}
			if strings.Contains(text, prose.Restatement()) {
				p.Errorf("the first warning to XC calls itself a correction: %s", text)
			}
		}
	})
}
