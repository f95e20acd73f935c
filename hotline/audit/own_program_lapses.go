package audit

import (
	"maps"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/audit/export"
)

// A log that is not replayed need not record its lapses. Where it does, that is its own signed
// word, and no option of the audit hides it (SPEC §10.9).

// trackRecordedLapses notes the duties that an entry calls overdue, and the end of those that no
// other party sees.
func (j *logAudit) trackRecordedLapses(it *decodedLeaf, signaturesValid bool) {
	if due, ok := it.content.(*hotline.Due); ok && due.Overdue && lapseCodes[due.Duty] != "" {
		key := dutyID{due.Duty, due.Subject, due.Peer, due.Seat}
		if j.own.recorded[key] != nil {
			return
		}
		if len(j.own.recorded) == maxRecordedLapses {
			j.more[Terms]++
			return
		}
		// The opening entry is unknown. The overdue one keeps this verdict apart from a computed one.
		v := &Verdict{Party: j.Party, Log: j.Party, Generation: j.Generation, Class: due.Duty, Subject: due.Subject,
			Peer: due.Peer, Seat: due.Seat, Case: export.CaseKey(it.entry.Scope.Case), OpenedBy: it.Index,
			Due: due.Due, Overdue: true, Said: it.Index, Outcome: Unjudged}
		if s := j.statusOfEntry(it); s != 0 {
			v.Status = s.String()
		}
		j.own.recorded[key] = v
	}
	st := it.preverified.st
	if !signaturesValid || st == nil || st.Header.From != j.Party || st.Header.Re == nil {
		return
	}
	// An officer's alert is missing here: it may leave out a party that the assessment names.
	class := map[hotline.Kind]hotline.Duty{hotline.KindAssessment: hotline.DutyAssess,
		hotline.KindAutomaticAlert: hotline.DutyAlert}[st.Header.Kind]
	if v := j.own.recorded[dutyID{duty: class, subject: *st.Header.Re}]; v != nil && v.Ended == 0 {
		v.Outcome, v.Ended, v.Entry, v.Automatic = DoneLate, it.entry.Time, it.Index, class == hotline.DutyAlert
	}
}

// maxRecordedLapses limits the memory for one log. Further lapses are only counted.
const maxRecordedLapses = 1 << 16

// reportRecordedLapses reports the recorded lapses that computeDuties has not found too.
func (j *logAudit) reportRecordedLapses() error {
	for _, v := range slices.SortedFunc(maps.Values(j.own.recorded), CompareVerdicts) {
		o := NewObservation(lapseCodes[v.Class], j.Party, v.Said, "%s missed the deadline to %s; its own log says so",
			j.Party, v.describe())
		if err := j.storeLapse(v, o); err != nil {
			return err
		}
	}
	clear(j.own.recorded)
	return nil
}

// storeLapse stores the verdict of a missed deadline, and reports it as o.
func (j *logAudit) storeLapse(v *Verdict, o Observation) error {
	if o.Status, o.Due = v.Status, v.Due; v.Outcome == DoneLate {
		o.noteDone(v.Ended)
	}
	j.addObservation(o)
	if err := j.duties.storeVerdict(v); err != nil {
		return err
	}
	return j.duties.rows.lapses.Add(&dutyRow{Verdict: *v})
}

// MissingInEarlierReleases reports whether earlier releases had no such verdict: they judged only
// the computed duties of an own program towards one other party.
func (r *Report) MissingInEarlierReleases(v *Verdict) bool {
	return v.Log == v.Party && r.runsOwnProgram(v.Party) && (v.Class == hotline.DutyRatify || !v.Computed)
}
