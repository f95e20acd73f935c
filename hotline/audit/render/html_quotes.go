package render

import (
	"cmp"
	"html/template"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/audit"
)

// quotation is a disclosed body below the table of its case.
type quotation struct {
	audit.DisclosedBody
	Time      hotline.Time // as in the table
	Retracted hotline.Time // 0 unless its sender took it back
}

// fillQuotations adds the disclosed bodies to their cases in the order of time, and marks what was
// retracted. A retraction counts even if it lies outside the selected period.
func (p *htmlReport) fillQuotations(cases map[string]*caseTable) error {
	for _, c := range p.Cases {
		for _, body := range p.DisclosedBodiesOfCase(c.Name) {
			q := quotation{DisclosedBody: body, Time: body.Issued}
			if row := c.sent[body.Statement]; row != nil {
				q.Time = row.Time
			}
			c.Said = append(c.Said, q)
		}
		slices.SortFunc(c.Said, func(a, b quotation) int {
			return cmp.Or(cmp.Compare(a.Time, b.Time), cmp.Compare(a.Statement, b.Statement))
		})
	}
	for x, err := range p.Retractions() {
		if err != nil {
			return err
		}
		if c := cases[x.Case]; c != nil {
			p.markRetraction(c, x)
		}
	}
	return nil
}

func (p *htmlReport) markRetraction(c *caseTable, x audit.Retraction) {
	id, what := x.Of.String(), ""
	for i := range c.Said {
		if q := &c.Said[i]; q.Party == x.Party && (q.Statement == id || q.Automatic == id) {
			q.Retracted = x.Time
		}
	}
	if row := c.sent[id]; row != nil && row.by == x.Party {
		c.addLineToPartyCell(row, x.Party, p.tr.translateAuditText("retracted", "time", audit.FormatSecond(x.Time)))
		what = p.tr.book.List([]string{string(p.tr.renderCode("kind", row.kind)), p.tr.book.Isolate(audit.FormatSecond(row.Time))})
	}
	code := template.HTML(" <code>" + x.Of.Short() + "</code>") //nolint:gosec // hexadecimal digits
	c.addLineToPartyCell(c.sent[x.ID.String()], x.Party,
		p.tr.translateAuditText("retracts", "statement", rendered(what))+code)
}

// Handling says what the label of the page allows.
func (p *htmlReport) Handling() string { return p.tr.book.TLP(p.TLP) }
