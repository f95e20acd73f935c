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

func ownReports() reportDuties {
	return reportDuties{hotline.DutySupplement, hotline.DutyProgress, hotline.DutyFinal}
}

func peerReports() reportDuties {
	return reportDuties{hotline.DutyAwaitSupplement, hotline.DutyAwaitProgress, hotline.DutyAwaitFinal}
}

func (x *reportDuties) reports() []hotline.Duty {
	return []hotline.Duty{x.supplement, x.progress, x.final}
}

// relation is one direction of reporting within a case, from the alerting party to the alerted one.
type relation struct {
	k            *Case
	teller, told hotline.Party
	peer         hotline.Party // the other party of the two
	reportDuties
}

func (s *State) toPeer(k *Case, told hotline.Party) relation {
	return relation{k, s.self, told, told, ownReports()}
}

func (s *State) fromPeer(k *Case, teller hotline.Party) relation {
	return relation{k, teller, s.self, teller, peerReports()}
}

// startReports opens the duties to report after an alert. A second alert does not move open
// deadlines, and a TEST needs no reports.
func (r *run) startReports(b relation, st *hotline.Statement) {
	h := &st.Header
	if h.Status == hotline.Test || b.k.retracted(b.teller, st.ID) || b.k.hasTold(b.teller, b.told, hotline.KindFinal) {
		return
	}
	terms := &r.s.Convention(r.t).Terms
	if !b.k.hasTold(b.teller, b.told, hotline.KindSupplement) {
		r.startReport(b, b.supplement, st, terms.Supplement)
	}
	r.startReport(b, b.progress, st, terms.Progress.At(h.Precedence))
	r.startReport(b, b.final, st, terms.Final)
}

func (r *run) startReport(b relation, class hotline.Duty, by *hotline.Statement, term int64) {
	if term == 0 || findByClass(b.k.Duties, class, b.peer) != nil {
		return
	}
	id := b.k.ID
	r.s.openWithLadder(&Duty{Class: class, Subject: by.ID, Peer: b.peer, Case: &id, Status: b.k.Status,
		Precedence: by.Header.Precedence,
		Opened:     r.t, Deadline: r.t + hotline.Time(term)})
}

// closeReports discharges the duties that a report fulfils. Until the final report, each supplement
// or progress report starts the deadline for the next progress report.
func (r *run) closeReports(b relation, st *hotline.Statement) {
	switch st.Header.Kind {
	case hotline.KindFinal:
		for _, class := range b.reports() {
			r.dischargeClass(b, class)
		}
		return
	case hotline.KindSupplement:
		r.dischargeClass(b, b.supplement)
	}
	alert := b.k.standingAlert(b.teller, b.told)
	if alert == nil || b.k.Status == hotline.Test || b.k.hasTold(b.teller, b.told, hotline.KindFinal) {
		return
	}
	r.dischargeClass(b, b.progress)
	r.startReport(b, b.progress, st, r.s.Convention(r.t).Terms.Progress.At(alert.Precedence))
}

func (r *run) dischargeClass(b relation, class hotline.Duty) {
	if d := findByClass(b.k.Duties, class, b.peer); d != nil {
		r.dischargeDuty(d)
	}
}

// findByClass returns the open duty of a class towards a peer, for any subject.
func findByClass(duties []*Duty, class hotline.Duty, peer hotline.Party) *Duty {
	for _, d := range duties {
		if d.Class == class && d.Peer == peer {
			return d
		}
	}
	return nil
}

// localReport handles a local supplement, progress report or final report. It goes to alerted
// parties only.
func (r *run) localReport(st *hotline.Statement, k *Case) (func(uint64), error) {
	s := r.s
	for _, p := range st.Header.To {
		if s.shows(p) && k.standingAlert(s.self, p) == nil {
			return nil, hotline.Refuse(hotline.CodeNotOwed, "%s has no standing alert in this case", p)
		}
	}
	return func(uint64) {
		for _, p := range st.Header.To {
			r.closeReports(s.toPeer(k, p), st)
		}
	}, nil
}

// peerAlert starts timing the reports that a peer owes after its alert.
func (r *run) peerAlert(st *hotline.Statement) func(uint64) {
	return func(uint64) { r.startReports(r.s.fromPeer(r.s.caseOf(st.InCase()), st.Header.From), st) }
}

// peerReport handles a peer's report. It may arrive before the alert.
func (r *run) peerReport(st *hotline.Statement) func(uint64) {
	return func(uint64) { r.closeReports(r.s.fromPeer(r.s.caseOf(st.InCase()), st.Header.From), st) }
}

// localRetraction handles our retraction of a statement, which must go to all its addressees.
func (r *run) localRetraction(st *hotline.Statement, k *Case) (func(uint64), error) {
	s, h := r.s, &st.Header
	what := k.statement(*h.Re)
	switch {
	case what == nil || what.From != s.self || !what.Kind.Rules().OpensAck || what.Kind == hotline.KindRetract:
		return nil, hotline.Refuse(hotline.CodeReference,
			"%s is no statement of this party in this case that can be retracted", h.Re.Short())
	case k.retracted(s.self, *h.Re):
		return nil, hotline.Refuse(hotline.CodeDuplicate, "statement %s is already retracted", h.Re.Short())
	case !s.sameAddressees(h.To, what, r.t):
		return nil, hotline.Refuse(hotline.CodeWrongAddressee,
			"a retraction goes to the addressees of the retracted statement: %v", s.takingPart(what.To, r.t))
	}
	back := *what
	return func(uint64) {
		for _, p := range back.To { // including observers and parties that have left
			r.endRetracted(s.toPeer(k, p), &back, st)
		}
		if isAlert(back.Kind) && k.Stage == Tendered && !k.hasStandingAlert(s.self) &&
			findByClass(k.Duties, hotline.DutyAlert, "") == nil {
			k.Stage = Retracted // with an open duty to alert, the case stays Tendered
		}
	}, nil
}

