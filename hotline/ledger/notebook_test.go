package ledger_test

import (
	"bytes"
	"fmt"
	"slices"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/testnet/quick"
)

// noteTaker writes notes into the state of XA.
type noteTaker struct {
	*testing.T
	state *ledger.State
	party *hotlinetest.Party
	to    *hotline.Directory
	now   hotline.Time
}

func newNoteTaker(t *testing.T) *noteTaker {
	w, a, _ := pairWorld(t, nil)
	return &noteTaker{t, a.state, a.Party, &a.state.Directory("XA").Directory, w.now}
}

func caseNumber(n int) hotline.CaseID {
	return hotline.CaseID{Party: "XA", ID: hotline.ID{1, byte(n), byte(n >> 8)}}
}

func (k *noteTaker) sign(post string, n hotline.CaseNote, text string) *ledger.Command {
	k.Helper()
	k.now++
	n.Convention, n.Status = k.state.ConventionID(), hotline.Actual
	if n.Issued == 0 {
		n.Issued = k.now
	}
	raw, err := hotline.SignCaseNote(n, text, k.to, k.party.Officer(post))
	if err != nil {
		k.Fatal(err)
	}
	return &ledger.Command{Type: ledger.Note, Time: k.now, Note: raw}
}

func (k *noteTaker) write(post string, n hotline.CaseNote, text string) hotline.Code {
	return k.state.Apply(k.sign(post, n, text)).Code
}

// Promise: a note makes no entry and is kept once. Snapshots and backups hold it, a backup only
// sealed, and an older node can read both until the first note.
func TestNoteIsWorkingState(t *testing.T) {
	k, in := newNoteTaker(t), caseNumber(1)
	flip := func(b []byte) ([]byte, error) { return reversed(b), nil }
	for _, mention := range [][]byte{[]byte("Note"), reversed([]byte("Note"))} {
		if b, err := k.state.Backup(flip); err != nil || bytes.Contains(b, mention) {
			t.Fatalf("a backup without notes has a field for them: %v", err)
		}
	}
	root := k.state.Root()
	c := k.sign("O1", hotline.CaseNote{Case: in, Act: hotline.NoteAssigns, Owner: "XA-L1"}, "our secret")
	if err := k.state.Verify(c, nil); err != nil {
		t.Fatal(err)
	}
	for range 2 {
		wantCode(t, "the note", k.state.Apply(c).Code, "")
	}
	backup, err := k.state.Backup(flip)
	if err != nil || k.state.Root() != root || bytes.Contains(backup, c.Note) || bytes.Contains(c.Note, []byte("secret")) {
		t.Fatalf("the note is in the log, or lies open: %v", err)
	}
	snapshot, err := ledger.OpenBackup(backup, flip)
	if err != nil {
		t.Fatal(err)
	}
	restored, err := ledger.RestoreState(snapshot)
	if err != nil {
		t.Fatal(err)
	}
	if b := restored.Notebook(in); b.Owner != "XA-L1" || len(b.Notes) != 1 || !bytes.Equal(b.Notes[0].Raw, c.Note) {
		t.Errorf("restored: %+v", b)
	}
}

// Promise: only a fresh note that an officer of the watch has signed and sealed to us is kept, and
// a refused one changes nothing.
func TestNoteRefusals(t *testing.T) {
	k, in := newNoteTaker(t), caseNumber(1)
	text := hotline.CaseNote{Case: in, Act: hotline.NoteWrites}
	forged := k.sign("O1", text, "words")
	forged.Note[len(forged.Note)-1] ^= 1
	wantCode(t, "a changed signature", hotline.CodeOf(k.state.Verify(forged, nil)), hotline.CodeBadSignature)
	forged.Note = []byte("words")
	wantCode(t, "no note", hotline.CodeOf(k.state.Verify(forged, nil)), hotline.CodeMalformed)
	wantCode(t, "a technician", k.write("T1", text, "words"), hotline.CodeDenied)
	wantCode(t, "an old note", k.write("O1", hotline.CaseNote{Case: in, Act: hotline.NoteCalls, Issued: 1}, ""),
		hotline.CodeStale)
	for _, owner := range []string{"XA-T1", "XB-L1"} {
		wantCode(t, owner, k.write("O1", hotline.CaseNote{Case: in, Act: hotline.NoteAssigns, Owner: owner}, ""),
			hotline.CodeNotFound)
	}
	wantCode(t, "no call", k.write("A1", hotline.CaseNote{Case: in, Act: hotline.NoteEndsCall, Call: hotline.ID{1}}, ""),
		hotline.CodeNotOwed)
	k.to = &k.state.Directory("XB").Directory
	wantCode(t, "sealed to a peer", k.write("O1", text, "words"), hotline.CodeUnreadable)
	if list := slices.Collect(k.state.Notebooks(nil)); len(list) > 0 {
		t.Errorf("kept: %+v", list)
	}
}

