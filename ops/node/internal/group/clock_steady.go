package group

import (
	"sync"
	"time"
)

// maxStep is the largest jump of the wall clock that a SteadyClock follows without confirmation.
// Services such as NTP step a running clock by less.
const maxStep = 10 * time.Second

// SteadyClock returns the wall time, but ignores a jump that monotonic time contradicts until other
// clocks confirm it. It is safe for concurrent use.
//
// Log time never goes back. A node that believed a clock 30 days ahead for ten seconds would fire
// every deadline early, and refuse its officers' statements as stale for a month.
//
// Other clocks can confirm a jump of ours, but a node never adopts a peer's time, which comes
// unsigned. A lying peer could otherwise hold our log's time back, and the delayed deadlines would
// later all fire at once.
type SteadyClock struct {
	read func() (wall time.Time, uptime time.Duration)

	mu       sync.Mutex
	wall     time.Time     // wall time of the last trusted clock reading
	uptime   time.Duration // uptime at the last trusted clock reading
	jump     time.Duration // the clock jump being withheld; 0 if none
	since    time.Duration // uptime at which the jump was first seen
	accepted time.Duration // the sum of the confirmed jumps
}

// NewSteadyClock returns a SteadyClock that trusts the wall time of its first reading.
func NewSteadyClock(read func() (wall time.Time, uptime time.Duration)) *SteadyClock {
	c := &SteadyClock{read: read}
	c.wall, c.uptime = read()
	return c
}

// WallAndUptime turns a function like time.Now into one that returns wall time and uptime
// separately. If its times have no monotonic part, the two always agree and no jump is seen.
func WallAndUptime(now func() time.Time) func() (time.Time, time.Duration) {
	start := now()
	return func() (time.Time, time.Duration) {
		t := now()
		return t.Round(0), t.Sub(start)
	}
}

// Now returns the wall time, without any jump that is being held back.
func (c *SteadyClock) Now() time.Time {
	now, _ := c.NowAndJumps()
	return now
}

// NowAndJumps returns Now, and the sum of the confirmed jumps that it includes.
func (c *SteadyClock) NowAndJumps() (now time.Time, jumped time.Duration) {
	c.mu.Lock()
	defer c.mu.Unlock()
	now, _ = c.readAndDetectJump()
	return now, c.accepted
}

func (c *SteadyClock) readAndDetectJump() (now time.Time, uptime time.Duration) {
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

// HeldJump returns the jump that is held back, or 0, and how long it has lasted.
func (c *SteadyClock) HeldJump() (jump, age time.Duration) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if _, uptime := c.readAndDetectJump(); c.jump != 0 {
		return c.jump, uptime - c.since
	}
	return 0, 0
}

// minAge is how long a clock jump must last before other clocks can confirm it, so that a peer that
// lies about its time cannot make a brief fault of our clock permanent.
const minAge = time.Minute

// ConfirmJump accepts a held-back jump if it has lasted for minAge and more of the other clocks
// agree with it than with monotonic time, as they do after a virtual machine was paused.
// otherClockOffsets holds how far each of those clocks is ahead of Now. ConfirmJump returns the
// accepted jump, or 0.
func (c *SteadyClock) ConfirmJump(otherClockOffsets []time.Duration) (acceptedJump time.Duration) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if _, uptime := c.readAndDetectJump(); c.jump == 0 || uptime-c.since < minAge {
		return 0
	}
	votes := 0
	for _, lead := range otherClockOffsets {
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
	c.wall, c.jump, c.accepted = c.wall.Add(jump), 0, c.accepted+jump
	return jump
}
