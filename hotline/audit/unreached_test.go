package audit_test

import (
	"context"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"example.org/hotline/crypto/tlog"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/audit"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/testnet/quick"
)

// sentTo returns a world in which XB has logged a number of detections and then a text that a third
// party holds.
func sentTo(t testing.TB, wait hotline.Time, to hotline.Party, detections int) *world {
	w := newWorld(t, terms(), "XA", "XB", "XC")
	w.pass(wait)
	b := w.at("XB")
	for range detections {
		b.submit(b.Detection(w.now))
	}
	b.send(b.submit(b.Text(w.now, to, "one")), to)
	return w
}

// Promise: if a party shows two logs to two others, their logs alone prove the fork: the party
// signed two trees of one size.
func TestTwoLogsAreProvenWithoutEither(t *testing.T) {
	t.Parallel()
	one, two := sentTo(t, minute, "XA", 1), sentTo(t, minute, "XC", 1)
	wantFound(t, audited(t, one.at("XA").export()))
	wantFound(t, audited(t, two.at("XC").export()))
	exports := []string{one.at("XA").export(), two.at("XC").export()}
	wantCodes(t, audited(t, exports...), "fork@XB")
	dir := t.TempDir()
	r, err := audit.Replay(context.Background(), exports, audit.Options{TempDir: t.TempDir(), Proofs: dir})
	if err != nil {
		t.Fatal(err)
	}
	defer r.Close()
	o := r.Observations[0]
	if p, err := audit.ReadForkProof(filepath.Join(dir, o.Proof), one.at("XA").state.ConventionID()); err != nil ||
		p.Party != "XB" || p.Older.Size != p.Newer.Size {
		t.Errorf("the proof is %+v, %v", p, err)
	}
	if want := one.at("XB").state.Size() - 2; o.Entry != want || !strings.Contains(o.Text, "of XA") || !strings.Contains(o.Text, "of XC") {
		t.Errorf("observed %+v, want entry %d and both signatures", o, want)
	}
}

// Promise: a party's own signatures for earlier entries prove a back-dated entry, without the
// party's log.
func TestTimeThatGoesBackIsProvenWithoutTheLog(t *testing.T) {
	t.Parallel()
	late, early := sentTo(t, 60*minute, "XA", 0), sentTo(t, minute, "XC", 1)
	r := audited(t, late.at("XA").export(), early.at("XC").export())
	wantCodes(t, r, "time-contradiction@XB")
	if o := r.Observations[0]; o.Entry != early.at("XB").state.Size()-2 || !strings.Contains(o.Text, "59m0s") {
		t.Errorf("observed %+v", o)
	}
	near := sentTo(t, 5*minute, "XA", 0)
	// within the permitted difference of clocks
	wantFound(t, audited(t, near.at("XA").export(), early.at("XC").export()))
}

// Promise: signatures in many honest logs do not contradict each other, even if the logs are given
// one at a time.
func TestUnseenPlacesOfAnHonestWorldContradictNothing(t *testing.T) {
	quick.Omit(t, "audits a story several times")
	t.Parallel()
	w := newWorld(t, terms(), "XA", "XB", "XC")
	for i := range 20 {
		w.pass(minute)
		for _, from := range []hotline.Party{"XA", "XB", "XC"} {
			for _, to := range []hotline.Party{"XA", "XB", "XC"} {
				if from != to {
					p := w.at(from)
					p.send(p.submit(p.Text(w.now, to, fmt.Sprintf("text %d", i))), to)
				}
			}
		}
	}
	for _, pair := range [][]hotline.Party{{"XA", "XB"}, {"XB", "XC"}, {"XA", "XC"}, {"XA"}} {
		var dirs []string
		for _, p := range pair {
			dirs = append(dirs, w.at(p).export())
		}
		if got := observationCodes(audited(t, dirs...)); slices.ContainsFunc(got,
			func(s string) bool { return !strings.Contains(s, "overdue") }) {
			t.Errorf("%v: observed %v", pair, got)
		}
	}
}

// Promise: a checkpoint in an anchor covers a tree and no single entry. Together with the tender
// for the last entry of the same tree it blames no party. A checkpoint of another tree proves a
// fork, and the text names its index.
func TestAnchorBesideATenderOfItsSize(t *testing.T) {
	t.Parallel()
	for name, fork := range map[string]bool{"the same tree": false, "another tree": true} {
		w := newWorld(t, terms(), "XA", "XB", "XC")
		a := w.at("XA")
		first := a.submit(a.Text(w.now, "XB", "one"))
		entries := a.entries
		if fork {
			a.entries = append(slices.Clone(entries[:len(entries)-2]), []byte("another entry"), entries[len(entries)-1])
		}
		anchor := a.anchor("XB", "XC") // of the tree that ends with it
		a.entries = entries
		a.send(first, "XB")
		w.pass(second)
		a.send(a.anchored("XB", anchor), "XB")
		r := audited(t, w.at("XB").export())
		if !fork {
			wantFound(t, r)
			continue
		}
		wantFound(t, r, "fork@XA")
		if text := r.Observations[0].Text; !strings.Contains(text, "its tender is in entry") ||
			!strings.Contains(text, "its checkpoint in an anchor is in entry") {
			t.Errorf("%s: %s", name, text)
		}
	}
}

