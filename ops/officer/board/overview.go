package board

import (
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/words"
)

// Agenda is what is open at an officer's desk.
type Agenda struct {
	Alarms []Task       // what rings until somebody acts, the most urgent first
	Tasks  []Task       // what else this officer can do
	Waits  []Task       // what colleagues and other parties have to do
	More   uint64       // duties that the group did not list
	Unread []error      // why some drafts are missing
	Lost   []words.Lost // what the nodes have lost of this desk's statements; each is among Alarms
	// ForColleague is set if something urgent of ours waits that this officer cannot do. A ladder
	// may page anybody for it.
	ForColleague bool
	// Named is set if this officer is paged for something urgent that is no task, such as a hit.
	Named bool
	// Officer is the name of this officer, and MayTriage says that they can act on sensor hits.
	Officer   string
	MayTriage bool
	// Stale is set if a node that has not caught up has answered, so empty lists prove nothing. It
	// needs a context from desk.TrackStale.
	Stale bool
	Files map[hotline.CaseID]*casefile.File // the cases that were read for corrections
}

// Overview holds all that is open at a desk, in the parts in which it is read. Screens do not lay
// out the parts: package board makes one list of them.
type Overview struct {
	Agenda
	Marked    []words.MarkedCase // live cases that are disputed or late
	MarkedCut bool               // the search for them ended early

	// The other parts are slow to read, and no alarm may wait for them. So the caller adds them,
	// and appends their errors to Unread.

	// Attacks and UnreadCases are the results of cases.Reader.Attacks.
	Attacks     []AttackRow
	UnreadCases int
	// Business and OlderBusiness are the results of cases.Reader.Business.
	Business      []Task
	OlderBusiness map[hotline.Party]int
	Unsent        []UnsentList // what this machine has still to send of a flood
	Pending       bool         // some of these parts are not read yet
}

// UnsentList is an act of this officer about a flood, with requests or lists of sources that are
// not drafted yet. Only this machine has it.
type UnsentList struct {
	Name    string // for flood.Resume and Discard
	Issued  hotline.Time
	Status  hotline.Status
	Parties []hotline.Party // the states that lack something
	Err     *fault.Failure  // why the act cannot be opened; it can then only be discarded
}

// Text says in one sentence what waits.
func (u *UnsentList) Text(f *words.Formatter) string {
	if u.Err != nil {
		why, _, _ := u.Err.In(f.Book)
		return codebook.Sentence(why)
	}
	return f.Text("write.flood-unsent", "time", f.Clock(u.Issued), "parties", f.List(hotline.Strings(u.Parties)))
}
