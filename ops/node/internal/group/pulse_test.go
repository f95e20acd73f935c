package group

import (
	"io"
	"testing"
	"testing/synctest"
	"time"

	"example.org/hotline/hotline/timing"
	_ "example.org/hotline/testnet/quick"
)

// Promise: only a loop that neither turns nor waits makes its node stuck, and only for as long.
func TestOnlyALoopThatStandsStillIsStuck(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var m PulseMonitor
		go m.Run(t.Context())
		time.Sleep(time.Second / 2)
		expect := func(after time.Duration, stuck bool, when string) {
			t.Helper()
			time.Sleep(after)
			if err := m.Stuck(); (err != nil) != stuck {
				t.Errorf("%s: %v", when, err)
			}
		}
		l := m.Watch("a loop")
		expect(29*time.Second, false, "after 29 ticks")
		expect(time.Second, true, "after 30 ticks")
		expect(time.Hour, true, "an hour later")
		l.Turn()
		expect(0, false, "after a turn")
		l.Wait()
		expect(time.Hour, false, "while it waits")
		l.Turn()
		expect(time.Minute, true, "after the wait")
		l.End()
		expect(0, false, "after its end")
	})
}

// Promise: a disk is slow from a slow write until a quick write or test. A loop that stands still
// is excused only during that write.
func TestSlowWriteIsNotStuck(t *testing.T) {
	const s = time.Second
	type state struct{ slow, quick, stuck bool }
	for name, c := range map[string]struct {
		write, test   time.Duration
		testError     error
		during, later state
	}{
		"quick":           {s, 0, nil, state{quick: true}, state{quick: true, stuck: true}},
		"in between":      {3 * s, 3 * s, nil, state{}, state{stuck: true}},
		"slow":            {4 * s, 4 * s, nil, state{slow: true}, state{slow: true, stuck: true}},
		"one long freeze": {200 * s, 0, nil, state{slow: true}, state{quick: true, stuck: true}},
		"the test fails":  {12 * s, 0, io.ErrShortWrite, state{slow: true}, state{slow: true, stuck: true}},
	} {
		synctest.Test(t, func(t *testing.T) {
			var m PulseMonitor
			go m.Run(t.Context())
			time.Sleep(s / 2)
			go m.Disk.Retest(t.Context(), func() error {
				timing.Sleep(t.Context(), c.test)
				return c.testError
			})
			expect := func(want state) {
				t.Helper()
				if got := (state{m.Disk.Slow(), m.Disk.Quick(), m.Stuck() != nil}); got != want {
					t.Errorf("%s: %+v, want %+v", name, got, want)
				}
			}
			m.Watch("a loop")
			end := m.Disk.BeginWrite()
			time.Sleep(c.write)
			expect(c.during)
			end()
			time.Sleep(time.Minute)
			expect(c.later)
			m.Disk.BeginWrite()()
			expect(state{quick: true, stuck: true})
		})
	}
}
