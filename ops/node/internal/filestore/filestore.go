// Package filestore keeps a node's copies of the sealed files that statements refer to (SPEC §9.9).
// Start with [Store].
//
// A file is recent for hotline.FileMemory after its statement. It then counts against its author's
// quota, the leader downloads it from other parties, and peers get it. The index of recent files
// (index.go) is rebuilt from the log at each start.
//
// After that it is old, and serves only our own officers. The work of a start, of each second and
// of a case's page must not grow with the years, so old files have their own parts:
//
//   - The catalog lists the statements of the whole log that name files. It is saved, and is loaded
//     only when it is needed (catalog.go, scan.go).
//   - An hourly sweep deletes orphans and what the party's limit demands (sweep.go), and copies
//     what this node lacks from the others (copy.go). It distrusts a jump of the clock (age.go).
//   - Old files yield to new ones (yield.go), in the order of their cases (cases.go). Each node
//     decides that for its own disk, and leaves a tombstone, so that the file does not come back.
package filestore

import (
	"context"
	"errors"
	"log/slog"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/time/rate"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/files"
	"example.org/hotline/hotline/link"
	"example.org/hotline/hotline/store"
	"example.org/hotline/hotline/timing"
	"example.org/hotline/ops/node/internal/endpoint"
	"example.org/hotline/ops/node/internal/group"
	"example.org/hotline/ops/node/internal/keyring"
)

// Group is what a Store needs of a [group.Group].
type Group interface {
	OtherNodes() []string
	IsLeader() bool
	AskNode(ctx context.Context, name string, r *group.Request) *group.Reply
	CatchUp(ctx context.Context) error
	CheckClock(ctx context.Context) (confirmed bool, better []string)
}

// Config holds what a Store needs.
type Config struct {
	Dir    string
	Rate   int // bytes per second to other parties, and the same from them
	Party  hotline.Party
	Ledger *store.Store
	Group  Group
	Keys   *keyring.Keyring
	Roster *endpoint.RosterTracker
	Line   *link.Line
	Log    *slog.Logger
	Now    func() hotline.Time

	Enabled func() bool // whether the convention in force allows files
	// PeersContradictClock reports whether all peers that state a time disagree with Now.
	PeersContradictClock func() bool
}

// Store holds sealed files, downloads missing ones, and serves them to officers, peers and the
// other nodes of our group.
type Store struct {
	Config
	folder          *files.Folder
	index           fileRefIndex
	inRate, outRate *rate.Limiter
	uploads         uploads

	scanning sync.Mutex // guards started and scanned
	started  bool
	scanned  uint64 // log entries below this index have been searched for recent files

	catalog    catalog
	cataloging chan struct{} // see lockCatalog; also guards loaded
	loaded     bool

	limit    atomic.Int64 // see SetLimit
	usage    atomic.Pointer[usage]
	clock    deletionClock
	room     room
	verdicts verdicts
	sweeper  sweeper
	scrubs   int64 // only Scrub uses it
}

// New returns the store for the directory c.Dir.
func New(c Config) *Store {
	limit := func() *rate.Limiter { return rate.NewLimiter(rate.Limit(c.Rate), max(c.Rate, hotline.MaxPiece)) }
	s := &Store{Config: c, folder: files.Open(c.Dir), inRate: limit(), outRate: limit(),
		index:      fileRefIndex{wait: map[hotline.ID]hotline.Time{}, downloading: map[hotline.Party]bool{}},
		uploads:    uploads{sizes: map[hotline.ID]uint64{}},
		cataloging: make(chan struct{}, 1),
		room:       room{yielding: make(chan struct{}, 1)},
		verdicts:   verdicts{byCase: map[hotline.CaseID]verdict{}},
		scrubs:     time.Now().Unix() / (24 * 60 * 60)} // a restart goes on with today's share
	s.catalog.reset(catalogData{})
	return s
}

// SetLimit has files deleted at this age, even those of open cases. Zero means never.
func (s *Store) SetLimit(age time.Duration) { s.limit.Store(int64(age)) }

// Limit returns what SetLimit has set.
func (s *Store) Limit() time.Duration { return time.Duration(s.limit.Load()) }

// ServePieceToPeer returns part of a file to a peer that is entitled to it.
func (s *Store) ServePieceToPeer(ctx context.Context, from hotline.Party, f *link.FilePart) *link.Answer {
	entitled, err := s.peerMayHave(ctx, from, f.Name)
	switch {
	case err != nil:
		return &link.Answer{Code: hotline.CodeBusy, Text: "this node is still reading its log"}
	case !entitled:
		return &link.Answer{Code: hotline.CodeNotFound, Text: "no recent statement of yours or to you names this file"}
	case s.hasUrgentDelivery(from):
		return &link.Answer{Code: hotline.CodeBusy, Text: "urgent statements go first"}
	case !s.outRate.AllowN(time.Now(), hotline.MaxPiece):
		return &link.Answer{Code: hotline.CodeBusy, Text: "this node gives no more files at present"}
	}
	piece, err := s.folder.Piece(f.Name, f.From, hotline.MaxPiece)
	if err != nil || piece == nil {
		return &link.Answer{Code: hotline.CodeNotFound, Text: "this node lacks this part of the file"}
	}
	return &link.Answer{Piece: piece}
}

