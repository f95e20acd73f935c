package view

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer/internal/answers"
	"example.org/hotline/ops/officer/internal/seq"
)

// AttackCard is one attack about which we have asked several states at once, each in a case of its
// own. Screens show it as one situation.
type AttackCard struct {
	Rows       []Attack // one for each state, the gravest first and the ended ones last
	Incomplete bool     // we may have asked more states, whose cases were not read
}

// FoldCards returns the rows of a list, but only the first of each card. That one gets the
// strictest label and the highest precedence of its card.
func FoldCards(rows []Attack) (folded []Attack) {
	seen := map[*AttackCard]bool{}
	for _, a := range rows {
		if seen[a.Card] {
			continue
		}
		if a.Card != nil {
			seen[a.Card] = true
			for _, x := range a.Card.Rows {
				a.TLP = hotline.StrictestTLP(a.TLP, x.TLP)
				a.Precedence = min(a.Precedence, x.Precedence)
			}
		}
		folded = append(folded, a)
	}
	return folded
}

// Holds reports whether a task is only the wait, within its term, for a state of the card to
// acknowledge. The line of that state shows the wait. c may be nil.
func (c *AttackCard) Holds(t *Task) bool {
	if c == nil || t.Item.Step != desk.StepWait || t.Late > 0 || t.ToCarry {
		return false
	}
	var held uint64
	for n := range c.Rows {
		for _, d := range c.Rows[n].awaitedAcknowledgements() {
			isAlike := d.Class == t.Class && d.Peer == t.Peer && d.Precedence == t.Precedence && d.Status == t.Status
			if isAlike && (t.Count > 1 || d.Subject == t.Subject) {
				held++
			}
		}
	}
	return held >= max(1, t.Count)
}

func (a *Attack) awaitedAcknowledgements() []desk.DutyView {
	return slices.DeleteFunc(slices.Clone(a.Owed), func(d desk.DutyView) bool {
		x := a.File.Find(d.Subject)
		return d.Class != hotline.DutyDeliver && d.Class != hotline.DutyAwait || x == nil || !x.Kind.Rules().OpensAck
	})
}

const (
	// maxNamedOnCard is the most states that a card gives by name. A larger one has their codes.
	maxNamedOnCard   = 12
	maxRemarksOnCard = 6
)

// CardText words a card like the row of one attack. It has a line for each different newest word,
// which counts and names the states that stand so.
//
// Deprecated: No screen calls it. They lay out the table of package situation.
func (p *Formatter) CardText(c *AttackCard, self hotline.Party) AttackText {
	t := AttackText{Title: TitleOf(c.Rows[0].Body), On: p.PartyName(self), Lines: p.cardLines(c, self)}
	var asked, awaited, silent, lackingNewer, lackingList []hotline.Party
	var remarks, trails []string
	var ours []cardPart
	for n := range c.Rows {
		a := &c.Rows[n]
		row := p.AttackText(a, self)
		asked = append(asked, a.First.Other)
		if row.Ours {
			ours = append(ours, cardPart{text: row.What, state: a.First.Other})
		} else {
			awaited = append(awaited, a.Movers...)
		}
		waits := a.awaitedAcknowledgements()
		switch {
		case slices.ContainsFunc(waits, func(d desk.DutyView) bool { return d.Subject == a.ID.ID }):
			silent = append(silent, a.First.Other) // it has not even acknowledged the first request
		case slices.ContainsFunc(waits, func(d desk.DutyView) bool { return !answers.IsList(a.File.Find(d.Subject)) }):
			lackingNewer = append(lackingNewer, a.First.Other)
		case len(waits) > 0:
			lackingList = append(lackingList, a.First.Other)
		}
		t.Risk, t.Reported = cmp.Or(t.Risk, row.Risk), cmp.Or(t.Reported, row.Reported)
		t.Duties = append(t.Duties, row.Duties...)
		remarks = append(remarks, p.remarksOn(&a.First, row.Lines)...)
		trails = append(trails, row.Trail)
	}
	asked = sortedParties(asked)
	t.From = p.PartyNames(asked)
	t.Route = p.Text("console.attack-route", "from", t.From, "on", t.On)
	t.Trail = strings.Join(seq.Without(trails, ""), " ")
	t.Sentence = p.Text("console.attack-card", "count", strconv.Itoa(len(asked)))
	t.Title = cmp.Or(t.Title, t.Sentence)
	t.StepTexts = append(p.sizeOf(c), seq.Abridge(seq.Unique(remarks), maxRemarksOnCard)...)
	if silent != nil {
		t.StepTexts = append(t.StepTexts, p.Text("console.attack-card-unacknowledged", "parties", p.statesOf(c, silent)))
	}
	if lackingNewer != nil {
		t.StepTexts = append(t.StepTexts, p.Text("console.attack-card-newer-unacknowledged", "parties", p.statesOf(c, lackingNewer)))
	}
	if lackingList != nil {
		t.StepTexts = append(t.StepTexts, p.Text("console.attack-card-list-unacknowledged", "parties", p.statesOf(c, lackingList)))
	}
	if c.Incomplete {
		t.StepTexts = append(t.StepTexts, p.Text("console.attack-card-incomplete"))
	}
	var moves []string
	for _, same := range seq.Group(ours, func(x cardPart) string { return x.text }) {
		moves = append(moves, same[0].text+" ("+p.statesOf(c, seq.Map(same, cardPart.party))+")")
	}
	t.Ours = ours != nil
	if t.Ours {
		t.Who, t.What = p.Text("console.move-ours"), strings.Join(moves, " · ")
	} else if awaited != nil {
		t.Who = p.Text("console.move-theirs", "parties", p.PartyNames(sortedParties(awaited)))
	}
	return t
}

