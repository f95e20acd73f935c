package attention

import (
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/internal/standing"
	"example.org/hotline/hotline/ledger"
)

// causeRetracted is the cause of an answer or report that is owed again. Its item has the class of
// the duty, so that a desk offers the form, even one that does not know the cause.
const causeRetracted desk.Cause = "answer-retracted"

var awaitedDuties = map[hotline.Duty]hotline.Duty{
	hotline.DutySupplement: hotline.DutyAwaitSupplement, hotline.DutyProgress: hotline.DutyAwaitProgress,
	hotline.DutyFinal: hotline.DutyAwaitFinal, hotline.DutyReply: hotline.DutyAwaitReply,
	hotline.DutyAssist: hotline.DutyAwaitAssist, hotline.DutyConsult: hotline.DutyAwaitConsult,
}

// RetractedAnswers returns what we owe or await because an answer or report was retracted, and
// nothing stands in its place. It reads all cases, and its result changes only with an entry.
func RetractedAnswers(s *ledger.State) (list []desk.DutyView) {
	c := s.Convention(s.Time())
	for _, k := range s.Cases() {
		if c == nil || k.Status == hotline.Test ||
			!slices.ContainsFunc(k.Known, func(x ledger.Known) bool { return x.Kind == hotline.KindRetract }) {
			continue
		}
		listed, in := map[dutyKey]bool{}, k.ID
		for _, g := range standing.Gaps(statementsWith(s.Self(), k)) {
			i := slices.IndexFunc(g.Duties, func(d hotline.Duty) bool { return isDemanded(&c.Terms, d, g.Subject.Precedence) })
			if i < 0 {
				continue
			}
			v := desk.DutyView{Class: g.Duties[i], Subject: g.Subject.ID, Case: &in, Peer: g.Retracted.To,
				Status: k.Status, Precedence: g.Subject.Precedence, Opened: g.Retraction.Time}
			if v.Peer == s.Self() {
				v.Class, v.Peer = awaitedDuties[v.Class], g.Retracted.From
			}
			if key := (dutyKey{class: v.Class, subject: v.Subject, peer: v.Peer}); !listed[key] {
				listed[key], list = true, append(list, v)
			}
		}
	}
	return list
}

// isDemanded reports whether the terms demand a report. A request is open even without a term.
func isDemanded(t *hotline.Terms, d hotline.Duty, p hotline.Precedence) bool {
	switch d {
	case hotline.DutySupplement:
		return t.Supplement != 0
	case hotline.DutyProgress:
		return t.Progress.At(p) != 0
	case hotline.DutyFinal:
		return t.Final != 0
	}
	return true
}

// statementsWith returns the statements of a case from and to our party.
func statementsWith(self hotline.Party, k *ledger.Case) (list []standing.Statement) {
	for i := range k.Known {
		x := &k.Known[i]
		for _, to := range x.To {
			if (x.From == self || to == self) && !slices.Contains(x.Past, to) {
				list = append(list, standing.Statement{ID: x.ID, Re: x.Re, Kind: x.Kind, From: x.From, To: to,
					Time: x.Time, Precedence: x.Precedence, Disposition: x.Disposition})
			}
		}
	}
	return list
}

// retractedAnswers returns their items. None pages: the retraction has woken its addressee, and no
// deadline runs. Nothing is owed by or to a former party or an observer.
func (l *lister) retractedAnswers(c *hotline.SignedConvention) (items []Item) {
	speaks := func(p hotline.Party) bool { return c.Member(p) != nil && !c.Observes(p) }
	for _, v := range l.Retracted {
		if l.State.Case(*v.Case) == nil || !speaks(v.Peer) || !speaks(l.State.Self()) {
			continue
		}
		it := newItem(causeRetracted, desk.StepWait, v)
		if v.Class.Owned() {
			ladder := l.State.LadderOf(l.seatOfCase(v.Case))
			it.Step, it.Who = desk.StepWrite, l.staff.audience(ladder, owing, 0, v.Class.FulfilledBy().Rules().Authors[0]...).wider
		}
		items = append(items, it)
	}
	return items
}
