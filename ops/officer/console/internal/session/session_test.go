package session

import (
	"strconv"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/officer/board"
	"example.org/hotline/ops/officer/home"
)

// TestOwnSeatRingsFirst: of the alarms of two conventions, the one that this officer must answer
// comes before one for the other seat.
func TestOwnSeatRingsFirst(t *testing.T) {
	var set Set
	for _, d := range []desk.DutyView{{Seat: hotline.Diplomatic, Precedence: hotline.Flash},
		{Seat: hotline.Technical, Precedence: hotline.Routine}} {
		d.Class, d.Status = hotline.DutyAcknowledge, hotline.Actual
		s := &officer.Session{Settings: &home.Settings{Name: d.Seat.String()},
			Self: &hotline.Officer{Seat: hotline.Technical, Roles: []hotline.Role{hotline.Liaison}}}
		i := New(s, func() {})
		i.Load().cached = CachedStatus{Alarms: []board.Task{{DutyView: d,
			OtherSeat: s.Profile().OwnSeatFirstRank(&d) > 0}}}
		set = append(set, i)
	}
	if a := set.Alarms(); len(a) != 2 || a[0].Seat != hotline.Technical {
		t.Errorf("%+v", a)
	}
}

// Promise: Now shows the strongest hit and the newest one, however many others wait.
func TestNowShowsStrongestAndNewestHit(t *testing.T) {
	var hits []hotline.Hit
	for n := range 10 {
		hits = append(hits, hotline.Hit{Key: strconv.Itoa(n), Direction: hotline.HitOutbound,
			Evidence: hotline.HitListed, Last: int64(n)})
	}
	hits[5].Evidence = hotline.HitObserved
	hits[7].Direction, hits[7].Last = hotline.HitInbound, 100
	got := strongestAndNewestHits(hits)
	if len(got) != maxHits || got[0].Key != hits[5].Key || got[maxHits-1].Key != hits[7].Key {
		t.Errorf("Now shows %+v", got)
	}
}
