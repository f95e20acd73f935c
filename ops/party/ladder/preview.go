package ladder

import (
	"example.org/hotline/hotline"
)

// dutyPagingRule describes how one kind of duty escalates: its side of the ladder and its time
// limit (SPEC §6.3, §6.5).
type dutyPagingRule struct {
	duty      hotline.Duty
	receiving bool
	// late is set if the duty pages nobody before its deadline.
	late bool
	// term returns the duty's time limit, or 0 if the convention has no such duty.
	term func(t *hotline.Terms, p hotline.Precedence) int64
}

var duties = []dutyPagingRule{
	{duty: hotline.DutyAssess, term: func(t *hotline.Terms, _ hotline.Precedence) int64 { return t.Assess }},
	{duty: hotline.DutyAlert,
		term: func(t *hotline.Terms, p hotline.Precedence) int64 { return min(t.Alert.At(p), t.AlertCap) }},
	{duty: hotline.DutyRatify, term: func(t *hotline.Terms, _ hotline.Precedence) int64 { return t.Ratify }},
	{duty: hotline.DutySupplement, term: supplementTimeLimit},
	{duty: hotline.DutyProgress, term: progressTimeLimit},
	{duty: hotline.DutyFinal, term: finalReportTimeLimit},
	{duty: hotline.DutyReply, term: replyTimeLimit},
	{duty: hotline.DutyAssist, term: assistanceTimeLimit},
	{duty: hotline.DutyConsult, term: consultationTimeLimit},
	{duty: hotline.DutyAcknowledge, receiving: true, term: acknowledgeTimeLimit},
	{duty: hotline.DutyAwait, receiving: true, late: true, term: acknowledgeTimeLimit},
	{duty: hotline.DutyAwaitSupplement, receiving: true, late: true, term: supplementTimeLimit},
	{duty: hotline.DutyAwaitProgress, receiving: true, late: true, term: progressTimeLimit},
	{duty: hotline.DutyAwaitFinal, receiving: true, late: true, term: finalReportTimeLimit},
	{duty: hotline.DutyAwaitReply, receiving: true, late: true, term: replyTimeLimit},
	{duty: hotline.DutyAwaitAssist, receiving: true, late: true, term: assistanceTimeLimit},
	{duty: hotline.DutyAwaitConsult, receiving: true, late: true, term: consultationTimeLimit},
}

func acknowledgeTimeLimit(t *hotline.Terms, p hotline.Precedence) (ms int64) {
	return t.Acknowledge.At(p)
}
func supplementTimeLimit(t *hotline.Terms, _ hotline.Precedence) (ms int64)   { return t.Supplement }
func progressTimeLimit(t *hotline.Terms, p hotline.Precedence) (ms int64)     { return t.Progress.At(p) }
func finalReportTimeLimit(t *hotline.Terms, _ hotline.Precedence) (ms int64)  { return t.Final }
func replyTimeLimit(t *hotline.Terms, p hotline.Precedence) (ms int64)        { return t.Reply.At(p) }
func assistanceTimeLimit(t *hotline.Terms, p hotline.Precedence) (ms int64)   { return t.Assist.At(p) }
func consultationTimeLimit(t *hotline.Terms, _ hotline.Precedence) (ms int64) { return t.Consult }

// Owing returns the duties that page along a ladder's "owing" rungs: those in which our party owes
// an assessment, an alert, a report or an answer.
func Owing() []hotline.Duty { return dutiesOfSide(false) }

// Receiving returns the duties that page along a ladder's "receiving" rungs, such as acknowledging
// a received statement or waiting for another party's reply.
func Receiving() []hotline.Duty { return dutiesOfSide(true) }

func dutiesOfSide(receiving bool) (list []hotline.Duty) {
	for _, c := range duties {
		if c.receiving == receiving {
			list = append(list, c.duty)
		}
	}
	return list
}

// Climb lists the pages for a duty that opens at a given time and is never fulfilled.
type Climb struct {
	Duty hotline.Duty `json:"duty"`
	// Receiving is set if the duty uses the ladder's "receiving" rungs rather than its "owing"
	// ones.
	Receiving  bool               `json:"receiving,omitempty"`
	Precedence hotline.Precedence `json:"precedence,omitempty"` // 0 means any precedence
	// the duty's time limit, in milliseconds
	Term  int64  `json:"term"`
	Steps []Step `json:"steps"`
}

// Step is one rung in the simulated escalation of a duty (see Climb): when it is due and whom it
// pages.
type Step struct {
	Due     hotline.Time    `json:"due"`
	Office  string          `json:"office"`
	Overdue bool            `json:"overdue,omitempty"`
	Again   int64           `json:"again,omitempty"` // milliseconds between repeated pages
	Wakes   []hotline.Reach `json:"wakes"`           // officers, each with channels in order of use
}

// Preview returns the pages for each duty and precedence of the terms, if the duty opens at the
// given time and stays undone.
func Preview(l *hotline.Ladder, terms *hotline.Terms, at hotline.Time) []Climb {
	var list []Climb
	for _, c := range duties {
		same := true
		for p := hotline.Immediate; p <= hotline.Routine; p++ {
			same = same && c.term(terms, p) == c.term(terms, hotline.Flash)
		}
		for p := hotline.Flash; p <= hotline.Routine; p++ {
			x := Climb{Duty: c.duty, Receiving: c.receiving, Precedence: p, Term: c.term(terms, p)}
			if same {
				x.Precedence = 0
			}
			if x.Term > 0 {
				x.Steps = previewSteps(l, &c, x.Term, at)
				list = append(list, x)
			}
			if same {
				break
			}
		}
	}
	return list
}

func previewSteps(l *hotline.Ladder, c *dutyPagingRule, timeLimitMillis int64, opened hotline.Time) []Step {
	rungs := l.Owing
	if c.receiving {
		rungs = l.Receiving
	}
	var list []Step
	for _, r := range rungs {
		if c.late && r.Permille < hotline.Deadline {
			continue
		}
		s := Step{Due: opened + hotline.Time(timeLimitMillis*int64(r.Permille)/hotline.Deadline), Office: r.Office,
			Overdue: r.Permille == hotline.Deadline}
		if r.Repeat > 0 {
			s.Again = max(hotline.MinRepeatPause.Milliseconds(), timeLimitMillis*int64(r.Repeat)/hotline.Deadline)
		}
		for _, name := range l.OnCall(r.Targets, s.Due) {
			s.Wakes = append(s.Wakes, hotline.Reach{Officer: name, Channels: l.Channels(name)})
		}
		list = append(list, s)
	}
	return list
}

func formatUTC(t hotline.Time) string {
	return t.Std().Format("2006-01-02 15:04Z")
}
