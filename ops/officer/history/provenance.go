package history

import (
	"cmp"
	"iter"
	"net/netip"
	"slices"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/officer/glean"
	"example.org/hotline/ops/officer/seq"
	"example.org/hotline/ops/sensor"
)

// A value is an address, a host name or a hash: the same thing in every case. This file works out
// how we came by each, from statements of any kind.
//
// A value belongs to the party that first named it in our log, under the widest label that this
// party has given it. It is no secret once another source has it: a third party's statement with a
// wider label, or our own observation. So no state can silence us by calling its bots RED.

// Quoted is a statement with the values that it names.
type Quoted struct {
	*Entry
	values []string
	// InFile holds the words of its file, if that was read.
	InFile map[string]bool
}

// Among returns the statement with those of some values too that its file names.
func (q Quoted) Among(values iter.Seq[string]) Quoted {
	if q.InFile == nil {
		return q
	}
	q.values = slices.Clone(q.values)
	for value := range values {
		for name := range namesWithin(value) {
			if q.InFile[name] && IsValue(name) {
				q.values = append(q.values, name)
			}
		}
	}
	return q
}

// IsRaisedHandover reports whether a statement is a handover that has its label from a value of one
// of the others. Its lines on other attacks are then no secret.
func (q Quoted) IsRaisedHandover(others []Quoted) bool {
	return q.Kind == hotline.KindHandover && slices.ContainsFunc(others, func(x Quoted) bool {
		return x.Kind != hotline.KindHandover && x.Index < q.Index && x.Label() == q.Label() && seq.Overlap(x.values, q.values)
	})
}

// Quote returns the statements that can be read, with their values.
func Quote(entries []*Entry) (list []Quoted) {
	for _, e := range entries {
		if e.Body != nil {
			list = append(list, Quoted{Entry: e, values: Values(e.Body)})
		}
	}
	return list
}

// Values returns the values in a body, spelled as by [Words]. The hash of its file is one.
func Values(b hotline.Body) (list []string) {
	visitWords(b, func(word string, telling bool) {
		if telling && IsValue(word) {
			list = append(list, word)
		}
	})
	if e, ok := b.(*hotline.Evidence); ok && e.File != nil {
		list = append(list, e.File.Hash.String())
	}
	return seq.Unique(list)
}

// IsValue reports whether a word of [Words] is a value.
func IsValue(word string) bool { return Addr(word).IsValid() || isName(word) }

// provenance says how we came by a value.
type provenance struct {
	Source                     // its label is zero if nothing restricts the value
	in         hotline.ID      // the case of the first statement, or else that statement
	first      *Entry          // that statement, or nil
	knows      []hotline.Party // who has written it, or been sent it
	toldByUs   []hotline.Party
	mayForward bool // its owner allows passing it on
	isSeen     bool // our sensor, our detection or this act's log shows it
	isActual   bool // its first statement is neither an exercise nor a test
}

func (p *provenance) isStrict() bool { return p.Label != 0 && !p.Label.MayPassOn() }

// provenances holds the provenance of each value.
type provenances struct {
	self hotline.Party
	of   map[string]*provenance
	// theirRows holds the rows of other parties so far. We have not observed what repeats one.
	theirRows map[rowKey]bool
}

type rowKey struct {
	source string
	second hotline.Time
}

func keyOf(row hotline.TrafficRow) rowKey { return rowKey{row.Source, row.First / 1000} }

// originOf returns the provenance of a value, or else that of a host name which it spells out, as
// www.host.example does host.example. It returns nil for an unknown value.
func (k *Known) originOf(value string) *provenance {
	for name := range namesWithin(value) {
		if p := k.provenance()[name]; p != nil {
			return p
		}
	}
	return nil
}

// namesWithin yields a word, and then the domains of which it is a part, the longest first.
func namesWithin(word string) iter.Seq[string] {
	return func(yield func(string) bool) {
		for name := word; yield(name) && !strings.ContainsFunc(word, glean.IsSeparator); {
			n := strings.IndexAny(name, ".@")
			if name = name[n+1:]; n < 0 || !strings.Contains(name, ".") {
				return
			}
		}
	}
}

