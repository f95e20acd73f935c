package console

import (
	"slices"
	"strings"
	"testing"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/ops/officer/prose"
	"example.org/hotline/testnet/far"
	"example.org/hotline/testnet/long"
)

// Promise: Now, Shift and the handover give the deadline of each state's reply about a flood. The
// flood has one entry in Cases, and the same table at the route of each of its cases. Its title
// leads to the gravest state, and each refusal to the director.
func TestFloodIsOneSituation(t *testing.T) {
	long.Test(t, "a whole case between real groups")
	t.Parallel()
	far.TestOf(t, 3, 1, func(t *testing.T, w *far.Network) {
		xa, xc := openFarConsole(t, w, 0, "O1"), openFarConsole(t, w, 2, "O1")
		xa.claim("100.20.0")
		xc.claim("100.30.0")
		drafter, releaser := openFarConsole(t, w, 1, "O1"), openFarConsole(t, w, 1, "R1")
		states := []string{"XA", "XC"}
		drafter.signTable(drafter.reviewLog(accessLog("100.20.0", 1, 9, 4)+accessLog("100.30.0", 1, 5, 4)), states...)
		releaser.signTable(releaser.press(releaser.open("/", nil).first("href=/release/"), nil), states...)
		time.Sleep(time.Minute)

		liaison := openFarConsole(t, w, 1, "L1").refreshed()
		paths := []string{"/", "/shift"}
		for _, state := range states {
			paths = append(paths, lineOf(liaison.open("/", nil), state).first("href=/case/").attr("href"))
		}
		for _, path := range paths {
			floods := liaison.open(path, nil).all("class=situation", "id=flood-")
			for _, state := range states {
				if len(floods) != 1 || lineOf(floods[0], state).first("data-said=await-reply").first("data-until=").Node == nil {
					t.Errorf("%s has no single flood with the deadline of %s: %s", path, state, wordsOf(liaison.page, `<main.*</main>`))
				}
			}
		}
		handover := liaison.open("/shift", nil).first("textarea").text()
		if strings.Count(handover, prose.English("situation.due-await-reply")+", ") != len(states) {
			t.Errorf("the handover lacks a deadline: %s", handover)
		}
		entries := liaison.open("/cases", nil).all("class=row-title", "href=/case/")
		if len(entries) != 1 || !slices.Contains(paths, entries[0].attr("href")) {
			t.Errorf("Cases has %d entries: %s", len(entries), wordsOf(liaison.page, `<main.*</main>`))
		}

		drafter.send(hotline.KindText, nil, "re="+requestTo(xa).ID.String(), "to=XA", "text="+prose.English("phrase.continues"))
		for _, asked := range []*farBrowser{xc, xa} {
			request := requestTo(asked)
			asked.send(hotline.KindReply, request, "outcome=stop=refused", "ground=law-forbids")
			if asked == xc && drafter.refreshed().open("/", nil).first("id=title-flood-").attr("href") != casePathOf(request) {
				t.Error("the title does not lead to the only state that refuses")
			}
		}
		for _, path := range paths[2:] {
			calls := drafter.refreshed().open(path, nil).first("id=standing").all("href=/note/")
			if len(calls) != 1 || !strings.Contains(calls[0].attr("href"), strings.TrimPrefix(path, "/case/")) {
				t.Errorf("after two refusals, %s does not lead to the director: %v", path, calls)
			}
		}
	})
}

// Promise: whom a state holds responsible is named in its cell, and in the handover.
func TestAssessedActorStandsInTheCell(t *testing.T) {
	t.Parallel()
	b := newBed(t, "L1")
	facts := hotlinetest.Facts()
	facts.Actor = uint8(1 + slices.Index(hotline.FactCodes["actor"], "non-state"))
	h := b.alert().Header
	b.Group.Take(b.XB.By(h, &hotline.Alert{Facts: facts, Text: "A worm."}, "O1", "R1"))
	b.catchUp()
	actor := prose.English("situation.by-non-state", "nature", "")
	for _, place := range [][2]string{{"/", `<td class="they".*?</td>`}, {"/shift", `<td class="they".*?</td>`},
		{"/shift", `<textarea.*?</textarea>`}} {
		if text := wordsOf(b.Until(place[0], `id="attack-`).Text, place[1]); !strings.Contains(text, actor) {
			t.Errorf("%s reads %q", place[0], text)
		}
	}
}

