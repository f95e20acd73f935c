package watch

import (
	"fmt"
	"slices"
	"strings"
	"time"
	"unicode/utf8"

	"example.org/hotline/crypto/token"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/prose"
	"example.org/hotline/ops/officer/terminal"
	"example.org/hotline/ops/officer/words"
)

// draw shows the panel on the whole terminal. It clears no line before the new one is there, so
// nothing flickers.
func (s *Screen) draw() {
	width, height := s.terminalSize()
	lines := s.Frame(width-1, height)
	const home, clearLine, clearBelow = escape + "[H", escape + "[K", escape + "[J"
	fmt.Fprint(s.out, home+words.IsolateAddresses(strings.Join(lines, clearLine+"\r\n"))+clearLine+clearBelow)
}

// headLines returns the time, and what the officer must see whichever panel is open.
func (s *Screen) headLines(p *terminal.Sheet, width int) []string {
	b := s.Book
	title := b.Isolate(s.Settings.Officer) + "  " + b.Isolate(p.Clock(s.groupTime()))
	if s.Convention != "" {
		title = b.Isolate(s.Convention) + "  " + title
	}
	if s.Settings.IsPractice {
		title = b.Text("console.practice") + "  " + title
	}
	head := []string{p.Short(title, 0)}
	for _, line := range s.Unwatched {
		head = append(head, terminal.Wrap(line, width)...)
	}
	if s.lost != nil {
		head = append(head, p.Paint(hotline.Actual,
			p.Short(b.Say("line-lost", "why", prose.OneLine(s.lost.Error())), 0)))
	}
	if s.drift != 0 {
		head = append(head, terminal.Wrap(b.Text("console.clock-wrong", "span",
			words.FormatDuration(time.Duration(max(s.drift, -s.drift))*time.Millisecond)), width)...)
	}
	if s.panel != panelAlarm && len(s.open) > 0 && (s.chosen == nil || s.chosen.duty.Subject != s.open[0].Subject) {
		// A more urgent statement arrived while the officer was reading or signing another one.
		d := &s.open[0]
		head = append(head, p.Paint(d.Status,
			p.Short(s.statusLabel(d.Status)+"  "+b.Text("console.waits", "precedence", b.Precedence(d.Precedence),
				"party", string(d.Peer)), 0)))
	}
	if s.chosen != nil && (s.panel == panelAlarm || s.panel == panelSign && s.review == nil) {
		if mark := s.retractedMark(s.chosen.duty.Subject); mark != "" { // no scrolling may hide it
			head = append(head, p.Paint(hotline.Actual, p.Short(p.Isolate(s.chosen.duty.Subject.Short())+mark, 0)))
		}
	}
	if len(s.alarms) > 0 && (s.panel != panelAlarm || s.chosen != nil) {
		head = append(head, p.Paint(s.alarms[0].Status, p.Short(s.alarmLine(p), 0)))
	}
	if len(s.drafts) > 0 && s.draft == nil {
		head = append(head, p.Paint(s.drafts[0].Status, p.Short(s.draftStatusLine(), 0)))
	}
	if len(s.calls) > 0 && (s.panel != panelAlarm || s.chosen != nil) {
		head = append(head, p.Short(s.callLines(p)[0], 0))
	}
	if s.lastResult != "" {
		head = append(head, terminal.Wrap(s.lastResult, width)...)
	}
	return append(head, "")
}

// Frame returns the lines of the screen: its head, the panel, and the keys that it takes.
func (s *Screen) Frame(width, height int) []string {
	b := s.Book
	say := func(name string) string { return b.Text(codebook.Key("terminal." + name)) }
	p := s.newPrinter(s.out)
	p.Columns = width
	head := s.headLines(p, width)
	room := max(1, height-len(head)-2)
	s.height = room
	var lines []string
	var help string
	switch s.panel {
	case panelSign:
		lines, help = s.signPanelLines(width), say("keys-sign")
		if s.hasUnreadPages() {
			help = say("keys-read-on")
		}
	case panelUnlock:
		label := b.Text("console.passphrase", "officer", s.Settings.Officer)
		if a, err := token.ParseAddress(s.Settings.Key); err == nil {
			label = b.Text("console.pin", "officer", s.Settings.Officer, "token", prose.OneLine(a.Token))
		}
		lines, help = []string{label + ": " + strings.Repeat("*", utf8.RuneCount(s.pass))}, say("keys-sign")
		lines = append(lines, terminal.Wrap(s.unlocksFor, width)...)
	case panelPages:
		lines, help = s.pages[min(s.from, len(s.pages)):], say("keys-pages")
		if s.isOnLastReviewPage() {
			help = say("keys-reviewed")
		} else if s.draft != nil && s.isOnLastPage() {
			help = say("keys-sign")
		}
	case panelTake:
		lines, help = s.takePromptLines(p, width), say("keys-take")
	case panelLeave:
		lines, help = terminal.Wrap(say("leave"), width), say("keys-leave")
	default:
		lines, help = s.alarmLines(p, width, room), s.alarmKeys(say)
	}
	lines = lines[:min(len(lines), room)]
	lines = append(lines, make([]string, room-len(lines))...)
	return append(append(head, lines...), "", p.Short(help, 0))
}

