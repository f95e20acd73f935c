package replica

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"testing"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"
	"github.com/hashicorp/raft-wal/fs"
	"github.com/hashicorp/raft-wal/metadb"
	"github.com/hashicorp/raft-wal/types"
)

// smallSegment holds about ten of the test's entries.
const smallSegment = 768

// stopPoint is the log's folder as a stop would leave it, and what the log owes then.
type stopPoint struct {
	before    string // the write or sync that was next
	files     map[string][]byte
	confirmed []*raft.Log // written, and in no truncation that has begun
	possible  []*raft.Log // all that the log may hold
}

// stoppableLog is a log that notes a stopPoint before each of its writes and syncs.
type stoppableLog struct {
	diskLog
	t   *testing.T
	dir string

	mu                  sync.Mutex // raft-wal changes segments in the background
	confirmed, possible []*raft.Log
	points              []stopPoint
}

func openStoppable(t *testing.T, from stopPoint) (_ *stoppableLog, err error) {
	l := &stoppableLog{t: t, dir: t.TempDir(), confirmed: from.confirmed, possible: from.possible}
	for name, content := range from.files {
		if err := os.WriteFile(filepath.Join(l.dir, name), content, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	l.diskLog, err = openWAL(l.dir, stoppableFS{segmentFS{fs.New()}, l}, stoppableMeta{new(metadb.BoltMetaDB), l},
		smallSegment, hclog.NewNullLogger())
	return l, err
}

// stopBefore notes a point. change, which may be nil, alters its files.
func (l *stoppableLog) stopBefore(what string, change func(files map[string][]byte)) {
	l.mu.Lock()
	defer l.mu.Unlock()
	p := stopPoint{what, map[string][]byte{}, l.confirmed, l.possible}
	names, err := os.ReadDir(l.dir)
	for _, name := range names {
		if p.files[name.Name()], err = os.ReadFile(filepath.Join(l.dir, name.Name())); err != nil {
			break
		}
	}
	if err != nil {
		l.t.Error(err)
	}
	if change != nil {
		change(p.files)
	}
	l.points = append(l.points, p)
}

func (l *stoppableLog) expect(confirmed, possible []*raft.Log) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.confirmed, l.possible = confirmed, possible
}

func (l *stoppableLog) write(term, first, last uint64) {
	list := entries(first, last)
	for _, e := range list {
		e.Term = term
	}
	l.store(list...)
}

func (l *stoppableLog) store(list ...*raft.Log) {
	after := slices.Concat(l.confirmed, list)
	l.expect(l.confirmed, after)
	if err := l.StoreLogs(list); err != nil {
		l.t.Fatal(err)
	}
	l.expect(after, after)
}

func (l *stoppableLog) truncate(low, high uint64) {
	after := slices.DeleteFunc(slices.Clone(l.confirmed), func(e *raft.Log) bool { return low <= e.Index && e.Index <= high })
	l.expect(after, l.possible)
	if err := l.DeleteRange(low, high); err != nil {
		l.t.Fatal(err)
	}
	l.expect(after, after)
}

type stoppableMeta struct {
	types.MetaStore
	log *stoppableLog
}

// CommitState is one point, because bbolt's transactions are atomic.
func (m stoppableMeta) CommitState(s types.PersistentState) error {
	m.log.stopBefore("writing the metadata", nil)
	return m.MetaStore.CommitState(s)
}

type stoppableFS struct {
	types.VFS
	log *stoppableLog
}

func (s stoppableFS) Create(dir, name string, size uint64) (types.WritableFile, error) {
	s.log.stopBefore("creating "+name, nil)
	s.log.stopBefore("reserving room for "+name, func(files map[string][]byte) { files[name] = nil })
	f, err := s.VFS.Create(dir, name, size)
	return stoppableFile{f, name, s.log}, err
}

func (s stoppableFS) OpenWriter(dir, name string) (types.WritableFile, error) {
	f, err := s.VFS.OpenWriter(dir, name)
	return stoppableFile{f, name, s.log}, err
}

func (s stoppableFS) Delete(dir, name string) error {
	s.log.stopBefore("deleting "+name, nil)
	return s.VFS.Delete(dir, name)
}

type stoppableFile struct {
	types.WritableFile
	name string
	log  *stoppableLog
}

// WriteAt also stops in the middle of the write, and near its end, where an index would be.
func (f stoppableFile) WriteAt(b []byte, at int64) (int, error) {
	for _, n := range []int{0, len(b) / 2, len(b) - 24, len(b) - 12, len(b) - 8} {
		if n >= 0 {
			f.log.stopBefore(fmt.Sprintf("writing byte %d of %d to %s", n, len(b), f.name), func(files map[string][]byte) {
				content := files[f.name]
				content = append(content, make([]byte, max(0, int(at)+n-len(content)))...)
				copy(content[at:], b[:n])
				files[f.name] = content
			})
		}
	}
	return f.WritableFile.WriteAt(b, at)
}

func (f stoppableFile) Sync() error {
	f.log.stopBefore("syncing "+f.name, nil)
	return f.WritableFile.Sync()
}

// check returns an error unless the log holds what was confirmed, and nothing that was not written.
func (l *stoppableLog) check() (last uint64, _ error) {
	first, _ := l.FirstIndex() // an open log has no error here
	last, _ = l.LastIndex()
	if c := l.confirmed; len(c) > 0 && (first > c[0].Index || last < c[len(c)-1].Index) {
		return 0, fmt.Errorf("it has entries %d to %d, but confirmed %d to %d", first, last, c[0].Index, c[len(c)-1].Index)
	}
	for i := first; i <= last && last > 0; i++ {
		var got raft.Log
		err := l.GetLog(i, &got)
		if err != nil || !slices.ContainsFunc(l.possible, func(e *raft.Log) bool {
			return e.Index == i && e.Term == got.Term && bytes.Equal(e.Data, got.Data)
		}) {
			return 0, fmt.Errorf("entry %d reads as %q of term %d: %v", i, got.Data, got.Term, err)
		}
	}
	return last, nil
}

// resume opens the log of a point, writes to it, and opens it again. It returns the points of the
// first opening.
func resume(t *testing.T, p stopPoint) (whileOpening []stopPoint, _ error) {
	l, err := openStoppable(t, p)
	if err != nil {
		return nil, err
	}
	whileOpening = l.points
	last, err := l.check()
	next := entries(last+1, last+1)
	if err == nil {
		err = l.StoreLogs(next)
	}
	l.Close() // it has nothing left to write
	if err != nil {
		return nil, err
	}
	l.expect(append(slices.Clone(p.confirmed), next...), append(slices.Clone(p.possible), next...))
	l.stopBefore("starting again", nil)
	if l, err = openStoppable(t, l.points[len(l.points)-1]); err != nil {
		return nil, err
	}
	defer l.Close()
	_, err = l.check()
	return whileOpening, err
}

// Promise: after a stop at any moment, also during the next start, Raft's log opens, has every
// entry that it had confirmed, and takes a new one. The files of each point are those that released
// versions write.
func TestLogSurvivesAStopAtEveryWrite(t *testing.T) {
	t.Parallel()
	l, err := openStoppable(t, stopPoint{})
	if err != nil {
		t.Fatal(err)
	}
	for i := uint64(1); i < 30; i += 5 {
		l.write(1, i, i+4)
	}
	l.truncate(29, 30) // the end, in the open segment
	l.write(2, 29, 31)
	l.truncate(12, 31) // the end, in a sealed one
	l.write(3, 12, 35) // fills a segment at once
	l.write(3, 36, 37)
	l.truncate(1, 3) // the beginning, within a segment
	l.truncate(4, 20)
	l.truncate(21, 37) // all, as after a snapshot
	l.write(4, 100, 124)
	if err := l.Close(); err != nil { // perhaps before the change of segment
		t.Fatal(err)
	}
	l.stopBefore("starting again", nil)
	count := len(l.points)
	for _, p := range l.points {
		again, err := resume(t, p)
		if err != nil {
			t.Errorf("stopped before %s: %v", p.before, err)
		}
		for _, q := range again {
			if _, err := resume(t, q); err != nil {
				t.Errorf("stopped before %s, and in the next start before %s: %v", p.before, q.before, err)
			}
		}
		count += len(again)
	}
	t.Logf("%d points, %d of them in the start after another", count, count-len(l.points))
}

// Promise: a stop loses neither the only entry of a segment, nor the last entry of a torn index.
func TestShortSegmentsSurviveAStop(t *testing.T) {
	t.Parallel()
	l, err := openStoppable(t, stopPoint{})
	if err != nil {
		t.Fatal(err)
	}
	l.store(&raft.Log{Index: 1, Term: 1, Data: bytes.Repeat([]byte("x"), smallSegment)})
	l.write(1, 2, 3)
	l.truncate(3, 3) // writes an index of two entries, which ends without padding
	if err := l.Close(); err != nil {
		t.Fatal(err)
	}
	for _, p := range l.points {
		if len(p.confirmed) == 0 && p.before == "writing the metadata" {
			p.confirmed = p.possible // the change of segment may begin before store notes its entry
		}
		if _, err := resume(t, p); err != nil {
			t.Errorf("stopped before %s: %v", p.before, err)
		}
	}
}
