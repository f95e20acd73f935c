package replica

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/fnv"
	"io"
	"log/slog"
	"math"
	"math/rand/v2"
	"slices"
	"sync"
	"time"

	"example.org/hotline/hotline/timing"
)

// These are the bounds of one seed.
const (
	searchRounds   = 2 // times of faults, each followed by a check of the recovery
	searchClients  = 3
	searchMaxNodes = 8 // nodes that are ever started
	// recoveryLimit is the virtual time in which a group must recover. After many failures Raft
	// waits 10 s between two attempts to reach a follower, and an attempt may take 5 s.
	recoveryLimit = 90 * time.Second
)

// dice is a source of random choices that is safe for concurrent use.
type dice struct{ *rand.Rand }

type lockedSource struct {
	mu     sync.Mutex
	source rand.Source
}

func (s *lockedSource) Uint64() uint64 {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.source.Uint64()
}

func (d dice) chance(p float64) bool { return p > 0 && d.Float64() < p }

func (d dice) between(low, high time.Duration) time.Duration {
	return low + time.Duration(d.Int64N(int64(high-low)))
}

// scaled returns a duration for which each order of magnitude is equally likely.
func (d dice) scaled(low, high time.Duration) time.Duration {
	return time.Duration(float64(low) * math.Pow(float64(high)/float64(low), d.Float64()))
}

func pick[T any](d dice, choices ...T) T { return choices[d.IntN(len(choices))] }

// simulation is the run of one seed.
type simulation struct {
	seed     uint64
	dir      string
	trace    io.Writer
	logger   *slog.Logger
	abort    func(reason string) // ends the process
	began    time.Time
	dice     dice
	trailing uint64
	latency  time.Duration
	timing   Timing
	history  *history
	running  sync.WaitGroup // the nodes' supervisors

	mu     sync.Mutex
	nodes  []*simNode
	links  map[[2]string]*simLink
	counts map[string]int // events by name
	// New links and nodes begin with the faults of the current storm.
	messages messageFaults
	storage  storageFaults
}

// newDice returns a separate sequence for each name, so that the order in which goroutines run
// changes as few choices as possible.
func (s *simulation) newDice(name string) dice {
	h := fnv.New64a()
	h.Write([]byte(name))
	return dice{rand.New(&lockedSource{source: rand.NewPCG(s.seed, h.Sum64())})}
}

// record counts an event and writes it to the trace.
func (s *simulation) record(event, format string, args ...any) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.counts[event]++
	fmt.Fprintf(s.trace, "%11.6f %s: %s\n", time.Since(s.began).Seconds(), event, fmt.Sprintf(format, args...))
}

func (s *simulation) fail(format string, args ...any) { s.abort(fmt.Sprintf(format, args...)) }

func (s *simulation) link(from, to string) *simLink {
	s.mu.Lock()
	defer s.mu.Unlock()
	key := [2]string{from, to}
	if s.links[key] == nil {
		s.links[key] = &simLink{dice: s.newDice(from + to), latency: s.latency, faults: s.messages}
	}
	return s.links[key]
}

func (s *simulation) node(id string) *simNode {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.nodes[slices.IndexFunc(s.nodes, func(n *simNode) bool { return n.id == id })]
}

// activeNodes returns the nodes that are not retired.
func (s *simulation) activeNodes() []*simNode {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.DeleteFunc(slices.Clone(s.nodes), func(n *simNode) bool { return n.ctx.Err() != nil })
}

// forEachLink visits both directions between all active nodes.
func (s *simulation) forEachLink(visit func(from, to *simNode, l *simLink)) {
	nodes := s.activeNodes()
	for _, from := range nodes {
		for _, to := range nodes {
			if from != to {
				visit(from, to, s.link(from.id, to.id))
			}
		}
	}
}

func simNodeID(i int) string { return fmt.Sprint("N", i+1) }

// addNode returns a new node that is not started, or nil after searchMaxNodes.
func (s *simulation) addNode(bootstrap []Server) *simNode {
	s.mu.Lock()
	defer s.mu.Unlock()
	if len(s.nodes) == searchMaxNodes {
		return nil
	}
	id := simNodeID(len(s.nodes))
	n := &simNode{id: id, dice: s.newDice(id), bootstrap: bootstrap, values: map[string][]byte{}}
	n.faults.Store(new(s.storage))
	n.ctx, n.retire = context.WithCancel(context.Background())
	s.nodes = append(s.nodes, n)
	return n
}

func (s *simulation) startNode(n *simNode) { s.running.Go(func() { s.supervise(n) }) }

