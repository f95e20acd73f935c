package console

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/officer/view"
)

const (
	maxAlarmCards = 3 // Further alarms are shown as rows of the task list.
	maxHits       = 3 // Now shows this many sensor hits, and links to the others.

	// dueSoon is how near its deadline must be for a task to need the officer now.
	dueSoon = 24 * time.Hour
)

// nowPage is the data of now.html: everything that needs this officer, under all conventions.
type nowPage struct {
	Cards        []alarmCard
	Next         []desk.RungView // who is paged if no one answers the first card
	Tasks, Waits []task
	Later        []task             // tasks that are not due soon
	More         uint64             // duties that the groups did not list
	Unread       []*officer.Failure // why something is missing
	Hits         []triageHit
	MoreHits     uint64
	Findings     []finding
	Answers      []acknowledgementRow
	Groups       []groupStatus
	Unknown      bool // some group has not answered since the console started
}

// task is a view.Task with the texts and links that Now shows for it.
type task struct {
	view.Task
	Instrument string
	Headline   string
	Words      string // the first words of the subject
	Link       string // path of the subject's case, or of the subject
	Act, Label string // path and text of the button; "" if it is someone else's turn
	Report     string // what the officer has to report; "" for other tasks
	Who        string // says who must write the report instead, or is ""
	Retracted  bool

	Trouble, Remedy string // what has gone wrong with the subject, and what to do; or ""
	Party           string // the peer's name, if it has to be telephoned
	Numbers         []string
	Take            string // where to report the call; "" if that is done, or not this officer's to do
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
	slices.SortStableFunc(n.Tasks, byUrgency)
	slices.SortStableFunc(n.Later, byDeadline)
	var rows []task
	for _, a := range r.console.alarms() {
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
		n.Later = append(n.Later, r.newTask(i, t))
	}
	for _, t := range keepFirstReportPerCase(p.Agenda.Waits) {
		n.Waits = append(n.Waits, r.newTask(i, t))
	}
	n.More += p.Agenda.More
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
		if now-a.At < hotline.Time(shownFor.Milliseconds()) {
			n.Answers = append(n.Answers, acknowledgementRow{a, i.Name})
		}
	}
	g := r.newGroupStatus(i, p)
	n.Groups, n.Findings = append(n.Groups, g), append(n.Findings, g.Findings...)
}

// splitTasksByUrgency returns the officer's tasks that are due soon, and the others.
func (p *cachedStatus) splitTasksByUrgency(now hotline.Time) (soon, later []view.Task) {
	for _, t := range slices.Concat(keepFirstReportPerCase(p.Agenda.Tasks), p.Questions) {
		switch {
		case t.Form == hotline.KindPosition && t.Deadline <= now:
			// The question has closed.
		case t.Deadline-now > hotline.Time(dueSoon.Milliseconds()):
			later = append(later, t)
		default:
			soon = append(soon, t)
		}
	}
	return soon, later
}

// reportDuties lists the reports that follow a warning, as owed by us and to us.
var reportDuties = []hotline.Duty{hotline.DutySupplement, hotline.DutyProgress, hotline.DutyFinal,
	hotline.DutyAwaitSupplement, hotline.DutyAwaitProgress, hotline.DutyAwaitFinal}

// keepFirstReportPerCase sorts tasks by deadline, and keeps only the first report that a party owes
// in a case. The page of the case lists them all.
func keepFirstReportPerCase(tasks []view.Task) []view.Task {
	type debt struct {
		in hotline.CaseID
		by hotline.Party // "" for our party
	}
	seen := map[debt]bool{}
	tasks = slices.Clone(tasks)
	slices.SortStableFunc(tasks, func(x, y view.Task) int { return view.CompareDeadlines(&x, &y) })
	return slices.DeleteFunc(tasks, func(t view.Task) bool {
		if t.Case == nil || t.Count > 1 || !slices.Contains(reportDuties, t.Class) {
			return false
		}
		d := debt{in: *t.Case}
		if t.Class.AwaitsReport() {
			d.by = t.Peer
		}
		repeated := seen[d]
		seen[d] = true
		return repeated
	})
}

