// Package filestore keeps a node's copies of the sealed files that statements refer to (SPEC §9.9).
// The leader downloads files from other parties, and every node copies those that another node of
// its group holds. The index of files is rebuilt from the log at each start, so only the files
// themselves are stored. Start with [Store].
package filestore

import (
	"context"
	"errors"
	"log/slog"
	"slices"
	"sync"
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

// Config holds what a Store needs.
type Config struct {
	Dir    string
	Rate   int // bytes per second to other parties, and the same from them
	Party  hotline.Party
	Ledger *store.Store
	Group  *group.Group
	Keys   *keyring.Keyring
	Roster *endpoint.RosterTracker
	Line   *link.Line
	Log    *slog.Logger
	Now    func() hotline.Time

	Enabled func() bool // whether the convention in force allows files
}

// Store holds sealed files, downloads missing ones, and serves them to officers, peers and the
// other nodes of our group.
type Store struct {
	Config
	folder          *files.Folder
	index           fileRefIndex
	mentions        mentionIndex
	inRate, outRate *rate.Limiter

	scanning sync.Mutex // guards started and scanned
	started  bool
	scanned  uint64 // log entries below this index have been searched for attached files

	swept time.Time // only Run uses it
}

// New returns the store for the directory c.Dir.
func New(c Config) *Store {
	limit := func() *rate.Limiter { return rate.NewLimiter(rate.Limit(c.Rate), max(c.Rate, hotline.MaxPiece)) }
	return &Store{Config: c, folder: files.Open(c.Dir), inRate: limit(), outRate: limit(),
		mentions: mentionIndex{byFile: map[hotline.ID][]mention{}},
		index:    fileRefIndex{wait: map[hotline.ID]hotline.Time{}, downloading: map[hotline.Party]bool{}}}
}

// ServePieceToPeer returns part of a file to a peer that is entitled to it.
func (s *Store) ServePieceToPeer(_ context.Context, from hotline.Party, f *link.FilePart) *link.Answer {
	switch {
	case !s.index.partyMayRead(from, f.Name):
		return &link.Answer{Code: hotline.CodeNotFound, Text: "no statement of yours or to you names this file"}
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

// StoreOrReadPiece handles a request from another node of our group. It stores the piece and
// replies with how many bytes of the file it now holds or, if p.Size is zero, with the bytes at
// p.From.
func (s *Store) StoreOrReadPiece(p *group.FilePiece) *group.Reply {
	var t group.Reply
	var err error
	if p.Size > 0 {
		t.Index, err = s.folder.Add(p.Name, p.Size, p.From, p.Bytes)
	} else {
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
	case r.From == 0 && s.ourPartyFilesSize()+r.Size > hotline.FilesOfOne:
		return hotline.Refuse(hotline.CodeTooLarge,
			"the files of %s fill their %d MiB: have a technician remove old ones, or name the file without attaching it",
			s.Party, hotline.FilesOfOne>>20)
	case r.From == 0 && !s.folder.HasRoom(r.Size):
		return hotline.Refuse(hotline.CodeBusy, "the disk of the node is nearly full: tell a technician")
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
	t := s.StoreOrReadPiece(p)
	held[0] = t.Index
	wg.Wait()
	if t.Code != "" {
		return t.Err()
	}
	slices.Sort(held)
	return send(&desk.Reply{Keep: &desk.KeepView{Held: held[(len(held)-1)/2]}})
}

// ourPartyFilesSize returns the total size of our party's files, including uploads that no
// statement refers to yet.
func (s *Store) ourPartyFilesSize() (bytes uint64) {
	for _, f := range s.orphanedFiles() {
		bytes += f.Size
	}
	for _, t := range s.index.filesWithinQuota() {
		if t.by == s.Party {
			bytes += t.file.Sealed.Size
		}
	}
	return bytes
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

// SendFileList sends an officer the files that statements and drafts refer to, newest first.
func (s *Store) SendFileList(send func(*desk.Reply) error) error {
	for _, t := range slices.Backward(s.index.filesWithinQuota()) {
		held, whole := s.folder.Held(t.fileHash())
		v := &desk.FileView{Statement: t.statement, From: t.by, Since: t.recordedAt, Name: t.file.Name,
			Size: t.file.Size, TLP: t.file.TLP,
			Sealed: t.fileHash(), Total: t.file.Sealed.Size, Held: held, Whole: whole, Draft: len(t.to) == 0}
		if err := send(&desk.Reply{File: v}); err != nil {
			return err
		}
	}
	return nil
}

// TotalBytes returns the size of all sealed files on this node.
func (s *Store) TotalBytes() float64 {
	c, _ := s.folder.Count() // an unreadable directory counts as empty
	return float64(c.Bytes)
}

// Scrub verifies the hash of every file, reading at most rate bytes per second. Damaged files are
// downloaded again.
func (s *Store) Scrub(ctx context.Context, rate int64) {
	list, err := s.folder.List()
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
