package ledger_test

import (
	"bytes"
	"slices"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/testnet/quick"
)

// Promise: an entry that a leader verified before its proposal verifies after the commit, and an
// entry without a valid signature is found there.
func TestJudgeFindsUnsignedEntries(t *testing.T) {
	_, a := history(t)
	j := a.state.Judge()
	for i, raw := range a.entries {
		if judged, err := j.Entry(raw, ledger.OwnFrom(a.entry)); err != nil || !judged {
			t.Errorf("entry %d: judged %t, %v", i, judged, err)
		}
		_, content, err := hotline.DecodeEntry(raw)
		if err != nil {
			t.Fatal(err)
		}
		var forged []byte
		switch content.(type) {
		case *hotline.Sent:
			forged = altered(t, raw, func(_ *hotline.Entry, c any) { c.(*hotline.Sent).Statement = flipped(c.(*hotline.Sent).Statement) })
		case *hotline.Received:
			forged = altered(t, raw, func(_ *hotline.Entry, c any) { c.(*hotline.Received).Tender = flipped(c.(*hotline.Received).Tender) })
		case *hotline.Receipted:
			forged = altered(t, raw, func(_ *hotline.Entry, c any) {
				c.(*hotline.Receipted).Receipt = flipped(c.(*hotline.Receipted).Receipt)
			})
		default:
			continue
		}
		if judged, err := j.Entry(forged, ledger.OwnFrom(a.entry)); err == nil || !judged {
			t.Errorf("entry %d with a forged signature: judged %t, %v", i, judged, err)
		}
	}
	if _, err := j.Entry([]byte{1}, ledger.OwnFrom(a.entry)); err == nil {
		t.Error("an entry that cannot be read is judged good")
	}
}

// flipped changes the last byte, which is one of a signature.
func flipped(b []byte) []byte {
	b = slices.Clone(b)
	b[len(b)-1] ^= 1
	return b
}

// Promise: an entry made under a directory that has been evicted is reported as not judged, rather
// than as invalid.
func TestJudgeSaysWhatItCannotJudge(t *testing.T) {
	quick.Omit(t, "replays every part of a log")
	w, a := history(t)
	b := w.members["XB"]
	w.twins = 32 // a snapshot verifies every directory again
	for n := uint64(2); n <= hotline.DirectoryMemory+1; n++ {
		for _, p := range []*member{a, b} {
			d := p.Page(n)
			d.Issued = w.now
			w.must(a, &ledger.Command{Type: ledger.Document, Document: p.SignDirectory(d)})
		}
	}
	j := a.state.Judge()
	unjudged := 0
	for i, raw := range a.entries {
		judged, err := j.Entry(raw, ledger.OwnFrom(a.entry))
		if err != nil {
			t.Errorf("entry %d: %v", i, err)
		}
		e, _, _ := hotline.DecodeEntry(raw)
		if !judged {
			unjudged++
		}
		if !judged && e.Type != hotline.EntryReceived && e.Type != hotline.EntrySent && e.Type != hotline.EntryReceipted {
			t.Errorf("entry %d bears no signature and is not judged", i)
		}
	}
	if unjudged == 0 {
		t.Error("everything was judged under forgotten directories")
	}
}

