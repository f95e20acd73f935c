package node

import (
	"cmp"
	"context"
	"log/slog"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"golang.org/x/time/rate"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/hotline/link"
	"example.org/hotline/hotline/store"
	"example.org/hotline/hotline/timing"
	"example.org/hotline/ops/node/internal/endpoint"
	"example.org/hotline/ops/node/internal/group"
	"example.org/hotline/ops/node/internal/keyring"
)

// deliverer sends our statements to peers while this node leads, and retries each until its receipt
// is committed. link.Outbox decides the order, timing and path of the attempts.
type deliverer struct {
	store  *store.Store
	prover *prover
	line   *link.Line
	lines  *lineStats
	log    *slog.Logger
	now    func() hotline.Time
	docs   *keyring.Documents
	roster *endpoint.RosterTracker
	group  *group.Group
	pulse  *group.PulseMonitor
	// testPaths starts a test of the network paths to a peer's node that are not in use.
	testPaths func(hotline.Node)
	relayNow  chan<- struct{} // wakes the relay

	attempts, refused, lineTests *prometheus.CounterVec

	unused unusedDirectories

	current atomic.Pointer[senders] // nil unless this node leads
}

// senders holds one sender for each peer while this node leads.
type senders struct {
	*deliverer
	ctx    context.Context
	cancel context.CancelFunc
	wg     sync.WaitGroup

	offerLimiter *rate.Limiter // paces the offers of documents to all peers together

	// an outbox overflowed, so the leader loop must add the pending statements again
	full atomic.Bool

	mu     sync.Mutex
	closed bool
	all    map[hotline.Party]*sender
}

type sender struct {
	*deliverer
	pool             *senders
	peer             hotline.Party
	wake             chan struct{}
	documentsChanged chan struct{} // signals that there are new documents to offer to peers

	redelivery redelivery

	mu               sync.Mutex
	outbox           *link.Outbox
	sending          map[attemptKey]int // how many attempts are running for each statement and node
	sendingDocuments bool               // whether documents that the peer lacks are being sent
	documentsSent    time.Time
	refusal          amendmentRefusal
	unverified       string       // why the peer cannot verify our statements, until it receipts one
	disputed         []hotline.ID // see trackDispute
}

// attemptKey identifies the attempts to send one statement to one node.
type attemptKey struct {
	id   hotline.ID
	path int
}

// startLeaderTerm creates the senders for a term as leader.
func (dl *deliverer) startLeaderTerm(ctx context.Context) *senders {
	s := &senders{deliverer: dl, offerLimiter: rate.NewLimiter(offerRate, offerBurst), all: map[hotline.Party]*sender{}}
	s.ctx, s.cancel = context.WithCancel(ctx)
	dl.current.Store(s)
	return s
}

// stop cancels all senders and waits for their goroutines.
func (s *senders) stop() {
	s.current.Store(nil)
	s.mu.Lock() // prevents wg.Go after Wait
	s.closed = true
	s.mu.Unlock()
	s.cancel()
	s.wg.Wait()
}

// senderFor returns the sender for a peer, starting it on first use. After stop it starts none and
// may return nil.
func (s *senders) senderFor(p hotline.Party) *sender {
	terms, paths := s.termsAndPeerNodeCount(p)
	s.mu.Lock()
	defer s.mu.Unlock()
	x := s.all[p]
	if x != nil || s.closed {
		return x
	}
	x = &sender{deliverer: s.deliverer, pool: s, peer: p,
		wake: make(chan struct{}, 1), documentsChanged: make(chan struct{}, 1),
		outbox: link.NewOutbox(terms, paths), sending: map[attemptKey]int{}}
	x.redelivery.wake = make(chan struct{}, 1)
	s.all[p] = x
	s.wg.Go(x.redeliver)
	s.wg.Go(x.run)
	s.wg.Go(x.offerDocuments)
	return x
}

