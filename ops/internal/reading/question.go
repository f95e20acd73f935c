package reading

import (
	"cmp"
	"net/netip"
	"slices"
	"strings"
)

// This file asks about the roles of a record's fields, and proposes the likely ones.

// Field is a field that a person can give a role.
type Field struct {
	Name, Sample string

	kind, field field  // by its value, and by its name
	label       string // see [fields.label]
	index       int    // among all fields of the record
	end         end    // the value of an address or a port
}

func (x Field) String() string { return x.Name + " = " + strings.Join(strings.Fields(x.Sample), " ") }

// suits reports whether the value of a field can have a role.
func (x Field) suits(role Role) bool {
	f := roleNames[string(role)]
	return x.kind == f || x.kind == addressField && f.isAddress() || x.kind == portField && f.isPort() ||
		f == protocolField && isProtocol(Protocol(x.Sample)) && (isPosition(x.Name) || containsFold(x.Name, "pro"))
}

// Assignment has the name of the field for each role. Without source and target, it leaves the
// records out.
type Assignment map[Role]string

// Question shows the fields of a record, so that a person can give them their roles.
type Question struct {
	Line   int
	Text   string
	Fields []Field
	// Proposed has the likely roles. It has neither source nor target if those are open.
	Proposed Assignment

	layout, names string
	record        *record
	all           *fields
}

// IsLikely reports whether the names and the networks suggest which address is which.
func (q *Question) IsLikely() bool { return q.Proposed["source"]+q.Proposed["target"] != "" }

// maxOffered limits the fields of one kind that a question offers.
const maxOffered = 40

func (j *judge) questionAbout(r *record) *Question {
	v := r.fields
	if v == nil {
		v = splitPositions(r.text)
	}
	q := newQuestion(j.withParts(v))
	q.Line, q.record = r.line, r
	source, target := j.likelyEnds(q)
	q.Proposed = q.withEnds(source, target)
	return q
}

func newQuestion(v *fields) *Question {
	q := &Question{Text: shorten(v.text), layout: v.layout(), all: v}
	keys, offered := []string{q.layout}, map[field]int{}
	for i, m := range v.list {
		x := Field{Name: m.name, Sample: shorten(m.value), field: m.field, index: i}
		switch port, isPort := Port(m.value); {
		case m.whole:
			if x.kind = addressField; len(m.found) == 1 && !m.found[0].broken && !m.found[0].isNetwork() {
				x.end = m.found[0].end
			}
		case isProtocol(m.value), m.field == protocolField && isIPProtocol(m.value) && !isPort:
			x.kind = protocolField
		case isPort && port != 0:
			x.kind, x.end.port = portField, port
		case isTime(m.value):
			x.kind = firstField
		}
		named := m.field != otherField || strings.HasSuffix(m.key, "port")
		if offered[x.kind]++; x.kind != otherField && (offered[x.kind] <= maxOffered || named && len(q.Fields) < 4*maxOffered) {
			x.label = v.label(i)
			q.Fields = append(q.Fields, x)
		}
		if !isPosition(m.key) {
			keys = append(keys, m.key)
		}
	}
	slices.Sort(keys)
	q.names = rowKey(strings.Join(keys, ","))
	return q
}

// For returns the fields whose value suits a role.
func (q *Question) For(role Role) []Field {
	return slices.DeleteFunc(slices.Clone(q.Fields), func(x Field) bool { return !x.suits(role) })
}

// best returns the first field for a role with the highest score above 0, or the zero value. It is
// also zero if a field with another address has the same score.
func (q *Question) best(role Role, score func(Field) int) (best Field) {
	most, tied := 0, false
	for _, x := range q.For(role) {
		if n := score(x); n > most {
			best, most, tied = x, n, false
		} else if n == most && x.end.addr != best.end.addr {
			tied = true
		} else if n == most && n > 0 && x.kind == addressField && best.end.port == 0 && x.end.port != 0 {
			best = x
		}
	}
	if tied {
		return Field{}
	}
	return best
}

