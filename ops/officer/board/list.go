package board

import (
	"cmp"
	"maps"
	"slices"
	"strconv"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer/prose"
	"example.org/hotline/ops/officer/words"
)

// ItemKind says what an item is, and so which of its fields are set.
type ItemKind uint8

// The kinds of item.
const (
	TaskItem       ItemKind = iota // a duty, a draft, a setback or the next step of a case; it has Task
	BusinessItem                   // a notice, a vote or the like; it has Task, which may be the duty to reply
	AttackItem                     // one attack, or all requests about one flood; it has Attack
	MarkedCaseItem                 // a case that is disputed or late; it has Marked
	UnsentListItem                 // it has Unsent
	HitsItem                       // the sensor hits that wait; Notice has their number
	AmendmentItem                  // a new version of the convention; it has Notice
	// NoticeItem is what else the group lists: a readiness finding, a suspended key, a draft that
	// this officer cannot read, or something that only a newer node knows. It has Notice.
	NoticeItem
	numKinds
)

var kindNames = [numKinds]string{"task", "business", "attack", "marked case", "unsent list", "hits", "amendment", "notice"}

// String names a kind for tests and logs. It returns "" beyond the last kind.
func (k ItemKind) String() string {
	if k >= numKinds {
		return ""
	}
	return cmp.Or(kindNames[k], "unnamed")
}

// Section says who must act on an item, and how soon.
type Section uint8

// The sections, in the order of a list.
const (
	AlarmSection     Section = iota + 1 // it rings until this officer acts
	OursSection                         // this officer must act soon
	ColleagueSection                    // our party must act, and this officer cannot
	WaitingSection                      // another party must act, or nobody
	LaterSection                        // this officer must act, but has more than a day
)

// String names a section for tests and logs.
func (s Section) String() string {
	return [...]string{"none", "alarm", "ours", "colleague", "waiting", "later"}[s]
}

// Item is one thing that is open.
type Item struct {
	Kind    ItemKind
	Section Section
	Status  hotline.Status
	// Precedence says how soon somebody must act. It is 0 if nothing says so, as for a report that
	// is due in a month.
	Precedence hotline.Precedence
	TLP        hotline.TLP     // the strictest label of what the item quotes; 0 if it quotes nothing
	Case       *hotline.CaseID // of the first, if it stands for several; nil outside a case
	// Rings is set for an alarm, also for one that only a colleague can end.
	Rings bool
	// Follows is set for a report that is due after another one of the same party and case.
	Follows bool
	// Flood is set for each of several answers to one flood that ring. They are one alarm.
	Flood *Flood

	Task   *Task
	Attack *AttackRow // see [words.FoldFloods]
	Marked *words.MarkedCase
	Unsent *UnsentList
	Notice *desk.Item

	isOwn bool // the task is this officer's to do
}

// List is all that is open under one convention. The overview says what it may lack.
type List struct {
	*Overview
	Items []Item // by section, and in each the most urgent first
	// InRows holds the tasks that the rows of attacks stand for. They are not among Items.
	InRows []Item

	self hotline.Party
	now  hotline.Time
}

// Self returns our party.
func (l *List) Self() hotline.Party { return l.self }

// Now returns the group's time at which the list was made.
func (l *List) Now() hotline.Time { return l.now }

// List returns all that is open at a time of the group's clock. o must have a Status. The list has
// a copy of o, whose Unread holds the failures of all parts.
func (o Overview) List(now hotline.Time) *List {
	o.Unread = o.Failures(AllParts)
	l := &List{Overview: &o, self: o.Status.Party, now: now}
	l.dropPastExercises()
	l.Items = Alarms(&o.Agenda, o.Attacks)
	rows := FoldFloods(o.Attacks)
	for n := range rows {
		a := &rows[n]
		l.add(Item{Kind: AttackItem, Attack: a, Status: a.Status, Precedence: a.Precedence, TLP: a.TLP, Case: &a.ID})
	}
	l.addTasks(rows)
	for n := range o.Unsent {
		l.add(Item{Kind: UnsentListItem, Unsent: &o.Unsent[n], Status: o.Unsent[n].Status})
	}
	l.addNotices()
	for n := range o.Marked {
		c := &o.Marked[n]
		it := Item{Kind: MarkedCaseItem, Marked: c, Status: c.Marks[0].Status, Case: &c.ID}
		if c.Header != nil {
			it.TLP = c.Header.TLP
		}
		l.add(it)
	}
	slices.SortStableFunc(l.Items, func(x, y Item) int { return cmp.Compare(x.Section, y.Section) })
	return l
}

