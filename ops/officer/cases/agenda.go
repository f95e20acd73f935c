package cases

import (
	"cmp"
	"context"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer/board"
	"example.org/hotline/ops/officer/compose"
	"example.org/hotline/ops/officer/courier"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/form"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/prose"
	"example.org/hotline/ops/officer/query"
	"example.org/hotline/ops/officer/review"
	"example.org/hotline/ops/officer/seq"
	"example.org/hotline/ops/officer/words"
)

// maxAgendaReads limits the statements that one call of Agenda fetches, so that a flood does not
// delay an alarm. The next call fetches more.
const maxAgendaReads = 16

// Agenda sorts the items from StatusWithAllDuties by who must act next, and reads the drafts among
// them. It reuses the statements in the previous agenda last, which may be nil. A task whose
// statement cannot be read stays on the agenda.
func (s *Reader) Agenda(ctx context.Context, status *desk.StatusView, last *board.Agenda) *board.Agenda {
	a := &board.Agenda{More: words.DutiesFromStatus(status).More, Officer: s.Self.Name, MayTriage: s.MayTriage()}
	s.ExpectKept(ctx)
	rows, _ := words.WaitingRows(status)
	for _, row := range rows {
		a.Alarms = append(a.Alarms, s.newTask(&row))
	}
	drafts := map[hotline.ID]desk.Item{}
	for _, it := range words.AttentionFromStatus(status).Items {
		t := s.newTask(&it.DutyRow)
		t.Item, t.Command = it, courier.CommandToCarry(&s.Profile, &it.Duty)
		if t.Command != "" {
			t.Kind = board.CarryTask
		}
		kind, _ := casefile.Action(it.Cause).Form()
		switch class := it.Duty.Class; {
		case class == hotline.DutyAcknowledge || history.WhoOwes(class) == history.OnTheLine:
		case it.Cause == desk.CauseDraft:
			drafts[it.Duty.Subject] = it // it follows with its text
		case it.Cause == "lists-lost":
			a.Tasks = append(a.Tasks, t)
		case it.Cause == "case-lost" && it.Step == desk.StepWrite && s.MaySign(form.Of(hotline.KindAlert)):
			t.Action, t.Form = board.FillForm, hotline.KindAlert
			t.Command = "hotline send alert " + t.Subject.Short() + " --to " + prose.OneLine(string(t.Peer))
			a.Tasks = append(a.Tasks, t)
		case board.IsNotice(&it):
			// Hits and findings have requests of their own.
			a.Named = a.Named || s.isNamedBy(&it) && it.Duty.Urgency().IsUrgent()
		case kind != 0 && s.MaySign(form.Of(kind)):
			t.Action, t.Form = board.FillForm, kind
			a.Tasks = append(a.Tasks, t)
		case it.Cause == desk.CauseDirector && s.isNamedBy(&it):
			a.Alarms = append(a.Alarms, t)
		case it.Cause == desk.CauseDirector:
			a.Waits = append(a.Waits, t)
		case it.Step == desk.StepTelephone && it.Rings:
			if s.MayTake() {
				t.Action = board.Telephone
			}
			a.Alarms = append(a.Alarms, t)
		case it.Rings && s.maySignFormFor(class):
			a.Alarms = append(a.Alarms, t)
		case t.Kind == board.CarryTask && s.MayTake(), s.maySignFormFor(class) || it.Step == desk.StepLook && it.TakenBy == "",
			it.Step == desk.StepTelephone && s.isNamedBy(&it):
			a.Tasks = append(a.Tasks, t)
		default:
			a.Waits = append(a.Waits, t)
		}
	}
	carrying, err := courier.ReadCarrying(ctx, s.Log, status.Peers)
	if err != nil {
		a.Unread = append(a.Unread, err)
	}
	a.Tasks = append(a.Tasks, carrying.ToGive...)
	a.Waits = append(a.Waits, carrying.Awaited...)
	a.More += carrying.More
	if status.Drafts > 0 {
		s.addDrafts(ctx, a, drafts)
	}
	slices.SortStableFunc(a.Alarms, func(x, y board.Task) int { return board.CompareUrgency(&x, &y) })
	waiting := waitingByCase(status)
	for _, in := range casesOfCorrections(a.Alarms, waiting, last) {
		s.Conn.ExpectCase(ctx, in)
	}
	s.fetchTaskStatements(ctx, a, last)
	for i, t := range a.Alarms {
		if t.Class == hotline.DutyAcknowledge && t.Header != nil && !prose.LogAhead(t.Opened, status.Clock) {
			a.Alarms[i].Item.Age = t.Opened.Std().Sub(t.Header.Issued.Std())
		}
	}
	s.foldCorrections(ctx, a, waiting, last)
	board.MarkOvertaken(a.Alarms, s.wordsSince(ctx, a.Alarms))
	for _, list := range [][]board.Task{a.Alarms, a.Tasks, a.Waits} {
		for i := range list {
			board.DescribeTask(&list[i], status.Clock)
			list[i].KeyNamers = s.KeyNamers(list[i].Header)
		}
	}
	s.addLost(ctx, a, last)
	if last != nil { // a desk that stays open outlives its connection
		s.RepeatSuspensions(ctx)
	}
	slices.SortStableFunc(a.Tasks, func(x, y board.Task) int { return x.Rank - y.Rank })
	a.ForColleague = slices.ContainsFunc(slices.Concat(a.Alarms, a.Waits), board.NeedsColleague)
	a.Stale = desk.StaleAnswer(ctx) != nil
	return a
}

