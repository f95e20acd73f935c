package console

import (
	"cmp"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/officer/view"
)

// nowPage is the data of now.html: what needs this officer, and the attacks that go on, under all
// conventions.
type nowPage struct {
	Cards        []alarmCard
	Next         []desk.RungView // who is paged if no one answers the first card
	Tasks, Waits []task
	Attacks      []attackRow
	UnreadCases  int                // in which more attacks may go on
	Reading      bool               // the attacks are not known yet
	Colleagues   []task             // what we owe, and this officer cannot do
	Later        []task             // tasks that are not due soon
	More         uint64             // duties that the groups did not list
	Unread       []*officer.Failure // why something is missing
	Hits         []triageHit
	MoreHits     uint64
	Findings     []finding
	Answers      []acknowledgementRow
	Groups       []groupStatus
	Unknown      bool // some group has not answered since the console started
	ForColleague bool // see view.Agenda
}

// triageHit is a sensor's hit that waits in triage for an officer.
type triageHit struct {
	Instrument string
	*hotline.Hit
	Act, Label string
	At         hotline.Time // time of the hit's last event
}

// acknowledgementRow is a recent acknowledgement by an officer of ours.
type acknowledgementRow struct {
	recentAcknowledgement
	Instrument string
}

// nowView shows all that needs the officer, from cached statuses. It sends no request, so that an
// unresponsive node cannot delay an alarm.
func nowView(r *request) (*response, error) {
	n := new(nowPage)
	for _, i := range r.console.conventionSessions() {
		if p := i.currentStatus(); p.Status != nil {
			n.addConvention(r, i, &p)
		} else {
			n.Unknown = true
		}
	}
	byDeadline := func(x, y task) int { return view.CompareDeadlines(&x.Task, &y.Task) }
	byUrgency := func(x, y task) int { return cmp.Or(view.CompareUrgency(&x.Task, &y.Task), byDeadline(x, y)) }
	slices.SortStableFunc(n.Tasks, func(x, y task) int { return cmp.Or(x.Rank-y.Rank, byUrgency(x, y)) })
	slices.SortStableFunc(n.Later, byDeadline)
	slices.SortStableFunc(n.Attacks, func(x, y attackRow) int {
		return cmp.Or(cmp.Compare(x.Status, y.Status), cmp.Compare(x.Precedence, y.Precedence))
	})
	var rows []task
	for _, a := range sortByDeadline(r.console.alarms()) {
		if t := r.newTask(a.in, a.Task); len(n.Cards) < maxAlarmCards && a.AlarmSound() != view.RingChime {
			if len(n.Cards) == 0 {
				n.Next = r.markSelfInRungs(a.nextRungs(), a.in.Self.Name)
			}
			n.Cards = append(n.Cards, r.newAlarmCard(a.in, t))
		} else if t.Act != "" || t.Take != "" {
			rows = append(rows, t)
		} else {
			n.Waits = append(n.Waits, t)
		}
	}
	slices.SortStableFunc(n.Waits, byUrgency)
	isOurs := func(t task) bool { return t.Class != 0 && view.WhoOwes(t.Class) == view.Ours }
	n.Colleagues = slices.DeleteFunc(slices.Clone(n.Waits), func(t task) bool { return !isOurs(t) })
	n.Waits = slices.DeleteFunc(n.Waits, isOurs)
	n.Tasks = append(rows, n.Tasks...)
	return &response{Name: "now", Title: r.translate("nav-now"), Data: n}, nil
}

// addConvention adds the tasks, hits, findings and lines of one convention, but not its alarms.
func (n *nowPage) addConvention(r *request, i *conventionSession, p *cachedStatus) {
	now := i.Time() + p.Drift
	soon, later := p.splitTasksByUrgency(now)
	for _, t := range soon {
		n.Tasks = append(n.Tasks, r.newTask(i, t))
	}
	for _, t := range later {
		if !t.IsToldBy(p.Attacks) {
			n.Later = append(n.Later, r.newTask(i, t))
		}
	}
	for _, t := range keepFirstReportPerCase(p.Agenda.Waits) {
		if !t.IsToldBy(p.Attacks) {
			n.Waits = append(n.Waits, r.newTask(i, t))
		}
	}
	for _, a := range p.Attacks {
		n.Attacks = append(n.Attacks, r.newAttackRow(i, a))
	}
	n.UnreadCases += p.UnreadCases
	n.Reading = n.Reading || !p.AttacksRead && slices.ContainsFunc(p.Status.Attention.Items, func(it desk.Item) bool { return it.Duty.Case != nil })
	n.More += p.Agenda.More
	n.ForColleague = n.ForColleague || p.Agenda.ForColleague
	for _, err := range slices.Concat(p.Agenda.Unread, p.Failed) {
		n.Unread = append(n.Unread, officer.Explain(err))
	}
	for k := range p.Hits {
		n.Hits = append(n.Hits, r.newTriageHit(i, &p.Hits[k], p.Asked[p.Hits[k].Key]))
	}
	if i.Profile().MayTriage() {
		n.MoreHits += p.Status.Triage - min(p.Status.Triage, uint64(len(p.Hits)))
	}
	for _, a := range p.Answers {
		if now-a.At < hotline.Time(justDoneFor.Milliseconds()) {
			n.Answers = append(n.Answers, acknowledgementRow{a, i.Name})
		}
	}
	g := r.newGroupStatus(i, p)
	n.Groups, n.Findings = append(n.Groups, g), append(n.Findings, g.Findings...)
}

// newTriageHit offers the next step for a hit. asked is the draft of an inquiry about it, or nil.
func (r *request) newTriageHit(i *conventionSession, h *hotline.Hit, asked *view.Draft) triageHit {
	w := triageHit{Instrument: i.Name, Hit: h, At: hotline.Time(h.Last)}
	switch {
	case asked != nil:
		w.Act, w.Label = "/statement/"+i.Name+"/"+asked.Statement.ID.String(), r.translate("draft")
	case i.maySign(hotline.KindDetection):
		w.Act, w.Label = i.doorURL(h), r.translate("hits-report")
	}
	return w
}
