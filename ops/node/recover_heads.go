package node

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/link"
	"example.org/hotline/hotline/timing"
)

// takeHeld gives the node the answers that have come as files.
func (r *recoverer) takeHeld(n *Node, held map[hotline.Party][]string) error {
	for _, p := range slices.Sorted(maps.Keys(held)) {
		if p == r.record.Party || r.docs.Convention().Member(p) == nil {
			return fmt.Errorf("--held: %q is no other member of the convention", p)
		}
		for _, path := range held[p] {
			if err := n.heads.TakeHeld(p, path); err != nil {
				return fmt.Errorf("--held: %w", err)
			}
		}
	}
	return nil
}

// headlessPatience is how long a party in service may greet without a head before a recovery stops
// waiting for it. That leaves its other nodes the time to greet.
const headlessPatience = 3 * time.Second

// awaitHeads copies the peers' answers to the record until no more can come, or wait is over.
func (r *recoverer) awaitHeads(ctx context.Context, n *Node, wait time.Duration) {
	ctx, cancel := context.WithTimeout(ctx, wait)
	defer cancel()
	probed := map[hotline.Party]time.Time{}
	inService := map[hotline.Party]bool{} // at its last probe
	settled := map[hotline.Party]bool{}
	mayAnswer := func(p hotline.Party) bool {
		return r.docs.Directory(p) != nil && r.docs.Directory(p).KeepsLog() && !settled[p]
	}
	for n.group.AwaitLog(ctx); ; timing.Sleep(ctx, 100*time.Millisecond) {
		if n.heads.CopyPeerHeadsTo(r.record); ctx.Err() != nil || !slices.ContainsFunc(r.record.Absent, mayAnswer) {
			return
		}
		for _, p := range r.record.Absent {
			if !mayAnswer(p) || !n.heads.NamesNoHead(p) || time.Since(probed[p]) < headlessPatience {
				continue
			}
			was := inService[p]
			inService[p], probed[p] = n.servesWithoutHead(ctx, p), time.Now()
			if settled[p] = was && inService[p]; settled[p] && !slices.Contains(r.record.NoHead, p) {
				r.record.NoHead = append(r.record.NoHead, p)
			}
		}
	}
}

// servesWithoutHead reports whether a party takes statements, and still names no head. A node that
// is only starting answers a second hello with not-leader (CORE §9.3).
func (n *Node) servesWithoutHead(ctx context.Context, p hotline.Party) bool {
	h := n.heads.NewHello(ctx, p)
	h.Party, h.Node = n.docs.Party, n.cfg.Node
	a, _, err := n.peers.line.AskAny(ctx, p, 0, false, &link.Question{Hello: h})
	return err == nil && a.Code == "" && a.Head == nil
}
