package ledger

import (
	"slices"

	"example.org/hotline/hotline"
)

// stateUpdateFunc makes the changes to the state that a checked statement causes. It is called once
// the statement is logged at entryIndex.
type stateUpdateFunc func(entryIndex uint64)

// checkLocalStatement checks a local statement. It returns a function that updates the state once
// the entry is logged.
func (r *commandRun) checkLocalStatement(st *hotline.Statement) (stateUpdateFunc, error) {
	h := &st.Header
	if h.Case == nil {
		return r.dispatchLocalStatement(nil, st)
	}
	k, err := r.s.caseForStatement(h.Case, h, r.t)
	if err != nil {
		return nil, err
	}
	then, err := r.dispatchLocalStatement(k, st)
	if err != nil {
		return nil, err
	}
	lapsed := slices.DeleteFunc(slices.Clone(h.To), func(p hotline.Party) bool {
		return !r.s.isPartyVisible(p) || !r.s.isPeerCaseExpired(k, p, r.t)
	})
	return func(index uint64) {
		for _, p := range lapsed {
			before, said := k.Known[:len(k.Known)-1], k.Known[len(k.Known)-1]
			k.Known = append(withoutPeerStatements(before, r.s.self, p), said)
			r.s.dropTimedOutDuties(k, p)
		}
		if then != nil {
			then(index)
		}
	}, nil
}

// dispatchLocalStatement dispatches a local statement to the handler for its kind; k is nil if it
// has no case. A kind without a handler needs only the stateless rules in package hotline: it is
// delivered, and acknowledged if those rules say so.
func (r *commandRun) dispatchLocalStatement(k *Case, st *hotline.Statement) (stateUpdateFunc, error) {
	h := &st.Header
	if h.Case == nil && h.Kind.Rules().Opens && len(r.s.cases) >= hotline.MaxOpenCases {
		return nil, hotline.Refuse(hotline.CodeBusy, "%d cases are open", len(r.s.cases))
	}
	if h.Kind.Rules().Class == hotline.ByGroup {
		return r.handleGroupStatement(st)
	}
	switch h.Kind {
	case hotline.KindDetection:
		return r.handleLocalDetection(st), nil
	case hotline.KindAssessment:
		return r.handleLocalAssessment(st, k)
	case hotline.KindAlert:
		return r.handleLocalAlert(st, k)
	case hotline.KindRatification:
		return r.handleLocalRatification(st, k)
	case hotline.KindAcknowledgement:
		return r.handleLocalAcknowledgement(st)
	case hotline.KindLadder:
		return r.handleLocalLadder(st)
	case hotline.KindSupplement, hotline.KindProgress, hotline.KindFinal:
		return r.handleLocalReport(st, k)
	case hotline.KindRetract:
		return r.handleLocalRetraction(st, k)
	case hotline.KindReply, hotline.KindAssistanceResponse:
		return r.handleLocalAnswer(st, k)
	case hotline.KindAssistanceDelivered:
		return r.handleLocalAssistanceDelivered(st, k)
	case hotline.KindHandover:
		if k != nil {
			return r.assignCaseToSeat(st, k)
		}
		return r.handleLocalShiftHandover(st), nil
	case hotline.KindLateReason:
		return r.handleLocalLateReason(st)
	case hotline.KindExplanation:
		return r.handleOverdueExplanation(st)
	case hotline.KindInformation:
		return nil, checkInquiryConfirmation(h, k)
	case hotline.KindDispute:
		return nil, checkLocalDispute(h, k)
	case hotline.KindSuspension:
		return r.handleSuspension(st, k)
	}
	return nil, nil
}

// handleLocalDetection opens a case: it fixes T0 and opens the duty to assess.
func (r *commandRun) handleLocalDetection(st *hotline.Statement) stateUpdateFunc {
	s, h := r.s, &st.Header
	return func(uint64) {
		s.openDutyWithLadder(&Duty{Class: hotline.DutyAssess, Subject: st.ID, Case: st.InCase(), Status: h.Status,
			Precedence: h.Precedence,
			Opened:     r.t, Deadline: r.t + hotline.Time(s.Convention(r.t).Terms.Assess)})
	}
}

