package filestore

import (
	"slices"
	"sync"

	"example.org/hotline/hotline"
)

// fileRef describes a sealed file and the statement or draft that refers to it.
type fileRef struct {
	by         hotline.Party   // author of the statement
	to         []hotline.Party // addressees of the statement; empty for a draft
	statement  hotline.ID
	recordedAt hotline.Time
	file       hotline.File
}

func (t *fileRef) fileHash() hotline.ID { return t.file.Sealed.Hash }

// involvesParty reports whether a party is the statement's author or an addressee, which entitles
// it to the file.
func (t *fileRef) involvesParty(p hotline.Party) bool { return t.by == p || slices.Contains(t.to, p) }

// fileRefIndex lists the files that the log refers to, and tracks their downloads.
type fileRefIndex struct {
	mu     sync.Mutex
	refs   []*fileRef // files attached to logged statements, in log order
	drafts []*fileRef // files attached to drafts, oldest first
	// earliest time to request each file again; hotline.LastTime means never
	wait        map[hotline.ID]hotline.Time
	downloading map[hotline.Party]bool // authors whose files are being downloaded
}

// add indexes the file of a statement. A later statement with the same file only adds its
// addressees.
func (x *fileRefIndex) add(t *fileRef) {
	x.mu.Lock()
	defer x.mu.Unlock()
	count := 0
	for _, known := range x.refs {
		if known.by != t.by {
			continue
		}
		if known.fileHash() == t.fileHash() {
			known.to = append(known.to, t.to...)
			known.statement = t.statement
			return
		}
		count++
	}
	if count < hotline.MaxFileTags {
		x.refs = append(x.refs, t)
	}
}

// replaceDraftsDropOldRefs replaces the indexed files of drafts, and forgets the files of
// statements logged before oldest.
func (x *fileRefIndex) replaceDraftsDropOldRefs(drafts []*fileRef, oldest hotline.Time) {
	x.mu.Lock()
	defer x.mu.Unlock()
	x.drafts = drafts
	x.refs = slices.DeleteFunc(x.refs, func(t *fileRef) bool { return t.recordedAt < oldest })
}

// dropRemovedFiles forgets the files that an operator has removed, which frees quota. It also
// clears all retry times, so every file is checked again.
func (x *fileRefIndex) dropRemovedFiles(removed func(hotline.ID) bool) {
	x.mu.Lock()
	defer x.mu.Unlock()
	x.refs = slices.DeleteFunc(x.refs, func(t *fileRef) bool { return removed(t.fileHash()) })
	clear(x.wait)
}

// filesWithinQuota returns the indexed files that fit into their author's quota of
// hotline.FilesOfOne bytes. Files of drafts come last.
func (x *fileRefIndex) filesWithinQuota() (list []fileRef) {
	x.mu.Lock()
	defer x.mu.Unlock()
	used, seen := map[hotline.Party]uint64{}, map[hotline.ID]bool{}
	for _, t := range slices.Concat(x.refs, x.drafts) {
		if size := t.file.Sealed.Size; !seen[t.fileHash()] && used[t.by]+size <= hotline.FilesOfOne {
			used[t.by] += size
			seen[t.fileHash()] = true
			list = append(list, *t)
		}
	}
	return list
}

// partyMayRead reports whether a statement from or to the party refers to the file.
func (x *fileRefIndex) partyMayRead(to hotline.Party, name hotline.ID) bool {
	x.mu.Lock()
	defer x.mu.Unlock()
	return slices.ContainsFunc(x.refs, func(t *fileRef) bool { return t.fileHash() == name && t.involvesParty(to) })
}

// setRetryTime sets the earliest time to request a file again.
func (x *fileRefIndex) setRetryTime(name hotline.ID, until hotline.Time) {
	x.mu.Lock()
	defer x.mu.Unlock()
	x.wait[name] = until
}

// retryTime returns the earliest time to request a file again.
func (x *fileRefIndex) retryTime(name hotline.ID) hotline.Time {
	x.mu.Lock()
	defer x.mu.Unlock()
	return x.wait[name]
}

// tryClaimDownloadSlot claims the download of an author's files until releaseDownloadSlot. It
// returns false if one is already running.
func (x *fileRefIndex) tryClaimDownloadSlot(author hotline.Party) bool {
	x.mu.Lock()
	defer x.mu.Unlock()
	free := !x.downloading[author]
	x.downloading[author] = true
	return free
}

func (x *fileRefIndex) releaseDownloadSlot(author hotline.Party) {
	x.mu.Lock()
	defer x.mu.Unlock()
	delete(x.downloading, author)
}
