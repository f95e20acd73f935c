package tlog

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"

	"example.org/hotline/crypto/keys"
)

// ArchiveWriter writes a log as the C2SP tlog-tiles directory that Archive reads. It computes every
// hash from the entries, even those reused from an earlier archive, so comparing Root with a signed
// checkpoint verifies the whole result. It keeps one bundle in memory. After an error the directory
// is unusable. It is not safe for concurrent use.
type ArchiveWriter struct {
	dir      string
	edge     treeEdge
	bundle   []byte          // the entry bundle that is being filled
	unsynced map[string]bool // files and directories that still need an fsync

	earlierDir string     // directory of the reused archive
	base       Checkpoint // checkpoint of the reused archive
}

// NewArchiveWriter returns a writer of tile/ below dir. Only the owner can read the files.
func NewArchiveWriter(dir string) *ArchiveWriter {
	return &ArchiveWriter{dir: filepath.Clean(dir), unsynced: map[string]bool{}}
}

// Size returns the number of entries so far.
func (w *ArchiveWriter) Size() uint64 { return w.edge.size }

// Root returns the root of the entries so far.
func (w *ArchiveWriter) Root() Hash { return w.edge.root() }

// Reuse takes the full bundles from an earlier archive of the log with this origin. The earlier
// directory needs its file checkpoint, and is never changed. Files are shared as hard links where
// the file system can, and copied otherwise. Reuse must come before Append.
//
// Reuse stops at the first damaged or missing file and reports it in badFileErr. The writer is
// still usable then: Size tells where to continue.
func (w *ArchiveWriter) Reuse(ctx context.Context, earlierDir, logOrigin string) (badFileErr, err error) {
	note, err := readRegularFile(filepath.Join(earlierDir, "checkpoint"), MaxCheckpoint)
	if err == nil {
		w.base, err = ClaimedCheckpoint(note)
	}
	if err == nil {
		_, err = os.Stat(filepath.Join(earlierDir, tileDir))
	}
	if err != nil {
		return nil, fmt.Errorf("%s is no backup or full export: %w", earlierDir, err)
	}
	if w.base.Origin != logOrigin {
		return nil, fmt.Errorf("%s holds the log %q, not %q", earlierDir, w.base.Origin, logOrigin)
	}
	w.earlierDir = earlierDir
	for n := range fullTileCount(w.base.Size, 0) {
		if err := ctx.Err(); err != nil {
			return nil, err
		}
		bundle, leaves, badFileErr := readBundle(earlierDir, n)
		if badFileErr != nil {
			return fmt.Errorf("%s: %w", earlierDir, badFileErr), nil
		}
		if err := w.hardLinkOrWriteFile(tilePath(entriesLevel, n, tileWidth), bundle); err != nil {
			return nil, err
		}
		for _, leaf := range leaves {
			if err := w.edge.appendLeaf(leaf, w.reuseTile); err != nil {
				return nil, err
			}
		}
	}
	return nil, nil
}

// readBundle returns the full bundle n of an archive and the hashes of its entries, after comparing
// them with the bundle's tile.
func readBundle(dir string, n uint64) (bundle []byte, leaves []Hash, err error) {
	name, tile := tilePath(entriesLevel, n, tileWidth), tilePath(0, n, tileWidth)
	if bundle, err = readRegularFile(filepath.Join(dir, name), tileWidth*(2+MaxEntry)); err != nil {
		return nil, nil, err
	}
	want, err := readRegularFile(filepath.Join(dir, tile), tileBytes)
	if err != nil {
		return nil, nil, err
	}
	rest := bundle
	for len(rest) >= 2 && len(leaves) < tileWidth {
		end := 2 + int(rest[0])<<8 + int(rest[1])
		if end > len(rest) {
			break
		}
		leaves, rest = append(leaves, LeafHash(rest[2:end])), rest[end:]
	}
	if len(rest) > 0 || len(leaves) < tileWidth || !bytes.Equal(appendHashes(nil, leaves), want) {
		return nil, nil, corruptionError(name, "does not have the leaf hashes in %s", tile)
	}
	return bundle, leaves, nil
}

// readRegularFile reads a regular file of at most limit bytes.
func readRegularFile(path string, limit int) ([]byte, error) {
	info, err := os.Lstat(path)
	if err != nil {
		return nil, err
	}
	if !info.Mode().IsRegular() || info.Size() > int64(limit) {
		return nil, fmt.Errorf("%s is not a regular file of at most %d bytes", path, limit)
	}
	f, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	b := make([]byte, info.Size())
	_, err = io.ReadFull(f, b)
	return b, err
}

