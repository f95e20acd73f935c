package node

import (
	"context"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/hotline/link"
	"example.org/hotline/hotline/sleep"
)

// Steps 5 and 7 of a notification at the sender: the leader offers each statement to its addressee
// until the receipt is committed. link.Outbox decides the order, the times and the paths.

// senders holds one sender for each peer while this node leads.
type senders struct {
	n      *Node
	ctx    context.Context
	cancel context.CancelFunc
	wg     sync.WaitGroup

	full atomic.Bool // an outbox had no room: its statement is added again with the open asks

	mu     sync.Mutex
	closed bool
	all    map[hotline.Party]*sender
}

type sender struct {
	s    *senders
	peer hotline.Party
	wake chan struct{}
	news chan struct{} // documents may have to be offered

	again redelivery

	mu      sync.Mutex
	outbox  *link.Outbox
	feeding bool // documents are being sent that the peer needs
	fed     time.Time

	// documents that the peer has taken in this term; only offerDocuments uses the map
	taken map[[32]byte]bool
}

func newSenders(n *Node) *senders {
	s := &senders{n: n, all: map[hotline.Party]*sender{}}
	s.ctx, s.cancel = context.WithCancel(n.ctx)
	n.senders.Store(s)
	return s
}

// stop ends all senders and waits for them.
func (s *senders) stop() {
	s.n.senders.Store(nil)
	s.mu.Lock() // prevents wg.Go after Wait
	s.closed = true
	s.mu.Unlock()
	s.cancel()
	s.wg.Wait()
}

// to returns the sender for a peer, or nil after the end of the term.
func (s *senders) to(p hotline.Party) *sender {
	terms, paths := s.n.linkTerms(p)
	s.mu.Lock()
	defer s.mu.Unlock()
	x := s.all[p]
	if x != nil || s.closed {
		return x
	}
	x = &sender{s: s, peer: p, wake: make(chan struct{}, 1), news: make(chan struct{}, 1),
		outbox: link.NewOutbox(terms, paths), taken: map[[32]byte]bool{}}
	x.again.wake = make(chan struct{}, 1)
	s.all[p] = x
	s.wg.Go(x.redeliver)
	s.wg.Go(x.run)
	s.wg.Go(x.offerDocuments)
	return x
}

func (n *Node) linkTerms(p hotline.Party) (t hotline.Terms, paths int) {
	n.store.View(func(s *ledger.State) {
		if c := s.Convention(n.now()); c != nil {
			t = c.Terms
		}
		if d := s.Directory(p); d != nil {
			paths = len(d.Nodes)
		}
	})
	return t, max(paths, 1)
}

func (s *senders) add(e *ledger.Effect) {
	x := s.to(e.Peer)
	if x == nil {
		return
	}
	item := link.Item{Sequence: e.Sequence, ID: e.ID, Precedence: e.Precedence, Index: e.Index}
	if e.Kind == hotline.KindLineTest {
		item.Turn = s.n.lineTurn(e.Time)
	}
	x.mu.Lock()
	err := x.outbox.Add(item)
	x.mu.Unlock()
	if err != nil {
		s.full.Store(true)
		s.n.log.Warn("outbox is full; the ledger keeps the statement", "peer", e.Peer, "id", e.ID.Short())
	}
	x.launch()
	x.poke() // the next attempt may be due earlier now
}

func (s *senders) settle(e *ledger.Effect) {
	if x := s.to(e.Peer); x != nil {
		x.mu.Lock()
		x.outbox.Settle(e.ID)
		x.mu.Unlock()
		x.poke()
	}
}

// published applies new terms and paths, and offers new documents to all peers.
func (s *senders) published() {
	for _, p := range s.n.roster.get().peers {
		x := s.to(p.Party)
		if x == nil {
			continue
		}
		terms, paths := s.n.linkTerms(p.Party)
		x.mu.Lock()
		x.outbox.Configure(terms, paths)
		x.mu.Unlock()
		x.poke()
		x.tell()
		x.again.poke()
	}
}

// tell makes the sender offer its documents again.
func (x *sender) tell() {
	select {
	case x.news <- struct{}{}:
	default:
	}
}

func (x *sender) poke() {
	select {
	case x.wake <- struct{}{}:
	default:
	}
}

func (x *sender) run() {
	n := x.s.n
	timer := time.NewTimer(0)
	defer timer.Stop()
	for {
		x.launch()
		now := n.now()
		x.mu.Lock()
		at, ok := x.outbox.Wake(now)
		x.mu.Unlock()
		wait := sleep.ToSecond() // a clock jump is noticed
		if ok {
			wait = min(max(time.Duration(at-n.now())*time.Millisecond, time.Millisecond), wait)
		}
		timer.Reset(wait)
		select {
		case <-x.s.ctx.Done():
			return
		case <-x.wake:
		case <-timer.C:
		}
	}
}

