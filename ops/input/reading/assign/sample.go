package assign

import (
	"maps"
	"slices"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/input/reading/correction"
	"example.org/hotline/ops/input/reading/field"
	"example.org/hotline/ops/input/reading/split"
	"example.org/hotline/ops/input/reading/values"
)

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

const (
	maxSampleText = 16 << 10 // in which values are searched
	maxGap        = 48       // characters on each side of a value
)

// rolesOf returns the fields that hold the values of a row.
func (q *Question) rolesOf(row hotline.TrafficRow) Assignment {
	a := Assignment{}
	take := func(role Role, holds func(Field) bool) Field {
		x := q.best(role, func(x Field) int {
			switch {
			case !holds(x) || slices.Contains(slices.Collect(maps.Values(a)), x.Name):
				return 0
			case x.named == roleNames[string(role)] || x.Name == q.Proposed[role]:
				return 2
			}
			return 1
		})
		a[role] = x.Name
		return x
	}
	takeEnd := func(role Role, address string, port uint16) {
		if take(role, func(x Field) bool { return address != "" && x.end.Address() == address }).end.Port != port {
			take(role+"-port", func(x Field) bool { return x.end.Port == port })
		}
	}
	takeEnd("source", row.Source, row.SourcePort)
	takeEnd("target", row.Target, row.TargetPort)
	take("time", func(x Field) bool {
		stamps, _ := values.StampsOfCell(x.Sample)
		start := q.record.Start() // The row may lack it, while its day or zone is asked about.
		return !start.IsZero() && len(stamps) > 0 && stamps[0].HasClock == start.HasClock && stamps[0].Agrees(start)
	})
	take("protocol", func(x Field) bool {
		name, _, _ := strings.Cut(x.Sample, "/")
		return values.Protocol(name) == row.Protocol && (x.holds == field.Protocol || x.named == field.Protocol || !q.all.Words)
	})
	maps.Copy(a, q.record.Further)
	for _, end := range endRoles {
		a.dropFurther(a[end]) // The row is a further field's, if the first one was dropped.
	}
	return a
}

// with returns the roles after a field has got one. A field that had that role takes the first
// one's former role, so that one choice swaps two ends, with their ports.
func (a Assignment) with(name string, role Role) Assignment {
	b := maps.Clone(a)
	b.dropFurther(name)
	for _, former := range Roles {
		if a[former] != name {
			continue
		}
		if b[former] = a[role]; former == "source" && role == "target" || former == "target" && role == "source" {
			b["source-port"], b["target-port"] = a["target-port"], a["source-port"]
			b["further-source"], b["further-target"] = a["further-target"], a["further-source"]
		}
	}
	if role != "" {
		b[role] = name
	}
	for _, end := range endRoles { // A further field moves up if the first has gone.
		b.setEnd(end, append([]string{b[end]}, b.further(end)...))
	}
	return b
}

// choices returns what a person can make of a field.
func (q *Question) choices(a Assignment, x Field, directions map[string]bool) (has Role, list []Choice) {
	for _, role := range Roles {
		if a[role] == x.Name || slices.Contains(a.further(role), x.Name) {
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
		if named(b["target"]).isForwarded { // It has changed places with the field.
			b["target"], b["target-port"] = "", ""
		}
		n := slices.IndexFunc(q.request.ways, func(e ends) bool { return e.source.Name == x.Name })
		if n >= 0 && role == "source" && has == "" { // A client brings its port, and the server.
			if a["source"]+a["target"] == "" {
				b["target"] = q.request.ways[n].target.Name
			}
			b["source-port"], b["target-port"] = q.likelyPorts(x, named(b["target"]))
		}
		if b["source"]+b["target"] == "" {
			continue // That would leave the record out.
		}
		source, target := named(b["source"]), named(b["target"])
		if has == "" && x.holds == field.Address && b["source-port"]+b["target-port"] == "" { // A new end brings its port.
			b["source-port"], b["target-port"] = q.likelyPorts(source, target)
		}
		answer, way := q.Answer(b), correction.Direction(source.end.Address(), target.end.Address())
		if keep, corrected := directions[way]; corrected && !keep {
			answer += "\n" + correction.Prefix + " direction " + way
		}
		list = append(list, Choice{role, answer})
	}
	if has == "" {
		list = append(list, q.furtherChoices(a, x)...)
	}
	return has, list
}

// span is the place of a value in a text.
type span struct {
	from, to int
	Piece
}

// Sample marks the values of a record in its text, which ends before a line. They have the roles
// that they have in its row, or the likely ones if it is unassigned.
func (d *Document) Sample(q *Question, row hotline.TrafficRow, before int) Sample {
	r, a := q.record, q.Proposed
	if !r.Unassigned {
		a = q.rolesOf(row)
	}
	text, places := d.textBetween(r.Line, before), map[int]int{}
	at := 0
	for i, m := range q.all.Fields[:min(len(q.all.Fields), maxSampleText/8)] {
		if from := locate(text, m, at); from >= 0 {
			places[i], at = from, from+len(m.Value)
		}
	}
	var spans []span
	var elsewhere []Piece // values that the text writes in another way, or too late
	for _, x := range q.Fields {
		p := Piece{Text: x.Sample, Name: x.Name}
		if p.Role, p.Choices = q.choices(a, x, d.Corrections.Directions); isPosition(x.Name) {
			p.Name = ""
		}
		from, found := places[x.index]
		to := from + len(q.all.Fields[x.index].Value)
		switch {
		case p.Role == "" && p.Choices == nil:
		case found && !slices.ContainsFunc(spans, func(s span) bool { return s.from < to && from < s.to }):
			spans = append(spans, span{from, to, p})
		case p.Role != "" || x.holds != field.Port:
			elsewhere = append(elsewhere, Piece{Text: "\n" + x.Name + " = "}, p)
		}
	}
	if stamps, _, _ := values.FindStamps(q.all.Around); a["time"] == "" && len(stamps) > 0 && strings.HasPrefix(text, q.all.Around[:stamps[0].To]) &&
		!slices.ContainsFunc(spans, func(s span) bool { return s.from < stamps[0].To }) {
		s := stamps[0] // The header of syslog has the time.
		spans = append(spans, span{s.From, s.To, Piece{Text: text[s.From:s.To], Role: "time"}})
	}
	return Sample{r.Line, !r.Unassigned, append(cutAt(text, spans), elsewhere...), q.Answer(nil)}
}

// locate returns the place of a field's value in a text, or -1. It looks from an index on first.
func locate(text string, m split.Field, from int) int {
	continues := func(i, beyond int) bool {
		return 0 <= i && i < len(text) && (values.IsAlphanumeric(text[i]) ||
			text[i] == '.' && 0 <= beyond && beyond < len(text) && values.IsDigit(text[beyond]))
	}
	for _, start := range []int{from, 0} {
		for m.Value != "" {
			i := strings.Index(text[start:], m.Value)
			if i < 0 {
				break
			}
			i += start
			if start = i + len(m.Value); !continues(i-1, i-2) && !continues(start, start+1) {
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
	return append(pieces, Piece{Text: values.Shorten("." + tail)[1:]})
}

func (d *Document) textBetween(line, before int) string {
	text := strings.TrimSpace(strings.Join(d.Lines[line-1:min(before-1, line+maxSampleText/8)], "\n"))
	text, _, _ = strings.Cut(text, "\n"+correction.Prefix)
	return strings.ToValidUTF8(text[:min(len(text), maxSampleText)], "")
}