// alarmKeys returns the line that names the keys of the alarm panel.
func (s *Screen) alarmKeys(say func(name string) string) string {
	help := say("keys-quiet")
	if s.chosen != nil {
		help = say("keys-alarm")
	}
	if s.chosen != nil && s.chosen.st != nil && s.Profile().Adoptable(s.chosen.st) {
		help = say("key-adopt") + "  " + help
	}
	if s.selectedMultiStatementRow() != nil {
		help = say("key-review") + "  " + help
	}
	if len(s.calls) > 0 && s.Profile().MayTake() {
		help = say("key-take") + "  " + help
	}
	if len(s.drafts) > 0 {
		help = say("key-release") + "  " + help
	}
	return help
}

// alarmLines returns the chosen statement in full words, and below it the newest events.
func (s *Screen) alarmLines(p *terminal.Sheet, width, room int) (lines []string) {
	if s.chosen != nil {
		lines = s.chosenLines(p, width, room)
	} else {
		if len(s.calls) > 0 {
			call := s.callLines(p)
			lines = slices.Concat([]string{p.Short(call[0], 0)}, terminal.Wrap(strings.Join(call[1:], "\n"), width), []string{""})
		}
		if len(s.drafts) > 0 {
			lines = slices.Concat(lines, s.draftSummaryLines(p, width), []string{""})
		}
		if lines == nil && len(s.alarms) == 0 {
			text := p.Text("attention.not-current")
			if s.current && s.lost == nil {
				text = p.Text("terminal.quiet")
			}
			lines = append(terminal.Wrap(text, width), "")
		}
	}
	lines = append(lines, s.listLines(width, room-len(lines)-eventLines)...)
	for _, line := range s.newest[min(len(s.newest), max(0, len(s.newest)-room+len(lines))):] {
		lines = append(lines, p.Short(line, 0))
	}
	return lines
}

// chosenLines returns the chosen statement with its deadline, cut to leave room for events.
func (s *Screen) chosenLines(p *terminal.Sheet, width, room int) []string {
	d := &s.chosen.duty
	title := s.statusLabel(d.Status) + " " + p.Precedence(d.Precedence) + " " + p.Say("of", "party", string(d.Peer)) +
		"  " + p.Isolate(d.Subject.Short()) + "  " +
		p.Isolate(fmt.Sprintf("%d/%d", s.indexOfWaitingStatement(d.Subject)+1, len(s.open)))
	lines := append([]string{p.Paint(d.Status, p.Short(title, 0))}, s.multiStatementRowLines(p)...)
	lines = append(append(lines,
		terminal.Wrap(codebook.Sentence(p.Say("acknowledge-by", "time", p.Clock(d.Deadline)))+", "+s.formatTimeLeft(d),
			width)...), "")
	lines = append(lines, s.selectedStatementLines(p, width)...)
	if keep := max(2, room-eventLines-1); len(lines) > keep {
		lines = append(lines[:keep-1], "…")
	}
	return append(lines, "")
}

// selectedStatementLines returns the content of the chosen statement: its kind, its coded facts as
// a sentence, and the author's own words.
func (s *Screen) selectedStatementLines(p *terminal.Sheet, width int) []string {
	c := s.chosen
	if c.st == nil {
		return terminal.Wrap(fault.Explain(c.why).Error(), width)
	}
	lines := []string{strings.ToUpper(p.Kind(c.st.Header.Kind)) + "  " + p.Isolate(c.st.Label().String())}
	// The sender's words are indented, so that they cannot be mistaken for this program's output.
	quote := func(text string) {
		for _, line := range terminal.Wrap(text, width-2) {
			lines = append(lines, "  "+p.Isolate(line))
		}
	}
	if title := history.TitleOf(c.body); title != "" {
		quote(title)
	}
	if f := history.FactsOf(c.body); f != nil {
		lines = append(lines, terminal.Wrap(p.Formatter().IncidentSentence(c.st.Header.From, f), width)...)
		for _, advice := range p.Formatter().TranslateCodes("advice", f.Advice) {
			lines = append(lines, terminal.Wrap(advice, width)...)
		}
	}
	if text := history.TextOf(c.body); text != "" {
		lines = append(lines, "")
		quote(text)
		for _, row := range p.Formatter().Fields().AddSaid(&c.st.Header, c.body).Rows {
			if row.Label == "translation" {
				lines = append(lines, terminal.Wrap(row.Name+": "+row.Value, width)...)
			}
		}
	}
	if c.body == nil {
		lines = append(lines, terminal.Wrap(p.Say("hidden", "why", prose.OneLine(c.view.Unreadable)), width)...)
	}
	return lines
}
