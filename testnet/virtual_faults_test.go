package testnet_test

import (
	"time"

	"example.org/hotline/hotline"
)

// Faults are injected into the virtual network at seeded random times. A line between two parties
// is cut for hours. Nodes stop cleanly, as for an update, or crash: the leader, a follower, or a
// quorum.

const (
	cutEvery   = 30 * time.Hour // in the whole network
	faultEvery = 18 * time.Hour
	// wary is the time around the beginning and end of a fault in which no time is skipped, so that
	// the other nodes notice the change.
	wary = 45 * time.Second
)

// trouble plans the faults.
func (w *world) trouble(from, until hotline.Time) {
	for at := from; ; {
		if at += hotline.Time(w.roll(2 * cutEvery.Milliseconds())); at >= until {
			break
		}
		w.at(at, func() { w.cutLine(until) })
	}
	for at := from; ; {
		if at += hotline.Time(w.roll(2 * faultEvery.Milliseconds())); at >= until {
			break
		}
		w.at(at, func() { w.parties[w.roll(int64(len(w.parties)))].fail(until) })
	}
}

// lasts returns the random end of a fault, at most until.
func (w *world) lasts(most time.Duration, until hotline.Time) hotline.Time {
	return min(w.now()+hotline.Time(10_000+w.roll(most.Milliseconds())), until)
}

func (w *world) cutLine(until hotline.Time) {
	a := w.roll(int64(len(w.parties)))
	b := (a + 1 + w.roll(int64(len(w.parties)-1))) % int64(len(w.parties))
	p, q := w.parties[a], w.parties[b]
	if w.net.severed(p.code, q.code) {
		return
	}
	w.cutBetween(p, q, w.lasts(8*time.Hour, until))
}

func (w *world) cutBetween(p, q *party, until hotline.Time) {
	w.net.sever(p.code, q.code, true)
	w.history.note(w.now(), "the line between %s and %s is cut", p.Code, q.Code)
	w.at(until, func() {
		w.net.sever(p.code, q.code, false)
		w.history.note(w.now(), "the line between %s and %s is mended", p.Code, q.Code)
		time.Sleep(wary)
	})
}

// fail stops one node of a party, or a quorum.
func (p *party) fail(until hotline.Time) {
	w := p.w
	leader := p.leader()
	if p.failing.Swap(true) {
		return
	}
	gone := []*seat{p.seats[w.roll(int64(len(p.seats)))]}
	if len(p.seats) > 1 && leader != nil {
		switch w.roll(3) {
		case 0:
			gone[0] = leader
		case 1:
			i := w.roll(int64(len(p.seats)))
			gone = []*seat{p.seats[i], p.seats[(i+1)%int64(len(p.seats))]}
		}
	}
	p.lose(gone, until)
}

// lose stops nodes for a time. The caller has set p.failing.
func (p *party) lose(gone []*seat, until hotline.Time) {
	w := p.w
	for i, s := range gone {
		if s == p.leader() || i >= len(p.seats)/2 {
			p.down()
		}
		p.stop(s, w.chance(50))
	}
	time.Sleep(wary)
	w.at(w.lasts(3*time.Hour, until), func() {
		for _, s := range gone {
			p.start(s)
		}
		time.Sleep(wary)
		p.failing.Store(false)
	})
}
