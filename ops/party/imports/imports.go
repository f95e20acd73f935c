// Package imports holds what the import commands of hotline and hotlined both say about a directory
// that is older than the one in force.
package imports

import (
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/party/ceremony"
)

// OutcomeSuperseded is the outcome for a directory for which Superseded holds.
const OutcomeSuperseded = "superseded"

// NotInForce is the warning for a directory that a group has taken although it has a later one.
const NotInForce = "the group has a later directory, so this one changes nothing"

// Superseded reports whether f is a directory that comes with a later one of its party which the
// group has already. That the group refuses f for its number is then no error: a whole folder was
// handed in. Alone, f is a job that has not taken effect.
func Superseded(list []ceremony.Gathered, f ceremony.Gathered, isKnown func(ceremony.Gathered) bool) bool {
	h := &f.Statement.Header
	return h.Kind == hotline.KindDirectory && slices.ContainsFunc(list, func(x ceremony.Gathered) bool {
		return x.Err == nil && x.Statement.Header.Kind == h.Kind && x.Statement.Header.From == h.From &&
			x.Statement.Header.Directory > h.Directory && isKnown(x)
	})
}

// OvertakenByPeer reports whether f came among other documents, and is another party's directory
// below the newest that the group has. No job of ours is lost with it, and a party's folder does
// not hear of its peers' later directories.
func OvertakenByPeer(list []ceremony.Gathered, f ceremony.Gathered, self hotline.Party, docs *ceremony.Documents) bool {
	h := &f.Statement.Header
	return len(list) > 1 && h.Kind == hotline.KindDirectory && h.From != self && docs.Newest(h.From) > h.Directory
}
