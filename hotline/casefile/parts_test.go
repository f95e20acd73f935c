package casefile_test

import (
	"slices"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
)

// Promise: each state that a team's reports concern has an attack with the urgency and the report
// of its own. The end of one ends no other, also for a node that reads no reports.
func TestReportsOfATeamAreSeparateAttacks(t *testing.T) {
	var list []casefile.Statement
	add := func(from, to hotline.Party, k hotline.Kind, p hotline.Precedence, body hotline.Body) *casefile.Statement {
		n := len(list) + 1
		list = append(list, casefile.Statement{ID: hotline.ID{byte(n)}, Kind: k, From: from, To: []hotline.Party{to},
			Time: hotline.Time(n), Status: hotline.Actual, Precedence: p, Body: body, Read: true})
		return &list[n-1]
	}
	report := func(p hotline.Precedence, concerned ...hotline.Party) hotline.ID {
		return add("XT", "XB", hotline.KindThirdPartyReport, p, &hotline.ThirdPartyReport{Concerned: concerned}).ID
	}
	attacks := func() []casefile.Attack {
		return casefile.New(hotline.CaseID{}, list).AttacksFor(casefile.Viewpoint{Self: "XB"}, true)
	}
	add("XB", "XT", hotline.KindInformation, hotline.Routine, &hotline.Information{})
	wiper := report(hotline.Flash, "XC", "XD")
	if got := attacks(); len(got) != 1 || got[0].IsPart() {
		t.Fatalf("one report: %+v", got)
	}
	scan := report(hotline.Priority, "XA")
	got := attacks()
	if len(got) != 2 {
		t.Fatalf("two reports: %+v", got)
	}
	for n, want := range []struct {
		report  hotline.ID
		urgency hotline.Precedence
		origins []hotline.Party
	}{{scan, hotline.Priority, []hotline.Party{"XA"}}, {wiper, hotline.Flash, []hotline.Party{"XC", "XD"}}} {
		a := got[n]
		if a.Report.ID != want.report || a.Urgency != want.urgency || !slices.Equal(a.Origins, want.origins) ||
			a.Move != casefile.MoveAsk || a.NewerMessage() != nil {
			t.Errorf("want %+v: %+v", want, a)
		}
	}

	end := add("XB", "XT", hotline.KindInformation, hotline.Routine, &hotline.Information{})
	end.Re, end.Phrase = scan, hotline.TrafficEnded
	if got := attacks(); got[0].GoesOn() || !got[1].GoesOn() {
		t.Errorf("after the end of the scan: %s and %s", got[0].Traffic, got[1].Traffic)
	}
	list[1].Body, list[2].Body = nil, nil
	if got := attacks(); len(got) != 1 || !got[0].MayResume {
		t.Errorf("without the bodies: %+v", got)
	}
}