// likelyEnds proposes source and target by the names of their fields and by their networks. A name
// that claims a role outweighs the networks, and those outweigh "local" and "remote".
func (j *judge) likelyEnds(q *Question) (source, target Field) {
	r := q.record
	has := func(list []end, a netip.Addr) bool {
		return slices.ContainsFunc(list, func(e end) bool { return e.addr == a })
	}
	// The networks say nothing if all addresses are on the victim's side.
	across := slices.ContainsFunc(q.Fields, func(x Field) bool { return j.side(x.end.addr) > 0 })
	// score is above 0 for a source.
	score := func(x Field) (n int, usable bool) {
		l := leanOf(x.label)
		switch {
		case x.field == sourceField && keyOf(x.Name) != "source":
			l = 2 * claimsSource
		case x.field == targetField:
			l = 2 * claimsTarget
		case l == neutral && q.all.words && has(r.sources, x.end.addr):
			l = claimsSource
		case l == neutral && q.all.words && has(r.targets, x.end.addr):
			l = claimsTarget
		}
		if n = int(l); across && (isPublic(x.end.addr) || j.side(x.end.addr) > 0 && !j.Inbound) {
			n += 2 * j.side(x.end.addr)
		}
		return n, x.end.address() != "" && l != bystander && !q.isSyslogHost(x)
	}
	source = q.best("source", func(x Field) int {
		if n, usable := score(x); usable {
			return n
		}
		return 0
	})
	target = q.best("target", func(x Field) int {
		n, usable := score(x)
		if !usable || x.end.addr == source.end.addr || source.Name == "" && n > int(claimsTarget) {
			return 0
		} else if isPrivate(x.end.addr) && n == 0 && x.end.port == 0 {
			return 0 // It may be any machine on the way, and means nothing to another state.
		}
		return 1 - n
	})
	return source, target
}

func (q *Question) isSyslogHost(x Field) bool {
	if !q.all.words || x.end.port != 0 || x.index == 0 || !isTime(q.all.list[x.index-1].value) {
		return false
	}
	_, after, _ := strings.Cut(q.all.text, x.Sample)
	return syslogTag().MatchString(after)
}

// withEnds returns the likely roles of the other fields, given source and target.
func (q *Question) withEnds(source, target Field) Assignment {
	a := Assignment{"source": source.Name, "target": target.Name}
	a["source-port"], a["target-port"] = q.likelyPorts(source, target)
	a["time"] = q.best("time", q.timeScore).Name
	a["protocol"] = q.best("protocol", func(x Field) int {
		if x.field == protocolField || x.kind == protocolField {
			return 1
		}
		return 0
	}).Name
	return a
}

// likelyPorts returns the names of the ports that belong to two ends.
func (q *Question) likelyPorts(source, target Field) (ofSource, ofTarget string) {
	portOf := func(of Field, named field, claim lean, taken string) string {
		if of.end.port != 0 || of.Name == "" && named == sourcePortField {
			return ""
		}
		return q.best("source-port", func(x Field) int {
			switch isPort := containsFold(x.label, "port") || x.field.isPort(); {
			case !isPort, x.Name == taken, leanOf(x.label) == bystander:
			case isPosition(x.Name) && x.index == of.index+2 && of.Name != "":
				return 3 // as in "198.51.100.7 port 22"
			case q.all.words && named == targetPortField && x.end.port == q.record.targetPort:
				return 3 // as in "on port 22"
			case !isPosition(x.Name) && of.Name != "" && slices.Equal(wordsOfName(x.Name), wordsOfName(of.Name)) &&
				(len(wordsOfName(x.Name)) > 0 || x.index == of.index+1 && source.Name != "" && target.Name != ""):
				return 3 // as in remip and remport
			case of.field.isEnd() && (of.field == sourceField) != (named == sourcePortField): // The names are the other way round.
			case x.field == named:
				return 2
			case leanOf(x.label) == claim:
				return 1
			}
			return 0
		}).Name
	}
	ofSource = portOf(source, sourcePortField, claimsSource, "")
	ofTarget = portOf(target, targetPortField, claimsTarget, ofSource)
	if ofSource+ofTarget != "" || source.Name == "" || target.Name == "" || source.end.port|target.end.port != 0 {
		return ofSource, ofTarget
	}
	// Logs without names put each port after its address, or both after both.
	at := func(index int) string {
		i := slices.IndexFunc(q.Fields, func(x Field) bool { return x.index == index && x.kind == portField })
		if i < 0 || !isPosition(q.Fields[i].Name) {
			return ""
		}
		return q.Fields[i].Name
	}
	step := 1
	if source.index-target.index == 1 || target.index-source.index == 1 {
		step = 2
	}
	if ofSource, ofTarget = at(source.index+step), at(target.index+step); ofSource == "" || ofTarget == "" {
		return "", ""
	}
	return ofSource, ofTarget
}