// CountMessages returns for how many messages a task to acknowledge stands. A correction counts
// once.
func CountMessages(t *Task) uint64 {
	if t.Correction != nil {
		return 1
	}
	return max(1, t.Count)
}

// Alarms returns only the items that ring, the most urgent first. The answers to a flood follow the
// other alarms of their urgency, so that they push none out of sight. attacks may be out of date.
func Alarms(a *Agenda, attacks []AttackRow) (items []Item) {
	l := &List{Overview: &Overview{Agenda: *a}}
	answers := map[*Flood]int{}
	for n := range a.Alarms {
		answers[floodOf(&a.Alarms[n], attacks)]++
	}
	for n := range a.Alarms {
		it := itemOf(TaskItem, &a.Alarms[n])
		it.Rings = true
		if flood := floodOf(it.Task, attacks); answers[flood] > 1 {
			it.Flood = flood
		}
		l.add(it)
	}
	place := func(it Item) int {
		if it.Flood != nil {
			return 1
		}
		return 0
	}
	slices.SortStableFunc(l.Items, func(x, y Item) int {
		return cmp.Or(CompareUrgency(x.Task, y.Task), place(x)-place(y))
	})
	return l.Items
}

// floodOf returns the flood of ours to which a task is one state's answer, or nil. A warning, a
// request or a correction in such a case is news of its own.
func floodOf(t *Task, attacks []AttackRow) *Flood {
	isAnswer := t.Class == hotline.DutyAcknowledge && t.Header != nil && t.Body != nil && t.Correction == nil &&
		(t.Header.Kind == hotline.KindReply || t.Header.Kind == hotline.KindText)
	if !isAnswer || t.Case == nil || t.Item.AllCases {
		return nil
	}
	if n := slices.IndexFunc(attacks, func(a AttackRow) bool { return a.ID == *t.Case }); n >= 0 {
		return attacks[n].Flood
	}
	return nil
}

func (l *List) add(it Item) {
	it.Section = l.sectionOf(&it)
	l.Items = append(l.Items, it)
}

func itemOf(k ItemKind, t *Task) Item {
	return Item{Kind: k, Task: t, Status: t.Status, Precedence: PrecedenceOf(t), TLP: t.TLP(), Case: t.Case}
}

// addTasks adds the tasks that do not ring, and the open business. rows are the attacks, folded.
func (l *List) addTasks(rows []AttackRow) {
	var items, resting []Item
	for n := range l.Tasks {
		items = append(items, l.taskItem(TaskItem, &l.Tasks[n], true))
	}
	for n := range l.Waits {
		items = append(items, l.taskItem(TaskItem, &l.Waits[n], false))
	}
	for _, t := range l.Business {
		if t.Business.HasEnded(l.now) {
			continue
		}
		n := slices.IndexFunc(items, func(it Item) bool { return isAbout(it.Task, &t) })
		switch it := l.taskItem(BusinessItem, &t, t.Action != 0); {
		case n >= 0:
			items[n] = l.taskItem(BusinessItem, withBusiness(*items[n].Task, &t), items[n].isOwn)
		case it.Section == WaitingSection:
			resting = append(resting, it) // in the order in which the parties take turns
		default:
			items = append(items, it)
		}
	}
	markFollowingReports(items)
	slices.SortStableFunc(items, func(x, y Item) int { return CompareTasks(&x, &y) })
	for _, it := range slices.Concat(items, resting) {
		isOnCard := slices.ContainsFunc(rows, func(a AttackRow) bool { return a.Flood.Holds(it.Task) })
		if it.Kind == TaskItem && (isOnCard || it.Task.IsToldBy(l.Attacks)) {
			l.InRows = append(l.InRows, it)
		} else {
			l.Items = append(l.Items, it)
		}
	}
}

func (l *List) taskItem(k ItemKind, t *Task, isOwn bool) Item {
	it := itemOf(k, t)
	it.isOwn = isOwn
	it.Section = l.sectionOf(&it)
	return it
}

