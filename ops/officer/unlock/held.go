package unlock

import (
	"io"
	"sync/atomic"
	"time"

	"example.org/hotline/crypto/keys"
)

// heldKey is a key that a command holds in its own process, such as one in a token. It locks as a
// key in an agent does, by way of a [LockMark].
type heldKey struct {
	key     keys.Signer
	mark    *LockMark
	period  time.Duration // of each sitting; 0 if only a lock or [heldKey.Limit] ends it
	sitting atomic.Pointer[sitting]
}

// sitting holds times by wallClock.
type sitting struct {
	since time.Time
	until time.Time // zero if no time ends it
}

// hold returns key, unlocked until the next lock. A period other than 0 also limits that time. An
// error means that no lock reaches the key, which is returned all the same.
func hold(home string, key keys.Signer, period time.Duration) (*heldKey, error) {
	h := &heldKey{key: key, mark: NewLockMark(home), period: period}
	h.beginSitting()
	return h, h.mark.Renew()
}

// Unlock begins a new sitting. The caller has checked the passphrase or PIN.
func (h *heldKey) Unlock() {
	h.beginSitting()
	_ = h.mark.Renew() // an officer must be able to sign, and a lock reports this fault itself
}

func (h *heldKey) beginSitting() {
	s := &sitting{since: wallClock()}
	if h.period > 0 {
		s.until = s.since.Add(h.period)
	}
	h.sitting.Store(s)
}

// Limit ends the current sitting a period after it began. A period of 0 ends it now.
func (h *heldKey) Limit(period time.Duration) {
	s := *h.sitting.Load()
	if s.until = s.since.Add(period); period == 0 {
		s.until = time.Unix(0, 0) // even if the clock is set back
	}
	h.sitting.Store(&s)
}

// IsLocked reports whether the next statement needs the passphrase or PIN.
func (h *heldKey) IsLocked() bool {
	until := h.sitting.Load().until
	expired := !until.IsZero() && wallClock().After(until)
	return expired || h.mark.IsRemoved()
}

func (h *heldKey) Public() keys.Public { return h.key.Public() }

// Sign signs msg. A locked key signs only TLS handshakes, so that a watch keeps ringing.
func (h *heldKey) Sign(msg []byte) ([]byte, error) {
	if !isCertificateVerifyPayload(msg) && h.IsLocked() {
		return nil, locked("the sitting is over")
	}
	return h.key.Sign(msg)
}

// Close lets go of a key in a token.
func (h *heldKey) Close() error {
	if inToken, ok := h.key.(io.Closer); ok {
		return inToken.Close()
	}
	return nil
}
