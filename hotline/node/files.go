package node

import (
	"cmp"
	"context"
	"errors"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/files"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/hotline/link"
	"example.org/hotline/hotline/sleep"
	"example.org/hotline/ops/config"
)

// Sealed files follow the statements that name them (SPEC §9.9). The leader takes the files of
// other parties; every node takes the files that another node of the group holds.

// keepFiles completes the sealed files of this node until ctx ends. It looks for missing files when
// the log has grown, or when a file has waited.
func (n *Node) keepFiles(ctx context.Context) {
	var wg sync.WaitGroup
	defer wg.Wait()
	var seen <-chan struct{}
	var next hotline.Time
	for sleep.Second(ctx) {
		if grown := n.store.Grown(); grown != seen || n.now() >= next {
			seen, next = grown, n.completeFiles(ctx, &wg)
		}
	}
}

// completeFiles begins to take the missing files, and returns the time of the next look. A party
// that does not answer delays its own files only.
func (n *Node) completeFiles(ctx context.Context, wg *sync.WaitGroup) (next hotline.Time) {
	if !n.knowsKind(hotline.KindEvidence) {
		return n.now() + millis(sweepPause)
	}
	if !n.readTags(ctx) {
		return 0
	}
	missing, next := n.missingFiles()
	for by, list := range missing {
		next = 0
		if n.shelf.begin(by) {
			wg.Go(func() {
				defer n.shelf.end(by)
				n.takeFiles(ctx, list)
			})
		}
	}
	return next
}

// missingFiles returns the files that this node should hold and lacks, by author, and the time at
// which the next one has waited.
func (n *Node) missingFiles() (missing map[hotline.Party][]fileTag, next hotline.Time) {
	now := n.now()
	missing, next = map[hotline.Party][]fileTag{}, now+millis(sweepPause)
	for _, t := range n.shelf.kept() {
		if wait := n.shelf.waits(t.name()); now < wait {
			next = min(next, wait)
			continue
		}
		if _, whole := n.shelf.Held(t.name()); whole || n.shelf.Removed(t.name()) {
			n.shelf.putOff(t.name(), hotline.LastTime)
			continue
		}
		missing[t.by] = append(missing[t.by], t)
	}
	return missing, next
}

// Times of the transfer of files.
const (
	// after which a large file makes way for smaller ones of its author
	fileTurn = time.Minute
	// the longest pause after a question that no node answered with a part of the file
	fileRetry = time.Minute
	// after a file with another hash than its name, or without room on the disk
	badFilePause = 10 * time.Minute
)

// takeFiles takes files of one author for fileTurn, the smallest first.
func (n *Node) takeFiles(ctx context.Context, list []fileTag) {
	ctx, cancel := context.WithTimeout(ctx, fileTurn)
	defer cancel()
	slices.SortStableFunc(list, func(a, b fileTag) int { return cmp.Compare(a.file.Size, b.file.Size) })
	for i := range list {
		if pause := n.takeFile(ctx, &list[i]); pause > 0 && ctx.Err() == nil {
			n.shelf.putOff(list[i].name(), n.now()+millis(pause))
		}
	}
}

// takeFile asks for the missing part of a file until the file is whole, or no node gives more at
// present. It returns the pause before the next question.
func (n *Node) takeFile(ctx context.Context, t *fileTag) (pause time.Duration) {
	size, sources := t.file.Sealed.Size, n.sourcesOf(t)
	before, _ := n.shelf.Held(t.name())
	if !n.shelf.HasRoom(size) {
		n.log.Warn("a sealed file waits: the disk is nearly full", "from", t.by, "statement",
			t.statement.Short(), "bytes", size)
		return badFilePause
	}
	for ctx.Err() == nil {
		held, whole := n.shelf.Held(t.name())
		if whole {
			n.log.Info("a sealed file is whole", "from", t.by, "statement", t.statement.Short(), "bytes", held)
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
				return min(fileRetry, time.Duration(n.now()-t.since)*time.Millisecond/16)
			}
			if piece = sources[0](ctx, held); piece == nil {
				sources = sources[1:] // a silent node costs one wait, not one for each piece
			}
		}
		if _, err := n.shelf.Add(t.name(), size, held, piece); err != nil {
			n.log.Warn("a sealed file cannot be kept", "from", t.by, "statement", t.statement.Short(), "why", err)
			return badFilePause
		}
	}
	return 0
}

// source returns the next bytes of a file from one node, or nil.
type source func(ctx context.Context, from uint64) []byte

