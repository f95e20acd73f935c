package casefile

import (
	"cmp"
	"slices"
	"testing"

	"example.org/hotline/hotline"
)

// fileOf returns a case that its first statement has opened.
func fileOf(list ...Statement) *File {
	return New(hotline.CaseID{Party: list[0].From, ID: list[0].ID}, list)
}

// numberOf returns the number that said gave to a statement, or 0 for nil.
func numberOf(x *Statement) byte { return cmp.Or(x, new(Statement)).ID[0] }

func warningOf(n byte, sources ...string) Statement {
	return said(n, "XA", hotline.KindAlert, 0, hotline.Time(n), sources...)
}

func retractionOf(n byte, x Statement) Statement {
	return said(n, x.From, hotline.KindRetract, x.ID[0], hotline.Time(n))
}

// replyToStop is XA's reply to request number re. A result of 0 is left out.
func replyToStop(n, re byte, d hotline.Disposition, result hotline.Result) Statement {
	x := said(n, "XA", hotline.KindReply, re, hotline.Time(n))
	x.Disposition = d
	if result != 0 {
		x.Outcomes = []hotline.Outcome{{Request: hotline.RequestStop, Result: result}}
	}
	return x
}

func victimConfirms(n, re byte, says hotline.Confirmation) Statement {
	x := said(n, "XB", hotline.KindInformation, re, hotline.Time(n))
	x.Confirms = says
	return x
}

func victimAsks(n byte, requests ...hotline.Request) Statement {
	x := requestToStop(n)
	x.Requests = requests
	return x
}

// Promise: a final report is not said to name a new source only because the earlier lists cannot be
// read, as after their key was destroyed. Its mark then holds, and the doubt stays known.
func TestErasedListsReopenNoAttack(t *testing.T) {
	erased := warningOf(1, "a")
	erased.Body = nil
	final := said(3, "XA", hotline.KindFinal, 1, 3, "a")
	for want, list := range map[Traffic][]Statement{
		Ended:         {erased, victimSays(2, hotline.TrafficEnded), final},
		ReportedEnded: {erased, final},
	} {
		if a := fileOf(list...).Between("XB", "XA"); a.Traffic != want || !a.MayResume {
			t.Errorf("the traffic is %q instead of %q; may resume: %t", a.Traffic, want, a.MayResume)
		}
	}

	more := said(3, "XA", hotline.KindSupplement, 1, 3, "b")
	if a := fileOf(erased, victimSays(2, hotline.TrafficEnded), more).Between("XB", "XA"); !a.GoesOn() {
		t.Errorf("a report that is not marked as ended leaves the traffic %q", a.Traffic)
	}
}

// Promise: each kind of reply gives its answer, and only a last reply can give "no result".
func TestAnswerOfEachReply(t *testing.T) {
	for _, c := range []struct {
		disposition hotline.Disposition
		result      hotline.Result
		want        Answer
	}{
		{hotline.Interim, 0, Awaited},
		{hotline.Conclusive, 0, NoResult},
		{hotline.Denied, 0, Declined},
		{hotline.Interim, hotline.ResultLeadsOn, LeadsOn},
		{hotline.Conclusive, hotline.ResultNotFound, NotFound},
	} {
		a := fileOf(requestToStop(1), replyToStop(2, 1, c.disposition, c.result)).Between("XB", "XA")
		leadsOn := c.want == LeadsOn
		if a.Answer != c.want || (a.Trail != nil) != leadsOn || a.Stop.LedOn(hotline.RequestStop) != leadsOn {
			t.Errorf("%+v: answer %q, trail in statement %d", c, a.Answer, numberOf(a.Trail))
		}
	}
}

// Promise: the history that an auditor counts has each request, delay and complaint, and keeps what
// a party cannot undo.
func TestHistoryOfARequest(t *testing.T) {
	const asked = ChangeAsked
	stop, done := requestToStop(1), replyToStop(2, 1, hotline.Conclusive, hotline.ResultDone)
	complaint := victimConfirms(3, 1, hotline.TrafficContinues)
	for name, c := range map[string]struct {
		then      []Statement
		changes   []ChangeKind
		answer    Answer
		withdrawn bool
	}{
		"done":           {[]Statement{done}, []ChangeKind{asked}, SaidStopped, false},
		"done retracted": {[]Statement{done, retractionOf(3, done)}, []ChangeKind{asked}, "", false},
		"put off": {[]Statement{replyToStop(2, 1, hotline.Interim, 0), complaint},
			[]ChangeKind{asked, ChangeInterim, ChangeComplaint}, "", false},
		"asked again":        {[]Statement{done, requestToStop(3)}, []ChangeKind{asked, asked}, "", false},
		"asked in its place": {[]Statement{done, retractionOf(3, stop), requestToStop(4)}, []ChangeKind{asked, asked}, SaidStopped, false},
		"relapse": {[]Statement{done, victimSays(3, hotline.TrafficEnded), requestToStop(4)},
			[]ChangeKind{asked, ChangeEnded, ChangeRelapse, asked}, "", false},
		"request retracted": {[]Statement{done, complaint, retractionOf(4, stop)}, []ChangeKind{asked, ChangeContradiction}, SaidStopped, true},
	} {
		h := fileOf(append([]Statement{stop}, c.then...)...).Between("XB", "XA").History
		if !slices.EqualFunc(h.Changes, c.changes, func(x Change, k ChangeKind) bool { return x.Kind == k }) ||
			h.LastAnswer != c.answer || h.ContinuesWithdrawn != c.withdrawn {
			t.Errorf("%s: %+v", name, h)
		}
	}
}

