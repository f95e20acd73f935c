package audit

import (
	"bytes"
	"cmp"
	"maps"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/audit/export"
	"example.org/hotline/hotline/ledger"
)

// loggedRow is a statement between a party with its own program and one peer, at its place in the
// former's log. Rows come from the logs of both, so an old export neither hides a duty nor an
// answer.
type loggedRow struct {
	Log  logID
	Peer hotline.Party
	// Case, or outside a case the statement to acknowledge, groups the rows that affect each other.
	Case    string
	Subject hotline.ID
	Status  hotline.Status

	ID       hotline.ID
	Header   string // encoded
	Index    uint64
	Time     hotline.Time
	Versions uint64 // how many versions of the convention the party provably had
}

func compareLoggedRows(a, b *loggedRow) int {
	return cmp.Or(compareLogIDs(a.Log, b.Log), cmp.Compare(a.Peer, b.Peer), cmp.Compare(a.Case, b.Case),
		bytes.Compare(a.Subject[:], b.Subject[:]), cmp.Compare(a.Status, b.Status))
}

// collectLoggedStatement records the statement of a verified entry for each side that runs its own
// program, if it can open or end a duty.
func (j *logAudit) collectLoggedStatement(it *decodedLeaf) error {
	f, r := &it.preverified, j.report
	st := cmp.Or(f.st, f.own)
	if received, ok := it.content.(*hotline.Received); len(r.ownProgram) == 0 || st == nil || ok && received.Code != "" ||
		!st.Header.Kind.Rules().OpensAck && st.Header.Kind != hotline.KindAcknowledgement &&
			st.Header.Kind != hotline.KindRatification {
		return nil
	}
	h := &st.Header
	row := loggedRow{Case: export.CaseKey(st.InCase()), Status: h.Status, ID: st.ID, Header: string(hotline.MustMarshal(h))}
	if row.Case == "" {
		if row.Subject = st.ID; h.Kind == hotline.KindAcknowledgement {
			row.Subject = *h.Re
		}
	}
	if at := f.place; at != nil && r.runsOwnProgram(at.party) {
		row.Log, row.Peer, row.Index, row.Time = logID{at.party, at.generation}, j.Party, at.index, at.time
		row.Versions = f.sent.Convention
		if err := r.logged.Add(&row); err != nil {
			return err
		}
	}
	if j.own == nil || f.st == nil {
		return nil
	}
	row.Log, row.Index, row.Time, row.Versions = j.logID, it.Index, it.entry.Time, uint64(len(j.docs.conventions))
	sent, ok := it.content.(*hotline.Sent)
	if !ok {
		row.Peer = h.From
		return r.logged.Add(&row)
	}
	for _, row.Peer = range h.To {
		if sent.SequenceFor(row.Peer) == 0 {
			continue // it cannot have been tendered
		}
		if err := r.logged.Add(&row); err != nil {
			return err
		}
	}
	return nil
}

// computeDuties stores the verdicts of the parties with their own program, and reports their
// lapses.
func (c *crossCheck) computeDuties() error {
	// One ratification serves all addressees of an alert, and any of their logs may show it.
	type alertOf struct {
		log logID
		id  hotline.ID
	}
	ratifications := map[alertOf]computedVerdict{}
	for rows, err := range c.report.logged.EqualRuns() {
		if err != nil {
			return err
		}
		list, err := c.computeDutiesTowardsPeer(rows)
		if err != nil {
			return err
		}
		for _, v := range list {
			key := alertOf{v.own.logID, v.Subject}
			if v.Class != hotline.DutyRatify {
				if err := v.store(); err != nil {
					return err
				}
			} else if old, ok := ratifications[key]; !ok || old.outcomeRank() < v.outcomeRank() {
				ratifications[key] = v
			}
		}
	}
	for _, v := range slices.SortedFunc(maps.Values(ratifications),
		func(a, b computedVerdict) int { return CompareVerdicts(a.Verdict, b.Verdict) }) {
		if err := v.store(); err != nil {
			return err
		}
	}
	for _, j := range c.logs {
		if j.own != nil {
			if err := j.reportRecordedLapses(); err != nil {
				return err
			}
		}
	}
	return nil
}

// computedVerdict is a verdict with an export of its party, and the newest one that it rests on.
type computedVerdict struct {
	*Verdict
	own, newest *logAudit
}

