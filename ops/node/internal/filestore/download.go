package filestore

import (
	"cmp"
	"context"
	"slices"
	"sync"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/files"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/hotline/link"
	"example.org/hotline/hotline/timing"
	"example.org/hotline/ops/node/internal/group"
)

// Run downloads missing files until ctx ends. It checks for them whenever the log has grown or a
// retry is due. Concurrently it sweeps the old files.
func (s *Store) Run(ctx context.Context) {
	var wg sync.WaitGroup
	defer wg.Wait()
	wg.Go(func() { s.sweepLoop(ctx) })
	var seen <-chan struct{}
	var next hotline.Time
	for timing.SleepToSecond(ctx) {
		if grown := s.Ledger.Grown(); grown != seen || s.Now() >= next {
			seen, next = grown, s.startDownloads(ctx, &wg)
		}
	}
}

// startDownloads starts one goroutine for each party whose files are missing, so an unresponsive
// party delays only its own files. It returns when to check again.
func (s *Store) startDownloads(ctx context.Context, wg *sync.WaitGroup) (checkAgainAt hotline.Time) {
	if !s.Enabled() {
		return s.Now() + group.Millis(sweepInterval)
	}
	if !s.refreshFileIndex(ctx) {
		return 0
	}
	missing, checkAgainAt := s.missingFiles()
	for by, list := range missing {
		checkAgainAt = 0
		if s.index.tryClaimDownloadSlot(by) {
			wg.Go(func() {
				defer s.index.releaseDownloadSlot(by)
				s.downloadSmallestFirst(ctx, s.withoutRemoved(ctx, list), s.nodesToDownloadFrom)
			})
		}
	}
	return checkAgainAt
}

// missingFiles returns the files to download now, by author, and the time when the next retry is
// due.
func (s *Store) missingFiles() (missing map[hotline.Party][]fileRef, next hotline.Time) {
	now := s.Now()
	missing, next = map[hotline.Party][]fileRef{}, now+group.Millis(sweepInterval)
	for _, t := range s.index.filesWithinQuota() {
		if wait := s.index.retryTime(t.fileHash()); now < wait {
			next = min(next, wait)
			continue
		}
		if _, whole := s.folder.Held(t.fileHash()); whole || s.folder.Removed(t.fileHash()) {
			s.index.setRetryTime(t.fileHash(), hotline.LastTime)
			continue
		}
		missing[t.by] = append(missing[t.by], t)
	}
	return missing, next
}

// withoutRemoved leaves out the files that technicians have removed from our other nodes, so that a
// new node does not fetch them from a peer again. It does not delay a file that has just been sent.
func (s *Store) withoutRemoved(ctx context.Context, list []fileRef) []fileRef {
	p := s.newPoll()
	return slices.DeleteFunc(list, func(t fileRef) bool {
		if s.Now()-t.recordedAt < group.Millis(maxRetryDelay) {
			return false
		}
		h := p.ask(ctx, t.fileHash())
		if !p.isGivenUp(h) || h.gone != files.Removed {
			return false
		}
		s.markGone(t.fileHash(), files.Removed)
		return true
	})
}

const (
	// timeSlice is how long a large download runs before smaller files of the same author get a
	// turn.
	timeSlice = time.Minute
	// maxRetryDelay limits the backoff when no node has any part of a file.
	maxRetryDelay = time.Minute
	// badFileDelay is the backoff after a hash mismatch or when the disk is full.
	badFileDelay = 10 * time.Minute
)

// downloadSmallestFirst downloads one author's files, smallest first, and asks for no further piece
// after timeSlice. A piece under way is not cancelled: on a narrow line it may need longer than
// that, and the file would never move.
func (s *Store) downloadSmallestFirst(ctx context.Context, filesOfOneAuthor []fileRef,
	sourcesOf func(*fileRef) []pieceSource) {
	until := time.Now().Add(timeSlice)
	slices.SortStableFunc(filesOfOneAuthor, func(a, b fileRef) int { return cmp.Compare(a.file.Size, b.file.Size) })
	for i := range filesOfOneAuthor {
		t := &filesOfOneAuthor[i]
		if pause := s.downloadFile(ctx, t, sourcesOf(t), until); pause > 0 && ctx.Err() == nil {
			s.index.setRetryTime(t.fileHash(), s.Now()+group.Millis(pause))
		}
	}
}

