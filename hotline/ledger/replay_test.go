package ledger_test

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/testnet/quick"
)

// history returns a log with entries of every type except EntryRules.
func history(t *testing.T) (*world, *member) {
	w, a, b := pairWorld(t, func(c *hotline.Convention) { c.Terms.LineTest = 0 })
	d := a.Detection(w.now)
	as := a.Assessment(w.now, d, []hotline.Party{"XB"})
	flash := a.FlashAlert(w.now, as, []hotline.Party{"XB"})
	for _, st := range []*hotline.Statement{d, as, flash} {
		w.submit(a, st)
	}
	w.deliver(flash, b)
	w.must(a, &ledger.Command{Type: ledger.Receipt, Receipt: b.receipts[flash.ID], Tender: a.tenders[flash.ID].tender})
	w.now += 11 * 60_000
	w.must(a, &ledger.Command{Type: ledger.Tick})
	ack := b.Acknowledgement(w.now, flash)
	w.submit(b, ack)
	w.deliver(ack, a)
	text := b.Text(w.now, "XA", "words")
	w.submit(b, text)
	w.deliver(text, a)
	w.submit(a, a.Ratification(w.now, flash))
	w.submit(a, a.Ladder(w.now, 1))
	return w, a
}

func replayAll(entries [][]byte) error {
	r := ledger.NewReplay(nil)
	for i, raw := range entries {
		verify := func(c *ledger.Command) error {
			return r.State().Verify(c, ledger.OwnFrom(func(i uint64) ([]byte, error) { return entries[i], nil }))
		}
		if err := r.Next(uint64(i), raw, verify); err != nil {
			return err
		}
	}
	return r.End()
}

func altered(t *testing.T, raw []byte, change func(*hotline.Entry, any)) []byte {
	t.Helper()
	e, content, err := hotline.DecodeEntry(raw)
	if err != nil {
		t.Fatal(err)
	}
	change(e, content)
	b, err := hotline.EncodeEntry(e.Type, e.Time, e.Salt, e.Scope, e.Cause, content)
	if err != nil {
		t.Fatal(err)
	}
	return b
}

// Promise: an entry that the ledger would not have made is reported as a Difference, at its index
// or later. Salts are not checked.
func TestReplayFindsWhatWasNotDecided(t *testing.T) {
	_, a := history(t)
	if err := replayAll(a.entries); err != nil {
		t.Fatal(err)
	}
	changes := map[string]func(*hotline.Entry, any){
		"time":  func(e *hotline.Entry, _ any) { e.Time++ },
		"cause": func(e *hotline.Entry, _ any) { e.Cause = 1 - e.Cause },
		"scope": func(e *hotline.Entry, _ any) {
			if e.Scope.Class == hotline.ScopeCommon {
				e.Scope = hotline.PairScope("XA", "XC")
			} else {
				e.Scope = hotline.Common()
			}
		},
		"content": alterContent,
	}
	for i := range a.entries {
		for name, change := range changes {
			log := slices.Clone(a.entries)
			log[i] = altered(t, log[i], change)
			err := replayAll(log)
			// A later time of the first entry, or of the last, contradicts nothing.
			if err == nil && name != "time" || err == nil && i != 0 && i != len(log)-1 {
				t.Errorf("entry %d with another %s is not found", i, name)
			}
			var d *ledger.Difference
			if errors.As(err, &d) && d.Index < place(a.entries, i) {
				t.Errorf("entry %d with another %s is said to be entry %d", i, name, d.Index)
			}
			if err != nil && !strings.HasPrefix(err.Error(), "entry ") {
				t.Errorf("entry %d: %v names no entry", i, err)
			}
		}
		log := slices.Clone(a.entries)
		log[i] = altered(t, log[i], func(e *hotline.Entry, _ any) { e.Salt = [16]byte{1} })
		if _, content, _ := hotline.DecodeEntry(a.entries[i]); !provesItself(content) {
			continue
		}
		if err := replayAll(log); err != nil {
			t.Errorf("entry %d with another salt: %v", i, err)
		}
	}
}

// place returns the first index at which a change to entry i can be detected. Clock readings are
// checked with the command that follows them.
func place(entries [][]byte, i int) uint64 {
	if i > 0 {
		if e, _, err := hotline.DecodeEntry(entries[i-1]); err == nil && e.Type == hotline.EntryClock {
			return uint64(i - 1)
		}
	}
	return uint64(i)
}