// Promise: the newest head of a peer's log that tenders and receipts prove only
// grows within a generation, and survives a snapshot.
func TestHeadOfAPeerOnlyGrows(t *testing.T) {
	w, a, b := pairWorld(t, nil)
	first, second := b.Text(w.now, "XA", "first"), b.Text(w.now, "XA", "second")
	w.submit(b, first)
	w.submit(b, second)
	if h := a.state.Pair("XB").Head; h != (ledger.Head{}) {
		t.Errorf("a head from nowhere: %+v", h)
	}
	w.deliver(second, a)
	high := a.state.Pair("XB").Head
	if want := b.state.Size(); high.Generation != 1 || high.Size != want {
		t.Errorf("head %+v, want size %d", high, want)
	}
	if _, content, err := hotline.DecodeEntry(a.entries[high.Entry]); err != nil {
		t.Error(err)
	} else if r, ok := content.(*hotline.Received); !ok || w.receipt(r.Tender).Index+1 != high.Size {
		t.Errorf("entry %d does not prove the head", high.Entry)
	}
	w.deliver(first, a)
	if h := a.state.Pair("XB").Head; h != high {
		t.Errorf("an older tender lowers the head to %+v", h)
	}
	own := a.Text(w.now, "XB", "words")
	w.submit(a, own)
	w.deliver(own, b)
	w.must(a, &ledger.Command{Type: ledger.Receipt, Receipt: b.receipts[own.ID], Tender: a.tenders[own.ID].tender})
	receipt := w.receipt(b.receipts[own.ID])
	if h := a.state.Pair("XB").Head; h.Size != receipt.Index+1 || h.Size <= high.Size {
		t.Errorf("head %+v after a receipt for entry %d", h, receipt.Index)
	}
	if h := restored(t, a.state).Pair("XB").Head; h != a.state.Pair("XB").Head {
		t.Errorf("a snapshot restores the head %+v", h)
	}
}

// Promise: a head of the same size is not newer, so a second history does not displace the entry
// that proves the first.
func TestHeadKeepsItsFirstProof(t *testing.T) {
	w, a := acted(t, threeParties+"; XB text to=XA as=t1; XA receive t1")
	b, first := w.members["XB"], a.state.Pair("XB").Head
	b.journal = hotlinetest.NewJournal(b.Party, w.now)
	other := b.Text(w.now, "XA", "another history")
	w.log(b, other, w.now, hotline.Sent{}, nil, 1)
	if r := w.deliver(other, a); !r.Placed || w.receipt(b.tenders[other.ID].tender).Index+1 != first.Size {
		t.Fatalf("no second head of size %d is logged: %s", first.Size, r.Text)
	}
	if h := a.state.Pair("XB").Head; h != first {
		t.Errorf("head %+v, want %+v", h, first)
	}
}

// Promise: a signature that does not hold is excused only if its directory may have been evicted.
// The oldest directory that is remembered still judges.
func TestJudgeExcusesOnlyEvictedDirectories(t *testing.T) {
	w, a := acted(t, "parties=XA,XB,XD without-log=XD; XA text to=XB as=t1; XA send t1; XB text to=XA as=t2; XA receive t2"+
		"; XD text to=XA kept as=t3; XA bring t3; XA witness XB size=3")
	forge := func(_ *hotline.Entry, content any) {
		switch x := content.(type) {
		case *hotline.Sent:
			x.Statement = flipped(x.Statement)
		case *hotline.Received:
			x.Statement = flipped(x.Statement)
		case *hotline.Brought:
			x.Statement = flipped(x.Statement)
		case *hotline.Receipted:
			x.Receipt = flipped(x.Receipt)
		case *hotline.Witnessed:
			x.Heads[0].Checkpoint = bytes.Replace(x.Heads[0].Checkpoint, []byte("\n3\n"), []byte("\n4\n"), 1)
		}
	}
	few := a.state.Judge()
	a.state.FillDirectories(1, w.now)
	full := a.state.Judge()
	a.state.FillDirectories(2, w.now+1)
	evicted := a.state.Judge()
	for _, typ := range []hotline.EntryType{hotline.EntrySent, hotline.EntryReceived, hotline.EntryBrought,
		hotline.EntryReceipted, hotline.EntryWitnessed} {
		forged := altered(t, a.entries[a.lastEntry(t, typ)], forge)
		// A checkpoint names neither a directory nor a time, so a full memory may lack its key.
		for j, want := range map[*ledger.Judge]bool{few: true, full: typ != hotline.EntryWitnessed, evicted: false} {
			if judged, err := j.Entry(forged, ledger.OwnFrom(a.entry)); judged != want || (err != nil) != want {
				t.Errorf("entry of type %d: judged %t, want %t: %v", typ, judged, want, err)
			}
		}
	}
}
