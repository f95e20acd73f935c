package ledger_test

import (
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/ledger"
)

// Promise: the node learns whether a receipt is of a log that the peer has lost since. Only then
// must it tender the statement again (CORE §6.6 rule 10).
func TestReceiptTellsOfALostLog(t *testing.T) {
	w, a, b := pairWorld(t, nil)
	lost := func(st *hotline.Statement) bool {
		r := w.must(a, &ledger.Command{Type: ledger.Receipt, Receipt: b.receipts[st.ID], Tender: a.tenders[st.ID].tender})
		return onlyEffect(t, r, ledger.Settled).LostLog
	}
	early, late := w.send(a, "text to=XB"), w.send(a, "text to=XB")
	if lost(early) {
		t.Error("the log in use counts as lost")
	}
	d := b.Page(2)
	d.Generation, d.Closed = 2, &hotline.ClosedLog{Size: 1000, Root: hotline.ID{1}}
	w.must(a, &ledger.Command{Type: ledger.Document, Document: b.SignDirectory(d)})
	if !lost(late) {
		t.Error("the closed log does not count as lost")
	}
}

// onlyEffect returns the effect of a type, of which a result must have exactly one.
func onlyEffect(t *testing.T, r *ledger.Result, of ledger.EffectType) ledger.Effect {
	t.Helper()
	var found []ledger.Effect
	for _, e := range r.Effects {
		if e.Type == of {
			found = append(found, e)
		}
	}
	if len(found) != 1 {
		t.Fatalf("%d effects of type %d, want 1: %+v", len(found), of, r)
	}
	return found[0]
}
