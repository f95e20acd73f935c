package console

import (
	"net/url"
	"slices"
	"strings"
	"testing"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/ops/officer/board"
	"example.org/hotline/ops/officer/cases"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/testnet/far"
	"example.org/hotline/testnet/quick"
)

const (
	firstHost  = "198.51.100.23"
	secondHost = "198.51.100.32"
	thirdHost  = "198.51.100.44"
)

func rowFrom(source string) string { return "TCP " + source + ":51877 -> 203.0.113.60:443" }

// signForm posts a form, and signs its review, which must show the texts.
func (b *farBrowser) signForm(path string, form []string, texts ...string) {
	b.Helper()
	b.do("review", anyTrips, path, append(form, "do", "review")...)
	sheet := b.next
	b.shows(sheet, texts...)
	b.do("sign", anyTrips, sheet, "do", "sign")
	time.Sleep(5 * time.Second)
}

func (b *farBrowser) caseOf(st *hotline.Statement) *board.Case {
	b.Helper()
	c, err := b.session().Reader().Case(b.Context(), new(cases.Index), *st.InCase(), 0)
	b.must(err)
	return c
}

// Promise: an address that the warner has taken back is marked in the victim's request too, and is
// blocked again only if the victim says that it still sees it.
func TestRequestIsShownWithWhatWasTakenBack(t *testing.T) {
	quick.Omit(t, "a whole case between real groups")
	playAttack(t, 2, func(xa, xb *watch) {
		alert := xa.warn([]string{"XB"}, "observation="+rowFrom(firstHost))[0]
		path, id := casePathOf(alert), alert.ID.String()
		xb.acknowledge(alert)
		xb.signForm("/traffic/hotline", []string{"case", id, "to", "XA", "traffic", "stop"}, firstHost)
		request := xa.caseOf(alert).Words[0].Stop.ID.String()
		card := xa.liaison.do("Now", anyTrips, "/").find(`(?s)(<section class="card alarm.*?</section>)`)
		if strings.Count(card, "stop the") != 1 {
			xa.Errorf("the card must ask once:\n%s", card)
		}

		xa.send(hotline.KindSupplement, alert, "wrong="+firstHost, "observation="+rowFrom(secondHost), "text=A typo.")
		const mark = "has taken it back: " + firstHost
		for _, page := range []string{"/", path, "/statement/hotline/" + request} {
			xa.liaison.shows(page, mark)
		}
		xa.liaison.do("open", anyTrips, "/acknowledge/hotline/"+request).shows(xa.liaison.next, mark)
		xa.shows("/write/hotline/reply?about="+request, mark, `<tr class="wrong">`)

		xb.do("press", anyTrips, "/traffic/hotline", "case", id, "to", "XA", "traffic", "continues")
		if !strings.Contains(xb.page, `name="still-seen" value="`+firstHost+`"`) {
			xb.Fatalf("It goes on does not ask:\n%s", xb.page)
		}
		for _, x := range []struct{ seen, state string }{{"", "retracted"}, {firstHost, "disputed"}, {"", "retracted"}} {
			xb.signForm("/traffic/hotline", []string{"case", id, "to", "XA", "traffic", "continues", "still-seen", x.seen})
			xb.shows(path, firstHost+`</a> <b class="badge warn">`+x.state)
		}
	})
}

// Promise: a victim that began with a request can add an address and correct one, and is told that
// a correction asks anew.
func TestVictimAddsAndCorrects(t *testing.T) {
	quick.Omit(t, "a whole case between real groups")
	playAttack(t, 2, func(xa, xb *watch) {
		const action = "/write/hotline/supplement"
		q := xb.send(hotline.KindInquiry, nil, "to=XA", "request=stop", "question=A flood.", "title=Water works",
			"tlp=AMBER+STRICT", "observation="+rowFrom(firstHost))
		path, id := casePathOf(q), q.ID.String()
		xb.shows(path, `id="add-address"`, `id="correct-address"`)
		xa.shows(path, `id="add-address"`, `!id="correct-address"`)
		xb.signForm(action, []string{"about", id, "observation", rowFrom(secondHost)}, "Information to XA")
		xb.shows(path+"?write=supplement&change=correct", `name="wrong" value="`+firstHost, `name="wrong" value="`+secondHost)
		xb.signForm(action, []string{"about", id, "wrong", firstHost, "observation", rowFrom(thirdHost)},
			"The deadline for the reply begins again")

		c := xa.caseOf(q)
		anew := c.Words[0].Stop
		if got := casefile.Listed(anew.Body); anew.ID == q.ID || !slices.Equal(got, []string{secondHost, thirdHost}) ||
			history.TitleOf(anew.Body) != "Water works" || anew.TLP != hotline.TLPAmberStrict || c.File.TakenBack() {
			xa.Errorf("the new request lists %q: %+v", got, anew.Statement)
		}
		xb.signForm(action, []string{"about", id, "wrong", secondHost})
		xa.shows(path, firstHost+`</a> <b class="badge warn">retracted`, secondHost+`</a> <b class="badge warn">retracted`,
			thirdHost+"</a></span>")

		xa.send(hotline.KindReply, &hotline.Statement{ID: xa.caseOf(q).Words[0].Stop.ID}, "outcome=stop=done")
		xa.shows(path, "Our reply to XB")
		xb.shows(path, "XA answers what we asked")
	})
}