// waitingByCase returns the duties to acknowledge.
func waitingByCase(status *desk.StatusView) map[hotline.CaseID][]desk.DutyView {
	return dutiesByCase(slices.DeleteFunc(slices.Clone(status.Duties),
		func(d desk.DutyView) bool { return d.Class != hotline.DutyAcknowledge }))
}

// casesOfCorrections guesses which cases foldCorrections will read, to save a first agenda a round
// trip. A later one has most statements already.
func casesOfCorrections(alarms []board.Task, waiting map[hotline.CaseID][]desk.DutyView,
	last *board.Agenda) (list []hotline.CaseID) {
	for _, t := range alarms {
		if n := len(waiting[*cmp.Or(t.Case, new(hotline.CaseID))]); last == nil && n > 1 && n <= maxAgendaReads &&
			len(list) < maxAgendaCases && !slices.Contains(list, *t.Case) {
			list = append(list, *t.Case)
		}
	}
	return list
}

// foldCorrections makes one task of each correction, and finds what is new in a follow-up. The
// parts of a correction whose case it cannot read now stay single.
func (s *Reader) foldCorrections(ctx context.Context, a *board.Agenda, waiting map[hotline.CaseID][]desk.DutyView,
	last *board.Agenda) {
	a.Files = history.Files{}
	reads := 0
	for _, t := range slices.Concat(a.Alarms, a.Waits) {
		if !board.NeedsCase(&t) || a.Files[*t.Case] != nil || t.Count > maxAgendaReads || // a flood
			t.Class == hotline.DutyAcknowledge && t.Count > uint64(len(waiting[*t.Case])) {
			continue
		}
		f := cmp.Or(last, a).Files[*t.Case]
		if f == nil || lacksSubject(f, a.Waits) ||
			slices.ContainsFunc(waiting[f.ID], func(d desk.DutyView) bool { return f.Find(d.Subject) == nil }) {
			if reads++; reads > maxAgendaCases {
				continue
			}
			c, err := s.History(ctx, *t.Case)
			if err != nil {
				return
			}
			f = c.File
		}
		a.Files[f.ID] = f
		for _, c := range f.Corrections() {
			a.Alarms = board.FoldCorrection(a.Alarms, c, waiting[f.ID])
			a.Waits = board.FoldAwaited(a.Waits, c)
		}
		for i := range a.Alarms {
			if x := f.Find(a.Alarms[i].Subject); x != nil && a.Alarms[i].Class == hotline.DutyAcknowledge && a.Alarms[i].Correction == nil {
				a.Alarms[i].Added = history.AddedSources(f, x)
				a.Alarms[i].Quoted = hotline.StrictestTLP(a.Alarms[i].Quoted, x.TLP)
			}
		}
	}
}

