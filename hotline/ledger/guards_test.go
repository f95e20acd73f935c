package ledger_test

import (
	"errors"
	"fmt"
	"testing"

	"example.org/hotline/crypto/tlog"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/hotline/ledger"
)

// Promise: a statement needs its officers' signatures on each way into the log. A group's valid
// tender does not stand in for them, nor does the officer who brings an envelope.
func TestEachWayInChecksTheAuthors(t *testing.T) {
	s := &story{t: t}
	s.block([]string{"world parties=XA,XB,XD without-log=XD"})
	w := s.w
	a, b, d := w.members["XA"], w.members["XB"], w.members["XD"]
	for want, change := range map[hotline.Code]func([]byte) []byte{
		"":                       func(raw []byte) []byte { return raw },
		hotline.CodeBadSignature: flipped,
	} {
		sent := hotlinetest.NewJournal(b.Party, w.now).Send(w.parse(change(b.Text(w.now, "XA", "words").Raw)), w.now)
		for way, c := range map[string]*ledger.Command{
			"submitted": {Type: ledger.Submit, Statement: change(a.Text(w.now, "XB", "words").Raw)},
			"delivered": {Type: ledger.Receive, Statement: sent.Statement.Raw, Sender: sent.Sender, Tender: sent.Tender},
			"brought":   {Type: ledger.Bring, Statement: change(d.Text(w.now, "XA", "words").Raw)},
		} {
			wantCode(t, way, hotline.CodeOf(a.state.Judge().Verify(c, nil)), want)
		}
	}
}

// Promise: a judge refuses an anchor that another key has signed.
func TestJudgeChecksAnchors(t *testing.T) {
	w, a := anchorWorld(t)
	raw := w.anchorOf(a, anchored{log: w.members["XB"], seconds: uint64(w.now / 1000), witnesses: []hotline.Party{"XB"}})
	anchor, err := hotline.ParseAnchor(raw)
	if err != nil {
		t.Fatal(err)
	}
	wantCode(t, "the anchor", hotline.CodeOf(a.state.Judge().VerifyAnchor(anchor)), hotline.CodeBadSignature)
}

// Promise: a replay stops at a statement that does not verify, in a whole log and in a part.
func TestReplayStopsAtAForgedStatement(t *testing.T) {
	_, a := history(t)
	forged := errors.New("forged")
	for name, part := range map[string]*ledger.Part{"whole": nil, "part": {Parties: map[hotline.Party]bool{"XA": true, "XB": true}}} {
		r := ledger.NewReplay(part)
		var err error
		for i := 0; i < len(a.entries) && err == nil; i++ {
			err = r.Next(uint64(i), a.entries[i], func(c *ledger.Command) error {
				if c.Type == ledger.Submit {
					return forged
				}
				return nil
			})
		}
		if err == nil {
			t.Errorf("%s: the replay has reached the end", name)
		}
	}
}

// Promise: a witness refuses a second root for the size that it has cosigned, as two histories,
// whichever older size the request names.
func TestWitnessNamesASecondRoot(t *testing.T) {
	w, a, b := pairWorld(t, nil)
	_, first := w.checkpointOf(t, a, 0, 2, false)
	w.must(b, &ledger.Command{Type: ledger.Cosign, Peer: "XA", Extension: first})
	_, second := w.checkpointOf(t, a, 0, 2, true)
	_, err := b.state.MayCosign(&ledger.Command{Type: ledger.Cosign, Peer: "XA", Extension: second})
	wantCode(t, "a second root", hotline.CodeOf(err), hotline.CodeInconsistent)
}

// Promise: an amendment cannot make a root key of a key that has another use.
func TestRootKeyHasNoOtherUse(t *testing.T) {
	w, a, b := pairWorld(t, nil)
	joiner := hotlinetest.NewParty("XC", "1")
	joiner.Root = b.Log
	c := hotlinetest.Draft(w.convention.Terms, a.Party, b.Party, joiner)
	c.Version, c.Previous = 2, w.convention.Hash
	raw := hotlinetest.SignConvention(w.convention, c, a.Party, b.Party, joiner)
	if _, err := hotline.ParseConvention(raw, w.convention); err != nil {
		t.Fatal(err)
	}
	wantCode(t, "XB's log key", a.state.Apply(&ledger.Command{Type: ledger.Document, Time: w.now, Document: raw}).Code,
		hotline.CodeDocument)
}

