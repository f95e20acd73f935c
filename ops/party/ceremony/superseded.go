package ceremony

import (
	"slices"

	"example.org/hotline/hotline"
)

// This file holds what the import commands of hotline and hotlined both say about a directory that
// is older than the one in force.

// OutcomeSuperseded is the outcome for a directory for which Superseded holds.
const OutcomeSuperseded = "superseded"

// NotInForce is the warning for a directory that a group has taken although it has a later one.
const NotInForce = "the group has a later directory, so this one changes nothing"

// Superseded reports whether f is a directory that comes with a later one of its party which the
// group has already. That the group refuses f for its number is then no error: a whole folder was
// handed in. Alone, f is a job that has not taken effect.
func Superseded(list []Gathered, f Gathered, isKnown func(Gathered) bool) bool {
	h := &f.Statement.Header
	return h.Kind == hotline.KindDirectory && slices.ContainsFunc(list, func(x Gathered) bool {
		return x.Err == nil && x.Statement.Header.Kind == h.Kind && x.Statement.Header.From == h.From &&
			x.Statement.Header.Directory > h.Directory && isKnown(x)
	})
}

// OvertakenByPeer reports whether f came among other documents, and is another party's directory
// below the newest that the group has. No job of ours is lost with it, and a party's folder does
// not hear of its peers' later directories.
func OvertakenByPeer(list []Gathered, f Gathered, self hotline.Party, docs *Documents) bool {
	h := &f.Statement.Header
	return len(list) > 1 && h.Kind == hotline.KindDirectory && h.From != self && docs.Newest(h.From) > h.Directory
}
