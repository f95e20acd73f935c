package replica

import (
	"errors"
	"log/slog"
	"path/filepath"
	"runtime/debug"

	"github.com/hashicorp/raft"
)

// Replay gives m all that a stopped member has stored in dir: its newest snapshot, and each later
// entry. A member does not store which entries were committed, so the last ones may never have
// been. Replay repairs what a crash has left, as a start does, and changes nothing else.
func Replay(dir string, m Machine, log *slog.Logger) (err error) {
	lock, err := lockDir(dir)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, lock.Unlock()) }()

	// A flipped bit can make bbolt read beyond its mapped file.
	defer debug.SetPanicOnFault(debug.SetPanicOnFault(true))
	return catchPanic(func() (err error) {
		disk, err := openDiskLog(filepath.Join(dir, logFolder), &Config{Logger: log})
		if err != nil {
			return err
		}
		defer func() { err = errors.Join(err, disk.Close()) }()

		snapshots, err := openSnapshots(dir, newRaftLogger(log, "replay"), &memberStopper{trip: func(error) {}})
		if err != nil {
			return err
		}
		state := &machine{m: m}
		restored, err := restoreNewest(snapshots, state)
		if err != nil {
			return err
		}
		return applyAfter(restored, &checksummedLog{disk: disk}, state)
	})
}

// restoreNewest restores the newest snapshot, and returns its metadata. That is zero if there is no
// snapshot.
func restoreNewest(snapshots *snapshotStore, state *machine) (*raft.SnapshotMeta, error) {
	list, err := snapshots.List()
	if err != nil || len(list) == 0 {
		return new(raft.SnapshotMeta), err
	}
	meta, r, err := snapshots.Open(list[0].ID)
	if err != nil {
		return nil, err
	}
	return meta, errors.Join(state.restoreFrom(r), r.Close())
}

// applyAfter applies the entries that follow a snapshot.
func applyAfter(snapshot *raft.SnapshotMeta, log *checksummedLog, state *machine) error {
	var entry raft.Log
	if err := log.readVerified(snapshot.Index, &entry); err == nil && entry.Term != snapshot.Term {
		return nil // see removeLogBehindSnapshot
	}
	last, err := log.LastIndex()
	if err != nil {
		return err
	}
	for index := snapshot.Index + 1; index <= last; index++ {
		entry = raft.Log{}
		if err := log.readVerified(index, &entry); err != nil {
			return err
		}
		if _, _, err := state.applyLogs([]*raft.Log{&entry}); err != nil {
			return err
		}
	}
	return nil
}
