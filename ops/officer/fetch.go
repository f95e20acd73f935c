package officer

import (
	"context"
	"slices"

	"golang.org/x/sync/errgroup"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer/internal/history"
	"example.org/hotline/ops/officer/view"
)

// Limits on the bodies that are fetched for one case. Each party has its own share, so that one
// that floods a case cannot push out another's statements.
const (
	maxDecidingPerParty = 128 // statements for which history.Decides is true
	maxDecidingOfOthers = 384 // the same, of all other parties together
	maxOtherBodies      = 64  // texts, positions and the like
)

// history fetches a case and returns its history. It has no entries if our log has none.
func (s *Reader) history(ctx context.Context, id hotline.CaseID) (*history.Case, error) {
	entries, err := s.conn.fetchCase(ctx, id, s.Party())
	if err != nil {
		return nil, err
	}
	return history.New(id, s.Party(), entries), nil
}

// fetchCase returns the accepted statements of a case in the order of the log. Within the limits
// above they have their bodies. It takes one request, except at an older node.
func (s *Connection) fetchCase(ctx context.Context, id hotline.CaseID, self hotline.Party) ([]*history.Entry, error) {
	ctx, act := desk.BeginAct(ctx)
	defer act.End()
	s.expectCase(ctx, id)
	list, err := s.listCase(ctx, id)
	var entries []*history.Entry
	for _, it := range list {
		if it.Code == "" {
			entries = append(entries, &history.Entry{InboxItem: it})
		}
	}
	if err == nil {
		err = s.openEntries(ctx, entriesToOpen(entries, id, self))
	}
	slices.Reverse(entries)
	return entries, err
}

// listCase returns the statements of a case, rejected ones too, the newest first.
func (s *Connection) listCase(ctx context.Context, id hotline.CaseID) (list []desk.InboxItem, err error) {
	r := desk.InboxRequest{Kinds: kindsAllowedInCase(), Case: &id}
	err = s.scanLog(ctx, r, func(it *desk.InboxItem) (more bool, err error) {
		if it.Case == nil || *it.Case != id {
			return true, nil
		}
		list = append(list, *it)
		return !history.NothingPrecedes(it), nil
	})
	return list, err
}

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

// openEntries fetches the statements of entries with their bodies. One that the group does not show
// stays as it is.
func (s *Connection) openEntries(ctx context.Context, entries []*history.Entry) error {
	g, ctx := errgroup.WithContext(ctx)
	g.SetLimit(readsAtOnce)
	for _, e := range entries {
		g.Go(func() (err error) {
			if p := s.findDryRunStatement(e.ID.String()); p != nil {
				e.Statement, e.Body, e.Record = p.statement, p.body, &desk.ShowView{Item: p.item}
				return nil
			}
			if e.Record, e.Statement, err = s.Find(ctx, e.ID.String()); isSingleStatementError(err) {
				return nil
			} else if err != nil {
				return err
			}
			if body, err := view.OpenBody(e.Statement, e.Record.Body, e.Record.Blind); err != nil {
				e.Record.Unreadable = err.Error()
			} else {
				e.Body = body
			}
			return nil
		})
	}
	return g.Wait()
}

// The check before signing also looks for victims in this many statements of other cases, as far
// back as this.
const (
	maxRecentStatements = 64
	recentVictimsSpan   = 30 * 24 * 3600_000
)

// recentCases returns the cases other than except, each with only its recent statements that may
// name victims. With received it adds the warnings of others, for their labels.
func (s *Reader) recentCases(ctx context.Context, except hotline.CaseID, received bool) (list []*history.Case, err error) {
	r := desk.InboxRequest{Since: max(0, s.Time()-recentVictimsSpan), Kinds: []hotline.Kind{hotline.KindDetection,
		hotline.KindAssessment, hotline.KindAlert, hotline.KindSupplement, hotline.KindInquiry}}
	s.conn.client.Expect(ctx, gather(r, desk.OnlyOurs, maxRecentStatements))
	var entries []*history.Entry
	err = s.conn.scanLog(ctx, r, func(it *desk.InboxItem) (bool, error) {
		if slices.Contains(r.Kinds, it.Kind) && it.Code == "" && it.Case != nil && *it.Case != except &&
			it.Time >= r.Since && ((it.From == s.Party()) != (it.Kind == hotline.KindInquiry) || received && it.From != s.Party()) {
			entries = append(entries, &history.Entry{InboxItem: *it})
		}
		return it.Time >= r.Since && len(entries) < maxRecentStatements, nil
	})
	if err == nil {
		err = s.conn.openEntries(ctx, entries)
	}
	byCase, order := map[hotline.CaseID][]*history.Entry{}, []hotline.CaseID{}
	for _, e := range entries {
		if byCase[*e.Case] == nil {
			order = append(order, *e.Case)
		}
		byCase[*e.Case] = slices.Insert(byCase[*e.Case], 0, e)
	}
	for _, id := range order {
		list = append(list, history.New(id, s.Party(), byCase[id]))
	}
	return list, err
}

// readAddressOwners returns the owners of addresses by the parties' lists of networks, and ours.
func (s *Reader) readAddressOwners(ctx context.Context) (*history.Owners, error) {
	lists, err := s.Networks(ctx)
	if err != nil {
		return nil, err
	}
	o := new(history.Owners)
	for party, list := range lists {
		networks, err := list.Networks.Prefixes()
		if err != nil {
			return nil, err
		}
		o.AddList(party, networks)
	}
	o.AddList(s.Party(), s.ourNetworks())
	return o, nil
}