// downloadFile fetches the rest of a file until it is complete, no source supplies more, or the
// time is up. It returns the delay before the next attempt.
func (s *Store) downloadFile(ctx context.Context, t *fileRef, sources []pieceSource,
	until time.Time) (pause time.Duration) {
	size := t.file.Sealed.Size
	before, _ := s.folder.Held(t.fileHash())
	if err := s.makeRoom(ctx, t.fileHash(), size, before, 0); err != nil {
		s.Log.Warn("a sealed file waits: the disk is nearly full", "from", t.by, "statement",
			t.statement.Short(), "bytes", size)
		return badFileDelay
	}
	for ctx.Err() == nil && time.Now().Before(until) {
		held, whole := s.folder.Held(t.fileHash())
		if whole {
			s.Log.Info("a sealed file is complete", "from", t.by, "statement", t.statement.Short(), "bytes", held)
			return 0
		}
		var piece []byte
		for piece == nil && held < size {
			if len(sources) == 0 && held > before { // we made progress, so retry soon
				return 0
			}
			if len(sources) == 0 {
				// The delay grows with the statement's age, so a file that everyone has lost causes
				// little traffic.
				return min(maxRetryDelay, time.Duration(s.Now()-t.recordedAt)*time.Millisecond/16)
			}
			if piece = sources[0](ctx, held); piece == nil {
				// drop the failed node, so that its timeout is not paid for each piece
				sources = sources[1:]
			}
		}
		if _, err := s.addPiece(ctx, t.fileHash(), size, held, piece); err != nil {
			s.Log.Warn("a sealed file cannot be stored", "from", t.by, "statement", t.statement.Short(), "why", err)
			return badFileDelay
		}
	}
	return 0
}

// pieceSource fetches the bytes of a file at an offset from one node. It returns nil on failure.
type pieceSource func(ctx context.Context, offset uint64) []byte

// nodesToDownloadFrom returns the nodes that may hold a file, starting with the rest of our group.
// The leader adds the nodes of the statement's author and then those of its addressees, so a party
// that has lost its own files gets them back.
func (s *Store) nodesToDownloadFrom(t *fileRef) (list []pieceSource) {
	for _, name := range s.Group.OtherNodes() {
		list = append(list, func(ctx context.Context, offset uint64) []byte {
			return s.fetchFromGroupNode(ctx, name, t.fileHash(), offset)
		})
	}
	if !s.Group.IsLeader() {
		return list
	}
	for _, party := range slices.Concat([]hotline.Party{t.by}, t.to) {
		for nodeIndex := range s.Roster.Get().NodesOf(party) {
			list = append(list, s.newPeerSource(t, party, nodeIndex))
		}
	}
	return list
}

// newPeerSource returns a source for a node of another party. It requests one piece at first and
// doubles that up to hotline.FilePieces concurrent requests, which fills a high-latency link
// without timing out on a slow one.
func (s *Store) newPeerSource(t *fileRef, peer hotline.Party, nodeIndex int) pieceSource {
	atOnce := 1
	return func(ctx context.Context, offset uint64) []byte {
		for ; ; atOnce = 1 {
			got := s.fetchPieces(ctx, t, peer, nodeIndex, offset, atOnce)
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

// fetchPieces requests count consecutive pieces concurrently, and returns the bytes up to the first
// gap.
func (s *Store) fetchPieces(ctx context.Context, t *fileRef, peer hotline.Party, nodeIndex int, offset uint64,
	count int) (got []byte) {
	pieces := make([][]byte, count)
	var wg sync.WaitGroup
	for i := range pieces {
		if at := offset + uint64(i)*hotline.MaxPiece; at < t.file.Sealed.Size {
			wg.Go(func() { pieces[i] = s.fetchFromPeer(ctx, t, peer, nodeIndex, at) })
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

// fetchFromPeer requests one piece from a node of another party. It returns nil on failure, and
// while urgent statements to that party are pending.
func (s *Store) fetchFromPeer(ctx context.Context, t *fileRef, peer hotline.Party, nodeIndex int,
	offset uint64) []byte {
	if s.hasUrgentDelivery(peer) || s.inRate.WaitN(ctx, hotline.MaxPiece) != nil {
		return nil
	}
	a, err := s.Line.Ask(ctx, peer, nodeIndex, false,
		&link.Question{File: &link.FilePart{Name: t.fileHash(), From: offset}})
	if err != nil || a.Code != "" {
		return nil
	}
	return a.Piece
}

// fetchFromGroupNode requests one piece from another node of our group. It returns nil on failure.
func (s *Store) fetchFromGroupNode(ctx context.Context, node string, name hotline.ID, offset uint64) []byte {
	ctx, cancel := context.WithTimeout(ctx, memberTimeout)
	defer cancel()
	return s.Group.AskNode(ctx, node, &group.Request{Piece: &group.FilePiece{Name: name, From: offset}}).Piece
}

// hasUrgentDelivery reports whether a FLASH or IMMEDIATE statement awaits the party's receipt.
// Statements older than hotline.FileYield don't count: one that the party never accepts must not
// block files forever.
func (s *Store) hasUrgentDelivery(p hotline.Party) (urgent bool) {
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
