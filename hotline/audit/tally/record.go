package tally

import (
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/audit"
)

// NewRecord summarizes a party's conduct in a period, as evidence for a question about its missed
// deadlines (SPEC §4.36): its ACTUAL duties that were due, and the requests that it got. If there
// are too many duties for the size limit, the period's start moves later.
func NewRecord(r *audit.Report, p hotline.Party, from, until hotline.Time) (*hotline.Record, error) {
	list := &hotline.Record{From: from, Until: until, Duties: []hotline.Recorded{}}
	for v, err := range r.Verdicts() {
		if err != nil {
			return nil, err
		}
		done := v.Outcome == audit.InTime || v.Outcome == audit.DoneLate
		duty := audit.OwedDutyClass(&v)
		if v.Party != p || v.Status != hotline.Actual.String() || v.Due < from || v.Due >= until ||
			!done && !v.Overdue && v.Outcome != audit.NotDone || !duty.Recorded() {
			continue
		}
		d := hotline.Recorded{Duty: duty, Subject: v.Subject, Due: v.Due, Reason: v.Reason}
		if done {
			d.Done = v.Ended
		}
		list.Duties = append(list.Duties, d)
	}
	if over := len(list.Duties) - hotline.MaxRecorded; over > 0 {
		list.From = list.Duties[over-1].Due + 1
		for len(list.Duties) > 0 && list.Duties[0].Due < list.From {
			list.Duties = list.Duties[1:]
		}
	}
	requests, err := countRequestsToParty(r, p, list.From, until)
	if err != nil {
		return nil, err
	}
	list.Requests = requests
	return list, nil
}
