package console

import (
	"cmp"
	"flag"
	"fmt"
	"maps"
	"net/url"
	"path"
	"slices"
	"strings"
	"testing"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/ops/officer/prose"
	"example.org/hotline/testnet/far"
	"example.org/hotline/testnet/long"
)

// Promise: whichever button an officer presses in a case, with the answers that its form proposes,
// the laws of package casefile hold at each desk, and the audit and the exports agree with it. The
// buttons come from the pages, so a new one fails this test until it has a row in meanings.
func TestOfferedActsKeepTheLaws(t *testing.T) {
	long.Test(t, "plays a case for each button")
	t.Parallel()
	for _, s := range scenes {
		t.Run(s.name, func(t *testing.T) {
			t.Parallel()
			// The acts of a state that change nothing share one case. Each other act gets its own.
			plays := map[string][]string{}
			s.play(t, func(p *play) {
				for _, act := range p.offeredActs() {
					if !*allOffers && s.name != "warned" && slices.Contains(plainActs, parseAct(act).button) {
						continue
					}
					name := act
					if p.meaningOf(act).note == nil || strings.HasPrefix(act, "XA say-") { // XA is no victim
						name = parseAct(act).by + " others"
					}
					plays[name] = append(plays[name], act)
				}
			})
			for _, name := range slices.Sorted(maps.Keys(plays)) {
				t.Run(name, func(t *testing.T) {
					s.play(t, func(p *play) {
						p.doAll(plays[name]...)
						p.checkLaws()
						p.checkOutputs()
					})
				})
			}
		})
	}
}

var allOffers = flag.Bool("offers.all", false, "try plainActs in every scene")

// plainActs mean the same as another button, or have nothing to do with the state of an attack. To
// save time, only one scene tries them unless -offers.all is given.
var plainActs = []string{"say-continues", "say-stopped", "message", "progress", "evidence", "detection", "assistance-request",
	"inquiry", "proposed-reply", "say-we-stopped"}

// A scene is a way to one state of an attack. An act reads "STATE BUTTON" or "STATE BUTTON=CHOICE".
type scene struct {
	name    string
	parties int
	begin   func(*play)
	acts    []string
}

// scenes has each kind of turn, and then the cases with more than one pair.
var scenes = []scene{
	{"ended", 2, (*play).warn, []string{"XB stop", "XA reply=done", "XB ended"}},
	{"reported", 3, (*play).report, nil},
	{"declined", 2, (*play).ask, []string{"XA reply=refused"}},
	{"awaited", 2, (*play).ask, nil},
	{"disputed", 2, (*play).ask, []string{"XA reply=done", "XB say-continues"}},
	{"answered", 2, (*play).ask, []string{"XA reply=done"}},
	{"warned", 2, (*play).warn, nil},
	{"two requests", 2, (*play).ask, []string{"XB inquiry"}},
	{"trail", 3, (*play).ask, []string{"XB add=continues", "XA reply=leads-on", "XA onward", "XC reply=done", "XB continues"}},
	{"two victims", 3, (*play).warn, []string{"XB ended"}},
}

// play is one FLASH exercise from XA's networks, with the players' own notes of what is true. The
// notes share no code with package casefile.
type play struct {
	*testing.T
	network *far.Network
	states  []string
	desks   map[string]*watch
	cases   map[string]string // the page on which each state works
	id      hotline.CaseID    // of the first case
	notes   []*attackNotes
	hosts   int // how many addresses were made up
	// logsOpen makes a reply say that we are still working on the logs, so that it is an interim
	// one.
	logsOpen bool
}

const playTitle = "Water works"

func (s scene) play(t *testing.T, then func(*play)) {
	far.TestOf(t, s.parties, 1, func(t *testing.T, w *far.Network) {
		p := &play{T: t, network: w, states: []string{"XA", "XB", "XC"}[:s.parties], desks: map[string]*watch{},
			cases: map[string]string{}}
		for n, state := range p.states {
			p.desks[state] = &watch{openIdleConsole(t, w, n, "O1"), openIdleConsole(t, w, n, "L1")}
		}
		s.begin(p)
		p.acknowledge()
		p.doAll(s.acts...)
		then(p)
	})
}

func (p *play) lastHost() string { return fmt.Sprint("198.51.100.", 100+p.hosts) }

// freshRow returns traffic that a new host sends now.
func (p *play) freshRow() string {
	p.hosts++
	return time.Now().UTC().Format(time.RFC3339) + " " + rowFrom(p.lastHost())
}

func (p *play) firstAnswers(more ...string) []string {
	return append(more, "precedence=FLASH", "title="+playTitle, "observation="+p.freshRow())
}

func (p *play) begun(st *hotline.Statement, a *attackNotes) {
	p.id, a.opener = *st.InCase(), string(st.Header.From)
	a.sources = []string{p.lastHost()}
	p.cases[a.victim], p.cases[a.other] = casePathOf(st), casePathOf(st)
	p.notes = append(p.notes, a)
}

