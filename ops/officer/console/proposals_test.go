package console

import (
	"maps"
	"net/netip"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/prose"
	"example.org/hotline/ops/officer/words"
	"example.org/hotline/testnet/far"
	"example.org/hotline/testnet/long"
	"example.org/hotline/testnet/network"
	"example.org/hotline/testnet/quick"
)

// after plays some acts among three states, and then runs a test. These tests are about what the
// screens say. The race detector would take minutes for them, and sees the same goroutines in the
// other whole cases.
func after(t *testing.T, begin func(*play), acts []string, test func(*play)) {
	long.Test(t, "a whole case between real groups")
	t.Parallel()
	scene{parties: 3, begin: begin, acts: acts}.play(t, test)
}

// newest returns the last statement of a kind in a state's case.
func (p *play) newest(state string, k hotline.Kind) *words.Entry {
	b := p.desks[state]
	st, _, err := b.session().Reader().FindCase(p.Context(), b.open(p.cases[state], nil).first("id=write").answers().Get("case"))
	b.must(err)
	for _, e := range slices.Backward(b.caseOf(st).Entries) {
		if e.Header.Kind == k {
			return e
		}
	}
	p.Fatalf("%s has no %s", state, k)
	return nil
}

// Promise: a corrected request asks all that was asked, keeps its title, rings once, and is printed
// once after its marked original. It says that the attack has ended for as long as that is true.
func TestCorrectedRequestIsOneAct(t *testing.T) {
	after(t, (*play).ask, []string{"XB inquiry", "XB ended"}, func(p *play) {
		xa := p.desks["XA"].liaison
		p.desks["XB"].send(hotline.KindSupplement, p.newest("XB", hotline.KindInquiry).Statement, "wrong="+p.lastHost(),
			"observation="+p.freshRow())
		q := p.newest("XA", hotline.KindInquiry)
		if len(q.Header.Requests) != 2 || history.TitleOf(q.Body) != playTitle ||
			casefile.PhraseIn(hotline.KindInquiry, q.Body) != hotline.TrafficEnded {
			p.Errorf("the new request asks %v, and says %+v", q.Header.Requests, q.Body)
		}
		now := xa.refreshed().open("/", nil)
		if len(now.all("href=/review/")) != 1 || now.all("href=/acknowledge/") != nil {
			p.Errorf("not one thing to acknowledge: %s", now.text())
		}
		said := xa.open("/print/hotline/"+q.InCase().Key(), nil).first("id=said").text()
		_, since, isMarked := strings.CutLast(said, prose.English("report.corrected"))
		if !isMarked || strings.Count(said, "Stop it.") != 2 || strings.Count(since, "Stop it.") != 1 {
			p.Errorf("the printed case: %s", said)
		}
		p.doAll("XB continues", "XB correct")
		if says := casefile.PhraseIn(hotline.KindInquiry, p.newest("XA", hotline.KindInquiry).Body); says != 0 {
			p.Errorf("after a relapse the correction says %s", says)
		}
	})
}

// Promise: Add signs the victim's answer as a confirmation where the ledger takes one, and
// otherwise as the phrase. A script's addition says nothing of the traffic.
func TestAdditionSaysWhatTheVictimSees(t *testing.T) {
	after(t, (*play).ask, []string{"XB add=continues"}, func(p *play) {
		want := func(confirms, phrase hotline.Confirmation) {
			p.Helper()
			e := p.newest("XA", hotline.KindInformation)
			if e.Header.Confirms != confirms || casefile.PhraseIn(e.Header.Kind, e.Body) != phrase {
				p.Errorf("the addition confirms %v, and says %+v", e.Header.Confirms, e.Body)
			}
		}
		want(0, hotline.TrafficContinues)
		p.doAll("XA reply=done", "XB add=continues")
		want(hotline.TrafficContinues, 0)
		p.desks["XB"].send(hotline.KindSupplement, p.newest("XB", hotline.KindInquiry).Statement, "wrong="+p.lastHost())
		want(hotline.TrafficContinues, 0) // again, since the correction has retracted it
		p.desks["XB"].send(hotline.KindSupplement, p.newest("XB", hotline.KindInquiry).Statement, "observation="+p.freshRow())
		want(0, 0)
	})
}

