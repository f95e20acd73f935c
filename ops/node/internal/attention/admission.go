package attention

import (
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
)

// CauseAdmission is an ACTUAL admission of our party as an adviser. It needs no acknowledgement, so
// no ladder climbs for it.
const CauseAdmission desk.Cause = "admission"

// admission returns the item of such an admission, which pages once. The item has no subject,
// because a desk of version 0.11 would take it for a question and ask for a position.
func (l *lister) admission(x *Setback) Item {
	it := newItem(CauseAdmission, desk.StepLook, desk.DutyView{Case: x.Case, Peer: x.Peer,
		Status: x.Status, Precedence: x.Precedence, Opened: x.Time})
	it.Name = x.Subject.String()
	it.Who = l.staff.orAnybody(l.staff.withRoles(0, hotline.Authority))
	if x.Time >= l.Shared.AdmissionsSince {
		it.Pages = Pages{From: l.arose(&it), MergeFor: l.term(&it)} // the peer decides how many there are
	}
	return it
}
