package ledger_test

import (
	"bytes"
	"slices"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/hotline/ledger"
)

// Promise: a suspension makes no entry, drops the drafts that name the key, leaves no role
// empty, and is in a snapshot only while it lasts, so that older nodes can read the others.
func TestSuspension(t *testing.T) {
	w, a, _ := pairWorld(t, nil)
	suspend := func(post, by string) hotline.Code {
		return a.state.Apply(&ledger.Command{Type: ledger.Suspend, Time: w.now, Key: a.Name(post), By: a.Name(by)}).Code
	}
	inSnapshot := func() bool {
		b, err := a.state.Snapshot()
		if err != nil {
			t.Fatal(err)
		}
		restored, err := ledger.RestoreState(b)
		if err != nil || len(restored.Suspensions()) != len(a.state.Suspensions()) {
			t.Fatalf("the snapshot loses suspensions: %v", err)
		}
		return bytes.Contains(b, []byte("Suspensions"))
	}
	assessment := a.Assessment(w.now, a.Detection(w.now), []hotline.Party{"XB"})
	for i, posts := range [][]string{{"O1", "R1"}, {"O2", "R2"}} {
		h := a.Alert(w.now+hotline.Time(i), assessment, []hotline.Party{"XB"}).Header
		draft := w.draft(a, h, hotlinetest.AlertBody(), signersOf(a, posts...), 1)
		w.must(a, &ledger.Command{Type: ledger.Draft, Statement: draft.Raw})
	}
	size := a.state.Size()
	wantCode(t, "by an operator", suspend("O1", "O2"), hotline.CodeDenied)
	wantCode(t, "the first", suspend("O1", "A1"), "")
	wantCode(t, "the last operator", suspend("O2", "A1"), hotline.CodeDenied)
	if drafts := a.state.Drafts(); len(drafts) != 1 || a.state.Size() != size || !inSnapshot() {
		t.Errorf("%d drafts and %d new entries", len(drafts), a.state.Size()-size)
	}
	d := a.Page(2)
	d.OfficerByName(a.Name("O1")).Revoked = w.now
	w.must(a, &ledger.Command{Type: ledger.Document, Document: a.SignDirectory(d)})
	if inSnapshot() {
		t.Error("the suspension outlasts the revocation")
	}
}

// Promise: a suspension bars the officer whom it names, and no other.
func TestSuspensionBarsOnlyItsOfficer(t *testing.T) {
	w, a, _ := pairWorld(t, nil)
	d := a.Page(2)
	d.OfficerByName("XA-R1").Roles = []hotline.Role{hotline.Authority}
	w.must(a, &ledger.Command{Type: ledger.Document, Document: a.SignDirectory(d)})
	suspend := func(officer, by string) hotline.Code {
		return a.state.Apply(&ledger.Command{Type: ledger.Suspend, Time: w.now, Key: officer, By: by}).Code
	}
	wantCode(t, "of an authority", suspend("XA-R1", "XA-A1"), "")
	wantCode(t, "of the same once more", suspend("XA-R1", "XA-A1"), "")
	wantCode(t, "by the suspended authority", suspend("XA-O2", "XA-R1"), hotline.CodeDenied)
	wantCode(t, "by the other authority", suspend("XA-O1", "XA-A1"), "")
	var suspended []string
	for _, x := range a.state.Suspensions() {
		suspended = append(suspended, x.Officer)
	}
	if want := []string{"XA-R1", "XA-O1"}; !slices.Equal(suspended, want) {
		t.Errorf("%v are suspended, want %v", suspended, want)
	}
}

// Promise: a suspension wakes every authority whose key is not revoked, also a suspended one, and
// no other officer. A revoked authority suspends nobody.
func TestSuspensionWakesTheAuthorities(t *testing.T) {
	w, a, _ := pairWorld(t, nil)
	d := a.Page(2)
	for _, name := range []string{"XA-R1", "XA-R2"} {
		d.OfficerByName(name).Roles = []hotline.Role{hotline.Authority}
	}
	d.OfficerByName("XA-R2").Revoked = w.now
	w.must(a, &ledger.Command{Type: ledger.Document, Document: a.SignDirectory(d)})
	suspend := func(officer, by string) *ledger.Result {
		return a.state.Apply(&ledger.Command{Type: ledger.Suspend, Time: w.now, Key: officer, By: by})
	}
	wantCode(t, "by a revoked authority", suspend("XA-O1", "XA-R2").Code, hotline.CodeDenied)
	wantCode(t, "of a revoked key", suspend("XA-R2", "XA-A1").Code, hotline.CodeDuplicate)
	wantCode(t, "of no officer", suspend("XA-Z1", "XA-A1").Code, hotline.CodeNotFound)
	wantCode(t, "of the key in use", suspend("XA-A1", "XA-A1").Code, hotline.CodeDenied)
	effects := suspend("XA-R1", "XA-A1").Effects
	if !slices.ContainsFunc(effects, func(e ledger.Effect) bool {
		return e.Type == ledger.Wake && slices.Equal(e.Targets, []string{"XA-A1", "XA-R1"})
	}) {
		t.Errorf("XA-A1 and XA-R1 are not woken: %+v", effects)
	}
}

// Promise: a suspension closes the key's desks, drops the draft that names it and says so, and
// ends the officer's right to write notes (SPEC §12.1 rule 3, §12.6 rule 2).
func TestSuspensionEndsTheWorkOfItsOfficer(t *testing.T) {
	w, a, _ := pairWorld(t, nil)
	named, other := w.statement(a, "inquiry to=XB unsigned by=O1,R1"), w.statement(a, "inquiry to=XB unsigned by=O2,R2")
	for _, st := range []*hotline.Statement{named, other} {
		w.must(a, &ledger.Command{Type: ledger.Draft, Statement: st.Raw})
	}
	r := w.must(a, &ledger.Command{Type: ledger.Suspend, Key: "XA-O1", By: "XA-A1"})
	onlyEffect(t, r, ledger.Suspended)
	if drafts := a.state.Drafts(); len(drafts) != 1 || drafts[0].ID != other.ID {
		t.Errorf("%d drafts wait, want only that of the other officers", len(drafts))
	}
	if !slices.ContainsFunc(r.Effects, func(e ledger.Effect) bool { return e.Type == ledger.Wake && e.ID == named.ID }) {
		t.Errorf("no event names the dropped draft: %+v", r.Effects)
	}
	k := &noteTaker{t, a.state, a.Party, &a.state.Directory("XA").Directory, w.now}
	wantCode(t, "a note", k.write("O1", hotline.CaseNote{Case: caseNumber(1), Act: hotline.NoteCalls}, ""), hotline.CodeDenied)
}
