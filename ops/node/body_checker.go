package node

import (
	"context"
	"log/slog"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/store"
	"example.org/hotline/ops/node/internal/guard"
	"example.org/hotline/ops/node/internal/keyring"
)

// bodyChecker runs on the leader and decrypts the body of each received statement, so that the
// sender learns of a warning that nobody here can read.
type bodyChecker struct {
	store    *store.Store
	log      *slog.Logger
	docs     *keyring.Documents
	keys     *keyring.Keyring
	composer *Composer
}

// recheckSpan is how many recent entries a new leader checks again. The previous leader may have
// stopped between receiving a statement and checking it.
const recheckSpan = 1024

// run checks each newly received statement until ctx ends. It waits for a lull in traffic so as not
// to slow down deliveries.
func (b *bodyChecker) run(ctx context.Context) {
	at := b.store.Size()
	b.recheckRecentBodies(ctx, at)
	for b.store.Await(ctx, at+1) {
		guard.WaitUntilLogIdle(ctx, b.store)
		for size := b.store.Size(); at < size && ctx.Err() == nil; at++ {
			b.checkReadable(ctx, at)
		}
	}
}

// recheckRecentBodies checks the bodies in the newest recheckSpan entries of a log of the given
// size. It skips bodies sealed to a key that we no longer hold: they were checked on arrival, and a
// failure now would not be the sender's fault.
func (b *bodyChecker) recheckRecentBodies(ctx context.Context, size uint64) {
	for i := size - min(size, recheckSpan); i < size && ctx.Err() == nil; i++ {
		if st, err := b.store.Accepted(i); err != nil || !b.keys.IsSealedToLostKey(st) {
			b.checkReadable(ctx, i)
		}
	}
}

// checkReadable decrypts and validates the body of a received statement. If that fails it tells the
// sender, because a warning that nobody can read has not arrived.
func (b *bodyChecker) checkReadable(ctx context.Context, index uint64) {
	st, err := b.store.Accepted(index)
	if err != nil {
		if hotline.CodeOf(err) != hotline.CodeNotFound {
			// The fault is in this node, not in the statement.
			b.log.Error("a received statement cannot be read back", "entry", index, "why", err)
		}
		return
	}
	sealed := st.SealedPart()
	if sealed == nil {
		return
	}
	if err = b.validateSealedBody(sealed); err == nil {
		return
	}
	b.log.Error("the body of a received statement cannot be read", "from", st.Header.From, "id",
		st.ID.Short(), "code", hotline.CodeOf(err))
	h := b.composer.DefaultHeader(hotline.KindUnreadable)
	h.Status, h.Precedence, h.To, h.Case, h.Re = st.Header.Status, st.Header.Precedence,
		[]hotline.Party{st.Header.From}, st.InCase(), new(st.ID)
	h.Cause, h.Reason = index+1, hotline.CodeUnreadable
	b.composer.Submit(ctx, h, &hotline.Service{})
}

// validateSealedBody decrypts a sealed body and validates it against the convention version that
// its header names. Desks still show a body that decodes but breaks that version's rules, because
// it may be a real warning.
func (b *bodyChecker) validateSealedBody(sealed *hotline.Statement) error {
	body, err := b.keys.OpenBody(sealed)
	if err != nil {
		return err
	}
	for _, c := range b.docs.ConventionsInLedger() {
		if c.Version == sealed.Header.ConventionVersion {
			return c.CheckBody(&sealed.Header, body)
		}
	}
	return nil // the ledger accepts no statement under an unknown version
}