// sendUnchecked lets a party log and tender a statement that its ledger would refuse.
func (p *peer) sendUnchecked(st *hotline.Statement, n uint64, to ...hotline.Party) {
	p.w.t.Helper()
	var sequences []hotline.Sequence
	for _, q := range to {
		sequences = append(sequences, hotline.Sequence{To: q, N: n})
	}
	p.entries = p.forge(p.entries, st.Raw, sequences...)
	var tree tlog.Frontier
	for _, raw := range p.entries {
		tree.Append(tlog.LeafHash(raw))
	}
	p.results[st.ID] = &ledger.Result{ID: st.ID, Index: tree.Size - 1, Root: tree.Root(), Path: tree.LastProof()}
}

// Promise: if a sender tenders a statement under a revoked key, the log of the party that rejects
// it proves the fault.
func TestRevokedKeyIsProvenByTheTender(t *testing.T) {
	t.Parallel()
	w := newWorld(t, terms(), "XA", "XB")
	a, b := w.at("XA"), w.at("XB")
	page := a.Page(2)
	for i := range page.Officers {
		if page.Officers[i].Name == a.Name("O1") {
			page.Officers[i].Revoked = w.now
		}
	}
	raw := a.SignDirectory(page)
	for _, p := range []*peer{a, b} {
		p.do(&ledger.Command{Type: ledger.Document, Document: raw})
	}
	st := a.Text(w.now, "XB", "one")
	a.sendUnchecked(st, 1, "XB")
	if receipt, _ := a.deliver(st, "XB"); receipt != nil {
		t.Fatal("XB accepts what a revoked key signed")
	}
	r := audited(t, b.export())
	wantCodes(t, r, "key-not-in-force@XA")
	o := r.Observations[0]
	if o.Entry != a.results[st.ID].Index || !strings.Contains(o.Text, a.Name("O1")) || !strings.Contains(o.Text, "directory 2 of XA") {
		t.Errorf("observed %+v", o)
	}
}

// newInquiry returns an inquiry that opens a case.
func (p *peer) newInquiry(to ...hotline.Party) *hotline.Statement {
	return p.By(p.Header(hotline.KindInquiry, p.w.now, hotlinetest.To(to...)),
		&hotline.Inquiry{Questions: []string{"Until when?"}}, "O1", "R1")
}

// Promise: if a party tenders one statement from two indexes of its log, the receiver's log names
// it, from a full or a partial export. The receiver logged both tenders and rejected one, and is
// not accused.
func TestOneStatementInTwoPlacesIsProvenByTheTenders(t *testing.T) {
	t.Parallel()
	w := newWorld(t, terms(), "XA", "XB")
	a, b := w.at("XA"), w.at("XB")
	st := a.submit(a.newInquiry("XB"))
	first := a.results[st.ID].Index
	a.send(st, "XB")
	wantFound(t, audited(t, a.export(), b.export()))
	a.sendUnchecked(st, 2, "XB")
	if receipt, _ := a.deliver(st, "XB"); receipt != nil {
		t.Fatal("XB accepts the statement twice")
	}
	b.compose()
	for _, dirs := range [][]string{{b.export()}, {b.pair("XA")}, {caseOf(t, b.export(), st)}} {
		r := audited(t, dirs...)
		wantCodes(t, r, "statement-repeated@XA")
		if t.Failed() {
			return
		}
		if o := r.Observations[0]; o.Entry != a.results[st.ID].Index ||
			!strings.Contains(o.Text, fmt.Sprintf("entry %d of its log", first)) {
			t.Errorf("observed %+v", o)
		}
	}
	wantCodes(t, audited(t, a.export(), b.export()), "statement-repeated@XA", "decision-differs@XA")
}

// Promise: a party that tenders one statement from two indexes is also named if each tender goes to
// a different addressee.
func TestOneStatementInTwoPlacesIsProvenByTwoAddressees(t *testing.T) {
	t.Parallel()
	w := newWorld(t, terms(), "XA", "XB", "XC")
	a, b, c := w.at("XA"), w.at("XB"), w.at("XC")
	st := a.submit(a.newInquiry("XB", "XC"))
	a.deliver(st, "XB")
	a.sendUnchecked(st, 2, "XB", "XC")
	a.deliver(st, "XC")
	wantFound(t, audited(t, b.export()))
	wantFound(t, audited(t, c.export()))
	wantCodes(t, audited(t, b.export(), c.export()), "statement-repeated@XA")
}

// Promise: if a party leaves the detection of its case out of its log, its receipts for later
// statements of the case prove it.
func TestLeftOutDetectionIsProvenByTheReceipts(t *testing.T) {
	t.Parallel()
	w := newWorld(t, terms(), "XA", "XB")
	b := w.at("XB")
	detection := b.submit(b.Detection(w.now))
	assessment := b.submit(b.Assessment(w.now, detection, []hotline.Party{"XA"}))
	alert := b.submit(b.Alert(w.now, assessment, []hotline.Party{"XA"}))
	b.send(alert, "XA")
	w.at("XA").acknowledge(alert)
	wantFound(t, audited(t, b.export(), w.at("XA").export()))
	i := b.results[detection.ID].Index
	entries := slices.Delete(slices.Clone(b.entries), int(i), int(i)+1)
	entries = append(entries, b.entries[len(b.entries)-1]) // the length that the receipts need
	r := audited(t, b.exportOf(entries), w.at("XA").export())
	if got := observationCodes(r); !slices.Contains(got, "opening-not-in-log@XB") || !slices.Contains(got, "decision-differs@XB") {
		t.Fatalf("observed %v", got)
	}
	o := r.Observations[slices.IndexFunc(r.Observations, func(o audit.Observation) bool { return o.Code == audit.OpeningNotInLog })]
	if !strings.Contains(o.Text, "acknowledgement") || !strings.Contains(o.Text, "of XA") {
		t.Errorf("observed %+v", o)
	}
}
