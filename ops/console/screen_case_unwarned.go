package console

import (
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/officer/view"
)

// unwarnedParties tells of the parties that an assessment names, and that have neither an alert nor
// a draft of one. The protocol cannot cancel the duty towards them (SPEC §6.9).
type unwarnedParties struct {
	Follows []string // what happens at each deadline
	Path    string   // of the form that warns another party; "" if this officer cannot
}

// newUnwarnedParties returns the parties to which we owe an alert in the case and for which none is
// drafted, or nil if there are none.
func (r *request) newUnwarnedParties(i *conventionSession, c *view.Case) *unwarnedParties {
	u, p := new(unwarnedParties), r.formatter()
	for _, d := range c.Owed {
		if d.Class != hotline.DutyAlert {
			continue
		}
		o := i.cachedStatement(r.Context(), d.Subject)
		if o == nil {
			continue // The card of the next step still shows the duty.
		}
		warned := warnedParties(c)
		for _, e := range c.Entries {
			if e.Ours && e.Header.Kind == hotline.KindAlert && e.Time() >= d.Opened {
				warned = append(warned, e.Header.To...) // A retraction does not renew the duty.
			}
		}
		waiting := slices.DeleteFunc(slices.Clone(o.Header.Notify),
			func(party hotline.Party) bool { return slices.Contains(warned, party) })
		if len(waiting) == 0 {
			continue
		}
		args := []string{"parties", p.PartyNames(waiting), "time", p.Clock(d.Deadline)}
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
