package ledger

import (
	"container/heap"
	"maps"
	"slices"

	"example.org/hotline/hotline"
)

// Duty is something that we or a peer must do by a deadline, with its timers (clocks). One
// statement opens a duty and another closes it. Its term and ladder are fixed when it opens (SPEC
// §6.3).
type Duty struct {
	Class      hotline.Duty
	Subject    hotline.ID // the statement that opened the duty
	Peer       hotline.Party
	Case       *hotline.CaseID
	Status     hotline.Status
	Precedence hotline.Precedence
	Opened     hotline.Time
	Deadline   hotline.Time
	Overdue    bool
	Clocks     []Rung
	Next       int    // index of the duty's first timer that has not fired
	Paged      uint64 // 1 + index of the due entry being paged for; 0 if no page is open
	// the seat that owes the acknowledgement, or that is awaited; 0: the party as a whole
	Seat hotline.Seats `cbor:",omitempty"`
	done bool
}

// Rung is one timer (clock) of a duty, with the officers to page when it fires.
type Rung struct {
	Due      hotline.Time
	Number   uint64 // number within the case or pair, to order timers with equal due times
	Permille uint64
	Office   string
	Targets  []string     // role names of the officers to page
	Posts    []string     // the rung's unexpanded targets, kept only if they include a rota
	Repeat   hotline.Time // interval between repeated pages; 0: page once
}

// clockRef is an element of the timer heap. owner is the key of the duty's case, "~PARTY" for a
// pair, or "~" for the whole party; the last two sort after cases.
type clockRef struct {
	due    hotline.Time
	owner  string
	number uint64
	duty   *Duty
}

type clockHeap []clockRef

func (h clockHeap) Len() int { return len(h) }
func (h clockHeap) Less(i, j int) bool {
	a, b := &h[i], &h[j]
	if a.due != b.due {
		return a.due < b.due
	}
	if a.owner != b.owner {
		return a.owner < b.owner
	}
	return a.number < b.number
}
func (h clockHeap) Swap(i, j int) { h[i], h[j] = h[j], h[i] }
func (h *clockHeap) Push(x any)   { *h = append(*h, x.(clockRef)) }
func (h *clockHeap) Pop() any {
	old := *h
	x := old[len(old)-1]
	*h = old[:len(old)-1]
	return x
}

// NextDeadline returns the due time of the earliest clock that has not fired. The leader proposes a
// tick when that time comes.
func (s *State) NextDeadline() (hotline.Time, bool) {
	for s.heap.Len() > 0 {
		top := s.heap[0]
		if top.isNextToFire() {
			return top.due, true
		}
		heap.Pop(&s.heap)
	}
	return 0, false
}

// isNextToFire reports whether c is the next clock to fire for a duty that is still open. Stale
// clocks stay in the heap and are discarded when they reach the top.
func (c *clockRef) isNextToFire() bool {
	return !c.duty.done && c.duty.Next < len(c.duty.Clocks) && c.duty.Clocks[c.duty.Next].Number == c.number
}

// dutyList refers to the duties of one case, line or party, and to the counter that numbers their
// timers.
type dutyList struct {
	key    string
	next   *uint64
	duties *[]*Duty
}

func (c *Case) dutyList() dutyList { return dutyList{c.ID.Key(), &c.NextClock, &c.Duties} }
func (p *Pair) dutyList() dutyList { return dutyList{"~" + string(p.Peer), &p.NextClock, &p.Duties} }

func (s *State) dutyListContaining(d *Duty) dutyList {
	if d.Case == nil && d.Peer == "" {
		return s.partyDuties.dutyList()
	}
	if d.Case != nil {
		return s.cases[d.Case.Key()].dutyList()
	}
	return s.pairs[d.Peer].dutyList()
}

// openDutyWithLadder opens a duty that escalates along its ladder.
func (s *State) openDutyWithLadder(d *Duty) { s.openDuty(d, s.rungsForDuty(d)) }

// openDuty starts tracking a duty, with one timer for each of the rungs.
func (s *State) openDuty(d *Duty, rungs []hotline.Rung) {
	if !s.isDutyVisible(d) {
		return
	}
	s.addRungClocks(d, rungs, 0)
	o := s.dutyListContaining(d)
	*o.duties = append(*o.duties, d)
	s.registerOpenDuty(d, o.key)
	s.recordDutyChange(d, DutyOpened)
}

