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

// victimAdds is XB's information about traffic that it has seen at a time.
func victimAdds(id byte, source string, seen hotline.Time) Statement {
	x := said(id, "XB", hotline.KindInformation, 0, hotline.Time(id))
	x.Body, x.Read = &hotline.Information{Traffic: &hotline.Traffic{Rows: []hotline.TrafficRow{{Source: source, First: seen}}}}, true
	return x
}

const stateOngoing = 1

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
	stop, report, unread := requestToStop(3, "a"), thirdReport(1, 1), said(6, "XB", hotline.KindText, 0, 6)
	reply := func(result hotline.Result) Statement {
		x := said(4, "XA", hotline.KindReply, 3, 4)
		x.Disposition, x.Outcomes = hotline.Conclusive, []hotline.Outcome{{Request: hotline.RequestStop, Result: result}}
		return x
	}
	done := reply(hotline.ResultDone)
	refused, postDated := reply(hotline.ResultRefused), done
	postDated.Issued = 99
	goesOn, hasEnded := victimSays(5, continues), victimSays(5, ended)
	corrected := func(list ...Statement) []Statement {
		return append(list, requestToStop(8, "b"), said(9, "XB", hotline.KindRetract, 3, 8))
	}
	confirmed := said(5, "XB", hotline.KindInformation, 3, 5)
	confirmed.Confirms = continues
	dropsStop := corrected(stop) // as a desk of version 0.8 may
	dropsStop[1].Requests = []hotline.Request{hotline.RequestPreserve}
	correctsAddition := []Statement{stop, victimAdds(5, "b", 2), done, victimAdds(8, "c", 2), said(9, "XB", hotline.KindRetract, 5, 8)}
	doneAnew := said(10, "XA", hotline.KindReply, 8, 10)
	doneAnew.Disposition, doneAnew.Outcomes = done.Disposition, done.Outcomes
	for name, c := range map[string]struct {
		list    []Statement
		traffic Traffic
		answer  Answer
		mover   hotline.Party
		claim   ChangeKind
	}{
		"a warning":               {[]Statement{alert}, Reported, "", "XA", 0},
		"its final report":        {[]Statement{alert, final}, ReportedEnded, "", "", 0},
		"the state ended":         {[]Statement{alert, over}, ReportedEnded, "", "", 0},
		"an unread message":       {[]Statement{alert, final, unread}, Unclear, "", "XA", 0},
		"the victim's end":        {[]Statement{alert, hasEnded}, Ended, "", "", 0},
		"still seen":              {[]Statement{alert, final, goesOn}, Seen, "", "XA", 0},
		"warning retracted":       {[]Statement{alert, said(2, "XA", hotline.KindRetract, 1, 2)}, TakenBack, "", "", 0},
		"asked, and retracted":    {[]Statement{alert, stop, said(4, "XA", hotline.KindRetract, 1, 4)}, Seen, Awaited, "XA", 0},
		"request retracted":       {[]Statement{stop, said(4, "XB", hotline.KindRetract, 3, 4)}, TakenBack, "", "", 0},
		"asked after the end":     {[]Statement{alert, victimSays(2, ended), stop}, Seen, Awaited, "XA", ChangeRelapse},
		"done":                    {[]Statement{alert, final, stop, done}, Seen, SaidStopped, "XB", 0},
		"done, and objected":      {[]Statement{stop, done, goesOn}, Seen, SaidStopped, "XA", ChangeContradiction},
		"done, with a false date": {[]Statement{stop, postDated, goesOn}, Seen, SaidStopped, "XA", ChangeContradiction},
		"done, and retracted":     {[]Statement{stop, done, goesOn, said(6, "XA", hotline.KindRetract, 4, 6)}, Seen, Awaited, "XA", ChangeContradiction},
		"done, and confirmed":     {[]Statement{stop, done, hasEnded}, Ended, "", "", ChangeEnded},
		"declined":                {[]Statement{stop, refused}, Seen, Declined, "XB", 0},
		"declined, and objected":  {[]Statement{stop, refused, goesOn}, Seen, Declined, "XA", 0},
		"not found":               {[]Statement{stop, reply(hotline.ResultNotFound)}, Seen, NotFound, "XB", 0},
		"a third state":           {[]Statement{report}, Reported, "", "XB", 0},
		"its end":                 {[]Statement{report, thirdReport(2, stateEnded)}, ReportedEnded, "", "", 0},
		"its end, still seen":     {[]Statement{thirdReport(1, stateEnded), goesOn}, Seen, "", "XB", 0},
		"the end told to it":      {[]Statement{report, hasEnded}, Ended, "", "", 0},

		"a relapse":                                {[]Statement{stop, done, hasEnded, victimSays(6, continues)}, Seen, "", "XA", ChangeRelapse},
		"a new warning after the end":              {[]Statement{stop, hasEnded, said(6, "XA", hotline.KindAlert, 0, 6)}, Reported, "", "XA", ChangeEnded},
		"fresh traffic after the end":              {[]Statement{stop, done, hasEnded, victimAdds(7, "a", 6)}, Seen, "", "XA", ChangeRelapse},
		"old traffic after the end":                {[]Statement{stop, done, hasEnded, victimAdds(7, "b", 2)}, Ended, "", "", ChangeEnded},
		"fresh traffic after done":                 {[]Statement{stop, postDated, victimAdds(7, "a", 6)}, Seen, SaidStopped, "XA", ChangeContradiction},
		"a new source with old times after done":   {[]Statement{stop, done, victimAdds(7, "b", 2)}, Seen, Awaited, "XA", 0},
		"a known source with old times after done": {[]Statement{stop, done, victimAdds(7, "a", 2)}, Seen, SaidStopped, "XB", 0},

		"a correction after continues":     {corrected(stop, done, confirmed), Seen, SaidStopped, "XA", ChangeContradiction},
		"a correction after a refusal":     {corrected(stop, refused), Seen, Declined, "XA", 0},
		"a correction after the end":       {corrected(stop, done, hasEnded), Ended, "", "", ChangeEnded},
		"a correction without the request": {dropsStop, Seen, Awaited, "XA", 0},
		"a correction is retracted":        {append(corrected(stop), said(10, "XB", hotline.KindRetract, 8, 10)), TakenBack, "", "", 0},

		"another source after done":        {corrected(stop, done), Seen, Awaited, "XA", 0},
		"another source after not ours":    {corrected(stop, reply(hotline.ResultNotOurs)), Seen, Awaited, "XA", 0},
		"another source in an addition":    {correctsAddition, Seen, Awaited, "XA", 0},
		"another source crosses done":      {append(corrected(stop), done), Seen, Awaited, "XA", 0},
		"another source crosses a refusal": {append(corrected(stop), refused), Seen, Declined, "XB", 0},
		"another source is stopped":        {append(corrected(stop, done), doneAnew), Seen, SaidStopped, "XB", 0},
		"one source less after done":       {corrected(requestToStop(3, "a", "b"), done), Seen, SaidStopped, "XB", 0},
	} {
		f := New(hotline.CaseID{}, c.list)
		for _, self := range []hotline.Party{"XA", "XB"} {
			v := viewpointOf(self)
			list := f.AttacksFor(v, false)
			if len(list) != 1 {
				t.Fatalf("%s: %d attacks for %s", name, len(list), self)
			}
			a := list[0]
			if a.Victim != "XB" || a.Traffic != c.traffic || a.Answer != c.answer || a.Claim.Kind != c.claim ||
				a.GoesOn() != slices.Contains(a.Movers, c.mover) {
				t.Errorf("%s: %q, answer %q, claim %d, movers %q for %s", name, a.Traffic, a.Answer, a.Claim.Kind, a.Movers, self)
			}
			v.Now = 2 * Silence
			if silent := f.AttacksFor(v, false)[0]; (silent.Traffic == EndNotConfirmed) != a.GoesOn() || f.AttacksFor(v, true)[0].Traffic != a.Traffic {
				t.Errorf("%s: after a long silence, the end is %q", name, silent.Traffic)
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
		list    []Statement
		traffic Traffic
	}{
		"a new source":          {[]Statement{alert, ended(4), more(5, "a", "b")}, Reported},
		"after a request":       {[]Statement{alert, requestToStop(2), ended(4), more(5, "b")}, Reported},
		"a copy":                {[]Statement{alert, ended(4), more(5, "a")}, Ended},
		"a copy of the news":    {[]Statement{alert, ended(4), more(5, "b"), more(6, "b")}, Reported},
		"overtaken":             {[]Statement{alert, ended(4), more(3, "b")}, Ended},
		"a final that goes on":  {[]Statement{alert, final(2), report(3, hotline.KindFinal, stateOngoing, "a")}, Reported},
		"news marked as ended":  {[]Statement{alert, final(2), report(3, hotline.KindSupplement, stateEnded, "b")}, Reported},
		"the origin adds":       {[]Statement{requestToStop(1, "a"), ended(4), added(5, "b")}, Reported},
		"seen before the end":   {[]Statement{alert, ended(4), seenAt(3)}, Ended},
		"seen after the end":    {[]Statement{alert, ended(4), seenAt(5)}, Reported},
		"news retracted":        {[]Statement{alert, ended(4), more(5, "b"), said(6, "XA", hotline.KindRetract, 5, 6)}, Ended},
		"ended again":           {[]Statement{alert, ended(4), more(5, "b"), ended(6), more(7, "b")}, Ended},
		"reported ended again":  {[]Statement{alert, ended(4), more(5, "b"), final(6)}, ReportedEnded},
		"a final after the end": {[]Statement{alert, ended(4), final(6)}, Ended},
		"ongoing after a final": {[]Statement{alert, final(2), more(5, "a")}, Reported},
		"a correction":          {append([]Statement{alert, ended(4)}, correction...), Ended},
		"a third state adds":    {[]Statement{thirdReport(1, stateOngoing, "a"), ended(4), added(5, "b")}, Reported},
	} {
		a := New(hotline.CaseID{}, c.list).Attacks()[0]
		if a.Traffic != c.traffic || a.GoesOn() != (a.Traffic == Reported && a.Resumed) || a.GoesOn() != (a.Movers != nil) {
			t.Errorf("%s: %q, movers %q", name, a.Traffic, a.Movers)
		}
		for n := range c.list {
			c.list[n].Body = nil
		}
		if sealed := New(hotline.CaseID{}, c.list).Attacks()[0]; sealed.GoesOn() || a.GoesOn() && !sealed.MayResume {
			t.Errorf("%s, without bodies: end %q, may resume: %v", name, sealed.Traffic, sealed.MayResume)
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

// Promise: an attack is as urgent as its gravest standing request. The phrase about human life
// marks it until that is retracted, or the attack ends.
func TestUrgencyOfAnAttack(t *testing.T) {
	first, second := requestToStop(1), requestToStop(2)
	first.Precedence, second.Precedence = hotline.Flash, hotline.Priority
	text := func(words string) Statement {
		x := said(3, "XB", hotline.KindText, 0, 3)
		x.Body, x.Read = &hotline.Note{Text: words}, true
		return x
	}
	lives := text("A hospital.\n" + PhraseLives)
	for name, c := range map[string]struct {
		then    []Statement
		urgency hotline.Precedence
		atRisk  bool
	}{
		"the phrase":        {[]Statement{lives}, hotline.Flash, true},
		"a quotation":       {[]Statement{text("Did you say: " + PhraseLives)}, hotline.Flash, false},
		"phrase retracted":  {[]Statement{lives, said(4, "XB", hotline.KindRetract, 3, 4)}, hotline.Flash, false},
		"request retracted": {[]Statement{lives, said(4, "XB", hotline.KindRetract, 1, 4)}, hotline.Priority, true},
		"ended":             {[]Statement{lives, victimSays(4, hotline.TrafficEnded)}, hotline.Flash, false},
	} {
		a := New(hotline.CaseID{}, append([]Statement{first, second}, c.then...)).Attacks()[0]
		if a.Urgency != c.urgency || (a.LifeAtRisk != nil) != c.atRisk {
			t.Errorf("%s: %s, life at risk: %v", name, a.Urgency, a.LifeAtRisk != nil)
		}
	}
}

// Promise: nobody is told to wait for a party that has left, or to write to it. Its attack does not
// count as ended.
func TestNoMoveAfterAPartyHasLeft(t *testing.T) {
	for _, pair := range [][]hotline.Party{{"XA", "XZ"}, {"XZ", "XA"}} {
		f := New(hotline.CaseID{}, []Statement{{ID: hotline.ID{1}, Kind: hotline.KindInquiry, From: pair[0], To: pair[1:],
			Requests: []hotline.Request{hotline.RequestStop}}})
		for _, self := range pair {
			if a := f.AttacksFor(viewpointOf(self), false)[0]; a.Movers != nil || !a.GoesOn() {
				t.Errorf("%v at %s: the traffic is %s, and %v must act", pair, self, a.Traffic, a.Movers)
			}
		}
	}
}
