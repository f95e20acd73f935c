package replica

import (
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
)

// lastIndexFile records the log's last index in a separate file. raft-wal mistakes a corrupt last
// batch for a torn write and silently drops it, and the member would then vote without entries that
// it had acknowledged.
//
// The index is written after each write to the log, without a sync, so on disk it is never ahead of
// the log. It is synced before the log is deliberately truncated.
type lastIndexFile struct {
	f *os.File
}

const (
	tailFile   = "tail"
	tailDomain = "hotline/replica/tail/1\x00"
	tailSize   = 8 + sha256.Size
)

func openLastIndexFile(dir string) (*lastIndexFile, error) {
	f, err := os.OpenFile(filepath.Join(dir, tailFile), os.O_CREATE|os.O_RDWR, 0o600)
	if err != nil {
		return nil, err
	}
	return &lastIndexFile{f: f}, nil
}

func encodeLastIndex(last uint64) []byte {
	b := binary.BigEndian.AppendUint64(nil, last)
	sum := sha256.Sum256(append([]byte(tailDomain), b...))
	return append(b, sum[:]...)
}

// set stores last as the index of the log's last entry.
func (t *lastIndexFile) set(last uint64) error {
	_, err := t.f.WriteAt(encodeLastIndex(last), 0)
	return err
}

// decreaseAndSync stores and syncs a lower last index, before the log is cut.
func (t *lastIndexFile) decreaseAndSync(newLastIndex uint64) error {
	return errors.Join(t.set(newLastIndex), t.f.Sync())
}

// checkLogReaches returns an error if the log ends before the recorded index. A missing record is
// no error; a damaged one is, since the same disk holds the log.
func (t *lastIndexFile) checkLogReaches(last uint64) error {
	b := make([]byte, tailSize)
	n, err := t.f.ReadAt(b, 0)
	switch {
	case n == 0 && errors.Is(err, io.EOF):
		return nil
	case err != nil && !errors.Is(err, io.EOF):
		return err
	}
	marked := binary.BigEndian.Uint64(b)
	if string(b) != string(encodeLastIndex(marked)) {
		return fmt.Errorf("%w: the mark of its end, %s, is damaged", errCorrupt, t.f.Name())
	}
	if last < marked {
		return fmt.Errorf("%w: it ends at entry %d, but was written to entry %d", errCorrupt, last, marked)
	}
	return nil
}

func (t *lastIndexFile) close() error { return t.f.Close() }
