package reading

import (
	"maps"
	"slices"
	"strings"

	"example.org/hotline/hotline/lazy"
)

// Box is what a desk shows of a pasted text, so that a person sees how it was read and can change it.
type Box struct {
	// Samples has the first record of each layout.
	Samples []Sample
	// Likely settles the samples that are not certain, or is nil.
	Likely *Offer
	// Names has the words that look like a domain or a hash, outside headers and whois answers.
	Names []string
}

// Sample is the text of a record, cut into its values and what is between them.
type Sample struct {
	Line    int
	Certain bool // its roles need no confirmation
	Pieces  []Piece
	// Leave is the correction that leaves out the records like this.
	Leave string
}

// Piece is a part of a sample.
type Piece struct {
	Text string
	Name string // of its field, unless that is only a position
	Role Role   // "" for none
	// Choices has the other roles that the value can have. It is nil for the text between values.
	Choices []Choice
}

// Choice is the correction that gives a role to a value, or with the role "" takes it away.
type Choice struct {
	Role       Role
	Correction string
}

// The limits of a box.
const (
	maxShownRecords = 200 // among which samples are chosen
	maxSamples      = 4
	maxSampleText   = 16 << 10 // in which values are searched
	maxGap          = 48       // characters on each side of a value
	maxNames        = 48
)

// NewBox returns the box for what [Read] has made of one text.
func NewBox(read *Result, text string) *Box {
	if len(read.judges) != 1 {
		return new(Box)
	}
	j := read.judges[0]
	b := &Box{Names: j.names()}
	for _, q := range j.questions() {
		if len(b.Samples) < maxSamples || q.Line == lineOf(read.Unassigned) {
			b.Samples = append(b.Samples, j.sampleOf(q))
		}
	}
	if q := read.Unassigned; q != nil && q.IsLikely() {
		if offer, ok := try(j.Context, text, q.Line, q.Answer(q.Proposed), true); ok {
			b.Likely = &offer
		}
	}
	return b
}

func lineOf(q *Question) int {
	if q == nil {
		return 0
	}
	return q.Line
}

// questions returns a question for each layout among the first records, and for the one that is
// unassigned. A list of addresses has none, since a mapping names one field for a role.
func (j *judge) questions() (list []*Question) {
	seen, has := map[string]bool{}, contentOf(j.records)
	for i, r := range j.records {
		if i >= maxShownRecords && r.line != lineOf(j.Unassigned) || has.isAround(r) ||
			!r.unassigned && (j.rowOf(r) == nil || r.exact != nil || max(len(r.sources), len(r.targets), len(r.plain)-1) > 1) {
			continue
		}
		if q := j.questionAbout(r); !seen[q.layout] {
			list, seen[q.layout] = append(list, q), true
		}
	}
	return list
}

// rowOf returns the first row of a record, or nil.
func (j *judge) rowOf(r *record) *Row {
	i, ok := slices.BinarySearchFunc(j.Rows, r.line, func(row Row, line int) int { return row.Line - line })
	if !ok {
		return nil
	}
	return &j.Rows[i]
}

// rolesOf returns the fields that hold the values of a row.
func (q *Question) rolesOf(row *Row) Assignment {
	a := Assignment{}
	take := func(role Role, holds func(Field) bool) Field {
		x := q.best(role, func(x Field) int {
			switch {
			case !holds(x) || slices.Contains(slices.Collect(maps.Values(a)), x.Name):
				return 0
			case x.field == roleNames[string(role)] || x.Name == q.Proposed[role]:
				return 2
			}
			return 1
		})
		a[role] = x.Name
		return x
	}
	takeEnd := func(role Role, address string, port uint16) {
		if take(role, func(x Field) bool { return address != "" && x.end.address() == address }).end.port != port {
			take(role+"-port", func(x Field) bool { return x.end.port == port })
		}
	}
	takeEnd("source", row.Source, row.SourcePort)
	takeEnd("target", row.Target, row.TargetPort)
	take("time", func(x Field) bool {
		stamps, _ := stampsOfCell(x.Sample)
		start := q.record.start() // The row may lack it, while its day or zone is asked about.
		return !start.isZero() && len(stamps) > 0 && stamps[0].hasClock == start.hasClock && stamps[0].agrees(start)
	})
	take("protocol", func(x Field) bool {
		name, _, _ := strings.Cut(x.Sample, "/")
		return Protocol(name) == row.Protocol && (x.kind == protocolField || x.field == protocolField || !q.all.words)
	})
	return a
}

// with returns the roles after a field has got one. A field that had that role takes the first
// one's former role, so that one choice swaps two ends, with their ports.
func (a Assignment) with(name string, role Role) Assignment {
	b := maps.Clone(a)
	for former, holder := range a {
		if holder != name {
			continue
		}
		if b[former] = a[role]; former == "source" && role == "target" || former == "target" && role == "source" {
			b["source-port"], b["target-port"] = a["target-port"], a["source-port"]
		}
	}
	if role != "" {
		b[role] = name
	}
	return b
}

