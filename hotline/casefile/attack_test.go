package casefile

import (
	"slices"
	"testing"

	"example.org/hotline/hotline"
)

func requestToStop(id byte, sources ...string) Statement {
	x := said(id, "XB", hotline.KindInquiry, 0, hotline.Time(id))
	x.Requests, x.Body, x.Read = []hotline.Request{hotline.RequestStop}, &hotline.Inquiry{Indicators: sources}, true
	return x
}

func victimSays(id byte, says hotline.Confirmation) Statement {
	x := said(id, "XB", hotline.KindText, 0, hotline.Time(id))
	x.Phrase, x.Read = says, true
	return x
}

// thirdReport is XA's report to XB of an attack from XC.
func thirdReport(id byte, state uint8, sources ...string) Statement {
	x := said(id, "XA", hotline.KindThirdPartyReport, 0, hotline.Time(id))
	x.Body = &hotline.ThirdPartyReport{Facts: hotline.Facts{State: state, Indicators: sources}, Concerned: []hotline.Party{"XC"}}
	return x
}

// Promise: an attack leaves the list in four ways, and a reply is none of them.
func TestAttackGoesOnUntilItIsEnded(t *testing.T) {
	const continues, ended = hotline.TrafficContinues, hotline.TrafficEnded
	alert, final := said(1, "XA", hotline.KindAlert, 0, 1), said(2, "XA", hotline.KindFinal, 1, 2)
	over := said(2, "XA", hotline.KindProgress, 1, 2)
	over.Body = &hotline.Progress{State: stateEnded}
	stop, report, unread := requestToStop(3), thirdReport(1, 1), said(6, "XB", hotline.KindText, 0, 6)
	reply := func(result hotline.Result) Statement {
		x := said(4, "XA", hotline.KindReply, 3, 4)
		x.Disposition, x.Outcomes = hotline.Conclusive, []hotline.Outcome{{Request: hotline.RequestStop, Result: result}}
		return x
	}
	done := reply(hotline.ResultDone)
	for name, c := range map[string]struct {
		list  []Statement
		state AttackState
		end   End
		mover hotline.Party
	}{
		"a warning":            {[]Statement{alert}, Warned, "", "XA"},
		"its final report":     {[]Statement{alert, final}, Warned, ReportedEnded, ""},
		"the state ended":      {[]Statement{alert, over}, Warned, ReportedEnded, ""},
		"an unread message":    {[]Statement{alert, final, unread}, Warned, "", "XA"},
		"the victim's end":     {[]Statement{alert, victimSays(5, ended)}, Warned, Ended, ""},
		"still seen":           {[]Statement{alert, final, victimSays(5, continues)}, StillSeen, "", "XA"},
		"warning retracted":    {[]Statement{alert, said(2, "XA", hotline.KindRetract, 1, 2)}, Warned, TakenBack, ""},
		"asked, and retracted": {[]Statement{alert, stop, said(4, "XA", hotline.KindRetract, 1, 4)}, Asked, "", "XA"},
		"request retracted":    {[]Statement{stop, said(4, "XB", hotline.KindRetract, 3, 4)}, Asked, TakenBack, ""},
		"asked after the end":  {[]Statement{alert, victimSays(2, ended), stop}, Asked, "", "XA"},
		"done":                 {[]Statement{alert, final, stop, done}, SaidStopped, "", "XB"},
		"done, and objected":   {[]Statement{stop, done, victimSays(5, continues)}, StillSeen, "", "XA"},
		"done, and confirmed":  {[]Statement{stop, done, victimSays(5, ended)}, SaidStopped, Ended, ""},
		"declined":             {[]Statement{stop, reply(hotline.ResultRefused)}, Declined, "", "XB"},
		"not found":            {[]Statement{stop, reply(hotline.ResultNotFound)}, NotFound, "", "XB"},
		"a third state":        {[]Statement{report}, Reported, "", "XB"},
		"its end":              {[]Statement{report, thirdReport(2, stateEnded)}, Reported, ReportedEnded, ""},
		"its end, still seen":  {[]Statement{thirdReport(1, stateEnded), victimSays(5, continues)}, StillSeen, "", "XB"},
		"the end told to it":   {[]Statement{report, victimSays(5, ended)}, Reported, Ended, ""},
	} {
		f := New(hotline.CaseID{}, c.list)
		for _, self := range []hotline.Party{"XA", "XB"} {
			v := viewpointOf(self)
			list := f.AttacksFor(v, false)
			if len(list) != 1 {
				t.Fatalf("%s: %d attacks for %s", name, len(list), self)
			}
			a := list[0]
			if a.Victim != "XB" || a.State != c.state || a.End != c.end || a.GoesOn() != slices.Contains(a.Movers, c.mover) {
				t.Errorf("%s: %q, end %q, movers %q for %s", name, a.State, a.End, a.Movers, self)
			}
			v.Now = 2 * Silence
			if silent := f.AttacksFor(v, false)[0]; (silent.End == EndNotConfirmed) != a.GoesOn() || f.AttacksFor(v, true)[0].End != a.End {
				t.Errorf("%s: after a long silence, the end is %q", name, silent.End)
			}
		}
	}
}

