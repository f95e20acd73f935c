package ledger

import (
	"container/heap"
	"errors"
	"fmt"
	"maps"
	"slices"

	"example.org/hotline/hotline"
)

// A projection is the part of a log that concerns two parties, one case, or both (SPEC §7.6).
// Nearly every decision in it can be replayed from visible entries. The following facts depend on
// hidden entries, so the replay takes the log's word for them.
//
// In a projection by party:
//   - the numbers of clocks within a case;
//   - that a third party opened a case, or brought a party into it;
//   - that the duty to assess or to alert was opened or discharged towards third parties only;
//   - that the last remaining alert was retracted towards third parties only;
//   - that a case that looks settled was forgotten, or reopened with another status.
//
// In a projection by case: the sequence numbers that hidden entries used. In both: that too many
// other cases are open.
//
// Any other entry that the replay cannot reproduce is a Difference. It is uncertain if the state of
// its case rests on such a guess. A missing clock of a duty towards a visible party never is,
// because no hidden entry opens or ends that duty.

// Part selects the visible part of a log. Common entries are visible, except those of the rota.
type Part struct {
	// show entries that concern these parties, which include the log's owner; nil: all
	Parties map[hotline.Party]bool
	// show only this case's entries; nil: all cases and lines
	Case *hotline.CaseID
	// with Case: hide ladders, handovers of the desk, pages, and the rungs that are no deadline
	WithoutRota bool
}

// filtersByParty reports whether entries of other parties are hidden.
func (p *Part) filtersByParty() bool { return p != nil && p.Parties != nil }

// filtersByCase reports whether the part shows only one case, and so hides other cases and entries
// without a case, such as line tests.
func (p *Part) filtersByCase() bool { return p != nil && p.Case != nil }

// isPartyVisible reports whether the replayed part shows statements to p.
func (s *State) isPartyVisible(p hotline.Party) bool {
	return !s.part.filtersByParty() || s.part.Parties[p]
}

func (s *State) isPartyHidden(p hotline.Party) bool { return !s.isPartyVisible(p) }

// isDutyVisible reports whether the entries that change or end a duty are in the replayed part of
// the log.
func (s *State) isDutyVisible(d *Duty) bool {
	return d.Peer == "" || s.isPartyVisible(d.Peer) && (d.Case != nil || !s.part.filtersByCase())
}

// sequenceNumberForReplay returns the sequence number of our statement to p in a replay. computed
// is the number that follows from the visible entries, and logged is the number in the log. logged
// wins only where hidden entries may have used up sequence numbers.
func (s *State) sequenceNumberForReplay(p hotline.Party, computed, logged uint64) uint64 {
	switch {
	case !s.isPartyVisible(p):
		return logged
	case s.part.filtersByCase():
		return max(computed, logged)
	}
	return computed
}

// replayPartialLogEntry replays one entry of a projection.
func (r *Replay) replayPartialLogEntry(index uint64, e *hotline.Entry, content any, verify func(*Command) error) error {
	switch x := content.(type) {
	case *hotline.Clock:
		return r.replayClockEntry(index, e, x)
	case *hotline.Due:
		return r.replayDueEntry(index, e, x)
	}
	if err := r.requireDueClocksFired(index, e.Time); err != nil {
		return err
	}
	c, loggedSequences := commandForEntry(e, content)
	if verify != nil {
		if err := verify(c); err != nil {
			return &Difference{Index: index, Text: err.Error(), unverified: true}
		}
	}
	if r.isOutsideCase(&e.Scope) {
		return r.replayOutOfCaseReject(index, e, content, c)
	}
	undo := r.inferHiddenState(e, content)
	err := r.applyCommand(c, loggedSequences)
	undo()
	if err != nil {
		return r.doubtIfGuessed(r.refusedEntry(index, e, err), e.Scope.Case)
	}
	for _, added := range r.s.conventions[len(r.s.appliedSince):] {
		r.s.appliedSince = append(r.s.appliedSince, max(added.ValidFrom, e.Time))
	}
	return r.doubtIfGuessed(r.matchNextEntry(index, e, content), e.Scope.Case)
}

// maxGuessed limits the cases that are noted as guessed. Beyond it, every case counts as guessed.
const maxGuessed = 1 << 16

