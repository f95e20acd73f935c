// Package attention answers one question: who must act now, and on what? (SPEC §6.19)
//
// [List] turns [Facts] into items, such as an open duty or a draft that waits for its second
// signature. The pager, the desks and the metrics all use this list, so they cannot disagree. The
// ledger itself asks for pages as a duty's deadline comes closer. A [Schedule] says when an item
// needs any other page. To page for something new, add it to List instead of writing another loop.
//
// The package does no I/O and reads no clock: package board gives it the facts and the time.
//
// The log's time can stand still, for example while the nodes' clocks disagree. The ledger's timers
// then do not fire, but officers must still be woken. So this package works out the due pages from
// the time that has really passed, and nothing is logged. It counts an item's age from when this
// node first listed it, because the log gives all new items the same time.
package attention

import (
	"fmt"
	"slices"
	"time"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/hotline/ready"
)

const (
	hour = hotline.Time(time.Hour / time.Millisecond)
	day  = 24 * hour
	// TakenFor is how long a take stops the pages. It lets an officer sleep, and ends within a
	// shift.
	TakenFor = 4 * hour
	// SetbacksKeptFor is how long a setback stays on the list.
	SetbacksKeptFor = day
	// AmendmentsKeptFor is how long after its arrival an amendment stays on the list at least.
	AmendmentsKeptFor = 7 * day
)

// Facts is what one node knows at one moment.
type Facts struct {
	Now        hotline.Time
	State      *ledger.State
	Officers   []*hotline.Officer // ours, except revoked and suspended ones
	Setbacks   []Setback
	Steps      []CaseStep
	Files      map[hotline.CaseID]*casefile.File // of the cases with an inquiry or a retraction
	Findings   []ready.Finding
	Amendments []ready.Amendment
	ListsLost  []ListsLost
	// Recoveries holds when our log learnt that a peer has lost its own, if that was lately.
	Recoveries map[hotline.Party]hotline.Time
	// FloodLists says of each draft whether it is the list of a flood's sources.
	FloodLists map[hotline.ID]bool
	Shared     Shared
	// HitPause is the shortest time between two pages about sensor hits; 0 means no such pages.
	HitPause hotline.Time

	Leads        *Leads       // kept from one call of List to the next
	Jumped       hotline.Time // the sum of the jumps that Now has made
	Leaderless   bool         // the node has had no leader for longer than an election takes
	TimeUnproven bool         // no quorum of clocks confirms Now
}

// Setback is a recent event that needs a person but leaves no duty in the ledger.
type Setback struct {
	Cause      desk.Cause
	Subject    hotline.ID // the statement that went wrong, or the automatic alert
	Kind       hotline.Kind
	Case       *hotline.CaseID
	Peer       hotline.Party
	Status     hotline.Status
	Precedence hotline.Precedence
	Reason     hotline.Code
	Authors    []keys.ID // of a dropped draft
	Index      uint64    // of the entry that recorded the setback
	Time       hotline.Time
}

// Item is one thing that needs a person, with the pages that it needs beyond its ladder.
type Item struct {
	desk.Item
	Name   string // tells apart items without a subject: the key of a hit, or an officer
	Pages  Pages
	Sealed bool // see casefile.Step
	// AwaitedSince is when we began to wait for the peer. It is 0 if the item cannot be taken.
	AwaitedSince hotline.Time
	// Generation is that of the peer's new log, if a call about the item waives its lost cases.
	Generation uint64

	// Rung is set if the item pages in place of a rung of the ladder: it is its number, from 1.
	Rung int

	rung       *Item  // pages for the rung that the log is too late for, or nil
	rungOffice string // set in such a rung
	// act is the same for the drafts that one author has issued together, and "" for other items.
	act string
	// actPeer is the peer of the act's first draft, under which all of them page. Schedule sets it.
	actPeer hotline.Party
}

