package casefile

import (
	"slices"
	"testing"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
)

// said returns statement number n between XA and XB, which refers to number re. A final report
// says "ended".
func said(n byte, from hotline.Party, k hotline.Kind, re byte, issued hotline.Time, listed ...string) Statement {
	to := map[hotline.Party]hotline.Party{"XA": "XB", "XB": "XA"}[from]
	facts := hotline.Facts{Indicators: listed}
	if k == hotline.KindFinal {
		facts.State = stateEnded
	}
	return Statement{ID: hotline.ID{n}, Re: hotline.ID{re}, Kind: k, From: from, To: []hotline.Party{to}, Time: issued,
		Issued: issued, Index: uint64(n), Status: hotline.Actual, Body: &hotline.Supplement{Facts: facts}}
}

// Promise: only the asker's last word ends its request to stop, or else 30 days of silence.
func TestTheAskerHasTheLastWord(t *testing.T) {
	convention := new(hotline.SignedConvention)
	convention.Parties = []hotline.Member{{Party: "XA"}, {Party: "XB"}}
	ask := func(n byte, word hotline.Confirmation) []Statement {
		at := hotline.Time(n)
		list := []Statement{said(n, "XB", hotline.KindInquiry, 0, at), said(n+1, "XA", hotline.KindReply, n, at+1),
			said(n+2, "XB", hotline.KindInformation, n, at+2)}
		list[0].Requests, list[1].Disposition, list[2].Confirms = []hotline.Request{hotline.RequestStop}, hotline.Conclusive, word
		return list
	}
	for name, c := range map[string]struct {
		then []Statement
		now  hotline.Time
		want Stage
	}{
		"29 days later":              {nil, Silence / 30 * 29, Open},
		"31 days later":              {nil, Silence / 30 * 31, Unconfirmed},
		"retracted by the other":     {[]Statement{said(4, "XA", hotline.KindRetract, 3, 4)}, 9, Open},
		"retracted by the asker":     {[]Statement{said(4, "XB", hotline.KindRetract, 3, 4)}, 9, Open},
		"another demand retracted":   {append(ask(4, hotline.TrafficContinues), said(7, "XB", hotline.KindRetract, 4, 7)), 9, Open},
		"ended after another demand": {ask(4, hotline.TrafficEnded), 9, Settled},
	} {
		f := New(hotline.CaseID{Party: "XB", ID: hotline.ID{1}}, append(ask(1, hotline.TrafficContinues), c.then...))
		for _, self := range []hotline.Party{"XA", "XB"} {
			if got := f.Stage(Viewpoint{Self: self, Now: c.now, Convention: convention}, nil); got != c.want {
				t.Errorf("%s: %s for %s, want %s", name, got, self, c.want)
			}
		}
	}
}

