package figures

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/ops/officer/seq"
)

// Page holds the figures in the words of one language. The terminal and HTML only lay it out.
type Page struct {
	Label       hotline.TLP
	Status      string // set unless the figures are ACTUAL
	Title, Span string
	Made        string
	Warnings    []string // what the figures may lack
	Summary     []Sentence
	Tables      []*Table
	Notes       []string
}

// Sentence is a line of the summary.
type Sentence struct {
	Text    string
	IsGrave bool
}

// Table is a table with its heading. The first cell of a line names it.
type Table struct {
	ID, Heading string
	Note        string
	Columns     []string
	Lines       []Line
}

// Line is a row of a table.
type Line struct {
	Cells []Cell
	Bars  *Bars // set in the chart
	// A long table is whole on a screen. In print, one line stands for its last ones.
	OnlyOnScreen, OnlyInPrint bool
}

// Cell is a text in a table.
type Cell struct {
	Text    string
	IsGrave bool
}

// Bars holds the lengths of two bars, in thousandths of the longest bar of the chart.
type Bars struct{ Median, Longest int64 }

// sheetLines is how many lines the tables by state and by officer share on the sheet of a month.
const sheetLines = 12

const nothing = "–"

// pageWriter puts figures into words.
type pageWriter struct {
	*codebook.Book
	figures *Figures
}

// NewPage returns the page of the figures in the language of b.
func NewPage(f *Figures, b *codebook.Book) *Page {
	w := pageWriter{b, f}
	first, last := f.Days()
	p := &Page{Label: hotline.TLPAmber, Title: w.say("title"), Span: b.Text("report.period", "from", first, "to", last),
		Made:    b.Text("report.made", "officer", f.Officer, "party", string(f.Party), "time", minuteOf(f.Made)),
		Summary: w.summary(), Notes: []string{w.say("legend"), w.say("method"), w.say("only-real")}}
	if f.isStale {
		p.Warnings = append(p.Warnings, b.Text("report.stale"))
	}
	if f.IsPartial {
		p.Warnings = append(p.Warnings, w.say("partial"))
	}

	states, officers := w.byState(), w.byOfficer()
	p.Tables = []*Table{w.totals("ours", ours), w.totals("theirs", theirs), w.chart(), w.byUrgency(), states, officers}
	if f.Exercise != nil {
		w.addExercise(p)
	}
	p.Tables = slices.DeleteFunc(p.Tables, func(t *Table) bool { return t.Lines == nil })
	return p
}

func (w pageWriter) say(name string, args ...string) string {
	return w.Text(codebook.Key("figures."+strings.ReplaceAll(name, "_", "-")), args...)
}

func minuteOf(t hotline.Time) string { return t.Std().Format("2006-01-02 15:04") }

// length writes a duration. That of an open wait is only the least that it will take.
func (w pageWriter) length(t hotline.Time, isOpen bool) string {
	text := w.Length(time.Duration(t) * time.Millisecond)
	if isOpen {
		return "≥ " + text
	}
	return text
}

// summary says in sentences what a director asks first.
func (w pageWriter) summary() (list []Sentence) {
	f := w.figures
	if len(f.Times) == 0 {
		list = append(list, Sentence{Text: w.say("nothing")})
	}
	if t := f.Times[OurAcknowledgement]; t.Count > 0 {
		list = append(list, Sentence{Text: w.say("acknowledged", "count", strconv.Itoa(t.Count),
			"median", w.length(t.Median, t.MedianIsOpen), "longest", w.length(t.Longest, t.LongestIsOpen))})
	}

	addSide := func(name string, t Times) {
		if t.Count > 0 {
			text := w.say(name, "late", strconv.Itoa(t.Late), "open", strconv.Itoa(t.Open))
			list = append(list, Sentence{text, t.Late > 0})
		}
	}
	addSide("our-result", f.Times.total(ours...))
	addSide("their-result", f.Times.total(theirs...))

	if t := f.Earlier.total(slices.Concat(ours, theirs)...); t.Count > 0 {
		text := w.say("earlier", "count", strconv.Itoa(t.Count), "longest", w.length(t.Longest, false))
		list = append(list, Sentence{text, true})
	}
	return list
}

func (w pageWriter) totals(side string, measures []Measure) *Table {
	f := w.figures
	t := &Table{ID: side, Heading: w.say(side),
		Columns: []string{"", w.say("count"), w.say("median"), w.say("longest"), w.say("late"), w.say("open")}}
	if f.Before != nil {
		t.Columns = append(t.Columns, w.say("before"))
	}

	for _, m := range measures {
		cells := append([]Cell{{Text: w.say(string(m))}}, w.cellsOf(f.Times[m], m)...)
		if f.Before != nil {
			cells = append(cells, w.brief(f.Before[m]))
		}
		t.Lines = append(t.Lines, Line{Cells: cells})
	}
	return t
}

// cellsOf returns the number, median, longest, late and open ones.
func (w pageWriter) cellsOf(t Times, m Measure) []Cell {
	if t.Count == 0 {
		return append([]Cell{{Text: "0"}}, slices.Repeat([]Cell{{Text: nothing}}, 4)...)
	}
	late := Cell{strconv.Itoa(t.Late), t.Late > 0}
	if !m.hasDeadline() {
		late.Text = nothing
	}
	return []Cell{{Text: strconv.Itoa(t.Count)}, {Text: w.length(t.Median, t.MedianIsOpen)},
		{Text: w.length(t.Longest, t.LongestIsOpen)}, late, {Text: strconv.Itoa(t.Open)}}
}

