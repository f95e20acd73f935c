package read

import (
	"maps"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/console/internal/session"
	"example.org/hotline/ops/console/internal/web"
	"example.org/hotline/ops/officer/view"
)

// unwarnedParties words [view.Case.Unwarned].
type unwarnedParties struct {
	Follows []string // what happens at each deadline
	Path    string   // of the form that warns another party; "" if this officer cannot
}

// newUnwarnedParties returns nil if every party is warned.
func newUnwarnedParties(r *web.Request, i *session.Session, c *view.Case) *unwarnedParties {
	u, p := new(unwarnedParties), r.Formatter()
	byDeadline := map[hotline.Time][]hotline.Party{}
	for _, d := range c.Unwarned {
		byDeadline[d.Deadline] = append(byDeadline[d.Deadline], d.Peer)
	}
	for _, deadline := range slices.Sorted(maps.Keys(byDeadline)) {
		args := []string{"parties", p.PartyNames(byDeadline[deadline]), "time", p.Clock(deadline)}
		text := r.Translate("unwarned-due", args...)
		if i.Profile().SendsAutomaticAlerts() {
			text = r.TranslateFormText("readers-automatic", args...)
		}
		u.Follows = append(u.Follows, r.ShortenTimes(text))
	}
	if u.Follows == nil {
		return nil
	}
	if i.MaySignKind(hotline.KindAssessment) {
		u.Path = "/warn/" + i.Name + "?about=" + c.ID.ID.String()
	}
	return u
}
