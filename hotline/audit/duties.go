package audit

import (
	"cmp"
	"encoding/binary"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/audit/export"
	"example.org/hotline/hotline/audit/internal/spill"
	"example.org/hotline/hotline/ledger"
)

// dutyTracker follows the duties of one log, from the entry that opens a duty to the entry that
// ends it (SPEC §6.3). Memory holds only the open duties; ended duties go to rows.
type dutyTracker struct {
	head     *export.Head
	docs     *documents
	rows     *dutyRows
	open     map[dutyID]*Verdict
	receipts map[dutyID]signedReceipt // of the open duties that await an acknowledgement
	computed bool                     // the duties come from computeDuties, whatever the log records of them
}

// dutyRows collects the rows of all logs. Notifications, and lapses with their admissions, are also
// kept separately, because every audit needs them, whereas verdicts are computed only on demand.
type dutyRows struct{ all, notifications, lapses *spill.Sorter[dutyRow] }

func newDutyRows(dir string) *dutyRows {
	return &dutyRows{spill.NewSorter(dir, "docket", compareDutyRows),
		spill.NewSorter(dir, "notifications", compareDutyRows), spill.NewSorter(dir, "lapses", compareDutyRows)}
}

// dutyRow is one record from which verdicts are built: a duty of one log, the reason for a late
// duty, or an alert.
type dutyRow struct {
	Verdict
	RowKind dutyRowKind
}

type dutyRowKind uint8

const (
	rowDuty dutyRowKind = 0
	// rowReason holds a party's signed reason for a late duty, in Reason and ReasonEntry. Log and
	// Said identify the entry that declared the duty overdue.
	rowReason dutyRowKind = 1
	// rowNotification marks a row about an alert. The row's Subject is the alert's ID, and its
	// Notification says where and when the alert was logged.
	rowNotification dutyRowKind = 2
	// rowExplanation holds the Reason that Party sent to the owner of Log for being late with a
	// duty, which Class and Subject identify.
	rowExplanation dutyRowKind = 3
	// rowAdmission holds an overdue duty of Party as its own statement to the owner of Log gives
	// it.
	rowAdmission dutyRowKind = 4
)

// sortKey returns the key that brings together a duty, the other side's view of it, its reason and
// its notification: a prefix of the opening statement's ID or, for a timer without a statement, the
// opening entry.
func (d *dutyRow) sortKey() uint64 {
	if d.Subject.IsZero() {
		return d.OpenedBy
	}
	return binary.BigEndian.Uint64(d.Subject[:8])
}

func compareDutyRows(a, b *dutyRow) int { return cmp.Compare(a.sortKey(), b.sortKey()) }

// processEntry applies one entry and the duty changes that it caused. signaturesValid means that
// the entry's signatures are valid.
func (d *dutyTracker) processEntry(it *decodedLeaf, signaturesValid bool, changes []ledger.DutyChange) error {
	if due, ok := it.content.(*hotline.Due); ok && due.Overdue && !d.computed {
		if err := d.recordOverdue(it, due); err != nil {
			return err
		}
	}
	for i := range changes {
		if err := d.applyDutyChange(it, &changes[i]); err != nil {
			return err
		}
	}
	if st := it.preverified.st; st != nil && signaturesValid {
		if err := d.recordAdmission(it, st); err != nil {
			return err
		}
		return d.recordStatement(it, st)
	}
	return nil
}

// recordStatement adds a row for the verdicts if st is an alert or explains why a duty was late. It
// ignores other statements.
func (d *dutyTracker) recordStatement(it *decodedLeaf, st *hotline.Statement) error {
	h, own := &st.Header, st.Header.From == d.head.Party
	row := dutyRow{Verdict: Verdict{Log: d.head.Party, Generation: d.head.Generation, Subject: st.ID}}
	received, _ := it.content.(*hotline.Received)
	alert := h.Kind == hotline.KindAlert || h.Kind == hotline.KindAutomaticAlert
	switch {
	case own && !d.computed && explainsLateness(h.Kind) && h.Re != nil && h.Cause != 0:
		row.RowKind, row.Subject, row.Said, row.Reason, row.ReasonEntry = rowReason, *h.Re, h.Cause-1,
			h.Reason, it.Index
	case h.Kind == hotline.KindExplanation && (own && d.computed || received != nil && received.Code == ""):
		row.RowKind, row.Subject, row.Party, row.Class = rowExplanation, *h.Re, h.From, h.Duty
		row.Reason, row.ReasonEntry = h.Reason, it.Index
	case own && alert:
		row.RowKind, row.Notification = rowNotification,
			&Notification{Party: h.From, Generation: d.head.Generation, Entry: it.Index, Time: it.entry.Time}
	case alert && received != nil && received.Code == "" && it.preverified.place != nil:
		at := it.preverified.place
		row.RowKind, row.Notification = rowNotification,
			&Notification{Party: at.party, Generation: at.generation, Entry: at.index, Time: at.time}
	default:
		return nil
	}
	if row.RowKind == rowNotification {
		if err := d.rows.notifications.Add(&row); err != nil {
			return err
		}
	}
	return d.rows.all.Add(&row)
}

