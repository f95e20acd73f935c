package casefile

import (
	"slices"

	"example.org/hotline/hotline"
)

// Act is what people did at one time, however many statements it took. Every screen shows an act as
// one thing.
type Act struct {
	// Statement speaks for the act: the alert of a warning, or the supplement of a correction.
	*Statement
	// Parts holds the detection and assessments behind a warning, or the restatements and
	// retractions of a correction.
	Parts []*Statement
	// Correction is set if the act is one.
	Correction *Correction
	// Stands is the result of [File.Stands].
	Stands bool
}

// Acts returns the acts of the case in the order of the log. Each statement is in exactly one. A
// detection or assessment that no warning has followed is an act of its own, without addressees.
func (f *File) Acts() (acts []Act) {
	corrections := map[*Statement]*Correction{}
	isPart := map[*Statement]bool{}
	for _, c := range f.corrections {
		corrections[c.Supplement] = c
		for _, x := range c.Parts()[1:] {
			isPart[x] = true
		}
	}
	for _, x := range f.Statements {
		if isPart[x] && corrections[x] == nil {
			continue
		}
		a := Act{Statement: x, Correction: corrections[x], Stands: f.Stands(x)}
		if a.Correction != nil {
			a.Parts = a.Correction.Parts()[1:]
		}
		acts = append(acts, a)
	}
	return foldRecords(acts)
}

// foldRecords makes each detection and assessment a part of its party's next warning.
func foldRecords(acts []Act) []Act {
	waiting := map[hotline.Party][]*Statement{}
	folded := map[*Statement]bool{}
	for i, a := range acts {
		switch {
		case a.Kind == hotline.KindDetection || a.Kind == hotline.KindAssessment:
			waiting[a.From] = append(waiting[a.From], a.Statement)
		case IsAlert(a.Kind):
			acts[i].Parts = waiting[a.From]
			for _, x := range waiting[a.From] {
				folded[x] = true
			}
			delete(waiting, a.From)
		}
	}
	return slices.DeleteFunc(acts, func(a Act) bool { return folded[a.Statement] })
}

// Stands reports whether a statement still holds for its readers. That differs from the log's
// [File.Retracted] in three ways: a corrected report stands, a report falls with its warning, and a
// word on the traffic falls with its request.
func (f *File) Stands(x *Statement) bool {
	switch {
	case IsReport(x.Kind):
		return f.Withdrawal(x) == nil || f.edits[x.ID] != nil
	case x.Confirms != 0 && f.Retraction(x.From, x.Re) != nil:
		return false
	}
	return !f.Retracted(x)
}

// CorrectedBy returns the correction that has replaced a report which still stands, or nil.
func (f *File) CorrectedBy(id hotline.ID) *Correction { return f.edits[id] }

// WrongIn returns the values in a corrected report that its author has taken back since, sorted. It
// lacks those of a correction whose bodies are not all known.
func (f *File) WrongIn(x *Statement) (values []string) {
	if f.edits[x.ID] == nil {
		return nil
	}
	named := Listed(x.Body)
	for _, row := range hotline.TrafficOf(x.Body).Rows {
		named = append(named, row.Target)
	}
	for _, c := range f.corrections {
		if c.Supplement.From == x.From && overlap(c.Supplement.To, x.To) && c.Supplement.Signed() > x.Signed() {
			wrong, _ := c.Wrong()
			values = append(values, wrong...)
		}
	}
	return slices.DeleteFunc(sortedSet(values), func(v string) bool { return !slices.Contains(named, v) })
}
