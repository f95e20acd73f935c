package cases

import (
	"cmp"
	"context"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer/board"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/query"
	"example.org/hotline/ops/officer/seq"
	"example.org/hotline/ops/officer/words"
)

// Limits on what the report of a period fetches.
const (
	maxReportWeighed = 64 // cases whose importance is found out
	maxReportCases   = 24
	maxReportTalk    = 40
	maxReportListed  = 20 * hotline.MaxDeskInbox
)

// CaseReport returns the report of one case. It shows our internal notes only if notes is set.
func (s *Reader) CaseReport(ctx context.Context, id hotline.CaseID, notes bool) (*board.Report, error) {
	r := &board.Report{Notes: notes}
	if err := s.ReadBoard(ctx, &r.Open, BoardRequest{Parts: board.StatusPart}); err != nil {
		return nil, err
	}
	status := r.Open.Status
	if err := s.addReportCase(ctx, r, new(Index), id); err != nil {
		return nil, err
	}
	c := r.Cases[0].Case
	for _, a := range c.AttackRows {
		if a.First.GoesOn() {
			r.Cases[0].Rows = append(r.Cases[0].Rows, a)
		}
	}
	if err := s.addRestOfFlood(ctx, r); err != nil {
		return nil, err
	}
	if err := s.narrowToCase(ctx, r, status, c); err != nil {
		return nil, err
	}
	s.ReadBoard(ctx, &r.Open, BoardRequest{Parts: board.AgendaPart})
	for _, a := range c.AttackRows {
		for _, row := range listedRows(board.RowsOf(&a)) {
			row.Flood = a.Flood
			r.Open.Attacks = append(r.Open.Attacks, row)
		}
	}
	if err := s.addBusiness(ctx, r); err != nil {
		return nil, err
	}
	for _, tasks := range []*[]board.Task{&r.Open.Alarms, &r.Open.Tasks, &r.Open.Waits} {
		*tasks = tasksOfCase(c, *tasks)
	}
	isOfOtherCase := func(t board.Task) bool { return !belongsTo(c, &t.DutyView) }
	r.Open.Business, r.Open.OlderBusiness = slices.DeleteFunc(r.Open.Business, isOfOtherCase), nil
	for i := range r.Open.Alarms {
		if t := &r.Open.Alarms[i]; t.ShowsRetraction() && t.Count == 1 {
			board.MarkTask(t, c.File)
		}
	}
	return r, s.finishReport(ctx, r, status)
}