// provesItself reports whether an entry holds receipts or tenders. They prove leaves with their
// salts, so entries proven elsewhere in the log are left out.
func provesItself(content any) bool {
	_, sent := content.(*hotline.Sent)
	return !sent
}

func alterContent(_ *hotline.Entry, content any) {
	switch x := content.(type) {
	case *hotline.Genesis:
		x.Convention = hotline.ID{9}
	case *hotline.Sent:
		x.Voters++
	case *hotline.Received:
		x.Voters++
	case *hotline.Receipted:
		x.Index++
	case *hotline.Due:
		x.Office = "nobody"
	case *hotline.Clock:
		x.Readings[0].Time += 10_000
	case *hotline.Members:
		x.Voters = []string{"XA-2"}
	case *hotline.Document:
		x.Raw = slices.Clone(x.Raw)
		x.Raw[len(x.Raw)-1] ^= 1
	}
}

// Promise: a replay detects a derived entry that was omitted, duplicated or truncated.
func TestReplayFindsMissingEntries(t *testing.T) {
	_, a := history(t)
	for i, raw := range a.entries {
		e, content, err := hotline.DecodeEntry(raw)
		if err != nil {
			t.Fatal(err)
		}
		if err := replayAll(slices.Insert(slices.Clone(a.entries), i, raw)); err == nil {
			t.Errorf("entry %d stands twice and is not found", i)
		}
		if _, ok := content.(*hotline.Clock); e.Cause != hotline.Derived && !ok {
			continue
		}
		if err := replayAll(slices.Delete(slices.Clone(a.entries), i, i+1)); err == nil {
			t.Errorf("entry %d is left out and not found", i)
		}
		// If the log ends in the middle of a command's entries, End reports it.
		if _, _, err := hotline.DecodeEntry(a.entries[i-1]); err == nil && e.Cause == hotline.Derived {
			cut := a.entries[:i]
			if before, _, _ := hotline.DecodeEntry(cut[i-1]); before.Type == hotline.EntryReceived || before.Type == hotline.EntryClock {
				if err := replayAll(cut); err == nil {
					t.Errorf("the log is cut before entry %d and that is not found", i)
				}
			}
		}
	}
	r := ledger.NewReplay(nil)
	if err := r.Next(1, a.entries[0], nil); err == nil {
		t.Error("a log that begins at 1 is taken")
	}
	if err := r.Next(0, []byte{1}, nil); err == nil {
		t.Error("an entry that cannot be read is taken")
	}
}

// Promise: a replay returns the effects of the last entry.
func TestReplayTellsEffects(t *testing.T) {
	_, a := history(t)
	r := ledger.NewReplay(nil)
	pages := 0
	for i, raw := range a.entries {
		if err := r.Next(uint64(i), raw, nil); err != nil {
			t.Fatal(err)
		}
		for _, e := range r.Effects() {
			if e.Type == ledger.Page {
				pages++
			}
		}
	}
	if pages == 0 {
		t.Error("no officer was paged")
	}
}

// Promise: a replay of a projection finds a hidden entry that must be visible.
func TestProjectionFindsHiddenEntries(t *testing.T) {
	_, a := history(t)
	shows := a.shown("XB")
	if _, err := a.replay(shows, "XA", "XB"); err != nil {
		t.Fatal(err)
	}
	for i, raw := range a.entries {
		e, content, err := hotline.DecodeEntry(raw)
		if err != nil {
			t.Fatal(err)
		}
		if _, ok := content.(*hotline.Due); !ok || !shows(&e.Scope) {
			continue
		}
		n := -1
		_, err = a.replay(func(s *hotline.Scope) bool { n++; return n != i && shows(s) }, "XA", "XB")
		if err == nil {
			t.Errorf("due entry %d is hidden and not missed", i)
		}
	}
}

