// Package casefile reads the statements of a case, and works out which attacks go on, what each
// side has said last, and what a party should do next. Desks, nodes, the bridge and the auditor all
// use this package, so that they agree. The ledger does not, because its rules can never change
// once a log has been written with them. The package does no I/O. Begin with [Attack].
//
// # Terms
//
//   - A statement "stands" if it has not been retracted.
//   - A side's "word" is a statement that has changed the state of an attack, such as a request to
//     stop or the answer to it. The newest word decides who must act next, that is, whose "turn" it
//     is.
//   - A "phrase" is a fixed sentence in a sealed body that programs recognise, such as
//     [PhraseStopped]. Auditors cannot read it.
//   - The "mark" of a report says whether its author calls the attack ongoing, contained or ended.
//   - A "trail" arises when the traffic only passes through the state that is asked to stop it.
//     That state forwards the request to a "further" state, in a new case.
//
// # Order
//
// Statements can overtake each other on the way, so two orders matter. Duties follow the order of
// the log, as in the ledger (SPEC §6.9). The statements of one author follow the time at which they
// were signed (SPEC §6.17). A peer can put thousands of statements into a case, so [New] indexes
// them once.
//
// # Laws
//
// A desk lists each attack as a row with buttons. Whatever officers do, these laws hold once all
// statements have arrived, at desks that can read the bodies:
//
//  1. A row shows the newest word first, and says whose turn it is.
//  2. The states in an attack never all wait for each other.
//  3. Whoever has the turn has a button for it. An officer who presses it, and accepts the proposed
//     answers, makes progress: the turn passes, the row stops demanding attention, the attack ends,
//     its origin is asked to stop it, or a deadline is met.
//  4. An attack leaves a list only after a person has chosen "ended", after a retraction, or after
//     thirty days of silence.
//  5. The state in the middle of a trail needs only the proposed buttons to tell each neighbour
//     what the other has said last, as far as TLP labels allow that.
//
// Other programs use [example.org/hotline/ops/client].
package casefile

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"slices"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
)

// Statement is what a caller knows of an accepted statement. A field that it does not know stays
// zero, and nothing is concluded from it.
type Statement struct {
	ID, Re     hotline.ID
	Kind       hotline.Kind
	From       hotline.Party
	To         []hotline.Party
	Index      uint64       // in the log; only linked cases need it
	Time       hotline.Time // when it was logged
	Status     hotline.Status
	Precedence hotline.Precedence
	Verdict    hotline.Verdict

	Issued      hotline.Time
	Detected    hotline.Time
	Authors     []keys.ID
	TLP         hotline.TLP
	Notify      []hotline.Party
	Disposition hotline.Disposition
	Requests    []hotline.Request
	Outcomes    []hotline.Outcome
	Confirms    hotline.Confirmation

	Body hotline.Body // of an automatic alert: the assessment that it carries
	// Phrase is the result of [PhraseIn], and Read says that it is known.
	Phrase hotline.Confirmation
	Read   bool

	at             int      // position in the file, from 1
	listed         []string // the result of Listed
	lives, stopped bool     // it has PhraseLives, and PhraseStopped
}

// Of describes a statement that was logged at the given time. body may be nil.
func Of(st *hotline.Statement, logged hotline.Time, body hotline.Body) Statement {
	h := &st.Header
	x := Statement{ID: st.ID, Kind: h.Kind, From: h.From, To: h.To, Time: logged, Status: h.Status,
		Precedence: h.Precedence, Verdict: h.Verdict, Issued: h.Issued, Authors: h.Authors,
		TLP: h.TLP, Notify: h.Notify, Disposition: h.Disposition, Requests: h.Requests, Outcomes: h.Outcomes,
		Confirms: h.Confirms, Detected: h.Detected, Body: body, Phrase: PhraseIn(h.Kind, body), Read: body != nil}
	if h.Re != nil {
		x.Re = *h.Re
	}
	x.readPhrases()
	return x
}

