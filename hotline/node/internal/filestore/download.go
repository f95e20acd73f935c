package filestore

import (
	"cmp"
	"context"
	"slices"
	"sync"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/hotline/link"
	"example.org/hotline/hotline/node/internal/group"
	"example.org/hotline/hotline/sleep"
)

// Run completes the sealed files of this node until ctx ends. It looks for missing files when
// the log has grown, or when a file has waited.
func (s *Store) Run(ctx context.Context) {
	var wg sync.WaitGroup
	defer wg.Wait()
	var seen <-chan struct{}
	var next hotline.Time
	for sleep.Second(ctx) {
		if grown := s.Ledger.Grown(); grown != seen || s.Now() >= next {
			seen, next = grown, s.startDownloads(ctx, &wg)
		}
	}
}

// startDownloads begins to take the missing files, and returns the time of the next look. A party
// that does not answer delays its own files only.
func (s *Store) startDownloads(ctx context.Context, wg *sync.WaitGroup) (next hotline.Time) {
	if !s.Enabled() {
		return s.Now() + group.Millis(sweepInterval)
	}
	if !s.refreshTags(ctx) {
		return 0
	}
	missing, next := s.missingFiles()
	for by, list := range missing {
		next = 0
		if s.index.tryLockAuthor(by) {
			wg.Go(func() {
				defer s.index.unlockAuthor(by)
				s.downloadAll(ctx, list)
			})
		}
	}
	return next
}

// missingFiles returns the files that this node should hold and lacks, by author, and the time at
// which the next one has waited.
func (s *Store) missingFiles() (missing map[hotline.Party][]fileTag, next hotline.Time) {
	now := s.Now()
	missing, next = map[hotline.Party][]fileTag{}, now+group.Millis(sweepInterval)
	for _, t := range s.index.withinQuota() {
		if wait := s.index.retryTime(t.name()); now < wait {
			next = min(next, wait)
			continue
		}
		if _, whole := s.folder.Held(t.name()); whole || s.folder.Removed(t.name()) {
			s.index.setRetryTime(t.name(), hotline.LastTime)
			continue
		}
		missing[t.by] = append(missing[t.by], t)
	}
	return missing, next
}

// Times of the transfer of files.
const (
	// after which a large file makes way for smaller ones of its author
	timeSlice = time.Minute
	// the longest pause after a question that no node answered with a part of the file
	maxRetryDelay = time.Minute
	// after a file with another hash than its name, or without room on the disk
	badFileDelay = 10 * time.Minute
)

// downloadAll takes files of one author for timeSlice, the smallest first.
func (s *Store) downloadAll(ctx context.Context, list []fileTag) {
	ctx, cancel := context.WithTimeout(ctx, timeSlice)
	defer cancel()
	slices.SortStableFunc(list, func(a, b fileTag) int { return cmp.Compare(a.file.Size, b.file.Size) })
	for i := range list {
		if pause := s.download(ctx, &list[i]); pause > 0 && ctx.Err() == nil {
			s.index.setRetryTime(list[i].name(), s.Now()+group.Millis(pause))
		}
	}
}

// download asks for the missing part of a file until the file is whole, or no node gives more at
// present. It returns the pause before the next question.
func (s *Store) download(ctx context.Context, t *fileTag) (pause time.Duration) {
	size, sources := t.file.Sealed.Size, s.sourcesOf(t)
	before, _ := s.folder.Held(t.name())
	if !s.folder.HasRoom(size) {
		s.Log.Warn("a sealed file waits: the disk is nearly full", "from", t.by, "statement",
			t.statement.Short(), "bytes", size)
		return badFileDelay
	}
	for ctx.Err() == nil {
		held, whole := s.folder.Held(t.name())
		if whole {
			s.Log.Info("a sealed file is whole", "from", t.by, "statement", t.statement.Short(), "bytes", held)
			return 0
		}
		var piece []byte
		for piece == nil && held < size {
			if len(sources) == 0 && held > before { // the others are busy for a moment
				return 0
			}
			if len(sources) == 0 {
				// a file that all have lost costs little: the pause grows with the age of the
				// statement
				return min(maxRetryDelay, time.Duration(s.Now()-t.since)*time.Millisecond/16)
			}
			if piece = sources[0](ctx, held); piece == nil {
				sources = sources[1:] // a silent node costs one wait, not one for each piece
			}
		}
		if _, err := s.folder.Add(t.name(), size, held, piece); err != nil {
			s.Log.Warn("a sealed file cannot be kept", "from", t.by, "statement", t.statement.Short(), "why", err)
			return badFileDelay
		}
	}
	return 0
}

