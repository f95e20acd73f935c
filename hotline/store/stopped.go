package store

import (
	"errors"
	"fmt"
	"io"
	"log/slog"
	"path/filepath"

	"example.org/hotline/crypto/tlog"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/hotline/replica"
)

// Stopped is the log in the data directory of a node that does not run. Unlike a Store, it never
// truncates the ledger files, because they may be the last copy of entries.
type Stopped struct {
	State *ledger.State

	dir string
	// recent holds the entries after the newest snapshot. The files may lack them after a crash.
	recent [][]byte
}

// ReadStopped reads the state in a data directory.
func ReadStopped(dir string, log *slog.Logger) (*Stopped, error) {
	s := &Stopped{State: ledger.New(), dir: dir}
	if err := replica.Replay(filepath.Join(dir, "raft"), replayer{s}, log); err != nil {
		return nil, err
	}
	return s, nil
}

// WriteArchive writes all entries to an empty archive, and checks them against the state.
func (s *Stopped) WriteArchive(w *tlog.ArchiveWriter) (err error) {
	files, err := tlog.Open(filepath.Join(s.dir, "ledger"))
	if err != nil {
		return fmt.Errorf("ledger files: %w", err)
	}
	defer func() { err = errors.Join(err, files.Close()) }()

	for entry, err := range files.Entries(0, s.State.Size()-uint64(len(s.recent))) {
		if err != nil {
			return fmt.Errorf("ledger files: %w", err)
		}
		if err := w.Append(entry); err != nil {
			return err
		}
	}
	if err := w.Append(s.recent...); err != nil {
		return err
	}
	if w.Root() != s.State.Root() {
		return errors.New("the ledger files do not have the root of the state")
	}
	return w.Finish()
}

// replayer is the replica.Machine that fills a Stopped.
type replayer struct{ *Stopped }

func (r replayer) Apply(commands []replica.Command) []any {
	for _, raw := range commands {
		c, err := ledger.DecodeCommand(raw.Data)
		if err != nil {
			panic(fmt.Sprintf("command %d cannot be read: %v", raw.Index, err))
		}
		r.recent = append(r.recent, r.State.Apply(c).Entries...)
	}
	return make([]any, len(commands))
}

func (r replayer) Restore(from io.Reader) error {
	b, err := readSnapshot(from, maxSnapshot)
	if err != nil {
		return err
	}
	r.State, err = ledger.RestoreState(b)
	return err
}

func (replayer) Snapshot() (func(io.Writer) error, error) { return nil, errors.ErrUnsupported }
