package officer_test

import (
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/ops/officer/board"
	"example.org/hotline/ops/officer/cases"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/words"
)

// rows returns each row of the attacks as "VICTIM<OTHER: MOVERS MOVE", with a "+" for each case
// that has joined it.
func (d *memoryDesk) rows(index *cases.Index) (string, []board.AttackRow) {
	d.Helper()
	list, _, err := d.session.Reader().Attacks(d.Context(), index, &d.status)
	d.must(err)
	var rows []string
	for _, a := range list {
		rows = append(rows, fmt.Sprintf("%s<%s%s: %v %s", a.First.Victim, a.First.Other, strings.Repeat("+", len(a.Cases)-1), a.Movers, a.Move.Do))
	}
	return strings.Join(rows, ", "), list
}

func (d *memoryDesk) expectRows(want string) []board.AttackRow {
	d.Helper()
	got, list := d.rows(new(cases.Index))
	if got != want {
		d.Fatalf("rows %q, want %q", got, want)
	}
	return list
}

// onlyLive has the node list the cases of some statements as the live ones.
func (d *memoryDesk) onlyLive(list ...*hotline.Statement) {
	d.status.Attention = &desk.AttentionView{HasLive: true}
	for _, st := range list {
		d.status.Attention.Live = append(d.status.Attention.Live, *st.InCase())
	}
}

// Promise: our request stands for a third state's report once it names all sources. The row keeps
// the report's title and label, and stays until we have told that state of the end.
func TestRequestTakesUpAReport(t *testing.T) {
	d := newMemoryDesk(t)
	report := d.receiveReport(trafficFrom(firstSource, secondSource), withLabel(hotline.TLPRed))
	d.expectRows("XA<XB: [XA] ask")
	request := d.ask("XA", "XC", firstSource)
	d.expectRows("XA<XC: [XC] stop, XA<XB: [XA] ask")
	d.addSource(request, secondSource)
	if a := d.expectRows("XA<XC+: [XC] stop")[0]; history.TitleOf(a.Body) != reportTitle || a.TLP != hotline.TLPRed ||
		!slices.Equal(a.Reporters, []hotline.Party{"XB"}) || a.First.Further != nil || a.Untold != nil {
		t.Errorf("%+v", a)
	}
	d.tell(request, hotline.TrafficEnded)
	d.onlyLive(report)
	if a := d.expectRows("XA<XC+: [XA] tell")[0]; len(a.Commands) != 1 || !strings.Contains(a.Commands[0], report.ID.Short()) {
		t.Errorf("commands: %q", a.Commands)
	}
	d.say("XA", "XB", hotline.KindText, &hotline.Note{Text: casefile.Phrase(hotline.TrafficEnded)}, inCaseOf(report))
	d.expectRows("")
}

// correctReport logs a correction by XB that leaves only one source in its report.
func (d *memoryDesk) correctReport(report *hotline.Statement, source string, label hotline.TLP) {
	again := d.receiveReport(trafficFrom(source), inCaseOf(report), withLabel(label))
	d.say("XB", "XA", hotline.KindRetract, &hotline.Words{Text: "Wrong."}, inCaseOf(report), hotlinetest.Re(report.ID),
		withLabel(label), func(h *hotline.Header) { h.Issued, h.Reason = again.Header.Issued, "mistaken" })
}

// Promise: the row of our request names a source that the reporting state has since taken back.
func TestRowTellsOfAReportersCorrection(t *testing.T) {
	d := newMemoryDesk(t)
	report := d.receiveReport(trafficFrom(firstSource, secondSource))
	d.ask("XA", "XC", firstSource, secondSource)
	d.correctReport(report, firstSource, hotline.TLPAmber)
	row := d.expectRows("XA<XC+: [XC] stop")[0]
	remarks := plainRow(row, "XA")
	if !strings.Contains(remarks, secondSource) || strings.Contains(remarks, firstSource) {
		t.Errorf("the remarks are %q", remarks)
	}
}