// addRungClocks adds a clock for each rung that is due later than after. It skips rungs that were
// due before the duty opened, so that no reminder is in the past. Only the deadline may be in the
// past (for an alert limited by AlertCap), and then fires at once.
func (s *State) addRungClocks(d *Duty, rungs []hotline.Rung, after hotline.Time) {
	o := s.dutyListContaining(d)
	term := d.Deadline - d.Opened
	for _, r := range rungs {
		due := d.Opened + hotline.Time(int64(term)*int64(r.Permille)/hotline.Deadline)
		if term <= 0 && r.Permille < hotline.Deadline {
			continue
		}
		if term <= 0 {
			due = d.Deadline
		}
		if due <= after {
			continue
		}
		*o.next++
		d.Clocks = append(d.Clocks, s.newClock(d, r, due, *o.next))
	}
}

// registerOpenDuty pushes a duty's clocks onto the timer heap and updates the counters of open
// duties.
func (s *State) registerOpenDuty(d *Duty, dutyListKey string) {
	if d.Class == hotline.DutyAcknowledge {
		s.unacknowledged[d.Peer]++
	}
	if p := s.pagings[d.Paged-1]; d.Paged > 0 && p != nil {
		// Snapshots do not store the link from a page to its duty, so restore it here.
		p.duty = d
	}
	s.pushClocksOntoHeap(d, dutyListKey)
}

// cancelObsoleteDuty drops an obsolete duty and the group statements still requested for it. It
// queues the case for expiry again, because no further statement may arrive to do so.
func (s *State) cancelObsoleteDuty(d *Duty) {
	if s.part.hidesRota() && d.Class.ClimbsLadder() {
		s.endedDespiteRungs = true
	}
	s.endDutyAndEscalation(d, DutyDropped)
	if d.Case != nil {
		s.expiring = append(s.expiring, expiringCase{d.Case.Key(), s.time + settledMemory})
	}
}

// endDutyAndEscalation ends a duty and drops the pending request for the automatic alert or the
// escalation that its deadline caused.
func (s *State) endDutyAndEscalation(d *Duty, change TurnType) {
	s.endDuty(d, change)
	switch d.Class {
	case hotline.DutyAlert:
		s.dropSigningRequestsAbout(hotline.KindAutomaticAlert, d.Subject)
	case hotline.DutyAcknowledge:
		s.cancelEscalationStatement(d)
	}
}

// cancelEscalationStatement forgets the pending request for an escalation, which would tell a peer
// that our acknowledgement is overdue.
func (s *State) cancelEscalationStatement(d *Duty) {
	s.dropSigningRequests(func(a *Ask) bool {
		return a.Kind == hotline.KindEscalation && a.Re == d.Subject && a.Seat == d.Seat
	})
}

// endDuty ends a duty and stops its timers and pages.
func (s *State) endDuty(d *Duty, reason TurnType) {
	d.done = true
	if d.Class == hotline.DutyAcknowledge {
		s.unacknowledged[d.Peer]--
	}
	s.stopPaging(d)
	o := s.dutyListContaining(d)
	*o.duties = slices.DeleteFunc(*o.duties, func(x *Duty) bool { return x == d })
	s.recordDutyChange(d, reason)
}

// findDuty returns the open duty of a class for a subject and peer, or nil.
func findDuty(duties []*Duty, class hotline.Duty, subject hotline.ID, peer hotline.Party) *Duty {
	for _, d := range duties {
		if d.Class == class && d.Subject == subject && d.Peer == peer {
			return d
		}
	}
	return nil
}

// Duties returns the open duties of case c or, if c is nil, those of the line to peer.
func (s *State) Duties(c *hotline.CaseID, peer hotline.Party) []*Duty {
	if c != nil {
		if k := s.cases[c.Key()]; k != nil {
			return k.Duties
		}
		return nil
	}
	if p := s.pairs[peer]; p != nil {
		return p.Duties
	}
	return nil
}

