package replica

import (
	"log/slog"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

// Promise: a node that calls elections in vain does not bury its log under Raft's lines. The
// skipped ones are counted, another message still appears, and the debug level shows them all.
func TestRaftRepeatsAreLimited(t *testing.T) {
	for level, want := range map[slog.Level]int{slog.LevelInfo: 4, slog.LevelDebug: 900} {
		synctest.Test(t, func(t *testing.T) {
			var out strings.Builder
			l := newRaftLogger(slog.New(slog.NewTextHandler(&out, &slog.HandlerOptions{Level: level})), "raft")
			for term := range 900 {
				l.With("term", term).Warn("restarting election")
				time.Sleep(time.Second)
			}
			l.Error("disk failed")
			got := out.String()
			if n := strings.Count(got, "restarting election"); n != want || !strings.Contains(got, "disk failed") ||
				strings.Contains(got, "skipped_repeats=59") != (level == slog.LevelInfo) {
				t.Errorf("level %v: %d lines, want %d:\n%.1000s", level, n, want, got)
			}
		})
	}
}