// lacksSubject reports whether a file is older than a statement of its case that we wait on.
func lacksSubject(f *casefile.File, waits []board.Task) bool {
	return slices.ContainsFunc(waits, func(t board.Task) bool {
		return t.Class != 0 && t.Case != nil && *t.Case == f.ID && f.Find(t.Subject) == nil
	})
}

// isNamedBy reports whether the group turns to this officer about an item. Only the group knows
// whom it pages, so a desk must not work that out again.
func (s *Reader) isNamedBy(it *desk.Item) bool {
	return it.TakenBy == "" && slices.Contains(it.Who, s.Self.Name)
}

func (s *Reader) maySignFormFor(d hotline.Duty) bool {
	f := form.For(d)
	return f != nil && s.MaySign(f)
}

func (s *Reader) newTask(row *desk.DutyRow) board.Task {
	d := &row.Duty
	t := board.Task{DutyView: *d, Count: row.Count, Late: row.Overdue, OtherSeat: s.OwnSeatFirstRank(d) > 0}
	switch mine := d.Class == hotline.DutyAcknowledge && s.MayAcknowledge(d.Seat); {
	case mine && row.Count > 1:
		t.Action = board.AcknowledgeAll
	case mine:
		t.Action = board.Acknowledge
	case s.maySignFormFor(d.Class):
		t.Action, t.Form = board.FillForm, form.For(d.Class).Kind
	}
	return t
}

// addDrafts adds a task for each draft. A draft replaces the duty that it fulfils and takes over
// its deadline, so that no one writes the statement twice. items holds the group's items by draft;
// of a folded row it has only the first.
func (s *Reader) addDrafts(ctx context.Context, a *board.Agenda, items map[hotline.ID]desk.Item) {
	list, bad, err := s.StoredDrafts(ctx)
	if err != nil && hotline.CodeOf(err) != hotline.CodeDenied {
		a.Unread = append(a.Unread, err)
	}
	for _, d := range bad {
		a.Unread = append(a.Unread, d.Failure)
	}
	cases, toAlert := map[hotline.CaseID]*history.Case{}, map[hotline.CaseID]int{}
	duties, replaced := slices.Concat(a.Alarms, a.Tasks, a.Waits), map[desk.DutyView]bool{}
	for _, t := range duties {
		if t.Class == hotline.DutyAlert && t.Case != nil {
			toAlert[*t.Case]++
		}
	}
	for i := range list {
		d := &list[i]
		if d.Expired(s.Time()) {
			continue
		}
		h := &d.Statement.Header
		t := board.Task{Kind: board.DraftTask, Count: 1, Header: h, Body: d.Body,
			Signer: s.Author(codebook.Open(codebook.English), s.Party(), d.Next()),
			DutyView: desk.DutyView{Subject: d.Statement.ID, Case: h.Case, Precedence: h.Precedence,
				Status: h.Status, Opened: d.Since}}
		if o := s.Directory().Officer(d.Next()); o != nil {
			t.Signer = o.Name
		}
		it := items[t.Subject]
		t.Precedence = cmp.Or(it.Duty.Precedence, t.Precedence) // a flood's list pages as its sample would
		if it.Step == desk.StepWrite {
			t.BlockedBy = s.lostAuthor(h, &it)
		}
		for _, duty := range duties { // a second draft for one duty is as urgent as the first
			if t.BlockedBy != "" || !s.wouldDraftFulfilDuty(ctx, h, &duty, h.Case != nil && toAlert[*h.Case] > 1) {
				continue
			}
			if t.Deadline == 0 || duty.Deadline < t.Deadline {
				t.Deadline, t.Overdue, t.Next = duty.Deadline, duty.Overdue, duty.Next
			}
			if duty.Item.Rings {
				t.Precedence = min(t.Precedence, duty.Precedence)
			}
			replaced[duty.DutyView] = true
		}
		t.Outdated = s.isOutdated(ctx, d, list, cases, t.Deadline != 0)
		to := &a.Waits
		switch {
		case d.Next() == s.Self.Key.ID() && t.BlockedBy == "":
			t.Action, to = board.Release, &a.Alarms
		case s.isNamedBy(&it) && it.Rings:
			t.Stalled, to = true, &a.Alarms
		case s.isNamedBy(&it):
			t.Stalled, to = true, &a.Tasks
		}
		*to = append(*to, t)
	}
	for _, tasks := range []*[]board.Task{&a.Alarms, &a.Tasks, &a.Waits} {
		*tasks = slices.DeleteFunc(*tasks, func(t board.Task) bool { return replaced[t.DutyView] })
		*tasks = foldDraftedFloods(foldDraftedCorrections(*tasks, list))
	}
}

