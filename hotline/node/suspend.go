package node

import (
	"context"
	"fmt"
	"slices"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/hotline/ready"
	"example.org/hotline/hotline/sleep"
	"example.org/hotline/ops/page"
)

// A suspension is working state (SPEC §12.1). The node enforces it outside Apply, so no entry
// depends on it and logs replay as before.

// suspend answers an authority's request.
func (n *Node) suspend(ctx context.Context, who *desk.Officer, name string, send func(*desk.Reply) error) error {
	for _, x := range n.reports.list() {
		if x.Unreported {
			return hotline.Refuse(hotline.CodeVersion, "node %s runs an older version, which would not "+
				"enforce a suspension: upgrade or stop it, or run hotline officer remove with the root key", x.Name)
		}
	}
	c := &ledger.Command{Type: ledger.Suspend, Key: name, By: who.Name}
	t := n.askLeader(ctx, &groupRequest{Command: c})
	if err := t.Err(); err != nil {
		return err
	}
	n.catchUp(ctx) // so that this node has closed the desks when the authority hears of it
	return send(&desk.Reply{})
}

// checkSuspended refuses a statement or draft that names a suspended key as an author.
func (n *Node) checkSuspended(c *ledger.Command) error {
	barred := n.roster.get().suspended
	if len(barred) == 0 || c.Type != ledger.Submit && c.Type != ledger.Draft {
		return nil
	}
	st, err := c.ParseStatement()
	if err != nil {
		return err
	}
	var logged bool // a repeated submission must learn that the first one succeeded
	n.store.View(func(s *ledger.State) { logged = s.Submitted(st.ID) })
	for _, author := range st.Header.Authors {
		if name, ok := barred[author]; ok && !logged {
			return hotline.Refuse(hotline.CodeRevoked, "the key of %s is suspended", name)
		}
	}
	return nil
}

// suspendedUnder returns the ids of the keys that are suspended while a directory is in force. A
// ledger that is still replaying may not have reached the suspensions of the last run.
func (n *Node) suspendedUnder(directory uint64, list []ledger.Suspension) (ids []string) {
	if directory <= n.accepted.suspended.Directory {
		ids = slices.Clone(n.accepted.suspended.Keys)
	}
	for _, x := range list {
		ids = append(ids, x.Key.String())
	}
	slices.Sort(ids)
	return slices.Compact(ids)
}

func suspensionFacts(s *ledger.State) (list []ready.Suspension) {
	for _, x := range s.Suspensions() {
		list = append(list, ready.Suspension(x))
	}
	return list
}

// keepPagingSuspensions pages all authorities about each suspension while this node leads. Like
// any page it may come twice: a new leader cannot know that the last one got through.
func (n *Node) keepPagingSuspensions(ctx context.Context) {
	next := map[ledger.Suspension]time.Time{} // try; zero after a channel took the page
	for ; ctx.Err() == nil; sleep.Second(ctx) {
		var list []ledger.Suspension
		var authorities []string
		n.store.View(func(s *ledger.State) {
			if list = s.Suspensions(); len(list) > 0 {
				authorities = s.Authorities()
			}
		})
		for _, x := range list {
			at, tried := next[x]
			if tried && (at.IsZero() || time.Now().Before(at)) {
				continue
			}
			if !tried {
				n.log.Warn("a key is suspended", "officer", x.Officer, "by", x.By)
			}
			next[x] = time.Time{}
			if len(n.cfg.Pages) > 0 && !n.pageSuspension(ctx, x, authorities) {
				next[x] = time.Now().Add(pageAgain)
			}
		}
	}
}

// pageSuspension reports whether a channel of every authority took the page.
func (n *Node) pageSuspension(ctx context.Context, x ledger.Suspension, authorities []string) bool {
	oneRound := make(chan struct{})
	close(oneRound)
	all := true
	for i, route := range n.routes(authorities) {
		notice := page.Notice{Event: page.Suspended,
			Key:   fmt.Sprintf("%s-%s-%d-%d", page.Suspended, x.Officer, x.Since, i),
			Party: hotline.Party(n.cfg.Party), Node: n.cfg.Node, Status: hotline.Actual, Precedence: hotline.Immediate,
			Duty: string(ready.KeySuspended), Office: "authority", Targets: route.Targets,
			Since: time.UnixMilli(int64(x.Since))}
		by := n.pages.channels.Deliver(ctx, oneRound, notice, route.Channels, func(a page.Attempt) { n.tried(&a) })
		all = all && by != ""
	}
	return all
}
