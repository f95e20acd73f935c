package history

import (
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/officer/view"
)

// Progress is how far one party has answered the requests of an inquiry.
type Progress struct {
	view.ReplyState
	// Replied and Confirmed are the log indexes of the reply and the confirmation that count.
	Replied, Confirmed uint64
}

// Progress returns how far each party that we asked has answered an inquiry's requests. For a
// received inquiry it returns only our own progress.
func (c *Case) Progress(inquiry *hotline.Statement) []Progress {
	asked := inquiry.Header.To
	if inquiry.Header.From != c.Self {
		asked = []hotline.Party{c.Self}
	}
	list := make([]Progress, len(asked))
	for i, p := range asked {
		list[i].Party = p
		for _, r := range inquiry.Header.Requests {
			list[i].Outcomes = append(list[i].Outcomes, view.Outcome{Request: r})
		}
		for _, e := range c.Entries {
			// The codes are in the header, and so count even if the body cannot be read.
			if e.Statement != nil && e.Re != nil && *e.Re == inquiry.ID && !c.Retracted(e) {
				list[i].update(e)
			}
		}
	}
	return list
}

// FinalAnswer returns our standing final answer of a kind to a request, or nil.
func (c *Case) FinalAnswer(kind hotline.Kind, request hotline.ID) *Entry {
	for _, e := range c.Entries {
		if e.Kind == kind && e.From == c.Self && e.Code == "" && e.Re != nil && *e.Re == request &&
			e.Statement != nil && e.Statement.Header.Disposition.Concludes() && !c.Retracted(e) {
			return e
		}
	}
	return nil
}

// update applies the next reply or confirmation (SPEC §6.17 rules 2 and 5).
func (x *Progress) update(e *Entry) {
	h := &e.Statement.Header
	if h.Confirms != 0 && h.To[0] == x.Party {
		x.Traffic, x.Confirmed = h.Confirms, e.Index
	}
	if h.Kind != hotline.KindReply || h.From != x.Party || x.Final {
		return
	}
	x.Reply, x.Final, x.Replied = &e.ID, h.Disposition.Concludes(), e.Index
	for _, o := range h.Outcomes {
		if i := slices.IndexFunc(x.Outcomes, func(have view.Outcome) bool { return have.Request == o.Request }); i >= 0 {
			x.Outcomes[i].Result = o.Result
		}
	}
	r := hotline.AsReply(e.Body)
	if slices.Contains(h.Answered(), hotline.RequestPreserve) {
		x.Preserved = r.Preserved
	}
	if r.LeadsTo != "" || !x.AnyRequestHasResult(hotline.ResultLeadsOn) {
		x.LeadsTo = r.LeadsTo
	}
	if r.Ground != 0 {
		x.Ground = hotline.FactCodes["ground"][r.Ground-1]
	} else if !x.AnyRequestHasResult(hotline.ResultRefused) {
		x.Ground = ""
	}
}

// WroteSince reports whether our officers have sent p more than an acknowledgement in the case
// after an entry of the log.
func (c *Case) WroteSince(p hotline.Party, index uint64) bool {
	return slices.ContainsFunc(c.Entries, func(e *Entry) bool {
		r := e.Kind.Rules()
		return e.From == c.Self && e.Index > index && slices.Contains(e.To, p) && r.Class == hotline.ByOfficers &&
			r.OpensAck && e.Kind != hotline.KindRetract && !c.Retracted(e)
	})
}

// Origin returns the id of the received inquiry that this case of ours passes on, or nil. Such an
// inquiry opens a case of its own, because the id of the first case would name the victim.
func (c *Case) Origin() *hotline.ID {
	if first := c.Find(c.ID.ID); first != nil && first.From == c.Self && first.Kind == hotline.KindInquiry {
		return first.Re
	}
	return nil
}

// byWeight orders results by how much the party that asked needs to hear them. Work that is left
// undone comes last, so that no success hides it.
var byWeight = []hotline.Result{0, hotline.ResultNotOurs, hotline.ResultNotFound, hotline.ResultDone,
	hotline.ResultLeadsOn, hotline.ResultRefused}

// PassBack returns the outcomes to report once further parties have answered the requests that we
// passed on: for each request the weightiest of all results. Our own "leads on" has been followed,
// and so yields to any. Party is that of the first further party.
func PassBack(ours *Progress, theirs []Progress) view.ReplyState {
	merged := view.ReplyState{Party: theirs[0].Party}
	for _, o := range ours.Outcomes {
		best, weight := ours, slices.Index(byWeight, o.Result)
		if o.Result == hotline.ResultLeadsOn {
			weight = 0
		}
		for i := range theirs {
			x := &theirs[i]
			result := x.ResultOf(o.Request)
			// Logs are only preserved for as long as all who hold them keep them.
			sooner := o.Request == hotline.RequestPreserve && result == hotline.ResultDone && o.Result == result &&
				x.Preserved != 0 && x.Preserved < best.Preserved
			if w := slices.Index(byWeight, result); w > weight || sooner {
				best, weight, o.Result = x, w, result
			}
		}
		switch merged.Outcomes = append(merged.Outcomes, o); {
		case o.Request == hotline.RequestPreserve && o.Result == hotline.ResultDone:
			merged.Preserved = best.Preserved
		case o.Result == hotline.ResultRefused:
			merged.Ground = best.Ground
		case o.Result == hotline.ResultLeadsOn:
			merged.LeadsTo = best.LeadsTo
		}
	}
	return merged
}

// ResultOf returns the result of a request, or zero.
func (x *Progress) ResultOf(r hotline.Request) hotline.Result {
	if i := slices.IndexFunc(x.Outcomes, func(o view.Outcome) bool { return o.Request == r }); i >= 0 {
		return x.Outcomes[i].Result
	}
	return 0
}
