package ledger

import (
	"cmp"
	"container/heap"
	"slices"

	"example.org/hotline/hotline"
)

// This file handles the seats of a party (SPEC §6.15): which ladder a duty escalates along, and how
// a case passes from one seat to the other.

// seatLadders holds the ladders of the diplomatic and the technical seat.
type seatLadders [hotline.Technical]*hotline.Ladder

// forSeat returns the ladder of a single seat, or nil.
func (l *seatLadders) forSeat(seat hotline.Seats) *hotline.Ladder {
	if seat == 0 || seat > hotline.Technical {
		return nil
	}
	return l[seat-1]
}

// LadderOf returns the ladder in force for a seat: the one set for it, or else a default made of
// the seat's officers. It returns the party's ladder if no officer is assigned to a single seat, or
// if our directory leaves this seat vacant.
func (s *State) LadderOf(seat hotline.Seats) *hotline.Ladder {
	if s.vacantSeats()&seat != 0 {
		return s.Ladder()
	}
	return cmp.Or(s.seatLadders.forSeat(seat), s.seatDefaults.forSeat(seat), s.Ladder())
}

// vacantSeats returns the seats that our directory in force leaves without a liaison.
func (s *State) vacantSeats() hotline.Seats {
	d := s.Directory(s.self)
	if d == nil || s.seatDefaults == (seatLadders{}) {
		return 0
	}
	return d.VacantSeats(d.Issued)
}

// Ladders returns the ladder of the party, and those that an authority set for a seat.
func (s *State) Ladders() []*hotline.Ladder {
	return slices.DeleteFunc(append([]*hotline.Ladder{s.Ladder()}, s.seatLadders[:]...),
		func(l *hotline.Ladder) bool { return l == nil })
}

// Channels returns an officer's page channels from the ladders in force, in the order to try them,
// or nil if they name none.
func (s *State) Channels(officer string) []string {
	for _, l := range s.Ladders() {
		if list := l.Channels(officer); list != nil {
			return list
		}
	}
	return nil
}

// ladderForDuty returns the ladder that a duty escalates along.
func (s *State) ladderForDuty(d *Duty) *hotline.Ladder {
	if s.part.hidesRota() {
		return unknownLadder
	}
	return s.LadderOf(s.responsibleSeat(d))
}

// responsibleSeat returns the seat that owes a duty, or else the seat that has the case; 0: the
// party as a whole.
func (s *State) responsibleSeat(d *Duty) hotline.Seats {
	if d.Class == hotline.DutyAcknowledge && d.Seat != 0 {
		return d.Seat
	}
	if k := s.caseByID(d.Case); k != nil {
		return k.Seat
	}
	return 0
}

// rungsForDuty returns the rungs of a duty's ladder. If the peer owes the duty, rungs before the
// deadline are left out.
func (s *State) rungsForDuty(d *Duty) []hotline.Rung {
	l := s.ladderForDuty(d)
	switch {
	case d.Class == hotline.DutyAcknowledge:
		return l.Receiving
	case d.Class.Provisional():
		i := slices.IndexFunc(l.Receiving, func(r hotline.Rung) bool { return r.Permille >= hotline.Deadline })
		return l.Receiving[max(i, 0):]
	case d.Class.Owned():
		return l.Owing
	}
	return nil
}

// assignCaseToSeat passes a case to a seat, or back to the party as a whole.
func (r *commandRun) assignCaseToSeat(st *hotline.Statement, k *Case) (stateUpdateFunc, error) {
	seat := st.Header.Seats.AsOne()
	if k.Seat == seat {
		return nil, hotline.Refuse(hotline.CodeNotOwed, "case %s is already with %s", k.ID, seat.InWords())
	}
	return func(uint64) {
		k.Seat = seat
		for _, d := range k.Duties {
			if d.Class != hotline.DutyAcknowledge || d.Seat == 0 {
				r.s.rescheduleDutyRungs(d, r.t)
			}
		}
	}, nil
}

// reassignVacantSeatDuties moves the open duties of seats that have just become vacant to the party
// as a whole.
func (r *commandRun) reassignVacantSeatDuties(vacant hotline.Seats) {
	for _, d := range r.s.OpenDuties() {
		if r.s.responsibleSeat(d)&vacant != 0 {
			r.s.rescheduleDutyRungs(d, r.t)
		}
	}
}

// rescheduleDutyRungs replaces a duty's rungs after t with those of its new ladder. The term and
// deadline stay the same. If the duty had already reached a rung, an extra rung at t pages the new
// ladder's officers at once, instead of those paged so far.
func (s *State) rescheduleDutyRungs(d *Duty, t hotline.Time) {
	rungs := s.rungsForDuty(d)
	if rungs == nil {
		return
	}
	d.Clocks = slices.Clone(d.Clocks[:d.Next])
	if d.Next > 0 {
		s.scheduleReachedRungNow(d, rungs, t)
	}
	s.addRungClocks(d, rungs, t)
	s.pushClocksOntoHeap(d, s.dutyListContaining(d).key)
}

// scheduleReachedRungNow pages the officers of a duty's new ladder at once. It adds a timer at t
// for the highest of the rungs that the duty has already passed, unless those officers are being
// paged already.
func (s *State) scheduleReachedRungNow(d *Duty, rungs []hotline.Rung, t hotline.Time) {
	last := &d.Clocks[d.Next-1]
	var reached *hotline.Rung
	for i := range rungs {
		if rungs[i].Permille <= last.Permille {
			reached = &rungs[i]
		}
	}
	if reached == nil {
		return
	}
	now := s.newClock(d, *reached, t, 0)
	if slices.Equal(now.Targets, last.Targets) {
		last.Posts = now.Posts
		return
	}
	if now.Permille = d.elapsedTermPermille(t); now.Permille == hotline.Deadline {
		now.Permille++ // the missed deadline is already logged and must not be logged twice
	}
	next := s.dutyListContaining(d).next
	*next++
	now.Number = *next
	d.Clocks = append(d.Clocks, now)
}

// elapsedTermPermille returns the elapsed part of the duty's term at t, in thousandths.
func (d *Duty) elapsedTermPermille(t hotline.Time) uint64 {
	term := d.Deadline - d.Opened
	if term <= 0 {
		return hotline.MaxPermille
	}
	return uint64(min(int64(t-d.Opened)*hotline.Deadline/int64(term), hotline.MaxPermille))
}

// pushClocksOntoHeap pushes a duty's remaining clocks onto the timer heap. The clocks they replace
// have different numbers, so NextDeadline discards those as stale.
func (s *State) pushClocksOntoHeap(d *Duty, dutyListKey string) {
	for _, c := range d.Clocks[d.Next:] {
		heap.Push(&s.heap, clockRef{due: c.Due, owner: dutyListKey, number: c.Number, duty: d})
	}
}

// findDutiesForSeats returns, for each of seats, the open duty with this class, subject and peer.
// It returns nil if any is missing.
func findDutiesForSeats(duties []*Duty, class hotline.Duty, subject hotline.ID, peer hotline.Party,
	seats hotline.Seats) (list []*Duty) {
	for _, seat := range seats.Each() {
		i := slices.IndexFunc(duties, func(d *Duty) bool {
			return d.Class == class && d.Subject == subject && d.Peer == peer && d.Seat == seat
		})
		if i < 0 {
			return nil
		}
		list = append(list, duties[i])
	}
	return list
}
