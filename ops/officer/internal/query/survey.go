package query

import (
	"context"
	"net/netip"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer/internal/failure"
	"example.org/hotline/ops/officer/internal/history"
	"example.org/hotline/ops/officer/internal/needs"
	"example.org/hotline/ops/officer/internal/seq"
	"example.org/hotline/ops/officer/view"
)

// Survey fetches what the bodies of a message must be compared with. The lists of networks and
// other cases are needed only if the bodies hold addresses or host names.
func (s *Gatherer) Survey(ctx context.Context, known *history.Known, h *hotline.Header, bodies ...hotline.Body) error {
	if err := s.linkTrail(ctx, known, h); err != nil {
		return err
	}
	c, rows, mentions := known.Case, known.Case.Rows(), false
	known.Blind = !(&desk.Officer{Roles: s.Self.Roles}).MayRead()
	var addresses []netip.Addr
	for _, b := range bodies {
		more, networks := history.Mentions(b)
		addresses, rows = append(addresses, more...), append(rows, view.TrafficOf(b).Rows...)
		mentions = mentions || len(more)+len(networks) > 0
	}
	hasNames := slices.ContainsFunc(bodies, history.HasNames)
	if !mentions && !hasNames {
		return nil
	}
	if known.Owners == nil && mentions {
		var err error
		if known.Owners, err = s.ReadAddressOwners(ctx); failure.IsSingleStatementError(err) {
			known.Owners, known.Partial = new(history.Owners), true
		} else if err != nil {
			return err
		}
	}
	observed := slices.Concat(c.Sources(rows...), history.Targets(c.Hit, c.Rows()))
	newInquiry := h.Case == nil && h.Re == nil && h.Kind == hotline.KindInquiry
	if newInquiry {
		observed = c.Sources() // typed rows may come out of another case, with its label
	}
	if !known.HasRecent && (hasNames || slices.ContainsFunc(addresses, func(addr netip.Addr) bool {
		return !slices.Contains(observed, addr) && !known.Owners.Only(addr, s.Party())
	})) {
		// Other cases are a second line of defence, which must not hold up a warning.
		ctx, cancel := context.WithTimeout(ctx, AdvisoryTimeout)
		defer cancel()
		all := needs.Quotable(s.Time())
		s.Conn.Client.Expect(ctx, all)
		recent, err := s.recentCases(ctx, c.ID, newInquiry)
		if known.Link(recent...); err == nil {
			known.Elsewhere, err = OpenNewest(ctx, s.Log, all)
		}
		known.HasRecent, known.Partial = true, known.Partial || err != nil
	}
	return nil
}

// SurveyOwners fetches what could show that a value is ours after all, or that its owner lets it go
// on: our detections, and the inquiry that the case adopts. What it cannot fetch stays withheld.
func (s *Gatherer) SurveyOwners(ctx context.Context, known *history.Known) {
	ctx, act := desk.BeginAct(ctx)
	defer act.End()
	ctx, cancel := context.WithTimeout(ctx, AdvisoryTimeout)
	defer cancel()
	seen := needs.Ours(hotline.KindDetection, s.Time()-needs.RecentSpan)
	s.Conn.Client.Expect(ctx, seen)
	var err error
	if c := known.Case; c.Adopts() != "" && c.Origins == nil {
		err = addAdoptedCase(ctx, s.Log, c, true)
	}
	if err == nil {
		known.Seen, err = OpenNewest(ctx, s.Log, seen)
	}
	known.HasOwners, known.Partial = true, known.Partial || err != nil
}

// linkTrail adds to what is known of a message the case whose inquiry it passes on, and the cases
// that pass on an inquiry of its addressees.
func (s *Gatherer) linkTrail(ctx context.Context, known *history.Known, h *hotline.Header) error {
	if known.HasTrail {
		return nil
	}
	var ids []hotline.ID
	if origin := known.Case.Origin(); origin != nil {
		ids = append(ids, *origin)
	} else if h.Case == nil && h.Kind == hotline.KindInquiry && h.Re != nil {
		ids = append(ids, *h.Re)
	}
	looked := 0
	for _, e := range slices.Backward(known.Case.Entries) {
		if e.Kind != hotline.KindInquiry || !slices.Contains(h.To, e.From) || looked == MaxRequestSteps {
			continue
		}
		looked++
		further, err := s.findOnwardInquiries(ctx, &e.InboxItem)
		if err != nil {
			return err
		}
		for _, it := range further[:min(len(further), MaxRequestSteps)] {
			ids = append(ids, it.ID)
		}
	}
	for _, id := range ids {
		if q, err := s.ReadInquiry(ctx, id); err == nil {
			known.LinkTrail(q.Case)
		} else if known.Partial = true; !failure.IsSingleStatementError(err) {
			return err
		}
	}
	known.HasTrail = true
	return nil
}

// maxRecentStatements limits the statements of other cases in which the check looks for victims.
const maxRecentStatements = 64

// recentCases returns the cases other than except, each with only its recent statements that may
// name victims. With received it adds the warnings of others, for their labels.
func (s *Gatherer) recentCases(ctx context.Context, except hotline.CaseID, received bool) (list []*history.Case, err error) {
	r := desk.InboxRequest{Since: max(0, s.Time()-needs.RecentSpan), Kinds: []hotline.Kind{hotline.KindDetection,
		hotline.KindAssessment, hotline.KindAlert, hotline.KindSupplement, hotline.KindInquiry}}
	s.Conn.Client.Expect(ctx, needs.Gather(r, desk.OnlyOurs, maxRecentStatements))
	var entries []*history.Entry
	err = s.Conn.ScanLog(ctx, r, func(it *desk.InboxItem) (bool, error) {
		if slices.Contains(r.Kinds, it.Kind) && it.Code == "" && it.Case != nil && *it.Case != except &&
			it.Time >= r.Since && ((it.From == s.Party()) != (it.Kind == hotline.KindInquiry) || received && it.From != s.Party()) {
			entries = append(entries, &history.Entry{InboxItem: *it})
		}
		return it.Time >= r.Since && len(entries) < maxRecentStatements, nil
	})
	if err == nil {
		err = s.Conn.OpenEntries(ctx, entries)
	}
	for _, inCase := range seq.Group(entries, func(e *history.Entry) hotline.CaseID { return *e.Case }) {
		slices.Reverse(inCase)
		list = append(list, history.New(*inCase[0].Case, s.Party(), inCase))
	}
	return list, err
}
