package keyring

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"sync/atomic"
	"time"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/chain"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/hotline/store"
	"example.org/hotline/hotline/timing"
	"example.org/hotline/ops/party/ceremony"
)

// CacheDir is the cache's folder in the data directory, the only place where the packaged service
// can write.
const CacheDir = "accepted"

const (
	suspendedFile = "suspended.json"
	// writeRetry is the delay before a failed write is retried.
	writeRetry = time.Minute
)

// DocumentCache keeps the accepted documents and the suspensions on disk. A starting node has no
// ledger until its group has a leader, yet it must know the group's nodes to elect one, and which
// keys to refuse.
type DocumentCache struct {
	dir       string
	changed   chan struct{}
	suspended suspendedKeys          // the suspended keys as read at startup
	writeErr  atomic.Pointer[string] // error of the last write; nil if it succeeded
}

// OpenCache opens the cache in the data directory and reads the key suspensions saved there. If
// they are unreadable it logs a warning, and only the ledger's suspensions apply.
func OpenCache(data string, log *slog.Logger) *DocumentCache {
	c := &DocumentCache{dir: filepath.Join(data, CacheDir), changed: make(chan struct{}, 1)}
	b, err := os.ReadFile(filepath.Join(c.dir, suspendedFile))
	if err == nil {
		err = json.Unmarshal(b, &c.suspended)
	}
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		log.Warn("the stored suspensions cannot be read", "why", err)
	}
	return c
}

// suspendedKeys holds the suspended officer keys and the number of our directory at that time. Only
// a later directory can end a suspension.
type suspendedKeys struct {
	Directory uint64   `json:"directory"`
	Keys      []string `json:"keys"`
}

// SuspendedKeyIDs returns the ids of the keys that are suspended while the directory with this
// number is in force. It merges the ledger's suspensions with the cached ones, because a
// ledger that is still replaying may lack some.
func (c *DocumentCache) SuspendedKeyIDs(directoryInForce uint64, inLedger []ledger.Suspension) (ids []string) {
	if directoryInForce <= c.suspended.Directory {
		ids = slices.Clone(c.suspended.Keys)
	}
	for _, x := range inLedger {
		ids = append(ids, x.Key.String())
	}
	slices.Sort(ids)
	return slices.Compact(ids)
}

// SaveSuspended begins the cache of a new data directory with the suspensions that hold under one
// of our directories. A node refuses those keys even before its log lists any officer.
func SaveSuspended(data string, directory uint64, list []ledger.Suspension) error {
	if len(list) == 0 {
		return nil
	}
	c := &DocumentCache{dir: filepath.Join(data, CacheDir)}
	if err := keys.MkdirAll(c.dir, 0o700); err != nil {
		return err
	}
	return c.writeSuspended(suspendedKeys{directory, c.SuspendedKeyIDs(directory, list)})
}

// SavedSuspended returns the ids of the suspended keys in the cache of a data directory, and when
// they were written.
func SavedSuspended(data string, log *slog.Logger) (ids []string, written time.Time) {
	c := OpenCache(data, log)
	if info, err := os.Stat(filepath.Join(c.dir, suspendedFile)); err == nil {
		written = info.ModTime()
	}
	return c.suspended.Keys, written
}

// MarkChanged makes Run write the cache again. It never blocks.
func (c *DocumentCache) MarkChanged() {
	timing.Wake(c.changed)
}

// LastWriteError says why the cache could not be written, or returns "".
func (c *DocumentCache) LastWriteError() string {
	if text := c.writeErr.Load(); text != nil {
		return *text
	}
	return ""
}

// Run writes the cache after each change, and once more when ctx ends.
func (c *DocumentCache) Run(ctx context.Context, from *store.Store) {
	for stopped := false; ; {
		var retry <-chan time.Time
		if err := c.write(from); err != nil {
			text := fmt.Sprintf("accepted documents cannot be stored for the next start: %v", err)
			c.writeErr.Store(&text)
			retry = time.After(writeRetry)
		} else {
			c.writeErr.Store(nil)
		}
		if stopped {
			return
		}
		select {
		case <-c.changed:
		case <-retry:
		case <-ctx.Done():
			stopped = true
		}
	}
}

// write stores the versions of the convention, our directories, and the newest directory of each
// other party. It removes only older files, because a ledger that is replaying may be behind the
// cache.
func (c *DocumentCache) write(from *store.Store) error {
	var keep, drop [][]byte
	var suspended suspendedKeys
	from.View(func(s *ledger.State) {
		for _, v := range s.Conventions() {
			keep = append(keep, v.Raw)
		}
		for _, newest := range NewestDirectoriesInLedger(s) {
			for _, d := range s.Directories(newest.Party) {
				if d == newest || d.Party == s.Self() {
					keep = append(keep, d.Raw)
				} else {
					drop = append(drop, d.Raw)
				}
			}
		}
		if d := s.Directory(s.Self()); d != nil {
			suspended = suspendedKeys{d.Number, c.SuspendedKeyIDs(d.Number, s.Suspensions())}
		}
	})
	if suspended.Directory == 0 {
		return nil
	}
	if err := os.MkdirAll(c.dir, 0o700); err != nil {
		return err
	}
	var errs []error
	for _, raw := range keep {
		name, err := ceremony.DocumentName(raw)
		if err == nil {
			err = replaceIfChanged(filepath.Join(c.dir, name), raw)
		}
		errs = append(errs, err)
	}
	if err := errors.Join(errs...); err != nil {
		return err
	}
	for _, raw := range drop {
		if name, err := ceremony.DocumentName(raw); err == nil {
			// the file is usually gone already, and harmless if it stays
			_ = os.Remove(filepath.Join(c.dir, name))
		}
	}
	if suspended.Directory < c.suspended.Directory {
		return nil
	}
	return c.writeSuspended(suspended)
}

func (c *DocumentCache) writeSuspended(suspended suspendedKeys) error {
	b, err := json.Marshal(suspended)
	if err != nil {
		return err
	}
	return replaceIfChanged(filepath.Join(c.dir, suspendedFile), b)
}

func replaceIfChanged(path string, data []byte) error {
	if old, err := chain.ReadFile(path, hotline.MaxDocument); err == nil && bytes.Equal(old, data) {
		return nil
	}
	return keys.Replace(path, data, 0o600)
}
