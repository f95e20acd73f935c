package ledger

import (
	"slices"

	"example.org/hotline/hotline"
)

// partyState holds the duties that concern no peer and no case.
type partyState struct {
	NextClock uint64
	Duties    []*Duty
	Confirmed hotline.Time // time of the last check of contact data, by the own directory
}

func (h *partyState) owner() owner { return owner{"~", &h.NextClock, &h.Duties} }

// PartyDuties returns the open duties of this party that concern no peer and no case.
func (s *State) PartyDuties() []*Duty { return slices.Clone(s.partyDuties.Duties) }

// Deprecated: use PartyDuties.
func (s *State) House() []*Duty { return s.PartyDuties() }

// confirmContacts opens the duty to try every contact point again. It runs from the last check in
// the own directory, or without one from the start of the term. It is never overdue before the term
// is in force, and has no reminder that lies before its opening.
func (r *run) confirmContacts() {
	s := r.s
	knows := func(c *hotline.SignedConvention) bool { return c.Terms.Contacts != 0 && !c.Observes(s.self) }
	c, at := r.versionWith(knows)
	d := s.Directory(s.self)
	if c == nil || d == nil {
		return
	}
	if len(s.partyDuties.Duties) > 0 {
		if d.Confirmed <= s.partyDuties.Confirmed {
			return
		}
		r.dischargeDuty(s.partyDuties.Duties[0])
	}
	from, term := at, hotline.Time(c.Terms.Contacts)
	if s.partyDuties.Confirmed = d.Confirmed; d.Confirmed != 0 {
		from = max(d.Confirmed, s.knownSince(at, knows)-term)
	}
	targets := s.onDuty(hotline.Authority)
	rungs := []hotline.Rung{{Permille: 900, Office: "contacts", Targets: targets},
		{Permille: hotline.Deadline, Office: "contacts", Targets: targets, Repeat: contactRepeat}}
	if from+term*900/hotline.Deadline < at {
		rungs = rungs[1:]
	}
	s.open(&Duty{Class: hotline.DutyContacts, Status: hotline.Actual, Precedence: hotline.Routine,
		Opened: from, Deadline: from + term}, rungs)
}

// contactRepeat is the pause between alarms in permille of the term: 9 days with the terms of the
// profiles.
const contactRepeat = 50