// noteGuess notes that the state of a case now rests on a guess about hidden entries.
func (r *Replay) noteGuess(in *hotline.CaseID) {
	if r.guessed == nil {
		r.guessed = map[string]bool{}
	}
	if in != nil && len(r.guessed) < maxGuessed {
		r.guessed[in.Key()] = true
	}
}

// doubtIfGuessed marks a difference in a case as uncertain, if hidden entries may have changed the
// case: the replay has guessed so, or a hidden party takes part in it.
func (r *Replay) doubtIfGuessed(err error, in *hotline.CaseID) error {
	d, ok := errors.AsType[*Difference](err)
	if !ok || in == nil || !r.hides {
		return err
	}
	k := r.s.caseByID(in)
	d.Uncertain = r.guessed[in.Key()] || len(r.guessed) >= maxGuessed ||
		k != nil && slices.ContainsFunc(k.Parties, r.s.isPartyHidden)
	return err
}

// isOutsideCase reports whether an entry is neither common nor of the replayed case.
func (r *Replay) isOutsideCase(s *hotline.Scope) bool {
	return r.s.part.filtersByCase() && s.Class != hotline.ScopeCommon && (s.Case == nil || *s.Case != *r.s.part.Case)
}

// replayOutOfCaseReject replays a reject that is logged outside the case of the rejected statement.
// Whether it was made or accepted depends on hidden entries and is taken on trust. Only the effect
// of a peer's reject on the case is recomputed.
func (r *Replay) replayOutOfCaseReject(index uint64, e *hotline.Entry, content any, c *Command) error {
	st, err := c.ParseStatement()
	if err != nil || st.Header.Kind != hotline.KindReject {
		return &Difference{Index: index, Text: "belongs to nothing that is shown"}
	}
	run := r.newCommandRun(&Command{Type: Tick, Time: e.Time})
	run.setTime()
	if err := run.checkTimeOfTrustedEntry(index, e); err != nil {
		return err
	}
	if x, ok := content.(*hotline.Received); ok && x.Code == "" {
		o, err := r.s.findRejectedDelivery(st)
		if err != nil {
			return &Difference{Index: index, Text: err.Error()}
		}
		run.endRejectedDelivery(&st.Header, o)
	}
	r.queueExpectedEntries(run)
	r.s.size++
	r.s.time = run.t
	return nil
}

// checkTimeOfTrustedEntry checks the time of an entry that the replay cannot make again.
func (r *commandRun) checkTimeOfTrustedEntry(index uint64, e *hotline.Entry) error {
	if r.t == e.Time {
		return nil
	}
	return &Difference{Index: index, Bookkeeping: e.Time > r.t, // a later time only lacks a clock entry
		Text: fmt.Sprintf("time differs from the decisions: expected %d; found %d", r.t, e.Time)}
}

// replayClockEntry applies a clock entry immediately, because the command that it belongs to may be
// hidden.
func (r *Replay) replayClockEntry(index uint64, e *hotline.Entry, c *hotline.Clock) error {
	s := r.s
	switch {
	case e.Time < s.time || !s.NeedsReadings(e.Time):
		return &Difference{Index: index, Text: "clock readings where time does not step"}
	case !s.quorumConfirmsTime(c.Readings, e.Time):
		return &Difference{Index: index, Text: "the readings do not back the time of their entry"}
	case e.Cause != hotline.Outside || !sameScope(e.Scope, hotline.Common()):
		return &Difference{Index: index, Text: "scope or cause differ from the decisions"}
	}
	s.backed, s.time = e.Time, e.Time
	s.size++
	return nil
}