// source returns the next bytes of a file from one node, or nil.
type source func(ctx context.Context, from uint64) []byte

// sourcesOf returns the nodes that may hold a file: the others of the group, and at the leader
// those of the other parties that the statement names, the author's first. So a party that has lost
// its own files gets them back.
func (s *Store) sourcesOf(t *fileTag) (list []source) {
	for _, name := range s.Group.OtherNodes() {
		list = append(list, func(ctx context.Context, from uint64) []byte {
			return s.fetchFromMember(ctx, name, t.name(), from)
		})
	}
	if !s.Group.IsLeader() {
		return list
	}
	for _, party := range slices.Concat([]hotline.Party{t.by}, t.to) {
		for path := range s.NodesOf(party) {
			list = append(list, s.peerSource(t, party, path))
		}
	}
	return list
}

// peerSource returns a node of another party as a source. It asks for one piece first, and then for
// up to hotline.FilePieces at a time: a long line carries more, and a slow one still answers in
// time.
func (s *Store) peerSource(t *fileTag, of hotline.Party, path int) source {
	atOnce := 1
	return func(ctx context.Context, from uint64) []byte {
		for ; ; atOnce = 1 {
			got := s.fetchPieces(ctx, t, of, path, from, atOnce)
			switch {
			case len(got) == atOnce*hotline.MaxPiece:
				atOnce = min(2*atOnce, hotline.FilePieces)
				return got
			case len(got) > 0 || atOnce == 1:
				atOnce = 1
				return got
			}
		}
	}
}

// fetchPieces asks for several pieces of a file at a time, and returns those without a gap.
func (s *Store) fetchPieces(ctx context.Context, t *fileTag, of hotline.Party, path int, from uint64,
	count int) (got []byte) {
	pieces := make([][]byte, count)
	var wg sync.WaitGroup
	for i := range pieces {
		if at := from + uint64(i)*hotline.MaxPiece; at < t.file.Sealed.Size {
			wg.Go(func() { pieces[i] = s.fetchFromPeer(ctx, t, of, path, at) })
		}
	}
	wg.Wait()
	for _, piece := range pieces {
		if got = append(got, piece...); len(piece) < hotline.MaxPiece {
			break
		}
	}
	return got
}

// fetchFromPeer returns the next bytes of a file from a node of another party, or nil: urgent
// statements go first.
func (s *Store) fetchFromPeer(ctx context.Context, t *fileTag, of hotline.Party, path int, from uint64) []byte {
	if s.hasUrgentFor(of) || s.inRate.WaitN(ctx, hotline.MaxPiece) != nil {
		return nil
	}
	a, err := s.AskPeer(ctx, of, path, false, &link.Question{File: &link.FilePart{Name: t.name(), From: from}})
	if err != nil || a.Code != "" {
		return nil
	}
	return a.Piece
}

// fetchFromMember returns the next bytes of a file from another node of the group, or nil.
func (s *Store) fetchFromMember(ctx context.Context, node string, name hotline.ID, from uint64) []byte {
	ctx, cancel := context.WithTimeout(ctx, memberTimeout)
	defer cancel()
	return s.Group.AskNode(ctx, node, &group.Request{Piece: &group.FilePiece{Name: name, From: from}}).Piece
}

// hasUrgentFor reports whether a FLASH or IMMEDIATE statement waits for the receipt of a party. After
// hotline.FileYield a statement holds no file back: the party may refuse it for ever.
func (s *Store) hasUrgentFor(p hotline.Party) (urgent bool) {
	s.Ledger.View(func(st *ledger.State) {
		pair := st.Pair(p)
		if pair == nil {
			return
		}
		for _, o := range pair.Sent {
			urgent = urgent || !o.Receipted && o.Precedence <= hotline.Immediate &&
				s.Now()-o.Time < group.Millis(hotline.FileYield)
		}
	})
	return urgent
}
