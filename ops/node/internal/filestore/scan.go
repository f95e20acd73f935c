package filestore

import (
	"context"
	"crypto/sha256"
	"errors"
	"io/fs"
	"path/filepath"
	"slices"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/files"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/hotline/store"
	"example.org/hotline/ops/node/internal/group"
)

// catalogFile, in the store's directory, holds the catalog. Without it the log is read again.
const catalogFile = "catalog"

// catalogWait limits how long a request waits for the catalog. Only the first reading of a long log
// takes longer.
const catalogWait = 2 * time.Second

var errLogUnread = hotline.Refuse(hotline.CodeBusy, "this node has not read all of its log: ask again, or another node")

// CatchUp indexes the files of all statements that the log holds now. Run does that only once a
// second, and only for recent files.
func (s *Store) CatchUp(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, catalogWait)
	defer cancel()
	if !s.refreshFileIndex(ctx) || !s.refreshCatalog(ctx) {
		return errLogUnread
	}
	return nil
}

// refreshFileIndex updates the index of recent files from new log entries and from the current
// drafts. It returns false while this node lacks part of the log.
func (s *Store) refreshFileIndex(ctx context.Context) (upToDate bool) {
	if s.Ledger.Complete() != nil {
		return false
	}
	s.scanning.Lock()
	defer s.scanning.Unlock()

	var drafts []ledger.DraftItem
	// Read the log size and the drafts together, or a draft that is sent meanwhile would be in
	// neither.
	var size uint64
	s.Ledger.View(func(st *ledger.State) { drafts, size = st.Drafts(), st.Size() })
	if !s.started {
		s.scanned = store.FirstIndexSince(s.Ledger, s.recentSince())
		s.started = true
	}
	err := s.forEachEvidence(ctx, s.scanned, size, func(i uint64, st *hotline.Statement, at hotline.Time) error {
		if t := s.fileRefInStatement(st, at); t != nil {
			s.index.add(t)
		}
		s.scanned = i + 1
		return nil
	})
	if err != nil {
		return false
	}
	s.scanned = max(s.scanned, size)

	for _, t := range s.index.replaceDraftsDropOldRefs(s.fileRefsInDrafts(drafts), s.recentSince()) {
		if _, whole := s.folder.Held(t.fileHash()); !whole {
			s.markGone(t.fileHash(), files.NeverArrived)
		}
	}
	return true
}

// recentSince returns the time of the oldest statement whose file counts as recent.
func (s *Store) recentSince() hotline.Time { return s.Now() - group.Millis(hotline.FileMemory) }

// fileRefsInDrafts describes the files of the drafts. It decrypts only those that are new to it.
func (s *Store) fileRefsInDrafts(drafts []ledger.DraftItem) (refs []*fileRef) {
	for _, d := range drafts {
		if t := s.index.draft(d.ID); t != nil {
			refs = append(refs, t)
			continue
		}
		st, err := hotline.Parse(d.Raw)
		if err != nil {
			continue
		}
		if t := s.fileRefInStatement(st, d.Since); t != nil {
			t.to = nil
			refs = append(refs, t)
		}
	}
	return refs
}

// lockCatalog makes the caller the only one who changes the catalog, unless ctx ends first. The
// first call loads the saved catalog.
func (s *Store) lockCatalog(ctx context.Context) (unlock func(), ok bool) {
	select {
	case s.cataloging <- struct{}{}:
	case <-ctx.Done():
		return nil, false
	}
	if !s.loaded {
		s.loaded = true
		data, err := readCatalog(filepath.Join(s.Dir, catalogFile))
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			s.Log.Warn("the catalog of files cannot be read, and is built again from the log", "why", err)
		}
		s.catalog.reset(data)
		s.resetOutdatedCatalog()
	}
	return func() { <-s.cataloging }, true
}

// resetOutdatedCatalog empties the catalog if it is that of another log, or if other statements can
// be opened now than when it was made. The caller has locked the catalog.
func (s *Store) resetOutdatedCatalog() {
	outdated := false
	if scanned, last := s.catalog.position(); scanned > 0 {
		raw, err := s.Ledger.Entry(scanned - 1)
		outdated = err != nil || sha256.Sum256(raw) != last
	}
	for id, opened := range s.catalog.usedKeys() {
		outdated = outdated || s.Keys.IsDestroyed(id) || !opened && s.Keys.CanOpen(id)
	}
	if outdated {
		s.catalog.reset(catalogData{})
		s.catalog.unsaved = true
	}
}

