// Package terminal prints the models of package words as text, with columns, wrapping and colours.
// It has no key and opens no connection. Start at [Sheet].
//
// Other programs use [example.org/hotline/ops/client].
package terminal

import (
	"cmp"
	"fmt"
	"io"
	"strconv"
	"strings"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/ops/officer/prose"
	"example.org/hotline/ops/officer/words"
)

// Sheet prints views on a terminal or into a file, in the language of its codebook.
type Sheet struct {
	*codebook.Book
	io.Writer
	Colour  bool           // whether the output supports ANSI colours
	Columns int            // terminal width; 0 if unknown or not a terminal
	Zone    *time.Location // zone of the local time shown after UTC; nil for UTC only
	Verbose bool           // also print the protocol's own terms and numbers
	Now     hotline.Time   // if not 0, a deadline also says how far away it is
	NoAck   bool           // see words.Formatter
	Brief   bool           // see words.Fields
	Heading hotline.TLP    // see words.Formatter

	widths map[string]int // cached column widths, by codebook group
}

// NewSheet returns a sheet without colours.
func NewSheet(w io.Writer, b *codebook.Book) *Sheet {
	return &Sheet{Book: b, Writer: w, widths: map[string]int{}}
}

// Write prints text with its addresses kept apart from right-to-left words. An address must not be
// split between two calls.
func (p *Sheet) Write(text []byte) (int, error) {
	if _, err := io.WriteString(p.Writer, words.IsolateAddresses(string(text))); err != nil {
		return 0, err
	}
	return len(text), nil
}

// Line prints one line.
func (p *Sheet) Line(parts ...string) { fmt.Fprintln(p, strings.Join(parts, "  ")) }

// Field prints a value next to its codebook label. The value must be in the reader's language, or
// wrapped in Unicode bidi isolates.
func (p *Sheet) Field(label, value string) {
	p.WriteRows(words.Row{Label: label, Name: p.Label(label), Value: value})
}

// WriteRows prints names and values in two columns, and remarks with a bullet.
func (p *Sheet) WriteRows(rows ...words.Row) {
	width := p.columnWidth("label", 24)
	for _, r := range rows {
		if r.Label == "" && r.Name == "" {
			if p.Columns > 0 {
				r.Value = strings.Join(Wrap(r.Value, max(minValueWidth, p.Columns-5)), "\n    ")
			}
			fmt.Fprintf(p, "  · %s\n", r.Value)
			continue
		}
		if r.Quote != "" {
			r.Value = p.lineWrapPeerText(r.Name, r.Quote)
		}
		if p.Columns > 0 && !strings.ContainsAny(r.Value, "\x1b\u2068") {
			// Wrapping would split a colour escape or a Unicode bidirectional isolate that spans
			// several words.
			r.Value = strings.Join(Wrap(r.Value, max(minValueWidth, p.Columns-4-max(width, prose.Width(r.Name)))), "\n")
		}
		fmt.Fprintf(p, "  %s %s\n", Pad(r.Name, width),
			strings.ReplaceAll(r.Value, "\n", "\n"+strings.Repeat(" ", width+3)))
	}
}

// Formatter returns a formatter with the sheet's language and time zone.
func (p *Sheet) Formatter() *words.Formatter {
	return &words.Formatter{Book: p.Book, Zone: p.Zone, Compact: true, Plain: !p.Verbose, NoAck: p.NoAck, Heading: p.Heading}
}

// Clock returns a time in UTC, followed by the reader's local time.
func (p *Sheet) Clock(t hotline.Time) string { return p.Formatter().Clock(t) }

// minValueWidth is the width that a value keeps even on the narrowest terminal.
const minValueWidth = 10

// lineWrapPeerText wraps another party's text to the value column. Left to the terminal, a long
// line would continue in the first column, where it could pass for this program's output.
func (p *Sheet) lineWrapPeerText(rowLabel, text string) string {
	isRightToLeft := prose.Direction(text, "") == "rtl"
	if p.Columns == 0 && !isRightToLeft {
		return p.Isolate(text)
	}
	lines := strings.Split(text, "\n")
	if p.Columns > 0 {
		lines = Wrap(text, max(minValueWidth, p.Columns-4-max(p.columnWidth("label", 24), prose.Width(rowLabel))))
	}
	for i, line := range lines {
		if isRightToLeft {
			line = prose.MarkRightToLeft(line)
		}
		lines[i] = p.Isolate(line)
	}
	return strings.Join(lines, "\n")
}