// RetractionAt stands in for a retraction of x of which a caller may know only the time. Its id
// follows from that of x, and so reveals nothing.
func (x *Statement) RetractionAt(t hotline.Time) Statement {
	return Statement{ID: sha256.Sum256([]byte("hotline:retracted:" + x.ID.String())), Re: x.ID,
		Kind: hotline.KindRetract, From: x.From, To: x.To, Time: t, Issued: t}
}

// Signed returns when the statement was signed, or else when it was logged.
func (x *Statement) Signed() hotline.Time { return cmp.Or(x.Issued, x.Time) }

// position returns 0 for no statement, which is so before all others.
func (x *Statement) position() int {
	if x == nil {
		return 0
	}
	return x.at
}

func inLogOrder(a, b *Statement) int { return cmp.Compare(a.at, b.at) }

func bySigning(a, b *Statement) int { return cmp.Compare(a.Signed(), b.Signed()) }

// inIssuedOrder breaks ties alike in every log.
func inIssuedOrder(a, b *Statement) int {
	if a.Issued == 0 || b.Issued == 0 {
		return inLogOrder(a, b)
	}
	return cmp.Or(bySigning(a, b), bytes.Compare(a.ID[:], b.ID[:]))
}

// IsAlert reports whether a kind is an alert, by officers or automatic.
func IsAlert(k hotline.Kind) bool { return k == hotline.KindAlert || k == hotline.KindAutomaticAlert }

// IsReport reports whether a kind is an alert or one of the reports that follow it.
func IsReport(k hotline.Kind) bool {
	return IsAlert(k) || k == hotline.KindSupplement || k == hotline.KindProgress || k == hotline.KindFinal
}

// Retractable reports whether statements of a kind can be retracted (CORE §4.21).
func Retractable(k hotline.Kind) bool {
	return k.Rules() != nil && k.Rules().OpensAck && k != hotline.KindRetract
}

// KindsFor returns the kinds that a caller must collect to learn which statements of the given
// kinds stand.
func KindsFor(kinds ...hotline.Kind) []hotline.Kind {
	return append(slices.Clip(kinds), hotline.KindRetract)
}

// File is the state of one case. It does not change, and is safe for concurrent use.
type File struct {
	ID         hotline.CaseID
	Statements []*Statement // in the order of the log

	byID        map[hotline.ID]*Statement
	retractions map[authored]*Statement
	about       map[hotline.ID][]*Statement // by Re
	lines       map[direction]*line
	requests    []*Request
	requestsOf  map[hotline.ID][]*Request
	corrections []*Correction
	edits       map[hotline.ID]*Correction
	replacedBy  map[*Statement]*Statement // see Current
	correcting  map[*Statement]bool       // the main statements of the corrections
	pairs       []*Attack
	pairOf      map[direction]*Attack
}

// authored names a statement with its author, since nobody retracts that of another party.
type authored struct {
	id   hotline.ID
	from hotline.Party
}

// New returns the file of a case. list is in the order of the log. A statement may be given several
// times, as from several logs or once for each addressee: the first counts, with all addressees.
func New(id hotline.CaseID, list []Statement) *File {
	f := &File{ID: id, byID: map[hotline.ID]*Statement{}, retractions: map[authored]*Statement{},
		about: map[hotline.ID][]*Statement{}, lines: map[direction]*line{}, requestsOf: map[hotline.ID][]*Request{},
		pairOf: map[direction]*Attack{}}
	for _, x := range list {
		if first := f.byID[x.ID]; first != nil {
			first.To = sortedSet(slices.Concat(first.To, x.To))
			continue
		}
		x.at, x.listed = len(f.Statements)+1, Listed(x.Body)
		x.readPhrases()
		f.Statements, f.byID[x.ID] = append(f.Statements, &x), &x
		if !x.Re.IsZero() {
			f.about[x.Re] = append(f.about[x.Re], &x)
		}
		if of := (authored{x.Re, x.From}); x.Kind == hotline.KindRetract && f.retractions[of] == nil {
			f.retractions[of] = &x
		}
	}
	f.indexLines()
	f.indexRequests()
	if len(f.retractions) > 0 {
		f.indexCorrections()
	}
	f.indexAttacks()
	return f
}

