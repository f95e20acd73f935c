package officer

import (
	"errors"
	"fmt"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer/view"
)

func keyRefusedFailure(text string) *Failure {
	return &Failure{Code: string(hotline.CodeDenied), Text: text,
		Next: "tell a technician: hotlined ready on a node shows ended and suspended keys, and " +
			"hotline officer renew or add, with the root key, restores access"}
}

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
	return fmt.Errorf("%w: %w", keyRefusedFailure(text), err)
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
		return "ended at " + view.Clock(o.Until)
	case now < o.From:
		return "is not valid before " + view.Clock(o.From)
	}
	return ""
}
