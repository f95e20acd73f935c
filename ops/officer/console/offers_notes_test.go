package console

import (
	"cmp"
	"net/url"
	"slices"
	"strings"
)

// attackNotes is what the players know of the attack between two states.
type attackNotes struct {
	victim, other string
	opener        string // has named the first source
	further       string // to which other has passed the request on, or ""
	hearsay       bool   // other is a third state

	mover    string // who has the turn; "" after the end
	words    []word // the last of each side, the newer first
	mark     string // that other has last reported
	seen     bool   // the victim has asked or complained since the last end
	owed     bool   // its newest request to stop has no last reply
	declined bool   // the last word of other is a refusal
	unsure   bool   // a retraction may have changed the attack, so the desks need only agree

	sources  []string
	wrong    string // the source that its first reporter has taken back
	requests []string
}

// word is what a state has said, by its code in a cell.
type word struct{ by, says string }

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
	"continues":      {urgent: true, note: (*attackNotes).insist},
	"say-continues":  {urgent: true, note: (*attackNotes).complain},
	"ended":          {note: (*attackNotes).end},
	"say-stopped":    {note: (*attackNotes).end},
	"add":            {choice: "traffic", note: (*attackNotes).add},
	"correct":        {note: (*attackNotes).correct},
	"reply":          {choice: "outcome-stop", note: (*attackNotes).reply},
	"proposed-reply": {note: (*attackNotes).reply},
	"stopped":        {note: (*attackNotes).claim},
	"say-we-stopped": {note: (*attackNotes).claim},
	"final":          {typed: "text=Over.", choice: "state", note: (*attackNotes).report},
	"proposed-final": {note: (*attackNotes).report},
	"supplement":     {typed: "text=News.", note: (*attackNotes).report},
	"progress":       {typed: "text=News.", note: (*attackNotes).report},
	"retract":        {typed: "text=Wrong.&reason=mistaken", note: (*attackNotes).retract},
	"inquiry":        {typed: "question=Logs?&request=preserve-logs", urgent: true, note: (*attackNotes).askForLogs},

	"onward":             {urgent: true},
	"pass":               {},
	"pass-reply":         {},
	"ask-origin":         {urgent: true, note: func(*attackNotes, deed) {}},
	"ask-other":          {typed: "to=XC", urgent: true},
	"say-lives":          {urgent: true},
	"message":            {},
	"evidence":           {typed: "text=See this.&obtained=sensors"},
	"detection":          {typed: "text=Ours."},
	"assistance-request": {typed: "text=Help us.&form=technical", urgent: true},
}

// say notes a word that is no answer.
func (a *attackNotes) say(by, says string) {
	a.words = slices.Insert(slices.DeleteFunc(a.words, func(w word) bool { return w.by == by }), 0, word{by, says})
	a.mover = a.other
	if a.hearsay {
		a.mover = a.victim
	}
	a.declined = a.declined && by != a.other
}

func (a *attackNotes) answer(says string) {
	if a.mover != "" {
		a.say(a.other, says)
		a.mover, a.declined = a.victim, says == "declined"
	}
}

func (a *attackNotes) ask(deed) {
	says := "asks"
	if cmp.Or(a.words...).says == "continues" {
		says = "continues"
	}
	a.say(a.victim, says)
	a.seen, a.owed = true, true
	a.requests = []string{"stop"}
}

func (a *attackNotes) askForLogs(d deed) {
	if d.by == a.victim {
		a.requests = append(a.requests, "preserve-logs")
	}
}

func (a *attackNotes) complain(d deed) {
	if d.by == a.victim {
		a.say(a.victim, "continues")
		a.seen = true
	}
}

// insist is the button "It goes on", which asks again after a last reply.
func (a *attackNotes) insist(d deed) {
	a.complain(d)
	if d.by == a.victim && a.requests != nil && !a.owed {
		a.ask(d)
	}
}

func (a *attackNotes) end(d deed) {
	if d.by == a.victim {
		a.say(a.victim, "ended")
		a.seen, a.mover = false, ""
	}
}

func (a *attackNotes) add(d deed) {
	switch {
	case d.by != a.victim:
		a.mark = cmp.Or(d.mark, a.mark)
		if d.isNews {
			a.say(a.other, "source")
		}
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
		a.owed = a.requests != nil
	}
	if a.mover != "" && d.isNews {
		a.say(d.by, "source")
	}
}

var wordOfOutcome = map[string]string{"": "stopped", "done": "stopped", "refused": "declined", "not-found": "not-found",
	"not-our-network": "not-ours", "leads-on": "leads-to"}

func (a *attackNotes) reply(d deed) {
	if d.by == a.other && d.choice != "working" {
		a.answer(wordOfOutcome[d.choice])
		a.owed = !d.isLast
	}
}

// claim is the phrase "We have stopped the traffic."
func (a *attackNotes) claim(d deed) {
	if d.by == a.other && !a.owed {
		a.answer("stopped")
	}
}