// timeScore is the higher, the more likely a field is the time of the event.
func (q *Question) timeScore(x Field) int {
	stamps, _ := stampsOfCell(x.Sample)
	words := wordsOfName(x.label)
	isNumber := !strings.ContainsAny(x.Sample, "-/:")
	switch {
	case len(stamps) == 0, !isPosition(x.Name) && hasAnyWord(otherTimeWords, words):
		return 0
	case isNumber && x.field != firstField && !namesEventTime(x.label) && (!isPosition(x.Name) || x.label != "" && q.all.words):
		return 0 // Many identifiers look like seconds since 1970.
	}
	const named = 1 << 6 // above any completeness
	n := stamps[0].completeness()
	if stamps[0].hasClock && !hasAnyWord(ingestionWords, words) && !isPosition(x.Name) && (x.field == firstField || namesEventTime(x.label)) {
		// Of several, the one that says most plainly that it is the event's counts, and then the outermost.
		if n += 4*named - min(strings.Count(x.Name, "."), 2)*named; hasAnyWord("first start event detected occurred", words) {
			n += 4 * named
		}
	}
	return n
}

// String lists the fields with their samples, as many as an error has room for. Mere numbers come
// last.
func (q *Question) String() string {
	const room = 200 - len(", …") // An officer's error cuts a longer value.
	var list, numbers []string
	for _, x := range q.Fields {
		if x.kind == portField && x.field == otherField && !containsFold(x.Name, "port") {
			numbers = append(numbers, x.String())
		} else {
			list = append(list, x.String())
		}
	}
	text := strings.Join(append(list, numbers...), ", ")
	if len(text) > room {
		return text[:strings.LastIndexByte(text[:room], ',')+1] + " …"
	}
	return text
}

// Answer returns the correction that gives the roles to this record and to those like it.
func (q *Question) Answer(a Assignment) string {
	var pairs []string
	for _, role := range Roles {
		if len(q.For(role)) > 0 {
			pairs = append(pairs, string(role)+"="+newMember(a[role], "", otherField).name)
		}
	}
	return mapPrefix + strings.Join(append(pairs, "layout="+q.layout), ",")
}

// answers returns the likely answer. If the roles are open, it returns both ways of reading the
// first two addresses, so that neither passes for advice.
func (q *Question) answers() []string {
	if q.IsLikely() {
		return []string{q.Answer(q.Proposed)}
	}
	list := slices.DeleteFunc(q.For("source"), func(x Field) bool { return x.end.address() == "" })
	slices.SortStableFunc(list, func(a, b Field) int {
		return cmp.Compare(min(leanOf(b.label), claimsTarget), min(leanOf(a.label), claimsTarget))
	})
	if len(list) == 0 {
		return []string{q.Answer(nil)}
	}
	var other Field
	if i := slices.IndexFunc(list, func(x Field) bool { return x.end.addr != list[0].end.addr }); i > 0 {
		other = list[i]
	}
	return []string{q.Answer(q.withEnds(list[0], other)), q.Answer(q.withEnds(other, list[0]))}
}