// replayDueEntry fires the clock of a due entry. The projection shows every clock of a visible
// duty, so none may be left out.
func (r *Replay) replayDueEntry(index uint64, e *hotline.Entry, due *hotline.Due) error {
	run := r.newCommandRun(&Command{Type: Tick, Time: e.Time})
	run.setTime()
	for {
		next, ok := r.s.NextDeadline()
		if ok && next <= run.t && r.s.heap[0].matchesDueEntry(due) {
			break
		}
		if r.isOwedToHiddenParties(e, due) {
			if err := run.checkTimeOfTrustedEntry(index, e); err != nil {
				return err
			}
			r.noteGuess(e.Scope.Case)
			r.startPagingForHiddenDuty(index, e, due)
			if k := r.s.caseByID(e.Scope.Case); k != nil && due.Overdue {
				r.s.recordOverdueDuty(&Duty{Class: due.Duty, Subject: due.Subject, Case: e.Scope.Case}, due.Due, index)
			}
			r.s.size++
			r.s.time = run.t
			return nil
		}
		misplaced := &Difference{Index: index, Bookkeeping: true, Text: "no clock of what is shown is due here in this order"}
		if !ok || next > run.t {
			return r.doubtIfGuessed(misplaced, e.Scope.Case)
		}
		if d := r.s.heap[0].duty; !r.passUnfiredClock(run, d, next) {
			return r.doubtIfOwedToAll(d, misplaced)
		}
	}
	ref := heap.Pop(&r.s.heap).(clockRef)
	run.fireNextClock(ref.duty, map[*Duty]int{})
	r.s.dropAutomaticAlertEndedByAmendment(ref.duty, run.t)
	r.queueExpectedEntries(run)
	r.s.evictExpired(run.t)
	return r.doubtIfGuessed(r.matchNextEntry(index, e, due), e.Scope.Case)
}

// matchesDueEntry reports whether a due entry records the firing of this timer.
func (c *clockRef) matchesDueEntry(due *hotline.Due) bool {
	d := c.duty
	return d.Class == due.Duty && d.Subject == due.Subject && d.Peer == due.Peer && d.Seat == due.Seat &&
		c.due == due.Due && d.Clocks[d.Next].Permille == due.Permille
}

// requireDueClocksFired checks that every clock due by t, the time of an externally caused entry,
// has fired (SPEC §6.1).
func (r *Replay) requireDueClocksFired(index uint64, t hotline.Time) error {
	for {
		next, ok := r.s.NextDeadline()
		if !ok || next > t {
			return nil
		}
		d := r.s.heap[0].duty
		if !r.passUnfiredClock(r.newCommandRun(&Command{Type: Tick, Time: t}), d, next) {
			return r.doubtIfOwedToAll(d, &Difference{Index: index, Missing: hotline.EntryDue,
				Text: fmt.Sprintf("the clock of the duty %s that was due at %d did not fire before it", d.Class, next)})
		}
	}
}

// passUnfiredClock ends a duty whose clock has no entry, if an amendment or a hidden entry explains
// that.
func (r *Replay) passUnfiredClock(run *commandRun, d *Duty, due hotline.Time) (explained bool) {
	if !r.s.isEndedByAmendment(d) {
		if !r.s.mayBeDoneByHiddenEntry(d, due) {
			return false
		}
		r.noteGuess(d.Case)
	}
	run.reopenDutyAfterAmendment(d)
	return true
}

// doubtIfOwedToAll is doubtIfGuessed for a missing clock. Hidden entries can end only a duty that
// names no single party.
func (r *Replay) doubtIfOwedToAll(d *Duty, missing *Difference) error {
	if d.Peer != "" {
		return missing
	}
	return r.doubtIfGuessed(missing, d.Case)
}

// mayBeDoneByHiddenEntry reports whether a hidden statement may have discharged the duty by t: an
// assessment that names third parties alone, or the last missing alerts to third parties.
func (s *State) mayBeDoneByHiddenEntry(d *Duty, t hotline.Time) bool {
	if !s.part.filtersByParty() {
		return false
	}
	switch d.Class {
	case hotline.DutyAssess:
		return true
	case hotline.DutyAlert:
		k := s.caseByID(d.Case)
		return k != nil && s.mayBeDoneByHiddenAlert(k, d, t)
	}
	return false
}