func (p *play) ask() {
	q := p.desks["XB"].send(hotline.KindInquiry, nil, p.firstAnswers("to=XA", "request=stop", "question=Stop it.")...)
	p.begun(q, &attackNotes{victim: "XB", other: "XA"})
	p.notes[0].ask(deed{by: "XB"})
}

func (p *play) warn() {
	for _, alert := range p.desks["XA"].warn(p.states[1:], p.firstAnswers("indicator=worm.example")...) {
		p.begun(alert, &attackNotes{victim: string(alert.Header.To[0]), other: "XA", mark: "ongoing"})
		p.notes[len(p.notes)-1].say("XA", "warns")
		p.notes[len(p.notes)-1].sources = []string{"worm.example"} // only one victim gets the row
	}
}

func (p *play) report() {
	st := p.desks["XC"].send(hotline.KindThirdPartyReport, nil, p.firstAnswers("to=XB", "concerned=XA", "state=ongoing", "text=Seen.")...)
	p.begun(st, &attackNotes{victim: "XB", other: "XC", mark: "ongoing", hearsay: true})
	p.notes[0].say("XC", "reports")
}

// buttons returns the controls of a state's case that lead to a signature, with their names.
func (p *play) buttons(state string) (names []string, controls map[string]element) {
	return buttonsIn(p.desks[state].open(p.cases[state], nil))
}

func buttonsIn(part element) (names []string, controls map[string]element) {
	controls = map[string]element{}
	for _, e := range part.all() {
		if name := nameOfButton(e); name != "" && controls[name].Node == nil {
			names = append(names, name)
			controls[name] = e
		}
	}
	return names, controls
}

func nameOfButton(e element) string {
	link, _ := url.Parse(e.attr("href"))
	query := link.Query()
	switch {
	case e.has("data-phrase"):
		for _, name := range []string{"continues", "stopped", "lives", "we-stopped"} {
			if e.attr("data-phrase") == prose.English("phrase."+codebook.Key(name)) {
				return "say-" + name
			}
		}
		return "message"
	case e.Data != "button" && e.Data != "a", e.attr("type") == "button", e.attr("id") == "send",
		query.Get("write") == "text", e.has("form"): // the last is a button of the internal notes
		return ""
	case strings.HasPrefix(e.attr("id"), "ask-"):
		return e.attr("id")
	}
	if e.Data == "a" && e.text() == prose.English("console.step-pass") {
		return map[bool]string{true: "pass-reply", false: "onward"}[query.Has("proposed")]
	}
	switch {
	case e.Data == "button" && !strings.HasPrefix(e.form().attr("action"), "/note/"):
		return cmp.Or(e.attr("value"), e.text())
	case query.Has("proposed"):
		return "proposed-" + path.Base(link.Path)
	case strings.HasPrefix(link.Path, "/write/") && !query.Has("change"):
		return path.Base(link.Path)
	}
	return cmp.Or(query.Get("change"), query.Get("write"))
}

// offeredActs returns an act for each button of each state, or for each choice in its form.
func (p *play) offeredActs() (acts []string) {
	for _, state := range p.states {
		if p.cases[state] == "" {
			continue
		}
		names, controls := p.buttons(state)
		for _, name := range names {
			act := state + " " + name
			var choices []element
			if field := p.meaningOf(act).choice; field != "" {
				choices = p.desks[state].press(controls[name], nil).reviewButton().form().all("type=radio", "name="+field)
			}
			for _, c := range choices {
				acts = append(acts, act+"="+c.attr("value"))
			}
			if choices == nil {
				acts = append(acts, act)
			}
		}
	}
	return acts
}

// deed is an act as it was done.
type deed struct {
	by, button, choice string
	host, wrong        string // the address that it has added, and the one that it has taken back
	mark               string // the state of the event that it has reported, or ""
	isNews             bool   // its addressee was told of host
	isLast             bool   // of a reply: it leaves no request open
}

func parseAct(act string) (d deed) {
	d.by, act, _ = strings.Cut(act, " ")
	d.button, d.choice, _ = strings.Cut(act, "=")
	return d
}

func (p *play) meaningOf(act string) meaning {
	m, known := meanings[parseAct(act).button]
	if !known {
		p.Fatalf("the desk offers %q: add what it means to meanings", act)
	}
	return m
}

func (p *play) doAll(acts ...string) {
	for _, act := range acts {
		p.do(act)
	}
}

// do presses a button of a state's case, fills in what its form leaves open, and signs.
func (p *play) do(act string) {
	if act == "XA onward" {
		// On these trails the sources are not XA's. It would have to answer for its own hosts
		// itself.
		p.desks["XA"].session().Settings.Prefixes = nil
	}
	_, controls := p.buttons(parseAct(act).by)
	p.doWith(act, controls[parseAct(act).button])
}