// OpenDuties returns every open duty, first those of cases.
func (s *State) OpenDuties() []*Duty {
	var list []*Duty
	for _, key := range slices.Sorted(maps.Keys(s.cases)) {
		list = append(list, s.cases[key].Duties...)
	}
	for _, p := range slices.Sorted(maps.Keys(s.pairs)) {
		list = append(list, s.pairs[p].Duties...)
	}
	return append(list, s.partyDuties.Duties...)
}

// fireDueClocks fires every timer that is due by the command's time, ordered by due time, case and
// timer number. Each makes a due entry. After an outage all missed entries are made, but only the
// highest rung of each duty pages.
func (r *commandRun) fireDueClocks() {
	s := r.s
	pageEffectIndex := map[*Duty]int{}
	for {
		due, ok := s.NextDeadline()
		if !ok || due > r.t {
			break
		}
		ref := heap.Pop(&s.heap).(clockRef)
		r.fireNextClock(ref.duty, pageEffectIndex)
	}
	r.endObsoleteDuties()
}

func (r *commandRun) fireNextClock(d *Duty, pagePositionInEffects map[*Duty]int) {
	if r.s.isEndedByAmendment(d) {
		r.reopenDutyAfterAmendment(d)
		return
	}
	c := d.Clocks[d.Next]
	d.Next++
	deadline := c.Permille == hotline.Deadline && !d.Class.Recurs()
	// A party without a log is never overdue, because we cannot know when our envelope reached it.
	overdue := deadline && !(d.Class.Provisional() && !r.s.KeepsLog(d.Peer))
	d.Overdue = d.Overdue || overdue
	last := deadline && isOwedByPeer(d) && r.s.hasOtherPartyLeft(d, c.Due)
	if last { // the peer is gone and cannot answer, so page nobody
		c.Targets = nil
	}
	scope := r.s.dutyScope(d)
	index := r.addEntry(hotline.EntryDue, scope, hotline.Derived, &hotline.Due{
		Duty: d.Class, Subject: d.Subject, Peer: d.Peer, Due: c.Due, Clock: c.Number,
		Permille: c.Permille, Overdue: overdue, Office: c.Office, Targets: c.Targets, Seat: d.Seat})
	if !d.Class.Recurs() {
		r.addEffect(Effect{Type: Fired, Peer: d.Peer, ID: d.Subject, Index: index, Precedence: d.Precedence,
			Status: d.Status, Time: r.t, Deadline: c.Due, Case: d.Case, Duty: d.Class, Overdue: overdue,
			Office: c.Office, Seat: d.Seat})
	}
	if len(c.Targets) > 0 {
		page := Effect{Type: Page, Peer: d.Peer, ID: d.Subject, Index: index, Precedence: d.Precedence,
			Status: d.Status,
			Time:   c.Due, Deadline: d.Deadline, Case: d.Case, Duty: d.Class, Overdue: d.Overdue,
			Office: c.Office, Targets: c.Targets, Seat: d.Seat}
		if i, ok := pagePositionInEffects[d]; ok {
			r.res.Effects[i] = page
		} else {
			pagePositionInEffects[d] = len(r.res.Effects)
			r.addEffect(page)
		}
		r.s.startPaging(d, scope, page)
	}
	if overdue {
		r.s.recordOverdueDuty(d, c.Due, index)
	}
	if d.timedOutAwaitingPeer() {
		r.s.markCaseChanged(r.s.caseByID(d.Case), r.t)
	}
	if d.Class.Recurs() || overdue {
		r.handleMissedDeadline(d, c, index)
	}
	if last {
		r.s.cancelObsoleteDuty(d)
	}
}

// dutyScope returns the scope of entries about a duty: this party, the peer and the case, if there
// are any.
func (s *State) dutyScope(d *Duty) hotline.Scope {
	switch {
	case d.Peer != "":
		return scopeWithPeer(s.self, d.Peer, d.Case)
	case d.Case != nil:
		return hotline.CaseScope(*d.Case, s.self)
	}
	return hotline.Common()
}

