package ledger

import (
	"slices"

	"example.org/hotline/hotline"
)

// This file handles assessments and the duties to alert that follow from them (CORE §4.2, SPEC §6.3
// duty 2). An assessment names at most MaxAddressees parties. Under suite 2 a case may have several
// NOTIFIABLE assessments at once, each naming further parties and opening its own duty to alert.

// Naming is a NOTIFIABLE assessment and the parties that it names. A case keeps one for each
// earlier assessment whose duty to alert is still open.
type Naming struct {
	Assessment hotline.ID
	AssessedAt uint64          // index of the assessment's entry
	Untold     []hotline.Party // parties that the assessment names and that are not yet alerted
}

// notifiableAssessments returns the NOTIFIABLE assessments of the case, oldest first, each with the
// parties still to alert.
func (c *Case) notifiableAssessments() []Naming {
	return append(slices.Clone(c.Earlier), Naming{c.Assessment, c.AssessedAt, c.Untold})
}

// findNotifiableAssessment returns the case's assessment with this id.
func (c *Case) findNotifiableAssessment(id hotline.ID) (assessment Naming) {
	for _, n := range c.Earlier {
		if n.Assessment == id {
			return n
		}
	}
	return Naming{c.Assessment, c.AssessedAt, c.Untold}
}

// setPartiesToAlert sets which parties must still be alerted for one assessment. i is its position
// in c.notifiableAssessments().
func (c *Case) setPartiesToAlert(i int, untold []hotline.Party) {
	if i < len(c.Earlier) {
		c.Earlier[i].Untold = untold
	} else {
		c.Untold = untold
	}
}

// findAlertDuty returns the open duty to alert after an assessment, or nil.
func (c *Case) findAlertDuty(assessment hotline.ID) *Duty {
	return findDuty(c.Duties, hotline.DutyAlert, assessment, "")
}

// handleLocalAssessment handles our assessment, which discharges the duty to assess. NOTIFIABLE
// opens the duty to alert, due no later than AlertCap after the detection was adopted.
//
// A case may be reassessed after BELOW-THRESHOLD, or once every alert was retracted. If parties are
// still waiting for an alert then, the verdict must be BELOW-THRESHOLD, which ends the duty to
// alert where every party can see it (SPEC §6.9). Under suite 2 an assessment may also name further
// parties.
func (r *commandRun) handleLocalAssessment(st *hotline.Statement, k *Case) (stateUpdateFunc, error) {
	s, h := r.s, &st.Header
	switch {
	case k.ID.Party != s.self:
		return nil, hotline.Refuse(hotline.CodeCase, "%s opened the case and must assess it", k.ID.Party)
	case *h.Re != k.ID.ID:
		return nil, hotline.Refuse(hotline.CodeReference,
			"the assessment must refer to the detection that opened its case")
	}
	if err := s.checkAssessmentAllowed(k, h); err != nil {
		return nil, err
	}
	if err := s.checkVerdictAgainstAnswers(h); err != nil {
		return nil, err
	}
	return func(index uint64) {
		r.findAndDischargeDuty(hotline.DutyAssess, k.Duties, k.ID.ID, "")
		if h.Verdict == hotline.BelowThreshold {
			r.endAlertDuties(k)
		} else if k.findAlertDuty(k.Assessment) != nil {
			k.Earlier = append(k.Earlier, Naming{k.Assessment, k.AssessedAt, k.Untold})
		}
		k.Assessment, k.AssessedAt, k.Assessed, k.Precedence = st.ID, index, r.t, h.Precedence
		if h.Verdict == hotline.BelowThreshold {
			s.markCaseChanged(k, r.t)
			return
		}
		if k.Untold = slices.Clone(h.Notify); len(k.Earlier) == 0 && !k.hasUnretractedAlert(s.self) {
			k.Stage = NotifiableCase
		}
		terms := &s.Convention(r.t).Terms
		deadline := min(r.t+hotline.Time(terms.Alert.At(h.Precedence)), k.Opened+hotline.Time(terms.AlertCap))
		id := k.ID
		s.openDutyWithLadder(&Duty{Class: hotline.DutyAlert, Subject: st.ID, Case: &id, Status: h.Status,
			Precedence: h.Precedence, Opened: r.t, Deadline: deadline})
	}, nil
}

// checkAssessmentAllowed refuses an assessment that the stage of its case does not permit.
func (s *State) checkAssessmentAllowed(k *Case, h *hotline.Header) error {
	further := s.mayAddPartiesToNotify(k, h)
	named := s.partiesAlertedOrPending(k, h)
	if further && len(named) == 0 {
		return nil
	}
	waits := h.Verdict == hotline.Notifiable && k.findAlertDuty(k.Assessment) != nil
	late := k.Stage != Detected && k.Stage != BelowThreshold && k.Stage != Retracted &&
		(k.Stage != Tendered || k.hasUnretractedAlert(s.self))
	switch {
	case (waits || late) && further:
		return hotline.Refuse(hotline.CodeNotOwed,
			"%v wait for an alert in this case or have one: leave them out", named)
	case late:
		return hotline.Refuse(hotline.CodeNotOwed, "the case is %s: another assessment would change nothing", k.Stage)
	case waits:
		return hotline.Refuse(hotline.CodeNotOwed,
			"%v still need an alert after the last assessment: alert them, and the parties of this assessment as well",
			k.Untold)
	}
	return nil
}

