package ledger_test

import (
	"fmt"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/ledger"
)

// Promise: a new generation of a log accepts each of a peer's statements once, although the peer's
// sequence numbers are years ahead. A log under rules version 1 behaves as before.
func TestLaterGenerationTakesAnySequenceOnce(t *testing.T) {
	for rules, want := range map[uint64]hotline.Code{ledger.RulesFor(1): hotline.CodeBusy, ledger.RulesFor(2): ""} {
		w := newParties(t, setup{parties: []hotline.Party{"XA", "XB"}, at: 1_800_000_000_000})
		a, b := w.members["XA"], w.members["XB"]
		w.found(b, true, 1)
		page := a.Page(2)
		page.Generation, page.Closed = 2, &hotline.ClosedLog{Size: 9, Root: hotline.ID{1}}
		s := ledger.New()
		for _, c := range []*ledger.Command{
			{Type: ledger.Genesis, Genesis: &hotline.Genesis{Party: "XA", Generation: 2, Convention: w.convention.ID, Rules: rules}},
			{Type: ledger.Members, Voters: a.nodes(1)},
			{Type: ledger.Document, Document: w.convention.Raw},
			{Type: ledger.Document, Document: a.SignDirectory(page)},
			{Type: ledger.Document, Document: w.documents["XB/1"]},
		} {
			c.Time = w.now
			if r := s.Apply(c); r.Code != "" {
				t.Fatal(r.Text)
			}
		}
		receive := func(n uint64) hotline.Code {
			w.now++
			st := b.Text(w.now, "XA", "words")
			w.log(b, st, w.now, hotline.Sent{Sequences: []hotline.Sequence{{To: "XA", N: n}}}, nil, 1)
			p := b.tenders[st.ID]
			return s.Apply(&ledger.Command{Type: ledger.Receive, Time: w.now, Statement: st.Raw, Sender: p.sender, Tender: p.tender}).Code
		}
		if got := receive(100_000); got != want {
			t.Fatalf("rules %d: sequence 100,000 gets %q, want %q", rules, got, want)
		}
		if want != "" {
			continue
		}
		if old, again := receive(7), receive(100_000); old != "" || again != hotline.CodeDuplicate {
			t.Errorf("an old sequence gets %q, a used one %q", old, again)
		}
	}
}

// Promise: a party's first log begins under version 1 of the rules, and a later generation under
// version 2 (SPEC §6.6 rule 9).
func TestOnlyLaterGenerationBeginsUnderRulesTwo(t *testing.T) {
	for generation, want := range map[uint64]hotline.Code{1: hotline.CodeVersion, 2: ""} {
		g := &hotline.Genesis{Party: "XA", Generation: generation, Convention: hotline.ID{1}, Rules: 2}
		wantCode(t, fmt.Sprint("generation ", generation), ledger.New().Apply(&ledger.Command{Type: ledger.Genesis, Time: 1, Genesis: g}).Code, want)
	}
}
