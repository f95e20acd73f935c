package console

import (
	"fmt"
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
	if r.PostForm.Get("do") != "dismiss" && len(hits) > 0 {
		return r.confirmDismissal(i, f, hits, ""), nil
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
	i.noteSigning()
	if err != nil && len(dismissed) > 0 {
		cause := officer.Explain(err)
		return nil, officer.Say(hotline.Code(cause.Code), cause.Next, "some-dismissed",
			"count", len(dismissed), "total", len(hits))
	}
	if err == nil && len(grown) > 0 {
		return r.confirmDismissal(i, f, grown, r.translateFormText("dismiss-grown")), nil
	}
	f.Rule = "" // The rule may have no hits left, so stop filtering by it.
	return redirect(f.Path() + "&dismissed=" + strconv.Itoa(len(dismissed))), err
}

func (r *request) confirmDismissal(i *conventionSession, f hitFilter, hits []hotline.Hit, news string) *response {
	d := &hitsPage{hitFilter: f, MayRead: true, News: news}
	for n := range hits {
		d.Confirm, d.Seen = append(d.Confirm, hits[n].Key), append(d.Seen, extentOfHit(&hits[n]))
	}
	d.addHitGroups(r, i, hits, false)
	return &response{Name: "hits", Title: r.translate("hits-dismiss"), Data: d}
}

// extentOfHit returns a word that changes when a rule or a victim joins a hit.
func extentOfHit(h *hotline.Hit) string {
	return fmt.Sprintf("%.12s-%d-%d", h.Key, len(h.Signatures), h.ToTotal)
}
