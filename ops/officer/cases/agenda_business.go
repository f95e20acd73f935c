package cases

import (
	"cmp"
	"context"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer/board"
	"example.org/hotline/ops/officer/form"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/seq"
	"example.org/hotline/ops/officer/words"
)

// How long business stays on the list if no statement ends it.
const (
	listedAfterVote      = 7 * oneDay
	listedAfterAnswer    = 7 * oneDay // about help, or one that proposes another time for a meeting
	listedAfterReply     = 30 * oneDay
	listedAfterAdmission = 30 * oneDay
)

// businessKinds says how the statements of each kind become rows. Each function gets them with the
// newest first, and returns a task for each that is still open.
var businessKinds = []struct {
	kind hotline.Kind
	rows func(*businessReader, context.Context, []history.Entry) ([]board.Task, error)
}{
	{hotline.KindSuspension, (*businessReader).suspensions},
	{hotline.KindAdmission, (*businessReader).admissions},
	{hotline.KindQuestion, (*businessReader).questions},
	{hotline.KindConsult, (*businessReader).consultations},
	{hotline.KindAssistanceRequest, (*businessReader).requestsForHelp},
	{hotline.KindAdvanceNotice, (*businessReader).notices},
}

type businessReader struct {
	*Reader
	status *desk.StatusView
}

// readBusiness returns the statements that it has read, what is open between states without being
// an attack, and how many older statements of each party it did not read. The parties take turns,
// so that a list that is cut shows something of each. An officer who takes no part in the watch
// gets none.
func (s *Reader) readBusiness(ctx context.Context,
	status *desk.StatusView) (entries []history.Entry, tasks []board.Task, older map[hotline.Party]int, err error) {
	if !s.MayTake() {
		return nil, nil, nil, nil
	}
	ctx, act := desk.BeginAct(ctx)
	defer act.End()
	var kinds []hotline.Kind
	for _, b := range businessKinds {
		if b.kind != hotline.KindAdmission || s.Convention().IsAdviser(s.Party()) {
			kinds = append(kinds, b.kind)
		}
	}
	entries, older, err = s.NewestOfEachParty(ctx, kinds...)
	if err != nil {
		return nil, nil, nil, err
	}
	for _, b := range businessKinds {
		ofKind := slices.DeleteFunc(slices.Clone(entries), func(e history.Entry) bool { return e.Kind != b.kind })
		rows, err := b.rows(&businessReader{s, status}, ctx, ofKind)
		if err != nil {
			return nil, nil, nil, err
		}
		tasks = append(tasks, rows...)
	}
	return entries, seq.InTurns(tasks, func(t board.Task) hotline.Party { return t.Peer }), older, nil
}

// newBusiness returns the task of a statement about which we need to do nothing.
func newBusiness(e *history.Entry, until hotline.Time) board.Task {
	row := &words.BusinessRow{Header: new(e.Statement.Header), Body: e.Body, Until: until}
	return board.Task{Kind: board.BusinessTask, Count: 1, Header: row.Header, Body: e.Body, Quoted: e.Label(),
		Item: desk.Item{Step: desk.StepWait}, Business: row,
		DutyView: desk.DutyView{Subject: e.ID, Case: e.Case, Peer: e.From, Precedence: e.Precedence,
			Status: e.Status, Opened: e.Time}}
}

// makeOurTurn gives a task a form, or leaves it to the colleagues who can sign that.
func (s *businessReader) makeOurTurn(t *board.Task, k hotline.Kind) {
	t.Business.Owed = k
	if s.MaySign(form.Of(k)) {
		t.Action, t.Form = board.FillForm, k
		t.Item.Step = "" // the form is the step
	} else {
		t.Item.Step = desk.StepWrite
	}
}

// markRetracted sets Retracted in the entries that their authors have retracted.
func (s *businessReader) markRetracted(ctx context.Context, entries []history.Entry) error {
	var items []*desk.InboxItem
	for n := range entries {
		items = append(items, &entries[n].InboxItem)
	}
	return s.MarkRetracted(ctx, items...)
}

