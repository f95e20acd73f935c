package ledger

import (
	"container/heap"
	"fmt"
	"maps"
	"slices"

	"example.org/hotline/hotline"
)

// A projection shows the part of a log that concerns two parties, one case, or both (SPEC §7.6).
// Nearly every decision in it reads visible state. The following depends on hidden entries, and is
// taken from the log as given.
//
// Between two parties:
//   - the numbers of clocks within a case;
//   - a third party opened a case, or brought a party into it;
//   - the duty to assess or to alert was opened or discharged towards third parties alone;
//   - the last standing alert was retracted towards third parties alone;
//   - a case that looks settled was forgotten, or opened anew with another status.
//
// Of a case: the sequences that hidden entries used up. Of both: too many other cases are open.
//
// Any other entry that the decisions do not explain is a Difference.

// Part selects the visible part of a log. Common entries are always visible.
type Part struct {
	// entries that concern these, with the log's own party; nil: entries of all parties
	Parties map[hotline.Party]bool
	// entries of this case alone, and of no line; nil: of every case and line
	Case *hotline.CaseID
}

// ofParties reports whether entries of other parties are hidden.
func (p *Part) ofParties() bool { return p != nil && p.Parties != nil }

// ofCase reports whether other cases and the lines are hidden.
func (p *Part) ofCase() bool { return p != nil && p.Case != nil }

// shows reports whether the replayed part shows statements to p.
func (s *State) shows(p hotline.Party) bool { return !s.part.ofParties() || s.part.Parties[p] }

// showsDuty reports whether the replayed part shows later changes of a duty.
func (s *State) showsDuty(d *Duty) bool {
	return d.Peer == "" || s.shows(d.Peer) && (d.Case != nil || !s.part.ofCase())
}

// numberGiven returns the sequence of an own statement to p. next is the lowest free one by the
// visible entries; hidden entries may have used more, so that the given one counts.
func (s *State) numberGiven(p hotline.Party, next, given uint64) uint64 {
	switch {
	case !s.shows(p):
		return given
	case s.part.ofCase():
		return max(next, given)
	}
	return next
}

// project takes an entry of a projection.
func (r *Replay) project(index uint64, e *hotline.Entry, content any, verify func(*Command) error) error {
	switch x := content.(type) {
	case *hotline.Clock:
		return r.projectClock(index, e, x)
	case *hotline.Due:
		return r.projectDue(index, e, x)
	}
	if err := r.passClocks(index, e.Time); err != nil {
		return err
	}
	c, given := recall(e, content)
	if verify != nil {
		if err := verify(c); err != nil {
			return &Difference{Index: index, Text: err.Error()}
		}
	}
	if r.elsewhere(&e.Scope) {
		return r.projectReject(index, e, content, c)
	}
	forget := r.assume(e, content)
	err := r.apply(c, given)
	forget()
	if err != nil {
		return &Difference{Index: index, Text: err.Error()}
	}
	return r.match(index, e)
}

// elsewhere reports whether an entry is neither common nor of the replayed case.
func (r *Replay) elsewhere(s *hotline.Scope) bool {
	return r.s.part.ofCase() && s.Class != hotline.ScopeCommon && (s.Case == nil || *s.Case != *r.s.part.Case)
}

// projectReject takes a reject that stands outside the case of its statement. Hidden entries decide
// whether it was made or accepted, so this is taken as given. The effect of a peer's reject on the
// case is decided here.
func (r *Replay) projectReject(index uint64, e *hotline.Entry, content any, c *Command) error {
	st, err := c.ParseStatement()
	if err != nil || st.Header.Kind != hotline.KindReject {
		return &Difference{Index: index, Text: "belongs to nothing that is shown"}
	}
	run := r.run(&Command{Type: Tick, Time: e.Time})
	run.setTime()
	if x, ok := content.(*hotline.Received); ok && x.Code == "" {
		o, err := r.s.rejectedBy(st)
		if err != nil {
			return &Difference{Index: index, Text: err.Error()}
		}
		run.endDelivery(&st.Header, o)
	}
	r.expect(run)
	r.s.size++
	r.s.time = run.t
	return nil
}

