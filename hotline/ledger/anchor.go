package ledger

import (
	"slices"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
)

// An anchor is logged with a local statement. It holds the cosignatures that witnesses gave this
// log shortly before (SPEC §7.13). Anchors are optional and never delay a statement.

// acceptAnchorIfValid returns the command's anchor if it is valid for this log, or nil.
func (r *commandRun) acceptAnchorIfValid() []byte {
	s := r.s
	if len(r.c.Anchor) == 0 {
		return nil
	}
	a, err := hotline.ParseAnchor(r.c.Anchor)
	switch {
	case err != nil || a.Party != s.self || a.Generation != s.generation || a.Checkpoint.Size > s.size,
		a.Time < s.NextAnchor() || a.Time > r.t+hotline.Time(hotline.SkewMark.Milliseconds()),
		a.Signed(s.Directory(s.self).Log) != nil:
		return nil
	}
	s.anchored = a.Time
	return r.c.Anchor
}

// NextAnchor returns the earliest time for the next anchor of this log.
func (s *State) NextAnchor() hotline.Time {
	if s.anchored == 0 {
		return 0
	}
	return s.anchored + hotline.Time(hotline.AnchorPause.Milliseconds())
}

// AtWork reports whether, at t, a case has an open duty or a draft is waiting. If so, we may send a
// statement soon and should have a fresh anchor ready.
func (s *State) AtWork(t hotline.Time) bool {
	if slices.ContainsFunc(s.working.Drafts, func(d DraftItem) bool { return d.Since >= t-window }) {
		return true
	}
	for _, c := range s.cases {
		if c.hasDutyBlockingExpiry() {
			return true
		}
	}
	return false
}

// VerifyAnchor checks an anchor of our log: one of our log keys must have signed it, and the
// cosignature of each known witness must verify.
func (j *Judge) VerifyAnchor(a *hotline.Anchor) error { return j.s.verifyAnchor(a) }

func (s *State) verifyAnchor(a *hotline.Anchor) error {
	if !slices.ContainsFunc(s.LogKeys(s.self), func(k keys.Public) bool { return a.Signed(k) == nil }) {
		return hotline.Refuse(hotline.CodeBadSignature,
			"the anchor has no signature of a log key of %s: submit the statement without it", s.self)
	}
	_, err := a.Cosigned(func(p hotline.Party) []*hotline.SignedDirectory { return s.directories[p] })
	return err
}

// verifyPeerAnchor checks the anchor in a sender's entry. The tender covers the anchor, so errors
// have CodeTender. Cosignatures are not checked, so that a faulty witness cannot block a statement
// (SPEC §7.13).
func verifyPeerAnchor(sender *hotline.SenderEntry, tender *hotline.Receipt, log keys.Public) error {
	a, err := hotline.ParseAnchor(sender.Sent.Anchor)
	if err != nil {
		return err
	}
	if a.Party != tender.Party || a.Generation != tender.Generation || a.Checkpoint.Size > tender.Index {
		return hotline.Refuse(hotline.CodeTender,
			"the anchor of %s at size %d does not fit entry %d of %s, generation %d",
			a.Checkpoint.Origin, a.Checkpoint.Size, tender.Index, tender.Party, tender.Generation)
	}
	if err = a.Signed(log); err != nil {
		return hotline.Refuse(hotline.CodeTender, "%v", err)
	}
	return nil
}
