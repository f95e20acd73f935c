package query

import (
	"cmp"
	"context"
	"maps"
	"net/netip"
	"slices"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/form"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/seq"
)

// Survey fetches what the bodies of a message must be compared with. The lists of networks and
// other cases are needed only if the bodies hold addresses or host names.
func (s *Gatherer) Survey(ctx context.Context, known *history.Known, h *hotline.Header, bodies ...hotline.Body) error {
	goesAbroad := len(h.To)+len(h.Notify) > 0
	if goesAbroad {
		if err := s.linkTrail(ctx, known, h); err != nil {
			return err
		}
	}
	known.Blind = !(&desk.Officer{Roles: s.Self.Roles}).MayRead()
	var values []string
	for _, b := range bodies {
		values = append(values, history.Values(b)...)
	}
	if len(values) > 0 && !known.HasStrict && !known.Blind {
		ctx, cancel := context.WithTimeout(ctx, lookupTimeout(h.Kind))
		defer cancel()
		found := s.ReadStrict(ctx)
		if known.Attached != nil {
			values = slices.AppendSeq(values, maps.Keys(known.Attached.Words))
		}
		known.Strict = seq.Map(found.List, func(q history.Quoted) history.Quoted { return q.Among(slices.Values(values)) })
		known.HasStrict, known.Partial = true, known.Partial || found.Partial
		known.Reconsider()
	}
	if !goesAbroad {
		return nil
	}
	return s.surveyVictims(ctx, known, h, bodies)
}

// lookupTimeout limits the search for the labels of a statement's values. A slow node must not hold
// up a warning for long. Anything else can wait rather than go unchecked.
func lookupTimeout(k hotline.Kind) time.Duration {
	if slices.Contains(form.WarningKinds, k) {
		return AdvisoryTimeout
	}
	return 5 * AdvisoryTimeout
}

// surveyVictims fetches what shows whose the addresses in the bodies are.
func (s *Gatherer) surveyVictims(ctx context.Context, known *history.Known, h *hotline.Header, bodies []hotline.Body) error {
	hasFile := known.Attached != nil && len(known.Attached.Words) > 0
	c, rows, mentions, hasNames := known.Case, known.Case.Rows(), hasFile, hasFile
	var addresses []netip.Addr
	for _, b := range bodies {
		more, networks := history.Mentions(b)
		addresses, rows = append(addresses, more...), append(rows, history.TrafficOf(b).Rows...)
		mentions = mentions || len(more)+len(networks) > 0
		hasNames = hasNames || slices.ContainsFunc(history.Values(b), func(v string) bool { return !history.Addr(v).IsValid() })
	}
	if known.Owners == nil && mentions {
		var err error
		if known.Owners, err = s.ReadAddressOwners(ctx); fault.IsSingleStatementError(err) {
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
	isUnknown := func(addr netip.Addr) bool {
		return !slices.Contains(observed, addr) && !known.Owners.Only(addr, s.Party())
	}
	if known.HasRecent || !hasNames && !slices.ContainsFunc(addresses, isUnknown) {
		return nil
	}

	isOfThirdState := func(addr netip.Addr) bool {
		return len(seq.Without(known.Owners.Of(addr), slices.Concat(h.To, h.Notify, []hotline.Party{s.Party()})...)) > 0
	}
	mayNameVictim := known.Owners != nil && (hasFile || slices.ContainsFunc(addresses, func(addr netip.Addr) bool {
		return isUnknown(addr) && isOfThirdState(addr)
	}))
	most := fewRecentStatements
	if mayNameVictim {
		most = maxRecentStatements
	}

	ctx, cancel := context.WithTimeout(ctx, lookupTimeout(h.Kind))
	defer cancel()
	recent, isCut, err := s.recentCases(ctx, c.ID, newInquiry, most)
	known.Link(recent...)
	known.HasRecent, known.Partial = true, known.Partial || err != nil || isCut && mayNameVictim
	return nil
}

// SurveyOwners fetches what could show that a value is ours after all, or that its owner lets it go
// on: our detections and hits, the newest statements, and the inquiry that the case adopts. What it
// cannot fetch stays withheld.
func (s *Gatherer) SurveyOwners(ctx context.Context, known *history.Known) {
	ctx, act := desk.BeginAct(ctx)
	defer act.End()
	ctx, cancel := context.WithTimeout(ctx, AdvisoryTimeout)
	defer cancel()
	seen := oursRequest(hotline.KindDetection, s.Time()-RecentSpan)
	newest := quotableRequest(s.Time())
	s.Conn.Client.Expect(ctx, seen, newest)
	s.Expect(ctx, Needs{Hits: s.MayTriage()})
	var err error
	if c := known.Case; c.Adopts() != "" && c.Origins == nil {
		err = addAdoptedCase(ctx, s.Log, c, true)
	}
	if err == nil {
		known.Seen, err = OpenNewest(ctx, s.Log, seen)
	}
	if err == nil {
		known.Elsewhere, err = OpenNewest(ctx, s.Log, newest)
	}
	if err == nil && s.MayTriage() {
		known.Hits, _, err = s.Hits(ctx)
	}
	known.HasOwners, known.Partial = true, known.Partial || err != nil
	known.Reconsider()
}

// SurveyEarlier fetches what could show that we had a value under a wider label before some strict
// statements of ours named it. What it cannot fetch stays strict.
func (s *Gatherer) SurveyEarlier(ctx context.Context, known *history.Known, k hotline.Kind, strict []*history.Entry) {
	ctx, act := desk.BeginAct(ctx)
	defer act.End()
	ctx, cancel := context.WithTimeout(ctx, lookupTimeout(k))
	defer cancel()

	inOrder := slices.SortedFunc(slices.Values(strict), func(a, b *history.Entry) int { return cmp.Compare(a.Index, b.Index) })
	r := quotableRequest(inOrder[0].Time)
	r.Gather.Inbox.Before = inOrder[len(inOrder)-1].Index
	entries, _, _ := s.openNewestOfEachParty(ctx, r, mostStrictPerParty)

	// A handover only quotes our detections. Whoever warns under RED of a detection has chosen
	// that.
	hasHandover := slices.ContainsFunc(strict, func(e *history.Entry) bool { return e.Kind == hotline.KindHandover })
	known.Earlier = slices.DeleteFunc(entries, func(e *history.Entry) bool {
		return e.Code != "" || !e.Kind.Rules().Delivered && !hasHandover
	})
	known.HasEarlier = true
	known.Reconsider()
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
		} else if known.Partial = true; !fault.IsSingleStatementError(err) {
			return err
		}
	}
	known.HasTrail = true
	return nil
}

