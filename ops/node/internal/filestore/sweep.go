package filestore

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"time"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/files"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/hotline/timing"
)

const (
	// sweepInterval is the time between two looks at all files.
	sweepInterval = time.Hour
	// sweepRetry is the time until the first sweep, and until the next after one that failed.
	sweepRetry = time.Minute
)

// sweeper holds what one sweep leaves to the next. Only sweep uses it.
type sweeper struct {
	orphans map[hotline.ID]orphan
	copier  copier
}

// orphan is a file that nothing refers to.
type orphan struct {
	since   time.Time // monotonic, so that no jump of the clock makes an orphan old
	changed time.Time
}

// usage is the size of the files at the last sweep.
type usage struct{ recent, old uint64 }

// sweepLoop sweeps until ctx ends.
func (s *Store) sweepLoop(ctx context.Context) {
	for pause := sweepRetry; timing.Sleep(ctx, pause); {
		next := time.Now().Add(sweepInterval)
		pause = sweepRetry
		if !s.Enabled() || s.sweep(ctx, next) == nil {
			pause = max(pause, time.Until(next))
		}
	}
}

// sweep deletes the files that must go, and then copies old files from our other nodes until the
// given time.
func (s *Store) sweep(ctx context.Context, until time.Time) error {
	if err := s.renewCatalog(ctx); err != nil {
		return err
	}
	a, err := s.readAges(ctx)
	if err != nil {
		return err
	}
	list, gone, err := s.folder.Survey()
	if err != nil {
		s.Log.Warn("the sealed files cannot be listed", "why", err)
		return err
	}

	kept := s.removeUnwanted(a, list, gone)
	if s.RoomAlarm() != "" {
		s.judgeCases(ctx, s.oldFiles(a, kept)) // so that no new file must wait for that
	}
	s.copyOldFiles(ctx, a, kept, gone, until)
	return nil
}

// renewCatalog makes both indexes forget what technicians have removed and destroyed keys have
// erased, and saves the catalog.
func (s *Store) renewCatalog(ctx context.Context) error {
	if s.Ledger.Complete() != nil {
		return errLogUnread
	}
	s.room.yielding <- struct{}{} // no file may yield by a catalog that is being built again
	unlock, ok := s.lockCatalog(ctx)
	if ok {
		s.resetOutdatedCatalog()
		unlock()
	}
	<-s.room.yielding

	s.index.dropFiles(func(t *fileRef) bool { return s.folder.Removed(t.fileHash()) || s.Keys.IsDestroyed(t.key) })
	if !s.refreshCatalog(ctx) {
		return errLogUnread
	}
	if unlock, ok = s.lockCatalog(ctx); !ok {
		return ctx.Err()
	}
	defer unlock()
	if !s.catalog.unsaved {
		return nil
	}
	err := errors.Join(keys.MkdirAll(s.Dir, 0o700), keys.RemoveUnfinished(s.Dir),
		s.catalog.save(filepath.Join(s.Dir, catalogFile)))
	if err != nil {
		s.Log.Warn("the catalog of files cannot be saved, so the next start reads the log again", "why", err)
	}
	return nil
}

// removeUnwanted deletes the files that a technician has marked as removed, those beyond the
// party's limit, and those that have been orphans for hotline.FileOrphan. It returns the others.
func (s *Store) removeUnwanted(a *ages, list []files.Info, gone map[hotline.ID]files.Gone) (kept []files.Info) {
	knowsAllNames := !s.catalog.lacksKey() && s.canOpenDrafts()
	indexed, _ := s.index.census()
	orphans := map[hotline.ID]orphan{}
	var used usage
	for _, f := range list {
		mentions, mayBeMore := s.catalog.lookup(f.Name)
		mentions = withSize(mentions, f.Size)
		recent := a.isRecent(f.Name, f.Size, f.IsWhole())

		var err error
		switch {
		case gone[f.Name] == files.Removed:
			err = s.folder.Remove(&f)
		case !recent && a.isExpired(mentions):
			s.Log.Info("a sealed file is deleted: it is older than delete_files_after", "file", f.Name)
			gone[f.Name] = files.Expired
			err = s.folder.Discard(&f, files.Expired)
		case !recent && a.isOld(mentions) && s.isLeftover(&f):
			err = s.folder.Remove(&f)
		case !recent && a.isOld(mentions):
			used.old += f.Size
			kept = append(kept, f)
		case len(mentions) > 0 || indexed[f.Name]:
			used.recent += f.Size
			kept = append(kept, f)
		case knowsAllNames && !mayBeMore:
			err = s.removeIfOldOrphan(&f, orphans)
		}
		if err != nil {
			s.Log.Warn("an old sealed file cannot be removed", "why", err)
		}
	}
	s.sweeper.orphans = orphans
	s.usage.Store(&used)
	return kept
}

