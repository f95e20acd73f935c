package officer

import (
	"cmp"
	"fmt"
	"io"
	"strings"
	"time"
	"unicode"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
)

// Sheet writes views as text, in the language of its book.
type Sheet struct {
	*codebook.Book
	io.Writer
	Colour  bool           // the writer shows ANSI colours
	Columns int            // of the terminal; 0: unknown, or no terminal
	Zone    *time.Location // of the local time beside UTC; nil: none

	widths map[string]int // of columns, by group of codes
	rows   *[]Row         // gets the fields in place of the writer; nil: the writer gets them
}

// Row is one field of a view, in the language of its book.
type Row struct {
	Label string // name of the field in the book's labels; "": the field has none
	Name  string
	Value string // may have several lines
}

// Rows returns the fields that write prints on a sheet, and the texts about the limits of a
// statement's meaning as rows without a name. Other lines are left out. Times have this machine's
// local time beside them.
func Rows(b *codebook.Book, write func(*Sheet)) []Row {
	var rows []Row
	p := NewSheet(io.Discard, b)
	p.rows, p.Zone = &rows, time.Local
	write(p)
	return rows
}

// NewSheet returns a sheet without colours.
func NewSheet(w io.Writer, b *codebook.Book) *Sheet {
	return &Sheet{Book: b, Writer: w, widths: map[string]int{}}
}

// Line prints one line.
func (p *Sheet) Line(parts ...string) { fmt.Fprintln(p, strings.Join(parts, "  ")) }

// Field prints a value under the label of the book. The value is isolated or in the reader's
// language.
func (p *Sheet) Field(label, value string) { p.row(label, p.Label(label), value) }

// named prints a value under a name that is no label of the book.
func (p *Sheet) named(name, value string) { p.row("", name, value) }

// row prints a value under a name. Further lines of the value are indented.
func (p *Sheet) row(label, name, value string) {
	if p.rows != nil {
		*p.rows = append(*p.rows, Row{label, name, value})
		return
	}
	width := p.width("label", 24)
	if p.Columns > 0 && !strings.ContainsAny(value, "\x1b\u2068") {
		// a colour or a change of direction reaches over several words
		value = strings.Join(Wrap(value, max(leastRoom, p.Columns-4-max(width, Width(name)))), "\n")
	}
	fmt.Fprintf(p, "  %s %s\n", Pad(name, width), strings.ReplaceAll(value, "\n", "\n"+strings.Repeat(" ", width+3)))
}

// given prints a value that is the same in every language.
func (p *Sheet) given(label, value string) { p.Field(label, p.Isolate(value)) }

// words prints free text as its author wrote it, with the language that the author named.
func (p *Sheet) words(label, language, text string) {
	name := p.Label(label)
	if language != "" {
		name += " (" + p.Isolate(language) + ")"
	}
	p.row(label, name, p.quoted(name, text))
}

// leastRoom is the number of columns that a text gets beside its label on the narrowest terminal.
const leastRoom = 10

// quoted breaks a text of another party to the room beside its label. A terminal would continue a
// long line in the first column, and there a reader expects only lines of this program.
func (p *Sheet) quoted(name, text string) string {
	if p.Columns == 0 {
		return p.Isolate(text)
	}
	lines := Wrap(text, max(leastRoom, p.Columns-4-max(p.width("label", 24), Width(name))))
	for i := range lines {
		lines[i] = p.Isolate(lines[i])
	}
	return strings.Join(lines, "\n")
}

