package casefile

import (
	"cmp"
	"slices"
	"strings"

	"example.org/hotline/hotline"
)

// Correction is one act of several statements. The same officers sign a supplement, retractions
// with the same time, and restatements dated one millisecond apart just before it. Their wording
// plays no part.
type Correction struct {
	Supplement   *Statement // has the officers' own words, and the present list
	Restatements []*Statement
	Retractions  []*Statement

	file *File
}

// Corrections returns the corrections of the case. What cannot be grouped belongs to none.
func (f *File) Corrections() []*Correction { return f.corrections }

func (f *File) findCorrections() (list []*Correction) {
	type moment struct {
		from   hotline.Party
		issued hotline.Time
	}
	signed := map[moment][]*Statement{}
	for _, x := range f.Statements {
		if at := (moment{x.From, x.Issued}); x.Issued != 0 {
			signed[at] = append(signed[at], x)
		}
	}
	for _, x := range f.filter(func(x *Statement) bool { return x.Kind == hotline.KindSupplement }) {
		// take returns the parts that were signed at one moment. No other correction gets them.
		take := func(issued hotline.Time, isPart func(*Statement) bool) (parts []*Statement) {
			at := moment{x.From, issued}
			for _, y := range signed[at] {
				if slices.Equal(y.Authors, x.Authors) && isPart(y) {
					parts = append(parts, y)
				}
			}
			delete(signed, at)
			return parts
		}
		retracts := func(y *Statement) bool {
			old := f.byID[y.Re]
			return f.Retraction(y.From, y.Re) == y && old != nil && old != x && old.From == y.From && IsReport(old.Kind) &&
				!f.EndsWarning(y)
		}
		if !slices.ContainsFunc(signed[moment{x.From, x.Issued}], retracts) {
			continue
		}
		c := &Correction{Supplement: x, Retractions: take(x.Issued, retracts), file: f}
		for issued := x.Issued - 1; c.Retractions != nil; issued-- {
			parts := take(issued, func(y *Statement) bool {
				by := f.Retraction(y.From, y.ID)
				return IsReport(y.Kind) && (by == nil || by.Issued > x.Issued)
			})
			if c.Restatements = append(parts, c.Restatements...); parts == nil {
				list = append(list, c)
				break
			}
		}
	}
	return list
}

// Edits returns the correction of each report that one has replaced. Such a report is retracted in
// the log, but stands for its readers except for what was wrong, until the whole warning is taken
// back.
func (f *File) Edits() map[hotline.ID]*Correction { return f.edits }

func (f *File) findEdits() map[hotline.ID]*Correction {
	edits := map[hotline.ID]*Correction{}
	for _, c := range f.Corrections() {
		for _, by := range c.Retractions {
			if f.endOfWarning(f.byID[by.Re]) == nil {
				edits[by.Re] = c
			}
		}
	}
	return edits
}

// Added returns what a follow-up lists for the first time: values as in [Listed], and "SOURCE →
// TARGET" for a new target of a known source. It returns nil if an earlier report cannot be read.
func (f *File) Added(x *Statement) (values []string) {
	if !IsReport(x.Kind) || IsAlert(x.Kind) {
		return nil
	}
	known := map[string]bool{}
	for _, y := range f.Statements {
		if y.From != x.From || !IsReport(y.Kind) || !overlap(y.To, x.To) || inIssuedOrder(y, x) >= 0 {
			continue
		}
		if y.Body == nil {
			return nil
		}
		for _, v := range Listed(y.Body) {
			known[v] = true
		}
		for _, row := range hotline.TrafficOf(y.Body).Rows {
			known[row.Source+" → "+row.Target] = true
		}
	}
	values = Listed(x.Body)
	for _, row := range hotline.TrafficOf(x.Body).Rows {
		if known[row.Source] && row.Target != "" {
			values = append(values, row.Source+" → "+row.Target)
		}
	}
	return slices.DeleteFunc(sortedSet(values), func(v string) bool { return known[v] })
}

// EndsWarning reports whether a retraction left an addressee of its subject without an alert.
func (f *File) EndsWarning(retraction *Statement) bool {
	return slices.ContainsFunc(cmp.Or(f.byID[retraction.Re], retraction).To, func(p hotline.Party) bool {
		return slices.Contains(f.line(retraction.From, p).ends, retraction)
	})
}

// Parts returns all statements of the correction, the supplement first.
func (c *Correction) Parts() []*Statement {
	return slices.Concat([]*Statement{c.Supplement}, c.Restatements, c.Retractions)
}

// Stands reports whether the supplement has not been taken back since.
func (c *Correction) Stands() bool { return c.file.Stands(c.Supplement) }

// Added returns what the correction lists for the first time, as [File.Added] does.
func (c *Correction) Added() []string { return c.file.Added(c.Supplement) }

// Wrong returns what the retracted reports listed, and no report to the same readers that stands
// does. known is false if one of their bodies is missing.
func (c *Correction) Wrong() (values []string, known bool) {
	f, holds := c.file, map[string]bool{}
	var retracted []*Statement
	for _, x := range f.Statements {
		if x.From != c.Supplement.From || !IsReport(x.Kind) || !overlap(x.To, c.Supplement.To) {
			continue
		}
		switch by := f.Retraction(x.From, x.ID); {
		case by != nil && by.Signed() < c.Supplement.Issued:
		case x.Body == nil:
			return nil, false
		case by != nil && by.Issued == c.Supplement.Issued:
			retracted = append(retracted, x)
		default: // what a later correction takes back was not wrong in this one
			for _, v := range Listed(x.Body) {
				holds[v] = true
			}
			for _, row := range hotline.TrafficOf(x.Body).Rows {
				holds[row.Target] = true
			}
		}
	}
	for _, x := range retracted {
		values = append(values, Listed(x.Body)...)
		for _, row := range hotline.TrafficOf(x.Body).Rows {
			if holds[row.Source] && row.Target != "" { // or else the row went with its source
				values = append(values, row.Target)
			}
		}
	}
	return slices.DeleteFunc(sortedSet(values), func(v string) bool { return holds[v] }), true
}

// Listed returns the sources, indicators and networks that a body blames, sorted. An indicator of
// several words is a row or a remark, and is left out.
func Listed(b hotline.Body) (values []string) {
	facts := factsIn(b)
	switch b := b.(type) {
	case *hotline.Inquiry:
		facts = hotline.Facts{Indicators: b.Indicators, Networks: b.Networks, Typed: b.Typed}
	case *hotline.Information:
		facts = *cmp.Or(b.Facts, &facts)
	}
	values = slices.Concat(facts.Indicators, facts.Networks)
	for _, x := range facts.Typed {
		values = append(values, x.Value)
	}
	for _, row := range hotline.TrafficOf(b).Rows {
		values = append(values, row.Source)
	}
	return slices.DeleteFunc(sortedSet(values), func(v string) bool { return v == "" || strings.Contains(v, " ") })
}

func factsIn(b hotline.Body) hotline.Facts {
	switch b := b.(type) {
	case *hotline.Alert:
		return b.Facts
	case *hotline.Supplement:
		return b.Facts
	case *hotline.Assessment:
		return b.Facts
	case *hotline.Final:
		return b.Facts
	case *hotline.ThirdPartyReport:
		return b.Facts
	}
	return hotline.Facts{}
}

func overlap[T comparable](a, b []T) bool {
	return slices.ContainsFunc(a, func(x T) bool { return slices.Contains(b, x) })
}
