package console

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/ops/officer/prose"
	"example.org/hotline/testnet/long"
)

// Promise: in the second round of an attack too, each row says what each side said last, and whose
// turn it is.
func TestSecondRoundsKeepTheLaws(t *testing.T) {
	long.Test(t, "plays several cases")
	t.Parallel()
	for _, s := range []scene{
		{"it returns after the final report", 2, (*play).warn, []string{"XB ended", "XA final=ended", "XA add"}},
		{"a final report says ongoing", 2, (*play).warn, []string{"XA final=ongoing"}},
		{"a new source after done", 2, (*play).warn, []string{"XB stop", "XA proposed-reply", "XA add"}},
		{"stopped after a refusal", 2, (*play).ask, []string{"XA reply=refused", "XB add=continues", "XA stopped"}},
		{"it goes on after a refusal", 2, (*play).ask, []string{"XA reply=refused", "XB continues"}},
	} {
		t.Run(s.name, func(t *testing.T) {
			t.Parallel()
			s.play(t, (*play).checkLaws)
		})
	}
	t.Run("an older source after done", func(t *testing.T) {
		t.Parallel()
		scene{"", 2, (*play).ask, []string{"XA reply=done"}}.play(t, func(p *play) {
			earlier := time.Now().Add(-time.Hour).UTC().Format(time.RFC3339)
			p.desks["XB"].send(hotline.KindSupplement, p.newest("XB", hotline.KindInquiry).Statement,
				"observation="+earlier+" "+rowFrom(secondHost))
			p.acknowledge()
			p.notes[0].say("XB", "source")
			p.checkLaws()
			p.desks["XB"].refreshed().shows("/", `!id="tasks"`, prose.English("console.attack-no-deadline", "party", "XA"))
		})
	})
}

// walker chooses the acts of several plays. It prefers an act that it has not yet tried in the same
// situation, so that a few plays reach many.
type walker struct {
	dice  *rand.Rand
	tried map[string]int
}

func newWalker(seed uint64) *walker { return &walker{rand.New(rand.NewPCG(seed, 0)), map[string]int{}} }

func (w *walker) choose(situation string, acts []string) string {
	w.dice.Shuffle(len(acts), func(i, j int) { acts[i], acts[j] = acts[j], acts[i] })
	act := slices.MinFunc(acts, func(a, b string) int {
		return cmp.Or(w.tried[situation+a]-w.tried[situation+b], w.tried[a]-w.tried[b])
	})
	w.tried[situation+act]++
	w.tried[act]++
	return act
}

// walks returns how many plays a walker makes.
func walks(usual int) int {
	if *allOffers {
		return 10 * usual
	}
	return usual
}

// available returns those acts for which a state's case has a button.
func (p *play) available(state string, acts ...string) (list []string) {
	_, controls := p.buttons(state)
	for _, act := range acts {
		if act = state + " " + act; controls[parseAct(act).button].Node != nil {
			list = append(list, act)
		}
	}
	return list
}

// doInRow is like do, but uses the button on Now if the row of a victim's attack has it.
func (p *play) doInRow(act, victim string) {
	d := parseAct(act)
	_, controls := buttonsIn(rowIn(p.desks[d.by].refreshed().open("/", nil), d.by, victim).element)
	if controls[d.button].Node == nil {
		_, controls = p.buttons(d.by)
	}
	p.doWith(act, controls[d.button])
}

var (
	actsOfVictim = []string{"stop", "continues", "say-continues", "ended", "add=continues"}
	actsOfOrigin = []string{"reply=refused", "reply=not-found", "reply=working", "proposed-reply", "stopped", "add",
		"supplement", "final=ongoing", "final=contained", "final=ended"}
)

