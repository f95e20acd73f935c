package tlog

import (
	"errors"
	"fmt"
)

// ErrNoTile means that a path names no hash tile of a tree: it does not have the form of C2SP
// tlog-tiles, names an entry bundle, or lies beyond the tree.
var ErrNoTile = errors.New("no such hash tile")

// HashTile returns the hash tile at a path of C2SP tlog-tiles in the tree of this size:
// "tile/<L>/<N>", or its first W hashes, "tile/<L>/<N>.p/<W>". So the partial tiles of every
// smaller tree exist too. A full tile is read from its file and checked up to the right edge of the
// tree. The error wraps ErrNoTile, or ErrCorrupt for a damaged file. A size beyond the log fails
// only this request.
func (s *Store) HashTile(path string, size uint64) ([]byte, error) {
	v := s.view.Load()
	if size > v.edge.size {
		return nil, fmt.Errorf("hash tile of size %d: the log has %d entries", size, v.edge.size)
	}
	level, n, width, ok := parseTilePath(path)
	if !ok || level == entriesLevel {
		return nil, fmt.Errorf("%w: %q", ErrNoTile, path)
	}
	if last := fullTileCount(size, level); n > last || n == last && width > partialTileWidth(size, level) {
		return nil, fmt.Errorf("%w: %q is beyond the tree of size %d", ErrNoTile, path, size)
	}
	hashes, err := s.loadVerifiedTile(v, level, n)
	if err != nil {
		return nil, err
	}
	return appendHashes(nil, hashes[:width]), nil
}
