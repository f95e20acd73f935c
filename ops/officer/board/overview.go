package board

import (
	"slices"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer/exercise"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/words"
)

// Overview holds all that is open at a desk, in the [Parts] in which cases.Reader.ReadBoard reads
// it. Screens do not lay out the parts, but their [List].
type Overview struct {
	Status *desk.StatusView `json:"-"` // nil until our group has answered
	At     time.Time        `json:"-"` // when Status was current, by this machine's clock
	Drift  hotline.Time     `json:"-"` // how far that clock is behind the group's

	Agenda

	Marked    []words.MarkedCase // live cases that are disputed or late
	MarkedCut bool               // the search for them ended early

	Attacks     []AttackRow // those that go on, and those whose end we must pass on
	UnreadCases int         // live cases that Attacks may lack

	Business      []Task
	OlderBusiness map[hotline.Party]int // how many older statements of each party were not read
	Exercises     []*exercise.Exercise  // those that are ahead, run, or may have left duties

	Unsent []UnsentList // what this machine has still to send of a flood

	Pending bool // a slow part is still being read, so empty lists prove nothing

	readings [numParts]reading
}

// AttacksMayLag reports whether an attack may have begun or changed since Attacks was read.
func (o *Overview) AttacksMayLag() bool {
	if o.IsRead(AttacksPart) && o.LogSizeAt(AttacksPart) >= o.Status.Size {
		return false
	}
	a := words.AttentionFromStatus(o.Status)
	return len(a.Live) > 0 || slices.ContainsFunc(a.Items, func(it desk.Item) bool { return it.Duty.Case != nil })
}

// RunningBusiness returns the rows of business that keep their cases open.
func (o Overview) RunningBusiness(now hotline.Time) []Task {
	return slices.DeleteFunc(slices.Clone(o.Business), func(t Task) bool {
		return t.Case == nil || !t.Business.IsRunning(now) || o.announcesPastExercise(&t, now)
	})
}

// KeepsOpen reports whether a vote or a notice keeps a case open, whatever its stage is.
func (o Overview) KeepsOpen(id hotline.CaseID, now hotline.Time) bool {
	return slices.ContainsFunc(o.RunningBusiness(now), func(t Task) bool { return *t.Case == id })
}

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