// Promise: the laws hold after each of eight acts between two states, in any order.
func TestLawsHoldDeepInAnAttack(t *testing.T) {
	long.Test(t, "plays several cases")
	t.Parallel()
	const depth = 8
	for name, begin := range map[string]func(*play){"warned": (*play).warn, "asked": (*play).ask} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := newWalker(1)
			for range walks(4) {
				scene{parties: 2, begin: begin}.play(t, func(p *play) {
					var done []string
					for a := p.notes[0]; len(done) < depth && !p.Failed(); {
						acts := append(p.available("XB", actsOfVictim...), p.available("XA", actsOfOrigin...)...)
						done = append(done, w.choose(fmt.Sprint(a.words, a.mover, a.owed), acts))
						p.doInRow(done[len(done)-1], "XB")
						p.checkLaws()
					}
					p.Log(strings.Join(done, ", "))
				})
			}
		})
	}
}

// trailPlay is an attack on XB whose trail leads through XA to XC. Its notes are the last word of
// each end.
type trailPlay struct {
	*play
	victim, further word
	lives           bool
}

// playTrail has XB ask XA to stop the traffic and to preserve the logs. XA passes both on to XC.
// disposition is that of XA's reply, which says where the trail leads.
func playTrail(t *testing.T, disposition string, then func(*trailPlay)) {
	begin := func(p *play) {
		q := p.desks["XB"].send(hotline.KindInquiry, nil,
			p.firstAnswers("to=XA", "request=stop", "request=preserve-logs", "question=Stop it.")...)
		p.begun(q, &attackNotes{victim: "XB", other: "XA"})
		p.desks["XA"].send(hotline.KindReply, q, "outcome=stop=leads-on", "outcome=preserve-logs=leads-on", "leads-to=XC",
			"disposition="+disposition)
	}
	scene{parties: 3, begin: begin, acts: []string{"XA onward"}}.play(t, func(p *play) {
		then(&trailPlay{play: p, victim: word{"XB", "asks"}})
	})
}

var wordOfButton = map[string]string{"continues": "continues", "say-continues": "continues", "ended": "ended",
	"stopped": "stopped", "proposed-reply": "stopped"}

// act has one end press a button, and XA then press "Pass it on" for as long as its row offers
// that.
func (p *trailPlay) act(act string) {
	d := parseAct(act)
	for d.by == "XC" && d.button == "reply" && p.owesEarlierReply() {
		p.doInRow(act, "?")
	}
	p.doInRow(act, map[string]string{"XB": "XB", "XC": "?"}[d.by])
	said := word{d.by, wordOfButton[d.button]}
	switch {
	case d.button == "say-lives":
		p.lives = true
	case d.button == "reply":
		said.says = wordOfOutcome[d.choice]
	case d.button == "add":
		said.says = cmp.Or(d.choice, "source")
	}
	if d.by == "XC" {
		p.further = said
	} else if said.says != "" {
		p.victim = said
	}
	p.lives = p.lives && said.says != "ended"

	middle := p.rowAt("XA", "XB")
	first := row{lines: middle.lines[:min(1, len(middle.lines))]}
	if said.says != "" && !first.tells(said) || middle.turn != "XA" {
		p.Fatalf("laws 1 and 3: after %s, the state in the middle reads %q", act, middle.text())
	}
	for presses := 0; ; presses++ {
		names, controls := buttonsIn(middle.element)
		if !strings.HasPrefix(cmp.Or(names...), "pass") {
			break
		}
		if presses == 3 {
			p.Fatalf("law 3: after %s, there is no end to passing on: %s", act, middle.text())
		}
		p.doWith("XA "+names[0], controls[names[0]])
		middle = p.rowAt("XA", "XB")
	}
	p.checkEnds(act, said, middle)
}

// owesEarlierReply reports whether XC was asked again before it had replied. It then owes two
// replies: "Reply" leads to the one that is due first, and "We stopped it" to the newest.
func (p *trailPlay) owesEarlierReply() bool {
	_, controls := buttonsIn(p.rowAt("XC", "?").element)
	first, newest := controls["reply"], controls["proposed-reply"]
	return first.Node != nil && newest.Node != nil && !strings.HasPrefix(newest.attr("href"), first.attr("href"))
}

