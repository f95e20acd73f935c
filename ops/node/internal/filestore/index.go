package filestore

import (
	"slices"
	"sync"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
)

// fileRef describes a sealed file and the statement or draft that refers to it.
type fileRef struct {
	by         hotline.Party   // author of the statement
	to         []hotline.Party // addressees of the statement; empty for a draft
	statement  hotline.ID
	recordedAt hotline.Time
	file       hotline.File
	key        keys.ID // our key that opens the statement
	// sentAt holds the time of the newest statement to each addressee. The index's lock guards it.
	sentAt map[hotline.Party]hotline.Time
}

func (t *fileRef) fileHash() hotline.ID { return t.file.Sealed.Hash }

// fileRefIndex lists the files of drafts and of recent statements, and tracks their downloads.
type fileRefIndex struct {
	mu     sync.Mutex
	refs   []*fileRef // files attached to logged statements, in log order
	drafts []*fileRef // files attached to drafts, oldest first
	// earliest time to request each file again; hotline.LastTime means never
	wait        map[hotline.ID]hotline.Time
	downloading map[hotline.Party]bool // authors whose files are being downloaded
}

// add indexes the file of a statement. A later statement of the same author with the same file
// takes the place of the earlier one, and adds its addressees.
func (x *fileRefIndex) add(t *fileRef) {
	x.mu.Lock()
	defer x.mu.Unlock()
	count := 0
	for _, known := range x.refs {
		if known.by != t.by {
			continue
		}
		if known.fileHash() == t.fileHash() {
			known.merge(t)
			return
		}
		count++
	}
	if count < hotline.MaxFileTags {
		first := *t
		first.to = nil
		first.sentAt = map[hotline.Party]hotline.Time{}
		first.merge(t)
		x.refs = append(x.refs, &first)
		delete(x.wait, t.fileHash()) // it may have been whole, and have yielded since
	}
}

func (t *fileRef) merge(later *fileRef) {
	for _, p := range later.to {
		if _, known := t.sentAt[p]; !known {
			t.to = append(t.to, p)
		}
		t.sentAt[p] = max(t.sentAt[p], later.recordedAt)
	}
	if later.recordedAt >= t.recordedAt {
		t.statement = later.statement
		t.recordedAt = later.recordedAt
		t.key = later.key
	}
}

// replaceDraftsDropOldRefs replaces the indexed files of drafts. It forgets the files of statements
// logged before oldest, and returns them.
func (x *fileRefIndex) replaceDraftsDropOldRefs(drafts []*fileRef, oldest hotline.Time) (dropped []*fileRef) {
	x.mu.Lock()
	defer x.mu.Unlock()
	x.drafts = drafts
	x.refs = slices.DeleteFunc(x.refs, func(t *fileRef) bool {
		if t.recordedAt < oldest {
			dropped = append(dropped, t)
		}
		return t.recordedAt < oldest
	})
	return dropped
}

// dropFiles forgets some files, which frees quota. It also clears all retry times, so every file is
// checked again.
func (x *fileRefIndex) dropFiles(drop func(*fileRef) bool) {
	x.mu.Lock()
	defer x.mu.Unlock()
	x.refs = slices.DeleteFunc(x.refs, drop)
	clear(x.wait)
}

// draft returns the file of a draft, or nil.
func (x *fileRefIndex) draft(id hotline.ID) *fileRef {
	x.mu.Lock()
	defer x.mu.Unlock()
	if i := slices.IndexFunc(x.drafts, func(t *fileRef) bool { return t.statement == id }); i >= 0 {
		return x.drafts[i]
	}
	return nil
}

// find returns a copy of the first reference to a file, within a quota or not, or nil.
func (x *fileRefIndex) find(name hotline.ID) *fileRef {
	x.mu.Lock()
	defer x.mu.Unlock()
	for _, list := range [][]*fileRef{x.refs, x.drafts} {
		if i := slices.IndexFunc(list, func(t *fileRef) bool { return t.fileHash() == name }); i >= 0 {
			return new(*list[i])
		}
	}
	return nil
}

// census returns all indexed files, and how many of each author are not those of drafts.
func (x *fileRefIndex) census() (indexed map[hotline.ID]bool, counts map[hotline.Party]int) {
	x.mu.Lock()
	defer x.mu.Unlock()
	indexed, counts = map[hotline.ID]bool{}, map[hotline.Party]int{}
	for _, t := range x.refs {
		indexed[t.fileHash()] = true
		counts[t.by]++
	}
	for _, t := range x.drafts {
		indexed[t.fileHash()] = true
	}
	return indexed, counts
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

// authorsFor returns the authors of the statements since a time that name a file, and are from or
// to a party.
func (x *fileRefIndex) authorsFor(p hotline.Party, name hotline.ID, since hotline.Time) (authors []hotline.Party) {
	x.mu.Lock()
	defer x.mu.Unlock()
	for _, t := range x.refs {
		if t.fileHash() != name {
			continue
		}
		if at, sent := t.sentAt[p]; sent && at >= since || t.by == p && t.recordedAt >= since {
			authors = append(authors, t.by)
		}
	}
	return authors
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