// markSelfInRungs appends "(you)" to this officer's name wherever a rung of the ladder pages them.
func (r *request) markSelfInRungs(rungs []desk.RungView, self string) []desk.RungView {
	for n := range rungs {
		if k := slices.Index(rungs[n].Targets, self); k >= 0 {
			rungs[n].Targets = slices.Clone(rungs[n].Targets)
			rungs[n].Targets[k] = r.translate("you", "officer", self)
		}
	}
	return rungs
}

// nextRungs returns who is paged next for an alarm. The group names only the next rung; the later
// ones follow from the ladder.
func (a *alarm) nextRungs() []desk.RungView {
	if a.Next == nil || a.Next.Office == "" {
		return nil
	}
	list := []desk.RungView{*a.Next}
	if l := a.in.currentStatus().Ladder; l != nil && a.Class == hotline.DutyAcknowledge && a.Seat == 0 &&
		a.Status == hotline.Actual {
		for _, rung := range view.Rungs(l, a.Opened, a.Deadline) {
			if rung.Due > a.Next.Due && rung.Office != a.Next.Office {
				list = append(list, rung)
			}
		}
	}
	return list
}

// newTask adds a headline, a link and a button to a task.
func (r *request) newTask(i *conventionSession, of view.Task) task {
	p, subject := r.formatter(), i.Name+"/"+of.Subject.String()
	t := task{Task: of, Instrument: i.Name, Words: p.FirstWords(of.Body), Link: "/statement/" + subject}
	switch {
	case of.Header != nil:
		t.Headline = p.Headline(of.Header, of.Body, i.Party())
		t.Retracted = i.isRetracted(of.Case, of.Header.From, of.Subject)
	case of.Class == hotline.DutyAcknowledge:
		t.Headline = r.translate("from-unread", "party", p.PartyName(of.Peer))
	default:
		t.Headline, t.Link = codebook.Sentence(dutyName(p, of.Class)), "/system"
	}
	r.addTrouble(i, &t)
	if of.Case != nil && of.Signer == "" && of.Item.Cause != desk.CauseRefused {
		t.Link = i.caseURL(*of.Case)
	} else if of.Signer == "" && of.Peer != "" && of.Header != nil && of.Header.Kind == hotline.KindText &&
		of.Item.Cause != desk.CauseRefused {
		t.Link = i.partyURL(of.Peer)
	}
	switch of.Class {
	case hotline.DutySupplement:
		t.Report = r.translate("owe-supplement")
	case hotline.DutyProgress:
		t.Report = r.translate("owe-progress")
	case hotline.DutyFinal:
		t.Report = r.translate("owe-final")
	}
	switch of.Action {
	case view.Acknowledge:
		t.Act, t.Label = "/acknowledge/"+subject, r.translate("acknowledge")
	case view.AcknowledgeAll:
		t.Act, t.Label = "/review/"+i.Name+"/"+string(of.Peer), r.translate("review")
	case view.Release:
		t.Act, t.Label = "/release/"+subject, r.translate("release")
		if t.IsHandover() {
			t.Label = r.translate("shift-take")
		}
	case view.FillForm:
		if i.isOnlyReleaser(of.Form, of.Status) {
			t.Who = r.translate("step-role", "role", r.Word(codebook.Roles, string(hotline.Operator)))
			break
		}
		t.Act = "/write/" + i.Name + "/" + of.Form.String() + "?about=" + of.Subject.String()
		if t.Label = r.translate("take-position"); of.Class == hotline.DutyAlert {
			t.Label = r.translate("write-warning")
		} else if of.Class != 0 {
			t.Label = codebook.Sentence(dutyName(p, of.Class))
		}
	}
	return t
}

