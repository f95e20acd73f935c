package ready_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/ready"
)

// Promise: a finding begins, and gets worse, exactly at its threshold.
func TestFindingsBeginAtTheirThresholds(t *testing.T) {
	disk := func(f *ready.Facts, n int64) { f.Nodes[0].DiskFree = uint64(n) }
	for name, c := range map[string]struct {
		set       func(*ready.Facts, int64)
		threshold int64
		at, below ready.Severity
	}{
		"a tenth of the disk": {disk, 10 << 30, "", ready.Degraded},
		"256 MiB":             {disk, 256 << 20, ready.Degraded, ready.Broken},
		"100 inodes": {func(f *ready.Facts, n int64) {
			f.Nodes[0].Inodes = 1e6
			f.Nodes[0].InodesFree = uint64(n)
		}, 100, ready.Degraded, ready.Broken},
		"a late clock":       {func(f *ready.Facts, n int64) { f.Nodes[0].Ahead = time.Duration(n) }, -int64(hotline.MaxClockSkew), "", ready.Degraded},
		"leaving in 90 days": {func(f *ready.Facts, n int64) { f.LeftAt = now + hotline.Time(n) }, int64(90*day) + 1, "", ready.Soon},
	} {
		for n, want := range map[int64]ready.Severity{c.threshold: c.at, c.threshold - 1: c.below} {
			f := sound()
			c.set(f, n)
			if got := worstSeverity(f); got != want {
				t.Errorf("%s: at %d it is %q, want %q", name, n, got, want)
			}
		}
	}
}

func worstSeverity(f *ready.Facts) ready.Severity {
	if found := ready.Check(f).Findings; len(found) > 0 {
		return found[0].Severity
	}
	return ""
}

// Promise: an outdated desk breaks the party only if a warning needs that officer, and could
// otherwise be handled.
func TestOutdatedDeskIsAsBadAsWhatItStops(t *testing.T) {
	for officer, broken := range map[string]bool{"XA-A1": false, "XA-L1": true} {
		f := sound()
		f.Directory.Officers = f.Directory.Officers[:3] // nobody can release anyway
		f.Nodes[0].Desks = map[string]ready.Desk{officer: {At: now, Lacks: 2, Again: true}}
		if !slices.ContainsFunc(ready.Check(f).Findings, func(x ready.Finding) bool {
			return x.Code == ready.DeskOutdated && (x.Severity == ready.Broken) == broken
		}) {
			t.Errorf("%s: %v", officer, ready.Check(f).Findings)
		}
	}
}

// Promise: an adviser needs an authority, and no other officer.
func TestAdviserNeedsOnlyAnAuthority(t *testing.T) {
	for i, want := range []ready.Severity{"", ready.Degraded} {
		f := sound()
		f.Convention.Parties[0].Adviser = true
		f.Directory.Officers = f.Directory.Officers[i : i+1]
		if worstSeverity(f) != want {
			t.Errorf("with %s: %v", f.Directory.Officers[0].Name, ready.Check(f).Findings)
		}
	}
}

// Promise: a follower makes up for the leader's dead channel only if it reaches the same officer.
// The advice names the node that is too old for that.
func TestFollowerCoversOnlyWhomItReaches(t *testing.T) {
	for misses, want := range map[string]ready.Severity{"XA-A1": ready.Degraded, "XA-L1": ready.Broken} {
		f := sound()
		f.Nodes[0].Failing = []string{"mail"}
		for i, officer := range []string{"XA-L1", misses} {
			f.Nodes[i].Wakes = new(true)
			f.Nodes[i].CutOff = []string{officer}
		}
		if r := ready.Check(f); worstSeverity(f) != want || !strings.Contains(fmt.Sprint(r.Advice), "XA-3") {
			t.Errorf("the follower misses %s: %v", misses, r)
		}
	}
}

// Promise: the printed report has a heading for the desks only if it lists some.
func TestDesksArePrintedUnderAHeading(t *testing.T) {
	for desks := range 2 {
		if text := (ready.Report{Desks: make([]ready.DeskVisit, desks)}).String(); strings.Count(text, "desks") != desks {
			t.Errorf("with %d desks:\n%s", desks, text)
		}
	}
}