// endRetracted ends the duties that a retracted statement opened, on either side. by is the
// retraction.
func (r *run) endRetracted(b relation, what *Known, by *hotline.Statement) {
	if isAlert(what.Kind) {
		r.endReportsOfAlert(b, what, by)
	}
	if a := answerRules[what.Kind]; a != nil {
		class := a.await
		if b.told == r.s.self {
			class = a.owe
		}
		if d := b.k.answerDuty(class, b.peer, what.ID); d != nil {
			r.withdraw(d)
		}
	}
}

// endReportsOfAlert ends the duties to report that a retracted alert opened. If a less urgent alert
// remains, they continue for that alert, and progress reports follow its interval, if it has one.
func (r *run) endReportsOfAlert(b relation, what *Known, by *hotline.Statement) {
	stands := b.k.standingAlert(b.teller, b.told)
	if stands == nil {
		for _, class := range b.reports() {
			if d := findByClass(b.k.Duties, class, b.peer); d != nil {
				r.withdraw(d)
			}
		}
		return
	}
	if stands.Precedence <= what.Precedence || b.k.Status == hotline.Test ||
		b.k.hasTold(b.teller, b.told, hotline.KindFinal) {
		return
	}
	term := r.s.Convention(r.t).Terms.Progress.At(stands.Precedence)
	if d := findByClass(b.k.Duties, b.progress, b.peer); d != nil {
		if d.Deadline-d.Opened == hotline.Time(term) {
			return
		}
		r.withdraw(d)
	}
	r.startReport(b, b.progress, by, term)
}

// peerRetraction handles a peer's retraction. It may arrive before the retracted statement, which
// then opens only the duty to acknowledge.
func (r *run) peerRetraction(st *hotline.Statement) func(uint64) {
	return func(uint64) {
		k := r.s.caseOf(st.InCase())
		if what := k.statement(*st.Header.Re); what != nil && what.From == st.Header.From {
			r.endRetracted(r.s.fromPeer(k, st.Header.From), what, st)
		}
	}
}

func isAlert(k hotline.Kind) bool { return k == hotline.KindAlert || k == hotline.KindAutomaticAlert }

// hasStandingAlert reports whether a party has an alert in the case without a retraction.
func (c *Case) hasStandingAlert(teller hotline.Party) bool {
	back := c.retractions(teller)
	return slices.ContainsFunc(c.Known, func(x Known) bool {
		return isAlert(x.Kind) && x.From == teller && !back[x.ID]
	})
}

// standingAlert returns the most urgent alert from one party to another without a retraction, or
// nil.
func (c *Case) standingAlert(teller, told hotline.Party) *Known {
	var found *Known
	back := c.retractions(teller)
	for i := range c.Known {
		x := &c.Known[i]
		if isAlert(x.Kind) && x.From == teller && x.isTo(told) && !back[x.ID] &&
			(found == nil || x.Precedence < found.Precedence) { // FLASH is the lowest number
			found = x
		}
	}
	return found
}

// hasTold reports whether a party sent another a statement of a kind and did not retract it.
func (c *Case) hasTold(teller, told hotline.Party, kind hotline.Kind) bool {
	return c.newestStatement(teller, told, kind) != nil
}

// newestStatement returns the newest unretracted statement of a kind from teller to told, or nil. A
// report counts only while its alert is not retracted (SPEC §6.9).
func (c *Case) newestStatement(teller, told hotline.Party, kind hotline.Kind) *Known {
	back, since := c.retractions(teller), 0
	if kind == hotline.KindSupplement || kind == hotline.KindProgress || kind == hotline.KindFinal {
		since = c.afterLastRetraction(teller, told)
	}
	for i := len(c.Known) - 1; i >= since; i-- {
		if x := &c.Known[i]; x.Kind == kind && x.From == teller && x.isTo(told) && !back[x.ID] {
			return x
		}
	}
	return nil
}

// afterLastRetraction returns the index in c.Known after the last retraction that left no alert
// from teller to told, or 0. A retraction may have arrived before its alert.
func (c *Case) afterLastRetraction(teller, told hotline.Party) (since int) {
	alerts, standing, back := map[hotline.ID]bool{}, map[hotline.ID]bool{}, map[hotline.ID]bool{}
	for i := range c.Known {
		if x := &c.Known[i]; isAlert(x.Kind) && x.From == teller && x.isTo(told) {
			alerts[x.ID] = true
		}
	}
	for i := range c.Known {
		switch x := &c.Known[i]; {
		case x.From != teller:
		case alerts[x.ID] && !back[x.ID]:
			standing[x.ID] = true
		case x.Kind == hotline.KindRetract && alerts[x.Re]:
			// a retraction counts whoever it was addressed to
			back[x.Re] = true
			delete(standing, x.Re)
			if len(standing) == 0 {
				since = i + 1
			}
		}
	}
	return since
}

// retractions returns the ids that a party retracted. It collects them in one pass, because a peer
// may have filled the case with statements.
func (c *Case) retractions(by hotline.Party) map[hotline.ID]bool {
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

// retracted reports whether a party has retracted its statement.
func (c *Case) retracted(by hotline.Party, id hotline.ID) bool {
	return slices.ContainsFunc(c.Known, func(x Known) bool {
		return x.Kind == hotline.KindRetract && x.From == by && x.Re == id
	})
}
