package history

import (
	"cmp"
	"net/netip"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/officer/internal/policy"
	"example.org/hotline/ops/officer/internal/seq"
	"example.org/hotline/ops/officer/view"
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
}

// Quote returns the statements that can be read, with their values.
func Quote(entries []*Entry) (list []Quoted) {
	for _, e := range entries {
		if e.Body != nil {
			list = append(list, Quoted{e, Values(e.Body)})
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
	knows      []hotline.Party // who has written it, or been sent it
	toldByUs   []hotline.Party
	mayForward bool // its owner allows passing it on
	isSeen     bool // our sensor, our detection or this act's log shows it
}

func (p *provenance) isStrict() bool { return p.Label != 0 && !p.Label.MayPassOn() }

// provenances holds the provenance of each value.
type provenances struct {
	self hotline.Party
	of   map[string]*provenance
}

func (k *Known) provenance() map[string]*provenance {
	if k.origins != nil {
		return k.origins
	}
	all := provenances{k.Case.Self, map[string]*provenance{}}
	statements := k.statements()
	for _, q := range statements {
		all.addStatement(q)
	}

	for i := range k.Hits {
		all.see(valuesOfHit(&k.Hits[i]), policy.HitLabel(&k.Hits[i]))
	}
	if k.Detection != nil {
		all.addDetection(k.Detection, 0, hotline.ID{})
	}
	if h := k.Case.Hit; h != nil && h.Source != sensor.SourceInquiry {
		all.claim(valuesOfHit(h))
	}
	isCopy := func(row hotline.TrafficRow) bool {
		return slices.ContainsFunc(statements, func(q Quoted) bool { return q.From != all.self && hasRowLike(q.Body, row) })
	}
	all.claim(valuesOfRows(slices.DeleteFunc(slices.Clone(k.Logged), isCopy)))

	k.origins = all.of
	return k.origins
}

// statements returns each known statement once, in the order of the log.
func (k *Known) statements() []Quoted {
	entries := slices.Concat(k.Seen, k.Elsewhere)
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

// hasRowLike reports whether a body has a row with the source and the second of another.
func hasRowLike(b hotline.Body, row hotline.TrafficRow) bool {
	return slices.ContainsFunc(view.TrafficOf(b).Rows, func(x hotline.TrafficRow) bool {
		return x.Source == row.Source && x.First/1000 == row.First/1000
	})
}

func (all provenances) addStatement(q Quoted) {
	in, label := q.ID, q.Label()
	if q.Case != nil {
		in = q.Case.ID
	}
	if q.From != all.self {
		label = cmp.Or(label, hotline.TLPAmber) // early suites have statements without a label
	}
	if d, ok := q.Body.(*hotline.Detection); ok {
		all.addDetection(d, label, in)
	}

	request, _ := q.Body.(*hotline.Inquiry)
	for _, value := range q.values {
		p := all.of[value]
		if p == nil {
			p = &provenance{Source: Source{q.From, label}, in: in}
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
func (all provenances) addDetection(d *hotline.Detection, label hotline.TLP, in hotline.ID) {
	rows := valuesOfRows(hotline.TrafficOf(d).Rows)
	if d.Hit == nil || d.Hit.Source != sensor.SourceInquiry {
		for _, p := range all.see(slices.Concat(rows, valuesOfHit(d.Hit)), label) {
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
		p := k.provenance()[value]
		return p != nil && p.Party != k.Case.Self && p.isStrict()
	}
	return slices.ContainsFunc(bodies, func(b hotline.Body) bool { return slices.ContainsFunc(Values(b), isOwed) })
}

// PassedOn returns the values in a body that we have only from another party's RED or AMBER+STRICT
// statement, and that one of the readers does not have.
func (k *Known) PassedOn(b hotline.Body, readers []hotline.Party) []Found {
	isWithheld := func(value string) bool {
		p := k.provenance()[value]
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
			found = append(found, Found{Source: k.provenance()[value].Source, Value: value})
		}
	}
	if len(found) == 0 {
		return nil
	}
	return found
}

// Attachment is what the text of an attached file names.
type Attachment struct {
	Words   map[string]bool // spelled as by [Words]
	Partial bool            // some of the file is no text, or was not read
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
		case k.provenance()[word] != nil, addr.IsValid() && isVictim(addr):
			known = append(known, word)
		case addr.IsValid() && k.Owners != nil && len(seq.Without(k.Owners.Of(addr), k.Case.Self)) > 0:
			foreign = append(foreign, word)
		}
	}
	slices.Sort(known)
	slices.Sort(foreign)
	return &hotline.Inquiry{Indicators: append(known, foreign[:min(len(foreign), mostForeignInFile)]...)}
}