// Find returns the statement with an id, or nil.
func (f *File) Find(id hotline.ID) *Statement { return f.byID[id] }

// Retraction returns the statement by which an author took back one of its own, or nil. The file
// need not have the retracted one, since a retraction can overtake it.
func (f *File) Retraction(author hotline.Party, id hotline.ID) *Statement {
	return f.retractions[authored{id, author}]
}

// Retracted reports whether the author of a statement has retracted it.
func (f *File) Retracted(x *Statement) bool { return f.Retraction(x.From, x.ID) != nil }

// Retractions returns the retractions that count, in the order of the log.
func (f *File) Retractions() []*Statement {
	return f.filter(func(x *Statement) bool { return f.Retraction(x.From, x.Re) == x })
}

// Standing returns the statements of the given kinds that are not retracted.
func (f *File) Standing(kinds ...hotline.Kind) []*Statement {
	return f.filter(func(x *Statement) bool { return slices.Contains(kinds, x.Kind) && !f.Retracted(x) })
}

func (f *File) filter(keep func(*Statement) bool) (list []*Statement) {
	for _, x := range f.Statements {
		if keep(x) {
			list = append(list, x)
		}
	}
	return list
}

// Opening returns the statement that opened the case, or else the first, or nil.
func (f *File) Opening() *Statement {
	if len(f.Statements) == 0 {
		return nil
	}
	return cmp.Or(f.byID[f.ID.ID], f.Statements[0])
}

// Batch is the same for the cases that a party has opened with requests in one act, as when it asks
// each state from which a flood comes. Nothing else ties those cases together.
type Batch struct {
	Issued  hotline.Time
	authors string
}

// Batch returns the batch of a case that self has opened with an inquiry. It is zero for any other
// case, and if that inquiry only passes on another state's.
func (f *File) Batch(self hotline.Party) Batch {
	x := f.byID[f.ID.ID]
	if x == nil || x.From != self || x.Kind != hotline.KindInquiry || !x.Re.IsZero() {
		return Batch{}
	}
	b := Batch{Issued: x.Signed()}
	for _, id := range x.Authors {
		b.authors += id.String()
	}
	return b
}

// Subject returns the statement whose title or first words name the case, or nil. An alert that
// stands comes first, because it may replace one whose title was wrong.
func (f *File) Subject() *Statement {
	var retracted, assessment *Statement
	for _, x := range f.Statements {
		switch {
		case IsAlert(x.Kind) && !f.Retracted(x):
			return x
		case IsAlert(x.Kind):
			retracted = cmp.Or(retracted, x)
		case x.Verdict == hotline.Notifiable:
			assessment = x
		}
	}
	return cmp.Or(retracted, assessment, f.openingOrItsSuccessor())
}

// openingOrItsSuccessor returns the opening statement. If its author has retracted that and said it
// anew, as one corrects a request, it returns the new one.
func (f *File) openingOrItsSuccessor() *Statement {
	first := f.Opening()
	if first == nil || first.Kind != hotline.KindInquiry && first.Kind != hotline.KindThirdPartyReport {
		return first
	}
	for _, x := range f.Standing(first.Kind) {
		if x.From == first.From {
			return x
		}
	}
	return first
}

// TakenBack reports whether each alert of the case is retracted. In a case without alerts, the
// opening statement decides, or the one that has replaced it.
func (f *File) TakenBack() bool {
	x := f.Subject()
	return x != nil && f.Retracted(x)
}

func sortedSet[T cmp.Ordered](list []T) []T {
	return slices.Compact(slices.Sorted(slices.Values(list)))
}
