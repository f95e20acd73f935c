package ledger

import "testing"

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
