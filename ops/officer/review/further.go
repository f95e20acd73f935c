package review

import (
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/ops/officer/compose"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/seq"
)

// This file compares what we tell a victim with the answers of the states to which we have
// forwarded its request. The victim never sees those answers.

// FurtherAnswer is a further party's result for a request that we passed on.
type FurtherAnswer struct {
	Party hotline.Party
	history.Outcome
	Ground string // of a refusal
	Unsaid bool   // our reply gives another result or ground
	// Unattributed is set if our reply gives this result, but may not say that it is Party's.
	Unattributed bool

	code Code // of the caution
}

// furtherAnswers returns what further parties have answered to the inquiry that a reply or a text
// refers to: each refusal, each result that the reply states otherwise, and each "not found" that
// would read as our own.
func furtherAnswers(k *history.Known, h *hotline.Header, body hotline.Body) (list []FurtherAnswer) {
	if h.Re == nil || h.Kind != hotline.KindReply && h.Kind != hotline.KindText {
		return nil
	}
	for _, c := range k.Trail()[1:] {
		onward := history.Forwarded(c)
		if onward == nil || !isVersionOf(k.Case, *c.Origin(), *h.Re) || onward.Statement == nil || c.Retracted(onward) {
			continue
		}
		for _, theirs := range c.Progress(onward.Statement) {
			for _, o := range theirs.Outcomes {
				x, refused := FurtherAnswer{Party: theirs.Party, Outcome: o}, o.Result == hotline.ResultRefused
				if refused {
					x.Ground = theirs.Ground
				}
				switch differs := x.compareWith(h.Outcomes, hotline.AsReply(body)); {
				case differs || refused:
					x.code = FurtherAnswers
				case x.Unattributed && o.Result == hotline.ResultNotFound:
					x.code = LeftOut // the codes are right, so it is worth no question
				default:
					continue
				}
				list = append(list, x)
			}
		}
	}
	return list
}

// repeatsStrictAnswer reports whether a statement tells a victim a result that a further state has
// given us, in a case where it answers under RED or AMBER+STRICT.
func repeatsStrictAnswer(k *history.Known, h *hotline.Header, body hotline.Body) bool {
	ours := h.Outcomes
	if x := casefile.Of(&hotline.Statement{Header: *h}, 0, body); x.SaysStopped() {
		ours = append(slices.Clip(ours), hotline.Outcome{Request: hotline.RequestStop, Result: hotline.ResultDone})
	}
	isRepeated := func(theirs history.Outcome) bool {
		return slices.ContainsFunc(ours, func(o hotline.Outcome) bool {
			isSame := o.Result == theirs.Result || o.Result == casefile.PassedBackAs(theirs.Result)
			return o.Request == theirs.Request && theirs.Result != 0 && isSame
		})
	}

	for _, c := range k.Trail()[1:] {
		onward := history.Forwarded(c)
		if onward == nil || onward.Statement == nil || k.StrictAnswerIn(c) == 0 {
			continue
		}
		for _, theirs := range c.Progress(onward.Statement) {
			if slices.ContainsFunc(theirs.Outcomes, isRepeated) {
				return true
			}
		}
	}
	return false
}

// compareWith sets Unsaid and Unattributed for a reply of ours. It reports whether the reply gives
// another result, as it rightly does when it passes back "not our network".
func (x *FurtherAnswer) compareWith(ours []hotline.Outcome, reply hotline.Reply) (differs bool) {
	n := slices.IndexFunc(ours, func(o hotline.Outcome) bool { return o.Request == x.Request })
	if n < 0 || x.Result == 0 {
		return false
	}
	result, ground := ours[n].Result, ""
	if result == hotline.ResultRefused && reply.Ground != 0 {
		ground = hotline.FactCodes["ground"][reply.Ground-1]
	}
	x.Unsaid = result != x.Result && result != casefile.PassedBackAs(x.Result) || ground != x.Ground
	x.Unattributed = !x.Unsaid && compose.LacksAttribution(reply, x.Result)
	return result != x.Result
}

// isVersionOf reports whether two ids are equal, or name one statement before and after a
// correction.
func isVersionOf(c *history.Case, a, b hotline.ID) bool {
	current := c.File.Current(c.File.Find(a))
	return a == b || current != nil && current == c.File.Current(c.File.Find(b))
}

// addFurtherOpen applies when we tell a victim that we have stopped the traffic. That covers every
// source, but the officer may be thinking only of those in our own network. So it names each state
// to which we have forwarded the request, and which may still have traffic to stop.
func (x *adviser) addFurtherOpen() {
	known := compose.KnownOf(x.Message)
	ours := casefile.Of(&hotline.Statement{Header: x.Header}, 0, x.Body)
	if known == nil || !ours.SaysStopped() {
		return
	}
	for _, a := range x.attacksOnReaders(known) {
		for n, cases := range seq.Group(a.Further, func(b casefile.Attack) hotline.Party { return b.Other }) {
			further := cases[0] // the newest with that state
			hasStopped := further.Answer == casefile.SaidStopped && !further.Disputed
			isReplaced := further.Answer == casefile.NotOurs && n > 0 // we have asked another since
			if further.Stop != nil && further.GoesOn() && !hasStopped && !isReplaced {
				x.drawOn(further.Last.TLP)
				x.say(FurtherOpen, "write.check-further-open", "party", string(further.Other))
			}
		}
	}
}

// addLeftToUs applies when we answer a request to stop after a further state has answered us. It
// names the sources for which that state cannot speak, although our answer does.
func (x *adviser) addLeftToUs() {
	known := compose.KnownOf(x.Message)
	ours := casefile.Of(&hotline.Statement{Header: x.Header}, 0, x.Body)
	settlesStop := slices.ContainsFunc(ours.Outcomes, func(o hotline.Outcome) bool {
		return o.Request == hotline.RequestStop && (o.Result != hotline.ResultLeadsOn || x.Header.Disposition.Concludes())
	})
	if known == nil || !settlesStop && !ours.SaysStopped() {
		return
	}

	for _, a := range x.attacksOnReaders(known) {
		n := slices.IndexFunc(a.Further, func(b casefile.Attack) bool { return b.Reply != nil })
		left := history.Territory(x.signer.OurNetworks()).LeftBeside(known.Case.File, &a)
		if n < 0 || left == nil {
			continue
		}
		x.drawOn(a.Further[n].Reply.TLP)
		for _, source := range left {
			x.drawOn(known.LabelOf(source))
		}
		x.say(FurtherAnswers, "write.check-left-to-us", "party", string(a.Further[n].Other), "list", quoteSome(left))
	}
}

// attacksOnReaders returns the attacks on the addressees that go on, each with its further states.
func (x *adviser) attacksOnReaders(known *history.Known) []casefile.Attack {
	v := x.signer.Viewpoint()
	v.Linked = seq.Map(known.Trail()[1:], func(c *history.Case) *casefile.File { return c.File })
	return slices.DeleteFunc(known.Case.File.AttacksFor(v, true), func(a casefile.Attack) bool {
		return !a.GoesOn() || !slices.Contains(x.Header.To, a.Victim)
	})
}
