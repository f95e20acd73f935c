package watch

import (
	"io"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/ops/officer/terminal"
)

// showsWholeStatement reports whether the signing panel shows the statement that the officer is
// about to acknowledge. A review was read before, and an unreadable body has nothing to show.
func (s *Screen) showsWholeStatement() bool {
	return s.review == nil && s.pending != nil && s.pending.Kind == hotline.KindAcknowledgement && s.chosen.body != nil
}

// hasUnreadPages reports whether the statement on the signing panel goes on below the screen.
func (s *Screen) hasUnreadPages() bool {
	return s.showsWholeStatement() && !s.isOnLastPage()
}

// acknowledgementPages returns all that the chosen statement says, and then what the officer signs.
func (s *Screen) acknowledgementPages() []string {
	if !s.showsWholeStatement() {
		return nil
	}
	var out strings.Builder
	p := s.newPrinter(&out)
	p.Brief = true
	p.WriteSaid(&s.chosen.st.Header, s.chosen.body)
	p.Line()
	p.Line(s.acknowledgementSentence())
	p.Line(p.Text("console.acknowledge-means"))
	for _, c := range s.shown.Cautions {
		p.Line(c.Text)
	}
	return s.wrapForPanel(out.String())
}

func (s *Screen) acknowledgementSentence() string {
	b, st := s.Book, s.chosen.st
	return b.Text("console.sign-acknowledgement", "officer", s.Settings.Officer, "kind", b.Kind(st.Header.Kind),
		"id", st.ID.Short(), "party", string(st.Header.From))
}

// endQuestions returns the question about the first of some reports of an end, or "". More would
// push the next alarm off the screen.
func (s *Screen) endQuestions(reports []*casefile.Statement) string {
	var out strings.Builder
	s.newPrinter(&out).WriteEndQuestions(reports[:min(len(reports), 1)])
	return strings.TrimRight(out.String(), "\n")
}

// signPanelLines returns the signing panel from its first visible line on.
func (s *Screen) signPanelLines(width int) []string {
	if s.showsWholeStatement() {
		return s.pages[min(s.from, len(s.pages)):]
	}
	var texts []string
	for _, c := range s.shown.Cautions {
		texts = append(texts, c.Text)
	}
	if s.review == nil {
		texts = append(texts, s.shown.Readers...)
	}
	return append(append(s.signingPromptLines(width), ""), terminal.Wrap(strings.Join(texts, "\n"), width)...)
}

// signingPromptLines returns the text shown before signing: what an acknowledgement does and does
// not mean, or for a detection, its sentence and the hit.
func (s *Screen) signingPromptLines(width int) []string {
	b := s.Book
	if s.review != nil {
		signs := s.DescribeBulkAck(*s.newPrinter(io.Discard).Formatter(), s.review).Signs
		return terminal.Wrap(signs+"\n\n"+b.Fixed("acknowledgement"), width)
	}
	if s.pending.Kind == hotline.KindDetection {
		lines := terminal.Wrap(b.Text("write.sign-log", "officer", s.Settings.Officer, "kind",
			b.Kind(s.pending.Kind)), width)
		return append(append(lines, ""),
			terminal.Wrap(terminal.NewSheet(nil, b).Formatter().HitLine(s.pending.Hit), width)...)
	}
	return terminal.Wrap(s.acknowledgementSentence()+"\n\n"+b.Fixed("acknowledgement"), width)
}