// newestMessageIn returns the text of the last message in the conversation of a case.
func newestMessageIn(page element) (text string) {
	for _, m := range page.all("li", "id=m-") {
		if m.attr("class") != "event" {
			text = m.text()
		}
	}
	return text
}

// checkEnds checks that each end knows what the other has said last.
func (p *trailPlay) checkEnds(act string, said word, middle row) {
	victim, further := p.rowAt("XB", "XB"), p.rowAt("XC", "?")
	if said.says == "ended" {
		if victim.Node != nil || middle.Node != nil || further.Node != nil {
			p.Errorf("law 5: after the end, the rows are %q, %q and %q", victim.text(), middle.text(), further.text())
		}
		return
	}
	if victim.Node == nil || middle.Node == nil || further.Node == nil {
		p.Fatalf("law 4: after %s, the rows are %q, %q and %q", act, victim.text(), middle.text(), further.text())
	}
	if victim.turn != "XB" && middle.turn != "XA" && further.turn != "XC" {
		p.Errorf("law 2: after %s, all wait: for %s, %s and %s", act, victim.turn, middle.turn, further.turn)
	}
	if risk := prose.English("console.attack-risk"); strings.Contains(further.text(), risk) != p.lives {
		p.Errorf("law 5: life is at risk: %v, and XC reads %q", p.lives, further.text())
	}
	switch {
	case said.by == "XB" && said.says != "" && !further.tells(word{"XA", said.says}):
		p.Errorf("law 5: after %s, XC reads %v", act, further.lines)
	case said.by == "XB":
	case said.says == "declined": // in a reply or in a message, with the state and its ground
		told := victim.text() + newestMessageIn(p.desks["XB"].open(p.cases["XB"], nil))
		p.wantAll("law 5: "+told, told, []string{"legal assistance"})
		if !strings.Contains(told, "a refusal from XC") && !strings.Contains(told, prose.English("write.passes-back", "party", "XC")) {
			p.Errorf("law 5: XB is not told who has declined: %s", told)
		}
	case said.says == "not-found": // in a reply or in a message, and never as the finding of XA
		told := newestMessageIn(p.desks["XB"].open(p.cases["XB"], nil))
		if !victim.tells(word{"XA", "passes-not-found"}) && !strings.Contains(told, prose.English("result.not-found")) {
			p.Errorf("law 5: after %s, XB reads %v and %q", act, victim.lines, told)
		}
	case !victim.tells(word{"XA", said.says}):
		p.Errorf("law 5: after %s, XB reads %v", act, victim.lines)
	}
}

// Promise: along a trail, the buttons alone tell each end what the other has said last.
func TestTrailKeepsTheLaws(t *testing.T) {
	long.Test(t, "plays several cases among three states")
	t.Parallel()
	t.Run("an interim refusal", func(t *testing.T) {
		t.Parallel()
		playTrail(t, "interim", func(p *trailPlay) {
			p.logsOpen = true
			p.act("XC reply=refused")
			p.act("XB continues")
			p.act("XC proposed-reply")
		})
	})
	t.Run("asked again before the first reply", func(t *testing.T) {
		t.Parallel()
		playTrail(t, "final", func(p *trailPlay) {
			p.act("XB continues")
			p.act("XC reply=refused")
		})
	})
	t.Run("life at risk, and a legal request", func(t *testing.T) {
		t.Parallel()
		playTrail(t, "interim", func(p *trailPlay) {
			p.act("XB say-lives")
			p.act("XC reply=refused")
			p.desks["XB"].shows("/print/hotline", prose.English("report.decide-legal", "to", "XC"))
			for range 3 { // which fills more than a sheet
				p.act("XB continues")
				p.act("XC reply=refused")
			}
			p.desks["XA"].shows("/print/hotline/"+p.id.Key(), `!id="left-out"`, prose.English("console.attack-risk"))
		})
	})
	for _, disposition := range []string{"interim", "final"} {
		t.Run("three rounds after our "+disposition+" reply", func(t *testing.T) {
			t.Parallel()
			w := newWalker(1)
			for range walks(3) {
				playTrail(t, disposition, func(p *trailPlay) {
					var done []string
					for len(done) < 6 && !p.Failed() {
						acts := p.available("XC", "reply=refused", "reply=not-found", "proposed-reply", "stopped", "add")
						if len(done)%2 == 1 {
							acts = p.available("XB", "continues", "say-continues", "add=continues", "ended")
						}
						if p.victim.says == "ended" {
							acts = []string{"XB continues", "XC add"}
							p.victim.says = ""
						}
						done = append(done, w.choose(fmt.Sprint(p.victim, p.further), acts))
						p.Log(done[len(done)-1])
						p.act(done[len(done)-1])
					}
				})
			}
		})
	}
}