// leader returns a process that believes that it leads, or nil.
func (s *simulation) leader(d dice) *simProcess {
	var leaders []*simProcess
	for _, n := range s.activeNodes() {
		if p := n.process(); p != nil && p.member.Load().IsLeader() {
			leaders = append(leaders, p)
		}
	}
	if leaders == nil {
		return nil
	}
	return pick(d, leaders...)
}

// run plays the seed. It must be called in a synctest bubble.
func (s *simulation) run() {
	s.began, s.dice, s.history, s.links = time.Now(), s.newDice("run"), newHistory(s.fail), map[[2]string]*simLink{}
	s.trailing = pick[uint64](s.dice, 1, 1, 2, 4, 16, 128)
	s.timing = Timing{Write: simWriteTimeout}
	s.latency = s.dice.scaled(100*time.Microsecond, 20*time.Millisecond)
	if s.seed%5 == 0 { // round trips of 300 ms on average
		s.latency = 100 * time.Millisecond
	}
	founders := make([]Server, pick(s.dice, 3, 3, 3, 3, 3, 5))
	for i := range founders {
		founders[i] = Server{ID: simNodeID(i), Address: simNodeID(i), Voter: true}
	}
	s.record("seed", "%d: %d voters, %d trailing entries, latency %v", s.seed, len(founders), s.trailing, s.latency)
	for range founders {
		s.addNode(founders)
	}
	for _, n := range s.activeNodes() {
		s.startNode(n)
	}
	if s.dice.chance(0.9) { // otherwise the faults hit the first start too
		s.awaitRecovery(nil)
	}
	for round := range searchRounds {
		s.storm(round)
		s.awaitRecovery(nil)
	}
	for _, n := range s.activeNodes() {
		s.checkWithout(n)
	}
	for _, n := range s.activeNodes() {
		n.retire()
	}
	s.running.Wait()
	s.history.checkLinearizable()
	s.mu.Lock()
	defer s.mu.Unlock()
	s.counts["virtual seconds"] += int(time.Since(s.began).Seconds())
	s.counts["operations checked"] += len(s.history.operations)
}

// storm runs clients under faults for some seconds, and then ends all faults. Each storm draws its
// own mixture and leaves many kinds out, since one kind of fault often hides another.
func (s *simulation) storm(round int) {
	d := s.dice
	length := d.between(2*time.Second, 6*time.Second)
	ctx, cancel := context.WithTimeout(context.Background(), length)
	defer cancel()
	rate := func() float64 { return pick(d, 0, 0, 0, 0.01, 0.03, 0.1) }
	messages := messageFaults{lose: rate() / 2, reset: rate(), delay: rate(), repeat: rate(), sever: rate()}
	storage := storageFaults{crashAtWrite: rate() / 5, crashAtSnapshot: pick(d, 0, 0, 0.05, 0.3)}
	s.record("faults begin", "%v, %+v, %+v", length, messages, storage)
	s.setFaults(messages, storage)

	var wg sync.WaitGroup
	// repeat calls act about the given number of times during the storm.
	repeat := func(name string, times int, act func(dice)) {
		d := s.newDice(fmt.Sprint(name, round))
		wg.Go(func() {
			for times > 0 && timing.Sleep(ctx, d.scaled(time.Millisecond, 8*length/time.Duration(times))) {
				act(d)
			}
		})
	}
	for i := range searchClients {
		repeat(fmt.Sprint("client ", i), pick(d, 5, 20, 40), s.useGroup)
	}
	repeat("snapshots", pick(d, 0, 4, 12, 12), s.takeSnapshot)
	for _, fault := range []struct {
		name   string
		times  int
		inject func(dice)
	}{
		{"partition", 2, s.partition},
		{"bad link", 3, s.degradeLink},
		{"end", 2, s.endProcess},
		{"slow", 3, s.slowDownNode},
		{"transfer", 4, s.transferLeadership},
		{"membership", 4, s.changeMembership},
	} {
		repeat(fault.name, pick(d, 0, fault.times), fault.inject)
	}
	<-ctx.Done()
	s.setFaults(messageFaults{}, storageFaults{})
	wg.Wait()
	s.setFaults(messageFaults{}, storageFaults{}) // again, for a fault that was being injected
	s.record("faults end", "round %d", round+1)
}

// setFaults gives all links and nodes the same faults, and ends every partition.
func (s *simulation) setFaults(messages messageFaults, storage storageFaults) {
	s.mu.Lock()
	s.messages, s.storage = messages, storage
	s.mu.Unlock()
	s.forEachLink(func(_, _ *simNode, l *simLink) {
		l.setFaults(messages)
		l.holdFor(0)
	})
	for _, n := range s.activeNodes() {
		n.faults.Store(&storage)
	}
}

