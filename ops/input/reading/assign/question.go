package assign

import (
	"cmp"
	"net/netip"
	"slices"
	"strings"

	"example.org/hotline/ops/input/ipaddr"
	"example.org/hotline/ops/input/reading/correction"
	"example.org/hotline/ops/input/reading/field"
	"example.org/hotline/ops/input/reading/split"
	"example.org/hotline/ops/input/reading/values"
)

// This file asks about the roles of a record's fields, and proposes the likely ones.

// Field is a field that a person can give a role.
type Field struct {
	Name, Sample string

	holds, named field.Kind // by its value, and by its name
	label        string     // see labelOf
	index        int        // among all fields of the record
	end          values.End // the value of an address or a port
	isForwarded  bool       // a proxy has passed the address on, so it is never the target
}

func (x Field) String() string {
	text := x.Name + " = " + strings.Join(strings.Fields(x.Sample), " ")
	if x.isForwarded && isPosition(x.Name) {
		text += " (X-Forwarded-For)"
	}
	return text
}

// suits reports whether the value of a field can have a role.
func (x Field) suits(role Role) bool {
	f := roleNames[string(role)]
	if f == field.Target && x.isForwarded {
		return false
	}
	return x.holds == f || x.holds == field.Address && f.IsAddress() || x.holds == field.Port && f.IsPort() ||
		f == field.Protocol && values.IsProtocol(values.Protocol(x.Sample)) && (isPosition(x.Name) || values.ContainsFold(x.Name, "pro"))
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

	// Layout names the records that one answer serves, and names the set of their fields' names.
	Layout, Names string
	// Kind is the name of the [LineKind] of a log's line that has one address, or "".
	Kind string

	record  *Record
	all     *split.Record
	request request
}

// IsLikely reports whether the names and the networks suggest which address is which.
func (q *Question) IsLikely() bool { return q.Proposed["source"]+q.Proposed["target"] != "" }

// maxOffered limits the fields of one kind that a question offers.
const maxOffered = 40

// Ask returns the fields of one of the records, with their likely roles.
func (d *Document) Ask(r *Record, t Territory) *Question {
	v := r.fields
	if v == nil {
		v = d.numbered(r.Text)
	}
	q := newQuestion(d.offered(v))
	q.Line, q.record = r.Line, r
	if addresses := q.For("source"); len(addresses) == 1 {
		q.Kind = q.kindWith(Assignment{"source": addresses[0].Name})
	}
	n, within := formatOf(v)
	if f := doubtedFormat(v, n, within); f != nil {
		q.Proposed = q.withRoles(f.likely, within)
		return q
	}
	switch q.request = q.readRequest(t); {
	case q.request.ways == nil:
		q.Proposed = q.withEnds(q.likelyEnds(t))
	case q.request.isLikely:
		q.Proposed = q.withEnds(q.request.ways[0].source, q.request.ways[0].target)
	default:
		q.Proposed = q.withEnds(Field{}, Field{})
	}
	return q
}

// withRoles returns the ends and ports that a format proposes, and the likely time and protocol.
func (q *Question) withRoles(likely, within string) Assignment {
	a := q.withEnds(Field{}, Field{})
	a["source-port"], a["target-port"] = "", ""
	for pair := range strings.SplitSeq(likely, ",") {
		role, name, _ := strings.Cut(pair, "=")
		for _, x := range q.For(Role(role)) {
			if split.KeyOf(x.Name) == within+split.KeyOf(name) && x.end != (values.End{}) {
				a[Role(role)] = x.Name
			}
		}
	}
	return a
}

