package session

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"

	"example.org/hotline/hotline/desk"
)

// This file makes the console forget what it has read once the group no longer gives it: after the
// officer is suspended or has other roles, and after a sealing key is destroyed. The whole state of
// the convention is replaced, so a new cache needs no code here, and a request that is still
// running fills only the old state.

// accessChanged asks what the group lets this officer read, and reports whether the caches may hold
// more than that. Only refreshLoop calls it.
func (i *Session) accessChanged(ctx context.Context) bool {
	before, now := i.access, i.currentAccess(ctx)
	if now == "" || now == before {
		return false
	}
	i.access = now
	i.Refused.Store(now == keyRefused)
	return now == keyRefused || before != "" && before != keyRefused
}

func (i *Session) currentAccess(ctx context.Context) access {
	switch p := i.CurrentStatus(); {
	case errors.Is(p.Lost, desk.ErrKeyRefused):
		return keyRefused
	case !p.isReachable():
		return ""
	}
	// A node destroys a key some time after the order, and without an event. The key of the search
	// cache is derived from the sealing keys that the node holds, so it shows when.
	var sealingKeys [sha256.Size]byte
	_, orders := i.Directory().SplitPrefixes()
	if len(orders) > 0 && (&desk.Officer{Roles: i.Self.Roles}).MayRead() {
		r, err := i.Client.Do(ctx, &desk.Request{CacheKey: &desk.CacheKeyRequest{}})
		if err != nil || r.CacheKey == nil {
			return ""
		}
		sealingKeys = sha256.Sum256(r.CacheKey.Key)
	}
	return access(fmt.Sprint(i.Self.Roles, len(orders), sealingKeys))
}
