package session

import "context"

// Follow keeps the state of a convention up to date until ctx ends. Whenever it has replaced the
// state, it calls forget, which must drop all that was made from the old one.
func (i *Session) Follow(ctx context.Context, forget func(old *Session)) {
	for i.refreshLoop(ctx); ctx.Err() == nil; i.refreshLoop(ctx) {
		old := i.current.Load()
		i = &Session{old.Session, newState(old.Name, old.changed, old.current)}
		before := old.CurrentStatus()
		i.access, i.cached.At, i.cached.Lost = old.access, before.At, before.Lost
		if i.Refused.Store(old.access == keyRefused); old.access != keyRefused {
			i.Refresh(ctx) // so that no alarm is missing from the first page
		}
		i.current.Store(i)
		forget(old)
		i.changed()
	}
}