// Wrap breaks a text into lines of at most room columns, between words where it can.
func Wrap(text string, room int) (lines []string) {
	for line := range strings.SplitSeq(strings.ReplaceAll(text, "\t", "    "), "\n") {
		for Width(line) > room {
			part := Cut(line, room)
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

// fixed prints a text of the book that stands beside a statement and is no part of it.
func (p *Sheet) fixed(name string) {
	if p.rows != nil {
		*p.rows = append(*p.rows, Row{Value: p.Fixed(name)})
		return
	}
	text := p.Fixed(name)
	if p.Columns > 0 {
		text = strings.Join(Wrap(text, max(leastRoom, p.Columns-5)), "\n    ")
	}
	fmt.Fprintf(p, "  · %s\n", text)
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
			n = max(n, Width(p.Text(k)))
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

// parties returns codes in the form that a command takes. In a view they can stand on several
// lines, and no code is cut in two.
func (p *Sheet) parties(list []hotline.Party) string {
	if p.rows != nil {
		return p.Isolate(strings.Join(hotline.Strings(list), ", "))
	}
	return p.Isolate(JoinParties(list))
}

func (p *Sheet) yesNo(answers []bool) string {
	var s []string
	for _, a := range answers {
		s = append(s, p.Say(map[bool]string{true: "yes", false: "no"}[a]))
	}
	return p.List(s)
}

// table prints rows in columns as wide as their widest cell.
func (p *Sheet) table(rows [][]string) {
	var widths []int
	for _, row := range rows {
		for i, cell := range row {
			if i == len(widths) {
				widths = append(widths, 0)
			}
			widths[i] = max(widths[i], Width(cell))
		}
	}
	for _, row := range rows {
		var b strings.Builder
		for i, cell := range row {
			b.WriteString(Pad(p.Isolate(OneLine(cmp.Or(cell, "-"))), widths[i]))
			b.WriteString("  ")
		}
		p.Line(strings.TrimRight(b.String(), " "))
	}
}

// Pad fills a text with blanks to n columns.
func Pad(s string, n int) string { return s + strings.Repeat(" ", max(0, n-Width(s))) }

// Width returns the number of columns that a text takes on a terminal: two for a wide character
// (Unicode UAX #11, W and F, as far as texts of the codebook use them), none for a combining mark
// or an isolate.
func Width(s string) int {
	n := 0
	for _, r := range s {
		n += widthOf(r)
	}
	return n
}

func widthOf(r rune) int {
	switch {
	case unicode.In(r, unicode.Mn, unicode.Me, unicode.Cf):
		return 0
	case r >= 0x1100 && r <= 0x115f, r >= 0x2e80 && r <= 0xa4cf, r >= 0xac00 && r <= 0xd7a3, r >= 0xf900 && r <= 0xfaff,
		r >= 0xfe30 && r <= 0xfe4f, r >= 0xff01 && r <= 0xff60, r >= 0xffe0 && r <= 0xffe6, r >= 0x1f300 &&
			r <= 0x1faff, r >= 0x20000 && r <= 0x3fffd:
		return 2
	}
	return 1
}

// Cut returns the beginning of a text that fits n columns.
func Cut(s string, n int) string {
	for i, r := range s {
		if n -= widthOf(r); n < 0 {
			return s[:i]
		}
	}
	return s
}

// Short returns the beginning of a line that fits the terminal behind an indentation.
func (p *Sheet) Short(line string, indent int) string {
	if p.Columns == 0 || Width(line) <= p.Columns-indent {
		return line
	}
	return Cut(line, max(leastRoom, p.Columns-indent-1)) + "…"
}

// Clock returns a time as ISO 8601 in UTC, the same in every language.
func Clock(t hotline.Time) string {
	if t == 0 {
		return "-"
	}
	return time.UnixMilli(int64(t)).UTC().Format("2006-01-02T15:04:05Z")
}

// Clock returns a time in UTC, with the time of the reader's zone beside it, and the day where it
// is another one there.
func (p *Sheet) Clock(t hotline.Time) string {
	if p.Zone == nil || t == 0 {
		return Clock(t)
	}
	local := time.UnixMilli(int64(t)).In(p.Zone)
	if _, offset := local.Zone(); offset == 0 {
		return Clock(t)
	}
	if local.Day() != local.UTC().Day() {
		return Clock(t) + local.Format(" (2006-01-02 15:04 MST)")
	}
	return Clock(t) + local.Format(" (15:04 MST)")
}

// Hour returns the time of day in the reader's zone for a line of news on a terminal, and else the
// whole time in UTC.
func (p *Sheet) Hour(t hotline.Time) string {
	if p.Zone == nil || t == 0 {
		return Clock(t)
	}
	return time.UnixMilli(int64(t)).In(p.Zone).Format("15:04:05")
}

// Span returns a duration as 1:02:03, with a minus before a negative one.
func Span(d time.Duration) string {
	sign := ""
	if d < 0 {
		sign, d = "-", -d
	}
	s := int(d / time.Second)
	if s >= 3600 {
		return fmt.Sprintf("%s%d:%02d:%02d", sign, s/3600, s/60%60, s%60)
	}
	return fmt.Sprintf("%s%d:%02d", sign, s/60, s%60)
}

// JoinParties returns party codes with commas between them.
func JoinParties(list []hotline.Party) string { return strings.Join(hotline.Strings(list), ",") }
