package ledger

import (
	"testing"

	"example.org/hotline/hotline"
)

// Promise: an id that comes again after it has expired is remembered for its new time, and every
// other id for its own, also after a restart. Otherwise a statement could be accepted twice.
func TestExpiredIDIsRememberedAnew(t *testing.T) {
	again, other := hotline.ID{1}, hotline.ID{2}
	live := newExpiringIDSet(recent{again, 1, 10}, recent{other, 2, 20})
	live.add(again, 3, 11, 30)
	live.add(other, 4, 20, 40) // it is still remembered, so it keeps its entry
	live.evictExpired(20)
	for name, set := range map[string]recents{"live": live, "restored": newExpiringIDSet(live.queue...)} {
		for id, want := range map[hotline.ID]uint64{again: 3, other: 2} {
			if index, ok := set.find(id, 20); !ok || index != want {
				t.Errorf("%s: id %s is at entry %d, want %d; remembered: %v", name, id.Short(), index, want, ok)
			}
		}
	}
}

// Promise: expired ids leave the memory and the snapshot, so that neither grows with the years.
func TestExpiredIDsAreEvicted(t *testing.T) {
	s := New()
	pair := s.getOrCreatePair("XB")
	sets := map[string]*recents{"submitted": &s.ownRecent, "accepted": &pair.Seen, "delivered": &pair.Done}
	for _, set := range sets {
		set.add(hotline.ID{1}, 1, 0, 10)
		set.add(hotline.ID{2}, 2, 0, 11)
	}
	s.evictExpired(11)
	for name, set := range sets {
		if len(set.at) != 1 || len(set.queue) != 1 {
			t.Errorf("%s: %d ids are kept and %d queued, want 1", name, len(set.at), len(set.queue))
		}
	}
}