// sourcesOf returns the nodes that may hold a file: the others of the group, and at the leader
// those of the other parties that the statement names, the author's first. So a party that has lost
// its own files gets them back.
func (n *Node) sourcesOf(t *fileTag) (list []source) {
	for _, name := range n.otherNodes() {
		list = append(list, func(ctx context.Context, from uint64) []byte {
			return n.pieceOf(ctx, name, t.name(), from)
		})
	}
	if !n.member.IsLeader() {
		return list
	}
	for _, party := range slices.Concat([]hotline.Party{t.by}, t.to) {
		for path := range n.roster.get().nodesOf(party) {
			list = append(list, n.partyNode(t, party, path))
		}
	}
	return list
}

// partyNode returns a node of another party as a source. It asks for one piece first, and then for
// up to hotline.FilePieces at a time: a long line carries more, and a slow one still answers in
// time.
func (n *Node) partyNode(t *fileTag, of hotline.Party, path int) source {
	atOnce := 1
	return func(ctx context.Context, from uint64) []byte {
		for ; ; atOnce = 1 {
			got := n.piecesFromParty(ctx, t, of, path, from, atOnce)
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

// piecesFromParty asks for several pieces of a file at a time, and returns those without a gap.
func (n *Node) piecesFromParty(ctx context.Context, t *fileTag, of hotline.Party, path int, from uint64,
	count int) (got []byte) {
	pieces := make([][]byte, count)
	var wg sync.WaitGroup
	for i := range pieces {
		if at := from + uint64(i)*hotline.MaxPiece; at < t.file.Sealed.Size {
			wg.Go(func() { pieces[i] = n.pieceFromParty(ctx, t, of, path, at) })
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

// pieceFromParty returns the next bytes of a file from a node of another party, or nil: urgent
// statements go first.
func (n *Node) pieceFromParty(ctx context.Context, t *fileTag, of hotline.Party, path int, from uint64) []byte {
	if n.urgentFor(of) || n.shelf.taken.WaitN(ctx, hotline.MaxPiece) != nil {
		return nil
	}
	a, err := n.line.Ask(ctx, of, path, false, &link.Question{File: &link.FilePart{Name: t.name(), From: from}})
	if err != nil || a.Code != "" {
		return nil
	}
	return a.Piece
}

// pieceOf returns the next bytes of a file from another node of the group, or nil.
func (n *Node) pieceOf(ctx context.Context, node string, name hotline.ID, from uint64) []byte {
	ctx, cancel := context.WithTimeout(ctx, keepWait)
	defer cancel()
	return n.askNode(ctx, node, &groupRequest{Piece: &filePiece{Name: name, From: from}}).Piece
}

// urgentFor reports whether a FLASH or IMMEDIATE statement waits for the receipt of a party. After
// hotline.FileYield a statement holds no file back: the party may refuse it for ever.
func (n *Node) urgentFor(p hotline.Party) (urgent bool) {
	n.store.View(func(s *ledger.State) {
		pair := s.Pair(p)
		if pair == nil {
			return
		}
		for _, o := range pair.Sent {
			urgent = urgent || !o.Receipted && o.Precedence <= hotline.Immediate &&
				n.now()-o.Time < millis(hotline.FileYield)
		}
	})
	return urgent
}

// Piece gives a party the next bytes of a file. It implements link.Keeper.
func (n *Node) Piece(_ context.Context, from hotline.Party, f *link.FilePart) *link.Answer {
	switch {
	case !n.shelf.gives(from, f.Name):
		return &link.Answer{Code: hotline.CodeNotFound, Text: "no statement of yours or to you names this file"}
	case n.urgentFor(from):
		return &link.Answer{Code: hotline.CodeBusy, Text: "urgent statements go first"}
	case !n.shelf.given.AllowN(time.Now(), hotline.MaxPiece):
		return &link.Answer{Code: hotline.CodeBusy, Text: "this node gives no more files at present"}
	}
	piece, err := n.shelf.Folder.Piece(f.Name, f.From, hotline.MaxPiece)
	if err != nil || piece == nil {
		return &link.Answer{Code: hotline.CodeNotFound, Text: "this node lacks this part of the file"}
	}
	return &link.Answer{Piece: piece}
}

// filePart answers another node of the group: it keeps the piece, or returns the next bytes.
func (n *Node) filePart(p *filePiece) *groupReply {
	var t groupReply
	var err error
	if p.Size > 0 {
		t.Index, err = n.shelf.Add(p.Name, p.Size, p.From, p.Bytes)
	} else {
		t.Piece, err = n.shelf.Folder.Piece(p.Name, p.From, hotline.DeskPiece)
	}
	if err != nil {
		return refusal(err)
	}
	return &t
}

// keep stores a piece of an officer's file on every node that answers. The reply holds the number
// of bytes that a majority of the nodes holds: the officer's machine goes on there.
func (n *Node) keep(ctx context.Context, r *desk.KeepRequest, send func(*desk.Reply) error) error {
	if !n.knowsKind(hotline.KindEvidence) {
		return hotline.Refuse(hotline.CodeUnknownKind, "files need a convention of suite %d", hotline.Suite2)
	}
	switch {
	case r.From == 0 && n.ownBytes()+r.Size > hotline.FilesOfOne:
		return hotline.Refuse(hotline.CodeTooLarge,
			"the files of %s fill their %d MiB: have a technician remove old ones, or name the file without attaching it",
			n.cfg.Party, hotline.FilesOfOne>>20)
	case r.From == 0 && !n.shelf.HasRoom(r.Size):
		return hotline.Refuse(hotline.CodeBusy, "the disk of the node is nearly full: tell a technician")
	}
	p := &filePiece{Name: r.Name, From: r.From, Size: r.Size, Bytes: r.Piece}
	others := n.otherNodes()
	held := make([]uint64, 1+len(others))
	ctx, cancel := context.WithTimeout(ctx, keepWait)
	defer cancel()
	var wg sync.WaitGroup
	for i, name := range others {
		wg.Go(func() {
			if t := n.askNode(ctx, name, &groupRequest{Piece: p}); t.Code == "" {
				held[1+i] = t.Index
			}
		})
	}
	t := n.filePart(p)
	held[0] = t.Index
	wg.Wait()
	if t.Code != "" {
		return t.Err()
	}
	slices.Sort(held)
	return send(&desk.Reply{Keep: &desk.KeepView{Held: held[(len(held)-1)/2]}})
}

// ownBytes returns the size of this party's files, with those that wait for their statements.
func (n *Node) ownBytes() (bytes uint64) {
	for _, f := range n.unnamedFiles() {
		bytes += f.Size
	}
	for _, t := range n.shelf.kept() {
		if t.by == hotline.Party(n.cfg.Party) {
			bytes += t.file.Sealed.Size
		}
	}
	return bytes
}

// keepWait bounds the wait for the other nodes of the group.
const keepWait = 3 * time.Second

// piece gives an officer the next bytes of a sealed file.
func (n *Node) piece(ctx context.Context, r *desk.PieceRequest, send func(*desk.Reply) error) error {
	if r.Verify {
		if err := n.shelf.Verify(r.Name); err != nil {
			n.log.Error("a sealed file is damaged: check the disk", "why", err)
			n.shelf.putOff(r.Name, 0)
		}
	}
	piece, err := n.shelf.Folder.Piece(r.Name, r.From, hotline.DeskPiece)
	if err != nil {
		return err
	}
	for _, other := range n.otherNodes() {
		if piece != nil {
			break
		}
		piece = n.pieceOf(ctx, other, r.Name, r.From)
	}
	return send(&desk.Reply{Piece: &desk.PieceView{Bytes: piece}})
}

// listFiles sends the files that statements name, newest first.
func (n *Node) listFiles(send func(*desk.Reply) error) error {
	list := n.shelf.kept()
	slices.Reverse(list)
	for i := range list {
		t := &list[i]
		held, whole := n.shelf.Held(t.name())
		v := &desk.FileView{Statement: t.statement, From: t.by, Since: t.since, Name: t.file.Name,
			Size: t.file.Size, TLP: t.file.TLP,
			Sealed: t.name(), Total: t.file.Sealed.Size, Held: held, Whole: whole, Draft: len(t.to) == 0}
		if err := send(&desk.Reply{File: v}); err != nil {
			return err
		}
	}
	return nil
}

// fileBytes returns the size of all sealed files here.
func (n *Node) fileBytes() float64 {
	if n.shelf == nil {
		return 0
	}
	c, _ := n.shelf.Count() // an unreadable directory counts as empty
	return float64(c.Bytes)
}

// scrubFiles reads the sealed files again, at a rate in bytes a second. A damaged one comes again
// from other nodes.
func (n *Node) scrubFiles(ctx context.Context, rate int64) {
	list, err := n.shelf.List()
	for _, f := range list {
		if !sleep.For(ctx, time.Duration(float64(f.Size)/float64(rate)*float64(time.Second))) {
			return
		}
		err = errors.Join(err, n.shelf.Verify(f.Name))
	}
	if err != nil {
		n.log.Error("sealed files are damaged; they are taken again from other nodes", "why", err)
	}
}

// CountFiles returns the numbers of the sealed files in a node's data directory.
func CountFiles(cfg *config.Config) (files.Count, error) { return files.Open(fileDir(cfg)).Count() }

func fileDir(cfg *config.Config) string { return filepath.Join(cfg.Data, "files") }
