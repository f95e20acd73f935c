package reading

import (
	"bytes"
	"cmp"
	"net/netip"
	"slices"
	"strings"
	"time"

	"golang.org/x/text/unicode/norm"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/lazy"
	"example.org/hotline/ops/strict"
)

// document sorts the lines of one pasted text into records and the text around them.
type document struct {
	*Result
	records []*record
	newest  map[netip.Addr]bool // the sources and targets of the newest record
	rows    int                 // the most that the records can give
	// The text around the records may state their zone, their day or their time.
	zones       []lineZone
	stamps      []lineStamp
	unreadDate  string   // what may be the day of the records, and was not understood
	unreadZone  string   // the same for their zone
	unreadProse *Problem // the first sentence that cannot be read; it matters only without records
	places      int      // see maxPlaces
	way         way      // the directions that belong to no record
	sent        stamp    // when the mail was sent
	corrections corrections
	mappings    []*mapping       // of a person
	file        ShadowserverFile // what the name of the text's file says

	lines       []string
	line        int
	asides      map[int]bool // the numbers of the lines that skipAsides has skipped
	isXARF      bool
	inWhois     bool // the line belongs to the answer of a registry
	table       *pastedTable
	heading     field   // the role that a line such as "Targets:" gives to the addresses below it
	block       *record // the record that lines such as "Source: 198.51.100.77" are filling
	blockFields *fields
	wrongBlock  *Problem // why a mapping could not read a block
	fields      map[string]field
	notJSON     int  // how often a text began like JSON and was none
	notXML      int  // the same for XML
	copied      int  // see maxCopied
	wrapped     bool // the line is the value of a field

	assigned *record // the newest record that a person's mapping has read
}

type lineZone struct {
	line int
	zone
}

type lineStamp struct {
	line             int
	first, last, day stamp
	ofRow            bool // the day is that of a row, and only completes a time of day
}

// String returns the time as a correction names it.
func (s lineStamp) String() string {
	if !s.first.hasClock {
		return strings.Join(strings.Fields(s.day.text), " ")
	}
	return strings.Join(strings.Fields(s.day.text+time.Time{}.Add(s.first.clock).Format(" 15:04:05 ")+s.first.zone.text), " ")
}

// invisible removes the zero-width and directional characters that text copied from a web page or a
// chat may contain, and undoes the entities and lines that it may have.
var invisible = strings.NewReplacer("\u200b", "", "\u200e", "", "\u200f", "", "\u2060", "", "\u2066", "",
	"\u2067", "", "\u2068", "", "\u2069", "", "\ufeff", "", "\u00ad", "", "\u202a", "", "\u202b", "", "\u202c", "",
	"\x00", " ", "&gt;", ">", "&lt;", "<", "&nbsp;", " ", "│", "|", "“", `"`, "”", `"`)

var colourCode = lazy.Regexp(`\x1b\[[\d;]*[mK]`)

// WithoutColours removes the codes with which programs colour their output for a terminal.
func WithoutColours(text string) string { return colourCode().ReplaceAllString(text, "") }

// maxLines limits the lines of a text, since even the shortest costs time.
const maxLines = 2 * maxRows

// maxLine limits a pasted line in bytes.
const maxLine = 64 << 10

// maxHeader limits the header of a table in bytes.
const maxHeader = 16 << 10

var (
	mailQuote  = lazy.Regexp(`^(?: {0,3}>)+ ?`)
	listNumber = lazy.Regexp(`^\s*(?:#\d+[.:)]?|\d{1,3}[.)]|\[\d{1,3}\]|[-*•])\s+`)
)

// emphasised matches an address between stars, which would otherwise stand for withheld digits.
var emphasised = lazy.Regexp(`\B\*{1,2}(\d+(?:\.\d+){3}(?::\d+)?)\*{1,2}\B`)

func normalize(text string) string {
	if strings.Contains(text, "*") {
		text = emphasised().ReplaceAllString(text, "$1")
	}
	return withPlainTimes(Refang(invisible.Replace(norm.NFKC.String(WithoutColours(text)))))
}