// Promise: the methods of a state return its open cases, lines and duties.
func TestStateReturnsOpenBusiness(t *testing.T) {
	w, a := history(t)
	s := a.state
	if s.ConventionID() != w.convention.ID || s.LadderNumber() != 1 || len(s.Conventions()) != 1 {
		t.Errorf("convention %s, ladder %d", s.ConventionID(), s.LadderNumber())
	}
	open := s.OpenDuties()
	if len(open) != 6 {
		// the ratification's delivery, the text to acknowledge, the three reports, and the contacts
		t.Errorf("%d duties are open: %v", len(open), open)
	}
	if d := s.Duties(nil, "XB"); len(d) != 1 || d[0].Class != hotline.DutyAcknowledge {
		t.Errorf("duties of the pair: %v", d)
	}
	if s.Duties(nil, "XC") != nil || s.Duties(&hotline.CaseID{Party: "XC"}, "") != nil || s.Pair("XD") != nil || s.Outbox("XD") != nil {
		t.Error("duties of nobody")
	}
	if k := s.LogKeys("XB"); len(k) != 1 || k[0] != w.members["XB"].Log.Public() {
		t.Errorf("log keys of XB: %v", k)
	}
	if _, ok := s.Key("XB", w.members["XB"].Log.Public().ID()); ok {
		t.Error("a log key signs statements")
	}
	if s.DirectoryNumber("XB", 7) != nil || s.Directory("XD") != nil {
		t.Error("a directory that nobody published")
	}
	for n := 1; n <= 99; n++ {
		if ledger.Stage(n).String() == "" || ledger.TellStage(n).String() == "" {
			t.Errorf("stage %d has no word", n)
		}
	}
	before := dump(s)
	for _, x := range s.Asks(s.Time()) {
		x.To, x.Answered = []hotline.Party{"XC"}, 7
	}
	if dump(s) != before {
		t.Error("whoever holds an ask changes the state")
	}
}

// Promise: a damaged snapshot, or one of another version, is an error.
func TestDamagedSnapshotIsRefused(t *testing.T) {
	quick.Omit(t, "damages a snapshot in many places")
	_, a := history(t)
	b := snapshot(t, a.state)
	for _, bad := range [][]byte{nil, {0xa0}, b[:len(b)-1], append(slices.Clone(b), 0)} {
		if _, err := ledger.RestoreState(bad); err == nil {
			t.Errorf("%d bytes are taken", len(bad))
		}
	}
	refused := 0
	for i := 0; i < len(b); i += 23 {
		bad := slices.Clone(b)
		bad[i] ^= 0x40
		if s, err := ledger.RestoreState(bad); err != nil {
			refused++
		} else if s.Root() == a.state.Root() && dump(s) == dump(a.state) && string(snapshot(t, s)) == string(b) {
			t.Errorf("flipping byte %d changes nothing", i)
		}
	}
	if refused == 0 {
		t.Error("no damage was found")
	}
}

