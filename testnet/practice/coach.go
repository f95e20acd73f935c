package practice

import (
	"bytes"
	"html/template"
	"net/http"
	"slices"
	"strconv"
	"sync"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
)

var templates = sync.OnceValue(func() *template.Template {
	return template.Must(template.ParseFS(files, "files/*.html"))
})

// Coach returns the handler for console.Options.Coach. The console admits the browser.
func (p *Practice) Coach() http.Handler {
	mux := http.NewServeMux()
	for _, name := range []string{"coach.js", "coach.css", "results.css"} {
		mux.HandleFunc("GET /practice/"+name, func(w http.ResponseWriter, r *http.Request) {
			http.ServeFileFS(w, r, files, "files/"+name)
		})
	}
	mux.HandleFunc("POST /practice/begin", func(w http.ResponseWriter, r *http.Request) {
		p.begunIn.CompareAndSwap(nil, new(speakerFor(r).Language()))
		http.Redirect(w, r, "/", http.StatusSeeOther)
	})
	mux.Handle("GET /practice/panel", serve(p, "panel.html", p.newPanel))
	mux.Handle("GET /practice/results", serve(p, "results.html", p.newResults))
	return mux
}

func speakerFor(r *http.Request) speaker {
	l, ok := codebook.ParseLanguage(r.FormValue("language"))
	if !ok {
		l = codebook.English
	}
	return speaker{codebook.Open(l)}
}

// serve answers with a template, whose data follow from the log.
func serve[T any](p *Practice, name string, data func(speaker, *progress) T) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		var page bytes.Buffer
		x, err := p.readProgress(r.Context())
		if err == nil {
			err = templates().ExecuteTemplate(&page, name, data(speakerFor(r), x))
		}
		if err != nil {
			http.Error(w, err.Error(), http.StatusServiceUnavailable)
			return
		}
		w.Header().Set("Content-Type", "text/html; charset=utf-8")
		_, _ = page.WriteTo(w) // an error means that the browser has left
	}
}

// panel is what stands above each page of the desk.
type panel struct {
	speaker
	Languages []*codebook.Book // to choose from; only before the beginning

	Task          task // "" after the last
	Number, Count string
	Previous      string // the number of the task before, which is done; "" for the first
	Successor     string
	MustWarnAgain bool
	Hints         []hint
	WaitsFor      string // the key of a text, if there are no hints
}

func (p *Practice) newPanel(s speaker, x *progress) *panel {
	page := &panel{speaker: s, Task: x.current(), Count: strconv.Itoa(len(tasks))}
	if p.begunIn.Load() == nil {
		for _, l := range codebook.Languages {
			page.Languages = append(page.Languages, codebook.Open(l))
		}
		return page
	}
	if page.Task == "" {
		return page
	}

	before := slices.Index(tasks, page.Task)
	page.Number = strconv.Itoa(before + 1)
	if before > 0 {
		page.Previous = strconv.Itoa(before)
	}
	page.Successor = p.successor
	page.Hints = x.hints(p.observer.Settings.Instrument())
	page.MustWarnAgain = x.mustWarn() && x.reported != 0 && !x.hasDraft
	page.WaitsFor = "wait-neighbour"
	if x.hasDraft {
		page.WaitsFor = "wait-colleague"
	}
	return page
}

// results is the page to print.
type results struct {
	speaker
	Officer, Day string
	Rows         []result
	Total        string // from the FLASH to the end of the last task; "" until then
	Limit        string // for the acknowledgement
	IsLate       bool
}

// result is one task. A time that is not known is "".
type result struct {
	Task              task
	Began, Done, Took string
}

func (p *Practice) newResults(s speaker, x *progress) *results {
	limit := hotline.Time(p.observer.Convention().Terms.Acknowledge.At(hotline.Flash))
	// Whole seconds are subtracted, so that each length agrees with the two times beside it.
	length := func(from, until hotline.Time) string {
		return s.Length(time.Duration(until/1000-from/1000) * time.Second)
	}
	clock := func(t hotline.Time) string { return t.Std().UTC().Format(time.TimeOnly) }

	page := &results{speaker: s, Officer: p.Officer().Name, Limit: length(0, limit)}
	var last hotline.Time
	for _, t := range tasks {
		row := result{Task: t}
		if done := x.done[t]; done != 0 {
			last = max(last, done)
			row.Done = clock(done)
		}
		if began := x.began(t); began != 0 {
			row.Began = clock(began)
			row.Took = length(began, x.done[t])
		}
		page.Rows = append(page.Rows, row)
	}
	if x.flash != nil {
		page.Day = x.flash.Time.Std().UTC().Format(time.DateOnly)
		page.IsLate = x.done[taskAcknowledge] > x.flash.Time+limit
	}
	if x.current() == "" {
		page.Total = length(x.flash.Time, last)
	}
	return page
}