// Promise: only a victim's newest phrase or confirmation is its word, no report or retraction of
// the warner outweighs it, and an end is not shown as known while a later message is unread.
func TestTheVictimHasTheLastWord(t *testing.T) {
	convention := new(hotline.SignedConvention)
	convention.Parties = []hotline.Member{{Party: "XA"}, {Party: "XB"}}
	const continues, ended = hotline.TrafficContinues, hotline.TrafficEnded
	text := func(n byte, from hotline.Party, words string) Statement {
		x := said(n, from, hotline.KindText, 0, hotline.Time(n))
		x.Phrase, x.Read = PhraseIn(x.Kind, &hotline.Note{Text: words}), true
		return x
	}
	stop := said(6, "XB", hotline.KindInquiry, 0, 6)
	stop.Requests, stop.Read = []hotline.Request{hotline.RequestStop}, true
	logs := said(6, "XA", hotline.KindInquiry, 0, 6)
	logs.Requests = []hotline.Request{hotline.RequestPreserve}
	goesOn, hasEnded := text(4, "XB", " "+Phrase(continues)+"\r\n"), text(5, "XB", Phrase(ended))
	for name, c := range map[string]struct {
		then []Statement
		says hotline.Confirmation
		step Action // of the warner
		want Stage
	}{
		"silence":                  {nil, 0, "", Closed},
		"it continues":             {[]Statement{goesOn}, continues, LookAgain, Open},
		"answered":                 {[]Statement{goesOn, text(5, "XA", "We are investigating.")}, continues, AwaitEnd, Open},
		"the warner's own end":     {[]Statement{goesOn, text(5, "XA", Phrase(ended))}, continues, AwaitEnd, Open},
		"the warner's own word":    {[]Statement{text(4, "XA", Phrase(continues))}, 0, "", Closed},
		"the warner asks for logs": {[]Statement{logs, text(7, "XA", Phrase(continues))}, 0, "", Closed},
		"warning retracted":        {[]Statement{goesOn, said(5, "XA", hotline.KindRetract, 1, 5)}, continues, LookAgain, Open},
		"phrase retracted":         {[]Statement{goesOn, said(5, "XB", hotline.KindRetract, 4, 5)}, 0, "", Closed},
		"a quotation":              {[]Statement{text(4, "XB", "Did we say: "+Phrase(continues))}, 0, "", Closed},
		"the end overtakes":        {[]Statement{hasEnded, goesOn}, ended, "", Closed},
		"unread after the end":     {[]Statement{hasEnded, said(6, "XB", hotline.KindText, 0, 6)}, 0, "", Closed},
		"asked after the end":      {[]Statement{hasEnded, stop}, 0, "", Open},
	} {
		f := New(hotline.CaseID{Party: "XA"}, append([]Statement{said(1, "XA", hotline.KindAlert, 0, 1),
			said(2, "XA", hotline.KindFinal, 1, 2), said(3, "XB", hotline.KindAcknowledgement, 2, 3)}, c.then...))
		for _, self := range []hotline.Party{"XA", "XB"} {
			v, words := Viewpoint{Self: self, Now: 9, Convention: convention}, f.Words(self)
			if len(words) != 1 || words[0].Victim != "XB" || words[0].Known() != (c.says != 0) ||
				words[0].Known() && words[0].Says != c.says || f.Stage(v, nil) != c.want {
				t.Errorf("%s, for %s: %s, %+v", name, self, f.Stage(v, nil), words)
			}
			var step Action
			for _, s := range f.Steps(v) {
				step = s.Do
			}
			if want := map[bool]Action{true: ConfirmEnd}[c.says == continues]; self == "XA" && step != c.step || self == "XB" && step != want {
				t.Errorf("%s: the step of %s is %q", name, self, step)
			}
		}
	}
}

// Promise: the parts of a correction are grouped in any order of arrival. A retraction that takes
// back the whole warning, or has other authors, is never passed off as one.
func TestCorrectionsAreGroupedByTheirHeaders(t *testing.T) {
	alert, again := said(1, "XA", hotline.KindAlert, 0, 10, "a", "b"), said(2, "XA", hotline.KindAlert, 0, 99, "a")
	supplement, retraction := said(3, "XA", hotline.KindSupplement, 1, 100, "a"), said(4, "XA", hotline.KindRetract, 1, 100)
	for _, list := range [][]Statement{{alert, again, supplement, retraction}, {retraction, supplement, alert, again}} {
		found := New(hotline.CaseID{}, list).Corrections()
		if len(found) != 1 || len(found[0].Parts()) != 3 || !found[0].Stands() {
			t.Fatalf("corrections: %+v", found)
		}
		if wrong, known := found[0].Wrong(); !known || !slices.Equal(wrong, []string{"b"}) {
			t.Errorf("wrong: %q, known: %v", wrong, known)
		}
	}
	byOthers := retraction
	byOthers.Authors = []keys.ID{{1}}
	for _, list := range [][]Statement{{alert, supplement, retraction}, {alert, again, supplement, byOthers}} {
		if found := New(hotline.CaseID{}, list).Corrections(); found != nil {
			t.Errorf("grouped: %+v", found[0])
		}
	}
}

