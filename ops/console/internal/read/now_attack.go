package read

import (
	"net/url"

	"example.org/hotline/ops/console/internal/session"
	"example.org/hotline/ops/console/internal/web"
	"example.org/hotline/ops/officer/view"
)

// attackRow is an attack that goes on, as Now lists it.
type attackRow struct {
	view.Attack
	view.Standing
	Instrument  string
	Title, Path string
	Further     int    // attacks with the same parties that have no row
	FurtherPath string // lists them
}

func newAttackRow(r *web.Request, i *session.Session, a view.Attack) attackRow {
	p := r.Formatter()
	row := attackRow{Attack: a, Standing: p.Standing(a.File, i.Party(), a.Movers, a.Move), Instrument: i.Name,
		Title: r.Translate("case-untitled"), Path: i.CaseURL(a.ID), Further: a.Count - 1}
	if a.Header != nil {
		row.Title = p.CaseTitle(a.Header, a.Body, i.Party())
	}
	filter := url.Values{"show": {"open"}}
	if len(a.Parties) == 1 {
		filter.Set("party", string(a.Parties[0]))
	}
	row.FurtherPath = "/cases?" + filter.Encode()
	return row
}
