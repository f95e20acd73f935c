package console

import (
	"slices"
	"strconv"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/officer"
)

// dismissHits first lists the selected hits, because dismissing cannot be undone. It dismisses them
// when the officer confirms that list.
func dismissHits(r *request) (*response, error) {
	if err := r.parseForm(); err != nil {
		return nil, err
	}
	i, f, err := r.sessionAndHitFilter()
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
	d := &hitsPage{hitFilter: f, MayRead: true}
	for n := range hits {
		d.Confirm = append(d.Confirm, hits[n].Key)
	}
	if r.PostForm.Get("do") != "dismiss" && len(hits) > 0 {
		d.addHitGroups(r, i, hits, false)
		return &response{Name: "hits", Title: r.translate("hits-dismiss"), Data: d}, nil
	}
	dismissed, err := i.Connection().DismissHits(r.Context(), d.Confirm)
	i.noteSigning()
	if err != nil && len(dismissed) > 0 {
		cause := officer.Explain(err)
		return nil, officer.Say(hotline.Code(cause.Code), cause.Next, "some-dismissed",
			"count", len(dismissed), "total", len(hits))
	}
	f.Rule = "" // The rule may have no hits left, so stop filtering by it.
	return redirect(f.Path() + "&dismissed=" + strconv.Itoa(len(dismissed))), err
}
