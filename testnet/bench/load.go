package bench

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/testnet/network"
)

// benchPosts lists the officers that send texts. Each has its own connection, because one carries
// only hotline.DeskStreams concurrent requests.
var benchPosts = []string{"O1", "R1", "L1", "L2", "A1", "T1"}

// benchLoad sends statements from one party to another and follows them until they are settled.
type benchLoad struct {
	from, to *network.Party
	leader   *network.Node      // leader of the sending party; it takes all requests
	far      *network.Node      // leader of the receiving party
	desks    []*network.Officer // officers connected to the sending party's leader
	answers  []*network.Officer // liaison officers connected to the receiving party's leader
	ears     *network.Officer   // the officer who watches for events at the sending party's leader
	deaf     func()             // ends the watch

	mu      sync.Mutex
	waiting map[hotline.ID]chan time.Time
}

// connect connects the officers to both leaders, in place of any earlier connections. The caller
// must call close, also after an error.
func (l *benchLoad) connect(ctx context.Context) (err error) {
	l.close()
	if l.leader, err = l.from.Leader(ctx, nil); err != nil {
		return err
	}
	if l.far, err = l.to.Leader(ctx, nil); err != nil {
		return err
	}
	for _, post := range benchPosts {
		l.desks = append(l.desks, network.CloneConnectedTo(l.from.Officer(post), l.leader))
	}
	for _, post := range []string{"L1", "L2"} {
		l.answers = append(l.answers, network.CloneConnectedTo(l.to.Officer(post), l.far))
	}
	// An officer connects at the first request, and that handshake must not be measured.
	for _, o := range l.desks {
		if _, err := o.Status(ctx); err != nil {
			return err
		}
	}
	l.ears = network.CloneConnectedTo(l.from.Officer("U1"), l.leader)
	l.deaf, err = watchSettled(ctx, l.ears, l.recordReceiptTime)
	return err
}

// hasNewLeader reports whether either party has another leader than when connect was called.
func (l *benchLoad) hasNewLeader(ctx context.Context) (bool, error) {
	leader, err := l.from.Leader(ctx, nil)
	if err != nil {
		return false, err
	}
	far, err := l.to.Leader(ctx, nil)
	return leader != l.leader || far != l.far, err
}

// watchSettled calls settled whenever the officer's group commits a receipt, until stop is called.
func watchSettled(ctx context.Context, o *network.Officer, settled func(hotline.ID)) (stop func(), err error) {
	ctx, cancel := context.WithCancel(ctx)
	var wg sync.WaitGroup
	stop = func() { cancel(); wg.Wait() }
	begun, ended := make(chan struct{}), make(chan error, 1)
	wg.Go(func() {
		ended <- o.Stream(ctx, &desk.Request{Watch: &desk.WatchRequest{}}, func(r *desk.Reply) error {
			switch {
			case r.Event == nil:
				return errors.New("a watch yields events alone")
			case r.Event.Type == desk.EventBegin:
				close(begun)
			case r.Event.Type == desk.EventSettled:
				settled(r.Event.ID)
			}
			return nil
		})
	})
	select {
	case <-begun:
	case err = <-ended:
		stop()
	}
	return stop, err
}

func (l *benchLoad) recordReceiptTime(id hotline.ID) {
	at := time.Now()
	l.mu.Lock()
	defer l.mu.Unlock()
	if c := l.waiting[id]; c != nil {
		c <- at // the channel is buffered, so this never blocks
		delete(l.waiting, id)
	}
}

func (l *benchLoad) notifyOnReceipt(id hotline.ID) <-chan time.Time {
	c := make(chan time.Time, 1)
	l.mu.Lock()
	defer l.mu.Unlock()
	l.waiting[id] = c
	return c
}

func (l *benchLoad) close() {
	l.deaf()
	for _, o := range append(l.desks, l.answers...) {
		network.Disconnect(o)
	}
	if l.ears != nil {
		network.Disconnect(l.ears)
	}
	l.desks, l.answers = nil, nil
}

// signTexts returns n text statements, signed by the sending officers in turn.
func (l *benchLoad) signTexts(n int) (list []*hotline.Statement, err error) {
	for i := range n {
		o := l.desks[i%len(l.desks)]
		st, err := o.Sign(network.Letter{Kind: hotline.KindText, Precedence: hotline.Flash + hotline.Precedence(i%4),
			To: []hotline.Party{l.to.Code},
			Body: &hotline.Note{Language: "en",
				Text: fmt.Sprintf("Load %d. %s", i, strings.Repeat("The line is measured. ", 10))}})
		if err != nil {
			return nil, err
		}
		list = append(list, st)
	}
	return list, nil
}

