package terminal

import (
	"slices"
	"strconv"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/words"
	"example.org/hotline/ops/party/ceremony"
)

func (p *Sheet) newFields() *words.Fields {
	fields := p.Formatter().Fields()
	fields.Brief = p.Brief
	return fields
}

func (p *Sheet) retractionMark(r *desk.Retraction) string {
	if r.Corrected {
		return p.Text("console.corrected")
	}
	return p.Word(codebook.Stages, "retracted")
}

// writeHeading prints the first line of a statement.
func (p *Sheet) writeHeading(st *hotline.Statement) {
	h := &st.Header
	title := []string{p.Sign(h.Status) + " " + strings.ToUpper(p.Kind(h.Kind)), p.Status(h.Status),
		p.Precedence(h.Precedence), p.Isolate(st.Label().String())}
	if !st.ID.IsZero() { // an unsigned statement has no id
		title = append(title, p.Isolate(st.ID.String()))
	}
	p.Line(title...)
}

// WriteStatement prints the header and the body of a statement. End the output with WriteMeaning.
func (p *Sheet) WriteStatement(docs *ceremony.Documents, st *hotline.Statement, body hotline.Body) {
	p.writeHeading(st)
	rows := p.newFields().AddStatement(docs, st, body).Rows
	if !st.ID.IsZero() && st.Complete() { // whoever still has to sign it sees every row
		rows = p.foldSample(st.ID, rows)
	}
	p.WriteRows(rows...)
}

// foldSample replaces the sample of a flood by its size, and the command that shows it.
func (p *Sheet) foldSample(id hotline.ID, rows []words.Row) []words.Row {
	rows = slices.Clone(rows)
	for i, r := range rows {
		if r.Summary != "" && !p.Verbose {
			rows[i].Value, rows[i].Quote = r.Summary+"\n"+p.command("hotline show "+id.Short()+" --verbose"), ""
		}
	}
	return rows
}

// WriteSaid prints all that a statement says, without its signers, ids and times.
func (p *Sheet) WriteSaid(h *hotline.Header, body hotline.Body) {
	p.Line(p.withLabel(p.Title(h, nil), h.TLP))
	p.WriteRows(p.newFields().AddSaid(h, body).Rows...)
}

// WriteUnsignedStatement is like WriteStatement for an unsigned statement. addRows supplies the
// rows to print.
func (p *Sheet) WriteUnsignedStatement(docs *ceremony.Documents, st *hotline.Statement,
	addRows func(*words.Fields, *ceremony.Documents) *words.Fields) {
	p.writeHeading(st)
	p.WriteRows(addRows(p.newFields(), docs).Rows...)
}

// WriteEntry prints a logged statement with its proofs, its case and its meaning.
func (p *Sheet) WriteEntry(docs *ceremony.Documents, v *desk.ShowView, st *hotline.Statement, body hotline.Body) {
	if r := v.Item.Retracted; r != nil { // show the retraction before the content that it withdraws
		p.Line(p.retractionMark(r))
	}
	p.writeHeading(st)
	p.WriteRows(p.foldSample(st.ID, p.newFields().AddLoggedStatement(docs, v, st, body).Rows)...)
	p.WriteMeaning(&st.Header, body, v)
}

// WriteMeaning prints the closing remarks on what a statement does not imply. v may be nil.
func (p *Sheet) WriteMeaning(h *hotline.Header, body hotline.Body, v *desk.ShowView) {
	rows := p.newFields().AddDisclaimers(h, body, v).Rows
	last := len(rows)
	if p.Language() != codebook.English {
		// Hold back the last row, the remark on translated codes, so that it ends the output.
		last--
	}
	p.WriteRows(rows[:last]...)
	if n, most := len(h.To), history.AddresseeLimit(h.Kind, h.Case); n > most {
		p.Line(p.Say("parts", "count", strconv.Itoa((n+most-1)/most), "most", strconv.Itoa(most)))
	}
	p.WriteRows(rows[last:]...)
	p.WriteNotice()
}

// InboxLines returns a line for each inbox row, followed by a summary line if the row aggregates
// several statements.
func (p *Sheet) InboxLines(rows []words.InboxRow) (lines []string) {
	for _, r := range rows {
		if lines = append(lines, p.ItemLine(r.Item)); r.Folded != nil {
			lines = append(lines, p.foldedDutiesLine(r.Folded))
		}
	}
	return lines
}

// WriteBulkAck prints every content of a review, and ends with what the officer would sign.
func (p *Sheet) WriteBulkAck(r *words.ReviewText) {
	for _, c := range r.Contents {
		p.Line(p.withLabel(p.Title(c.Header, nil), c.Header.TLP))
		p.Line("  " + c.Count)
		if c.Same != "" {
			p.Line("  " + c.Same)
		}
		p.WriteRows(p.foldSample(c.First, c.Fields)...)
		p.Line()
	}
	for _, line := range slices.Concat([]string{r.Title}, r.LeftOut, []string{r.Signs}) {
		p.Line(line)
	}
	p.WriteRows(words.Row{Value: p.Fixed("acknowledgement")})
}

// WriteBody prints the fields of a body.
func (p *Sheet) WriteBody(b hotline.Body) {
	p.WriteRows(p.newFields().AddBody(b).Rows...)
}

// WriteProof prints whether the signatures are valid.
func (p *Sheet) WriteProof(signatureStatus string) {
	p.WriteRows(p.newFields().AddProof(signatureStatus).Rows...)
}

// WriteCase prints the stage and the overdue duties of a case.
func (p *Sheet) WriteCase(v *desk.ShowView) {
	p.WriteRows(p.newFields().AddCase(v).Rows...)
}

// WriteCount prints the result of a question and every position.
func (p *Sheet) WriteCount(votes *hotline.Count, now hotline.Time) {
	p.WriteRows(p.newFields().AddResultAndVotes(votes, now).Rows...)
}
