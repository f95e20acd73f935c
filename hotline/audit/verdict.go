package audit

import (
	"cmp"
	"fmt"
	"iter"
	"slices"

	"example.org/hotline/hotline"
)

// A verdict judges a duty by the log of the party that owes it (SPEC §10.6); the other side's view
// is provisional. It applies agreed deadlines to logged times, and is no legal determination.

// Verdict is one duty with its deadline and outcome. Times are Unix milliseconds according to the
// log of the party Log. Entries are indexes in that log, and 0 means none, since entry 0 is the
// genesis.
type Verdict struct {
	// Party owes the duty, or runs the timer if the duty is only a line or delivery timer.
	Party hotline.Party `json:"party"`
	// Log is the party whose log this verdict rests on. It equals Party unless the verdict is
	// provisional.
	Log        hotline.Party `json:"log"`
	Generation uint64        `json:"generation"` // generation of the log that shows the duty
	Duty       string        `json:"duty"`
	Role       Role          `json:"role"`
	Section    string        `json:"section"` // the section of SPEC that states the rule
	// the seat of Party that owes the duty; absent for the party as a whole
	Seat hotline.Seats `json:"seat,omitempty"`
	Peer hotline.Party `json:"peer,omitempty"`
	Case string        `json:"case,omitempty"`
	// id of the opening statement, in hexadecimal
	Statement string `json:"statement,omitempty"`
	// Status, Precedence, Opened and OpenedBy (the index of the opening entry) are absent if the
	// export hides the statement that opened the duty.
	Status     string       `json:"status,omitempty"`
	Precedence string       `json:"precedence,omitempty"`
	Opened     hotline.Time `json:"opened,omitempty"`
	OpenedBy   uint64       `json:"opened_by,omitempty"`
	Due        hotline.Time `json:"due"`
	Outcome    Outcome      `json:"outcome"`
	// Overdue is set if the log declared the duty overdue, and Said is the index of that entry.
	// Both stay set if the duty is done later.
	Overdue bool   `json:"overdue,omitempty"`
	Said    uint64 `json:"said,omitempty"`
	Code    Code   `json:"code,omitempty"` // the observation's code, if Party missed the deadline
	// Ended is the time at which the duty ended, done or not, and Entry the entry that ended it.
	Ended hotline.Time `json:"ended,omitempty"`
	Entry uint64       `json:"entry,omitempty"`
	Late  hotline.Time `json:"late,omitempty"` // delay in milliseconds, if the duty was done late
	// The signed reason for the delay, and the log entry that holds it.
	Reason      hotline.Code `json:"reason,omitempty"`
	ReasonEntry uint64       `json:"reason_entry,omitempty"`
	// Provable is the time span to which other parties' signatures confine the entry that ended the
	// duty (SPEC §7.10).
	Provable *Interval `json:"provable,omitempty"`
	// Notification is the alert that fulfilled the duty, or from which the duty arose.
	Notification *Notification `json:"notification,omitempty"`
	// Admitted is set if Party itself signed that it missed the deadline, and no export of its own
	// says so.
	Admitted *Admission `json:"admitted,omitempty"`
	// Computed is set if Party runs its own program. Due and Overdue then follow from the times
	// that it signed, and Said is 0.
	Computed bool `json:"computed,omitempty"`
	// Clocks is set if the clock of Party differed from another while the duty ran. ByOtherClock is
	// then the duty as the waiting party timed it, if that log was given. A dossier has neither.
	Clocks       *ClockDifference `json:"clocks,omitempty"`
	ByOtherClock *Awaited         `json:"by_other_clock,omitempty"`
	// Automatic is set if no officer released the alert in time, and the group sent it.
	Automatic bool `json:"automatic,omitempty"`
	// Retracted is set if the answer or report that ended the duty was taken back, and nothing
	// stands in its place. The outcome is then NotDone or Running, except in a dossier's verdicts.
	Retracted *RetractedAnswer `json:"retracted,omitempty"`
	// Unreadable is set on a duty to alert. It is the first party that says that it could read no
	// warning of the case. The outcome stays that of the log.
	Unreadable hotline.Party `json:"unreadable,omitempty"`
	// Shortened is set if the duty is overdue under a term that an amendment had shortened. A
	// dossier's verdicts lack it.
	Shortened *Shortening `json:"shortened,omitempty"`
	// view of the waiting party; absent if its log was not given
	Awaited *Awaited `json:"awaited,omitempty"`
	// the burst of statements awaiting acknowledgement during which the deadline was missed; set
	// only for WriteVerdictsJSON
	Flood *Flood `json:"flood,omitempty"`
	Text  string `json:"text"` // English description of the duty

	// Class and Subject hold the values that Duty and Statement give as strings.
	Class   hotline.Duty `json:"-"`
	Subject hotline.ID   `json:"-"`
	DoneBy  hotline.ID   `json:"-"` // the answer or report that did the duty, if one did
}