// recordOverdue records the entry that calls a duty overdue. In a partial export the opening entry
// may be hidden.
func (d *dutyTracker) recordOverdue(it *decodedLeaf, due *hotline.Due) error {
	if due.Duty.Owned() {
		lapse := Verdict{Party: d.head.Party, Log: d.head.Party, Class: due.Duty, Subject: due.Subject, Peer: due.Peer,
			Seat: due.Seat, Overdue: true}
		if err := d.rows.lapses.Add(&dutyRow{Verdict: lapse}); err != nil {
			return err
		}
	}
	v := d.open[dutyID{due.Duty, due.Subject, due.Peer, due.Seat}]
	if v != nil {
		v.Overdue, v.Said = true, it.Index
		return nil
	}
	if d.head.With == "" || due.Peer != "" || due.Duty != hotline.DutyAlert && due.Duty != hotline.DutyRatify {
		return nil
	}
	v = &Verdict{Party: d.head.Party, Log: d.head.Party, Generation: d.head.Generation, Class: due.Duty,
		Subject: due.Subject, Due: due.Due,
		Case: export.CaseKey(it.entry.Scope.Case), Overdue: true, Said: it.Index, Outcome: Hidden}
	return d.storeVerdict(v)
}

func (d *dutyTracker) applyDutyChange(it *decodedLeaf, t *ledger.DutyChange) error {
	key := dutyID{t.Duty.Class, t.Duty.Subject, t.Duty.Peer, t.Duty.Seat}
	if t.Unseen {
		return nil
	}
	if err := d.compareReceiptWithAcknowledgement(it, key, t); err != nil {
		return err
	}
	if t.What == ledger.DutyOpened {
		d.open[key] = d.newVerdict(t)
		return nil
	}
	v := d.open[key]
	if v == nil {
		return nil
	}
	delete(d.open, key)
	v.Overdue = t.Duty.Overdue
	v.Ended, v.Entry = t.Time, t.Entry
	if v.Outcome = d.outcomeOfEndedDuty(it, t); v.Outcome == Hidden || v.Outcome == NotDone {
		v.Ended, v.Entry = 0, 0
	}
	if st := it.preverified.st; st != nil && v.Class == hotline.DutyAlert && v.Outcome == DoneLate {
		v.Automatic = st.Header.Kind == hotline.KindAutomaticAlert
	}
	if st, owed := it.preverified.st, OwedDutyClass(v); st != nil && t.What == ledger.DutyDischarged &&
		owed >= hotline.DutySupplement && owed <= hotline.DutyConsult {
		v.DoneBy = st.ID
	}
	if v.Class == hotline.DutyLineReply && v.Overdue {
		v.Said = t.Entry
	}
	return d.storeVerdict(v)
}

func (d *dutyTracker) newVerdict(t *ledger.DutyChange) *Verdict {
	v := &Verdict{Party: d.head.Party, Log: d.head.Party, Generation: d.head.Generation, Class: t.Duty.Class,
		Subject: t.Duty.Subject, Peer: t.Duty.Peer, Seat: t.Duty.Seat,
		Case: export.CaseKey(t.Duty.Case), Opened: t.Duty.Opened, OpenedBy: t.Entry, Due: t.Duty.Deadline}
	if t.Duty.Status != 0 {
		v.Status, v.Precedence = t.Duty.Status.String(), t.Duty.Precedence.String()
	}
	if v.Class.Provisional() {
		v.Party, v.Peer = v.Peer, v.Log
	}
	return v
}

