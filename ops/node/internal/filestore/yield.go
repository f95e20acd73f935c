package filestore

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/files"
)

const (
	// yieldStep is the most room that is made ahead of the bytes that have arrived. So a peer
	// cannot push out old files by naming a large one that it never sends.
	yieldStep = 16 << 20
	// recountAfter is how long a count of the bytes that can yield is good for.
	recountAfter = time.Minute
	// A snapshot of the disk, or a second link, keeps the blocks of a deleted file. After
	// maxUnfreed bytes have gone in vain, nothing yields for unfreedPause, or all old files would.
	maxUnfreed   = 32 << 20
	unfreedPause = 24 * time.Hour
)

var (
	errDiskFull = hotline.Refuse(hotline.CodeBusy, "the disk of the node is nearly full: tell a technician")
	errNotFreed = errors.New("deleting them has not made room: remove snapshots or other links that hold them")
)

// room is the state of making room for new files.
type room struct {
	yielding chan struct{} // a lock for the fields below, for which a request can stop waiting

	yieldable uint64
	countedAt time.Time
	unfreed   uint64 // bytes that were deleted without making room
	yieldedAt time.Time
	freeAfter uint64 // free bytes of the disk after the last file yielded
}

// oldFile is a file that can yield.
type oldFile struct {
	files.Info
	since    hotline.Time
	mentions []mention
	// rank is that of the file's most open case. firstRank leaves out the cases into which peers
	// have brought the file later, so that this trick cannot push out other open cases' files.
	rank, firstRank caseRank
}

// addPiece stores a piece of a file, for which old files yield if necessary.
func (s *Store) addPiece(ctx context.Context, name hotline.ID, size, offset uint64, piece []byte) (uint64, error) {
	if err := s.makeRoom(ctx, name, size, offset, uint64(len(piece))); err != nil {
		return 0, err
	}
	return s.folder.Add(name, size, offset, piece)
}

// makeRoom sees to it that hotline.FileSpare bytes stay free after a piece of a file. If the rest
// of the file would not fit even without all old files, it deletes none. For an empty piece it only
// checks that.
func (s *Store) makeRoom(ctx context.Context, name hotline.ID, size, offset, piece uint64) error {
	held, whole := s.folder.Held(name)
	rest := size - min(held, size)
	if whole || offset > held || s.folder.Lacks(rest) == 0 {
		return nil
	}
	r := &s.room
	select {
	case r.yielding <- struct{}{}:
		defer func() { <-r.yielding }()
	case <-ctx.Done():
		return errDiskFull
	}
	if time.Since(r.countedAt) < recountAfter {
		if s.folder.Lacks(rest) > r.yieldable {
			return errDiskFull
		}
		if piece == 0 || s.folder.Lacks(piece) == 0 {
			return nil
		}
	}

	a, err := s.readAges(ctx)
	if err != nil {
		return err
	}
	if mentions, _ := s.catalog.lookup(name); a.isOld(mentions) && !a.isRecent(name, size, true) {
		return errDiskFull // an old file that is restored pushes out no other
	}
	list, err := s.folder.List()
	if err != nil {
		return err
	}
	old := s.oldFiles(a, list)
	r.countedAt = time.Now()
	r.yieldable = 0
	for _, f := range old {
		r.yieldable += f.Size
	}
	switch {
	case s.folder.Lacks(rest) > r.yieldable:
		return errDiskFull
	case piece == 0 || s.folder.Lacks(piece) == 0:
		return nil
	}

	err = s.yield(ctx, old, min(rest, max(piece, yieldStep)))
	if s.folder.Lacks(piece) == 0 {
		return nil
	}
	if err != nil {
		s.Log.Warn("old sealed files cannot yield to a new one", "why", err)
	}
	return errDiskFull
}

// oldFiles returns those of the files that can yield, the oldest first.
func (s *Store) oldFiles(a *ages, list []files.Info) (old []oldFile) {
	for _, f := range list {
		mentions, _ := s.catalog.lookup(f.Name)
		mentions = withSize(mentions, f.Size)
		if a.isOld(mentions) && !a.isRecent(f.Name, f.Size, f.IsWhole()) {
			old = append(old, oldFile{Info: f, since: a.since(mentions), mentions: mentions})
		}
	}
	slices.SortFunc(old, func(a, b oldFile) int {
		return cmp.Or(cmp.Compare(a.since, b.since), cmp.Compare(a.mentions[0].Entry, b.mentions[0].Entry))
	})
	return old
}

// yield deletes old files until the disk has room for want bytes. It reads only as many cases as it
// must. While one cannot be read, only the files of closed cases go.
func (s *Store) yield(ctx context.Context, old []oldFile, want uint64) (failed error) {
	var later []oldFile
	for _, f := range old {
		if s.folder.Lacks(want) == 0 || ctx.Err() != nil {
			return ctx.Err()
		}
		if err := s.rankFile(ctx, &f); err != nil {
			failed = cmp.Or(failed, err)
			continue
		}
		if f.rank != closed {
			later = append(later, f)
		} else if err := s.discardForRoom(&f); err != nil {
			return err
		}
	}
	if failed != nil {
		return failed
	}

	slices.SortStableFunc(later, byRank)
	for _, f := range later {
		if s.folder.Lacks(want) == 0 {
			break
		}
		if err := s.discardForRoom(&f); err != nil {
			return err
		}
	}
	return nil
}

func byRank(a, b oldFile) int {
	return cmp.Or(cmp.Compare(a.rank, b.rank), cmp.Compare(a.firstRank, b.firstRank))
}

// discardForRoom deletes one file, unless the last ones have not made room.
func (s *Store) discardForRoom(f *oldFile) error {
	r := &s.room
	before, _ := s.folder.Space()
	if time.Since(r.yieldedAt) >= unfreedPause || before > r.freeAfter+r.unfreed/2 {
		r.unfreed = 0 // some disks free their blocks a little later
	}
	if r.unfreed >= maxUnfreed {
		return errNotFreed
	}

	s.Log.Warn("an old sealed file yields to a new one", "file", f.Name, "bytes", f.Size, "case", f.mentions[0].Case,
		"state", f.rank)
	if err := s.folder.Discard(&f.Info, files.Yielded); err != nil {
		return err
	}
	r.yieldedAt = time.Now()
	r.yieldable -= min(f.Size, r.yieldable)
	r.freeAfter, _ = s.folder.Space()
	if r.freeAfter < before+f.Size/2 {
		r.unfreed += f.Size
	} else {
		r.unfreed = 0
	}
	return nil
}
