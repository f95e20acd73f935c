package read

import (
	"bytes"
	"maps"
	"net/url"

	"example.org/hotline/hotline/codebook"
	"example.org/hotline/ops/officer/console/internal/session"
	"example.org/hotline/ops/officer/console/internal/web"
	"example.org/hotline/ops/officer/figures"
)

// figuresView shows the response times as a page to print, or sends them as CSV. Without the name
// of a convention it shows the first.
func figuresView(r *web.Request) (*web.Response, error) {
	name := r.FormValue("instrument")
	if all := r.Sessions(); name == "" && len(all) > 0 {
		name = all[0].Name
	}
	r.SetPathValue("instrument", name)
	i, err := r.SessionFromURL()
	if err != nil {
		return nil, err
	}
	f, err := readFigures(r, i)
	if err != nil {
		return nil, err
	}

	var out bytes.Buffer
	if r.FormValue("format") == "csv" {
		first, last := f.Days()
		name := "response-times-" + f.Status.String() + "-" + first + "-" + last + ".csv"
		err := figures.WriteCSV(&out, f)
		return r.Attachment(name, out.Bytes()), err
	}
	book := bookToPrintIn(r)
	err = figures.WriteHTML(&out, f, book, figuresControls(f, name, book))
	return documentToPrint(out.String(), figures.Policy()), err
}

func readFigures(r *web.Request, i *session.Session) (*figures.Figures, error) {
	if id := r.FormValue("exercise"); id != "" {
		return figures.ReadExercise(r.Context(), i.Reader(), id)
	}
	period, err := figures.ParsePeriod(r.FormValue("month"), r.FormValue("from"), r.FormValue("to"), i.Time())
	if err != nil {
		return nil, err
	}
	return figures.Read(r.Context(), i.Reader(), period)
}

// figuresControls links the figures to other months, other languages and the CSV.
func figuresControls(f *figures.Figures, instrument string, book *codebook.Book) *figures.Controls {
	own := book.Language()
	c := &figures.Controls{Hidden: map[string]string{"instrument": instrument, "in": string(own)}}
	addLink := func(text string, in codebook.Language, q url.Values, key, value string) {
		q = maps.Clone(q)
		q.Set(key, value)
		c.Links = append(c.Links, figures.Link{URL: "/figures?" + q.Encode(), Text: text, Language: in})
	}

	q := url.Values{"instrument": {instrument}, "in": {string(own)}}
	if f.Exercise != nil {
		q.Set("exercise", f.Exercise.ID.String())
	} else {
		for _, month := range f.MonthsAround(f.Made) {
			addLink(book.Text("figures.month", "month", month), own, q, "month", month)
		}
		c.First, c.Last = f.Days()
		q.Set("from", c.First)
		q.Set("to", c.Last)
	}

	addLink(book.Text("figures.csv"), own, q, "format", "csv")
	for _, l := range codebook.Languages {
		addLink(web.LanguageNames[l], l, q, "in", string(l))
	}
	return c
}