func (p *play) doWith(act string, button element) {
	d, m := parseAct(act), p.meaningOf(act)
	desk, typed := p.desks[d.by], url.Values{}
	if button.Node != nil && button.has("data-phrase") {
		typed.Set("text", button.attr("data-phrase"))
		typed.Set("to", cmp.Or(button.form().answers().Get("to"), p.states[len(p.states)-1]))
		button = button.form().first("id=send")
	}
	page := desk.press(button, typed)
	if review := page.reviewButton(); review.Node != nil {
		page = desk.press(review, p.fill(&d, m, review.form()))
	}
	if d.button == "proposed-final" && d.mark == "" {
		d.mark = "ended"
		p.checkProposedMark(&d, d.mark)
	}
	if page.signButton().Node != nil {
		d.isLast = !strings.Contains(page.text(), prose.English("disposition.interim"))
		desk.press(page.signButton(), nil)
	}
	received := p.acknowledge()
	if len(received) == 0 && d.button != "detection" {
		p.Fatalf("%s has sent nothing: %s", act, page.text())
	}
	for to, read := range received {
		p.checkReceived(d, m, read)
		d.isNews = strings.Contains(read.text(), d.host) // a victim gets no rows about another
		for _, a := range p.notes {
			if m.note != nil && (a.victim == d.by && a.other == to || a.victim == to && a.other == d.by) {
				m.note(a, d)
			}
		}
		if p.cases[to] == "" && d.button == "onward" {
			p.notes[0].further = to
			p.cases[to] = p.desks[to].liaison.refreshed().open("/", nil).first("class=situations").first("href=/case/").attr("href")
		}
	}
}

// fill returns what the officer types into a form.
func (p *play) fill(d *deed, m meaning, form element) url.Values {
	typed, err := url.ParseQuery(m.typed + "&" + detailsOfChoice[d.choice])
	p.desks[d.by].must(err)
	proposed := form.answers()
	for name := range typed {
		if cmp.Or(proposed[name]...) != "" {
			delete(typed, name)
		}
	}
	if d.choice != "" && form.first("name="+m.choice).Node != nil {
		typed.Set(m.choice, d.choice)
	}
	if form.first("name=outcome-preserve-logs").Node != nil {
		typed.Set("outcome-preserve-logs", map[bool]string{true: "working", false: "not-found"}[p.logsOpen])
	}
	if form.first("name=state").Node != nil {
		p.checkProposedMark(d, proposed.Get("state"))
		d.mark = cmp.Or(typed.Get("state"), proposed.Get("state"), "ongoing")
		typed.Set("state", d.mark)
	}
	if d.button == "assistance-request" { // Its form proposes no state, since that may be the attacker.
		isPartner := func(state string) bool { return state != d.by && p.cases[state] != "" }
		typed.Set("to", p.states[slices.IndexFunc(p.states, isPartner)])
	}
	if d.button == "add" || d.button == "correct" {
		typed.Set("observation", p.freshRow())
		d.host = p.lastHost()
	}
	if d.button == "correct" {
		d.wrong = form.first("type=checkbox", "name=wrong").attr("value")
		typed.Set("wrong", d.wrong)
	}
	return typed
}

// acknowledge has each liaison sign for all that waits. It returns what they have read, by state.
func (p *play) acknowledge() map[string]element {
	time.Sleep(time.Second)
	read := map[string]element{}
	for _, state := range p.states {
		l := p.desks[state].liaison
		status, err := l.session().Connection().Status(p.Context())
		l.must(err)
		if waiting := status.Waiting(); len(waiting) > 0 {
			read[state] = l.open("/review/hotline/"+string(waiting[0].Peer), nil)
			l.press(read[state].signButton(), nil)
		}
	}
	return read
}

// checkReceived checks what an act has brought to another state's liaison.
func (p *play) checkReceived(d deed, m meaning, read element) {
	asks := m.urgent || d.button == "add" && d.choice != "ended"
	goesOn := !slices.ContainsFunc(p.notes, func(a *attackNotes) bool { return a.mover == "" })
	if asks && (goesOn || m.note != nil && d.by != "XA" || d.button == "add") && read.first("class=badge flash").Node == nil {
		p.Errorf("%s of %s is not FLASH", d.button, d.by)
	}
	a := p.notes[0]
	if slices.Contains([]string{"onward", "ask-origin", "ask-other"}, d.button) {
		p.wantAll("what "+d.button+" sends", read.text(), a.sources)
	}
	if d.button == "correct" && d.by == a.victim {
		_, controls := p.buttons(a.other)
		form := p.desks[a.other].press(controls["reply"], nil)
		for _, request := range a.requests {
			if form.first("name=outcome-"+request).Node == nil {
				p.Errorf("the correction has dropped the request %s", request)
			}
		}
	}
}

func (p *play) wantAll(where, text string, values []string) {
	for _, v := range values {
		if !strings.Contains(text, v) {
			p.Errorf("%s lacks %s", where, v)
		}
	}
}