// Promise: we are told to retract what we passed back, if the further party no longer says it.
func TestARetractedResultGoesBackAlongTheTrail(t *testing.T) {
	reply := func(n byte, from hotline.Party, re byte, result hotline.Result) Statement {
		x := said(n, from, hotline.KindReply, re, hotline.Time(n))
		x.Disposition, x.Outcomes = hotline.Conclusive, []hotline.Outcome{{Request: hotline.RequestStop, Result: result}}
		return x
	}
	file := func(list ...Statement) *File {
		list[0].Requests = []hotline.Request{hotline.RequestStop}
		for i := range list {
			if list[i].Index = uint64(list[i].ID[0]); list[i].From == "XC" {
				list[i].To = []hotline.Party{"XA"}
			}
		}
		return New(hotline.CaseID{ID: list[0].ID}, list)
	}
	onward, done := said(3, "XA", hotline.KindInquiry, 1, 3), reply(5, "XA", 1, hotline.ResultDone)
	onward.To = []hotline.Party{"XC"}
	asked := said(1, "XB", hotline.KindInquiry, 0, 1)
	theirs := []Statement{onward, reply(4, "XC", 3, hotline.ResultDone), said(6, "XC", hotline.KindRetract, 4, 6)}
	for name, c := range map[string]struct {
		ours *File
		then []Statement
		want Action
	}{
		"in a reply":       {file(asked, done), nil, RetractResult},
		"in a text":        {file(asked, reply(2, "XA", 1, hotline.ResultLeadsOn), said(5, "XA", hotline.KindText, 1, 5)), nil, RetractResult},
		"another result":   {file(asked, done), []Statement{reply(7, "XC", 3, hotline.ResultRefused)}, RetractResult},
		"the same again":   {file(asked, done), []Statement{reply(7, "XC", 3, hotline.ResultDone)}, PassBack},
		"retracted by us":  {file(asked, done, said(7, "XA", hotline.KindRetract, 5, 7)), nil, Wait},
		"our own, earlier": {file(asked, reply(2, "XA", 1, hotline.ResultDone)), nil, Wait},
		"our own, later":   {file(asked, reply(7, "XA", 1, hotline.ResultDone)), nil, Wait},
	} {
		s := c.ours.Next(Viewpoint{Self: "XA", Linked: []*File{file(slices.Concat(theirs, c.then)...)}}, asked.ID)
		if s == nil || s.Do != c.want || s.Do == RetractResult && s.About.ID != done.ID {
			t.Errorf("%s: %+v, want %s", name, s, c.want)
		}
	}
}

// Promise: a further state's result waits to be passed back until we give an outcome for the same
// request. A reply that we are still working on it tells the victim nothing.
func TestOnlyAnOutcomePassesAResultBack(t *testing.T) {
	interim := func(n byte, from hotline.Party, re byte, outcomes ...hotline.Outcome) Statement {
		x := said(n, from, hotline.KindReply, re, hotline.Time(n))
		x.Disposition, x.Outcomes = hotline.Interim, outcomes
		return x
	}
	refused := hotline.Outcome{Request: hotline.RequestStop, Result: hotline.ResultRefused}
	preserved := hotline.Outcome{Request: hotline.RequestPreserve, Result: hotline.ResultDone}
	asked, onward := said(1, "XB", hotline.KindInquiry, 0, 1), said(2, "XA", hotline.KindInquiry, 1, 2)
	asked.Requests = []hotline.Request{hotline.RequestStop, hotline.RequestPreserve}
	onward.Requests, onward.To = asked.Requests, []hotline.Party{"XC"}
	answer := interim(3, "XC", 2, refused)
	answer.To = []hotline.Party{"XA"}
	v := Viewpoint{Self: "XA", Linked: []*File{New(hotline.CaseID{ID: onward.ID}, []Statement{onward, answer})}}
	for name, c := range map[string]struct {
		ours Statement
		want Action
	}{
		"no outcome":      {interim(4, "XA", 1), PassBack},
		"another request": {interim(4, "XA", 1, preserved), PassBack},
		"the refusal":     {interim(4, "XA", 1, refused), Wait},
	} {
		s := New(hotline.CaseID{ID: asked.ID}, []Statement{asked, c.ours}).Next(v, asked.ID)
		if s == nil || s.Do != c.want {
			t.Errorf("%s: %+v, want %s", name, s, c.want)
		}
	}
}