// foldDraftedCorrections leaves one task for each correction, since its drafts are released
// together. It is as urgent as the most urgent of them.
func foldDraftedCorrections(tasks []board.Task, drafts []history.Draft) []board.Task {
	for i := range drafts {
		whole := compose.WholeAct(&drafts[i], drafts).Statement
		head := slices.IndexFunc(tasks, func(t board.Task) bool { return t.Subject == whole.ID })
		part := slices.IndexFunc(tasks, func(t board.Task) bool { return t.Subject == drafts[i].Statement.ID })
		if head >= 0 && part >= 0 && head != part {
			if tasks[head].Parts == nil {
				tasks[head].Parts = []board.Task{tasks[head]}
			}
			tasks[head].Precedence = min(tasks[head].Precedence, tasks[part].Precedence)
			tasks[head].Parts = append(tasks[head].Parts, tasks[part])
			tasks = slices.Delete(tasks, part, part+1)
		}
	}
	return tasks
}

// foldDraftedFloods leaves one task for the requests and lists that were drafted together. That is
// the task of the first request, if one is left.
func foldDraftedFloods(tasks []board.Task) (folded []board.Task) {
	isOfFlood := func(t *board.Task) bool {
		return t.Kind == board.DraftTask && t.Parts == nil && history.IsOfFlood(t.Header, t.Body)
	}
	for _, t := range tasks {
		n := slices.IndexFunc(folded, func(x board.Task) bool {
			return isOfFlood(&t) && isOfFlood(&x) && x.Header.Issued == t.Header.Issued && slices.Equal(x.Header.Authors, t.Header.Authors)
		})
		if n < 0 {
			folded = append(folded, t)
			continue
		}
		head := &folded[n]
		if t.Header.Kind == hotline.KindInquiry && head.Header.Kind != hotline.KindInquiry {
			t.Together, head.Together = head.Together, nil
			*head, t = t, *head
		}
		head.Together = append(head.Together, t)
	}
	return folded
}

// lostAuthor returns the author of a blocked draft who can no longer sign. Its item names the
// other.
func (s *Reader) lostAuthor(h *hotline.Header, it *desk.Item) string {
	last := s.OfficerName(s.Party(), h.Authors[len(h.Authors)-1])
	if slices.Contains(it.Who, last) {
		return s.OfficerName(s.Party(), h.Authors[0])
	}
	return last
}

// maxAgendaCases limits the cases that one call of Agenda fetches for drafts, and for corrections.
const maxAgendaCases = 2

// isOutdated reports whether a drafted follow-up or answer can no longer be released. cases holds
// those that were fetched. An answer that meets a duty is still owed, so its case is not fetched.
// In doubt the result is no, since the release checks again.
func (s *Reader) isOutdated(ctx context.Context, d *history.Draft, all []history.Draft, cases map[hotline.CaseID]*history.Case,
	meetsDuty bool) bool {
	d = compose.WholeAct(d, all)
	h := &d.Statement.Header
	mayBeOutdated := form.IsFollowUp(h.Kind) || form.IsAnswer(h.Kind) && !meetsDuty
	if !mayBeOutdated || h.Case == nil {
		return false
	}
	if _, tried := cases[*h.Case]; !tried && len(cases) < maxAgendaCases {
		cases[*h.Case], _ = s.History(ctx, *h.Case)
	}
	c := cases[*h.Case]
	return c != nil && (compose.CheckUpToDate(c, d) != nil || review.CheckDraftIsOwed(c, d) != nil)
}

