package audit_test

import (
	"bytes"
	"slices"
	"strings"
	"testing"

	"example.org/hotline/crypto/tlog"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/audit"
	"example.org/hotline/hotline/ledger"
)

// In these tests one or two parties break the protocol in an attempt to get a third party blamed.

// resultFor returns the ledger's result for a statement that is the last of these entries.
func resultFor(st *hotline.Statement, entries [][]byte) *ledger.Result {
	var tree tlog.Frontier
	for _, raw := range entries {
		tree.Append(tlog.LeafHash(raw))
	}
	return &ledger.Result{ID: st.ID, Index: tree.Size - 1, Root: tree.Root(), Path: tree.LastProof()}
}

// receiveWithTender lets a party log a statement and sign its receipt, with any tender.
func receiveWithTender(p *peer, st *hotline.Statement, index uint64, sender, tender []byte) (receipt []byte) {
	p.w.t.Helper()
	s, err := hotline.ParseSenderEntry(sender)
	if err != nil {
		p.w.t.Fatal(err)
	}
	salt := [16]byte{1}
	raw, err := hotline.EncodeEntry(hotline.EntryReceived, p.w.now, salt, hotline.ReceivedScope(p.Code, st), hotline.Outside,
		&hotline.Received{Statement: st.Raw, Sender: sender, Tender: tender, Voters: 3})
	if err != nil {
		p.w.t.Fatal(err)
	}
	p.entries = append(p.entries, raw)
	return p.prove(resultFor(st, p.entries), hotline.Claims{Statement: st.ID, Time: p.w.now, Voters: 3,
		Of: &hotline.Of{Party: st.Header.From, Generation: 1, Index: index, Sequence: s.Sent.SequenceFor(p.Code), Salt: salt}})
}

// accompliceExport exports a log with the receipt of a peer for an unsigned tender.
func accompliceExport(t *testing.T) string {
	w := newWorld(t, terms(), "XA", "XB")
	a, b := w.at("XA"), w.at("XB")
	st := a.submit(a.Text(w.now, "XB", "one"))
	sender, tender := a.tendered(st)
	tender = slices.Clone(tender)
	flipLast(tender)
	receipt := receiveWithTender(b, st, a.results[st.ID].Index, sender, tender)
	a.do(&ledger.Command{Type: ledger.Receipt, Receipt: receipt, Tender: tender})
	return a.export()
}

// Promise: a receipt before its local statement is observed, and the audit of all other entries
// continues.
func TestReceiptBeforeItsStatementIsObserved(t *testing.T) {
	t.Parallel()
	w := newWorld(t, terms(), "XA", "XB")
	a, b := w.at("XA"), w.at("XB")
	st := a.Text(w.now, "XB", "one")
	place := uint64(len(a.entries))
	later := a.forge(append(slices.Clone(a.entries), []byte("another entry")), st.Raw, hotline.Sequence{To: "XB", N: 1})
	a.entries, a.results[st.ID] = later, resultFor(st, later)
	sender, tender := a.tendered(st)
	receipt := receiveWithTender(b, st, place+1, sender, tender)
	raw, err := hotline.EncodeEntry(hotline.EntryReceipted, w.now, [16]byte{2}, hotline.ReceivedScope("XB", st), hotline.Outside,
		&hotline.Receipted{Statement: st.ID, Index: place + 1, Tender: tender, Receipt: receipt})
	if err != nil {
		t.Fatal(err)
	}
	entries := slices.Clone(later)
	entries[place] = raw
	for range 20 { // the result must not depend on entries that a worker has read ahead
		r := audited(t, a.exportOf(entries))
		if !slices.ContainsFunc(r.Observations, func(o audit.Observation) bool { return o.Code == audit.ReceiptInvalid && o.Entry == place }) {
			t.Fatalf("observed %+v", r.Observations)
		}
	}
}

// Promise: a forged receipt or acknowledgement does not appear as one in the report.
func TestForgedAnswersAreNotTold(t *testing.T) {
	t.Parallel()
	w := newWorld(t, terms(), "XA", "XB")
	a, b := w.at("XA"), w.at("XB")
	st := a.submit(a.Text(w.now, "XB", "one"))
	a.send(st, "XB")
	b.acknowledge(st)
	for _, kind := range []hotline.EntryType{hotline.EntryReceipted, hotline.EntryReceived} {
		entries := slices.Clone(a.entries)
		i := last(t, entries, kind)
		entries[i] = editEntry(t, entries[i], func(_ *hotline.Entry, c any) {
			switch c := c.(type) {
			case *hotline.Receipted:
				c.Receipt = bytes.Clone(c.Receipt)
				flipLast(c.Receipt)
			case *hotline.Received:
				c.Statement = bytes.Clone(c.Statement)
				flipLast(c.Statement)
			}
		})
		r := audited(t, a.exportOf(entries))
		for s, err := range r.Statements() {
			if err != nil || kind == hotline.EntryReceipted && s.From == "XA" && s.Received != 0 ||
				kind == hotline.EntryReceived && (s.From == "XB" || s.Acknowledged != 0) {
				t.Errorf("entry of type %d: told %+v, %v", kind, s, err)
			}
		}
		if all := text(t, r); strings.Count(all, "not verified") != 1 {
			t.Errorf("entry of type %d: %s", kind, all)
		}
	}
}

// Promise: a false scope in one party's entry does not accuse another party of hiding an entry.
func TestScopeOfOneLogDoesNotAccuseAnother(t *testing.T) {
	t.Parallel()
	w := newWorld(t, terms(), "XA", "XB")
	a, b := w.at("XA"), w.at("XB")
	alert := w.alertTo("XA", []hotline.Party{"XB"}, []hotline.Party{"XB"})
	a.send(alert, "XB")
	text := a.submit(a.Text(w.now, "XB", "in no case"))
	a.send(text, "XB")
	entries := slices.Clone(a.entries)
	i := last(t, entries, hotline.EntryReceipted)
	entries[i] = editEntry(t, entries[i], func(e *hotline.Entry, _ any) {
		e.Scope = hotline.ReceivedScope("XB", alert)
	})
	r := audited(t, a.exportOf(entries), caseOf(t, b.export(), alert))
	for _, o := range r.Observations {
		if o.Party != "XA" {
			t.Errorf("observed %+v", o)
		}
	}
}
