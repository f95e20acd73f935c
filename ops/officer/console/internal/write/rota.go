package write

import (
	"cmp"
	"net/url"
	"slices"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/rota"
	"example.org/hotline/ops/officer/console/internal/planner"
	"example.org/hotline/ops/officer/console/internal/session"
	"example.org/hotline/ops/officer/console/internal/web"
	"example.org/hotline/ops/officer/fault"
)

var rotaFormTemplate = web.NewTemplate[*rotaFormPage]("rota-form")

// rotaFormPage shows a rotaForm.
type rotaFormPage struct {
	*rotaForm
	Heading, Purpose string
	Today            string
	From, Until      minuteField
	Hours, Order     optionGroup
	Times, Length    optionGroup
}

// minuteField is the data of the part "rota-minute": a field for a date and a time.
type minuteField struct {
	Name, Label, Value string
	Wrong              bool
}

// officerMenu is the data of the part "rota-menu".
type officerMenu struct {
	Liaisons, Others []string
	Chosen           string
}

// Menu returns the menu of all officers who can be on call.
func (f *rotaForm) Menu(chosen string) officerMenu {
	return officerMenu{f.Liaisons(f.Ladder.Seat), f.Others(), chosen}
}

// OneOf returns a field that takes one of these values.
func (f *rotaForm) OneOf(field string, values []string) optionGroup {
	g := optionGroup{Name: field, Required: true}
	for _, value := range values {
		g.Options = append(g.Options, web.Option{Value: value, Text: value, Chosen: f.Has(field, value)})
	}
	return g
}

// Columns returns the table's columns of officers, if a person must choose from them.
func (f *rotaForm) Columns() []planner.Column { return f.OfficerColumns(f.Form.Get("table")) }

// Places returns the officers who take turns, and empty places for more.
func (f *rotaForm) Places() []string {
	chosen := rota.Without(f.Form["officer"], "")
	return append(chosen, make([]string, max(2, len(f.Liaisons(f.Ladder.Seat))-len(chosen)))...)
}

// Others returns the officers who can be woken, but cannot acknowledge.
func (f *rotaForm) Others() []string { return rota.Without(f.Eligible(), f.Liaisons(f.Ladder.Seat)...) }

// Has reports whether a value is among the answers to a field.
func (f *rotaForm) Has(field, value string) bool { return slices.Contains(f.Form[field], value) }

// Wrong reports whether the refusal is about a field.
func (f *rotaForm) Wrong(field string) bool { return f.Failure != nil && f.Failure.Field == field }

// Asks reports whether the form shows a question that only a refusal brings up.
func (f *rotaForm) Asks(field string) bool { return f.Wrong(field) || f.Form.Has(field) }

// WithoutChannels returns the officers for whose channels the form asks.
func (f *rotaForm) WithoutChannels() []string {
	return slices.DeleteFunc(f.Eligible(), func(name string) bool { return !f.Asks(planner.ChannelsField + name) })
}

// ChannelsOf offers an officer the channels that the ladders name, in their order.
func (f *rotaForm) ChannelsOf(officer string) optionGroup {
	var names []string
	for _, l := range f.Ladders {
		for _, c := range l.Contacts {
			names = append(names, rota.Without(c.Channels, names...)...)
		}
	}
	g := f.OneOf(planner.ChannelsField+officer, names)
	g.Many, g.Required = true, false
	return g
}

func (r *request) newRotaForm(i *session.Session, way string, answers url.Values) (*rotaForm, error) {
	p, err := r.NewRotaPage(i, answers.Get("rota"))
	switch {
	case err != nil:
		return nil, err
	case !slices.Contains([]string{"cover", "successor", "update", "turns", "table"}, way),
		(way == "successor" || way == "update") && p.Rota.Name == "":
		return nil, fault.Say(hotline.CodeNotFound, "", "no-view")
	case !p.MayChange(p.Ladder.Seat):
		return nil, fault.Say(hotline.CodeRole, "", "rota-role")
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
	text := func(name string) string { return r.Text(codebook.Key("rota." + name)) }
	minute := func(name string) minuteField { return minuteField{name, text(name), f.Form.Get(name), f.Wrong(name)} }
	oneOf := func(field string, values ...string) optionGroup {
		g := f.OneOf(field, values)
		for n, o := range g.Options {
			g.Options[n].Text = text(field + "-" + o.Value)
		}
		return g
	}
	now := planner.Local(f.Now, f.Zone)
	d := &rotaFormPage{rotaForm: f, Heading: text(f.Way), Purpose: text(f.Way + "-means"), Today: now.Format(time.DateOnly),
		From: minute("from"), Until: minute("until"),
		Hours: oneOf("hours", "8", "12", "24", "168"), Order: f.OneOf("order", []string{"day", "month"}),
		Times: oneOf("times", "start", "end"), Length: oneOf("length", "day", "next")}
	if f.Way == "turns" {
		d.From.Label = r.Text("rota.first-turn")
	} else {
		d.From.Value = cmp.Or(d.From.Value, now.Format(web.LocalMinute))
	}
	// The officer may correct the table instead of answering these.
	d.Order.Required, d.Times.Required, d.Length.Required = false, false, false
	for n, o := range d.Order.Options {
		d.Order.Options[n].Text = text(o.Value + "-first")
	}
	v := rotaFormTemplate.Show(r.Text("rota.title"), d)
	v.Refused = f.Failure != nil
	return v
}

// keepRotaForm returns an address that shows a form with these answers.
func (r *request) keepRotaForm(i *session.Session, way string, answers url.Values) string {
	return "/rota/" + i.Name + "/" + url.PathEscape(way) + "?kept=" + r.Site.Kept.Keep(answers.Encode())
}
