package ledger

import (
	"slices"

	"example.org/hotline/hotline"
)

// partyState holds the duties that concern no peer and no case.
type partyState struct {
	NextClock uint64
	Duties    []*Duty
	Confirmed hotline.Time // when the contact data was last checked, according to our directory
}

func (h *partyState) dutyList() dutyList { return dutyList{"~", &h.NextClock, &h.Duties} }

// PartyDuties returns the open duties of this party that concern no peer and no case.
func (s *State) PartyDuties() []*Duty { return slices.Clone(s.partyDuties.Duties) }

// openContactTestDuty opens the duty to test all our contact points again. Its term starts at the
// last check recorded in our directory or, without one, when the convention began to require
// checks. The duty is never overdue before the convention requires it, and gets no reminders dated
// before it opened.
func (r *commandRun) openContactTestDuty() {
	s := r.s
	matches := func(c *hotline.SignedConvention) bool {
		return c.Terms.Contacts != 0 && !c.Observes(s.self) && !c.IsAdviser(s.self)
	}
	c, at := r.currentOrFutureConvention(matches)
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
		from = max(d.Confirmed, s.conventionMatchesSince(at, matches)-term)
	}
	targets := s.officersToPage(hotline.Authority)
	rungs := []hotline.Rung{{Permille: 900, Office: "contacts", Targets: targets},
		{Permille: hotline.Deadline, Office: "contacts", Targets: targets, Repeat: contactRepeat}}
	if from+term*900/hotline.Deadline < at {
		rungs = rungs[1:]
	}
	s.openDuty(&Duty{Class: hotline.DutyContacts, Status: hotline.Actual, Precedence: hotline.Routine,
		Opened: from, Deadline: from + term}, rungs)
}

// contactRepeat is the interval between alarms, in thousandths of the term: 9 days with the
// built-in profiles.
const contactRepeat = 50