// mayAddPartiesToNotify reports whether an assessment may add parties to notify at any stage of the
// case, as suite 2 permits.
func (s *State) mayAddPartiesToNotify(k *Case, h *hotline.Header) bool {
	return h.Verdict == hotline.Notifiable && k.Stage != Opened && h.ConventionVersion <= uint64(len(s.conventions)) &&
		s.conventions[h.ConventionVersion-1].Suite >= hotline.Suite2
}

// partiesAlertedOrPending returns those parties of an assessment that were already alerted in the
// case or are waiting for an alert. A projection considers only the visible parties.
func (s *State) partiesAlertedOrPending(k *Case, h *hotline.Header) (list []hotline.Party) {
	for _, p := range h.Notify {
		waits := slices.ContainsFunc(k.notifiableAssessments(), func(n Naming) bool {
			return slices.Contains(n.Untold, p) && k.findAlertDuty(n.Assessment) != nil
		})
		if s.isPartyVisible(p) && (waits || k.unretractedAlert(s.self, p) != nil) {
			list = append(list, p)
		}
	}
	return list
}

// namesOnlyNewParties reports whether an assessment is allowed to add parties to notify, and names
// none that is already alerted or waiting for an alert.
func (s *State) namesOnlyNewParties(k *Case, h *hotline.Header) bool {
	return s.mayAddPartiesToNotify(k, h) && len(s.partiesAlertedOrPending(k, h)) == 0
}

// endAlertDuties ends every duty to alert in a case that was assessed as below the threshold.
func (r *commandRun) endAlertDuties(k *Case) {
	for _, n := range k.notifiableAssessments() {
		if d := k.findAlertDuty(n.Assessment); d != nil {
			r.withdrawDuty(d)
		}
	}
	k.Stage, k.Untold, k.Earlier = BelowThreshold, nil, nil
}

// checkVerdictAgainstAnswers checks a verdict against the decision instrument of the convention
// version that the officer used (SPEC §6.11). An officer may choose NOTIFIABLE where the instrument
// leaves it open, but never BELOW-THRESHOLD where it says notifiable. After a refusal the officer
// can simply answer again; the deadline keeps running.
func (s *State) checkVerdictAgainstAnswers(h *hotline.Header) error {
	c := s.conventions[h.ConventionVersion-1]
	yes := uint64(0)
	for _, a := range h.Answers {
		if a {
			yes++
		}
	}
	switch t := c.Terms.Threshold; {
	case len(h.Answers) != len(c.Questions) && (t != 0 || len(h.Answers) > 0):
		return hotline.Refuse(hotline.CodeAnswers,
			"%d answers for %d questions in version %d of the convention: answer each question",
			len(h.Answers), len(c.Questions), c.Version)
	case h.Always > uint64(len(c.Always)):
		return hotline.Refuse(hotline.CodeAnswers,
			"item %d is not among the %d always notifiable ones in version %d of the convention",
			h.Always, len(c.Always), c.Version)
	case h.Verdict == hotline.BelowThreshold && h.Always != 0:
		return hotline.Refuse(hotline.CodeAnswers, "%q is always notifiable: assess the case as NOTIFIABLE",
			c.Always[h.Always-1])
	case h.Verdict == hotline.BelowThreshold && t != 0 && yes >= t:
		return hotline.Refuse(hotline.CodeAnswers,
			"%d answers of yes; %d make a case notifiable: assess it as NOTIFIABLE", yes, t)
	}
	return nil
}

// markAddresseesAlerted removes the addressees of our alert from the lists of those still to alert,
// discharges each duty to alert that is now complete, and opens the duties to report.
func (r *commandRun) markAddresseesAlerted(k *Case, alert *hotline.Statement) {
	to := alert.Header.To
	k.Stage = Tendered
	for i, n := range k.notifiableAssessments() {
		n.Untold = slices.DeleteFunc(n.Untold, func(p hotline.Party) bool { return slices.Contains(to, p) })
		k.setPartiesToAlert(i, n.Untold)
		r.dischargeIfAllAlerted(k, n)
	}
	k.Earlier = slices.DeleteFunc(k.Earlier, func(n Naming) bool { return k.findAlertDuty(n.Assessment) == nil })
	for _, p := range to {
		r.openReportDuties(r.s.reportsOwedTo(k, p), alert)
	}
}

// dischargeIfAllAlerted ends an assessment's duty to alert if no party is left to alert. After the
// deadline, a party that no longer takes part does not keep the duty open (SPEC §6.3).
func (r *commandRun) dischargeIfAllAlerted(k *Case, n Naming) {
	left := n.Untold
	if d := k.findAlertDuty(n.Assessment); d != nil && d.Overdue {
		left = r.s.filterParticipatingParties(left, r.t)
	}
	if len(left) > 0 {
		r.updateAutomaticAlertAddressees(n)
		return
	}
	r.findAndDischargeDuty(hotline.DutyAlert, k.Duties, n.Assessment, "")
	r.s.dropSigningRequestsAbout(hotline.KindAutomaticAlert, n.Assessment)
}

// updateAutomaticAlertAddressees removes alerted parties from an automatic alert that is still to
// be composed.
func (r *commandRun) updateAutomaticAlertAddressees(n Naming) {
	for _, a := range r.s.openAsks { // each assessment has at most one such request
		if a.Kind == hotline.KindAutomaticAlert && a.Re == n.Assessment && !slices.Equal(a.To, n.Untold) {
			a.To = slices.Clone(n.Untold)
			r.requestGroupStatement(a)
		}
	}
}
