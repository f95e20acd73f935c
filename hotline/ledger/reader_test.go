package ledger_test

import (
	"slices"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/hotline/ledger"
)

// Promise: a reader never counts as a person. It signs nothing, is on no rung, and its lost key can
// be suspended although no other key has its role.
func TestReaderIsNoPerson(t *testing.T) {
	w, a, b := pairWorld(t, func(c *hotline.Convention) { c.Suite = hotline.Suite3 })
	d := a.Page(2)
	d.OfficerByName(a.Name("L1")).Roles = []hotline.Role{hotline.ReaderRed}
	w.must(a, &ledger.Command{Type: ledger.Document, Document: a.SignDirectory(d)})
	a.Number = 2
	text := b.Text(w.now, "XA", "words")
	wantCode(t, "a text of XB", w.submit(b, text).Code, "")
	wantCode(t, "its delivery", w.deliver(text, a).Code, "")

	ack := a.By(a.Acknowledgement(w.now, text).Header, &hotline.Note{}, "L1")
	wantCode(t, "an acknowledgement", w.submit(a, ack).Code, hotline.CodeRole)
	own := a.By(a.Header(hotline.KindText, w.now, hotlinetest.To("XB")), &hotline.Note{Text: "words"}, "L1")
	wantCode(t, "a text", w.submit(a, own).Code, hotline.CodeRole)
	wantCode(t, "a ladder that names it", w.submit(a, a.Ladder(w.now, 1)).Code, hotline.CodeLadder)
	suspend := &ledger.Command{Type: ledger.Suspend, Time: w.now, Key: a.Name("L1"), By: a.Name("A1")}
	wantCode(t, "its suspension", a.state.Apply(suspend).Code, "")

	d = a.Page(3)
	for i := range d.Officers {
		d.Officers[i].Roles = []hotline.Role{hotline.ReaderRed}
	}
	w.must(a, &ledger.Command{Type: ledger.Document, Document: a.SignDirectory(d)})
	for _, rung := range slices.Concat(a.state.Ladder().Owing, a.state.Ladder().Receiving) {
		if len(rung.Targets) > 0 {
			t.Errorf("the default rung %s pages %v", rung.Office, rung.Targets)
		}
	}
}