// Promise: added sources go along a trail, also after the request has. Their targets and whatever
// is RED stay behind, and the review says so.
func TestAddedSourcesArePassedOn(t *testing.T) {
	after(t, (*play).ask, []string{"XA reply=leads-on"}, func(p *play) {
		xa, q := p.desks["XA"], p.newest("XB", hotline.KindInquiry)
		add := func(label, host string) {
			p.desks["XB"].send(hotline.KindSupplement, q.Statement, "tlp="+label, "observation="+rowFrom(host))
			p.acknowledge()
		}
		add("RED", firstHost)
		_, controls := p.buttons("XA")
		review := xa.press(xa.press(controls["onward"], nil).reviewButton(), nil)
		p.wantAll("the caution", review.first("data-code=withheld").text(), []string{firstHost})
		p.do("XA onward")
		add("RED", secondHost)
		add("AMBER", thirdHost)
		p.do("XA pass")
		p.desks["XC"].shows(p.cases["XC"], thirdHost, "!"+firstHost, "!"+secondHost, "!203.0.113.60")
		xa.shows(p.cases["XA"], "!step-pass-sources")
		p.doAll("XC reply=done", "XA proposed-reply") // XC cannot answer for the sources that it never got
		p.desks["XB"].send(hotline.KindInformation, nil, "re="+q.ID.String(), "traffic=ended", "tlp=AMBER")
		p.do("XA pass")
		if p.newest("XC", hotline.KindInformation).Header.Confirms != hotline.TrafficEnded {
			p.Error("XC has not heard of the end")
		}
	})
}

// Promise: after "not our network" the victim can take all its sources to another state, or ask
// again.
func TestDisownedAttackGoesToAnotherState(t *testing.T) {
	after(t, (*play).ask, []string{"XB add=continues", "XA reply=not-our-network", "XB ask-other", "XB stop"}, (*play).checkLaws)
}

// Promise: a third state's title names our row after we have asked the origin, which does not get
// it.
func TestReportersTitleStaysWithUs(t *testing.T) {
	after(t, (*play).report, []string{"XB ask-origin"}, func(p *play) {
		for state, want := range map[string]bool{"XB": true, "XA": false} {
			rows := p.desks[state].refreshed().open("/", nil).all("li", "id=attack-")
			if len(rows) != 1 || strings.Contains(rows[0].text(), playTitle) != want {
				p.Errorf("%s has %d rows, or the wrong title", state, len(rows))
			}
		}
	})
}

// Promise: Final report goes to the victim that has seen the end, and then to one that lacks it.
func TestFinalReportFindsItsAddressee(t *testing.T) {
	after(t, (*play).warn, []string{"XC ended", "XA proposed-final", "XA final=ended"}, func(p *play) {
		for _, state := range []string{"XB", "XC"} {
			if b := p.newest(state, hotline.KindFinal).Body; history.TitleOf(b) != playTitle || len(casefile.Listed(b)) == 0 {
				p.Errorf("%s is told %+v", state, b)
			}
		}
	})
}

// Promise: an attack from another case stands under its own label.
func TestOtherAttackShowsItsLabel(t *testing.T) {
	after(t, (*play).ask, nil, func(p *play) {
		p.desks["XC"].send(hotline.KindInquiry, nil, "to=XA", "request=stop", "question=Stop.", "tlp=RED", "observation="+rowFrom(p.lastHost()))
		others := p.desks["XA"].refreshed().open(p.cases["XA"], nil).first("id=elsewhere")
		p.wantAll("the other attack", others.text(), []string{hotline.TLPRed.String()})
	})
}

// Promise: no form offers a releaser whose key is suspended, even one who knows the case.
func TestSuspendedReleaserIsNotProposed(t *testing.T) {
	t.Parallel()
	b := newBedUnder(t, hotline.Suite3, "O1", "hotline")
	alert := b.advisingAlert(b.XA, "XB")
	b.Group.Take(alert)
	b.suspend("XA-R1")
	b.Refresh()
	b.Until("/system", "suspended the key of XA-R1")
	b.Console.site.Sessions.Current()[0].RefreshBackgroundData(t.Context())
	for _, path := range []string{"/warn/hotline", "/write/hotline/inquiry", casePathOf(alert) + "?write=final"} {
		b.Browser.Get(path).Has(`value="XA-R2"`).Lacks(`value="XA-R1"`)
	}
}

