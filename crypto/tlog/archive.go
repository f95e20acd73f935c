package tlog

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"iter"
	"path"
	"strings"
)

// Archive reads a log exported as a C2SP tlog-tiles directory. The directory may come from an
// adversary: it must have exactly the files that the size needs, all regular and complete. Memory
// holds one entry, and one tile for each level. An Archive is not safe for concurrent use.
type Archive struct {
	fsys fs.FS
	size uint64
	root *Hash // the tree's root, set once the whole archive is verified
}

// dirBatch is the number of names read from a directory at a time.
const dirBatch = 256

// OpenArchive checks that tile/ has exactly the files of a log of this size, all regular. It
// ignores other files, such as the checkpoint. Entries and Root check the content.
func OpenArchive(fsys fs.FS, size uint64) (*Archive, error) {
	if size >= MaxSize {
		return nil, fmt.Errorf("open archive: size %d is not below %d", size, uint64(MaxSize))
	}
	a := &Archive{fsys: fsys, size: size}
	if size == 0 {
		if _, err := fs.Stat(fsys, tileDir); errors.Is(err, fs.ErrNotExist) {
			return a, nil
		}
	}
	found, err := a.checkAndCountFiles(tileDir)
	if err != nil {
		return nil, fmt.Errorf("open archive: %w", err)
	}
	if want := archiveFileCount(size); found != want {
		return nil, fmt.Errorf("open archive: %w", a.missingFileError(want-found))
	}
	return a, nil
}

// archiveFileCount returns the number of files of a complete directory.
func archiveFileCount(size uint64) uint64 {
	n := uint64(0)
	for level := entriesLevel; level < maxLevels; level++ {
		n += fullTileCount(size, max(level, 0))
		if partialTileWidth(size, max(level, 0)) > 0 {
			n++
		}
	}
	return n
}

// missingFileError returns an error that names the first missing file.
func (a *Archive) missingFileError(missing uint64) error {
	for level := entriesLevel; level < maxLevels; level++ {
		full, w := fullTileCount(a.size, max(level, 0)), partialTileWidth(a.size, max(level, 0))
		for n := uint64(0); n <= full; n++ {
			width := tileWidth
			if n == full {
				width = w
			}
			if width == 0 {
				continue
			}
			name := tilePath(level, n, width)
			if _, err := fs.Stat(a.fsys, name); err != nil {
				return corruptionError(name, "missing (%d files are)", missing)
			}
		}
	}
	return corruptionError(tileDir, "the files changed while they were counted")
}

// checkAndCountFiles counts the files below dir, and refuses a file that does not belong to this
// log. Directories have no more levels than the paths of this log.
func (a *Archive) checkAndCountFiles(dir string) (uint64, error) {
	info, err := fs.Lstat(a.fsys, dir)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return 0, corruptionError(dir, "missing")
	case err != nil:
		return 0, err
	case !info.IsDir():
		// Refuse anything but a directory before opening it, because opening a pipe would block.
		return 0, corruptionError(dir, "is no directory")
	}
	f, err := a.fsys.Open(dir)
	if err != nil {
		return 0, err
	}
	defer f.Close()
	d, ok := f.(fs.ReadDirFile)
	if !ok {
		return 0, corruptionError(dir, "is not a directory")
	}
	total := uint64(0)
	for {
		list, err := d.ReadDir(dirBatch)
		for _, e := range list {
			n, err := a.checkAndCountPath(path.Join(dir, e.Name()), e)
			if err != nil {
				return 0, err
			}
			total += n
		}
		if err == io.EOF {
			return total, nil
		}
		if err != nil {
			return 0, err
		}
	}
}

func (a *Archive) checkAndCountPath(p string, e fs.DirEntry) (files uint64, _ error) {
	if e.IsDir() {
		if strings.Count(p, "/") > 8 {
			return 0, corruptionError(p, "does not belong to a log of size %d, remove it", a.size)
		}
		return a.checkAndCountFiles(p)
	}
	level, n, width, ok := parseTilePath(p)
	if ok {
		full := fullTileCount(a.size, max(level, 0))
		ok = n < full && width == tileWidth || n == full && width == partialTileWidth(a.size, max(level, 0))
	}
	if !ok || !e.Type().IsRegular() {
		return 0, corruptionError(p, "does not belong to a log of size %d, remove it", a.size)
	}
	return 1, nil
}

// Size returns the size given to OpenArchive.
func (a *Archive) Size() uint64 { return a.size }