// addTrouble says what has gone wrong with a task's statement, and whom to telephone about it.
func (r *request) addTrouble(i *conventionSession, t *task) {
	p := r.formatter()
	if t.Trouble, t.Remedy = p.Trouble(&t.Item), p.Advice(&t.Item); t.Trouble == "" {
		return
	}
	if t.Header == nil {
		t.Headline, t.Link = "", "/statement/"+i.Name+"/"+t.Subject.String()
	}
	if t.Item.Cause == desk.CauseDraftDropped {
		t.Link = "/write" // the draft is gone
	}
	if t.Item.TakenBy != "" || t.Item.Step != desk.StepTelephone && t.Item.Cause != desk.CauseRefused {
		return
	}
	if t.Party, t.Numbers = p.PartyName(t.Peer), i.currentStatus().Numbers[t.Peer]; i.Profile().MayTake() {
		t.Take = i.takeURL(t.Peer)
	}
}

// IsHandover reports whether the task is about a handover of the desk.
func (t task) IsHandover() bool { return t.Header != nil && t.Header.Kind == hotline.KindHandover }

// KindOwedToUs returns the name of the kind of statement that another party owes us.
func (t task) KindOwedToUs() string {
	name := strings.TrimPrefix(t.Class.String(), "await-")
	return cmp.Or(map[string]string{"response": "assistance-response", "consult": "reply"}[name], name)
}

// ShowsPrecedence reports whether the precedence of a task says how soon someone has to act. It
// does not for a report that is due in a month.
func (t task) ShowsPrecedence() bool {
	return t.Signer != "" || t.Trouble != "" || slices.Contains([]hotline.Duty{hotline.DutyAcknowledge, hotline.DutyAlert,
		hotline.DutyDeliver, hotline.DutyAwait, hotline.DutyReply}, t.Class)
}

// strongestAndNewestHits returns the few hits that Now shows: the strongest ones, and always the
// newest.
func strongestAndNewestHits(hits []hotline.Hit) []hotline.Hit {
	if len(hits) == 0 {
		return nil
	}
	hits = slices.SortedStableFunc(slices.Values(hits), func(a, b hotline.Hit) int {
		return cmp.Or(slices.Compare(hitPriorityKey(&b), hitPriorityKey(&a)), cmp.Compare(b.Last, a.Last))
	})
	newest := slices.MaxFunc(hits, func(a, b hotline.Hit) int { return cmp.Compare(a.Last, b.Last) })
	shown := slices.Clone(hits[:min(len(hits), maxHits)])
	if !slices.ContainsFunc(shown, func(h hotline.Hit) bool { return h.Key == newest.Key }) {
		shown[maxHits-1] = newest
	}
	return shown
}

// hitPriorityKey returns a sort key with a 1 for each reason to act on a hit, the weightiest first.
func hitPriorityKey(h *hotline.Hit) (key []int) {
	for _, reason := range []bool{h.Direction == hotline.HitOutbound, len(h.SeenFrom()) > 0,
		h.Evidence == hotline.HitObserved, h.Nature <= hotline.HitAttack, h.RolesConfirmed, h.DestinationKnown,
		h.Count > 1} {
		if key = append(key, 0); reason {
			key[len(key)-1] = 1
		}
	}
	return key
}

// newTriageHit offers the next step for a hit. asked is the draft of an inquiry about it, or nil.
func (r *request) newTriageHit(i *conventionSession, h *hotline.Hit, asked *view.Draft) triageHit {
	w := triageHit{Instrument: i.Name, Hit: h, At: hotline.Time(h.Last)}
	switch from := h.SeenFrom(); {
	case asked != nil:
		w.Act, w.Label = "/statement/"+i.Name+"/"+asked.Statement.ID.String(), r.translate("draft")
	case !i.maySign(hotline.KindDetection):
	case from != nil:
		w.Act = "/write/" + i.Name + "/inquiry?about=" + h.Key
		w.Label = r.Text("write.ask-party", "parties", r.formatter().PartyNames(from))
	default:
		w.Act, w.Label = "/write/"+i.Name+"/detection?about="+h.Key, r.translate("hit-begin-case")
		if h.Direction == hotline.HitOutbound {
			w.Act, w.Label = "/warn/"+i.Name+"?about="+h.Key, r.translate("nav-warn")
		}
	}
	return w
}
