package filestore

import (
	"maps"
	"sync"

	"example.org/hotline/hotline"
)

// uploads holds the sizes of the files that our officers have given to this node, until a statement
// or draft names them.
type uploads struct {
	mu    sync.Mutex
	sizes map[hotline.ID]uint64
}

// note records a file. A file that finds no room is not counted, but the quota is then full anyway.
func (u *uploads) note(name hotline.ID, size uint64) {
	u.mu.Lock()
	defer u.mu.Unlock()
	if _, known := u.sizes[name]; size > 0 && (known || len(u.sizes) < hotline.MaxFileTags) {
		u.sizes[name] = size
	}
}

func (u *uploads) forget(name hotline.ID) {
	u.mu.Lock()
	defer u.mu.Unlock()
	delete(u.sizes, name)
}

// unnamed forgets the files that have been named or are gone, and returns the others.
func (u *uploads) unnamed(isSettled func(hotline.ID) bool) map[hotline.ID]uint64 {
	u.mu.Lock()
	defer u.mu.Unlock()
	maps.DeleteFunc(u.sizes, func(name hotline.ID, _ uint64) bool { return isSettled(name) })
	return maps.Clone(u.sizes)
}

// fitsOurQuota reports whether our party may store one more file. Recent files count, and uploads
// that no statement refers to yet. A file that the log names already, as one from a backup does, is
// not one more.
func (s *Store) fitsOurQuota(name hotline.ID, size uint64) bool {
	isInCatalog := func(name hotline.ID) bool {
		mentions, _ := s.catalog.lookup(name)
		return len(mentions) > 0
	}
	if isInCatalog(name) {
		return true
	}

	indexed, _ := s.index.census()
	sizes := s.uploads.unnamed(func(name hotline.ID) bool {
		if indexed[name] || isInCatalog(name) {
			return true
		}
		held, _ := s.folder.Held(name)
		return held == 0
	})
	for _, t := range s.index.filesWithinQuota() {
		if t.by == s.Party {
			sizes[t.fileHash()] = t.file.Sealed.Size
		}
	}
	sizes[name] = size

	var total uint64
	for _, size := range sizes {
		total += size
	}
	return total <= hotline.FilesOfOne && len(sizes) <= hotline.MaxFileTags
}