// Promise: the triage queue and the drafts take their last item, and refuse the next.
func TestQueuesOfWorkEndAtTheirLimits(t *testing.T) {
	w, a, _ := pairWorld(t, nil)
	a.state.FillTriage(hotline.MaxTriage - 1)
	for i, want := range []hotline.Code{"", hotline.CodeBusy} {
		wantCode(t, "hit", a.state.Apply(&ledger.Command{Type: ledger.Hit, Time: w.now, Hit: hit(fmt.Sprint(i))}).Code, want)
	}

	as := a.Assessment(w.now, a.Detection(w.now), []hotline.Party{"XB"})
	draft := func(post string) hotline.Code {
		w.now++
		st := w.draft(a, a.Alert(w.now, as, []hotline.Party{"XB"}).Header, hotlinetest.AlertBody(), signersOf(a, post, "R1"), 1)
		return a.state.Apply(&ledger.Command{Type: ledger.Draft, Time: w.now, Statement: st.Raw}).Code
	}
	wantCode(t, "the first draft", draft("O1"), "")
	a.state.FillDrafts(hotline.MaxDraftsOfOne - 1)
	wantCode(t, "an officer's last draft", draft("O1"), "")
	wantCode(t, "an officer's next draft", draft("O1"), hotline.CodeBusy)
	a.state.FillDrafts(hotline.MaxDrafts - 1)
	wantCode(t, "the last draft", draft("O2"), "")
	wantCode(t, "the next draft", draft("O2"), hotline.CodeBusy)
}

// Promise: a case, an officer and the group each take their last text, and refuse the next.
func TestNotesEndAtTheirLimits(t *testing.T) {
	for _, c := range []struct {
		limit int
		in    hotline.CaseID
		by    string
		code  hotline.Code
	}{
		{224, caseNumber(1), "XA-O2", hotline.CodeTooLarge},
		{256, caseNumber(2), "XA-O1", hotline.CodeBusy},
		{4096, caseNumber(2), "XA-O2", hotline.CodeBusy},
	} {
		k := newNoteTaker(t)
		k.state.FillNotes(c.in, c.limit-1, c.by, k.now)
		for _, want := range []hotline.Code{"", c.code} {
			wantCode(t, fmt.Sprint("limit ", c.limit), k.write("O1", hotline.CaseNote{Case: caseNumber(1), Act: hotline.NoteWrites}, "talk"), want)
		}
	}
}

// Promise: an ask is found by its cause and kind until it is answered.
func TestAskIsOpenUntilItsAnswer(t *testing.T) {
	w, a, _ := pairWorld(t, nil)
	w.now += 2 * 3600_000
	w.must(a, &ledger.Command{Type: ledger.Tick})
	ask := a.state.Asks(w.now)[0]
	if a.state.Ask(ask.Cause, ask.Kind, w.now) == nil {
		t.Fatal("the open ask is not found")
	}
	wantCode(t, "the answer", w.submit(a, w.answer(a, ask)).Code, "")
	if a.state.Ask(ask.Cause, ask.Kind, w.now) != nil {
		t.Error("the ask is still open")
	}
}

// Promise: a note may be exactly as old, or as far ahead, as a statement.
func TestNoteMayFillItsWindow(t *testing.T) {
	k, window := newNoteTaker(t), hotline.Time(hotline.SubmitWindow.Milliseconds())
	for off, want := range map[hotline.Time]hotline.Code{-window: "", window: "", -window - 1: hotline.CodeStale, window + 1: hotline.CodeStale} {
		note := hotline.CaseNote{Case: caseNumber(1), Act: hotline.NoteWrites, Issued: k.now + 1 + off} // write takes 1 ms
		wantCode(t, fmt.Sprint(off, " ms"), k.write("O1", note, "talk"), want)
	}
}

