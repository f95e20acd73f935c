package read

import (
	"cmp"
	"slices"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/console/internal/session"
	"example.org/hotline/ops/console/internal/web"
	"example.org/hotline/ops/internal/hitrules"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/officer/view"
)

var nowTemplate = web.NewTemplate[*nowPage]("now")

// nowPage is what needs this officer, and the attacks that go on, under all conventions.
type nowPage struct {
	Cards        []alarmCard
	Next         []desk.RungView // who is paged if no one answers the first card
	Alarms       taskList        // those that have no card
	Tasks, Waits taskList
	UnsentLists  []unsentList
	Attacks      attackList
	Reading      bool               // no attack is listed, but one may have begun
	Colleagues   taskList           // what we owe, and this officer cannot do
	Later        taskList           // tasks that are not due soon
	More         uint64             // duties that the groups did not list
	Unread       []*officer.Failure // why something is missing
	Hits         []triageHit
	MoreHits     uint64
	Findings     []web.Finding
	Answers      []acknowledgementRow
	Groups       []groupStatus
	Unknown      bool // some group has not answered since the console started or woke
	ForColleague bool // see view.Agenda
	lost         bool // some group gives no current answer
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
	n := newNowPage(r, r.Site.Sessions)
	n.lost = n.lost || r.MayBeOutdated() // a status may have changed since the page read it
	return nowTemplate.Show(r.Translate("nav-now"), n), nil
}

func newNowPage(r *web.Request, sessions session.Set) *nowPage {
	n := &nowPage{Alarms: taskList{ID: "alarm"}, Tasks: taskList{ID: "task"}, Waits: taskList{ID: "wait"}, Colleagues: taskList{ID: "colleague"},
		Later: taskList{ID: "later"}}
	for _, i := range sessions.Current() {
		p := i.CurrentStatus()
		n.lost = n.lost || p.Lost != nil
		n.Unknown = n.Unknown || p.IsUnknown(r.Site.Now())
		if p.Status != nil {
			n.addConvention(r, i, &p)
		}
	}
	byDeadline := func(x, y taskRow) int { return view.CompareDeadlines(&x.Task, &y.Task) }
	byUrgency := func(x, y taskRow) int { return cmp.Or(view.CompareUrgency(&x.Task, &y.Task), byDeadline(x, y)) }
	slices.SortStableFunc(n.Tasks.Rows, func(x, y taskRow) int { return cmp.Or(x.Rank-y.Rank, byUrgency(x, y)) })
	slices.SortStableFunc(n.Later.Rows, byDeadline)
	slices.SortStableFunc(n.Attacks.Rows, compareAttackRows)
	n.addAlarms(r, session.SortByDeadline(sessions.Alarms()))
	slices.SortStableFunc(n.Waits.Rows, byUrgency)
	slices.SortStableFunc(n.Colleagues.Rows, byUrgency)
	return n
}

// addAlarms gives the first alarms a card each, and the others a row.
func (n *nowPage) addAlarms(r *web.Request, alarms []session.Alarm) {
	for _, a := range alarms {
		t := newTask(r, a.In, a.Task)
		isFirst := len(n.Cards) == 0
		switch card := n.cardOfCase(&t); {
		case card != nil:
			card.Also.Rows = append(card.Also.Rows, newTaskRow(t))
		case len(n.Cards) < session.MaxAlarmCards && a.AlarmSound() != view.RingChime:
			if isFirst {
				n.Next = markSelfInRungs(r, nextRungs(&a), a.In.Self.Name)
			}
			n.Cards = append(n.Cards, newAlarmCard(r, a.In, t, isFirst))
		case t.Act != "" || t.Take != "":
			n.Alarms.Rows = append(n.Alarms.Rows, newTaskRow(t))
		default:
			n.addWait(r, t)
		}
	}
	for k := range n.Cards {
		n.Cards[k].joinAcknowledgements(r)
	}
}

// addWait lists something that a colleague or another party has to do.
func (n *nowPage) addWait(r *web.Request, t task) {
	list := &n.Waits
	if t.Class != 0 && view.WhoOwes(t.Class) == view.Ours {
		list = &n.Colleagues
	}
	list.Rows = append(list.Rows, newWaitRow(r, t))
}

// IsCalm reports whether the groups have answered in full, and nothing needs the officer.
func (n *nowPage) IsCalm() bool {
	return !n.lost && !n.hasUnlisted() && !n.ForColleague && n.Attacks.IsEmpty() && n.Cards == nil && !n.hasTasks()
}

func (n *nowPage) hasTasks() bool {
	return len(n.Alarms.Rows)+len(n.Tasks.Rows)+len(n.UnsentLists)+len(n.Unread) > 0 || n.More > 0
}

// IsOurTurn reports whether this officer has something to do that has no card.
func (n *nowPage) IsOurTurn() bool { return n.hasTasks() || len(n.OurAttacks()) > 0 }