// Promise: a task that names wrong values has their label, even if its statement was not read for
// it.
func TestTaskHasTheLabelOfItsWrongValues(t *testing.T) {
	d := newMemoryDesk(t)
	report := d.receiveReport(trafficFrom(firstSource, secondSource), withLabel(hotline.TLPRed))
	d.correctReport(report, firstSource, hotline.TLPRed)
	task := board.Task{DutyView: desk.DutyView{Subject: report.ID}}
	board.MarkTask(&task, d.expectRows("XA<XB: [XA] ask")[0].File)
	if task.Wrong == nil || task.TLP() != hotline.TLPRed {
		t.Errorf("%q under %v", task.Wrong, task.TLP())
	}
}

// Promise: after "not our network", a later request for the same sources to another state stands
// for the first. After any other answer there are two attacks.
func TestRequestInsteadOfADisownedOne(t *testing.T) {
	const two = "XA<XC: [XC] stop, XA<XB: [XA] confirm"
	for _, c := range []struct {
		result                   hotline.Result
		source, before, afterEnd string
	}{
		{hotline.ResultNotOurs, firstSource, "XA<XC+: [XC] stop", "XA<XC+: [XA] tell"},
		{hotline.ResultNotOurs, secondSource, two, "XA<XB: [XA] confirm"},
		{hotline.ResultNotFound, firstSource, two, "XA<XB: [XA] confirm"},
	} {
		d := newMemoryDesk(t)
		first := d.ask("XA", "XB", firstSource)
		d.answer(first, c.result)
		second := d.ask("XA", "XC", c.source)
		d.expectRows(c.before)
		d.tell(second, hotline.TrafficEnded)
		d.onlyLive(first)
		if steps := d.expectRows(c.afterEnd)[0].Steps; len(steps) != 1 || steps[0].Party != "XB" {
			t.Errorf("steps %+v, want one: to tell XB", steps)
		}
	}
}

// Promise: a request that we pass on is one row, whose move follows the trail out and back.
func TestRowFollowsATrail(t *testing.T) {
	d := newMemoryDesk(t)
	received, onward := d.passOn()
	d.expectRows("XB<XA+: [XC] stop")
	d.answer(onward, hotline.ResultDone)
	if a := d.expectRows("XB<XA+: [XA] form")[0]; len(a.First.Further) != 1 || a.Calm {
		t.Errorf("further states: %d, calm: %v", len(a.First.Further), a.Calm)
	}
	d.answer(received, hotline.ResultDone)
	if !d.expectRows("XB<XA+: [XB] confirm")[0].Calm {
		t.Error("not calm, although we have done our part")
	}
	d.tell(received, hotline.TrafficEnded)
	d.onlyLive(onward)
	d.expectRows("XB<XA+: [XA] tell")
	d.tell(onward, hotline.TrafficEnded)
	d.expectRows("")
}

// Promise: a trail's row keeps its further state if the node's list has no room for that case.
func TestRowKeepsItsTrailInACrowd(t *testing.T) {
	d := newMemoryDesk(t)
	received, onward := d.passOn()
	d.answer(onward, hotline.ResultDone)
	d.onlyLive(received)
	d.status.Attention.MoreLive = 1
	d.expectRows("XB<XA+: [XA] form")
}

// Promise: a live case that the node has left out, but that was read for another reason, is not
// counted as left out.
func TestCasesThatWereReadAreNotCountedAsUnread(t *testing.T) {
	d := newMemoryDesk(t)
	received, _ := d.passOn()
	d.ask("XC", "XA", secondSource)
	d.onlyLive(received)
	d.status.Attention.MoreLive = 2
	_, unread, err := d.session.Reader().Attacks(d.Context(), new(cases.Index), &d.status)
	d.must(err)
	r, err := d.session.Reader().PeriodReport(d.Context(), 1, false)
	d.must(err)
	if unread != 1 || r.MoreAttacks != 0 {
		t.Errorf("the list leaves out %d and the report %d, want 1 and 0", unread, r.MoreAttacks)
	}
}

