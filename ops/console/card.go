package console

import (
	"slices"
	"strings"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/ops/officer/view"
)

// statementPanel is a statement laid out for reading.
type statementPanel struct {
	Header   *hotline.Header
	ID       hotline.ID // the statement's id; zero until it is signed
	Facts    *hotline.Facts
	Title    string   // the title that the author wrote
	Advice   []string // the author's coded advice, as sentences
	Words    string   // free text of the author
	Language string   // language of Words
	Fields   []view.Row
	Meaning  []string // remarks on what the statement does not imply

	Retracted bool
}

// newLocalTimeFields returns an empty list of rows whose times show this machine's local time too.
func newLocalTimeFields(b *codebook.Book) *view.Fields {
	return (&view.Formatter{Book: b, Zone: time.Local}).Fields()
}

// newStatementPanel lays out a statement and its fields.
func newStatementPanel(id hotline.ID, h *hotline.Header, body hotline.Body, b *view.Fields) *statementPanel {
	l := &statementPanel{Header: h, ID: id, Facts: view.FactsOf(body), Words: strings.TrimSpace(view.TextOf(body)),
		Language: view.LanguageOf(body), Title: view.TitleOf(body)}
	if f := l.Facts; f != nil {
		l.Advice = b.TranslateCodes("advice", f.Advice)
	}
	for _, row := range b.Rows {
		if row.Name == "" {
			l.Meaning = append(l.Meaning, row.Value)
		} else if row.Label != "acknowledge" && !l.isDuplicateTextRow(row) {
			// The browser leaves out the row "acknowledge", which shows a terminal command.
			l.Fields = append(l.Fields, row)
		}
	}
	return l
}

// isRetracted reports whether a statement was retracted, as far as the list of cases knows.
func (i *conventionSession) isRetracted(in *hotline.CaseID, author hotline.Party, id hotline.ID) bool {
	if in == nil {
		return false
	}
	file := i.cases.File(*in)
	return file.Retracted(author, id)
}

// isDuplicateTextRow reports whether a row only repeats the free text shown above the rows.
func (l *statementPanel) isDuplicateTextRow(row view.Row) bool {
	return slices.Contains([]string{"text", "note", "questions"}, row.Label) &&
		strings.TrimSpace(codebook.WithoutIsolates(row.Value)) == l.Words
}