// office returns the title under which the item's officers are paged.
func (it *Item) office() string {
	switch {
	case it.rungOffice != "":
		return it.rungOffice
	case it.Step == desk.StepTelephone || it.Cause == desk.CauseRefused:
		return "voice"
	case it.Cause == desk.CauseDraft:
		return "releaser"
	case it.Cause == desk.CauseHit || it.Cause == desk.CauseAutomaticAlert || it.Cause == desk.CauseDraftDropped:
		return "operator"
	case it.Cause == desk.CauseSuspension || it.Cause == CauseAdmission || it.Version != 0:
		return "authority"
	case it.Cause == desk.CauseDirector:
		return directorOffice
	case it.Cause == desk.CauseFinding:
		return "technician"
	}
	return "reminder"
}

// Pages says when an item pages. The zero value is never.
type Pages struct {
	From  hotline.Time // when the first page is due
	Every hotline.Time // pause between two pages; 0: page once
	// MergeFor is how long after a page about similar items this one waits; 0 means a minute.
	MergeFor hotline.Time
}

// List returns all that needs a person now or may do so later, in no particular order.
// desk.NewAttentionView folds and orders it.
func List(f *Facts) (items []Item) {
	f.Leads.before, f.Leads.listed = f.Leads.listed, map[leadKey]firstSight{}
	c := f.State.Convention(max(f.Now, f.State.Time()))
	if c != nil {
		l := &lister{Facts: f, terms: &c.Terms, staff: newStaff(f)}
		items = slices.Concat(l.duties(), l.drafts(), l.setbacks(), l.hits(), l.suspensions(), l.amendments(),
			l.directorCalls(), l.unwatchedPeers(c), l.lostLists(), l.lostCases(), l.caseSteps())
	}
	for _, x := range f.Findings {
		items = append(items, Finding(&x, f.Now))
	}
	return items
}

// lister holds what the sources of items share during one call of List.
type lister struct {
	*Facts
	terms *hotline.Terms
	staff *staff
}

func newItem(cause desk.Cause, step desk.Step, d desk.DutyView) Item {
	return Item{Item: desk.Item{DutyRow: d.Row(), Cause: cause, Step: step}}
}

func isPressing(p hotline.Precedence) bool { return p == hotline.Flash || p == hotline.Immediate }

// term returns the time that the convention gives a person to react at an item's precedence.
func (l *lister) term(it *Item) hotline.Time {
	return max(hotline.Time(l.terms.Acknowledge.At(it.Duty.Precedence)),
		hotline.Time(hotline.MinRepeatPause.Milliseconds()))
}

// ring makes an item page once a term from the given time on. If the first officers have not ended
// it within a term, it pages the wider circle.
func (l *lister) ring(it *Item, from hotline.Time, wider []string) {
	it.Rings, it.Pages = true, Pages{From: from, Every: l.term(it)}
	if l.Now >= from+l.term(it) {
		it.Who = wider
	}
}

// applyTake silences an item that arose at since, if an officer has telephoned its peer after that.
// A setback stays silent, because no answer of the peer can end it. late is when a duty first
// asks for a call.
func (l *lister) applyTake(it *Item, since, late hotline.Time) {
	it.AwaitedSince = since
	if _, listed := l.firstListed(it); l.lead(it) > 0 {
		// Subtracting the lead could date the item before a call that was not about it.
		it.AwaitedSince = min(since, listed)
	}
	t, ok := l.Shared.takeOf(it.Duty.Peer, l.Now)
	until := t.At + TakenFor
	if it.Cause != desk.CauseDuty {
		until = since + SetbacksKeptFor
	}
	switch {
	case !ok || it.AwaitedSince > t.Seen || t.OnlyLate && late > t.At || !vouchesFor(l.Officers, &t):
	case l.Now < until:
		it.TakenBy, it.TakenUntil, it.Rings, it.Pages = t.By, until, false, Pages{}
	case it.Pages.Every > 0:
		it.Pages.From = max(it.Pages.From, until)
	case it.Pages.From < until:
		it.Pages = Pages{}
	}
}

// predatesUpgrade reports whether something that needed a person at t is left over from a version
// that let it go quiet. Paging for years of such items would bury the new ones.
func (l *lister) predatesUpgrade(t hotline.Time) bool { return t < l.Shared.Since-day }

