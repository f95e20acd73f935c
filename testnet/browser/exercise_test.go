package browser_test

import (
	"encoding/json"
	"fmt"
	"os/exec"
	"path"
	"regexp"
	"strings"
	"testing"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/testnet/network"
)

// TestExercise plays two exercises between XA and XB at their desks.
func TestExercise(t *testing.T) {
	withReplies := terms()
	withReplies.Reply = withReplies.Acknowledge
	b := newBedOf(t, network.Options{Parties: 2, Nodes: 1, Territory: network.SampleTerritory, Suite: hotline.Suite3,
		Terms: withReplies})
	a := &attempt{T: t, bed: b}
	x := &exercisers{bed: b, lead: a.desk("XA-O1"), partner: a.desk("XB-O1"), liaison: a.desk("XB-L1")}
	x.playWithRealFlash()
	for _, u := range a.users {
		u.sound()
	}
	x.playFromFile() // A browser logs its refusals as faults.
}

// exercisers holds the desks of an exercise that XA leads.
type exercisers struct {
	*bed
	lead, partner, liaison *user
	page                   string // the path of the newest exercise
}

// span is the time within which the test has seen an act happen.
type span struct{ from, to time.Time }

func during(act func()) (s span) {
	s.from = time.Now()
	act()
	s.to = time.Now()
	return s
}

const (
	injectOnNow = `#now .inject`
	sameTraffic = "192.0.2.17:51877 -> 192.0.2.80:502"
)

// Promise: officers play a built-in scenario, and a real FLASH about the same addresses comes first
// at their desks. Nothing of the exercise is blocked by an export, cautions a real statement, or
// counts as real. Once it is ended, it is at most one line in the handover.
func (x *exercisers) playWithRealFlash() {
	lead, partner, liaison := x.lead, x.partner, x.liaison
	lead.open("/shift")
	lead.activate(`main a[href="/exercise/hotline"]`)
	lead.see(`[name=scenario][value=we-warn]:checked`)
	lead.accessible("the exercises")
	lead.picture("exercises")
	x.announce()
	lead.gone(".inject") // XB has not consented
	partner.see(`#now .card.exercise a[href$="/join"]`)
	partner.picture("exercise-invited")
	begun := during(x.consent)
	partner.activate(`#now .card.exercise a[href$="/join"]`)
	partner.signShown()

	lead.open("/")
	lead.see(injectOnNow + `:has-text("XA-O1"):has-text("192.0.2.17:51877")`)
	lead.gone(".alarm")
	lead.accessible("an inject")
	lead.picture("exercise-inject")
	lead.activate(injectOnNow + ` [name=form]`)
	for n := range network.DemoQuestions() {
		lead.activate(fmt.Sprintf("#answer-%d-yes", n))
	}
	lead.see(`#outlook:has(#sign):has-text("EXERCISE"):has-text("192.0.2.80:502"):has-text("[drill ")`)
	lead.picture("exercise-warn")
	warned := during(func() {
		lead.activate("#sign")
		lead.see(`#view[data-path^="/case/"]`)
		x.hotline("XA-R1", "release", path.Base(eval[string](lead.page, "location.pathname")), "--yes")
		liaison.see(`.alarm .status.exercise`)
	})
	practised := liaison.firstAlarm()
	partner.see(injectOnNow)

	real := x.sendRealFlash(practised)
	liaison.see(`#now .alarm >> nth=0 >> .status.actual`)
	if first := liaison.firstAlarm(); first != real {
		x.Errorf("the first alarm is %s, and not the real one", first)
	}
	partner.see(`#now:has-text("A real attack on water works") .inject`)
	if text := eval[string](partner.page, `document.getElementById('now').textContent`); strings.Index(text, "Our water works see") <
		strings.Index(text, "A real attack on water works") {
		x.Error("the inject stands above the real attack")
	}
	partner.picture("exercise-real-first")
	x.checkExports(practised, real)
	liaison.acknowledge()
	liaison.open("/")
	acknowledged := during(liaison.acknowledge)

	partner.open("/write/hotline/inquiry?about=" + practised)
	partner.fill("#f-question", "Since when do your hosts write?")
	partner.activate("#act")
	var question string
	asked := during(func() {
		partner.signShown()
		question = path.Base(eval[string](partner.page, "location.pathname"))
		x.holds(x.Party("XA"), question)
	})
	lead.open("/")
	lead.see(injectOnNow + `:has-text("disconnected them")`)
	lead.see(`#our-turn:has-text("A real attack") ~ .alarm .status.exercise`) // the real one stands above
	x.picturesInArabic()
	lead.open("/write/hotline/reply?about=" + question)
	lead.fill("#f-text", "Since this morning.")
	lead.activate(`[name=disposition][value=final]`)
	lead.activate("#act")
	replied := during(lead.signShown)

	// The final report is the operator's, and the question waits for a liaison.
	lead.open(x.page)
	lead.see(`#owed [data-signer=me]:has-text("final")`)
	lead.accessible("an exercise")
	lead.picture("exercise")
	x.end(lead)
	lead.see(`#owed [data-signer=colleague]`)
	lead.checkHandover(1)
	liaison.open(x.page)
	liaison.see(`#state:has-text("has ended it")`)
	liaison.activate(`a[href$="/end"]`)
	liaison.see(`main blockquote:has-text("nothing more is done")`) // read before it is acknowledged
	liaison.signShown()
	liaison.see("#owes-nothing")
	liaison.checkHandover(0)
	x.checkFigures(begun, warned, acknowledged, asked, replied)
}

