package render

import (
	_ "embed"
	"html/template"
	"io"
	"maps"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/audit/internal/tally"
	"example.org/hotline/hotline/codebook"
)

//go:embed review.html
var reviewSource string

// htmlReview holds the data for the template of a review.
type htmlReview struct {
	*tally.Review
	Language  codebook.Language
	Direction string // text direction: "ltr" or "rtl"
	Notices   []string
}

// WriteReviewPage writes the review as one HTML page in a language.
func WriteReviewPage(s *tally.Review, w io.Writer, language codebook.Language) error {
	words := translator{codebook.Open(language)}
	return words.execute(w, reviewSource, &htmlReview{s, language, language.Direction(), words.book.Notice()})
}

// Annex reports whether the articles come from a file.
func (s *htmlReview) Annex() bool {
	return slices.ContainsFunc(s.Articles, func(a tally.ArticleReview) bool { return !tally.IsSingleDuty(&a) })
}

// articleHeading returns the name of an article.
func (w translator) articleHeading(a tally.ArticleReview) template.HTML {
	switch {
	case tally.IsSingleDuty(&a):
		return markup(codebook.Sentence(w.book.Word("duty", a.Name)))
	case a.Name == "":
		return w.say("review-rest")
	}
	return markup(hotline.Printable(shorten(a.Name)))
}

// delays renders the median and the longest delay.
func (w translator) delays(g *tally.ReviewCount) template.HTML {
	switch {
	case g.LongestDelay == 0:
		return "-"
	case g.LongestDelay == g.MedianDelay:
		return markup(string(w.span(g.LongestDelay)))
	}
	return w.say("review-delay", "median", w.span(g.MedianDelay), "longest", w.span(g.LongestDelay))
}

// reasons renders the signed reasons with their numbers.
func (w translator) reasons(g *tally.ReviewCount) template.HTML {
	var list []rendered
	for _, code := range slices.Sorted(maps.Keys(g.Reasons)) {
		list = append(list, w.withCount(w.plain("reason", code), g.Reasons[code]))
	}
	if g.NoReason > 0 {
		list = append(list, w.withCount(rendered(w.book.Text("audit.review-silent")), g.NoReason))
	}
	return w.joinOrDash(list)
}

// outcomes renders the numbers of the outcomes without a column.
func (w translator) outcomes(g *tally.ReviewCount) template.HTML {
	var list []rendered
	for _, p := range otherOutcomes(g) {
		list = append(list, w.withCount(w.plain("outcome", p.word), p.count))
	}
	return w.joinOrDash(list)
}

func (w translator) withCount(text rendered, n uint64) rendered {
	return text + ": " + rendered(formatCount(n))
}

// joinOrDash joins texts as the language does; without any it returns a dash.
func (w translator) joinOrDash(list []rendered) template.HTML {
	if len(list) == 0 {
		return "-"
	}
	return w.join(list...)
}
