package watch

import (
	"context"
	"slices"
	"strings"

	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer/terminal"
)

// refreshCalls finds the items that ring until somebody telephones a peer, and rings the bell if
// the most urgent one has changed.
func (w *Watch) refreshCalls(ctx context.Context, status *desk.StatusView) {
	if err := w.AddNumbers(ctx, &w.phones, status); err != nil {
		w.printError("no-status", err)
	}
	old := w.calls
	w.calls = slices.DeleteFunc(slices.Clone(status.Attention.Items),
		func(it desk.Item) bool { return it.Step != desk.StepTelephone || !it.Rings })
	if len(w.calls) > 0 && (len(old) == 0 || old[0].Duty.Subject != w.calls[0].Duty.Subject) {
		w.printCall()
		w.ringBell()
	}
}

// callLines returns what is wrong with the most urgent of those items, and whom to telephone.
func (w *Watch) callLines(p *terminal.Sheet) []string {
	it := &w.calls[0]
	d, f := &it.Duty, p.Formatter()
	lines := []string{p.Paint(d.Status, w.statusLabel(d.Status)+" "+p.Precedence(d.Precedence)+"  "+
		p.Isolate(d.Subject.Short())+"  "+f.Trouble(it)+w.retractedMark(d.Subject))}
	if advice := f.Advice(it); advice != "" {
		lines = append(lines, advice)
	}
	return append(lines, p.TelephoneLines(it)...)
}

// printCall prints callLines, unless the screen shows them.
func (w *Watch) printCall() {
	if w.screen != nil || w.JSON || len(w.calls) == 0 {
		return
	}
	p := w.sheet()
	for _, line := range append(w.callLines(p), p.TakeHint(w.calls[0].Duty.Peer)) {
		w.printLine("%s", line)
	}
}

// askToTake asks whether the officer has telephoned the peer of the most urgent item.
func (s *Screen) askToTake() {
	if len(s.calls) > 0 && s.Profile().MayTake() {
		s.panel, s.taking, s.takingSeen = panelTake, s.calls[0], s.overview.Status.Clock
	}
}

func (s *Screen) takeSentence(p *terminal.Sheet) string {
	return p.Text("attention.take", "party", p.Formatter().PartyName(s.taking.Duty.Peer))
}

func (s *Screen) takePromptLines(p *terminal.Sheet, width int) []string {
	return terminal.Wrap(s.takeSentence(p)+"\n\n"+
		p.Text("attention.take-means")+"\n\n"+strings.Join(p.TelephoneLines(&s.taking), "\n"), width)
}

// handleTakeKey handles a key on that panel: Enter confirms, any other key goes back. A call signs
// nothing, but it pauses an alarm in the officer's name. So a locked watch asks for the passphrase.
func (s *Screen) handleTakeKey(ctx context.Context, key string) {
	switch {
	case key != "\r":
		s.panel = panelAlarm
		s.Refresh(ctx)
	case s.isLocked():
		s.panel, s.unlocked = panelUnlock, s.recordCall
		s.unlocksFor = s.takeSentence(s.newPrinter(s.out))
	default:
		s.recordCall(ctx)
	}
}

// isLocked reports whether the key needs its passphrase. A key whose passphrase is read from a file
// has no lock.
func (s *Screen) isLocked() bool {
	key, hasLock := s.Key.(interface{ IsLocked() bool })
	return hasLock && key.IsLocked()
}

func (s *Screen) recordCall(ctx context.Context) {
	s.panel = panelAlarm
	if _, err := s.Connection().Take(ctx, s.taking.Duty.Peer, s.takingSeen); err != nil {
		s.showError(err)
	}
	s.Refresh(ctx)
}
