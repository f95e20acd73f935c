package sensor

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

// Promise: per-thread log files are each read exactly once, across restarts, whether the
// configuration names the single file or a glob.
func TestFilesOfThreadsAreReadOnce(t *testing.T) {
	for _, configured := range []string{"eve.json", "eve.*.json"} {
		s := newRotation(t)
		dir := filepath.Dir(s.path)
		s.path = filepath.Join(dir, configured)
		s.start()
		s.settle()
		for round := range 4 {
			for thread := 1; thread <= 3; thread++ {
				s.append(filepath.Join(dir, fmt.Sprintf("eve.%d.json", thread)), s.alerts(5+thread))
			}
			s.settle()
			if round%2 == 1 {
				s.stop(round == 1)
				s.start()
			}
		}
		s.settle()
		s.check()
	}
}

// Promise: files that a sensor names by time are followed from one to the next, and old ones are
// left alone at the first start.
func TestFilesNamedByTimeAreFollowed(t *testing.T) {
	s := newRotation(t)
	dir := filepath.Dir(s.path)
	named := func(i int) string { return filepath.Join(dir, fmt.Sprintf("eve-2026-11-20-%02d:00.json", i)) }
	old := s.written
	s.append(named(0), s.alerts(5))
	s.written = old // an hour ago and more: history
	s.tick(2 * time.Hour)
	s.path = filepath.Join(dir, "eve-%Y-%m-%d-%H:%M.json")
	for i := 1; i < 2*MaxFiles; i++ {
		s.append(named(i%24)+fmt.Sprint(i)+".json", s.alerts(2))
		if i == 1 {
			s.start()
		}
		s.settle()
		s.tick(time.Minute)
	}
	if n := len(s.feed.tail.(*globTailer).files); n > MaxFiles {
		t.Errorf("%d files are followed", n)
	}
	s.check()
}

// Promise: Look summarises the newest lines of a feed, and explains a missing file or a wrong
// format.
func TestLookTellsTheNewestLines(t *testing.T) {
	s := newRotation(t)
	c := FeedConfig{Source: SourceSuricata, Path: s.path, Territory: territoryXA(t)}
	if _, err := Look(c); err == nil || !strings.Contains(err.Error(), "no file is there: start the sensor") {
		t.Errorf("no file: %v", err)
	}
	flow := `{"event_type":"flow"}` + "\n"
	for _, step := range []struct{ more, want string }{
		{flow, "1 lines, no alert among them"},
		{alertLine("2026-11-20T10:00:00.1Z", 1, "203.0.113.5", "198.51.100.5", 22, "ET SCAN x", ""),
			"1 alerts since 2026-11-20 10:00 UTC, 0 hits left your territory"},
		{alertLine("2026-11-20T10:01:00.1Z", 2, "198.51.100.5", "203.0.113.5", 22, "ET SCAN x", ""),
			"2 alerts since 2026-11-20 10:00 UTC, 1 hits left your territory"},
		{alertLine("2026-11-20T10:02:00.1Z", 3, "10.0.0.1", "203.0.113.5", 22, "ET SCAN x", ""),
			"3 alerts since 2026-11-20 10:00 UTC, 1 hits left your territory, 1 may have left it"},
		{"no JSON\n", "; 1 of 5 lines cannot be read, such as: not an EVE object"},
	} {
		s.append(s.path, step.more)
		if got, err := Look(c); err != nil || !strings.Contains(got, step.want) {
			t.Errorf("%q (%v), want %q", got, err, step.want)
		}
	}
}