// Promise: the state in the middle is not made to say what only the further state has said, and its
// next shift learns what it owes to either neighbour.
func TestTrailKeepsItsStatesApart(t *testing.T) {
	long.Test(t, "plays several cases among three states")
	t.Parallel()
	t.Run("not our network", func(t *testing.T) {
		t.Parallel()
		playTrail(t, "interim", func(p *trailPlay) {
			p.doInRow("XC reply=not-our-network", "?")
			p.doInRow("XA pass-reply", "XB")
			p.desks["XB"].refreshed().shows(p.cases["XB"], prose.English("write.disowned-further"), "!id=\"ask-other\"")
		})
	})
	t.Run("not found", func(t *testing.T) {
		t.Parallel()
		playTrail(t, "interim", func(p *trailPlay) {
			p.act("XC reply=not-found")
			p.desks["XB"].refreshed().shows("/print/hotline", prose.English("report.answer-not-found-further", "to", "XA"))
		})
	})
	t.Run("a refusal in the second round", func(t *testing.T) {
		t.Parallel()
		playTrail(t, "interim", func(p *trailPlay) {
			p.act("XC proposed-reply")
			p.act("XB continues")
			p.act("XC reply=refused")
			p.desks["XB"].shows("/print/hotline", prose.English("report.answer-refused-by", "to", "XA", "further", "XC"),
				"!"+prose.English("report.answer-refused", "to", "XA"))
		})
	})
	t.Run("done, but it goes on before we pass that back", func(t *testing.T) {
		t.Parallel()
		playTrail(t, "interim", func(p *trailPlay) {
			p.doInRow("XC proposed-reply", "?")
			p.act("XB continues")
			if victim, middle := p.rowAt("XB", "XB"), p.rowAt("XA", "XB"); victim.tells(word{"XA", "stopped"}) || middle.turn != "XC" {
				p.Errorf("XB reads %q, and XA %q", victim.text(), middle.text())
			}
			p.act("XC reply=refused") // it has been asked again
		})
	})
	t.Run("not our network, and it goes on before we pass that back", func(t *testing.T) {
		t.Parallel()
		playTrail(t, "interim", func(p *trailPlay) {
			p.doInRow("XC reply=not-our-network", "?")
			p.act("XB continues")
			p.desks["XB"].refreshed().shows(p.cases["XB"], prose.English("write.disowned-further"))
		})
	})
	t.Run("an acknowledgement for the further state", func(t *testing.T) {
		t.Parallel()
		playTrail(t, "interim", func(p *trailPlay) {
			p.desks["XC"].send(hotline.KindReply, p.newest("XC", hotline.KindInquiry).Statement, "disposition=interim", "text=Soon.")
			time.Sleep(time.Second)
			shift := p.desks["XA"].liaison.refreshed().open("/shift", nil)
			for _, text := range []string{shift.first("id=open-").text(), shift.first("textarea").text()} {
				if !regexp.MustCompile(playTitle + `: Acknowledge\W+XC`).MatchString(text) {
					p.Errorf("the next shift reads %q", text)
				}
			}
		})
	})
}

