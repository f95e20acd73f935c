package view

import (
	"cmp"
	"slices"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/internal/prose"
)

// Attack is a case whose attack goes on.
type Attack struct {
	CaseSummary
	// Header and Body are those of the statement that names the case, or nil.
	Header *hotline.Header
	Body   hotline.Body
	Movers []hotline.Party // as in [Case]
	Move   CaseAction
	Count  int // above 1, the row also stands for further attacks with the same parties
}

// Standing says how a case stands, in the same words on every screen.
type Standing struct {
	Sentence string        // the last word; "" if there is no warning and no request to stop
	News     casefile.News // its source
	// Who names the parties that must act next, and What their move. Both are "" if nobody must.
	Who, What string
	Ours      bool
}

// Standing words the last word of a case, and its next move. movers and move are as in [Case].
func (p *Formatter) Standing(f *casefile.File, self hotline.Party, movers []hotline.Party, move CaseAction) Standing {
	s := Standing{News: f.News(self), Ours: slices.Contains(movers, self)}
	s.Sentence = p.lastWord(s.News)
	switch {
	case movers == nil:
		return s
	case s.Ours:
		s.Who = p.Text("console.move-ours")
	default:
		s.Who = p.Text("console.move-theirs", "parties", p.PartyNames(movers))
	}
	switch {
	case move.Duty != nil:
		s.What = p.OwedName(move.Duty)
	case move.Form != 0:
		s.What = p.KindName(move.Form)
	case move.Do == "stop":
		s.What = p.Text("console.move-stop")
	default:
		s.What = p.Text("console.move-confirm")
	}
	s.What = codebook.Sentence(s.What)
	return s
}

func (p *Formatter) lastWord(n casefile.News) string {
	switch {
	case n.Statement == nil:
		return ""
	case n.Word != nil:
		return prose.Word(p.Book, n.Word, p.PartyName(n.From))
	case n.Stop != nil && n.Kind == hotline.KindInquiry:
		return p.Text("console.stands-asked", "party", p.PartyName(n.From), "other", p.PartyName(n.Stop.Asked))
	case n.Stop != nil:
		result, _ := n.Stop.Result(hotline.RequestStop)
		return p.Text("console.stands-answered", "party", p.PartyName(n.From), "result", p.Fact("result", int(result)))
	case n.Kind == hotline.KindFinal:
		return p.Text("console.stands-final", "party", p.PartyName(n.From), "parties", p.PartyNames(n.To))
	}
	return p.Text("console.stands-warned", "party", p.PartyName(n.From), "parties", p.PartyNames(n.Warned))
}

// OwedName names the statement that fulfils a duty of either side, such as "Final report".
func (p *Formatter) OwedName(d *desk.DutyView) string {
	return codebook.Sentence(p.owedName(d.Class)) + p.DutySeatSuffix(d.Seat)
}

func (p *Formatter) owedName(d hotline.Duty) string {
	awaited, _ := strings.CutPrefix(d.String(), "await-")
	kind, _ := hotline.KindByName(awaited)
	switch d {
	case hotline.DutyConsult, hotline.DutyAwaitConsult: // answered by a reply too, but it must not pass for an inquiry
		return p.Duty(d)
	case hotline.DutyDeliver:
		return p.Label("receipt")
	case hotline.DutyAcknowledge:
		kind = hotline.KindAcknowledgement
	case hotline.DutyAwaitAssist:
		kind = hotline.KindAssistanceResponse
	}
	if kind = cmp.Or(d.FulfilledBy(), kind); kind == 0 {
		return p.Duty(d)
	}
	return p.KindName(kind)
}

// IsToldBy reports whether a task is a report that is not late, in a case that one of the attacks
// shows. A list of what we wait for then needs no row for it.
func (t *Task) IsToldBy(attacks []Attack) bool {
	return t.Case != nil && t.Count == 1 && t.Deadline != 0 && !t.Overdue && slices.Contains(casefile.ReportDuties, t.Class) &&
		slices.ContainsFunc(attacks, func(a Attack) bool { return a.ID == *t.Case })
}
