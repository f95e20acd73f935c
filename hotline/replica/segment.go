package replica

import (
	"errors"
	"os"

	"github.com/hashicorp/raft-wal/fs"
	"github.com/hashicorp/raft-wal/types"
)

// segmentFS creates the log's segment files. On a journalling file system, a sync costs two writes
// if it also has to record new blocks or the modification time. So a segment writes zeros ahead of
// its entries, and then syncs only data.
type segmentFS struct{ *fs.FS }

// aheadBytes is how many zero bytes a segment file writes ahead of its entries at a time.
const aheadBytes = 256 << 10

var zeros [aheadBytes]byte

// segmentFile is the segment that new entries are appended to.
type segmentFile struct {
	*os.File
	place   NotedFile
	size    int64 // bytes reserved for the file
	written int64 // end of the blocks that have been written
}

// Create returns a new segment file whose name and size are already durable.
func (s segmentFS) Create(dir, name string, size uint64) (types.WritableFile, error) {
	reserve := size
	if inMemory(dir) {
		reserve = 0 // it would take the whole size at once, which is most of the cost of a start
	}
	f, err := s.FS.Create(dir, name, reserve)
	if err != nil {
		return nil, err
	}
	file := &f.(*fs.File).File
	if reserve < size {
		err = file.Truncate(int64(size))
	}
	if err := errors.Join(err, f.Sync()); err != nil {
		return nil, errors.Join(err, f.Close())
	}
	return newSegmentFile(file)
}

// OpenWriter reopens the segment that was being appended to before a restart.
func (s segmentFS) OpenWriter(dir, name string) (types.WritableFile, error) {
	f, err := s.FS.OpenWriter(dir, name)
	if err != nil {
		return nil, err
	}
	return newSegmentFile(f.(*os.File))
}

// newSegmentFile closes f if it fails.
func newSegmentFile(f *os.File) (types.WritableFile, error) {
	info, err := f.Stat()
	if err != nil {
		return nil, errors.Join(err, f.Close())
	}
	place, err := NoteFile(f.Name())
	if err != nil {
		return nil, errors.Join(err, f.Close())
	}
	return &segmentFile{File: f, place: place, size: info.Size()}, nil
}

// WriteAt writes the newest entries. It may write zeros after them, which is safe because the log
// ends there.
func (s *segmentFile) WriteAt(entries []byte, at int64) (int, error) {
	n, err := s.File.WriteAt(entries, at)
	end := at + int64(n)
	if err != nil || end <= s.written {
		return n, err
	}
	s.written = max(end, min(end+aheadBytes, s.size))
	_, err = s.File.WriteAt(zeros[:s.written-end], end)
	return n, err
}

// Sync makes the entries durable. It fails if the next start would not find the file.
func (s *segmentFile) Sync() error {
	if err := syncData(s.File); err != nil {
		return err
	}
	return s.place.Check()
}
