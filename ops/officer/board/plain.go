package board

import (
	"slices"
	"strconv"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
)

// PlainLine is one line of a situation as plain text. It has either Text or Words.
type PlainLine struct {
	Depth int
	Text  string
	Words string       // another party's own, which the screen must mark as a quotation
	Due   hotline.Time // a deadline that the screen must put after Text, or 0
	Tone  Tone
	Todo  *Todo // that the line tells, or nil
}

// Plain lays out all below the heading of a situation, for a terminal, a telephone and the text
// of a handover. Plain text has no bold, so the side with the newer word comes first. clock formats
// the time at which something was said.
func (w *Writer) Plain(t *Text, clock func(hotline.Time) string) []PlainLine {
	p := &plainText{Writer: w, clock: clock}
	for _, r := range t.Table {
		p.addRow(&r)
	}
	for _, part := range t.Parts {
		if part.Heading == "" {
			p.addNotes(0, "", part.Notes)
			continue
		}
		p.lines = append(p.lines, PlainLine{Text: part.Heading})
		p.addNotes(1, "", part.Notes)
	}
	for _, remark := range slices.Concat(t.Stalled, t.Remarks) {
		p.lines = append(p.lines, PlainLine{Text: remark})
	}
	for n := range t.Todo {
		heading := codebook.Key("console.move-ours")
		if t.Todo[n].Item != nil {
			heading = "console.owed-by-us"
		}
		first := len(p.lines)
		p.addNotes(0, w.Text(heading), []Note{t.Todo[n].Note})
		p.lines[first].Todo = &t.Todo[n]
	}
	if t.Awaited != "" {
		p.lines = append(p.lines, PlainLine{Text: t.Awaited})
	}
	return p.lines
}

type plainText struct {
	*Writer
	clock func(hotline.Time) string
	lines []PlainLine
}

func (p *plainText) addRow(r *Row) {
	head := []string{r.States}
	if r.Count > 0 {
		head[0] += " (" + strconv.Itoa(r.Count) + ")"
	}
	if r.Role != "" {
		head = append(head, r.Role)
	}
	if r.Sources != "" {
		head = append(head, p.Say("sample-sources", "count", r.Sources))
	}
	if r.SourcesNote != "" {
		head = append(head, r.SourcesNote)
	}
	p.lines = append(p.lines, PlainLine{Text: strings.Join(head, " · ")})
	they := func() { p.addNotes(1, p.Text("situation.they-say"), r.They) }
	we := func() { p.addNotes(1, p.Text("situation.we-say"), r.We) }
	if slices.ContainsFunc(r.We, func(n Note) bool { return n.IsBold }) {
		we()
		they()
	} else {
		they()
		we()
	}
	p.addNotes(1, p.Text("situation.next"), r.Next)
}

// addNotes adds a line for each note, after a heading that may be "".
func (p *plainText) addNotes(depth int, heading string, notes []Note) {
	for _, n := range notes {
		text := n.Text
		if n.At != 0 {
			text += " (" + p.Isolate(p.clock(n.At)) + ")"
		}
		text = strings.Join(append([]string{text}, n.Details...), " · ")
		if heading != "" {
			text = heading + ": " + text
		}
		p.lines = append(p.lines, PlainLine{Depth: depth, Text: text, Due: n.Due, Tone: n.Tone})
		for _, q := range n.Quotes {
			if q.By != "" {
				p.lines = append(p.lines, PlainLine{Depth: depth + 1, Text: q.By})
			}
			p.lines = append(p.lines, PlainLine{Depth: depth + 1, Words: q.Words})
		}
	}
}
