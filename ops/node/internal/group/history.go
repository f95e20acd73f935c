package group

import (
	"context"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/timing"
)

// awaitLogTimeout limits the wait for a complete log, and outlasts an election after a restart. The
// answer to a peer's hello waits that long, because a restored peer cannot sign until it has
// learned which head of its log we hold.
const awaitLogTimeout = 3 * time.Second

// AwaitLog waits until this node holds all entries that its group had at the time of the call, and
// returns false after awaitLogTimeout. It asks the leader for the size, because a local log that is
// stale or still replaying looks complete.
func (g *Group) AwaitLog(ctx context.Context) (caughtUp bool) {
	ctx, cancel := context.WithTimeout(ctx, awaitLogTimeout)
	defer cancel()
	if !g.cfg.Started(ctx) {
		return false
	}
	t := g.AskLeader(ctx, &Request{Size: true})
	if t.Code != "" {
		return false
	}
	return g.store.Await(ctx, max(t.Index, g.store.Size()))
}

// ServeHistory returns as many of the requested entries as fit in a reply.
func (g *Group) ServeHistory(s *EntryRange) *Reply {
	t := &Reply{}
	size := 0
	for raw, err := range g.store.Entries(s.From, s.To) {
		if err != nil {
			return Refusal(hotline.Refuse(hotline.CodeInternal, "%v", err))
		}
		if size += len(raw) + 16; size > hotline.HistoryChunk {
			break
		}
		t.Entries = append(t.Entries, raw)
		if len(t.Entries) == hotline.MaxArrayItems {
			break
		}
	}
	return t
}

// FetchHistory fetches from the other nodes the entries that a snapshot left out, and indexes them.
// It returns when the log is complete or ctx ends. An error is fatal: the files disagree with the
// group, or cannot be indexed.
func (g *Group) FetchHistory(ctx context.Context) error {
	for ctx.Err() == nil {
		from, to, behind := g.store.Missing()
		if !behind {
			return g.store.BuildIndex(ctx)
		}
		if entries := g.fetchEntries(ctx, &EntryRange{from, to}); entries == nil {
			timing.Sleep(ctx, RetryPause)
		} else if err := g.store.Fill(from, entries); err != nil {
			return err
		}
	}
	return nil
}

// fetchEntries asks the group's other nodes in turn for a range of log entries. It returns the
// first answer, which may hold only the start of the range, or nil.
func (g *Group) fetchEntries(ctx context.Context, r *EntryRange) [][]byte {
	for _, name := range g.OtherNodes() {
		ctx, cancel := context.WithTimeout(ctx, hotline.GroupExchange)
		t := g.AskNode(ctx, name, &Request{History: r})
		cancel()
		if t.Code == "" && len(t.Entries) > 0 {
			return t.Entries
		}
	}
	return nil
}
