package replica

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"

	"example.org/hotline/hotline/timing"
)

// storageFaults describes how a node's disk and Machine behave.
type storageFaults struct {
	slowWrite   time.Duration // longest write to the log; 0: fast
	slowMachine time.Duration // longest Apply; 0: no time at all
	// These are the probabilities of a crash at each step of a write to the log, and at each step
	// of writing a snapshot, restoring it or deleting entries.
	crashAtWrite, crashAtSnapshot float64
}

// simNode is one machine of the search. Its disk outlives its processes.
type simNode struct {
	id        string
	dice      dice
	bootstrap []Server
	running   atomic.Pointer[simProcess]
	faults    atomic.Pointer[storageFaults]
	keptDown  atomic.Bool // no process may start for now
	ctx       context.Context
	retire    context.CancelFunc // ends the node for good

	mu      sync.Mutex
	entries []raft.Log
	values  map[string][]byte
}

// process returns the node's process if its member is open, or else nil.
func (n *simNode) process() *simProcess {
	if p := n.running.Load(); p != nil && p.ctx.Err() == nil && p.member.Load() != nil {
		return p
	}
	return nil
}

// supervise starts a new process whenever the node's process has ended, as systemd does.
func (s *simulation) supervise(n *simNode) {
	dir := filepath.Join(s.dir, n.id)
	for life := 0; n.ctx.Err() == nil; life++ {
		p := &simProcess{sim: s, node: n, dir: dir, nextDir: filepath.Join(s.dir, fmt.Sprint(n.id, ".", life)),
			inbound: make(chan *simConn, 16), terminate: make(chan struct{}, 1)}
		p.ctx, p.cancel = context.WithCancel(context.Background())
		p.run()
		dir = p.nextDir
		for timing.Sleep(n.ctx, n.dice.scaled(20*time.Millisecond, 2*time.Second)) && n.keptDown.Load() {
		}
	}
}

// simWriteTimeout is the default of Timing.Write.
const simWriteTimeout = 2 * time.Second

var errCrashed = errors.New("the process has crashed")

// simProcess is one life of a node, from Open to a crash or Close. It is the member's connector and
// Machine.
type simProcess struct {
	sim          *simulation
	node         *simNode
	dir, nextDir string
	member       atomic.Pointer[Member]
	inbound      chan *simConn
	terminate    chan struct{} // asks for an orderly Close
	ctx          context.Context
	cancel       context.CancelFunc
	killed       sync.Once
	stalled      atomic.Bool // the disk has been slow enough to exceed simWriteTimeout

	mu      sync.Mutex
	conns   []*simConn
	applied []commandID // the state of the Machine
}

// run opens the member, and returns when the process has ended.
func (p *simProcess) run() {
	n := p.node
	p.sim.record("start", "%s", n.id)
	n.running.Store(p)
	defer p.kill()
	m, err := Open(Config{
		ID: n.id, Address: n.id, Dir: p.dir, Machine: p, Bootstrap: n.bootstrap, Trailing: p.sim.trailing,
		Timing: p.sim.timing, Serve: p.serve, Stop: p.stop, Logger: p.sim.logger, connector: p,
		openLog: func(string, *Config) (diskLog, error) { return newSimDisk(p), nil },
	})
	if err != nil {
		p.stop(err)
		return
	}
	p.member.Store(m)
	select {
	case <-p.terminate:
		p.sim.record("orderly close", "%s", n.id)
	case <-n.ctx.Done():
		p.kill()
	case <-p.ctx.Done():
	}
	if p.ctx.Err() != nil {
		m.fail(errCrashed) // skips the leadership transfer
	}
	if err := m.Close(); err != nil && p.ctx.Err() == nil {
		p.sim.fail("Close of %s: %v", n.id, err)
	}
}

// stop implements Config.Stop. A member may stop only for a stalled disk, or for a cause that
// DESIGN.md resolves by a restart.
func (p *simProcess) stop(err error) {
	switch {
	case p.ctx.Err() != nil:
	case errors.Is(err, errStalled) && p.stalled.Load(), errors.Is(err, errReplacedLog), errors.Is(err, errHandOver):
		p.sim.record("member stops", "%s: %v", p.node.id, err)
	default:
		p.sim.fail("%s stopped: %v", p.node.id, err)
	}
	// Let the other goroutines come to rest, so that none is in the middle of a file operation.
	timing.Sleep(p.ctx, p.node.dice.scaled(time.Microsecond, time.Millisecond))
	p.kill()
}

func (p *simProcess) crash(when string) {
	if p.ctx.Err() == nil {
		p.sim.record("crash "+when, "%s", p.node.id)
		p.kill()
	}
}