func readDocument(text string, into *Result) (*document, error) {
	plain, err := strict.Text([]byte(text))
	if err != nil {
		return nil, err
	}
	if bytes.Count(plain, []byte("\n")) > maxLines {
		return nil, &Problem{Line: maxLines, Cause: TooManyRows}
	}
	text, wrong := decodeMail(string(plain), into)
	if wrong != nil {
		return nil, wrong
	}
	lines := strings.Split(normalize(text), "\n")
	var written map[string]bool
	if text != string(plain) {
		written = map[string]bool{}
		for line := range strings.Lines(string(plain)) {
			written[strings.TrimSpace(line)] = true
		}
	}
	for i := range lines {
		if strings.HasPrefix(strings.TrimLeft(lines[i], " "), ">") {
			lines[i] = mailQuote().ReplaceAllString(lines[i], "")
		}
		// A correction that only decoding shows is the sender's, and nobody here has seen it.
		if line := strings.TrimSpace(lines[i]); written != nil && !written[line] && strings.HasPrefix(line, correctionPrefix) {
			lines[i] = "# " + line
		}
	}
	d := &document{Result: into, fields: map[string]field{}, lines: lines, asides: map[int]bool{}}
	for i, line := range lines {
		if name, ok := strings.CutPrefix(line, filePrefix); ok {
			d.file = ShadowserverFileNamed(name)
		} else if n, ok := strings.CutPrefix(strings.TrimSpace(line), skipPrefix); ok && 0 < number(n) && number(n) <= i {
			d.ReadTitle(lines[number(n)-1])
			lines[number(n)-1], d.Skipped = "", append(d.Skipped, number(n))
		} else if text, ok := strings.CutPrefix(strings.TrimSpace(line), mapPrefix); ok {
			if wrong := d.readMapping(text); wrong != nil {
				wrong.Line = i + 1
				return nil, wrong
			}
		}
	}
	for i := 0; i < len(lines); {
		d.line = i + 1
		var wrong *Problem
		n := d.skipAsides(lines, i)
		if n == 0 {
			n, wrong = d.readLines(lines, i)
		}
		if i+n >= len(lines) {
			d.endBlock()
		}
		if wrong = cmp.Or(d.wrongBlock, wrong); wrong == nil && len(d.Rows)+d.rows > maxRows {
			wrong = problem(TooManyRows, lines[i])
		}
		if wrong != nil {
			wrong.Line = d.line
			return nil, wrong
		}
		i += n
	}
	return d, nil
}

// fieldNamed remembers the meanings of names, which each line of a log repeats.
func (d *document) fieldNamed(name string) field {
	f, ok := d.fields[name]
	if !ok {
		f = fieldNamed(name)
		d.fields[name] = f
	}
	return f
}

