package audit

import (
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"sync"
)

// Bounds of the records of one array in memory. Most readers go through an array nearly in order.
const (
	blockRecords = 1 << 7
	maxBlocks    = 16
)

// array is a temporary file of records of equal length, each found by its number. It is safe for
// concurrent use.
type array[T any] struct {
	dir    string
	name   string
	mu     sync.Mutex
	f      *os.File         // nil: every block is still in memory
	width  int              // bytes of a record
	write  func([]byte, *T) // sets the bytes of a record
	read   func([]byte, *T) // sets a record from its bytes
	size   uint64
	blocks []*block[T] // the last used one first
}

// block holds neighbouring records of an array.
type block[T any] struct {
	first   uint64
	records []T
	changed bool
}

// newArray returns an array of size zero records. All bytes of a zero record are zero.
func newArray[T any](dir, name string, size uint64, width int, write, read func([]byte, *T)) *array[T] {
	return &array[T]{dir: dir, name: name, width: width, write: write, read: read, size: size}
}

func (a *array[T]) close() { a.f.Close() } // a nil file gives an error that does not matter

// add appends a record.
func (a *array[T]) add(v T) error {
	a.mu.Lock()
	a.size++
	index := a.size - 1
	a.mu.Unlock()
	return a.change(index, func(r *T) { *r = v })
}

// at returns record index.
func (a *array[T]) at(index uint64) (v T, err error) {
	a.mu.Lock()
	defer a.mu.Unlock()
	b, err := a.block(index)
	if err != nil {
		return v, err
	}
	return b.records[index-b.first], nil
}

// change calls set with a pointer to record index and keeps the changes.
func (a *array[T]) change(index uint64, set func(*T)) error {
	a.mu.Lock()
	defer a.mu.Unlock()
	b, err := a.block(index)
	if err != nil {
		return err
	}
	b.changed = true
	set(&b.records[index-b.first])
	return nil
}

// block returns the block with a record, and puts it first. If there are too many blocks, the one
// used longest ago is written to the file.
func (a *array[T]) block(index uint64) (*block[T], error) {
	if index >= a.size {
		return nil, fmt.Errorf("record %d of %d is not there", index, a.size)
	}
	first := index / blockRecords * blockRecords
	i := slices.IndexFunc(a.blocks, func(b *block[T]) bool { return b.first == first })
	if i < 0 {
		if i = len(a.blocks); i < maxBlocks {
			a.blocks = append(a.blocks, &block[T]{records: make([]T, blockRecords)})
		} else if i--; a.blocks[i].changed {
			if err := a.save(a.blocks[i]); err != nil {
				return nil, err
			}
		}
		if err := a.load(a.blocks[i], first); err != nil {
			return nil, err
		}
	}
	b := a.blocks[i]
	copy(a.blocks[1:i+1], a.blocks[:i])
	a.blocks[0] = b
	return b, nil
}

// load reads a block. Records behind the end of the file are zero.
func (a *array[T]) load(b *block[T], first uint64) error {
	raw := make([]byte, blockRecords*a.width)
	if a.f != nil {
		if _, err := a.f.ReadAt(raw, int64(first)*int64(a.width)); err != nil && !errors.Is(err, io.EOF) {
			return fmt.Errorf("temporary file: %w", err)
		}
	}
	b.first, b.changed = first, false
	for i := range b.records {
		a.read(raw[i*a.width:], &b.records[i])
	}
	return nil
}

func (a *array[T]) save(b *block[T]) (err error) {
	if a.f == nil {
		if a.f, err = os.CreateTemp(a.dir, a.name+"-*"); err != nil {
			return fmt.Errorf("temporary file: %w", err)
		}
	}
	raw := make([]byte, blockRecords*a.width)
	for i := range b.records {
		a.write(raw[i*a.width:], &b.records[i])
	}
	if _, err := a.f.WriteAt(raw, int64(b.first)*int64(a.width)); err != nil {
		return fmt.Errorf("temporary file: %w", err)
	}
	return nil
}
