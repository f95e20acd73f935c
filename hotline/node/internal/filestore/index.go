package filestore

import (
	"slices"
	"sync"

	"example.org/hotline/hotline"
)

// fileTag is a sealed file that a statement or a draft names.
type fileTag struct {
	by        hotline.Party   // author of the statement
	to        []hotline.Party // its addressees; none: a draft
	statement hotline.ID
	since     hotline.Time
	file      hotline.File
}

func (t *fileTag) name() hotline.ID { return t.file.Sealed.Hash }

// involves reports whether a party is author or addressee of the statement. It has a right to the
// file.
func (t *fileTag) involves(p hotline.Party) bool { return t.by == p || slices.Contains(t.to, p) }

// shelf holds the sealed files of this node, and their tags.
type tagIndex struct {
	mu     sync.Mutex
	tags   []*fileTag // of statements, in the order of the log
	drafts []*fileTag // of drafts, oldest first
	// by file: no question before this time; hotline.LastTime: the file needs none
	wait        map[hotline.ID]hotline.Time
	downloading map[hotline.Party]bool // authors of the files under way
}

// add takes the tag of a statement. Further statements with the same file add their addressees.
func (x *tagIndex) add(t *fileTag) {
	x.mu.Lock()
	defer x.mu.Unlock()
	count := 0
	for _, known := range x.tags {
		if known.by != t.by {
			continue
		}
		if known.name() == t.name() {
			known.to = append(known.to, t.to...)
			known.statement = t.statement
			return
		}
		count++
	}
	if count < hotline.MaxFileTags {
		x.tags = append(x.tags, t)
	}
}

// update replaces the tags of drafts, and drops the tags from before a time.
func (x *tagIndex) update(drafts []*fileTag, oldest hotline.Time) {
	x.mu.Lock()
	defer x.mu.Unlock()
	x.drafts = drafts
	x.tags = slices.DeleteFunc(x.tags, func(t *fileTag) bool { return t.since < oldest })
}

// dropRemoved drops the tags of the files that an operator has removed, which makes room for others, and
// forgets all waits: each file is looked for again.
func (x *tagIndex) dropRemoved(removed func(hotline.ID) bool) {
	x.mu.Lock()
	defer x.mu.Unlock()
	x.tags = slices.DeleteFunc(x.tags, func(t *fileTag) bool { return removed(t.name()) })
	clear(x.wait)
}

// withinQuota returns the tags of all files that have room here, drafts last: those of one party have at
// most hotline.FilesOfOne bytes.
func (x *tagIndex) withinQuota() (list []fileTag) {
	x.mu.Lock()
	defer x.mu.Unlock()
	used, seen := map[hotline.Party]uint64{}, map[hotline.ID]bool{}
	for _, t := range slices.Concat(x.tags, x.drafts) {
		if size := t.file.Sealed.Size; !seen[t.name()] && used[t.by]+size <= hotline.FilesOfOne {
			used[t.by] += size
			seen[t.name()] = true
			list = append(list, *t)
		}
	}
	return list
}

// mayRead reports whether a statement of or to this party names the file.
func (x *tagIndex) mayRead(to hotline.Party, name hotline.ID) bool {
	x.mu.Lock()
	defer x.mu.Unlock()
	return slices.ContainsFunc(x.tags, func(t *fileTag) bool { return t.name() == name && t.involves(to) })
}

// setRetryTime sets the time before which a file is not asked for.
func (x *tagIndex) setRetryTime(name hotline.ID, until hotline.Time) {
	x.mu.Lock()
	defer x.mu.Unlock()
	x.wait[name] = until
}

// retryTime returns the time before which a file is not asked for.
func (x *tagIndex) retryTime(name hotline.ID) hotline.Time {
	x.mu.Lock()
	defer x.mu.Unlock()
	return x.wait[name]
}

// tryLockAuthor reports whether no files of an author are under way, and marks them so until end.
func (x *tagIndex) tryLockAuthor(by hotline.Party) bool {
	x.mu.Lock()
	defer x.mu.Unlock()
	free := !x.downloading[by]
	x.downloading[by] = true
	return free
}

func (x *tagIndex) unlockAuthor(by hotline.Party) {
	x.mu.Lock()
	defer x.mu.Unlock()
	delete(x.downloading, by)
}
