package query

import (
	"context"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/seq"
)

// The limits of the search in other cases. The second holds for each party, so that one that sends
// very many statements hides none of the others'.
const (
	otherCasesSpan    = 7 * 24 * 3600_000
	mostOtherPerParty = 32
)

// listingKinds lists the kinds that tell another party of sources and indicators.
var listingKinds = []hotline.Kind{hotline.KindAlert, hotline.KindAutomaticAlert, hotline.KindSupplement, hotline.KindProgress,
	hotline.KindFinal, hotline.KindInquiry, hotline.KindInformation, hotline.KindThirdPartyReport}

func otherCasesRequest(now hotline.Time) *desk.Request {
	return GatherRequest(desk.InboxRequest{Kinds: listingKinds, Since: max(0, now-otherCasesSpan)}, 0, MostReports)
}

// OtherCasesOf is [OtherCases] for a new statement. Only one that calls some traffic an attack is
// compared with accidents.
func OtherCasesOf(ctx context.Context, s *Log, h *hotline.Header, body hotline.Body, owners *history.Owners) history.OtherCases {
	if body == nil || !slices.Contains(listingKinds, h.Kind) {
		return history.OtherCases{}
	}
	whole, _ := ctx.Value(wholeListKey{}).([]hotline.TrafficRow)
	sources := seq.Map(whole, func(row hotline.TrafficRow) string { return row.Source })
	sought := history.SoughtIn(slices.Concat(casefile.Listed(body), sources))
	if !slices.Contains(accusingKinds, h.Kind) {
		sought.Sources = nil
	}

	found := OtherCases(ctx, s, sought, h.Status, owners)
	found.List = slices.DeleteFunc(found.List, func(x history.OtherCase) bool {
		return h.Case != nil && *x.Case == *h.Case || h.Re != nil && x.ID == *h.Re
	})
	return found
}

// OtherCases finds the recent cases that list one of some indicators, and those in which another
// party calls the traffic of a source an accident. A case counts if it is ACTUAL, or has the given
// status. It never fails, so that it cannot hold up a warning. owners may be nil.
func OtherCases(ctx context.Context, s *Log, sought history.Sought, status hotline.Status,
	owners *history.Owners) history.OtherCases {
	if sought.IsEmpty() {
		return history.OtherCases{}
	}
	ctx, act := desk.BeginAct(ctx)
	defer act.End()
	ctx, cancel := context.WithTimeout(ctx, AdvisoryTimeout)
	defer cancel()
	entries, _, err := s.openNewestOfEachParty(ctx, otherCasesRequest(s.Time()), mostOtherPerParty)
	if err != nil {
		return history.OtherCases{Unread: true}
	}
	entries = slices.DeleteFunc(entries, func(e *history.Entry) bool {
		return e.Code != "" || e.Case == nil || e.Body == nil || e.Status != hotline.Actual && e.Status != status
	})

	// Retractions take a further round trip, so they are read only for the cases that match.
	var matching []*history.Case
	var items []*desk.InboxItem
	for _, inCase := range seq.Group(entries, func(e *history.Entry) hotline.CaseID { return *e.Case }) {
		slices.Reverse(inCase)
		if c := history.New(*inCase[0].Case, s.Party(), inCase); sought.In(c, owners, s.Time()) != nil {
			matching = append(matching, c)
			items = append(items, seq.Map(inCase, func(e *history.Entry) *desk.InboxItem { return &e.InboxItem })...)
		}
	}
	found := history.OtherCases{Unread: s.MarkRetracted(ctx, items...) != nil}
	for _, c := range matching {
		found.List = append(found.List, sought.In(c, owners, s.Time())...)
	}
	return found
}
