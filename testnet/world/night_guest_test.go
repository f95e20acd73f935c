package world

import (
	"fmt"
	"slices"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer/board"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/form"
)

func init() { nightChecks = append(nightChecks, func() nightCheck { return dutiesCanBeDone{} }) }

// startWithGuest starts a night in which the last party joins, and leaves again.
func (n *night) startWithGuest() {
	n.visit.from = n.Now() + n.minutes(15, 45)
	n.visit.until = n.visit.from + n.minutes(30, 70)
	guest, leave := n.MakeGuest(n.visit.from, n.visit.until)
	n.guest = guest
	n.note("%s takes part from %s until %s", guest.Code, clockTime(n.visit.from), clockTime(n.visit.until))
	n.start()
	_, err := n.Parties[0].Ask(&desk.Request{Publish: &desk.PublishRequest{Document: leave}})
	n.Must(err)
	time.Sleep(Settle)
}

func (n *night) conventionVersion() uint64 {
	switch {
	case n.guest == nil || n.Now() < n.visit.from:
		return 1
	case n.Now() < n.visit.until:
		return 2
	}
	return 3
}

// waitForNextAct lets time pass. Warnings are under way whenever the guest joins or leaves.
func (n *night) waitForNextAct(d hotline.Time) {
	const lead = 2 * minute
	until := n.Now() + d
	if n.guest != nil && len(n.guestWarned) < 2 {
		moment := []hotline.Time{n.visit.from, n.visit.until}[len(n.guestWarned)]
		if until >= moment-lead {
			n.guestWarned = append(n.guestWarned, moment)
			n.wait(moment - lead - n.Now())
			n.warnAcross(moment)
		}
	}
	n.wait(until - n.Now())
}

// warnAcross has the guest and a host warn each other. One more FLASH of the guest arrives only
// after a moment. The desks then do all that they are offered.
func (n *night) warnAcross(moment hotline.Time) {
	host := n.peerOf(n.guest)
	far := n.peerOf(n.guest, host)
	clear(n.asleep)
	n.warnAtOnce(n.guest, "", form.Answers{"to": {string(host.Code)}, "status": {"ACTUAL"}})
	n.warnAtOnce(host, "", form.Answers{"to": {string(n.guest.Code), string(far.Code)}, "status": {"ACTUAL"}})
	n.cut(n.guest, moment+minute, n.Parties...)
	n.flashToSleepers(n.guest, far)
	n.doAllTasks(host)
	n.wait(moment + 2*minute - n.Now())
	n.doAllTasks(host)
	n.doAllTasks(n.guest)
	if moment == n.visit.from {
		clear(n.asleep)
		n.sendNetworks()
	}
}

// doAllTasks lets a liaison and an operator try each task between the guest and a host.
func (n *night) doAllTasks(p *Party) {
	for _, post := range []string{"L1", "O1"} {
		var tasks []board.Task
		n.as(p, post, "look at Now", func(d *atDesk) error {
			_, a, err := d.look()
			if err == nil {
				tasks = slices.Concat(a.Alarms, a.Tasks)
			}
			return err
		})
		for _, t := range tasks {
			if p == n.guest || t.Peer == n.guest.Code || t.Class == hotline.DutyAlert {
				n.as(p, post, "do a task", func(d *atDesk) error { return d.doOffered(t) })
			}
		}
		time.Sleep(time.Second)
	}
}

// barring are the refusals that no other answer to a form would avoid.
var barring = []hotline.Code{hotline.CodeWrongAddressee, hotline.CodeConvention, hotline.CodeObserver, hotline.CodeNoPart}

// doOffered does a task, and notes if its duty cannot be done that way.
func (d *atDesk) doOffered(t board.Task) error {
	n, version := d.n, d.n.conventionVersion()
	err := d.doTask(t)
	if err == nil || t.Class == 0 {
		return err
	}
	// The desk goes by the true time, and its node by its own.
	sameRules := version == n.conventionVersion() && !n.wrongClock.affects(d.p, span{n.Now(), n.Now() + 1})
	if f := fault.Explain(err); slices.Contains(barring, hotline.Code(f.Code)) && sameRules {
		n.undoable = append(n.undoable, breach{"a desk offers what cannot be done", d.p, n.Now(),
			fmt.Sprintf("%s about %s: %s", t.Class, t.Subject.Short(), f.Text)})
	}
	return err
}

// dutiesCanBeDone checks that each duty on a desk can be done by the act that the desk offers, and
// that a warning which the guest sent while it took part pages, even if it arrives later.
type dutiesCanBeDone struct{}

func (dutiesCanBeDone) step(n *night) {
	if n.over && n.guest != nil {
		for _, p := range n.Parties {
			n.doAllTasks(p)
		}
	}
}

func (dutiesCanBeDone) judge(n *night) []breach {
	list := n.undoable
	for _, p := range n.Parties {
		r := n.recordOf(p)
		for _, it := range r.items {
			soon := span{it.made, it.made + slack}
			if it.sort == toAcknowledge && urgent(it.precedence) && r.concernsGuest(it) && it.made >= n.visit.until &&
				soon.until < it.lastsUntil && r.couldPage(soon) && r.lastPage(it, soon.until) < it.made-slack {
				list = append(list, breach{"silence about the warning of a party that has left", p, soon.until, it.String()})
			}
		}
	}
	return list
}

func (r *partyRecord) concernsGuest(it *item) bool {
	guest := r.n.guest
	return guest != nil && (r.Party == guest || slices.Contains(it.peers, guest.Code) ||
		slices.Equal(it.subject.Header.Notify, []hotline.Party{guest.Code}))
}

// endWithVisit ends a duty when the guest leaves: the guarantees hold between parties that take
// part. Its ladder may still page.
func (r *partyRecord) endWithVisit(it *item) {
	if it.duty != 0 && r.concernsGuest(it) {
		it.open.until = min(it.open.until, r.n.visit.until)
	}
}

// tellsOfRemoval reports whether a page tells the guest of the amendment that removes it. The guest
// has not signed that, so its authorities are woken.
func (r *partyRecord) tellsOfRemoval(x *SentPage) bool {
	return r.Party == r.n.guest && x.Event == string(desk.CauseAmendment)
}