// readLines reads the line at index i, and returns how many lines belong to it.
func (d *document) readLines(lines []string, i int) (n int, wrong *Problem) {
	line := strings.TrimSpace(lines[i])
	d.ReadTitle(line)
	t, rest := hotline.Traffic{}, []string{line}
	if strings.Contains(line, "observ") { // Each other line would cost an error's text.
		t, rest = hotline.SplitTraffic(rest)
	}
	switch {
	case len(line) > maxLine:
		return 1, problem(Unreadable, line)
	case IsRule(line):
		if d.block != nil && d.block.hasAddress() && d.block.first.hasClock {
			d.endBlock()
		}
		if n := len(d.records); n > 0 && d.records[n-1].line == i && line == "" {
			d.heading = otherField
		}
		return 1, nil
	case len(rest) == 0:
		d.Omitted += t.Omitted
		for _, row := range t.Rows {
			d.add(&record{exact: &row}, line)
		}
		return 1, nil
	case strings.HasPrefix(lines[i], filePrefix):
		return 1, nil
	case strings.HasPrefix(line, correctionPrefix):
		d.Corrected = true
		return 1, d.corrections.read(line)
	case IsUndatedNote(line):
		d.corrections.undated = append(d.corrections.undated, line)
		return 1, nil
	case line[0] == '#' && zeekDirective().MatchString(line):
		return 1, nil
	}
	if n, wrong := d.readXML(lines[i:]); n > 0 {
		return n, wrong
	}
	if n, wrong := d.readJSON(lines[i:]); n > 0 {
		return n, wrong
	}
	if containsFold(line, `"xarf_`, `"classification`, `"note"`) && memberOfFormat().MatchString(line) || d.opensObjectOfEnd(line) {
		return 1, problem(Unreadable, line)
	}
	found, _ := findAddresses(line)
	if len(found) == 0 && len(line) <= maxHeader && d.readHeader(lines[i], lines[i+1:]) {
		return 1, nil
	}
	if strings.HasPrefix(line, "#") && !listNumber().MatchString(line) && !strings.HasPrefix(line, "##") {
		d.readText(line)
		return 1, nil
	}
	if d.table != nil {
		if n, wrong := d.readRow(lines[i:], len(found) > 0); n > 0 {
			return n, wrong
		}
	}
	if item := listNumber().ReplaceAllString(line, ""); !isDigit(line[0]) || !strings.HasPrefix(markMonths(item), "\x01") {
		line = item // but not "21. April"
	}
	if whole, n := d.unwrap(line, lines[i+1:]); n > 1 {
		d.ReadTitle(whole)
		return n, d.readLine(whole)
	}
	if used, wrong := d.readBlockLine(line); used || wrong != nil {
		return 1, wrong
	}
	if len(found) > 0 {
		return 1, d.readLine(line)
	}
	if mistyped().MatchString(line) && !isTime(line) {
		return 1, problem(Unreadable, line)
	}
	d.readText(line)
	return 1, nil
}

// zeekDirective matches the lines around a Zeek log, except the one that names its columns.
var zeekDirective = lazy.Regexp(`^#(?:separator|set_separator|empty_field|unset_field|path|open|close|types)\s`)

// continuation matches a line that begins with a field, perhaps after flags such as DF or SYN.
var continuation = lazy.Regexp(`^(?:[A-Z]{2,3} )*([A-Za-z][\w-]*=)`)

// verboseHeader matches the header of IP, which tcpdump -v prints on a line before the addresses.
var verboseHeader = lazy.Regexp(`^(.*\bIP )\(tos .*, proto (\w+) \(\d+\), length \d+.*\)$`)

// unwrap joins a line of fields with the next ones, if a mail program or tcpdump has wrapped it,
// and returns how many lines that took. A name that comes again begins another row.
func (d *document) unwrap(line string, next []string) (whole string, n int) {
	const mostLines = 24
	if strings.Contains(line, "IP (tos ") && len(next) > 0 && len(next[0]) <= maxLine && strings.Contains(next[0], " > ") {
		if m := verboseHeader().FindStringSubmatch(line); m != nil {
			return m[1] + m[2] + " " + strings.TrimSpace(next[0]), 2
		}
	}
	for n = 1; n < mostLines && n <= len(next) && strings.Contains(line, "="); n++ {
		more := strings.TrimSpace(next[n-1])
		if !continuation().MatchString(more) || len(line)+len(more) > maxLine ||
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
			if name, _, ok := strings.Cut(word, "="); ok && !hasWord("LEN ID", name) && names[name] {
				return line, n
			}
		}
		line += " " + more
	}
	return line, n
}

// mistyped matches a line that holds nothing but most of an address.
var mistyped = lazy.Regexp(`^\d+(?:[.,]+\d+){2,}(?::\d+)?$`)

func (d *document) noteUnusedAddresses(text string) (rest string) {
	found, rest := findAddresses(text)
	for _, m := range found {
		if m.broken || m.slash != "" {
			addName(&d.Unused, text[m.from:m.to])
		} else {
			d.noteUnused(m.end)
		}
	}
	return rest
}