// Promise: an end counts until the reporter has news of the attack. A reader without bodies keeps
// the end, and knows when it is in doubt.
func TestAttackResumesOnNews(t *testing.T) {
	report := func(id byte, k hotline.Kind, state uint8, sources ...string) Statement {
		x := said(id, "XA", k, 0, hotline.Time(id))
		x.Body = &hotline.Supplement{Facts: hotline.Facts{State: state, Indicators: sources}}
		return x
	}
	more := func(id byte, sources ...string) Statement {
		return report(id, hotline.KindSupplement, stateOngoing, sources...)
	}
	seenAt := func(at hotline.Time) Statement {
		x := more(6)
		x.Body.(*hotline.Supplement).Traffic = &hotline.Traffic{Rows: []hotline.TrafficRow{{Source: "a", First: at}}}
		return x
	}
	final := func(id byte) Statement { return report(id, hotline.KindFinal, stateEnded, "a") }
	ended := func(id byte) Statement { return victimSays(id, hotline.TrafficEnded) }
	alert := report(1, hotline.KindAlert, stateOngoing, "a")
	correction := []Statement{report(8, hotline.KindAlert, stateOngoing), report(9, hotline.KindSupplement, stateEnded, "b"),
		said(10, "XA", hotline.KindRetract, 1, 9)}
	for name, c := range map[string]struct {
		list []Statement
		end  End
	}{
		"a new source":          {[]Statement{alert, ended(4), more(5, "a", "b")}, ""},
		"after a request":       {[]Statement{alert, requestToStop(2), ended(4), more(5, "b")}, ""},
		"a copy":                {[]Statement{alert, ended(4), more(5, "a")}, Ended},
		"a copy of the news":    {[]Statement{alert, ended(4), more(5, "b"), more(6, "b")}, ""},
		"overtaken":             {[]Statement{alert, ended(4), more(3, "b")}, Ended},
		"seen before the end":   {[]Statement{alert, ended(4), seenAt(3)}, Ended},
		"seen after the end":    {[]Statement{alert, ended(4), seenAt(5)}, ""},
		"news retracted":        {[]Statement{alert, ended(4), more(5, "b"), said(6, "XA", hotline.KindRetract, 5, 6)}, Ended},
		"ended again":           {[]Statement{alert, ended(4), more(5, "b"), ended(6), more(7, "b")}, Ended},
		"reported ended again":  {[]Statement{alert, ended(4), more(5, "b"), final(6)}, ReportedEnded},
		"a final after the end": {[]Statement{alert, ended(4), final(6)}, Ended},
		"ongoing after a final": {[]Statement{alert, final(2), more(5, "a")}, ""},
		"a correction":          {append([]Statement{alert, ended(4)}, correction...), Ended},
		"a third state adds":    {[]Statement{thirdReport(1, stateOngoing, "a"), ended(4), added(5, "b")}, ""},
	} {
		a := New(hotline.CaseID{}, c.list).Attacks()[0]
		if a.End != c.end || a.GoesOn() != (a.State == Resumed) || a.GoesOn() != (a.Movers != nil) {
			t.Errorf("%s: %q, end %q, movers %q", name, a.State, a.End, a.Movers)
		}
		for n := range c.list {
			c.list[n].Body = nil
		}
		if sealed := New(hotline.CaseID{}, c.list).Attacks()[0]; sealed.GoesOn() || a.GoesOn() && !sealed.MayResume {
			t.Errorf("%s, without bodies: end %q, may resume: %v", name, sealed.End, sealed.MayResume)
		}
	}
}

