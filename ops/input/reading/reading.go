package reading

import (
	"cmp"
	"maps"
	"net/netip"
	"slices"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/input/ipaddr"
	"example.org/hotline/ops/input/reading/assign"
	"example.org/hotline/ops/input/reading/correction"
	"example.org/hotline/ops/input/reading/split"
	"example.org/hotline/ops/input/reading/values"
)

// Result is what texts say.
type Result struct {
	Rows           []Row
	Omitted        uint64
	values.Remarks // the marks, and what is in no row
	// Unzoned is set if a time has no certain zone but the one that a correction may give.
	Unzoned bool
	// Corrected is set if the text has a correction.
	Corrected bool
	// Unassigned asks about the first record that gave no row because its fields have no certain
	// roles. Nothing may be signed while it is set.
	Unassigned *assign.Question
	// Assigned shows a record that a person's mapping has read, so that they can change it.
	Assigned *assign.Question

	texts []judged // for the box and the memory
}

// judged is one text after the second step, and after the third.
type judged struct {
	pasted  string
	context Context
	doc     *assign.Document
	verdict *verdict
}

// Traffic returns the rows as a statement holds them.
func (r *Result) Traffic() hotline.Traffic {
	t := hotline.Traffic{Omitted: r.Omitted}
	for _, row := range r.Rows {
		t.Rows = append(t.Rows, row.TrafficRow)
	}
	return t
}

// With returns the rows that have one of these guesses.
func (r *Result) With(g values.Guess) []Row {
	return slices.DeleteFunc(slices.Clone(r.Rows), func(row Row) bool { return row.Guessed&g == 0 })
}

// FirstOpen returns the first row that a person must settle, or nil.
func (r *Result) FirstOpen() *Row {
	if i := slices.IndexFunc(r.Rows, func(row Row) bool { return row.Open != nil }); i >= 0 {
		return &r.Rows[i]
	}
	return nil
}

// Read returns the observations in texts. The error is a *Problem for a line that cannot be read at
// all, or says that a text is in no known encoding.
func Read(c Context, texts ...string) (*Result, error) {
	r, matched := new(Result), map[string]bool{}
	for _, pasted := range texts {
		text, err := split.Decode(pasted)
		if err != nil {
			return nil, err
		}
		doc, wrong := assign.Read(text, split.MaxRows-len(r.Rows))
		if wrong != nil {
			return nil, wrong
		}
		doc.Remarks = doc.After(r.Remarks)
		verdict, wrong := judgeRows(c, doc)
		if wrong != nil {
			return nil, wrong
		}
		r.add(judged{text.Pasted, c, doc, verdict})
		for key, found := range doc.Matched {
			matched[key] = matched[key] || found
		}
	}

	// A field that no record has is a typing error, unless it is of the record that is asked about.
	for _, key := range slices.Sorted(maps.Keys(matched)) {
		if !matched[key] && r.Unassigned == nil {
			return nil, values.NewProblem(values.WrongMapping, key)
		}
	}
	dateUndatedRows(c, r.Rows)
	return r, nil
}

func (r *Result) add(t judged) {
	r.texts, r.Rows = append(r.texts, t), append(r.Rows, t.verdict.Rows...)
	r.Remarks = t.verdict.Remarks
	r.Omitted += t.doc.Omitted
	r.Corrected = r.Corrected || t.doc.Corrected
	r.Unzoned = r.Unzoned || t.verdict.Unzoned
	r.Unassigned = cmp.Or(r.Unassigned, t.verdict.Unassigned)
	if t.doc.Assigned != nil {
		r.Assigned = t.doc.Ask(t.doc.Assigned, t.context.Territory())
	}
}

// Lines returns the lines of a text as the reader sees them, so with its mails decoded. A text that
// cannot be decoded gives its lines as they are.
func Lines(text string) []string {
	decoded, err := split.Decode(text)
	if err != nil {
		return strings.Split(text, "\n")
	}
	return decoded.Lines
}

// Addresses returns the first addresses that texts have anywhere, to say why they gave no row.
func Addresses(r *Result) []string {
	found := values.Remarks{Unused: slices.Clone(r.Unused)}
	for _, t := range r.texts {
		for _, line := range slices.Concat(t.doc.Lines, strings.Split(t.pasted, "\n")) {
			if !strings.HasPrefix(line, correction.Prefix) {
				found.NoteUnusedAddresses(line)
			}
		}
	}
	return found.Unused
}

// Unread returns the first problem of each cause for which rows lack a value.
func Unread(r *Result) (list []*values.Problem) {
	seen := map[values.Cause]bool{}
	for _, row := range r.Rows {
		for _, p := range row.Unread {
			if !seen[p.Cause] {
				list, seen[p.Cause] = append(list, p), true
			}
		}
	}
	return list
}

// PrivateSources returns the sources that mean nothing outside their own network.
func (r *Result) PrivateSources() (list []string) {
	for _, row := range r.Rows {
		if addr, err := netip.ParseAddr(row.Source); err == nil && ipaddr.IsPrivate(addr) {
			values.AddName(&list, row.Source)
		}
	}
	return list
}