// Awaited is the provisional view of the party that waits for the duty. The fields have the meaning
// of a Verdict's, according to that party's log.
type Awaited struct {
	Party      hotline.Party `json:"party"`
	Generation uint64        `json:"generation"`
	Due        hotline.Time  `json:"due"`
	Outcome    Outcome       `json:"outcome"`
	Overdue    bool          `json:"overdue,omitempty"`
	Said       uint64        `json:"said,omitempty"`
	Ended      hotline.Time  `json:"ended,omitempty"`
	Entry      uint64        `json:"entry,omitempty"`
	// Differs is set if only one of the two parties' logs declares the duty overdue.
	Differs bool `json:"differs,omitempty"`
}

// Role says whether a log owes a duty, waits for it, or only runs a timer (SPEC §6.3).
type Role string

const (
	// Owed means that this party's officers owe the duty (classes 1 to 3, 5, and 9 to 14).
	Owed Role = "owed"
	// Provisional means that only another party's log tells of the duty, or that it is overdue
	// (classes 6 and 15 to 20). Verdict.Admitted may prove it all the same.
	Provisional Role = "provisional"
	// a timer for delivery, the line or contact data; its expiry is no lapse towards a peer
	Clock Role = "clock"
)

// Outcome is the state of a duty at the end of the log.
type Outcome string

const (
	InTime   Outcome = "in-time"
	DoneLate Outcome = "late"
	// NotDone means that the deadline has passed, and the duty is not done at the end of the log.
	NotDone Outcome = "not-done"
	Running Outcome = "running" // the deadline is after the end of the log
	// Withdrawn means that the opening statement was retracted, or the case was assessed anew.
	Withdrawn Outcome = "withdrawn"
	// Lifted means that the convention no longer has the duty, or the other party has left.
	Lifted Outcome = "lifted"
	// Hidden means that the exported part of the log does not show the outcome.
	Hidden   Outcome = "not-shown"
	Unjudged Outcome = "not-judged" // the replay stopped before the end of the log
)

// Delay returns how late a person did the duty, or 0. An automatic alert leaves at the deadline,
// and says nothing about when an officer would have acted.
func (v *Verdict) Delay() hotline.Time {
	if v.Automatic {
		return 0
	}
	return v.Late
}

// LeftUndone reports whether the deadline passed, and the party never did the duty. That stays so
// if the duty is lifted afterwards, or a party could expel the victim that it has not answered.
func LeftUndone(v *Verdict) bool {
	return v.Outcome == NotDone || v.Outcome == Lifted && v.Overdue && v.Role != Clock
}

// Routine reports whether the duty is a line or contact timer that never expired.
func (v *Verdict) Routine() bool {
	return v.Role == Clock && !v.Overdue && v.Class != hotline.DutyDeliver
}

// Verdicts yields the duties of all logs in the order of their deadlines. It may be called until
// Close.
func (r *Report) Verdicts() iter.Seq2[Verdict, error] {
	return r.storedVerdicts(func(v *Verdict) bool {
		r.addClockDifference(v)
		v.completeFromOtherLogs()
		r.reopenIfRetracted(v)
		r.applyAmendments(v)
		return r.selection.Covers(v.Due, v.Case)
	})
}

// VerdictsAsLogged yields the duties as each log itself tells them, without admissions. These are
// the facts of a dossier, which every release must find the same (SPEC §7.12).
func (r *Report) VerdictsAsLogged() iter.Seq2[Verdict, error] {
	return r.storedVerdicts(func(v *Verdict) bool {
		logged := !v.isOnlyAdmitted()
		v.Admitted, v.Automatic = nil, false
		return logged
	})
}