// Promise: a call that proposes to meet in hours needs the officer now, at any urgency, and the
// earlier meeting comes first.
func TestMeetingInHoursIsNotDueLater(t *testing.T) {
	t.Parallel()
	b := newBed(t, "O1")
	for subject, hours := range map[string]hotline.Time{"Meet second.": 5, "Meet first.": 2} {
		h := b.XB.Header(hotline.KindConsult, b.Time()-hours, hotlinetest.To("XA"), hotlinetest.Precedence(hotline.Routine))
		call := b.XB.By(h, &hotline.Consult{Subject: subject, Proposed: b.Time() + hours*hour}, "A1")
		b.Group.Take(call, b.XA.Acknowledgement(b.Time(), call))
	}
	b.catchUp()
	now := b.Until("/", "Meet first.", "Meet second.").Lacks(`id="calm"`, `id="later"`)
	if wordsOf(now.Text, `id="our-turn".*Meet first.*Meet second`) == "" {
		t.Errorf("the meetings are not our turn in their order: %s", now.Text)
	}
}

// Promise: the waits for one statement are one line. A state that refuses to meet reads otherwise
// than one that agrees.
func TestCallToSeveralStatesIsOneSituation(t *testing.T) {
	long.Test(t, "a whole case between real groups")
	t.Parallel()
	far.TestOf(t, 3, 1, func(t *testing.T, w *far.Network) {
		xa, xb, xc := openFarConsole(t, w, 0, "A1"), openFarConsole(t, w, 1, "O1"), openFarConsole(t, w, 2, "O1")
		call := xa.send(hotline.KindConsult, nil, "to=XB", "to=XC", "text=Meet.")
		notes := func(path, text string) (list []element) {
			for _, n := range xa.refreshed().open(path, nil).all("p", "class=note") {
				if strings.Contains(n.text(), text) {
					list = append(list, n)
				}
			}
			return list
		}
		waits := notes("/", prose.English("situation.owed-by", "what", "", "parties", "XB, XC"))
		if len(waits) != 1 || strings.Contains(xa.page, `id="waits"`) {
			t.Errorf("the acknowledgements are not awaited in one line: %s", wordsOf(xa.page, `<main.*</main>`))
		}
		xb.send(hotline.KindReply, call, "attendance=take-part", "disposition=final")
		xc.send(hotline.KindReply, call, "attendance=not-take-part", "disposition=final")
		for _, path := range []string{"/", "/shift", casePathOf(call)} {
			agrees := notes(path, prose.English("situation.take-part", "party", "XB"))
			refuses := notes(path, prose.English("situation.not-take-part", "party", "XC"))
			if len(agrees) != 1 || len(refuses) != 1 || agrees[0].attr("class") == refuses[0].attr("class") {
				t.Errorf("%s reads %s", path, wordsOf(xa.page, `<main.*</main>`))
			}
		}
	})
}

// Promise: on the telephone, a task that stands inside its attack still opens its own screen.
func TestTaskInAnAttackOpensOnTheTelephone(t *testing.T) {
	t.Parallel()
	m := newParties(t, hotline.Suite2).withMobile("O1", "")
	p, alert := m.pair(), m.alert()
	h := m.XB.Header(hotline.KindConsult, m.Time(), hotlinetest.To("XA"), hotlinetest.In(*alert.InCase()))
	call := m.XB.By(h, &hotline.Consult{Subject: "Meet."}, "A1")
	m.Group.Take(alert, m.XA.Acknowledgement(m.Time(), alert), call, m.XA.Acknowledgement(m.Time(), call))
	m.catchUp()
	list := p.open()
	list.Has(`id="attacks"`).Lacks(`id="owed"`, `id="rings"`)
	p.view(list.attribute(`data-screen="([^"]*`+call.ID.String()+`[^"]*)"`)).Has("Meet.", "0 0100")
}

// Promise: an attack in whose case we owe an answer is our turn, however far away its deadline is.
func TestAnswerOwedInAnAttackIsOurTurn(t *testing.T) {
	t.Parallel()
	b := newBed(t, "O1")
	alert := b.alert()
	b.Group.Take(alert, b.XA.Acknowledgement(b.Time(), alert))
	b.Until("/", `id="attack-`, `id="their-turn"`)
	call := b.XB.By(b.XB.Header(hotline.KindConsult, b.Time(), hotlinetest.To("XA"), hotlinetest.In(*alert.InCase()),
		hotlinetest.Precedence(hotline.Routine)), &hotline.Consult{Subject: "Meet."}, "A1")
	b.Group.Take(call, b.XA.Acknowledgement(b.Time(), call))
	b.catchUp()
	b.Until("/", `id="attack-`, "/write/hotline/reply").Lacks(`id="their-turn"`)
}