// Promise: notes are bounded for a case, an officer and the group, and yet the director can be
// called and the call ended. In a full group the first form drops the notebook that has rested
// longest, but none with an open call.
func TestNotesAreBounded(t *testing.T) {
	quick.Omit(t, "fills a limit")
	k := newNoteTaker(t)
	fill := func(post string, in hotline.CaseID, act hotline.NoteAct, text string) (code hotline.Code) {
		for n := 0; code == "" && n < 1000; n++ {
			code = k.write(post, hotline.CaseNote{Case: in, Act: act}, text)
		}
		return code
	}
	called := caseNumber(0)
	wantCode(t, "a full case", fill("O1", called, hotline.NoteWrites, "talk"), hotline.CodeTooLarge)
	wantCode(t, "a busy officer", fill("O1", caseNumber(1), hotline.NoteWrites, "talk"), hotline.CodeBusy)
	call := hotline.CaseNote{Case: called, Act: hotline.NoteCalls}
	wantCode(t, "a call", k.write("O1", call, "come"), "")
	wantCode(t, "a second call", k.write("O2", call, ""), hotline.CodeDuplicate)

	for n := 2; n < 22; n++ {
		k.now += 25 * 3600_000
		k.state.Apply(&ledger.Command{Type: ledger.Tick, Time: k.now, Readings: readingsOfVoters(k.state, k.now)})
		wantCode(t, fmt.Sprint("case ", n), fill("O1", caseNumber(n), hotline.NoteAssigns, ""), hotline.CodeTooLarge)
	}
	all := 0
	for b := range k.state.Notebooks(nil) {
		all += len(b.Notes)
	}
	b := k.state.Notebook(called)
	if all > 4096 || all != k.state.NoteCount() || b.Call == nil || k.state.Notebook(caseNumber(1)).Notes != nil ||
		k.state.Notebook(caseNumber(6)).Notes == nil {
		t.Fatalf("%d notes, counted as %d; the call: %v", all, k.state.NoteCount(), b.Call)
	}
	wantCode(t, "its end", k.write("A1", hotline.CaseNote{Case: called, Act: hotline.NoteEndsCall, Call: b.Call.Note}, ""), "")
}

func readingsOfVoters(s *ledger.State, now hotline.Time) (list []hotline.Reading) {
	for _, node := range s.Voters() {
		list = append(list, hotline.Reading{Node: node, Time: now})
	}
	return list
}

// Promise: a case has one call for the duty director at a time. The call can be ended even when the
// case takes no more notes, because nothing else stops its pages.
func TestCallForTheDirectorCanAlwaysBeEnded(t *testing.T) {
	k, in := newNoteTaker(t), caseNumber(1)
	call := hotline.CaseNote{Case: in, Act: hotline.NoteCalls}
	wantCode(t, "a call", k.write("O1", call, ""), "")
	wantCode(t, "a second call", k.write("O2", call, ""), hotline.CodeDuplicate)

	full := caseNumber(2)
	k.state.FillNotes(full, 1000, "XA-O2", k.now)
	k.state.Notebook(full).Call.Note = hotline.ID{1}
	end := hotline.CaseNote{Case: full, Act: hotline.NoteEndsCall, Call: hotline.ID{2}}
	wantCode(t, "the end of another call", k.write("O1", end, ""), hotline.CodeNotOwed)
	end.Call = hotline.ID{1}
	wantCode(t, "the end of the call", k.write("O1", end, ""), "")
	if called := k.state.CalledCases(); len(called) != 1 || called[0].Case != in {
		t.Errorf("%d cases call the director, want only the first", len(called))
	}
}

// Promise: a note that an officer has signed under another convention is not kept.
func TestNoteOfAnotherConventionIsRefused(t *testing.T) {
	k := newNoteTaker(t)
	note := hotline.CaseNote{Convention: hotline.ID{1}, Case: caseNumber(1), Status: hotline.Actual,
		Issued: k.now, Act: hotline.NoteCalls}
	raw, err := hotline.SignCaseNote(note, "", k.to, k.party.Officer("O1"))
	if err != nil {
		t.Fatal(err)
	}
	r := k.state.Apply(&ledger.Command{Type: ledger.Note, Time: k.now, Note: raw})
	wantCode(t, "the note", r.Code, hotline.CodeConvention)
}

// Promise: the desks that watch learn of each note, with its case (SPEC §12.6 rule 8).
func TestNoteTellsTheDesks(t *testing.T) {
	k, in := newNoteTaker(t), caseNumber(1)
	r := k.state.Apply(k.sign("O1", hotline.CaseNote{Case: in, Act: hotline.NoteCalls}, ""))
	if e := onlyEffect(t, r, ledger.Stop); e.Case == nil || *e.Case != in {
		t.Errorf("the event names the case %v, want %v", e.Case, in)
	}
}

