package officer_test

import (
	"slices"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/ops/officer/board"
	"example.org/hotline/ops/officer/cases"
	"example.org/hotline/ops/officer/words"
)

// warn logs our warning to a party. All are in one case.
func (d *memoryDesk) warn(to hotline.Party, facts hotline.Facts) *hotline.Statement {
	return d.say("XA", to, hotline.KindAlert, &hotline.Alert{Facts: facts, Text: "Look."},
		hotlinetest.In(hotline.CaseID{Party: "XA", ID: hotline.ID{1}}), hotlinetest.Re(hotline.ID{1}), hotlinetest.Detected(d.now))
}

// hear logs the word of a party that we have warned.
func (d *memoryDesk) hear(alert *hotline.Statement, says hotline.Confirmation) {
	d.say(alert.Header.To[0], "XA", hotline.KindText, &hotline.Note{Text: casefile.Phrase(says)}, inCaseOf(alert))
}

// owe opens duties about a statement, each due after the one before.
func (d *memoryDesk) owe(st *hotline.Statement, classes ...hotline.Duty) {
	for n, class := range classes {
		d.status.Duties = append(d.status.Duties, desk.DutyView{Class: class, Subject: st.ID, Case: st.InCase(), Peer: st.Header.To[0],
			Status: hotline.Actual, Deadline: d.now + hotline.Time(n)})
	}
}

func (d *memoryDesk) pageOf(st *hotline.Statement) *board.Case {
	d.Helper()
	page, err := d.session.Reader().Case(d.Context(), new(cases.Index), *st.InCase(), 0)
	d.must(err)
	return page
}

// subjectOf returns what the first action with a form is about, or zero.
func subjectOf(actions []words.CaseAction, k hotline.Kind) hotline.ID {
	for _, a := range actions {
		if a.Form == k {
			return a.About
		}
	}
	return hotline.ID{}
}

// Promise: the victims of a warning share a row until one speaks. Each row has only its own duties.
func TestSilentVictimsShareARow(t *testing.T) {
	d := newMemoryDesk(t)
	first, second := d.warn("XC", hotlinetest.Facts()), d.warn("XB", hotlinetest.Facts())
	if got := d.expectRows("XC<XA: [XA] stop")[0].Victims; !slices.Equal(got, []hotline.Party{"XB", "XC"}) {
		t.Errorf("victims: %v", got)
	}
	d.owe(first, hotline.DutyFinal)
	d.hear(second, hotline.TrafficContinues)
	if rows := d.expectRows("XB<XA: [XA] stop, XC<XA: [XA] duty"); len(rows[0].Owed) != 0 || len(rows[1].Owed) != 1 ||
		!slices.Equal(rows[0].Continues, []hotline.Party{"XB"}) {
		t.Errorf("%+v", rows)
	}
}

// Promise: once the victim has seen the end, the next report is the final one.
func TestFinalReportFollowsTheEnd(t *testing.T) {
	d := newMemoryDesk(t)
	alert := d.warn("XB", hotlinetest.Facts())
	d.owe(alert, hotline.DutySupplement, hotline.DutyFinal)
	for _, want := range []hotline.Duty{hotline.DutySupplement, hotline.DutyFinal} {
		if page := d.pageOf(alert); page.Move.Duty.Class != want || page.Next[0].Form != want.FulfilledBy() {
			t.Errorf("the move is %s, and next come %+v; want %s", page.Move.Duty.Class, page.Next, want)
		}
		d.hear(alert, hotline.TrafficEnded)
	}
}

// Promise: a case offers the final report for a victim that still lacks it, and the other forms
// about its newest warning or request. A request about "not our network" would go to another state.
func TestOptionalFormsOfACase(t *testing.T) {
	d := newMemoryDesk(t)
	first, second := d.warn("XB", hotlinetest.Facts()), d.warn("XC", hotlinetest.Facts())
	d.owe(first, hotline.DutyFinal)
	if page := d.pageOf(first); subjectOf(page.More, hotline.KindFinal) != first.ID || subjectOf(page.More, hotline.KindProgress) != second.ID {
		t.Errorf("a warner is offered %+v", page.More)
	}
	request := d.ask("XA", "XB", firstSource)
	d.answer(request, hotline.ResultNotOurs)
	page := d.pageOf(request)
	for k, want := range map[hotline.Kind]hotline.ID{hotline.KindInquiry: request.ID, hotline.KindAssistanceRequest: request.ID,
		hotline.KindFinal: {}} {
		if got := subjectOf(page.More, k); got != want {
			t.Errorf("a victim's %s is about %s, want %s", k, got, want)
		}
	}
	if len(page.Beginnings) != 1 || page.Beginnings[0].ID != request.ID {
		t.Errorf("the victim adds to %+v", page.Beginnings)
	}
	d.now += casefile.Silence + 1
	d.onlyLive(request)
	d.expectRows("")
	if got := d.pageOf(request).Attacks[0].Traffic; got != casefile.EndNotConfirmed {
		t.Errorf("after a long silence the traffic is %s", got)
	}
}
