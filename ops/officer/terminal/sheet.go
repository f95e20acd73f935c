// Package terminal prints the models of package view as text, with columns, wrapping and colours.
// It has no key and opens no connection.
package terminal

import (
	"cmp"
	"fmt"
	"io"
	"strings"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/ops/officer/view"
)

// Sheet prints views on a terminal or into a file, in the language of its book.
type Sheet struct {
	*codebook.Book
	io.Writer
	Colour  bool           // the writer shows ANSI colours
	Columns int            // of the terminal; 0: unknown, or no terminal
	Zone    *time.Location // of the local time beside UTC; nil: none

	widths  map[string]int // of columns, by group of codes
	capture *[]view.Row    // set only by the deprecated Rows
}

// NewSheet returns a sheet without colours.
func NewSheet(w io.Writer, b *codebook.Book) *Sheet {
	return &Sheet{Book: b, Writer: w, widths: map[string]int{}}
}

// Line prints one line.
func (p *Sheet) Line(parts ...string) { fmt.Fprintln(p, strings.Join(parts, "  ")) }

// Field prints a value, which must be isolated or in the reader's language, under a codebook label.
func (p *Sheet) Field(label, value string) {
	p.WriteRows(view.Row{Label: label, Name: p.Label(label), Value: value})
}

// WriteRows prints names and values in two columns, and remarks with a bullet.
func (p *Sheet) WriteRows(rows ...view.Row) {
	if p.capture != nil {
		*p.capture = append(*p.capture, rows...)
		return
	}
	width := p.width("label", 24)
	for _, r := range rows {
		if r.Label == "" && r.Name == "" {
			if p.Columns > 0 {
				r.Value = strings.Join(Wrap(r.Value, max(leastRoom, p.Columns-5)), "\n    ")
			}
			fmt.Fprintf(p, "  · %s\n", r.Value)
			continue
		}
		if r.Quote != "" {
			r.Value = p.quoted(r.Name, r.Quote)
		}
		if p.Columns > 0 && !strings.ContainsAny(r.Value, "\x1b\u2068") {
			// Wrapping would break a colour or an isolate that spans several words.
			r.Value = strings.Join(Wrap(r.Value, max(leastRoom, p.Columns-4-max(width, view.Width(r.Name)))), "\n")
		}
		fmt.Fprintf(p, "  %s %s\n", Pad(r.Name, width), strings.ReplaceAll(r.Value, "\n", "\n"+strings.Repeat(" ", width+3)))
	}
}

// Formatter returns a formatter with the sheet's language and time zone.
func (p *Sheet) Formatter() *view.Formatter {
	return &view.Formatter{Book: p.Book, Zone: p.Zone, Compact: p.capture == nil}
}

// Clock returns a time in UTC, followed by the reader's local time.
func (p *Sheet) Clock(t hotline.Time) string { return p.Formatter().Clock(t) }

// leastRoom is the number of columns that a text gets beside its label on the narrowest terminal.
const leastRoom = 10

// quoted breaks a text of another party to the room beside its label. A terminal would continue a
// long line in the first column, and there a reader expects only lines of this program.
func (p *Sheet) quoted(name, text string) string {
	if p.Columns == 0 {
		return p.Isolate(text)
	}
	lines := Wrap(text, max(leastRoom, p.Columns-4-max(p.width("label", 24), view.Width(name))))
	for i := range lines {
		lines[i] = p.Isolate(lines[i])
	}
	return strings.Join(lines, "\n")
}

// Wrap breaks a text into lines of at most room columns, between words where it can.
func Wrap(text string, room int) (lines []string) {
	for line := range strings.SplitSeq(strings.ReplaceAll(text, "\t", "    "), "\n") {
		for view.Width(line) > room {
			part := view.Cut(line, room)
			if i := strings.LastIndexByte(part, ' '); i >= 0 {
				part = part[:i+1]
			}
			lines = append(lines, part)
			line = line[len(part):]
		}
		lines = append(lines, line)
	}
	return lines
}

// WriteNotice prints the remark on an unreviewed translation, if the book has one and the writer is
// no terminal: the remark goes with a text that is handed on. At a terminal the remark stands where
// the reader chooses a language.
func (p *Sheet) WriteNotice() {
	if p.Columns > 0 {
		return
	}
	for _, text := range p.Notice() {
		fmt.Fprintln(p, p.Isolate(text))
	}
}

// width returns the width of a column for a group's texts, at most most.
func (p *Sheet) width(group string, most int) int {
	if n, ok := p.widths[group]; ok {
		return n
	}
	n := 0
	for _, k := range p.Keys() {
		if strings.HasPrefix(string(k), group+".") {
			n = max(n, view.Width(p.Text(k)))
		}
	}
	p.widths[group] = min(n, most)
	return p.widths[group]
}

// Column pads a text of a group to the group's column.
func (p *Sheet) Column(group, text string) string { return Pad(text, p.width(group, 16)) }

// Sign returns the sign of a status, in its colour.
func (p *Sheet) Sign(s hotline.Status) string { return p.Paint(s, p.Isolate(codebook.MarkOf(s).Sign)) }

// Paint returns a text in the colour of a status.
func (p *Sheet) Paint(s hotline.Status, text string) string {
	if !p.Colour {
		return text
	}
	return codebook.MarkOf(s).Paint(text)
}

// Signed returns the sign and the word of a status.
func (p *Sheet) Signed(s hotline.Status) string { return p.Sign(s) + " " + p.Status(s) }

// table prints rows in columns as wide as their widest cell.
func (p *Sheet) table(rows [][]string) {
	var widths []int
	for _, row := range rows {
		for i, cell := range row {
			if i == len(widths) {
				widths = append(widths, 0)
			}
			widths[i] = max(widths[i], view.Width(cell))
		}
	}
	for _, row := range rows {
		var b strings.Builder
		for i, cell := range row {
			b.WriteString(Pad(p.Isolate(view.OneLine(cmp.Or(cell, "-"))), widths[i]))
			b.WriteString("  ")
		}
		p.Line(strings.TrimRight(b.String(), " "))
	}
}

// Pad fills a text with blanks to n columns.
func Pad(s string, n int) string { return s + strings.Repeat(" ", max(0, n-view.Width(s))) }

// Short returns the beginning of a line that fits the terminal behind an indentation.
func (p *Sheet) Short(line string, indent int) string {
	if p.Columns == 0 || view.Width(line) <= p.Columns-indent {
		return line
	}
	return view.Cut(line, max(leastRoom, p.Columns-indent-1)) + "…"
}

// Hour returns the time of day in the reader's zone for a line of news on a terminal, and else the
// whole time in UTC.
func (p *Sheet) Hour(t hotline.Time) string {
	if p.Zone == nil || t == 0 {
		return view.Clock(t)
	}
	return time.UnixMilli(int64(t)).In(p.Zone).Format("15:04:05")
}