func (s *businessReader) notices(ctx context.Context, entries []history.Entry) (rows []board.Task, _ error) {
	entries = slices.DeleteFunc(entries, func(e history.Entry) bool {
		notice, ok := e.Body.(*hotline.AdvanceNotice)
		return !ok || notice.Until <= s.Time()
	})
	err := s.markRetracted(ctx, entries)
	for _, e := range entries {
		if e.Retracted == nil {
			rows = append(rows, newBusiness(&e, e.Body.(*hotline.AdvanceNotice).Until))
		}
	}
	return rows, err
}

// suspensions returns a row for each suspension that is its author's last word towards some party.
// A statement in a case speaks only for that case.
func (s *businessReader) suspensions(ctx context.Context, entries []history.Entry) (rows []board.Task, _ error) {
	type scope struct {
		by, towards hotline.Party
		in          hotline.CaseID
	}
	if err := s.markRetracted(ctx, entries); err != nil {
		return nil, err
	}
	// An envelope can deliver an old statement late.
	slices.SortStableFunc(entries, func(a, b history.Entry) int {
		return cmp.Compare(b.Statement.Header.Issued, a.Statement.Header.Issued)
	})
	decided := map[scope]bool{}
	for _, e := range entries {
		if e.Retracted != nil {
			continue
		}
		t := newBusiness(&e, 0)
		t.Header.To = nil
		for _, to := range e.To {
			x := scope{e.From, to, *cmp.Or(e.Case, new(hotline.CaseID))}
			concernsUs := e.From == s.Party() || to == s.Party()
			areMembers := s.Convention().Member(e.From) != nil && s.Convention().Member(to) != nil
			if !decided[x] && concernsUs && areMembers && t.Header.Disposition == hotline.Suspended {
				t.Header.To = append(t.Header.To, to)
			}
			decided[x] = true
		}
		if t.Header.To != nil {
			rows = append(rows, t)
		}
	}
	return rows, nil
}

// admissions returns a row for each admission of our party as an adviser that no finding of ours
// has followed.
func (s *businessReader) admissions(ctx context.Context, entries []history.Entry) (rows []board.Task, _ error) {
	for _, e := range entries {
		until := e.Time + listedAfterAdmission
		if b, ok := e.Body.(*hotline.Admission); !ok || b.Adviser != s.Party() || until <= s.Time() {
			continue
		}
		c, err := s.History(ctx, *e.Case)
		if err != nil {
			return nil, err
		}
		if awaitsFinding(c, &e, s.Time()) {
			t := newBusiness(&e, until)
			s.makeOurTurn(&t, hotline.KindFinding)
			rows = append(rows, t)
		}
	}
	return rows, nil
}

// awaitsFinding reports whether e is a recent admission of our party as an adviser that no finding
// of ours has followed.
func awaitsFinding(c *history.Case, e *history.Entry, now hotline.Time) bool {
	b, ok := e.Body.(*hotline.Admission)
	return ok && b.Adviser == c.Self && now < e.Time+listedAfterAdmission &&
		!slices.ContainsFunc(c.Ours(hotline.KindFinding), func(x *history.Entry) bool { return x.Index > e.Index })
}

// consultations returns a row for each call to which a reply is owed, or whose meeting lies ahead.
func (s *businessReader) consultations(ctx context.Context, entries []history.Entry) (rows []board.Task, _ error) {
	replied, err := s.recentlyReplied(ctx, entries)
	if err != nil {
		return nil, err
	}
	for _, e := range entries {
		call, ok := e.Body.(*hotline.Consult)
		if !ok {
			continue
		}
		hasDuty := s.hasDuty(hotline.DutyConsult, &e)
		isRecent := replied[e.ID] || e.Time+listedAfterReply > s.Time()
		mayBeAhead := call.Proposed == 0 || call.Proposed+listedAfterAnswer > s.Time()
		if !hasDuty && !(isRecent && mayBeAhead) {
			continue
		}
		c, err := s.History(ctx, *e.Case)
		if err != nil {
			return nil, err
		}
		if c.Retracted(&e) {
			continue
		}
		t := newBusiness(&e, 0)
		if isConcluded := s.addAnswers(&t, c); isConcluded || !hasDuty {
			t.Business.Until = endOfConsultations(&t, call.Proposed)
		}
		if len(t.Business.Answers) > 0 && !t.Business.HasEnded(s.Time()) {
			rows = append(rows, t)
		}
	}
	return rows, nil
}