// Promise: an address names its other open attacks, nobody is advised to unblock it while there is
// one, and "Report an attack" offers to add to an attack with the same addresses.
func TestAddressBelongsToAllItsAttacks(t *testing.T) {
	quick.Omit(t, "a whole case between real groups")
	playAttack(t, 2, func(xa, xb *watch) {
		first := xa.warn([]string{"XB"}, "observation="+rowFrom(firstHost), "title=Water works")[0]
		second := xa.warn([]string{"XB"}, "observation="+rowFrom(firstHost), "title=Hospital")[0]
		xb.shows(casePathOf(second), `href="`+casePathOf(first)+`"`)
		xa.send(hotline.KindRetract, first, "reason=mistaken", "text=A maintenance job.")
		xb.shows(casePathOf(first), "!Unblock", "Keep "+firstHost+" blocked", `href="`+casePathOf(second)+`"`, "Hospital")
		xb.shows("/print/hotline/"+first.InCase().Key(), "!Hospital")

		pasted := "EXERCISE\n" + rowFrom(firstHost) + "\n" + rowFrom(thirdHost)
		xa.do("paste", anyTrips, "/report/hotline", "observation", pasted, "do", "keep")
		xa.shows("/report/hotline", "Hospital", "!Water works", `name="add" value="`+second.ID.String())
		xa.do("add", anyTrips, "/report/hotline", "observation", pasted, "add", second.ID.String())
		xa.shows(xa.next, `id="cancel"`, "Hospital", thirdHost)

		xa.send(hotline.KindRetract, second, "reason=mistaken", "text=That too.")
		xb.shows(casePathOf(first), "Unblock what is retracted")
	})
}

// Promise: a request that follows a third state's report goes to the origin with the addresses, in
// a case of its own. It keeps the report's label, and does not name the reporter.
func TestRequestFollowsThirdStatesReport(t *testing.T) {
	quick.Omit(t, "a whole case between real groups")
	t.Parallel()
	far.TestOf(t, 3, 1, func(t *testing.T, w *far.Network) {
		xb, xc := openFarConsole(t, w, 1, "O1"), openFarConsole(t, w, 2, "O1")
		for label, sources := range map[string][]string{"AMBER": {firstHost}, "RED": nil} {
			report := xc.send(hotline.KindThirdPartyReport, nil, "to=XB", "concerned=XA", "state=ongoing", "tlp="+label,
				"title=Seen by XC", "text=XC saw it.", "observation="+rowFrom(map[string]string{"AMBER": firstHost, "RED": thirdHost}[label]))
			form := "/write/hotline/inquiry?about=" + report.ID.String()
			xb.shows(casePathOf(report), `id="ask-origin" href="`+form)
			xb.shows(form, `value="XA" checked`, `!value="XC" checked`)
			q := xb.send(hotline.KindInquiry, report)
			body, h := xb.caseOf(q).Entries[0].Body, &q.Header
			if h.Re != nil || h.Case != nil || !slices.Equal(h.To, []hotline.Party{"XA"}) || h.TLP != report.Header.TLP ||
				!slices.Equal(h.Requests, []hotline.Request{hotline.RequestStop}) {
				t.Errorf("%s: the request is %+v", label, h)
			}
			if got := casefile.Listed(body); !slices.Equal(got, sources) || strings.Contains(history.TitleOf(body)+history.TextOf(body), "XC") {
				t.Errorf("%s: the request lists %q, and says %+v", label, got, body)
			}
			if sources != nil {
				xb.shows(casePathOf(report), `href="`+casePathOf(q)+`"`)
			}
		}
	})
}

// Promise: the receiver is told when the source is a server that its own computers call.
func TestCardNamesControlServer(t *testing.T) {
	quick.Omit(t, "a whole case between real groups")
	playAttack(t, 2, func(xa, xb *watch) {
		alert := xa.warn([]string{"XB"}, "incident=c2-server", "observation=TCP "+firstHost+":443 -> 203.0.113.60:51877",
			"observation="+rowFrom(secondHost))[0]
		for _, page := range []string{"/", casePathOf(alert)} {
			xb.liaison.shows(page, "calls "+firstHost+" a control server")
		}
	})
}

// Promise: a button that only makes a draft says so.
func TestDraftButtonSaysSo(t *testing.T) {
	t.Parallel()
	b := newDoorBed(t, true)
	b.Browser.Post("/write/hotline/inquiry", "to", "XB", "question", "Why?", "releaser", "XA-R1", "do", "review").
		Has("Sign as a draft").Lacks("Sign and send")
	b.Browser.Post("/write/hotline/information", "to", "XB", "text", "News.", "do", "review").Has("Sign and send")
}

