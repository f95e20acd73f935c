package ledger_test

import (
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/hotline/ledger"
)

// Promise: an envelope's statement is logged only if it is whole, for us, and at most SettledMemory
// old, and the result names its entry (SPEC §5.5). Apply checks that itself, because the other
// nodes verify a command only after its commit.
func TestBroughtStatementIsCheckedAndPlaced(t *testing.T) {
	w := newParties(t, setup{parties: []hotline.Party{"XA", "XB", "XD"}, without: []hotline.Party{"XD"},
		at: hotlinetest.Epoch + 40*24*3600_000, change: func(c *hotline.Convention) { c.Suite = hotline.Suite2 }})
	a, d := w.members["XA"], w.members["XD"]
	s := ledgerOf(w, a)
	s.Apply(&ledger.Command{Type: ledger.Members, Time: w.now, Voters: a.nodes(1)})
	learn := func(name string) {
		wantCode(t, name, s.Apply(&ledger.Command{Type: ledger.Document, Time: w.now, Document: w.documents[name]}).Code, "")
	}
	bring := func(raw []byte) *ledger.Result {
		return s.Apply(&ledger.Command{Type: ledger.Bring, Time: w.now, By: "XA-L1", Statement: raw})
	}
	oldest := w.now - hotline.Time(hotline.SettledMemory.Milliseconds())
	text := d.Text(oldest, "XA", "words")

	learn("convention/1")
	learn("XD/1")
	wantCode(t, "before our directory", bring(text.Raw).Code, hotline.CodeInternal)
	learn("XA/1")
	wantCode(t, "cut short", bring(text.Raw[:len(text.Raw)-1]).Code, hotline.CodeMalformed)
	wantCode(t, "for another party", bring(d.Text(w.now, "XB", "words").Raw).Code, hotline.CodeWrongAddressee)
	wantCode(t, "too old", bring(d.Text(oldest-1, "XA", "words").Raw).Code, hotline.CodeStale)
	index := s.Size()
	if r := bring(text.Raw); r.Code != "" || !r.Placed || r.ID != text.ID || r.Index != index {
		t.Errorf("the oldest statement: code %q, placed %t at %d, want at %d", r.Code, r.Placed, r.Index, index)
	}
}
