// Package review says what an officer must know before signing: who will read the statements, what
// looks like a mistake, and what needs consent. Commands, watch and the console only show its
// result, to the author and to the releaser. It is pure. Start at [Of], which returns a [Review].
//
// It looks at the finished body for each reader, not at how that came about. It walks every text by
// reflection, so a new field cannot be missed. It also reads an attached file, if that is text.
// A technician reads no bodies, so it finds no victim for one: it says so, and in a case treats
// each address that is not ours as a victim's.
//
// A [Check] compares the values of a statement with what we know of them. The rest of a review goes
// without what a slow node does not tell in time, and then says so. Some cautions of both are
// doubts, which stop the act without the signer's [Consent].
package review

import (
	"net/netip"
	"slices"
	"strconv"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/ops/officer/compose"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/home"
	"example.org/hotline/ops/officer/seq"
	"example.org/hotline/ops/officer/words"
)

// Code names a kind of caution for programs. A code keeps its meaning in later releases.
type Code string

// The codes. INTEGRATORS.md has their meanings.
const (
	NotReleasable  Code = "not-releasable"
	Misdirected    Code = "misdirected"
	WeAreAttacked  Code = "we-are-attacked"
	WeAreOrigin    Code = "we-are-origin"
	AttackerEnd    Code = "attacker-end"
	NotBlocked     Code = "not-blocked"
	VictimAddress  Code = "victim-address"
	PassedOn       Code = "passed-on"
	Withheld       Code = "withheld"
	ForeignAddress Code = "foreign-address"
	StricterValue  Code = "stricter-value"
	WiderLabel     Code = "wider-label"
	PassedBack     Code = "passed-back"
	FurtherAnswers Code = "further-answer"
	LessUrgent     Code = "less-urgent"
	Retracts       Code = "retracts"
	WrongElsewhere Code = "wrong-elsewhere"
	Relisted       Code = "relisted"
	VictimNews     Code = "victim-news"
	DraftWaits     Code = "draft-waits"
	Unchecked      Code = "unchecked"
	Unassessed     Code = "unassessed"
	Alone          Code = "alone"
	Repeated       Code = "repeated"
	OtherTarget    Code = "other-target"
	UndoesList     Code = "undoes-list"

	NotPassed      Code = "not-passed"
	AskedTwice     Code = "asked-twice"
	FurtherOpen    Code = "further-open"
	Overtaken      Code = "overtaken"
	EarlierCall    Code = "earlier-call"
	NoVote         Code = "no-vote"
	LineDown       Code = "line-down"
	SourcesMissing Code = "sources-missing"
	HitMarking     Code = "hit-marking"
	OnlyText       Code = "only-text"
	BothEnds       Code = "both-ends"
	Spared         Code = "spared"
	NoSourcePort   Code = "no-source-port"
	SealedWord     Code = "sealed-word"
	Targets        Code = "targets"
	Marking        Code = "marking"
	LeftOut        Code = "left-out"
	Input          Code = "input"
	OtherSources   Code = "other-sources"
	Announced      Code = "announced"
	OtherCase      Code = "other-case"
	WakesNobody    Code = "wakes-nobody"
	NoFacts        Code = "no-facts"
	RaisedLabel    Code = "raised-label"
)

// notes lists the codes that are worth no question, unless a caution is a doubt. A person is asked
// after any other.
var notes = []Code{NotPassed, Overtaken, NoVote, LineDown, SourcesMissing, HitMarking, OnlyText, Targets, Marking,
	BothEnds, LeftOut, Input, SealedWord, AskedTwice, Spared, NoSourcePort, FurtherOpen, OtherSources,
	Announced, OtherCase, WakesNobody, NoFacts, RaisedLabel}

// Caution is one thing that a signer must read.
type Caution struct {
	Code Code   `json:"code"`
	Text string `json:"text"`           // in the reader's language
	Next string `json:"next,omitempty"` // what helps on a command line, in English
	// Notice is the id of the advance notice that the caution tells of, or "".
	Notice string `json:"notice,omitempty"`
	// Related is the id of the statement in another case that the caution tells of, or "".
	Related string `json:"related,omitempty"`
	// TLP is the label of what Text quotes from that case, or "".
	TLP string `json:"tlp,omitempty"`

	stops bool // see IsDoubt
}

// Grave reports whether the statement should probably not leave as it is.
func (c Caution) Grave() bool {
	return c.Code == Misdirected || c.Code == NotReleasable || c.Code == WeAreAttacked
}

// Review is what an officer is shown before signing.
type Review struct {
	Instrument string    // the name of the convention at this desk
	Readers    []string  // who may come to read the content, and when; other parties first
	Cautions   []Caution // the weightiest first
	// Consent holds the addresses that the officer must allow; see [Check.Addresses].
	Consent []netip.Addr
	// Sources holds the observed source addresses that an alert leaves out with their targets.
	Sources []string
	// Label is the strictest among the statements and all that the cautions tell of.
	Label hotline.TLP
	// Listed holds the rows of a drafted list of sources, as this desk has read them from its file.
	Listed []hotline.TrafficRow
	// Each holds the review of each statement, if this one joins several that a page shows apart.
	Each []*Review

	parts []Part
}

// Part is the message of one form. A warning has three.
type Part struct {
	*compose.Message
	Header hotline.Header    // with all addressees and authors
	Signed []*hotline.Header // of the statements, if it is a draft
	Check  *Check
	Around history.Circumstances
	// ShowsOwners is set for a form that says beside its addressees who lists each target.
	ShowsOwners bool
	ListFile    *ListFile // nil unless it is the draft of a list of sources
}

