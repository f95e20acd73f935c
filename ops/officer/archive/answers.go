package archive

import (
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer/seq"
)

// answerDuties returns the answers that we owe, as a ledger would (SPEC §6.3). A term runs from the
// arrival of the request, and again from each interim answer.
func (a *archive) answerDuties(now hotline.Time) (list []desk.DutyView) {
	for _, f := range a.cases() {
		for _, q := range f.Requests() {
			// A last answer ends the duty for good. If it is retracted, the case has a step for
			// that.
			isAnswered := slices.ContainsFunc(q.Answers, func(x *casefile.Statement) bool { return x.Disposition.Concludes() })
			if q.Asked != a.Party || isAnswered || q.Withdrawn() || a.docs.ConventionAt(now).Member(q.From) == nil {
				continue
			}
			cause := q.Statement
			if n := len(q.Answers); n > 0 {
				cause = q.Answers[n-1]
			}
			class, term := answerTerm(&a.docs.ConventionAt(cause.Time).Terms, q.Kind, q.Precedence)
			if term == 0 || q.Status == hotline.Test {
				continue
			}
			deadline := cause.Time + hotline.Time(term)
			list = append(list, desk.DutyView{Class: class, Subject: cause.ID, Case: &f.ID, Peer: q.From,
				Precedence: q.Precedence, Status: q.Status, Opened: cause.Time, Deadline: deadline, Overdue: now > deadline})
		}
	}
	return list
}

// answerTerm returns the duty that a kind of request opens, and the time allowed.
func answerTerm(t *hotline.Terms, k hotline.Kind, p hotline.Precedence) (hotline.Duty, int64) {
	switch k {
	case hotline.KindInquiry:
		return hotline.DutyReply, t.Reply.At(p)
	case hotline.KindAssistanceRequest:
		return hotline.DutyAssist, t.Assist.At(p)
	case hotline.KindConsult:
		return hotline.DutyConsult, t.Consult
	}
	return 0, 0
}

// cases returns the cases as their headers tell them, the oldest first.
func (a *archive) cases() []*casefile.File {
	var ids []hotline.CaseID
	byCase := map[hotline.CaseID][]casefile.Statement{}
	for _, x := range a.list {
		if x.st.Raw == nil { // its file is damaged
			continue
		}
		if in := x.st.InCase(); in != nil {
			if byCase[*in] == nil {
				ids = append(ids, *in)
			}
			byCase[*in] = append(byCase[*in], casefile.Of(x.st, x.At, nil))
		}
	}
	return seq.Map(ids, func(id hotline.CaseID) *casefile.File { return casefile.New(id, byCase[id]) })
}