// projectClock takes clock readings at once: their command may be hidden.
func (r *Replay) projectClock(index uint64, e *hotline.Entry, c *hotline.Clock) error {
	s := r.s
	switch {
	case e.Time < s.time || !s.NeedsReadings(e.Time):
		return &Difference{Index: index, Text: "clock readings where time does not step"}
	case !s.readingsBack(c.Readings, e.Time):
		return &Difference{Index: index, Text: "the readings do not back the time of their entry"}
	case e.Cause != hotline.Outside || !sameScope(e.Scope, hotline.Common()):
		return &Difference{Index: index, Text: "scope or cause differ from the decisions"}
	}
	s.backed, s.time = e.Time, e.Time
	s.size++
	return nil
}

// projectDue fires the clock of a due entry. The projection shows every clock of a visible duty, so
// none may be left out.
func (r *Replay) projectDue(index uint64, e *hotline.Entry, due *hotline.Due) error {
	run := r.run(&Command{Type: Tick, Time: e.Time})
	run.setTime()
	for {
		next, ok := r.s.NextDeadline()
		if ok && next <= run.t && r.s.heap[0].tells(due) {
			break
		}
		if r.owedToHidden(e, due) {
			r.pageHidden(index, e, due)
			if k := r.s.caseOf(e.Scope.Case); k != nil && due.Overdue {
				r.s.noteLate(&Duty{Class: due.Duty, Subject: due.Subject, Case: e.Scope.Case}, due.Due, index)
			}
			r.s.size++
			r.s.time = run.t
			return nil
		}
		if !ok || next > run.t || !r.s.mayBeDone(r.s.heap[0].duty, next) && !r.s.endedByAmendment(r.s.heap[0].duty) {
			return &Difference{Index: index, Text: "no clock of what is shown is due here in this order"}
		}
		run.replaceEnded(r.s.heap[0].duty)
	}
	ref := heap.Pop(&r.s.heap).(clockRef)
	run.fired(ref.duty, map[*Duty]int{})
	r.expect(run)
	r.s.forget(run.t)
	return r.match(index, e)
}

// tells reports whether a due entry belongs to this clock.
func (c *clockRef) tells(due *hotline.Due) bool {
	d := c.duty
	return d.Class == due.Duty && d.Subject == due.Subject && d.Peer == due.Peer && d.Seat == due.Seat &&
		c.due == due.Due && d.Clocks[d.Next].Permille == due.Permille
}

// passClocks checks that every clock up to the time of an outside entry has fired (SPEC §6.1).
func (r *Replay) passClocks(index uint64, t hotline.Time) error {
	for {
		next, ok := r.s.NextDeadline()
		if !ok || next > t {
			return nil
		}
		d := r.s.heap[0].duty
		if !r.s.mayBeDone(d, next) && !r.s.endedByAmendment(d) {
			return &Difference{Index: index, Missing: hotline.EntryDue,
				Text: fmt.Sprintf("the clock of the duty %s that was due at %d did not fire before it", d.Class, next)}
		}
		r.run(&Command{Type: Tick, Time: t}).replaceEnded(d)
	}
}

// mayBeDone reports whether a hidden statement may have discharged the duty by t: an assessment
// that names third parties alone, or the last missing alerts to third parties.
func (s *State) mayBeDone(d *Duty, t hotline.Time) bool {
	if !s.part.ofParties() {
		return false
	}
	switch d.Class {
	case hotline.DutyAssess:
		return true
	case hotline.DutyAlert:
		k := s.caseOf(d.Case)
		return k != nil && s.toldHidden(k, d, t)
	}
	return false
}

// toldHidden reports whether only third parties still lacked an alert at t.
func (s *State) toldHidden(k *Case, d *Duty, t hotline.Time) bool {
	untold := k.named(d.Subject).Untold
	left := untold
	if d.Overdue {
		left = s.takingPart(left, t)
	}
	return len(untold) > 0 && !slices.ContainsFunc(left, s.shows)
}

// owedToHidden reports whether a due entry belongs to a duty towards third parties alone. A hidden
// statement opened such a duty.
func (r *Replay) owedToHidden(e *hotline.Entry, due *hotline.Due) bool {
	if !r.s.part.ofParties() {
		return false
	}
	if (due.Duty != hotline.DutyAlert && due.Duty != hotline.DutyRatify) || due.Peer != "" ||
		e.Scope.Case == nil || e.Cause != hotline.Derived {
		return false
	}
	k := r.s.caseOf(e.Scope.Case)
	return k == nil || (k.statement(due.Subject) == nil && find(k.Duties, due.Duty, due.Subject, "") == nil)
}