// drafts returns the drafts that wait. A draft names its next author, so only that officer can
// release it. The first author can withdraw it and choose another. If either can no longer sign, it
// has to be written again. Desks take from the item whose turn it is.
func (l *lister) drafts() (items []Item) {
	for _, d := range l.State.Drafts() {
		st, err := hotline.Parse(d.Raw)
		if err != nil || d.Expired(l.Now) || st.Complete() {
			continue // the ledger stores only drafts that parse and lack a signature
		}
		h := &st.Header
		it := newItem(desk.CauseDraft, desk.StepRelease, desk.DutyView{Subject: d.ID, Case: h.Case,
			Status: h.Status, Precedence: l.precedenceOfDraft(st), Opened: d.Since})
		if len(h.To) > 0 {
			it.Duty.Peer = h.To[0]
		}
		it.act = fmt.Sprint(h.Authors[0], int64(h.Issued))
		authors := l.staff.ableAuthors(h)
		if it.Who = l.staff.withKeys(h.Authors[st.Signed]); len(authors) < len(h.Authors) {
			it.Step, it.Who = desk.StepWrite, l.staff.orAnybody(authors)
		}
		if it.Duty.Urgency().IsUrgent() {
			l.ring(&it, l.arose(&it), l.staff.orAnybody(authors))
		} else if isPressing(it.Duty.Precedence) {
			it.Pages.From = l.arose(&it) // an exercise shows the page, but keeps nobody awake
		}
		items = append(items, it)
	}
	return items
}

// precedenceOfDraft returns how urgently a draft needs its release. The list of a flood is ROUTINE,
// so that it does not wake its readers a second time. But they cannot act on the sample without it,
// so it waits with the precedence of our statement that has the sample.
func (l *lister) precedenceOfDraft(st *hotline.Statement) hotline.Precedence {
	h := &st.Header
	if !l.FloodLists[st.ID] || l.State.Case(*h.Case) == nil {
		return h.Precedence
	}
	for _, x := range l.State.Case(*h.Case).Known {
		if x.ID == *h.Re && x.From == h.From {
			return min(h.Precedence, x.Precedence)
		}
	}
	return h.Precedence
}

func (l *lister) setbacks() (items []Item) {
	for i := range l.Setbacks {
		x := &l.Setbacks[i]
		if l.Now-x.Time >= SetbacksKeptFor || x.Cause == CauseCaseLost || l.isSettledInCase(x) {
			continue
		}
		if x.Cause == CauseAdmission {
			items = append(items, l.admission(x))
			continue
		}
		it := newItem(x.Cause, desk.StepLook, desk.DutyView{Subject: x.Subject, Case: x.Case, Peer: x.Peer,
			Status: x.Status, Precedence: x.Precedence, Opened: x.Time})
		it.Reason = x.Reason
		seat, since := l.seatOfCase(x.Case), l.arose(&it)
		if x.Cause != desk.CauseRefused && x.Cause != desk.CauseDraftDropped || it.Duty.Urgency().IsUrgent() {
			it.Pages.From = since
		}
		switch x.Cause {
		case CauseNotOwed: // the ladder pages for it until the deadline
			it.Who, it.Pages = l.staff.orAnybody(l.staff.withRoles(0, hotline.Liaison)), Pages{}
		case desk.CauseAutomaticAlert:
			it.Who = l.staff.upToDeadline(seat)
		case desk.CauseDraftDropped:
			it.Who = union(l.staff.withKeys(x.Authors...), l.staff.senders(seat).first)
		case desk.CauseRefused:
			it.Who = l.staff.callers(seat).first
			it.Pages.MergeFor = l.term(&it) // the peer decides how many there are
			l.applyTake(&it, x.Time, 0)
		default:
			senders := l.staff.senders(seat)
			if it.Step, it.Who = desk.StepTelephone, senders.first; it.Duty.Urgency().IsUrgent() {
				l.ring(&it, since, senders.wider)
			}
			l.applyTake(&it, x.Time, 0)
		}
		items = append(items, it)
	}
	return items
}

