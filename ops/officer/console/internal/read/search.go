package read

import (
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/officer/console/internal/session"
	"example.org/hotline/ops/officer/console/internal/web"
	"example.org/hotline/ops/officer/words"
)

const (
	matchesPerView = 25
	// searchWait is how long a search reads old statements before it shows an incomplete result.
	searchWait = 300 * time.Millisecond
)

var searchTemplate = web.NewTemplate[*searchPage]("search")

// searchPage is the data of the results of a search.
type searchPage struct {
	Query        string
	Matches      []searchMatch
	Total        int
	Gaps         []string // what the search did not cover
	Reading      bool     // older statements are still being indexed
	Newer, Older string   // paths of the adjacent pages; "" if there is none
}

type searchMatch struct {
	words.Match
	Instrument string
	Heading    string
	With       string // the other parties, by name
}

// Badges returns the status and the precedence of the case.
func (m searchMatch) Badges() hotline.Urgency {
	return hotline.Urgency{Status: m.Status, Precedence: m.Precedence}
}

// MarkOf returns the label of an excerpt, or 0 if that of the match covers it.
func (m searchMatch) MarkOf(e words.Excerpt) hotline.TLP { return web.IfStricter(e.TLP, m.TLP) }

// searchView lists the cases, under all conventions, that match the words in the search box.
func searchView(r *web.Request) (*web.Response, error) {
	text := r.TypedWords("q")
	page := &searchPage{Query: text}
	result := searchTemplate.Show(r.Translate("search-box"), page)
	if strings.TrimSpace(text) == "" {
		return result, nil
	}
	skip, _ := strconv.Atoi(r.FormValue("skip")) // an invalid value shows the first page
	skip = max(0, skip)
	pageAt := func(skip int) string {
		return "/search?" + url.Values{"kept": {r.Site.Kept.Keep(text)}, "skip": {strconv.Itoa(skip)}}.Encode()
	}
	for _, i := range r.Sessions() {
		found, err := page.addMatches(r, i, text, skip)
		if err != nil {
			return nil, err
		}
		if found-skip > matchesPerView {
			page.Older = pageAt(skip + matchesPerView)
		}
	}
	if skip > 0 {
		page.Newer = pageAt(max(0, skip-matchesPerView))
	}
	slices.SortStableFunc(page.Matches, func(a, b searchMatch) int { return int(b.Last - a.Last) })
	return result, nil
}

// addMatches searches the log of one convention, and returns its total number of matches.
func (page *searchPage) addMatches(r *web.Request, i *session.Session, queryText string,
	skip int) (totalMatches int, err error) {
	query, err := i.ParseQuery(r.Book, queryText)
	if err != nil {
		return 0, err
	}
	done := false
	for began := time.Now(); !done && time.Since(began) < searchWait; {
		if done, err = i.Searcher.IndexOlderStatements(r.Context(), i.Session); err != nil {
			return 0, err
		}
	}
	found, err := i.Searcher.Find(r.Context(), i.Session, query, skip, matchesPerView)
	if err != nil {
		return 0, err
	}
	if !found.Complete || !done {
		page.Reading = page.Reading || !done
		i.ContinueIndexing()
	}
	p := r.Formatter()
	for _, m := range found.Matches {
		others := slices.DeleteFunc(slices.Clone(m.Parties), func(p hotline.Party) bool { return p == i.Party() })
		page.Matches = append(page.Matches, searchMatch{m, i.Name, p.MatchHeading(&m), p.PartyNames(others)})
	}
	page.Total += found.Total
	page.Gaps = append(page.Gaps, p.DescribeSearchGaps(found)...)
	return found.Total, nil
}

func handleSearch(r *web.Request) (*web.Response, error) { return r.KeepAndShow("/search", "q") }