// Promise: the group says only what an entry asks for, so a missed deadline is recorded in the case
// and about the statement that it concerns.
func TestGroupSaysOnlyWhatIsAsked(t *testing.T) {
	w, a, b := pairWorld(t, func(c *hotline.Convention) { c.Terms.LineTest, c.Suite = 0, hotline.Suite2 })
	other := w.send(b, "information to=XA prec=routine")
	w.send(b, "information to=XA prec=flash")
	w.now += 11 * 60_000
	w.must(a, &ledger.Command{Type: ledger.Tick})
	asked := a.state.Asks(w.now)[0]
	for name, c := range map[string]struct {
		change func(*ledger.Ask)
		want   hotline.Code
	}{
		"another case":       {func(x *ledger.Ask) { x.Case = other.InCase() }, hotline.CodeCase},
		"no case":            {func(x *ledger.Ask) { x.Case = nil }, hotline.CodeCase},
		"another statement":  {func(x *ledger.Ask) { x.Re = other.ID }, hotline.CodeReference},
		"another addressee":  {func(x *ledger.Ask) { x.To = []hotline.Party{"XC"} }, hotline.CodeHeader},
		"one seat":           {func(x *ledger.Ask) { x.Seat = hotline.Technical }, hotline.CodeHeader},
		"another precedence": {func(x *ledger.Ask) { x.Precedence = hotline.Routine }, hotline.CodeHeader},
		"another status":     {func(x *ledger.Ask) { x.Case, x.Status = nil, hotline.Exercise }, hotline.CodeHeader},
	} {
		changed := *asked
		c.change(&changed)
		wantCode(t, name, w.submit(a, w.answer(a, &changed)).Code, c.want)
	}
	wantCode(t, "what is asked", w.submit(a, w.answer(a, asked)).Code, "")
}

// Promise: only the receipt for our own entry ends a delivery. Apply checks that itself, because
// the other nodes verify a command only after its commit.
func TestReceiptForAnotherEntryEndsNoDelivery(t *testing.T) {
	w, a, b := pairWorld(t, nil)
	text := a.Text(w.now, "XB", "words")
	w.submit(a, text)
	logged := w.deliver(text, b)
	apply := func(change func(*hotline.Claims)) hotline.Code {
		claims := w.receipt(b.receipts[text.ID]).Claims
		change(&claims)
		return a.state.Apply(&ledger.Command{Type: ledger.Receipt, Time: w.now, Receipt: w.sign(b, claims, logged),
			Tender: a.tenders[text.ID].tender}).Code
	}
	for name, change := range map[string]func(*hotline.Claims){
		"a tender":           func(c *hotline.Claims) { c.Of = nil },
		"another party":      func(c *hotline.Claims) { c.Of.Party = "XC" },
		"another generation": func(c *hotline.Claims) { c.Of.Generation++ },
		"another entry":      func(c *hotline.Claims) { c.Of.Index++ },
		"another sequence":   func(c *hotline.Claims) { c.Of.Sequence++ },
	} {
		wantCode(t, name, apply(change), hotline.CodeReceipt)
	}
	wantCode(t, "the true receipt", apply(func(*hotline.Claims) {}), "")
}

// Promise: a party cannot take its receipt back by rejecting the statement afterwards.
func TestRejectAfterAReceiptEndsNothing(t *testing.T) {
	w, a, b := pairWorld(t, nil)
	text := w.send(a, "text to=XB")
	w.must(a, &ledger.Command{Type: ledger.Receipt, Receipt: b.receipts[text.ID], Tender: a.tenders[text.ID].tender})
	reject := hotlinetest.NewJournal(b.Party, w.now).Send(b.Reject(w.now, text, 1, 9, hotline.CodeHeader), w.now)
	r := w.must(a, &ledger.Command{Type: ledger.Receive, Statement: reject.Statement.Raw, Sender: reject.Sender, Tender: reject.Tender})
	wantCode(t, "the reject", r.Reject, hotline.CodeReference)
	if a.state.Pair("XB").Sent[text.ID] == nil {
		t.Error("the acknowledgement is no longer awaited")
	}
}

