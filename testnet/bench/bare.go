package bench

import (
	"context"
	"crypto/tls"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"
	"time"

	"github.com/quic-go/quic-go"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline/replica"
	"example.org/hotline/ops/node"
	"example.org/hotline/testnet/network"
)

// The "bare" benchmark measures a statement's latency without the ledger: an officer's request,
// three commits in groups of three processes, the exchange between the groups, and the answer, with
// messages of realistic size. Nothing signs, verifies or decides, and only Raft writes files. The
// difference from a real network is the cost of the ledger.

// BareRole is the argument that tells Options.Program to call RunBare instead of running a
// node.
const BareRole = "bare"

// bareName is the prefix of this benchmark's result names.
const bareName = "3+3 processes, Raft and QUIC alone, "

// Sizes of messages of the bare run, in bytes: a sealed and signed text, and each proof beside it
// (the sender's entry, the tender, the receipt).
const (
	bareStatement = 3200
	bareProof     = 600
)

// Kinds of message, by their first byte.
const (
	// bareSubmit stands for an officer's request. It is answered with one byte when the statement
	// is committed, and with another when its receipt is.
	bareSubmit  byte = 'S'
	bareDeliver byte = 'D' // a delivery, which is answered with a receipt
)

// bareTiming makes a change of leader unlikely, because a change would fail the run.
var bareTiming = replica.Timing{Heartbeat: 2 * time.Second, Election: 2 * time.Second, Lease: 2 * time.Second}

// bareConfig is the configuration that a process reads first from standard input. The process
// reports when it becomes leader; the senders' leader then reads the address of the receivers'
// leader.
type bareConfig struct {
	ID      string
	Dir     string
	Members []replica.Server
}

// baselineNode is one process of the bare run, a member of the senders' or the receivers' group.
type baselineNode struct {
	transport *quic.Transport
	cert      tls.Certificate
	group     chan *quic.Conn // connections accepted from other members of the Raft group
	member    atomic.Pointer[replica.Member]
	// far is the connection to the receiving group's leader. Only the sending group's leader has
	// one.
	far atomic.Pointer[quic.Conn]
}

// acceptAnyKey accepts every key, since the bare run has no directories.
func acceptAnyKey(tls.ConnectionState, keys.Public) error { return nil }

// RunBare runs one process of a group until its standard input ends.
func RunBare(addr string) (err error) {
	node.Tune()
	socket, err := net.ListenPacket("udp", addr)
	if err != nil {
		return err
	}
	defer socket.Close()
	n := &baselineNode{transport: &quic.Transport{Conn: socket}, group: make(chan *quic.Conn)}
	if n.cert, err = echoCertificate(); err != nil {
		return err
	}
	ln, err := n.transport.Listen(keys.ServerTLS(n.cert, []string{replica.ALPN, floorALPN}, acceptAnyKey),
		replica.QUICConfig())
	if err != nil {
		return err
	}
	ctx, cancel := context.WithCancel(context.Background())
	var wg sync.WaitGroup
	wg.Go(func() { n.acceptLoop(ctx, ln, &wg) })
	err = n.run(ctx, ln.Addr().String(), &wg)
	cancel()
	err = errors.Join(err, n.transport.Close()) // closing the transport ends every stream
	wg.Wait()
	return err
}

// run prints the process's address, reads a bareConfig from standard input, and serves as a member
// of that Raft group.
func (n *baselineNode) run(ctx context.Context, addr string, wg *sync.WaitGroup) (err error) {
	fmt.Println(addr)
	stdin := json.NewDecoder(os.Stdin)
	var orders bareConfig
	if err := stdin.Decode(&orders); err != nil {
		return fmt.Errorf("orders: %w", err)
	}
	member, err := replica.Open(replica.Config{ID: orders.ID, Address: addr, Dir: orders.Dir, Network: n,
		Machine: baselineMachine{},
		Timing:  bareTiming, Bootstrap: orders.Members, Logger: slog.New(slog.DiscardHandler), Stop: func(err error) {
			// Raft has failed for good, so exit. The benchmark notices the missing answer.
			fmt.Fprintln(os.Stderr, "bare:", err)
			os.Exit(1)
		}})
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, member.Close()) }()
	n.member.Store(member)
	wg.Go(func() { printWhenLeader(ctx, member) })
	var far string
	for {
		switch err := stdin.Decode(&far); {
		case errors.Is(err, io.EOF):
			return nil
		case err != nil:
			return fmt.Errorf("orders: %w", err)
		}
		conn, err := n.dial(ctx, far, floorALPN, "")
		if err != nil {
			return err
		}
		n.far.Store(conn)
		fmt.Println("ready")
	}
}