// mayBeDoneByHiddenAlert reports whether the duty to alert has, at some time up to t, waited for no
// visible party. An overdue duty does not wait for a party that takes no part, and stays closed if
// that party returns (SPEC §6.3 rule 12).
func (s *State) mayBeDoneByHiddenAlert(k *Case, d *Duty, t hotline.Time) bool {
	untold := k.findNotifiableAssessment(d.Subject).Untold
	if len(untold) == 0 {
		return false
	}
	if !d.Overdue {
		return !slices.ContainsFunc(untold, s.isPartyVisible)
	}
	waitsForNoVisibleParty := func(c *hotline.SignedConvention) bool {
		return !c.May(s.self, hotline.ActSpeak) || !slices.ContainsFunc(untold,
			func(p hotline.Party) bool { return s.isPartyVisible(p) && c.May(p, hotline.ActSpeak) })
	}
	return slices.ContainsFunc(s.conventionsAppliedBetween(max(d.Opened, d.Deadline), t), waitsForNoVisibleParty)
}

// conventionsAppliedBetween returns the versions by which the ledger decided between two times.
func (s *State) conventionsAppliedBetween(from, to hotline.Time) []*hotline.SignedConvention {
	first, last := 0, 0
	for i, since := range s.appliedSince {
		if since < from {
			first = i
		}
		if since <= to {
			last = i
		}
	}
	return s.conventions[first : max(first, last)+1]
}

// isOwedToHiddenParties reports whether a due entry belongs to a duty towards third parties alone.
// A hidden statement opened such a duty.
func (r *Replay) isOwedToHiddenParties(e *hotline.Entry, due *hotline.Due) bool {
	if !r.s.part.filtersByParty() {
		return false
	}
	if (due.Duty != hotline.DutyAlert && due.Duty != hotline.DutyRatify) || due.Peer != "" ||
		e.Scope.Case == nil || e.Cause != hotline.Derived {
		return false
	}
	k := r.s.caseByID(e.Scope.Case)
	return k == nil || (k.findStatement(due.Subject) == nil && findDuty(k.Duties, due.Duty, due.Subject, "") == nil)
}

// inferHiddenState applies the state changes that hidden entries must have made before this entry.
// The returned function undoes those that hold only for this entry.
func (r *Replay) inferHiddenState(e *hotline.Entry, content any) (undo func()) {
	undo = func() {}
	switch x := content.(type) {
	case *hotline.Sent:
		if st, err := hotline.Parse(x.Statement); err == nil && r.s.part.filtersByParty() {
			r.inferStateForSent(e, st)
		}
	case *hotline.Brought:
		if st, err := hotline.Parse(x.Statement); err == nil {
			undo = r.inferStateForPeerStatement(e, st, "") // it is logged only if it was accepted
		}
	case *hotline.Received:
		st, err := hotline.Parse(x.Statement)
		if err != nil {
			return undo
		}
		r.s.atBound = x.Code == hotline.CodeBusy
		undo = r.inferStateForPeerStatement(e, st, x.Code)
		if r.s.part.filtersByCase() {
			r.inferUsedSequences(st, e.Parts.Sender)
		}
	}
	return undo
}

// inferStateForPeerStatement infers the hidden state for a peer's statement that was logged with
// this code.
func (r *Replay) inferStateForPeerStatement(e *hotline.Entry, st *hotline.Statement,
	code hotline.Code) (undo func()) {
	undo = func() {}
	if st.InCase() != nil && r.s.part.filtersByParty() {
		undo = r.inferCaseState(e, st, code)
	}
	if r.s.part.filtersByCase() {
		elsewhere, more := r.stubHiddenLocalStatement(st, code, e.Time), undo
		undo = func() { elsewhere(); more() }
	}
	return undo
}

// stubHiddenLocalStatement lets a peer's statement refer to a local statement in another, hidden
// case, if the entry shows that it exists. Such a reference changes nothing in the visible case.
func (r *Replay) stubHiddenLocalStatement(peerStatement *hotline.Statement, rejectCode hotline.Code,
	t hotline.Time) (removeStub func()) {
	h := &peerStatement.Header
	switch {
	case h.Re == nil || r.s.findDelivery(h.From, *h.Re) != nil,
		h.Kind != hotline.KindAcknowledgement && h.Kind != hotline.KindReject && h.Kind != hotline.KindEscalation &&
			h.Kind != hotline.KindUnreadable,
		rejectCode != "" && rejectCode != hotline.CodeStatus && rejectCode != hotline.CodeCase:
		return func() {}
	}
	if k := r.s.caseByID(peerStatement.InCase()); k != nil && !r.s.isCaseExpired(k, t) &&
		k.findStatement(*h.Re) != nil && h.Kind != hotline.KindAcknowledgement {
		return func() {}
	}
	o := &Sent{ID: *h.Re, Kind: hotline.KindText, Status: h.Status, Case: &hotline.CaseID{}}
	if body, err := peerStatement.OpenBody(); err == nil && h.Kind == hotline.KindReject {
		o.Sequence = body.(*hotline.Reject).Sequence
	}
	if rejectCode == hotline.CodeStatus {
		o.Status = 0
	}
	r.noteGuess(peerStatement.InCase())
	pair := r.s.getOrCreatePair(h.From)
	pair.Sent[o.ID] = o
	return func() { delete(pair.Sent, o.ID) }
}

