package query

import (
	"context"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/indicators"
	"example.org/hotline/ops/officer/history"
)

type wholeListKey struct{}

// WithWholeList returns a context for the review of a statement that has only a sample of rows.
func WithWholeList(ctx context.Context, rows []hotline.TrafficRow) context.Context {
	return context.WithValue(ctx, wholeListKey{}, rows)
}

// AnnouncedIn is [Announced] for the traffic that a new statement calls an attack.
func AnnouncedIn(ctx context.Context, s *Log, h *hotline.Header, body hotline.Body, owners *history.Owners) history.Announced {
	if body == nil || !slices.Contains(accusingKinds, h.Kind) {
		return history.Announced{}
	}
	sample := history.TrafficOf(body)
	whole, _ := ctx.Value(wholeListKey{}).([]hotline.TrafficRow)
	rows := slices.Concat(sample.Rows, whole)
	for _, network := range indicators.Networks(casefile.Listed(body)) {
		source := network.Addr().String()
		hasRow := slices.ContainsFunc(rows, func(row hotline.TrafficRow) bool { return row.Source == source })
		if network.IsSingleIP() && !hasRow {
			rows = append(rows, hotline.TrafficRow{Source: source, First: h.Detected})
		}
	}
	a := Announced(ctx, s, rows, h.Status, owners)
	a.IsSample = sample.Omitted > 0 && len(whole) == 0
	return a
}

// Announced finds the standing advance notices that match some traffic. A notice counts if it is
// ACTUAL, or has the status of the traffic. It never fails, so that it cannot hold up a warning.
// owners may be nil.
func Announced(ctx context.Context, s *Log, rows []hotline.TrafficRow, status hotline.Status,
	owners *history.Owners) (a history.Announced) {
	if len(rows) == 0 {
		return a
	}
	ctx, act := desk.BeginAct(ctx)
	defer act.End()
	ctx, cancel := context.WithTimeout(ctx, AdvisoryTimeout)
	defer cancel()
	entries, older, err := s.NewestOfEachParty(ctx, hotline.KindAdvanceNotice)
	if err != nil {
		return history.Announced{Unread: true}
	}
	var items []*desk.InboxItem
	for i := range entries {
		e := &entries[i]
		if e.Status != hotline.Actual && e.Status != status {
			continue
		}
		if n := history.MatchNotice(e, rows, s.Time(), owners); n != nil {
			a.Notices = append(a.Notices, *n)
			items = append(items, &e.InboxItem)
		}
	}
	a.Unread = s.MarkRetracted(ctx, items...) != nil
	a.Notices = slices.DeleteFunc(a.Notices, func(n history.Notice) bool { return n.Retracted != nil })
	if owners == nil {
		return a
	}
	for _, row := range rows {
		for _, p := range owners.Of(history.Addr(row.Source)) {
			if older[p] > 0 {
				a.Older = history.SortedParties(append(a.Older, p))
			}
		}
	}
	return a
}
