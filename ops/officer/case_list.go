package officer

import (
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer/internal/history"
	"example.org/hotline/ops/officer/view"
)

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
	owed, v := dutiesByCase(duties), s.viewpoint()
	c.mu.Lock()
	defer c.mu.Unlock()
	var chosen []*CaseFile
	for _, file := range c.files {
		if f.Party != "" && !slices.Contains(file.parties, f.Party) ||
			f.Status != 0 && file.Entries[0].Status != f.Status {
			continue
		}
		if open := file.isOpen(v, owed[file.ID]); f.Open && !open || f.Ended && open {
			continue
		}
		chosen = append(chosen, file)
	}
	slices.SortFunc(chosen, compareNewestFirst)
	list := CaseList{Total: len(chosen), Whole: c.begun && c.from == 0}
	for _, file := range chosen[:min(limit, len(chosen))] {
		list.Cases = append(list.Cases, summarize(file.read(), v, owed[file.ID]))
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

func (s *Profile) viewpoint() casefile.Viewpoint {
	return casefile.Viewpoint{Self: s.Party(), Now: s.Time(), Convention: s.Convention()}
}

// summarize describes a case that has at least one statement. owed holds its open duties.
func summarize(f *casefile.File, v casefile.Viewpoint, owed []desk.DutyView) view.CaseSummary {
	first := f.Statements[0]
	x := view.CaseSummary{ID: f.ID, File: f, State: view.CaseState(f.Stage(v, classesOf(owed))), Status: first.Status,
		Precedence: first.Precedence, Subject: f.Subject().ID, Opened: first.Time, Owed: owed,
		Marks: history.Marks(v.Self, f, owed), Continues: f.Continues(v.Self)}
	for _, e := range f.Statements {
		x.Precedence, x.Changed = min(x.Precedence, e.Precedence), e.Time
		x.Parties = append(append(x.Parties, e.From), e.To...)
	}
	x.Parties = slices.DeleteFunc(uniqueSortedParties(x.Parties), func(p hotline.Party) bool { return p == v.Self })
	return x
}

func classesOf(owed []desk.DutyView) (list []hotline.Duty) {
	for _, d := range owed {
		list = append(list, d.Class)
	}
	return list
}

// isOpen reports whether the case is open. Most cases are long over, so it remembers that.
func (f *CaseFile) isOpen(v casefile.Viewpoint, owed []desk.DutyView) bool {
	if !f.ended || owed != nil {
		f.ended = f.read().Stage(v, classesOf(owed)) != casefile.Open
	}
	return !f.ended
}
