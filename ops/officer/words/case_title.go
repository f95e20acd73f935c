package words

import (
	"cmp"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/prose"
)

// CaseTitle returns the title of the case whose subject is a statement. reader is the officer's
// party; body may be nil.
func (p *Formatter) CaseTitle(h *hotline.Header, body hotline.Body, reader hotline.Party) string {
	if h.Kind == hotline.KindInquiry && h.Case == nil && h.Re != nil && h.From == reader {
		// Otherwise it would have the title of the inquiry that it passes on.
		plain := *h
		plain.Re = nil
		return p.Text("console.case-passed-on", "parties", p.PartyNames(h.To), "title", p.CaseTitle(&plain, body, reader))
	}
	if d, ok := body.(*hotline.Detection); ok && d.Text == "" && d.Hit != nil {
		return p.Text("console.case-hit", "what", prose.Cut(prose.OneLine(d.Hit.Signatures[0]), titleColumns))
	}
	if title := history.TitleOf(body); title != "" {
		return title
	}
	if a, ok := body.(*hotline.Assessment); ok && a.Note != "" {
		return p.FirstWords(&hotline.Detection{Text: a.Note})
	}
	if q, ok := body.(*hotline.Inquiry); ok {
		// An inquiry about a sensor's hit begins with times, which make a poor title.
		if rows := history.TrafficOf(q).Rows; len(rows) > 0 && rows[0].Source != "" {
			return p.Text("console.case-traffic", "source", rows[0].Source)
		}
	}
	return cmp.Or(p.FirstWords(body), p.Headline(h, nil, reader))
}