// outcomeOfEndedDuty returns the outcome of a duty that this entry ended.
func (d *dutyTracker) outcomeOfEndedDuty(it *decodedLeaf, t *ledger.DutyChange) Outcome {
	class, lineAlarm := t.Duty.Class, t.Duty.Class == hotline.DutyLineAnswered || t.Duty.Class == hotline.DutyLineHeard
	_, received := it.content.(*hotline.Received)
	switch {
	case t.What == ledger.DutyWithdrawn:
		return Withdrawn
	case t.What == ledger.DutyDropped && class == hotline.DutyLineReply:
		return NotDone
	case t.What == ledger.DutyDropped && d.canExportHideDutyEnd(class):
		return Hidden
	case t.What == ledger.DutyDropped && !class.Recurs() && !(lineAlarm && received), lineAlarm && !received:
		return Lifted
	case t.Duty.Overdue:
		return DoneLate
	}
	return InTime
}

// canExportHideDutyEnd reports whether this export may hide the entry that ends a duty of this
// class: a partial export hides alerts to third parties, and assessments that name third parties
// (SPEC §7.6).
func (d *dutyTracker) canExportHideDutyEnd(class hotline.Duty) bool {
	return d.head.With != "" && (class == hotline.DutyAssess || class == hotline.DutyAlert)
}

// writeOpenDutyVerdicts writes the duties that are open at the end of the log. If the replay
// stopped early, they are not judged.
func (d *dutyTracker) writeOpenDutyVerdicts(replayStopped bool) error {
	for _, v := range d.open {
		switch {
		case replayStopped:
			v.Outcome = Unjudged
		case d.canExportHideDutyEnd(v.Class):
			v.Outcome = Hidden
		case v.Overdue:
			v.Outcome = NotDone
		default:
			v.Outcome = Running
		}
		if err := d.storeVerdict(v); err != nil {
			return err
		}
	}
	clear(d.open)
	return nil
}

func (d *dutyTracker) storeVerdict(v *Verdict) error { return d.rows.all.Add(&dutyRow{Verdict: *v}) }

// mergeDutyRows combines the rows with one key into one verdict per duty, with its reason and the
// other side's view. It also returns the alerts among the rows, by ID.
func mergeDutyRows(rows []*dutyRow) (list []*Verdict, alerts map[hotline.ID]*Notification) {
	duties, reasons := map[dutyKey][]*Verdict{}, map[overdueEntry]*dutyRow{}
	alerts = map[hotline.ID]*Notification{}
	told := map[dutyKey]*dutyRow{}
	for _, row := range rows {
		v := &row.Verdict
		switch row.RowKind {
		case rowReason:
			if key := (overdueEntry{v.Log, v.Generation, v.Said}); reasons[key] == nil {
				reasons[key] = row
			}
		case rowExplanation:
			if key := (dutyKey{party: v.Party, peer: v.Log, class: v.Class, subject: v.Subject}); told[key] == nil {
				told[key] = row
			}
		case rowNotification:
			alerts[v.Subject] = v.Notification
		case rowDuty:
			key := dutyKeyOf(v)
			i := slices.IndexFunc(duties[key], func(o *Verdict) bool { return sameDuty(o, v) })
			if i < 0 {
				duties[key] = append(duties[key], v)
				list = append(list, v)
			} else if duties[key][i].outcomeRank() < v.outcomeRank() {
				*duties[key][i] = *v
			}
		}
	}
	list = slices.DeleteFunc(list, func(v *Verdict) bool { return attachWaitingPartyView(v, duties[dutyKeyOf(v)]) })
	for _, row := range rows {
		if row.RowKind == rowAdmission {
			list = attachAdmission(list, &row.Verdict)
		}
	}
	for _, v := range list {
		if reason := reasons[overdueEntry{v.Log, v.Generation, v.Said}]; reason != nil && v.Said != 0 {
			v.Reason, v.ReasonEntry = reason.Reason, reason.ReasonEntry
		}
		// An explanation sent to the waiting party is matched by duty, because it cannot name an
		// entry of that party's log.
		if reason := told[dutyKey{party: v.Party, peer: v.Log, class: OwedDutyClass(v),
			subject: v.Subject}]; reason != nil {
			v.Reason, v.ReasonEntry = reason.Reason, reason.ReasonEntry
		}
	}
	return list, alerts
}

// dutyKey identifies a duty in the same way in the debtor's and the waiting party's log.
type dutyKey struct {
	party, peer hotline.Party
	class       hotline.Duty
	subject     hotline.ID
	seat        hotline.Seats
	clock       uint64 // for a recurring timer, the entry that started it
}

