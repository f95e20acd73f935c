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
	"example.org/hotline/ops/internal/prose"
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
	"inquiry", "proposed-reply"}

// A scene is a way to one state of an attack. An act reads "STATE BUTTON" or "STATE BUTTON=CHOICE".
type scene struct {
	name    string
	parties int
	begin   func(*play)
	acts    []string
}

// scenes has each row of the table of who must act, and then the cases with more than one pair.
var scenes = []scene{
	{"ended", 2, (*play).warn, []string{"XB stop", "XA reply=done", "XB ended"}},
	{"reported", 3, (*play).report, nil},
	{"declined", 2, (*play).ask, []string{"XA reply=refused"}},
	{"awaited", 2, (*play).ask, nil},
	{"disputed", 2, (*play).ask, []string{"XA reply=done", "XB continues"}},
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
	p.begun(q, &attackNotes{victim: "XB", other: "XA", mover: "XA", seen: true, requests: []string{"stop"}})
}

func (p *play) warn() {
	for _, alert := range p.desks["XA"].warn(p.states[1:], p.firstAnswers("indicator=worm.example")...) {
		p.begun(alert, &attackNotes{victim: string(alert.Header.To[0]), other: "XA", mover: "XA"})
		p.notes[len(p.notes)-1].sources = []string{"worm.example"} // only one victim gets the row
	}
}

func (p *play) report() {
	st := p.desks["XC"].send(hotline.KindThirdPartyReport, nil, p.firstAnswers("to=XB", "concerned=XA", "state=ongoing", "text=Seen.")...)
	p.begun(st, &attackNotes{victim: "XB", other: "XC", mover: "XB", hearsay: true})
}

