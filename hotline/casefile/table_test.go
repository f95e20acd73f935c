package casefile

import (
	"cmp"
	"fmt"
	"slices"
	"testing"

	"example.org/hotline/hotline"
)

// eventsAt returns every event that can come next. Fresh traffic has the time now.
func eventsAt(a *Attack, now hotline.Time) (list []event) {
	for what := warns; what <= risksLife; what++ {
		x := &Statement{From: a.Victim, Time: now, Issued: now, Disposition: hotline.Conclusive, listed: []string{"a"}}
		if what < asks {
			x.From = a.Other
		}
		e := event{Statement: x, what: what, request: &Request{Statement: x}}
		switch what {
		case reports, reportsEnd, adds:
			list = append(list, e, event{Statement: x, what: what, news: true}, event{Statement: x, what: what, seenAt: now})
		case claims:
			list = append(list, event{Statement: x, what: what, answer: SaidStopped},
				event{Statement: x, what: what, answer: Marked, mark: MarksContained})
		case answers:
			for _, answer := range []Answer{SaidStopped, NotFound, NotOurs, LeadsOn, Declined, NoResult} {
				list = append(list, event{Statement: x, what: what, answer: answer, request: a.Stop})
			}
			list = append(list, event{Statement: &Statement{From: a.Other, Time: now}, what: what, answer: LeadsOn, request: a.Stop})
		case corrects:
			if a.Stop != nil {
				list = append(list, e)
			}
		default:
			list = append(list, e)
		}
	}
	for _, e := range list {
		e.void = true
		list = append(list, e)
	}
	return list
}

// shown is all of a state that a list or a form shows, but for its statements.
type shown struct {
	traffic                                 Traffic
	says                                    hotline.Confirmation
	answer                                  Answer
	move                                    Move
	asked, disputed, interim, unread, lives bool
}

func show(a Attack) shown {
	return shown{a.Traffic, a.Says, a.Answer, a.Move, a.Stop != nil, a.Disputed, a.Reply != nil && !a.Reply.isLast(),
		a.Unread > 0, a.LifeAtRisk != nil}
}

// Promise: the laws hold for every event in each state that can be reached.
func TestLawsHoldInEveryState(t *testing.T) {
	type key struct {
		shown
		claim              ChangeKind
		saidDone, reported bool
		newest             Meaning
	}
	f := new(File)
	queue := []Attack{{Victim: "XB", Other: "XA", file: f}, {Victim: "XB", Other: "XA", Report: new(Statement), file: f}}
	visited := map[key]bool{}
	for n := 0; n < len(queue); n++ {
		before := queue[n]
		before.Changes, before.answerable = nil, slices.Clip(before.answerable)
		for _, e := range eventsAt(&before, hotline.Time(n+1)) {
			a := before
			a.apply(e)
			if k := (key{show(a), a.Claim.Kind, a.done != nil, a.Report != nil, cmp.Or(a.LastWords...).Means}); !visited[k] {
				visited[k] = true
				queue = append(queue, a)
			}
			if law := brokenLaw(before, e, a); law != "" {
				t.Fatalf("%s: %+v, then %+v, gives %+v", law, show(before), e, show(a))
			}
		}
	}
	t.Log(len(visited), "states")
}

func brokenLaw(before Attack, e event, a Attack) string {
	isFresh := e.what == asks || e.what == saysContinues || e.what == warns || e.seenAt > 0 && before.Traffic != ""
	unchanged := show(a) == show(before)
	sameCourse := a.Traffic == before.Traffic && a.Stop == before.Stop && a.Changes == nil && a.Since == before.Since
	a.conclude()
	switch {
	case e.what == correctsSource && !sameCourse:
		return "a corrected source ends nothing, brings nothing back, and is no new request"
	case e.what == correctsSource && !e.void && a.IsCalmFor(a.Other):
		return "no state has done its part about a source that it did not know"
	case before.Traffic == Seen && a.Traffic != Seen && e.what != saysEnded:
		return "only the victim ends what it sees"
	case isFresh && !e.void && !a.GoesOn():
		return "fresh traffic puts an attack on the lists"
	case e.what == corrects && (!unchanged || a.Changes != nil || a.Since != before.Since):
		return "a correction changes only the sources"
	case e.void && !unchanged:
		return "what is retracted changes nothing"
	case a.GoesOn() != (len(a.Movers) == 1):
		return "one party must act in an attack that goes on"
	case a.GoesOn() && a.Report == nil && (a.LastWords[0].Answer != "") != (a.Movers[0] == a.Victim):
		return "the victim has the turn after an answer, and only then"
	case (e.news || e.seenAt > 0) && e.From == a.Other && !e.void && a.Reply != nil:
		return "a state's own news clears its answer"
	case a.hasEnded() && a.Answer != "":
		return "an answer is about traffic that goes on"
	case a.IsCalmFor(a.Other) && (a.Disputed || a.LifeAtRisk != nil):
		return "calm needs evidence"
	}
	return ""
}

