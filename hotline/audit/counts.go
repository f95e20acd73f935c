package audit

import (
	"io"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/audit/render"
	"example.org/hotline/hotline/audit/tally"
	"example.org/hotline/hotline/codebook"
)

// Statistics holds counts and delays over all exports. It names no case, statement, person or node,
// so parties may publish it (SPEC §10.5).
type Statistics tally.Statistics

// Review counts the duties with a deadline in a period, by article, party and direction. It names
// no case, statement, person or node (SPEC §10.7).
type Review tally.Review

type (
	LogCount         = tally.LogCount
	ObservationCount = tally.ObservationCount
	StatementCount   = tally.StatementCount
	DutyCount        = tally.DutyCount
	Figures          = tally.Figures
	LineCount        = tally.LineCount
)

// These types count the requests between parties, for Statistics and for a Review.
type (
	Requests     = tally.Requests
	RequestCount = tally.RequestCount
)

type (
	Coverage      = tally.Coverage
	Extent        = tally.Extent
	ArticleReview = tally.ArticleReview
	ReviewCount   = tally.ReviewCount
)

// These types count the requests to stop that were made to each party, for a Review.
type (
	Stops      = tally.Stops
	PartyStops = tally.PartyStops
	StopCount  = tally.StopCount
	BarPart    = tally.BarPart
)

// StatusPart holds the rows with one status, such as EXERCISE, in its fields Status and List. The
// ByStatus methods of [ArticleReview] and [Requests] return one part for each status.
type StatusPart[T any] = tally.StatusPart[T]

// Conduct is the conclusion of an audit, party by party: facts with their source (SPEC §10.8).
type Conduct = tally.Conduct

// These types are the parts of a Conduct.
type (
	PartyConduct   = tally.PartyConduct
	Reach          = tally.Reach
	Finding        = tally.Finding
	Amendment      = tally.Amendment
	ShortenedCount = tally.ShortenedCount
	RejectedCount  = tally.RejectedCount
)

// Conduct concludes, party by party, what the report selects.
func (r *Report) Conduct() (*Conduct, error) { return tally.NewConduct(r.asJudgeReport()) }

// Article is an article of a convention, with the duties that it demands.
type Article = tally.Article

const (
	ShownWhole   = tally.ShownWhole
	ShownPart    = tally.ShownPart
	ShownNothing = tally.ShownNothing
)

const (
	MaxGroups     = tally.MaxGroups     // maximum rows in one table of Statistics
	MaxDirections = tally.MaxDirections // maximum rows in a Review
	MinSample     = tally.MinSample     // completed duties needed to publish a median and a share
	MinTail       = tally.MinTail       // completed duties needed to publish a 95th percentile
)

// ReviewDuties lists the duties that a review counts, in the order of SPEC §6.3.
var ReviewDuties = tally.ReviewDuties

// Articles returns the default articles: one for each of ReviewDuties, named after the duty.
func Articles() []Article { return tally.OneArticlePerDuty() }

// Statistics counts the observations, statements, duties and line tests of the report.
func (r *Report) Statistics() (*Statistics, error) {
	s, err := tally.NewStatistics(r.asJudgeReport())
	return (*Statistics)(s), err
}

// Review counts the duties with a deadline in [from, until). Duties that no article names are
// counted in a last article without a name.
func (r *Report) Review(articles []Article, from, until hotline.Time) (*Review, error) {
	c, err := tally.NewReviewCounter(r.asJudgeReport(), from, until)
	if err != nil {
		return nil, err
	}
	for v, err := range r.Verdicts() {
		if err == nil {
			err = c.Add(&v)
		}
		if err != nil {
			return nil, err
		}
	}
	s, err := c.Finish(articles)
	if err == nil {
		s.Requests, err = tally.CountRequests(r.asJudgeReport(), from, until, MaxDirections)
	}
	return (*Review)(s), err
}

// WriteText writes the statistics as text tables.
func (s *Statistics) WriteText(w io.Writer, options Text) error {
	return render.WriteStatistics((*tally.Statistics)(s), w, options)
}

// WriteJSON writes the statistics as one JSON object.
func (s *Statistics) WriteJSON(w io.Writer) error {
	return render.WriteCountsJSON((*tally.Statistics)(s), w)
}

// WriteText writes the review as text, with one table for each article.
func (s *Review) WriteText(w io.Writer, options Text) error {
	return render.WriteReview((*tally.Review)(s), w, options)
}

// WriteJSON writes the review as one JSON object.
func (s *Review) WriteJSON(w io.Writer) error {
	return render.WriteCountsJSON((*tally.Review)(s), w)
}

// WriteCSV writes the review as CSV. Cells are empty where the exports do not show the duties.
func (s *Review) WriteCSV(w io.Writer) error {
	return render.WriteReviewCSV((*tally.Review)(s), w)
}

// WritePage writes the review as one self-contained HTML file.
func (s *Review) WritePage(w io.Writer, language codebook.Language) error {
	return render.WriteHTMLReview((*tally.Review)(s), w, language)
}
