package pulse

import (
	"testing"
	"testing/synctest"
	"time"
)

// Promise: only a loop that neither turns nor waits makes its node stuck, and only for as long.
func TestOnlyALoopThatStandsStillIsStuck(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var m Monitor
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
