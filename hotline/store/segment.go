package store

import (
	"bufio"
	"bytes"
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"iter"
	"os"
	"path/filepath"
	"slices"
	"sort"
	"sync/atomic"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
)

// row maps a key to an entry. The key is the id of a statement, a kindKey, an indexKeyForCase
// or a bodyKey.
type row struct {
	key hotline.ID
	at  uint64
}

func compareRows(a, b row) int {
	return cmp.Or(bytes.Compare(a.key[:], b.key[:]), cmp.Compare(a.at, b.at))
}

// A row on disk is its key, its entry and a CRC-32C, big-endian.
const (
	keySize = len(hotline.ID{})
	rowData = keySize + 8
	rowSize = rowData + 4
)

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

// segment is an immutable file with the sorted rows of the entries from..to-1. Each row has its own
// checksum, so that startup reads nothing and a lookup checks only the rows it uses. bbolt is not
// used because it has no checksums and its memory map would count towards the node's memory.
type segment struct {
	from, to uint64
	rows     int
	file     *os.File
	// pivots caches the rows with which binary searches begin, because a read costs more than all
	// else in a lookup. The two rows that can follow pivots[n] are at 2n and 2n+1.
	pivots [1 << 10]atomic.Pointer[row]
}

// segmentName is the format of a segment's file name: version, first entry, end and number of rows.
// Raise the version whenever rowsForStatement changes: openIndex then removes the older files, and
// the index is rebuilt.
const segmentName = "v3-%d-%d-%d"

func (s *segment) fileName() string { return fmt.Sprintf(segmentName, s.from, s.to, s.rows) }

// damageError reports an index segment that cannot be read. It is not fatal, because the index can
// be rebuilt from the log.
type damageError struct {
	segment *segment
	cause   error
}

func (e *damageError) Error() string {
	return fmt.Sprintf("index file %s: %v", e.segment.fileName(), e.cause)
}

// openSegment opens the file with this name in dir, and checks its length.
func openSegment(dir, name string) (*segment, error) {
	s := new(segment)
	_, err := fmt.Sscanf(name, segmentName, &s.from, &s.to, &s.rows)
	if err != nil || s.fileName() != name || s.from >= s.to {
		return nil, errors.New("not the name of an index file")
	}
	if s.file, err = os.Open(filepath.Join(dir, name)); err != nil {
		return nil, err
	}
	if info, err := s.file.Stat(); err != nil || info.Size() != int64(s.rows)*int64(rowSize) {
		return nil, errors.Join(errors.New("wrong length"), err, s.file.Close())
	}
	return s, nil
}

// rowChecksum also covers the position of row i, to detect a misplaced disk block.
func (s *segment) rowChecksum(i int, b []byte) uint32 {
	return crc32.Update(uint32(s.from*31+s.to)+uint32(i), castagnoli, b[:rowData])
}

// decodeRow verifies and decodes row i from b. Like a wrong checksum, readErr is reported as damage
// to the segment.
func (s *segment) decodeRow(i int, b []byte, readErr error) (row, error) {
	if readErr == nil && binary.BigEndian.Uint32(b[rowData:]) != s.rowChecksum(i, b) {
		readErr = fmt.Errorf("row %d has a wrong checksum", i)
	}
	if readErr != nil {
		return row{}, &damageError{s, readErr}
	}
	return row{hotline.ID(b[:keySize]), binary.BigEndian.Uint64(b[keySize:])}, nil
}

// windowRows is the number of adjacent rows that a lookup reads at once.
const windowRows = 64

// rowWindow holds the bytes of adjacent rows of a segment.
type rowWindow struct {
	*segment
	first int
	data  []byte
}

// readWindow reads the rows from..to-1, as far as the segment has them.
func (s *segment) readWindow(from, to int) (rowWindow, error) {
	w := rowWindow{segment: s, first: max(from, 0)}
	w.data = make([]byte, (min(to, s.rows)-w.first)*rowSize)
	if _, err := s.file.ReadAt(w.data, int64(w.first)*int64(rowSize)); err != nil {
		return w, &damageError{s, err}
	}
	return w, nil
}

func (w *rowWindow) has(i int) bool { return w.first <= i && i < w.first+len(w.data)/rowSize }

func (w *rowWindow) row(i int) (row, error) {
	return w.decodeRow(i, w.data[(i-w.first)*rowSize:], nil)
}

// readPivot returns row i, which a binary search reaches at the given node of its tree.
func (s *segment) readPivot(node, i int) (row, error) {
	cacheable := node < len(s.pivots)
	if cacheable {
		if r := s.pivots[node].Load(); r != nil {
			return *r, nil
		}
	}
	w, err := s.readWindow(i, i+1)
	if err != nil {
		return row{}, err
	}
	r, err := w.row(i)
	if err == nil && cacheable {
		s.pivots[node].Store(&r)
	}
	return r, err
}

