package officer

import (
	"context"
	"errors"
	"fmt"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/kept"
	"example.org/hotline/ops/officer/prose"
	"example.org/hotline/ops/officer/unlock"
)

// CheckPassphrase refuses a passphrase or PIN that does not open the officer's key. If the sitting
// has ended, the right one unlocks this session again.
func (s *Session) CheckPassphrase(pass []byte) error { return unlock.Again(s.Key, s.Settings, pass) }

// LimitToSitting is for a command that stays open, such as a watch. A typed secret then unlocks the
// key no longer than the sitting. Call it at the start, and after each act that
// [Session.CheckPassphrase] has allowed.
func (s *Session) LimitToSitting() { unlock.LimitToSitting(s.Key, s.Settings) }

// NewLockMark returns the mark of the session's home directory.
func (s *Session) NewLockMark() *unlock.LockMark { return unlock.NewLockMark(s.Settings.Home) }

// explainKeyRefusal adds the cause to a node's refusal of the key, if the local documents show one.
// The node itself tells such a key nothing.
func (s *Session) explainKeyRefusal(err error) error {
	if !errors.Is(err, desk.ErrKeyRefused) {
		return err
	}
	own := s.Directory()
	cause := whyKeyUnusable(own.Officer(s.Key.Public().ID()), s.Time())
	if cause == "" {
		return err
	}
	text := fmt.Sprintf("the key of %s %s, by directory %d", s.Settings.Officer, cause, own.Number)
	return fmt.Errorf("%w: %w", fault.KeyRefused(text), err)
}

// whyKeyUnusable returns why an officer, who is nil if not listed in the directory, cannot sign at
// the time now. It returns "" if they can.
func whyKeyUnusable(o *hotline.Officer, now hotline.Time) string {
	switch {
	case o == nil:
		return "is not listed"
	case o.Revoked != 0:
		return "is revoked"
	case now >= o.Until:
		return "ended at " + prose.Clock(o.Until)
	case now < o.From:
		return "is not valid before " + prose.Clock(o.From)
	}
	return ""
}

// Suspend bars an officer's key in our group until a directory revokes or replaces it.
func (s *Session) Suspend(ctx context.Context, name string) error {
	const withRoot = "with the root key, run hotline officer renew NAME --new-key or hotline officer remove NAME"
	if !s.Directory().KeepsLog() {
		return fault.Refuse(hotline.CodeDenied, withRoot, "%s has no nodes that could enforce a suspension", s.Party())
	}
	_, err := s.Client.Do(ctx, &desk.Request{Suspend: &desk.SuspendRequest{Officer: name}})
	switch code := hotline.CodeOf(err); {
	case code == hotline.CodeNotFound:
		return fault.WithHint(err, "hotline documents lists the officers")
	case code == hotline.CodeDenied && s.Self.Has(hotline.Authority):
		return fault.WithHint(err, withRoot)
	}
	if o := s.Directory().OfficerByName(name); err == nil && o != nil {
		s.reportNonFatalError(kept.RememberSuspension(s.Settings.Home, o.Key.ID()))
	}
	return err
}
