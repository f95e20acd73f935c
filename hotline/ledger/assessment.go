package ledger

import (
	"slices"

	"example.org/hotline/hotline"
)

// This file holds assessments and the duties to alert that follow (SPEC §4.2, §6.3 duty 2). An
// assessment names at most MaxAddressees parties. Under suite 2 a case may have several NOTIFIABLE
// assessments at a time, each for further parties and with a duty to alert of its own.

// Naming is a NOTIFIABLE assessment with an open duty to alert, beside the newest assessment.
type Naming struct {
	Assessment hotline.ID
	AssessedAt uint64          // index of the assessment's entry
	Untold     []hotline.Party // named and still without an alert
}

// naming returns the NOTIFIABLE assessments of the case by age, with their parties to tell.
func (c *Case) naming() []Naming {
	return append(slices.Clone(c.Earlier), Naming{c.Assessment, c.AssessedAt, c.Untold})
}

// named returns the assessment of the case with this id.
func (c *Case) named(assessment hotline.ID) Naming {
	for _, n := range c.Earlier {
		if n.Assessment == assessment {
			return n
		}
	}
	return Naming{c.Assessment, c.AssessedAt, c.Untold}
}

// setUntold replaces the parties to tell of the i-th assessment in the order of naming.
func (c *Case) setUntold(i int, untold []hotline.Party) {
	if i < len(c.Earlier) {
		c.Earlier[i].Untold = untold
	} else {
		c.Untold = untold
	}
}

// alertDuty returns the open duty to alert after an assessment, or nil.
func (c *Case) alertDuty(assessment hotline.ID) *Duty {
	return find(c.Duties, hotline.DutyAlert, assessment, "")
}

// assessment discharges the duty to assess. NOTIFIABLE opens the duty to alert, with a deadline no
// later than AlertCap after the adoption of the detection. A new assessment is possible below the
// threshold, and after every alert was retracted. If parties still wait for an alert then, it can
// only be BELOW-THRESHOLD, which ends the duty to alert in the sight of every party (SPEC §6.9).
// Under suite 2 it may also name further parties.
func (r *run) assessment(st *hotline.Statement, k *Case) (func(uint64), error) {
	s, h := r.s, &st.Header
	switch {
	case k.ID.Party != s.self:
		return nil, hotline.Refuse(hotline.CodeCase, "%s opened the case and must assess it", k.ID.Party)
	case *h.Re != k.ID.ID:
		return nil, hotline.Refuse(hotline.CodeReference,
			"the assessment must refer to the detection that opened its case")
	case (h.Verdict == hotline.Notifiable) != (len(h.Notify) > 0):
		return nil, hotline.Refuse(hotline.CodeHeader,
			"NOTIFIABLE must name the parties to notify, and BELOW-THRESHOLD must name none")
	case h.Verdict > hotline.BelowThreshold:
		return nil, hotline.Refuse(hotline.CodeHeader, "verdict %d is unknown: choose NOTIFIABLE or BELOW-THRESHOLD",
			h.Verdict)
	}
	if err := s.mayAssess(k, h); err != nil {
		return nil, err
	}
	if err := s.checkVerdict(h); err != nil {
		return nil, err
	}
	return func(index uint64) {
		r.discharge(hotline.DutyAssess, k.Duties, k.ID.ID, "")
		if h.Verdict == hotline.BelowThreshold {
			r.assessedBelow(k)
		} else if k.alertDuty(k.Assessment) != nil {
			k.Earlier = append(k.Earlier, Naming{k.Assessment, k.AssessedAt, k.Untold})
		}
		k.Assessment, k.AssessedAt, k.Assessed, k.Precedence = st.ID, index, r.t, h.Precedence
		if h.Verdict == hotline.BelowThreshold {
			s.touch(k, r.t)
			return
		}
		if k.Untold = slices.Clone(h.Notify); len(k.Earlier) == 0 && !k.hasStandingAlert(s.self) {
			k.Stage = NotifiableCase
		}
		terms := &s.Convention(r.t).Terms
		deadline := min(r.t+hotline.Time(terms.Alert.At(h.Precedence)), k.Opened+hotline.Time(terms.AlertCap))
		id := k.ID
		s.climb(&Duty{Class: hotline.DutyAlert, Subject: st.ID, Case: &id, Status: h.Status, Precedence: h.Precedence,
			Opened: r.t, Deadline: deadline})
	}, nil
}