// launch starts the attempts that are due. Both run and each caller that adds a statement call
// launch, so a new statement does not wait for run.
func (x *sender) launch() {
	x.mu.Lock()
	list := x.outbox.Next(x.s.n.now())
	x.mu.Unlock()
	for _, a := range list {
		// the outbox bounds the attempts under way
		x.s.wg.Go(func() { hotline.Deep(); x.attempt(a) })
	}
}

// attempt offers one statement on one path.
func (x *sender) attempt(a link.Attempt) {
	n := x.s.n
	out, leader := x.offer(a)
	x.tested(a, out)
	x.mu.Lock()
	x.outbox.Answered(a, out, n.now())
	if leader != "" {
		is := func(node hotline.Node) bool { return node.Name == leader }
		x.outbox.Prefer(slices.IndexFunc(n.roster.get().nodesOf(x.peer), is), n.now())
	}
	x.mu.Unlock()
	x.poke()
}

// offer returns the outcome of an attempt, and the name of the peer's leader if the answer holds
// one.
func (x *sender) offer(a link.Attempt) (out link.Outcome, leader string) {
	n := x.s.n
	p, err := n.tenderFor(a.Index)
	if err != nil {
		n.log.Error("cannot tender an own statement", "entry", a.Index, "why", err)
		return link.Failed, ""
	}
	q := &link.Question{Deliver: &link.Delivery{Statement: p.statement, Sender: p.sender, Tender: p.tender}}
	answer, err := n.line.Ask(x.s.ctx, x.peer, a.Path, a.Precedence == hotline.Flash, q)
	out = link.OutcomeOf(answer, err)
	if answer != nil {
		leader = answer.Leader
	}
	switch out {
	case link.Receipted:
		return x.receipted(a, p, answer.Receipt), leader
	case link.Needed:
		if !x.feed(x.s.ctx, a.Path, answer.Need) {
			out = link.Busy // the next try follows when the documents have arrived
		}
	case link.Refused:
		n.log.Warn("peer refuses a statement", "peer", x.peer, "id", a.ID.Short(), "code", answer.Code,
			"why", answer.Text)
	}
	n.metrics.attempts.WithLabelValues(string(x.peer), outcomeName(out)).Inc()
	return out, leader
}

// tested notes whether a node of the peer took a line test.
func (x *sender) tested(a link.Attempt, out link.Outcome) {
	if a.Turn == 0 {
		return
	}
	n, name := x.s.n, ""
	if nodes := n.roster.get().nodesOf(x.peer); a.Path < len(nodes) {
		// otherwise the node has just left the directory
		name = nodes[a.Path].Name
	}
	n.metrics.lineTests.WithLabelValues(string(x.peer), name, outcomeName(out)).Inc()
	n.lines.tested(x.peer, name, out == link.Receipted, n.now())
}

// receipted verifies and commits a receipt. A receipt that does not prove the tendered statement
// counts as a refusal.
func (x *sender) receipted(a link.Attempt, p *parcel, receipt []byte) link.Outcome {
	n := x.s.n
	if rc, err := hotline.ParseReceipt(receipt); err == nil && rc.Party != x.peer {
		n.log.Error("a peer answers with the receipt of another party", "peer", x.peer, "party",
			rc.Party, "id", a.ID.Short())
		return link.Refused
	}
	r, err := n.propose(x.s.ctx, &ledger.Command{Type: ledger.Receipt, Receipt: receipt, Tender: p.tender})
	switch {
	case err != nil:
		if transient(err) {
			return link.Busy
		}
		n.log.Error("a peer's receipt does not prove the statement", "peer", x.peer, "id", a.ID.Short(), "why", err)
		n.metrics.refused.WithLabelValues(string(x.peer), string(hotline.CodeOf(err))).Inc()
		return link.Refused
	case r.Code == hotline.CodeDuplicate:
		x.mu.Lock()
		x.outbox.Settle(a.ID)
		x.mu.Unlock()
	case r.Code != "":
		n.log.Error("a peer's receipt is refused", "peer", x.peer, "id", a.ID.Short(), "code", r.Code, "why", r.Text)
		return link.Refused
	}
	n.metrics.attempts.WithLabelValues(string(x.peer), "receipted").Inc()
	return link.Receipted
}

func outcomeName(o link.Outcome) string {
	names := map[link.Outcome]string{link.Failed: "failed", link.Receipted: "receipted",
		link.Needed: "need", link.Busy: "busy", link.Refused: "refused"}
	return names[o]
}

// pathChanged tells a peer's sender that a path has opened or failed.
func (n *Node) pathChanged(to hotline.Party, path int, up bool) {
	s := n.senders.Load()
	if s == nil {
		return
	}
	x := s.to(to)
	if x == nil {
		return
	}
	x.mu.Lock()
	if up {
		x.outbox.PathOpened(path, n.now())
	} else {
		x.outbox.PathFailed(path, n.now())
	}
	x.mu.Unlock()
	x.poke()
	if up {
		x.tell()
	}
}