// Promise: before the genesis, our directory and the members are logged, commands that depend on
// them are refused without a panic.
func TestNothingBeforeItsTime(t *testing.T) {
	w, a, b := pairWorld(t, nil)
	text := b.Text(w.now, "XA", "words")
	w.submit(b, text)
	p := b.tenders[text.ID]
	receive := &ledger.Command{Type: ledger.Receive, Time: w.now, Statement: text.Raw, Sender: p.sender, Tender: p.tender}
	submit := &ledger.Command{Type: ledger.Submit, Time: w.now, Statement: a.Detection(w.now).Raw}
	s := ledger.New()
	wantCode(t, "before the genesis", s.Apply(submit).Code, hotline.CodeInternal)
	for _, g := range []*hotline.Genesis{nil, {Party: "x", Generation: 1, Convention: hotline.ID{1}, Rules: 1},
		{Party: "XA", Convention: hotline.ID{1}, Rules: 1}, {Party: "XA", Generation: 1, Rules: 1}} {
		wantCode(t, "a bad genesis", s.Apply(&ledger.Command{Type: ledger.Genesis, Time: w.now, Genesis: g}).Code, hotline.CodeMalformed)
	}
	genesis := &hotline.Genesis{Party: "XA", Generation: 1, Convention: w.convention.ID, Rules: 1}
	wantCode(t, "genesis of no time", s.Apply(&ledger.Command{Type: ledger.Genesis, Genesis: genesis}).Code, hotline.CodeMalformed)
	wantCode(t, "genesis after the last time",
		s.Apply(&ledger.Command{Type: ledger.Genesis, Time: hotline.LastTime + 1, Genesis: genesis}).Code, hotline.CodeMalformed)
	wantCode(t, "genesis of later rules", s.Apply(&ledger.Command{Type: ledger.Genesis, Time: w.now,
		Genesis: &hotline.Genesis{Party: "XA", Generation: 1, Convention: w.convention.ID, Rules: 9}}).Code, hotline.CodeVersion)
	wantCode(t, "genesis", s.Apply(&ledger.Command{Type: ledger.Genesis, Time: w.now, Genesis: genesis}).Code, "")
	wantCode(t, "own statement", s.Apply(submit).Code, hotline.CodeInternal)
	wantCode(t, "peer's statement", s.Apply(receive).Code, hotline.CodeInternal)
	wantCode(t, "a hit", s.Apply(&ledger.Command{Type: ledger.Hit, Time: w.now, Hit: hit("a")}).Code, "")
	wantCode(t, "a directory", s.Apply(&ledger.Command{Type: ledger.Document, Time: w.now, Document: w.documents["XA/1"]}).Code,
		hotline.CodeNeed)
	wantCode(t, "no command", s.Apply(&ledger.Command{Type: 99, Time: w.now}).Code, hotline.CodeInternal)
	wantCode(t, "a time that never comes", s.Apply(&ledger.Command{Type: ledger.Tick, Time: 1 << 60}).Code, hotline.CodeMalformed)
	wantCode(t, "the last time", s.Apply(&ledger.Command{Type: ledger.Tick, Time: hotline.LastTime}).Code, "")
	if s.LadderNumber() != 0 || ledger.NewReplay(nil).State().Root() != [32]byte{} {
		t.Error("a ladder's number, or the root of a replay, from nowhere")
	}
	if l := s.Ladder(); len(l.Receiving) != 0 {
		t.Errorf("a ladder of nobody: %v", l)
	}
}

// Promise: bytes that are no statement, entry, receipt or document are refused with their code,
// verified or not.
func TestGarbageIsRefused(t *testing.T) {
	w, a, b := pairWorld(t, nil)
	text := b.Text(w.now, "XA", "words")
	w.submit(b, text)
	p := b.tenders[text.ID]
	junk := []byte{1, 2, 3}
	apply := map[string]*ledger.Command{
		"submit":   {Type: ledger.Submit, Statement: junk},
		"draft":    {Type: ledger.Draft, Statement: junk},
		"receive":  {Type: ledger.Receive, Statement: junk, Sender: p.sender, Tender: p.tender},
		"sender":   {Type: ledger.Receive, Statement: text.Raw, Sender: junk, Tender: p.tender},
		"receipt":  {Type: ledger.Receipt, Receipt: junk},
		"document": {Type: ledger.Document, Document: junk},
	}
	for name, c := range apply {
		c.Time = w.now
		wantCode(t, "apply "+name, a.state.Apply(c).Code, hotline.CodeMalformed)
		if err := a.state.Verify(c, ledger.OwnFrom(a.entry)); name != "document" && hotline.CodeOf(err) != hotline.CodeMalformed {
			t.Errorf("verify %s: %v", name, err)
		}
	}
	for _, empty := range []ledger.Command{{Type: ledger.Paged}, {Type: ledger.Witness}, {Type: ledger.Hand}, {Type: ledger.Hit}} {
		wantCode(t, fmt.Sprint("an empty command ", empty.Type), a.state.Apply(&empty).Code, hotline.CodeMalformed)
	}
	wantCode(t, "no checkpoints", hotline.CodeOf(a.state.Verify(&ledger.Command{Type: ledger.Witness}, nil)), hotline.CodeMalformed)
	if err := a.state.Verify(&ledger.Command{Type: ledger.Receive, Statement: text.Raw, Sender: p.sender, Tender: junk},
		ledger.OwnFrom(a.entry)); err == nil {
		t.Error("a tender of junk is verified")
	}
	wantCode(t, "a text as document", a.state.Apply(&ledger.Command{Type: ledger.Document, Time: w.now, Document: text.Raw}).Code,
		hotline.CodeDocument)
	submitted := &ledger.Command{Type: ledger.Submit, Time: w.now, Statement: w.documents["XA/1"]}
	wantCode(t, "a document as statement", a.state.Apply(submitted).Code, hotline.CodeHeader)
	// A convention of other parties, and a root key that is already in use elsewhere.
	y, z := hotlinetest.NewParty("XY", "other"), hotlinetest.NewParty("XZ", "other")
	wantCode(t, "another convention", ledgerOf(w, a).Apply(&ledger.Command{Type: ledger.Document, Time: w.now,
		Document: hotlinetest.Convention(hotlinetest.Terms("crisis"), y, z).Raw}).Code, hotline.CodeConvention)
	if _, err := ledger.DecodeCommand(junk); hotline.CodeOf(err) != hotline.CodeMalformed {
		t.Errorf("a command of junk: %v", err)
	}
}

