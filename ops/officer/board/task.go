package board

import (
	"cmp"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/words"
)

// Action is what an officer can do about a task.
type Action uint8

// The actions of a task. With the zero value, it is someone else's turn.
const (
	Acknowledge    Action = iota + 1
	AcknowledgeAll        // read many similar statements, and acknowledge them together
	Release               // add the second signature to a draft
	FillForm              // fill in Task.Form
	Telephone             // telephone the peer, and say so
	SendAgain             // send a lost statement again, or give it up
)

// TaskKind says what a task is, and so which of its fields are set.
type TaskKind uint8

// The kinds of task.
const (
	ListedTask TaskKind = iota // a duty, a setback or a next step that our group lists; Item says which
	StopTask                   // the duty to answer a request to stop traffic, which cannot wait for its deadline
	DraftTask                  // a draft that waits for Signer
	// CarryTask is to write an envelope for Peer, or to hand over File. With DutyAwait, the
	// envelope has left this officer's outbox, or is in that of Item.Who.
	CarryTask
	LostTask     // a statement of this desk that the nodes have lost
	BusinessTask // a row of open business for which we have no duty
)

// Task is one item that needs a person, or one open question. Class is zero unless it is a duty.
type Task struct {
	Kind TaskKind
	desk.DutyView
	// how many similar duties the task represents, and how many of them are overdue
	Count, Late uint64
	// header of the statement that the task is about; nil if it was not read
	Header *hotline.Header
	Body   hotline.Body // body of that statement; nil if it was not read
	// KeyNamers lists the parties that have recently replaced the sender's root key.
	KeyNamers []hotline.Party
	Action    Action
	Form      hotline.Kind
	Signer    string // for a draft, the officer who has to sign it
	OtherSeat bool   // officers of another seat have to acknowledge it
	// Retracted is set if the subject's author has taken it back. See [Task.ShowsRetraction].
	Retracted bool
	// Overtaken is set if the subject says whether traffic goes on, and its author has said so
	// anew, or has asked to stop it after an end.
	Overtaken bool
	// Corrected is set in place of Retracted if a correction has only taken back Wrong.
	Corrected bool
	Wrong     []string
	// Quoted is the label of Wrong and Added, which are known even if Header was not read.
	Quoted    hotline.TLP `json:"-"`
	Outdated  bool        // the draft would undo what we have sent since it was written
	BlockedBy string      // the author of a draft who can no longer sign it, or ""
	// Stalled is set if the group turns to this officer about a draft that they cannot release.
	Stalled bool
	Call    *desk.CallView // the open call for the duty director, if it was read
	// Item says why a duty or a setback is on the list, and who has taken it.
	Item    desk.Item
	Command string // takes the next step of a case, or writes an envelope; "" for other tasks
	File    string // the path of an envelope that an officer must hand to Peer, or ""
	// AlsoTo holds the other addressees of a CarryTask for which the same is true.
	AlsoTo []hotline.Party `json:"-"`
	// Correction is set if the task stands for Parts, the waiting statements of one correction.
	// The drafts of a correction have only Parts.
	Correction *casefile.Correction
	Parts      []Task
	// Together holds the other drafts of the same act, if the task stands for the requests of a
	// flood and their lists. They are released with this one.
	Together []Task
	Added    []string // what a follow-up lists for the first time, if its case was read
	// Rank orders Agenda.Tasks before urgency does: 0 for what needs somebody now, 1 for a step
	// that rests, and 2 for a report that has more than an hour left.
	Rank int
	// Business is set for a BusinessTask, and for a duty to answer such a row.
	Business *words.BusinessRow `json:"-"`
}

// ShowsRetraction reports whether the retraction of its subject bears on a task. The reports that
// are owed and a call for the director belong to the case, and outlast a corrected warning.
func (t *Task) ShowsRetraction() bool {
	k := t.Class.FulfilledBy()
	return t.Case != nil && t.Item.Cause != desk.CauseDirector &&
		k != hotline.KindSupplement && k != hotline.KindProgress && k != hotline.KindFinal &&
		t.Class != hotline.DutyAwaitSupplement && t.Class != hotline.DutyAwaitProgress && t.Class != hotline.DutyAwaitFinal
}

// Ring names the alarm sound for an item on the officer's agenda, from a chime to the FLASH alarm.
type Ring string

// The ways to ring. The zero value is silence.
const (
	RingFlash Ring = "flash" // rings continuously
	RingSlow  Ring = "slow"  // once a minute
	RingChime Ring = "chime" // softly, every ten minutes
)

// AlarmSound returns the sound that a task makes if it is an alarm.
func (t *Task) AlarmSound() Ring {
	switch {
	case t.Status == hotline.Actual && t.Precedence == hotline.Flash:
		return RingFlash
	case t.Precedence == hotline.Routine && !t.Overdue:
		return RingChime
	}
	return RingSlow
}

// CompareUrgency orders tasks by seat, status and precedence. A stable sort keeps the order of the
// group among equals, in which the parties take turns.
func CompareUrgency(a, b *Task) int {
	if a.OtherSeat != b.OtherSeat {
		if a.OtherSeat {
			return 1
		}
		return -1
	}
	x, y := a.Urgency(), b.Urgency()
	x.Since, y.Since = 0, 0
	return x.Compare(y)
}

// CompareDeadlines orders tasks by status, then by deadline.
func CompareDeadlines(a, b *Task) int {
	return cmp.Or(cmp.Compare(max(a.Status, hotline.Actual), max(b.Status, hotline.Actual)),
		cmp.Compare(a.Deadline, b.Deadline))
}

// FormSubject returns the statement that the task's form is about.
func (t *Task) FormSubject() hotline.ID {
	return history.ToAnswer(t.Class.FulfilledBy(), t.Subject, t.Header)
}

// TLP returns the strictest label of what a task quotes, or 0 if its statement was not read.
func (t *Task) TLP() (label hotline.TLP) {
	if label = t.Quoted; t.Header != nil {
		label = hotline.StrictestTLP(label, t.Header.TLP)
	}
	if t.Correction != nil {
		label = hotline.StrictestTLP(label, t.Correction.Label())
	}
	for _, part := range slices.Concat(t.Parts, t.Together) {
		label = hotline.StrictestTLP(label, part.TLP())
	}
	return label
}

// TaskOfLost returns the alarm for l. It names no case, because the nodes may have lost that too.
func TaskOfLost(l *words.Lost) Task {
	duty := desk.DutyView{Subject: l.ID, Peer: l.To[0], Status: l.Status, Precedence: l.Precedence, Opened: l.Found}
	it := desk.Item{Cause: words.CauseLost, DutyRow: desk.DutyRow{Duty: duty, Count: 1}, Step: desk.StepLook, Rings: true}
	if l.Draft {
		it.Cause = words.CauseDraftLost
	}
	return Task{Kind: LostTask, DutyView: duty, Count: 1, Item: it, Header: l.Header, Action: SendAgain,
		Retracted: l.Retracted, Command: "hotline retry " + l.ID.Short()}
}