// inferCaseState infers the state that hidden entries gave the case of a peer's statement,
// from the code with which the statement was logged. Only the case's status, its parties and the
// limit on open cases need inferring: if the case may have been forgotten, its part between the two
// parties has expired, and all else is decided the same either way.
func (r *Replay) inferCaseState(e *hotline.Entry, st *hotline.Statement, rejectCode hotline.Code) (undo func()) {
	s, h, in := r.s, &st.Header, st.InCase()
	s.caseGone = rejectCode == hotline.CodeCase ||
		rejectCode == hotline.CodeBusy && (in.Party == h.From || s.admitsUsAsAdviser(h))
	if rejectCode == hotline.CodeCase {
		return func() {}
	}
	before := s.caseByID(in)
	was := Case{}
	if before != nil {
		was.Status, was.Parties = before.Status, slices.Clone(before.Parties)
	}
	r.inferHiddenCase(e, st, rejectCode)
	if k := s.caseByID(in); k != nil && s.isPeerCaseExpired(k, h.From, e.Time) &&
		(k.Status == h.Status) != (rejectCode != hotline.CodeStatus) {
		r.noteGuess(in)
		k.Status = inferCaseStatus(h, rejectCode) // the party that opened the case has reopened it
	}
	return func() {
		switch {
		case rejectCode == "":
		case before == nil:
			// The case was only assumed in order to replay this statement. As the statement was
			// rejected, the case may never have existed.
			s.dropCases(in.Key())
		default:
			before.Status, before.Parties = was.Status, was.Parties
		}
	}
}

// inferCaseStatus infers the status of a case from a statement in it that was accepted, or rejected
// with CodeStatus.
func inferCaseStatus(h *hotline.Header, rejectCode hotline.Code) hotline.Status {
	if rejectCode == hotline.CodeStatus {
		return hotline.Actual + hotline.Exercise - min(h.Status, hotline.Exercise)
	}
	return h.Status
}

// inferUsedSequences marks enough of a peer's earlier sequence numbers as used for this one to fall
// within the window. An auditor of one case does not see the entries that used them.
func (r *Replay) inferUsedSequences(st *hotline.Statement, sender *hotline.SenderEntry) {
	d := r.s.DirectoryNumber(st.Header.From, sender.Sent.Directory)
	if d == nil || r.s.toleratesSequenceGaps() {
		return
	}
	w, n := &r.s.getOrCreatePair(st.Header.From).In, sender.Sent.SequenceFor(r.s.self)
	if d.Generation > w.Generation {
		w.Generation, w.Watermark, w.Above = d.Generation, 0, map[uint64]bool{}
	}
	if n > w.Watermark+hotline.MaxSequenceGap {
		w.Watermark = n - hotline.MaxSequenceGap
		maps.DeleteFunc(w.Above, func(used uint64, _ bool) bool { return used <= w.Watermark })
	}
}