// story is a case, with its own notes of the truth.
type story struct {
	list            []Statement
	request         byte // the newest to stop, or 0
	begun, answered bool
	seen            bool // the victim has seen traffic since it last said "ended"
	ended           bool // the victim has said "ended", and nobody has seen traffic since
}

// storyActs holds what the parties can do, as statement n. An act may add nothing.
var storyActs = map[string]func(s *story, n byte){
	"warn": func(s *story, n byte) {
		s.list = append(s.list, said(n, "XA", hotline.KindAlert, 0, hotline.Time(n), fmt.Sprint(n)))
		s.begun, s.ended = true, false
	},
	"ask": func(s *story, n byte) {
		s.request, s.begun, s.answered = n, true, false
		s.say(requestToStop(n, fmt.Sprint(n)), true)
	},
	"final":     func(s *story, n byte) { s.list = append(s.list, said(n, "XA", hotline.KindFinal, 0, hotline.Time(n))) },
	"done":      func(s *story, n byte) { s.reply(n, hotline.ResultDone) },
	"refuse":    func(s *story, n byte) { s.reply(n, hotline.ResultRefused) },
	"continues": func(s *story, n byte) { s.say(victimSays(n, hotline.TrafficContinues), true) },
	"ended":     func(s *story, n byte) { s.say(victimSays(n, hotline.TrafficEnded), false) },
	"add":       func(s *story, n byte) { s.say(victimAdds(n, fmt.Sprint(n), hotline.Time(n)), true) },
	"correct": func(s *story, n byte) {
		if s.request != 0 {
			s.list = append(s.list, requestToStop(n, "right"), said(n+1, "XB", hotline.KindRetract, s.request, hotline.Time(n)))
			s.request, s.answered = n, false
		}
	},
}

func (s *story) say(x Statement, seen bool) {
	s.list, s.seen, s.ended = append(s.list, x), seen, !seen
}

func (s *story) reply(n byte, result hotline.Result) {
	if s.request != 0 && !s.answered {
		x := said(n, "XA", hotline.KindReply, s.request, hotline.Time(n))
		x.Disposition, x.Outcomes = hotline.Conclusive, []hotline.Outcome{{Request: hotline.RequestStop, Result: result}}
		s.list, s.answered = append(s.list, x), true
	}
}

// Promise: in every short case, neither the order of arrival nor a false date decides whether an
// attack goes on. A reader without bodies never calls one over that is not.
func TestShortCasesReadAlike(t *testing.T) {
	var tell func(s story, acts []string)
	tell = func(s story, acts []string) {
		for name, act := range storyActs {
			next, acts := s, append(slices.Clip(acts), name)
			next.list = slices.Clone(s.list)
			act(&next, byte(10*len(acts)))
			if !next.begun || len(next.list) == len(s.list) {
				continue
			}
			if fault := next.misreading(); fault != "" {
				t.Fatalf("%v: %s", acts, fault)
			}
			if len(acts) < 4 {
				tell(next, acts)
			}
		}
	}
	tell(story{}, nil)
}

func (s *story) misreading() string {
	read := func(change func(list []Statement, i int)) Attack {
		list := slices.Clone(s.list)
		for i := range list {
			change(list, i)
		}
		return New(hotline.CaseID{}, list).Attacks()[0]
	}
	whole := read(func([]Statement, int) {})
	if s.seen != (whole.Traffic == Seen) || s.ended != (whole.Traffic == Ended) || (s.request != 0) != (whole.Stop != nil) {
		return fmt.Sprintf("%+v", show(whole))
	}
	for k := 2; k < len(s.list); k++ { // nothing is accepted before the case is open
		crossed := read(func(list []Statement, i int) {
			if i == k {
				list[i-1], list[i] = list[i], list[i-1]
			}
		})
		if crossed.Traffic != whole.Traffic || !slices.Equal(crossed.Sources(), whole.Sources()) {
			return fmt.Sprintf("if statement %d overtakes: %+v", k, show(crossed))
		}
	}
	for _, date := range []hotline.Time{1, 999} {
		dated := func(kinds ...hotline.Kind) Attack {
			return read(func(list []Statement, i int) {
				if slices.Contains(kinds, list[i].Kind) {
					list[i].Issued = date
				}
			})
		}
		// The date decides only whether the author's own news came after its reply.
		a := dated(hotline.KindReply)
		if a.Traffic != whole.Traffic || a.Claim.Kind != whole.Claim.Kind || whole.news == nil && show(a) != show(whole) {
			return fmt.Sprintf("with replies dated %d: %+v", date, show(a))
		}
		if a := dated(hotline.KindFinal, hotline.KindAlert); s.seen && a.Traffic != Seen {
			return fmt.Sprintf("with reports dated %d: %+v", date, show(a))
		}
	}
	for _, hasPhrases := range []bool{true, false} { // a node has them, an auditor does not
		sealed := read(func(list []Statement, i int) {
			list[i].Body = nil
			if !hasPhrases {
				list[i].Phrase, list[i].Read = 0, false
			}
		})
		if whole.GoesOn() && !sealed.GoesOn() && !sealed.MayResume {
			return fmt.Sprintf("without bodies: %+v", show(sealed))
		}
	}
	return ""
}