// isSettledInCase reports whether its author has retracted the statement of a setback, or has
// followed up its alert, or whether we have given the finding for an admission. A statement of any
// other kind settles nothing: it may be about something else.
func (l *lister) isSettledInCase(x *Setback) bool {
	from, to := l.State.Self(), x.Peer
	if x.Case == nil || x.Cause == desk.CauseRefused && x.Reason != hotline.CodeUnreadable {
		return false
	} else if x.Cause == desk.CauseRefused {
		from, to = to, from
	}
	k, f := l.State.Case(*x.Case), l.Files[*x.Case]
	return f != nil && f.Retraction(from, x.Subject) != nil ||
		k != nil && slices.ContainsFunc(k.Known, func(y ledger.Known) bool { return y.From == from && x.isFollowedUpBy(&y, to) })
}

// isFollowedUpBy reports whether a later statement in the same case does the job of the setback's
// alert, or answers its admission.
func (x *Setback) isFollowedUpBy(y *ledger.Known, to hotline.Party) bool {
	switch {
	case x.Cause == CauseAdmission:
		return y.Index > x.Index && y.Kind == hotline.KindFinding && slices.Contains(y.To, to)
	case y.Index < x.Index || x.Kind != hotline.KindAlert && x.Kind != hotline.KindAutomaticAlert:
		return false
	case x.Cause == desk.CauseAutomaticAlert:
		return y.Kind == hotline.KindAlert || y.Kind == hotline.KindSupplement
	}
	return y.Kind == hotline.KindAlert && slices.Contains(y.To, to) && y.Precedence <= x.Precedence
}

// seatOfCase returns our seat that handles a case; 0 is the party as a whole.
func (l *lister) seatOfCase(id *hotline.CaseID) hotline.Seats {
	if id != nil {
		if k := l.State.Case(*id); k != nil {
			return k.Seat
		}
	}
	return 0
}

// hits returns the hits that justify waking someone: attacks out of our networks whose traffic a
// sensor has seen.
func (l *lister) hits() (items []Item) {
	for _, h := range l.State.Triage() {
		if h.Direction != hotline.HitOutbound || h.Evidence != hotline.HitObserved || h.Nature != hotline.HitAttack {
			continue
		}
		it := newItem(desk.CauseHit, desk.StepLook, desk.DutyView{Status: hotline.Actual,
			Precedence: hotline.Immediate, Opened: hotline.Time(h.First)})
		it.Name, it.Who = h.Key, l.staff.audience(l.State.Ladder(), owing, 0, hotline.Operator, hotline.Releaser).first
		if l.HitPause > 0 {
			it.Pages = Pages{From: atOnce, MergeFor: l.HitPause}
		}
		items = append(items, it)
	}
	return items
}

// atOnce is Pages.From of an item whose time of arrival is not known.
const atOnce hotline.Time = 1

func (l *lister) suspensions() (items []Item) {
	for _, x := range l.State.Suspensions() {
		it := newItem(desk.CauseSuspension, desk.StepLook, desk.DutyView{Status: hotline.Actual,
			Precedence: hotline.Immediate, Opened: x.Since})
		it.Name, it.Who = x.Officer, l.State.Authorities()
		it.Pages = Pages{From: l.arose(&it), MergeFor: 1000} // each may be an abuse, so none waits
		items = append(items, it)
	}
	return items
}

// Finding returns the item of a readiness finding. It sets no pages: a finding must page also
// without a leader, so readiness.Reminder decides when, and which node sends.
func Finding(x *ready.Finding, now hotline.Time) Item {
	it := newItem(desk.CauseFinding, desk.StepLook, desk.DutyView{Status: hotline.Actual,
		Precedence: hotline.Routine, Opened: now, Deadline: x.Date})
	if it.Reason = hotline.Code(x.Code); x.Severity == ready.Broken {
		it.Duty.Precedence = hotline.Immediate
	}
	return it
}
