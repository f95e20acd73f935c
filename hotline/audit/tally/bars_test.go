package tally

import (
	"slices"
	"testing"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/audit"
	"example.org/hotline/hotline/audit/export"
	"example.org/hotline/hotline/casefile"
)

// Promise: the victim's word alone decides where an attack is counted, in the bar, the list and the
// table alike.
func TestVictimsWordPlacesAnAttack(t *testing.T) {
	open, ended := audit.Stand{Stands: true}, audit.Stand{Stands: true, Ended: 1}
	for _, c := range []struct {
		request audit.Stand
		word    audit.Word
		bar     string
		course  Course
		columns []int
	}{
		{open, audit.Word{}, "no_word", Unconfirmed, []int{standingOpen}},
		{open, audit.Word{Says: hotline.TrafficContinues}, "traffic_continues", Continuing, []int{standingOpen, standingContinues}},
		{ended, audit.Word{Says: hotline.TrafficEnded}, "confirmed_ended", Ended, []int{standingOpen, standingEnded}},
		{ended, audit.Word{Says: hotline.TrafficEnded, Unread: 1}, "confirmed_ended", EndedUnread, []int{standingOpen, standingEnded}},
		{audit.Stand{}, audit.Word{}, "withdrawn", OnlyWarned, []int{standingWithdrawn}},
		{audit.Stand{}, audit.Word{ContinuesWithdrawn: true}, "traffic_continues", Continuing, []int{standingWithdrawn, standingContinues}},
	} {
		a := &audit.Attack{Word: c.word, Before: open, Request: c.request}
		bar, columns := barPartOf(new(audit.Report), a).Stands, columnsOfRequest(a)
		if bar != c.bar || courseOf(a) != c.course || !slices.Equal(columns, append([]int{standingAsked}, c.columns...)) {
			t.Errorf("%+v: %s, course %v, columns %v", c, bar, courseOf(a), columns)
		}
	}
}

// Promise: a "done" is called denied only if neither a relapse nor a further state explains it, and
// the exports could show such a state.
func TestAnswerExplainsItsPartOfTheBar(t *testing.T) {
	const done, contradicted = casefile.SaidStopped, casefile.ChangeContradiction
	r := &audit.Report{Logs: []audit.Log{{Party: "XB", Kind: export.Full, Last: 10}}}
	denied := audit.Word{Reply: done, LastClaim: contradicted}
	for want, a := range map[string]audit.Attack{
		"none":        {Word: audit.Word{Reply: casefile.NoResult}},
		"":            {Word: audit.Word{Reply: casefile.LeadsOn}, PassedOnTo: []hotline.Party{"XC"}},
		"leads-on":    {Word: audit.Word{Reply: casefile.LeadsOn}},
		"as-received": {Word: audit.Word{Reply: casefile.Declined}, GotReply: true},
		"stopped":     {Word: audit.Word{Reply: done, LastClaim: contradicted, RepliedSince: true}},
		"relapse":     {Word: audit.Word{Reply: done, LastClaim: casefile.ChangeRelapse, ReplyOutdated: true}},
		"passed-back": {Word: denied, LastPassedBack: true},
		"on-trail":    {Word: denied, LedOn: 11},
		"denied":      {Word: denied, LedOn: 10},
	} {
		a.Victim, a.To = "XA", "XB"
		a.Request.Stands = true
		if got := barPartOf(r, &a); got.Answer != want || got.Stands != "no_word" || got.PassedOnBy != "" {
			t.Errorf("%+v, want the answer %q", got, want)
		}
	}
}

// Promise: whole months are compared with as many months, and any other period with one as long.
func TestPeriodBefore(t *testing.T) {
	at := func(month time.Month, day, hour int) hotline.Time {
		return hotline.Time(time.Date(2027, month, day, hour, 0, 0, 0, time.UTC).UnixMilli())
	}
	for until, want := range map[hotline.Time]hotline.Time{at(4, 1, 0): at(2, 1, 0), at(4, 2, 0): at(1, 28, 0), at(3, 1, 12): at(2, 28, 12)} {
		if got := StartOfPeriodBefore(at(3, 1, 0), until); got != want {
			t.Errorf("until %d: from %d, want %d", until, got, want)
		}
	}
}

// Promise: a party is marked as not fully shown only for a gap in its logs.
func TestOnlyMissingLogsAreGaps(t *testing.T) {
	for code, want := range map[FindingCode]bool{NoLog: true, StaleExport: true, InTime: false, Continues: false} {
		if got := HasGaps(&PartyConduct{Findings: []Finding{{Code: code}}}); got != want {
			t.Errorf("%s is a gap: %v", code, got)
		}
	}
}
