package mobile

import (
	"slices"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer/board"
	"example.org/hotline/ops/officer/words"
)

// Promise: above the label, a row still says what kind of task waits, and with which state.
func TestRowAboveTheLabel(t *testing.T) {
	b := newBed(t, "L1")
	f := english()
	st := b.receive(hotline.TLPRed, sealedWords)
	red := st.ID
	for _, c := range []struct {
		task board.Task
		want string
	}{
		{unanswered(red), "the trouble"},
		{board.Task{Item: desk.Item{Cause: desk.CauseDirector, Step: desk.StepLook}}, "the trouble"},
		{alarm(red), f.Text("mobile.waits", "party", "XB")},
		{board.Task{Action: board.Release, DutyView: desk.DutyView{Precedence: hotline.Flash}},
			f.Text("console.draft-for-you", "precedence", f.Precedence(hotline.Flash))},
		{board.Task{DutyView: desk.DutyView{Peer: "XB"}}, f.Text("mobile.at-desk-with", "party", "XB")},
		{board.Task{}, f.Text("mobile.at-desk")},
	} {
		c.task.Subject, c.task.Header = red, &st.Header
		if r := b.rows().task(t.Context(), &c.task); r.Heading != c.want || r.Label != 0 {
			t.Errorf("heading %q with label %v, want %q without one", r.Heading, r.Label, c.want)
		}
	}
}

// Promise: a row says how urgent its task is, what it stands for, and whose it is.
func TestMarksOfARow(t *testing.T) {
	rows := newBed(t, "L1").rows()
	row := func(change func(*board.Task)) taskRow {
		task := alarm(hotline.ID{})
		task.Case = &someCase
		change(&task)
		return rows.task(t.Context(), &task)
	}
	if r := row(func(*board.Task) {}); r.Precedence != hotline.Immediate || r.Case != someCase.ID.Short() || !r.Button ||
		r.Folded+r.Step+r.Left != "" {
		t.Errorf("one alarm: %+v", r)
	}
	if r := row(func(x *board.Task) { x.Count = 2 }); r.Folded == "" || r.Case != "" {
		t.Errorf("two alarms: %+v", r)
	}
	if r := row(func(x *board.Task) { x.Action = 0 }); r.Button || r.Step == "" {
		t.Errorf("a colleague's alarm: %+v", r)
	}
	if r := row(func(x *board.Task) { x.Class = hotline.DutyFinal }); r.Precedence != 0 {
		t.Errorf("final report: %+v", r)
	}
	for due, late := range map[hotline.Time]bool{bedTime - 1: true, bedTime: false} {
		if r := row(func(x *board.Task) { x.Deadline = due }); r.Left == "" || r.Late != late {
			t.Errorf("due in %d ms: %+v", due-bedTime, r.timeLeft)
		}
	}
}

// Promise: a list counts what it leaves out.
func TestListsSayWhatTheyOmit(t *testing.T) {
	b := newBed(t, "L1")
	file := casefile.New(someCase, []casefile.Statement{{ID: someCase.ID, Kind: hotline.KindAlert, From: "XB", To: []hotline.Party{"XA"}}})
	attack := board.AttackRow{CaseSummary: words.CaseSummary{ID: file.ID, File: file}, First: file.Attacks()[0]}
	b.desk.board = Board{Rings: make([]board.Task, maxRows+1), entries: owedEntries(make([]board.Task, maxRows+2)...), More: 4, Calm: true,
		Attacks: slices.Repeat(situationsOf(attack), maxRows+1), UnreadCases: 2}
	if l := b.rows().lists(t.Context()); len(l.Rings) != maxRows || l.More != 7 || l.MoreAttacks != 3 || l.Calm || l.Certificate != "" {
		t.Errorf("%+v", l)
	}
}

// Promise: an open screen does not hide another alarm that is at least as urgent.
func TestOtherAlarmShowsOnAScreen(t *testing.T) {
	b := newBed(t, "L1")
	open, other := alarm(hotline.ID{1}), alarm(hotline.ID{2})
	for precedence, shown := range map[hotline.Precedence]bool{hotline.Flash: true, hotline.Immediate: true, hotline.Routine: false} {
		other.Precedence = precedence
		b.desk.board.Rings = []board.Task{open, other}
		b.shows(&screen{task: &open}, map[string]bool{"also-rings": shown})
		b.shows(&screen{task: &open, alike: []board.Task{other}}, map[string]bool{"also-rings": false})
		b.shows(&screen{isNumbers: true}, map[string]bool{"also-rings": true})
	}
}
