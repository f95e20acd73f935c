package casefile

import (
	"cmp"
	"slices"
	"strings"

	"example.org/hotline/hotline"
)

// Correction is one act of several statements: a main one, and its author's retractions with the
// same time of signing. Their wording and the order of their arrival play no part.
//
// A warner's main statement is a supplement. The same officers sign restatements, dated one
// millisecond apart just before it. Any other party says its request, report or information anew.
type Correction struct {
	Main         *Statement // has the officers' own words, and the present list
	Restatements []*Statement
	Retractions  []*Statement

	file *File
}

// Corrections returns the corrections of the case. What cannot be grouped belongs to none.
func (f *File) Corrections() []*Correction { return f.corrections }

// SaidAnew lists the kinds that are corrected without a warning. One statement replaces all that
// were wrong, and has the first of their kinds.
var SaidAnew = []hotline.Kind{hotline.KindInquiry, hotline.KindThirdPartyReport, hotline.KindInformation}

// isCorrectedIn reports whether a retraction is a part of the correction in main.
func (f *File) isCorrectedIn(main, by *Statement) bool {
	old := f.byID[by.Re]
	if f.Retraction(by.From, by.Re) != by || old == nil || old == main || old.From != by.From {
		return false
	}
	if rank := slices.Index(SaidAnew, main.Kind); rank >= 0 {
		return slices.Contains(SaidAnew[rank:], old.Kind) && old.Issued < main.Issued && slices.Equal(old.To, main.To)
	}
	return main.Kind == hotline.KindSupplement && IsReport(old.Kind) && slices.Equal(by.Authors, main.Authors) &&
		!f.EndsWarning(by)
}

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
	for _, x := range f.Statements {
		// take returns the parts that were signed at one moment. No other correction gets them.
		take := func(issued hotline.Time, isPart func(*Statement) bool) (parts []*Statement) {
			at := moment{x.From, issued}
			for _, y := range signed[at] {
				if isPart(y) {
					parts = append(parts, y)
				}
			}
			if parts != nil {
				delete(signed, at)
			}
			return parts
		}
		retractions := take(x.Issued, func(by *Statement) bool { return f.isCorrectedIn(x, by) })
		if retractions == nil {
			continue
		}
		c := &Correction{Main: x, Retractions: retractions, file: f}
		for issued := x.Issued - 1; IsReport(x.Kind); issued-- {
			parts := take(issued, func(y *Statement) bool {
				by := f.Retraction(y.From, y.ID)
				return IsReport(y.Kind) && slices.Equal(y.Authors, x.Authors) && (by == nil || by.Issued > x.Issued)
			})
			if parts == nil {
				break
			}
			c.Restatements = append(parts, c.Restatements...)
		}
		list = append(list, c)
	}
	return list
}

func (f *File) indexCorrections() {
	f.corrections, f.edits = f.findCorrections(), map[hotline.ID]*Correction{}
	f.replacedBy, f.correcting = map[*Statement]*Statement{}, map[*Statement]bool{}
	for _, c := range f.corrections {
		f.correcting[c.Main] = true
		for _, by := range c.Retractions {
			f.edits[by.Re] = c
			if !IsReport(c.Main.Kind) {
				f.replacedBy[f.byID[by.Re]] = c.Main
			}
		}
	}
}

// CorrectedBy returns the correction that has replaced a statement, or nil. That statement is
// retracted in the log, but stands for its readers except for what was wrong. The result is nil
// again once the whole warning, or what was said anew, is taken back.
func (f *File) CorrectedBy(id hotline.ID) *Correction {
	if c := f.edits[id]; c != nil && f.Stands(f.byID[id]) {
		return c
	}
	return nil
}

// Current returns the statement that says x anew after all corrections, or x itself. x may be nil.
func (f *File) Current(x *Statement) *Statement {
	for f.replacedBy[x] != nil {
		x = f.replacedBy[x]
	}
	return x
}

func (f *File) restates(x *Statement) bool {
	return slices.ContainsFunc(f.corrections, func(c *Correction) bool { return slices.Contains(c.Restatements, x) })
}

// sharesList reports whether x and y add to the same list of one author, which a correction
// changes.
func sharesList(x, y *Statement) bool {
	return x.From == y.From && overlap(x.To, y.To) &&
		(IsReport(x.Kind) && IsReport(y.Kind) || slices.Contains(SaidAnew, x.Kind) && slices.Contains(SaidAnew, y.Kind))
}

// listsAddedTo returns the Lists of the attacks to which an information adds, or nil.
func (f *File) listsAddedTo(x *Statement) (lists []*Statement) {
	for _, a := range f.pairs {
		if x.Kind == hotline.KindInformation && slices.Contains(a.Lists, x) {
			lists = append(lists, a.Lists...)
		}
	}
	return lists
}

// Added returns what a follow-up or an addition lists for the first time: values as in [Listed],
// and "SOURCE → TARGET" for a new target of a known source. It returns nil if an earlier report
// cannot be read.
func (f *File) Added(x *Statement) (values []string) {
	lists := f.listsAddedTo(x)
	if !IsReport(x.Kind) && !f.correcting[x] && lists == nil || IsAlert(x.Kind) {
		return nil
	}
	known := map[string]bool{}
	if lists == nil {
		lists = f.filter(func(y *Statement) bool { return sharesList(x, y) })
	}
	// What was corrected after x was signed had been told by then.
	lists = append(lists, f.filter(func(y *Statement) bool {
		return f.replacedBy[y] != nil && f.replacedBy[y].Issued > x.Issued && sharesList(x, y)
	})...)
	for _, y := range lists {
		if inIssuedOrder(y, x) >= 0 {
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

// Parts returns all statements of the correction, the main one first.
func (c *Correction) Parts() []*Statement {
	return slices.Concat([]*Statement{c.Main}, c.Restatements, c.Retractions)
}

// Label returns the strictest label of the parts, and of the statements that they retract: the
// values that were wrong come from those.
func (c *Correction) Label() (label hotline.TLP) {
	for _, x := range c.Parts() {
		label = hotline.StrictestTLP(label, x.TLP)
	}
	for _, by := range c.Retractions {
		label = hotline.StrictestTLP(label, c.file.byID[by.Re].TLP)
	}
	return label
}

// Stands reports whether the main statement has not been taken back since.
func (c *Correction) Stands() bool { return c.file.Stands(c.Main) }

// Added returns what the correction lists for the first time, as [File.Added] does.
func (c *Correction) Added() []string { return c.file.Added(c.Main) }

// Wrong returns what the retracted reports listed, and no report to the same readers that stands
// does. known is false if one of their bodies is missing.
func (c *Correction) Wrong() (values []string, known bool) {
	f, holds := c.file, map[string]bool{}
	var retracted []*Statement
	for _, x := range f.Statements {
		if !sharesList(x, c.Main) {
			continue
		}
		switch by := f.Retraction(x.From, x.ID); {
		case by != nil && by.Signed() < c.Main.Issued:
		case x.Body == nil:
			return nil, false
		case by != nil && by.Issued == c.Main.Issued:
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
	case nil:
		return nil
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