func (x *exercisers) picturesInArabic() {
	if *screens == "" {
		return
	}
	x.lead.speak(codebook.Arabic)
	x.lead.picture("exercise-inject-ar")
	x.lead.open(x.page)
	x.lead.picture("exercise-ar")
	x.lead.open("/exercise/hotline")
	x.lead.picture("exercises-ar")
	x.lead.speak(codebook.English)
}

// announce signs the announcement that the lead's form holds.
func (x *exercisers) announce() {
	x.lead.activate("#announce #act")
	x.lead.signShown()
	x.lead.see("#state")
	x.page = eval[string](x.lead.page, "location.pathname")
	x.holds(x.Party("XB"), path.Base(x.page))
}

func (x *exercisers) consent() { x.acknowledged("XB", path.Base(x.page)) }

// end ends the exercise on whose page an operator is.
func (x *exercisers) end(u *user) {
	u.activate(`a[href$="/end"]`)
	u.picture("exercise-end")
	u.signShown()
	u.see("#owed")
	u.gone(`#owed [data-signer=me]`)
}

// firstAlarm returns the id of the statement on the first card of Now.
func (u *user) firstAlarm() string {
	link, err := u.Attribute(`.alarm #act[href^="/acknowledge/"]`, "href")
	u.must(err)
	return ids.FindString(link)
}

// sendRealFlash has XA warn of the traffic that the scenario has too, and returns the alert's id.
func (x *exercisers) sendRealFlash(practised string) string {
	x.lead.open("/report")
	x.lead.fill("#f-observation", time.Now().UTC().Format(time.RFC3339)+" TCP "+sameTraffic)
	x.lead.see("#who-attacks")
	if n := eval[int](x.lead.page, `document.querySelectorAll('#way :is(.cautions, #same, #over)').length`); n > 0 {
		x.Error("the door takes real traffic for the exercise's")
	}

	id := x.hotline("XA-O1", "detect", "--text", "Seen.", "--precedence", "FLASH", "--observation", sameTraffic)
	said := x.output("XA-O1", "assess", id, "--verdict", "notifiable", "--notify", "XB", "--nature", "attack",
		"--category", "other", "--relation", "origin", "--state", "ongoing", "--title", "A real attack on water works",
		"--answer", strings.Repeat(",yes", len(network.DemoQuestions()))[1:], "--target", "192.0.2.80")
	drafted := x.output("XA-O1", "send", "alert", id, "--text", "Block the source.", "--releaser", "XA-R1")
	alert := ids.FindString(drafted)
	said += drafted + x.output("XA-R1", "release", alert, "--yes")
	for _, word := range []string{practised[:12], path.Base(x.page)[:12], "EXERCISE", `"announced"`, `"repeated"`} {
		if strings.Contains(said, word) {
			x.Errorf("the real warning is cautioned with %s: %s", word, said)
		}
	}
	return alert
}

// checkExports compares each format with that of the real warning, which shows that it can block.
func (x *exercisers) checkExports(practised, real string) {
	for format, blocks := range map[string]string{"stix": `"type": "indicator"`, "misp": `"to_ids": true`,
		"csv": `(?m)(^|,)192\.0\.2\.17,.*,192\.0\.2\.17(,|\r?$)`} {
		for _, id := range []string{practised, real} {
			out, err := exec.Command(x.program, "--home", x.officer("XB-L1").Home, "show", id, "--format", format).Output()
			if err != nil || regexp.MustCompile(blocks).Match(out) != (id == real) {
				x.Errorf("%s, real %t: %v\n%s", format, id == real, err, out)
			}
		}
	}
}

// checkHandover expects the real attack in the handover, and so many lines about exercises. An
// officer without a successor has only the list, and no proposed text.
func (u *user) checkHandover(lines int) {
	u.t.Helper()
	u.open("/")
	u.gone(`#now .card.exercise`)
	u.open("/shift")
	text := eval[string](u.page, `document.getElementById('text-hotline')?.value ?? document.getElementById('open-hotline').innerText`)
	if len(regexp.MustCompile(`(?im)^.*exercise.*$`).FindAllString(text, -1)) != lines || !strings.Contains(text, "A real attack") {
		u.t.Errorf("want %d lines about exercises in the handover:\n%s", lines, text)
	}
	u.picture(fmt.Sprint("exercise-shift-", lines))
}