// assume changes the state as hidden entries must have done before this entry. The returned
// function undoes the part that holds for this entry alone.
func (r *Replay) assume(e *hotline.Entry, content any) (forget func()) {
	forget = func() {}
	switch x := content.(type) {
	case *hotline.Sent:
		if st, err := hotline.Parse(x.Statement); err == nil && r.s.part.ofParties() {
			r.assumeSent(e, st)
		}
	case *hotline.Brought:
		if st, err := hotline.Parse(x.Statement); err == nil {
			forget = r.assumeBrought(e, st)
		}
	case *hotline.Received:
		st, err := hotline.Parse(x.Statement)
		if err != nil {
			return forget
		}
		r.s.atBound = x.Code == hotline.CodeBusy
		if st.InCase() != nil && r.s.part.ofParties() {
			forget = r.assumeReceived(e, st, x.Code)
		}
		if r.s.part.ofCase() {
			r.assumeUsed(st, e.Parts.Sender)
			elsewhere, more := r.assumeElsewhere(st, x.Code, e.Time), forget
			forget = func() { elsewhere(); more() }
		}
	}
	return forget
}

// assumeBrought is assume for a statement of a party without a log, which is never rejected.
func (r *Replay) assumeBrought(e *hotline.Entry, st *hotline.Statement) (forget func()) {
	forget = func() {}
	if st.InCase() != nil && r.s.part.ofParties() {
		forget = r.assumeReceived(e, st, "")
	}
	if r.s.part.ofCase() {
		elsewhere, more := r.assumeElsewhere(st, "", e.Time), forget
		forget = func() { elsewhere(); more() }
	}
	return forget
}

// assumeElsewhere lets a peer refer, in the case, to an own statement of another case, if the entry
// shows that there is one. Such a reference changes nothing in the case.
func (r *Replay) assumeElsewhere(st *hotline.Statement, code hotline.Code, t hotline.Time) (forget func()) {
	h := &st.Header
	switch {
	case h.Re == nil || r.s.sentTo(h.From, *h.Re) != nil,
		h.Kind != hotline.KindAcknowledgement && h.Kind != hotline.KindReject && h.Kind != hotline.KindEscalation &&
			h.Kind != hotline.KindUnreadable,
		code != "" && code != hotline.CodeStatus && code != hotline.CodeCase:
		return func() {}
	}
	if k := r.s.caseOf(st.InCase()); k != nil && !r.s.caseExpired(k, t) && k.statement(*h.Re) != nil &&
		h.Kind != hotline.KindAcknowledgement {
		return func() {}
	}
	o := &Sent{ID: *h.Re, Kind: hotline.KindText, Status: h.Status, Case: &hotline.CaseID{}}
	if body, err := st.OpenBody(); err == nil && h.Kind == hotline.KindReject {
		o.Sequence = body.(*hotline.Reject).Sequence
	}
	if code == hotline.CodeStatus {
		o.Status = 0
	}
	pair := r.s.pair(h.From)
	pair.Sent[o.ID] = o
	return func() { delete(pair.Sent, o.ID) }
}

// assumeReceived is assume for a peer's statement in a case with hidden entries. If the case may
// have been forgotten, its part between the two parties has expired, so the decision is the same
// either way. Only the status, the bound on open cases and the parties of the case may differ.
func (r *Replay) assumeReceived(e *hotline.Entry, st *hotline.Statement, code hotline.Code) (forget func()) {
	s, h, in := r.s, &st.Header, st.InCase()
	s.caseGone = code == hotline.CodeCase || code == hotline.CodeBusy && in.Party == h.From
	if code == hotline.CodeCase {
		return func() {}
	}
	before := s.caseOf(in)
	was := Case{}
	if before != nil {
		was.Status, was.Parties = before.Status, slices.Clone(before.Parties)
	}
	r.assumeCase(e, st, code)
	if k := s.caseOf(in); k != nil && s.pairExpired(k, h.From, e.Time) &&
		(k.Status == h.Status) != (code != hotline.CodeStatus) {
		k.Status = statusOf(h, code) // the party that opened the case opened it anew
	}
	return func() {
		switch {
		case code == "":
		case before == nil: // the reject may have come before the search for the case
			s.dropCases(in.Key())
		default:
			before.Status, before.Parties = was.Status, was.Parties
		}
	}
}

// statusOf returns the status of the case of an accepted statement, or of one rejected for its
// status.
func statusOf(h *hotline.Header, code hotline.Code) hotline.Status {
	if code == hotline.CodeStatus {
		return hotline.Actual + hotline.Exercise - min(h.Status, hotline.Exercise)
	}
	return h.Status
}

