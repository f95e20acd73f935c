package history

import (
	"cmp"
	"net/netip"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/ops/officer/glean"
	"example.org/hotline/ops/officer/seq"
)

// Material is all that was fetched for one form. A part that the form does not need is zero.
type Material struct {
	Case *Case // the case of the new statement, or [OfHit] if it has none yet
	Hit  *hotline.Hit
	// HitEnds holds the addresses of the hit as its sensor gave it, before an officer turned it.
	HitEnds []string
	// Subject is what the form is about: for an assessment the detection, for a follow-up our
	// alert, and for a detection the inquiry that it adopts.
	Subject *Entry
	Re      *Entry             // the statement that the officer has chosen to answer
	InCase  *hotline.Statement // the statement by which the officer has chosen a case

	// A request that opens a case of its own can follow a statement in the case Earlier. Report is
	// a third state's report, a reply that says "not our network", or see LostBy. Onward is a
	// received inquiry that is passed on.
	Report, Onward *Entry
	Earlier        *Case
	// LostBy is set if Report is a warning or request that this party has lost with its log.
	LostBy hotline.Party

	LeadsTo  hotline.Party    // where we have said that its trail leads
	Further  []*casefile.File // the cases in which we have forwarded requests of Earlier
	PassBack *ReplyState      // a further party's result, for the party that asked us

	// OwnersErr says why Owners is nil. It stops only a statement whose rows depend on them.
	Owners    *Owners
	OwnersErr error

	Linked []*Case         // the cases that a correction searches too
	Count  *hotline.Count  // the positions, for a tally
	Record *hotline.Record // a party's duties, for a question about its lapses

	Own Own // what the officer has typed for earlier statements of the same act
}

// Copied returns the statements whose sources a request takes from the earlier case: all that one
// party has listed in that attack, and of the same states. A forwarded request takes only what was
// listed since, because the victim chose its rows and who may see them. Each has a body.
func (m *Material) Copied() (list []*Entry) {
	e, c := cmp.Or(m.Onward, m.Report), m.Earlier
	if e == nil {
		return nil
	}
	if m.LostBy != "" { // the request repeats what either side has listed
		for _, x := range c.File.Between(c.Self, m.LostBy).Lists {
			if x.Body != nil {
				list = append(list, c.Find(x.ID))
			}
		}
		return list
	}
	a, author := c.File.Between(c.Self, e.From), e.From
	var since uint64
	if e == m.Onward {
		a = c.File.Between(e.From, c.Self)
		since = indexBeforeCorrections(c.File, e)
	}
	if e.Kind == hotline.KindReply {
		author = c.Self
	} else if x := c.File.Find(e.ID); c.File.Current(x) == x {
		list = append(list, e)
	}
	report, _ := e.Body.(*hotline.ThirdPartyReport)
	for _, x := range a.Lists {
		other, _ := x.Body.(*hotline.ThirdPartyReport)
		if x.From == author && x.ID != e.ID && x.Body != nil && x.Index >= since &&
			(report == nil || other == nil || slices.Equal(other.Concerned, report.Concerned)) {
			list = append(list, c.Find(x.ID))
		}
	}
	return list
}

// indexBeforeCorrections returns the log index of a statement's first version.
func indexBeforeCorrections(f *casefile.File, e *Entry) uint64 {
	index, current := e.Index, f.Current(f.Find(e.ID))
	for _, x := range f.Statements {
		if f.Current(x) == current {
			index = min(index, x.Index)
		}
	}
	return index
}

// Find returns the fetched statement with an id, or nil.
func (m *Material) Find(id hotline.ID) *Entry {
	for _, e := range []*Entry{m.Subject, m.Re, m.Onward} {
		if e != nil && e.ID == id {
			return e
		}
	}
	return m.Case.Find(id)
}

// Circumstances is what the advice before signing reads. What could not be fetched is zero.
type Circumstances struct {
	Case       *Case
	Re         *Entry          // the statement that is referred to
	Unanswered bool            // our group did not give one of these two
	Owners     *Owners         // for an alert in a case with targets
	Down       []hotline.Party // for an urgent statement: the parties whose lines are down
	Drafts     []Draft
	Reported   []*Entry   // for a report of an event: our recent ones of its kind
	Quotable   []Quoted   // for a handover: the recent strict statements of all parties
	Announced  Announced  // for a statement that calls some traffic an attack
	OtherCases OtherCases // for a statement that lists sources or indicators
}

