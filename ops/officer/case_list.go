package officer

import (
	"cmp"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer/internal/history"
	"example.org/hotline/ops/officer/view"
)

// report is the index entry of an alert, a supplement or a final report. These kinds decide whether
// a case is closed.
type report struct {
	index uint64
	id    hotline.ID
	kind  hotline.Kind
	from  hotline.Party
	to    []hotline.Party
}

// CaseFilter selects cases. Its zero value selects all.
type CaseFilter struct {
	Open   bool // only open cases
	Ended  bool // only cases that are not open
	Party  hotline.Party
	Status hotline.Status
}

// CaseList is one page of the cases that match a filter.
type CaseList struct {
	Cases []view.CaseSummary
	Total int  // number of matching cases on all pages
	Whole bool // the whole log is indexed, so no case is missing from Total
}

// ListCases returns the newest cases that match a filter, at most limit. duties are the open duties
// of our group. It reads only the in-memory index.
func (s *Profile) ListCases(c *Cases, f CaseFilter, duties []desk.DutyView, limit int) CaseList {
	owed := dutiesByCase(duties)
	c.mu.Lock()
	defer c.mu.Unlock()
	var chosen []*CaseFile
	for _, file := range c.files {
		if f.Party != "" && !slices.Contains(file.parties, f.Party) ||
			f.Status != 0 && file.Entries[0].Status != f.Status {
			continue
		}
		if open := file.currentState(s.Party(), owed[file.ID]) == view.CaseOpen; f.Open && !open || f.Ended && open {
			continue
		}
		chosen = append(chosen, file)
	}
	slices.SortFunc(chosen, compareNewestFirst)
	list := CaseList{Total: len(chosen), Whole: c.begun && c.from == 0}
	for _, file := range chosen[:min(limit, len(chosen))] {
		list.Cases = append(list.Cases, file.summarize(s.Party(), owed[file.ID]))
	}
	return list
}

// dutiesByCase groups duties by their case, skipping those that concern the line itself.
func dutiesByCase(duties []desk.DutyView) map[hotline.CaseID][]desk.DutyView {
	owed := map[hotline.CaseID][]desk.DutyView{}
	for _, d := range duties {
		if d.Case != nil && view.WhoOwes(d.Class) != view.Line {
			owed[*d.Case] = append(owed[*d.Case], d)
		}
	}
	return owed
}

// summarize describes a case from the viewpoint of the party self. f must have at least one entry.
func (f *CaseFile) summarize(self hotline.Party, owed []desk.DutyView) view.CaseSummary {
	first, headers := &f.Entries[0], f.headers()
	x := view.CaseSummary{ID: f.ID, State: f.currentState(self, owed), Status: first.Status,
		Precedence: first.Precedence, Subject: headers[history.Opening(headers)].ID, Opened: first.Time,
		Changed: f.Entries[len(f.Entries)-1].Time, Owed: owed, Marks: history.Marks(self, headers, owed),
		Parties: slices.DeleteFunc(slices.Clone(f.parties), func(p hotline.Party) bool { return p == self })}
	alerted, stands := false, false
	for _, e := range f.Entries {
		x.Precedence = min(x.Precedence, e.Precedence)
		if !alerted && (history.IsAlert(e.Kind) || e.verdict == hotline.Notifiable) {
			x.Subject, alerted = e.ID, history.IsAlert(e.Kind)
		}
		if !stands && history.IsAlert(e.Kind) && !f.Retracted(e.from, e.ID) {
			x.Subject, stands = e.ID, true // it may replace an alert whose title was wrong
		}
	}
	return x
}

// currentState returns the state that the list of cases shows, such as retracted. It follows from
// the case's statements and from owed, its open duties.
func (f *CaseFile) currentState(self hotline.Party, owed []desk.DutyView) view.CaseState {
	if f.state == "" {
		f.state = f.deriveStateFromStatements(self)
	}
	// A retracted case does not open again just because a statement in it awaits a receipt or an
	// acknowledgement.
	if slices.ContainsFunc(owed, func(d desk.DutyView) bool {
		return f.state != view.CaseRetracted ||
			d.Class != hotline.DutyDeliver && d.Class != hotline.DutyAcknowledge && d.Class != hotline.DutyAwait
	}) {
		return view.CaseOpen
	}
	return f.state
}

// deriveStateFromStatements returns the state of a case without open duties (SPEC §6.9). It does
// not ask the ledger, which forgets settled cases.
func (f *CaseFile) deriveStateFromStatements(self hotline.Party) view.CaseState {
	standing := slices.DeleteFunc(slices.Clone(f.reports), func(r report) bool { return f.Retracted(r.from, r.id) })
	slices.SortFunc(standing, func(x, y report) int { return cmp.Compare(x.index, y.index) })
	alerted := false
	for _, alert := range standing {
		if !history.IsAlert(alert.kind) {
			continue
		}
		alerted = true
		for _, told := range alert.to {
			if (alert.from == self || told == self) && !f.isFinalReportAcknowledged(told, alert.from, standing) {
				return view.CaseOpen
			}
		}
	}
	switch {
	case alerted:
		return view.CaseClosed
	case f.allAlertsRetracted():
		return view.CaseRetracted
	case f.Entries[0].Kind != hotline.KindDetection:
		return view.CaseSettled
	}
	for _, e := range slices.Backward(f.Entries) {
		if e.verdict == hotline.BelowThreshold {
			return view.CaseBelow
		} else if e.verdict != 0 {
			break
		}
	}
	return view.CaseOpen
}

// isFinalReportAcknowledged reports whether the last report that one party sent another is a final
// report, and the receiver has acknowledged it.
func (f *CaseFile) isFinalReportAcknowledged(told, teller hotline.Party, reports []report) bool {
	for _, r := range slices.Backward(reports) {
		if r.from == teller && slices.Contains(r.to, told) && !history.IsAlert(r.kind) {
			return r.kind == hotline.KindFinal && slices.ContainsFunc(f.Entries, func(e CaseEntry) bool {
				return e.Kind == hotline.KindAcknowledgement && e.from == told && e.re == r.id
			})
		}
	}
	return false
}