// withdrawDuty ends a duty that no longer needs to be done, and its pages. The duty does not count
// as done.
func (r *commandRun) withdrawDuty(d *Duty) {
	r.s.endDutyAndEscalation(d, DutyWithdrawn)
	r.addEffect(Effect{Type: Stop, ID: d.Subject, Peer: d.Peer, Duty: d.Class, Seat: d.Seat, Case: d.Case, Time: r.t})
}

// handleLocalAlert handles our alert. The duty to alert ends when every party named in the
// assessment has been alerted.
func (r *commandRun) handleLocalAlert(st *hotline.Statement, k *Case) (stateUpdateFunc, error) {
	s, h := r.s, &st.Header
	switch {
	case k.ID.Party != s.self || (k.Stage != NotifiableCase && k.Stage != Tendered):
		return nil, hotline.Refuse(hotline.CodeNotOwed,
			"the case is %s: an alert needs our NOTIFIABLE assessment first", k.Stage)
	case needsRatification(h) && !s.Convention(r.t).Terms.OneOfficer:
		return nil, hotline.Refuse(hotline.CodeMissingAuthor, "an ACTUAL alert needs two officers by the terms")
	}
	return func(uint64) {
		r.markAddresseesAlerted(k, st)
		r.openRatifyDuty(st, k.ID)
	}, nil
}

// needsRatification reports whether one officer released an ACTUAL alert alone.
func needsRatification(h *hotline.Header) bool {
	return h.Kind == hotline.KindAlert && h.Status == hotline.Actual && len(h.Authors) == 1
}

// openRatifyDuty opens the duty to ratify our alert, if it needs that.
func (r *commandRun) openRatifyDuty(alert *hotline.Statement, in hotline.CaseID) {
	if h := &alert.Header; needsRatification(h) {
		r.s.openDutyWithLadder(&Duty{Class: hotline.DutyRatify, Subject: alert.ID, Case: &in, Status: h.Status,
			Precedence: h.Precedence,
			Opened:     r.t, Deadline: r.t + hotline.Time(r.s.Convention(r.t).Terms.Ratify)})
	}
}

func (r *commandRun) handleLocalRatification(st *hotline.Statement, k *Case) (stateUpdateFunc, error) {
	h := &st.Header
	alert := k.findStatement(*h.Re)
	if alert == nil || findDuty(k.Duties, hotline.DutyRatify, *h.Re, "") == nil {
		return nil, hotline.Refuse(hotline.CodeNotOwed, "no alert with this id waits for a ratification")
	}
	if !r.s.hasSameAddressees(h.To, alert, r.t) {
		return nil, hotline.Refuse(hotline.CodeWrongAddressee, "a ratification goes to the addressees of its alert: %v",
			r.s.filterParticipatingParties(alert.To, r.t))
	}
	if err := checkRatifier(r.s.Directory(r.s.self), h, alert); err != nil {
		return nil, err
	}
	return func(uint64) { r.findAndDischargeDuty(hotline.DutyRatify, k.Duties, *h.Re, "") }, nil
}

// checkRatifier refuses a ratification by the person who released the alert, under any key or role.
func checkRatifier(d *hotline.SignedDirectory, h *hotline.Header, alert *Known) error {
	by, released := d.Officer(h.Authors[0]), d.Officer(alert.Alone)
	if h.Authors[0] == alert.Alone || by != nil && released != nil &&
		(by.Name == released.Name || !by.Person.IsZero() && by.Person == released.Person) {
		return hotline.Refuse(hotline.CodeSameOfficer,
			"the same person released the alert: another authority must ratify it")
	}
	return nil
}

// checkPeerRatification checks a peer's ratification against its alert, unless the alert has not
// arrived yet. Third parties' statements in the case must not affect the result, because a
// projection hides them.
func checkPeerRatification(d *hotline.SignedDirectory, h *hotline.Header, k *Case) error {
	if h.Case.Party != h.From {
		return hotline.Refuse(hotline.CodeReference, "%s cannot have released an alert in a case of %s",
			h.From, h.Case.Party)
	}
	if k == nil {
		return nil
	}
	alert := k.findStatement(*h.Re)
	if alert == nil || alert.From != h.From {
		return nil
	}
	if alert.Kind != hotline.KindAlert {
		return hotline.Refuse(hotline.CodeReference, "%s is no alert", h.Re.Short())
	}
	return checkRatifier(d, h, alert)
}

