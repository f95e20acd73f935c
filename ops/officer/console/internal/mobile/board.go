package mobile

import (
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer/board"
	"example.org/hotline/ops/officer/console/internal/session"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/words"
)

// Board is what Now lists under one convention, in its order.
type Board struct {
	Rings       []board.Task
	Attacks     []*board.Situation
	More        uint64   // duties that the group did not list
	UnreadCases int      // in which more attacks may go on
	Broken      []string // the titles of the findings that keep a FLASH from working
	Faults      []string // the titles of the other findings, if IsPagedForFindings is set
	Incomplete  bool     // something may wait that the lists do not show
	Elsewhere   bool     // something rings under another convention
	Calm        bool     // nothing needs the officer under any convention, as of this minute
	// IsPagedForFindings is set if there are findings, and they page this officer.
	IsPagedForFindings bool

	entries []entry
}

// entry is an open item that does not ring.
type entry struct {
	board.Item
	heading heading
	pagedAt hotline.Time // when it last paged this officer; 0 if the console has heard of no page
}

// heading says where the list of all that waits shows an entry.
type heading uint8

const (
	unlisted heading = iota // it can wait for a desk
	whyPaged
	ourTurn      // it is urgent, and this officer must do it at a desk
	forColleague // it is urgent, and this officer cannot do it
	owed         // this officer must do it
	forOthers    // it is not urgent, but may have paged this officer
)

// AddItems adds the attacks, and all else that is open and does not ring.
func (b *Board) AddItems(l *board.List, status *session.CachedStatus) {
	b.Attacks = board.New(l).Attacks()
	b.More, b.UnreadCases = l.More, l.UnreadCases
	b.Incomplete = b.Incomplete || l.Pending || len(l.Unread) > 0
	for _, it := range slices.Concat(l.Items, l.InRows, lineItems(status.Status)) {
		if it.Rings || it.Kind == board.AttackItem || it.Kind == board.MarkedCaseItem || it.IsFinding() {
			continue
		}
		e := entry{Item: it}
		if t := it.Task; t != nil {
			e.pagedAt = status.PagedAt(t)
		}
		e.heading = headingOf(&e, l, status.Ladder)
		b.entries = append(b.entries, e)
	}
}

// lineItems returns the late duties of the lines, such as an unanswered line test. They page too,
// but a desk shows them with its lines, so the list of what is open lacks them.
func lineItems(status *desk.StatusView) (items []board.Item) {
	for _, x := range words.AttentionFromStatus(status).Items {
		if history.WhoOwes(x.Duty.Class) == history.OnTheLine && x.Duty.Overdue {
			t := &board.Task{DutyView: x.Duty, Count: x.Count, Late: x.Overdue, Item: x}
			items = append(items, board.Item{Kind: board.TaskItem, Section: board.WaitingSection, Task: t})
		}
	}
	return items
}

// headingOf lists whatever may have paged this officer, in whichever section a desk has it. A
// console that has restarted has not heard of earlier pages, so it cannot go by those alone.
func headingOf(e *entry, l *board.List, ladder *hotline.Ladder) heading {
	t := e.Task
	if t == nil {
		return headingOfNotice(e, l.Officer)
	}
	isNamed := slices.Contains(t.Item.Who, l.Officer)
	isOwn := e.Section == board.OursSection || e.Section == board.LaterSection
	isSetback := isNamed && (t.Item.Step == desk.StepLook || t.Item.Step == desk.StepTelephone)
	isUrgent := t.Urgency().IsUrgent()
	switch {
	case t.Item.TakenBy == l.Officer:
		return forOthers
	case e.pagedAt != 0:
		return whyPaged
	case l.Presses(e.Item):
		return forColleague
	case isUrgent && (t.Overdue || isSetback):
		return whyPaged
	case isOwn && (isUrgent || t.Kind == board.StopTask) && (t.Class != 0 || e.Kind == board.BusinessItem):
		return ourTurn
	case e.Follows:
		return unlisted
	case isOwn:
		return owed
	case isNamed, t.Overdue, hasBegun(ladder, t, l.Now()):
		return forOthers
	}
	return unlisted
}

func headingOfNotice(e *entry, officer string) heading {
	isNamed := e.Notice != nil && slices.Contains(e.Notice.Who, officer)
	switch {
	case isNamed && e.Notice.Duty.Urgency().IsUrgent():
		return whyPaged
	case isNamed, e.Section == board.OursSection:
		return owed
	}
	return unlisted
}

// hasBegun reports whether the ladder has begun to page for a duty of our party. Its later rungs
// may page anybody.
func hasBegun(l *hotline.Ladder, t *board.Task, now hotline.Time) bool {
	if l == nil || len(l.Owing) == 0 || t.Deadline == 0 || !t.Class.Owned() && t.Kind != board.DraftTask {
		return false
	}
	return now >= t.Opened+(t.Deadline-t.Opened)*hotline.Time(l.Owing[0].Permille)/hotline.Deadline
}

// under returns the entries under a heading.
func (b *Board) under(h heading) []entry {
	return slices.DeleteFunc(slices.Clone(b.entries), func(e entry) bool { return e.heading != h })
}

// tasks returns all tasks, those that ring first.
func (b *Board) tasks() []board.Task {
	list := slices.Clone(b.Rings)
	for _, e := range b.entries {
		if e.Task != nil {
			list = append(list, *e.Task)
		}
	}
	return list
}

// isComplete reports whether nothing can be open that the board lacks.
func (b *Board) isComplete() bool { return !b.Incomplete && b.More == 0 && b.UnreadCases == 0 }

// findTask returns the task with a key, or nil.
func (b *Board) findTask(key string) *board.Task {
	for _, t := range b.tasks() {
		if keyOf(&t) == key {
			return &t
		}
	}
	return nil
}

// findAttack returns the row with a key and its situation, or nil.
func (b *Board) findAttack(key string) (*board.AttackRow, *board.Situation) {
	for _, s := range b.Attacks {
		for _, a := range s.Rows {
			if keyOfAttack(a) == key {
				return a, s
			}
		}
	}
	return nil, nil
}

// attackIn returns the gravest attack in a case, or nil.
func (b *Board) attackIn(in *hotline.CaseID) *board.Situation {
	for _, s := range b.Attacks {
		if in != nil && slices.Contains(s.Cases, *in) {
			return s
		}
	}
	return nil
}
