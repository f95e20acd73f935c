package board

import (
	"cmp"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/seq"
	"example.org/hotline/ops/officer/words"
)

// Matter is a request for help, a call for consultations, a vote, a notice or the like, with what
// each state has answered.
type Matter struct {
	*words.BusinessRow
	ID    hotline.ID
	At    hotline.Time
	Label hotline.TLP // of the statement and its answers
	Item  *Item       // nil if the list of what is open does not have it
}

func newMatter(it Item) *Matter {
	t := it.Task
	row := cmp.Or(t.Business, &words.BusinessRow{Header: t.Header, Body: t.Body})
	return &Matter{BusinessRow: row, ID: t.Subject, At: t.Opened, Label: labelOf(it.TLP), Item: &it}
}

// addMatters adds the open business in the cases of an attack. It also adds the newest request for
// help and call for consultations to each state, whose answers matter as long as the attack does.
func (s *Situation) addMatters() {
	if !s.IsAttack() {
		return
	}
	var all []*Matter
	for _, it := range s.items {
		if it.Kind == BusinessItem {
			all = append(all, newMatter(it))
		}
	}
	for _, f := range s.files() {
		for _, requests := range newestRequests(f, s.list.Self()) {
			m := matterOf(f, requests)
			if n := slices.IndexFunc(all, func(listed *Matter) bool { return listed.ID == m.ID }); n < 0 {
				all = append(all, m)
			} else if m.hasNewerAnswer(all[n]) { // the business is read apart from the attacks
				m.Item, all[n] = all[n].Item, m
			}
		}
	}
	slices.SortStableFunc(all, func(x, y *Matter) int { return int(x.Header.Kind) - int(y.Header.Kind) })
	s.Matters = slices.DeleteFunc(all, func(m *Matter) bool { return !s.allows(m.Label) })
}

// newestRequests returns the requests for help and the calls for consultations that no later one
// between the same states has replaced, grouped by their statement.
func newestRequests(f *casefile.File, self hotline.Party) [][]*casefile.Request {
	standing := slices.DeleteFunc(slices.Clone(f.Requests()), func(q *casefile.Request) bool {
		return q.Kind == hotline.KindInquiry || q.Withdrawn() || q.From != self && q.Asked != self || history.IsSuperseded(f, q)
	})
	return seq.Group(standing, func(q *casefile.Request) hotline.ID { return q.ID })
}

func matterOf(f *casefile.File, requests []*casefile.Request) *Matter {
	x := requests[0].Statement
	m := &Matter{ID: x.ID, At: x.Time, Label: labelOf(x.TLP),
		BusinessRow: &words.BusinessRow{Header: &hotline.Header{Kind: x.Kind, From: x.From, To: x.To}, Body: x.Body}}
	for _, q := range requests {
		a := words.AnswerTo(f, q)
		m.Answers, m.Label = append(m.Answers, a), hotline.StrictestTLP(m.Label, a.Label)
	}
	return m
}

// tells reports whether a statement is the matter's own, or one of its answers.
func (m *Matter) tells(id hotline.ID) bool {
	return m.ID == id || slices.ContainsFunc(m.Answers, func(a words.BusinessAnswer) bool { return a.ID == id })
}

func (m *Matter) hasNewerAnswer(than *Matter) bool {
	return slices.ContainsFunc(m.Answers, func(a words.BusinessAnswer) bool { return !a.ID.IsZero() && !than.tells(a.ID) })
}

// awaits reports whether a task is the wait for a state's answer to the matter. After an interim
// answer, that answer is the task's subject.
func (m *Matter) awaits(t *Task) bool {
	isAsked := slices.ContainsFunc(m.Answers, func(a words.BusinessAnswer) bool { return a.Party == t.Peer })
	return t.Class.AwaitsReport() && isAsked && m.tells(t.Subject)
}

// dueFrom returns when a state's answer to a matter is due, or 0.
func (s *Situation) dueFrom(m *Matter, p hotline.Party) hotline.Time {
	for _, it := range s.items {
		if it.Task.Peer == p && m.awaits(it.Task) {
			return it.Task.Deadline
		}
	}
	return 0
}
