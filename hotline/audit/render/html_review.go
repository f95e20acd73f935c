package render

import (
	_ "embed"
	"html/template"
	"io"
	"maps"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/audit/tally"
	"example.org/hotline/hotline/codebook"
)

//go:embed review.html
var reviewSource string

// htmlReview holds the data for the template of a review.
type htmlReview struct {
	*tally.Review
	Language   codebook.Language
	Direction  string // text direction: "ltr" or "rtl"
	Notices    []string
	Conclusion *conclusion
}

// WriteHTMLReview writes the review as one HTML page in a language.
func WriteHTMLReview(s *tally.Review, w io.Writer, language codebook.Language) error {
	words := translator{book: codebook.Open(language)}
	page := &htmlReview{Review: s, Language: language, Direction: language.Direction(), Notices: words.book.Notice()}
	if s.Conduct != nil {
		page.Conclusion = words.concludeCounts(s.Conduct, s)
	}
	return words.executeTemplate(w, reviewSource, page)
}

// HasCustomArticles reports whether the review groups duties by articles from the auditor's file,
// instead of the default of one article per duty.
func (s *htmlReview) HasCustomArticles() bool {
	return slices.ContainsFunc(s.Articles, func(a tally.ArticleReview) bool { return !tally.IsNamedAfterDuty(&a) })
}

// articleHeading returns the heading for one article of the convention in a review.
func (w translator) articleHeading(a tally.ArticleReview) template.HTML {
	switch {
	case tally.IsNamedAfterDuty(&a):
		return escapeCodebookText(codebook.Sentence(w.book.Word("duty", a.Name)))
	case a.Name == "":
		return w.translateAuditText("review-rest")
	}
	return escapeCodebookText(hotline.Printable(formatValueTruncated(a.Name)))
}

// renderDelays renders the median and the longest delay.
func (w translator) renderDelays(g *tally.ReviewCount) template.HTML {
	switch {
	case g.LongestDelay == 0:
		return "-"
	case g.LongestDelay == g.MedianDelay:
		return escapeCodebookText(string(w.renderDuration(g.LongestDelay)))
	}
	return w.translateAuditText("review-delay", "median", w.renderDuration(g.MedianDelay), "longest",
		w.renderDuration(g.LongestDelay))
}

// renderLatenessReasons renders each signed reason for a missed deadline, with how often it was
// given.
func (w translator) renderLatenessReasons(g *tally.ReviewCount) template.HTML {
	var list []rendered
	for _, code := range slices.Sorted(maps.Keys(g.Reasons)) {
		list = append(list, w.labelWithCount(w.renderCode("reason", code), g.Reasons[code]))
	}
	if g.NoReason > 0 {
		list = append(list, w.labelWithCount(rendered(w.book.Text("audit.review-silent")), g.NoReason))
	}
	return w.joinOrDash(list)
}

// renderOutcomes renders the count of each outcome that has no column of its own in the review.
func (w translator) renderOutcomes(g *tally.ReviewCount) template.HTML {
	var list []rendered
	for _, p := range undecidedDutyCounts(g) {
		list = append(list, w.labelWithCount(w.renderCode("outcome", p.word), p.count))
	}
	return w.joinOrDash(list)
}

func (w translator) labelWithCount(text rendered, n uint64) rendered {
	return text + ": " + rendered(formatCount(n))
}

// joinOrDash joins texts with the list separator of the report's language, or returns a dash if
// there are none.
func (w translator) joinOrDash(list []rendered) template.HTML {
	if len(list) == 0 {
		return "-"
	}
	return w.joinAsList(list...)
}
