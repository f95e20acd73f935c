package board

import (
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
)

// Flood is one attack about which we have asked several states at once, each in a case of its
// own. Screens show it as one situation.
type Flood struct {
	Rows       []AttackRow // one for each state, the gravest first and the ended ones last
	Incomplete bool        // we may have asked more states, whose cases were not read
}

// FoldFloods returns the rows of a list, but only the first of each flood. That one gets the
// strictest label and the highest precedence of its flood.
func FoldFloods(rows []AttackRow) (folded []AttackRow) {
	seen := map[*Flood]bool{}
	for _, a := range rows {
		if seen[a.Flood] {
			continue
		}
		if a.Flood != nil {
			seen[a.Flood] = true
			for _, x := range a.Flood.Rows {
				a.TLP = hotline.StrictestTLP(a.TLP, x.TLP)
				a.Precedence = min(a.Precedence, x.Precedence)
			}
		}
		folded = append(folded, a)
	}
	return folded
}

// Holds reports whether a task is only the wait, within its term, for a state of the flood to
// acknowledge. The line of that state shows the wait. c may be nil.
func (c *Flood) Holds(t *Task) bool {
	if c == nil || t.Item.Step != desk.StepWait || t.Late > 0 || t.Kind == CarryTask {
		return false
	}
	var held uint64
	for n := range c.Rows {
		for _, d := range c.Rows[n].awaitedAcknowledgements() {
			isAlike := d.Class == t.Class && d.Peer == t.Peer && d.Precedence == t.Precedence && d.Status == t.Status
			if isAlike && (t.Count > 1 || d.Subject == t.Subject) {
				held++
			}
		}
	}
	return held >= max(1, t.Count)
}

func (a *AttackRow) awaitedAcknowledgements() []desk.DutyView {
	return slices.DeleteFunc(slices.Clone(a.Owed), func(d desk.DutyView) bool {
		x := a.File.Find(d.Subject)
		return d.Class != hotline.DutyDeliver && d.Class != hotline.DutyAwait || x == nil || !x.Kind.Rules().OpensAck
	})
}