// Promise: an automatic alert needs a valid signature of an officer in it, and an ask.
func TestAutomaticAlertNeedsItsOfficer(t *testing.T) {
	w, a, _ := pairWorld(t, nil)
	d := a.Detection(w.now)
	good := a.Assessment(w.now, d, []hotline.Party{"XB", "XC"})
	w.submit(a, d)
	w.submit(a, good)
	raw := append([]byte(nil), good.Raw...)
	raw[len(raw)-1] ^= 1
	forged := a.AutomaticAlert(w.now, w.parse(raw), 1)
	if err := a.state.Verify(&ledger.Command{Type: ledger.Submit, Statement: forged.Raw},
		ledger.OwnFrom(a.entry)); hotline.CodeOf(err) != hotline.CodeBadSignature {
		t.Errorf("a forged assessment is embedded: %v", err)
	}
	w.now += 2 * 3600 * 1000
	w.must(a, &ledger.Command{Type: ledger.Tick})
	ask := a.state.Asks(w.now)[0]
	right := w.answer(a, ask)
	for name, option := range map[string]hotlinetest.Option{
		"precedence": hotlinetest.Precedence(hotline.Routine), "cause": hotlinetest.Cause(ask.Cause),
		"addressee": hotlinetest.To("XC"),
	} {
		st := a.AutomaticAlert(w.now, good, ask.Cause+1, option)
		if code := w.submit(a, st).Code; code != hotline.CodeHeader && code != hotline.CodeNotOwed {
			t.Errorf("an alert of another %s: %q", name, code)
		}
	}
	other := a.Assessment(w.now+1, d, good.Header.Notify)
	wantCode(t, "another assessment", w.submit(a, a.AutomaticAlert(w.now, other, ask.Cause+1)).Code, hotline.CodeReference)
	wantCode(t, "what is asked", w.submit(a, right).Code, "")
}

// ledgerOf is a state of a that has its genesis and nothing else.
func ledgerOf(w *world, a *member) *ledger.State {
	s := ledger.New()
	s.Apply(&ledger.Command{Type: ledger.Genesis, Time: w.now,
		Genesis: &hotline.Genesis{Party: a.Code, Generation: 1, Convention: w.convention.ID, Rules: 1}})
	return s
}

// Promise: a receipt proves a statement of this log or nothing.
func TestReceiptNeedsItsEntry(t *testing.T) {
	w, a, b := pairWorld(t, nil)
	text := a.Text(w.now, "XB", "words")
	w.submit(a, text)
	w.deliver(text, b)
	c := &ledger.Command{Type: ledger.Receipt, Receipt: b.receipts[text.ID], Tender: a.tenders[text.ID].tender}
	refuse := func(name string, entry func(uint64) ([]byte, error)) {
		if err := a.state.Verify(c, ledger.OwnFrom(entry)); err == nil {
			t.Errorf("%s: the receipt is verified", name)
		}
	}
	refuse("no entry", func(uint64) ([]byte, error) { return nil, errors.New("disk") })
	refuse("junk", func(uint64) ([]byte, error) { return []byte{1}, nil })
	refuse("no statement", func(uint64) ([]byte, error) { return a.entries[0], nil })
	refuse("another entry", func(i uint64) ([]byte, error) {
		return altered(t, a.entries[i], func(e *hotline.Entry, _ any) { e.Time++ }), nil
	})
	if err := a.state.Verify(c, ledger.OwnFrom(a.entry)); err != nil {
		t.Error(err)
	}
	// Apply, too, refuses a receipt for another entry or sequence number.
	twin := restored(t, b.state)
	wantCode(t, "XB takes its own receipt",
		twin.Apply(&ledger.Command{Type: ledger.Receipt, Time: w.now, Receipt: c.Receipt, Tender: c.Tender}).Code, hotline.CodeDuplicate)
}

