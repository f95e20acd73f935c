package terminal

import (
	"strings"

	"example.org/hotline/ops/officer/figures"
	"example.org/hotline/ops/officer/prose"
	"example.org/hotline/ops/officer/seq"
)

// barWidth is the number of columns of the longest bar in the chart of response times.
const barWidth = 20

// WriteFigures prints the page of response times.
func (p *Sheet) WriteFigures(page *figures.Page) {
	p.Line(seq.Without([]string{page.Status, page.Title, page.Label.String()}, "")...)
	p.Line(prose.OneLine(page.Span))
	p.Line(page.Made)
	for _, text := range page.Warnings {
		p.Line(text)
	}
	p.Line()
	for _, s := range page.Summary {
		p.Line(s.Text)
	}
	for _, t := range page.Tables {
		p.writeFiguresTable(t)
	}
	p.Line()
	for _, text := range page.Notes {
		p.Line(text)
	}
	p.WriteNotice()
}

func (p *Sheet) writeFiguresTable(t *figures.Table) {
	p.Line()
	p.Line(strings.TrimSpace(t.Heading + "  " + t.Note))
	rows := [][]string{t.Columns}
	for _, line := range t.Lines {
		if line.OnlyInPrint {
			continue
		}
		row := seq.Map(line.Cells, func(c figures.Cell) string { return c.Text })
		if b := line.Bars; b != nil {
			columns := func(thousandths int64) int { return int((thousandths*barWidth + 999) / 1000) }
			row[0] += " " + strings.Repeat("█", columns(b.Median)) +
				strings.Repeat("░", columns(b.Longest)-columns(b.Median))
		}
		rows = append(rows, row)
	}
	p.writeTable(rows)
}
