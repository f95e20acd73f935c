package ledger

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"testing"

	"example.org/hotline/hotline"
)

// Promise: what the state remembers ends exactly at its limit. Nodes that differ by one would
// decide differently.
func TestMemoriesEndAtTheirLimits(t *testing.T) {
	s := New()
	s.working.Settled = make([]string, hotline.MaxSettledHits-1)
	late := &s.getOrCreatePair("XB").Late
	*late = make([]Late, hotline.MaxLate-1)
	for i := range 2 {
		s.working.Hits = []hotline.Hit{{Key: fmt.Sprint(i)}}
		s.dropHit(fmt.Sprint(i))
		s.recordOverdueDuty(&Duty{Class: hotline.DutyReply, Peer: "XB"}, 1, 1)
		if len(s.working.Settled) != hotline.MaxSettledHits || len(*late) != hotline.MaxLate {
			t.Errorf("%d settled hits and %d overdue duties are remembered", len(s.working.Settled), len(*late))
		}
	}

	w := &Window{Generation: 1, Above: map[uint64]bool{}}
	for n := range uint64(maxAbove) {
		w.markUsed(1, 2+n)
	}
	if err := w.checkSequence(1, 1, false); err != nil {
		t.Errorf("the missing number was given up too early: %v", err)
	}

	d := new(hotline.SignedDirectory)
	d.Officers = slices.Repeat([]hotline.Officer{{Roles: []hotline.Role{hotline.Operator}}}, hotline.MaxTargets+1)
	if n := len(officersWithRole(d, hotline.Operator, 0)); n != hotline.MaxTargets {
		t.Errorf("%d officers would be paged, but an entry holds %d", n, hotline.MaxTargets)
	}
}

// Promise: the time may step ahead by exactly MaxClockStep on the leader's word.
func TestClockStepIsExact(t *testing.T) {
	s, step := New(), hotline.Time(hotline.MaxClockStep.Milliseconds())
	if s.NeedsReadings(step) || !s.NeedsReadings(step+1) {
		t.Error("readings are needed from another time on")
	}
	if s.AtLimit(step-1) || !s.AtLimit(step) || s.AtLimit(step+1) {
		t.Error("another time counts as the limit")
	}
	for at, unproven := range map[hotline.Time]bool{step: false, step + 1: true} {
		r := &commandRun{s: s, c: &Command{Time: at}}
		r.setTime()
		if r.t != step || r.unproven != unproven {
			t.Errorf("a command at %d is dated %d, unproven: %v", at, r.t, r.unproven)
		}
	}
}

// Promise: statements that have their receipt and wait only for an acknowledgement take no place
// in the outbox, also when their number equals its limit.
func TestReceiptedStatementsLeaveRoom(t *testing.T) {
	s := New()
	s.getOrCreatePair("XB")
	s.FillOutbox("XB", 3)
	s.ReceiptOutbox("XB")
	if left := s.pairs["XB"].outboxSlotsLeft(3); left != 3 {
		t.Errorf("%d places are left", left)
	}
}

// Promise: a replay that has no room for a further guess or alternative says so, and blames nobody.
func TestReplayKnowsWhenItIsOutOfRoom(t *testing.T) {
	r := &Replay{s: New(), hides: true, guessed: map[string]bool{}, alternatives: make([]*Replay, maxAlternatives)}
	for i := range maxGuessed {
		r.guessed[strconv.Itoa(i)] = true
	}
	in, difference := &hotline.CaseID{Party: "XA"}, new(Difference)
	r.noteGuess(in)
	if r.doubtIfGuessed(difference, in) == nil || !difference.Uncertain || len(r.guessed) != maxGuessed {
		t.Errorf("with %d guesses, a difference is uncertain: %v", len(r.guessed), difference.Uncertain)
	}
	r.addAlternative(NewReplay(nil), 0)
	if !r.incomplete || len(r.alternatives) != maxAlternatives {
		t.Errorf("with %d alternatives, the replay is incomplete: %v", len(r.alternatives), r.incomplete)
	}
}

// Promise: all alternatives of a replay get the verdict on a signature, which is reached only once.
func TestAlternativesShareOneVerdict(t *testing.T) {
	asked := 0
	verify := verifyOnce(func(*Command) error {
		asked++
		return errors.New("forged")
	})
	first, second := verify(nil), verify(nil)
	if first == nil || second == nil || asked != 1 {
		t.Errorf("%v, then %v, after %d checks", first, second, asked)
	}
}

// Promise: the entries of one command have different salts, so that a shown entry does not give
// away the salt of a hidden one.
func TestEachEntryHasItsOwnSalt(t *testing.T) {
	r := &commandRun{c: &Command{Seed: make([]byte, 32)}}
	if r.deriveSalt(1) == r.deriveSalt(2) {
		t.Error("two entries have one salt")
	}
}

// Promise: a disk that fails is not taken for an entry that is wrong.
func TestUnreadEntryKeepsItsError(t *testing.T) {
	disk := errors.New("disk")
	if _, err := OwnFrom(func(uint64) ([]byte, error) { return nil, disk })(0); !errors.Is(err, disk) {
		t.Error(err)
	}
}

// Promise: when a case lapses with one party, what we still owe the others stays overdue.
func TestLapseKeepsOverdueDutiesToOthers(t *testing.T) {
	c := &Case{Late: []Late{{Peer: "XB"}, {Peer: "XC"}}}
	New().dropTimedOutDuties(c, "XB")
	if len(c.Late) != 1 || c.Late[0].Peer != "XC" {
		t.Errorf("the overdue duties are %+v", c.Late)
	}
}
