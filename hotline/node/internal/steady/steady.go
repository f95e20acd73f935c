// Package steady holds back jumps of the wall clock that monotonic time contradicts.
//
// Log time never goes back. A node that believed a clock 30 days ahead for ten seconds would fire
// every deadline early, and refuse its officers' statements as stale for a month.
package steady

import (
	"sync"
	"time"
)

// maxStep is the largest jump that a Clock follows unasked. Time services step by less than this
// on a machine whose clock was running.
const maxStep = 10 * time.Second

// Clock follows the wall clock, and runs on monotonic time while the two contradict each other.
// It is safe for concurrent use.
type Clock struct {
	read func() (wall time.Time, uptime time.Duration)

	mu     sync.Mutex
	wall   time.Time     // wall time of the last trusted clock reading
	uptime time.Duration // uptime at the last trusted clock reading
	jump   time.Duration // the clock jump being withheld; 0 if none
	since  time.Duration // uptime at which the jump was first seen
}

// New returns a Clock that believes the first reading.
func New(read func() (wall time.Time, uptime time.Duration)) *Clock {
	c := &Clock{read: read}
	c.wall, c.uptime = read()
	return c
}

// Readings splits the times of now into their wall and monotonic parts. Times without a monotonic
// part never contradict themselves.
func Readings(now func() time.Time) func() (time.Time, time.Duration) {
	start := now()
	return func() (time.Time, time.Duration) {
		t := now()
		return t.Round(0), t.Sub(start)
	}
}

// Now returns the time.
func (c *Clock) Now() time.Time {
	c.mu.Lock()
	defer c.mu.Unlock()
	now, _ := c.advance()
	return now
}

func (c *Clock) advance() (now time.Time, uptime time.Duration) {
	wall, uptime := c.read()
	expected := c.wall.Add(uptime - c.uptime)
	jump := wall.Sub(expected)
	if jump.Abs() <= maxStep {
		c.wall, c.uptime, c.jump = wall, uptime, 0
		return wall, uptime
	}
	if (jump - c.jump).Abs() > maxStep {
		c.since = uptime
	}
	c.jump = jump
	return expected, uptime
}

// Held returns the jump that is held back, or 0, and how long it has lasted.
func (c *Clock) Held() (jump, age time.Duration) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if _, uptime := c.advance(); c.jump != 0 {
		return c.jump, uptime - c.since
	}
	return 0, 0
}

// minAge is how long a jump must last before other clocks can confirm it. So a peer that lies
// about its time gains nothing from a short fault here.
const minAge = time.Minute

// Confirm follows a held jump if it has lasted, and more of the other clocks agree with it than
// with monotonic time, as they do after a virtual machine was paused. others holds the lead of
// each over Now. Confirm returns the jump that it followed, or 0.
func (c *Clock) Confirm(others []time.Duration) time.Duration {
	c.mu.Lock()
	defer c.mu.Unlock()
	if _, uptime := c.advance(); c.jump == 0 || uptime-c.since < minAge {
		return 0
	}
	votes := 0
	for _, lead := range others {
		switch {
		case (lead - c.jump).Abs() <= maxStep/2:
			votes++
		case lead.Abs() <= maxStep/2:
			votes--
		}
	}
	if votes <= 0 {
		return 0
	}
	jump := c.jump
	c.wall, c.jump = c.wall.Add(jump), 0
	return jump
}
