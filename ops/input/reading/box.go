package reading

import (
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/input/reading/assign"
)

// Box is what a desk shows of a pasted text, so that a person sees how it was read and can change it.
type Box struct {
	// Samples has the first record of each layout.
	Samples []assign.Sample
	// Likely settles the samples that are not certain, or is nil.
	Likely *Offer
	// Names has the links, and the words that look like a domain or a hash, outside headers and
	// whois answers.
	Names []string
}

// The limits of a box.
const (
	maxSamples = 4
	maxNames   = 48
)

// NewBox returns the box for what [Read] has made of one text.
func NewBox(read *Result, text string) *Box {
	if len(read.texts) != 1 {
		return new(Box)
	}
	t := read.texts[0]
	b := &Box{Names: namesIn(t.doc).all}
	for _, q := range read.questions() {
		isClaim := func(row Row) bool {
			return row.Line == q.Line && row.IsUnproven()
		}
		if slices.ContainsFunc(read.Rows, isClaim) {
			continue // Its sample would call the address the attacker.
		}
		if len(b.Samples) < maxSamples || q.Line == lineOf(read.Unassigned) {
			row, _ := read.rowIn(q.Line)
			b.Samples = append(b.Samples, t.doc.Sample(q, row, t.nextRecord(q.Line)))
		}
	}
	if q := read.Unassigned; q != nil && q.IsLikely() {
		if offer, ok := try(t.context, text, q.Line, q.Answer(q.Proposed), true); ok {
			b.Likely = &offer
		}
	}
	return b
}

func lineOf(q *assign.Question) int {
	if q == nil {
		return 0
	}
	return q.Line
}

// questions returns a question for each layout among the first records, and for the one that is
// unassigned. A list of addresses has none, unless a person has chosen its fields.
func (r *Result) questions() (list []*assign.Question) {
	t, seen := r.texts[0], map[string]bool{}
	for i, rec := range t.verdict.Records {
		_, hasRow := r.rowIn(rec.Line)
		isList := max(len(rec.Sources), len(rec.Targets), len(rec.Plain)-1) > 1 && len(rec.Further) == 0
		if i >= assign.MaxShownRecords && rec.Line != lineOf(r.Unassigned) || t.verdict.Around[rec] ||
			!rec.Unassigned && (!hasRow || rec.Exact != nil || isList) {
			continue
		}
		if q := t.doc.Ask(rec, t.context.Territory()); !seen[q.Layout] {
			list, seen[q.Layout] = append(list, q), true
		}
	}
	return list
}

// rowIn returns the first row of a line.
func (r *Result) rowIn(line int) (_ hotline.TrafficRow, ok bool) {
	i, ok := slices.BinarySearchFunc(r.Rows, line, func(row Row, line int) int { return row.Line - line })
	if !ok {
		return hotline.TrafficRow{}, false
	}
	return r.Rows[i].TrafficRow, true
}

// nextRecord returns the line of the first record after a line, or the one after the text.
func (t judged) nextRecord(line int) int {
	if i := slices.IndexFunc(t.verdict.Records, func(r *assign.Record) bool { return r.Line > line }); i >= 0 {
		return t.verdict.Records[i].Line
	}
	return len(t.doc.Lines) + 1
}