// reuseTile hard-links a level 0 tile, which readBundle has checked, and rewrites tiles of higher
// levels.
func (w *ArchiveWriter) reuseTile(level int, n uint64, hashes []Hash) error {
	if level > 0 {
		return w.writeTile(level, n, hashes)
	}
	return w.hardLinkOrWriteFile(tilePath(level, n, tileWidth), appendHashes(nil, hashes))
}

// hardLinkOrWriteFile hard-links the earlier archive's file, which has this content, or else writes
// the content.
func (w *ArchiveWriter) hardLinkOrWriteFile(name string, data []byte) error {
	path, err := w.makeParentDirs(name)
	if err != nil || os.Link(filepath.Join(w.earlierDir, name), path) == nil {
		return err
	}
	return w.createFile(name, data)
}

// makeParentDirs makes the directories of a file and returns its path.
func (w *ArchiveWriter) makeParentDirs(name string) (string, error) {
	path := filepath.Join(w.dir, name)
	if w.unsynced[filepath.Dir(path)] {
		return path, nil
	}
	for dir := filepath.Dir(name); dir != "."; dir = filepath.Dir(dir) {
		w.unsynced[filepath.Join(w.dir, dir)] = true
	}
	return path, os.MkdirAll(filepath.Dir(path), 0o700)
}

// createFile creates a file. It never opens an existing one, which the earlier archive might share.
func (w *ArchiveWriter) createFile(name string, data []byte) error {
	path, err := w.makeParentDirs(name)
	if err != nil {
		return err
	}
	f, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if err != nil {
		return err
	}
	w.unsynced[path] = true
	_, err = f.Write(data)
	return errors.Join(err, f.Close())
}

func (w *ArchiveWriter) writeTile(level int, n uint64, hashes []Hash) error {
	if level == 0 {
		if err := w.createFile(tilePath(entriesLevel, n, len(hashes)), w.bundle); err != nil {
			return err
		}
		w.bundle = w.bundle[:0]
	}
	return w.createFile(tilePath(level, n, len(hashes)), appendHashes(nil, hashes))
}

// Append adds entries at the end.
func (w *ArchiveWriter) Append(entries ...[]byte) error {
	for _, e := range entries {
		if len(e) > MaxEntry {
			return fmt.Errorf("append: entry of %d bytes, at most %d are possible", len(e), MaxEntry)
		}
		w.bundle = appendEntry(w.bundle, e)
		if err := w.edge.appendLeaf(LeafHash(e), w.writeTile); err != nil {
			return err
		}
	}
	return nil
}

// RootAt returns the root at an earlier size.
func (w *ArchiveWriter) RootAt(size uint64) (Hash, error) {
	if size > w.edge.size {
		return Hash{}, fmt.Errorf("root at size %d: the log has %d entries", size, w.edge.size)
	}
	e, written := treeEdge{size: size}, Archive{fsys: os.DirFS(w.dir)}
	for level, hashes := range w.edge.tiles {
		if n := fullTileCount(size, level); n < fullTileCount(w.edge.size, level) {
			var err error
			if hashes, err = written.readTile(level, n, tileWidth); err != nil {
				return Hash{}, err
			}
		}
		e.tiles[level] = hashes[:partialTileWidth(size, level)]
	}
	return e.root(), nil
}

// CheckExtendsReusedArchive returns an error if the new log, whose final size is given, cannot
// extend the reused archive. Call it as soon as the size is known, to compare sizes, and again
// after the last entry, to compare roots.
func (w *ArchiveWriter) CheckExtendsReusedArchive(finalSize uint64) error {
	if finalSize < w.base.Size {
		return fmt.Errorf("the log has %d entries, but %s holds %d: keep it, and ask another node; "+
			"if the log was set back, move that directory away",
			finalSize, w.earlierDir, w.base.Size)
	}
	if w.earlierDir == "" || w.edge.size < finalSize {
		return nil
	}
	root, err := w.RootAt(w.base.Size)
	if err == nil && root != w.base.Root {
		err = fmt.Errorf("the log does not extend the one in %s: keep that directory, "+
			"fetch the whole log, and compare the two; if the log was set back, move it away", w.earlierDir)
	}
	return err
}

// Finish writes the partial tiles, and makes everything below dir/tile durable.
func (w *ArchiveWriter) Finish() error {
	if err := w.edge.forEachPartialTile(w.writeTile); err != nil {
		return err
	}
	for path := range w.unsynced {
		if err := keys.SyncPath(path); err != nil {
			return err
		}
	}
	return nil
}
