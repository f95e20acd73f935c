package casefile

import (
	"cmp"
	"slices"

	"example.org/hotline/hotline"
)

// Act is what people did at one time, however many statements it took. Every screen shows an act as
// one thing.
type Act struct {
	// Statement speaks for the act: the alert of a warning, or the main one of a correction.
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
		corrections[c.Main] = c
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
// [File.Retracted] in three ways: what was corrected stands, a report falls with its warning, and a
// word on the traffic falls with its request.
func (f *File) Stands(x *Statement) bool {
	if IsReport(x.Kind) {
		return f.endOfWarning(x) == nil && (!f.Retracted(x) || f.edits[x.ID] != nil)
	}
	if x.Confirms != 0 && f.Retraction(x.From, x.Re) != nil {
		if q := f.Current(f.byID[x.Re]); q == nil || f.Retracted(q) {
			return false
		}
	}
	return !f.Retracted(f.Current(x))
}

// WrongIn returns the values in a statement that stands and that have been taken back since,
// sorted: in a corrected report by its author, and otherwise by the party from which it has them.
// It lacks those of a correction whose bodies are not all known.
func (f *File) WrongIn(x *Statement) (values []string) {
	if f.CorrectedBy(x.ID) == nil {
		return f.takenBackIn(x)
	}
	named := Listed(x.Body)
	for _, row := range hotline.TrafficOf(x.Body).Rows {
		named = append(named, row.Target)
	}
	for _, c := range f.corrections {
		if sharesList(c.Main, x) && c.Main.Signed() > x.Signed() {
			wrong, _ := c.Wrong()
			values = append(values, wrong...)
		}
	}
	return slices.DeleteFunc(sortedSet(values), func(v string) bool { return !slices.Contains(named, v) })
}

// takenBackIn returns the values that x repeats from its addressee, and that no statement of that
// party to x's author lists any more.
func (f *File) takenBackIn(x *Statement) []string {
	if len(f.retractions) == 0 || len(x.To) != 1 || IsReport(x.Kind) || f.Retracted(x) {
		return nil
	}
	values := Listed(x.Body)
	if len(values) == 0 {
		return nil
	}
	first, kept := map[string]hotline.Party{}, map[string]bool{}
	for _, y := range f.between(x.From, x.To[0]) {
		holds := y.From != x.From && f.Withdrawal(y) == nil
		if holds && y.Body == nil && IsReport(y.Kind) {
			return nil
		}
		for _, v := range Listed(y.Body) {
			first[v], kept[v] = cmp.Or(first[v], y.From), kept[v] || holds
		}
	}
	return slices.DeleteFunc(values, func(v string) bool { return first[v] != x.To[0] || kept[v] })
}

// between returns the statements that two parties have sent each other.
func (f *File) between(a, b hotline.Party) []*Statement {
	list := slices.Concat(f.line(a, b).all, f.line(b, a).all)
	slices.SortFunc(list, inLogOrder)
	return list
}

// Beginnings returns what began each attack to which a party can add without having warned: as its
// victim, as the third state that reported it, or as an origin that was asked first.
func (f *File) Beginnings(p hotline.Party) (list []*Statement) {
	hasWarned := slices.ContainsFunc(f.Statements, func(x *Statement) bool { return x.From == p && IsAlert(x.Kind) })
	for _, a := range f.Attacks() {
		adds := a.Victim == p && f.line(p, a.Other).alerts == nil || a.Other == p && (a.Report != nil || !hasWarned)
		if adds && !slices.Contains(list, a.Began) {
			list = append(list, a.Began)
		}
	}
	return list
}
