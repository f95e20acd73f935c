package casefile

import (
	"slices"

	"example.org/hotline/hotline"
)

// Turn is a statement that moved a request to stop on, or put it off. [Attack] says how things
// stand now, and the turns say how they got there.
type Turn struct {
	Kind      TurnKind
	Statement *Statement
	Reply     AttackState // of TurnAnswered
}

// TurnKind says what happened in a Turn.
type TurnKind uint8

// The turns of a request to stop.
const (
	TurnAsked    TurnKind = iota + 1
	TurnInterim           // a reply that is not the last
	TurnAnswered          // a reply that stands, and gives a result or is the last
	TurnEnded             // the victim confirms the end
	// TurnRelapse is the victim's new request or complaint after it has confirmed an end. The asked
	// party may well have stopped the traffic the first time.
	TurnRelapse
	// TurnContradiction is the victim's word that traffic continues, after a "done" and without any
	// confirmed end. Retracting the "done" changes nothing.
	TurnContradiction
)

// Turns returns the turns of a victim's requests to stop to one party, in the order of signing. A
// request that was retracted keeps its answers, since the victim may have asked anew.
func (f *File) Turns(victim, to hotline.Party) []Turn {
	asks := func(q *Request) bool { return q.From == victim && q.Asked == to && q.asksToStop() }
	if !slices.ContainsFunc(f.requests, asks) {
		return nil
	}
	between := f.filter(func(x *Statement) bool {
		return x.From == victim && slices.Contains(x.To, to) || x.From == to && slices.Contains(x.To, victim)
	})
	slices.SortStableFunc(between, inIssuedOrder)
	h := history{file: f}
	for _, x := range between {
		switch {
		case x.From == victim:
			h.hearVictim(x)
		case x.Kind == hotline.KindReply && slices.ContainsFunc(f.requestsOf[x.Re], asks):
			h.hearReply(x)
		}
	}
	return h.turns
}

func (x *Statement) asksToStop() bool {
	return x.Kind == hotline.KindInquiry && slices.Contains(x.Requests, hotline.RequestStop)
}

// history collects the turns between two parties.
type history struct {
	file  *File
	turns []Turn
	ended bool // the victim's last word is the end
	done  bool // the asked party has said "done" since the victim's last word
}

func (h *history) add(kind TurnKind, x *Statement) {
	h.turns = append(h.turns, Turn{Kind: kind, Statement: x})
}

func (h *history) hearVictim(x *Statement) {
	stands := !h.file.Retracted(x)
	complains := stands && x.Says() == hotline.TrafficContinues
	switch {
	case h.ended && (complains || stands && x.asksToStop()):
		h.add(TurnRelapse, x)
		h.ended, h.done = false, false
	case complains && h.done:
		h.add(TurnContradiction, x)
		h.done = false
	case stands && x.Says() == hotline.TrafficEnded && !h.ended && h.file.Retraction(x.From, x.Re) == nil:
		h.add(TurnEnded, x)
		h.ended = true
	}
	if x.asksToStop() && !h.ended {
		h.add(TurnAsked, x)
	}
}

func (h *history) hearReply(x *Statement) {
	var state AttackState
	switch {
	case x.Disposition == 0 || !x.Disposition.Concludes():
		h.add(TurnInterim, x)
	case x.Disposition == hotline.Denied:
		state = Declined
	default:
		state = Answered
	}
	for _, o := range x.Outcomes {
		if o.Request == hotline.RequestStop {
			state = resultStates[o.Result]
		}
	}
	h.done = h.done || state == SaidStopped
	if state != "" && !h.file.Retracted(x) {
		h.turns = append(h.turns, Turn{Kind: TurnAnswered, Statement: x, Reply: state})
	}
}

// LastClaim returns what the victim's newest word made of the attack: TurnEnded, TurnRelapse or
// TurnContradiction. It returns 0 if there is none of them.
func LastClaim(turns []Turn) TurnKind {
	for _, t := range slices.Backward(turns) {
		if t.Kind == TurnEnded || t.Kind == TurnRelapse || t.Kind == TurnContradiction {
			return t.Kind
		}
	}
	return 0
}
