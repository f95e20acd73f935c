package read

import (
	"cmp"
	"slices"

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
	Buttons    []button  // the first takes our turn, if this officer can
	Line       *caseLine // on Shift, has the marks, the notes and all our duties in its case
}

func newAttackRow(r *web.Request, i *session.Session, a *view.Attack) attackRow {
	return attackRow{Attack: *a, AttackText: r.Formatter().AttackText(a, i.Party()), Instrument: i.Name, Path: i.CaseURL(a.ID)}
}

// newAttackRows returns the rows of a list, with their buttons.
func newAttackRows(r *web.Request, i *session.Session, p *session.CachedStatus) (rows []attackRow) {
	agenda := cmp.Or(p.Agenda, new(view.Agenda))
	tasks := slices.Concat(agenda.Alarms, session.KeepFirstReportPerCase(agenda.Tasks), agenda.Waits)
	for n := range p.Attacks {
		row := newAttackRow(r, i, &p.Attacks[n])
		row.addButtons(r, i, tasks)
		rows = append(rows, row)
	}
	return rows
}

// compareAttackRows merges the rows of several conventions.
func compareAttackRows(x, y attackRow) int {
	last := map[bool]int{true: 1}
	return cmp.Or(cmp.Compare(x.Status, y.Status), last[!x.First.GoesOn()]-last[!y.First.GoesOn()], last[x.Calm]-last[y.Calm],
		cmp.Compare(x.Precedence, y.Precedence))
}

// addLine replaces the row's first duty by all that we owe in its case, but for its move.
func (a *attackRow) addLine(c caseLine) {
	isMove := func(d debt) bool { return d.What == a.What && len(d.parties) <= len(a.Victims) }
	c.WeOwe, c.TheyOwe = slices.DeleteFunc(slices.Clone(c.WeOwe), isMove), nil
	a.Line, a.Duties = &c, nil
}