// overdueEntry identifies the log entry that declared a duty overdue.
type overdueEntry struct {
	party             hotline.Party
	generation, entry uint64
}

func dutyKeyOf(v *Verdict) dutyKey {
	key := dutyKey{party: v.Party, peer: v.Peer, class: OwedDutyClass(v), subject: v.Subject, seat: v.Seat}
	if owedAwaitedOrTimed(v.Class) == Clock {
		key.clock = v.OpenedBy
	}
	return key
}

// sameDuty reports whether a and b are one duty in two exports of one log.
func sameDuty(a, b *Verdict) bool {
	return a.Class == b.Class && a.Log == b.Log && a.Generation == b.Generation &&
		(a.OpenedBy == b.OpenedBy || a.OpenedBy == 0 || b.OpenedBy == 0)
}

// outcomeRank ranks outcomes by how much they reveal, to choose among several exports of one log.
func (v *Verdict) outcomeRank() int {
	n := map[Outcome]int{Hidden: 0, Unjudged: 1, Running: 2, NotDone: 3}
	if k, ok := n[v.Outcome]; ok {
		return k
	}
	return len(n)
}

// attachWaitingPartyView adds the waiting party's view of a duty to the duty itself. It returns
// false if no other log holds the duty.
func attachWaitingPartyView(v *Verdict, same []*Verdict) bool {
	if owedAwaitedOrTimed(v.Class) != Provisional {
		return false
	}
	var owed *Verdict
	for _, o := range same {
		if owedAwaitedOrTimed(o.Class) == Owed && (owed == nil || owed.outcomeRank() < o.outcomeRank()) {
			owed = o
		}
	}
	if owed == nil {
		return false
	}
	if owed.Awaited == nil {
		owed.Awaited = v.asAwaited()
		owed.Awaited.Differs = owed.isTimelinessKnown() && v.isTimelinessKnown() && owed.Overdue != v.Overdue
	}
	return true
}

func (v *Verdict) asAwaited() *Awaited {
	return &Awaited{Party: v.Log, Generation: v.Generation, Due: v.Due, Outcome: v.Outcome,
		Overdue: v.Overdue, Said: v.Said, Ended: v.Ended, Entry: v.Entry}
}

// isTimelinessKnown reports whether the log shows if the deadline was met.
func (v *Verdict) isTimelinessKnown() bool {
	return v.Overdue || v.Outcome == InTime
}

// ComputeVerdicts computes the verdicts of all logs, once.
func (r *Report) ComputeVerdicts() error {
	if r.streams.Verdicts != nil {
		return nil
	}
	settled := spill.NewSorter(r.streams.Dir, "verdicts", CompareVerdicts)
	waits := spill.NewSorter(r.streams.Dir, "waits", compareByBacklogThenTime)
	answered := spill.NewSorter(r.streams.Dir, "answered", compareAnswerRows)
	for same, err := range spill.Runs(r.duties) {
		if err != nil {
			return err
		}
		list, alerts := mergeDutyRows(same)
		if err := addAckBacklogChanges(waits, list); err != nil {
			return err
		}
		if err := r.setAlertTimeBounds(alerts); err != nil {
			return err
		}
		for _, v := range list {
			if err := r.setProvableTimeBounds(v, alerts); err != nil {
				return err
			}
			if v.DoneBy.IsZero() && v.Class != hotline.DutyAlert {
				err = settled.Add(v)
			} else {
				err = answered.Add(&answerRow{Case: v.Case, Verdict: v})
			}
			if err != nil {
				return err
			}
		}
	}
	if err := markRetractedAnswers(r, answered, settled); err != nil {
		return err
	}
	r.streams.Verdicts = settled
	return findFloods(r, waits)
}

// setProvableTimeBounds sets the provable intervals of the entry that fulfilled a duty, and of the
// alert that the duty demands or follows.
func (r *Report) setProvableTimeBounds(v *Verdict, alerts map[hotline.ID]*Notification) (err error) {
	if v.Entry != 0 {
		if v.Provable, err = r.TimeBoundsOrNil(v.Log, v.Generation, v.Entry); err != nil {
			return err
		}
	}
	v.Notification = alerts[v.Subject]
	if v.Class == hotline.DutyAlert && v.Entry != 0 {
		v.Notification = &Notification{Party: v.Log, Generation: v.Generation, Entry: v.Entry,
			Time: v.Ended, Provable: v.Provable}
	}
	return nil
}