// Promise: a statement is not accepted without a sequence number for us, and none is logged before
// the log says how many nodes make it durable.
func TestStatementNeedsASequenceAndVoters(t *testing.T) {
	w := newParties(t, setup{parties: []hotline.Party{"XA", "XB", "XD"}, without: []hotline.Party{"XD"},
		at: hotlinetest.Epoch, change: func(c *hotline.Convention) { c.Suite = hotline.Suite2 }})
	a, b := w.members["XA"], w.members["XB"]
	w.found(b, true, 1)
	s := ledgerOf(w, a)
	apply := func(c ledger.Command) hotline.Code {
		c.Time = w.now
		return s.Apply(&c).Code
	}
	receive := func(to hotline.Party) hotline.Code {
		st := b.Text(w.now, "XA", "words")
		w.log(b, st, w.now, hotline.Sent{Sequences: []hotline.Sequence{{To: to, N: 1}}}, nil, 1)
		p := b.tenders[st.ID]
		return apply(ledger.Command{Type: ledger.Receive, Statement: st.Raw, Sender: p.sender, Tender: p.tender})
	}
	for _, name := range []string{"convention/1", "XA/1", "XB/1", "XD/1"} {
		wantCode(t, name, apply(ledger.Command{Type: ledger.Document, Document: w.documents[name]}), "")
	}
	wantCode(t, "submitted", apply(ledger.Command{Type: ledger.Submit, Statement: a.Detection(w.now).Raw}), hotline.CodeInternal)
	wantCode(t, "brought", apply(ledger.Command{Type: ledger.Bring, By: "XA-L1",
		Statement: w.members["XD"].Text(w.now, "XA", "words").Raw}), hotline.CodeInternal)
	wantCode(t, "delivered", receive("XA"), hotline.CodeInternal)
	apply(ledger.Command{Type: ledger.Members, Voters: a.nodes(1)})
	wantCode(t, "with a sequence for another party", receive("XD"), hotline.CodeTender)
	wantCode(t, "with both", receive("XA"), "")
}

// Promise: a log takes no statement before it has our directory, and none for a party whose keys it
// lacks, because that party's receipt could not be verified.
func TestStatementNeedsBothDirectories(t *testing.T) {
	w, a, b := pairWorld(t, nil)
	s, theirs := ledgerOf(w, a), w.send(b, "text to=XA")
	apply := func(c ledger.Command) hotline.Code {
		c.Time = w.now
		return s.Apply(&c).Code
	}
	apply(ledger.Command{Type: ledger.Members, Voters: a.nodes(1)})
	apply(ledger.Command{Type: ledger.Document, Document: w.convention.Raw})
	apply(ledger.Command{Type: ledger.Document, Document: w.documents["XB/1"]})
	submit, p := ledger.Command{Type: ledger.Submit, Statement: a.Text(w.now, "XC", "words").Raw}, b.tenders[theirs.ID]
	wantCode(t, "submitted", apply(submit), hotline.CodeInternal)
	wantCode(t, "delivered", apply(ledger.Command{Type: ledger.Receive, Statement: theirs.Raw, Sender: p.sender, Tender: p.tender}),
		hotline.CodeInternal)
	apply(ledger.Command{Type: ledger.Document, Document: w.documents["XA/1"]})
	wantCode(t, "to a party without a directory", apply(submit), hotline.CodeWrongAddressee)
	apply(ledger.Command{Type: ledger.Document, Document: w.documents["XC/1"]})
	wantCode(t, "with both directories", apply(submit), "")
}

// Promise: only the handing over of a logged statement, at its own entry, ends its delivery to a
// party without a log. Nothing is brought from a party without a directory.
func TestEnvelopesOfAPartyWithoutALogNameWhatIsKnown(t *testing.T) {
	s := &story{t: t}
	s.block([]string{"world parties=XA,XB,XD without-log=XD"})
	w, a := s.w, s.w.members["XA"]
	text := a.Text(w.now, "XD", "words")
	index := w.submit(a, text).Index
	hand := func(id hotline.ID, index uint64) hotline.Code {
		return a.state.Apply(&ledger.Command{Type: ledger.Hand, Time: w.now,
			Handed: &hotline.Handed{Statement: id, Index: index, To: "XD", By: "XA-O1"}}).Code
	}
	wantCode(t, "another statement", hand(hotline.ID{1}, index), hotline.CodeDuplicate)
	wantCode(t, "another entry", hand(text.ID, index-1), hotline.CodeReference)
	wantCode(t, "the statement", hand(text.ID, index), "")
	brought := &ledger.Command{Type: ledger.Bring, Statement: w.members["XD"].Text(w.now, "XA", "words").Raw}
	wantCode(t, "before its directory", hotline.CodeOf(ledgerOf(w, a).Verify(brought, nil)), hotline.CodeNeed)
}

