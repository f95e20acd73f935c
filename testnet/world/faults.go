package world

import (
	"maps"
	"slices"
	"time"

	"example.org/hotline/hotline"
)

// Faults are injected into the virtual network at seeded random times. A line between two parties
// is cut for hours. Nodes stop cleanly, as for an update, or crash: the leader, a follower, or a
// quorum.

const (
	cutEvery   = 30 * time.Hour // in the whole network
	faultEvery = 18 * time.Hour
	// Wary is the time around the beginning and end of a fault in which no time is skipped, so that
	// the other nodes notice the change.
	Wary = 45 * time.Second
)

// Trouble plans the faults.
func (w *World) Trouble(from, until hotline.Time) {
	for at := from; ; {
		if at += hotline.Time(w.Roll(2 * cutEvery.Milliseconds())); at >= until {
			break
		}
		w.At(at, func() { w.cutLine(until) })
	}
	for at := from; ; {
		if at += hotline.Time(w.Roll(2 * faultEvery.Milliseconds())); at >= until {
			break
		}
		w.At(at, func() { w.Parties[w.Roll(int64(len(w.Parties)))].Fail(until) })
	}
}

// lasts returns the random end of a fault, at most until.
func (w *World) lasts(most time.Duration, until hotline.Time) hotline.Time {
	return min(w.Now()+hotline.Time(10_000+w.Roll(most.Milliseconds())), until)
}

func (w *World) cutLine(until hotline.Time) {
	a := w.Roll(int64(len(w.Parties)))
	b := (a + 1 + w.Roll(int64(len(w.Parties)-1))) % int64(len(w.Parties))
	p, q := w.Parties[a], w.Parties[b]
	if w.Net.Severed(p.Subnet, q.Subnet) {
		return
	}
	w.CutBetween(p, q, w.lasts(8*time.Hour, until))
}

func (w *World) CutBetween(p, q *Party, until hotline.Time) {
	w.Net.Sever(p.Subnet, q.Subnet, true)
	w.History.Note(w.Now(), "the line between %s and %s is cut", p.Code, q.Code)
	w.At(until, func() {
		w.Net.Sever(p.Subnet, q.Subnet, false)
		w.History.Note(w.Now(), "the line between %s and %s is mended", p.Code, q.Code)
		time.Sleep(Wary)
	})
}

// Fail stops one node of a party, or a quorum.
func (p *Party) Fail(until hotline.Time) {
	w := p.World
	leader := p.Leader()
	if p.Failing.Swap(true) {
		return
	}
	gone := []*Seat{p.Seats[w.Roll(int64(len(p.Seats)))]}
	if len(p.Seats) > 1 && leader != nil {
		switch w.Roll(3) {
		case 0:
			gone[0] = leader
		case 1:
			i := w.Roll(int64(len(p.Seats)))
			gone = []*Seat{p.Seats[i], p.Seats[(i+1)%int64(len(p.Seats))]}
		}
	}
	p.Lose(gone, until)
}

// Lose stops nodes for a time. The caller has set p.failing.
func (p *Party) Lose(gone []*Seat, until hotline.Time) {
	w := p.World
	for i, s := range gone {
		if s == p.Leader() || i >= len(p.Seats)/2 {
			p.Down()
		}
		p.Stop(s, w.Chance(50))
	}
	time.Sleep(Wary)
	w.At(w.lasts(3*time.Hour, until), func() {
		for _, s := range gone {
			p.Start(s)
		}
		time.Sleep(Wary)
		p.Failing.Store(false)
	})
}

// LogReader is the name under which the reader of a node's log can be frozen like one of its loops.
const LogReader = "the reader of its log"

// turned notes the turn of a loop, and blocks while that is frozen.
func (s *Seat) turned(loop string) {
	s.mu.Lock()
	if s.loops == nil {
		s.loops = map[string]chan struct{}{}
	}
	thawed := s.loops[loop]
	s.loops[loop] = thawed
	s.mu.Unlock()
	if thawed != nil {
		<-thawed
	}
}

// Loops returns the names of the node's loops that have turned so far.
func (s *Seat) Loops() []string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.Sorted(maps.Keys(s.loops))
}

// Freeze stops a loop at its next turn. The node cannot be stopped until thaw is called.
func (s *Seat) Freeze(loop string) (thaw func()) {
	s.mu.Lock()
	defer s.mu.Unlock()
	thawed := make(chan struct{})
	s.loops[loop] = thawed
	return func() { close(thawed) }
}