// assumeUsed marks sequences of a peer as used, so that the gap below this one is permitted. An
// auditor of one case does not see the entries that used them.
func (r *Replay) assumeUsed(st *hotline.Statement, sender *hotline.SenderEntry) {
	d := r.s.DirectoryNumber(st.Header.From, sender.Sent.Directory)
	if d == nil || r.s.startedLate() {
		return
	}
	w, n := &r.s.pair(st.Header.From).In, sender.Sent.SequenceFor(r.s.self)
	if d.Generation > w.Generation {
		w.Generation, w.Watermark, w.Above = d.Generation, 0, map[uint64]bool{}
	}
	if n > w.Watermark+hotline.MaxSequenceGap {
		w.Watermark = n - hotline.MaxSequenceGap
		maps.DeleteFunc(w.Above, func(used uint64, _ bool) bool { return used <= w.Watermark })
	}
}

func (r *Replay) assumeSent(e *hotline.Entry, st *hotline.Statement) {
	s, h := r.s, &st.Header
	if h.Case == nil {
		return
	}
	r.assumeCase(e, st, "")
	k := s.caseOf(h.Case)
	if k == nil {
		return
	}
	if h.Kind == hotline.KindAssessment && (k.Stage == NotifiableCase || k.Stage == Tendered) &&
		!k.hasStandingAlert(s.self) && !s.namesFurther(k, h) {
		// Every alert was retracted, the last one towards third parties alone. Before that, the
		// alert may have reached the last parties without one.
		if d := k.alertDuty(k.Assessment); d != nil && s.toldHidden(k, d, e.Time) {
			s.cancel(d)
		}
		k.Stage = Tendered
	}
	if h.Kind == hotline.KindAlert && (k.Stage == Detected || k.Stage == BelowThreshold || k.Stage == Retracted) {
		if d := find(k.Duties, hotline.DutyAssess, k.ID.ID, ""); d != nil {
			s.drop(d)
		}
		k.Stage = NotifiableCase
	}
	if a := s.asks[askKey{h.Cause - 1, h.Kind}]; a != nil && h.Kind == hotline.KindAutomaticAlert &&
		r.lacksHidden(s.addressees(a, e.Time), h.To) {
		a.To = slices.Clone(h.To)
	}
}

// lacksHidden reports whether a list lacks only third parties of an ask: a hidden alert reached
// them first.
func (r *Replay) lacksHidden(asked, to []hotline.Party) bool {
	for _, p := range asked {
		if r.s.shows(p) && !slices.Contains(to, p) {
			return false
		}
	}
	return !slices.ContainsFunc(to, func(p hotline.Party) bool { return !slices.Contains(asked, p) })
}

// assumeCase opens a case, or adds the sender to it, as a hidden statement must have done: the code
// shows that the case was found. If the code is CodeStatus, the case has another status.
func (r *Replay) assumeCase(e *hotline.Entry, st *hotline.Statement, code hotline.Code) {
	s, h, in := r.s, &st.Header, st.InCase()
	if k := s.caseOf(in); k != nil {
		k.addParties(h.From)
		return
	}
	if in.Party == s.self && h.From == s.self && code == "" {
		// A projection shows a case from its detection on. So a hidden request opened this case,
		// and the case accepts nothing that needs a detection.
		s.addCase(&Case{ID: *in, Status: h.Status, Precedence: h.Precedence, Stage: Opened, Opened: e.Time,
			Touched: e.Time, Parties: []hotline.Party{s.self}})
		return
	}
	if in.Party == h.From && code != hotline.CodeStatus {
		return // the statement itself opens the case
	}
	stage := Concerned
	if in.Party == s.self {
		stage = Opened // as above
	}
	s.addCase(&Case{ID: *in, Status: statusOf(h, code), Precedence: h.Precedence, Stage: stage, Opened: e.Time,
		Touched: e.Time, Parties: []hotline.Party{h.From}})
}

// numberAsGiven takes the number of a clock within a case from the log, because clocks towards
// third parties are counted as well.
func numberAsGiven(want *hotline.Entry, content any, e *hotline.Entry) any {
	due, ok := content.(*hotline.Due)
	var given hotline.Due
	if !ok || e.Type != hotline.EntryDue || want.Scope.Class != hotline.ScopeCase ||
		hotline.Unmarshal(e.Content, &given, hotline.MaxEntry) != nil {
		return content
	}
	same := *due
	same.Clock = given.Clock
	return &same
}
