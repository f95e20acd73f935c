package ledger

import (
	"slices"

	"example.org/hotline/hotline"
)

// This file handles the reports that follow an alert, and retractions (SPEC §6.9). Each addressee
// of an alert is owed a supplement, progress reports and a final report, each with its own
// deadline. The addressee times the same deadlines, but only the sender's ledger decides whether
// they were met.

// reportDuties holds the duty classes for reports, either those that we owe or those that we await.
type reportDuties struct {
	supplement, progress, final hotline.Duty
}

func (x *reportDuties) asSlice() []hotline.Duty {
	return []hotline.Duty{x.supplement, x.progress, x.final}
}

// reportObligation is one direction of reporting within a case, from the alerting party to the
// alerted one.
type reportObligation struct {
	k                 *Case
	sender, addressee hotline.Party
	peer              hotline.Party // whichever of the two parties is not ours
	reportDuties
}

func (s *State) reportsOwedTo(k *Case, addressee hotline.Party) reportObligation {
	return reportObligation{k, s.self, addressee, addressee,
		reportDuties{hotline.DutySupplement, hotline.DutyProgress, hotline.DutyFinal}}
}

func (s *State) reportsOwedBy(k *Case, sender hotline.Party) reportObligation {
	return reportObligation{k, sender, s.self, sender,
		reportDuties{hotline.DutyAwaitSupplement, hotline.DutyAwaitProgress, hotline.DutyAwaitFinal}}
}

// openReportDuties opens the duties to report after an alert. A second alert does not move open
// deadlines, and a TEST needs no reports.
func (r *commandRun) openReportDuties(b reportObligation, st *hotline.Statement) {
	h := &st.Header
	if h.Status == hotline.Test || b.k.isRetracted(b.sender, st.ID) ||
		b.k.hasSentKind(b.sender, b.addressee, hotline.KindFinal) {
		return
	}
	terms := &r.s.Convention(r.t).Terms
	if !b.k.hasSentKind(b.sender, b.addressee, hotline.KindSupplement) {
		r.openReportDuty(b, b.supplement, st, terms.Supplement)
	}
	r.openReportDuty(b, b.progress, st, terms.Progress.At(h.Precedence))
	r.openReportDuty(b, b.final, st, terms.Final)
}

func (r *commandRun) openReportDuty(b reportObligation, class hotline.Duty, cause *hotline.Statement,
	termMillis int64) {
	if termMillis == 0 || findDutyByClass(b.k.Duties, class, b.peer) != nil {
		return
	}
	id := b.k.ID
	r.s.openDutyWithLadder(&Duty{Class: class, Subject: cause.ID, Peer: b.peer, Case: &id, Status: b.k.Status,
		Precedence: cause.Header.Precedence,
		Opened:     r.t, Deadline: r.t + hotline.Time(termMillis)})
}

// dischargeReportDuties discharges the duties that a report fulfils. Until the final report, each
// supplement or progress report starts the deadline for the next progress report.
func (r *commandRun) dischargeReportDuties(b reportObligation, st *hotline.Statement) {
	switch st.Header.Kind {
	case hotline.KindFinal:
		for _, class := range b.asSlice() {
			r.dischargeDutyOfClass(b, class)
		}
		return
	case hotline.KindSupplement:
		r.dischargeDutyOfClass(b, b.supplement)
	}
	alert := b.k.unretractedAlert(b.sender, b.addressee)
	if alert == nil || b.k.Status == hotline.Test || b.k.hasSentKind(b.sender, b.addressee, hotline.KindFinal) {
		return
	}
	r.dischargeDutyOfClass(b, b.progress)
	r.openReportDuty(b, b.progress, st, r.s.Convention(r.t).Terms.Progress.At(alert.Precedence))
}

func (r *commandRun) dischargeDutyOfClass(b reportObligation, class hotline.Duty) {
	if d := findDutyByClass(b.k.Duties, class, b.peer); d != nil {
		r.dischargeDuty(d)
	}
}

// findDutyByClass returns the open duty of a class towards a peer, for any subject.
func findDutyByClass(duties []*Duty, class hotline.Duty, peer hotline.Party) *Duty {
	for _, d := range duties {
		if d.Class == class && d.Peer == peer {
			return d
		}
	}
	return nil
}