// handleLocalAcknowledgement handles our acknowledgement, which discharges the duty that a peer's
// statement opened.
func (r *commandRun) handleLocalAcknowledgement(st *hotline.Statement) (stateUpdateFunc, error) {
	h := &st.Header
	if len(h.To) != 1 {
		return nil, hotline.Refuse(hotline.CodeWrongAddressee,
			"an acknowledgement needs one addressee, the sender of the acknowledged statement")
	}
	owed := r.s.Duties(h.Case, h.To[0])
	done := findDutiesForSeats(owed, hotline.DutyAcknowledge, *h.Re, h.To[0], h.Seats)
	switch d := findDuty(owed, hotline.DutyAcknowledge, *h.Re, h.To[0]); {
	case d == nil:
		return nil, hotline.Refuse(hotline.CodeNotOwed,
			"no statement of %s with id %s waits for an acknowledgement here", h.To[0], h.Re.Short())
	case done == nil:
		return nil, hotline.Refuse(hotline.CodeNotOwed,
			"statement %s waits for an acknowledgement of %s: acknowledge it for that seat alone",
			h.Re.Short(), d.Seat.InWords())
	case d.Status != h.Status:
		return nil, hotline.Refuse(hotline.CodeStatus, "a statement of status %s cannot acknowledge one of status %s",
			h.Status, d.Status)
	}
	return func(uint64) {
		for _, d := range done {
			r.dischargeDuty(d)
			r.s.cancelEscalationStatement(d)
		}
		if h.Status == hotline.Test {
			r.s.getOrCreatePair(h.To[0]).Here.recordTestAcknowledgement(r.s.Directory(r.s.self), st, r.t)
		}
	}, nil
}

// findAndDischargeDuty ends an open duty as done and stops its pages. If it was overdue, the log
// still shows that.
func (r *commandRun) findAndDischargeDuty(class hotline.Duty, duties []*Duty, subject hotline.ID, peer hotline.Party) {
	if d := findDuty(duties, class, subject, peer); d != nil {
		r.dischargeDuty(d)
	}
}

func (r *commandRun) dischargeDuty(d *Duty) {
	if r.s.endDuty(d, DutyDischarged); d.Overdue {
		r.s.markOverdueDutyDone(d, r.t)
	}
	r.addEffect(Effect{Type: Stop, ID: d.Subject, Peer: d.Peer, Duty: d.Class, Seat: d.Seat, Overdue: d.Overdue,
		Case: d.Case, Time: r.t})
}

func (r *commandRun) handleLocalLadder(st *hotline.Statement) (stateUpdateFunc, error) {
	body, err := st.OpenBody()
	if err != nil {
		return nil, err
	}
	l := body.(*hotline.Ladder)
	for _, place := range r.s.ladderPointersForSeats(st.Header.Seats) {
		if in := *place; in != nil && l.Number <= in.Number {
			return nil, hotline.Refuse(hotline.CodeOldNumber,
				"ladder %d is too old: ladder %d is in force; use a higher number", l.Number, in.Number)
		}
	}
	if l.Until != 0 && l.Until <= r.t {
		return nil, hotline.Refuse(hotline.CodeLadder, "the rota of the ladder has ended")
	}
	d := r.s.Directory(r.s.self)
	for _, rung := range slices.Concat(l.Owing, l.Receiving) {
		for _, name := range l.People(rung.Targets) {
			o := d.OfficerByName(name)
			if o == nil || o.Revoked != 0 || r.t >= o.Until {
				return nil, hotline.Refuse(hotline.CodeLadder, "rung %s: %s is no officer in force", rung.Office, name)
			}
			if o.IsReader() {
				return nil, hotline.Refuse(hotline.CodeLadder, "rung %s: %s is a reader, not a person",
					rung.Office, name)
			}
			if o.Has(hotline.Reporter) {
				return nil, hotline.Refuse(hotline.CodeLadder, "rung %s: %s is a reporter and must not be woken",
					rung.Office, name)
			}
		}
	}
	return func(uint64) {
		for _, place := range r.s.ladderPointersForSeats(st.Header.Seats) {
			*place = l
		}
	}, nil
}

// ladderPointersForSeats returns pointers to the ladders that a statement replaces: those of its
// seats, or that of the party.
func (s *State) ladderPointersForSeats(seats hotline.Seats) (places []**hotline.Ladder) {
	for _, seat := range seats.Each() {
		if seat == 0 {
			return []**hotline.Ladder{&s.ladder}
		}
		places = append(places, &s.seatLadders[seat-1])
	}
	return places
}
