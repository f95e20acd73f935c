package filestore

import (
	"context"
	"slices"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/files"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/hotline/store"
	"example.org/hotline/ops/node/internal/group"
)

// sweepInterval is the time between two searches for orphaned files.
const sweepInterval = time.Hour

// refreshFileIndex updates the index from new log entries and from the current drafts. It returns
// false while this node lacks part of the log.
func (s *Store) refreshFileIndex(ctx context.Context) (upToDate bool) {
	if s.Ledger.Complete() != nil {
		return false
	}
	var drafts []ledger.DraftItem
	// Read the log size and the drafts together, or a draft that is sent meanwhile would be in
	// neither.
	var size uint64
	s.Ledger.View(func(st *ledger.State) { drafts, size = st.Drafts(), st.Size() })
	if !s.indexFilesInLog(ctx, size) {
		return false
	}
	var refs []*fileRef
	for _, d := range drafts {
		if t := s.fileRefInStatement(d.Raw, d.Since); t != nil {
			t.to = nil
			refs = append(refs, t)
		}
	}
	s.index.replaceDraftsDropOldRefs(refs, s.oldestKept())
	if time.Since(s.swept) >= sweepInterval {
		s.index.dropRemovedFiles(s.folder.Removed)
		s.mentions.dropBefore(s.oldestKept())
		s.removeOrphans()
		s.swept = time.Now()
	}
	return true
}

// oldestKept returns the time of the oldest statement whose file is still kept.
func (s *Store) oldestKept() hotline.Time { return s.Now() - group.Millis(hotline.FileMemory) }

// indexFilesInLog indexes the files of the entries below size that it has not seen yet. It reports
// whether it finished.
func (s *Store) indexFilesInLog(ctx context.Context, size uint64) bool {
	s.scanning.Lock()
	defer s.scanning.Unlock()
	if !s.started {
		s.scanned, s.started = store.FirstIndexSince(s.Ledger, s.oldestKept()), true
	}
	var found []uint64
	for rest := size; rest > s.scanned; {
		list, below, err := s.Ledger.NewestOfKinds([]hotline.Kind{hotline.KindEvidence}, false, rest)
		if err != nil || ctx.Err() != nil {
			return false
		}
		found, rest = append(found, list...), below
	}
	for _, i := range slices.Backward(found) {
		if i < s.scanned {
			continue
		}
		raw, err := s.Ledger.Entry(i)
		if err != nil || ctx.Err() != nil {
			return false
		}
		if t := s.fileRefInEntry(raw); t != nil {
			s.mentions.add(t.fileHash(), mention{i, t.recordedAt, t.file.TLP})
			s.index.add(t)
		}
		s.scanned = i + 1
	}
	s.scanned = max(s.scanned, size)
	return true
}

// fileRefInEntry describes the sealed file attached to the statement in a log entry, or returns nil
// if there is none.
func (s *Store) fileRefInEntry(raw []byte) *fileRef {
	e, content, err := hotline.DecodeEntry(raw)
	if err != nil {
		return nil
	}
	switch c := content.(type) {
	case *hotline.Sent:
		return s.fileRefInStatement(c.Statement, e.Time)
	case *hotline.Brought:
		return s.fileRefInStatement(c.Statement, e.Time)
	case *hotline.Received:
		if c.Code == "" {
			return s.fileRefInStatement(c.Statement, e.Time)
		}
	}
	return nil
}

// fileRefInStatement describes the sealed file attached to a statement. It returns nil if there is
// no file or we cannot decrypt the statement.
func (s *Store) fileRefInStatement(raw []byte, recordedAt hotline.Time) *fileRef {
	st, err := hotline.Parse(raw)
	if err != nil || st.Header.Kind != hotline.KindEvidence {
		return nil
	}
	body, err := s.Keys.OpenBody(st)
	if err != nil {
		return nil
	}
	f := body.(*hotline.Evidence).File
	if f == nil || f.Sealed == nil {
		return nil
	}
	return &fileRef{by: st.Header.From, to: slices.Clone(st.Header.To), statement: st.ID,
		recordedAt: recordedAt, file: *f}
}

// removeOrphans deletes the files that nothing refers to. It spares recent ones, whose statement
// may still follow.
func (s *Store) removeOrphans() {
	for _, f := range s.orphanedFiles() {
		if time.Since(f.Changed) < hotline.FileOrphan {
			continue
		}
		if err := s.folder.Remove(&f); err != nil {
			s.Log.Warn("an old sealed file cannot be removed", "why", err)
		}
	}
}

// orphanedFiles returns the files that no statement or draft refers to.
func (s *Store) orphanedFiles() []files.Info {
	list, err := s.folder.List()
	if err != nil {
		s.Log.Warn("the sealed files cannot be listed", "why", err)
	}
	named := map[hotline.ID]bool{}
	for _, t := range s.index.filesWithinQuota() {
		named[t.fileHash()] = true
	}
	return slices.DeleteFunc(list, func(f files.Info) bool { return named[f.Name] })
}