// Promise: a victim's own requests stand for a third state's report only if they name all its
// sources, and had not ended before it came.
func TestReportIsTakenUpByItsSources(t *testing.T) {
	reported := New(hotline.CaseID{}, []Statement{thirdReport(5, 1, "a", "b")}).Attacks()[0]
	for name, c := range map[string]struct {
		list []Statement
		want bool
	}{
		"all":          {[]Statement{requestToStop(6, "a", "b")}, true},
		"one":          {[]Statement{requestToStop(6, "a")}, false},
		"ended since":  {[]Statement{requestToStop(6, "a", "b"), victimSays(7, hotline.TrafficEnded)}, true},
		"ended before": {[]Statement{requestToStop(1, "a", "b"), victimSays(2, hotline.TrafficEnded)}, false},
	} {
		if got := reported.IsTakenUpBy(New(hotline.CaseID{}, c.list).Attacks()); got != c.want {
			t.Errorf("%s: %v", name, got)
		}
	}
}

// added is what a third state adds to its report.
func added(id byte, sources ...string) Statement {
	x := said(id, "XA", hotline.KindInformation, 0, hotline.Time(id))
	x.Body, x.Read = &hotline.Information{Facts: &hotline.Facts{Indicators: sources}}, true
	return x
}

// Promise: a source that was added to a report needs a request too. An earlier end still counts for
// the others.
func TestAddedSourceNeedsARequest(t *testing.T) {
	attacks := func(list ...Statement) []Attack { return New(hotline.CaseID{}, list).Attacks() }
	live, ended := attacks(requestToStop(2, "a")), attacks(requestToStop(2, "a"), victimSays(3, hotline.TrafficEnded))
	for _, addition := range []Statement{added(5, "b"), thirdReport(5, 1, "b")} {
		a, second := attacks(thirdReport(1, 1, "a"), addition)[0], attacks(requestToStop(6, "b"))
		if a.IsTakenUpBy(live) || a.IsTakenUpBy(ended) || a.IsTakenUpBy(second) || !a.IsTakenUpBy(append(second, ended...)) {
			t.Errorf("%s: the sources are %q", addition.Kind, a.Sources())
		}
	}
}

// Promise: the state in the middle of a trail is asked to pass the victim's end on, until it has.
func TestEndIsPassedOn(t *testing.T) {
	asked, onward, reply := requestToStop(1), said(2, "XA", hotline.KindInquiry, 1, 2), said(3, "XA", hotline.KindReply, 2, 3)
	onward.To, onward.Requests = []hotline.Party{"XC"}, asked.Requests
	reply.From, reply.To, reply.Disposition = "XC", []hotline.Party{"XA"}, hotline.Conclusive
	told := said(5, "XA", hotline.KindInformation, 2, 5)
	told.To, told.Confirms = onward.To, hotline.TrafficEnded
	v := viewpointOf("XA", New(hotline.CaseID{}, []Statement{asked, victimSays(4, hotline.TrafficEnded)}))
	for want, list := range map[bool][]Statement{true: {onward, reply}, false: {onward, reply, told}} {
		f := New(hotline.CaseID{Party: "XA", ID: onward.ID}, list)
		if got := slices.ContainsFunc(f.Steps(v), func(s Step) bool { return s.Do == RelayEnd }); got != want || !f.Attacks()[0].PassedOn {
			t.Errorf("steps %+v, want the end passed on: %v", f.Steps(v), want)
		}
	}
}