// buttons returns the controls of a state's case that lead to a signature, with their names.
func (p *play) buttons(state string) (names []string, controls map[string]element) {
	controls = map[string]element{}
	for _, e := range p.desks[state].open(p.cases[state], nil).all() {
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
		for _, name := range []string{"continues", "stopped", "lives"} {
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
	for _, step := range []string{"onward", "relay-end", "relay", "pass-sources"} {
		if strings.HasPrefix(cmp.Or(element{e.Parent}.attr("id"), element{e.Parent.Parent}.attr("id")), "step-"+step) {
			return step
		}
	}
	switch {
	case e.Data == "button" && !strings.HasPrefix(e.form().attr("action"), "/note/"):
		return cmp.Or(e.attr("value"), e.text())
	case query.Has("proposed"):
		return "proposed-" + path.Base(link.Path)
	case strings.HasPrefix(link.Path, "/write/"):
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

// do presses a button, fills in what its form leaves open, and signs.
func (p *play) do(act string) {
	d, m := parseAct(act), p.meaningOf(act)
	desk := p.desks[d.by]
	_, controls := p.buttons(d.by)
	button, typed := controls[d.button], url.Values{}
	if button.Node != nil && button.has("data-phrase") {
		typed.Set("text", button.attr("data-phrase"))
		typed.Set("to", cmp.Or(button.form().answers().Get("to"), p.states[len(p.states)-1]))
		button = button.form().first("id=send")
	}
	page := desk.press(button, typed)
	if review := page.reviewButton(); review.Node != nil {
		page = desk.press(review, p.fill(&d, m, review.form()))
	}
	if page.signButton().Node != nil {
		desk.press(page.signButton(), nil)
	}
	received := p.acknowledge()
	if len(received) == 0 && d.button != "detection" {
		p.Fatalf("%s has sent nothing: %s", act, page.text())
	}
	for to, read := range received {
		p.checkReceived(d, m, read)
		for _, a := range p.notes {
			if m.note != nil && (a.victim == d.by && a.other == to || a.victim == to && a.other == d.by || a.further != "") {
				m.note(a, d)
			}
		}
		if p.cases[to] == "" && d.button == "onward" {
			p.notes[0].further = to
			p.cases[to] = p.desks[to].liaison.refreshed().open("/", nil).first("id=attacks").first("href=/case/").attr("href")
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
		typed.Set("outcome-preserve-logs", "not-found")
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

// attackNotes is what the players know of the attack between two states.
type attackNotes struct {
	victim, other string
	opener        string // has named the first source
	further       string // to which other has passed the request on, or ""
	hearsay       bool   // other is a third state
	mover         string // who must act; "" after the end
	seen          bool   // the victim has asked or complained since the last end
	declined      bool
	unsure        bool // a retraction may have changed the attack, so the desks need only agree
	sources       []string
	wrong         string // the source that its first reporter has taken back
	requests      []string
}

// meaning is what an officer means by a button.
type meaning struct {
	typed  string // answers, as a query, for the fields that the form leaves empty
	choice string // the field of which each choice is an act of its own
	urgent bool   // it asks for action
	// note updates the notes. It is nil if the act changes nothing.
	note func(*attackNotes, deed)
}

var detailsOfChoice = map[string]string{"refused": "ground=needs-legal-request", "leads-on": "leads-to=XC"}

var meanings = map[string]meaning{
	"stop":           {urgent: true, note: (*attackNotes).ask},
	"continues":      {urgent: true, note: (*attackNotes).complain},
	"say-continues":  {urgent: true, note: (*attackNotes).complain},
	"ended":          {note: (*attackNotes).end},
	"say-stopped":    {note: (*attackNotes).end},
	"add":            {choice: "traffic", note: (*attackNotes).add},
	"correct":        {note: (*attackNotes).correct},
	"reply":          {choice: "outcome-stop", note: (*attackNotes).reply},
	"proposed-reply": {note: (*attackNotes).reply},
	"final":          {typed: "text=Over.", note: (*attackNotes).finish},
	"proposed-final": {note: (*attackNotes).finish},
	"retract":        {typed: "text=Wrong.&reason=mistaken", note: (*attackNotes).retract},
	"inquiry":        {typed: "question=Logs?&request=preserve-logs", urgent: true, note: (*attackNotes).askForLogs},

	"onward":             {urgent: true},
	"ask-origin":         {urgent: true, note: func(*attackNotes, deed) {}},
	"ask-other":          {typed: "to=XC", urgent: true},
	"relay":              {urgent: true},
	"relay-end":          {},
	"pass-sources":       {urgent: true},
	"say-lives":          {urgent: true},
	"message":            {},
	"supplement":         {typed: "text=News."},
	"progress":           {typed: "text=News."},
	"evidence":           {typed: "text=See this.&obtained=sensors"},
	"detection":          {typed: "text=Ours."},
	"assistance-request": {typed: "text=Help us.&form=technical", urgent: true, note: (*attackNotes).askVictim},
}

func (a *attackNotes) ask(deed) {
	a.seen, a.declined, a.mover = true, false, a.other
	a.requests = []string{"stop"}
}

// askVictim notes that a warner, which has only reports to send, now waits for an answer.
func (a *attackNotes) askVictim(d deed) {
	if d.by == a.other && a.mover == a.other && !a.seen {
		a.mover = a.victim
	}
}

func (a *attackNotes) askForLogs(d deed) {
	a.askVictim(d)
	if d.by == a.victim {
		a.requests = append(a.requests, "preserve-logs")
	}
}

func (a *attackNotes) complain(d deed) {
	if d.by != a.victim {
		return
	}
	a.seen, a.mover = true, a.other
	if a.declined || a.hearsay {
		a.mover = a.victim
	}
}

func (a *attackNotes) end(d deed) {
	if d.by == a.victim {
		a.seen, a.declined, a.mover = false, false, ""
	}
}

func (a *attackNotes) add(d deed) {
	switch {
	case d.by != a.victim:
		a.mover = cmp.Or(a.mover, a.other)
	case d.choice == "ended":
		a.end(d)
	default:
		a.sources = append(a.sources, d.host)
		a.complain(d)
	}
}

func (a *attackNotes) correct(d deed) {
	a.sources = slices.DeleteFunc(a.sources, func(s string) bool { return s == d.wrong })
	if d.by == a.opener {
		a.wrong = d.wrong
	}
	if d.by == a.victim {
		a.sources = append(a.sources, d.host)
		if a.seen && !a.declined && !a.hearsay { // nobody has answered about that host
			a.mover = a.other
		}
	}
}

func (a *attackNotes) reply(d deed) {
	if d.by == a.other && a.mover != "" && d.choice != "working" && d.choice != "leads-on" {
		a.mover, a.declined = a.victim, d.choice == "refused"
	}
}

func (a *attackNotes) finish(deed) {
	if !a.seen {
		a.mover = ""
	}
}

func (a *attackNotes) retract(d deed) {
	a.unsure = true
	a.seen = a.seen && d.by != a.victim
}

// checkReceived checks what an act has brought to another state's liaison.
func (p *play) checkReceived(d deed, m meaning, read element) {
	asks := m.urgent || d.button == "add" && d.choice == "continues"
	goesOn := !slices.ContainsFunc(p.notes, func(a *attackNotes) bool { return a.mover == "" })
	if asks && (goesOn || m.note != nil && d.by != "XA") && read.first("class=badge flash").Node == nil {
		p.Errorf("law 5: %s of %s is not FLASH", d.button, d.by)
	}
	a := p.notes[0]
	if slices.Contains([]string{"onward", "ask-origin", "ask-other"}, d.button) {
		p.wantAll("law 2: what "+d.button+" sends", read.text(), a.sources)
	}
	if d.button == "correct" && d.by == a.victim {
		_, controls := p.buttons(a.other)
		form := p.desks[a.other].press(controls["reply"], nil)
		for _, request := range a.requests {
			if form.first("name=outcome-"+request).Node == nil {
				p.Errorf("law 3: the correction has dropped the request %s", request)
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

// checkLaws compares the lists and forms of both states of each attack with the notes.
func (p *play) checkLaws() {
	for _, a := range p.notes {
		ours, theirs := p.moverAt(a.victim, a), p.moverAt(a.other, a)
		switch {
		case a.seen && (ours == "" || theirs == ""):
			p.Errorf("laws 1 to 3: %s sees an attack that is not listed: movers %q and %q", a.victim, ours, theirs)
		case ours == a.other && theirs == a.victim:
			p.Errorf("law 4: %s and %s wait for each other", a.victim, a.other)
		case a.hearsay && ours == "XA": // the victim has asked the origin
		case ours != theirs && a.further == "", ours != a.mover && !a.unsure:
			p.Errorf("law 4: the mover is %q at %s and %q at %s, want %q", ours, a.victim, theirs, a.other, a.mover)
		}
		if a.unsure || !a.seen {
			continue
		}
		if _, controls := p.buttons(a.other); controls["reply"].Node != nil {
			form := p.desks[a.other].press(controls["reply"], nil)
			p.wantAll("law 2: the form of the reply", form.text(), a.sources)
		}
	}
}

// moverAt returns who must act in an attack by a state's Now, or "" if that does not list it. The
// other lists of that state must have the attack too.
func (p *play) moverAt(state string, a *attackNotes) string {
	l := p.desks[state].liaison.refreshed()
	rowIn := func(page element) string {
		for _, row := range page.all("li", "id=attack-") {
			_, victims, _ := strings.Cut(row.first("class=meta").text(), "against")
			if strings.Contains(victims, a.victim) {
				return row.first("class=move").first("b").text()
			}
		}
		return ""
	}
	who, shift := rowIn(l.open("/", nil)), l.open("/shift", nil)
	if rowIn(shift) != who {
		p.Errorf("%s: Now says %q, and Shift %q", state, who, rowIn(shift))
	}
	if who == "" {
		return ""
	}
	told := []string{who}
	if a.declined && !a.unsure {
		told = append(told, "legal")
	}
	p.wantAll("the handover of "+state, shift.first("textarea").text(), told)
	if a.mover != "" && !a.unsure && l.open("/cases?show=open", nil).first("href="+p.cases[state]).Node == nil {
		p.Errorf("%s: Cases does not call the case open", state)
	}
	if *allOffers && a.mover != "" && !a.unsure {
		l.shows("status", who)
		l.shows("/print/hotline", `<tbody id="live">`)
	}
	if who == prose.English("console.move-ours") {
		return state
	}
	return who[:len(state)]
}
