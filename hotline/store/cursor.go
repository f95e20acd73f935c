package store

import (
	"iter"

	"example.org/hotline/hotline"
)

// bundleSize is the number of entries in one file of the log.
const bundleSize = 256

// Cursor reads many entries that lie close together. Reading one old entry means opening its bundle
// and verifying its hash tiles, so a Cursor keeps the bundles that it read last. It serves one
// request, and is not safe for concurrent use.
type Cursor struct {
	Store   *Store
	bundles [2]bundle // indexed by bundle number modulo 2, so that two adjacent bundles fit
}

type bundle struct {
	first   uint64
	entries [][]byte
}

// ReadEntry decodes entry i.
func (c *Cursor) ReadEntry(i uint64) (*hotline.Entry, any, error) {
	if a := c.Store.Recent(i); a != nil && i < c.Store.Size() {
		return hotline.DecodeEntry(a.Result.Entries[i-a.Result.First]) // its bundle may hold megabytes
	}
	b, first := &c.bundles[i/bundleSize%2], i-i%bundleSize
	if b.entries == nil || b.first != first {
		*b = bundle{first, make([][]byte, 0, bundleSize)}
		for raw, err := range c.Store.Entries(first, first+bundleSize) {
			if err != nil {
				break // if entry i itself is unreadable, reading it alone below reports that
			}
			b.entries = append(b.entries, raw)
		}
	}
	if i-first < uint64(len(b.entries)) {
		return hotline.DecodeEntry(b.entries[i-first])
	}
	return ReadEntry(c.Store, i)
}

// Statement returns the statement at entry i, like [Store.Statement] but through the cursor's
// cache.
func (c *Cursor) Statement(i uint64) (st *hotline.Statement, e *hotline.Entry, content any, err error) {
	if e, content, err = c.ReadEntry(i); err != nil {
		return nil, nil, nil, err
	}
	switch x := content.(type) {
	case *hotline.Sent:
		st, err = hotline.Parse(x.Statement)
	case *hotline.Received:
		st, err = hotline.Parse(x.Statement)
	default:
		return c.Store.Statement(i)
	}
	return st, e, content, err
}

// EntriesWithContentAfter yields up to answerSpan entries that follow entry i, each with its
// decoded content, reading them through the cursor's cache.
func (c *Cursor) EntriesWithContentAfter(i uint64) iter.Seq2[*hotline.Entry, any] {
	return func(yield func(*hotline.Entry, any) bool) {
		for next := i + 1; next <= i+answerSpan; next++ {
			if e, content, err := c.ReadEntry(next); err != nil || !yield(e, content) {
				return
			}
		}
	}
}