// computeDutiesTowardsPeer returns the verdicts that follow from rows that affect each other.
func (c *crossCheck) computeDutiesTowardsPeer(rows []*loggedRow) (verdicts []computedVerdict, _ error) {
	own, newest := c.exportsThatShow(rows[0])
	if own == nil {
		return nil, nil // judged like any party that gives no log
	}
	slices.SortStableFunc(rows, func(a, b *loggedRow) int {
		return cmp.Or(cmp.Compare(a.Index, b.Index), cmp.Compare(b.Versions, a.Versions))
	})
	var list []ledger.Logged
	conventions, seen, at := c.report.conventions, map[hotline.ID]bool{}, map[uint64]hotline.ID{}
	for _, row := range rows {
		if seen[row.ID] {
			continue
		}
		seen[row.ID], at[row.Index] = true, row.ID
		st := &hotline.Statement{ID: row.ID}
		if err := hotline.Unmarshal([]byte(row.Header), &st.Header, len(row.Header)); err != nil {
			return nil, err
		}
		list = append(list, ledger.Logged{Statement: st, Index: row.Index, Time: row.Time,
			Conventions: conventions[:min(max(row.Versions, 1), uint64(len(conventions)))]})
	}
	changes := ledger.DutiesTowards(own.docs.newestDirectory(own.Party), rows[0].Peer, conventions, list, newest.log.Last)
	for _, v := range own.duties.verdictsOf(changes, at) {
		verdicts = append(verdicts, computedVerdict{v, own, newest})
	}
	return verdicts, nil
}

// exportsThatShow returns an export of the row's log that must show its case with its peer, or nil,
// and the newest such export of either side. A third party's log would not show an answer, and the
// peer's says nothing about a log that was closed.
func (c *crossCheck) exportsThatShow(row *loggedRow) (own, newest *logAudit) {
	generation, _ := c.report.NewestGeneration(row.Log.Party)
	for _, j := range c.logs {
		switch h := &j.export.Head; {
		case j.logID == row.Log && export.ScopeCovers(h, row.Peer, row.Case):
			own = j
		case j.Party != row.Peer || generation > row.Log.Generation || !export.ScopeCovers(h, row.Log.Party, row.Case):
			continue
		}
		if newest == nil || j.log.Last > newest.log.Last {
			newest = j
		}
	}
	return own, newest
}

// verdictsOf returns a verdict for each duty that changes open. statementAt holds ids by entry.
func (d *dutyTracker) verdictsOf(changes []ledger.DutyChange, statementAt map[uint64]hotline.ID) (list []*Verdict) {
	verdicts := map[*ledger.Duty]*Verdict{}
	for _, t := range changes {
		switch v := verdicts[t.Duty]; t.What {
		case ledger.DutyOpened:
			v = d.newVerdict(&t)
			if v.Computed, v.Overdue, v.Outcome = true, t.Duty.Overdue, Running; v.Overdue {
				v.Outcome = NotDone
			}
			verdicts[t.Duty], list = v, append(list, v)
		case ledger.DutyDropped:
			v.Outcome, v.Ended = Lifted, t.Time
		case ledger.DutyWithdrawn:
			v.Outcome, v.Ended, v.Entry = Withdrawn, t.Time, t.Entry
		case ledger.DutyDischarged:
			if v.Outcome, v.Ended, v.Entry = InTime, t.Time, t.Entry; v.Overdue {
				v.Outcome = DoneLate
			}
			if v.Class != hotline.DutyAcknowledge && v.Class != hotline.DutyRatify {
				v.DoneBy = statementAt[t.Entry]
			}
		}
	}
	return list
}

// store also reports a lapse, at the entry that opened the duty, in place of the log's own record.
func (v computedVerdict) store() error {
	j := v.own
	if !v.Overdue {
		return j.duties.storeVerdict(v.Verdict)
	}
	delete(j.own.recorded, dutyID{v.Class, v.Subject, v.Peer, v.Seat})
	o := NewObservation(lapseCodes[v.Class], j.Party, v.OpenedBy,
		"%s missed the deadline to %s; the time that it signed for this entry makes that due at %s", j.Party,
		v.describe(), FormatTime(v.Due))
	if v.Outcome == NotDone {
		o.Text += "; it was not done by the end of the log of " + string(v.newest.Party)
	}
	return j.storeLapse(v.Verdict, o)
}
