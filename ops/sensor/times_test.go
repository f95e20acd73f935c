package sensor

import (
	"fmt"
	"strings"
	"testing"
)

// Promise: a time whose offset pushes it beyond the year 9999 is refused. It could not be encoded,
// so the feed's position would never be saved while its hit was open.
func TestTimeBeyondAllClocksIsBroken(t *testing.T) {
	s := newRotation(t)
	s.write(1)
	s.append(s.path, alertLine("9999-12-31T23:59:59.9-0100", 2, "198.51.100.7", "203.0.113.5", 22, "ET SCAN x", ""))
	if _, _, err := s.feed.Poll(s.now); err != nil {
		t.Fatal(err)
	}
	s.tick(saveInterval)
	if err := s.feed.Commit(s.now); err != nil {
		t.Error(err)
	}
	if n := s.feed.Stats().Broken; n != 1 {
		t.Errorf("%d lines are broken, want 1", n)
	}
}

// Promise: a feed that alternates between two days, as happens with two clocks, rings once per day
// and not for every line.
func TestLinesOfTwoTimesInTurnAreTwoHits(t *testing.T) {
	s := newRotation(t)
	for i := range 6 {
		s.append(s.path, alertLine(fmt.Sprintf("2026-11-%dT10:00:0%d.1Z", 18+i%2, i), i+1, "198.51.100.7",
			"203.0.113.5", 22, "ET SCAN x", ""))
	}
	s.settle()
	if len(s.queue) != 2 {
		t.Errorf("two attacks are %d hits", len(s.queue))
	}
	for key, h := range s.queue {
		if h.Count != 3 {
			t.Errorf("%.12s counts %d of 3 events", key, h.Count)
		}
	}
}

// Promise: an attack's events count towards its threshold even if events of another day are
// interleaved.
func TestThresholdIsReachedByTurns(t *testing.T) {
	var text strings.Builder
	for i := range 6 {
		text.WriteString(alertLine(fmt.Sprintf("2026-11-%dT10:00:0%d.1Z", 18+i%2, i), i+1, "198.51.100.7",
			"203.0.113.5", 22, "ET SCAN x", ""))
	}
	r, err := ReadSuricata(strings.NewReader(text.String()), territoryXA(t), Options{Threshold: 3})
	if err != nil || len(r.Hits) != 2 || r.Below != 0 {
		t.Errorf("%d hits, %d events below the threshold, %v", len(r.Hits), r.Below, err)
	}
}