// pickNode returns any node, but the leader's more often than the others.
func (s *simulation) pickNode(d dice) *simNode {
	if p := s.leader(d); p != nil && d.chance(0.3) {
		return p.node
	}
	return pick(d, s.activeNodes()...)
}

// partition cuts one or two nodes off from the others, in one direction or in both.
func (s *simulation) partition(d dice) {
	side := []*simNode{s.pickNode(d), pick(d, nil, s.pickNode(d))}
	length, direction := d.scaled(100*time.Millisecond, 6*time.Second), pick(d, "both ways", "both ways", "in", "out")
	s.forEachLink(func(from, to *simNode, l *simLink) {
		out, in := slices.Contains(side, from), slices.Contains(side, to)
		if out == in || out && direction == "in" || in && direction == "out" {
			return
		}
		s.record("link down", "%s to %s for %v", from.id, to.id, length)
		l.holdFor(length)
		if p, idle := from.running.Load(), QUICConfig().MaxIdleTimeout; p != nil && length > idle {
			for _, c := range p.openConns() {
				if c.link == l {
					time.AfterFunc(idle, c.vanish)
				}
			}
		}
	})
}

// degradeLink makes one fault frequent on one link.
func (s *simulation) degradeLink(d dice) {
	from, to := s.pickNode(d), s.pickNode(d)
	if from == to {
		return
	}
	p := pick(d, 0.2, 0.5)
	faults := pick(d, messageFaults{lose: p}, messageFaults{reset: p}, messageFaults{delay: p},
		messageFaults{repeat: p}, messageFaults{sever: p})
	s.record("bad link", "%s to %s, %+v", from.id, to.id, faults)
	s.link(from.id, to.id).setFaults(faults)
}

// endProcess crashes a process, or asks it to close.
func (s *simulation) endProcess(d dice) {
	p := s.pickNode(d).running.Load()
	switch {
	case p == nil:
	case d.chance(0.75):
		p.crash("at a random time")
	default:
		select {
		case p.terminate <- struct{}{}:
		default:
		}
	}
}

// slowDownNode gives a node a slow disk or Machine. The slowest disks exceed Timing.Write.
func (s *simulation) slowDownNode(d dice) {
	n := s.pickNode(d)
	faults := *n.faults.Load()
	*pick(d, &faults.slowWrite, &faults.slowWrite, &faults.slowMachine) = d.scaled(50*time.Millisecond, 4*time.Second)
	s.record("slow node", "%s, %+v", n.id, faults)
	n.faults.Store(&faults)
}

// requestContext returns the context of one request. Some callers give up early.
func requestContext(d dice) (context.Context, context.CancelFunc) {
	return context.WithTimeout(context.Background(), d.scaled(20*time.Millisecond, 2*time.Second))
}

func (s *simulation) takeSnapshot(d dice) {
	if p := s.pickNode(d).process(); p != nil {
		ctx, cancel := requestContext(d)
		defer cancel()
		_ = p.member.Load().Snapshot(ctx) // the trace shows whether it was written
	}
}

func (s *simulation) transferLeadership(d dice) {
	if p := s.leader(d); p != nil {
		ctx, cancel := requestContext(d)
		defer cancel()
		s.record("leadership transfer", "from %s", p.node.id)
		_ = p.member.Load().TransferLeadership(ctx) // the trace shows who leads afterwards
	}
}

// changeMembership promotes, removes or adds a member. It keeps three to five voters.
func (s *simulation) changeMembership(d dice) {
	p := s.leader(d)
	if p == nil {
		return
	}
	ctx, cancel := requestContext(d)
	defer cancel()
	m := p.member.Load()
	// The voters can be counted only after an earlier change is decided.
	if m.changing.acquireSlot(ctx) != nil {
		return
	}
	m.changing.releaseSlot()
	members := m.Stats().Members
	voters := len(slices.DeleteFunc(slices.Clone(members), func(s Server) bool { return !s.Voter }))
	chosen, newest := pick(d, members...), members[len(members)-1]
	switch {
	case !newest.Voter && voters < 5 && d.chance(0.8):
		s.record("promotion", "of %s by %s: %v", newest.ID, p.node.id, m.Promote(ctx, newest.ID))
	case (voters > 3 || !chosen.Voter) && d.chance(0.7):
		s.record("removal", "of %s by %s: %v", chosen.ID, p.node.id, m.Remove(ctx, chosen.ID))
	case len(members) < 6:
		if n := s.addNode(nil); n != nil {
			s.startNode(n)
			s.record("addition", "of %s by %s: %v", n.id, p.node.id, m.AddNonvoter(ctx, n.id, n.id))
		}
	}
}

