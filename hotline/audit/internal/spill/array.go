package spill

import (
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"sync"
)

// An Array caches MaxBlocks blocks of BlockRecords records. That suffices because most access is
// nearly sequential.
const (
	BlockRecords = 1 << 7
	MaxBlocks    = 16
)

// Array is a list of fixed-size records in a temporary file, with random access. It is safe for
// concurrent use.
type Array[T any] struct {
	dir    string
	name   string
	mu     sync.Mutex
	f      *os.File         // the spill file; nil while every block fits in memory
	width  int              // size of one record, in bytes
	write  func([]byte, *T) // encodes a record
	read   func([]byte, *T) // decodes a record
	Size   uint64
	blocks []*block[T] // cached blocks, most recently used first
}

// block is a run of consecutive records of an Array that is cached in memory.
type block[T any] struct {
	first   uint64
	records []T
	changed bool
}

// NewArray returns an array of size records, all zero. read must decode zero bytes as the zero
// record.
func NewArray[T any](dir, name string, size uint64, width int, write, read func([]byte, *T)) *Array[T] {
	return &Array[T]{dir: dir, name: name, width: width, write: write, read: read, Size: size}
}

// If no temporary file was created, a.f is nil and the error can be ignored.
func (a *Array[T]) Close() { a.f.Close() }

// Add appends a record.
func (a *Array[T]) Add(v T) error {
	a.mu.Lock()
	a.Size++
	index := a.Size - 1
	a.mu.Unlock()
	return a.Update(index, func(r *T) { *r = v })
}

// At returns the record at index.
func (a *Array[T]) At(index uint64) (v T, err error) {
	a.mu.Lock()
	defer a.mu.Unlock()
	b, err := a.findBlock(index)
	if err != nil {
		return v, err
	}
	return b.records[index-b.first], nil
}

// Update calls modify with a pointer to the record at index, and keeps the changes.
func (a *Array[T]) Update(index uint64, modify func(*T)) error {
	a.mu.Lock()
	defer a.mu.Unlock()
	b, err := a.findBlock(index)
	if err != nil {
		return err
	}
	b.changed = true
	modify(&b.records[index-b.first])
	return nil
}

// findBlock returns the cached block that holds a record, loading it if needed. When the cache is
// full it evicts the least recently used block.
func (a *Array[T]) findBlock(index uint64) (*block[T], error) {
	if index >= a.Size {
		return nil, fmt.Errorf("record %d of %d is not there", index, a.Size)
	}
	first := index / BlockRecords * BlockRecords
	i := slices.IndexFunc(a.blocks, func(b *block[T]) bool { return b.first == first })
	if i < 0 {
		if i = len(a.blocks); i < MaxBlocks {
			a.blocks = append(a.blocks, &block[T]{records: make([]T, BlockRecords)})
		} else if i--; a.blocks[i].changed {
			if err := a.saveBlock(a.blocks[i]); err != nil {
				return nil, err
			}
		}
		if err := a.loadBlock(a.blocks[i], first); err != nil {
			return nil, err
		}
	}
	b := a.blocks[i]
	copy(a.blocks[1:i+1], a.blocks[:i])
	a.blocks[0] = b
	return b, nil
}

// loadBlock reads a block. Records beyond the end of the file are zero.
func (a *Array[T]) loadBlock(b *block[T], first uint64) error {
	raw := make([]byte, BlockRecords*a.width)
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

func (a *Array[T]) saveBlock(b *block[T]) (err error) {
	if a.f == nil {
		if a.f, err = os.CreateTemp(a.dir, a.name+"-*"); err != nil {
			return fmt.Errorf("temporary file: %w", err)
		}
	}
	raw := make([]byte, BlockRecords*a.width)
	for i := range b.records {
		a.write(raw[i*a.width:], &b.records[i])
	}
	if _, err := a.f.WriteAt(raw, int64(b.first)*int64(a.width)); err != nil {
		return fmt.Errorf("temporary file: %w", err)
	}
	return nil
}
