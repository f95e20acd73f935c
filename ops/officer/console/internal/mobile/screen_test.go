package mobile

import (
	"slices"
	"strings"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/ops/officer/board"
	"example.org/hotline/ops/officer/words"
)

// goTo returns the screen that follows another when the page asks for a key.
func (b *bed) goTo(from *screen, key string) *screen {
	c, v := b.call(), &visit{screen: from}
	c.Screen = key
	b.must(b.site.view(b.Context(), c, v, nil))
	return v.screen
}

// situationsOf returns the situations of XA in some attacks.
func situationsOf(rows ...board.AttackRow) []*board.Situation {
	return board.Of(board.Overview{Status: &desk.StatusView{Party: "XA"}}.List(bedTime), rows).Attacks()
}

// Promise: the site opens at an alarm that it can answer, unless that would hide a more urgent one.
func TestFirstScreen(t *testing.T) {
	b := newBed(t, "L1")
	ours, colleagues := alarm(b.receive(hotline.TLPAmber, sealedWords).ID), alarm(hotline.ID{1})
	colleagues.Action = 0
	for precedence, opens := range map[hotline.Precedence]bool{hotline.Immediate: true, hotline.Flash: false} {
		colleagues.Precedence = precedence
		b.desk.board.Rings = []board.Task{colleagues, ours}
		b.shows(b.site.firstScreen(t.Context(), b.call()), map[string]bool{sealedWords: opens, `id="rings"`: !opens})
	}
}

// Promise: a screen stays while its statement may still wait, and no longer.
func TestScreenEndsWithItsTask(t *testing.T) {
	b := newBed(t, "L1")
	task, other := alarm(b.receive(hotline.TLPAmber, sealedWords).ID), alarm(hotline.ID{1})
	b.desk.board.Rings = []board.Task{other, task}
	x := b.goTo(new(screen), keyOf(&task))
	if html := b.html(x); strings.Count(html, "TLP:AMBER") != 1 {
		t.Errorf("want the statement, with its label once:\n%s", html)
	}
	for name, c := range map[string]struct {
		rings  board.Task
		status *desk.StatusView
		stays  bool
	}{
		"it rings":                {task, &desk.StatusView{}, true},
		"nothing is known":        {other, nil, true},
		"folded into another row": {other, &desk.StatusView{Duties: []desk.DutyView{task.DutyView}}, true},
		"duties are left out":     {other, &desk.StatusView{MoreDuties: 1}, true},
		"only another waits":      {other, &desk.StatusView{Duties: []desk.DutyView{other.DutyView}}, false},
	} {
		b.desk.board.Rings = []board.Task{c.rings}
		b.desk.state.Status = c.status
		if next := b.goTo(x, ""); (next == x) != c.stays || says(next.notice, "mobile.ended") == c.stays {
			t.Errorf("%s: the screen stays: %v, want %v", name, next == x, c.stays)
		}
	}
}

// Promise: a task for the desk says so. It offers to call the director if it is about one case, and
// is not that call itself.
func TestScreenOfATaskForTheDesk(t *testing.T) {
	b := newBed(t, "L1")
	reply := desk.DutyView{Class: hotline.DutyReply, Case: &someCase}
	for name, c := range map[string]struct {
		task                board.Task
		needsDesk, director bool
	}{
		"one reply":                          {board.Task{DutyView: reply, Count: 1}, true, true},
		"two replies":                        {board.Task{DutyView: reply, Count: 2}, true, false},
		"the director is called":             {board.Task{DutyView: reply, Item: desk.Item{Cause: desk.CauseDirector}}, true, false},
		"a colleague's alarm without a case": {board.Task{DutyView: desk.DutyView{Class: hotline.DutyAcknowledge}}, false, false},
	} {
		if x := b.open(c.task); (x.needsDesk != nil) != c.needsDesk || x.has(callDirector) != c.director {
			t.Errorf("%s:\n%s", name, b.html(x))
		}
	}
}

// Promise: "I have telephoned" comes with all statements whose reminders it ends, and no others.
func TestCallScreenHasAllForOneState(t *testing.T) {
	b := newBed(t, "L1")
	late := func() board.Task { return unanswered(b.receive(hotline.TLPAmber, sealedWords).ID) }
	first, second, folded, inTime, elsewhere := late(), late(), late(), late(), late()
	inTime.Overdue = false
	elsewhere.Peer = "XC"
	b.desk.board = Board{Rings: []board.Task{first, elsewhere}, entries: owedEntries(second)}
	b.desk.state.Status.Duties = []desk.DutyView{first.DutyView, folded.DutyView, inTime.DutyView, elsewhere.DutyView}
	for count, want := range map[uint64][]hotline.ID{
		1: {first.Subject, second.Subject},
		2: {first.Subject, folded.Subject, second.Subject},
	} {
		first.Count = count
		if got := idsOf(b.open(first).statements); !slices.Equal(got, want) {
			t.Errorf("a row of %d has %v, want %v", count, got, want)
		}
	}
}

