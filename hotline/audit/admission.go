package audit

import (
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/audit/export"
	"example.org/hotline/hotline/audit/internal/spill"
	"example.org/hotline/hotline/ledger"
)

// A party cannot hide a lapse by withholding its log, if it has signed that lapse to another party
// (SPEC §10.2 rule 13).

// Admission is a statement in which a party itself signed that it missed a deadline, found in
// another party's log.
type Admission struct {
	// Kind is that of the statement: an escalation, an automatic alert, an explanation, or an
	// acknowledgement that is dated after the deadline that the party's own receipt began.
	Kind string `json:"kind"`
	// Log, Generation and Entry locate the statement in the log of the party that received it.
	Log        hotline.Party `json:"log"`
	Generation uint64        `json:"generation"`
	Entry      uint64        `json:"entry"`
	// Place is the entry of the signer's own log that holds the statement, or its cause.
	Place uint64 `json:"place"`
	// Due is the deadline, or the latest time that it can have been.
	Due hotline.Time `json:"due"`
}

// signedReceipt is when and where a peer stored our statement, by its own signature.
type signedReceipt struct {
	generation uint64
	time       hotline.Time
}

// recordAdmission records a peer's statement that says that a duty of the peer is overdue.
func (d *dutyTracker) recordAdmission(it *decodedLeaf, st *hotline.Statement) error {
	received, ok := it.content.(*hotline.Received)
	h := &st.Header
	// A key that was not in force does not speak for its party.
	if !ok || h.Re == nil || h.Cause == 0 || it.preverified.place == nil ||
		received.Code == hotline.CodeRevoked || received.Code == hotline.CodeExpired {
		return nil
	}
	v := d.newAdmittedDuty(it, h.Cause-1)
	switch h.Kind {
	case hotline.KindEscalation:
		v.Class, v.Seat = hotline.DutyAcknowledge, h.Seats
		if body, err := st.OpenBody(); err == nil {
			v.Admitted.Due = body.(*hotline.Escalation).Due
		}
	case hotline.KindAutomaticAlert:
		v.Class, v.Automatic = hotline.DutyAlert, true
		v.Outcome, v.Ended = DoneLate, it.preverified.place.time
	case hotline.KindExplanation:
		v.Class = h.Duty
	}
	if lapseCodes[v.Class] == "" {
		return nil
	}
	return d.rows.addAdmission(v)
}

// newAdmittedDuty returns the overdue duty that the statement in a received entry is about, without
// its class.
func (d *dutyTracker) newAdmittedDuty(it *decodedLeaf, place uint64) *Verdict {
	st := it.preverified.st
	h := &st.Header
	return &Verdict{Party: h.From, Log: d.head.Party, Generation: d.head.Generation, Subject: *h.Re,
		Case: export.CaseKey(st.InCase()), Status: h.Status.String(), Precedence: h.Precedence.String(),
		Outcome: Hidden, Overdue: true, Said: it.Index,
		Admitted: &Admission{Kind: h.Kind.String(), Log: d.head.Party, Generation: d.head.Generation,
			Entry: it.Index, Place: place, Due: it.preverified.place.time}}
}

// compareReceiptWithAcknowledgement records a peer's lapse if the times that it signed for its
// receipt and for its acknowledgement lie a whole term apart.
func (d *dutyTracker) compareReceiptWithAcknowledgement(it *decodedLeaf, key dutyID, t *ledger.DutyChange) error {
	f := &it.preverified
	receipt, known := d.receipts[key]
	delete(d.receipts, key)
	switch {
	case t.Duty.Class != hotline.DutyAwait || f.place == nil:
		return nil
	case t.What == ledger.DutyOpened:
		if _, ok := it.content.(*hotline.Receipted); ok && f.proof.Statement == key.subject {
			d.receipts[key] = signedReceipt{f.place.generation, f.place.time}
		}
		return nil
	case !known || t.What != ledger.DutyDischarged || f.st == nil ||
		f.st.Header.Kind != hotline.KindAcknowledgement || f.place.generation != receipt.generation:
		return nil
	}
	// The peer may have known another version of the convention than we did at the time.
	var term int64
	for _, c := range d.docs.conventions {
		term = max(term, c.Terms.Acknowledge.At(t.Duty.Precedence))
	}
	due := receipt.time + hotline.Time(term)
	if f.place.time < due {
		return nil
	}
	v := d.newAdmittedDuty(it, f.place.index)
	v.Class, v.Seat, v.Admitted.Due = hotline.DutyAcknowledge, key.seat, due
	return d.rows.addAdmission(v)
}

