package replica

import (
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"os"
	"path/filepath"
	"sync"

	"github.com/hashicorp/raft"

	"example.org/hotline/crypto/keys"
)

// Seed prepares the directory of a member that starts a new group from a saved state: the member is
// alone in the group, and its log begins after a snapshot of that state. dir must be absent or
// empty. Seed must not be used for a member of a running group, because the member would forget its
// votes. All in dir is durable when Seed returns.
//
// Each call begins a group of its own, even from the same state. Its members refuse those of every
// other group.
func Seed(dir string, self Server, state io.Reader, log *slog.Logger) error {
	list, err := os.ReadDir(dir)
	if err != nil && !errors.Is(err, os.ErrNotExist) {
		return fmt.Errorf("replica: %w", err)
	}
	if len(list) > 0 {
		return fmt.Errorf("replica: directory %s is not empty", dir)
	}
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return fmt.Errorf("replica: %w", err)
	}
	term := newSeedTerm()
	if err := storeSeedTerm(filepath.Join(dir, logFolder), term, log); err != nil {
		return fmt.Errorf("replica: %w", err)
	}
	var mu sync.Mutex
	var broken error
	stopper := &memberStopper{trip: func(err error) {
		mu.Lock()
		defer mu.Unlock()
		broken = errors.Join(broken, err)
	}}
	snapshots, err := openSnapshots(dir, newRaftLogger(log, "seed"), stopper)
	if err != nil {
		return fmt.Errorf("replica: %w", err)
	}
	// Raft needs a transport to encode the members in the snapshot's metadata.
	_, trans := raft.NewInmemTransport(raft.ServerAddress(self.Address))
	// The transport has no open connection, so Close cannot fail.
	defer func() { _ = trans.Close() }()
	// A member that was told to found a group already has entry 1, and would skip a snapshot at
	// that index as already applied. So the snapshot gets index 2.
	const index = 2
	self.Voter = true
	sink, err := snapshots.Create(raft.SnapshotVersionMax, index, term, raftMembershipOf([]Server{self}), index, trans)
	if err != nil {
		return fmt.Errorf("replica: %w", err)
	}
	copied := snapshotWriter(func(w io.Writer) error {
		_, err := io.Copy(w, state)
		return err
	})
	if err := copied.Persist(sink); err != nil {
		return fmt.Errorf("replica: %w", errors.Join(err, sink.Cancel()))
	}
	err = sink.Close()
	mu.Lock()
	defer mu.Unlock()
	if err = errors.Join(err, broken, keys.SyncDir(dir)); err != nil {
		return fmt.Errorf("replica: %w", err)
	}
	return nil
}

// storeSeedTerm creates an empty log with the given current term. Raft does not take its term from
// a snapshot.
func storeSeedTerm(dir string, term uint64, log *slog.Logger) error {
	disk, err := openDiskLog(dir, &Config{Logger: log})
	if err != nil {
		return err
	}
	sealed := withChecksum(keyTerm, binary.BigEndian.AppendUint64(nil, term))
	return errors.Join(disk.Set(keyTerm, sealed), disk.Close(), keys.SyncDir(dir))
}
