package ledger_test

import (
	"fmt"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/hotline/ledger"
)

// Promise: a log begins only under a version of the rules that this program knows.
func TestGenesisNeedsKnownRules(t *testing.T) {
	for rules, want := range map[uint64]hotline.Code{
		ledger.RulesVersion - 1: hotline.CodeVersion,
		ledger.RulesVersion:     "",
		ledger.RulesFor(1) + 1:  hotline.CodeVersion,
	} {
		genesis := &hotline.Genesis{Party: "XA", Generation: 1, Convention: hotline.ID{1}, Rules: rules}
		r := ledger.New().Apply(&ledger.Command{Type: ledger.Genesis, Time: hotlinetest.Epoch, Genesis: genesis})
		wantCode(t, fmt.Sprint("rules ", rules), r.Code, want)
	}
}

// Promise: a command with malformed content is refused. Its entry could not be read back, and would
// stop every later audit.
func TestMalformedContentIsRefused(t *testing.T) {
	w, a, _ := pairWorld(t, nil)
	for name, c := range map[string]*ledger.Command{
		"a page":           {Type: ledger.Paged, Page: new(hotline.Page)},
		"a sent envelope":  {Type: ledger.Hand, Handed: new(hotline.Handed)},
		"cosigned heads":   {Type: ledger.Witness, Witnessed: new(hotline.Witnessed)},
		"a sensor's hit":   {Type: ledger.Hit, Hit: new(hotline.Hit)},
		"a note on a case": {Type: ledger.Note, Note: []byte("words")},
	} {
		c.Time = w.now
		wantCode(t, name, a.state.Apply(c).Code, hotline.CodeMalformed)
	}
}

// Promise: a command that needs something which the ledger lacks is refused, and crashes no node.
func TestEmptyLedgerRefusesWhatItCannotJudge(t *testing.T) {
	w, a, _ := pairWorld(t, nil)
	k := &noteTaker{t, a.state, a.Party, a.Page(1), w.now}
	note := k.sign("O1", hotline.CaseNote{Case: caseNumber(1), Act: hotline.NoteCalls}, "")
	suspension := &ledger.Command{Type: ledger.Suspend, Time: w.now, By: "XA-A1", Key: "XA-O1"}
	withdrawal := &ledger.Command{Type: ledger.Dismiss, Time: w.now, By: "XA-O1", Key: hotline.ID{1}.String()}
	s := ledgerOf(w, a)
	wantCode(t, "a directory", hotline.CodeOf(s.TakesDirectory(a.Directory(1), w.now)), hotline.CodeNeed)
	wantCode(t, "a suspension", s.Apply(suspension).Code, hotline.CodeNeed)
	wantCode(t, "a draft's withdrawal", s.Apply(withdrawal).Code, hotline.CodeNotFound)
	wantCode(t, "a note's author", hotline.CodeOf(s.Verify(note, nil)), hotline.CodeDenied)
	wantCode(t, "a note", s.Apply(note).Code, hotline.CodeNeed)
}

// Promise: a statement comes without a tender only from a party without a log, only with a date
// that a log can hold, and only with the name of whoever has brought it.
func TestWhatMayBeBroughtWithoutATender(t *testing.T) {
	s := &story{t: t}
	s.block([]string{"world parties=XA,XB,XD without-log=XD"})
	w := s.w
	for _, c := range []struct {
		from   hotline.Party
		issued hotline.Time
		by     string
		want   hotline.Code
	}{
		{"XB", w.now, "XA-L1", hotline.CodeTender},
		{"XD", w.now, "", hotline.CodeMalformed},
		{"XD", hotline.LastTime, "XA-L1", ""},
		{"XD", hotline.LastTime + 1, "XA-L1", hotline.CodeStale},
	} {
		text := w.members[c.from].Text(c.issued, "XA", "words")
		bring := &ledger.Command{Type: ledger.Bring, Time: w.now, Statement: text.Raw, By: c.by}
		wantCode(t, fmt.Sprintf("%+v", c), w.members["XA"].state.Apply(bring).Code, c.want)
	}
}

// Promise: the ledger takes a peer's older directory only as far back as it remembers directories,
// and new ones only at a limited pace.
func TestDirectoriesEndAtTheirLimits(t *testing.T) {
	w, a, b := pairWorld(t, nil)
	const newest = 2 + hotline.DirectoryMemory
	w.must(a, &ledger.Command{Type: ledger.Document, Document: b.Directory(newest).Raw})
	takes := func(number uint64, at hotline.Time) hotline.Code {
		return hotline.CodeOf(a.state.TakesDirectory(b.Directory(number), at))
	}
	wantCode(t, "the oldest that is remembered", takes(3, w.now), "")
	wantCode(t, "the one before", takes(2, w.now), hotline.CodeOldNumber)

	pace := hotline.Time(hotline.DirectoryPace.Milliseconds())
	a.state.Pair("XB").Paced = w.now + hotline.DirectoryBurst*pace // as after a whole burst
	wantCode(t, "within the pause", takes(newest+1, w.now+pace-1), hotline.CodeBusy)
	wantCode(t, "after the pause", takes(newest+1, w.now+pace), "")
}

// Promise: routine drafts leave the last slots of the queue, and of each officer, to urgent ones.
func TestRoutineDraftsLeaveRoom(t *testing.T) {
	w, a, _ := pairWorld(t, nil)
	to := []hotline.Party{"XB"}
	assessment := a.Assessment(w.now, a.Detection(w.now), to)
	draft := func(post string, p hotline.Precedence) *hotline.Statement {
		h := a.Alert(w.now, assessment, to, hotlinetest.Precedence(p)).Header
		return w.draft(a, h, hotlinetest.AlertBody(), signersOf(a, post, "R1"), 1)
	}
	w.must(a, &ledger.Command{Type: ledger.Draft, Statement: draft("O1", hotline.Priority).Raw})
	for _, c := range []struct {
		waiting    int // all by O1
		post       string
		precedence hotline.Precedence
		want       hotline.Code
	}{
		{hotline.MaxDraftsOfOne - 9, "O1", hotline.Routine, ""},
		{hotline.MaxDraftsOfOne - 8, "O1", hotline.Routine, hotline.CodeBusy},
		{hotline.MaxDraftsOfOne - 1, "O1", hotline.Flash, ""},
		{hotline.MaxDrafts - 33, "O2", hotline.Routine, ""},
		{hotline.MaxDrafts - 32, "O2", hotline.Routine, hotline.CodeBusy},
		{hotline.MaxDrafts - 1, "O2", hotline.Flash, ""},
	} {
		a.state.FillDrafts(c.waiting)
		err := a.state.CheckDeliverable(draft(c.post, c.precedence), w.now)
		wantCode(t, fmt.Sprintf("%+v", c), hotline.CodeOf(err), c.want)
	}
}