// Promise: a state that first appears in a later round adds neither a table nor an entry in Cases,
// also for a desk that starts after the flood has ended.
func TestLaterRoundIsTheSameSituation(t *testing.T) {
	long.Test(t, "a whole case between real groups")
	t.Parallel()
	far.TestOf(t, 3, 1, func(t *testing.T, w *far.Network) {
		xa, xc := openFarConsole(t, w, 0, "O1"), openFarConsole(t, w, 2, "O1")
		xa.claim("100.20.0")
		xc.claim("100.30.0")
		drafter, releaser := openFarConsole(t, w, 1, "O1"), openFarConsole(t, w, 1, "R1")
		ask := func(state, network string) {
			drafter.signTable(drafter.reviewLog(accessLog(network, 1, 5, 4)), state)
			releaser.signTable(releaser.press(releaser.refreshed().open("/", nil).first("href=/release/"), nil), state)
			time.Sleep(time.Minute)
		}
		ask("XA", "100.20.0")
		ask("XC", "100.30.0")
		for _, path := range []string{"/", "/shift", casePathOf(requestTo(xa)), casePathOf(requestTo(xc))} {
			floods := drafter.refreshed().open(path, nil).all("class=situation", "id=flood-")
			if len(floods) != 1 || lineOf(floods[0], "XA").Node == nil || lineOf(floods[0], "XC").Node == nil {
				t.Errorf("%s has no single flood with both states: %s", path, wordsOf(drafter.page, `<main.*</main>`))
			}
		}
		wantOneEntry := func(b *farBrowser) {
			if entries := b.refreshed().open("/cases", nil).all("class=row-title", "href=/case/"); len(entries) != 1 {
				t.Errorf("Cases has %d entries: %s", len(entries), wordsOf(b.page, `<main.*</main>`))
			}
		}
		wantOneEntry(drafter)
		for state, asked := range map[string]*farBrowser{"XA": xa, "XC": xc} {
			request := requestTo(asked)
			asked.send(hotline.KindReply, request, "outcome=stop=done")
			drafter.send(hotline.KindInformation, request, "to="+state, "traffic=ended", "text=Quiet now.")
		}
		if drafter.refreshed().open("/", nil).first("class=situation", "id=flood-").Node != nil {
			t.Fatalf("the flood has not ended: %s", wordsOf(drafter.page, `<main.*</main>`))
		}
		wantOneEntry(openFarConsole(t, w, 1, "L1"))
	})
}

// Promise: the handover says that an attack has ended while its case stays open, under the label of
// that word.
func TestHandoverTellsTheEndOfAnOpenCase(t *testing.T) {
	t.Parallel()
	b := newBed(t, "L1")
	alert := b.alert()
	h := b.XA.Header(hotline.KindText, b.Time()+1, hotlinetest.To("XB"), hotlinetest.In(*alert.InCase()))
	h.TLP = hotline.TLPRed
	b.Group.Take(alert, b.XA.Acknowledgement(b.Time(), alert), b.XA.By(h, &hotline.Note{Text: casefile.Phrase(hotline.TrafficEnded)}, "O1"))
	b.catchUp()
	b.Until("/shift", "XA: It has ended (", `name="quoted" value="TLP:RED"`)
}

// Promise: a correction is one entry of its cell, and does not quote the words that it corrects.
func TestCorrectionStandsOnceInItsCell(t *testing.T) {
	t.Parallel()
	g := gameAmong(t, 0)
	c := &playedCase{caseGame: g, name: "Worm", origin: g.XB, victim: g.XA, detection: g.XB.Detection(g.tick())}
	c.id = *c.detection.InCase()
	c.warn()
	listed := c.listed()
	c.correctInOneAct(listed[0], listed[1:])
	attack := attacksInStatus(g.printStatus(g.operator))
	_, cell, _ := strings.Cut(attack, "A correction")
	if cell == "" || strings.Contains(cell, "A correction") || strings.Contains(cell, "Worm") {
		t.Error(attack)
	}
}