func (k *Known) provenance() map[string]*provenance {
	if k.origins != nil {
		return k.origins
	}
	all := provenances{k.Case.Self, map[string]*provenance{}, map[rowKey]bool{}}
	for _, q := range k.statements() {
		all.addStatement(q)
	}

	for i := range k.Hits {
		all.see(valuesOfHit(&k.Hits[i]), HitLabel(&k.Hits[i]))
	}
	if k.Detection != nil {
		// The other party may have seen the same second, and must not make our warning strict.
		rows := slices.Concat(all.withoutCopies(hotline.TrafficOf(k.Detection).Rows), k.Logged)
		all.addDetection(k.Detection, all.observedIn(rows, k.Status), 0, hotline.ID{})
	}
	if h := k.Case.Hit; h != nil && h.Source != sensor.SourceInquiry {
		all.claim(valuesOfHit(h))
	}
	all.claim(all.observedIn(all.withoutCopies(k.Logged), k.Status))

	k.origins = all.of
	return k.origins
}

// statements returns each known statement once, in the order of the log.
func (k *Known) statements() []Quoted {
	entries := slices.Concat(k.Seen, k.Elsewhere, k.Earlier)
	for _, c := range k.cases() {
		entries = append(entries, c.Entries...)
	}
	list := slices.Concat(k.Strict, Quote(entries))
	list = slices.DeleteFunc(list, func(q Quoted) bool {
		return k.Written != 0 && q.From != k.Case.Self && q.Time > k.Written
	})
	slices.SortStableFunc(list, func(a, b Quoted) int { return cmp.Compare(a.Index, b.Index) })
	return slices.CompactFunc(list, func(a, b Quoted) bool { return a.ID == b.ID })
}

func (all provenances) withoutCopies(rows []hotline.TrafficRow) []hotline.TrafficRow {
	return slices.DeleteFunc(slices.Clone(rows), func(row hotline.TrafficRow) bool { return all.theirRows[keyOf(row)] })
}

// observedIn returns the values that some rows of ours prove us to have seen. An exercise proves
// nothing about a real event.
func (all provenances) observedIn(rows []hotline.TrafficRow, status hotline.Status) []string {
	return slices.DeleteFunc(valuesOfRows(rows), func(value string) bool {
		p := all.of[value]
		return p != nil && p.isActual && (status == hotline.Exercise || status == hotline.Test)
	})
}

func (all provenances) addStatement(q Quoted) {
	in, label := q.ID, q.Label()
	if q.Case != nil {
		in = q.Case.ID
	}
	if q.From != all.self {
		label = cmp.Or(label, hotline.TLPAmber) // early suites have statements without a label
		for _, row := range TrafficOf(q.Body).Rows {
			all.theirRows[keyOf(row)] = true
		}
	}
	if d, ok := q.Body.(*hotline.Detection); ok {
		rows := hotline.TrafficOf(d).Rows
		if label != 0 && !label.MayPassOn() { // a copy of a secret row has made it strict
			rows = all.withoutCopies(rows)
		}
		all.addDetection(d, all.observedIn(rows, q.Status), label, in)
	}

	request, _ := q.Body.(*hotline.Inquiry)
	for _, value := range q.values {
		p := all.of[value]
		if p == nil {
			p = &provenance{Source: Source{q.From, label}, in: in, first: q.Entry, isActual: q.Status == hotline.Actual}
			all.of[value] = p
		}
		isIndependent := q.From != all.self && !slices.Contains(p.toldByUs, q.From)
		if p.Label != 0 && (q.From == p.Party || isIndependent) {
			p.Label = max(p.Label, label)
		}
		p.mayForward = p.mayForward || q.From == p.Party && request != nil && request.PassOn
		p.knows = seq.Union(p.knows, append([]hotline.Party{q.From}, q.To...))
		if q.From == all.self {
			p.toldByUs = seq.Union(p.toldByUs, q.To)
		}
	}
}

// addDetection adds what a detection has observed. Its words may quote anything, and prove nothing.
func (all provenances) addDetection(d *hotline.Detection, inRows []string, label hotline.TLP, in hotline.ID) {
	if d.Hit == nil || d.Hit.Source != sensor.SourceInquiry {
		for _, p := range all.see(slices.Concat(inRows, valuesOfHit(d.Hit)), label) {
			p.in = cmp.Or(p.in, in)
		}
		return
	}
	// The hit speaks for the party that asked, or adopting would make its values ours.
	asker := hotline.Party(d.Hit.Sensor)
	for _, value := range valuesOfHit(d.Hit) {
		if all.of[value] == nil {
			all.of[value] = &provenance{Source: Source{asker, label}, in: in, knows: []hotline.Party{asker}}
		}
	}
}

