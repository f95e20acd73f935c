package pager

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/hotline/sleep"
	"example.org/hotline/ops/page"
)

// CallReminder reminds our officers to telephone a party without nodes that has not acknowledged an
// urgent statement. No page wakes such a party, and the ledger waits for it as long as for a
// courier (SPEC §5.5). Like repeats, reminders are not log entries: every node notifies its desks,
// and the leader uses the page channels.
type CallReminder struct {
	Pager   *Pager
	Notify  func([]ledger.Effect) // tells the desks that watch this node
	Leading func() bool
}

// phoneReminder is one reminder to telephone a party about an unacknowledged statement.
type phoneReminder struct {
	peer       hotline.Party
	id         hotline.ID
	status     hotline.Status
	precedence hotline.Precedence
	deadline   hotline.Time // when the acknowledgement is due at this precedence
	number     int
}

// countDueReminders returns how many reminders are due for a statement of this age: the first after
// half the term, and another each time the age has doubled.
func countDueReminders(statementAge, ackTerm hotline.Time) (n int) {
	for at := ackTerm / 2; at > 0 && at <= statementAge; at *= 2 {
		n++
	}
	return n
}

// duePhoneReminders returns the newest reminder of each statement that needs one, most urgent
// first.
func duePhoneReminders(s *ledger.State, now hotline.Time) (list []phoneReminder) {
	for _, p := range s.Peers() {
		if s.KeepsLog(p) {
			continue
		}
		terms := s.Convention(now).Terms.Acknowledge
		for _, o := range s.ForEnvelopes(p) {
			term := hotline.Time(terms.At(o.Precedence))
			// Remind officers to telephone only until the duty's deadline. After that, the
			// escalation ladder pages.
			awaited := func(d *ledger.Duty) bool {
				return d.Class == hotline.DutyAwait && d.Subject == o.ID && d.Peer == p && now < d.Deadline
			}
			if n := countDueReminders(now-o.Time, term); n > 0 && o.Precedence != hotline.Routine &&
				slices.ContainsFunc(s.Duties(o.Case, p), awaited) {
				list = append(list, phoneReminder{p, o.ID, o.Status, o.Precedence, o.Time + term, n})
			}
		}
	}
	slices.SortStableFunc(list, func(a, b phoneReminder) int {
		return hotline.Urgency{Status: a.status, Precedence: a.precedence, Since: a.deadline}.Compare(
			hotline.Urgency{Status: b.status, Precedence: b.precedence, Since: b.deadline})
	})
	return list
}

// reminderLog maps each attempted telephone reminder to the time of its next attempt, or to 0 once
// it was delivered.
type reminderLog map[phoneReminder]hotline.Time

// sendNewReminders calls send once for each party that has a new or failed reminder. One telephone
// call settles all statements to a party, so only the most urgent one is named.
func (l reminderLog) sendNewReminders(due []phoneReminder, now hotline.Time, send func(phoneReminder) (delivered bool)) {
	maps.DeleteFunc(l, func(c phoneReminder, _ hotline.Time) bool { return !slices.Contains(due, c) })
	given := map[hotline.Party]hotline.Time{}
	for _, c := range due {
		if next, tried := l[c]; tried && (next == 0 || now < next) {
			continue
		}
		if _, ok := given[c.peer]; !ok {
			if given[c.peer] = 0; !send(c) {
				given[c.peer] = now + hotline.Time(pageRetryPause.Milliseconds())
			}
		}
		l[c] = given[c.peer]
	}
}

// Run gives the reminders that are due, until ctx ends.
func (cr *CallReminder) Run(ctx context.Context) {
	pg, told, paged := cr.Pager, reminderLog{}, reminderLog{}
	for sleep.Second(ctx) {
		var due []phoneReminder
		var targets []string
		now := pg.Now()
		pg.Store.View(func(s *ledger.State) {
			if due = duePhoneReminders(s, now); len(due) > 0 {
				targets = firstRungOfficers(s.Ladder(), true, now)
			}
		})
		if others := pg.Substitutes(hotline.DutyAwait, targets); others != nil {
			targets = others
		}
		told.sendNewReminders(due, now, func(c phoneReminder) bool {
			cr.Notify([]ledger.Effect{{Type: ledger.Page, Peer: c.peer, ID: c.id, Status: c.status,
				Precedence: c.precedence, Time: now, Deadline: c.deadline, Duty: hotline.DutyAwait,
				Office: "voice", Targets: targets}})
			return true
		})
		if cr.Leading() {
			paged.sendNewReminders(due, now, func(c phoneReminder) bool { return pg.pagePhoneReminder(ctx, c, targets) })
		}
	}
}

// pagePhoneReminder pages officers to telephone a party, and reports whether the reminder needs no
// further attempt.
func (pg *Pager) pagePhoneReminder(ctx context.Context, c phoneReminder, targets []string) bool {
	pg.Log.Warn("a party without nodes has not acknowledged: telephone it", "peer", c.peer, "statement", c.id.Short(),
		"precedence", c.precedence, "status", c.status)
	if len(pg.Channels.Names()) == 0 {
		return true
	}
	reached, _ := pg.pageOfficers(ctx, page.Notice{Event: page.Telephone,
		Key:   fmt.Sprintf("%s-%s-%s-%d", page.Telephone, c.peer, c.id.Short(), c.number),
		Party: pg.Party, Node: pg.Node, Status: c.status, Precedence: c.precedence, Duty: hotline.DutyAwait.String(),
		Peer: c.peer, Statement: c.id.String(), Office: "voice", Due: time.UnixMilli(int64(c.deadline))}, targets)
	return reached
}