// Root computes the root from the entries, and compares every hash tile on the way. ErrCorrupt
// names a changed file. Root reads the whole archive, unless Entries(0, Size) did so before.
// Compare the root with a checkpoint.
func (a *Archive) Root() (Hash, error) {
	if a.root == nil {
		for _, err := range a.Entries(0, a.size) {
			if err != nil {
				return Hash{}, err
			}
		}
	}
	return *a.root, nil
}

// Entries reads the entries from..to-1 in order, and checks each against its hash tile of level 0.
// From index 0 it also computes the tree, and compares each tile above as soon as the tile is
// complete, and the partial tiles at Size. So trust the entries only after the last one, when Root
// agrees with a checkpoint. It stops after the first error. Each entry is a fresh slice.
func (a *Archive) Entries(from, to uint64) iter.Seq2[[]byte, error] {
	return func(yield func([]byte, error) bool) {
		for leaf, err := range a.Leaves(from, to) {
			if !yield(leaf.Entry, err) {
				return
			}
		}
	}
}

// Leaf is a log entry with its leaf hash.
type Leaf struct {
	Entry []byte
	Hash  Hash // the leaf hash computed from Entry
}

// Leaves is like Entries, but also yields the leaf hash of each entry.
func (a *Archive) Leaves(from, to uint64) iter.Seq2[Leaf, error] {
	return func(yield func(Leaf, error) bool) {
		if from > to || to > a.size {
			yield(Leaf{}, fmt.Errorf("read entries %d to %d: the archive has %d", from, to, a.size))
			return
		}
		err := a.streamEntries(from, to, yield)
		if err != nil && err != errStop {
			yield(Leaf{}, err)
		}
	}
}

func (a *Archive) streamEntries(from, to uint64, yield func(Leaf, error) bool) error {
	var e *treeEdge
	if from == 0 {
		e = &treeEdge{}
	}
	for at := from; at < to; at = min(to, (at/tileWidth+1)*tileWidth) {
		if err := a.streamBundle(e, at, min(to, (at/tileWidth+1)*tileWidth), yield); err != nil {
			return err
		}
	}
	if e == nil || to != a.size {
		return nil
	}
	if err := e.forEachPartialTile(a.verifyTileFile); err != nil {
		return err
	}
	root := e.root()
	a.root = &root
	return nil
}

// streamBundle yields the entries from..to-1, which lie in one bundle, and appends their hashes to
// the tree edge e.
func (a *Archive) streamBundle(e *treeEdge, from, to uint64, yield func(Leaf, error) bool) error {
	n := from / tileWidth
	width := int(min(a.size-n*tileWidth, tileWidth))
	want, err := a.readTile(0, n, width)
	if err != nil {
		return err
	}
	name := tilePath(entriesLevel, n, width)
	f, err := a.fsys.Open(name)
	if err != nil {
		return err
	}
	defer f.Close()
	r := newBundleReader(f, false)
	for index := n * tileWidth; index < to; index++ {
		if index < from {
			if err := r.skipEntry(); err != nil {
				return wrapReadError(name, index, err)
			}
			continue
		}
		entry, _, err := r.next()
		if err != nil {
			return wrapReadError(name, index, err)
		}
		leaf := LeafHash(entry)
		if leaf != want[index%tileWidth] {
			return corruptionError(name, "entry %d does not have the leaf hash in %s", index, tilePath(0, n, width))
		}
		if !yield(Leaf{entry, leaf}, nil) {
			return errStop
		}
		if e != nil {
			if err := e.appendLeaf(leaf, a.verifyTileFile); err != nil {
				return err
			}
		}
	}
	if to%tileWidth != 0 && to != a.size {
		return nil
	}
	return r.expectEnd(name, to)
}

// verifyTileFile compares a tile file with the computed hashes. It skips level 0, which
// streamBundle has already compared.
func (a *Archive) verifyTileFile(level int, n uint64, hashes []Hash) error {
	if level == 0 {
		return nil
	}
	got, err := a.readTile(level, n, len(hashes))
	if err != nil {
		return err
	}
	for i := range hashes {
		if got[i] != hashes[i] {
			return corruptionError(tilePath(level, n, len(hashes)), "hash %d is not that of the tile below", i)
		}
	}
	return nil
}

func (a *Archive) readTile(level int, n uint64, width int) ([]Hash, error) {
	name := tilePath(level, n, width)
	f, err := a.fsys.Open(name)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	return readHashes(f, name, width)
}