// Known is what a statement is compared with.
type Known struct {
	Case *Case // the statement's own case; never nil
	// Linked holds the cases on the trail of an inquiry in Case, and recent cases.
	Linked []*Case
	Owners *Owners // nil if the statement holds no address
	// HasTrail and HasRecent are set once Linked holds those cases, and Partial if something could
	// not be fetched.
	HasTrail, HasRecent, Partial bool
	Blind                        bool // the officer's role reads no bodies

	// Seen holds our recent detections. It is fetched, with the Origins of Case, only for a
	// statement that seems to hold another party's restricted value; HasOwners is then set.
	Seen      []*Entry
	HasOwners bool
	// Elsewhere holds the newest statements of all parties, and Hits those that wait in triage.
	// They are fetched with Seen, as further sources of a value.
	Elsewhere []*Entry
	Hits      []hotline.Hit

	// Earlier holds what came before the statements of [Known.RaisedByUs], once HasEarlier is set.
	// A value that we had under a wider label by then keeps that one.
	Earlier    []*Entry
	HasEarlier bool

	// Strict holds the recent statements under RED and AMBER+STRICT, once HasStrict is set.
	Strict    []Quoted
	HasStrict bool

	Status    hotline.Status       // of the statement
	Detection *hotline.Detection   // the body of the statement, if it is a detection
	Logged    []hotline.TrafficRow // its rows that come from a log
	Attached  *glean.Content       // nil without a file
	// Written is the time of a draft, or zero. Its author cannot have repeated what came later.
	Written hotline.Time

	trail   []*Case
	victims [][]netip.Addr // of each of cases(), as far as they have been worked out
	labels  map[string]labelled
	origins map[string]*provenance
}

// labelled is the label of a word, and the case that gives it. Outside a case, in is a statement.
type labelled struct {
	label hotline.TLP
	in    hotline.ID
}

func (k *Known) cases() []*Case { return append([]*Case{k.Case}, k.Linked...) }

// Find returns a statement of the case or its trail, or nil.
func (k *Known) Find(id hotline.ID) *Entry {
	for _, c := range k.Trail() {
		if e := c.Find(id); e != nil {
			return e
		}
	}
	return nil
}

// Label returns the default label of a statement: the strictest of AMBER, floor, the case, and each
// value of the bodies. floor is the label of the statement that it answers or copies from.
func (k *Known) Label(floor hotline.TLP, bodies ...hotline.Body) hotline.TLP {
	label := hotline.StrictestTLP(hotline.TLPAmber, floor, k.Case.Label(), k.PassedBack())
	for _, b := range bodies {
		for _, word := range WordsAndValues(b) {
			label = hotline.StrictestTLP(label, k.LabelOf(word))
		}
	}
	return label
}

// LabelOf returns the strictest label under which a word of [Words] is known, or zero.
func (k *Known) LabelOf(word string) hotline.TLP { return k.labelled(word).label }

// labelled returns the label of a word, or else that of a host name which it spells out.
func (k *Known) labelled(word string) labelled {
	for name := range namesWithin(word) {
		if x, isKnown := k.allLabels()[name]; isKnown || k.provenance()[name] != nil {
			return x
		}
	}
	return labelled{}
}

func (k *Known) allLabels() map[string]labelled {
	if k.labels != nil {
		return k.labels
	}
	k.labels = map[string]labelled{}
	narrow := func(word string, x labelled) {
		if had := k.labels[word].label; hotline.StrictestTLP(had, x.label) != had {
			k.labels[word] = x
		}
	}
	isSeen := func(word string) bool { return k.provenance()[word] != nil && k.provenance()[word].isSeen }
	for _, c := range k.Trail() {
		for word, label := range c.labelsExcept(isSeen) {
			narrow(word, labelled{label, c.ID.ID})
		}
	}
	// Another case shares sentences by chance, but no values.
	for value, p := range k.provenance() {
		narrow(value, labelled{p.Label, p.in})
	}
	return k.labels
}

