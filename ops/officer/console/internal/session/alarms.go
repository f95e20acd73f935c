package session

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer/board"
	"example.org/hotline/ops/officer/words"
)

// Alarm is a statement to acknowledge, a draft to release, a peer to telephone, or an urgent duty
// that is overdue.
type Alarm struct {
	board.Task
	Section board.Section
	Flood   *board.Flood // see board.Item
	In      *Session
	turn    int // set by SortByDeadline
}

// summarySentence returns a sentence that says which alarm waits, without any of the statement's
// content.
func (a *Alarm) summarySentence(b *codebook.Book) string {
	f, precedence := &words.Formatter{Book: b}, b.Precedence(a.Precedence)
	if a.Status != hotline.Actual {
		precedence = b.Status(a.Status) + " " + precedence
	}
	switch trouble := f.Trouble(&a.Item); {
	case a.Action == board.Release:
		return b.Text("console.draft-for-you", "precedence", precedence)
	case a.Stalled:
		return precedence + ": " + board.TaskName(f, &a.Task)
	case a.Action == board.FillForm:
		return precedence + ": " + DutyName(f, a.Class)
	case trouble != "":
		return precedence + ": " + trouble
	}
	return b.Text("console.waits", "precedence", precedence, "party", f.PartyName(a.Peer))
}

// Alarms returns the alarms of all conventions, the most urgent first.
func (s Set) Alarms() (list []Alarm) {
	for _, i := range s.Current() {
		p := i.CurrentStatus()
		for _, it := range board.Alarms(&p.Agenda, p.Attacks) {
			list = append(list, Alarm{Task: *it.Task, Section: it.Section, Flood: it.Flood, In: i})
		}
	}
	if len(s) > 1 { // A flood under one convention must not hide a warning under another.
		slices.SortStableFunc(list, func(a, b Alarm) int {
			return cmp.Or(board.CompareUrgency(&a.Task, &b.Task), cmp.Compare(a.Count, b.Count),
				cmp.Compare(b.Opened, a.Opened))
		})
	}
	return list
}

// SortByDeadline puts alarms into the order of Now: equally urgent ones by deadline. The parties
// still take turns, so that none can fill the cards, and the answers to a flood come last. What
// rings is announced in the group's order, which has the newest first.
func SortByDeadline(list []Alarm) []Alarm {
	type queue struct {
		in      *Session
		peer    hotline.Party
		class   hotline.Duty
		urgency hotline.Urgency
	}
	deadline := func(a *Alarm) hotline.Time { return cmp.Or(a.Deadline, math.MaxInt64) }
	slices.SortStableFunc(list, func(a, b Alarm) int {
		return cmp.Or(cmp.Compare(min(a.Count, 2), min(b.Count, 2)), cmp.Compare(deadline(&a), deadline(&b)))
	})
	turns := map[queue]int{}
	for n, a := range list {
		q := queue{a.In, a.Peer, a.Class, hotline.Urgency{Status: a.Status, Precedence: a.Precedence}}
		list[n].turn = turns[q]
		turns[q]++
		if a.Flood != nil {
			list[n].turn = len(list)
		}
	}
	slices.SortStableFunc(list, func(a, b Alarm) int {
		return cmp.Or(board.CompareUrgency(&a.Task, &b.Task), cmp.Compare(a.turn, b.turn))
	})
	return list
}

// ShownFor is how long the console shows a recent page.
const ShownFor = 10 * time.Minute

// BellPauses holds the time between two bells in the terminal.
var BellPauses = map[board.Ring]time.Duration{board.RingFlash: 3 * time.Second, board.RingSlow: time.Minute,
	board.RingChime: 10 * time.Minute}

// AlarmSoundState says whether the desk rings, and why.
type AlarmSoundState struct {
	Ring board.Ring
	// why the desk rings, without a statement's content, so that a locked screen may show it
	Reason string
	Waits  string      // a sentence that announces Urgent, also without its content
	Urgent *Alarm      // the most urgent alarm, or nil
	Call   *desk.Event // the newest page that calls this officer, or nil
	// every page shows a notice, because an alarm is a FLASH or is for this officer to answer
	Intrudes bool
	Waiting  uint64 // the number of things that need this officer
	// Causes has a word for each thing that rings. A window sounds at once for a new one.
	Causes []string
	// Spoken holds what a screen reader says for each cause that is an alarm.
	Spoken map[string]string
}

// CurrentAlarmSoundState sums up what rings under all conventions.
func (s Set) CurrentAlarmSoundState(translations *codebook.Book) (a AlarmSoundState) {
	for _, i := range s.Current() {
		p := i.CurrentStatus()
		for _, e := range p.Calls {
			if i.Time()+p.Drift-e.Time < hotline.Time(ShownFor.Milliseconds()) && p.stillCalls(&e) {
				a.Call, a.Ring = &e, board.RingSlow
				a.Causes = append(a.Causes, fmt.Sprintf("call-%d", e.Time))
				a.Reason = translations.Text("console.called", "office", translations.Word(codebook.Offices, e.Office))
			}
		}
		if p.Lost != nil { // An unreachable group rings, because its alarms cannot arrive.
			a.Ring, a.Reason = board.RingSlow, translations.Text("console.group-lost", "instrument", i.Name)
			a.Causes = append(a.Causes, "lost-"+i.Name)
		}
		if p.Status != nil {
			a.Waiting += p.OpenItems(i.Now()).CountOurTurn()
		}
	}
	alarms := s.Alarms()
	a.Spoken = map[string]string{}
	for _, x := range alarms {
		a.Causes = append(a.Causes, x.Subject.String())
		a.Spoken[x.Subject.String()] = x.summarySentence(translations)
		a.Intrudes = a.Intrudes || x.Action != 0 || x.Stalled || x.AlarmSound() == board.RingFlash
		if x.Action != 0 || x.AlarmSound() != board.RingChime {
			a.Waiting += x.Count
		}
		// Ring for the loudest alarm, not the first: an actual ROUTINE report sorts before an
		// exercise's FLASH, and must not mute it.
		if a.Ring == "" || BellPauses[x.AlarmSound()] < BellPauses[a.Ring] {
			a.Ring, a.Reason = x.AlarmSound(), x.summarySentence(translations)
		}
	}
	if len(alarms) > 0 {
		a.Urgent, a.Waits = &alarms[0], alarms[0].summarySentence(translations)
	}
	return a
}

// DutyName names a duty in the officer's words.
func DutyName(f *words.Formatter, d hotline.Duty) string {
	if d == hotline.DutySupplement || d == hotline.DutyAwaitSupplement {
		return f.KindName(hotline.KindSupplement)
	}
	if d == hotline.DutyAlert {
		return f.KindName(hotline.KindAlert)
	}
	return f.Duty(d)
}
