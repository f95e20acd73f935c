package replica

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"runtime/debug"
	"sync/atomic"

	"github.com/hashicorp/raft"
)

// errMachine is the error with which a member stops after its Machine has failed.
var errMachine = errors.New("state machine failed")

// machine adapts a Machine to Raft's FSM interface. A failure of the Machine leaves its state
// undefined and stops the process; until then, machine neither changes nor snapshots that state.
type machine struct {
	m       Machine
	stopper *memberStopper
	mark    *appliedMark
	broken  atomic.Pointer[brokenMachine]
	done    atomic.Uint64 // index of the last entry that the Machine has finished
}

// brokenMachine is the error that a committed command gets as its result once the Machine has
// failed.
type brokenMachine struct{ error }

var _ raft.BatchingFSM = (*machine)(nil)

func (a *machine) fail(err error) {
	a.broken.CompareAndSwap(nil, &brokenMachine{err})
	a.stopper.trip(err)
}

func (a *machine) Apply(l *raft.Log) any { return a.ApplyBatch([]*raft.Log{l})[0] }

// ApplyBatch gives the commands in logs to the Machine and returns the results for each entry. It
// checks the hash of each entry again, so a damaged entry in any cache cannot reach the state.
func (a *machine) ApplyBatch(logs []*raft.Log) []any {
	a.mark.raise(logs[len(logs)-1].Index)
	answers := make([]any, len(logs))
	results, counts, err := a.applyLogs(logs)
	if err != nil {
		a.fail(err)
	}
	if b := a.broken.Load(); b != nil { // after a failure the Machine gets no command
		for i := range answers {
			answers[i] = b
		}
		return answers
	}
	for i, n := range counts {
		answers[i], results = results[:n:n], results[n:]
	}
	a.done.Store(logs[len(logs)-1].Index)
	return answers
}

// applyLogs returns one result for each command, and the number of commands in each entry.
func (a *machine) applyLogs(logs []*raft.Log) (results []any, commandsPerEntry []int, err error) {
	if a.broken.Load() != nil {
		return nil, nil, nil
	}
	commands := make([]Command, 0, len(logs))
	commandsPerEntry = make([]int, len(logs))
	for i, l := range logs {
		list, err := commandsInEntry(l)
		if err != nil {
			return nil, nil, err
		}
		for _, data := range list {
			commands = append(commands, Command{Index: l.Index, Data: data})
		}
		commandsPerEntry[i] = len(list)
	}
	if len(commands) == 0 {
		return nil, commandsPerEntry, nil
	}
	results, err = a.applyCommands(commands)
	return results, commandsPerEntry, err
}

// commandsInEntry returns the commands of an entry. Raft's own entries have none.
func commandsInEntry(l *raft.Log) ([][]byte, error) {
	if l.Type != raft.LogCommand {
		return nil, nil
	}
	if err := verifyChecksum(l); err != nil {
		return nil, fmt.Errorf("%w; %s", err, rebuildAdvice)
	}
	if !isCommandBundle(l) {
		return [][]byte{l.Data}, nil
	}
	list, err := decodeBundle(l.Data)
	if err != nil {
		return nil, fmt.Errorf("entry %d: %w: the members run different versions", l.Index, err)
	}
	for i := range list {
		// Copy each command, so that a Machine that keeps part of one does not keep the whole
		// bundle in memory.
		list[i] = bytes.Clone(list[i])
	}
	return list, nil
}

func (a *machine) applyCommands(commands []Command) (results []any, err error) {
	defer func() {
		if p := recover(); p != nil {
			err = fmt.Errorf("%w: panic in Apply of entries %d to %d: %v\n%s", errMachine,
				commands[0].Index, commands[len(commands)-1].Index, p, debug.Stack())
		}
	}()
	results = a.m.Apply(commands)
	if len(results) != len(commands) {
		return nil, fmt.Errorf("%w: %d results for %d commands", errMachine, len(results), len(commands))
	}
	return results, nil
}

func (a *machine) Snapshot() (raft.FSMSnapshot, error) {
	if b := a.broken.Load(); b != nil {
		return nil, b
	}
	write, err := a.m.Snapshot()
	if err != nil {
		return nil, err
	}
	return snapshotWriter(write), nil
}

// Restore gives the Machine a verified snapshot. After an error the state is half replaced: the
// process must stop, and Raft must not try an older snapshot.
func (a *machine) Restore(r io.ReadCloser) error {
	if b := a.broken.Load(); b != nil {
		return b
	}
	err := a.restoreFrom(r)
	if err != nil {
		a.fail(err)
	}
	return err
}

func (a *machine) restoreFrom(r io.Reader) (err error) {
	defer func() {
		if p := recover(); p != nil {
			err = fmt.Errorf("%w: panic in Restore: %v\n%s", errMachine, p, debug.Stack())
		}
	}()
	frames := newFrameReader(r)
	if err := a.m.Restore(frames); err != nil {
		return fmt.Errorf("%w: restore: %w", errMachine, err)
	}
	rest, err := io.Copy(io.Discard, frames)
	if err == nil && rest > 0 {
		err = fmt.Errorf("%w: restore left %d bytes unread", errMachine, rest)
	}
	return err
}

// snapshotWriter writes the state that the Machine captured at one index.
type snapshotWriter func(io.Writer) error

// Persist writes the snapshot. Raft closes or cancels the sink.
func (c snapshotWriter) Persist(to raft.SnapshotSink) error {
	sink, ok := to.(*verifiedSink)
	if !ok {
		return fmt.Errorf("snapshot sink %T does not verify", to)
	}
	frames, err := newFrameWriter(sink, sink.first)
	if err != nil {
		return err
	}
	if err := c(frames); err != nil {
		return err
	}
	return frames.finish()
}

func (c snapshotWriter) Release() {}