// Promise: from pasting a log to the closed case, a real attack costs all officers of its origin at
// most 24 clicks and fields. Each task begins on Now.
func TestOriginClosesAnAttackInFewSteps(t *testing.T) {
	quick.Omit(t, "a whole case between real groups")
	t.Parallel()
	far.TestOf(t, 2, 1, func(t *testing.T, w *far.Network) {
		desks := map[string]*farBrowser{}
		for n, state := range []string{"XA", "XB"} {
			for _, post := range []string{"O1", "R1", "L1"} {
				desks[state+"-"+post] = openIdleConsole(t, w, n, post)
			}
		}
		_, err := desks["XB-O1"].session().Signer().SendNetworks(t.Context(), []netip.Prefix{netip.MustParsePrefix("203.0.113.0/24")},
			[]hotline.Party{"XA"})
		desks["XB-O1"].must(err)
		var page element
		var at *farBrowser
		spent := 0
		press := func(e element, typed url.Values) {
			t.Helper()
			page = at.press(e, typed)
			if at.session().Party() == "XA" {
				spent += 1 + len(typed)
			}
		}
		now := func(officer string) element {
			time.Sleep(time.Second)
			at = desks[officer]
			return at.refreshed().open("/", nil)
		}
		sign := func(e element) {
			t.Helper()
			press(e, nil)
			press(page.signButton(), nil)
		}
		release := func(from, to string) {
			sign(now(from + "-R1").first("href=/release/"))
			sign(now(to + "-L1").first("href=/acknowledge/"))
		}

		press(element{now("XA-O1").Parent.Parent}.first("id=nav-warn"), nil)
		press(page.first("id=begin-alert"), url.Values{"observation": {time.Now().UTC().Format(time.RFC3339) + " " + rowFrom(firstHost)}})
		typed := url.Values{"title": {playTitle}, "text": {"A server of ours attacks you."}, "precedence": {"FLASH"}}
		for n := range network.DemoQuestions() {
			typed.Set("answer-"+strconv.Itoa(n), "yes")
		}
		form := page.reviewButton().form()
		saved := form.answers()
		maps.Copy(saved, typed)
		saved.Set("do", "autosave") // as the page's script does, which brings the button
		press(at.open(form.attr("action"), saved).first("button", "name=sign"), typed)
		release("XA", "XB")
		path := now("XB-O1").first("href=/case/").attr("href")
		sign(at.open(path, nil).first("value=stop"))
		release("XB", "XA")
		sign(now("XA-O1").first("href=/reply?", "href=proposed"))
		release("XA", "XB")
		now("XB-O1")
		sign(at.open(path, nil).first("value=ended"))
		press(now("XA-L1").first("action=/acknowledge/").first("button"), nil)
		sign(now("XA-O1").first("href=/final?"))
		release("XA", "XB")
		now("XA-O1")
		at.shows(path, "standing closed")
		if spent > 24 {
			t.Errorf("%d clicks and fields", spent)
		}
		t.Logf("%d clicks and fields", spent)
	})
}

// Promise: words that are typed on the review of a filled-in final report replace its text, and are
// shown before anything is signed.
func TestFilledInFinalReportTakesWords(t *testing.T) {
	after(t, (*play).warn, []string{"XB ended", "XC ended"}, func(p *play) {
		const words = "The server is rebuilt."
		xa := p.desks["XA"]
		_, controls := p.buttons("XA")
		sheet := xa.press(controls["proposed-final"], nil)
		if sheet.first("textarea", "name=text").Node == nil {
			p.Fatalf("no field: %s", sheet.text())
		}
		sheet = xa.press(sheet.signButton(), url.Values{"text": {words}})
		p.wantAll("the second review", sheet.text(), []string{words})
		xa.press(sheet.signButton(), nil)
		if got := history.TextOf(p.newest("XA", hotline.KindFinal).Body); got != words {
			p.Errorf("the report says %q", got)
		}
	})
}
