package read

import (
	"example.org/hotline/hotline"
	"example.org/hotline/ops/console/internal/session"
	"example.org/hotline/ops/console/internal/web"
	"example.org/hotline/ops/officer/unwarned"
	"example.org/hotline/ops/officer/view"
)

// unwarnedParties words [view.Case.Unwarned].
type unwarnedParties struct {
	Follows []unwarned.Notice // what happens at each deadline
	Path    string            // of the form that warns another party; "" if this officer cannot
}

// newUnwarnedParties returns nil if every party is warned.
func newUnwarnedParties(r *web.Request, i *session.Session, c *view.Case) *unwarnedParties {
	u := &unwarnedParties{Follows: unwarned.Notices(r.Context(), i.Reader(), r.Formatter(), c)}
	for n := range u.Follows {
		u.Follows[n].Text = r.ShortenTimes(u.Follows[n].Text)
	}
	if u.Follows == nil {
		return nil
	}
	if i.MaySignKind(hotline.KindAssessment) {
		u.Path = "/warn/" + i.Name + "?about=" + c.ID.ID.String()
	}
	return u
}
