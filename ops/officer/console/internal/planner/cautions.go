package planner

import (
	"slices"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/ready"
	"example.org/hotline/hotline/rota"
)

// Caution is something to know about a ladder. Code names its text in the codebook's table "rota".
type Caution struct {
	Code     string
	Officers []string
	Offices  []string  // of the rungs concerned
	From     time.Time // when the time concerned first begins, in the zone of its rota
	Until    time.Time // when it last ends, if the text says so
}

type cautionList []Caution

// note adds officers, if there are any, to the caution with this code and these rungs.
func (l *cautionList) note(code string, officers []string, offices ...string) {
	i := slices.IndexFunc(*l, func(c Caution) bool { return c.Code == code && slices.Equal(c.Offices, offices) })
	if i >= 0 {
		(*l)[i].Officers = rota.Names(slices.Concat((*l)[i].Officers, officers))
	} else if len(officers) > 0 {
		*l = append(*l, Caution{Code: code, Officers: officers, Offices: offices})
	}
}

// Cautions names the officers of a ladder's coming watches who may fail to answer, and the officers
// whom it lacks.
func (p *Party) Cautions(l Ladder) []Caution {
	var list cautionList
	eligible, liaisons := p.Eligible(), p.Liaisons(l.Seat)
	list.note("gone", p.Leavers(l))
	unreachable := p.namedBy(ready.NoAddress)
	if len(p.namedBy(ready.NoChannel)) >= len(p.Directory.Nodes) {
		unreachable = eligible
	}
	for _, r := range rota.Unpack(l.Ladder, p.Now) {
		for _, w := range r.Watches {
			onCall := among(w.Officers, eligible)
			list.note("unreachable", among(onCall, unreachable))
			list.note("no-desk", among(onCall, WithoutDesk(p.Readiness)))
			if p.namedBy(ready.ChannelFails) != nil {
				list.note("channel-fails", onCall)
			}
			if slices.Contains(l.Receiving[0].Targets, r.Name) {
				list.note("cannot-acknowledge", rota.Without(onCall, liaisons...))
			}
			for _, name := range onCall {
				if o := p.Directory.OfficerByName(name); o.Until < w.Until || o.From >= w.From+rota.Minute {
					list.note("key-ends", []string{name})
				}
			}
		}
		if i := slices.IndexFunc(r.Watches, func(w rota.Watch) bool { return w.Unplanned }); i >= 0 {
			gap := r.Watches[i]
			zone, _ := rota.LoadZone(r.Zone)
			list = append(list, Caution{Code: "has-unplanned", Officers: among(gap.Officers, eligible),
				From: gap.From.Std().In(zone)})
		}
	}
	list.note("joined", p.Joiners(l))
	list.note("on-no-rung", p.OnNoRung(l))
	return list
}

// WithoutDesk returns the officers whose desks have never connected with their present keys, as far
// as the nodes know. report may be nil.
func WithoutDesk(report *ready.Report) (names []string) {
	if report == nil {
		return nil
	}
	for _, d := range report.Desks {
		if d.LastConnected == 0 {
			names = append(names, d.Officer)
		}
	}
	return names
}

// officesWaking returns the offices of the rungs that wake an officer at some time in a period.
func officesWaking(l *hotline.Ladder, officer string, from, until hotline.Time) []string {
	return officesWhere(l, from, until, func(woken []string) bool { return slices.Contains(woken, officer) })
}

// officesWithoutStandIn returns the offices of the rungs that wake the absent officer, and not the
// stand-in, at some time in a period.
func officesWithoutStandIn(l *hotline.Ladder, absent, by string, from, until hotline.Time) []string {
	return officesWhere(l, from, until, func(woken []string) bool {
		return slices.Contains(woken, absent) && !slices.Contains(woken, by)
	})
}

func officesWhere(l *hotline.Ladder, from, until hotline.Time, match func(woken []string) bool) (offices []string) {
	times := timesWithin(append(rota.Handovers(l), l.Until), from, until)
	for _, rung := range slices.Concat(l.Receiving, l.Owing) {
		wakes := func(t hotline.Time) bool { return match(l.OnCall(rung.Targets, t)) }
		if slices.ContainsFunc(times, wakes) && !slices.Contains(offices, rung.Office) {
			offices = append(offices, rung.Office)
		}
	}
	return offices
}

// timesWithin returns the beginning of a period, and those of the times that lie in it.
func timesWithin(times []hotline.Time, from, until hotline.Time) []hotline.Time {
	list := []hotline.Time{from}
	for _, t := range times {
		if from < t && t < until {
			list = append(list, t)
		}
	}
	return list
}

// among returns the names that are also in others.
func among(names, others []string) []string {
	return rota.Without(names, rota.Without(names, others...)...)
}