// mayAssess refuses an assessment that the stage of its case does not permit.
func (s *State) mayAssess(k *Case, h *hotline.Header) error {
	further := s.mayNameFurther(k, h)
	named := s.namedBefore(k, h)
	if further && len(named) == 0 {
		return nil
	}
	waits := h.Verdict == hotline.Notifiable && k.alertDuty(k.Assessment) != nil
	late := k.Stage != Detected && k.Stage != BelowThreshold && k.Stage != Retracted &&
		(k.Stage != Tendered || k.hasStandingAlert(s.self))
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

// mayNameFurther reports whether an assessment may name further parties at any time: suite 2
// permits it.
func (s *State) mayNameFurther(k *Case, h *hotline.Header) bool {
	return h.Verdict == hotline.Notifiable && k.Stage != Opened && h.ConventionVersion <= uint64(len(s.conventions)) &&
		s.conventions[h.ConventionVersion-1].Suite >= hotline.Suite2
}

// namedBefore returns the parties of an assessment that have an alert in the case or wait for one.
// In a part of a log, only the shown parties decide.
func (s *State) namedBefore(k *Case, h *hotline.Header) (list []hotline.Party) {
	for _, p := range h.Notify {
		waits := slices.ContainsFunc(k.naming(), func(n Naming) bool {
			return slices.Contains(n.Untold, p) && k.alertDuty(n.Assessment) != nil
		})
		if s.shows(p) && (waits || k.standingAlert(s.self, p) != nil) {
			list = append(list, p)
		}
	}
	return list
}

// namesFurther reports whether an assessment only names parties that have no alert in the case and
// wait for none, and may do so.
func (s *State) namesFurther(k *Case, h *hotline.Header) bool {
	return s.mayNameFurther(k, h) && len(s.namedBefore(k, h)) == 0
}

// assessedBelow ends every duty to alert of a case.
func (r *run) assessedBelow(k *Case) {
	for _, n := range k.naming() {
		if d := k.alertDuty(n.Assessment); d != nil {
			r.withdraw(d)
		}
	}
	k.Stage, k.Untold, k.Earlier = BelowThreshold, nil, nil
}

// checkVerdict holds a verdict to the decision instrument of the convention version that the
// officer answered (SPEC §6.11). An officer may say NOTIFIABLE where the instrument leaves it open,
// but never BELOW-THRESHOLD where it says notifiable. A refusal does no harm: the officer answers
// again while the clock runs on.
func (s *State) checkVerdict(h *hotline.Header) error {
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

// markTold removes parties from the lists of those without an alert, and ends each duty to alert
// that is done.
func (r *run) markTold(k *Case, to []hotline.Party) {
	k.Stage = Tendered
	for i, n := range k.naming() {
		n.Untold = slices.DeleteFunc(n.Untold, func(p hotline.Party) bool { return slices.Contains(to, p) })
		k.setUntold(i, n.Untold)
		r.told(k, n)
	}
	k.Earlier = slices.DeleteFunc(k.Earlier, func(n Naming) bool { return k.alertDuty(n.Assessment) == nil })
}

// told ends the duty to alert after an assessment if no party is left to tell. After the deadline,
// a party that no longer takes part does not keep the duty open (SPEC §6.3).
func (r *run) told(k *Case, n Naming) {
	left := n.Untold
	if d := k.alertDuty(n.Assessment); d != nil && d.Overdue {
		left = r.s.takingPart(left, r.t)
	}
	if len(left) > 0 {
		r.narrowAutomaticAlert(n)
		return
	}
	r.discharge(hotline.DutyAlert, k.Duties, n.Assessment, "")
	r.s.dropAsksAbout(hotline.KindAutomaticAlert, n.Assessment)
}

// narrowAutomaticAlert removes alerted parties from an automatic alert that is still to be
// composed.
func (r *run) narrowAutomaticAlert(n Naming) {
	for _, a := range r.s.openAsks { // at most one matches: an assessment has one deadline
		if a.Kind == hotline.KindAutomaticAlert && a.Re == n.Assessment && !slices.Equal(a.To, n.Untold) {
			a.To = slices.Clone(n.Untold)
			r.ask(a)
		}
	}
}
