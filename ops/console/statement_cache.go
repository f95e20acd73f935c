package console

import (
	"context"

	"example.org/hotline/hotline"
)

// opened is a statement with its body. Neither ever changes.
type opened struct {
	*hotline.Statement
	Body hotline.Body
}

// maxOpened limits the statement cache of an instrument.
const maxOpened = 128

// cachedStatement returns a statement from the cache or the log, or nil. It does not wait for a
// group that is known to be unreachable.
func (i *conventionDesk) cachedStatement(ctx context.Context, id hotline.ID) *opened {
	i.mu.Lock()
	known := i.read[id]
	i.mu.Unlock()
	if known != nil || i.currentSnapshot().Lost != nil {
		return known
	}
	_, st, body, err := i.Reader().Read(ctx, id.String())
	if st == nil || err != nil {
		return nil
	}
	known = &opened{st, body}
	i.mu.Lock()
	defer i.mu.Unlock()
	if len(i.read) >= maxOpened || i.read == nil {
		i.read = map[hotline.ID]*opened{}
	}
	i.read[id] = known
	return known
}
