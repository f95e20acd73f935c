package read

import (
	"cmp"
	"slices"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer/board"
	"example.org/hotline/ops/officer/console/internal/session"
	"example.org/hotline/ops/officer/console/internal/web"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/sensor"
)

var nowTemplate = web.NewTemplate[*nowPage]("now")

// nowPage lays out the lists of what is open under all conventions.
type nowPage struct {
	Cards      []alarmCard
	Next       []desk.RungView // who is paged if no one answers the first card
	Alarms     taskList        // those that have no card
	Tasks      taskList
	Colleagues taskList
	Waits      taskList
	Later      taskList
	Marked     taskList // the cases that are disputed or late

	// The situations of the sections Ours, Colleague, Waiting and Later.
	OurSituations, ForColleagues, Awaited, LaterSituations situationList

	// Exercises holds those that are not over, or in which this officer has something to close.
	Exercises []*web.ExerciseCard
	HasReal   bool // a real alarm or attack is open, so they come after all of that

	UnsentLists []unsentList
	Hits        []triageHit
	MoreHits    uint64

	// These say what the lists may lack.
	More          uint64           // duties that the groups did not list
	UnreadCases   int              // in which more attacks may go on
	OlderBusiness []string         // says whose older business was not read
	MarkedCut     bool             // the search for marked cases ended early
	Unread        []*fault.Failure // why something is missing
	Unknown       bool             // some group has not answered since the console started or woke

	IsCalm       bool
	forColleague bool
	Findings     []web.Finding
	Answers      []acknowledgementRow
	Groups       []groupStatus
}

// unsentList is a flood's list of sources that has not followed its request yet.
type unsentList struct {
	Status     hotline.Status
	Text, Path string
	IsStuck    bool // it cannot be sent, only discarded
}

// triageHit is a sensor's hit that waits in triage for an officer.
type triageHit struct {
	Instrument string
	*hotline.Hit
	Rules      string
	Ends       string // the first source and target
	Act, Label string
	At         hotline.Time // time of the hit's last event
}

// acknowledgementRow is a recent acknowledgement by an officer of ours.
type acknowledgementRow struct {
	session.RecentAcknowledgement
	Instrument string
}

// justDoneFor is how long Now shows a recent acknowledgement.
const justDoneFor = time.Minute

// nowView shows all that needs the officer, from cached statuses. It sends no request, so that an
// unresponsive node cannot delay an alarm.
func nowView(r *web.Request) (*web.Response, error) {
	n := &nowPage{Alarms: taskList{ID: "alarm"}, Tasks: taskList{ID: "task"}, Waits: taskList{ID: "wait"},
		Colleagues: taskList{ID: "colleague"}, Later: taskList{ID: "later"}, Marked: taskList{ID: "marked"}, IsCalm: true}
	n.OurSituations.ID, n.ForColleagues.ID, n.Awaited.ID, n.LaterSituations.ID = "ours", "for-colleagues", "awaited", "for-later"
	for _, i := range r.Sessions() {
		p := i.CurrentStatus()
		n.Unknown = n.Unknown || p.IsUnknown(r.Site.Now())
		if p.Status == nil {
			n.IsCalm = false
			continue
		}
		n.addList(r, i, &p)
		n.addGroup(r, i, &p)
	}
	n.addAlarms(r, session.SortByDeadline(r.Site.Sessions.Alarms()))
	for _, list := range []taskList{n.Tasks, n.Colleagues, n.Waits, n.Later} {
		slices.SortStableFunc(list.Rows, compareTaskRows)
	}
	for _, list := range []situationList{n.OurSituations, n.ForColleagues, n.Awaited, n.LaterSituations} {
		slices.SortStableFunc(list.Rows, func(x, y *situationRow) int { return board.Compare(x.Situation, y.Situation) })
	}
	n.IsCalm = n.IsCalm && !r.MayBeOutdated() // a status may have changed since it was read above
	return nowTemplate.Show(r.Translate("nav-now"), n), nil
}

