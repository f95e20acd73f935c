package officer

import (
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
)

// Side is the party that must act on a duty.
type Side uint8

// The sides of a duty.
const (
	Ours   Side = iota // an officer of this party
	Theirs             // the other party, and this one waits
	Line               // neither: the groups test the line by themselves
)

// SideOf returns the side of a duty.
func SideOf(d hotline.Duty) Side {
	switch {
	case d == hotline.DutyDeliver, d == hotline.DutyAwait, d.AwaitsReport():
		return Theirs
	case d == hotline.DutyLineTest, d == hotline.DutyLineReply, d == hotline.DutyLineAnswered,
		d == hotline.DutyLineHeard, d == hotline.DutyWatchTest:
		return Line
	}
	return Ours
}

// Waiting returns the number of statements to a party that wait for their envelope or for the
// acknowledgement, and the time of the oldest.
func Waiting(v *desk.StatusView, p hotline.Party) (count uint64, oldest hotline.Time) {
	for _, row := range rowsOf(v).Rows {
		if d := &row.Duty; d.Peer == p && (d.Class == hotline.DutyDeliver || d.Class == hotline.DutyAwait) {
			if count == 0 || d.Opened < oldest {
				oldest = d.Opened
			}
			count += row.Count
		}
	}
	return count, oldest
}

// OnCall returns the officers that the group wakes, one after the other, for a warning that arrives
// now.
func (s *Session) OnCall(l *hotline.Ladder, p hotline.Precedence) []desk.RungView {
	var list []desk.RungView
	now, term := s.Time(), hotline.Time(s.Convention().Terms.Acknowledge[p-1])
	for _, r := range l.Receiving {
		if r.Permille <= hotline.Deadline {
			due := now + term*hotline.Time(r.Permille)/1000
			list = append(list, desk.RungView{Due: due, Office: r.Office, Targets: l.OnCall(r.Targets, due)})
		}
	}
	return list
}

// MayTriage reports whether this officer may read the hits of the sensors.
func (s *Session) MayTriage() bool {
	return s.Self.Has(hotline.Operator, hotline.Releaser, hotline.Authority)
}
