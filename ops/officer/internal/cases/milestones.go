package cases

import (
	"cmp"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer/view"
)

// milestonesOf returns the usual course of a case, and how far the case has come. No screen shows
// that, but the field was released.
func milestonesOf(c *view.Case, all []*view.Entry) (list []view.Milestone) {
	first := func(matches func(h *hotline.Header) bool) *view.Entry {
		for _, e := range all {
			if matches(&e.Header) && (!e.Retracted || c.State == view.CaseRetracted) {
				return e
			}
		}
		return nil
	}
	ofKind := func(kinds ...hotline.Kind) *view.Entry {
		return first(func(h *hotline.Header) bool { return slices.Contains(kinds, h.Kind) })
	}
	add := func(name string, e *view.Entry) {
		list = append(list, view.Milestone{Name: name})
		if e != nil {
			list[len(list)-1].Reached = e.Time()
		}
	}
	detection, alert := ofKind(hotline.KindDetection), ofKind(hotline.KindAlert, hotline.KindAutomaticAlert)
	request := ofKind(hotline.KindInquiry, hotline.KindConsult, hotline.KindAssistanceRequest)
	warns := alert != nil || detection != nil && c.State != view.CaseBelow
	if detection != nil {
		add("detected", detection)
	}
	switch {
	case c.State == view.CaseBelow:
		add("assessed", first(func(h *hotline.Header) bool { return h.Verdict == hotline.BelowThreshold }))
	case warns:
		// A correction moves neither the time of the warning nor that of its acknowledgement.
		alerts := slices.DeleteFunc(slices.Clone(all), func(e *view.Entry) bool {
			return alert == nil || !casefile.IsAlert(e.Header.Kind)
		})
		add("warned", cmp.Or(alerts...))
		add("acknowledged", acknowledgedByAll(c, all, alerts...))
	}
	if request != nil {
		add("asked", request)
		if !warns {
			add("acknowledged", acknowledgedByAll(c, all, request))
		}
		add("answered", first(func(h *hotline.Header) bool {
			return h.Re != nil && *h.Re == request.ID && h.Disposition != 0 && h.Disposition.Concludes()
		}))
		if len(request.Header.Requests) > 0 {
			add("confirmed", first(func(h *hotline.Header) bool {
				return h.Confirms == hotline.TrafficEnded && c.Continues == nil
			}))
		}
	}
	if warns {
		final := ofKind(hotline.KindFinal)
		if slices.ContainsFunc(c.Owed, func(d desk.DutyView) bool { return d.Class.FulfilledBy() == hotline.KindFinal }) {
			final = nil // another addressee has not had one
		}
		add("final", final)
		add("closed", nil)
	}
	return endMilestonesIfClosed(c, list)
}

// acknowledgedByAll returns the acknowledgement with which every addressee had one of some
// statements, or nil. Of another party's addressees we see only ourselves.
func acknowledgedByAll(c *view.Case, all []*view.Entry, sent ...*view.Entry) (last *view.Entry) {
	for _, e := range sent {
		for _, to := range e.Header.To {
			if !e.Ours && slices.Contains(c.Parties, to) || e.Retracted && c.State != view.CaseRetracted {
				continue
			}
			n := slices.IndexFunc(all, func(x *view.Entry) bool {
				return x.Header.Kind == hotline.KindAcknowledgement && x.Header.From == to &&
					slices.ContainsFunc(sent, func(y *view.Entry) bool { return y.ID == *x.Header.Re })
			})
			if n < 0 {
				return nil
			}
			if last == nil || all[n].Time() > last.Time() {
				last = all[n]
			}
		}
	}
	return last
}

// endMilestonesIfClosed removes the milestones that a closed or retracted case will never reach,
// and adds its end.
func endMilestonesIfClosed(c *view.Case, list []view.Milestone) []view.Milestone {
	if c.State != view.CaseClosed && c.State != view.CaseRetracted || list == nil {
		return list
	}
	end := view.Milestone{Name: string(c.State), Reached: c.Changed}
	if all := c.File.Retractions(); c.State == view.CaseRetracted {
		end.Reached = all[len(all)-1].Time
	}
	for _, e := range c.Entries {
		if c.State == view.CaseClosed && e.Header.Kind == hotline.KindFinal && len(e.ReadBy) > 0 {
			end.Reached = e.ReadBy[len(e.ReadBy)-1].Time()
		}
	}
	return append(slices.DeleteFunc(list, func(m view.Milestone) bool { return m.Reached == 0 }), end)
}
