package read

import (
	"bytes"
	"io"
	"net/http"
	"net/url"
	"slices"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/ops/officer/board"
	"example.org/hotline/ops/officer/cases"
	"example.org/hotline/ops/officer/console/internal/session"
	"example.org/hotline/ops/officer/console/internal/web"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/flood"
	"example.org/hotline/ops/officer/report"
)

// printCase shows the page to print about a case.
func printCase(r *web.Request, i *session.Session) (*web.Response, error) {
	in, err := r.CaseFromURL()
	if err != nil {
		return nil, fault.Say(hotline.CodeNotFound, "", "no-view")
	}
	made, err := i.Reader().CaseReport(r.Context(), in, r.FormValue("notes") == "yes")
	if err != nil {
		return nil, err
	}
	return pageToPrint(r, made)
}

// printShift shows the page to print about the last day.
func printShift(r *web.Request, i *session.Session) (*web.Response, error) {
	since := i.Time() - hotline.Time((24 * time.Hour).Milliseconds())
	made, err := i.Reader().PeriodReport(r.Context(), since, r.FormValue("notes") == "yes")
	if err != nil {
		return nil, err
	}
	i.Reader().ReadBoard(r.Context(), &made.Open, cases.BoardRequest{Parts: board.UnsentPart, Unsent: flood.UnsentOf(i.Session)})
	return pageToPrint(r, made)
}

// pageToPrint sends a report as a document of its own. Its reader may need another language than
// the desk's, so its links change the language of that page alone.
func pageToPrint(r *web.Request, made *board.Report) (*web.Response, error) {
	book := bookToPrintIn(r)
	made.Summary = r.TypedWords("summary")
	var ceiling hotline.TLP
	if asked := r.FormValue("up-to"); asked != "" {
		n := slices.IndexFunc(report.Ceilings, func(label hotline.TLP) bool { return label.String() == asked })
		if n < 0 || made.Since == 0 {
			return nil, fault.Say(hotline.CodeNotFound, "", "no-view")
		}
		ceiling = report.Ceilings[n]
	}
	links := otherVersions(made, book, ceiling)
	var page bytes.Buffer
	err := report.WriteUpTo(&page, made, ceiling, book, links...)
	return documentToPrint(page.String(), report.Policy()), err
}

func bookToPrintIn(r *web.Request) *codebook.Book {
	if l, ok := codebook.ParseLanguage(r.FormValue("in")); ok {
		return r.Site.Book(l)
	}
	return r.Book
}

// documentToPrint sends a page without the desk's layout, under its own content security policy.
func documentToPrint(page, policy string) *web.Response {
	return &web.Response{Download: func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", "text/html; charset=utf-8")
		w.Header().Set("Content-Security-Policy", policy+"; frame-ancestors 'none'")
		_, _ = io.WriteString(w, web.WithoutFormMemory(page)) // an error means that the browser has left
	}}
}

// otherVersions links a report to those in other languages, with or without notes, and up to
// another label. ceiling is 0 for the whole report.
func otherVersions(made *board.Report, book *codebook.Book, ceiling hotline.TLP) (links []report.Link) {
	version := func(l codebook.Language, notes bool, ceiling hotline.TLP) string {
		q := url.Values{"in": {string(l)}}
		if notes {
			q.Set("notes", "yes")
		}
		if ceiling != 0 {
			q.Set("up-to", ceiling.String())
		}
		return "?" + q.Encode()
	}
	for _, l := range codebook.Languages {
		links = append(links, report.Link{URL: version(l, made.Notes, ceiling), Text: web.LanguageNames[l], Language: l})
	}
	own := book.Language()
	if ceiling != 0 {
		return append(links, report.Link{URL: version(own, false, 0), Text: book.Text("report.whole"), Language: own})
	}
	other := report.Link{URL: version(own, !made.Notes, 0), Text: book.Text("report.with-notes"), Language: own}
	if made.Notes {
		other.Text = book.Text("report.without-notes")
	}
	if made.KeepsNotes {
		links = append(links, other)
	}
	for _, label := range report.Ceilings {
		if made.Since != 0 && made.TLP < label {
			links = append(links, report.Link{URL: version(own, false, label), Language: own, IsWider: true,
				Text: book.Text("report.up-to", "label", book.Isolate(label.String()))})
		}
	}
	return links
}

func handleSummary(r *web.Request) (*web.Response, error) {
	return r.KeepAndShow(r.URL.Path, "summary")
}