// handleMissedDeadline carries out the consequences of a missed deadline.
func (r *commandRun) handleMissedDeadline(d *Duty, c Rung, index uint64) {
	s := r.s
	switch d.Class {
	case hotline.DutyAlert:
		r.requestAutomaticAlert(d, index)
	case hotline.DutyAcknowledge:
		r.requestGroupStatement(&Ask{Kind: hotline.KindEscalation, Cause: index, Case: d.Case, Re: d.Subject,
			To: []hotline.Party{d.Peer}, Status: d.Status, Precedence: d.Precedence, Due: c.Due, Office: c.Office,
			Seat: d.Seat})
	case hotline.DutyDeliver:
		if o := s.pairs[d.Peer].Sent[d.Subject]; o != nil {
			o.Undelivered = true
		}
		if k := s.caseByID(d.Case); k != nil && !s.hasAcknowledged(d.Peer, d.Subject) {
			k.setDeliveryStage(d.Peer, d.Subject, ToldUndelivered)
		}
		r.requestGroupStatement(&Ask{Kind: hotline.KindNonDelivery, Cause: index, Case: d.Case, Re: d.Subject,
			Peer: d.Peer, Status: d.Status, Precedence: d.Precedence, Due: c.Due, Reason: hotline.CodeNoReceipt})
	case hotline.DutyLineTest:
		pair := s.pairs[d.Peer]
		s.endDuty(d, DutyDropped)
		r.scheduleLineTest(pair)
		if !s.requiresLineTests(s.Convention(r.t), d.Peer) {
			return // an amendment of the convention has ended the tests
		}
		r.requestGroupStatement(&Ask{Kind: hotline.KindLineTest, Cause: index, To: []hotline.Party{d.Peer},
			Status: hotline.Test, Precedence: hotline.Routine, Due: c.Due})
	case hotline.DutyWatchTest:
		s.endDuty(d, DutyDropped)
		r.scheduleWatchTest(s.pairs[d.Peer])
		r.requestGroupStatement(&Ask{Kind: hotline.KindWatchTest, Cause: index, To: []hotline.Party{d.Peer},
			Status: hotline.Test, Precedence: hotline.Immediate, Due: c.Due})
	case hotline.DutyLineReply:
		s.pairs[d.Peer].Missed++
		s.endDuty(d, DutyDropped)
	}
}

func (s *State) caseByID(id *hotline.CaseID) *Case {
	if id == nil {
		return nil
	}
	return s.cases[id.Key()]
}

// deadlineOnlyLadder returns a ladder with the deadline as its only rung.
func deadlineOnlyLadder(officeTitle string, officersToPage []string) []hotline.Rung {
	return []hotline.Rung{{Permille: hotline.Deadline, Office: officeTitle, Targets: officersToPage}}
}

// defaultLadder returns the ladder that applies until an authority sets one: fixed rungs (SPEC
// §6.5) filled with the directory's officers of each role. For a seat it uses that seat's officers,
// or the whole party's for a role that none of them has.
func defaultLadder(d *hotline.SignedDirectory, seat hotline.Seats) *hotline.Ladder {
	if d == nil {
		return &hotline.Ladder{}
	}
	who := func(roles ...hotline.Role) []string {
		for _, role := range append(roles, hotline.Roles...) {
			if role == hotline.Reporter || role.Ceiling() != 0 {
				continue // reporters and readers are never paged
			}
			for _, of := range []hotline.Seats{seat, 0} {
				if names := officersWithRole(d, role, of); len(names) > 0 {
					return names
				}
			}
		}
		return nil
	}
	op, rel, li, au := who(hotline.Operator), who(hotline.Releaser, hotline.Operator), who(hotline.Liaison),
		who(hotline.Authority, hotline.Releaser)
	return &hotline.Ladder{
		Owing: []hotline.Rung{
			{Permille: 500, Office: "reminder", Targets: op}, {Permille: 750, Office: "deputy", Targets: rel},
			{Permille: 1000, Office: "director", Targets: au}, {Permille: 1500, Office: "authority", Targets: au}},
		Receiving: []hotline.Rung{
			{Permille: 0, Office: "desk", Targets: li, Repeat: 100}, {Permille: 300, Office: "deputy", Targets: li},
			{Permille: 500, Office: "second-site", Targets: li}, {Permille: 1000, Office: "director", Targets: au},
			{Permille: 2000, Office: "voice", Targets: au}, {Permille: 3000, Office: "authority", Targets: au}},
	}
}
