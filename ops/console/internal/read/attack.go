package read

import (
	"cmp"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/ops/console/internal/session"
	"example.org/hotline/ops/console/internal/web"
	"example.org/hotline/ops/officer/view"
)

// attackRow is an attack that goes on, as Now and Shift list it.
type attackRow struct {
	view.Attack
	view.AttackText
	Instrument string
	Path       string
	Button     web.Link  // on Now, takes our next step; zero if this officer has none
	Other      web.Link  // a second way to take that step, or zero
	Line       *caseLine // on Shift, has the marks, the notes and all duties of its case
}

func newAttackRows(r *web.Request, i *session.Session, p *session.CachedStatus) (rows []attackRow) {
	for _, a := range p.Attacks {
		rows = append(rows, attackRow{Attack: a, AttackText: r.Formatter().AttackText(&a, i.Party()), Instrument: i.Name,
			Path: i.CaseURL(a.ID)})
	}
	return rows
}

// compareAttackRows merges the rows of several conventions.
func compareAttackRows(x, y attackRow) int {
	last := map[bool]int{true: 1}
	return cmp.Or(cmp.Compare(x.Status, y.Status), last[!x.First.GoesOn()]-last[!y.First.GoesOn()], last[x.Calm]-last[y.Calm],
		cmp.Compare(x.Precedence, y.Precedence))
}

// IsGrave reports whether the victim still sees the attack, or a state has declined to stop it.
func (a attackRow) IsGrave() bool { return a.First.Gravity() > 1 && !a.Calm }

// addLine replaces the row's first duties by all those of its case, but for its move.
func (a *attackRow) addLine(c caseLine) {
	isMove := func(d debt) bool { return d.What == a.What && len(d.parties) <= len(a.Victims) }
	c.WeOwe, c.TheyOwe = slices.Clone(c.WeOwe), slices.Clone(c.TheyOwe)
	if a.Ours {
		c.WeOwe = slices.DeleteFunc(c.WeOwe, isMove)
	} else {
		c.TheyOwe = slices.DeleteFunc(c.TheyOwe, isMove)
	}
	a.Line, a.Duties = &c, nil
}

// stoppedButton leads to the review of the reply "We stopped it". It is zero unless that answers
// all of a request, and we have given no other answer.
func stoppedButton(r *web.Request, i *session.Session, a *casefile.Attack, request hotline.ID) web.Link {
	if a.Answer != casefile.Awaited || a.Trail != nil || a.Stop.ID != request || len(a.Stop.Requests) > 1 {
		return web.Link{}
	}
	return web.Link{Path: i.ProposalURL(hotline.KindReply, request) + "=stopped", Label: r.TranslateFormText("reply-done-stop")}
}