// seek returns the number of the first row that is not below start, and a window around it.
func (s *segment) seek(start row) (i int, w rowWindow, err error) {
	low, high := 0, s.rows
	for node := 1; high-low > windowRows; {
		middle := (low + high) / 2
		r, err := s.readPivot(node, middle)
		if err != nil {
			return 0, w, err
		}
		node *= 2
		if compareRows(r, start) >= 0 {
			high = middle
		} else {
			low = middle + 1
			node++
		}
	}

	if w, err = s.readWindow(low-1, high+1); err != nil {
		return 0, w, err
	}
	i = low + sort.Search(high-low, func(n int) bool {
		r, failed := w.row(low + n)
		err = cmp.Or(err, failed)
		return err != nil || compareRows(r, start) >= 0
	})
	return i, w, err
}

// walkRows calls visit for the rows from start upwards (direction 1), or for those below start
// downwards (direction -1), until visit returns false.
func (s *segment) walkRows(start row, direction int, visit func(row) bool) error {
	i, w, err := s.seek(start)
	if err != nil {
		return err
	}
	for i += min(direction, 0); 0 <= i && i < s.rows; i += direction {
		if !w.has(i) {
			far := i + direction*windowRows
			if w, err = s.readWindow(min(i, far), max(i, far)+1); err != nil {
				return err
			}
		}
		if r, err := w.row(i); err != nil || !visit(r) {
			return err
		}
	}
	return nil
}

// segmentCursor reads a segment from its first row to its last.
type segmentCursor struct {
	*segment
	in   *bufio.Reader
	buf  [rowSize]byte
	read int // number of rows read
	head row // the last row read
}

func (c *segmentCursor) readNextRow() (err error) {
	_, err = io.ReadFull(c.in, c.buf[:])
	c.head, err = c.decodeRow(c.read, c.buf[:], err)
	c.read++
	return err
}

// mergeSegmentRows yields the rows of several segments in order, and stops after the first error.
func mergeSegmentRows(list []*segment) iter.Seq2[row, error] {
	return func(yield func(row, error) bool) {
		var open []*segmentCursor
		for _, s := range list {
			if s.rows == 0 {
				continue
			}
			all := io.NewSectionReader(s.file, 0, int64(s.rows)*int64(rowSize))
			c := &segmentCursor{segment: s, in: bufio.NewReaderSize(all, 1<<16)}
			if err := c.readNextRow(); err != nil {
				yield(row{}, err)
				return
			}
			open = append(open, c)
		}
		for len(open) > 0 {
			least := 0
			for i := 1; i < len(open); i++ {
				if compareRows(open[i].head, open[least].head) < 0 {
					least = i
				}
			}
			c := open[least]
			if !yield(c.head, nil) {
				return
			}
			if c.read == c.rows {
				open = slices.Delete(open, least, least+1)
			} else if err := c.readNextRow(); err != nil {
				yield(row{}, err)
				return
			}
		}
	}
}

// writeSegment writes count sorted rows to dir. The file appears whole and durable, or not at all.
func writeSegment(dir string, from, to uint64, count int, rows iter.Seq2[row, error]) (*segment, error) {
	s := &segment{from: from, to: to, rows: count}
	write := func(w io.Writer) error { return s.writeRows(w, rows) }
	if err := keys.ReplaceStream(filepath.Join(dir, s.fileName()), 0o600, write); err != nil {
		return nil, err
	}
	return openSegment(dir, s.fileName())
}

// writeMergedSegment writes the rows of adjacent segments to dir as one segment.
func writeMergedSegment(dir string, list []*segment) (*segment, error) {
	count := 0
	for _, s := range list {
		count += s.rows
	}
	return writeSegment(dir, list[0].from, list[len(list)-1].to, count, mergeSegmentRows(list))
}

func (s *segment) writeRows(w io.Writer, rows iter.Seq2[row, error]) error {
	out := bufio.NewWriterSize(w, 1<<16)
	written := 0
	b := make([]byte, rowSize)
	for r, err := range rows {
		if err != nil {
			return err
		}
		copy(b, r.key[:])
		binary.BigEndian.PutUint64(b[keySize:], r.at)
		binary.BigEndian.PutUint32(b[rowData:], s.rowChecksum(written, b))
		if _, err := out.Write(b); err != nil {
			return err
		}
		written++
	}
	return out.Flush()
}

// removeSegments closes and removes segments that no reader uses any more.
func removeSegments(list []*segment) (err error) {
	for _, s := range list {
		err = errors.Join(err, s.file.Close(), ignoreNotExist(os.Remove(s.file.Name())))
	}
	return err
}
