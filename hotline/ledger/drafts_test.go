package ledger_test

import (
	"bytes"
	"slices"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/ledger"
)

// Promise: a draft waits as it first came, for as long as it can be submitted. The desks learn of
// its withdrawal (SPEC §12 rule 18).
func TestDraftWaitsUnchangedUntilItEnds(t *testing.T) {
	w, a, _ := pairWorld(t, nil)
	st := w.statement(a, "inquiry to=XB unsigned")
	w.must(a, &ledger.Command{Type: ledger.Draft, Statement: st.Raw})
	// The signature is no part of the id, so a copy can have another.
	other := slices.Clone(st.Raw)
	other[len(other)-1] ^= 1
	wantCode(t, "a copy", a.state.Apply(&ledger.Command{Type: ledger.Draft, Time: w.now, Statement: other}).Code, "")
	drafts := a.state.Drafts()
	if len(drafts) != 1 || !bytes.Equal(drafts[0].Raw, st.Raw) {
		t.Fatalf("a copy without a further signature has changed the drafts; %d wait", len(drafts))
	}
	last := w.now + hotline.Time(hotline.SubmitWindow.Milliseconds())
	if drafts[0].Expired(last) || !drafts[0].Expired(last+1) {
		t.Error("the draft does not last exactly as long as its statement can be submitted")
	}
	r := w.must(a, &ledger.Command{Type: ledger.Dismiss, Key: st.ID.String(), By: "XA-O1"})
	if e := onlyEffect(t, r, ledger.Wake); e.ID != st.ID {
		t.Errorf("the event names %s, not the withdrawn draft", e.ID.Short())
	}
}

// Promise: Apply keeps no draft of another convention, even without Verify.
func TestDraftOfAnotherConventionIsNotKept(t *testing.T) {
	w, a, _ := pairWorld(t, nil)
	st := w.statement(a, "inquiry to=XB unsigned convention=other")
	r := a.state.Apply(&ledger.Command{Type: ledger.Draft, Time: w.now, Statement: st.Raw})
	if r.Code == "" || len(a.state.Drafts()) > 0 {
		t.Errorf("code %q, and %d drafts wait", r.Code, len(a.state.Drafts()))
	}
}

// Promise: only a time of issue beyond LastTime is stale, not LastTime itself (SPEC §6.7).
func TestStatementMayBeIssuedAtTheLastTime(t *testing.T) {
	w, a, _ := pairWorld(t, nil)
	for issued, want := range map[hotline.Time]hotline.Code{hotline.LastTime: "", hotline.LastTime + 1: hotline.CodeStale} {
		wantCode(t, "the statement", w.submit(a, a.Text(issued, "XB", "words")).Code, want)
	}
}