// isLeftover reports whether f is a damaged or partial copy of a file that is whole too.
func (s *Store) isLeftover(f *files.Info) bool {
	if f.IsWhole() {
		return false
	}
	_, whole := s.folder.Held(f.Name)
	return whole
}

// withSize leaves out the statements that give a file another size, unless all do.
func withSize(list []mention, size uint64) []mention {
	differs := func(m mention) bool { return m.Size != size }
	if !slices.ContainsFunc(list, differs) {
		return list
	}
	if same := slices.DeleteFunc(slices.Clone(list), differs); len(same) > 0 {
		return same
	}
	return list
}

// removeIfOldOrphan deletes a file that nothing has named, and nobody has changed, for
// hotline.FileOrphan. It adds any other to orphans, since its statement may still follow.
func (s *Store) removeIfOldOrphan(f *files.Info, orphans map[hotline.ID]orphan) error {
	o, known := s.sweeper.orphans[f.Name]
	if !known || f.Changed.After(o.changed) {
		o = orphan{since: time.Now(), changed: f.Changed}
	}
	if time.Since(o.since) >= hotline.FileOrphan {
		s.uploads.forget(f.Name)
		return s.folder.Remove(f)
	}
	orphans[f.Name] = o
	if time.Since(f.Changed) < hotline.FileOrphan {
		s.uploads.note(f.Name, f.Size)
	}
	return nil
}

// canOpenDrafts reports whether this node has the key of each draft.
func (s *Store) canOpenDrafts() bool {
	var drafts []ledger.DraftItem
	s.Ledger.View(func(st *ledger.State) { drafts = st.Drafts() })
	return !slices.ContainsFunc(drafts, func(d ledger.DraftItem) bool {
		st, err := hotline.Parse(d.Raw)
		return err == nil && s.lacksKeyOf(st)
	})
}

// lacksKeyOf reports whether a statement needs a key that this node may still get.
func (s *Store) lacksKeyOf(st *hotline.Statement) bool {
	key, ours := s.Keys.SealingKeyOf(st)
	return ours && !s.Keys.IsDestroyed(key) && !s.Keys.CanOpen(key)
}

// markGone writes a tombstone. Without one, an officer is only told less.
func (s *Store) markGone(name hotline.ID, why files.Gone) {
	if err := s.folder.MarkGone(name, why); err != nil {
		s.Log.Warn("the reason why a sealed file is gone cannot be saved", "why", err)
	}
}

// RoomAlarm returns a text for the readiness report if old files would yield to one file of the
// largest size, or to as many new ones as the last hotline.FileMemory has brought.
func (s *Store) RoomAlarm() string {
	used := s.usage.Load()
	if used == nil || used.old == 0 {
		return ""
	}
	expected := max(used.recent, hotline.MaxSealedFile)
	lacking := s.folder.Lacks(expected)
	if lacking == 0 {
		return ""
	}
	return fmt.Sprintf("the disk has room for %d MiB of new files; further ones will replace files that are older "+
		"than %d days, which fill %d MiB", (expected-min(lacking, expected))>>20, hotline.FileMemory/(24*time.Hour),
		used.old>>20)
}

// CatalogAlarm returns a text for the readiness report if the catalog has reached its limit.
func (s *Store) CatalogAlarm() string {
	if !s.catalog.isFull() {
		return ""
	}
	return "more statements name files than the node can list; it keeps their files, but gives them to no reader, " +
		"and when they are old it neither copies nor deletes them"
}
