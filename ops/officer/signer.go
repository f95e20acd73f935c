package officer

import (
	"context"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer/query"
	"example.org/hotline/ops/officer/sign"
	"example.org/hotline/ops/officer/view"
)

// Signer does what needs no review: it writes internal notes, withdraws drafts, and sends again
// what is signed already. New statements are signed by an [Act].
type Signer struct {
	Profile
	signing

	session *Session
	sign    *sign.Signer
	log     *query.Log
}

type signing interface {
	Note(ctx context.Context, n sign.NewNote) (*view.Notebook, error)
	ResubmitPending(ctx context.Context) (logPositions []*desk.SubmitView, statementsTried int, err error)
	ResubmitPendingWarnings(ctx context.Context) error
	Send(ctx context.Context, raw []byte, adoptedHitKey string) (*view.Sent, error)
	WithdrawDraft(ctx context.Context, draftID string) (withdrawn hotline.ID, err error)
}

// Signer returns the part that has the key.
func (s *Session) Signer() *Signer {
	key := &sign.Signer{Log: s.Log(), Key: s.Key, Courier: s.courier()}
	return &Signer{*s.Profile(), key, s, key, key.Log}
}