func newQuestion(v *split.Record) *Question {
	q := &Question{Text: values.Shorten(v.Text), Layout: layoutOf(v), all: v}
	keys, offered := []string{q.Layout}, map[field.Kind]int{}
	for i, m := range v.Fields {
		x := Field{Name: m.Name, Sample: values.Shorten(m.Value), named: m.Kind, index: i}
		switch port, isPort := values.Port(m.Value); {
		case m.Whole:
			if x.holds = field.Address; len(m.Found) == 1 && !m.Found[0].Broken && !m.Found[0].IsNetwork() {
				x.end = m.Found[0].End
			} else if last := m.Found[len(m.Found)-1]; v.IsLog && !last.Broken && !last.IsNetwork() {
				x.end = last.End // of a chain of proxies
			}
		case values.IsProtocol(m.Value), m.Kind == field.Protocol && field.IsIPProtocol(m.Value) && !isPort:
			x.holds = field.Protocol
		case isPort && port != 0:
			x.holds, x.end.Port = field.Port, port
		case values.IsTime(m.Value):
			x.holds = field.First
		}
		named := m.Kind != field.Other || strings.HasSuffix(m.Key, "port")
		if offered[x.holds]++; x.holds != field.Other && (offered[x.holds] <= maxOffered || named && len(q.Fields) < 4*maxOffered) {
			x.label = labelOf(v, i)
			q.Fields = append(q.Fields, x)
		}
		if !isPosition(m.Key) {
			keys = append(keys, m.Key)
		}
	}
	slices.Sort(keys)
	q.Names = values.Key(strings.Join(keys, ","))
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
		} else if n == most && x.end.Addr != best.end.Addr {
			tied = true
		} else if n == most && n > 0 && x.holds == field.Address && best.end.Port == 0 && x.end.Port != 0 {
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
func (q *Question) likelyEnds(t Territory) (source, target Field) {
	r := q.record
	has := func(list []values.End, a netip.Addr) bool {
		return slices.ContainsFunc(list, func(e values.End) bool { return e.Addr == a })
	}
	// The networks say nothing if all addresses are on the victim's side.
	across := slices.ContainsFunc(q.Fields, func(x Field) bool { return t.Side(x.end.Addr) > 0 })
	// score is above 0 for a source.
	score := func(x Field) (n int, usable bool) {
		l := field.LeanOf(x.label)
		switch {
		case x.named == field.Source && split.KeyOf(x.Name) != "source":
			l = 2 * field.ClaimsSource
		case x.named == field.Target:
			l = 2 * field.ClaimsTarget
		case l == field.Neutral && q.all.Words && has(r.Sources, x.end.Addr):
			l = field.ClaimsSource
		case l == field.Neutral && q.all.Words && has(r.Targets, x.end.Addr):
			l = field.ClaimsTarget
		}
		if n = int(l); across && (ipaddr.IsPublic(x.end.Addr) || t.Side(x.end.Addr) > 0 && !t.Inbound) {
			n += 2 * t.Side(x.end.Addr)
		}
		return n, x.end.Address() != "" && l != field.Bystander && !q.isSyslogHost(x)
	}
	source = q.best("source", func(x Field) int {
		if n, usable := score(x); usable {
			return n
		}
		return 0
	})
	target = q.best("target", func(x Field) int {
		n, usable := score(x)
		if !usable || x.end.Addr == source.end.Addr || source.Name == "" && n > int(field.ClaimsTarget) {
			return 0
		} else if ipaddr.IsPrivate(x.end.Addr) && n == 0 && x.end.Port == 0 {
			return 0 // It may be any machine on the way, and means nothing to another state.
		}
		return 1 - n
	})
	return source, target
}

func (q *Question) isSyslogHost(x Field) bool {
	if !q.all.Words || x.end.Port != 0 || x.index == 0 || !values.IsTime(q.all.Fields[x.index-1].Value) {
		return false
	}
	_, after, _ := strings.Cut(q.all.Text, x.Sample)
	return syslogTag().MatchString(after)
}

// withEnds returns the likely roles of the other fields, given source and target.
func (q *Question) withEnds(source, target Field) Assignment {
	a := Assignment{"source": source.Name, "target": target.Name}
	a["source-port"], a["target-port"] = q.likelyPorts(source, target)
	a["time"] = q.best("time", q.timeScore).Name
	a["protocol"] = q.best("protocol", func(x Field) int {
		if x.named == field.Protocol || x.holds == field.Protocol {
			return 1
		}
		return 0
	}).Name
	return a
}

// likelyPorts returns the names of the ports that belong to two ends.
func (q *Question) likelyPorts(source, target Field) (ofSource, ofTarget string) {
	portOf := func(of Field, named field.Kind, claim field.Lean, taken string) string {
		if of.end.Port != 0 || of.Name == "" && named == field.SourcePort {
			return ""
		}
		return q.best("source-port", func(x Field) int {
			switch isPort := values.ContainsFold(x.label, "port") || x.named.IsPort(); {
			case !isPort, x.Name == taken, field.LeanOf(x.label) == field.Bystander:
			case isPosition(x.Name) && x.index == of.index+2 && of.Name != "" && field.LeanOf(x.label) != -claim:
				return 3 // as in "198.51.100.7 port 22"
			case q.all.Words && named == field.TargetPort && x.end.Port == q.record.TargetPort:
				return 3 // as in "on port 22"
			case !isPosition(x.Name) && of.Name != "" && slices.Equal(field.WordsOfName(x.Name), field.WordsOfName(of.Name)) &&
				(len(field.WordsOfName(x.Name)) > 0 || x.index == of.index+1 && source.Name != "" && target.Name != ""):
				return 3 // as in remip and remport
			case of.named.IsEnd() && (of.named == field.Source) != (named == field.SourcePort): // The names are the other way round.
			case x.named == named:
				return 2
			case field.LeanOf(x.label) == claim:
				return 1
			}
			return 0
		}).Name
	}
	ofSource = portOf(source, field.SourcePort, field.ClaimsSource, "")
	ofTarget = portOf(target, field.TargetPort, field.ClaimsTarget, ofSource)
	if source.isForwarded {
		return "", ofTarget // The source's port is the proxy's.
	}
	if ofSource+ofTarget != "" || source.Name == "" || target.Name == "" || source.end.Port|target.end.Port != 0 {
		return ofSource, ofTarget
	}
	// Logs without names put each port after its address, or both after both.
	at := func(index int) string {
		i := slices.IndexFunc(q.Fields, func(x Field) bool { return x.index == index && x.holds == field.Port })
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
	stamps, _ := values.StampsOfCell(x.Sample)
	words := field.WordsOfName(x.label)
	isNumber := !strings.ContainsAny(x.Sample, "-/:")
	switch {
	case len(stamps) == 0, !isPosition(x.Name) && values.HasAnyWord(field.OtherTimeWords, words):
		return 0
	case isNumber && x.named != field.First && !field.NamesEventTime(x.label) && (!isPosition(x.Name) || x.label != "" && q.all.Words):
		return 0 // Many identifiers look like seconds since 1970.
	}
	const named = 1 << 6 // above any completeness
	n := stamps[0].Completeness()
	if stamps[0].HasClock && !values.HasAnyWord(field.IngestionWords, words) && !isPosition(x.Name) && (x.named == field.First || field.NamesEventTime(x.label)) {
		// Of several, the one that says most plainly that it is the event's counts, and then the
		// outermost.
		if n += 4*named - min(strings.Count(x.Name, "."), 2)*named; values.HasAnyWord("first start event detected occurred", words) {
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
		if x.holds == field.Port && x.named == field.Other && !values.ContainsFold(x.Name, "port") {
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
			pairs = append(pairs, string(role)+"="+split.NewField(a[role], "", field.Other).Name)
		}
	}
	for _, end := range endRoles {
		if names := a[furtherPrefix+end]; names != "" {
			pairs = append(pairs, furtherPrefix+string(end)+"="+names)
		}
	}
	if kind := q.kindWith(a); kind != "" {
		pairs = append(pairs, "like="+strings.ReplaceAll(kind, ",", "+"))
	}
	layout := q.Layout
	if q.all.IsLog && strings.Contains(a["source"]+a["target"], partMark) {
		layout = logLayoutOf(q.all, true)
	}
	return correction.MapPrefix + strings.Join(append(pairs, "layout="+layout), ",")
}

// kindWith returns the kind that a log's line has with some roles, or "". One layout may serve
// clients and called servers alike, so the answer vouches only for this kind.
func (q *Question) kindWith(a Assignment) string {
	i := slices.IndexFunc(q.Fields, func(x Field) bool { return x.Name == a["source"] })
	if !q.all.IsLog || i < 0 || a["target"] != "" {
		return ""
	}
	r := &Record{formatted: q.all.OwnText != ""}
	r.Sources = []values.End{q.Fields[i].end}
	return kindOfFields(r, q.all).Name
}

// Answers returns the likely answer. If the roles are open, it returns each way of reading a web
// request, or both ways of reading the first two addresses, so that none passes for advice.
func (q *Question) Answers() []string {
	if q.IsLikely() {
		return []string{q.Answer(q.Proposed)}
	}
	var answers []string
	for _, way := range q.request.ways {
		answers = append(answers, q.Answer(q.withEnds(way.source, way.target)))
	}
	if answers != nil {
		return answers
	}
	list := slices.DeleteFunc(q.For("source"), func(x Field) bool { return x.end.Address() == "" })
	slices.SortStableFunc(list, func(a, b Field) int {
		return cmp.Compare(min(field.LeanOf(b.label), field.ClaimsTarget), min(field.LeanOf(a.label), field.ClaimsTarget))
	})
	if len(list) == 0 {
		return []string{q.Answer(nil)}
	}
	var other Field
	if i := slices.IndexFunc(list, func(x Field) bool { return x.end.Addr != list[0].end.Addr }); i > 0 {
		other = list[i]
	}
	return []string{q.Answer(q.withEnds(list[0], other)), q.Answer(q.withEnds(other, list[0]))}
}

// labelOf returns the name of the field at index i. For a position, that is the word before it.
func labelOf(v *split.Record, i int) string {
	if !isPosition(v.Fields[i].Key) {
		return v.Fields[i].Name
	}
	for before := i - 1; before >= max(i-2, 0); before-- {
		switch word := v.Fields[before].Value; {
		case values.ForwardArrow().MatchString(word):
			return "to"
		case word == "" || values.IsDigit(word[0]) || v.Fields[before].HasAddress():
			return ""
		case field.LeanOf(word) == field.Bystander && !values.HasWord("via helo ehlo nat oid oids", strings.ToLower(word)):
			return "" // It may be the name of the machine that wrote the line.
		case !values.HasWord(between, strings.ToLower(word)):
			return word
		}
	}
	return ""
}

// IsAnswer reports whether a mapping is for records like this, and whether it uses names alone,
// one for each role.
func (q *Question) IsAnswer(text string) (fits, byNames bool) {
	m, wrong := parseMapping(text)
	fits = wrong == nil && m.layout == q.Layout
	return fits, fits && !m.hasPositions() && len(m.further) == 0
}

// Reading is one way to read a record, with the addresses that its row would have.
type Reading struct {
	Answer, Source, Target string
	// Chain has all addresses in the source's field if there are several. Source is the last.
	Chain []string
}

// Readings returns the ways to read a record of a log, the likely one first. Beside
// [Question.Answers], each address may be the source, as in a request that has passed a proxy.
func (q *Question) Readings() (list []Reading) {
	const most = 6
	add := func(source, target Field) {
		if source.end.Addr == target.end.Addr {
			target = Field{}
		}
		r := Reading{Answer: q.Answer(q.withEnds(source, target)), Source: source.end.Address(), Target: target.end.Address()}
		if r.Source != "" && q.all.IsLog && len(q.all.Fields[source.index].Found) > 1 {
			for _, m := range q.all.Fields[source.index].Found {
				values.AddName(&r.Chain, m.Address())
			}
		}
		isKnown := slices.ContainsFunc(list, func(o Reading) bool { return o.Source == r.Source && o.Target == r.Target })
		if r.Source != "" && !isKnown && len(list) < most {
			list = append(list, r)
		}
	}
	addresses := q.For("source")
	named := func(role Role) (x Field) {
		if i := slices.IndexFunc(addresses, func(x Field) bool { return x.Name == q.Proposed[role] }); i >= 0 {
			x = addresses[i]
		}
		return x
	}
	isRequest := q.all.IsLog && strings.Contains(q.all.Text, " HTTP/") // Its other address is mostly a proxy's.
	var target Field
	switch {
	case q.record.formatted: // The doubt about a known format is only who the client is.
	case q.request.ways != nil:
		target = q.request.ways[0].target
		for _, way := range q.request.ways {
			add(way.source, way.target)
		}
	default:
		target = named("target")
		add(named("source"), target)
		if len(addresses) > 1 && !q.IsLikely() && !isRequest {
			add(addresses[0], addresses[1])
			add(addresses[1], addresses[0])
		}
	}
	for _, x := range addresses {
		add(x, target)
	}
	if q.all.IsLog {
		add(named("source"), Field{})
	}
	return list
}
