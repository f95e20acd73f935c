// Package split is the reader's first step. It decodes a text ([Decode]), and cuts it by its syntax
// into parts ([Splitter.Parts]): records of named values, free lines, and the prose around them.
//
// It looks at names only to tell a header from a sentence, and decides no role. If a value is cut
// in two, lands in the wrong column or under the wrong name, or a line is taken for another kind of
// line, fix it here.
package split

import (
	"iter"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/lazy"
	"example.org/hotline/ops/input/reading/correction"
	"example.org/hotline/ops/input/reading/field"
	"example.org/hotline/ops/input/reading/values"
)

// Shape is what some lines look like.
type Shape uint8

const (
	Directive   Shape = iota // a line that says nothing about rows
	Rule                     // an empty line, or a horizontal rule
	Aside                    // a terminal's command, or a registry's answer
	MailHeader               // Text is the header on one line
	Correction               // of a person
	UndatedNote              // a note of a statement whose rows were copied
	Copied                   // Traffic has a row in Hotline's own form
	Header                   // Head has the names of a table, or the one above a list
	Row                      // Records has the row
	Tree                     // Records has those of a value of JSON or an element of XML
	Line                     // a line with an address, outside a table
	Prose                    // a line without one, or a comment
)

// Part is one or more lines of a text that belong together.
type Part struct {
	Shape      Shape
	Line, Last int // the numbers of its first and its last line
	Text       string
	Marks      values.Marks
	Problem    *values.Problem // why it cannot be read, whatever its shape

	Traffic hotline.Traffic
	Head    *Head
	Records []*Record
	// Pair is set for a line with one name and its value, which may belong to a form.
	Pair *Pair
	// MayBeProse is set for a row without an address, which may be the greeting below its table.
	MayBeProse bool
	// Misfit is set for a line below a header with aligned columns, if it has other cells than
	// those.
	Misfit string
	// Leading is the number before a line outside a table. Text and Records are without it.
	Leading Leading
}

// Pair is a line such as "Source: 198.51.100.77".
type Pair struct {
	Field
	Title string // its name as it is written
	Colon bool   // a colon and a space follow that
}

// Splitter cuts one text into parts.
type Splitter struct {
	Names field.Names // not nil
	// WithoutClientText empties the members of JSON that a [Skeleton] leaves out.
	WithoutClientText bool

	tried    field.Names // see tryName
	table    *pastedTable
	inWhois  bool // the line belongs to the answer of a registry
	inStream bool
	notJSON  int // how often a text began like JSON and was none
	notXML   int // the same for XML
	copied   int // see maxCopied
}

// Parts yields the parts of some lines in their order.
func (s *Splitter) Parts(lines []string) iter.Seq[Part] {
	return func(yield func(Part) bool) {
		for i := 0; i < len(lines); {
			p := s.PartAt(lines, i)
			if !yield(p) {
				return
			}
			i = p.Last
		}
	}
}

// PartAt returns the part that begins at index i. The parts before it must have been taken.
func (s *Splitter) PartAt(lines []string, i int) Part {
	p, n := s.aside(lines, i)
	if n == 0 {
		var title values.Marks
		title.ReadTitle(strings.TrimSpace(lines[i]))
		if leading, rest := leadingNumber(lines, i); leading.Number != 0 && s.table == nil {
			p, n = s.next([]string{rest})
			p.Leading = leading
		} else {
			p, n = s.next(lines[i:])
		}
		title.Add(p.Marks)
		p.Marks = title
	}
	p.Line, p.Last = i+1, i+n
	return p
}

// BeginBatch resets the limits on work, which hold for each batch of a stream by itself.
func (s *Splitter) BeginBatch() { s.inStream, s.notJSON, s.notXML, s.copied = true, 0, 0, 0 }

// next returns the part that begins with the first line, and how many lines it has.
func (s *Splitter) next(lines []string) (p Part, n int) {
	line := strings.TrimSpace(lines[0])
	if p, ok := lineByItself(lines[0]); ok {
		return p, 1
	} else if p, n := s.element(lines); n > 0 {
		return p, n
	} else if p, n := s.JSON(lines); n > 0 {
		return p, n
	}
	if values.ContainsFold(line, `"xarf_`, `"classification`, `"note"`) && memberOfFormat().MatchString(line) || s.opensObjectOfEnd(line) {
		return Part{Problem: values.NewProblem(values.Unreadable, line)}, 1
	}
	found, _ := values.FindAddresses(line)
	if len(found) == 0 && len(line) <= maxHeader {
		if head := s.readHeader(lines[0], lines[1:]); head != nil {
			return Part{Shape: Header, Head: head}, 1
		}
	}
	if strings.HasPrefix(line, "#") && !listNumber().MatchString(line) && !strings.HasPrefix(line, "##") {
		return Part{Shape: Prose, Text: line}, 1
	}
	var row Part
	if s.table != nil {
		if row, n = s.table.row(lines, len(found) > 0); n > 0 {
			return row, n
		}
	}
	p, n = s.loose(line, len(found) > 0, lines[1:])
	p.Misfit = row.Misfit
	return p, n
}

// lineByItself returns the part of a line that means the same wherever it stands.
func lineByItself(whole string) (p Part, ok bool) {
	line := strings.TrimSpace(whole)
	t, rest := hotline.Traffic{}, []string{line}
	if strings.Contains(line, "observ") { // Each other line would cost an error's text.
		t, rest = hotline.SplitTraffic(rest)
	}
	switch p.Text = line; {
	case len(line) > MaxLine:
		p.Problem = values.NewProblem(values.Unreadable, line)
	case IsRule(line):
		p.Shape = Rule
	case len(rest) == 0:
		p.Shape, p.Traffic = Copied, t
	case strings.HasPrefix(whole, correction.FilePrefix):
	case strings.HasPrefix(line, correction.Prefix):
		p.Shape = Correction
	case values.IsUndatedNote(line):
		p.Shape = UndatedNote
	default:
		return p, line[0] == '#' && zeekDirective().MatchString(line)
	}
	return p, true
}