// addList lays out the list of one convention. It leaves the alarms to addAlarms.
func (n *nowPage) addList(r *web.Request, i *session.Session, p *session.CachedStatus) {
	l := p.OpenItems(r.Site.Now())
	n.IsCalm = n.IsCalm && l.IsCalm()
	n.forColleague = n.forColleague || l.PressesColleague()
	n.More += l.More
	n.UnreadCases += l.UnreadCases
	n.MarkedCut = n.MarkedCut || l.MarkedCut
	n.OlderBusiness = append(n.OlderBusiness, l.SayOlderBusiness(r.Formatter())...)
	for _, err := range l.Unread {
		n.Unread = append(n.Unread, fault.Explain(err))
	}
	n.addExercises(r, i, l)
	situations, layout := board.New(l), newSituationLayout(r, i, l)
	for _, s := range situations.Situations {
		n.addSituation(layout.row(s))
	}
	for _, it := range situations.Rest.Items {
		switch {
		case it.Rings:
		case it.Follows: // the page of its case lists all reports
		case it.Kind == board.AmendmentItem, it.IsFinding() && it.Section != board.OursSection: // addGroup shows them in full
		case it.Task != nil:
			n.addTask(r, it.Section, newTask(r, i, *it.Task))
		case it.Kind == board.MarkedCaseItem:
			n.Marked.Rows = append(n.Marked.Rows, newMarkedRow(r, i, &it))
		case it.Kind == board.UnsentListItem:
			n.UnsentLists = append(n.UnsentLists, unsentList{Status: it.Status, Text: it.Name(r.Formatter()),
				Path: "/flood/" + i.Name + "/unsent/" + it.Unsent.Name, IsStuck: it.Unsent.Err != nil})
		case it.Kind == board.HitsItem && l.MayTriage:
			n.addHits(r, i, p, it.Notice.Count)
		default:
			list := n.listOf(it.Section)
			list.Rows = append(list.Rows, newNoticeRow(r, i, &it))
		}
	}
}

func (n *nowPage) addExercises(r *web.Request, i *session.Session, l *board.List) {
	n.HasReal = n.HasReal || slices.ContainsFunc(l.Items, func(it board.Item) bool {
		return it.Status == hotline.Actual && (it.Rings || it.Kind == board.AttackItem || it.Kind == board.HitsItem)
	})
	for _, e := range l.Exercises {
		if c := r.NewExerciseCard(i, e, l.Status); !e.IsOver(l.Now()) || c.MayEnd {
			n.Exercises = append(n.Exercises, c)
			n.IsCalm = n.IsCalm && !c.NeedsOfficer()
		}
	}
}

// IsSetBack reports whether the card of an alarm stands below the real attacks.
func (n *nowPage) IsSetBack(s hotline.Status) bool { return n.HasReal && s == hotline.Exercise }

func (n *nowPage) addSituation(row *situationRow) {
	row.Awaited = "" // each line says whose turn it is
	switch row.Section {
	case board.OursSection:
		n.OurSituations.add(row)
	case board.ColleagueSection:
		n.ForColleagues.add(row)
	case board.LaterSection:
		n.LaterSituations.add(row)
	default:
		n.Awaited.add(row)
	}
}

func (n *nowPage) listOf(s board.Section) *taskList {
	switch s {
	case board.AlarmSection:
		return &n.Alarms
	case board.OursSection:
		return &n.Tasks
	case board.ColleagueSection:
		return &n.Colleagues
	case board.LaterSection:
		return &n.Later
	}
	return &n.Waits
}

func (n *nowPage) addTask(r *web.Request, s board.Section, t task) {
	row := newTaskRow(t)
	if s == board.ColleagueSection || s == board.WaitingSection {
		row = newWaitRow(r, t)
	}
	row.section = s
	list := n.listOf(s)
	list.Rows = append(list.Rows, row)
}

