package lifetime

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"maps"
	"net"
	"os"
	"slices"
	"sync"
	"time"

	"example.org/hotline/testnet/network"
)

// Only the edited sources read these variables. The released programs cannot move their clocks.
const (
	// how far the clock of the hotline command is set ahead
	clockVariable = "HOTLINE_CLOCK_AHEAD"
	// the address at which daemons connect to the daemonMonitor
	lifelineVariable = "HOTLINE_LIFELINE"
)

// Edits are source patches that let a Lifetime shift clocks and keep control of the daemons
// that it starts.
var Edits = []network.Edit{
	{"cmd/hotline/internal/cli/lifetime.go", "", aheadSource},
	{"cmd/hotline/internal/cli/app.go", "Clock: time.Now,", "Clock: shiftedClock(time.Now),"},
	{"ops/node/internal/group/lifetime.go", "", lifelineSource},
	{"ops/node/internal/group/clock_steady.go", "return t.Round(0), ", "return t.Round(0).Add(time.Duration(jumped.Load())), "},
	// No node may become a service of the machine on which this runs.
	{"ops/setup/service.go", `systemd: "/run/systemd/system"`, `systemd: "no-systemd"`},
}

const aheadSource = `package cli

import (
	"os"
	"time"
)

func shiftedClock(now func() time.Time) func() time.Time {
	d, _ := time.ParseDuration(os.Getenv("` + clockVariable + `"))
	return func() time.Time { return now().Add(d) }
}
`

const lifelineSource = `package group

import (
	"fmt"
	"net"
	"os"
	"path/filepath"
	"sync/atomic"
)

var jumped atomic.Int64

func init() {
	if len(os.Args) != 4 || os.Args[1] != "run" {
		return
	}
	c, err := net.Dial("tcp", os.Getenv("` + lifelineVariable + `"))
	if err != nil {
		panic(err)
	}
	fmt.Fprintln(c, filepath.Base(filepath.Dir(os.Args[3])), os.Getpid())
	go func() {
		for {
			var jump int64
			if _, err := fmt.Fscanln(c, &jump); err != nil {
				os.Exit(1)
			}
			jumped.Store(jump)
		}
	}()
}
`

// daemonMonitor holds a control connection from each daemon. Daemons are started detached, so this
// is how a run notices that one has exited, and how a daemon exits when the run is killed.
type daemonMonitor struct {
	listener         net.Listener
	onUnexpectedExit func(node string)
	wg               sync.WaitGroup

	mu      sync.Mutex
	running map[string]*daemonConn
	closed  bool
}

type daemonConn struct {
	conn   net.Conn
	pid    int
	ended  chan struct{}
	mayEnd bool // whether the daemon's exit is expected; guarded by daemonMonitor.mu
}

func newDaemonMonitor(onUnexpectedExit func(node string)) (*daemonMonitor, error) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return nil, err
	}
	s := &daemonMonitor{listener: listener, onUnexpectedExit: onUnexpectedExit, running: map[string]*daemonConn{}}
	s.wg.Go(func() {
		for {
			c, err := listener.Accept()
			if err != nil {
				return
			}
			s.wg.Go(func() { s.trackUntilExit(c) })
		}
	})
	return s, nil
}

// trackUntilExit tracks one daemon through its control connection, and reports an unexpected exit.
// It returns when the daemon has ended.
func (s *daemonMonitor) trackUntilExit(c net.Conn) {
	defer c.Close()
	var node string
	d, r := &daemonConn{conn: c, ended: make(chan struct{})}, bufio.NewReader(c)
	_ = c.SetReadDeadline(time.Now().Add(network.WaitLimit))
	if _, err := fmt.Fscanln(r, &node, &d.pid); err != nil {
		return
	}
	_ = c.SetReadDeadline(time.Time{})
	s.mu.Lock()
	s.running[node] = d
	closed := s.closed
	s.mu.Unlock()
	if !closed {
		_, _ = io.Copy(io.Discard, r)
	}
	s.mu.Lock()
	delete(s.running, node)
	expected := d.mayEnd || s.closed
	s.mu.Unlock()
	close(d.ended)
	if !expected {
		s.onUnexpectedExit(node)
	}
}

// expectDaemonExit marks a node's next exit as expected. It returns the node's control connection,
// or nil if the node is not running.
func (s *daemonMonitor) expectDaemonExit(node string) (controlConn *daemonConn) {
	s.mu.Lock()
	defer s.mu.Unlock()
	d := s.running[node]
	if d != nil {
		d.mayEnd = true
	}
	return d
}

// signalAndWait sends a signal to a node, if it is running, and waits until it exits.
func (s *daemonMonitor) signalAndWait(node string, signal os.Signal) error {
	d := s.expectDaemonExit(node)
	if d == nil {
		return nil
	}
	p, err := os.FindProcess(d.pid)
	if err != nil {
		return err
	}
	defer p.Release()
	if err := p.Signal(signal); err != nil && !errors.Is(err, os.ErrProcessDone) {
		return err
	}
	select {
	case <-d.ended:
		return nil
	case <-time.After(network.StopLimit):
		_ = d.conn.Close()
		return fmt.Errorf("node %s did not end within %v", node, network.StopLimit)
	}
}

// shiftClock sets how far a node's wall clock is ahead. Its monotonic time stays right.
func (s *daemonMonitor) shiftClock(node string, ahead time.Duration) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	d := s.running[node]
	if d == nil {
		return fmt.Errorf("node %s does not run", node)
	}
	_, err := fmt.Fprintln(d.conn, int64(ahead))
	return err
}

// close kills all daemons.
func (s *daemonMonitor) close() error {
	errs := []error{s.listener.Close()}
	s.mu.Lock()
	s.closed = true
	nodes := slices.Collect(maps.Keys(s.running))
	s.mu.Unlock()
	for _, node := range nodes {
		errs = append(errs, s.signalAndWait(node, os.Kill))
	}
	s.wg.Wait()
	return errors.Join(errs...)
}