// PointsToColleague reports whether the page must say that something urgent waits for a colleague,
// because it shows this officer no task that would explain a page.
func (n *nowPage) PointsToColleague() bool { return n.ForColleague && n.Cards == nil && !n.hasTasks() }

// OurAttacks returns the attacks in which we must act next.
func (n *nowPage) OurAttacks() []attackRow {
	return slices.DeleteFunc(slices.Clone(n.Attacks.Rows), func(a attackRow) bool { return !a.needsUs() })
}

// AwaitedAttacks returns the other attacks.
func (n *nowPage) AwaitedAttacks() []attackRow {
	return slices.DeleteFunc(slices.Clone(n.Attacks.Rows), func(a attackRow) bool { return a.needsUs() })
}

// WorstFindings returns the findings for which Now has room. The page System has them all.
func (n *nowPage) WorstFindings() []web.Finding { return n.Findings[:min(len(n.Findings), 3)] }

// hasUnlisted reports whether something may need the officer that is no task and no attack.
func (n *nowPage) hasUnlisted() bool {
	return n.Unknown || n.Reading || n.UnsentLists != nil || n.Unread != nil || n.Hits != nil || n.MoreHits > 0 ||
		slices.ContainsFunc(n.Groups, func(g groupStatus) bool {
			return slices.ContainsFunc(g.Amendments, func(a amendment) bool { return a.Urgent })
		})
}

// cardOfCase returns the card that already asks us to acknowledge something in the case of a
// statement, or nil. A FLASH never goes below a card that rings less.
func (n *nowPage) cardOfCase(t *task) *alarmCard {
	for k := range n.Cards {
		c := &n.Cards[k]
		if t.Class == hotline.DutyAcknowledge && c.Class == t.Class && c.Instrument == t.Instrument && t.Case != nil &&
			c.Case != nil && *c.Case == *t.Case && !t.Item.AllCases && !c.Item.AllCases && c.Precedence <= t.Precedence {
			return c
		}
	}
	return nil
}

// addConvention adds the tasks, hits, findings and lines of one convention, but not its alarms.
func (n *nowPage) addConvention(r *web.Request, i *session.Session, p *session.CachedStatus) {
	now := i.Time() + p.Drift
	soon, later := p.SplitTasksByUrgency(now)
	for _, t := range soon {
		if !t.IsToldBy(p.Attacks) {
			n.Tasks.Rows = append(n.Tasks.Rows, newTaskRow(newTask(r, i, t)))
		}
	}
	for _, t := range later {
		if !t.IsToldBy(p.Attacks) {
			n.Later.Rows = append(n.Later.Rows, newTaskRow(newTask(r, i, t)))
		}
	}
	rows := queueRows(r, i, p, slices.Concat(soon, later))
	n.Attacks.Rows = append(n.Attacks.Rows, rows...)
	for _, t := range session.KeepFirstReportPerCase(p.Agenda.Waits) {
		isInRow := slices.ContainsFunc(rows, func(a attackRow) bool { return a.showsWait(&t) })
		if !isInRow && !t.IsToldBy(p.Attacks) {
			n.addWait(r, newTask(r, i, t))
		}
	}
	for _, w := range p.UnsentLists {
		n.UnsentLists = append(n.UnsentLists, unsentList{Status: w.Status, Text: w.Text(r.Formatter()),
			Path: "/flood/" + i.Name + "/unsent/" + w.Name, IsStuck: w.Err != nil})
	}
	n.Attacks.UnreadCases += p.UnreadCases
	n.Reading = n.Reading || len(p.Attacks) == 0 && p.AttacksMayLag()
	n.More += p.Agenda.More
	n.ForColleague = n.ForColleague || p.Agenda.ForColleague
	for _, err := range slices.Concat(p.Agenda.Unread, p.Failed) {
		n.Unread = append(n.Unread, officer.Explain(err))
	}
	for k := range p.Hits {
		n.Hits = append(n.Hits, newTriageHit(r, i, &p.Hits[k], p.Asked[p.Hits[k].Key]))
	}
	if i.Profile().MayTriage() {
		n.MoreHits += p.Status.Triage - min(p.Status.Triage, uint64(len(p.Hits)))
	}
	for _, a := range p.Answers {
		if now-a.At < hotline.Time(justDoneFor.Milliseconds()) {
			n.Answers = append(n.Answers, acknowledgementRow{a, i.Name})
		}
	}
	g := newGroupStatus(r, i, p)
	n.Groups, n.Findings = append(n.Groups, g), append(n.Findings, g.Findings...)
}

// newTriageHit offers the next step for a hit. asked is the draft of an inquiry about it, or nil.
func newTriageHit(r *web.Request, i *session.Session, h *hotline.Hit, asked *view.Draft) triageHit {
	w := triageHit{Instrument: i.Name, Hit: h, Rules: hitrules.Text(h), At: hotline.Time(h.Last), Ends: cmp.Or(h.From...)}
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