// report is a follow-up or a final report that names nothing new.
func (a *attackNotes) report(d deed) {
	order := []string{"ongoing", "contained", "ended"}
	change := slices.Index(order, d.mark) - slices.Index(order, a.mark)
	says := strings.Replace(d.mark, "ended", "marks-ended", 1)
	hasSpoken := slices.ContainsFunc(a.words, func(w word) bool { return w.by == a.victim })
	a.mark = d.mark
	switch {
	case change < 0:
		a.say(a.other, says)
	case change == 0 && (!strings.HasSuffix(d.button, "final") || d.mark != "ended"), a.mover == "":
	case d.mark == "ended" && !a.seen:
		a.say(a.other, says)
		a.mover = ""
	case a.words[0].says == "stopped":
	case hasSpoken && !a.owed:
		a.answer(says)
	case !a.seen && a.mover == a.other:
		a.say(a.other, says)
	}
}

func (a *attackNotes) retract(d deed) {
	a.unsure = true
	a.seen = a.seen && d.by != a.victim
}

// checkProposedMark checks the state of the event that a form proposes.
func (p *play) checkProposedMark(d *deed, proposed string) {
	isConfirmed := slices.ContainsFunc(p.notes, func(a *attackNotes) bool {
		return a.mover == "" && slices.Contains(a.words, word{a.victim, "ended"})
	})
	if proposed == "ended" && (!isConfirmed || d.button == "add") {
		p.Errorf("law 4: the form of %s proposes that the attack has ended", d.button)
	}
}

// row is an attack as one desk lists it. The zero value stands for none.
type row struct {
	element
	turn  string   // the state that has it
	lines []saying // those in bold first, and then the newer
}

// saying is one note in a cell of a table.
type saying struct {
	word
	text, at string
	isBold   bool
}

// sayingsIn returns what both sides say in a line of a state's table.
func sayingsIn(line element, state string) (list []saying) {
	for _, cell := range []struct{ class, by string }{{"they", line.first("bdi").text()}, {"we", state}} {
		for _, note := range line.first("td", "class="+cell.class).all("data-said=") {
			list = append(list, saying{word{cell.by, note.attr("data-said")}, note.first().text(),
				note.first("time").attr("datetime"), note.first("b").Node != nil})
		}
	}
	return list
}

// unnamed stands for a victim that no statement names.
const unnamed = "?"

// rowIn returns the attack on a victim in a state's list, without the lines of other victims. Of
// several, it prefers the one that has a line for each of some states.
func rowIn(page element, state, victim string, with ...string) (r row) {
	all := page.all("li", "id=attack-")
	preferred := slices.DeleteFunc(slices.Clone(all), func(e element) bool {
		return slices.ContainsFunc(with, func(other string) bool { return lineOf(e, other).Node == nil })
	})
	for _, r.element = range append(preferred, all...) {
		_, victims, isNamed := strings.Cut(r.first("class=route").text(), "against")
		if isNamed == (victim == unnamed) || isNamed && !strings.Contains(victims, victim) {
			continue
		}
		for _, line := range r.first("tbody").all("tr") {
			other := line.first("bdi").text()
			if other != victim && strings.Contains(victims, other) {
				continue
			}
			r.lines = append(r.lines, sayingsIn(line, state)...)
			switch line.attr("class") {
			case "ours":
				r.turn = state
			case "theirs":
				r.turn = cmp.Or(r.turn, other)
			}
		}
		boldFirst := map[bool]int{false: 1}
		slices.SortStableFunc(r.lines, func(x, y saying) int {
			return cmp.Or(boldFirst[x.isBold]-boldFirst[y.isBold], cmp.Compare(y.at, x.at))
		})
		return r
	}
	return row{}
}

// rowAt returns the row of an attack on a state's Now. Its other lists must say the same.
func (p *play) rowAt(state, victim string, with ...string) row {
	desk := p.desks[state].refreshed()
	now := desk.open("/", nil)
	r, same := rowIn(now, state, victim, with...), rowIn(desk.open("/shift", nil), state, victim, with...)
	if r.turn == state && !slices.Contains(now.first("id=our-turn").all("li"), r.element) {
		p.Errorf("%s has the turn, and its row is under another heading: %q", state, r.text())
	}
	if same.turn != r.turn || !slices.Equal(same.lines, r.lines) {
		p.Errorf("%s: Now says %q, and Shift %q", state, r.text(), same.text())
	}
	if r.Node != nil && !cmp.Or(r.lines...).isBold {
		p.Errorf("%s: no word is marked as the newer: %v", state, r.lines)
	}
	r.lines = slices.DeleteFunc(same.lines, func(x saying) bool { return slices.Contains(noWords, x.says) })
	return r
}

// noWords are the codes of the notes that pass no turn. The laws speak of the others.
var noWords = []string{"nothing", "interim", "reply", "denied", "message", "other", "correction", "claim",
	"warning-retracted", "stop-retracted", "answer-retracted", "request-corrected"}

