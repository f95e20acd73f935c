package reading

import (
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/input/reading/assign"
	"example.org/hotline/ops/input/reading/correction"
	"example.org/hotline/ops/input/reading/values"
)

// Row is an observation with what is uncertain about it.
type Row struct {
	hotline.TrafficRow
	Line    int
	Key     string // names the row in a correction
	Guessed values.Guess
	Open    *values.Problem // what a person must settle, or nil
	// Unread has the causes for which the row lacks a time or a port that the text may have. A desk
	// offers to complete the row. It is true without an answer too, so it may be signed.
	Unread []*values.Problem

	kind    assign.LineKind
	leading uint64 // see assign.Record.Leading

	answer  bool // the line shows an answer, and nobody has said which end is the source
	swapped bool // a person has reversed the direction of the line
	// openTime is what a person must settle about the time, even if Open is about the direction.
	openTime *values.Problem
}

// IsUnproven reports whether a person must read the row's line, and say whether it shows an attack.
func (r *Row) IsUnproven() bool {
	return r.Open != nil && (r.Open.Cause == values.InMail || r.Open.Cause == values.MayBeCalled)
}

// Drop returns the correction that leaves the row out.
func (r *Row) Drop() string { return correction.Prefix + " drop " + r.Key }

// Direction returns the row's addresses with an arrow between them, as they are or swapped.
func (r *Row) Direction(swapped bool) string {
	if swapped {
		return correction.Direction(r.Target, r.Source)
	}
	return correction.Direction(r.Source, r.Target)
}

// Confirm returns the correction that keeps the direction between the row's addresses.
func (r *Row) Confirm() string { return correction.Prefix + " direction " + r.Direction(false) }

// Swap returns the correction that reverses the direction between the row's addresses.
func (r *Row) Swap() string { return correction.Prefix + " direction " + r.Direction(true) }

// Summary returns a row in the form in which people type one, without a time that it does not have.
func (r *Row) Summary() string {
	text := strings.TrimPrefix(r.TrafficRow.String(), "observed ")
	if r.Guessed&values.NoTime != 0 {
		_, text, _ = strings.Cut(text, " ")
	}
	return text
}
