package tlog

import (
	"bytes"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"
	"math/bits"
)

const (
	tileHeight = 8               // tile height fixed by C2SP tlog-tiles
	tileWidth  = 1 << tileHeight // hashes in a full tile, entries in a full bundle
	tileBytes  = tileWidth * sha256.Size
	maxLevels  = 7 // tile levels of a tree smaller than MaxSize: 50 bits, 8 each
)

// ErrCorrupt means that a file of a log has the wrong content. The text names the file, and the
// entry if there is one. The process must not continue with this log: restore the directory, or
// fetch the history from another node.
var ErrCorrupt = errors.New("log file is corrupt")

func corruptionError(path, format string, args ...any) error {
	return fmt.Errorf("%w: %s: %s", ErrCorrupt, path, fmt.Sprintf(format, args...))
}

// treeEdge is the right edge of a tiled tree: the partial tile of each level. It determines the
// size and root. Hashes never change and a full tile is replaced by a fresh slice, so readers can
// use a copy while the original grows.
type treeEdge struct {
	size  uint64
	tiles [maxLevels][]Hash
}

// appendLeaf appends a leaf, and calls onFullTile for each tile that becomes full, lowest level
// first. onFullTile must not change the hashes.
func (e *treeEdge) appendLeaf(leaf Hash,
	onFullTile func(level int, tileIndex uint64, hashes []Hash) error) error {
	h := leaf
	e.size++
	for level := range e.tiles {
		if e.tiles[level] == nil {
			e.tiles[level] = make([]Hash, 0, tileWidth)
		}
		e.tiles[level] = append(e.tiles[level], h)
		if len(e.tiles[level]) < tileWidth {
			return nil
		}
		tile := e.tiles[level]
		e.tiles[level] = nil
		if err := onFullTile(level, fullTileCount(e.size, level)-1, tile); err != nil {
			return err
		}
		h = subtreeRoot(tile)
	}
	return nil
}

// forEachPartialTile calls fn for each tile that is not full yet, lowest level first.
func (e *treeEdge) forEachPartialTile(fn func(level int, tileIndex uint64, hashes []Hash) error) error {
	for level, hashes := range e.tiles {
		if len(hashes) == 0 {
			continue
		}
		if err := fn(level, fullTileCount(e.size, level), hashes); err != nil {
			return err
		}
	}
	return nil
}

// root returns the Merkle tree hash.
func (e *treeEdge) root() Hash {
	var acc Hash
	have := false
	for level := range e.tiles {
		tile := e.tiles[level]
		for len(tile) > 0 {
			// The size of the tile's last perfect subtree is the lowest set bit of the tile's
			// width.
			k := 1 << bits.TrailingZeros(uint(len(tile)))
			h := subtreeRoot(tile[len(tile)-k:])
			if have {
				h = nodeHash(h, acc)
			}
			acc, have = h, true
			tile = tile[:len(tile)-k]
		}
	}
	if !have {
		return emptyRoot()
	}
	return acc
}

// subtreeRoot returns the root of the perfect subtree over hashes. Their number is a power of two,
// at most tileWidth.
func subtreeRoot(hashes []Hash) Hash {
	if len(hashes) == 1 {
		return hashes[0]
	}
	var buf [tileWidth / 2]Hash
	n := len(hashes) / 2
	for i := range n {
		buf[i] = nodeHash(hashes[2*i], hashes[2*i+1])
	}
	for ; n > 1; n /= 2 {
		for i := range n / 2 {
			buf[i] = nodeHash(buf[2*i], buf[2*i+1])
		}
	}
	return buf[0]
}

// fullTileCount returns the number of full tiles at a level of a tree.
func fullTileCount(size uint64, level int) uint64 { return size >> (tileHeight * (level + 1)) }

// partialTileWidth returns the width of the partial tile at a level: floor(size/256^level) mod 256.
func partialTileWidth(size uint64, level int) int {
	return int(size >> (tileHeight * level) % tileWidth)
}

// The mark file edge/mark holds the durable size of the log. Sync and Truncate replace the whole
// file:
//
//	magic     "hotline log mark 1\n"
//	size      uint64, big-endian
//	hashes    for each level 0..6 the hashes of its partial tile at that size
//	checksum  SHA-256 of all bytes before it
//
// Everything below this size must be intact. Above it, Open cuts the log back to the first entry
// that a crash damaged.
const markMagic = "hotline log mark 1\n"

const maxMark = len(markMagic) + 8 + maxLevels*tileBytes + sha256.Size

func encodeDurableEdge(e *treeEdge) []byte {
	b := append(make([]byte, 0, 4096), markMagic...)
	b = binary.BigEndian.AppendUint64(b, e.size)
	for level := range e.tiles {
		b = appendHashes(b, e.tiles[level])
	}
	sum := sha256.Sum256(b)
	return append(b, sum[:]...)
}

func parseDurableEdge(b []byte) (*treeEdge, error) {
	head := len(markMagic) + 8
	if len(b) < head+sha256.Size || len(b) > maxMark || !bytes.HasPrefix(b, []byte(markMagic)) {
		return nil, corruptionError(markPath, "not a mark file")
	}
	body, sum := b[:len(b)-sha256.Size], b[len(b)-sha256.Size:]
	if got := sha256.Sum256(body); !bytes.Equal(got[:], sum) {
		return nil, corruptionError(markPath, "wrong checksum")
	}
	e := &treeEdge{size: binary.BigEndian.Uint64(body[len(markMagic):])}
	if e.size >= MaxSize {
		return nil, corruptionError(markPath, "size %d is not below %d", e.size, uint64(MaxSize))
	}
	rest := body[head:]
	for level := range e.tiles {
		n := partialTileWidth(e.size, level) * sha256.Size
		if len(rest) < n {
			return nil, corruptionError(markPath, "too short for size %d", e.size)
		}
		if n > 0 {
			e.tiles[level] = parseHashes(rest[:n])
		}
		rest = rest[n:]
	}
	if len(rest) != 0 {
		return nil, corruptionError(markPath, "%d bytes too long for size %d", len(rest), e.size)
	}
	return e, nil
}

func appendHashes(b []byte, hashes []Hash) []byte {
	for i := range hashes {
		b = append(b, hashes[i][:]...)
	}
	return b
}

// parseHashes splits b into hashes. Its length must be a multiple of the hash size.
func parseHashes(b []byte) []Hash {
	hashes := make([]Hash, 0, tileWidth)
	for ; len(b) > 0; b = b[sha256.Size:] {
		hashes = append(hashes, Hash(b[:sha256.Size]))
	}
	return hashes
}

// appendTailFileRecord appends a record of the file edge/<N> (N decimal). The file holds the
// entries of bundle N while the bundle grows, at most 256 records, each:
//
//	length  uint16, big-endian
//	entry   length bytes
//	leaf    the leaf hash of the entry, 32 bytes
//
// The leaf hash separates a whole record from a torn one.
func appendTailFileRecord(b, entry []byte, leaf Hash) []byte {
	return append(appendEntry(b, entry), leaf[:]...)
}
