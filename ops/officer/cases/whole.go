package cases

import (
	"context"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/indicators"
	"example.org/hotline/ops/officer/board"
	"example.org/hotline/ops/officer/courier"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/query"
	"example.org/hotline/ops/officer/words"
)

// WholeCase reads every statement and note of a case, and lists its files without fetching them.
// Unlike [Reader.CaseReport], it only names the cases of the same flood or trail: whoever asks for
// one case must not get what other states wrote in another.
func (s *Reader) WholeCase(ctx context.Context, id hotline.CaseID) (*board.WholeCase, error) {
	all, err := s.AllStatements(ctx, id)
	if err != nil {
		return nil, err
	}
	w := &board.WholeCase{IsJudged: !s.Self.IsReader(), Statements: all.List, Documents: s.Documents, Gaps: all.Gaps}
	w.Party, w.Officer, w.Made = s.Party(), s.Self.Name, s.Time()
	w.IsPractice = s.Settings.IsPractice

	status := new(desk.StatusView)
	if w.IsJudged {
		if status, err = s.Conn.Status(ctx); err != nil {
			return nil, err
		}
	}
	c, err := s.caseOfAll(ctx, all, status)
	if err != nil {
		return nil, err
	}
	w.Cases = []board.ReportCase{{Case: c}}
	if w.IsJudged {
		if err := s.judgeWhole(ctx, w, all.past, status); err != nil {
			return nil, err
		}
	}

	w.TLP = c.TLP
	for _, e := range all.List {
		s.tightenByEntry(&w.Report, e)
		w.TLP = hotline.StrictestTLP(w.TLP, e.Label())
		if e.ID == c.Subject {
			w.Cases[0].Opening = e
		}
	}
	for _, l := range c.Addresses {
		w.TLP = hotline.StrictestTLP(w.TLP, l.TLP)
	}
	for _, e := range all.Accepted {
		if evidence, ok := e.Body.(*hotline.Evidence); ok && evidence.File != nil {
			w.Files = append(w.Files, board.CaseFile{File: evidence.File, NamedBy: e,
				IsRetracted: query.IsFileRetractedIn(all.past, e.Statement)})
		}
	}
	return w, s.addAllNotes(ctx, w)
}

// caseOfAll returns what follows from the statements of a case.
func (s *Reader) caseOfAll(ctx context.Context, all *AllStatements, status *desk.StatusView) (*board.Case, error) {
	past := all.past
	if err := s.AddOrigins(ctx, past); err != nil {
		return nil, err
	}
	c := &board.Case{CaseSummary: summarize(past.File, s.Viewpoint(), dutiesByCase(status.Duties)[past.ID]),
		TLP: past.StrictestLabel(), MoreDuties: status.MoreDuties}
	c.Entries = all.Accepted
	summarizeCaseEntries(c, s.Party(), c.Entries)

	reports, err := s.reportsOf(ctx, past, func(*hotline.Statement) bool { return true })
	if err != nil {
		return nil, err
	}
	c.Addresses = indicators.Listings(reports)
	c.Linked, err = s.LinkedCases(ctx, past)
	return c, err
}

// judgeWhole adds how a case stands. The related cases help to tell who must act next, and are then
// taken out again.
func (s *Reader) judgeWhole(ctx context.Context, w *board.WholeCase, past *history.Case,
	status *desk.StatusView) (err error) {
	c := w.Cases[0].Case
	if c.Questions, err = s.countQuestionsIn(ctx, &c.Conversation, c.Entries); err != nil {
		return err
	}
	if err := s.addTrail(ctx, c, past, status); err != nil {
		return err
	}
	if err := s.addFlood(ctx, new(Index), c, past, status); err != nil {
		return err
	}
	c.Uncarried = courier.Uncarried(&s.Profile, &c.CaseSummary)
	s.addNextActions(c, past, c.Entries)

	named := []hotline.CaseID{c.ID}
	for _, a := range c.AttackRows {
		if a.Flood == nil {
			continue
		}
		for _, x := range a.Flood.Rows {
			if !slices.Contains(named, x.ID) {
				named = append(named, x.ID)
				w.SameAttack = append(w.SameAttack, words.LinkedCase{ID: x.ID, Parties: x.Parties})
			}
		}
	}
	c.Trail = nil
	c.AttackRows = s.rowsOf([]*history.Case{past}, status)
	return nil
}

func (s *Reader) addAllNotes(ctx context.Context, w *board.WholeCase) (err error) {
	if !s.MayKeepNotes() {
		if s.Directory().KeepsLog() { // or else there are none
			w.Gaps = append(w.Gaps, board.Gap{What: board.GapNotes, Cause: board.CauseRole})
		}
		return nil
	}

	c := w.Cases[0].Case
	if c.Notebook, err = s.Notebook(ctx, c.ID); err != nil {
		return err
	}
	w.Notes = true
	if !c.Notebook.Empty() {
		w.TLP = hotline.StrictestTLP(w.TLP, notesLabel)
	}
	for _, n := range c.Notebook.Notes {
		if n.Unread != "" {
			w.Gaps = append(w.Gaps, board.Gap{What: board.GapNote, Cause: board.GapCause(n.Unread), ID: n.ID,
				From: n.By, Time: n.At})
		}
	}
	if len(c.Notebook.Notes) < c.Notebook.Count {
		w.Gaps = append(w.Gaps, board.Gap{What: board.GapNotes, Cause: board.CauseNotOpened})
	}
	return nil
}