// Promise: only traffic that is later than an end, and than all that its author has named, brings
// an attack back. Each way in which it was reported needs its own end, unless the victim ends it.
func TestWhatOutlastsAnEnd(t *testing.T) {
	reportsTraffic := func(n byte, seen hotline.Time) Statement {
		x := said(n, "XA", hotline.KindSupplement, 1, hotline.Time(n))
		x.Body = &hotline.Supplement{Traffic: &hotline.Traffic{Rows: []hotline.TrafficRow{{Source: "a", First: seen}}}}
		return x
	}
	ended, final, report := victimSays(5, hotline.TrafficEnded), said(7, "XA", hotline.KindFinal, 1, 7), thirdReport(2, stateOngoing, "a")
	for name, c := range map[string]struct {
		then []Statement
		want Traffic
		says hotline.Confirmation
	}{
		"seen until the end":              {[]Statement{ended, victimAdds(9, "a", 5)}, Ended, hotline.TrafficEnded},
		"seen after the end":              {[]Statement{ended, victimAdds(9, "a", 6)}, Seen, hotline.TrafficContinues},
		"seen without an end":             {[]Statement{victimAdds(9, "a", 6)}, Seen, 0},
		"repeated without a time":         {[]Statement{victimAdds(9, "a", 0)}, Reported, 0},
		"reported until the end":          {[]Statement{ended, reportsTraffic(9, 5)}, Ended, hotline.TrafficEnded},
		"reported after the end":          {[]Statement{ended, reportsTraffic(9, 6)}, Reported, hotline.TrafficEnded},
		"a postdated row is copied":       {[]Statement{reportsTraffic(2, 6), ended, reportsTraffic(9, 6)}, Ended, hotline.TrafficEnded},
		"only the warning is ended":       {[]Statement{report, final}, Reported, 0},
		"the victim has ended the report": {[]Statement{report, ended, warningOf(6, "b"), final}, ReportedEnded, hotline.TrafficEnded},
	} {
		a := fileOf(append([]Statement{warningOf(1, "a")}, c.then...)...).Between("XB", "XA")
		if a.Traffic != c.want || a.Says != c.says {
			t.Errorf("%s: %s, and the victim says %v; want %s and %v", name, a.Traffic, a.Says, c.want, c.says)
		}
	}
}

// Promise: a question begins no attack, but a complaint after it does. Attacks are listed as they
// began, and the victims' words with the complaints first.
func TestOrderOfAttacks(t *testing.T) {
	other := requestToStop(2)
	other.From = "XC"
	f := fileOf(victimAsks(1), other, victimSays(3, hotline.TrafficContinues))
	if list := f.Attacks(); len(list) != 2 || numberOf(list[0].Began) != 2 || numberOf(list[1].Began) != 3 {
		t.Errorf("attacks: %+v", list)
	}
	if words := f.Words("XA"); words[0].Peer("XA") != "XB" || words[0].Peer("XB") != "XA" {
		t.Errorf("words: %+v", words)
	}
}

// Promise: later small talk displaces neither the request nor its list.
func TestRequestOutranksAQuestion(t *testing.T) {
	a := fileOf(requestToStop(1, "a"), victimAsks(2), said(3, "XB", hotline.KindInformation, 0, 3)).Between("XB", "XA")
	if numberOf(a.About) != 1 || len(a.Lists) != 1 {
		t.Errorf("about statement %d, with %d lists", numberOf(a.About), len(a.Lists))
	}
}

// Promise: the addressee of a third state's report is the origin only if no other state is named.
func TestOriginsOfAReport(t *testing.T) {
	for want, concerned := range map[hotline.Party][]hotline.Party{"XB": {"XB"}, "XC": {"XB", "XC"}} {
		report := thirdReport(1, stateOngoing)
		report.Body = &hotline.ThirdPartyReport{Concerned: concerned}
		if got := fileOf(report).Attacks()[0].Origins; !slices.Equal(got, []hotline.Party{want}) {
			t.Errorf("%v are concerned: origins %v, want %s", concerned, got, want)
		}
	}
}
