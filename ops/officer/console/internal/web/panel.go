package web

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/ops/officer/console/internal/session"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/prose"
	"example.org/hotline/ops/officer/words"
)

// Words is the data of the part "words": what an author has written.
type Words struct {
	Text     string
	Language string // a language tag, or ""
	Whole    string // the text of which this is a part, or ""
}

// Passage returns the text in the direction of its language.
func (w Words) Passage() prose.Passage {
	return prose.NewPassage(w.Text, prose.Direction(cmp.Or(w.Whole, w.Text), w.Language))
}

// Shorten cuts a text after some columns, and marks the cut.
func Shorten(text string, columns int) string {
	if part := prose.Cut(text, columns); part != text {
		return part + "…"
	}
	return text
}

// Sentences capitalises phrases of the codebook, and drops the empty ones.
func Sentences(phrases []string) (list []string) {
	for _, phrase := range phrases {
		if phrase != "" {
			list = append(list, codebook.Sentence(phrase))
		}
	}
	return list
}

// Wording is what the author of a statement says in sentences.
type Wording struct {
	Title    string
	Advice   []string // the coded advice
	Words    string   // free text
	Language string   // of Words
	Notes    []string // what the reader must know to understand the rows
	// TitleLeads is set if the title says more than the headline, which is made from codes.
	TitleLeads bool
}

// Quoted returns the free text with its language.
func (w Wording) Quoted() Words { return Words{Text: w.Words, Language: w.Language} }

// NewWording returns the sentences of a body.
func NewWording(format *words.Formatter, body hotline.Body) Wording {
	w := Wording{Title: history.TitleOf(body), Words: strings.TrimSpace(history.TextOf(body)), Language: history.LanguageOf(body)}
	w.Notes = prose.ControlServer(format.Book, history.IncidentFactsOf(body), history.TrafficOf(body))
	if f := history.FactsOf(body); f != nil {
		w.Advice = format.TranslateCodes("advice", f.Advice)
		w.TitleLeads = w.Title != "" && !prose.NamesAttack(f)
	}
	return w
}

// StatementPanel is a statement laid out for reading.
type StatementPanel struct {
	Wording
	Header  *hotline.Header
	ID      hotline.ID // the statement's id; zero until it is signed
	Facts   *hotline.Facts
	Fields  []words.Row
	Meaning []string // remarks on what the statement does not imply

	Retracted bool
}

// NewLocalTimeFields returns an empty list of rows whose times show this machine's local time too.
func NewLocalTimeFields(b *codebook.Book) *words.Fields {
	return (&words.Formatter{Book: b, Zone: time.Local, Times: words.ExactTimes}).Fields()
}

// NewStatementPanel lays out a statement and its fields.
func NewStatementPanel(id hotline.ID, h *hotline.Header, body hotline.Body, b *words.Fields) *StatementPanel {
	l := &StatementPanel{Header: h, ID: id, Facts: history.FactsOf(body), Wording: NewWording(b.Formatter, body)}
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

// wordsLabels names the rows that can hold the text of [history.TextOf].
var wordsLabels = []string{"text", "note", "questions", "subject"}

// protocolLabels names the rows that say who signed a statement and when, and what it refers to.
var protocolLabels = []string{"codes", "from", "signed-by", "waits-for", "case", "re", "supersedes", "issued",
	"assessed", "language"}

// repeatsWords reports whether a row only repeats what the template "words" shows.
func repeatsWords(row words.Row, words string) bool {
	return row.Label == "translation" ||
		slices.Contains(wordsLabels, row.Label) && strings.TrimSpace(codebook.WithoutIsolates(row.Value)) == words
}

// RepliedToExcerpt returns the first words of another party's statement that a header answers, or
// nil.
func (r *Request) RepliedToExcerpt(i *session.Session, h *hotline.Header) *Quotation {
	if h.Re == nil {
		return nil
	}
	o := i.CachedStatement(r.Context(), *h.Re)
	if o == nil || o.Body == nil || o.Header.From == i.Party() {
		return nil
	}
	words := r.Formatter().FirstWords(o.Body)
	if words == "" {
		return nil
	}
	return &Quotation{words, "/statement/" + i.Name + "/" + h.Re.String(), IfStricter(o.Label(), h.TLP)}
}

// NewCardFields is NewLocalTimeFields for a statement that is read, and not signed.
func NewCardFields(b *codebook.Book) *words.Fields {
	fields := NewLocalTimeFields(b)
	fields.Brief = true
	return fields
}