const victimAsksFirst = `name = "victim-first"
lead = "XA"
with = ["XB"]
lasts = "1h"
scenario = 'XB asks. ` + hostile + `'
[[step]]
id = "seen"
at = "0s"
party = "XB"
do = "inject"
text = 'Ask XA. ` + hostile + `'
log = """
{time} TCP 192.0.2.77:50022 -> 192.0.2.10:22
</pre><img src=x>
"""
[[step]]
id = "request"
at = "0s"
party = "XB"
do = "inquiry"
of = "seen"
[[expect]]
of = "request"
from = "XA"
is = "replied"
within = "30m"
`

// Promise: a bad file is refused with its line. An inject's text stays text, and its form replaces
// no real one. Stop hides the injects, and End closes a request and an unassessed detection.
func (x *exercisers) playFromFile() {
	lead, partner := x.lead, x.partner
	lead.open("/exercise/hotline")
	lead.loadScenario(strings.Replace(victimAsksFirst, `of = "seen"`, `of = "unseen"`, 1))
	lead.see(`.trouble:has-text("line 21")`)
	lead.loadScenario(victimAsksFirst)
	lead.see(`#announce:has-text("victim-first")`)
	x.announce()
	x.consent()
	partner.open(x.page)
	partner.loadScenario(victimAsksFirst)
	partner.activate(`a[href$="/join"]`)
	partner.signShown()
	partner.see(injectOnNow + `:has(blockquote:has-text("onerror")) pre:has-text("</pre><img")`)
	if eval[bool](partner.page, `!!document.querySelector('main img')`) {
		x.Error("an inject's text has become markup")
	}

	const form = "/write/hotline/inquiry"
	post := func(body string) {
		partner.must(partner.Eval(fmt.Sprintf(`fetch(%q, {method: 'POST', body: new URLSearchParams(%q)}).then(() => 0)`, form, body), nil))
	}
	post("do=keep&question=A+real+question")
	partner.activate(injectOnNow + ` [name=form]`)
	partner.see("main.view-error")
	partner.open(form)
	partner.see(`#f-question:has-text("A real question")`)
	partner.open("/")
	post("do=clear")
	partner.activate(injectOnNow + ` [name=form]`)
	partner.see(`[name=request][value=stop]:checked`)
	partner.activate("#act")
	partner.see(`.reading:has(.status.exercise):has-text("[drill "):has-text("192.0.2.77")`)
	partner.signShown()
	x.holds(x.Party("XA"), path.Base(eval[string](partner.page, "location.pathname")))

	x.hotline("XA-O1", "detect", "--status", "EXERCISE", "--text", "Seen.")
	partner.open(x.page)
	partner.activate(`a[href$="/stop"]`)
	partner.signShown()
	lead.open("/")
	lead.see(`#now .card.exercise:has-text("has stopped it")`)
	lead.open(x.page)
	lead.see(`#owed [data-signer=me] >> nth=1`) // deadlines run on
	x.end(lead)
}

// loadScenario picks a file with a text, and loads it.
func (u *user) loadScenario(text string) {
	u.see("#f-file")
	u.must(u.Eval(fmt.Sprintf(`{ const picked = new DataTransfer(); picked.items.add(new File([%q], 'scenario.toml'));
		document.getElementById('f-file').files = picked.files; 0 }`, text), nil))
	u.activate("#scenario-file button")
}

// checkFigures compares XA's figures with the times at which the test has seen each act.
func (x *exercisers) checkFigures(begun, warned, acknowledged, asked, replied span) {
	var figures struct {
		Times    map[string]struct{ Count int }
		Exercise struct {
			Expectations []struct {
				Step, Is, Outcome, By string
				Took                  int64 `json:"took_ms"`
			}
		}
	}
	read := func(args ...string) {
		figures.Times = nil
		if err := json.Unmarshal([]byte(x.output("XA-O1", append([]string{"figures"}, args...)...)), &figures); err != nil {
			x.Fatal(err)
		}
	}
	read("--exercise", path.Base(x.page))
	notes := []struct {
		want         string
		since, until span
	}{
		{"warning tendered met XA-O1", begun, warned},
		{"warning acknowledged met XB-L1", warned, acknowledged},
		{want: "question tendered unseen XB-O1"},
		{want: "question acknowledged not-due "},
		{"question replied met XA-O1", asked, replied},
	}
	if len(figures.Exercise.Expectations) != len(notes) {
		x.Fatalf("%+v", figures)
	}
	for n, got := range figures.Exercise.Expectations {
		note := notes[n]
		least, most := note.until.from.Sub(note.since.to).Milliseconds(), note.until.to.Sub(note.since.from).Milliseconds()
		if strings.Join([]string{got.Step, got.Is, got.Outcome, got.By}, " ") != note.want || got.Took < least-1 || got.Took > most+1 {
			x.Errorf("%+v, want %s after %d to %d ms", got, note.want, least, most)
		}
	}

	read("--from", begun.from.UTC().AddDate(0, 0, -1).Format(time.DateOnly))
	if figures.Times["warning"].Count != 1 || figures.Times["our_answer"].Count != 0 {
		x.Errorf("the real figures are not those of one warning: %+v", figures.Times)
	}
}