// Promise: the screen of an attack has what the other state has seen, as far as the label allows,
// and ends with the attack.
func TestScreenOfAnAttack(t *testing.T) {
	for label, shown := range map[hotline.TLP]bool{hotline.TLPAmber: true, hotline.TLPRed: false} {
		b := newBed(t, "L1")
		body := &hotline.Alert{Facts: hotlinetest.Facts(), Text: sealedWords}
		body.Facts.Title = "title of the case"
		h := b.XB.Alert(bedTime, b.XB.Detection(bedTime), []hotline.Party{"XA"}, labelled(label)).Header
		warning := b.log(b.XB.By(h, body, "O1", "R1"))
		file := casefile.New(*h.Case, []casefile.Statement{casefile.Of(warning, bedTime, body),
			{ID: hotline.ID{1}, Kind: hotline.KindInformation, From: "XB", To: h.To},
			{ID: hotline.ID{2}, Kind: hotline.KindInquiry, From: "XC", To: h.To}})
		a := board.AttackRow{CaseSummary: words.CaseSummary{ID: file.ID, File: file}, First: file.Attacks()[0], TLP: label,
			Header: &h, Body: body}
		b.desk.board.Attacks = situationsOf(a)
		x := b.goTo(nil, keyOfAttack(&a))
		if !slices.Equal(idsOf(x.statements), []hotline.ID{warning.ID}) || x.missing != 0 {
			t.Errorf("statements %v and %d more, want only the warning", idsOf(x.statements), x.missing)
		}
		b.shows(new(screen), map[string]bool{body.Facts.Title: shown, "XB": true})
		b.shows(b.goTo(x, ""), map[string]bool{body.Facts.Title: shown, sealedWords: shown, `id="attack"`: true, `id="director"`: true})
		b.desk.board.Attacks = nil
		if !says(b.goTo(x, "").notice, "mobile.ended") {
			t.Error("the screen outlasts its attack")
		}
	}
}

// Promise: a trial says what would fail at night, and whether the telephone releases. It does not
// pass at a node that cannot say whether a page reaches the officer.
func TestTrialSaysWhatTheTelephoneCanDo(t *testing.T) {
	unproven := []codebook.Key{"mobile.trial-not-ready", "mobile.trial-unknown"}
	for _, c := range []struct {
		post    string
		offered bool
		more    []codebook.Key
	}{
		{"L1", true, nil},
		{"R1", true, []codebook.Key{"mobile.trial-no-liaison", "mobile.releases"}},
		{"R1", false, []codebook.Key{"mobile.trial-no-liaison", "mobile.releases-not"}},
	} {
		b := newBed(t, c.post)
		b.site.config.release = c.offered
		x, err := b.site.try(t.Context(), b.call())
		b.must(err)
		lines, want := strings.Split(x.notice(english()), "\n"), slices.Concat(unproven, c.more)
		if !slices.EqualFunc(lines, want, func(line string, k codebook.Key) bool { return line == english().Text(k) }) {
			t.Errorf("%q, want %q", lines, want)
		}
		if known := b.desk.state.CurrentStatus(); known.Status == nil || !known.IsRead(board.AttacksPart) {
			t.Error("the desk has not asked the node again")
		}
	}
}

// Promise: the screen of a single alarm has only its own statement, however many like it wait.
func TestSingleAlarmStandsAlone(t *testing.T) {
	state, task := newBed(t, "L1").desk.state, alarm(hotline.ID{1})
	state.Status.Duties = []desk.DutyView{task.DutyView, alarm(hotline.ID{2}).DutyView}
	if got := state.subjectsOf(&task); !slices.Equal(got, []hotline.ID{task.Subject}) {
		t.Errorf("statements: %v", got)
	}
}

// Promise: only after a lost answer does the telephone say that the act may have taken place.
func TestUnknownOutcomeIsNoRefusal(t *testing.T) {
	for code, want := range map[hotline.Code]bool{hotline.CodeUnknown: true, hotline.CodeRole: false} {
		lines := describeFailure(english(), hotline.Refuse(code, "failed"))
		if slices.Contains(lines, english().Text("mobile.outcome-unknown")) != want {
			t.Errorf("%s: %q", code, lines)
		}
	}
}