// handleLocalReport handles a local supplement, progress report or final report. It goes to alerted
// parties only.
func (r *commandRun) handleLocalReport(st *hotline.Statement, k *Case) (stateUpdateFunc, error) {
	s := r.s
	for _, p := range st.Header.To {
		if s.isPartyVisible(p) && k.unretractedAlert(s.self, p) == nil {
			return nil, hotline.Refuse(hotline.CodeNotOwed, "%s has no standing alert in this case", p)
		}
	}
	return func(uint64) {
		for _, p := range st.Header.To {
			r.dischargeReportDuties(s.reportsOwedTo(k, p), st)
		}
	}, nil
}

// handlePeerAlert starts timing the reports that a peer owes after its alert.
func (r *commandRun) handlePeerAlert(st *hotline.Statement) stateUpdateFunc {
	return func(uint64) {
		r.openReportDuties(r.s.reportsOwedBy(r.s.caseByID(st.InCase()), st.Header.From), st)
	}
}

// handlePeerReport handles a peer's report. It may arrive before the alert.
func (r *commandRun) handlePeerReport(st *hotline.Statement) stateUpdateFunc {
	return func(uint64) {
		r.dischargeReportDuties(r.s.reportsOwedBy(r.s.caseByID(st.InCase()), st.Header.From), st)
	}
}

// handleLocalRetraction handles our retraction of a statement, which must go to all its addressees.
func (r *commandRun) handleLocalRetraction(st *hotline.Statement, k *Case) (stateUpdateFunc, error) {
	s, h := r.s, &st.Header
	what := k.findStatement(*h.Re)
	switch {
	case what == nil || what.From != s.self || !what.Kind.Rules().OpensAck || what.Kind == hotline.KindRetract:
		return nil, hotline.Refuse(hotline.CodeReference,
			"%s is no statement of this party in this case that can be retracted", h.Re.Short())
	case k.isRetracted(s.self, *h.Re):
		return nil, hotline.Refuse(hotline.CodeDuplicate, "statement %s is already retracted", h.Re.Short())
	case !s.hasSameAddressees(h.To, what, r.t):
		return nil, hotline.Refuse(hotline.CodeWrongAddressee,
			"a retraction goes to the addressees of the retracted statement: %v",
			s.filterParticipatingParties(what.To, r.t))
	}
	back := *what
	return func(uint64) {
		for _, p := range back.To { // all addressees, even those that have left or become observers
			r.endDutiesOfRetracted(s.reportsOwedTo(k, p), &back, st)
		}
		if isAlert(back.Kind) && k.Stage == Tendered && !k.hasUnretractedAlert(s.self) &&
			findDutyByClass(k.Duties, hotline.DutyAlert, "") == nil {
			k.Stage = Retracted // with an open duty to alert, the case stays Tendered
		}
	}, nil
}

// endDutiesOfRetracted ends the duties that a retracted statement opened, on either side. by is the
// retraction.
func (r *commandRun) endDutiesOfRetracted(b reportObligation, retracted *Known, retraction *hotline.Statement) {
	if isAlert(retracted.Kind) {
		r.endReportDutiesOfAlert(b, retracted, retraction)
	}
	if a := answerRules[retracted.Kind]; a != nil {
		class := a.await
		if b.addressee == r.s.self {
			class = a.owe
		}
		if d := b.k.findAnswerDuty(class, b.peer, retracted.ID); d != nil {
			r.withdrawDuty(d)
		}
	}
}

// endReportDutiesOfAlert ends the duties to report that a retracted alert opened. If a less urgent
// alert remains, they continue for that alert, and progress reports follow its interval, if it has
// one.
func (r *commandRun) endReportDutiesOfAlert(b reportObligation, retracted *Known, retraction *hotline.Statement) {
	stands := b.k.unretractedAlert(b.sender, b.addressee)
	if stands == nil {
		for _, class := range b.asSlice() {
			if d := findDutyByClass(b.k.Duties, class, b.peer); d != nil {
				r.withdrawDuty(d)
			}
		}
		return
	}
	if stands.Precedence <= retracted.Precedence || b.k.Status == hotline.Test ||
		b.k.hasSentKind(b.sender, b.addressee, hotline.KindFinal) {
		return
	}
	term := r.s.Convention(r.t).Terms.Progress.At(stands.Precedence)
	if d := findDutyByClass(b.k.Duties, b.progress, b.peer); d != nil {
		if d.Deadline-d.Opened == hotline.Time(term) {
			return
		}
		r.withdrawDuty(d)
	}
	r.openReportDuty(b, b.progress, retraction, term)
}