// latencies holds the times of one statement, in microseconds.
type latencies struct{ accepted, settled float64 }

// missedWait is the timeout after which the officer polls for a statement's state, since a watch
// may lose events under load.
const missedWait = 3 * time.Second

// errMissed means that a statement was settled, but the event with its time was lost.
var errMissed = errors.New("the moment of settlement was not heard")

func (l *benchLoad) timeOneStatement(ctx context.Context, o *network.Officer,
	st *hotline.Statement) (p latencies, err error) {
	heard := l.notifyOnReceipt(st.ID)
	began := time.Now()
	if _, err := o.Submit(ctx, st, ""); err != nil {
		return p, err
	}
	p.accepted = toMicroseconds(time.Since(began))
	ask := time.NewTicker(missedWait)
	defer ask.Stop()
	for limit := time.Now().Add(network.WaitLimit); time.Now().Before(limit); {
		select {
		case at := <-heard:
			p.settled = toMicroseconds(at.Sub(began))
			return p, nil
		case <-ctx.Done():
			return p, context.Cause(ctx)
		case <-ask.C:
		}
		if v, _, err := o.Show(ctx, st.ID); err == nil && len(v.Receipts) > 0 {
			return p, errMissed
		}
	}
	return p, fmt.Errorf("statement %s has no receipt after %v", st.ID.Short(), network.WaitLimit)
}

// runConcurrently calls timeCall count times, with at most concurrency calls at once, and returns
// their latencies and the total time. Up to one call in ten may return errMissed and yield no
// result.
func runConcurrently(ctx context.Context, count, concurrency int,
	timeCall func(ctx context.Context, i int) (latencies, error),
) (perStatement []latencies, elapsed time.Duration, err error) {
	var mu sync.Mutex
	began := time.Now()
	err = network.ForEachConcurrently(ctx, count, concurrency, func(ctx context.Context, i int) error {
		p, err := timeCall(ctx, i)
		if errors.Is(err, errMissed) {
			return nil
		}
		mu.Lock()
		defer mu.Unlock()
		perStatement = append(perStatement, p)
		return err
	})
	elapsed = time.Since(began)
	if err == nil && len(perStatement)*10 < count*9 {
		err = fmt.Errorf("of %d statements only %d were heard of", count, len(perStatement))
	}
	return perStatement, elapsed, err
}

// acknowledgers is the number of acknowledgements submitted at a time.
const acknowledgers = 32

// acknowledge lets the other side's officers acknowledge the texts, and waits until neither side
// has an open duty.
func (l *benchLoad) acknowledge(ctx context.Context, list []*hotline.Statement) error {
	err := network.ForEachConcurrently(ctx, len(list), acknowledgers, func(ctx context.Context, i int) error {
		_, _, err := l.answers[i%len(l.answers)].Acknowledge(ctx, list[i])
		return err
	})
	if err != nil {
		return fmt.Errorf("acknowledge: %w", err)
	}
	return l.awaitIdle(ctx)
}

// awaitIdle waits until neither side has an undelivered statement or an open duty.
func (l *benchLoad) awaitIdle(ctx context.Context) error {
	for _, p := range []*network.Party{l.to, l.from} {
		err := network.AwaitStatus(ctx, p, "the lines of "+string(p.Code)+" come to rest",
			func(s *desk.StatusView) error {
				if slices.ContainsFunc(s.Duties, isPerStatementDuty) || len(s.Peers) == 0 || s.Peers[0].Outbox > 0 {
					return errors.New("duties or deliveries are open")
				}
				return nil
			})
		if err != nil {
			return err
		}
	}
	return nil
}

// isPerStatementDuty reports whether the duty ends with its statement. Duties about the line and
// the contact data last as long as the two parties are connected.
func isPerStatementDuty(d desk.DutyView) bool {
	switch d.Class {
	case hotline.DutyLineTest, hotline.DutyLineAnswered, hotline.DutyLineHeard, hotline.DutyWatchTest,
		hotline.DutyContacts:
		return false
	}
	return true
}

// raftRoleByNode maps each node's name to its role in the load test, such as "sender's leader".
func (l *benchLoad) raftRoleByNode() map[string]string {
	m := map[string]string{}
	for side, leader := range map[string]*network.Node{"sender": l.leader, "receiver": l.far} {
		for _, n := range network.PartyOf(leader).Nodes {
			m[n.Name] = side + "'s followers"
		}
		m[leader.Name] = side + "'s leader"
	}
	return m
}

var benchRoles = []string{"sender's leader", "sender's followers", "receiver's leader", "receiver's followers"}