func (d *document) noteUnused(ends ...end) {
	for _, e := range ends {
		// A line often repeats its own addresses, which must not fill the list.
		if !d.newest[e.addr] {
			addName(&d.Unused, e.address())
		}
	}
}

var link = lazy.Regexp(`(?:://|\.\pL+/)\S*`)

// readText keeps what a line without a row says about the rows.
func (d *document) readText(line string) {
	d.heading = otherField
	d.Skipped, d.way = append(d.Skipped, d.line), d.way|waysInText(line)
	text := d.noteUnusedAddresses(line)
	if strings.Contains(text, "/") && strings.Contains(text, ".") {
		text = link().ReplaceAllString(text, " ")
	}
	stamps, rest, _ := findStamps(text) // A sentence may hold anything.
	if len(stamps) == 0 && d.unreadDate == "" {
		d.unreadDate = unreadDayIn(rest)
	}
	if !d.readZoneInWords(rest) {
		if z := zoneOfTitle(rest); z.text != "" {
			d.zones = append(d.zones, lineZone{d.line, z})
		}
	}
	var r record
	r.addStamps(text, stamps)
	d.keepStamps(&r, d.line)
}

func (d *document) keepStamps(r *record, line int) {
	if !r.first.isZero() || r.day.month != 0 {
		d.stamps = append(d.stamps, lineStamp{line: line, first: r.first, last: r.last,
			day: stamp{date: cmp.Or(r.first.date, r.day)}})
	}
}

func (d *document) add(r *record, text string) {
	d.endBlock()
	r.line, r.text = cmp.Or(r.line, d.line), text
	d.keep(r)
}

// repeated matches what rsyslog puts between the program's name and a message that came again.
var repeated = lazy.Regexp(`^message repeated (\d{1,9}) times: \[`)

func (d *document) keep(r *record) {
	header, message, _ := strings.Cut(r.text, ": ")
	if m := repeated().FindStringSubmatch(message); m != nil && r.count == 0 && isHeader(header) {
		r.count = uint64(number(m[1]))
	}
	own := cmp.Or(r.ownText, r.text)
	r.packet.readText(own)
	r.way |= waysInText(own)
	d.newest = map[netip.Addr]bool{}
	for _, e := range slices.Concat(r.sources, r.targets) {
		d.newest[e.addr] = true
	}
	d.noteUnused(r.spare...)
	if len(d.records) >= maxShownRecords && !r.unassigned {
		r.fields = nil // Nobody will see them, and they take more memory than the rest.
	}
	d.records, d.rows = append(d.records, r), d.rows+max(1, len(r.sources), len(r.targets), len(r.plain))
}

// blockLine matches a line with one name and its value.
var blockLine = lazy.Regexp(`^([\pL@_][\pL\d ()+/._-]{0,40}?)\s*(?::\s+|:|\t|=|\s{2,})\s*(\S.*)$`)

// kibanaLine matches a name and its value in Kibana's view of one document.
var kibanaLine = lazy.Regexp(`^(?:@timestamp|[a-z]+(?:\.[a-z_]+)+) [^\s:=]`)

