package sensors

import (
	"crypto/sha256"
	"fmt"

	"example.org/hotline/hotline"
)

// queuedHits remembers what triage was shown of each hit that may still grow. The group ignores a
// hit once it is adopted or dismissed, so a harmless probe would otherwise hide its source's real
// attack until the hit's window ends.
type queuedHits map[string]queuedHit

type queuedHit struct {
	key   string // under which the group knows the hit
	rules uint64 // how many had matched when it last waited in triage
}

// keyFor returns the key under which a hit is submitted. A settled hit gets a new one if further
// rules have matched since, and so waits in triage again. After a restart that is assumed of every
// settled hit with several rules.
func (q queuedHits) keyFor(h *hotline.Hit, isSettled func(key string) bool) string {
	last, known := q[h.Key]
	if !known {
		if len(q) >= hotline.MaxTriage+hotline.MaxSettledHits {
			clear(q)
		}
		last = queuedHit{h.Key, 1}
	}
	rules := uint64(len(h.Signatures))
	if rules >= hotline.MaxHitSignatures {
		rules += h.Count // the list is full, so any further event may be of a new rule
	}
	if isSettled(last.key) && rules > last.rules {
		// Every node that follows the same file derives the same key.
		last.key = fmt.Sprintf("%x", sha256.Sum256(fmt.Appendf(nil, "%s/%d", h.Key, rules)))
	}
	q[h.Key] = queuedHit{last.key, rules}
	return last.key
}