// printWhenLeader reports once that this process leads. The bench sends requests only after
// that.
func printWhenLeader(ctx context.Context, member *replica.Member) {
	changes, stop := member.Leadership()
	defer stop()
	for {
		select {
		case leads := <-changes:
			if leads {
				fmt.Println("leads")
				return
			}
		case <-ctx.Done():
			return
		}
	}
}

// dial connects to another process. No process proves its identity: this network carries no
// secrets. Members give their names as the TLS server name.
func (n *baselineNode) dial(ctx context.Context, addr, alpn, name string) (*quic.Conn, error) {
	udp, err := net.ResolveUDPAddr("udp", addr)
	if err != nil {
		return nil, err
	}
	c := keys.ClientTLS(n.cert, alpn, func(keys.Public) error { return nil })
	c.ServerName = name
	return n.transport.Dial(ctx, udp, c, replica.QUICConfig())
}

// Dial makes baselineNode a replica.Network.
func (n *baselineNode) Dial(ctx context.Context, member, addr string) (*quic.Conn, error) {
	return n.dial(ctx, addr, replica.ALPN, member)
}

// Accept makes baselineNode a replica.Network.
func (n *baselineNode) Accept(ctx context.Context) (*quic.Conn, string, error) {
	select {
	case c := <-n.group:
		return c, c.ConnectionState().TLS.ServerName, nil
	case <-ctx.Done():
		return nil, "", ctx.Err()
	}
}

func (n *baselineNode) acceptLoop(ctx context.Context, ln *quic.Listener, wg *sync.WaitGroup) {
	for {
		conn, err := ln.Accept(ctx)
		if err != nil {
			return
		}
		if conn.ConnectionState().TLS.NegotiatedProtocol == floorALPN {
			wg.Go(func() { n.serveConn(ctx, conn, wg) })
			continue
		}
		select {
		case n.group <- conn:
		case <-ctx.Done():
		}
	}
}

func (n *baselineNode) serveConn(ctx context.Context, conn *quic.Conn, wg *sync.WaitGroup) {
	for {
		s, err := conn.AcceptStream(ctx)
		if err != nil {
			return
		}
		wg.Go(func() {
			if err := n.handleMessage(ctx, s); err != nil {
				s.CancelWrite(0) // Reset the stream, so that the sender sees the failure.
			}
		})
	}
}

func (n *baselineNode) handleMessage(ctx context.Context, s *quic.Stream) error {
	// Allow one byte more than the longest message, so that the end of the stream is read too.
	msg, err := io.ReadAll(io.LimitReader(s, 2+bareStatement+2*bareProof))
	if err != nil || len(msg) == 0 {
		return errors.Join(err, io.ErrUnexpectedEOF)
	}
	if _, err := n.member.Load().Propose(ctx, msg); err != nil {
		return err
	}
	if msg[0] == bareSubmit {
		return n.deliverToOtherGroup(ctx, s, msg)
	}
	if _, err := s.Write(make([]byte, bareProof)); err != nil {
		return err
	}
	return s.Close()
}

// deliverToOtherGroup sends a committed statement to the other group and commits the receipt.
func (n *baselineNode) deliverToOtherGroup(ctx context.Context, s *quic.Stream, msg []byte) error {
	if _, err := s.Write([]byte{bareSubmit}); err != nil {
		return err
	}
	question := append(make([]byte, 0, len(msg)+2*bareProof), msg...)
	question[0] = bareDeliver
	back, err := sendOnNewStream(ctx, n.far.Load(), question[:cap(question)])
	if err != nil {
		return err
	}
	receipt, err := io.ReadAll(io.LimitReader(back, bareProof+1))
	if err != nil {
		return err
	}
	// The padding stands for the tender, which a real node commits together with the receipt.
	if _, err := n.member.Load().Propose(ctx, append(receipt, make([]byte, bareProof)...)); err != nil {
		return err
	}
	if _, err := s.Write([]byte{bareSubmit}); err != nil {
		return err
	}
	return s.Close()
}

// baselineMachine is a Raft state machine without state.
type baselineMachine struct{}

func (baselineMachine) Apply(commands []replica.Command) []any { return make([]any, len(commands)) }
func (baselineMachine) Snapshot() (func(w io.Writer) error, error) {
	return func(io.Writer) error { return nil }, nil
}
func (baselineMachine) Restore(r io.Reader) error { return nil }

// baselineGroups holds two groups, and the connection to the first.
type baselineGroups struct {
	all  []*helperProcess
	conn *quic.Conn // connection to the leader of the sending group
}

// start starts both groups and connects them. The caller must call close, also after an error.
func (g *baselineGroups) start(ctx context.Context, b *runner) error {
	senders, err := g.startGroup(ctx, b, "a")
	if err != nil {
		return err
	}
	receivers, err := g.startGroup(ctx, b, "b")
	if err != nil {
		return err
	}
	if err := json.NewEncoder(senders.in).Encode(receivers.addr); err != nil {
		return err
	}
	if _, err := senders.readLine(); err != nil {
		return fmt.Errorf("the groups do not meet: %w", err)
	}
	g.conn, err = dialBenchServer(ctx, senders.addr, replica.QUICConfig())
	return err
}

