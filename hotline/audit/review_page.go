package audit

import (
	_ "embed"
	"html/template"
	"io"
	"maps"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
)

//go:embed review.html
var reviewSource string

// reviewSheet holds the data for the template of a review.
type reviewSheet struct {
	*Review
	Language  codebook.Language
	Direction string // of the text: ltr or rtl
	Notices   []string
}

// WritePage writes the review as one HTML page in a language.
func (s *Review) WritePage(w io.Writer, language codebook.Language) error {
	words := pageBook{codebook.Open(language)}
	return words.write(w, reviewSource, &reviewSheet{s, language, language.Direction(), words.book.Notice()})
}

// Annex reports whether the articles come from a file.
func (s *reviewSheet) Annex() bool {
	return slices.ContainsFunc(s.Articles, func(a ArticleReview) bool { return !a.plain() })
}

// plain reports whether the article is a single duty under the duty's own name.
func (a *ArticleReview) plain() bool { return len(a.Duties) == 1 && a.Name == a.Duties[0] }

// Mixed reports whether the rows of an article need a column for the duty.
func (a ArticleReview) Mixed() bool { return !a.plain() }

// ByStatus returns the rows of an article, with a table for each status. If there are too many rows
// for a page, those with a late duty come first.
func (a ArticleReview) ByStatus() []statusPart[ReviewCount] {
	rows := a.Counts
	if a.Left() > 0 {
		rows = slices.Clone(rows)
		slices.SortStableFunc(rows, func(a, b ReviewCount) int {
			return -compareBool(a.Late+a.NotDone > 0, b.Late+b.NotDone > 0)
		})
		rows = rows[:maxPageVerdicts]
	}
	return byStatusOf(rows, func(g *ReviewCount) string { return g.Status })
}

// Left returns the number of rows that the page leaves out.
func (a ArticleReview) Left() int { return max(0, len(a.Counts)-maxPageVerdicts) }

// Percent returns the share done in time for people, or "".
func (g *ReviewCount) Percent() string {
	if g.OnTimePermille == nil {
		return ""
	}
	return permille(*g.OnTimePermille)
}

// heading returns the name of an article.
func (w pageBook) heading(a ArticleReview) template.HTML {
	switch {
	case a.plain():
		return markup(codebook.Sentence(w.book.Word("duty", a.Name)))
	case a.Name == "":
		return w.say("review-rest")
	}
	return markup(hotline.Printable(shorten(a.Name)))
}

// delays renders the median and the longest delay.
func (w pageBook) delays(g *ReviewCount) template.HTML {
	switch {
	case g.LongestDelay == 0:
		return "-"
	case g.LongestDelay == g.MedianDelay:
		return markup(string(w.span(g.LongestDelay)))
	}
	return w.say("review-delay", "median", w.span(g.MedianDelay), "longest", w.span(g.LongestDelay))
}

// grounds renders the signed reasons with their numbers.
func (w pageBook) grounds(g *ReviewCount) template.HTML {
	var list []rendered
	for _, code := range slices.Sorted(maps.Keys(g.Reasons)) {
		list = append(list, w.counted(w.plain("reason", code), g.Reasons[code]))
	}
	if g.NoReason > 0 {
		list = append(list, w.counted(rendered(w.book.Text("audit.review-silent")), g.NoReason))
	}
	return w.orDash(list)
}

// outcomes renders the numbers of the outcomes without a column.
func (w pageBook) outcomes(g *ReviewCount) template.HTML {
	var list []rendered
	for _, p := range g.parts() {
		list = append(list, w.counted(w.plain("outcome", p.word), p.count))
	}
	return w.orDash(list)
}

func (w pageBook) counted(text rendered, n uint64) rendered { return text + ": " + rendered(count(n)) }

// orDash joins texts as the language does; without any it returns a dash.
func (w pageBook) orDash(list []rendered) template.HTML {
	if len(list) == 0 {
		return "-"
	}
	return w.joined(list...)
}
