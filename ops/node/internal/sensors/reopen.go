package sensors

import (
	"crypto/sha256"
	"fmt"
	"slices"

	"example.org/hotline/hotline"
)

// queuedHits remembers what triage was shown of each hit that may still grow. The group ignores a
// hit once it is adopted or dismissed, so a harmless probe would otherwise hide its source's real
// attack, or its next victim, until the hit's window ends.
type queuedHits map[string]queuedHit

type queuedHit struct {
	key     string // under which the group knows the hit
	extent  uint64 // when it last waited in triage
	victims int    // how many it listed then
	settled int    // how many it listed when it was last adopted or dismissed
}

// extentOf returns a number that grows with each new rule and each new victim of a hit, and is 1
// for one of each. Where a list is full, any further event may be a new one.
func extentOf(h *hotline.Hit) uint64 {
	extent := uint64(len(h.Signatures))
	// A hit that sums up a party's traffic against us gains targets all the time.
	if h.ToTotal > 1 && h.SeenFrom() == nil {
		extent += uint64(h.ToTotal - 1)
	}
	if len(h.Signatures) >= hotline.MaxHitSignatures || h.ToTotal >= hotline.MaxHitTotal && h.SeenFrom() == nil {
		extent += h.Count
	}
	return extent
}

// keyFor returns the key under which a hit is submitted. A settled hit gets a new one if it has
// further rules or victims since, and so waits in triage again. After a restart that is assumed of
// every settled hit with several. The new victims move to the front of h.To, which lists show.
func (q queuedHits) keyFor(h *hotline.Hit, isSettled func(key string) bool) string {
	last, known := q[h.Key]
	if !known {
		if len(q) >= hotline.MaxTriage+hotline.MaxSettledHits {
			clear(q)
		}
		last = queuedHit{key: h.Key, extent: 1, victims: 1}
	}
	extent := extentOf(h)
	if isSettled(last.key) && extent > last.extent {
		// Every node that follows the same file derives the same key.
		last.key = fmt.Sprintf("%x", sha256.Sum256(fmt.Appendf(nil, "%s/%d", h.Key, extent)))
		last.settled = last.victims
	}
	last.extent, last.victims = extent, len(h.To)
	q[h.Key] = last
	if n := last.settled; n < len(h.To) {
		h.To = slices.Concat(h.To[n:], h.To[:n])
	}
	return last.key
}