// Promise: an officer's notes count for a day. In a full group the first form drops the notebook
// that has rested longest (SPEC §12.6 rule 7).
func TestOldNotesMakeRoom(t *testing.T) {
	k := newNoteTaker(t)
	write := func(post string, n int) hotline.Code {
		return k.write(post, hotline.CaseNote{Case: caseNumber(n), Act: hotline.NoteWrites}, "words")
	}
	wantCode(t, "the oldest note", write("L1", 1), "")
	k.state.FillNotes(caseNumber(2), 4095, "XA-O1", k.now+2-24*3600_000) // a note takes 1 ms
	wantCode(t, "in the last moment of the day", write("O1", 3), hotline.CodeBusy)
	wantCode(t, "after a day", write("O1", 3), "")
	if n := len(k.state.Notebook(caseNumber(1)).Notes); n != 0 {
		t.Errorf("the oldest notebook still has %d notes", n)
	}
}

func (k *noteTaker) keep(post string, n hotline.CaseNote) hotline.Code {
	c := k.sign(post, n, "words")
	c.KeepAll = true
	return k.state.Apply(c).Code
}

// Promise: the second form drops nothing. Until its first use the first form serves wherever it
// drops nothing either, and a snapshot has no field that 0.13 would refuse.
func TestSecondFormKeepsEveryNote(t *testing.T) {
	k := newNoteTaker(t)
	fits := func(c *ledger.Command) bool {
		n, err := hotline.ParseCaseNote(c.Note)
		if err != nil {
			t.Fatal(err)
		}
		return k.state.FitsFirstForm(n)
	}
	text := hotline.CaseNote{Case: caseNumber(3), Act: hotline.NoteWrites}
	oldest := hotline.CaseNote{Case: caseNumber(1), Act: hotline.NoteWrites}
	wantCode(t, "the oldest note", k.write("L1", oldest, "old"), "")
	k.state.FillNotes(caseNumber(2), ledger.FirstFormNotes-2, "XA-O2", 1)
	last := k.sign("O1", text, "the 4,096th")
	if !fits(last) {
		t.Fatal("the 4,096th note needs the second form")
	}
	wantCode(t, "the 4,096th note", k.state.Apply(last).Code, "")
	end := k.sign("O1", hotline.CaseNote{Case: caseNumber(2), Act: hotline.NoteEndsCall, Call: hotline.ID{1}}, "")
	if fits(k.sign("O1", text, "words")) || !fits(last) || !fits(end) {
		t.Error("only a new note, and not a repeated one or the end of a call, needs the second form")
	}
	if b, err := k.state.Snapshot(); err != nil || bytes.Contains(b, []byte("KeepsAllNotes")) {
		t.Errorf("the snapshot has the new field already: %v", err)
	}

	wantCode(t, "the next note", k.keep("O1", text), "")
	b, err := k.state.Snapshot()
	if err == nil {
		k.state, err = ledger.RestoreState(b)
	}
	if err != nil {
		t.Fatal(err)
	}
	var order []hotline.CaseID
	for b := range k.state.Notebooks(nil) {
		order = append(order, b.Case)
	}
	if !slices.Equal(order, []hotline.CaseID{caseNumber(3), caseNumber(2), caseNumber(1)}) ||
		k.state.NoteCount() != ledger.FirstFormNotes+1 || len(k.state.CalledCases()) != 1 || fits(end) {
		t.Errorf("%d notes in %v; the first form still fits: %t", k.state.NoteCount(), order, fits(end))
	}
}

// Promise: at the limit of the group, texts are refused first and calls last. A call can still be
// ended, and even the largest notes then fit a backup.
func TestFullGroupStillCallsTheDirector(t *testing.T) {
	k, in := newNoteTaker(t), caseNumber(1)
	k.state.FillNotes(caseNumber(2), ledger.MaxNotes-2, "XA-O2", 1) // its open call counts as one more
	text := hotline.CaseNote{Case: in, Act: hotline.NoteWrites}
	owner := hotline.CaseNote{Case: in, Act: hotline.NoteAssigns}
	wantCode(t, "the last text", k.keep("O1", text), "")
	wantCode(t, "a further text", k.keep("O1", text), hotline.CodeTooLarge)
	wantCode(t, "an owner", k.keep("O1", owner), "")
	k.state.FillNotes(caseNumber(3), 3997, "XA-O2", 1)
	wantCode(t, "a further owner", k.keep("O1", owner), hotline.CodeTooLarge)
	wantCode(t, "the last call", k.keep("O1", hotline.CaseNote{Case: in, Act: hotline.NoteCalls}), "")
	wantCode(t, "a further call", k.keep("O1", hotline.CaseNote{Case: caseNumber(4), Act: hotline.NoteCalls}),
		hotline.CodeTooLarge)
	end := hotline.CaseNote{Case: in, Act: hotline.NoteEndsCall, Call: k.state.Notebook(in).Call.Note}
	wantCode(t, "the end of the call", k.keep("A1", end), "")

	const perNote, restOfState = hotline.MaxCaseNote + 300, 128 << 20
	if size := k.state.NoteCount()*perNote + restOfState; size > hotline.MaxBackupState {
		t.Errorf("%d notes may make a state of %d bytes", k.state.NoteCount(), size)
	}
}
