package audit

import (
	"cmp"

	"example.org/hotline/hotline"
)

// Record returns the ACTUAL duties of a party that were due in a period, for a question about its
// lapses (SPEC §4.36). A record has a bound: if there are more duties, the period begins later.
func (r *Report) Record(p hotline.Party, from, until hotline.Time) (*hotline.Record, error) {
	list := &hotline.Record{From: from, Until: until, Duties: []hotline.Recorded{}}
	for v, err := range r.Verdicts() {
		if err != nil {
			return nil, err
		}
		done := v.Outcome == InTime || v.Outcome == DoneLate
		duty := cmp.Or(awaits[v.Class], v.Class)
		if v.Party != p || v.Status != hotline.Actual.String() || v.Due < from || v.Due >= until ||
			!done && !v.Overdue || !duty.Recorded() {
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
	return list, nil
}