// refreshCatalog adds the new log entries to the catalog, and reports whether it has them all.
func (s *Store) refreshCatalog(ctx context.Context) (upToDate bool) {
	if s.Ledger.Complete() != nil {
		return false
	}
	unlock, ok := s.lockCatalog(ctx)
	if !ok {
		return false
	}
	defer unlock()

	scanned, _ := s.catalog.position()
	size := s.Ledger.Size()
	if size == 0 || size < scanned {
		return false
	}
	err := s.forEachEvidence(ctx, scanned, size, func(i uint64, st *hotline.Statement, at hotline.Time) error {
		if err := s.advanceCatalog(i + 1); err != nil {
			return err
		}
		s.addToCatalog(i, st, at)
		return nil
	})
	if err != nil || s.Ledger.Complete() != nil || size > scanned && s.advanceCatalog(size) != nil {
		return false
	}
	s.catalog.markComplete()
	return true
}

func (s *Store) advanceCatalog(scanned uint64) error {
	raw, err := s.Ledger.Entry(scanned - 1)
	if err == nil {
		s.catalog.advance(scanned, sha256.Sum256(raw))
	}
	return err
}

// addToCatalog records the file of a statement, or else that its key is missing.
func (s *Store) addToCatalog(entry uint64, st *hotline.Statement, at hotline.Time) {
	key, ours := s.Keys.SealingKeyOf(st)
	if !ours || s.Keys.IsDestroyed(key) {
		return
	}
	opens := s.Keys.CanOpen(key)
	s.catalog.noteKey(key, opens)
	if !opens {
		return
	}
	t := s.fileRefInStatement(st, at)
	if t == nil {
		return
	}
	m := mention{Entry: entry, At: at, From: t.by, Size: t.file.Sealed.Size, Label: t.file.TLP}
	if in := st.InCase(); in != nil {
		m.Case = *in
	}
	s.catalog.add(t.fileHash(), m, t.by == s.Party)
}

// forEachEvidence calls take for the accepted evidence in the entries from one index up to another,
// in log order. It stops at the first error.
func (s *Store) forEachEvidence(ctx context.Context, from, to uint64,
	take func(entry uint64, st *hotline.Statement, at hotline.Time) error) error {
	var found []uint64
	for rest := to; rest > from; {
		list, below, err := s.Ledger.NewestOfKinds([]hotline.Kind{hotline.KindEvidence}, false, rest)
		if err = errors.Join(err, ctx.Err()); err != nil {
			return err
		}
		found, rest = append(found, list...), below
	}

	log := &store.Cursor{Store: s.Ledger}
	for _, i := range slices.Backward(found) {
		if i < from {
			continue
		}
		st, at, err := readAccepted(log, i)
		if err = errors.Join(err, ctx.Err()); err != nil {
			return err
		}
		if st == nil {
			continue
		}
		if err := take(i, st, at); err != nil {
			return err
		}
	}
	return nil
}

// readAccepted returns the statement in a log entry and the entry's time. The statement is nil if
// the ledger has rejected it.
func readAccepted(log *store.Cursor, entry uint64) (*hotline.Statement, hotline.Time, error) {
	st, e, content, err := log.Statement(entry)
	if err != nil {
		return nil, 0, err
	}
	if r, ok := content.(*hotline.Received); ok && r.Code != "" {
		return nil, e.Time, nil
	}
	return st, e.Time, nil
}

// fileRefInEntry describes the sealed file of the statement in a log entry, or returns nil if there
// is none.
func (s *Store) fileRefInEntry(log *store.Cursor, entry uint64) (*fileRef, error) {
	st, at, err := readAccepted(log, entry)
	if st == nil {
		return nil, err
	}
	return s.fileRefInStatement(st, at), nil
}

// fileRefInStatement describes the sealed file attached to a statement. It returns nil if there is
// no file or we cannot decrypt the statement.
func (s *Store) fileRefInStatement(st *hotline.Statement, recordedAt hotline.Time) *fileRef {
	if st.Header.Kind != hotline.KindEvidence {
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
	key, _ := s.Keys.SealingKeyOf(st)
	return &fileRef{by: st.Header.From, to: slices.Clone(st.Header.To), statement: st.ID,
		recordedAt: recordedAt, file: *f, key: key}
}

// Mentions returns the log entries of the statements that name a file, and the strictest label that
// they give it. That is TLP:RED if there were too many to remember. Call CatchUp first.
func (s *Store) Mentions(file hotline.ID) (entries []uint64, label hotline.TLP) {
	list, mayBeMore := s.catalog.lookup(file)
	if mayBeMore {
		label = hotline.TLPRed
	}
	for _, m := range list {
		entries = append(entries, m.Entry)
		label = hotline.StrictestTLP(label, m.Label)
	}
	return entries, label
}
