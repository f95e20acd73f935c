package session

import (
	"context"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
)

// ReadCaseTitleSource returns the statement that gives a header's case its title. It returns nil if
// the header needs no such title, or the statement is unknown.
func (i *Session) ReadCaseTitleSource(ctx context.Context, h *hotline.Header) *DecryptedStatement {
	if h == nil || h.Case == nil || casefile.IsAlert(h.Kind) {
		return nil
	}
	switch subject := i.Cases.File(*h.Case).Subject; {
	case !subject.IsZero():
		return i.CachedStatement(ctx, subject)
	case h.Re != nil:
		// While the case index is incomplete, fall back on the statement that h refers to.
		return i.CachedStatement(ctx, *h.Re)
	}
	return nil
}

// maxOpened limits the statements cached for each convention.
const maxOpened = 128

// CachedStatement returns a statement from the cache or the log, or nil. It does not wait for a
// group that is known to be unreachable.
func (i *Session) CachedStatement(ctx context.Context, id hotline.ID) *DecryptedStatement {
	i.mu.Lock()
	known := i.read[id]
	i.mu.Unlock()
	if p := i.CurrentStatus(); known != nil || !p.isReachable() {
		return known
	}
	_, st, body, err := i.Reader().Read(ctx, id.String())
	if st == nil || err != nil {
		return nil
	}
	known = &DecryptedStatement{st, body}
	i.mu.Lock()
	defer i.mu.Unlock()
	if len(i.read) >= maxOpened || i.read == nil {
		i.read = map[hotline.ID]*DecryptedStatement{}
	}
	i.read[id] = known
	return known
}
