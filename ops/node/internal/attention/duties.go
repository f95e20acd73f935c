package attention

import (
	"cmp"
	"math"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/ledger"
)

// OpenDuties lists the open duties for display.
func (x Shared) OpenDuties(s *ledger.State, now hotline.Time) (list []desk.DutyView) {
	for _, d := range s.OpenDuties() {
		if x.isListed(s, d, max(now, s.Time())) {
			list = append(list, dutyView(d))
		}
	}
	return list
}

// isShown leaves out the routine duties that are always open: line tests that are not overdue, and
// confirming contact data before the first reminder.
func isShown(d *ledger.Duty) bool {
	quiet := d.Class == hotline.DutyLineReply || d.Class == hotline.DutyContacts && d.Next == 0 ||
		(d.Class == hotline.DutyLineAnswered || d.Class == hotline.DutyLineHeard) && !d.Overdue
	return !quiet && !d.Class.Recurs()
}

func dutyView(d *ledger.Duty) desk.DutyView {
	v := desk.DutyView{Class: d.Class, Subject: d.Subject, Case: d.Case, Peer: d.Peer,
		Precedence: d.Precedence, Status: d.Status, Seat: d.Seat,
		Opened: d.Opened, Deadline: d.Deadline, Overdue: d.Overdue}
	if d.Next < len(d.Clocks) {
		c := d.Clocks[d.Next]
		v.Next = &desk.RungView{Due: c.Due, Office: c.Office, Targets: c.Targets}
	}
	return v
}

// dutyKey identifies an open duty.
type dutyKey struct {
	class   hotline.Duty
	subject hotline.ID
	peer    hotline.Party
	seat    hotline.Seats
}

// dutyLister turns duties into items.
type dutyLister struct {
	*lister
	repeats map[dutyKey]*ledger.Effect // the newest repeated page of each duty's rung; nil until needed
}

func (l *lister) duties() (items []Item) {
	dl := dutyLister{lister: l}
	for _, d := range l.State.OpenDuties() {
		if !l.Shared.isListed(l.State, d, max(l.Now, l.State.Time())) {
			continue
		}
		v := dutyView(d)
		it := Item{Item: desk.ItemOfDuty(v.Row())}
		switch d := l.byElapsedTime(&it, d); {
		case d.Class == hotline.DutyDeliver || d.Class == hotline.DutyAwait:
			dl.awaitPeer(&it, d)
		case d.Class.Owned():
			dl.owe(&it, d)
		}
		items = append(items, it)
	}
	return items
}

func (l *lister) ladderOf(d *ledger.Duty) *hotline.Ladder {
	return l.State.LadderOf(cmp.Or(d.Seat, l.seatOfCase(d.Case)))
}

// owe completes the item of a duty that our officers owe.
func (l *dutyLister) owe(it *Item, d *ledger.Duty) {
	var a *audience
	if ladder := l.ladderOf(d); d.Class == hotline.DutyAcknowledge {
		a = l.staff.audience(ladder, receiving, d.Seat, hotline.Liaison)
	} else {
		a = l.staff.audience(ladder, owing, 0, d.Class.FulfilledBy().Rules().Authors[0]...)
	}
	it.Who = a.wider
	// Before their deadline, other duties than acknowledging have hours, and the ladder sets the
	// pace while there is a leader to run it.
	paced := d.Class != hotline.DutyAcknowledge && !(l.Leaderless && d.Next > 0)
	if !it.Duty.Urgency().IsUrgent() || paced && !d.Overdue || l.predatesUpgrade(it.Duty.Deadline) {
		return
	}
	from := l.ladderEnds(it, d, a.able)
	if paced {
		from = max(from, d.Deadline)
	}
	l.ring(it, from, a.wider)
}

// awaitPeer completes the item of our statement that lacks a receipt or an acknowledgement.
func (l *dutyLister) awaitPeer(it *Item, d *ledger.Duty) {
	it.Step = desk.StepWait
	sent := l.State.Pair(d.Peer).Sent[d.Subject]
	if sent == nil || !sent.Kind.Rules().OpensAck || sent.Acknowledged {
		return
	}
	callers := l.staff.callers(l.seatOfCase(d.Case))
	lead := l.lead(it)
	sentAt := sent.Time - lead
	late := min(d.Deadline, d.Opened+l.term(it))
	// No page wakes a party without nodes, and the ledger waits for it as long as for a courier
	// (SPEC §5.5). So our officers telephone it early.
	byCourier := d.Class == hotline.DutyAwait && !l.State.KeepsLog(d.Peer) && d.Precedence != hotline.Routine
	if byCourier {
		late = sentAt + hotline.Time(l.terms.Acknowledge.At(d.Precedence))/2
	}
	if l.Now >= late {
		it.Step, it.Who = desk.StepTelephone, callers.first
		switch {
		case l.predatesUpgrade(late + lead):
		case it.Duty.Urgency().IsUrgent() && !d.Overdue:
			l.ring(it, late, callers.wider)
		case it.Duty.Urgency().IsUrgent():
			l.ring(it, l.ladderEnds(it, d, callers.first), callers.wider)
		case byCourier && l.Now < d.Deadline:
			it.Pages.From = sentAt + lastDoubling(late-sentAt, l.Now-sentAt)
		}
	}
	// A late receipt starts a new duty, but the call was about the same statement.
	l.applyTake(it, sent.Time, min(late, sentAt+l.term(it)))
}

// lastDoubling returns the largest of first, twice first, four times first and so on that does not
// exceed age.
func lastDoubling(first, age hotline.Time) hotline.Time {
	for first > 0 && 2*first <= age {
		first *= 2
	}
	return first
}

// ladderEnds returns when a duty's ladder stops doing its job, as far as its rungs have fired: at
// the first rung that pages none of the able officers, or a term after it last paged one.
func (l *dutyLister) ladderEnds(it *Item, d *ledger.Duty, able []string) hotline.Time {
	if l.Leaderless {
		return d.Opened
	}
	reaches := func(targets []string) bool {
		return slices.ContainsFunc(targets, func(name string) bool { return slices.Contains(able, name) })
	}
	if d.Next > 0 && d.Clocks[d.Next-1].Repeat > 0 {
		if e := l.newestRepeat(d); e != nil && reaches(e.Targets) {
			return e.Time + l.term(it)
		} else if e != nil && reaches(d.Clocks[d.Next-1].Targets) {
			return d.Clocks[d.Next-1].Due // the rota has moved on to officers who cannot act
		}
	}
	end := hotline.Time(math.MaxInt64)
	for _, c := range slices.Backward(d.Clocks[:d.Next]) {
		if reaches(c.Targets) {
			return min(end, c.Due+l.term(it))
		}
		end = c.Due
	}
	return min(end, d.Deadline+l.term(it))
}

func (l *dutyLister) newestRepeat(d *ledger.Duty) *ledger.Effect {
	if l.repeats == nil {
		l.repeats = map[dutyKey]*ledger.Effect{}
		pages, _ := l.State.Repeats(0, l.Now, math.MaxInt)
		for i, e := range pages {
			l.repeats[dutyKey{e.Duty, e.ID, e.Peer, e.Seat}] = &pages[i]
		}
	}
	return l.repeats[dutyKey{d.Class, d.Subject, d.Peer, d.Seat}]
}
