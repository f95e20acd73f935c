package bench

import "testing"

// Promise: a round in which a leader has changed is played again, but not for ever. If such a round
// counts, the report says so.
func TestRoundWithANewLeaderIsRepeated(t *testing.T) {
	for changes, want := range map[int]struct{ rounds, notes int }{
		0: {1, 0}, maxAttempts - 1: {maxAttempts, 0}, 100: {maxAttempts, 1},
	} {
		b := &runner{report: new(Report), opt: Options{Tell: func(string) {}}}
		played := 0
		r, err := b.repeatUntilSteady("3+3", func() (loadRound, error) {
			played++
			return loadRound{statementBytes: played, leaderChanged: played <= changes}, nil
		})
		if err != nil || r.statementBytes != want.rounds || len(b.report.Notes) != want.notes {
			t.Errorf("%d changes: round %d counts, with the notes %q: %v", changes, r.statementBytes, b.report.Notes, err)
		}
	}
}

// Promise: the benchmark's own wait for a dropped event does not count as the product's time.
func TestRoundWithAMissedEventIsRepeated(t *testing.T) {
	b := &runner{report: new(Report), opt: Options{Tell: func(string) {}}}
	played := 0
	r, err := b.repeatUntilSteady("1+1", func() (loadRound, error) {
		played++
		return loadRound{missedEvents: played == 1}, nil
	})
	if err != nil || r.missedEvents || played != 2 {
		t.Errorf("round %d counts: %v", played, err)
	}
}