// These limit the statements of other cases in which the check looks for victims. They hold for each
// party, so that one that sends very many hides no victim of the others. The search is short unless
// a third state lists one of the addresses.
const (
	fewRecentStatements = 64
	maxRecentStatements = 1000
)

// recentCases returns the cases other than except, each with only its recent statements that may
// name victims. With received it adds the warnings of others, for their labels. isCut is set if a
// party has more than most.
func (s *Gatherer) recentCases(ctx context.Context, except hotline.CaseID, received bool,
	most int) (list []*history.Case, isCut bool, err error) {
	r := desk.InboxRequest{Since: max(0, s.Time()-RecentSpan), Kinds: []hotline.Kind{hotline.KindDetection,
		hotline.KindAssessment, hotline.KindAlert, hotline.KindSupplement, hotline.KindInquiry}}
	s.Conn.Client.Expect(ctx, GatherRequest(r, desk.OnlyOurs, fewRecentStatements))
	var entries []*history.Entry
	counts := map[hotline.Party]int{}
	err = s.Conn.ScanLog(ctx, r, func(it *desk.InboxItem) (bool, error) {
		isOfOtherCase := slices.Contains(r.Kinds, it.Kind) && it.Code == "" && it.Case != nil && *it.Case != except
		namesVictims := (it.From == s.Party()) != (it.Kind == hotline.KindInquiry) || received && it.From != s.Party()
		if isOfOtherCase && namesVictims && it.Time >= r.Since {
			if counts[it.From]++; counts[it.From] > most {
				isCut = true
			} else {
				entries = append(entries, &history.Entry{InboxItem: *it})
			}
		}
		return it.Time >= r.Since, nil
	})
	if err == nil {
		err = s.Conn.OpenEntries(ctx, entries)
	}
	for _, inCase := range seq.Group(entries, func(e *history.Entry) hotline.CaseID { return *e.Case }) {
		slices.Reverse(inCase)
		list = append(list, history.New(*inCase[0].Case, s.Party(), inCase))
	}
	return list, isCut, err
}