// addAlarms gives the first alarms a card each, and the others a row.
func (n *nowPage) addAlarms(r *web.Request, alarms []session.Alarm) {
	for _, a := range alarms {
		t := newTask(r, a.In, a.Task)
		isFirst := len(n.Cards) == 0
		switch card := n.cardFor(&t, a.Flood); {
		case card != nil:
			card.Also.Rows = append(card.Also.Rows, newTaskRow(t))
		case len(n.Cards) < session.MaxAlarmCards && a.AlarmSound() != board.RingChime:
			if isFirst {
				n.Next = markSuspended(r, a.In, markSelfInRungs(r, nextRungs(&a), a.In.Self.Name))
			}
			if a.Flood != nil {
				n.Cards = append(n.Cards, newFloodAlarmCard(a.In, t, a.Flood, isFirst))
			} else {
				n.Cards = append(n.Cards, newAlarmCard(r, a.In, t, isFirst))
			}
		default:
			n.addTask(r, a.Section, t)
		}
	}
	for k := range n.Cards {
		if c := &n.Cards[k]; c.IsFlood() {
			c.joinAnswers(r)
		} else {
			c.joinAcknowledgements(r)
		}
	}
}

func (n *nowPage) hasTasks() bool {
	hasTask := func(s *situationRow) bool { return s.Tasks != nil }
	return slices.ContainsFunc(n.OurSituations.Rows, hasTask) ||
		len(n.Alarms.Rows)+len(n.Tasks.Rows)+len(n.UnsentLists)+len(n.Unread) > 0 || n.More > 0
}

// IsOurTurn reports whether this officer has something to do that has no card.
func (n *nowPage) IsOurTurn() bool { return n.hasTasks() || len(n.OurSituations.Rows) > 0 }

// PointsToColleague reports whether the page must say that something urgent waits for a colleague,
// because it shows this officer no task that would explain a page.
func (n *nowPage) PointsToColleague() bool { return n.forColleague && n.Cards == nil && !n.hasTasks() }

// WorstFindings returns the findings for which Now has room. The page System has them all.
func (n *nowPage) WorstFindings() []web.Finding { return n.Findings[:min(len(n.Findings), 3)] }

// cardFor returns the card that already asks us to acknowledge something in the case or the flood
// of a statement, or nil. A FLASH never goes below a card that rings less.
func (n *nowPage) cardFor(t *task, flood *board.Flood) *alarmCard {
	for k := range n.Cards {
		c := &n.Cards[k]
		if flood != nil && c.flood == flood {
			return c
		}
		if flood != nil || c.flood != nil {
			continue
		}
		if t.Class == hotline.DutyAcknowledge && c.Class == t.Class && c.Instrument == t.Instrument && t.Case != nil &&
			c.Case != nil && *c.Case == *t.Case && !t.Item.AllCases && !c.Item.AllCases && c.Precedence <= t.Precedence {
			return c
		}
	}
	return nil
}

// addHits shows the strongest of the hits that wait, and counts the others.
func (n *nowPage) addHits(r *web.Request, i *session.Session, p *session.CachedStatus, count uint64) {
	for k := range p.Hits {
		n.Hits = append(n.Hits, newTriageHit(r, i, &p.Hits[k], p.Asked[p.Hits[k].Key]))
	}
	n.MoreHits += count - min(count, uint64(len(p.Hits)))
}

// addGroup adds the recent acknowledgements, the findings, the amendments and the lines of one
// convention.
func (n *nowPage) addGroup(r *web.Request, i *session.Session, p *session.CachedStatus) {
	now := i.Time() + p.Drift
	for _, a := range p.Answers {
		if now-a.At < hotline.Time(justDoneFor.Milliseconds()) {
			n.Answers = append(n.Answers, acknowledgementRow{a, i.Name})
		}
	}
	g := newGroupStatus(r, i, p)
	n.Groups, n.Findings = append(n.Groups, g), append(n.Findings, g.Findings...)
}

// newTriageHit offers the next step for a hit. asked is the draft of an inquiry about it, or nil.
func newTriageHit(r *web.Request, i *session.Session, h *hotline.Hit, asked *history.Draft) triageHit {
	w := triageHit{Instrument: i.Name, Hit: h, Rules: sensor.RulesOfHit(h), At: hotline.Time(h.Last), Ends: cmp.Or(h.From...)}
	if len(h.To) > 0 {
		w.Ends += " → " + h.To[0]
	}
	switch {
	case asked != nil:
		w.Act, w.Label = "/statement/"+i.Name+"/"+asked.Statement.ID.String(), r.Translate("draft")
	case i.MaySignKind(hotline.KindDetection):
		w.Act, w.Label = i.DoorURL(h), r.Translate("hits-report")
	}
	return w
}
