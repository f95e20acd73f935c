package history

import (
	"cmp"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer/view"
)

// Describe returns what a list says about a statement.
func Describe(it *desk.InboxItem) casefile.Statement {
	return casefile.Statement{ID: it.ID, Re: *cmp.Or(it.Re, new(hotline.ID)), Kind: it.Kind, From: it.From, To: it.To,
		Index: it.Index, Time: it.Time, Status: it.Status, Precedence: it.Precedence, Verdict: it.Verdict,
		Issued: it.Issued, Disposition: it.Disposition, Confirms: it.Confirms}
}

func (e *Entry) describe() casefile.Statement {
	if e.Statement == nil {
		return Describe(&e.InboxItem)
	}
	x := casefile.Of(e.Statement, e.Time, e.Body)
	if b, ok := e.Body.(*view.CarriedBody); ok {
		x.Body = &hotline.Assessment{Facts: b.Facts, Note: b.Note, Traffic: b.Traffic}
	}
	x.ID, x.Index, x.TLP = e.ID, e.Index, e.Statement.Label()
	return x
}

// Files holds the cases of a list of statements.
type Files map[hotline.CaseID]*casefile.File

// FilesOf sorts the accepted statements of a list, which has the newest first, into their cases.
func FilesOf(items ...desk.InboxItem) Files {
	lists := map[hotline.CaseID][]casefile.Statement{}
	for _, it := range slices.Backward(items) {
		if it.Case != nil && it.Code == "" {
			lists[*it.Case] = append(lists[*it.Case], Describe(&it))
		}
	}
	files := Files{}
	for id, list := range lists {
		files[id] = casefile.New(id, list)
	}
	return files
}

// Retracted reports whether the list has the retraction of a statement.
func (f Files) Retracted(it desk.InboxItem) bool {
	return it.Case != nil && f[*it.Case] != nil && f[*it.Case].Retraction(it.From, it.ID) != nil
}
