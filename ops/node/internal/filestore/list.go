package filestore

import (
	"cmp"
	"context"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/files"
	"example.org/hotline/hotline/store"
)

// SendFileList sends an officer the files that statements and drafts refer to, newest first.
func (s *Store) SendFileList(ctx context.Context, r *desk.FilesRequest, send func(*desk.Reply) error) error {
	if r.Sealed != nil {
		if v := s.describeFile(ctx, *r.Sealed); v != nil {
			return send(&desk.Reply{File: v})
		}
		return nil
	}
	if r.All && (!s.refreshFileIndex(ctx) || !s.refreshCatalog(ctx)) {
		return errLogUnread
	}

	sent := map[hotline.ID]bool{}
	for _, t := range slices.Backward(s.index.filesWithinQuota()) {
		v := s.viewOf(&t)
		if s.Keys.IsDestroyed(t.key) || !v.Whole && s.folder.Removed(v.Sealed) {
			continue // as it will be after the next sweep
		}
		sent[v.Sealed] = true
		if err := send(&desk.Reply{File: v}); err != nil {
			return err
		}
	}
	if !r.All {
		return nil
	}
	return s.sendOtherFiles(ctx, sent, send)
}

// sendOtherFiles sends the files of the catalog that are not sent yet, each with its newest
// statement.
func (s *Store) sendOtherFiles(ctx context.Context, sent map[hotline.ID]bool, send func(*desk.Reply) error) error {
	var entries []uint64
	for name, mentions := range s.catalog.all() {
		if !sent[name] {
			size, _ := s.folder.Held(name)
			mentions = withSize(mentions, size)
			entries = append(entries, mentions[len(mentions)-1].Entry)
		}
	}
	if !s.catalog.isComplete() {
		return errLogUnread // a sweep has just begun it anew
	}
	slices.Sort(entries)

	log, p := &store.Cursor{Store: s.Ledger}, s.newPoll()
	for _, entry := range slices.Backward(entries) {
		t, err := s.fileRefInEntry(log, entry)
		if err = cmp.Or(err, ctx.Err()); err != nil {
			return err
		}
		if t == nil {
			continue // its key has just been destroyed
		}
		v := s.viewOf(t)
		s.explainAbsence(ctx, p, v, t.recordedAt < s.recentSince())
		if err := send(&desk.Reply{File: v}); err != nil {
			return err
		}
	}
	return nil
}

func (s *Store) viewOf(t *fileRef) *desk.FileView {
	held, whole := s.folder.Held(t.fileHash())
	return &desk.FileView{Statement: t.statement, From: t.by, Since: t.recordedAt, Name: t.file.Name,
		Size: t.file.Size, TLP: t.file.TLP,
		Sealed: t.fileHash(), Total: t.file.Sealed.Size, Held: held, Whole: whole, Draft: len(t.to) == 0}
}

// describeFile says what our group has of one file, or returns nil if this node knows nothing of
// it. It reads no old statement, since the desk has that.
func (s *Store) describeFile(ctx context.Context, name hotline.ID) *desk.FileView {
	if t := s.index.find(name); t != nil && !s.Keys.IsDestroyed(t.key) {
		v := s.viewOf(t)
		s.explainAbsence(ctx, s.newPoll(), v, len(t.to) > 0 && t.recordedAt < s.recentSince())
		return v
	}
	v := &desk.FileView{Sealed: name}
	v.Held, v.Whole = s.folder.Held(name)
	if v.Whole {
		return v
	}

	// Without the catalog, the tombstone tells that the file is old.
	isOld := s.folder.WhyGone(name) != ""
	if s.CatchUp(ctx) == nil {
		mentions, mayBeMore := s.catalog.lookup(name)
		if len(mentions) == 0 && !mayBeMore {
			return nil
		}
		isOld = s.index.find(name) == nil && (len(mentions) == 0 || mentions[len(mentions)-1].At < s.recentSince())
	}
	s.explainAbsence(ctx, s.newPoll(), v, isOld)
	return v
}

// explainAbsence completes the view of a file that this node will not get from a peer. It is whole
// if another node of ours has it, and otherwise gone.
func (s *Store) explainAbsence(ctx context.Context, p *poll, v *desk.FileView, isOld bool) {
	if v.Whole || !isOld && !s.folder.Removed(v.Sealed) {
		return
	}
	h := p.ask(ctx, v.Sealed)
	if len(h.nodes) > 0 {
		v.Held = h.size
		v.Whole = true
		return
	}
	v.Gone = s.folder.WhyGone(v.Sealed).Or(h.gone).Or(files.Missing)
}
