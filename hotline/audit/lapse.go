package audit

import (
	"fmt"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/audit/export"
	"example.org/hotline/hotline/ledger"
)

// lapseCodes maps each duty that a party owes to the observation for missing its deadline. Duties
// that it only waits for have none.
var lapseCodes = map[hotline.Duty]Code{
	hotline.DutyAssess:      AssessOverdue,
	hotline.DutyAlert:       AlertOverdue,
	hotline.DutyRatify:      RatifyOverdue,
	hotline.DutyAcknowledge: AcknowledgeOverdue,
	hotline.DutySupplement:  SupplementOverdue,
	hotline.DutyProgress:    ProgressOverdue,
	hotline.DutyFinal:       FinalOverdue,
	hotline.DutyReply:       ReplyOverdue,
	hotline.DutyAssist:      ResponseOverdue,
	hotline.DutyConsult:     ConsultOverdue,
}

// trackMissedDeadlines reports missed deadlines, and later adds to each observation when the duty
// was done and the signed reason.
func (j *logAudit) trackMissedDeadlines(it *decodedLeaf, signaturesValid bool) {
	if due, ok := it.content.(*hotline.Due); ok && due.Overdue {
		j.overdues.add(due, it.Index, export.CaseKey(it.entry.Scope.Case))
	}
	if due, ok := it.content.(*hotline.Due); ok && due.Overdue && lapseCodes[due.Duty] != "" {
		o := NewObservation(lapseCodes[due.Duty], j.Party, it.Index, "%s", j.describeMissedDeadline(it.entry, due))
		o.Due = due.Due
		if s := j.statusOfEntry(it); s != 0 {
			o.Status = s.String()
		}
		j.addObservation(o)
		if n := len(j.observations) - 1; n >= 0 && j.observations[n] == o {
			j.lapses[dutyID{due.Duty, due.Subject, due.Peer, due.Seat}] = n
		}
	}
	if st := it.preverified.st; signaturesValid && st != nil && st.Header.From == j.Party &&
		explainsLateness(st.Header.Kind) {
		j.addLateReason(st.Header.Cause-1, st.Header.Reason, it.Index)
	}
	if j.replayStopped {
		return
	}
	for _, t := range j.replay.DutyChanges() {
		key := dutyID{t.Duty.Class, t.Duty.Subject, t.Duty.Peer, t.Duty.Seat}
		if n, ok := j.lapses[key]; ok && t.What == ledger.DutyWithdrawn {
			delete(j.lapses, key)
			j.observations[n].Text += fmt.Sprintf("; it was withdrawn by entry %d", t.Entry)
		}
	}
	for _, e := range j.replay.Effects() {
		if e.Type != ledger.Stop || !e.Overdue {
			continue
		}
		key := dutyID{e.Duty, e.ID, e.Peer, e.Seat}
		if n, ok := j.lapses[key]; ok {
			delete(j.lapses, key)
			j.observations[n].noteDone(e.Time)
		}
	}
}

func (o *Observation) noteDone(t hotline.Time) {
	o.Done = t
	o.Text += fmt.Sprintf("; it was done at %s, %s late", FormatTime(t), FormatDuration(t-o.Due))
}

// explainsLateness reports whether a kind explains an overdue duty of its sender (SPEC §4.43).
func explainsLateness(k hotline.Kind) bool {
	return k == hotline.KindLateReason || k == hotline.KindExplanation
}

// addLateReason adds the party's signed reason to the observation of a lapse. due is the entry that
// calls the duty overdue. Only the first reason counts.
func (j *logAudit) addLateReason(due uint64, reason hotline.Code, index uint64) {
	for i := range j.observations {
		if o := &j.observations[i]; o.Entry == due && o.Due != 0 && !j.reasoned[due] {
			j.reasoned[due] = true
			o.Text += fmt.Sprintf("; the reason given in entry %d is %q", index, reason)
		}
	}
}

func (j *logAudit) describeMissedDeadline(e *hotline.Entry, due *hotline.Due) string {
	where := formatSeat(" of the %s seat", due.Seat)
	if e.Scope.Case != nil {
		where += " in case " + e.Scope.Case.String()
		if k := j.replay.State().Case(*e.Scope.Case); k != nil && k.Status != hotline.Actual {
			where += " (" + k.Status.String() + ")"
		}
	}
	what := map[hotline.Duty]string{
		hotline.DutyAssess:      "detection %s was not assessed",
		hotline.DutyAlert:       "after assessment %s not everybody named was alerted",
		hotline.DutyRatify:      "alert %s, released by one officer, was not ratified",
		hotline.DutyAcknowledge: "statement %s of " + string(due.Peer) + " was not acknowledged by a person",
		hotline.DutySupplement:  "after alert %s no supplement was tendered to " + string(due.Peer),
		hotline.DutyProgress:    "after statement %s no progress report was tendered to " + string(due.Peer),
		hotline.DutyFinal:       "after alert %s no final report was tendered to " + string(due.Peer),
		hotline.DutyReply:       "after statement %s no reply to the inquiry was tendered to " + string(due.Peer),
		hotline.DutyAssist: "after statement %s no response to the assistance request was tendered to " +
			string(due.Peer),
		hotline.DutyConsult: "after statement %s no reply to the consult was tendered to " + string(due.Peer),
	}[due.Duty]
	return fmt.Sprintf(what, due.Subject.Short()) + where + " by " + FormatTime(due.Due)
}

// annotateStillOverdueDuties adds to the observation of each duty that is still overdue at the end
// of the log whether it was left undone, or its outcome is not shown or not judged.
func (j *logAudit) annotateStillOverdueDuties() {
	for key, n := range j.lapses {
		switch {
		case j.replayStopped:
			j.observations[n].Text += "; whether it was done later was not judged"
		case j.export.Head.With != "" && key.peer == "":
			j.observations[n].Text += "; that it was done later is not shown"
		default:
			j.observations[n].Text += "; it was not done by the end of this log"
		}
	}
}