// isAbout reports whether a task is our one duty to answer the call or the request for help of a
// row. After an interim answer, that is the duty's subject.
func isAbout(duty, row *Task) bool {
	isReply := func(a words.BusinessAnswer) bool { return a.ID == duty.Subject }
	isAnswer := duty.Class == hotline.DutyConsult || duty.Class == hotline.DutyAssist
	return isAnswer && duty.Count <= 1 && duty.Item.Cause == desk.CauseDuty &&
		(duty.Subject == row.Subject || slices.ContainsFunc(row.Business.Answers, isReply))
}

// withBusiness returns a duty that says all that a row of business does.
func withBusiness(duty Task, row *Task) *Task {
	duty.Subject, duty.Header, duty.Body = row.Subject, row.Header, row.Body
	duty.Business, duty.Quoted = row.Business, row.Quoted
	return &duty
}

// ChangesBusiness reports whether a statement of a kind can change the open business.
func ChangesBusiness(k hotline.Kind) bool {
	return slices.Contains(casefile.KindsFor(hotline.KindAdvanceNotice, hotline.KindConsult, hotline.KindReply,
		hotline.KindQuestion, hotline.KindPosition, hotline.KindQuietPosition, hotline.KindTally,
		hotline.KindAssistanceRequest, hotline.KindAssistanceResponse,
		hotline.KindAdmission, hotline.KindFinding, hotline.KindSuspension), k)
}

// Rests reports whether an item is business about which our party needs to do nothing. Screens give
// it a heading of its own, since we wait for nothing either.
func Rests(it Item) bool { return it.Kind == BusinessItem && it.Section == WaitingSection }

// CompareTasks orders two items that have a task and do not ring, also of different conventions.
func CompareTasks(x, y *Item) int {
	a, b := x.Task, y.Task
	switch {
	case x.Section != y.Section:
		return cmp.Compare(x.Section, y.Section)
	case x.Section == LaterSection:
		return CompareDeadlines(a, b)
	case x.Section == OursSection && a.Rank != b.Rank:
		return a.Rank - b.Rank
	}
	return cmp.Or(CompareUrgency(a, b), CompareDeadlines(a, b))
}

// markFollowingReports sets Follows, and sorts the items by deadline.
func markFollowingReports(items []Item) {
	type debt struct {
		in hotline.CaseID
		by hotline.Party // "" for our party
	}
	seen := map[debt]bool{}
	slices.SortStableFunc(items, func(x, y Item) int { return CompareDeadlines(x.Task, y.Task) })
	for n := range items {
		t := items[n].Task
		if t.Case == nil || t.Count > 1 || t.Deadline == 0 || !slices.Contains(casefile.ReportDuties, t.Class) {
			continue
		}
		d := debt{in: *t.Case}
		if t.Class.AwaitsReport() {
			d.by = t.Peer
		}
		items[n].Follows = seen[d]
		seen[d] = true
	}
}

// addNotices adds what the group lists and no task stands for.
func (l *List) addNotices() {
	hits := &desk.Item{Cause: desk.CauseHit, DutyRow: desk.DutyRow{Count: l.Status.Triage}}
	var notices []Item
	items := words.AttentionFromStatus(l.Status).Items
	for n := range items {
		x := &items[n]
		it := Item{Kind: NoticeItem, Notice: x, Status: x.Duty.Status, Precedence: x.Duty.Precedence, Case: x.Duty.Case}
		switch {
		case x.Cause == desk.CauseHit:
			hits.Count = max(hits.Count, x.Count)
			if l.pagesUrgently(x) {
				hits.Duty, hits.Who = x.Duty, x.Who
			}
		case x.Version != 0:
			it.Kind = AmendmentItem
			notices = append(notices, it)
		case x.Cause == desk.CauseDraft && !l.hasTask(x), IsNotice(x):
			notices = append(notices, it)
		}
	}
	if hits.Count > 0 {
		l.add(Item{Kind: HitsItem, Notice: hits, Status: hotline.Actual})
	}
	for _, it := range notices {
		if !l.hasAdmission(it.Notice) {
			l.add(it)
		}
	}
}

// IsNotice reports whether something that the group lists is about no statement, and asks for no
// call. An agenda has no task for it.
func IsNotice(x *desk.Item) bool {
	return x.Cause != desk.CauseDuty && x.Duty.Subject.IsZero() && x.Step != desk.StepTelephone && x.Cause != "lists-lost"
}

