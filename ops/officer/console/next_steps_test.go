package console

import (
	"net/netip"
	"net/url"
	"slices"
	"strings"
	"testing"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/ops/officer/prose"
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

// Promise: while a further state may answer again, the form of our reply proposes an interim one,
// although each request has an outcome. The officer can still make it our last.
func TestFormPassesAnInterimAnswerBack(t *testing.T) {
	after(t, (*play).ask, []string{"XA reply=leads-on", "XA onward"}, func(p *play) {
		p.desks["XC"].send(hotline.KindReply, p.newest("XC", hotline.KindInquiry).Statement,
			"outcome=stop=done", "disposition=interim")
		p.acknowledge()
		xa := p.desks["XA"]
		form := "/write/hotline/reply?about=" + p.newest("XB", hotline.KindInquiry).ID.String()
		for _, typed := range []url.Values{nil, {"disposition": {"final"}}} {
			review := xa.press(xa.open(form, nil).reviewButton(), typed)
			isInterim := strings.Contains(review.text(), prose.English("disposition.interim"))
			if review.signButton().Node == nil || isInterim != (typed == nil) {
				p.Errorf("with %v: %s", typed, review.text())
			}
		}
	})
}

// Promise: a reply that was left unsent keeps the officer's words, but not its results if the
// further state has answered again since. The form then asks the officer to check those words.
func TestUnsentReplyFollowsTheFurtherState(t *testing.T) {
	after(t, (*play).ask, []string{"XA reply=leads-on", "XA onward"}, func(p *play) {
		xa, xc, onward := p.desks["XA"], p.desks["XC"], p.newest("XC", hotline.KindInquiry).Statement
		form := "/write/hotline/reply?about=" + p.newest("XB", hotline.KindInquiry).ID.String()
		expect := func(outcome string, warns bool) {
			p.Helper()
			page := xa.open(form, nil)
			if got := page.first("id=outdated").Node != nil; got != warns {
				p.Errorf("with %s, the form warns of its words: %t", outcome, got)
			}
			got := page.reviewButton().form().answers()
			if !slices.Contains(got["outcome-stop"], outcome) || got.Get("text") != "Our words." {
				p.Errorf("want %s with our words: %v", outcome, got)
			}
		}
		xc.send(hotline.KindReply, onward, "outcome=stop=done", "disposition=interim")
		p.acknowledge()
		xa.press(xa.open(form, nil).reviewButton(), url.Values{"outcome-stop": {"not-found"}, "text": {"Our words."}})
		expect("not-found", false)
		time.Sleep(5 * time.Second)
		xc.send(hotline.KindReply, onward, "outcome=stop=refused", "ground=law-forbids")
		p.acknowledge()
		expect("refused", true)
	})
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

// Promise: after the reply, the desk asks for an end that it could until then send only sealed.
func TestDeskAsksToPutAnEarlyEndOnRecord(t *testing.T) {
	after(t, (*play).ask, []string{"XB ended", "XA reply=done"}, func(p *play) {
		const step = "whether the traffic has ended"
		xb := p.desks["XB"]
		xb.shows("status", step, "!Incidents that go on")
		xb.refreshed().shows("/", step)
		xb.shows(p.cases["XB"], "step-confirm")
		p.do("XB ended")
		if p.newest("XA", hotline.KindInformation).Header.Confirms != hotline.TrafficEnded {
			p.Error("the end is not on record")
		}
		xb.shows("status", "!"+step)
	})
}

// Promise: a request that we have passed on is corrected like any other. The victim's address needs
// consent, and the trail stays: the answer goes back to the victim, and the victim's word goes on.
func TestPassedOnRequestIsCorrected(t *testing.T) {
	after(t, (*play).ask, []string{"XB add=continues", "XA reply=leads-on", "XA onward"}, func(p *play) {
		xa, first, sources := p.desks["XA"], p.cases["XA"], p.notes[0].sources
		correct := func(row string) element {
			form := xa.press(xa.open(p.cases["XC"], nil).first("id=correct-address"), nil)
			return xa.press(form.reviewButton(), url.Values{"wrong": sources[:1], "observation": {row}})
		}
		if sheet := correct(p.freshRow()); sheet.first("data-code=victim-address").Node == nil {
			p.Errorf("no caution: %s", sheet.text())
		}
		xa.press(correct(p.lastHost()+":4000->*:443").signButton(), nil)
		p.acknowledge()
		anew := p.newest("XC", hotline.KindInquiry).Body
		if rows := hotline.TrafficOf(anew); rows.HasTargets() || !slices.Equal(casefile.Listed(anew), []string{sources[1], p.lastHost()}) {
			p.Errorf("the correction lists %v", rows)
		}
		xa.shows("status", "Our turn: Stop the traffic", "!--onward") // XC no longer has the first source
		xa.shows(first, "!Waiting for XC", "!step-onward")
		p.do("XC reply=refused")
		proposal := xa.session().ProposalURL(hotline.KindReply, p.newest("XA", hotline.KindInquiry).ID)
		if page := xa.open(proposal, nil); page.first("data-code=further-answer").Node != nil {
			p.Fatalf("the refusal is proposed, although XC no longer has the first source: %s", page.text())
		}
		p.do("XA reply=refused")
		p.doAll("XB add=continues", "XA pass")
		p.desks["XC"].shows(p.cases["XC"], p.lastHost())
		p.doAll("XB ended", "XA pass")
		p.desks["XC"].shows("status", "!Incidents that go on")
	})
}

// Promise: the correction of a passed-on request keeps the targets and indicators that the victim
// has allowed us to pass on.
func TestCorrectionKeepsWhatWasPassedOn(t *testing.T) {
	playAmongThree(t, func(xa, xb, xc *watch) {
		_, err := xb.session().Signer().SendNetworks(xb.Context(), []netip.Prefix{netip.MustParsePrefix("203.0.113.0/24")},
			[]hotline.Party{"XA"})
		xb.must(err)
		q := xb.send(hotline.KindInquiry, nil, "to=XA", "request=stop", "question=Stop it.", "pass-on=yes",
			"indicator=worm.example", "indicator=typo.example", "observation="+rowFrom(firstHost), "observation="+rowFrom(secondHost))
		onward := xa.send(hotline.KindInquiry, nil, "onward="+q.ID.String(), "to=XC", "question=Is it yours?")
		for _, wrong := range []string{secondHost, "typo.example"} {
			xa.send(hotline.KindSupplement, onward, "wrong="+wrong, "text=A typo.")
		}
		anew := xc.caseOf(onward).Words[0].Stop.Body
		if rows := hotline.TrafficOf(anew); !rows.HasTargets() || !slices.Equal(casefile.Listed(anew), []string{firstHost, "worm.example"}) {
			xa.Errorf("the correction lists %v and %v", casefile.Listed(anew), rows)
		}
	})
}

// Promise: a forwarded request takes nothing from the victim's earlier requests. Their targets
// would name a victim that no longer allows it.
func TestEarlierRequestIsNotPassedOn(t *testing.T) {
	playAmongThree(t, func(xa, xb, xc *watch) {
		first := xb.send(hotline.KindInquiry, nil, "to=XA", "request=stop", "question=Stop it.", "pass-on=yes",
			"observation="+rowFrom(firstHost))
		second := xb.send(hotline.KindInquiry, nil, "to=XA", "case="+first.ID.String(), "request=stop",
			"question=And this.", "observation="+rowFrom(secondHost))
		onward := xa.send(hotline.KindInquiry, nil, "onward="+second.ID.String(), "to=XC", "question=Is it yours?")
		got := xc.caseOf(onward).Words[0].Stop.Body
		if rows := hotline.TrafficOf(got); rows.HasTargets() || !slices.Equal(casefile.Listed(got), []string{secondHost}) {
			xa.Errorf("XC gets %v", rows)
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

// Promise: a forwarded request that waits for release shows in the case that it came from.
func TestForwardedDraftShowsInItsOrigin(t *testing.T) {
	playAmongThree(t, func(xa, xb, _ *watch) {
		q := xb.send(hotline.KindInquiry, nil, "to=XA", "request=stop", "question=Stop it.", "observation="+rowFrom(firstHost))
		xa.send(hotline.KindReply, q, "outcome=stop=leads-on", "leads-to=XC")
		xa.shows(casePathOf(q), "step-onward")
		xa.send(hotline.KindInquiry, nil, "onward="+q.ID.String(), "to=XC", "question=Is it yours?", "releaser=XA-R1")
		xa.shows(casePathOf(q), "!step-onward", "step-release", "Is it yours?")
	})
}

// Promise: whoever releases a request is told if another draft forwards the same one.
func TestSecondForwardingIsCautioned(t *testing.T) {
	after(t, (*play).ask, nil, func(p *play) {
		q := p.desks["XB"].send(hotline.KindInquiry, nil, "status=ACTUAL", "to=XA", "request=stop", "question=Stop it.",
			"observation="+rowFrom(firstHost), "releaser=XB-R1")
		releaser := openIdleConsole(p.T, p.network, 1, "R1")
		releaser.press(releaser.open("/release/hotline/"+q.ID.String(), nil).signButton(), nil)
		p.acknowledge()
		releaser = openIdleConsole(p.T, p.network, 0, "R1")
		for n, question := range []string{"Is it yours?", "Whose is it?"} {
			d := p.desks["XA"].send(hotline.KindInquiry, nil, "status=ACTUAL", "onward="+q.ID.String(), "to=XC",
				"question="+question, "releaser=XA-R1")
			sheet := releaser.open("/release/hotline/"+d.ID.String(), nil)
			if got := len(sheet.all("data-code=asked-twice")); got != n {
				p.Errorf("%d cautions, want %d: %s", got, n, sheet.text())
			}
		}
	})
}
