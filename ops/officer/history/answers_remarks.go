package history

import (
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
)

// RemarkKind says why a side's last word may no longer be what it means.
type RemarkKind string

// The kinds of remark.
const (
	WarningRetracted RemarkKind = "warning-retracted"
	StopRetracted    RemarkKind = "stop-retracted" // it had said that it has stopped the traffic
	AnswerRetracted  RemarkKind = "answer-retracted"
	RequestCorrected RemarkKind = "request-corrected" // so the other state owes a new reply
	WordUnread       RemarkKind = "unread"            // a message that we cannot read may be newer
	NewerMessage     RemarkKind = "message"
)

// Remark is something that a party has done since its last word.
type Remark struct {
	Kind  RemarkKind
	Party hotline.Party
	About *casefile.Statement // the retraction, the request or the message; nil if it was not read
}

// RemarksOn returns the remarks on an attack, and on the states to which we have passed it on.
func RemarksOn(a *casefile.Attack) (remarks []Remark) {
	if a.GoesOn() && a.Retraction != nil {
		remarks = append(remarks, Remark{WarningRetracted, a.Other, a.Retraction})
	}
	if a.GoesOn() {
		remarks = append(remarks, RetractedAnswers(a)...)
	}
	isCorrected := a.GoesOn() && a.OwesReply() && a.Reply != nil && len(a.Stop.Versions()) > 1 && a.Reply.Index < a.Stop.Index
	if isCorrected && !a.Absence.IsAbsent() {
		remarks = append(remarks, Remark{RequestCorrected, a.Victim, a.Stop.Statement})
	}
	if a.Unread > 0 && !a.Known() {
		return append(remarks, Remark{WordUnread, a.Victim, nil})
	}
	if x := newerMessage(a); x != nil {
		remarks = append(remarks, Remark{NewerMessage, x.From, x})
	}
	return remarks
}

// RetractedAnswers returns the remarks on retracted answers, also after the end of an attack.
func RetractedAnswers(a *casefile.Attack) (remarks []Remark) {
	for _, x := range append([]casefile.Attack{*a}, a.Further...) {
		switch by, saidStopped := x.RetractedAnswer(); {
		case by == nil:
		case saidStopped:
			remarks = append(remarks, Remark{StopRetracted, x.Other, by})
		default:
			remarks = append(remarks, Remark{AnswerRetracted, x.Other, by})
		}
	}
	return remarks
}

func newerMessage(a *casefile.Attack) *casefile.Statement {
	newest := a.NewerMessageBut(IsList)
	for _, further := range a.Further {
		x := further.NewerMessageBut(IsList)
		if newest != nil && newest.From == further.Victim {
			// Our own message only forwards what another state has said, so it is no news.
			newest = nil
		}
		if x != nil && x.From == further.Other && (newest == nil || x.Index > newest.Index) {
			newest = x
		}
	}
	return newest
}

// IsLifeAtRisk reports whether a state in an attack, or further along its trail, has said so.
func IsLifeAtRisk(a *casefile.Attack) bool {
	return a.GoesOn() && a.LifeAtRisk != nil ||
		slices.ContainsFunc(a.Further, func(x casefile.Attack) bool { return IsLifeAtRisk(&x) })
}