// resourceUse is the resource usage per statement.
type resourceUse struct {
	processor map[string]float64 // CPU time in microseconds, by node role
	all       float64            // CPU time of all nodes, in microseconds
	// bytes sent over loopback, bytes written to files, and bytes of disk pages dirtied
	wire, wrote, dirtied float64
	peak                 float64 // highest memory use of any node so far, in MiB
}

// measureResourceUsage runs workload and returns the network's use of the machine, divided by
// statementCount.
func measureResourceUsage(w *network.Network, roleByNode map[string]string, statementCount int,
	workload func() error) (s resourceUse, err error) {
	before, err := resourceUsageByNode(w)
	if err != nil {
		return s, err
	}
	wire, err := loopbackBytes()
	if err != nil {
		return s, err
	}
	if err := workload(); err != nil {
		return s, err
	}
	wired, err := loopbackBytes()
	if err != nil {
		return s, err
	}
	after, err := resourceUsageByNode(w)
	if err != nil {
		return s, err
	}
	each := float64(statementCount)
	s.processor, s.wire = map[string]float64{}, float64(wired-wire)/each
	for name, u := range after {
		old := before[name]
		us := toMicroseconds(u.processor-old.processor) / each
		s.processor[roleByNode[name]] += us
		s.all += us
		s.wrote += float64(u.wrote-old.wrote) / each
		s.dirtied += float64(u.dirtied-old.dirtied) / each
		s.peak = max(s.peak, toMebibytes(u.peak))
	}
	return s, nil
}

// loadSeries collects the results of a load test, one value per repeat.
type loadSeries struct {
	accepted, settled, late, rate, all, wire, wrote, dirtied, peak []float64
	processor                                                      map[string][]float64
}

func (s *loadSeries) add(perStatement []latencies, elapsed time.Duration, count int, c resourceUse) {
	var accepted, settled []float64
	for _, p := range perStatement {
		accepted, settled = append(accepted, p.accepted), append(settled, p.settled)
	}
	s.accepted = append(s.accepted, quantile(accepted, 0.5))
	s.settled = append(s.settled, quantile(settled, 0.5))
	s.late = append(s.late, quantile(settled, 0.99))
	s.rate = append(s.rate, float64(count)/elapsed.Seconds())
	s.all, s.wire = append(s.all, c.all), append(s.wire, c.wire)
	s.wrote, s.dirtied, s.peak = append(s.wrote, c.wrote), append(s.dirtied, c.dirtied), append(s.peak, c.peak)
	for role, us := range c.processor {
		s.processor[role] = append(s.processor[role], us)
	}
}

// loadLevel is one load test: the number of statements, and how many are in flight.
type loadLevel struct{ concurrency, count int }

func (b *runner) loadLevels() []loadLevel {
	return []loadLevel{{1, b.count.alone}, {maxOutstanding, b.count.crowd}}
}

// measureLatencyAndThroughput measures latency and throughput, first with one statement in flight
// and then with maxOutstanding.
func (b *runner) measureLatencyAndThroughput(ctx context.Context, w *network.Network, name string,
	minimumOps operationCounts) error {
	l := &benchLoad{from: w.Parties[0], to: w.Parties[1], waiting: map[hotline.ID]chan time.Time{}, deaf: func() {}}
	defer l.close()
	for _, level := range b.loadLevels() {
		b.logf("%s: %d statements with %d outstanding", name, level.count, level.concurrency)
		warmUp := loadLevel{level.concurrency, max(1, level.count/8)} // it only fills the caches
		if _, err := l.playRound(ctx, w, warmUp); err != nil {
			return err
		}
		s := &loadSeries{processor: map[string][]float64{}}
		for range b.opt.Repeats {
			r, err := b.repeatUntilSteady(name, func() (loadRound, error) { return l.playRound(ctx, w, level) })
			if err != nil {
				return err
			}
			b.report.Statement = r.statementBytes
			s.add(r.perStatement, r.elapsed, level.count, r.use)
		}
		if b.shouldRun("load") || name != "3+3" {
			b.addLoadResults(fmt.Sprintf("%s nodes, %d outstanding: ", name, level.concurrency), level.concurrency,
				level.count, len(w.Parties)*len(l.from.Nodes), minimumOps, s)
		}
	}
	return nil
}

// loadRound is the result of one repeat of a load test.
type loadRound struct {
	perStatement   []latencies
	elapsed        time.Duration
	use            resourceUse
	statementBytes int
	// leaderChanged means that the times include an election, or were taken at a follower, which
	// learns of a commit late.
	leaderChanged bool
	failure       error // why a round in which a leader changed has no result, or nil
	// missedEvents means that the node has dropped the event of a receipt. The elapsed time then
	// includes missedWait, which is longer than a whole round.
	missedEvents bool
}