// useGroup makes one request of a client, to the leader or to any member.
func (s *simulation) useGroup(d dice) {
	p := s.leader(d)
	if p == nil || d.chance(0.4) {
		p = pick(d, s.activeNodes()...).process()
	}
	if p == nil {
		return
	}
	ctx, cancel := requestContext(d)
	defer cancel()
	pick(d, s.propose, s.propose, s.propose, s.askLeader, s.askLeader, s.readAfterBarrier, s.readAfterCatchUp)(ctx, p)
}

// Each of the following requests reports whether it succeeded.

func (s *simulation) propose(ctx context.Context, p *simProcess) bool {
	c := s.history.begin()
	position, err := proposeOn(ctx, p.member.Load(), c.command.encode())
	return s.endWrite(c, p, position, errors.Is(err, ErrUnknown))
}

func (s *simulation) askLeader(ctx context.Context, p *simProcess) bool {
	c := s.history.begin()
	answer, err := p.member.Load().Ask(ctx, c.command.encode())
	if len(answer) == 0 {
		return s.endWrite(c, p, 0, err == nil || errors.Is(err, ErrUnknown))
	}
	return s.endWrite(c, p, int(binary.BigEndian.Uint32(answer)), false)
}

func (s *simulation) endWrite(c call, p *simProcess, position int, unknown bool) bool {
	switch {
	case unknown:
		s.record("outcome unknown", "command %d at %s", c.command, p.node.id)
	case position > 0:
		s.record("command answered", "%d at %s, position %d", c.command, p.node.id, position)
	}
	s.history.endWrite(c, position, unknown)
	return position > 0
}

func (s *simulation) readAfterBarrier(ctx context.Context, p *simProcess) bool {
	c := s.history.begin()
	if p.member.Load().Barrier(ctx) != nil {
		return false
	}
	length := p.appliedCount()
	s.record("read after Barrier", "%d commands at %s", length, p.node.id)
	s.history.endRead(c, length)
	return true
}

// readAfterCatchUp checks the promise of CatchUp, which is weaker than linearizability: the reader
// sees each command that was answered before, but maybe not each that another reader has seen.
func (s *simulation) readAfterCatchUp(ctx context.Context, p *simProcess) bool {
	c := s.history.begin()
	if p.member.Load().CatchUp(ctx) != nil {
		return false
	}
	length := p.appliedCount()
	s.record("read after CatchUp", "%d commands at %s", length, p.node.id)
	if length < c.answered {
		s.fail("after CatchUp %s has %d commands, but %d were answered before", p.node.id, length, c.answered)
	}
	return true
}

// await polls until done returns true, and fails the seed after recoveryLimit.
func (s *simulation) await(failure string, done func(ctx context.Context) bool) {
	ctx, cancel := context.WithTimeout(context.Background(), recoveryLimit)
	defer cancel()
	for !done(ctx) {
		if timing.Sleep(ctx, s.dice.between(50*time.Millisecond, 150*time.Millisecond)) {
			continue
		}
		for _, n := range s.activeNodes() {
			if p := n.process(); p != nil {
				s.record("state", "%+v", p.member.Load().Stats())
			}
		}
		s.fail("%s within %v after the faults ended", failure, recoveryLimit)
	}
}

// awaitRecovery checks that the group commits a new command, and that every member but the one that
// is down applies it. It retires the nodes that are no members.
func (s *simulation) awaitRecovery(down *simNode) {
	var members []Server
	s.await("the group committed nothing", func(ctx context.Context) bool {
		p := s.leader(s.dice)
		if p == nil {
			return false
		}
		// A commit after the members were read shows that their configuration is committed too.
		members = p.member.Load().Stats().Members
		return s.propose(ctx, p) && slices.Equal(members, p.member.Load().Stats().Members)
	})
	want := s.history.begin().answered
	for _, n := range s.activeNodes() {
		if !slices.ContainsFunc(members, func(s Server) bool { return s.ID == n.id }) {
			s.record("node retired", "%s", n.id)
			n.retire()
		} else if n != down {
			s.await(n.id+" did not catch up", func(context.Context) bool {
				p := n.process()
				return p != nil && p.appliedCount() >= want
			})
		}
	}
}

// checkWithout checks that the group commits while one member is down, and that this member then
// catches up.
func (s *simulation) checkWithout(n *simNode) {
	n.keptDown.Store(true)
	time.Sleep(s.dice.scaled(time.Microsecond, time.Millisecond))
	n.running.Load().crash("to test the quorum")
	s.awaitRecovery(n)
	n.keptDown.Store(false)
	s.awaitRecovery(nil)
}
