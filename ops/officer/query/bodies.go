package query

import (
	"context"
	"slices"

	"golang.org/x/sync/errgroup"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer/compose"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/history"
)

// FetchCase returns the accepted statements of a case in the order of the log. Within the limits
// below they have their bodies. It takes one request.
func (s *Connection) FetchCase(ctx context.Context, id hotline.CaseID, self hotline.Party) ([]*history.Entry, error) {
	ctx, act := desk.BeginAct(ctx)
	defer act.End()
	s.ExpectCase(ctx, id)
	list, err := s.ListCase(ctx, id)
	var entries []*history.Entry
	for _, it := range list {
		if it.Code == "" {
			entries = append(entries, &history.Entry{InboxItem: it})
		}
	}
	if err == nil {
		err = s.OpenEntries(ctx, entriesToOpen(entries, id, self))
	}
	slices.Reverse(entries)
	return entries, err
}

// ExpectCase asks for the list of a case together with its newest statements.
func (s *Connection) ExpectCase(ctx context.Context, id hotline.CaseID) {
	s.Client.Expect(ctx, wholeCaseRequest(id))
}

// ListCase returns the statements of a case, rejected ones too, the newest first.
func (s *Connection) ListCase(ctx context.Context, id hotline.CaseID) ([]desk.InboxItem, error) {
	return s.ListCaseWith(ctx, id, desk.InboxRequest{})
}

// ListCaseWith is ListCase with the further fields that r asks for.
func (s *Connection) ListCaseWith(ctx context.Context, id hotline.CaseID,
	r desk.InboxRequest) (list []desk.InboxItem, err error) {
	r.Kinds, r.Case = KindsAllowedInCase(), &id
	err = s.ScanLog(ctx, r, func(it *desk.InboxItem) (more bool, err error) {
		if it.Case == nil || *it.Case != id {
			return true, nil
		}
		list = append(list, *it)
		return !history.NothingPrecedes(it), nil
	})
	return list, err
}

// KindsAllowedInCase lists the kinds of statements that can belong to a case.
func KindsAllowedInCase() (list []hotline.Kind) {
	for _, r := range hotline.Kinds() {
		if r.Opens || r.Case != hotline.Never {
			list = append(list, r.Kind)
		}
	}
	return list
}

// Limits on the bodies that are fetched for one case. Each party has its own share, so that one
// that floods a case cannot push out another's statements.
const (
	maxDecidingPerParty = compose.MaxRestatements // statements for which history.Decides is true
	maxDecidingOfOthers = 384                     // the same, of all other parties together
	maxOtherBodies      = 64                      // texts, positions and the like
)

// entriesToOpen chooses the statements of a case whose bodies are fetched. The newest come first in
// entries.
func entriesToOpen(entries []*history.Entry, id hotline.CaseID, self hotline.Party) (chosen []*history.Entry) {
	first := casefile.KindsFor(history.DecidingKinds...)
	deciding, ofOthers, rest := map[hotline.Party]int{}, 0, 0
	for _, e := range entries {
		switch decides := slices.Contains(first, e.Kind); {
		case e.ID == id.ID:
		case decides && deciding[e.From] < maxDecidingPerParty && (e.From == self || ofOthers < maxDecidingOfOthers):
			if deciding[e.From]++; e.From != self {
				ofOthers++
			}
		case !decides && e.Kind.Rules().Sealed && rest < maxOtherBodies:
			rest++
		default:
			continue
		}
		chosen = append(chosen, e)
	}
	return chosen
}

// ReadsAtOnce limits the concurrent requests for the statements of one page.
const ReadsAtOnce = 16

// OpenEntries fetches the statements of entries with their bodies. One that the group does not show
// stays as it is.
func (s *Connection) OpenEntries(ctx context.Context, entries []*history.Entry) error {
	g, ctx := errgroup.WithContext(ctx)
	g.SetLimit(ReadsAtOnce)
	for _, e := range entries {
		g.Go(func() (err error) {
			if e.Record, e.Statement, err = s.Find(ctx, e.ID.String()); fault.IsSingleStatementError(err) {
				return nil
			} else if err != nil {
				return err
			}
			if body, err := history.OpenBody(e.Statement, e.Record.Body, e.Record.Blind); err != nil {
				e.Record.Unreadable = err.Error()
			} else {
				e.Body = body
			}
			return nil
		})
	}
	return g.Wait()
}

// FetchSearchCacheKey returns the key of this officer's search cache. It returns nil if the
// officer may not read all bodies.
func (s *Connection) FetchSearchCacheKey(ctx context.Context) ([]byte, error) {
	v, err := SendRequest(ctx, s, &desk.Request{CacheKey: &desk.CacheKeyRequest{}},
		func(r *desk.Reply) *desk.CacheKeyView { return r.CacheKey })
	switch {
	case lacksBodies(err):
		return nil, nil
	case err != nil:
		return nil, err
	}
	return v.Key, nil
}

// FetchBodies returns one page of statements with their bodies.
func (s *Connection) FetchBodies(ctx context.Context, r *desk.BodiesRequest) (*desk.BodiesView, error) {
	return SendRequest(ctx, s, &desk.Request{Bodies: r}, func(r *desk.Reply) *desk.BodiesView { return r.Bodies })
}

// showsAtOnce limits the concurrent requests of FetchBodiesOneByOne.
const showsAtOnce = 4

// FetchBodiesOneByOne emulates a BodiesRequest with inbox and show requests, for an officer who
// may not read all bodies.
func (s *Connection) FetchBodiesOneByOne(ctx context.Context, r *desk.BodiesRequest) (*desk.BodiesView, error) {
	page := new(desk.BodiesView)
	var items []desk.InboxItem
	seen := 0
	err := s.ScanLog(ctx, desk.InboxRequest{Kinds: r.Kinds, Before: r.Before},
		func(it *desk.InboxItem) (bool, error) {
			if it.Index < r.From {
				return false, nil
			}
			if it.Code == "" && slices.Contains(r.Kinds, it.Kind) {
				items = append(items, *it)
			}
			if seen++; seen == hotline.MaxDeskInbox {
				page.Before = it.Index
			}
			return seen < hotline.MaxDeskInbox, nil
		})
	if err != nil {
		return nil, err
	}
	page.Items = make([]desk.BodyView, len(items))
	group, ctx := errgroup.WithContext(ctx)
	group.SetLimit(showsAtOnce)
	for i, it := range items {
		group.Go(func() error {
			v, _, err := s.Find(ctx, it.ID.String())
			if err == nil {
				page.Items[i] = desk.BodyView{Index: it.Index, Time: it.Time, Raw: v.Raw, Body: v.Body, Blind: v.Blind}
			}
			return err
		})
	}
	return page, group.Wait()
}
