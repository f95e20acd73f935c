package console

import (
	"context"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
)

// readCaseTitleSource returns the statement that gives a header's case its title. It returns nil if
// the header needs no such title, or the statement is unknown.
func (i *conventionSession) readCaseTitleSource(ctx context.Context, h *hotline.Header) *decryptedStatement {
	if h == nil || h.Case == nil || casefile.IsAlert(h.Kind) {
		return nil
	}
	switch subject := i.cases.File(*h.Case).Subject; {
	case !subject.IsZero():
		return i.cachedStatement(ctx, subject)
	case h.Re != nil:
		// While the case index is incomplete, fall back on the statement that h refers to.
		return i.cachedStatement(ctx, *h.Re)
	}
	return nil
}

// maxOpened limits the statements cached for each convention.
const maxOpened = 128

// cachedStatement returns a statement from the cache or the log, or nil. It does not wait for a
// group that is known to be unreachable.
func (i *conventionSession) cachedStatement(ctx context.Context, id hotline.ID) *decryptedStatement {
	i.mu.Lock()
	known := i.read[id]
	i.mu.Unlock()
	if p := i.currentStatus(); known != nil || !p.isReachable() {
		return known
	}
	_, st, body, err := i.Reader().Read(ctx, id.String())
	if st == nil || err != nil {
		return nil
	}
	known = &decryptedStatement{st, body}
	i.mu.Lock()
	defer i.mu.Unlock()
	if len(i.read) >= maxOpened || i.read == nil {
		i.read = map[hotline.ID]*decryptedStatement{}
	}
	i.read[id] = known
	return known
}
