package group

import (
	"testing"
	"time"
)

const month = 30 * 24 * time.Hour

// machine has a wall clock that is wrong by offset.
type machine struct{ uptime, offset time.Duration }

func (m *machine) right() time.Time { return time.Unix(1_800_000_000, 0).Add(m.uptime) }

func (m *machine) read() (time.Time, time.Duration) { return m.right().Add(m.offset), m.uptime }

// Promise: a jump in either direction never shows in the time, and neither does the jump back.
func TestJumpIsHeldBack(t *testing.T) {
	for _, jump := range []time.Duration{month, -month, maxStep + time.Second} {
		m := &machine{}
		c := NewSteadyClock(m.read)
		for _, offset := range []time.Duration{0, jump, jump, 0} {
			m.uptime, m.offset = m.uptime+5*time.Second, offset
			if held, _ := c.HeldJump(); !c.Now().Equal(m.right()) || held != offset {
				t.Errorf("offset %v: time %v, want %v; held %v", offset, c.Now(), m.right(), held)
			}
		}
	}
}

// Promise: the small steps of a time service are followed.
func TestSmallStepIsFollowed(t *testing.T) {
	m := &machine{}
	c := NewSteadyClock(m.read)
	m.offset = 3 * time.Second
	if want := m.right().Add(m.offset); !c.Now().Equal(want) {
		t.Errorf("time %v, want %v", c.Now(), want)
	}
}

// Promise: a jump is followed only when it has lasted and most other clocks show it too.
func TestOtherClocksConfirmAJump(t *testing.T) {
	for _, test := range []struct {
		name     string
		age      time.Duration
		others   []time.Duration
		followed bool
	}{
		{"paused machine", minAge, []time.Duration{month, month + time.Second}, true},
		{"short fault, lying peer", 10 * time.Second, []time.Duration{month}, false},
		{"no other clock", time.Hour, nil, false},
		{"tie", time.Hour, []time.Duration{month, 0}, false},
		{"a third time", time.Hour, []time.Duration{2 * month}, false},
	} {
		m := &machine{}
		c := NewSteadyClock(m.read)
		m.offset = month
		c.Now()
		m.uptime += test.age
		c.ConfirmJump(test.others)
		if followed := c.Now().Sub(m.right()) == month; followed != test.followed {
			t.Errorf("%s: followed is %v", test.name, followed)
		}
	}
}

// Promise: a step of exactly maxStep is still followed, and a clock that is half of that away still
// votes. A held jump that drifts by maxStep is still the same jump.
func TestBordersOfAStep(t *testing.T) {
	m := &machine{}
	c := NewSteadyClock(m.read)
	m.offset = maxStep
	if held, _ := c.HeldJump(); held != 0 {
		t.Errorf("a step of %v is held back", held)
	}
	m.offset += month
	c.Now()
	m.uptime += minAge
	m.offset += maxStep
	held, age := c.HeldJump()
	if age != minAge {
		t.Errorf("the jump has lasted %v", age)
	}
	if c.ConfirmJump([]time.Duration{held, maxStep / 2}) != 0 {
		t.Error("a clock near ours has not voted against the jump")
	}
	if c.ConfirmJump([]time.Duration{held + maxStep/2}) != held {
		t.Error("a clock near the jump has not voted for it")
	}
}

// Promise: each jump must itself last for minAge before other clocks can confirm it. Neither the
// machine's uptime nor an earlier jump counts towards that. Once confirmed, it is reported.
func TestEachJumpMustLastOnItsOwn(t *testing.T) {
	m := &machine{}
	c := NewSteadyClock(m.read)
	m.offset = -month
	c.Now()
	m.uptime += time.Hour
	m.offset = month
	c.Now()
	others := []time.Duration{month}
	m.uptime += minAge - 1
	if jump := c.ConfirmJump(others); jump != 0 {
		t.Errorf("a jump of %v is confirmed too early", jump)
	}
	m.uptime++
	c.ConfirmJump(others)
	if _, jumped := c.NowAndJumps(); jumped != month {
		t.Errorf("the clock has jumped by %v, want %v", jumped, month)
	}
}
