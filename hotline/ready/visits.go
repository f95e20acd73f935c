package ready

import "example.org/hotline/hotline"

// Visits is what one node knows about when officers' desks last connected to its group, and which
// of our directories each has had the chance to fetch.
//
// This is not in the log, because a new command would close the way back to the last release. Each
// node keeps a Visits in a file, and merges into it those of the other nodes. All values only grow,
// so the order of the merges does not matter.
type Visits struct {
	// Assumed is the number of a directory that every desk is assumed to hold. It was our newest
	// when some node still kept no record, so nothing is known about the visits until then. It is 0
	// on a node that has just joined, until that has heard from another.
	Assumed uint64           `json:"assumed"`
	Last    map[string]Visit `json:"last,omitempty"` // by officer
}

// Visit is an officer's last connection.
type Visit struct {
	At hotline.Time `json:"at"`
	// Directory is the number of our directory that was in force when the desk last connected or
	// asked for documents.
	Directory uint64 `json:"directory"`
}

// Add records a visit.
func (r *Visits) Add(officer string, v Visit) {
	if r.Last == nil {
		r.Last = map[string]Visit{}
	}
	known := r.Last[officer]
	r.Last[officer] = Visit{At: max(known.At, v.At), Directory: max(known.Directory, v.Directory)}
}

// Merge adds what another node knows.
func (r *Visits) Merge(other *Visits) {
	r.Assumed = max(r.Assumed, other.Assumed)
	for officer, v := range other.Last {
		r.Add(officer, v)
	}
}

// DirectoryOf returns the number of our newest directory that an officer's desk is taken to hold.
func (r *Visits) DirectoryOf(officer string) uint64 { return max(r.Assumed, r.Last[officer].Directory) }

// DeskVisit is one officer's row in a readiness report.
type DeskVisit struct {
	Officer string `cbor:"1,keyasint" json:"officer"`
	// LastConnected is 0 if no node has recorded a connection with the officer's present key.
	LastConnected hotline.Time `cbor:"2,keyasint,omitempty" json:"last_connected,omitempty"`
}