// Of reviews the parts of one act, for the officer s.
func Of(p *words.Formatter, s *home.Profile, parts ...Part) *Review {
	r := &Review{Instrument: s.Settings.Name, parts: parts}
	all := newCautions(p)
	for i := range parts {
		x := &adviser{&parts[i], s, all}
		r.Readers, r.Consent = append(r.Readers, x.readers()...), append(r.Consent, x.Check.Addresses()...)
		all.drawOn(x.label())
		x.Check.addTo(all)
		x.advise()
		r.Sources = append(r.Sources, x.missingSources()...)
		x.addRaise(slices.ContainsFunc(parts, Part.asksForLabel))
		x.addRemarks()
		if x.ListFile != nil {
			r.Listed = x.ListFile.Rows
			x.addList()
		}
	}
	if r.Sources = seq.Unique(r.Sources); r.Sources != nil {
		all.add(SourcesMissing, p.Text("write.check-no-sources")+" "+p.Isolate(quoteSome(r.Sources)))
	}
	r.Readers = seq.Unique(r.Readers)
	r.Cautions = slices.DeleteFunc(seq.Unique(all.list), func(c Caution) bool {
		asDoubt := c
		asDoubt.stops = true
		return c != asDoubt && slices.Contains(all.list, asDoubt) // another part says the same
	})
	r.Label = all.strictest
	r.sortCautions()
	return r
}

// Concat returns one review for statements that are signed together.
func Concat(s *home.Profile, reviews []*Review) *Review {
	all := &Review{Instrument: s.Settings.Name, Each: reviews}
	for _, r := range reviews {
		all.Readers = append(all.Readers, r.Readers...)
		all.Cautions = append(all.Cautions, r.Cautions...)
		all.Consent = append(all.Consent, r.Consent...)
		all.parts = append(all.parts, r.parts...)
		all.Label = hotline.StrictestTLP(all.Label, r.Label)
	}
	all.Readers, all.Consent, all.Cautions = seq.Unique(all.Readers), seq.Unique(all.Consent), seq.Unique(all.Cautions)
	all.sortCautions()
	return all
}

// Join is Concat for the statements of a flood, each of which goes to a single state. It says once
// what each of the reviews says of its own state.
func Join(p *words.Formatter, s *home.Profile, reviews []*Review) *Review {
	all := Concat(s, reviews)
	for i, c := range all.Cautions {
		if c.Code == NoSourcePort {
			all.Cautions[i].Text = p.Text("write.flood-no-ports")
		}
	}
	all.Cautions = seq.Unique(all.Cautions)

	var widest hotline.TLP
	for _, part := range all.parts {
		widest = max(widest, part.label())
	}
	if len(reviews) > 0 {
		all.Readers = append([]string{p.Text("write.flood-readers")}, OwnReaders(s, p.Book, widest, widest)...)
	}
	return all
}

func (r *Review) sortCautions() {
	slices.SortStableFunc(r.Cautions, func(a, b Caution) int { return a.rank() - b.rank() })
}

func (c Caution) rank() int {
	switch {
	case c.Grave():
		return 0
	case slices.Contains(notes, c.Code) && !c.IsDoubt():
		return 2
	}
	return 1
}

// Texts returns the words of the cautions with a code.
func (r *Review) Texts(code Code) (list []string) {
	for _, c := range r.Cautions {
		if c.Code == code {
			list = append(list, c.Text)
		}
	}
	return list
}

// Again returns a failure that names an earlier report of the same event, unless r has told of one,
// or that of [compose.CheckStillOpen]. fetch returns a statement's present circumstances.
func Again(r *Review, s *home.Profile, fetch func(*hotline.Header) history.Circumstances) error {
	for _, part := range r.parts {
		if err := compose.CheckStillOpen(part.Message, s.Time()); err != nil {
			return err
		}
	}
	if r.Texts(Repeated) != nil {
		return nil
	}
	for _, part := range r.parts {
		part.Around = fetch(&part.Header)
		if err := part.EarlierReport(s); err != nil {
			return err
		}
	}
	return nil
}

// cautions collects cautions in one language.
type cautions struct {
	*codebook.Book
	format    *words.Formatter
	list      []Caution
	strictest hotline.TLP
}

func newCautions(p *words.Formatter) *cautions { return &cautions{Book: p.Book, format: p} }

// drawOn notes the label of something that a caution may quote.
func (c *cautions) drawOn(label hotline.TLP) { c.strictest = hotline.StrictestTLP(c.strictest, label) }

func (c *cautions) add(code Code, text string) {
	if text != "" {
		c.list = append(c.list, Caution{Code: code, Text: text})
	}
}

func (c *cautions) say(code Code, text codebook.Key, args ...string) {
	c.add(code, c.Text(text, args...))
}

func (c *cautions) addFailure(code Code, err error) { c.list = append(c.list, c.ofFailure(code, err)) }

func (c *cautions) ofFailure(code Code, err error) Caution {
	f := fault.Explain(err)
	text, _, _ := f.InWithClock(c.Book, c.format.UTC)
	return Caution{Code: code, Text: text, Next: f.Next}
}

// cautionAbout is a caution about one statement. Those with equal reasons say the same of theirs.
type cautionAbout struct {
	Caution
	reason, id string
}

// addEach adds cautions, and makes one line with a count of more than two with the same reason.
func (c *cautions) addEach(list []cautionAbout) {
	for _, alike := range seq.Group(list, func(x cautionAbout) string { return x.reason }) {
		if others := alike[1:]; len(others) > 1 {
			ids := seq.Map(others, func(x cautionAbout) string { return x.id })
			alike[0].Text += " · " + c.Text("write.check-alike", "count", strconv.Itoa(len(ids)), "list", quoteSome(ids))
			alike = alike[:1]
		}
		for _, x := range alike {
			c.list = append(c.list, x.Caution)
		}
	}
}
