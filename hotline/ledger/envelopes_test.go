package ledger_test

import (
	"testing"

	"example.org/hotline/hotline"
)

// Promise: a receipt takes a statement out of later envelopes. For a party without a log only the
// acknowledgement does, because an envelope that has left may be lost.
func TestEnvelopesCarryWhatMayNotHaveArrived(t *testing.T) {
	_, a := acted(t, "parties=XA,XB,XD without-log=XD; XA text to=XB as=t1; XA send t1; XA text to=XD as=t2; XA hand t2 XD")
	for to, want := range map[hotline.Party]int{"XB": 0, "XD": 1, "XZ": 0} {
		if got := a.state.ForEnvelopes(to); len(got) != want {
			t.Errorf("an envelope to %s carries %d statements, want %d", to, len(got), want)
		}
	}
}