// Promise: a chosen label never gets wider in another form, and a form shows the label that will be
// signed.
func TestLabelSurvivesChangeOfForm(t *testing.T) {
	quick.Omit(t, "several forms with previews")
	t.Parallel()
	b := newDoorBed(t, true)
	inbound, outbound := "TCP "+hosts["XB"]+":4000 -> "+hosts["XA"]+":22", "TCP "+hosts["XA"]+":4000 -> "+hosts["XB"]+":22"
	const red = `<option value="RED" selected`
	b.Browser.Post("/warn/hotline", "observation", "TLP:AMBER+STRICT\n"+inbound, "tlp", "RED", "begin", "inquiry").Has(red)
	b.Browser.Post("/report/hotline", "observation", inbound+"3", "begin", "inquiry").Has(red)
	b.Browser.Post("/warn/hotline", "observation", "TLP:RED\n"+outbound, "text", "A scan.", "do", "keep").Has(red)

	alert := b.advisingAlert(b.XA, "XB")
	b.Group.Take(alert)
	b.Browser.Post("/write/hotline/supplement", "about", alert.ID.String(), "text", "News.", "tlp", "RED", "do", "keep")
	b.Browser.Get(casePathOf(alert) + "?write=supplement").Has(`name="tlp" value="RED"`)
}

// Promise: an address of a pasted text that is in no row is named below the rows.
func TestAddressInNoRowIsNamedAtOnce(t *testing.T) {
	t.Parallel()
	b := newDoorBed(t, true)
	b.Browser.Post("/report/hotline", "observation", "Also seen: a probe of 192.0.2.77, we think.\n2026-01-01 00:00:00Z TCP "+
		hosts["XB"]+":4000 -> "+hosts["XA"]+":22", "do", "keep").Has(`id="rows-unused"`)
}

// Promise: the rows of an abandoned Add wait in that form, and appear in no other.
func TestAbandonedAddStaysInItsForm(t *testing.T) {
	after(t, (*play).warn, nil, func(p *play) {
		xa := p.desks["XA"]
		_, controls := p.buttons("XA")
		xa.press(xa.press(controls["add"], nil).reviewButton(), url.Values{"observation": {rowFrom(thirdHost)}})
		for button, want := range map[string]bool{"add": true, "correct": false, "supplement": false} {
			if form := xa.press(controls[button], nil); strings.Contains(form.text(), thirdHost) != want {
				p.Errorf("the form behind %s: %s", button, form.text())
			}
		}
	})
}

// Promise: a victim's follow-up says that the traffic continues also before any reply, as a phrase.
func TestFollowUpSaysContinuesBeforeAReply(t *testing.T) {
	after(t, (*play).ask, nil, func(p *play) {
		p.desks["XB"].send(hotline.KindSupplement, p.newest("XB", hotline.KindInquiry).Statement, "traffic=continues")
		if e := p.newest("XA", hotline.KindInformation); casefile.PhraseIn(e.Header.Kind, e.Body) != hotline.TrafficContinues {
			p.Errorf("it says %+v", e.Body)
		}
	})
}

// Promise: a victim that insists after a refusal cannot fill our desk. The main button writes to
// it, and the row then rests, although the turn stays ours.
func TestRowRestsAfterWeHaveWritten(t *testing.T) {
	after(t, (*play).ask, []string{"XA reply=refused", "XB say-continues"}, func(p *play) {
		isCalm := func(r row) bool { return strings.Contains(r.attr("class"), "calm") }
		before := p.rowAt("XA", "XB")
		if main := before.first("class=todo").first("a"); !strings.Contains(main.attr("href"), "write=text") || isCalm(before) {
			p.Errorf("the row is %s", before.text())
		}
		p.do("XA message")
		if rested := p.rowAt("XA", "XB"); rested.turn != "XA" || !isCalm(rested) {
			p.Errorf("after our message, the row is %s", rested.text())
		}
	})
}

// Promise: a word whose label forbids passing it on makes the button ask for permission.
func TestStrictWordNeedsPermission(t *testing.T) {
	after(t, (*play).ask, []string{"XA reply=leads-on", "XA onward"}, func(p *play) {
		q := p.newest("XB", hotline.KindInquiry)
		p.desks["XB"].send(hotline.KindText, nil, "to=XA", "re="+q.ID.String(), "tlp=RED", "text="+casefile.PhraseLives)
		p.acknowledge()
		p.wantRows("XA", 1, "Ask for permission")
		p.do("XA pass")
		p.desks["XB"].shows(p.cases["XB"], "send it again under TLP:AMBER")
		p.desks["XC"].refreshed().shows("/", "!Life at risk")
		p.desks["XB"].send(hotline.KindText, nil, "to=XA", "re="+q.ID.String(), "tlp=AMBER", "text="+casefile.PhraseLives)
		p.acknowledge()
		p.do("XA pass")
		p.desks["XC"].refreshed().shows("/", "Life at risk")
	})
}
