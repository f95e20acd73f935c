package store

import (
	"iter"
	"slices"

	"example.org/hotline/crypto/tlog"
	"example.org/hotline/hotline"
)

// cursorBundles is the number of bundles that a Cursor keeps: two adjacent ones for the entries
// that a request walks through, and two for those that they refer to.
const cursorBundles = 4

// Cursor reads many entries that lie close together. Reading one old entry means opening its bundle
// and verifying its hash tiles, so a Cursor keeps the bundles that it read last. It serves one
// request, and is not safe for concurrent use.
type Cursor struct {
	Store   *Store
	bundles []*tlog.Bundle // the most recently used last
}

// ReadEntry decodes entry i.
func (c *Cursor) ReadEntry(i uint64) (*hotline.Entry, any, error) {
	if a := c.Store.Recent(i); a != nil && i < c.Store.Size() {
		return hotline.DecodeEntry(a.Result.Entries[i-a.Result.First]) // its bundle may hold megabytes
	}
	if b := c.bundleOf(i); b != nil {
		if raw, err := b.Entry(i); err == nil {
			return hotline.DecodeEntry(raw)
		}
	}
	return ReadEntry(c.Store, i) // which also reports any damage
}

// bundleOf returns the bundle with entry i, or nil if that is unfinished or cannot be read.
func (c *Cursor) bundleOf(i uint64) *tlog.Bundle {
	at := slices.IndexFunc(c.bundles, func(b *tlog.Bundle) bool { return b.Holds(i) })
	if at >= 0 {
		b := c.bundles[at]
		c.bundles = append(slices.Delete(c.bundles, at, at+1), b)
		return b
	}
	b, _ := c.Store.files.ReadBundle(i)
	if b == nil {
		return nil
	}
	if len(c.bundles) == cursorBundles {
		c.bundles = slices.Delete(c.bundles, 0, 1)
	}
	c.bundles = append(c.bundles, b)
	return b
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
