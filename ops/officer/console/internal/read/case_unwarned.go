package read

import (
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/officer/board"
	"example.org/hotline/ops/officer/console/internal/session"
	"example.org/hotline/ops/officer/console/internal/web"
	"example.org/hotline/ops/officer/words"
)

// unwarnedParties words [board.Case.Unwarned].
type unwarnedParties struct {
	Follows []officer.UnwarnedNotice // what happens at each deadline
	Path    string                   // of the form that warns another party; "" if this officer cannot
}

// newUnwarnedParties returns nil if every party is warned.
func newUnwarnedParties(r *web.Request, i *session.Session, c *board.Case) *unwarnedParties {
	u := &unwarnedParties{Follows: officer.UnwarnedNotices(r.Context(), i.Reader(), r.FormatterWith(words.ShortTimes), c)}
	if u.Follows == nil {
		return nil
	}
	if i.MaySignKind(hotline.KindAssessment) {
		u.Path = "/warn/" + i.Name + "?about=" + c.ID.ID.String()
	}
	return u
}

// warnableParties returns the parties that can get a warning which we have sent to others.
func warnableParties(i *session.Session, c *board.Case) (list []hotline.Party) {
	if len(c.Alerts) == 0 || c.ID.Party != i.Party() || !i.MaySignKind(hotline.KindAssessment) {
		return nil
	}
	named := append(c.File.Notified(i.Party()), i.Party())
	for _, alert := range c.Alerts {
		named = append(named, alert.Header.To...)
	}
	for _, m := range i.Convention().Parties {
		if !slices.Contains(named, m.Party) && i.Convention().Carries(hotline.KindAlert, c.Status, i.Party(), m.Party) {
			list = append(list, m.Party)
		}
	}
	return list
}