// hasAdmission reports whether a row of business stands for the admission about which the group has
// paged.
func (l *List) hasAdmission(x *desk.Item) bool {
	return x.Cause == "admission" && x.Count <= 1 && x.Duty.Case != nil && slices.ContainsFunc(l.Business, func(t Task) bool {
		return t.Header.Kind == hotline.KindAdmission && t.Peer == x.Duty.Peer && *t.Case == *x.Duty.Case
	})
}

// hasTask reports whether a task stands for a draft.
func (l *List) hasTask(draft *desk.Item) bool {
	isDraft := func(t Task) bool { return t.Subject == draft.Duty.Subject }
	standsFor := func(t Task) bool {
		return isDraft(t) || slices.ContainsFunc(t.Parts, isDraft) || slices.ContainsFunc(t.Together, isDraft)
	}
	return slices.ContainsFunc(l.Alarms, standsFor) || slices.ContainsFunc(l.Tasks, standsFor) ||
		slices.ContainsFunc(l.Waits, standsFor)
}

// In returns the items of some sections.
func (l *List) In(sections ...Section) []Item {
	return slices.DeleteFunc(slices.Clone(l.Items), func(it Item) bool { return !slices.Contains(sections, it.Section) })
}

// Without returns the list without the items that a screen shows elsewhere, or must not show. It
// says nothing of calm; ask the whole list.
func (l *List) Without(omit func(Item) bool) *List {
	rest := *l
	rest.Items = slices.DeleteFunc(slices.Clone(l.Items), omit)
	rest.InRows = slices.DeleteFunc(slices.Clone(l.InRows), omit)
	return &rest
}

// WithoutAlarms returns the list without the alarms that a screen shows in another place.
func (l *List) WithoutAlarms(isShown func(Task) bool) *List {
	return l.Without(func(it Item) bool { return it.Rings && isShown(*it.Task) })
}

// ForHandover returns the list as both officers of a handover see it.
func (l *List) ForHandover() *List { return l.WithoutPastExercises().Without(IsBesideHandover) }

// Name says in one line what an item is, so that a screen can show a kind for which it has no
// layout. It quotes no statement. An attack has [TextOfRow].
func (it *Item) Name(f *words.Formatter) string {
	switch x := it.Notice; {
	case it.Task != nil:
		return TaskName(f, it.Task)
	case it.Kind == AttackItem:
		return f.Text("console.attacks")
	case it.Kind == MarkedCaseItem:
		return strings.Join(f.Marks(it.Marked.Marks), "; ")
	case it.Kind == UnsentListItem:
		return it.Unsent.Text(f)
	case it.Kind == HitsItem:
		return f.Text("console.shift-hits", "count", strconv.FormatUint(x.Count, 10))
	case it.Kind == AmendmentItem:
		said := prose.Amendment(f.Book, x, f.Clock(x.ValidFrom))
		return strings.TrimSpace(said.Title + " " + said.Urgent)
	case x.Cause == desk.CauseDraft:
		return f.Text("attention.draft", "officers", prose.OneLine(strings.Join(x.Who, " ")))
	case x.Cause == desk.CauseFinding || x.Cause == desk.CauseSuspension:
		return f.First(codebook.Key("finding."+cmp.Or(string(x.Reason), string(x.Cause))), "finding.alarm")
	}
	return cmp.Or(f.Trouble(it.Notice), prose.OneLine(string(it.Notice.Cause)))
}

// SayOlderBusiness returns a sentence for each party of which older business was not read. That
// forbids no calm, or one party could deny it for ever.
func (l *List) SayOlderBusiness(f *words.Formatter) (lines []string) {
	for _, p := range slices.Sorted(maps.Keys(l.OlderBusiness)) {
		lines = append(lines, f.Text("console.business-older", "party", f.PartyName(p), "count", strconv.Itoa(l.OlderBusiness[p])))
	}
	return lines
}

// IsFinding reports whether an item is a readiness finding. Screens that have the readiness report
// show that instead.
func (it *Item) IsFinding() bool {
	return it.Kind == NoticeItem && it.Notice.Cause == desk.CauseFinding
}

// IsBesideHandover reports whether a handover leaves an item out: its own draft, and the readiness
// findings, which are the technician's and which the successor's desk shows by itself.
func IsBesideHandover(it Item) bool {
	isOwnDraft := it.Task != nil && it.Task.Header != nil && it.Task.Header.Kind == hotline.KindHandover
	return isOwnDraft || it.IsFinding()
}
