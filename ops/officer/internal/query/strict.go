package query

import (
	"context"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer/internal/failure"
	"example.org/hotline/ops/officer/internal/history"
	"example.org/hotline/ops/officer/internal/needs"
)

// mostStrictPerParty limits the strict statements of one party that a check reads. The limit is for
// each party, so that one that sends very many hides nothing of the others.
const mostStrictPerParty = 200

// StrictStatements holds the recent statements under RED or AMBER+STRICT, of all parties.
type StrictStatements struct {
	List    []history.Quoted
	Partial bool // there may be more
}

// ReadStrict returns the strict statements of the last 30 days, or what it could read of them.
func (s *Log) ReadStrict(ctx context.Context) StrictStatements {
	if x := snapshotOf(ctx); x != nil {
		return x.strict(ctx, s)
	}
	return s.readStrict(ctx)
}

func (s *Log) readStrict(ctx context.Context) StrictStatements {
	ctx, reads := desk.BeginAct(ctx)
	defer reads.End()
	r := needs.Strict(s.Time())
	entries, isCut, err := s.openNewestOfEachParty(ctx, r)
	if err != nil && failure.Explain(err).Code == string(hotline.CodeVersion) {
		r.Gather.Inbox.Strict = false // a node of 0.13 cannot choose by the label
		entries, isCut, err = s.openNewestOfEachParty(ctx, r)
	}

	entries = slices.DeleteFunc(entries, func(e *history.Entry) bool { return e.Label() == 0 || e.Label().MayPassOn() })
	return StrictStatements{history.Quote(entries), isCut || err != nil}
}

func (s *Log) openNewestOfEachParty(ctx context.Context, r *desk.Request) (entries []*history.Entry, isCut bool, err error) {
	s.Conn.Client.Expect(ctx, r)
	list, counts := r.Gather.Inbox, map[hotline.Party]int{}
	err = s.Conn.ScanLog(ctx, *list, func(it *desk.InboxItem) (bool, error) {
		if it.Time < list.Since {
			return false, nil
		}
		if !slices.Contains(list.Kinds, it.Kind) {
			return true, nil
		}
		counts[it.From]++
		if counts[it.From] > mostStrictPerParty {
			isCut = true
		} else {
			entries = append(entries, &history.Entry{InboxItem: *it})
		}
		return true, nil
	})
	if err != nil {
		return nil, false, err
	}
	return entries, isCut, s.Conn.OpenEntries(ctx, entries)
}
