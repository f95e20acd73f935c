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

// The codes. Each comment is Markdown: TestGeneratedCautions copies it into a table of
// INTEGRATORS.md.
const (
	// The draft cannot be released. The error has the code of the cause, such as `stale` for a
	// draft that is out of date.
	NotReleasable Code = "not-releasable"
	// The warning may go to the wrong state: we warn XB, but the attacked addresses belong to XC,
	// perhaps in [another convention](INSTALL.md#a-second-convention). This stops the command only
	// if XB has sent its list of networks.
	Misdirected Code = "misdirected"
	// The addresses in a warning show an attack on our own state. In a follow-up: an attack from
	// the warned state.
	WeAreAttacked Code = "we-are-attacked"
	// The addresses in an inquiry show an attack from our own state.
	WeAreOrigin Code = "we-are-origin"
	// An address that is named as attacked may really be [the attacker's
	// server](WARNINGS.md#which-end-is-the-attackers), or a harmless one such as a DNS resolver.
	// This stops only the author, and only if another state would get the statement.
	AttackerEnd Code = "attacker-end"
	// An indicator includes a target's address, so exports will not block that indicator.
	NotBlocked Code = "not-blocked"
	// The statement names a third state's victim. It needs `--allow-address`.
	VictimAddress Code = "victim-address"
	// A value that another state labelled RED or AMBER+STRICT would go to a third state.
	// `--allow-address` permits single addresses.
	PassedOn Code = "passed-on"
	// Hotline left out another state's RED or AMBER+STRICT value.
	Withheld Code = "withheld"
	// The statement names a third state's address that is not a victim's. Or only a state of
	// another convention lists an address, even one that is left out.
	ForeignAddress Code = "foreign-address"
	// A value in the statement has a stricter label than the statement.
	StricterValue Code = "stricter-value"
	// The case has a stricter label than the statement.
	WiderLabel Code = "wider-label"
	// Our reply concerns a third state's answer, which has a stricter label. This stops the command
	// only if the reply repeats that answer.
	PassedBack Code = "passed-back"
	// A state to which we forwarded the request has refused it, or has retracted its answer. Or its
	// answer differs from our reply, or covers fewer sources.
	FurtherAnswers Code = "further-answer"
	// The warning is less urgent than its assessment.
	LessUrgent Code = "less-urgent"
	// The correction retracts reports or a request, or the retraction also takes back lists and
	// later rounds of a flood.
	Retracts Code = "retracts"
	// Another statement of ours still lists the wrong address, or a retraction leaves a list or a
	// round of its flood.
	WrongElsewhere Code = "wrong-elsewhere"
	// The statement names a retracted address, or its list of sources has one that a correction
	// takes back.
	Relisted Code = "relisted"
	// Since the draft was written, the victim has named new sources, or said whether the traffic
	// continues. It stops only a final report, or an answer to a request to stop, if the traffic
	// continues or has new sources.
	VictimNews Code = "victim-news"
	// Another follow-up, or another answer to the same request, waits for release.
	DraftWaits Code = "draft-waits"
	// Hotline could not read or compare something, such as the case, a label, a list of networks or
	// an attached file.
	Unchecked Code = "unchecked"
	// The warning goes to a party that the assessment does not name.
	Unassessed Code = "unassessed"
	// The statement usually has two signatures, but would be sent with one.
	Alone Code = "alone"
	// The event is already reported.
	Repeated Code = "repeated"
	// `inquire --by-state` opens a new case with a state whose attack on another target goes on.
	// Check the target.
	OtherTarget Code = "other-target"
	// Our list of networks or contacts would undo a colleague's last change.
	UndoesList Code = "undoes-list"
	// The adviser does not get one of the statements.
	NotPassed Code = "not-passed"
	// A similar request exists.
	AskedTwice Code = "asked-twice"
	// We tell the victim that all the traffic is stopped. But we forwarded its request to another
	// state, whose part of the attack may still go on.
	FurtherOpen Code = "further-open"
	// The automatic warning was already sent.
	Overtaken Code = "overtaken"
	// A further call for consultations leaves out a state of the call that it replaces. That state
	// keeps the earlier time.
	EarlierCall Code = "earlier-call"
	// Our position on a question is not counted: we have no vote, or the question has closed.
	NoVote Code = "no-vote"
	// Our nodes have no connection to an addressee, so the statement may arrive late. Telephone
	// that state.
	LineDown Code = "line-down"
	// The warning lacks some source addresses, because their targets were left out.
	SourcesMissing Code = "sources-missing"
	// The sensor's hit has its own label or status.
	HitMarking Code = "hit-marking"
	// Tools will not recognise an indicator.
	OnlyText Code = "only-text"
	// An address is both a source and a target. Or an indicator lies in the warned state's
	// networks, or is another member's whole network. Check whether exports should block it.
	BothEnds Code = "both-ends"
	// Exports will [not block](EXPORTS.md#values-that-are-spared) a value, such as a public
	// resolver, or the receiver's own network in a warning.
	Spared Code = "spared"
	// A request to stop names a source without its port. A provider may need the port to find the
	// subscriber.
	NoSourcePort Code = "no-source-port"
	// The message says whether the traffic has ended, but only in its encrypted part, which
	// auditors cannot read.
	SealedWord Code = "sealed-word"
	// The caution says which party gets which targets.
	Targets Code = "targets"
	// The input has its own label or status.
	Marking Code = "marking"
	// Hotline left out part of the input: rows, words, parties of `--to all`, or the urgency or
	// label of a repeated `detect --key`.
	LeftOut Code = "left-out"
	// The caution says how Hotline read the input, or which option it could not use.
	Input Code = "input"
	// A request names attacking addresses outside the asked state. This stops the command only if
	// another addressee lists one as its own. `inquire --by-state` sends each state its own.
	OtherSources Code = "other-sources"
	// A source matches an advance notice, whose id is in `notice`. That proves nothing. Without
	// `notice`, the caution counts further notices, or says which were not compared.
	Announced Code = "announced"
	// A case of the last 7 days may concern the same event: it reports the traffic as an accident,
	// or names the same hash, domain or link. `related` is the id of that case's statement, and
	// `tlp` the label of what is quoted. A caution without `related` counts further cases, or says
	// that the comparison failed.
	OtherCase Code = "other-case"
	// The statement is urgent and has words, but needs no acknowledgement, so it pages nobody.
	WakesNobody Code = "wakes-nobody"
	// We warn one more party in a case, but without the title, text or addresses that the others
	// got.
	NoFacts Code = "no-facts"
	// The statement gets a stricter label than the default, because one of its values, or an
	// earlier request about the same flood, has that label. `--tlp` chooses another, if the command
	// has that option.
	RaisedLabel Code = "raised-label"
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
