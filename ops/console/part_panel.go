package console

import (
	"slices"
	"strings"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/ops/internal/prose"
	"example.org/hotline/ops/officer/view"
)

// wording is what the author of a statement says in sentences.
type wording struct {
	Title    string
	Advice   []string // the coded advice
	Words    string   // free text
	Language string   // of Words
	// TitleLeads is set if the title says more than the headline, which is made from codes.
	TitleLeads bool
}

func newWording(format *view.Formatter, body hotline.Body) wording {
	w := wording{Title: view.TitleOf(body), Words: strings.TrimSpace(view.TextOf(body)), Language: view.LanguageOf(body)}
	if f := view.FactsOf(body); f != nil {
		w.Advice = format.TranslateCodes("advice", f.Advice)
		w.TitleLeads = w.Title != "" && !prose.NamesAttack(f)
	}
	return w
}

// statementPanel is a statement laid out for reading.
type statementPanel struct {
	wording
	Header  *hotline.Header
	ID      hotline.ID // the statement's id; zero until it is signed
	Facts   *hotline.Facts
	Fields  []view.Row
	Meaning []string // remarks on what the statement does not imply

	Retracted bool
}

// newLocalTimeFields returns an empty list of rows whose times show this machine's local time too.
func newLocalTimeFields(b *codebook.Book) *view.Fields {
	return (&view.Formatter{Book: b, Zone: time.Local}).Fields()
}

// newStatementPanel lays out a statement and its fields.
func newStatementPanel(id hotline.ID, h *hotline.Header, body hotline.Body, b *view.Fields) *statementPanel {
	l := &statementPanel{Header: h, ID: id, Facts: view.FactsOf(body), wording: newWording(b.Formatter, body)}
	for _, row := range b.Rows {
		if row.Name == "" {
			l.Meaning = append(l.Meaning, row.Value)
		} else if row.Label != "acknowledge" && !repeatsWords(row, l.Words) {
			// The browser leaves out the row "acknowledge", which shows a terminal command.
			l.Fields = append(l.Fields, row)
		}
	}
	return l
}

// wordsLabels names the rows that can hold the text of [view.TextOf].
var wordsLabels = []string{"text", "note", "questions", "subject"}

// protocolLabels names the rows that say who signed a statement and when, and what it refers to.
var protocolLabels = []string{"codes", "from", "signed-by", "waits-for", "case", "re", "supersedes", "issued",
	"assessed", "language"}

// repeatsWords reports whether a row only repeats what the template "words" shows.
func repeatsWords(row view.Row, words string) bool {
	return row.Label == "translation" ||
		slices.Contains(wordsLabels, row.Label) && strings.TrimSpace(codebook.WithoutIsolates(row.Value)) == words
}

// downloadProgress is the download progress of a statement's attached file.
type downloadProgress struct {
	Whole bool
	Part  string // how much of the file has arrived, as text
}

// attachmentProgress returns the state of the file that a body names, or nil.
func (r *request) attachmentProgress(i *conventionSession, body hotline.Body) *downloadProgress {
	f := i.Reader().AttachmentDownloadProgress(r.Context(), body)
	if f == nil {
		return nil
	}
	return &downloadProgress{f.Whole, r.formatter().FormatDownloadProgress(f)}
}

// repliedToExcerpt returns the first words of another party's statement that a header answers, or
// "".
func (r *request) repliedToExcerpt(i *conventionSession, h *hotline.Header) string {
	if h.Re == nil {
		return ""
	}
	o := i.cachedStatement(r.Context(), *h.Re)
	if o == nil || o.Body == nil || o.Header.From == i.Party() {
		return ""
	}
	return r.formatter().FirstWords(o.Body)
}

// indicatorTexts returns the indicators of a statement, each once.
func indicatorTexts(texts []string, typed []hotline.Indicator) []string {
	texts = slices.Clone(texts)
	for _, x := range typed {
		if !slices.Contains(texts, x.Value) {
			texts = append(texts, x.Value)
		}
	}
	return texts
}

// newCardFields is newLocalTimeFields for a statement that is read, and not signed.
func newCardFields(b *codebook.Book) *view.Fields {
	fields := newLocalTimeFields(b)
	fields.Brief = true
	return fields
}
