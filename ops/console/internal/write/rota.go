package write

import (
	"cmp"
	"net/url"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/console/internal/session"
	"example.org/hotline/ops/console/internal/web"
	"example.org/hotline/ops/officer"
)

func (r *request) newRotaForm(i *session.Session, way string, answers url.Values) (*rotaForm, error) {
	p, err := r.NewRotaPage(i, answers.Get("rota"))
	switch {
	case err != nil:
		return nil, err
	case !slices.Contains([]string{"cover", "successor", "turns", "table"}, way),
		way == "successor" && p.Rota.Name == "":
		return nil, officer.Say(hotline.CodeNotFound, "", "no-view")
	case !p.MayChange(p.Ladder.Seat):
		return nil, officer.Say(hotline.CodeRole, "", "rota-role")
	}
	return &rotaForm{RotaPage: p, Way: way, Form: answers}, nil
}

// rotaFormView shows a form with the answers of its link, or with those that a review has kept.
func rotaFormView(r *request, i *session.Session) (*web.Response, error) {
	answers, _ := url.ParseQuery(cmp.Or(r.Site.Kept.Find(r.FormValue("kept")), r.URL.RawQuery)) // skips bad parts
	f, err := r.newRotaForm(i, r.PathValue("way"), answers)
	if err != nil {
		return web.ErrorView(r.Request, err, answers.Get("table")), nil
	}
	if f.Way == "turns" && !answers.Has("from") {
		f.proposeTurns()
	}
	return r.renderRotaForm(f), nil
}

func (r *request) renderRotaForm(f *rotaForm) *web.Response {
	return &web.Response{Name: "rota-form", Title: r.Text("rota.title"), Data: f, Refused: f.Failure != nil}
}

// keepRotaForm returns an address that shows a form with these answers.
func (r *request) keepRotaForm(i *session.Session, way string, answers url.Values) string {
	return "/rota/" + i.Name + "/" + url.PathEscape(way) + "?kept=" + r.Site.Kept.Keep(answers.Encode())
}
