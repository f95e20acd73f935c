package watch

import (
	"context"
	"slices"
	"strings"

	"example.org/hotline/hotline/codebook"
	"example.org/hotline/ops/officer/board"
	"example.org/hotline/ops/officer/compose"
	"example.org/hotline/ops/officer/flood"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/prose"
	"example.org/hotline/ops/officer/review"
	"example.org/hotline/ops/officer/terminal"
)

// draftStatusLine returns the line that tells the officer that a draft waits for their signature.
func (w *Watch) draftStatusLine() string {
	d, b := &w.drafts[0], w.Book
	line := w.statusLabel(d.Status) + "  " + b.Text("console.draft-for-you", "precedence", b.Precedence(d.Precedence))
	if d.Deadline != 0 {
		line += "  " + w.formatTimeLeft(&d.DutyView)
	}
	return line
}

// draftSummaryLines returns the headline and the first words of the most urgent draft.
func (s *Screen) draftSummaryLines(p *terminal.Sheet, width int) []string {
	d, f := &s.drafts[0], p.Formatter()
	lines := terminal.Wrap(f.Headline(d.Header, d.Body, s.Party())+"  "+p.Isolate(d.TLP().String()), width)
	if words := f.FirstWords(d.Body); words != "" {
		lines = append(lines, p.Short("  "+words, 0))
	}
	return lines
}

// showMostUrgentDraft shows the whole of the most urgent draft, as hotline release does.
func (s *Screen) showMostUrgentDraft(ctx context.Context) {
	if len(s.drafts) == 0 {
		return
	}
	var out strings.Builder
	p, id := s.newPrinter(&out), s.drafts[0].Subject.String()
	d, err := s.Reader().Draft(ctx, id)
	if err == nil {
		s.flood, err = flood.FindRelease(ctx, s.Session, p.Formatter(), id)
	}
	if err == nil && s.flood == nil {
		all, _ := s.Reader().Drafts(ctx) // If they cannot be read, each list gets its own release.
		err = s.reviewAct(ctx, s.PrepareRelease(append([]*history.Draft{d}, compose.ListsReleasedWith(d, all)...)...))
	}
	if err != nil {
		s.showError(err)
		s.Refresh(ctx)
		return
	}
	if s.flood != nil {
		s.WriteTable(p, &s.flood.Table)
		s.shown = s.flood.Review
	} else {
		s.WriteRelease(ctx, p, s.act, s.shown)
	}
	s.panel, s.draft, s.from = panelPages, d, 0
	s.pages = s.wrapForPanel(out.String())
}

// releaseOpenDraft releases the draft, and says what was done.
func (s *Screen) releaseOpenDraft(ctx context.Context) (string, error) {
	if s.flood != nil {
		return s.releaseOpenFlood(ctx)
	}
	if err := s.signAct(ctx); err != nil {
		return "", err
	}
	sent := s.act.Sent()
	b := s.Book
	return b.Text("terminal.released", "kind", b.Kind(sent.Statement.Header.Kind), "id", sent.Statement.ID.Short()), nil
}

// releaseOpenFlood releases the drafts for many states, and names those whose statements have left.
func (s *Screen) releaseOpenFlood(ctx context.Context) (string, error) {
	if err := s.flood.Send(ctx, s.Session, review.Consent{Shown: s.shown}); err != nil {
		return "", err
	}
	var reached []string
	for _, l := range s.flood.Lines {
		if l.Err == nil {
			reached = append(reached, string(l.Party))
		}
	}
	if reached == nil {
		return "", s.flood.Err()
	}
	return s.Book.Text("write.flood-released", "parties", s.Book.List(reached)), s.flood.Err()
}

// refreshDrafts finds the drafts that wait for this officer, and rings the bell if the most urgent
// one has changed.
func (w *Watch) refreshDrafts() {
	old := w.drafts
	w.drafts = slices.DeleteFunc(slices.Clone(w.overview.Alarms),
		func(t board.Task) bool { return t.Action != board.Release || t.Outdated })
	if len(w.drafts) > 0 && (len(old) == 0 || old[0].Subject != w.drafts[0].Subject) {
		w.printDraft()
		w.ringBell()
	}
}

// printDraft prints the line of the most urgent draft, unless the screen shows it.
func (w *Watch) printDraft() {
	if w.screen == nil && !w.JSON && len(w.drafts) > 0 {
		d, b := &w.drafts[0], w.Book
		w.printLine("%s  %s  (%s)", b.Isolate(prose.Clock(w.groupTime())),
			w.sheet().Paint(d.Status, w.draftStatusLine()),
			b.Isolate(codebook.Command(b, "hotline release "+d.Subject.Short())))
	}
}