// peerMayHave reports whether a recent statement from or to a peer names a file. Only a statement
// of ours can make an old file recent for peers again, or any that knew the hash could have it.
func (s *Store) peerMayHave(ctx context.Context, peer hotline.Party, name hotline.ID) (bool, error) {
	authors := s.index.authorsFor(peer, name, s.recentSince())
	if len(authors) == 0 || slices.Contains(authors, s.Party) {
		return len(authors) > 0, nil
	}
	if err := s.CatchUp(ctx); err != nil {
		return false, err
	}
	mentions, _ := s.catalog.lookup(name)
	if !s.catalog.isComplete() {
		return false, errLogUnread
	}
	for i, m := range slices.Backward(mentions) {
		if m.From == s.Party && m.At >= s.recentSince() {
			break
		}
		if m.From != s.Party && i > 0 && m.At-mentions[i-1].At > group.Millis(hotline.FileMemory) {
			return false, nil
		}
	}
	return true, nil
}

// StoreOrReadPiece handles a request from another node of our group. It stores the piece and
// replies with how many bytes of the file it now holds or, if p.Size is zero, with the bytes at
// p.From.
func (s *Store) StoreOrReadPiece(ctx context.Context, p *group.FilePiece) *group.Reply {
	var t group.Reply
	var err error
	switch {
	case p.About:
		if size, whole := s.folder.Held(p.Name); whole {
			return &group.Reply{Index: size}
		}
		t.Gone = s.folder.WhyGone(p.Name)
	case p.Size > 0:
		t.Index, err = s.addPiece(ctx, p.Name, p.Size, p.From, p.Bytes)
		s.uploads.note(p.Name, t.Index)
	default:
		t.Piece, err = s.folder.Piece(p.Name, p.From, hotline.DeskPiece)
	}
	if err != nil {
		return group.Refusal(err)
	}
	return &t
}

// Upload stores a piece of an officer's file on every reachable node of our group. It replies with
// the number of bytes that a quorum holds, which is the offset at which the client continues.
func (s *Store) Upload(ctx context.Context, r *desk.KeepRequest, send func(*desk.Reply) error) error {
	switch {
	case !s.Enabled():
		return hotline.Refuse(hotline.CodeUnknownKind, "files need a convention of suite %d", hotline.Suite2)
	case r.From > 0 || s.fitsOurQuota(r.Name, r.Size):
	case s.CatchUp(ctx) != nil: // the log may name the file, or others that have counted
		return errLogUnread
	case !s.fitsOurQuota(r.Name, r.Size):
		return hotline.Refuse(hotline.CodeTooLarge,
			"the recent files of %s fill their %d MiB or %d places: have a technician remove some, "+
				"or name the file without attaching it", s.Party, hotline.FilesOfOne>>20, hotline.MaxFileTags)
	}
	if err := s.makeRoom(ctx, r.Name, r.Size, r.From, uint64(len(r.Piece))); err != nil {
		return err
	}
	p := &group.FilePiece{Name: r.Name, From: r.From, Size: r.Size, Bytes: r.Piece}
	others := s.Group.OtherNodes()
	held := make([]uint64, 1+len(others))
	ctx, cancel := context.WithTimeout(ctx, memberTimeout)
	defer cancel()
	var wg sync.WaitGroup
	for i, name := range others {
		wg.Go(func() { held[1+i] = s.Group.AskNode(ctx, name, &group.Request{Piece: p}).Index })
	}
	t := s.StoreOrReadPiece(ctx, p)
	held[0] = t.Index
	wg.Wait()
	if t.Code != "" {
		return t.Err()
	}
	slices.Sort(held)
	return send(&desk.Reply{Keep: &desk.KeepView{Held: held[(len(held)-1)/2]}})
}

// memberTimeout limits a request to another node of our group.
const memberTimeout = 3 * time.Second

// SendPiece sends an officer part of a sealed file, fetching it from another node of our group if
// necessary.
func (s *Store) SendPiece(ctx context.Context, r *desk.PieceRequest, send func(*desk.Reply) error) error {
	if r.Verify {
		if err := s.folder.Verify(r.Name); err != nil {
			s.Log.Error("a sealed file is damaged: check the disk", "why", err)
			s.index.setRetryTime(r.Name, 0)
		}
	}
	piece, err := s.folder.Piece(r.Name, r.From, hotline.DeskPiece)
	if err != nil {
		return err
	}
	for _, other := range s.Group.OtherNodes() {
		if piece != nil {
			break
		}
		piece = s.fetchFromGroupNode(ctx, other, r.Name, r.From)
	}
	return send(&desk.Reply{Piece: &desk.PieceView{Bytes: piece}})
}

// TotalBytes returns the size of all sealed files on this node.
func (s *Store) TotalBytes() float64 { return float64(s.folder.Bytes()) }

// scrubShares is the number of passes over which the old files are spread. Reading all of them
// could take days, in which the log would not be checked.
const scrubShares = 32

// Scrub verifies the hash of every recent file and of a share of the old ones, reading at most rate
// bytes per second. Damaged files are downloaded again.
func (s *Store) Scrub(ctx context.Context, rate int64) {
	s.scrubs++
	list, err := s.folder.List()
	if len(list) > 0 {
		s.refreshCatalog(ctx) // without it, all files count as recent
	}
	list = slices.DeleteFunc(list, func(f files.Info) bool {
		mentions, _ := s.catalog.lookup(f.Name)
		isOld := len(mentions) > 0 && mentions[len(mentions)-1].At < s.recentSince()
		return isOld && int64(f.Name[0])%scrubShares != s.scrubs%scrubShares
	})
	for _, f := range list {
		if !timing.Sleep(ctx, time.Duration(float64(f.Size)/float64(rate)*float64(time.Second))) {
			return
		}
		err = errors.Join(err, s.folder.Verify(f.Name))
	}
	if err != nil {
		s.Log.Error("sealed files are damaged; they are downloaded again from other nodes", "why", err)
	}
}