// Reconsider must be called after a change of what is known.
func (k *Known) Reconsider() { k.labels, k.origins = nil, nil }

// OnlyElsewhere returns the values of some bodies that other cases have under a label, and those
// cases. It returns nil if the statement's own case has one of the values under that label.
func (k *Known) OnlyElsewhere(label hotline.TLP, bodies ...hotline.Body) (values []string, cases []hotline.ID) {
	for _, b := range bodies {
		for _, word := range WordsAndValues(b) {
			switch x := k.labelled(word); {
			case x.label != label:
			case x.in == k.Case.ID.ID:
				return nil, nil
			default:
				values = append(values, word)
				cases = append(cases, x.in)
			}
		}
	}
	return seq.Unique(values), seq.Unique(cases)
}

// Link adds cases to compare with.
func (k *Known) Link(cases ...*Case) {
	k.Linked = append(k.Linked, cases...)
	k.Reconsider()
}

// LinkTrail adds a case that passes on an inquiry of Case, or whose inquiry Case passes on.
func (k *Known) LinkTrail(c *Case) {
	k.trail = append(k.trail, c)
	k.Link(c)
}

// Trail returns Case and the cases that LinkTrail has added.
func (k *Known) Trail() []*Case { return append([]*Case{k.Case}, k.trail...) }

// PassedBack returns the strictest label under which further parties have answered the inquiries
// that we passed on, if it is stricter than AMBER. Even an outcome's code tells of such an answer.
func (k *Known) PassedBack() (label hotline.TLP) {
	for _, c := range k.trail {
		label = hotline.StrictestTLP(label, k.StrictAnswerIn(c))
	}
	return label
}

// StrictAnswerIn is PassedBack for one case of the trail.
func (k *Known) StrictAnswerIn(c *Case) (label hotline.TLP) {
	if c.Origin() == nil || k.Case.Find(*c.Origin()) == nil {
		return 0
	}
	for _, e := range c.Entries {
		isAnswer := e.From != c.Self && e.Kind != hotline.KindAcknowledgement
		if isAnswer && !cmp.Or(e.Label(), hotline.TLPAmber).MayPassOn() {
			label = hotline.StrictestTLP(label, e.Label())
		}
	}
	return label
}

// SetOwners sets Owners, and takes victims as those of Case. A caller that has settled the case's
// victims uses it, so that they are not settled again over an officer's decision.
func (k *Known) SetOwners(o *Owners, victims []netip.Addr) {
	k.Owners, k.victims = o, [][]netip.Addr{victims}
}

// victimsOf returns the victims of each of cases().
func (k *Known) victimsOf() [][]netip.Addr {
	if len(k.victims) == 0 {
		k.victims = append(k.victims, k.Case.Victims(k.Owners))
	}
	for _, c := range k.cases()[len(k.victims):] {
		k.Owners.Fix() // what the statement's own case has settled, no other case changes
		k.victims = append(k.victims, c.victimsForOtherCase(k.Owners))
	}
	return k.victims
}

// AllVictims returns the victims of all known cases.
func (k *Known) AllVictims() []netip.Addr { return slices.Concat(k.victimsOf()...) }

// IsVictim reports whether a case names an address as a victim's. A target that no party claims
// counts only where it may be the target of somebody who is not the only reader.
func (k *Known) IsVictim(addr netip.Addr, readers []hotline.Party) bool {
	victims := k.victimsOf()
	for i, c := range k.cases() {
		if !slices.Contains(victims[i], addr) || c.IsController(addr) {
			continue
		}
		if len(k.Owners.Of(addr)) > 0 || !k.Owners.KnowsAllBut(readers[0]) || c.NotifiesOthersThan(readers) ||
			c == k.Case && len(readers) > 1 && c.Detected != 0 {
			return true
		}
	}
	return false
}

// SharedWith returns the addresses that p has or may have already. The result is never nil.
func (k *Known) SharedWith(p hotline.Party) []netip.Addr {
	list := []netip.Addr{}
	for _, c := range k.cases() {
		list = append(list, c.Shared(p)...)
	}
	return list
}

// SentList is a list of contacts or of networks that our party has sent.
type SentList struct {
	Author string
	Time   hotline.Time
	Bodies []hotline.Body // of its parts; nil if this officer cannot read them
}