// currentSenders returns the senders of this term, sorted by peer, or nil unless this node leads.
func (dl *deliverer) currentSenders() []*sender {
	s := dl.current.Load()
	if s == nil {
		return nil
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.SortedFunc(maps.Values(s.all), func(a, b *sender) int { return cmp.Compare(a.peer, b.peer) })
}

func (dl *deliverer) termsAndPeerNodeCount(p hotline.Party) (t hotline.Terms, paths int) {
	dl.store.View(func(s *ledger.State) {
		if c := s.Convention(dl.now()); c != nil {
			t = c.Terms
		}
		if d := s.Directory(p); d != nil {
			paths = len(d.Nodes)
		}
	})
	return t, max(paths, 1)
}

func (s *senders) addDelivery(e *ledger.Effect) {
	x := s.senderFor(e.Peer)
	if x == nil {
		return
	}
	item := link.Item{Sequence: e.Sequence, ID: e.ID, Precedence: e.Precedence, Index: e.Index}
	if e.Kind == hotline.KindLineTest {
		item.Turn = s.lineTestNumberAt(e.Time)
	}
	x.mu.Lock()
	err := x.outbox.Add(item)
	x.mu.Unlock()
	if err != nil {
		s.full.Store(true)
		s.log.Warn("outbox is full; the ledger keeps the statement", "peer", e.Peer, "id", e.ID.Short())
	}
	if e.Precedence == hotline.Flash && s.line.Down(e.Peer) {
		timing.Wake(s.relayNow)
	}
	x.startDueAttempts()
	timing.Wake(x.wake) // the next attempt may be due earlier now
}

func (s *senders) removeSettledFromOutbox(e *ledger.Effect) {
	if x := s.senderFor(e.Peer); x != nil {
		x.mu.Lock()
		x.outbox.Settle(e.ID)
		x.mu.Unlock()
		timing.Wake(x.wake)
		if e.LostLog {
			x.redelivery.lateReceipt.Store(true)
			timing.Wake(x.redelivery.wake)
		}
	}
}

// reconfigureAndOfferDocuments gives each sender the current terms and number of peer nodes after a
// new convention or directory, and makes it offer the new documents to its peer.
func (s *senders) reconfigureAndOfferDocuments() {
	for _, p := range s.roster.Get().Peers {
		x := s.senderFor(p.Party)
		if x == nil {
			continue
		}
		terms, paths := s.termsAndPeerNodeCount(p.Party)
		x.mu.Lock()
		x.outbox.Configure(terms, paths)
		x.mu.Unlock()
		timing.Wake(x.wake)
		timing.Wake(x.documentsChanged)
		timing.Wake(x.redelivery.wake)
	}
}

// lineTestNumberAt returns the serial number, from 1, of our line test at the given time. The
// number selects the peer's node to test. The two parties take turns, so our tests are two
// intervals apart.
func (dl *deliverer) lineTestNumberAt(at hotline.Time) (turn uint64) {
	dl.store.View(func(s *ledger.State) {
		if c := s.Convention(at); c != nil && c.Terms.LineTest > 0 {
			turn = uint64(at/hotline.Time(2*c.Terms.LineTest)) + 1
		}
	})
	return turn
}

func (x *sender) run() {
	timer := time.NewTimer(0)
	defer timer.Stop()
	loop := x.pulse.Watch("deliveries")
	defer loop.End()
	for {
		loop.Turn()
		x.startDueAttempts()
		now := x.now()
		x.mu.Lock()
		at, ok := x.outbox.Wake(now)
		x.mu.Unlock()
		if ok { // wake at least once a second to notice clock jumps
			timer.Reset(min(max(time.Duration(at-x.now())*time.Millisecond, time.Millisecond), timing.ToSecond()))
		}
		loop.Wait()
		select {
		case <-x.pool.ctx.Done():
			return
		case <-x.wake:
		case <-timer.C:
		}
	}
}

// startDueAttempts starts the delivery attempts that are due. senders.addDelivery calls it too, so
// a new statement need not wait for run to wake up.
func (x *sender) startDueAttempts() {
	x.mu.Lock()
	list := x.outbox.Next(x.now())
	x.mu.Unlock()
	for _, a := range list {
		// The outbox limits the number of concurrent attempts.
		x.pool.wg.Go(func() { x.attemptDelivery(a) })
	}
}

// attemptDelivery sends one statement to one node of the peer, and reports the outcome to the
// outbox.
func (x *sender) attemptDelivery(a link.Attempt) link.Outcome {
	key := attemptKey{a.ID, a.Path}
	if !x.tryMarkAttemptRunning(key) {
		return link.Busy // an earlier attempt is still running; the outbox retries if it fails
	}
	out, leader := x.sendInOrder(a)
	x.countLineTestOutcome(a, out)
	x.mu.Lock()
	if x.sending[key]--; x.sending[key] == 0 {
		delete(x.sending, key)
	}
	x.outbox.Answered(a, out, x.now())
	if leader != "" {
		is := func(node hotline.Node) bool { return node.Name == leader }
		x.outbox.Prefer(slices.IndexFunc(x.roster.Get().NodesOf(x.peer), is), x.now())
	}
	x.mu.Unlock()
	timing.Wake(x.wake)
	return out
}

// tryMarkAttemptRunning counts an attempt as running. It returns false instead if the same
// statement is still on its way to the same node over a narrow line, which a second copy would only
// clog.
func (x *sender) tryMarkAttemptRunning(key attemptKey) bool {
	needs, _ := x.line.TransferTime(x.peer, typicalExchangeBytes)
	x.mu.Lock()
	defer x.mu.Unlock()
	if needs > 0 && x.sending[key] > 0 {
		return false
	}
	x.sending[key]++
	return true
}

// typicalExchangeBytes is a generous estimate of the bytes that one alert and its receipt take on a
// line.
const typicalExchangeBytes = 12 << 10

// sendStatement sends a statement and handles the answer. It returns the outcome, and the name of
// the peer's leader if the answer gives it.
func (x *sender) sendStatement(a link.Attempt) (out link.Outcome, leader string) {
	p, err := x.prover.signTender(a.Index)
	if err != nil {
		x.log.Error("cannot tender one of our statements", "entry", a.Index, "why", err)
		return link.Failed, ""
	}
	q := &link.Question{Deliver: p}
	answer, err := x.line.Ask(x.pool.ctx, x.peer, a.Path, a.Precedence == hotline.Flash, q)
	out = link.OutcomeOf(answer, err)
	if answer != nil {
		leader = answer.Leader
		x.trackUnverified(answer)
		x.trackDispute(a.ID, answer)
	}
	switch out {
	case link.Receipted:
		return x.commitReceipt(a, p, answer.Receipt), leader
	case link.Needed:
		if !x.sendNeededDocuments(a.Path, answer.Need) {
			out = link.Busy // retry once the documents have arrived
		}
	case link.Refused:
		x.log.Warn("peer refuses a statement", "peer", x.peer, "id", a.ID.Short(), "code", answer.Code,
			"why", answer.Text)
	}
	x.attempts.WithLabelValues(string(x.peer), outcomeLabels[out]).Inc()
	return out, leader
}

// countLineTestOutcome counts the outcome of an attempt for the peer's node, if the statement is a
// line test.
func (x *sender) countLineTestOutcome(a link.Attempt, out link.Outcome) {
	if a.Turn == 0 {
		return
	}
	name := ""
	if nodes := x.roster.Get().NodesOf(x.peer); a.Path < len(nodes) {
		// The path is out of range only if its node has just left the peer's directory.
		name = nodes[a.Path].Name
		x.testPaths(nodes[a.Path])
	}
	x.lineTests.WithLabelValues(string(x.peer), name, outcomeLabels[out]).Inc()
	x.lines.recordLineTest(x.peer, name, out == link.Receipted, x.now())
}

// commitReceipt verifies and commits a receipt. A receipt that does not prove the tendered
// statement counts as a refusal.
func (x *sender) commitReceipt(a link.Attempt, p *hotline.Delivery, receipt []byte) link.Outcome {
	if rc, err := hotline.ParseReceipt(receipt); err == nil && rc.Party != x.peer {
		x.log.Error("a peer answers with the receipt of another party", "peer", x.peer, "party",
			rc.Party, "id", a.ID.Short())
		return link.Refused
	}
	r, err := x.group.Propose(x.pool.ctx, &ledger.Command{Type: ledger.Receipt, Receipt: receipt, Tender: p.Tender})
	switch {
	case err != nil:
		if group.IsTransient(err) {
			return link.Busy
		}
		x.log.Error("a peer's receipt does not prove the statement", "peer", x.peer, "id", a.ID.Short(), "why", err)
		x.refused.WithLabelValues(string(x.peer), string(hotline.CodeOf(err))).Inc()
		return link.Refused
	case r.Code == hotline.CodeDuplicate:
		x.mu.Lock()
		x.outbox.Settle(a.ID)
		x.mu.Unlock()
	case r.Code != "":
		x.log.Error("a peer's receipt is refused", "peer", x.peer, "id", a.ID.Short(), "code", r.Code, "why", r.Text)
		return link.Refused
	}
	x.attempts.WithLabelValues(string(x.peer), "receipted").Inc()
	return link.Receipted
}

// outcomeLabels names the outcomes of delivery attempts in metrics.
var outcomeLabels = map[link.Outcome]string{link.Failed: "failed", link.Receipted: "receipted",
	link.Needed: "need", link.Busy: "busy", link.Refused: "refused"}

// notifyPathChange tells a peer's sender that the connection to one of the peer's nodes came up or
// went down.
func (dl *deliverer) notifyPathChange(to hotline.Party, path int, up bool) {
	s := dl.current.Load()
	if s == nil {
		return
	}
	x := s.senderFor(to)
	if x == nil {
		return
	}
	x.mu.Lock()
	if up {
		x.outbox.PathOpened(path, dl.now())
	} else {
		x.outbox.PathFailed(path, dl.now())
	}
	x.mu.Unlock()
	timing.Wake(x.wake)
	if up {
		timing.Wake(x.documentsChanged)
	}
}
