package node

import (
	"context"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/sleep"
)

// A snapshot from another node brings the state without the earlier entries. The node fetches the
// entries from its group, and signs nothing before they have the root that the group agreed on.

// fetchPause is the time before history is asked for again.
const fetchPause = 200 * time.Millisecond

// keepHistory fetches the history that a snapshot left out, and writes derived files, until ctx
// ends.
func (n *Node) keepHistory(ctx context.Context) {
	for ; ctx.Err() == nil; sleep.Second(ctx) {
		n.fetchHistory(ctx)
		n.sayMaySign()
		if err := n.store.Flush(); err != nil {
			n.fatal(err) // the disk fails
		}
	}
}

// history answers another node with as many of the asked entries as fit.
func (n *Node) history(s *entryRange) *groupReply {
	t := &groupReply{}
	size := 0
	for raw, err := range n.store.Entries(s.From, s.To) {
		if err != nil {
			return refusal(hotline.Refuse(hotline.CodeInternal, "%v", err))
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

// fetchHistory asks the other nodes until the files are complete, and then completes the index.
func (n *Node) fetchHistory(ctx context.Context) {
	for ctx.Err() == nil {
		from, to, behind := n.store.Missing()
		if !behind {
			if err := n.store.IndexUntil(ctx); err != nil {
				n.fatal(err) // the process must stop: it could not find its own statements
			}
			return
		}
		if !n.fetchSome(ctx, from, to) {
			sleep.For(ctx, fetchPause)
		}
	}
}

func (n *Node) fetchSome(ctx context.Context, from, to uint64) bool {
	for _, name := range n.otherNodes() {
		cctx, cancel := context.WithTimeout(ctx, hotline.GroupExchange)
		t := n.askNode(cctx, name, &groupRequest{History: &entryRange{From: from, To: to}})
		cancel()
		if t.Code != "" || len(t.Entries) == 0 {
			continue
		}
		if err := n.store.Fill(from, t.Entries); err != nil {
			n.fatal(err) // the process must stop: its files and its group disagree
			return false
		}
		return true
	}
	return false
}
