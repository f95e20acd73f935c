package watch

import (
	"context"
	"slices"
	"strings"

	"example.org/hotline/hotline/codebook"
	"example.org/hotline/ops/officer/bystate"
	"example.org/hotline/ops/officer/terminal"
	"example.org/hotline/ops/officer/view"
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
		s.act, err = bystate.FindRelease(ctx, s.Session, p.Formatter(), id)
	}
	if err != nil {
		s.showError(err)
		s.Refresh(ctx)
		return
	}
	if s.act != nil {
		s.WriteTable(p, &s.act.Table)
		s.shown = s.act.Review
	} else {
		s.shown = s.WriteDraft(ctx, p, d)
	}
	s.panel, s.draft, s.from = panelPages, d, 0
	s.pages = s.wrapForPanel(out.String())
}

// releaseOpenDraft releases the draft, and says what was done.
func (s *Screen) releaseOpenDraft(ctx context.Context) (string, error) {
	if s.act != nil {
		return s.releaseOpenAct(ctx)
	}
	if err := s.Composer().ReviewAgain(ctx, s.shown); err != nil {
		return "", err
	}
	sent, err := s.Signer().Allowing(s.shown.Consent...).Release(ctx, s.draft)
	if err != nil {
		return "", err
	}
	b := s.Book
	return b.Text("terminal.released", "kind", b.Kind(sent.Statement.Header.Kind), "id", sent.Statement.ID.Short()), nil
}

// releaseOpenAct releases the drafts for many states, and names those whose statements have left.
func (s *Screen) releaseOpenAct(ctx context.Context) (string, error) {
	s.act.Send(ctx, s.Session, s.shown.Consent...)
	var reached []string
	for _, l := range s.act.Lines {
		if l.Err == nil {
			reached = append(reached, string(l.Party))
		}
	}
	if reached == nil {
		return "", s.act.Err()
	}
	return s.Book.Text("write.flood-released", "parties", s.Book.List(reached)), s.act.Err()
}

// refreshDrafts finds the drafts that wait for this officer, and rings the bell if the most urgent
// one has changed.
func (w *Watch) refreshDrafts() {
	old := w.drafts
	w.drafts = slices.DeleteFunc(slices.Clone(w.agenda.Alarms),
		func(t view.Task) bool { return t.Action != view.Release || t.Outdated })
	if len(w.drafts) > 0 && (len(old) == 0 || old[0].Subject != w.drafts[0].Subject) {
		w.printDraft()
		w.ringBell()
	}
}

// printDraft prints the line of the most urgent draft, unless the screen shows it.
func (w *Watch) printDraft() {
	if w.screen == nil && !w.JSON && len(w.drafts) > 0 {
		d, b := &w.drafts[0], w.Book
		w.printLine("%s  %s  (%s)", b.Isolate(view.Clock(w.groupTime())),
			w.sheet().Paint(d.Status, w.draftStatusLine()),
			b.Isolate(codebook.Command(b, "hotline release "+d.Subject.Short())))
	}
}