// startGroup starts three processes and returns the leader.
func (g *baselineGroups) startGroup(ctx context.Context, b *runner, name string) (*helperProcess, error) {
	var list []*helperProcess
	var members []replica.Server
	for i := range 3 {
		h, err := b.startHelper(ctx, BareRole)
		if err != nil {
			return nil, err
		}
		g.all, list = append(g.all, h), append(list, h)
		members = append(members, replica.Server{ID: fmt.Sprint(name, i), Address: h.addr, Voter: true})
	}
	type said struct {
		by  *helperProcess
		err error
	}
	leads := make(chan said, len(list))
	for i, h := range list {
		if err := json.NewEncoder(h.in).Encode(bareConfig{members[i].ID,
			filepath.Join(b.opt.Dir, "bare", members[i].ID), members}); err != nil {
			return nil, err
		}
		go func() { // the goroutine ends with the process
			_, err := h.readLine()
			leads <- said{h, err}
		}()
	}
	select {
	case s := <-leads:
		return s.by, s.err
	case <-ctx.Done():
		return nil, context.Cause(ctx)
	}
}

func (g *baselineGroups) close() error {
	if g.conn != nil {
		_ = g.conn.CloseWithError(0, "")
	}
	for _, h := range g.all {
		// Tell all processes to quit before waiting for any, because each takes time to hand over
		// leadership.
		h.closeInput()
	}
	var err error
	for _, h := range g.all {
		err = errors.Join(err, h.stop())
	}
	return err
}

// timeOneStatement sends one statement to the senders' leader, and returns the times until its
// commit and until the commit of its receipt.
func (g *baselineGroups) timeOneStatement(ctx context.Context) (p latencies, err error) {
	msg := make([]byte, 1+bareStatement)
	msg[0] = bareSubmit
	began := time.Now()
	s, err := sendOnNewStream(ctx, g.conn, msg)
	if err != nil {
		return p, err
	}
	_ = s.SetReadDeadline(began.Add(network.WaitLimit)) // setting a deadline fails only on a closed stream
	if _, err := io.ReadFull(s, msg[:1]); err != nil {
		return p, err
	}
	p.accepted = toMicroseconds(time.Since(began))
	_, err = io.ReadFull(s, msg[:1])
	p.settled = toMicroseconds(time.Since(began))
	return p, err
}

func (g *baselineGroups) cpuTime() (sum time.Duration, err error) {
	for _, h := range g.all {
		u, err := readProcessUsage(h.cmd.Process.Pid)
		if err != nil {
			return 0, err
		}
		sum += u.processor
	}
	return sum, nil
}

// measureBaselineGroups starts both groups of the bare benchmark and adds their results to the
// report.
func (b *runner) measureBaselineGroups(ctx context.Context) (err error) {
	if !b.shouldRun("load") {
		return nil
	}
	b.logf("two groups of three processes, Raft and QUIC alone")
	g := new(baselineGroups)
	defer func() { err = errors.Join(err, g.close()) }()
	if err := g.start(ctx, b); err != nil {
		return err
	}
	for _, part := range b.loadLevels() {
		s := &loadSeries{}
		for i := range 1 + b.opt.Repeats {
			before, err := g.cpuTime()
			if err != nil {
				return err
			}
			passed, took, err := runConcurrently(ctx, part.count, part.concurrency,
				func(ctx context.Context, _ int) (latencies, error) { return g.timeOneStatement(ctx) })
			if err != nil {
				return fmt.Errorf("load, Raft and QUIC alone: %w", err)
			}
			after, err := g.cpuTime()
			if err != nil {
				return err
			}
			if i > 0 { // the first round only warms the caches
				s.add(passed, took, part.count, resourceUse{all: toMicroseconds(after-before) / float64(part.count)})
			}
		}
		b.addBaselineResults(part, s)
	}
	return nil
}

func (b *runner) addBaselineResults(part loadLevel, s *loadSeries) {
	name := fmt.Sprintf("%s%d outstanding: ", bareName, part.concurrency)
	f := b.add(name+"submit to settled, p50", "us", part.count, s.settled)
	if part.concurrency == 1 {
		b.bare = f.Median
		f.setBaseline(b.criticalPathTime(floorOfGroups, "QUIC round trip"))
	}
	if f := b.add(name+"throughput", "1/s", part.count, s.rate); part.concurrency == maxOutstanding {
		b.bareRate = f.Median
	}
	b.add(name+"processor time of all nodes a statement", "us", part.count, s.all)
}