// hasDuty reports whether either side owes an answer of a class in the case of an entry.
func (s *businessReader) hasDuty(class hotline.Duty, e *history.Entry) bool {
	return slices.ContainsFunc(s.status.Duties, func(d desk.DutyView) bool {
		return (d.Class == class || d.Class.Awaits() == class) && d.Case != nil && *d.Case == *e.Case
	})
}

// requestsForHelp returns a row for each request to which an answer is owed, or was given lately.
// The next shift must know who has promised help.
func (s *businessReader) requestsForHelp(ctx context.Context, entries []history.Entry) (rows []board.Task, _ error) {
	for _, e := range entries {
		hasDuty := s.hasDuty(hotline.DutyAssist, &e)
		if !hasDuty && e.Time+listedAfterReply <= s.Time() {
			continue
		}
		c, err := s.History(ctx, *e.Case)
		if err != nil {
			return nil, err
		}
		t := newBusiness(&e, 0)
		if isConcluded := s.addAnswers(&t, c); isConcluded || !hasDuty {
			t.Business.Until = lastAnswered(&t) + listedAfterAnswer
		}
		if !c.Retracted(&e) && !t.Business.HasEnded(s.Time()) {
			rows = append(rows, t)
		}
	}
	return rows, nil
}

// recentlyReplied returns the statements that have had a reply for which a call stays on the list.
// It reads nothing unless some call is older than that.
func (s *businessReader) recentlyReplied(ctx context.Context, calls []history.Entry) (map[hotline.ID]bool, error) {
	since := s.Time() - listedAfterReply
	if !slices.ContainsFunc(calls, func(e history.Entry) bool { return e.Time <= since }) {
		return nil, nil
	}
	replied := map[hotline.ID]bool{}
	err := s.Conn.ScanLog(ctx, desk.InboxRequest{Kinds: []hotline.Kind{hotline.KindReply}, Since: since},
		func(it *desk.InboxItem) (bool, error) {
			if it.Kind == hotline.KindReply && it.Re != nil {
				replied[*it.Re] = true
			}
			return it.Time >= since, nil
		})
	return replied, err
}

// addAnswers adds each party's answer to the task of a request, and reports whether no further one
// is awaited. It leaves out a state that has answered a call, and has been called again since.
func (s *businessReader) addAnswers(t *board.Task, c *history.Case) (isConcluded bool) {
	isConcluded = true
	for _, q := range c.File.RequestsOf(t.Subject, s.Party()) {
		if q.Kind == hotline.KindConsult && q.Answer != nil && history.IsSuperseded(c.File, q) {
			t.Header.To = seq.Without(t.Header.To, q.Asked)
			continue
		}
		a := words.AnswerTo(c.File, q)
		t.Quoted = hotline.StrictestTLP(t.Quoted, a.Label)
		a.HasLeft = c.File.AbsenceOf(s.Viewpoint(), q.Asked, t.Subject).HasLeft()
		t.Business.Answers = append(t.Business.Answers, a)
		isConcluded = isConcluded && (q.Concluded() || a.HasLeft)
	}
	return isConcluded
}

// endOfConsultations returns when a call leaves the list once no reply is owed. If a state has
// proposed another time, nobody has met at the first one.
func endOfConsultations(t *board.Task, proposed hotline.Time) hotline.Time {
	latest := lastAnswered(t) + listedAfterReply
	if proposed != 0 && slices.ContainsFunc(t.Business.Answers, words.BusinessAnswer.ProposesAnotherTime) {
		proposed += listedAfterAnswer
	}
	return min(cmp.Or(proposed, latest), latest)
}

// lastAnswered returns the time of the newest answer to a request, or else its own.
func lastAnswered(t *board.Task) hotline.Time {
	last := t.Opened
	for _, a := range t.Business.Answers {
		last = max(last, a.Time)
	}
	return last
}
