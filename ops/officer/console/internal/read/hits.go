package read

import (
	"cmp"
	"fmt"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/officer/console/internal/session"
	"example.org/hotline/ops/officer/console/internal/web"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/sensor"
)

var hitsTemplate = web.NewTemplate[*hitsPage]("hits")

// hitsPage is the queue of hits, or those of them that the officer is about to dismiss.
type hitsPage struct {
	hitFilter
	Desks      []hitTab // the conventions, if there are several
	Tabs       []hitTab
	Groups     []hitGroup
	Waiting    int    // hits in the queue, whatever the filter
	Matching   int    // hits that the filter selects, including collapsed ones
	Lost       uint64 // hits that a full queue has refused
	News       string // a message that says how many hits were just dismissed
	Outdated   bool   // see web.Request.MayBeOutdated
	MayRead    bool
	MayDismiss bool
	Confirm    []string // keys of the hits that the officer is about to dismiss
	Seen       []string // the extent of each of them as shown
}

// hitFilter selects the hits that the table shows.
type hitFilter struct {
	Instrument string
	Tab        string // outbound, inbound, other, or "" for all
	Words      string
	Rule       string // if set, only the hits with just these rules are shown, all of them
	kept       string // names Words in an address
}

// Path returns the path of the table with this filter.
func (f hitFilter) Path() string {
	return "/hits?" + web.EncodeQuery(url.Values{"instrument": {f.Instrument}, "tab": {f.Tab}, "kept": {f.kept}, "rule": {f.Rule}})
}

type hitTab struct {
	Label, Path string
	Count       int
	Current     bool
}

// hitGroup is the hits with the same rules and direction.
type hitGroup struct {
	Rule, Direction string
	Outbound        bool
	Selectable      bool // the officer can tick its hits, to dismiss them
	Count           int
	FirstKey        string
	Keys            string // the keys of all hits in the group, including collapsed ones
	Rows            []*web.HitRow
	All             string // path that shows the folded hits, or ""
}

// maxGroupRows limits the hits that a group shows in the unfiltered table.
const maxGroupRows = 3

// sessionAndHitFilter returns the convention that a request names, or the first in which hits wait.
func sessionAndHitFilter(r *web.Request) (*session.Session, hitFilter, error) {
	f := hitFilter{Instrument: r.FormValue("instrument"), Tab: r.FormValue("tab"), Words: r.TypedWords("q"), Rule: r.FormValue("rule")}
	f.kept = r.Site.Kept.Keep(f.Words)
	sessions := r.Sessions()
	for _, i := range sessions {
		if i.KnownStatus().Triage > 0 {
			f.Instrument = cmp.Or(f.Instrument, i.Name)
		}
	}
	f.Instrument = cmp.Or(f.Instrument, sessions[0].Name)
	r.SetPathValue("instrument", f.Instrument)
	i, err := r.SessionFromURL()
	return i, f, err
}

// hitsView shows the hits that wait for a person.
func hitsView(r *web.Request) (*web.Response, error) {
	i, f, err := sessionAndHitFilter(r)
	if err != nil {
		return nil, err
	}
	d := &hitsPage{hitFilter: f, MayRead: i.Profile().MayTriage(),
		MayDismiss: i.Self.Has(hotline.Operator, hotline.Releaser)}
	v := hitsTemplate.Show(r.Translate("nav-hits"), d)
	if !d.MayRead {
		return v, nil
	}
	hits, lost, err := i.Reader().Hits(r.Context())
	if err != nil {
		return nil, err
	}
	d.Waiting, d.Lost = len(hits), lost
	d.Outdated = r.MayBeOutdated()
	if n, err := strconv.ParseUint(r.FormValue("dismissed"), 10, 16); err == nil {
		d.News = r.Translate("hits-dismissed", "count", strconv.FormatUint(n, 10))
	}
	hits = slices.DeleteFunc(officer.FilterHits(hits, f.Words), func(h hotline.Hit) bool {
		return f.Rule != "" && sensor.RulesOfHit(&h) != f.Rule
	})
	d.addTabs(r, hits)
	hits = slices.DeleteFunc(hits, func(h hotline.Hit) bool { return f.Tab != "" && tabForHit(&h) != f.Tab })
	d.Matching = len(hits)
	d.addHitGroups(r, i, hits, f.Words == "" && f.Rule == "")
	return v, nil
}

func tabForHit(h *hotline.Hit) string {
	if h.Direction == hotline.HitOutbound || h.Direction == hotline.HitInbound {
		return h.Direction.String()
	}
	return "other"
}

func (d *hitsPage) addTabs(r *web.Request, hits []hotline.Hit) {
	counts := map[string]int{"": len(hits)}
	for n := range hits {
		counts[tabForHit(&hits[n])]++
	}
	for _, tab := range []string{"", "outbound", "inbound", "other"} {
		f := d.hitFilter
		if f.Tab = tab; counts[tab] > 0 || tab != "other" || d.Tab == tab {
			d.Tabs = append(d.Tabs, hitTab{r.TranslateFormText("hits-" + cmp.Or(tab, "all")), f.Path(),
				counts[tab], d.Tab == tab})
		}
	}
	for _, i := range r.Sessions() {
		if status := i.CurrentStatus().Status; status != nil && len(r.Site.Sessions) > 1 {
			d.Desks = append(d.Desks,
				hitTab{i.Name, hitFilter{Instrument: i.Name}.Path(), int(status.Triage), i.Name == d.Instrument})
		}
	}
}

