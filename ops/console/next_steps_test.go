package console

import (
	"net/url"
	"strings"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/schema"
	"example.org/hotline/ops/officer"
)

// draftDone has XA draft the reply that it has stopped the traffic.
func (p *play) draftDone() *hotline.Statement {
	return p.desks["XA"].send(hotline.KindReply, p.newest("XA", hotline.KindInquiry).Statement,
		"outcome=stop=done", "releaser=XA-R1")
}

// replyButtons returns the links to the form of a reply among XA's next steps.
func (p *play) replyButtons() []element {
	return p.desks["XA"].open(p.cases["XA"], nil).first("id=next").all("href=/write/hotline/reply?about=")
}

// Promise: a waiting reply takes the place of the button for its own request, and for no other.
func TestDraftHidesOnlyItsOwnReply(t *testing.T) {
	for _, act := range []string{"XB correct", "XB inquiry"} {
		t.Run(act, func(t *testing.T) {
			after(t, (*play).ask, nil, func(p *play) {
				p.draftDone()
				if p.replyButtons() != nil {
					p.Error("the desk asks for the reply that waits")
				}
				p.do(act)
				id := p.newest("XA", hotline.KindInquiry).ID.String()
				if got := p.replyButtons(); got == nil || !strings.Contains(got[0].attr("href"), id) {
					p.Error("the new request has no button")
				}
				p.desks["XA"].refreshed().shows("/", "/write/hotline/reply?about="+id)
			})
		})
	}
}

// Promise: the buttons for the replies to two requests read differently.
func TestNextStepsHaveDistinctButtons(t *testing.T) {
	after(t, (*play).ask, []string{"XB inquiry"}, func(p *play) {
		seen := map[string]bool{}
		for _, button := range p.replyButtons() {
			if seen[button.text()] {
				p.Errorf("two buttons say %q", button.text())
			}
			seen[button.text()] = true
		}
		if len(seen) < 2 {
			p.Errorf("the buttons are %v", seen)
		}
		p.Log(seen)
	})
}

// Promise: a request that we have only passed on is not corrected, since it would lose its trail.
// The refusal says what to retract instead.
func TestPassedOnRequestIsNotCorrected(t *testing.T) {
	after(t, (*play).ask, []string{"XA reply=leads-on", "XA onward"}, func(p *play) {
		onward := p.newest("XC", hotline.KindInquiry).ID
		_, err := p.desks["XA"].session().Composer().Fill(p.Context(), officer.FormOf(hotline.KindSupplement),
			onward.String(), answersOf("wrong="+p.lastHost(), "text=A typo."))
		if err == nil {
			p.Fatal("the correction is accepted")
		}
		if f := officer.Explain(err); f.Field != schema.Wrong || f.Next != "hotline retract "+onward.Short() {
			p.Errorf("the refusal is %v", err)
		}
	})
}

// Promise: both officers who sign a retraction see which statement it takes back, under its label.
func TestRetractionNamesItsSubject(t *testing.T) {
	after(t, (*play).ask, nil, func(p *play) {
		xb, q := p.desks["XB"], p.newest("XB", hotline.KindInquiry).Statement
		form := xb.open(p.cases["XB"]+"?write=retract&about="+q.ID.String(), nil)
		sheet := xb.press(form.reviewButton(), url.Values{"text": {"Wrong."}, "reason": {"mistaken"}})
		draft := xb.send(hotline.KindRetract, q, "text=Wrong.", "reason=mistaken", "releaser=XB-R1")
		release := openIdleConsole(p.T, p.network, 1, "R1").open("/release/hotline/"+draft.ID.String(), nil)
		for _, page := range []element{sheet, release} {
			subject := page.first("id=takes-back")
			if subject.Node == nil || subject.first("href=/statement/hotline/"+q.ID.String()).Node == nil {
				p.Fatalf("no link to the request: %s", page.text())
			}
			p.Log(subject.text())
			p.wantAll("the subject", subject.text(), []string{playTitle, q.Header.TLP.String()})
		}
	})
}
