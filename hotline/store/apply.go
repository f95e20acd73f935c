package store

import (
	"errors"
	"fmt"
	"io"
	"slices"

	"example.org/hotline/hotline/ledger"
	"example.org/hotline/hotline/replica"
)

// Apply implements replica.Machine: it applies committed commands to the state and writes their
// entries. Only the Raft member calls it. Apply panics where the process must stop.
func (s *Store) Apply(commands []replica.Command) []any {
	results, effects := s.applyCommands(commands)
	if len(effects) > 0 {
		s.emit(effects)
	}
	return results
}

func (s *Store) applyCommands(commands []replica.Command) (results []any, effects []ledger.Effect) {
	var entries [][]byte
	var placed []row
	s.mu.Lock()
	defer s.mu.Unlock()
	first := s.state.Size()
	for _, raw := range commands {
		c := s.proposals.takeCommand(raw.Data)
		verified := c != nil
		if !verified {
			var err error
			if c, err = ledger.DecodeCommand(raw.Data); err != nil {
				// No leader of this version proposes such a command. Skipping it would make our
				// state diverge from that of the other nodes.
				panic(fmt.Sprintf("committed command %d cannot be read: %v", raw.Index, err))
			}
		}
		r := s.state.Apply(c)
		if c.Type == ledger.Document || c.Type == ledger.Genesis {
			s.judge.Store(nil)
		}
		if len(r.Entries) > 0 {
			s.recents.add(&Applied{Command: c, Result: r, Verified: verified})
		}
		entries = append(entries, r.Entries...)
		effects = append(effects, s.effectsToCarryOut(r)...)
		results = append(results, r)
		if r.Placed && r.Index >= r.First { // a duplicate statement is already indexed
			if st, err := c.ParseStatement(); err == nil {
				// Parsing costs nothing here, because Apply has already parsed the statement and
				// cached the result.
				placed = append(placed, rowsForStatement(st, r.Index)...)
			}
		}
	}
	if err := s.writeEntries(first, entries, placed); err != nil {
		// The node cannot continue without these files, since tenders and receipts are read back
		// from them.
		panic("ledger files: " + err.Error())
	}
	s.wakeGrowthWaiters()
	return results, effects
}

// effectsToCarryOut returns the effects that this node must carry out. It leaves out those of
// entries written before this process started, so that replaying the Raft log pages nobody again.
// Open duties are derived from the state instead, and effects for documents are always kept.
func (s *Store) effectsToCarryOut(r *ledger.Result) []ledger.Effect {
	if r.First >= s.before {
		return r.Effects
	}
	return slices.DeleteFunc(r.Effects, func(e ledger.Effect) bool {
		return e.Type != ledger.Published && e.Type != ledger.Suspended
	})
}

// maxBacklog limits the bytes of entries held in memory while history is fetched. Beyond it the
// process must stop.
const maxBacklog = 256 << 20

// writeEntries appends entries to the files, or to the backlog while history is being fetched.
// After a restart the files may be ahead of the state, which came from a snapshot, and are then
// truncated first. mu is held.
func (s *Store) writeEntries(firstIndex uint64, entries [][]byte, indexRows []row) error {
	if s.Size() > firstIndex && !s.behind {
		if err := s.files.Truncate(firstIndex); err != nil {
			return err
		}
	}
	if len(entries) == 0 {
		return nil
	}
	if s.behind || s.Size() < firstIndex {
		if err := s.beginHistoryFetch(); err != nil {
			return err
		}
		for _, e := range entries {
			s.size += len(e)
		}
		if s.size > maxBacklog {
			return errors.New("history could not be fetched in time; restart this node")
		}
		s.backlog = append(s.backlog, entries...)
		return nil
	}
	if err := s.files.Append(entries...); err != nil {
		return err
	}
	if s.files.Root() != s.state.Root() {
		return fmt.Errorf("files and state of size %d disagree on the root", s.Size())
	}
	if err := s.endHistoryFetch(); err != nil {
		return err
	}
	return s.index.add(firstIndex, uint64(len(entries)), indexRows)
}

// Snapshot implements replica.Machine. It syncs the files first, so that after a power cut they
// hold every entry that the snapshot covers.
func (s *Store) Snapshot() (func(io.Writer) error, error) {
	s.mu.RLock()
	defer s.mu.RUnlock()
	if s.behind {
		return nil, errors.New("history is still being fetched")
	}
	if err := s.files.Sync(); err != nil {
		return nil, err
	}
	b, err := s.state.Snapshot()
	if err != nil {
		return nil, err
	}
	return func(w io.Writer) error {
		_, err := w.Write(b)
		return err
	}, nil
}

// maxSnapshot limits the size of a snapshot in bytes.
const maxSnapshot = 1 << 30

// readSnapshot reads all of r, unless that is more than limit bytes.
func readSnapshot(r io.Reader, limit int) ([]byte, error) {
	b, err := io.ReadAll(io.LimitReader(r, int64(limit)+1))
	if err != nil {
		return nil, err
	}
	if len(b) > limit {
		return nil, fmt.Errorf("snapshot of more than %d bytes", limit)
	}
	return b, nil
}

// Restore implements replica.Machine: it replaces the state with a snapshot, at startup or when the
// leader sends one. If the files end before the snapshot, the missing entries must be fetched.
func (s *Store) Restore(r io.Reader) error {
	b, err := readSnapshot(r, maxSnapshot)
	if err != nil {
		return err
	}
	state, err := ledger.RestoreState(b)
	if err != nil {
		return err
	}
	if err := s.replaceState(state); err != nil {
		return err
	}
	// Notify the node, because the snapshot may hold documents for which no effect will be emitted.
	s.restored()
	return nil
}

func (s *Store) replaceState(state *ledger.State) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	defer s.wakeGrowthWaiters()
	s.state, s.backlog, s.size = state, nil, 0
	s.recents.clear()
	s.judge.Store(nil)
	if s.Size() > state.Size() {
		if err := s.files.Truncate(state.Size()); err != nil {
			return err
		}
	}
	whole := s.Size() == state.Size() && (state.Size() == 0 || s.files.Root() == state.Root())
	switch {
	case whole:
		return s.endHistoryFetch()
	case s.marked && s.Size() > s.checked.Load() && (!s.behind || s.Size() == state.Size()):
		// Drop the unverified entries: either the fetched ones are wrong, or the last process ended
		// before checking them.
		if err := s.files.Truncate(s.checked.Load()); err != nil {
			return err
		}
	case s.Size() == state.Size():
		return fmt.Errorf("ledger files of size %d do not have the root of the snapshot: restore this node from its group",
			state.Size())
	}
	return s.beginHistoryFetch()
}