// kill takes network, disk and directory away from the process. Its goroutines cannot be ended, but
// nothing that they do from now on reaches the next process or another member.
func (p *simProcess) kill() {
	p.killed.Do(func() {
		p.cancel()
		for _, c := range p.openConns() {
			c.vanish()
		}
		err := errors.Join(os.MkdirAll(p.dir, 0o700), os.Rename(p.dir, p.nextDir),
			os.RemoveAll(filepath.Join(p.nextDir, "lock")))
		if err != nil {
			p.sim.fail("moving the directory of %s: %v", p.node.id, err)
		}
	})
}

// step lets time pass inside a storage operation, and then crashes the process with the given
// probability. It returns errCrashed if the process has ended.
func (p *simProcess) step(when string, longest time.Duration, crash float64) error {
	if timing.Sleep(p.ctx, p.node.dice.scaled(longest/100, longest)) && p.node.dice.chance(crash) {
		p.crash(when)
	}
	if p.ctx.Err() != nil {
		return errCrashed
	}
	return nil
}

// snapshotStep is a step of writing or restoring a snapshot.
func (p *simProcess) snapshotStep(when string) error {
	f := p.node.faults.Load()
	return p.step(when, max(20*time.Millisecond, f.slowWrite, f.slowMachine), f.crashAtSnapshot)
}

// commandID is the whole content of a command. Each is proposed only once.
type commandID uint32

func (c commandID) encode() []byte { return binary.BigEndian.AppendUint32(nil, uint32(c)) }