func (r row) tells(w word) bool {
	return slices.ContainsFunc(r.lines, func(x saying) bool {
		return x.word == w || w.says == "continues" && x.word == word{w.by, "continues-asks"}
	})
}

// notes reports whether a cell of the row has a note, even one that passes no turn.
func (r row) notes(state string, w word) bool {
	return slices.ContainsFunc(r.all("tr"), func(line element) bool { return row{lines: sayingsIn(line, state)}.tells(w) })
}

// takesTurn lists the buttons that a row may put first when the turn is ours.
var takesTurn = []string{"continues", "proposed-reply", "stopped", "ask-origin", "inquiry", "onward", "pass", "pass-reply"}

// checkLaws compares the lists and forms of both states of each attack with the notes. The laws are
// those of the package comment of casefile.
func (p *play) checkLaws() {
	for _, a := range p.notes {
		ours, theirs := p.rowAt(a.victim, a.victim, a.other), p.rowAt(a.other, a.victim)
		switch {
		case a.seen && (ours.turn == "" || theirs.turn == ""):
			p.Errorf("law 4: %s sees an attack that is not listed: turns %q and %q", a.victim, ours.turn, theirs.turn)
		case ours.turn == a.other && theirs.turn == a.victim:
			p.Errorf("law 2: %s and %s wait for each other", a.victim, a.other)
		case a.further != "":
		case a.hearsay && ours.turn == "XA": // the victim has asked the origin
		case a.unsure && ours.turn == theirs.turn:
		case ours.turn != a.mover || theirs.turn != a.mover && !a.isToPassOn():
			p.Errorf("laws 1 and 4: the turn is %q at %s and %q at %s, want %q", ours.turn, a.victim, theirs.turn, a.other, a.mover)
		case a.mover != "":
			p.checkRow(a.victim, ours, a)
			p.checkRow(a.other, theirs, a)
		}
		if a.unsure || !a.seen {
			continue
		}
		buttons := p.repliesToVictim(a)
		if a.owed && len(buttons) == 0 {
			p.Errorf("%s owes %s a reply, and has no button for it", a.other, a.victim)
		}
		if len(buttons) > 0 {
			form := p.desks[a.other].press(buttons[0], nil)
			p.wantAll("the form of the reply", form.text(), a.sources)
		}
	}
}

// repliesToVictim returns the other state's buttons that answer the victim. On a trail, its case
// can also have one that answers the further state.
func (p *play) repliesToVictim(a *attackNotes) (buttons []element) {
	desk := p.desks[a.other]
	for _, e := range desk.open(p.cases[a.other], nil).all() {
		if nameOfButton(e) != "reply" {
			continue
		}
		link, err := url.Parse(e.attr("href"))
		desk.must(err)
		_, asked, err := desk.session().Connection().Find(p.Context(), link.Query().Get("about"))
		desk.must(err)
		if string(asked.Header.From) == a.victim {
			buttons = append(buttons, e)
		}
	}
	return buttons
}

// isToPassOn reports whether the other state has named a further one, and has not asked it yet.
func (a *attackNotes) isToPassOn() bool { return slices.Contains(a.words, word{a.other, "leads-to"}) }

// checkRow checks the row of an attack that goes on, and the other places that tell it.
func (p *play) checkRow(state string, r row, a *attackNotes) {
	words := a.words
	first := row{lines: r.lines[:min(1, len(r.lines))]}
	if len(r.lines) != len(words) || !first.tells(words[0]) || !r.tells(words[len(words)-1]) {
		p.Errorf("law 1: %s reads %v, want %v", state, r.lines, a.words)
	}
	_, controls := p.buttons(state)
	always := []string{"continues", "ended"}
	if state == a.other && a.owed {
		always = []string{"proposed-reply"}
	} else if state == a.other {
		always = []string{"stopped"}
	}
	for _, name := range always {
		if controls[name].Node == nil && !(a.hearsay && state == a.other) {
			p.Errorf("law 3: the case of %s lacks the button %s", state, name)
		}
	}
	isShared := len(p.notes) > 1 && state == a.other // a row of several victims leads to the case
	if names, _ := buttonsIn(r.element); r.turn == state && !isShared && !slices.Contains(takesTurn, cmp.Or(names...)) {
		p.Errorf("law 3: %s has the turn, and its row offers %q", state, names)
	}

	l := p.desks[state].liaison.refreshed()
	told := []string{cmp.Or(r.lines...).text}
	if a.declined {
		told = append(told, "legal")
	}
	p.wantAll("the handover of "+state, l.open("/shift", nil).first("textarea").text(), told)
	if l.open("/cases?show=open", nil).first("href="+p.cases[state]).Node == nil {
		p.Errorf("%s: Cases does not call the case open", state)
	}
	if *allOffers {
		l.shows("status", told...)
		l.shows("/print/hotline", told...)
	}
}
