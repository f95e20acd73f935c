package audit

import (
	"bytes"
	_ "embed"
	"fmt"
	"html/template"
	"io"
	"strings"
	"unicode/utf8"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
)

// Bounds of the HTML page, which shows a report to people without this program (SPEC §10.5): one
// file without scripts and outside resources. The page gives the number of the parts beyond a
// bound.
const (
	maxPageBroken    = 500  // observations of broken rules and proofs
	maxPageGroups    = 200  // rows of one table of the summary
	maxPageQuestions = 60   // questions that stay open
	maxPageCases     = 40   // cases with a late duty come first
	maxPageRungs     = 400  // of all ladders
	maxPageVerdicts  = 1000 // duties, the late ones first
	maxPageNotes     = 200  // limits in exact words
	maxPageText      = 400  // characters of one text
)

//go:embed page.html
var pageSource string

//go:embed parts.html
var partsSource string // style, marks and times of every page

// sheet holds the data for the template.
type sheet struct {
	*Report
	Language    codebook.Language
	Direction   string // of the text: ltr or rtl
	Notices     []string
	Headline    string
	Parties     []hotline.Party // of the logs
	First, Last hotline.Time
	Broken      []Observation
	BrokenMore  uint64
	Warnings    []warnings
	Lapses      []lapses
	Questions   []openQuestion
	GroupsMore  uint64 // rows of the summary that are not shown
	Cases       []*pageCase
	passed      map[passageKey]*Event // words of third parties that they passed a statement on
	CasesMore   uint64
	Duties      []Verdict
	DutiesMore  uint64
	Rungs       []Rung
	RungsMore   uint64
	Lines       []lineOutage
	Notes       []string
	NotesMore   int

	words pageBook
}

// WriteHTML writes the page in English.
//
// Deprecated: use WritePage.
func (r *Report) WriteHTML(w io.Writer) error { return r.WritePage(w, codebook.English) }

// WritePage writes the report as one HTML page in a language. It builds the page in memory first,
// so after an error nothing is written.
func (r *Report) WritePage(w io.Writer, language codebook.Language) error {
	words := pageBook{codebook.Open(language)}
	p := &sheet{Report: r, Language: language, Direction: language.Direction(), Notices: words.book.Notice(),
		words: words}
	for i := range r.Logs {
		l := &r.Logs[i]
		if n := len(p.Parties); n == 0 || p.Parties[n-1] != l.Party {
			p.Parties = append(p.Parties, l.Party)
		}
		if l.First != 0 && (p.First == 0 || l.First < p.First) {
			p.First = l.First
		}
		p.Last = max(p.Last, l.Last)
	}
	lead, err := r.headline()
	if err != nil {
		return err
	}
	p.Headline = strings.Join(lead.words(words.book), " ")
	p.fillBroken()
	p.Notes = r.NotJudged[:min(len(r.NotJudged), maxPageNotes)]
	p.NotesMore = len(r.NotJudged) - len(p.Notes)
	for _, fill := range []func() error{p.fillCases, p.fillSummary, p.fillRungs, p.fillLines} {
		if err := fill(); err != nil {
			return err
		}
	}
	return words.write(w, pageSource, p)
}

// write fills the template of a page with data. It builds the page in memory first.
func (w pageBook) write(out io.Writer, source string, data any) error {
	t, err := template.New("page").Funcs(w.functions()).Parse(partsSource + source)
	if err != nil {
		return fmt.Errorf("page: %w", err)
	}
	var b bytes.Buffer
	if err := t.Execute(&b, data); err != nil {
		return fmt.Errorf("page: %w", err)
	}
	_, err = io.WriteString(out, hotline.Printable(b.String()))
	return err
}

// fillBroken lists the broken rules and proofs. Late duties stand in the summary and in their
// cases.
func (p *sheet) fillBroken() {
	var all []Observation
	for i := range p.Observations {
		if p.Observations[i].Class == Protocol {
			all = append(all, p.Observations[i])
		}
	}
	p.Broken = chosen(all, maxPageBroken)
	p.BrokenMore = uint64(len(all)-len(p.Broken)) + p.MoreProtocol
}

// fillRungs fills the table of rungs.
func (p *sheet) fillRungs() error {
	for w, err := range p.Ladders() {
		switch {
		case err != nil:
			return err
		case len(p.Rungs) < maxPageRungs:
			p.Rungs = append(p.Rungs, w)
		default:
			p.RungsMore++
		}
	}
	return nil
}

// pageMark is the sign, word and colour class of a status.
type pageMark struct{ Sign, Word, Class string }

// statusPart is the part of a list with one status. Each part has its own table, so that no
// exercise appears among real events.
type statusPart[T any] struct {
	Status string
	List   []*T
}

// byStatusOf divides a list by status and keeps the order within each part.
func byStatusOf[T any](list []T, status func(*T) string) (all []statusPart[T]) {
	for _, word := range []string{hotline.Actual.String(), hotline.Exercise.String(), hotline.Test.String(), ""} {
		part := statusPart[T]{Status: word}
		for i := range list {
			if s := status(&list[i]); s == word || word == "" && hotline.StatusByName(s) == 0 {
				part.List = append(part.List, &list[i])
			}
		}
		if len(part.List) > 0 {
			all = append(all, part)
		}
	}
	return all
}

// The tables of the page, by status.

func (p *sheet) WarningsByStatus() []statusPart[warnings] {
	return byStatusOf(p.Warnings, func(w *warnings) string { return w.Status })
}

func (p *sheet) LapsesByStatus() []statusPart[lapses] {
	return byStatusOf(p.Lapses, func(l *lapses) string { return l.Status })
}

func (p *sheet) DutiesByStatus() []statusPart[Verdict] {
	return byStatusOf(p.Duties, func(v *Verdict) string { return v.Status })
}

func (p *sheet) RungsByStatus() []statusPart[Rung] {
	return byStatusOf(p.Rungs, func(w *Rung) string { return w.Status })
}

// shorten returns a value as text of at most maxPageText characters.
func shorten(v any) string { return clip(fmt.Sprint(v), maxPageText) }

func clip(s string, limit int) string {
	n := utf8.RuneCountInString(s)
	if n <= limit {
		return s
	}
	return fmt.Sprintf("%s… (+%d)", string([]rune(s)[:limit]), n-limit)
}

// shortID returns the beginning of an id for people; a case keeps its party.
func shortID(s string) string {
	party, id, ok := strings.Cut(s, "/")
	if !ok {
		return clipHex(s)
	}
	return party + "/" + clipHex(id)
}

func clipHex(s string) string {
	if len(s) == 2*len(hotline.ID{}) {
		return s[:12]
	}
	return shorten(s)
}