// Promise: if the further state takes its answer back, the state in the middle sees that, and is
// told to take back what it has passed on. That holds for a draft that waited meanwhile too.
func TestRetractionTravelsAlongATrail(t *testing.T) {
	long.Test(t, "plays several cases among three states")
	t.Parallel()
	retract := func(p *trailPlay, kind hotline.Kind) {
		time.Sleep(time.Second)
		p.desks["XC"].send(hotline.KindRetract, p.newest("XC", kind).Statement, "reason=mistaken", "text=Wrong host.")
		p.acknowledge()
	}
	check := func(p *trailPlay) {
		middle := p.rowAt("XA", "XB")
		if !middle.notes("XA", word{"XC", "stop-retracted"}) {
			p.Errorf("the cell of XC hides its retraction: %s", middle.text())
		}
		if middle.turn != "XA" || middle.first("href=/write/hotline/retract").Node == nil {
			p.Errorf("no button to retract: %s", middle.text())
		}
	}
	t.Run("a message", func(t *testing.T) {
		t.Parallel()
		playTrail(t, "final", func(p *trailPlay) {
			p.act("XC reply=refused")
			p.act("XC stopped")
			retract(p, hotline.KindText)
			check(p)
		})
	})
	t.Run("a reply, while our draft waits", func(t *testing.T) {
		t.Parallel()
		playTrail(t, "interim", func(p *trailPlay) {
			p.doInRow("XC proposed-reply", "?")
			draft := p.desks["XA"].send(hotline.KindReply, p.newest("XB", hotline.KindInquiry).Statement,
				"outcome=stop=done", "disposition=interim", "releaser=XA-R1")
			retract(p, hotline.KindReply)
			releaser := openIdleConsole(p.T, p.network, 0, "R1")
			page := releaser.open("/release/hotline/"+draft.ID.String(), nil)
			p.wantAll("the release", page.text(), []string{prose.English("write.check-news-retracted", "party", "XC")})
			releaser.press(page.signButton(), nil)
			p.acknowledge()
			check(p)
		})
	})
}

// Promise: a request that is corrected after the further state has answered goes on again. Its old
// answer is not passed back for it, and what we have done ourselves stays done.
func TestCorrectionTravelsAlongATrail(t *testing.T) {
	long.Test(t, "plays a case among three states")
	t.Parallel()
	begin := func(p *play) {
		q := p.desks["XB"].send(hotline.KindInquiry, nil, p.firstAnswers("to=XA", "request=stop", "request=inform-owner",
			"question=Stop it.", "observation="+rowFrom(secondHost))...)
		p.begun(q, &attackNotes{victim: "XB", other: "XA"})
		p.desks["XA"].send(hotline.KindReply, q, "outcome=stop=leads-on", "outcome=inform-owner=done", "leads-to=XC",
			"disposition=interim")
	}
	scene{parties: 3, begin: begin, acts: []string{"XA onward"}}.play(t, func(p *play) {
		decline := func() {
			p.desks["XC"].send(hotline.KindReply, p.newest("XC", hotline.KindInquiry).Statement, "outcome=stop=refused",
				"outcome=inform-owner=not-found", "ground=needs-legal-request")
			p.acknowledge()
		}
		offered := func() map[string]element {
			_, controls := buttonsIn(p.rowAt("XA", "XB").element)
			return controls
		}
		forwarded := p.newest("XC", hotline.KindInquiry).Statement
		decline()
		p.doWith("XA pass-reply", offered()["pass-reply"])
		p.desks["XB"].send(hotline.KindSupplement, p.newest("XB", hotline.KindInquiry).Statement, "wrong="+secondHost)
		p.acknowledge()
		if offered()["pass-reply"].Node != nil {
			p.Error("the old refusal is offered for the corrected request")
		}

		p.desks["XA"].send(hotline.KindRetract, forwarded, "reason=mistaken", "text=One address was wrong.")
		p.acknowledge()
		onward := offered()["onward"]
		if onward.Node == nil {
			p.Fatalf("nothing offers to pass the rest on again: %s", p.rowAt("XA", "XB").text())
		}
		p.cases["XC"] = ""
		p.doWith("XA onward", onward)
		if listed := casefile.Listed(p.newest("XC", hotline.KindInquiry).Body); len(listed) == 0 || slices.Contains(listed, secondHost) {
			p.Errorf("XC is now asked about %q", listed)
		}
		decline()
		p.doWith("XA pass-reply", offered()["pass-reply"])
		informed := hotline.Outcome{Request: hotline.RequestInformOwner, Result: hotline.ResultDone}
		if got := p.newest("XB", hotline.KindReply).Header.Outcomes; !slices.Contains(got, informed) {
			p.Errorf("XB is told %v", got)
		}
	})
}

