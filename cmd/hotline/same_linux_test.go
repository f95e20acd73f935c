package main

import (
	"cmp"
	"fmt"
	"hash/crc64"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/schema"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/form"
	"example.org/hotline/ops/officer/guide"
	"example.org/hotline/testnet/long"
	"example.org/hotline/testnet/quick"
)

// Promise: the same answers sign the same statement in the browser, at a terminal and in a script,
// or the script stops where the person is asked.
//
// Each seed makes a story between real groups, and draws answers for each act in it. All doors
// start from the end of that story: see [heldGroup].
func TestSameAnswersSignTheSameAtEachDoor(t *testing.T) {
	for _, f := range form.Forms {
		if !slices.ContainsFunc(append(drawnActs, drawnTally), func(a drawnAct) bool { return a.kind == f.Kind && a.name == "" }) {
			t.Errorf("drawnActs has no row for %s", f.Kind)
		}
	}
	quick.Omit(t, "four real groups")
	seeds, draws := uint64(1), 2
	if long.Asked() {
		seeds, draws = 2, 3
	}
	for seed := range seeds {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			s := tellStory(t, newDice(seed, "story"))
			for _, a := range drawnActs {
				t.Run(a.String(), func(t *testing.T) { a.check(t, s, newDice(seed, a.String()), draws) })
			}
		})
	}
	t.Run("tally", func(t *testing.T) { drawnTally.check(t, tellOfQuestionToAll(t), newDice(0, "tally"), draws) })
}

// maxDraws ends the search for a draw that an act's row demands.
const maxDraws = 16

// check tries an act draws times, and then until it has seen all that its row demands.
func (a *drawnAct) check(t *testing.T, s *signingStory, d dice, draws int) {
	seen := map[string]int{}
	try := func(fixed choices) {
		x := a.draw(s, d, fixed)
		notes, fault := compareDoors(s.seatOf(t, x), x, a.kind)
		if fault != "" {
			t.Fatal(fault)
		}
		for _, note := range notes {
			seen[note]++
		}
	}
	for range draws {
		try(nil)
	}

	for _, note := range append(slices.Sorted(maps.Keys(a.stops)), allSigned) {
		for n := 0; n < maxDraws && seen[note] == 0; n++ {
			try(a.stops[note])
		}
		if seen[note] == 0 {
			t.Errorf("no draw has led to %q", note)
		}
	}
	t.Log(seen)
}

const allSigned = "all signed"

// compareDoors takes a trial through each door. It returns what became of it, or else a fault.
func compareDoors(s *seat, x *trial, kind hotline.Kind) (notes []string, fault string) {
	browser, terminal, script := s.inBrowser(x), s.atTerminal(x), s.asScript(x)
	fail := func(why string) ([]string, string) {
		return nil, fmt.Sprintf("%s\nscript: %s\nterminal: %s\nbrowser: %s", why,
			script.describe(terminal, browser), terminal.describe(script, browser), browser.describe(script, terminal))
	}
	stop := script.failure
	if stop != nil && !isAtMostDetection(x, script.signed) {
		return fail("the script has failed, and signed all the same")
	}

	if stop != nil && stop.Despite != nil {
		notes = stop.Despite
		isUnshown := func(code string) bool { return !slices.Contains(browser.shown, code) }
		switch {
		case browser.confirmed && slices.ContainsFunc(stop.Despite, isUnshown):
			return fail("the browser does not show the doubt that stops the script")
		case terminal.signed != nil && !terminal.confirmed:
			return fail("the terminal does not ask where the script stops")
		case browser.asksWhichEnd && slices.Contains(stop.Despite, "attacker-end"):
			return notes, "" // a yes does not answer that question
		}
		script = s.asScript(x, stop.Despite...)
		stop = script.failure
	}

	isOfKind := func(c signedContent) bool {
		return c.kind == kind || c.kind == hotline.KindQuietPosition && kind == hotline.KindPosition
	}
	switch {
	case stop == nil && (script.signed == nil || !slices.Equal(script.signed, browser.signed)):
		return fail("the browser and the script differ")
	case stop == nil && !slices.Equal(script.signed, terminal.signed):
		return fail("the terminal and the script differ")
	case stop == nil && slices.ContainsFunc(script.signed, isOfKind):
		return append(notes, allSigned), ""
	case stop == nil:
		return append(notes, "all signed another kind"), ""
	case browser.signed == nil && terminal.signed == nil:
		return append(notes, "none signed: "+stop.Code+" "+stop.Field), ""
	}

	// A person may sign what a script must spell out: a guess, or a victim's address.
	switch {
	case !x.lacks(stop) && !slices.Contains(browser.shown, "victim-address"):
		return fail("a person signs what the script is refused")
	case terminal.signed != nil && !terminal.confirmed:
		return fail("the terminal does not ask where the script stops")
	case terminal.signed != nil && browser.signed != nil && !slices.Equal(terminal.signed, browser.signed):
		return fail("the browser and the terminal differ")
	}
	return append(notes, "only people signed: "+stop.Code+" "+stop.Field), ""
}