// playRound measures one round at the current leaders, and leaves both parties idle.
func (l *benchLoad) playRound(ctx context.Context, w *network.Network, level loadLevel) (r loadRound, err error) {
	if err := l.connect(ctx); err != nil {
		return r, err
	}
	list, err := l.signTexts(level.count)
	if err != nil {
		return r, err
	}
	r.statementBytes = len(list[0].Raw)
	r.use, r.failure = measureResourceUsage(w, l.raftRoleByNode(), len(list), func() (err error) {
		r.perStatement, r.elapsed, err = runConcurrently(ctx, len(list), level.concurrency,
			func(ctx context.Context, i int) (latencies, error) {
				return l.timeOneStatement(ctx, l.desks[i%len(l.desks)], list[i])
			})
		return err
	})
	r.missedEvents = len(r.perStatement) < len(list)
	r.leaderChanged, err = l.hasNewLeader(ctx)
	if err != nil || r.failure != nil && !r.leaderChanged {
		return r, errors.Join(r.failure, err)
	}
	if err := l.acknowledge(ctx, list); err != nil {
		return r, errors.Join(r.failure, err)
	}
	return r, nil
}

// maxAttempts limits how often one round is played. A busy machine may change its leaders in each.
const maxAttempts = 3

// disturbance says why the round's times are not those of the product, or returns "".
func (r *loadRound) disturbance() string {
	switch {
	case r.leaderChanged:
		return "a leader changed"
	case r.missedEvents:
		return "the benchmark missed the event of a receipt"
	}
	return ""
}

// repeatUntilSteady plays a round until nothing disturbs it. After maxAttempts it returns the last
// one, and says so in the report.
func (b *runner) repeatUntilSteady(name string, play func() (loadRound, error)) (loadRound, error) {
	for attempt := 1; ; attempt++ {
		r, err := play()
		why := r.disturbance()
		if err != nil || why == "" {
			return r, err
		}
		if attempt == maxAttempts {
			b.report.Notes = append(b.report.Notes, fmt.Sprintf(
				"%s nodes: one round is too slow, because %s in the last of its %d attempts", name, why, attempt))
			return r, r.failure
		}
		b.logf("%s: %s, so the round is repeated", name, why)
	}
}

// addLoadResults adds the results of a load test to the report.
func (b *runner) addLoadResults(prefix string, concurrency, count, nodes int,
	minimumOps operationCounts, s *loadSeries) {
	add := func(name, unit string, values []float64) *Figure {
		return b.add(prefix+name, unit, count, values)
	}
	on, way := b.criticalPathTime(minimumOps, "QUIC round trip")
	settled := func(name string, values []float64) *Figure {
		f := add(name, "us", values)
		if concurrency == 1 {
			f.setBaseline(on, way)
		}
		return f
	}
	settled("submit to accepted, p50", s.accepted)
	f := settled("submit to settled, p50", s.settled)
	if concurrency == 1 && nodes == 6 {
		f.limitRatioToBaseline(2.5)
	}
	settled("submit to settled, p99", s.late)
	if concurrency == 1 {
		add("the same p50 beside processes at rest", "us", s.settled).
			setBaseline(b.criticalPathTime(minimumOps, restingTrip))
		if b.bare > 0 && nodes == 6 {
			add("the same p50 beside Raft and QUIC alone", "us", s.settled).setBaseline(
				strings.TrimSuffix(bareName, ", "), b.bare)
		}
	}
	crypto := b.totalSignatureMicros(minimumOps)
	add("throughput", "1/s", s.rate).compareWithMaximum(
		fmt.Sprintf("the signatures alone on %d cores", b.report.Cores), float64(b.report.Cores)*1e6/crypto)
	if concurrency == maxOutstanding && nodes == 6 {
		add("the same throughput beside Raft and QUIC alone", "1/s", s.rate).
			compareWithMaximum(strings.TrimSuffix(bareName, ", "), b.bareRate).limitRatioToBaseline(1.28)
	}
	add("processor time of all nodes a statement", "us", s.all).setBaseline("the signatures alone", crypto)
	for _, role := range benchRoles {
		if values := s.processor[role]; len(values) > 0 {
			add("processor time of "+role+" a statement", "us", values)
		}
	}
	add("wire a statement", "bytes", s.wire).setBaseline("the statement", float64(b.report.Statement))
	copies, size := fmt.Sprintf("the statement on %d nodes", nodes), float64(b.report.Statement*nodes)
	add("written a statement", "bytes", s.wrote).setBaseline(copies, size)
	add("dirtied a statement", "bytes", s.dirtied).setBaseline(copies, size)
	if concurrency > 1 {
		b.addMemoryFigure(prefix+"memory of a busy node, peak", s.peak)
	}
}
