package tally

import (
	"cmp"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/audit"
	"example.org/hotline/hotline/casefile"
)

// BarPart counts the attacks that stand alike by the victim's last word, and for which the asked
// party has done the same. What it has done explains a part, and never moves an attack to another.
type BarPart struct {
	Stands string `json:"stands"` // one of barOrder
	Count  uint64 `json:"count"`
	// The next three are empty for an attack that has ended or was withdrawn. Only a refusal is
	// still shown after a withdrawal.
	PassedOnBy hotline.Party   `json:"passed_on_by,omitempty"` // the asker, if it is not the victim
	PassedOnTo []hotline.Party `json:"passed_on_to,omitempty"`
	// Answer is "none", "stopped", "not-found", "not-ours", "leads-on" or "declined"; or of a
	// "done", "denied", "passed-back", "on-trail" or "relapse". It is "as-received" if a further
	// state gave the same answer, and empty if PassedOnTo says it all.
	Answer string `json:"answer,omitempty"`
	// HadAnswered is the last answer in an attack that has ended: one of the first six values of
	// Answer, or "declined-further" for a refusal that a further state had given.
	HadAnswered string `json:"had_answered,omitempty"`
	// CannotTell is set if the logs cannot tell whose attack it is. It is the same in the bars of
	// both states.
	CannotTell audit.Dispute `json:"cannot_tell,omitzero"`
	// OwnRefusal is set if the party's last answer is a refusal that cannot be a further state's.
	OwnRefusal bool `json:"own_refusal,omitempty"`
	// Sealed is set in a part "no_word" if the victim has sent messages that the audit cannot read.
	Sealed bool `json:"sealed,omitempty"`
	// Rejected is set if the answer is "none" although the party sent one. It is the reason for
	// which the asker's system rejected that.
	Rejected hotline.Code `json:"rejected,omitempty"`
}

var barOrder = []string{"traffic_continues", "no_word", "confirmed_ended", "withdrawn"}

func barPartOf(r *audit.Report, a *audit.Attack) BarPart {
	p := BarPart{Stands: "no_word", PassedOnTo: a.PassedOnTo, Answer: string(a.Reply)}
	p.OwnRefusal = a.Reply == casefile.Declined && !a.GotReply && !hidesTrail(r, a)
	if a.Reply == "" || a.Reply == casefile.NoResult {
		p.Rejected = a.Rejected.Reason
	}
	if cannotTell(a) {
		p.CannotTell = a.Dispute
	}
	switch {
	case isStillSeen(a):
		p.Stands = "traffic_continues"
	case a.LeftDeclined():
		return BarPart{Stands: "withdrawn", Answer: string(casefile.Declined), OwnRefusal: p.OwnRefusal}
	case !a.Request.Stands:
		return BarPart{Stands: "withdrawn"}
	case !a.Request.Open():
		return BarPart{Stands: "confirmed_ended", HadAnswered: answerBeforeEnd(a), CannotTell: p.CannotTell,
			OwnRefusal: p.OwnRefusal, Rejected: p.Rejected}
	}
	if a.PassedOn {
		p.PassedOnBy = a.Victim
	}
	p.Sealed = p.Stands == "no_word" && !a.PassedOn && a.Unread+a.UnreadSinceRequest > 0
	switch {
	case a.Reply == "" || a.Reply == casefile.NoResult:
		p.Answer = "none"
	case a.Reply == casefile.LeadsOn && a.PassedOnTo != nil:
		p.Answer = ""
	case a.Reply != casefile.SaidStopped && a.GotReply:
		p.Answer = "as-received"
	case a.RepliedSince:
	case a.LastClaim == casefile.ChangeRelapse && a.ReplyOutdated:
		p.Answer = "relapse"
	case a.Reply != casefile.SaidStopped || a.LastClaim != casefile.ChangeContradiction:
	case a.LastPassedBack:
		p.Answer = "passed-back"
	case hidesTrail(r, a):
		p.Answer = "on-trail"
	default:
		p.Answer = "denied"
	}
	return p
}

// answerBeforeEnd returns the value of BarPart.HadAnswered. Without it, a party that refused to
// help would look like one that stopped the attack, once the traffic has ended.
func answerBeforeEnd(a *audit.Attack) string {
	switch {
	case a.Reply == "" || a.Reply == casefile.NoResult:
		return "none"
	case a.Reply == casefile.Declined && a.GotReply:
		return "declined-further"
	}
	return string(a.Reply)
}

// cannotTell reports whether two states dispute where an attack comes from. It is false if the
// victim has retracted its request, unless the victim still sees the traffic.
func cannotTell(a *audit.Attack) bool {
	return a.Dispute != audit.Dispute{} && (a.Request.Stands || isStillSeen(a))
}

func isStillSeen(a *audit.Attack) bool {
	return a.Request.Open() && a.LastSaidContinues() || a.LeftContinuing()
}

// addToBar counts an attack in its part of a sorted bar.
func addToBar(bar []BarPart, p BarPart) []BarPart {
	i, found := slices.BinarySearchFunc(bar, p, func(a, b BarPart) int {
		return cmp.Or(slices.Index(barOrder, a.Stands)-slices.Index(barOrder, b.Stands),
			slices.Compare(a.PassedOnTo, b.PassedOnTo), cmp.Compare(a.PassedOnBy, b.PassedOnBy), cmp.Compare(a.Answer, b.Answer),
			cmp.Compare(a.HadAnswered, b.HadAnswered), cmp.Compare(a.CannotTell.From, b.CannotTell.From),
			cmp.Compare(a.CannotTell.To, b.CannotTell.To), cmp.Compare(a.CannotTell.Answer, b.CannotTell.Answer),
			CompareBool(a.OwnRefusal, b.OwnRefusal), CompareBool(a.Sealed, b.Sealed), cmp.Compare(a.Rejected, b.Rejected))
	})
	if !found {
		bar = slices.Insert(bar, i, p)
	}
	bar[i].Count++
	return bar
}