var listNumber = lazy.Regexp(`^\s*(?:#\d+[.:)]?|\d{1,3}[.)]|\[\d{1,3}\]|[-*•])\s+`)

// OutsideTable returns what a row with MayBeProse is if it is no row.
func (s *Splitter) OutsideTable(row Part) Part {
	p, _ := s.loose(strings.TrimSpace(row.Text), false, nil)
	return p
}

// loose is next for a line outside a table.
func (s *Splitter) loose(line string, hasAddress bool, next []string) (p Part, n int) {
	if item := listNumber().ReplaceAllString(line, ""); !values.IsDigit(line[0]) || !strings.HasPrefix(values.MarkMonths(item), "\x01") {
		line = item // but not "21. April"
	}
	if whole, n := unwrap(line, next); n > 1 {
		p = Part{Shape: Line, Text: whole}
		p.Marks.ReadTitle(whole)
		return p, n
	}
	p = Part{Shape: Prose, Text: line, Pair: s.pair(line)}
	if hasAddress {
		p.Shape = Line
	} else if values.Mistyped().MatchString(line) && !values.IsTime(line) {
		p.Problem = values.NewProblem(values.Unreadable, line)
	}
	return p, 1
}

// zeekDirective matches the lines around a Zeek log, except the one that names its columns.
var zeekDirective = lazy.Regexp(`^#(?:separator|set_separator|empty_field|unset_field|path|open|close|types)\s`)

// continuation matches a line that begins with a field, perhaps after flags such as DF or SYN.
var continuation = lazy.Regexp(`^(?:[A-Z]{2,3} )*([A-Za-z][\w-]*=)`)

// verboseHeader matches the header of IP, which tcpdump -v prints on a line before the addresses.
var verboseHeader = lazy.Regexp(`^(.*\bIP )\(tos .*, proto (\w+) \(\d+\), length \d+.*\)$`)

// unwrap joins a line of fields with the next ones, if a mail program or tcpdump has wrapped it,
// and returns how many lines that took. A name that comes again begins another row.
func unwrap(line string, next []string) (whole string, n int) {
	const mostLines = 24
	if strings.Contains(line, "IP (tos ") && len(next) > 0 && len(next[0]) <= MaxLine && strings.Contains(next[0], " > ") {
		if m := verboseHeader().FindStringSubmatch(line); m != nil {
			return m[1] + m[2] + " " + strings.TrimSpace(next[0]), 2
		}
	}
	for n = 1; n < mostLines && n <= len(next) && strings.Contains(line, "="); n++ {
		more := strings.TrimSpace(next[n-1])
		if !mayContinue(line, more) || !continuation().MatchString(more) || len(line)+len(more) > MaxLine ||
			strings.Count(line, "=") < 2 && !strings.Contains(line, " IN=") {
			break
		}
		names := map[string]bool{}
		for word := range strings.SplitSeq(line, " ") {
			if name, _, ok := strings.Cut(word, "="); ok {
				names[name] = true
			}
		}
		own, _, _ := strings.Cut(more, "[SRC=") // An ICMP error quotes a packet, with the same names.
		if strings.LastIndex(line, "[SRC=") > strings.LastIndex(line, "]") && !strings.Contains(own, "SRC=") {
			own = ""
		}
		for word := range strings.SplitSeq(own, " ") {
			// Netfilter has these names for both the packet and its content.
			if name, _, ok := strings.Cut(word, "="); ok && !values.HasWord("LEN ID", name) && names[name] {
				return line, n
			}
		}
		line += " " + more
	}
	return line, n
}

// mayContinue spares the lines of a log the search of unwrap. The next one begins with its time, or
// with the same name.
func mayContinue(line, more string) bool {
	name, _, _ := strings.Cut(more, "=")
	beginsAlike := name != more && strings.HasPrefix(line, more[:len(name)+1])
	isAnotherRow := beginsAlike && !values.HasWord("LEN ID", name) && !strings.Contains(name, " ") && !strings.Contains(line, "[SRC=")
	return more != "" && values.IsLetter(rune(more[0])) && !isAnotherRow
}

// pairLine matches a line with one name and its value.
var pairLine = lazy.Regexp(`^([\pL@_][\pL\d ()+/._-]{0,40}?)\s*(?::\s+|:|\t|=|\s{2,})\s*(\S.*)$`)

// kibanaLine matches a name and its value in Kibana's view of one document.
var kibanaLine = lazy.Regexp(`^(?:@timestamp|[a-z]+(?:\.[a-z_]+)+) [^\s:=]`)

// pair returns the name and the value of a line that has one of each, or nil.
func (s *Splitter) pair(line string) *Pair {
	const longest = 4 << 10
	if len(line) > longest || line == "" || values.IsDigit(line[0]) || !values.ContainsFold(line, ":", "=", ".", "@", "\t", "  ") {
		return nil
	} else if kibanaLine().MatchString(line) {
		line = strings.Replace(line, " ", ": ", 1)
	}
	m := pairLine().FindStringSubmatch(line)
	if m == nil || values.IsDigit(m[1][len(m[1])-1]) && values.IsDigit(m[2][0]) && line == m[1]+":"+m[2] { // the colon of a time
		return nil
	}
	return &Pair{NewField(m[1], strings.TrimRight(m[2], ",;"), s.Names.Kind(m[1])), m[1], strings.HasPrefix(line[len(m[1]):], ": ")}
}