func (r *Replay) inferStateForSent(e *hotline.Entry, st *hotline.Statement) {
	s, h := r.s, &st.Header
	if h.Case == nil {
		return
	}
	if slices.ContainsFunc(h.Notify, s.isPartyHidden) {
		r.noteGuess(h.Case) // the alerts to that party are hidden
	}
	r.inferHiddenCase(e, st, "")
	k := s.caseByID(h.Case)
	if k == nil {
		return
	}
	if h.Kind == hotline.KindAssessment && (k.Stage == NotifiableCase || k.Stage == Tendered) &&
		!k.hasUnretractedAlert(s.self) && !s.namesOnlyNewParties(k, h) {
		r.noteGuess(h.Case)
		s.inferReassessmentAllowed(k, h, e.Time)
	}
	if h.Kind == hotline.KindAlert && (k.Stage == Detected || k.Stage == BelowThreshold || k.Stage == Retracted) {
		if d := findDuty(k.Duties, hotline.DutyAssess, k.ID.ID, ""); d != nil {
			s.endDuty(d, DutyDropped)
		}
		r.noteGuess(h.Case)
		k.Stage = NotifiableCase
	}
	if a := s.asks[askKey{h.Cause - 1, h.Kind}]; a != nil && h.Kind == hotline.KindAutomaticAlert &&
		r.omitsOnlyHiddenParties(s.signingRequestAddressees(a, e.Time), h.To) {
		a.To = slices.Clone(h.To)
	}
}

// inferReassessmentAllowed applies what hidden entries must have done if the ledger accepted this
// assessment: the last alert was retracted, and the newest assessment waits for no alert.
func (s *State) inferReassessmentAllowed(k *Case, h *hotline.Header, t hotline.Time) {
	k.Stage = Tendered
	switch d := k.findAlertDuty(k.Assessment); {
	case d == nil:
	case h.Verdict == hotline.Notifiable && s.conventions[len(s.conventions)-1].Suite >= hotline.Suite2:
		// The newest assessment may be a hidden one, so the visible duty may still be open. If it
		// is not, it is dropped when its next clock does not fire.
		k.Earlier = append(k.Earlier, Naming{k.Assessment, k.AssessedAt, k.Untold})
		k.Assessment, k.Untold = hotline.ID{}, nil
	case s.mayBeDoneByHiddenAlert(k, d, t):
		s.cancelObsoleteDuty(d)
	}
}

// omitsOnlyHiddenParties reports whether to is a subset of asked that omits only parties hidden by
// the projection. A hidden alert may have reached those first.
func (r *Replay) omitsOnlyHiddenParties(asked, to []hotline.Party) bool {
	for _, p := range asked {
		if r.s.isPartyVisible(p) && !slices.Contains(to, p) {
			return false
		}
	}
	return !slices.ContainsFunc(to, func(p hotline.Party) bool { return !slices.Contains(asked, p) })
}

// inferHiddenCase opens a case, or adds the sender to it, as a hidden statement must have done,
// since the entry's code shows that the case was found. If the code is CodeStatus, the case gets a
// different status from the statement.
func (r *Replay) inferHiddenCase(e *hotline.Entry, st *hotline.Statement, rejectCode hotline.Code) {
	s, h, in := r.s, &st.Header, st.InCase()
	if k := s.caseByID(in); k != nil {
		k.addParties(h.From)
		return
	}
	if in.Party == s.self && h.From == s.self && rejectCode == "" {
		// A detection would be visible in the projection, so a hidden request must have opened this
		// case. Statements that need a detection stay refused, and that is no guess.
		s.addCase(&Case{ID: *in, Status: h.Status, Precedence: h.Precedence, Stage: Opened, Opened: e.Time,
			Touched: e.Time, Parties: []hotline.Party{s.self}})
		return
	}
	if in.Party == h.From && rejectCode != hotline.CodeStatus {
		return // the statement itself opens the case
	}
	r.noteGuess(in)
	stage := Concerned
	if in.Party == s.self {
		stage = Opened
	}
	s.addCase(&Case{ID: *in, Status: inferCaseStatus(h, rejectCode), Precedence: h.Precedence, Stage: stage,
		Opened: e.Time, Touched: e.Time, Parties: []hotline.Party{h.From}})
}

// copyClockNumber copies the clock number from the logged entry into the expected content. It
// cannot be recomputed, because hidden clocks of the case are numbered too.
func copyClockNumber(want *hotline.Entry, wantContent any, logged *hotline.Entry) (updatedContent any) {
	due, ok := wantContent.(*hotline.Due)
	var given hotline.Due
	if !ok || logged.Type != hotline.EntryDue || want.Scope.Class != hotline.ScopeCase ||
		hotline.Unmarshal(logged.Content, &given, hotline.MaxEntry) != nil {
		return wantContent
	}
	same := *due
	same.Clock = given.Clock
	return &same
}