// see makes values ours that we have observed under a label, which may be zero.
func (all provenances) see(values []string, label hotline.TLP) (seen []*provenance) {
	for _, value := range values {
		p := all.of[value]
		switch {
		case p == nil:
			p = &provenance{Source: Source{all.self, label}}
			all.of[value] = p
		case label == 0 || p.Label != 0 && label > p.Label:
			p.Label = label
		}
		p.Party, p.isSeen = all.self, true
		seen = append(seen, p)
	}
	return seen
}

// claim is see for what an act shows without a detection. The labels that we have given stay.
func (all provenances) claim(values []string) {
	for _, value := range values {
		if p := all.of[value]; p != nil && p.Party != all.self {
			all.see([]string{value}, 0)
		}
	}
}

func valuesOfRows(rows []hotline.TrafficRow) []string {
	return Values(&hotline.Alert{Traffic: &hotline.Traffic{Rows: rows}})
}

// valuesOfHit returns nil for a nil hit.
func valuesOfHit(h *hotline.Hit) []string {
	if h == nil {
		return nil
	}
	texts := slices.Concat(h.From, h.To, h.Signatures)
	return slices.Concat(Values(&hotline.Inquiry{Indicators: texts}), valuesOfRows(h.Traffic().Rows))
}

// OwesToOthers reports whether another party's strict statement is our only source for a value in
// the bodies, by what has been fetched so far.
func (k *Known) OwesToOthers(bodies ...hotline.Body) bool {
	isOwed := func(value string) bool {
		p := k.originOf(value)
		return p != nil && p.Party != k.Case.Self && p.isStrict()
	}
	return slices.ContainsFunc(bodies, func(b hotline.Body) bool { return slices.ContainsFunc(Values(b), isOwed) })
}

// RaisedByUs returns our statements outside the case from which values of the bodies have a
// stricter label than the given one, by what has been fetched so far. Such a statement may be
// strict for another of its values, as a handover is for its strictest attack; see [Known.Earlier].
func (k *Known) RaisedByUs(label hotline.TLP, bodies ...hotline.Body) (list []*Entry) {
	for _, b := range bodies {
		for _, value := range Values(b) {
			p := k.originOf(value)
			if p == nil || p.first == nil || p.first.From != k.Case.Self || p.in == k.Case.ID.ID {
				continue
			}
			if p.isStrict() && p.Label < label && !slices.Contains(list, p.first) {
				list = append(list, p.first)
			}
		}
	}
	return list
}

// PassedOn returns the values in a body that we have only from another party's RED or AMBER+STRICT
// statement, and that one of the readers does not have.
func (k *Known) PassedOn(b hotline.Body, readers []hotline.Party) []Found {
	isWithheld := func(value string) bool {
		p := k.originOf(value)
		isOurHost := k.Owners != nil && Addr(value).IsValid() && k.Owners.Only(Addr(value), k.Case.Self)
		return p != nil && p.Party != k.Case.Self && p.isStrict() && !p.mayForward && !isOurHost &&
			!seq.Covers(p.knows, readers)
	}
	// The case and its trail also restrict networks, codes and sentences.
	found := slices.DeleteFunc(k.Restricted(readers).In(b), func(x Found) bool {
		p := k.provenance()[x.Value]
		return p != nil && (p.isSeen || !p.isStrict())
	})
	for _, value := range Values(b) {
		isFound := slices.ContainsFunc(found, func(x Found) bool { return x.Value == value })
		if isWithheld(value) && !isFound {
			found = append(found, Found{Source: k.originOf(value).Source, Value: value})
		}
	}
	if len(found) == 0 {
		return nil
	}
	return found
}

// mostForeignInFile limits the addresses of a file that are compared although no case knows them.
const mostForeignInFile = 64

// InFile returns a body with those words of the attached file that are worth comparing, or nil. A
// log can have a million others.
func (k *Known) InFile() hotline.Body {
	if k.Attached == nil {
		return nil
	}
	isVictim := func(netip.Addr) bool { return false }
	if k.Owners != nil {
		isVictim = seq.In(k.AllVictims())
	}
	var known, foreign []string
	for word := range k.Attached.Words {
		switch addr := Addr(word); {
		case k.originOf(word) != nil, addr.IsValid() && isVictim(addr):
			known = append(known, word)
		case addr.IsValid() && k.Owners != nil && len(seq.Without(k.Owners.Of(addr), k.Case.Self)) > 0:
			foreign = append(foreign, word)
		}
	}
	slices.Sort(known)
	slices.Sort(foreign)
	return &hotline.Inquiry{Indicators: append(known, foreign[:min(len(foreign), mostForeignInFile)]...)}
}