// Promise: a projection by case also detects that a reject with the wrong status was accepted and
// ended a delivery in the case.
func TestCaseFindsRejectOfAnotherStatusTaken(t *testing.T) {
	s := &story{t: t}
	s.block([]string{"world parties=XA,XB rogue=XB", "XA detect as=d1", "XA assess d1 XB as=a1", "XA alert a1 as=w1",
		"XB reject w1 in=none cause=9 status=exercise as=j1", "XA receive j1"})
	a, id := s.w.members["XA"], hotlinetest.CaseOf(s.w.st("d1"))
	part := &ledger.Part{Case: &id}
	if _, err := a.project(a.shownOf(id, nil), part); err != nil {
		t.Fatal(err)
	}
	last := len(a.entries) - 1
	a.entries[last] = altered(t, a.entries[last], func(_ *hotline.Entry, content any) { content.(*hotline.Received).Code = "" })
	if _, err := a.project(a.shownOf(id, nil), part); err == nil ||
		!strings.Contains(err.Error(), "a reject of status EXERCISE cannot end a statement of status ACTUAL") {
		t.Errorf("it is taken: %v", err)
	}
}

// Promise: a receipt must refer to a log that can be demanded from its party, so one for a
// generation that no directory opens is refused.
func TestReceiptNeedsItsGeneration(t *testing.T) {
	w, a, b := pairWorld(t, nil)
	text := a.Text(w.now, "XB", "words")
	w.submit(a, text)
	at := w.deliver(text, b)
	claims := w.receipt(b.receipts[text.ID]).Claims
	for generation, want := range map[uint64]hotline.Code{1: "", 2: hotline.CodeReceipt} {
		claims.Generation = generation
		c := &ledger.Command{Type: ledger.Receipt, Receipt: w.sign(b, claims, at), Tender: a.tenders[text.ID].tender}
		if err := a.state.Verify(c, ledger.OwnFrom(a.entry)); hotline.CodeOf(err) != want {
			t.Errorf("generation %d: %v, want %q", generation, err, want)
		}
	}
}

// Promise: a difference in a case whose state rests on hidden entries is uncertain. The same
// difference in the whole log is certain, and so is a missing clock towards the party that is
// shown.
func TestDifferenceAfterAGuessIsUncertain(t *testing.T) {
	w, a, b := pairWorld(t, func(c *hotline.Convention) { c.Terms.LineTest = 0 })
	d := a.Detection(w.now)
	as := a.Assessment(w.now, d, []hotline.Party{"XB", "XC"})
	for _, st := range []*hotline.Statement{d, as, a.FlashAlert(w.now, as, []hotline.Party{"XC"})} {
		w.submit(a, st)
	}
	flash := a.FlashAlert(w.now+1, as, []hotline.Party{"XB"})
	sent := w.submit(a, flash).Index
	w.deliver(flash, b)
	w.must(a, &ledger.Command{Type: ledger.Receipt, Receipt: b.receipts[flash.ID], Tender: a.tenders[flash.ID].tender})
	w.now += 60 * 60_000
	w.must(a, &ledger.Command{Type: ledger.Tick})
	w.submit(a, a.Text(w.now, "XB", "words"))
	want := func(what string, err error, uncertain bool) {
		t.Helper()
		if d, ok := errors.AsType[*ledger.Difference](err); !ok || d.Uncertain != uncertain {
			t.Errorf("%s: %#v, want a difference with Uncertain %t", what, err, uncertain)
		}
	}
	shows := a.shown("XB")
	_, err := a.project(func(e *hotline.Entry, content any) bool {
		due, ok := content.(*hotline.Due)
		return shows(&e.Scope) && !(ok && due.Duty == hotline.DutyAwait)
	}, &ledger.Part{Parties: map[hotline.Party]bool{"XA": true, "XB": true}})
	want("a missing clock", err, false)

	a.entries = a.entries[:sent+1]
	a.entries[sent] = altered(t, a.entries[sent], alterContent)
	_, err = a.replay(shows, "XA", "XB")
	want("the pair's part", err, true)
	want("the whole log", replayAll(a.entries), false)
}

