package replica

import (
	"context"
	"maps"
	"slices"
	"sync"
	"time"

	"example.org/hotline/hotline/timing"
)

// Timing suits members that are close together. Each member measures its round trips to the others,
// and allows for the long ones in its heartbeats and elections. A near group is not slowed down.

const (
	// measurePause is the time between two measurements. measureRetry replaces it while a member
	// does not answer.
	measurePause = 5 * time.Second
	measureRetry = time.Second
	// A measurement is the quickest of up to measureTries requests, because one may wait for a
	// handshake or a busy processor. An answer within nearEnough needs no second try.
	measureTries = 3
	nearEnough   = 20 * time.Millisecond
	// maxAllowance is the longest round trip that is allowed for.
	maxAllowance = time.Second
	// usualReach is the round trip up to which a group works well with any Timing.
	usualReach = 400 * time.Millisecond
)

// distances holds the round trips to the other members. The zero value is ready for concurrent use.
type distances struct {
	mu sync.Mutex
	to map[string]distance
}

type distance struct {
	last, before time.Duration // the two newest measurements
	silent       bool          // the member has failed to answer since
}

func (d *distances) note(member string, roundTrip time.Duration, answered bool) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.to == nil {
		d.to = map[string]distance{}
	}
	x := d.to[member]
	if x.silent = !answered; answered {
		x.last, x.before = roundTrip, x.last
	}
	d.to[member] = x
}

func (d *distances) keepOnly(members []Server) {
	d.mu.Lock()
	defer d.mu.Unlock()
	maps.DeleteFunc(d.to, func(id string, _ distance) bool {
		return !slices.ContainsFunc(members, func(s Server) bool { return s.ID == id })
	})
}

// allowance returns the round trip to allow for with a member, or 0 if none is known.
func (d *distances) allowance(member string) time.Duration {
	d.mu.Lock()
	defer d.mu.Unlock()
	return min(d.to[member].last, maxAllowance)
}

// farthest returns the longest allowance among the members that answer.
func (d *distances) farthest() (longest time.Duration) {
	d.mu.Lock()
	defer d.mu.Unlock()
	for _, x := range d.to {
		if !x.silent {
			longest = max(longest, x.last)
		}
	}
	return min(longest, maxAllowance)
}

// TooFar returns the round trip to each member that is too far away for this member's Timing. Two
// measurements in a row must show that.
func (m *Member) TooFar() map[string]time.Duration {
	d, far := &m.distances, map[string]time.Duration{}
	d.mu.Lock()
	defer d.mu.Unlock()
	for id, x := range d.to {
		if roundTrip := min(x.last, x.before); !x.silent && roundTrip > max(usualReach, m.cfg.Timing.Heartbeat) {
			far[id] = roundTrip
		}
	}
	return far
}

// measureLoop measures the round trips until the member stops.
func (m *Member) measureLoop() {
	for m.ctx.Err() == nil {
		members, _ := m.Members() // Raft answers from memory and cannot fail
		m.distances.keepOnly(members)

		answered := make([]bool, len(members))
		var wg sync.WaitGroup
		for i, s := range members {
			wg.Go(func() { answered[i] = s.ID == m.cfg.ID || m.measure(s) })
		}
		wg.Wait()

		pause := measurePause
		if len(members) == 0 || slices.Contains(answered, false) {
			pause = measureRetry
		}
		timing.Sleep(m.ctx, pause)
	}
}

// measure notes the round trip to a member, and reports whether that has answered.
func (m *Member) measure(s Server) (answered bool) {
	quickest := statusTimeout
	for try := 0; try < measureTries && quickest > nearEnough; try++ {
		ctx, cancel := context.WithTimeout(m.ctx, statusTimeout)
		began := time.Now()
		_, err := m.fetchStatus(ctx, s.ID, s.Address)
		cancel()
		if answered = err == nil; !answered {
			break
		}
		quickest = min(quickest, time.Since(began))
	}
	m.distances.note(s.ID, quickest, answered)
	m.fitElectionTimeout()
	return answered
}

// fitElectionTimeout gives each step of an election or a hand-over the time for two round trips.
func (m *Member) fitElectionTimeout() {
	m.mu.Lock()
	defer m.mu.Unlock()
	wanted := max(m.cfg.Timing.Election, 2*m.distances.farthest())
	if wanted == m.election {
		return
	}
	c := m.raft.ReloadableConfig()
	c.ElectionTimeout = wanted
	if m.raft.ReloadConfig(c) == nil {
		m.election = wanted
	}
}