// sizeOf says how many sources the first requests of a card report, with those in their lists. It
// says nothing unless all were read. Later rounds are left out, since they may repeat a source.
func (p *Formatter) sizeOf(c *AttackCard) []string {
	var count uint64
	targets := map[string]bool{}
	for _, a := range c.Rows {
		request := a.File.Current(a.File.Opening())
		if request.Body == nil || c.Incomplete {
			return nil
		}
		traffic := TrafficOf(request.Body)
		count += uint64(len(traffic.Rows)) + traffic.Omitted
		for _, row := range traffic.Rows {
			targets[row.Target] = true
		}
	}
	if len(targets) > 1 {
		return []string{p.Text("console.attack-card-pairs", "count", decimal(count))}
	}
	return []string{p.Text("console.attack-card-sources", "count", decimal(count))}
}

// cardPart is what a card says of one state.
type cardPart struct {
	text  string
	state hotline.Party
	line  wordLine
}

func (x cardPart) party() hotline.Party { return x.state }

// cardLines returns a line for each different newest word, with the newest such statement. All else
// that the rows have of the states follows. A refusal must stay in sight after we have answered it
// or the flood has ended, or the state would look like one that has said nothing.
func (p *Formatter) cardLines(c *AttackCard, self hotline.Party) (lines []wordLine) {
	var parts, further []cardPart
	for n := range c.Rows {
		a := &c.Rows[n].First
		newest := wordLine{Word: a.Last}
		if words := p.wordLines(a); words != nil && (a.GoesOn() || a.Traffic == casefile.Ended) {
			newest = words[0]
		} else {
			newest.Text, _ = p.sentenceOn(a, p.PartyName(self))
		}
		parts = append(parts, cardPart{newest.Text, a.Other, newest})
		for _, l := range p.rowLines(&c.Rows[n]) {
			if len(c.Rows) > maxNamedOnCard {
				l.Words = "" // or each state would have a line of its own
			}
			if l.Word.From != self && l.Word != newest.Word {
				further = append(further, cardPart{l.Text + l.Words, l.Word.From, l})
			}
		}
	}
	parts = append(parts, further...)
	type saying struct {
		text string
		ours bool
	}
	for _, same := range seq.Group(parts, func(x cardPart) saying { return saying{x.text, x.line.Word.From == self} }) {
		l := slices.MaxFunc(same, func(x, y cardPart) int { return cmp.Compare(x.line.Word.Time, y.line.Word.Time) }).line
		l.Party = p.statesOf(c, seq.Map(same, cardPart.party))
		if l.Word.From == self {
			l.Party = p.Text("console.attack-to", "party", p.PartyName(self), "parties", l.Party)
		}
		if len(same) > 1 {
			l.Party += " (" + strconv.Itoa(len(same)) + ")"
		}
		lines = append(lines, l)
	}
	return lines
}

// statesOf lists some states of a card, however many they are.
func (p *Formatter) statesOf(c *AttackCard, states []hotline.Party) string {
	states = sortedParties(states)
	if len(c.Rows) > maxNamedOnCard {
		return p.List(hotline.Strings(states))
	}
	return p.List(seq.Map(states, p.PartyName))
}

func sortedParties(list []hotline.Party) []hotline.Party {
	return slices.Compact(slices.Sorted(slices.Values(list)))
}
