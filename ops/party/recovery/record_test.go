package recovery

import (
	"strings"
	"testing"

	"example.org/hotline/hotline"
)

// recordWith returns a record whose backup has 40 entries, and in which XB holds a head of this
// size. That head is of the backup's history, or of another.
func recordWith(size uint64, diverges bool) *Record {
	ours, theirs := hotline.ID{1}, hotline.ID{2}
	if size == 40 && !diverges {
		theirs = ours
	}
	return &Record{Party: "XA", Generation: 1, Diverges: diverges,
		Backup: &Head{Generation: 1, Size: 40, Root: ours[:]},
		Heads:  map[hotline.Party]*Head{"XB": {Generation: 1, Size: size, Root: theirs[:]}}}
}

// Promise: a backup is said to hold the proven entries only if its hashes agree with the heads that
// other parties hold. A backup of a forked log may well be long enough.
func TestBackupOfAForkHoldsNoProvenEntries(t *testing.T) {
	for _, size := range []uint64{30, 40} {
		for _, diverges := range []bool{false, true} {
			r := recordWith(size, diverges)
			for _, text := range []string{r.String(), r.DescribeLostEntries(40), r.DescribeProgress()} {
				if strings.Contains(text, "holds all") == diverges || strings.Contains(text, "two histories") != diverges {
					t.Errorf("a head of %d entries, of another history: %t: %s", size, diverges, text)
				}
			}
		}
	}
}

// Promise: the root key can close a forked log so that the other party accepts it, also if both
// histories have the same length.
func TestForkedLogCanBeClosed(t *testing.T) {
	for _, size := range []uint64{30, 40, 50} {
		r := recordWith(size, size <= 40)
		if stage := r.NextStage(&hotline.Directory{Generation: 1}); stage != NeedsRoot {
			t.Errorf("with a head of %d entries, the recovery is at %q", size, stage)
		}
		last := r.LargestHead()
		next := &hotline.Directory{Generation: 2, Closed: &hotline.ClosedLog{Size: last.Size, Root: hotline.ID(last.Root)}}
		if stage := r.NextStage(next); stage != Opened || !r.Heads["XB"].SurvivesGenerationChange(next) {
			t.Errorf("with a head of %d entries, the log is closed at %+v, and the recovery is at %q", size, next.Closed, stage)
		}
	}
	r := recordWith(40, true)
	refused := &hotline.Directory{Generation: 2, Closed: &hotline.ClosedLog{Size: 40, Root: hotline.ID(r.Backup.Root)}}
	if stage := r.NextStage(refused); stage != NeedsRoot {
		t.Errorf("with a directory that XB refuses, the recovery is at %q", stage)
	}
}