// choices returns what a person can make of a field.
func (j *judge) choices(q *Question, a Assignment, x Field) (has Role, list []Choice) {
	for _, role := range Roles {
		if a[role] == x.Name {
			has = role
		}
	}
	named := func(name string) Field {
		if i := slices.IndexFunc(q.Fields, func(x Field) bool { return x.Name == name }); i >= 0 {
			return q.Fields[i]
		}
		return Field{}
	}
	for _, role := range append(slices.Clip(Roles), "") {
		if role == has || role != "" && !x.suits(role) {
			continue
		}
		b := a.with(x.Name, role)
		if b["source"]+b["target"] == "" {
			continue // That would leave the record out.
		}
		source, target := named(b["source"]), named(b["target"])
		if has == "" && x.kind == addressField && b["source-port"]+b["target-port"] == "" { // A new end brings its port.
			b["source-port"], b["target-port"] = q.likelyPorts(source, target)
		}
		correction, way := q.Answer(b), direction(source.end.address(), target.end.address())
		if keep, corrected := j.corrections.directions[way]; corrected && !keep {
			correction += "\n" + correctionPrefix + " direction " + way
		}
		list = append(list, Choice{role, correction})
	}
	return has, list
}

// span is the place of a value in a text.
type span struct {
	from, to int
	Piece
}

func (j *judge) sampleOf(q *Question) Sample {
	r, a := q.record, q.Proposed
	if !r.unassigned {
		a = q.rolesOf(j.rowOf(r))
	}
	text, places := j.textFrom(r.line), map[int]int{}
	at := 0
	for i, m := range q.all.list[:min(len(q.all.list), maxSampleText/8)] {
		if from := locate(text, m, at); from >= 0 {
			places[i], at = from, from+len(m.value)
		}
	}
	var spans []span
	var elsewhere []Piece // values that the text writes in another way, or too late
	for _, x := range q.Fields {
		p := Piece{Text: x.Sample, Name: x.Name}
		if p.Role, p.Choices = j.choices(q, a, x); isPosition(x.Name) {
			p.Name = ""
		}
		from, found := places[x.index]
		to := from + len(q.all.list[x.index].value)
		switch {
		case p.Role == "" && p.Choices == nil:
		case found && !slices.ContainsFunc(spans, func(s span) bool { return s.from < to && from < s.to }):
			spans = append(spans, span{from, to, p})
		case p.Role != "" || x.kind != portField:
			elsewhere = append(elsewhere, Piece{Text: "\n" + x.Name + " = "}, p)
		}
	}
	if stamps, _, _ := findStamps(q.all.around); a["time"] == "" && len(stamps) > 0 && strings.HasPrefix(text, q.all.around[:stamps[0].to]) &&
		!slices.ContainsFunc(spans, func(s span) bool { return s.from < stamps[0].to }) {
		s := stamps[0] // The header of syslog has the time.
		spans = append(spans, span{s.from, s.to, Piece{Text: text[s.from:s.to], Role: "time"}})
	}
	return Sample{r.line, !r.unassigned, append(cutAt(text, spans), elsewhere...), q.Answer(nil)}
}

// textFrom returns the text from a line on to the next record.
func (j *judge) textFrom(line int) string {
	end := len(j.lines)
	if i := slices.IndexFunc(j.records, func(r *record) bool { return r.line > line }); i >= 0 {
		end = j.records[i].line - 1
	}
	text := strings.TrimSpace(strings.Join(j.lines[line-1:min(end, line+maxSampleText/8)], "\n"))
	text, _, _ = strings.Cut(text, "\n"+correctionPrefix)
	return strings.ToValidUTF8(text[:min(len(text), maxSampleText)], "")
}

// locate returns the place of a field's value in a text, or -1. It looks from an index on first.
func locate(text string, m member, from int) int {
	continues := func(i, beyond int) bool {
		return 0 <= i && i < len(text) && (isAlphanumeric(text[i]) ||
			text[i] == '.' && 0 <= beyond && beyond < len(text) && isDigit(text[beyond]))
	}
	for _, start := range []int{from, 0} {
		for m.value != "" {
			i := strings.Index(text[start:], m.value)
			if i < 0 {
				break
			}
			i += start
			if start = i + len(m.value); !continues(i-1, i-2) && !continues(start, start+1) {
				return i
			}
		}
	}
	return -1
}

// cutAt cuts a text into some spans and the text between them, which it shortens.
func cutAt(text string, spans []span) (pieces []Piece) {
	slices.SortFunc(spans, func(a, b span) int { return a.from - b.from })
	done := 0
	for _, s := range spans {
		gap := []rune(text[done:s.from])
		if len(gap) > 2*maxGap+1 {
			gap = slices.Concat(gap[:maxGap], []rune("…"), gap[len(gap)-maxGap:])
		}
		pieces, done = append(pieces, Piece{Text: string(gap)}, s.Piece), s.to
	}
	tail, _, _ := strings.Cut(text[done:], "\n")
	return append(pieces, Piece{Text: shorten("." + tail)[1:]})
}

// nameLike matches a hash, or a domain with the character before and after it.
var nameLike = lazy.Regexp(`(?i)(//|^|[^\w.@/\\-])((?:[a-z\d][a-z\d-]*\.)+[a-z][a-z\d-]+|[\da-f]{32,128})\b("? ?[:=][^\d]|[@(\[]|)`)

// names returns the words that may be indicators. The desk knows better which of them are.
func (j *judge) names() (list []string) {
	const mostBytes = 256 << 10
	seen, size := map[string]bool{}, 0
	for i, line := range j.lines {
		if size += len(line); size > mostBytes || len(list) >= maxNames {
			break
		} else if j.asides[i+1] || strings.HasPrefix(line, correctionPrefix) {
			continue
		}
		for _, m := range nameLike().FindAllStringSubmatch(line, maxNames) {
			_, isField := j.fields[m[2]]
			if name := strings.ToLower(m[2]); !seen[name] && !isField && (m[3] == "" || m[3][0] == ':' && m[3][1] == ' ') {
				list, seen[name] = append(list, name), true
			}
		}
	}
	return list
}