// addHitGroups adds the table. If folded is set, a large group shows only its newest hits.
func (d *hitsPage) addHitGroups(r *web.Request, i *session.Session, hits []hotline.Hit, folded bool) {
	asked := i.Reader().FindDraftInquiries(r.Context(), hits)
	adopted := i.Log().AdoptedHits(r.Context(), hits)
	for _, list := range officer.GroupHits(hits) {
		first := &list[0]
		g := hitGroup{Rule: sensor.RulesOfHit(first), Count: len(list), Outbound: first.Direction == hotline.HitOutbound,
			Direction: r.TranslateFormText("hits-" + tabForHit(first)), Selectable: d.MayDismiss, FirstKey: first.Key}
		if tabForHit(first) == "other" {
			g.Direction = codebook.Sentence(r.Word(codebook.HitDirections, first.Direction.String()))
		}
		for n := range list {
			g.Keys += list[n].Key + " "
		}
		if folded && len(list) > maxGroupRows+1 {
			list, g.All = list[:maxGroupRows], hitFilter{Instrument: d.Instrument, Tab: tabForHit(first), Rule: g.Rule}.Path()
		}
		for n := range list {
			row := r.NewHitRow(&list[n])
			row.Adopted = r.NewAdoptionLink(i, adopted[row.Key])
			if d.Confirm == nil {
				row.Steps = actionsForHit(r, i, &list[n], asked[list[n].Key], n == 0 && row.Adopted == nil)
			}
			g.Rows = append(g.Rows, row)
		}
		d.Groups = append(d.Groups, g)
	}
}

// actionsForHit returns what this officer can do about a hit. inquiryDraft is the drafted inquiry
// about it, or nil. Only the first hit of a group can have a main button.
func actionsForHit(r *web.Request, i *session.Session, h *hotline.Hit, inquiryDraft *history.Draft,
	isFirst bool) (list []web.HitStep) {
	if inquiryDraft != nil {
		return []web.HitStep{{Label: r.Translate("hits-asked", "officer",
			i.Profile().Author(r.Book, i.Party(), inquiryDraft.Next())),
			Path: "/statement/" + i.Name + "/" + inquiryDraft.Statement.ID.String()}}
	}
	if i.MaySignKind(hotline.KindAssessment) {
		list = append(list, web.HitStep{Label: r.Translate("hits-report"), Path: i.DoorURL(h),
			Main: isFirst && (h.Direction == hotline.HitOutbound || h.SeenFrom() != nil)})
	}
	return list
}

// dismissHits first lists the selected hits, because dismissing cannot be undone. It dismisses them
// when the officer confirms that list.
func dismissHits(r *web.Request) (*web.Response, error) {
	i, f, err := sessionAndHitFilter(r)
	if err != nil {
		return nil, err
	}
	hits, _, err := i.Reader().Hits(r.Context())
	if err != nil {
		return nil, err
	}
	selected := map[string]bool{}
	for _, key := range strings.Fields(strings.Join(r.PostForm["key"], " ")) {
		selected[key] = true
	}
	hits = slices.DeleteFunc(hits, func(h hotline.Hit) bool { return !selected[h.Key] })
	if r.PostForm.Get("do") != "dismiss" && len(hits) > 0 {
		return confirmDismissal(r, i, f, hits, ""), nil
	}
	var keys []string
	var grown []hotline.Hit
	seen := strings.Fields(r.PostForm.Get("seen"))
	for _, h := range hits {
		if slices.Contains(seen, extentOfHit(&h)) {
			keys = append(keys, h.Key)
		} else {
			grown = append(grown, h)
		}
	}
	dismissed, err := i.Connection().DismissHits(r.Context(), keys)
	i.NoteSigning()
	if err != nil && len(dismissed) > 0 {
		cause := fault.Explain(err)
		return nil, fault.Say(hotline.Code(cause.Code), cause.Next, "some-dismissed",
			"count", len(dismissed), "total", len(hits))
	}
	if err == nil && len(grown) > 0 {
		return confirmDismissal(r, i, f, grown, r.TranslateFormText("dismiss-grown")), nil
	}
	f.Rule = "" // The rule may have no hits left, so stop filtering by it.
	return web.Redirect(f.Path() + "&dismissed=" + strconv.Itoa(len(dismissed))), err
}

func confirmDismissal(r *web.Request, i *session.Session, f hitFilter, hits []hotline.Hit, news string) *web.Response {
	d := &hitsPage{hitFilter: f, MayRead: true, News: news}
	for n := range hits {
		d.Confirm, d.Seen = append(d.Confirm, hits[n].Key), append(d.Seen, extentOfHit(&hits[n]))
	}
	d.addHitGroups(r, i, hits, false)
	return hitsTemplate.Show(r.Translate("hits-dismiss"), d)
}

// extentOfHit returns a word that changes when a rule or a victim joins a hit.
func extentOfHit(h *hotline.Hit) string {
	return fmt.Sprintf("%.12s-%d-%d", h.Key, len(h.Signatures), h.ToTotal)
}

func handleHitFilter(r *web.Request) (*web.Response, error) { return r.KeepAndShow("/hits", "q") }