// addAdmission stores the admission of a duty of class v.Class, as the holder of the statement sees
// that duty.
func (rows *dutyRows) addAdmission(v *Verdict) error {
	v.Due = v.Admitted.Due
	if awaited := v.Class.AwaitedAs(); awaited != 0 {
		v.Class, v.Peer = awaited, v.Log
	}
	row := &dutyRow{*v, rowAdmission}
	if err := rows.lapses.Add(row); err != nil {
		return err
	}
	return rows.all.Add(row)
}

// attachAdmission adds an admission to the duty that it is about, or appends that duty if no log
// shows it. It is left out if the party's own log calls the duty overdue.
func attachAdmission(list []*Verdict, admitted *Verdict) []*Verdict {
	var shown *Verdict
	for _, v := range list {
		key, want := dutyKeyOf(v), dutyKeyOf(admitted)
		if admitted.Admitted.Kind == hotline.KindExplanation.String() {
			key.seat = 0 // an explanation names no seat
		}
		switch owned := v.Class.Owned(); {
		case key != want:
		case v.Admitted != nil || owned && v.Overdue:
			return list
		case (!owned || v.isOpenOrUnknown()) && (shown == nil || v.Overdue):
			shown = v
		}
	}
	if shown == nil {
		return append(list, admitted)
	}
	shown.Admitted, shown.Automatic = admitted.Admitted, admitted.Automatic
	return list
}

// isOpenOrUnknown reports whether the log leaves open if the deadline was met.
func (v *Verdict) isOpenOrUnknown() bool {
	return !v.Overdue && (v.Outcome == Running || v.Outcome == Hidden || v.Outcome == Unjudged)
}

// isOnlyAdmitted reports whether an admission is all that the logs show of the duty.
func (v *Verdict) isOnlyAdmitted() bool { return v.Admitted != nil && v.OpenedBy == 0 }

// completeFromOtherLogs lets the waiting party's log and an admission tell what the export of the
// party that owed the duty leaves open. Otherwise an old export would hide every later lapse.
func (v *Verdict) completeFromOtherLogs() {
	if a := v.Awaited; a != nil && v.isOpenOrUnknown() && (a.Overdue || v.Admitted != nil) {
		v.Log, v.Generation, v.OpenedBy, v.Provable, v.Awaited = a.Party, a.Generation, 0, nil, nil
		v.Outcome, v.Overdue, v.Said, v.Ended, v.Entry = a.Outcome, a.Overdue, a.Said, a.Ended, a.Entry
	}
	a := v.Admitted
	if a == nil || v.Overdue {
		return
	}
	if v.Log == v.Party {
		v.Log, v.Generation, v.OpenedBy, v.Outcome = a.Log, a.Generation, 0, Hidden
	}
	v.Overdue, v.Said, v.Due = true, a.Entry, min(v.Due, a.Due)
	switch v.Outcome {
	case InTime:
		v.Outcome = DoneLate
	case Running:
		v.Outcome = NotDone
	}
}

// reportAdmittedLapses reports each lapse that a party signed, and that no export of its own shows.
func (c *crossCheck) reportAdmittedLapses(lapses *spill.Sorter[dutyRow]) error {
	for same, err := range lapses.EqualRuns() {
		if err != nil {
			return err
		}
		list, _ := mergeDutyRows(same)
		for _, v := range slices.DeleteFunc(list, func(v *Verdict) bool { return v.Admitted == nil }) {
			a := v.Admitted
			o := NewObservation(lapseCodes[OwedDutyClass(v)], v.Party, a.Place,
				"%s missed the deadline to %s; its own signature proves it: its %s is in entry %d of %s",
				v.Party, v.describe(), a.Kind, a.Entry, a.Log)
			o.Status, o.Due, o.Done = v.Status, a.Due, v.Ended
			for _, holder := range c.exportsOfLog(logID{a.Log, a.Generation}) {
				o = withDoubt(o, holder.docs.doubts.at(v.Party, a.Entry))
			}
			c.addObservation(o)
		}
	}
	return nil
}