// wouldDraftFulfilDuty reports whether releasing a draft with this header would end a duty. several
// says that the case has several duties to alert.
func (s *Reader) wouldDraftFulfilDuty(ctx context.Context, h *hotline.Header, duty *board.Task, several bool) bool {
	if duty.Count != 1 || duty.Class.FulfilledBy() != h.Kind || h.Re == nil {
		return false
	}
	if h.Kind == hotline.KindAlert && duty.Case != nil && *h.Case == *duty.Case && (several || *h.Re != duty.Subject) {
		// An alert serves the assessments that name its addressees, whichever one it refers to.
		_, assessment, err := s.Conn.Find(ctx, duty.Subject.String())
		return err == nil && seq.Overlap(h.To, assessment.Header.Notify)
	}
	if duty.Peer != "" && !slices.Contains(h.To, duty.Peer) {
		return false
	}
	if h.Disposition != 0 && *h.Re != duty.Subject && duty.Case != nil && *h.Case == *duty.Case {
		_, st, err := s.Conn.Find(ctx, duty.Subject.String())
		return err == nil && *h.Re == history.ToAnswer(h.Kind, st.ID, &st.Header)
	}
	return *h.Re == duty.Subject
}

// fetchTaskStatements fetches the statement that each task is about, starting with the alarms.
func (s *Reader) fetchTaskStatements(ctx context.Context, agenda, cached *board.Agenda) {
	known := map[hotline.ID]board.Task{}
	if cached != nil {
		for _, t := range slices.Concat(cached.Alarms, cached.Tasks, cached.Waits) {
			for _, part := range append(slices.Clip(t.Parts), t) {
				if part.Header != nil {
					known[part.Subject] = part
				}
			}
		}
	}
	var unknown query.Needs
	for _, t := range slices.Concat(agenda.Alarms, agenda.Tasks, agenda.Waits) {
		if t.Header == nil && !t.Subject.IsZero() && known[t.Subject].Header == nil && len(unknown.Statements) < maxAgendaReads {
			unknown.Statements = append(unknown.Statements, t.Subject.String())
		}
	}
	s.Expect(ctx, unknown)
	reads := 0
	for _, list := range [][]board.Task{agenda.Alarms, agenda.Tasks, agenda.Waits} {
		for i := range list {
			t := &list[i]
			if t.Header != nil || t.Subject.IsZero() {
				continue
			}
			if old, ok := known[t.Subject]; ok {
				t.Header, t.Body, t.Quoted = old.Header, old.Body, old.Quoted
			} else if reads++; reads <= maxAgendaReads {
				_, st, body, err := s.Read(ctx, t.Subject.String())
				if st != nil {
					t.Header, t.Body = &st.Header, body
					t.Quoted = st.Label() // an automatic alert may carry a stricter assessment
					known[t.Subject] = *t
				} else if !fault.IsSingleStatementError(err) {
					// Stop fetching: each further request would wait for the same unresponsive
					// node.
					reads = maxAgendaReads
				}
			}
		}
	}
}

// NeedsOfAgenda returns the statements that [Reader.Agenda] is likely to read for a status.
func NeedsOfAgenda(status *desk.StatusView) (n query.Needs) {
	for _, it := range words.AttentionFromStatus(status).Items {
		if it.Cause != desk.CauseDraft && history.WhoOwes(it.Duty.Class) != history.OnTheLine && !it.Duty.Subject.IsZero() &&
			len(n.Statements) < maxAgendaReads {
			n.Statements = append(n.Statements, it.Duty.Subject.String())
		}
	}
	return n
}

// dutiesByCase groups duties by their case, skipping those that concern the line itself.
func dutiesByCase(duties []desk.DutyView) map[hotline.CaseID][]desk.DutyView {
	owed := map[hotline.CaseID][]desk.DutyView{}
	for _, d := range duties {
		if d.Case != nil && history.WhoOwes(d.Class) != history.OnTheLine {
			owed[*d.Case] = append(owed[*d.Case], d)
		}
	}
	return owed
}
