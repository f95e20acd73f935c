package hotline

import (
	"math/rand/v2"
	"slices"
	"testing"
)

// TestWaitingListIsOrderedByUrgency: a new FLASH comes before every older statement, even an
// overdue one, and no exercise comes before an ACTUAL statement.
func TestWaitingListIsOrderedByUrgency(t *testing.T) {
	want := []Urgency{
		{Actual, Flash, 9}, {Actual, Flash, 2}, {Actual, Immediate, 9}, {Actual, Routine, 9}, {Actual, 0, 9},
		{Exercise, Flash, 9}, {Test, Flash, 8}, {Test, Priority, 9}, {Exercise, Routine, 9}, {0, 0, 9},
	}
	random := rand.New(rand.NewPCG(1, 2))
	for range 100 {
		got := slices.Clone(want)
		random.Shuffle(len(got), func(i, j int) { got[i], got[j] = got[j], got[i] })
		slices.SortFunc(got, Urgency.Compare)
		if !slices.Equal(got, want) {
			t.Fatalf("got  %v\nwant %v", got, want)
		}
	}
}

// TestFollowUpsWakeNoPersonAtNight: a follow-up of a FLASH alert is FLASH only if its author says
// so, and is never more urgent than its subject.
func TestFollowUpsWakeNoPersonAtNight(t *testing.T) {
	for k, want := range map[Kind][2]Precedence{ // after FLASH, after ROUTINE
		KindSupplement: {Priority, Routine}, KindProgress: {Routine, Routine}, KindFinal: {Routine, Routine},
		KindReply:              {Priority, Routine},
		KindAssistanceResponse: {Priority, Routine}, KindAssistanceDelivered: {Routine, Routine}, KindDispute: {Priority, Routine},
		KindRetract: {Flash, Routine}, KindAcknowledgement: {Flash, Routine}, KindRatification: {Flash, Routine},
	} {
		if got := [2]Precedence{UsualPrecedence(k, Flash), UsualPrecedence(k, Routine)}; got != want {
			t.Errorf("%s: %v, want %v", k, got, want)
		}
	}
}

// Promise: only an ACTUAL FLASH or IMMEDIATE is urgent, and so pages until a person ends it.
func TestWhatIsUrgent(t *testing.T) {
	for u, want := range map[Urgency]bool{
		{Status: Actual, Precedence: Flash}:     true,
		{Status: Actual, Precedence: Immediate}: true,
		{Status: Actual, Precedence: Priority}:  false,
		{Status: Actual}:                        false,
		{Status: Exercise, Precedence: Flash}:   false,
	} {
		if u.IsUrgent() != want {
			t.Errorf("%+v: urgent is %t", u, !want)
		}
	}
}
