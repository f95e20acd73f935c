package read

import (
	"cmp"
	"net/url"
	"slices"
	"strconv"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/console/internal/web"
	"example.org/hotline/ops/officer"
)

const casesPerView = 30

var casesTemplate = web.NewTemplate[*caseList]("cases")

// caseList is one page of the list of cases.
type caseList struct {
	Cases        []caseLine
	Filter       officer.CaseFilter
	Show         string // the chosen tab: "", open or ended
	Tabs         []web.Tab
	Parties      []hotline.Party
	Statuses     []hotline.Status
	First, Last  int // positions of the page's first and last case, from 1
	Total        int
	Partial      bool // older cases are not indexed yet
	Unread       bool // there are more cases with attacks than the desk reads
	Outdated     bool // see web.Request.MayBeOutdated
	Newer, Older string
}

// casesView lists the cases of all conventions, those with the newest statement first.
func casesView(r *web.Request) (*web.Response, error) {
	l := &caseList{Show: r.FormValue("show"),
		Statuses: []hotline.Status{hotline.Actual, hotline.Exercise, hotline.Test}}
	l.Filter = officer.CaseFilter{Open: l.Show == "open", Ended: l.Show == "ended",
		Party: hotline.Party(r.FormValue("party")), Status: hotline.StatusByName(r.FormValue("status"))}
	skip := r.PaginationOffset()
	for _, i := range r.Sessions() {
		lines, list := listCases(i, l.Filter, skip+casesPerView)
		l.Cases, l.Total, l.Partial = append(l.Cases, lines...), l.Total+list.Total, l.Partial || !list.Whole
		l.Unread = l.Unread || i.CurrentStatus().UnreadCases > 0
		for _, m := range i.Convention().Parties {
			if m.Party != i.Party() && !slices.Contains(l.Parties, m.Party) {
				l.Parties = append(l.Parties, m.Party)
			}
		}
	}
	slices.SortFunc(l.Parties, r.CompareByName())
	slices.SortStableFunc(l.Cases, func(x, y caseLine) int { return cmp.Compare(y.Changed, x.Changed) })
	if skip >= l.Total { // show the last page instead of an empty one
		skip = max(0, l.Total-1) / casesPerView * casesPerView
	}
	l.Cases = addTitlesAndDuties(r, l.Cases[skip:min(skip+casesPerView, len(l.Cases))])
	l.First, l.Last = skip+1, skip+len(l.Cases)
	if skip > 0 {
		l.Newer = caseListURL(r, l.Show, max(0, skip-casesPerView))
	}
	if l.Last < l.Total {
		l.Older = caseListURL(r, l.Show, l.Last)
	}
	l.Tabs = []web.Tab{
		{Path: caseListURL(r, "", 0), Label: r.Translate("cases-all"), Current: !l.Filter.Open && !l.Filter.Ended},
		{Path: caseListURL(r, "open", 0), Label: r.Translate("cases-open"), Current: l.Filter.Open},
		{Path: caseListURL(r, "ended", 0), Label: r.Translate("cases-ended"), Current: l.Filter.Ended}}
	l.Outdated = r.MayBeOutdated()
	return casesTemplate.Show(r.Translate("cases"), l), nil
}

// caseListURL returns the path of another tab or page of the list, with the same filters.
func caseListURL(r *web.Request, tab string, offset int) string {
	q := url.Values{"show": {tab}, "party": {r.FormValue("party")}, "status": {r.FormValue("status")}}
	if offset > 0 {
		q.Set("skip", strconv.Itoa(offset))
	}
	return (&url.URL{Path: "/cases", RawQuery: web.EncodeQuery(q)}).String()
}
