package node

import (
	"testing"
	"time"

	"example.org/hotline/hotline"
)

// Promise: only a limited number of offered directories is remembered.
func TestOffersHaveALimit(t *testing.T) {
	o := offeredDirectories{at: map[directoryOffer]time.Time{}}
	for n := range uint64(maxOfferedDirectories - 1) {
		o.at[directoryOffer{"XB", "XC", n}] = time.Now().Add(time.Hour) // does not expire during the test
	}
	for _, to := range []hotline.Party{"XD", "XE"} {
		o.add(to, new(hotline.SignedDirectory))
		if len(o.at) != maxOfferedDirectories {
			t.Errorf("%d offers are remembered", len(o.at))
		}
	}
}
