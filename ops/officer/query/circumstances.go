package query

import (
	"cmp"
	"context"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/history"
)

// Circumstances fetches, in one round trip, what the advice before signing reads. It never fails,
// so that it cannot hold up a warning. known is nil if the check has not fetched the case.
func (s *Gatherer) Circumstances(ctx context.Context, known *history.Known, h *hotline.Header) history.Circumstances {
	ctx, act := desk.BeginAct(ctx)
	defer act.End()
	ctx, cancel := context.WithTimeout(ctx, AdvisoryTimeout)
	defer cancel()
	known = cmp.Or(known, &history.Known{Case: history.OfHit(s.Party(), nil)})
	c, rules := known.Case, h.Kind.Rules()
	urgent := (h.Precedence == hotline.Flash || h.Precedence == hotline.Immediate) && rules.Delivered && !s.Offline()
	hasVictims := (h.Kind == hotline.KindAlert || len(h.Notify) > 0) && c.Traffic.HasTargets()
	n := needsToFindRepetition(h)
	n.Status, n.Drafts, n.Networks = urgent, n.Drafts || hasVictims, hasVictims && known.Owners == nil
	s.Expect(ctx, n)

	x := s.EarlierReports(ctx, h)
	x.Case, x.Owners, x.Unanswered = c, known.Owners, c.Partial && len(c.Entries) == 0
	if h.Re != nil && rules.Delivered && h.Kind != hotline.KindAcknowledgement {
		var err error
		if x.Re = known.Find(*h.Re); x.Re == nil || x.Re.Statement == nil {
			x.Re, err = s.Entry(ctx, h.Re.String())
		}
		x.Unanswered = x.Unanswered || err != nil && !fault.IsSingleStatementError(err)
	}
	if n.Networks {
		x.Owners, _ = s.ReadAddressOwners(ctx) // the review says that it could not tell
	}
	if hasVictims && x.Drafts == nil {
		x.Drafts, _ = s.Drafts(ctx)
	}
	if h.Kind == hotline.KindHandover && h.TLP != hotline.TLPRed {
		found := s.ReadStrict(ctx)
		x.Quotable, x.Unanswered = found.List, x.Unanswered || found.Partial
	}
	if urgent {
		x.Down = s.linesDown(ctx)
	}
	return x
}

// EarlierReports returns those circumstances that show whether an event was reported before.
func (s *Gatherer) EarlierReports(ctx context.Context, h *hotline.Header) (x history.Circumstances) {
	n := needsToFindRepetition(h)
	if n.Recent == nil {
		return x
	}
	ctx, act := desk.BeginAct(ctx)
	defer act.End()
	ctx, cancel := context.WithTimeout(ctx, AdvisoryTimeout)
	defer cancel()
	s.Expect(ctx, n)
	x.Drafts, _ = s.Drafts(ctx)
	x.Reported, _ = OpenNewest(ctx, s.Log, oursRequest(h.Kind, s.Time()-repeatSpan))
	return x
}

func (s *Gatherer) linesDown(ctx context.Context) (parties []hotline.Party) {
	v, err := s.Conn.Status(ctx)
	if err != nil {
		return nil
	}
	for _, p := range v.Peers {
		if p.Link == desk.LinkDown || p.Link == desk.LinkSilent {
			parties = append(parties, p.Party)
		}
	}
	return parties
}

// OpenNewest returns the accepted statements that a request of [GatherRequest] names, the newest
// first. After an error it may lack some, or their bodies.
func OpenNewest(ctx context.Context, s *Log, r *desk.Request) (entries []*history.Entry, err error) {
	ctx, act := desk.BeginAct(ctx)
	defer act.End()
	s.Conn.Client.Expect(ctx, r)
	g := r.Gather
	err = s.Conn.ScanLog(ctx, *g.Inbox, func(it *desk.InboxItem) (bool, error) {
		if slices.Contains(g.Inbox.Kinds, it.Kind) && it.Code == "" && it.Time >= g.Inbox.Since &&
			(g.Only != desk.OnlyOurs || it.From == s.Party()) {
			entries = append(entries, &history.Entry{InboxItem: *it})
		}
		return it.Time >= g.Inbox.Since && uint64(len(entries)) < g.Most, nil
	})
	if err != nil {
		return nil, err
	}
	return entries, s.Conn.OpenEntries(ctx, entries)
}