// Wrap breaks a text into lines of at most room columns, between words where it can.
func Wrap(text string, room int) (lines []string) {
	for line := range strings.SplitSeq(strings.ReplaceAll(text, "\t", "    "), "\n") {
		for prose.Width(line) > room {
			part := prose.Cut(line, room)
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

// WriteNotice prints the remark that a translation is unreviewed, but only into files and pipes,
// whose text may be passed on. A terminal shows it when the language is chosen.
func (p *Sheet) WriteNotice() {
	if p.Columns > 0 {
		return
	}
	for _, text := range p.Notice() {
		fmt.Fprintln(p, p.Isolate(text))
	}
}

// columnWidth returns the width of the longest text in a codebook table, up to maxWidth.
func (p *Sheet) columnWidth(codebookTable string, maxWidth int) int {
	if n, ok := p.widths[codebookTable]; ok {
		return n
	}
	n := 0
	for _, k := range p.Keys() {
		if strings.HasPrefix(string(k), codebookTable+".") {
			n = max(n, prose.Width(p.Text(k)))
		}
	}
	p.widths[codebookTable] = min(n, maxWidth)
	return p.widths[codebookTable]
}

// Column pads text to the width of the longest text in a codebook group.
func (p *Sheet) Column(codebookGroup, textToPad string) string {
	return Pad(textToPad, p.columnWidth(codebookGroup, 16))
}

// headerColumns returns a statement's precedence, status and kind as aligned columns.
func (p *Sheet) headerColumns(precedence hotline.Precedence, s hotline.Status, k hotline.Kind) string {
	return p.Column("precedence", p.Precedence(precedence)) + " " + p.Column("status", p.Status(s)) + " " +
		p.Column("kind", p.Kind(k))
}

// bidiIsolatedLine returns untrusted text as one printable line that cannot reorder the text around
// it.
func (p *Sheet) bidiIsolatedLine(text string) string { return p.Isolate(prose.OneLine(text)) }

// command returns one of our commands as the reader must type it.
func (p *Sheet) command(text string) string { return p.Isolate(codebook.Command(p.Book, text)) }

// withLabel ends the first line of a row with the label of what the row quotes, unless that is 0.
func (p *Sheet) withLabel(line string, label hotline.TLP) string {
	if label == 0 {
		return line
	}
	return line + "  " + p.Isolate(label.String())
}

// party returns a party's code, with its name if it has one.
func (p *Sheet) party(code hotline.Party) string { return p.Isolate(p.Named(string(code))) }

// Sign returns the symbol of a status (ACTUAL, EXERCISE or TEST), in that status's colour.
func (p *Sheet) Sign(exerciseStatus hotline.Status) string {
	return p.Paint(exerciseStatus, p.Isolate(codebook.MarkOf(exerciseStatus).Sign))
}

// Paint returns a text in the colour for ACTUAL, EXERCISE or TEST.
func (p *Sheet) Paint(exerciseStatus hotline.Status, textToColour string) string {
	if !p.Colour {
		return textToColour
	}
	return codebook.MarkOf(exerciseStatus).Paint(textToColour)
}

// Signed returns the coloured symbol for ACTUAL, EXERCISE or TEST, followed by the status's name.
// It has nothing to do with signatures.
func (p *Sheet) Signed(exerciseStatus hotline.Status) string {
	return p.Sign(exerciseStatus) + " " + p.Status(exerciseStatus)
}

// writeTable prints rows in columns as wide as their widest cell.
func (p *Sheet) writeTable(rows [][]string) {
	var widths []int
	for _, row := range rows {
		for i, cell := range row {
			if i == len(widths) {
				widths = append(widths, 0)
			}
			widths[i] = max(widths[i], prose.Width(cell))
		}
	}
	for _, row := range rows {
		var b strings.Builder
		for i, cell := range row {
			b.WriteString(Pad(p.bidiIsolatedLine(cmp.Or(cell, "-")), widths[i]))
			b.WriteString("  ")
		}
		p.Line(strings.TrimRight(b.String(), " "))
	}
}

// Pad fills a text with spaces to n columns.
func Pad(s string, n int) string { return s + strings.Repeat(" ", max(0, n-prose.Width(s))) }

// Short truncates a line to the terminal's width, less reservedColumns.
func (p *Sheet) Short(lineToTruncate string, reservedColumns int) string {
	if p.Columns == 0 || prose.Width(lineToTruncate) <= p.Columns-reservedColumns {
		return lineToTruncate
	}
	return prose.Cut(lineToTruncate, max(minValueWidth, p.Columns-reservedColumns-1)) + "…"
}

// Hour returns the local time of day on a terminal, and otherwise the full time in UTC.
func (p *Sheet) Hour(t hotline.Time) string {
	if p.Zone == nil || t == 0 {
		return prose.Clock(t)
	}
	return t.Std().In(p.Zone).Format("15:04:05")
}

func decimal(n uint64) string { return strconv.FormatUint(n, 10) }
