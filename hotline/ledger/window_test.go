package ledger

import (
	"testing"

	"example.org/hotline/hotline"
)

// Promise: gaps that never close cost bounded memory, and no used sequence number is taken twice.
func TestWindowGivesUpOldGaps(t *testing.T) {
	w := &Window{Above: map[uint64]bool{}}
	const first = 100_000
	w.markUsed(1, 7)
	for n := uint64(first); n <= first+maxAbove; n++ {
		if err := w.checkSequence(1, n, true); err != nil {
			t.Fatal(err)
		}
		w.markUsed(1, n)
	}
	if w.Watermark != first+maxAbove || len(w.Above) > 0 || w.checkSequence(1, 7, true) == nil {
		t.Errorf("watermark %d, with %d above it", w.Watermark, len(w.Above))
	}
}

// Promise: a sequence number may lie exactly MaxSequenceGap above the watermark, also in a new
// generation, whose watermark is 0.
func TestSequenceGapIsExact(t *testing.T) {
	w := &Window{Generation: 1, Watermark: 10}
	for generation, largest := range map[uint64]uint64{1: 10 + hotline.MaxSequenceGap, 2: hotline.MaxSequenceGap} {
		if err := w.checkSequence(generation, largest, false); err != nil {
			t.Errorf("generation %d: %v", generation, err)
		}
		if err := w.checkSequence(generation, largest+1, false); hotline.CodeOf(err) != hotline.CodeBusy {
			t.Errorf("generation %d, one further: %v", generation, err)
		}
	}
}

// Promise: when the replay of one case skips the sequence numbers of hidden entries, it still
// refuses a number that it has seen, and keeps none that the watermark covers.
func TestSkippingHiddenSequencesKeepsTheUsedOnes(t *testing.T) {
	s := New()
	s.self = "XA"
	s.directories["XB"] = []*hotline.SignedDirectory{{Directory: hotline.Directory{Number: 1, Generation: 1}}}
	w := &s.getOrCreatePair("XB").In
	w.markUsed(1, 10)
	w.markUsed(1, 20)
	sent := hotline.Sent{Directory: 1, Sequences: []hotline.Sequence{{To: "XA", N: 10 + hotline.MaxSequenceGap}}}
	st := &hotline.Statement{Header: hotline.Header{From: "XB"}}
	(&Replay{s: s}).inferUsedSequences(st, &hotline.SenderEntry{Sent: sent})
	if w.Watermark != 10 || len(w.Above) != 1 || !w.Above[20] {
		t.Errorf("watermark %d, with %v above it", w.Watermark, w.Above)
	}
}