// Promise: the gravest attack comes first, and one in which we have done our part last, whatever
// their age. An index changes nothing.
func TestGravestAttackComesFirst(t *testing.T) {
	d := newMemoryDesk(t)
	d.tell(d.ask("XC", "XA", firstSource), hotline.TrafficContinues)
	d.ask("XA", "XB", secondSource)
	d.answer(d.ask("XB", "XA", thirdSource), hotline.ResultDone)
	ended := d.ask("XA", "XC", firstSource)
	d.tell(ended, hotline.TrafficEnded)
	const want = "XC<XA: [XA] stop, XA<XB: [XB] stop, XB<XA: [XB] confirm"
	d.expectRows(want)
	index := new(cases.Index)
	_, err := index.Read(t.Context(), d.session.Connection(), d.session.Time())
	d.must(err)
	d.fail = func(r *desk.Request) error {
		if r.Show != nil && r.Show.ID == ended.ID.String() {
			t.Error("a case is fetched although the index shows its end")
		}
		return nil
	}
	for range 2 {
		if list := index.List(d.session.Profile().Viewpoint(), cases.CaseFilter{Open: true}, nil, 9); list.Total != 3 {
			t.Errorf("%d cases are open, want 3", list.Total)
		}
		if got, _ := d.rows(index); got != want {
			t.Errorf("with an index: %q", got)
		}
	}
}

// Promise: silence ends no attack in which a duty still runs.
func TestOldAttackWithADutyIsListed(t *testing.T) {
	d := newMemoryDesk(t)
	request := d.ask("XB", "XA", firstSource)
	d.now += casefile.Silence
	d.expectRows("XB<XA: [XA] stop")
	d.now++
	d.expectRows("")
	duty := desk.DutyView{Class: hotline.DutyReply, Subject: request.ID, Case: request.InCase(), Peer: "XB", Status: hotline.Actual}
	for _, status := range []desk.StatusView{
		{Duties: []desk.DutyView{duty}, Attention: new(desk.AttentionView)},
		{MoreDuties: 1, Attention: &desk.AttentionView{Items: []desk.Item{{DutyRow: desk.DutyRow{Duty: duty}}}}},
	} {
		d.status = status
		d.expectRows("XB<XA: [XA] stop")
	}
}

// Promise: whichever listing of the log fails, the list of attacks fails too, and is not just
// shorter.
func TestFailedListingHidesNoAttack(t *testing.T) {
	d := newMemoryDesk(t)
	report := d.receiveReport(trafficFrom(firstSource))
	d.ask("XA", "XC", firstSource)
	for range 2 {
		for failing := int32(1); ; failing++ {
			var listings atomic.Int32
			d.fail = func(r *desk.Request) error {
				if r.Inbox != nil && listings.Add(1) == failing {
					return desk.ErrUnreachable
				}
				return nil
			}
			_, _, err := d.session.Reader().Attacks(t.Context(), new(cases.Index), &d.status)
			if listings.Load() < failing {
				break
			}
			if err == nil {
				t.Errorf("listing %d failed unnoticed", failing)
			}
		}
		d.onlyLive(report)
	}
}

// Promise: a case proposes to pass on a source that the victim has added, if its label allows that.
func TestAddedSourceIsProposedForTheTrail(t *testing.T) {
	for _, c := range []struct {
		source string
		label  hotline.TLP
		want   bool
	}{{secondSource, hotline.TLPAmber, true}, {secondSource, hotline.TLPAmberStrict, false}, {firstSource, hotline.TLPAmber, false}} {
		d := newMemoryDesk(t)
		received, _ := d.passOn()
		d.addSource(received, c.source, withLabel(c.label))
		page, err := d.session.Reader().Case(t.Context(), new(cases.Index), *received.InCase(), 0)
		d.must(err)
		if slices.ContainsFunc(page.Next, func(a words.CaseAction) bool { return a.Do == "pass-sources" && a.Party == "XC" }) != c.want {
			t.Errorf("%+v: proposed are %+v", c, page.Next)
		}
	}
}

// plainRow returns all that the situation of one row tells a party.
func plainRow(row board.AttackRow, self hotline.Party) (text string) {
	l := board.Overview{Status: &desk.StatusView{Party: self}, Attacks: []board.AttackRow{row}}.List(1)
	w := &board.Writer{Formatter: inEnglish()}
	for _, line := range w.Plain(w.Write(board.New(l).Situations[0]), w.Clock) {
		text += line.Text + "\n"
	}
	return text
}