// addRestOfFlood adds the other cases of its flood to the report of a case.
func (s *Reader) addRestOfFlood(ctx context.Context, r *board.Report) error {
	for _, id := range otherCasesOfFlood(r.Cases[0].Case) {
		past, err := s.History(ctx, id)
		if err == nil {
			err = s.addCaseOfCard(ctx, r, &r.Cases[0], past)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func otherCasesOfFlood(c *board.Case) (ids []hotline.CaseID) {
	for _, a := range c.AttackRows {
		for _, x := range cmp.Or(a.Flood, new(board.Flood)).Rows {
			ids = append(ids, x.ID)
		}
	}
	return seq.Without(ids, c.ID)
}

// listedRows returns the rows that are on the list of what is open.
func listedRows(rows []board.AttackRow) []board.AttackRow {
	return slices.DeleteFunc(slices.Clone(rows), func(a board.AttackRow) bool { return !a.First.GoesOn() && a.Movers == nil })
}

// addBusiness fails unless the business lacks only single statements.
func (s *Reader) addBusiness(ctx context.Context, r *board.Report) error {
	s.ReadBoard(ctx, &r.Open, BoardRequest{Parts: board.BusinessPart})
	if err := cmp.Or(r.Open.Failures(board.BusinessPart)...); err != nil && !fault.IsSingleStatementError(err) {
		return err
	}
	return nil
}

// tasksOfCase returns the tasks of one case, without their statements: the report has the case's
// own. The drafts of a flood are one task for many cases, so it takes that apart.
func tasksOfCase(c *board.Case, tasks []board.Task) (own []board.Task) {
	for _, whole := range tasks {
		for _, t := range append([]board.Task{whole}, whole.Together...) {
			if belongsTo(c, &t.DutyView) {
				t.Header, t.Body, t.Together = nil, nil, nil
				own = append(own, t)
			}
		}
	}
	return own
}

// belongsTo reports whether an item is one of a case, of its flood, or of a request that we have
// passed on from it.
func belongsTo(c *board.Case, d *desk.DutyView) bool {
	return d.Case != nil && (*d.Case == c.ID || slices.Contains(otherCasesOfFlood(c), *d.Case) ||
		slices.ContainsFunc(c.Linked, func(l words.LinkedCase) bool { return l.How == "passed-on" && l.ID == *d.Case }))
}

// narrowToCase leaves in a status only the items of one case. In a flood, one row stands for a
// party's duties in all cases, so the case's own duties take its place.
func (s *Reader) narrowToCase(ctx context.Context, r *board.Report, status *desk.StatusView, c *board.Case) error {
	var items []desk.Item
	for _, it := range status.Attention.Items {
		row, own := it.Duty, c.Owed
		switch {
		case !it.AllCases || it.Cause != desk.CauseDuty:
			if it.AllCases {
				it.DutyRow = row.Row() // only the first is known to be of this case
			}
			if belongsTo(c, &row) {
				items = append(items, it)
			}
			continue
		case c.MoreDuties == 0 || row.Peer != "" && !slices.Contains(c.Parties, row.Peer):
		case row.Class != hotline.DutyAcknowledge:
			r.Incomplete = true // the group lists only some of these
		default:
			all, err := s.Conn.FetchOpenDuties(ctx, status, &desk.DutiesRequest{From: row.Peer})
			if err != nil {
				return err
			}
			own, r.Incomplete = nil, r.Incomplete || all.More > 0
			for _, x := range all.Rows {
				own = append(own, x.Duty)
			}
		}
		for _, d := range own {
			// Of two rows that differ only in their step, the first takes the duty.
			if d.Case != nil && *d.Case == c.ID && d.Class == row.Class && d.Peer == row.Peer && d.Seat == row.Seat &&
				d.Status == row.Status && d.Precedence == row.Precedence && !slices.ContainsFunc(items, func(x desk.Item) bool {
				return x.Duty.Subject == d.Subject && x.Duty.Class == d.Class && x.Duty.Peer == d.Peer && x.Duty.Seat == d.Seat
			}) {
				it.DutyRow = d.Row()
				items = append(items, it)
			}
		}
	}
	status.Attention.Items, status.Rows.Rows = items, nil
	status.Triage = 0 // a sensor hit is of no case
	for _, it := range items {
		if it.Cause == desk.CauseDuty {
			status.Rows.Rows = append(status.Rows.Rows, it.DutyRow)
		}
	}
	return nil
}

// PeriodReport returns the report of the watch since a time: the cases that have moved, or are
// disputed or late, what was said outside cases, and all that is open now.
func (s *Reader) PeriodReport(ctx context.Context, since hotline.Time, notes bool) (*board.Report, error) {
	r := &board.Report{Since: max(1, since), Notes: notes}
	if err := s.ReadBoard(ctx, &r.Open, BoardRequest{Parts: board.StatusPart}); err != nil {
		return nil, err
	}
	status := r.Open.Status
	listed, err := s.Conn.List(ctx, &query.Filter{Since: since}, maxReportListed, 0)
	if err != nil {
		return nil, err
	}
	s.ReadBoard(ctx, &r.Open, BoardRequest{Parts: board.AgendaPart | board.MarksPart})
	r.Incomplete = listed.More || r.Open.MarkedCut
	if err := s.addPeriodCases(ctx, r, status, s.rankCases(listed.Items, status, r.Open.Marked)); err != nil {
		return nil, err
	}
	// Only the whole case tells its stage for certain.
	slices.SortStableFunc(r.Cases, func(a, b board.ReportCase) int {
		return cmp.Or(compareGravity(&a.CaseSummary, &b.CaseSummary), cmp.Compare(b.Changed, a.Changed))
	})
	var talk []CaseEntry
	for _, it := range listed.Items {
		if rules := it.Kind.Rules(); it.Case == nil && it.Code == "" && rules.Class == hotline.ByOfficers &&
			(rules.OpensAck || it.Kind == hotline.KindAcknowledgement) {
			// A flood of newer statements must not push out a FLASH.
			flash := it.Precedence == hotline.Flash && it.Status == hotline.Actual && rules.OpensAck
			if len(talk) < maxReportTalk || flash && len(talk) < 2*maxReportTalk {
				insertEntry(&talk, &it)
			} else if rules.OpensAck {
				r.MoreStatements++
			}
		}
	}
	if r.Talk, err = s.readAndLinkEntries(ctx, new(CaseFile), new(history.Case), talk); err != nil {
		return nil, err
	}
	r.Incomplete = r.Incomplete || len(r.Talk) < len(talk)
	if err := s.addBusiness(ctx, r); err != nil {
		return nil, err
	}
	return r, s.finishReport(ctx, r, status)
}

// addPeriodCases adds the most important cases to a report, and counts the others. They are those
// whose attack goes on, and those of the period. It must read them, because no list of statements
// shows a refusal.
func (s *Reader) addPeriodCases(ctx context.Context, r *board.Report, status *desk.StatusView, ofPeriod []hotline.CaseID) error {
	index := new(Index)
	live, unread, err := s.liveCases(ctx, index, status)
	if err != nil {
		return err
	}
	ids := slices.Concat(live, seq.Without(ofPeriod, live...))
	// The cases of a flood must leave room for the others of the period.
	weighed := ids[:min(len(ids), maxReportWeighed+max(0, len(live)-maxOtherCases))]
	reading, act := desk.BeginAct(ctx)
	read, rows, err := s.readRows(reading, index, status, weighed, unread > 0)
	act.End()
	if err != nil {
		return err
	}
	v := s.Viewpoint()
	r.RowsUpTo = func(ceiling hotline.TLP) []board.AttackRow { return rowsUpTo(read, v, ceiling) }
	r.MoreCases = len(seq.Without(ids, seq.Map(read, func(c *history.Case) hotline.CaseID { return c.ID })...))
	r.MoreAttacks = s.stillUnread(unread, live, read)
	var shown []hotline.CaseID
	for _, c := range s.weighCases(read, rows, status) {
		if c.gravity == 0 && !seq.Overlap(c.standsFor, ofPeriod) {
			continue
		}
		n := len(r.Cases)
		if n == maxReportCases {
			r.LeaveOut(c.rows)
			continue
		}
		if err := s.addReportCase(ctx, r, index, c.ID); err != nil {
			return err
		}
		r.Cases[n].Rank, r.Cases[n].Rows = n, c.rows
		shown = append(shown, c.standsFor...)
		for _, a := range c.rows {
			r.TLP = hotline.StrictestTLP(r.TLP, a.TLP)
		}
		for _, past := range read {
			if past.ID != c.ID && slices.Contains(c.standsFor, past.ID) {
				if err := s.addCaseOfCard(ctx, r, &r.Cases[n], past); err != nil {
					return err
				}
			}
		}
	}
	r.Open.Attacks = slices.DeleteFunc(listedRows(rows), func(a board.AttackRow) bool { return !slices.Contains(shown, a.ID) })
	r.Open.UnreadCases = r.MoreAttacks
	return nil
}

// addCaseOfCard adds to a case of a report another case of its card. That one has been read for its
// row, and is not fetched again.
func (s *Reader) addCaseOfCard(ctx context.Context, r *board.Report, to *board.ReportCase, past *history.Case) error {
	c := &board.Case{CaseSummary: summarize(past.File, s.Viewpoint(), nil)}
	for _, e := range past.Entries {
		if e.Statement != nil {
			c.Entries = append(c.Entries, viewEntry(past, e))
		} else if e.Time >= r.Since && e.Kind.Rules().OpensAck {
			r.MoreStatements++
		}
	}
	linkRepliesAndAcks(c.Entries)
	last, err := s.readLastSaid(ctx, r, c)
	to.Together = append(to.Together, board.ReportCase{Case: c, Last: last})
	return err
}

// weighedCase is a case with the rows of its attacks.
type weighedCase struct {
	words.CaseSummary
	rows      []board.AttackRow
	gravity   int              // of the gravest
	standsFor []hotline.CaseID // itself, and the other cases of its card
}

// weighCases returns some cases in the order by which a report chooses them. It drops one that a
// card tells, and one that the row of another tells unless it is disputed or late.
func (s *Reader) weighCases(read []*history.Case, rows []board.AttackRow, status *desk.StatusView) (list []weighedCase) {
	v, owed, folded := s.Viewpoint(), dutiesByCase(status.Duties), board.FoldFloods(rows)
	for _, past := range read {
		if len(past.Entries) == 0 {
			continue
		}
		c := weighedCase{CaseSummary: summarize(past.File, v, owed[past.ID]), standsFor: []hotline.CaseID{past.ID}}
		for _, a := range folded {
			if a.ID != c.ID {
				continue
			}
			c.rows, c.gravity = append(c.rows, a), max(c.gravity, a.First.Gravity())
			for _, x := range cmp.Or(a.Flood, new(board.Flood)).Rows {
				c.standsFor, c.gravity = append(c.standsFor, x.ID), max(c.gravity, x.First.Gravity())
			}
		}
		isInCard := slices.ContainsFunc(rows, func(a board.AttackRow) bool { return a.ID == c.ID && a.Flood != nil })
		isInRow := slices.ContainsFunc(rows, func(a board.AttackRow) bool { return slices.Contains(a.Cases[1:], c.ID) })
		if c.rows != nil || !isInCard && (!isInRow || c.Marks != nil) {
			list = append(list, c)
		}
	}
	slices.SortStableFunc(list, func(a, b weighedCase) int {
		return cmp.Or(cmp.Compare(a.Status, b.Status), b.gravity-a.gravity, compareGravity(&a.CaseSummary, &b.CaseSummary))
	})
	return list
}

// compareGravity orders cases by status, the open ones first, by precedence, and then those first
// whose traffic goes on.
func compareGravity(a, b *words.CaseSummary) int {
	rank := func(c *words.CaseSummary) int { return slices.Index([]bool{c.State == words.CaseOpen, true}, true) }
	return cmp.Or(cmp.Compare(a.Status, b.Status), rank(a)-rank(b), cmp.Compare(a.Precedence, b.Precedence),
		min(1, len(b.Continues))-min(1, len(a.Continues)))
}

// rankCases returns the cases of some statements and the marked ones, since not all may be read: as
// in compareGravity, then the marked, then the newest.
func (s *Reader) rankCases(items []desk.InboxItem, status *desk.StatusView, marked []words.MarkedCase) (ids []hotline.CaseID) {
	var index Index
	index.indexStatements(items)
	list := index.List(s.Viewpoint(), CaseFilter{}, status.Duties, len(items)).Cases
	for _, m := range marked {
		i := slices.IndexFunc(list, func(c words.CaseSummary) bool { return c.ID == m.ID })
		if i < 0 {
			i, list = len(list), append(list, words.CaseSummary{ID: m.ID, Status: m.Marks[0].Status, Precedence: hotline.Routine})
		}
		list[i].Marks = m.Marks
	}
	slices.SortStableFunc(list, func(a, b words.CaseSummary) int {
		return cmp.Or(compareGravity(&a, &b), cmp.Compare(min(1, len(b.Marks)), min(1, len(a.Marks))))
	})
	for _, c := range list {
		ids = append(ids, c.ID)
	}
	return ids
}

func (s *Reader) addReportCase(ctx context.Context, r *board.Report, index *Index, id hotline.CaseID) error {
	c, err := s.Case(ctx, index, id, 0)
	if err != nil {
		return err
	}
	x := board.ReportCase{Case: c}
	for _, a := range c.AttackRows {
		r.TLP = hotline.StrictestTLP(r.TLP, a.TLP)
	}
	if v, st, body, err := s.Read(ctx, c.Subject.String()); st != nil {
		x.Opening = &words.Entry{Statement: st, Body: body, Record: v}
	} else if !fault.IsSingleStatementError(err) {
		return err
	}
	if x.Last, err = s.readLastSaid(ctx, r, c); err != nil {
		return err
	}
	if len(c.Entries) > 0 && c.Entries[0].Time() >= r.Since {
		r.MoreStatements += c.Older
	}
	for _, l := range c.Linked {
		if l.How != "passed-on" || x.Further != nil { // the newest
			continue
		}
		further, err := s.History(ctx, l.ID)
		if err != nil {
			return err
		}
		x.Further, r.TLP = further.File, hotline.StrictestTLP(r.TLP, further.StrictestLabel())
	}
	r.Cases, r.Incomplete = append(r.Cases, x), r.Incomplete || c.Incomplete || c.AddressesCut
	return nil
}

// finishReport adds to a report what follows from its list, and then its label.
func (s *Reader) finishReport(ctx context.Context, r *board.Report, status *desk.StatusView) error {
	r.Party, r.Officer, r.Made = s.Party(), s.Self.Name, s.Time()
	r.IsPractice = s.Settings.IsPractice
	r.TLP = hotline.StrictestTLP(r.TLP, hotline.TLPAmber)
	if r.KeepsNotes = s.MayKeepNotes(); r.Notes && !r.KeepsNotes {
		return fault.Refuse(hotline.CodeDenied, "make the report without notes", "%s cannot read notes", s.Self.Name)
	}
	r.Status, r.MoreDuties = *status, int(r.Open.More)
	r.Incomplete = r.Incomplete || len(r.Open.Unread) > 0
	if err := s.addTasksAndLabels(ctx, r); err != nil {
		return err
	}
	entries := slices.Clone(r.Talk)
	for _, c := range r.Cases {
		entries = slices.Concat(entries, c.Entries, c.Last, []*words.Entry{c.Opening, c.Seen})
		for _, other := range c.Together {
			entries = slices.Concat(entries, other.Entries, other.Last)
		}
		r.TLP = hotline.StrictestTLP(r.TLP, c.TLP)
		for _, l := range c.Addresses {
			r.TLP = hotline.StrictestTLP(r.TLP, l.TLP)
		}
	}
	for _, e := range entries {
		if e != nil {
			s.tightenByEntry(r, e)
		}
	}
	if r.Notes {
		r.TLP = hotline.StrictestTLP(r.TLP, notesLabel)
	}
	r.Stale = query.CheckCurrent(ctx) != nil
	r.Open.Stale = r.Open.Stale || r.Stale
	return nil
}

// notesLabel is the label of our internal notes, which never leave our own party.
const notesLabel = hotline.TLPAmberStrict

// tightenByEntry makes a report's label as strict as that of a statement, and notes the signatures
// in it that do not verify.
func (s *Reader) tightenByEntry(r *board.Report, e *words.Entry) {
	r.TLP = hotline.StrictestTLP(r.TLP, (&history.Entry{Statement: e.Statement, Body: e.Body}).Label())
	if e.Header.Kind.Rules().Class == hotline.ByOfficers && s.Verify(e.Statement) != nil {
		r.Unproven = append(r.Unproven, e.ID)
	}
	r.Unproven = append(r.Unproven, s.unprovenExcerpts(e.Body)...)
}

// addTasksAndLabels sets Ours and Theirs from the list of a report, and makes the report's label as
// strict as that of each item.
func (s *Reader) addTasksAndLabels(ctx context.Context, r *board.Report) error {
	list, situations := board.OfReport(r)
	for _, s := range situations.Situations {
		r.TLP = hotline.StrictestTLP(r.TLP, s.Label)
	}
	for _, it := range slices.Concat(list.Items, list.InRows) {
		r.TLP = hotline.StrictestTLP(r.TLP, it.TLP)
		if it.Task == nil || board.Rests(it) {
			continue
		}
		if err := s.tightenByTask(ctx, r, it.Task); err != nil {
			return err
		}
		if it.Section == board.WaitingSection && it.Task.Item.Step != desk.StepTelephone {
			r.Theirs = append(r.Theirs, *it.Task)
		} else {
			r.Ours = append(r.Ours, *it.Task)
		}
	}
	return nil
}

// tightenByTask makes a report's label as strict as that of the statement or draft of a task.
func (s *Reader) tightenByTask(ctx context.Context, r *board.Report, t *board.Task) error {
	if t.Header == nil {
		return nil
	}
	st := &hotline.Statement{Header: *t.Header}
	if t.Kind != board.DraftTask && t.Kind != board.LostTask {
		// The header of a task may lack the label, and never has that of a carried assessment.
		var err error
		if _, st, err = s.Conn.Find(ctx, t.Subject.String()); err != nil {
			return err
		}
	}
	r.TLP = hotline.StrictestTLP(r.TLP, (&history.Entry{Statement: st, Body: t.Body}).Label())
	return nil
}

// unprovenExcerpts returns the statements that an admission passes on to us as an adviser, and
// whose signatures do not verify.
func (s *Reader) unprovenExcerpts(body hotline.Body) (ids []hotline.ID) {
	a, ok := body.(*hotline.Admission)
	if !ok || a.Adviser != s.Party() {
		return nil
	}
	for _, e := range a.Excerpts {
		if st, err := hotline.Parse(e.Statement); err == nil && s.Verify(st) != nil {
			ids = append(ids, st.ID)
		}
	}
	return ids
}