// lacks reports whether a failure is about an answer that the trial has left out.
func (x *trial) lacks(f *fault.Failure) bool {
	switch {
	case f.Code == string(hotline.CodeMissingAuthor):
		return x.answers[schema.Releaser] == nil
	case f.Code != fault.CodeUsage:
		return false
	case f.Field != "":
		return x.answers[f.Field] == nil
	}
	// A warning names all that it lacks at once. These have no safe proposal.
	isLeftOut := func(name string) bool { return x.answers[name] == nil }
	return x.verb[0] == "warn" && slices.ContainsFunc([]string{schema.To, schema.State}, isLeftOut)
}

// isAtMostDetection reports whether a stopped act has signed no more than it must: a warning logs
// its detection, so that a person is woken.
func isAtMostDetection(x *trial, signed []signedContent) bool {
	return signed == nil || x.verb[0] == "warn" && len(signed) == 1 && signed[0].kind == hotline.KindDetection
}

// describe tells what has happened at a door, with the values that some other door has not signed.
func (o outcome) describe(others ...outcome) string {
	text := o.story
	for n, c := range o.signed {
		text += "\n  signed " + c.kind.String() + ":"
		for line := range strings.Lines(c.readable) {
			lacks := func(x outcome) bool { return n < len(x.signed) && !strings.Contains(x.signed[n].readable, "\n"+line) }
			if len(line) > 3 && slices.ContainsFunc(others, lacks) {
				text += " " + strings.TrimSpace(line)
			}
		}
	}
	return text
}

// dice draws the choices of a story or an act. Each has its own, so that -run repeats a failure.
type dice struct{ *rand.Rand }

func newDice(seed uint64, name string) dice {
	return dice{rand.New(rand.NewPCG(seed, crc64.Checksum([]byte(name), crc64.MakeTable(crc64.ISO))))}
}

func (d dice) pick(list ...string) string { return list[d.IntN(len(list))] }

// choices has the possible values of some answers. "" leaves an answer out, and | separates the
// values of one that takes several. $NAME is a statement of the story. A name without values is
// never drawn.
type choices map[string][]string

func (c choices) and(more choices) choices {
	all := choices{}
	maps.Copy(all, c)
	maps.Copy(all, more)
	return all
}

// drawnAct says how to draw the trials of one act.
type drawnAct struct {
	kind hotline.Kind // what it signs
	name string       // "" for the row that the kind's form must have
	by   string
	verb string // "" for that of the form
	// page is the path in the browser, before the id of the subject; "" for that of the form.
	page  string
	about []string
	// always is drawn in each trial, and often in one of three. So are the commonAnswers that the
	// form has.
	always, often choices
	// stops has the doubts that must stop a script in some trial, each with answers that lead to it.
	stops map[string]choices
}

func (a *drawnAct) String() string {
	if a.name != "" {
		return a.name
	}
	return a.kind.String()
}

// draw returns a trial. The answers in fixed are always given, and "about" among them is the subject.
func (a *drawnAct) draw(s *signingStory, d dice, fixed choices) *trial {
	always := choices{"about": a.about}.and(a.always).and(fixed)
	x := &trial{officer: a.by, verb: strings.Fields(a.verb), page: s.expand(a.page), answers: form.Answers{}}
	if about := always["about"]; about != nil {
		x.about = s.expand(d.pick(about...))
	}
	delete(always, "about")

	var fields []form.Field
	switch {
	case a.verb == "":
		x.verb, x.page = verbOf(a.kind), cmp.Or(x.page, "write/hotline/"+a.kind.String()+"?about=")
		fields = form.Of(a.kind).Fields()
	case a.verb == "warn":
		fields = guide.WarningFields()
	}
	x.page += x.about

	often := choices{}
	for _, f := range fields {
		if list := commonAnswers[f.Name]; list != nil {
			often[f.Name] = list
		}
	}
	often = often.and(a.often).and(always)
	for _, name := range slices.Sorted(maps.Keys(often)) {
		if always[name] == nil && d.IntN(3) > 0 || often[name] == nil {
			continue
		}
		if value := d.pick(often[name]...); value != "" {
			x.answers[name] = strings.Split(s.expand(value), "|")
		}
		isOnMenu := x.answers[name] != nil && x.answers.Text(name) != form.Everybody // a short menu lacks it
		if isOnMenu && slices.Contains(typedAnswers, name) && d.IntN(2) == 0 {
			x.typed = append(x.typed, name)
		}
	}
	return x
}

// typedAnswers are those that an officer may leave to the terminal's prompts.
var typedAnswers = []string{schema.To, schema.Notify, schema.Text, schema.Precedence, schema.Releaser, schema.State,
	schema.Disposition, schema.Reason, schema.Nature, schema.Category, schema.Closes, schema.Until, schema.Adviser}

// inDays returns a date alone.
func inDays(n int) string { return time.Now().UTC().AddDate(0, 0, n).Format(time.DateOnly) }