// brief returns the times in one cell, which the legend explains.
func (w pageWriter) brief(t Times) Cell {
	if t.Count == 0 {
		return Cell{Text: nothing}
	}
	text := w.length(t.Longest, t.LongestIsOpen)
	if t.Count > 1 {
		text = w.length(t.Median, t.MedianIsOpen) + " / " + text
	}
	text += fmt.Sprintf(" (%d)", t.Count)
	if t.Late > 0 {
		text += " ●"
	}
	return Cell{text, t.Late > 0}
}

// chart shows our time to acknowledge in each week. That is the wait which every watch has most of.
func (w pageWriter) chart() *Table {
	t := &Table{ID: "weeks", Heading: w.say("by-week"),
		Columns: []string{w.say("week"), w.say("count"), w.say("median"), w.say("longest"), w.say("late"), w.say("open")}}
	all := w.figures.Times[OurAcknowledgement]
	if all.Count == 0 {
		return t
	}

	// Rounding up gives the shortest wait a bar too.
	scaled := func(x hotline.Time) int64 { return int64((1000*x + all.Longest) / (all.Longest + 1)) }
	for _, week := range w.figures.ByWeek {
		times := week.Times[OurAcknowledgement]
		cells := append([]Cell{{Text: w.Isolate(week.Name)}}, w.cellsOf(times, OurAcknowledgement)...)
		t.Lines = append(t.Lines, Line{Cells: cells, Bars: &Bars{scaled(times.Median), scaled(times.Longest)}})
	}
	return t
}

// ourActs lists the waits that one of our officers ends.
var ourActs = []Measure{Warning, Release, OurAcknowledgement, OurAnswer}

func (w pageWriter) byUrgency() *Table {
	f := w.figures
	t := w.breakdown("by-urgency", ourActs)
	for _, g := range withAny(f.ByUrgency, ourActs) {
		t.Lines = append(t.Lines, w.line(w.Precedence(g.waits[0].precedence), g, ourActs))
	}

	hours := map[string][]int{"day": {dayBegins, nightBegins}, "night": {nightBegins, dayBegins}}
	for _, g := range withAny(f.ByTimeOfDay, ourActs) {
		name := w.say(g.Name, "hours", fmt.Sprintf("%02d–%02d", hours[g.Name][0], hours[g.Name][1]))
		t.Lines = append(t.Lines, w.line(name, g, ourActs))
	}
	t.Note = w.say("zone", "zone", strings.TrimSuffix(f.From.Std().In(f.zone).Format("UTC-07:00"), "+00:00"))
	return t
}

var ofStates = []Measure{OurAcknowledgement, TheirAcknowledgement, TheirAnswer, TheirEnd}

func (w pageWriter) byState() *Table {
	officers := min(len(w.figures.ByOfficer), sheetLines/2)
	return w.worstFirst("by-state", w.figures.ByState, ofStates, sheetLines-officers)
}

func (w pageWriter) byOfficer() *Table {
	states := min(len(withAny(w.figures.ByState, ofStates)), sheetLines/2)
	return w.worstFirst("by-officer", w.figures.ByOfficer, ourActs, sheetLines-states)
}

// worstFirst returns a table that takes at most limit lines on the sheet of a month. The groups
// with late or open waits come first, so that those are the last to lose their own line.
func (w pageWriter) worstFirst(name string, groups []Group, measures []Measure, limit int) *Table {
	t := w.breakdown(name, measures)
	groups = withAny(groups, measures)
	slices.SortStableFunc(groups, func(a, b Group) int {
		x, y := a.Times.total(measures...), b.Times.total(measures...)
		return cmp.Or(y.Late-x.Late, y.Open-x.Open, y.Count-x.Count)
	})
	for _, g := range groups {
		t.Lines = append(t.Lines, w.line(w.Isolate(w.Named(g.Name)), g, measures))
	}

	f := w.figures
	if isOneSheet := f.Status == hotline.Actual && f.Until-f.From <= 31*day; !isOneSheet || len(groups) <= limit {
		return t
	}
	var rest []wait
	for i := limit - 1; i < len(groups); i++ {
		t.Lines[i].OnlyOnScreen = true
		rest = append(rest, groups[i].waits...)
	}
	others := w.line(w.say("others", "count", strconv.Itoa(len(groups)-limit+1)), newGroup("", rest), measures)
	others.OnlyInPrint = true
	t.Lines = append(t.Lines, others)
	return t
}

func (w pageWriter) breakdown(name string, measures []Measure) *Table {
	t := &Table{ID: name, Heading: w.say(name), Columns: []string{""}}
	for _, m := range measures {
		t.Columns = append(t.Columns, w.say("column-"+string(m)))
	}
	return t
}

func (w pageWriter) line(name string, g Group, measures []Measure) Line {
	cells := []Cell{{Text: name}}
	for _, m := range measures {
		cells = append(cells, w.brief(g.Times[m]))
	}
	return Line{Cells: cells}
}

func withAny(groups []Group, measures []Measure) []Group {
	return seq.Filter(groups, func(g Group) bool { return g.Times.total(measures...).Count > 0 })
}
