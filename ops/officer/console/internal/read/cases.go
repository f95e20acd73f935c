package read

import (
	"cmp"
	"maps"
	"net/url"
	"slices"
	"strconv"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/officer/cases"
	"example.org/hotline/ops/officer/console/internal/web"
	"example.org/hotline/ops/officer/history"
)

const (
	casesPerView = 30
	// floodMargin is how many cases beyond a page are searched for those of the page's floods.
	floodMargin = 256
)

var casesTemplate = web.NewTemplate[*caseList]("cases")

// caseList is one page of the list of cases.
type caseList struct {
	Cases        []caseLine
	Filter       cases.CaseFilter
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
	l.Filter = cases.CaseFilter{Open: l.Show == "open", Ended: l.Show == "ended",
		Party: hotline.Party(r.FormValue("party")), Status: hotline.StatusByName(r.FormValue("status"))}
	skip := r.PaginationOffset()
	for _, i := range r.Sessions() {
		lines, list := listCases(i, l.Filter, skip+casesPerView+floodMargin)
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
	all := l.Cases
	l.Cases, l.Last = pageOfCases(all, skip, nil)
	l.Cases, l.First = addTitlesAndDuties(r, l.Cases), skip+1
	// Only the requests show which acts are rounds of one flood, and the titles have fetched those.
	if began := floodsOf(r, all, l.Cases); len(began) > 0 {
		l.Cases, l.Last = pageOfCases(all, skip, began)
		l.Cases = addTitlesAndDuties(r, l.Cases)
	}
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

// floodsOf is [history.Floods] for all conventions. It knows the requests of the attacks that go
// on, and those that have given the entries of a page their titles.
func floodsOf(r *web.Request, all, page []caseLine) map[hotline.CaseID]hotline.Time {
	began := map[hotline.CaseID]hotline.Time{}
	for _, i := range r.Sessions() {
		var opened []history.OpenedCase
		for _, c := range all {
			if c.in != i || c.File.Batch(i.Party()).Issued == 0 {
				continue
			}
			body := c.File.Opening().Body
			isOnPage := slices.ContainsFunc(page, func(x caseLine) bool { return x.ID == c.ID })
			if body == nil && isOnPage {
				if request := i.CachedStatement(r.Context(), c.Subject); request != nil {
					body = request.Body
				}
			}
			opened = append(opened, history.OpenedCase{File: c.File, Body: body, Title: history.TitleOf(body)})
		}
		maps.Copy(began, history.Floods(opened, i.Party()))
	}
	return began
}

// pageOfCases returns a page of entries that begins at a case, and the position of the case after
// it. A flood is one entry, at the place of its newest case. began comes from floodsOf.
func pageOfCases(all []caseLine, skip int, began map[hotline.CaseID]hotline.Time) (page []caseLine, end int) {
	type flood struct {
		instrument string
		issued     hotline.Time
	}
	newest := map[flood]*caseLine{}
	var entries []*caseLine
	all, end = slices.Clone(all), len(all)
	for n := range all {
		c := &all[n]
		key := flood{c.Instrument, cmp.Or(began[c.ID], c.File.Batch(c.in.Party()).Issued)}
		isOfFlood := key.issued != 0 && len(c.Attacks) > 0
		if first := newest[key]; isOfFlood && first != nil {
			first.join(c)
			continue
		} else if isOfFlood {
			newest[key] = c
		}
		if n >= skip && len(entries) == casesPerView {
			end = min(end, n)
		} else if n >= skip {
			entries = append(entries, c)
		}
	}
	for _, c := range entries {
		page = append(page, *c)
	}
	return page, end
}

// caseListURL returns the path of another tab or page of the list, with the same filters.
func caseListURL(r *web.Request, tab string, offset int) string {
	q := url.Values{"show": {tab}, "party": {r.FormValue("party")}, "status": {r.FormValue("status")}}
	if offset > 0 {
		q.Set("skip", strconv.Itoa(offset))
	}
	return (&url.URL{Path: "/cases", RawQuery: web.EncodeQuery(q)}).String()
}
