package history

import (
	"cmp"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/schema"
)

// This file finds what each state has last answered in a case. It decides nothing: whose turn it is
// follows from [casefile.Attack.LastWords], which skips an answer that passes no turn. Such an
// answer must still be shown, or its author would look silent.

// LastAnswer is what one state has last said to another. Retracted statements do not count, and
// neither do those that stay in their author's log, such as an assessment.
type LastAnswer struct {
	From, To hotline.Party
	// Answer is the newest reply, response to a request for assistance, or finding of an adviser.
	// It counts also if its request has been corrected since. Request is what it answers. Each may
	// be nil.
	Answer, Request *casefile.Statement
	// Message is the newest other statement of its officers, if that is later than Answer, or nil.
	// Lists of sources do not count, and an acknowledgement only with urgent words.
	Message *casefile.Statement
}

// LastAnswers returns what each other state has last said to self in a case, and what self has last
// said to each of them, sorted by author and addressee.
func LastAnswers(f *casefile.File, self hotline.Party) []LastAnswer {
	var list []LastAnswer
	at := map[[2]hotline.Party]int{}
	for _, x := range f.Statements {
		if !isSaid(f, x) {
			continue
		}
		for _, to := range x.To {
			if x.From != self && to != self {
				continue
			}
			pair := [2]hotline.Party{x.From, to}
			if _, known := at[pair]; !known {
				at[pair] = len(list)
				list = append(list, LastAnswer{From: x.From, To: to})
			}
			list[at[pair]].add(f, x)
		}
	}
	slices.SortFunc(list, func(a, b LastAnswer) int { return cmp.Or(cmp.Compare(a.From, b.From), cmp.Compare(a.To, b.To)) })
	return list
}

// LastAnswerBetween returns what one state has last said to another in a case.
func LastAnswerBetween(f *casefile.File, from, to hotline.Party) LastAnswer {
	last := LastAnswer{From: from, To: to}
	for _, x := range f.Statements {
		if x.From == from && slices.Contains(x.To, to) && isSaid(f, x) {
			last.add(f, x)
		}
	}
	return last
}

func isSaid(f *casefile.File, x *casefile.Statement) bool {
	return (casefile.Retractable(x.Kind) || hasUrgentWords(x)) && x.Kind.Rules().Class == hotline.ByOfficers && !IsList(x) && !f.Retracted(x)
}

// IsList reports whether a statement is a list of sources, which only completes its request.
func IsList(x *casefile.Statement) bool {
	return IsSourceList(&hotline.Header{Re: &x.Re}, x.Body)
}

// hasUrgentWords finds the words in a kind that needs no acknowledgement, such as a ratification.
// They have woken nobody, so only the row tells of them.
func hasUrgentWords(x *casefile.Statement) bool {
	isUrgent := hotline.Urgency{Status: x.Status, Precedence: x.Precedence}.IsUrgent()
	isText := func(v schema.Value) bool { return v.Flag == schema.Text && !v.Empty() }
	return isUrgent && x.Body != nil && x.Kind.Rules().Delivered && !x.Kind.Rules().OpensAck &&
		slices.ContainsFunc(schema.Values(x.Body), isText)
}

// add goes by the time of signing, because statements can overtake each other on the way.
func (l *LastAnswer) add(f *casefile.File, x *casefile.Statement) {
	isBefore := func(y *casefile.Statement) bool { return y != nil && x.Signed() < y.Signed() }
	isAnswer := x.Kind == hotline.KindReply || x.Kind == hotline.KindAssistanceResponse || x.Kind == hotline.KindFinding
	switch {
	case isBefore(l.Answer):
	case isAnswer:
		l.Answer, l.Request = x, f.Find(x.Re)
		if !isBefore(l.Message) {
			l.Message = nil
		}
	case !isBefore(l.Message):
		l.Message = x
	}
}

// FreeMessages counts the messages in its own words that one state has sent another in an attack.
// It also returns the newest of the most urgent ones, unless none is a FLASH or an IMMEDIATE.
func FreeMessages(f *casefile.File, a *casefile.Attack, from, to hotline.Party) (urgent *casefile.Statement, count int) {
	for _, x := range f.Statements {
		isFree := x.Kind == hotline.KindText && x.Says() == 0 && !x.SaysStopped()
		if !isFree || x.From != from || !slices.Contains(x.To, to) || f.Retracted(x) || !a.Holds(x) {
			continue
		}
		count++
		if x.Precedence <= hotline.Immediate && (urgent == nil || x.Precedence <= urgent.Precedence) {
			urgent = x
		}
	}
	return urgent, count
}
