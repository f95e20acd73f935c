package node

import (
	"context"
	"slices"
	"sync"
	"time"

	"golang.org/x/time/rate"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/files"
	"example.org/hotline/hotline/ledger"
)

// The log names each sealed file in a statement (SPEC §9.9). A node reads these tags from its log
// after each start, so it stores nothing beside the files.

// fileTag is a sealed file that a statement or a draft names.
type fileTag struct {
	by        hotline.Party   // author of the statement
	to        []hotline.Party // its addressees; none: a draft
	statement hotline.ID
	since     hotline.Time
	file      hotline.File
}

func (t *fileTag) name() hotline.ID { return t.file.Sealed.Hash }

// names reports whether a party is author or addressee of the statement. It has a right to the
// file.
func (t *fileTag) names(p hotline.Party) bool { return t.by == p || slices.Contains(t.to, p) }

// shelf holds the sealed files of this node, and their tags.
type shelf struct {
	*files.Folder
	taken, given *rate.Limiter // bytes a second from other parties, and to them
	read         uint64        // entries read; only keepFiles uses the number
	begun        bool
	swept        time.Time

	mu     sync.Mutex
	tags   []*fileTag // of statements, in the order of the log
	drafts []*fileTag // of drafts, oldest first
	// by file: no question before this time; hotline.LastTime: the file needs none
	wait   map[hotline.ID]hotline.Time
	taking map[hotline.Party]bool // authors of the files under way
}

func openShelf(dir string, bytesASecond int) *shelf {
	limit := func() *rate.Limiter {
		return rate.NewLimiter(rate.Limit(bytesASecond), max(bytesASecond, hotline.MaxPiece))
	}
	return &shelf{Folder: files.Open(dir), taken: limit(), given: limit(), wait: map[hotline.ID]hotline.Time{},
		taking: map[hotline.Party]bool{}}
}

// add takes the tag of a statement. Further statements with the same file add their addressees.
func (s *shelf) add(t *fileTag) {
	s.mu.Lock()
	defer s.mu.Unlock()
	count := 0
	for _, known := range s.tags {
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
		s.tags = append(s.tags, t)
	}
}

// update replaces the tags of drafts, and drops the tags from before a time.
func (s *shelf) update(drafts []*fileTag, oldest hotline.Time) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.drafts = drafts
	s.tags = slices.DeleteFunc(s.tags, func(t *fileTag) bool { return t.since < oldest })
}

// clean drops the tags of the files that an operator has removed, which makes room for others, and
// forgets all waits: each file is looked for again.
func (s *shelf) clean() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.tags = slices.DeleteFunc(s.tags, func(t *fileTag) bool { return s.Removed(t.name()) })
	clear(s.wait)
}

// kept returns the tags of all files that have room here, drafts last: those of one party have at
// most hotline.FilesOfOne bytes.
func (s *shelf) kept() (list []fileTag) {
	s.mu.Lock()
	defer s.mu.Unlock()
	used, seen := map[hotline.Party]uint64{}, map[hotline.ID]bool{}
	for _, t := range slices.Concat(s.tags, s.drafts) {
		if size := t.file.Sealed.Size; !seen[t.name()] && used[t.by]+size <= hotline.FilesOfOne {
			used[t.by] += size
			seen[t.name()] = true
			list = append(list, *t)
		}
	}
	return list
}

// gives reports whether a statement of or to this party names the file.
func (s *shelf) gives(to hotline.Party, name hotline.ID) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.ContainsFunc(s.tags, func(t *fileTag) bool { return t.name() == name && t.names(to) })
}

// putOff sets the time before which a file is not asked for.
func (s *shelf) putOff(name hotline.ID, until hotline.Time) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.wait[name] = until
}

// waits returns the time before which a file is not asked for.
func (s *shelf) waits(name hotline.ID) hotline.Time {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.wait[name]
}

// begin reports whether no files of an author are under way, and marks them so until end.
func (s *shelf) begin(by hotline.Party) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	free := !s.taking[by]
	s.taking[by] = true
	return free
}

func (s *shelf) end(by hotline.Party) {
	s.mu.Lock()
	defer s.mu.Unlock()
	delete(s.taking, by)
}

