package session

import (
	"context"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
)

// HandoverOf returns the handover that has put an officer on duty, or nil if it cannot be read. The
// status has only its time, so the first call for a post searches the log.
func (i *Session) HandoverOf(ctx context.Context, post desk.PostView) *DecryptedStatement {
	i.mu.Lock()
	known := i.handovers[post.Role]
	i.mu.Unlock()
	if known.post == post {
		return i.CachedStatement(ctx, known.id)
	}
	if p := i.CurrentStatus(); !p.isReachable() {
		return nil
	}
	var found *DecryptedStatement
	request := desk.InboxRequest{Kinds: []hotline.Kind{hotline.KindHandover}, Since: post.Since}
	err := i.Log().Conn.ScanLog(ctx, request, func(it *desk.InboxItem) (more bool, err error) {
		// A handover with a case passes on only that case.
		isCandidate := it.Kind == hotline.KindHandover && it.Direction == desk.Kept && it.Case == nil &&
			it.Time == post.Since
		if !isCandidate {
			return it.Time >= post.Since, nil
		}
		o := i.CachedStatement(ctx, it.ID)
		if o != nil && i.Profile().OfficerName(i.Party(), o.Header.Authors[1]) == post.Officer {
			found = o
		}
		return found == nil, nil
	})
	if err != nil || found == nil {
		return nil
	}
	i.mu.Lock()
	defer i.mu.Unlock()
	if i.handovers == nil {
		i.handovers = map[hotline.Role]foundHandover{}
	}
	i.handovers[post.Role] = foundHandover{post, found.ID}
	return found
}