// storedVerdicts yields the verdicts that prepare accepts, as it has changed them.
func (r *Report) storedVerdicts(prepare func(*Verdict) bool) iter.Seq2[Verdict, error] {
	return func(yield func(Verdict, error) bool) {
		if err := r.ComputeVerdicts(); err != nil {
			yield(Verdict{}, err)
			return
		}
		for v, err := range r.streams.Verdicts.All() {
			if err == nil && !prepare(&v) {
				continue
			}
			v.setDerivedFields()
			if !yield(v, err) || err != nil {
				return
			}
		}
	}
}

// setDerivedFields fills in the fields for display, such as Duty, Role and Statement, from Class,
// Subject and the other fields that the temporary file stores.
func (v *Verdict) setDerivedFields() {
	v.Duty, v.Role, v.Section = OwedDutyClass(v).String(), owedAwaitedOrTimed(v.Class), "6.3"
	if !v.Subject.IsZero() {
		v.Statement = v.Subject.String()
	}
	if v.Outcome == DoneLate {
		v.Late = max(v.Ended-v.Due, 0) // an admitted lapse can be in time by the clock of Log
	}
	if v.Overdue {
		v.Code = lapseCodes[v.Class]
	}
	if v.Log != v.Party {
		v.Role, v.Computed = Provisional, false
		if v.Code = ""; v.Admitted != nil {
			v.Code = lapseCodes[OwedDutyClass(v)]
		}
	}
	v.Text = v.describe()
}

func owedAwaitedOrTimed(d hotline.Duty) Role {
	switch {
	case d.Owned():
		return Owed
	case d.Provisional():
		return Provisional
	}
	return Clock
}

// describe returns a short description of the duty for readers of a report, such as "assess
// detection 1f2e3d4c".
func (v *Verdict) describe() string {
	short, d, peer := v.Subject.Short(), v.Class, v.Peer
	if owed := d.Awaits(); owed != 0 {
		d, peer = owed, v.Log
	}
	switch d {
	case hotline.DutyAssess:
		return fmt.Sprintf("assess detection %s", short)
	case hotline.DutyAlert:
		return fmt.Sprintf("alert everybody whom assessment %s names", short)
	case hotline.DutyRatify:
		return fmt.Sprintf("ratify alert %s, which one officer released", short)
	case hotline.DutyDeliver:
		return fmt.Sprintf("receipt of %s for statement %s", peer, short)
	case hotline.DutyLineTest:
		return fmt.Sprintf("next line test with %s", peer)
	case hotline.DutyLineReply:
		return fmt.Sprintf("reply of %s to line test %s", peer, short)
	case hotline.DutyLineAnswered:
		return fmt.Sprintf("one of the line tests to %s is answered", peer)
	case hotline.DutyLineHeard:
		return fmt.Sprintf("one of the line tests of %s comes", peer)
	case hotline.DutyWatchTest:
		return fmt.Sprintf("next test of the watch of %s", peer)
	case hotline.DutyContacts:
		return "confirm the contact data again"
	}
	return describeDuty(d, v.Subject) + formatSeat(" by the %s seat", v.Seat) + ", towards " + string(peer)
}

// CompareVerdicts orders verdicts by deadline, then by party.
func CompareVerdicts(a, b *Verdict) int {
	return cmp.Or(cmp.Compare(a.Due, b.Due), cmp.Compare(a.Party, b.Party),
		cmp.Compare(a.Log, b.Log),
		cmp.Compare(a.Generation, b.Generation), cmp.Compare(a.OpenedBy, b.OpenedBy),
		cmp.Compare(a.Said, b.Said), cmp.Compare(a.Class, b.Class),
		cmp.Compare(a.Peer, b.Peer), slices.Compare(a.Subject[:], b.Subject[:]),
		cmp.Compare(a.Seat, b.Seat))
}

// Concerns reports whether p owed the duty, waited for it, or is the peer of its timer.
func (v *Verdict) Concerns(p hotline.Party) bool { return v.Party == p || v.Peer == p }