// Apply implements Machine. The result of a command is its position in the state, from 1.
func (p *simProcess) Apply(commands []Command) (results []any) {
	if slow := p.node.faults.Load().slowMachine; slow > 0 {
		_ = p.step("in Apply", slow, 0)
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, c := range commands {
		id := commandID(binary.BigEndian.Uint32(c.Data))
		p.sim.history.checkApplied(p.node.id, len(p.applied), id)
		p.applied = append(p.applied, id)
		results = append(results, len(p.applied))
	}
	return results
}

func (p *simProcess) appliedCount() int {
	p.mu.Lock()
	defer p.mu.Unlock()
	return len(p.applied)
}

// Snapshot implements Machine.
func (p *simProcess) Snapshot() (func(io.Writer) error, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	state := slices.Clone(p.applied)
	return func(w io.Writer) error {
		p.sim.record("snapshot written", "%s, %d commands", p.node.id, len(state))
		return errors.Join(binary.Write(w, binary.BigEndian, state), p.snapshotStep("while writing a snapshot"))
	}, nil
}

// Restore implements Machine.
func (p *simProcess) Restore(r io.Reader) error {
	b, err := io.ReadAll(r)
	if err = errors.Join(err, p.snapshotStep("while restoring a snapshot")); err != nil {
		return err
	}
	event := "snapshot installed"
	if p.member.Load() == nil {
		event = "snapshot restored at start"
	}
	p.sim.record(event, "%s, %d commands", p.node.id, len(b)/4)
	p.mu.Lock()
	defer p.mu.Unlock()
	p.applied = nil
	for encoded := range slices.Chunk(b, 4) {
		id := commandID(binary.BigEndian.Uint32(encoded))
		p.sim.history.checkApplied(p.node.id, len(p.applied), id)
		p.applied = append(p.applied, id)
	}
	return nil
}

// serve implements Config.Serve: it proposes the request. The answer is the command's position,
// zero for a refusal, or empty for an unknown outcome.
func (p *simProcess) serve(ctx context.Context, _ string, request []byte) []byte {
	position, err := 0, ErrStopped
	if m := p.member.Load(); m != nil {
		position, err = proposeOn(ctx, m, request)
	}
	if errors.Is(err, ErrUnknown) {
		return nil
	}
	return binary.BigEndian.AppendUint32(nil, uint32(position))
}

func proposeOn(ctx context.Context, m *Member, command []byte) (position int, err error) {
	result, err := m.Propose(ctx, command)
	position, _ = result.(int)
	return position, err
}

// simDisk is one process's view of its node's log. It keeps the rules of raft-wal: a write is
// atomic, indexes have no gaps, and only a prefix or a suffix can be deleted.
type simDisk struct {
	process *simProcess

	// A crashed process still reads these, as they were at its crash.
	mu      sync.Mutex
	entries []raft.Log
	values  map[string][]byte
}

func newSimDisk(p *simProcess) *simDisk {
	n := p.node
	n.mu.Lock()
	defer n.mu.Unlock()
	return &simDisk{process: p, entries: slices.Clone(n.entries), values: maps.Clone(n.values)}
}

// write makes one change, which takes time. The process may crash before or after it is durable.
func (d *simDisk) write(what string, crash float64, change func() error) error {
	p, n := d.process, d.process.node
	longest := max(2*time.Millisecond, n.faults.Load().slowWrite)
	if longest >= simWriteTimeout {
		p.stalled.Store(true)
	}
	if err := p.step("before "+what, longest, crash); err != nil {
		return err
	}
	d.mu.Lock()
	n.mu.Lock()
	err := change()
	n.entries, n.values = d.entries, d.values
	n.mu.Unlock()
	d.mu.Unlock()
	if err == nil && n.dice.chance(crash) {
		return p.step("after "+what, 100*time.Microsecond, 1)
	}
	return err
}

// bounds returns the first and the last index, or zeros. The caller holds the mutex.
func (d *simDisk) bounds() (first, last uint64) {
	if len(d.entries) == 0 {
		return 0, 0
	}
	return d.entries[0].Index, d.entries[len(d.entries)-1].Index
}

func (d *simDisk) FirstIndex() (uint64, error) {
	d.mu.Lock()
	defer d.mu.Unlock()
	first, _ := d.bounds()
	return first, nil
}

func (d *simDisk) LastIndex() (uint64, error) {
	d.mu.Lock()
	defer d.mu.Unlock()
	_, last := d.bounds()
	return last, nil
}

func (d *simDisk) GetLog(index uint64, l *raft.Log) error {
	d.mu.Lock()
	defer d.mu.Unlock()
	first, last := d.bounds()
	if first == 0 || index < first || index > last {
		return raft.ErrLogNotFound
	}
	*l = d.entries[index-first]
	return nil
}

func (d *simDisk) StoreLogs(logs []*raft.Log) error {
	p := d.process
	if p.ctx.Err() != nil {
		return errCrashed
	}
	for _, l := range logs {
		p.sim.history.checkStored(p.node.id, l)
	}
	return d.write("storing entries", p.node.faults.Load().crashAtWrite, func() error {
		first, newest := logs[0], logs[len(logs)-1]
		if _, last := d.bounds(); last > 0 && first.Index != last+1 {
			return fmt.Errorf("entry %d cannot follow entry %d", first.Index, last)
		}
		for _, l := range logs {
			d.entries = append(d.entries, *l)
		}
		p.sim.record("entries stored", "%s, %d to %d, term %d", p.node.id, first.Index, newest.Index, newest.Term)
		return nil
	})
}

func (d *simDisk) DeleteRange(low, high uint64) error {
	p := d.process
	return d.write("deleting entries", p.node.faults.Load().crashAtSnapshot, func() error {
		if first, last := d.bounds(); low > first && high < last {
			return fmt.Errorf("entries %d to %d are in the middle of the log", low, high)
		}
		d.entries = slices.DeleteFunc(d.entries, func(l raft.Log) bool { return low <= l.Index && l.Index <= high })
		p.sim.record("entries deleted", "%s, %d to %d", p.node.id, low, high)
		return nil
	})
}

func (d *simDisk) Set(key, sealed []byte) error {
	p := d.process
	return d.write("storing term or vote", p.node.faults.Load().crashAtWrite, func() error {
		value := sealed[:len(sealed)-sha256.Size]
		if old := d.values[string(key)]; old != nil && bytes.Equal(key, keyTerm) {
			// A member that repeats its first start goes back from term 1 to term 0.
			if from, to := binary.BigEndian.Uint64(old), binary.BigEndian.Uint64(value); to < from && from > 1 {
				p.sim.fail("%s went back from term %d to term %d", p.node.id, from, to)
			}
		}
		if !bytes.Equal(d.values[string(key)], sealed) {
			text := string(value)
			if len(value) == 8 {
				text = fmt.Sprint(binary.BigEndian.Uint64(value))
			}
			p.sim.record("term or vote stored", "%s, %s %s", p.node.id, key, text)
		}
		d.values[string(key)] = sealed
		return nil
	})
}

func (d *simDisk) Get(key []byte) ([]byte, error) {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.values[string(key)], nil
}

func (d *simDisk) StoreLog(l *raft.Log) error { return d.StoreLogs([]*raft.Log{l}) }
func (d *simDisk) IsMonotonic() bool          { return true }
func (d *simDisk) Close() error               { return nil }

// checksummedLog stores numbers with Set and Get, and never calls these.
func (d *simDisk) SetUint64([]byte, uint64) error   { return errors.ErrUnsupported }
func (d *simDisk) GetUint64([]byte) (uint64, error) { return 0, errors.ErrUnsupported }
