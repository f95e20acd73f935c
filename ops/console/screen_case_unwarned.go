package console

import (
	"maps"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/officer/view"
)

// unwarnedParties words [view.Case.Unwarned].
type unwarnedParties struct {
	Follows []string // what happens at each deadline
	Path    string   // of the form that warns another party; "" if this officer cannot
}

// newUnwarnedParties returns nil if every party is warned.
func (r *request) newUnwarnedParties(i *conventionSession, c *view.Case) *unwarnedParties {
	u, p := new(unwarnedParties), r.formatter()
	byDeadline := map[hotline.Time][]hotline.Party{}
	for _, d := range c.Unwarned {
		byDeadline[d.Deadline] = append(byDeadline[d.Deadline], d.Peer)
	}
	for _, deadline := range slices.Sorted(maps.Keys(byDeadline)) {
		args := []string{"parties", p.PartyNames(byDeadline[deadline]), "time", p.Clock(deadline)}
		text := r.translate("unwarned-due", args...)
		if i.Profile().SendsAutomaticAlerts() {
			text = r.translateFormText("readers-automatic", args...)
		}
		u.Follows = append(u.Follows, r.shortenTimes(text))
	}
	if u.Follows == nil {
		return nil
	}
	if i.maySign(hotline.KindAssessment) {
		u.Path = "/warn/" + i.Name + "?about=" + c.ID.ID.String()
	}
	return u
}