// Promise: once a witness has cosigned a party's new log, it cosigns no more of the closed one.
func TestWitnessLeavesAClosedLogClosed(t *testing.T) {
	w, a, b := pairWorld(t, nil)
	cosign := func(generation uint64) hotline.Code {
		note, err := tlog.SignCheckpoint(tlog.Checkpoint{Origin: tlog.Origin("XA", generation), Size: 1}, a.Log)
		if err != nil {
			t.Fatal(err)
		}
		x := &tlog.Extension{Old: b.state.Cosigned("XA").Size, Note: note}
		return b.state.Apply(&ledger.Command{Type: ledger.Cosign, Time: w.now, Peer: "XA", Extension: x.Encode()}).Code
	}
	wantCode(t, "the new log", cosign(2), "")
	wantCode(t, "the closed log", cosign(1), hotline.CodeConflict)
}

// Promise: a witness verifies no checkpoint of a party whose keys it does not know.
func TestCheckpointOfAnUnknownPartyIsNotVerified(t *testing.T) {
	w, a, b := pairWorld(t, nil)
	head, extension := w.checkpointOf(t, b, 0, 2, false)
	for name, c := range map[string]*ledger.Command{
		"to cosign": {Type: ledger.Cosign, Peer: "XB", Extension: extension},
		"to record": {Type: ledger.Witness,
			Witnessed: &hotline.Witnessed{Heads: []hotline.WitnessedHead{{Party: "XB", Checkpoint: head.Note}}}},
	} {
		wantCode(t, name, hotline.CodeOf(ledgerOf(w, a).Verify(c, nil)), hotline.CodeNeed)
	}
}

// Promise: a statement that its sender has logged under version 0 of the convention is rejected.
// There is no such version, and looking it up would crash all our nodes at the same entry.
func TestStatementUnderVersionZeroIsRejected(t *testing.T) {
	w, a, b := pairWorld(t, nil)
	text := b.Text(w.now, "XA", "words")
	zero := *w.convention
	zero.Version = 0
	b.Convention = &zero
	d := hotlinetest.NewJournal(b.Party, w.now).Send(text, w.now)
	r := w.must(a, &ledger.Command{Type: ledger.Receive, Statement: text.Raw, Sender: d.Sender, Tender: d.Tender})
	wantCode(t, "the statement", r.Reject, hotline.CodeConvention)
}

// Promise: nothing is sent to a joining party before the version that admits it is in force, even
// if we hold its directory already.
func TestJoiningPartyIsNoAddresseeYet(t *testing.T) {
	w, a, b := pairWorld(t, nil)
	joins := w.now + 1000
	joiner := hotlinetest.NewParty("XD", "1")
	parties := []*hotlinetest.Party{a.Party, b.Party, w.members["XC"].Party, joiner}
	next := hotlinetest.Draft(w.convention.Terms, parties...)
	next.Version, next.Previous = 2, w.convention.Hash
	next.ValidFrom = joins
	amended := hotlinetest.Amend(w.convention, next, parties...)
	w.must(a, &ledger.Command{Type: ledger.Document, Document: amended.Raw})
	w.must(a, &ledger.Command{Type: ledger.Document, Document: joiner.Directory(1).Raw})

	w.now = joins - 1
	early := a.Text(w.now, "XD", "words", func(h *hotline.Header) { h.ConventionVersion = 1 })
	wantCode(t, "just before it joins", w.submit(a, early).Code, hotline.CodeWrongAddressee)
	w.now = joins
	wantCode(t, "as it joins", w.submit(a, a.Text(w.now, "XD", "words")).Code, "")
}

// Promise: a replay reports a statement that the ledger would not have logged as a fault of its
// own. A rung that was due at the same time does not turn it into a mere difference in bookkeeping.
func TestReplayDoesNotExcuseAStatementByARung(t *testing.T) {
	w, a, b := pairWorld(t, nil)
	w.send(b, "text to=XA prec=flash")
	text := a.Text(w.now, "XB", "words")
	index := w.submit(a, text).Index
	due, _ := a.state.NextDeadline()
	w.must(a, &ledger.Command{Type: ledger.Tick, Time: due})
	last := len(a.entries) - 1 // the entry of the rung
	for name, st := range map[string]*hotline.Statement{
		"logged twice": text,
		"refused":      a.Acknowledgement(w.now, b.Text(w.now, "XA", "never sent")),
	} {
		a.entries[last] = altered(t, a.entries[index], func(e *hotline.Entry, content any) {
			e.Time = due
			content.(*hotline.Sent).Statement = st.Raw
		})
		d, ok := errors.AsType[*ledger.Difference](replayAll(a.entries))
		if !ok || d.Index != uint64(last) || d.Bookkeeping {
			t.Errorf("%s: %#v", name, d)
		}
	}
}
