package report

import (
	"cmp"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/ops/officer/board"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/prose"
	"example.org/hotline/ops/officer/words"
)

// withItsFlood returns a case and the other cases of its flood.
func withItsFlood(c *board.ReportCase) []board.ReportCase {
	return append([]board.ReportCase{*c}, c.Together...)
}

// isTakenBack reports whether a statement of a case is retracted, or replaced by a correction.
func isTakenBack(c *board.ReportCase, e *words.Entry) bool {
	if c.File == nil || c.File.Find(e.ID) == nil {
		return e.Retracted
	}
	return c.File.Retracted(c.File.Find(e.ID))
}

// ticketLines gives the newest ticket number of each party, by which its own offices know the case.
func (p *page) ticketLines(own *board.ReportCase) (lines []line) {
	var parties []hotline.Party
	for _, c := range withItsFlood(own) {
		for _, e := range slices.Backward(entriesOf(&c)) {
			ticket, from := ticketOf(e.Body), e.Header.From
			if ticket == "" || isTakenBack(&c, e) || slices.Contains(parties, from) {
				continue
			}
			parties = append(parties, from)
			lines = append(lines, line{Lead: join(codebook.Sentence(p.Formatter.Label("ticket")), p.PartyName(from)),
				Words: prose.OneLine(ticket)})
		}
	}
	return lines
}

func ticketOf(body hotline.Body) string {
	if d, ok := body.(*hotline.Detection); ok {
		return d.Ticket()
	}
	return cmp.Or(history.IncidentFactsOf(body), new(hotline.Facts)).Ticket
}

// exhibitLines lists the evidence of a case: how it was obtained, and the name, size, label and
// hash of its file, by which a reader can tell that a copy is the one that was signed.
func (p *page) exhibitLines(own *board.ReportCase) (lines []line) {
	for _, c := range withItsFlood(own) {
		for _, e := range entriesOf(&c) {
			if _, ok := e.Body.(*hotline.Evidence); ok {
				lines = append(lines, p.exhibitLine(e, isTakenBack(&c, e)))
			}
		}
	}
	return lines
}

func (p *page) exhibitLine(e *words.Entry, isRetracted bool) line {
	evidence := e.Body.(*hotline.Evidence)
	l := line{Time: minute(e.Time()), Lead: p.Isolate((&saying{from: e.Header.From, to: e.Header.To}).Route())}
	if isRetracted {
		l.Text, l.Grave = p.Word(codebook.Stages, "retracted"), true
	}
	l.Text = join(l.Text, p.Formatter.Label("obtained")+": "+p.Fact("obtained", int(evidence.Obtained)))
	if f := evidence.File; f != nil {
		label := hotline.StrictestTLP(e.Label(), f.TLP)
		l.Text = join(l.Text, p.Isolate(prose.Bytes(f.Size)), p.Isolate(label.String()),
			p.Isolate("SHA-256 "+f.Hash.String()))
		l.Words = prose.OneLine(f.Name)
	}
	return l
}