// Promise: in a part of a log too, time steps forward only with a quorum's readings, in an entry
// that every other party is shown.
func TestProjectionChecksClockEntries(t *testing.T) {
	_, a := history(t)
	at := slices.IndexFunc(a.entries, func(raw []byte) bool {
		e, _, err := hotline.DecodeEntry(raw)
		return err == nil && e.Type == hotline.EntryClock
	})
	before, _, err := hotline.DecodeEntry(a.entries[at-1])
	if err != nil {
		t.Fatal(err)
	}
	for name, change := range map[string]func(*hotline.Entry, any){
		"readings of another time": alterContent,
		"a smaller scope":          func(e *hotline.Entry, _ any) { e.Scope = hotline.PairScope("XA", "XB") },
		"another cause":            func(e *hotline.Entry, _ any) { e.Cause = hotline.Derived },
		"no step": func(e *hotline.Entry, content any) {
			e.Time = before.Time
			content.(*hotline.Clock).Readings[0].Time = before.Time
		},
	} {
		changed := *a
		changed.entries = append(slices.Clone(a.entries[:at]), altered(t, a.entries[at], change))
		_, err := changed.replay(changed.shown("XB"), "XA", "XB")
		if d, ok := errors.AsType[*ledger.Difference](err); !ok || d.Index != uint64(at) {
			t.Errorf("%s: %v, want a difference at entry %d", name, err, at)
		}
	}
}

// Promise: the auditor of one case accuses no party because hidden statements have used thousands
// of sequence numbers.
func TestCaseReplaysAfterManyHiddenStatements(t *testing.T) {
	s := &story{t: t}
	s.block([]string{"world parties=XA,XB rogue=XB", "XB text to=XA as=t1", "XA receive t1"})
	a := s.w.members["XA"]
	a.state.Pair("XB").In.Watermark = 2 * hotline.MaxSequenceGap // signing so many would take seconds
	s.block([]string{fmt.Sprint("XB information to=XA as=i1 seq=", 2*hotline.MaxSequenceGap+1), "XA receive i1"})
	id := hotlinetest.CaseOf(s.w.st("i1"))
	r, err := a.project(a.shownOf(id, nil), &ledger.Part{Case: &id})
	if err != nil || r.State().Case(id) == nil {
		t.Errorf("the case is not replayed: %v", err)
	}
}

// Promise: a part of a log cannot show a deadline as missed before it has passed, nor one of a duty
// that was never owed.
func TestProjectionFindsADeadlineThatHasNotPassed(t *testing.T) {
	for name, lines := range map[string][]string{"too early": {"XA text to=XB"}, "no duty": nil} {
		s := &story{t: t}
		s.block(append([]string{"world parties=XA,XB"}, lines...))
		a := s.w.members["XA"]
		due, err := hotline.EncodeEntry(hotline.EntryDue, s.w.now, [16]byte{1}, hotline.PairScope("XA", "XB"), hotline.Derived,
			&hotline.Due{Duty: hotline.DutyDeliver, Subject: hotline.ID{1}, Peer: "XB", Due: s.w.now, Clock: 1,
				Permille: hotline.Deadline, Overdue: true})
		if err != nil {
			t.Fatal(err)
		}
		a.entries = append(a.entries, due)
		_, err = a.replay(a.shown("XB"), "XA", "XB")
		if d, ok := errors.AsType[*ledger.Difference](err); !ok || d.Uncertain || d.Missing != 0 || !d.Bookkeeping {
			t.Errorf("%s: %#v", name, err)
		}
	}
}

// Promise: a part of a log hides nothing between a statement and the entries that it causes.
func TestProjectionHidesNothingWithinACommand(t *testing.T) {
	w, a, b := pairWorld(t, nil)
	w.send(b, "text to=XA")
	a.entries = a.entries[:len(a.entries)-1] // the first rung of the ladder, which fired at once
	r, err := a.replay(a.shown("XB"), "XA", "XB")
	if err == nil {
		t.Fatal("the log may end before that rung")
	}
	if d, ok := errors.AsType[*ledger.Difference](r.Skip(uint64(len(a.entries) + 1))); !ok || d.Missing != hotline.EntryDue {
		t.Errorf("%#v, want a missing due entry", d)
	}
}
