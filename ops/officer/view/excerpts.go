package view

import (
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/ceremony"
	"example.org/hotline/ops/officer/internal/signers"
)

// AddExcerpts adds a row for each statement that an admission passes on, with the result of
// verifying its signatures. It adds nothing for any other body.
func (p *Fields) AddExcerpts(docs *ceremony.Documents, body hotline.Body) *Fields {
	a, ok := body.(*hotline.Admission)
	for i := 0; ok && i < len(a.Excerpts); i++ {
		st, shown, err := a.Excerpts[i].Open()
		if err != nil {
			p.addUntranslatedValue("excerpts", OneLine(err.Error()))
			continue
		}
		lines := []string{p.Kind(st.Header.Kind) + " " + p.Isolate(st.ID.Short())}
		inner := p.Formatter.Fields().AddProof(signers.VerificationText(docs, st)).AddWithheld(a.Excerpts[i].Withheld())
		for _, row := range inner.AddStatement(docs, st, shown).Rows {
			if row.Label != "case" {
				// Prefix each quoted line with a bar, so that another party's text cannot imitate a
				// labelled field.
				lines = append(lines, row.Name+": "+strings.ReplaceAll(row.Value, "\n", "\n| "))
			}
		}
		p.addLabelledRow("excerpts", strings.Join(lines, "\n"))
	}
	return p
}

// AddWithheld names the parts of a body that are not shown, if there are any.
func (p *Fields) AddWithheld(parts []hotline.BodyPart) *Fields {
	var words []string
	for _, part := range parts {
		words = append(words, p.Label(part.String()))
	}
	if words != nil {
		p.addLabelledRow("withheld", p.List(words))
	}
	return p
}

// openExcerptsForJSON returns the statements that an admission passes on, opened.
func openExcerptsForJSON(a *hotline.Admission) []any {
	list := []any{}
	for _, e := range a.Excerpts {
		st, body, err := e.Open()
		if err != nil {
			list = append(list, map[string]any{"unreadable": err.Error()})
			continue
		}
		list = append(list, map[string]any{"id": st.ID.String(), "header": JSONValue(st.Header),
			"body":     BodyJSONValue(body),
			"withheld": JSONValue(e.Withheld())})
	}
	return list
}
