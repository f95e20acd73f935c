package history

import (
	"cmp"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/ops/officer/seq"
)

// Progress returns how far each party that we asked has answered an inquiry's requests. For a
// received inquiry it returns only our own progress.
func (c *Case) Progress(inquiry *hotline.Statement) (list []ReplyState) {
	f := c.File
	if x := f.Find(inquiry.ID); x == nil || x.Issued == 0 { // it was rejected, or not fetched
		all := []casefile.Statement{casefile.Of(inquiry, 0, nil)}
		for _, y := range f.Statements {
			all = append(all, *y)
		}
		f = casefile.New(c.ID, all)
	}
	return seq.Map(f.RequestsOf(inquiry.ID, c.Self), progressOf)
}

func progressOf(q *casefile.Request) ReplyState {
	x := ReplyState{Party: q.Asked, Final: q.Concluded(), Traffic: q.Traffic,
		LeadsTo: q.Details(hotline.ResultLeadsOn).LeadsTo}
	if q.Answer != nil {
		x.Reply = &q.Answer.ID
	}
	for _, y := range q.StandingAnswers() {
		x.TLP = hotline.StrictestTLP(x.TLP, y.TLP)
	}
	if q.Confirmation != nil {
		x.TLP = hotline.StrictestTLP(x.TLP, q.Confirmation.TLP)
	}
	if n := q.Details(hotline.ResultRefused).Ground; n != 0 {
		x.Ground = hotline.FactCodes["ground"][n-1]
		for _, y := range q.StandingAnswers() {
			said := hotline.AsReply(y.Body)
			x.Earlier.LeadsTo = cmp.Or(said.LeadsTo, x.Earlier.LeadsTo)
			x.Earlier.Preserved = cmp.Or(said.Preserved, x.Earlier.Preserved)
		}
	}
	for _, r := range q.Requests {
		result, reply := q.Result(r)
		x.Outcomes = append(x.Outcomes, Outcome{Request: r, Result: result})
		if r == hotline.RequestPreserve && reply != nil {
			x.Preserved = hotline.AsReply(reply.Body).Preserved
		}
	}
	return x
}

// ProposedReply returns the outcomes for the reply that a step asks for: those that we have given
// so far, or those to pass back. If [Territory.OwnStep] has kept the turn with us, the request to
// stop stays open.
func ProposedReply(s *casefile.Step) *ReplyState {
	reply := ResultOfTrail(s.Received, s.Further)
	if reply == nil {
		return new(progressOf(s.Received))
	}
	if s.Do != casefile.PassBack {
		for n, o := range reply.Outcomes {
			if o.Request == hotline.RequestStop {
				reply.Outcomes[n].Result = 0
			}
		}
	}
	return reply
}

// ResultOfTrail returns the outcomes of a received request, given the answers to the requests that
// pass it on. It returns nil if there are no such requests.
func ResultOfTrail(received *casefile.Request, further []*casefile.Request) *ReplyState {
	if len(further) == 0 {
		return nil
	}
	reply := progressOf(received)
	keepWhatWasDone(&reply, received)
	for n, o := range reply.Outcomes {
		// If our earlier outcome only repeated a further state's result, forget it, so that this
		// state's newer result replaces it.
		gave := func(x *casefile.Request) bool {
			disowned := len(x.Stating(o.Request, hotline.ResultNotOurs)) > 0
			return len(x.Stating(o.Request, o.Result)) > 0 ||
				disowned && o.Result == casefile.PassedBackAs(hotline.ResultNotOurs)
		}
		if slices.ContainsFunc(further, gave) {
			reply.Outcomes[n].Result = 0
		}
	}
	return new(PassBack(&reply, seq.Map(further, progressOf)))
}

// keepWhatWasDone adds what we have reported as done for an earlier version of a corrected request,
// such as that the logs are kept. That the traffic was stopped is not carried over: the correction
// may name other sources.
func keepWhatWasDone(reply *ReplyState, received *casefile.Request) {
	for _, version := range received.Versions() {
		earlier := progressOf(version)
		for n, o := range reply.Outcomes {
			done := Outcome{Request: o.Request, Result: hotline.ResultDone}
			if o.Result != 0 || o.Request == hotline.RequestStop || !slices.Contains(earlier.Outcomes, done) {
				continue
			}
			reply.Outcomes[n] = done
			if o.Request == hotline.RequestPreserve {
				reply.Preserved = earlier.Preserved
			}
		}
	}
}

// Origin returns the id of the received inquiry that this case of ours passes on, or nil. Such an
// inquiry opens a case of its own, because the id of the first case would name the victim.
func (c *Case) Origin() *hotline.ID {
	if id := c.File.Origin(c.Self); !id.IsZero() {
		return &id
	}
	return nil
}

// Forwarded returns the inquiry with which c passes one on, as we last corrected it, or nil.
func Forwarded(c *Case) *Entry {
	if c.Origin() == nil {
		return nil
	}
	return c.Find(c.File.Current(c.File.Opening()).ID)
}

// byWeight orders results by how much the party that asked needs to hear them. Work that is left
// undone comes last, so that no success hides it.
var byWeight = []hotline.Result{0, hotline.ResultNotOurs, hotline.ResultNotFound, hotline.ResultDone,
	hotline.ResultLeadsOn, hotline.ResultRefused}

// PassBack merges our own outcomes with those of the further parties to which we forwarded the
// requests, for our reply to the party that asked. For each request, the result that comes last in
// byWeight wins. But any result replaces our own "leads on", because we have now followed that
// lead.
//
// The merged reply has the Party whose refusal it carries, or else that of theirs[0]. It is Final
// once every further party has given its last reply.
func PassBack(ours *ReplyState, theirs []ReplyState) ReplyState {
	merged := ReplyState{Party: theirs[0].Party}
	merged.Final = !slices.ContainsFunc(theirs, func(x ReplyState) bool { return !x.Final })
	for _, o := range ours.Outcomes {
		best, weight := ours, slices.Index(byWeight, o.Result)
		if o.Result == hotline.ResultLeadsOn {
			weight = 0
		}
		for i := range theirs {
			x := &theirs[i]
			n := slices.IndexFunc(x.Outcomes, func(their Outcome) bool { return their.Request == o.Request })
			if n < 0 {
				continue
			}
			result := x.Outcomes[n].Result
			// Logs are only preserved for as long as all who hold them keep them.
			sooner := o.Request == hotline.RequestPreserve && result == hotline.ResultDone && o.Result == result &&
				x.Preserved != 0 && x.Preserved < best.Preserved
			if w := slices.Index(byWeight, result); w > weight || sooner {
				best, weight, o.Result = x, w, result
			}
		}
		if passed := casefile.PassedBackAs(o.Result); best != ours && passed == hotline.ResultNotFound {
			o.Result, merged.AsNotFound = passed, append(merged.AsNotFound, o.Result)
		}
		switch merged.Outcomes = append(merged.Outcomes, o); {
		case o.Request == hotline.RequestPreserve && o.Result == hotline.ResultDone:
			merged.Preserved = best.Preserved
		case o.Result == hotline.ResultRefused:
			merged.Ground, merged.OwnRefusal = best.Ground, merged.OwnRefusal || best == ours
			if best != ours {
				merged.Party = best.Party
			}
		case o.Result == hotline.ResultLeadsOn:
			merged.LeadsTo = best.LeadsTo
		}
	}
	return merged
}