// sweepPause is the time between two searches for files that no tag names.
const sweepPause = time.Hour

// readTags reads the new statements and the drafts. It returns false while the files of the log are
// incomplete.
func (n *Node) readTags(ctx context.Context) bool {
	if n.store.Complete() != nil {
		return false
	}
	var drafts []ledger.DraftItem
	var size uint64 // of the same moment: a draft that has become a statement is among the entries
	n.store.View(func(s *ledger.State) { drafts, size = s.Drafts(), s.Size() })
	s, oldest := n.shelf, n.now()-millis(hotline.FileMemory)
	if !s.begun {
		s.read, s.begun = n.firstSince(oldest), true
	}
	if !n.readEvidence(ctx, size) {
		return false
	}
	var tags []*fileTag
	for _, d := range drafts {
		if t := n.tagOf(d.Raw, d.Since); t != nil {
			t.to = nil
			tags = append(tags, t)
		}
	}
	s.update(tags, oldest)
	if time.Since(s.swept) >= sweepPause {
		s.clean()
		n.sweepFiles()
		s.swept = time.Now()
	}
	return true
}

// readEvidence adds the tags of the unread entries below size, oldest first.
func (n *Node) readEvidence(ctx context.Context, size uint64) bool {
	s := n.shelf
	var found []uint64
	for rest := size; rest > s.read; {
		list, below, err := n.store.Newest([]hotline.Kind{hotline.KindEvidence}, false, rest)
		if err != nil || ctx.Err() != nil {
			return false
		}
		found, rest = append(found, list...), below
	}
	for _, i := range slices.Backward(found) {
		if i < s.read {
			continue
		}
		raw, err := n.store.Entry(i)
		if err != nil || ctx.Err() != nil {
			return false
		}
		if t := n.tagOfEntry(raw); t != nil {
			s.add(t)
		}
		s.read = i + 1
	}
	s.read = max(s.read, size)
	return true
}

// tagOfEntry returns the tag of the statement in an entry, or nil.
func (n *Node) tagOfEntry(raw []byte) *fileTag {
	e, content, err := hotline.DecodeEntry(raw)
	if err != nil {
		return nil
	}
	switch c := content.(type) {
	case *hotline.Sent:
		return n.tagOf(c.Statement, e.Time)
	case *hotline.Brought:
		return n.tagOf(c.Statement, e.Time)
	case *hotline.Received:
		if c.Code == "" {
			return n.tagOf(c.Statement, e.Time)
		}
	}
	return nil
}

// tagOf returns the tag of a statement that this party can read, or nil.
func (n *Node) tagOf(raw []byte, since hotline.Time) *fileTag {
	st, err := hotline.Parse(raw)
	if err != nil || st.Header.Kind != hotline.KindEvidence {
		return nil
	}
	blind, sealed, err := n.keys.group.OpenSealed(st)
	if err != nil {
		return nil
	}
	body, err := st.Disclose(blind, sealed)
	if err != nil {
		return nil
	}
	f := body.(*hotline.Evidence).File
	if f == nil || f.Sealed == nil {
		return nil
	}
	return &fileTag{by: st.Header.From, to: slices.Clone(st.Header.To), statement: st.ID, since: since, file: *f}
}

// sweepFiles removes the files that no tag names. A new file may wait for its statement.
func (n *Node) sweepFiles() {
	for _, f := range n.unnamedFiles() {
		if time.Since(f.Changed) < hotline.FileOrphan {
			continue
		}
		if err := n.shelf.Remove(&f); err != nil {
			n.log.Warn("an old sealed file cannot be removed", "why", err)
		}
	}
}

// unnamedFiles returns the files that neither a statement nor a draft names.
func (n *Node) unnamedFiles() []files.Info {
	list, err := n.shelf.List()
	if err != nil {
		n.log.Warn("the sealed files cannot be listed", "why", err)
	}
	named := map[hotline.ID]bool{}
	for _, t := range n.shelf.kept() {
		named[t.name()] = true
	}
	return slices.DeleteFunc(list, func(f files.Info) bool { return named[f.Name] })
}