// handlePeerRetraction handles a peer's retraction. It may arrive before the retracted statement,
// which then opens only the duty to acknowledge.
func (r *commandRun) handlePeerRetraction(st *hotline.Statement) stateUpdateFunc {
	return func(uint64) {
		k := r.s.caseByID(st.InCase())
		if what := k.findStatement(*st.Header.Re); what != nil && what.From == st.Header.From {
			r.endDutiesOfRetracted(r.s.reportsOwedBy(k, st.Header.From), what, st)
		}
	}
}

func isAlert(k hotline.Kind) bool { return k == hotline.KindAlert || k == hotline.KindAutomaticAlert }

// hasUnretractedAlert reports whether a party has an alert in the case without a retraction.
func (c *Case) hasUnretractedAlert(sender hotline.Party) bool {
	back := c.retractedIDs(sender)
	return slices.ContainsFunc(c.Known, func(x Known) bool {
		return isAlert(x.Kind) && x.From == sender && !back[x.ID]
	})
}

// unretractedAlert returns the most urgent alert from one party to another without a retraction, or
// nil.
func (c *Case) unretractedAlert(sender, addressee hotline.Party) *Known {
	var found *Known
	back := c.retractedIDs(sender)
	for i := range c.Known {
		x := &c.Known[i]
		if isAlert(x.Kind) && x.From == sender && x.isAddressedTo(addressee) && !back[x.ID] &&
			(found == nil || x.Precedence < found.Precedence) { // a lower number is more urgent
			found = x
		}
	}
	return found
}

// hasSentKind reports whether a party sent another a statement of a kind and did not retract it.
func (c *Case) hasSentKind(sender, addressee hotline.Party, kind hotline.Kind) bool {
	return c.newestStatement(sender, addressee, kind) != nil
}

// newestStatement returns the newest unretracted statement of a kind from the alerting party,
// sender, to the alerted party, addressee, or nil. A report counts only while its alert is not
// retracted (SPEC §6.9).
func (c *Case) newestStatement(sender, addressee hotline.Party, kind hotline.Kind) *Known {
	back, since := c.retractedIDs(sender), 0
	if kind == hotline.KindSupplement || kind == hotline.KindProgress || kind == hotline.KindFinal {
		since = c.indexAfterLastRetraction(sender, addressee)
	}
	for i := len(c.Known) - 1; i >= since; i-- {
		if x := &c.Known[i]; x.Kind == kind && x.From == sender && x.isAddressedTo(addressee) && !back[x.ID] {
			return x
		}
	}
	return nil
}

// indexAfterLastRetraction returns the index in c.Known after the last retraction that left party
// addressee without any alert from party sender, or 0. A retraction may have arrived before its
// alert.
func (c *Case) indexAfterLastRetraction(sender, addressee hotline.Party) (since int) {
	alerts, standing, back := map[hotline.ID]bool{}, map[hotline.ID]bool{}, map[hotline.ID]bool{}
	for i := range c.Known {
		if x := &c.Known[i]; isAlert(x.Kind) && x.From == sender && x.isAddressedTo(addressee) {
			alerts[x.ID] = true
		}
	}
	for i := range c.Known {
		switch x := &c.Known[i]; {
		case x.From != sender:
		case alerts[x.ID] && !back[x.ID]:
			standing[x.ID] = true
		case x.Kind == hotline.KindRetract && alerts[x.Re]:
			// A retraction withdraws the alert even if it is not addressed to this addressee.
			back[x.Re] = true
			delete(standing, x.Re)
			if len(standing) == 0 {
				since = i + 1
			}
		}
	}
	return since
}

// retractedIDs returns the ids that a party retracted. It collects them in one pass, because a peer
// may have filled the case with statements.
func (c *Case) retractedIDs(by hotline.Party) map[hotline.ID]bool {
	var back map[hotline.ID]bool
	for i := range c.Known {
		if x := &c.Known[i]; x.Kind == hotline.KindRetract && x.From == by {
			if back == nil {
				back = map[hotline.ID]bool{}
			}
			back[x.Re] = true
		}
	}
	return back
}

// isRetracted reports whether a party has retracted its statement.
func (c *Case) isRetracted(by hotline.Party, id hotline.ID) bool {
	return slices.ContainsFunc(c.Known, func(x Known) bool {
		return x.Kind == hotline.KindRetract && x.From == by && x.Re == id
	})
}