// readBlockLine reads a line of a form that has one value on each line.
func (d *document) readBlockLine(line string) (used bool, wrong *Problem) {
	const longest = 4 << 10
	if len(line) > longest || line == "" || isDigit(line[0]) || !containsFold(line, ":", "=", ".", "@", "\t", "  ") {
		return false, nil
	} else if kibanaLine().MatchString(line) {
		line = strings.Replace(line, " ", ": ", 1)
	}
	m := blockLine().FindStringSubmatch(line)
	if m == nil || isDigit(m[1][len(m[1])-1]) && isDigit(m[2][0]) && line == m[1]+":"+m[2] { // the colon of a time
		return false, nil
	}
	x := newMember(m[1], strings.TrimRight(m[2], ",;"), d.fieldNamed(m[1]))
	f, value := x.field, x.value
	d.isXARF = d.isXARF || x.key == "sourcetype"
	if f == otherField && x.whole && strings.HasPrefix(line[len(m[1]):], ": ") {
		d.addToBlock(x) // as in "Gateway: 198.51.100.1"
		return true, nil
	} else if f == otherField || value == "" || f.isAddress() && !x.whole {
		return false, nil
	}
	if x.hasAddress() && (f == labelField || f == flagsField || f == tcpFlagsField) {
		return false, nil // A row follows, as in "TLP:RED 198.51.100.77 -> 203.0.113.60".
	}
	var probe record
	if used, wrong = probe.set(f, value, &d.Marks); !used {
		if wrong != nil && wrong.Cause == Unreadable && x.hasAddress() != f.isAddress() {
			wrong = nil // The line goes on, or is a sentence.
		}
		return false, wrong
	}
	if f == zoneField {
		d.zones = append(d.zones, lineZone{d.line, probe.zone})
	}
	above := d.addToBlock(x)
	switch r := d.block; {
	case f == portField && (above == targetField || d.isXARF): // In X-ARF 0.2 it is always the attacked one.
		f = targetPortField
	case f == portField && above == sourceField && probe.port >= firstClientPort:
		f, r.guessed = sourcePortField, r.guessed|GuessedPort
	case f == firstField, f == lastField:
		r.zone = cmp.Or(r.zone, zoneOfTitle(m[1]))
	case f.isAddress() && r.has(f) && d.blockFields.seen[x.key] == 1: // two names for one role
		r.unassigned = true
	}
	return d.block.set(f, value, &d.Marks)
}

// addToBlock adds a line to the form, and returns the role of the line above it. A field that comes
// again begins the next form, except in a list of addresses.
func (d *document) addToBlock(x member) (above field) {
	if r, v := d.block, d.blockFields; r != nil {
		above = v.list[len(v.list)-1].field
		if x.whole && v.seen[x.key] > 0 && (above != x.field || above == otherField) || !x.whole && r.has(x.field) ||
			r.way != 0 && x.field == directionField {
			d.endBlock()
		}
	}
	if d.block == nil {
		d.blockFields, above = &fields{table: true, line: d.line}, otherField
		d.block = &record{line: d.line, named: true, fields: d.blockFields}
	}
	d.blockFields.add(x)
	return above
}

var besideAddress = lazy.Regexp(`(?i)^(?:[\x00\s,;\[\]]|and|\([^()\x00]*\)|(?:port:? ?)?\d{1,5}(?:/(?:tcp|udp))?$)*$`)

func isBesideAddresses(rest string) bool {
	return strings.Trim(rest, "\x00") == "" || besideAddress().MatchString(rest)
}

func (d *document) endBlock() {
	r, v := d.block, d.blockFields
	if d.block = nil; r == nil {
		return
	}
	var lines []string
	var found []mention
	for _, m := range v.list {
		lines, found = append(lines, m.name+": "+m.value), append(found, m.found...)
	}
	v.text = strings.Join(lines, ", ")
	switch mapped, wrong := d.readMapped(v); {
	case mapped:
		d.wrongBlock = cmp.Or(d.wrongBlock, wrong)
	case len(found) > 0:
		isList := len(r.sources)+len(r.targets) == 0 && len(r.plain) == len(found)
		// Beside records, "Host: 203.0.113.60" is a header of a request or names who reports.
		r.text, r.prose = v.text, !r.first.hasClock && (!r.hasAddress() || isList && len(found) == 1 && v.get("host") != "")
		r.unassigned = r.unassigned || !isList && !r.settleEnds(v)
		d.keep(r)
		for _, m := range v.list {
			if m.field == otherField && !r.unassigned {
				d.noteUnusedAddresses(m.value)
			}
		}
	default:
		d.keepStamps(r, r.line)
		d.way |= r.way
		if r.protocol != "" || r.sourcePort|r.targetPort|r.port != 0 || r.count != 0 {
			addName(&d.Unused, v.text)
		}
	}
}
