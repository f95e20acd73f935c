package audit

import (
	"cmp"
	"fmt"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/audit/export"
)

// The ledger of the party that owes a duty judges it; the waiting party's ledger keeps a
// provisional view (SPEC §6.3). Two honest ledgers may differ if an act was done in time and
// delivered late. The auditor reports each difference for the reader to judge.

// View is a duty that the waiting party's log calls overdue and the debtor's log does not.
type View struct {
	Party     hotline.Party `json:"party"` // the party that waited
	Entry     uint64        `json:"entry"` // index of the entry in the waiting party's log
	Of        hotline.Party `json:"of"`    // the party that owed the duty
	Duty      string        `json:"duty"`  // class of the duty that was owed
	Statement string        `json:"statement"`
	// deadline according to the waiting party's log, in Unix milliseconds
	Due  hotline.Time `json:"due"`
	Text string       `json:"text"`
}

// maxViews limits, for each log, the overdue duties that are compared with the other party's log,
// and the disagreements that are listed.
const maxViews = 10_000

// overdueDuties holds the overdue duties of one log.
type overdueDuties struct {
	owed   map[dutyID]bool
	waited []awaitedDuty
	more   uint64 // number of items omitted because the list was full
}

// awaitedDuty is a duty of another party, according to the waiting party's log.
type awaitedDuty struct {
	dutyID
	due    hotline.Time
	entry  uint64
	inCase string
}

// add records an entry of type Due that declares a duty overdue.
func (o *overdueDuties) add(due *hotline.Due, entry uint64, inCase string) {
	key := dutyID{due.Duty, due.Subject, due.Peer, due.Seat}
	owed := due.Duty.Awaits()
	switch {
	case len(o.owed) >= maxViews || len(o.waited) >= maxViews:
		o.more++
	case owed != 0:
		key.duty = owed
		o.waited = append(o.waited, awaitedDuty{key, due.Due, entry, inCase})
	case lapseCodes[due.Duty] != "":
		o.owed[key] = true
	}
}

// reportOverdueDisagreements lists the duties that a waiting party calls overdue and the debtor
// does not. It needs a log of the debtor that was fully replayed and extends past the deadline.
func (c *crossCheck) reportOverdueDisagreements() {
	for _, j := range c.logs {
		for _, w := range j.overdues.waited {
			if c.debtorLogCoversDeadline(w, j.Party) && !c.debtorAdmitsOverdue(w, j.Party) {
				c.report.Views = append(c.report.Views,
					View{Party: j.Party, Entry: w.entry, Of: w.peer, Duty: w.duty.String(),
						Statement: w.subject.String(), Due: w.due,
						Text: fmt.Sprintf("%s waited in vain for %s to %s by %s, by its own log; the log of %s does not call it overdue",
							j.Party, w.owingPartyName(), describeDuty(w.duty, w.subject),
							FormatTime(w.due), w.peer)})
			}
		}
		if n := j.overdues.more; n > 0 {
			c.report.addCaveat(unjudgedSignatures, j.Party,
				"%d overdue duties in the log of %s were not compared with the other side's", n, j.Party)
		}
	}
}

// debtorLogCoversDeadline reports whether a log of the party that owes the duty, as shown to the
// waiting party, was judged beyond the deadline.
func (c *crossCheck) debtorLogCoversDeadline(w awaitedDuty, by hotline.Party) bool {
	past := false
	for _, j := range c.logs {
		if j.Party != w.peer || !export.ScopeCovers(&j.export.Head, by, w.inCase) {
			continue
		}
		if j.replayStopped || j.overdues.more > 0 {
			return false
		}
		past = past || j.log.Last > w.due+maxSkew
	}
	return past
}

// debtorAdmitsOverdue reports whether a log of the debtor calls the duty overdue.
func (c *crossCheck) debtorAdmitsOverdue(w awaitedDuty, by hotline.Party) bool {
	for _, j := range c.logs {
		if j.Party == w.peer && j.overdues.owed[dutyID{w.duty, w.subject, by, w.seat}] {
			return true
		}
	}
	return false
}

// owingPartyName names the party, and if need be its seat, that owes the awaited duty.
func (w *awaitedDuty) owingPartyName() string {
	return formatSeat("the %s seat of ", w.seat) + string(w.peer)
}

// formatSeat formats a seat's name, or returns "" for the party as a whole.
func formatSeat(printfFormat string, seat hotline.Seats) string {
	if seat == 0 {
		return ""
	}
	return fmt.Sprintf(printfFormat, seat)
}

// describeDuty says in English what a duty demands.
func describeDuty(d hotline.Duty, subject hotline.ID) string {
	return fmt.Sprintf(map[hotline.Duty]string{
		hotline.DutyAcknowledge: "acknowledge statement %s",
		hotline.DutySupplement:  "supplement alert %s",
		hotline.DutyProgress:    "report on statement %s",
		hotline.DutyFinal:       "end alert %s with a final report",
		hotline.DutyReply:       "reply to statement %s",
		hotline.DutyAssist:      "respond to statement %s",
		hotline.DutyConsult:     "answer the consult %s",
	}[d], subject.Short())
}

// OwedDutyClass returns the class of a duty as its debtor sees it, even if v is the waiting
// party's view.
func OwedDutyClass(v *Verdict) hotline.Duty { return cmp.Or(v.Class.Awaits(), v.Class) }