// Promise: both desks say that a corrected request awaits a new reply, and the state that owes it
// finds it under "Our turn", even though the victim has yet to answer the old refusal.
func TestCorrectedRequestAwaitsANewReply(t *testing.T) {
	long.Test(t, "plays a case")
	t.Parallel()
	scene{"", 2, (*play).ask, []string{"XA reply=refused"}}.play(t, func(p *play) {
		p.desks["XB"].send(hotline.KindSupplement, p.newest("XB", hotline.KindInquiry).Statement, "wrong="+p.lastHost(),
			"observation="+p.freshRow())
		p.acknowledge()
		for _, state := range p.states {
			if r := p.rowAt(state, "XB"); !r.notes(state, word{"XB", "request-corrected"}) {
				p.Errorf("%s is not told of the correction: %s", state, r.text())
			}
		}
		if row := p.desks["XA"].queueRow("our-turn"); row.first("href=/reply").Node == nil {
			p.Errorf("XA has no button to reply: %s", row.text())
		}
	})
}

// Promise: a state that owes the reply to a corrected request is not told to wait, also if the
// correction names no new source, and so leaves the victim its turn.
func TestStateThatOwesANewReplyDoesNotWait(t *testing.T) {
	long.Test(t, "plays a case")
	t.Parallel()
	begin := func(p *play) {
		q := p.desks["XB"].send(hotline.KindInquiry, nil, p.firstAnswers("to=XA", "request=stop", "question=Stop it.",
			"observation="+rowFrom(secondHost))...)
		p.begun(q, &attackNotes{victim: "XB", other: "XA"})
	}
	scene{"", 2, begin, []string{"XA reply=refused"}}.play(t, func(p *play) {
		p.desks["XB"].send(hotline.KindSupplement, p.newest("XB", hotline.KindInquiry).Statement, "wrong="+secondHost)
		p.acknowledge()
		row := p.desks["XA"].queueRow("our-turn")
		if row.first("href=/reply").Node == nil || strings.Contains(row.text(), prose.English("console.move-theirs", "parties", "XB")) {
			p.Errorf("XA is not asked for its reply: %s", row.text())
		}
	})
}

// Promise: the releaser of a request to stop learns that the attack has ended meanwhile.
func TestReleaserLearnsOfTheEnd(t *testing.T) {
	after(t, (*play).ask, []string{"XA reply=done"}, func(p *play) {
		draft := p.desks["XB"].send(hotline.KindInquiry, nil, "to=XA", "case="+p.id.ID.String(), "request=stop",
			"question=Stop it.", "releaser=XB-R1")
		time.Sleep(time.Second)
		p.do("XB ended")
		page := openIdleConsole(p.T, p.network, 1, "R1").open("/release/hotline/"+draft.ID.String(), nil)
		if page.first("data-code=victim-news").Node == nil {
			p.Errorf("no caution: %s", page.text())
		}
	})
}
