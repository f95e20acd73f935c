package pager

import (
	"testing"

	"example.org/hotline/hotline"
)

// Promise: only an observed attack out of our networks pages, and only once.
func TestOnlyNewStrongHitsPage(t *testing.T) {
	hits := []hotline.Hit{
		{Key: "inbound", Direction: hotline.HitInbound, Evidence: hotline.HitObserved, Nature: hotline.HitAttack},
		{Key: "listed", Direction: hotline.HitOutbound, Evidence: hotline.HitListed, Nature: hotline.HitAttack},
		{Key: "abused", Direction: hotline.HitOutbound, Evidence: hotline.HitObserved, Nature: hotline.HitReflector},
		{Key: "strong", Direction: hotline.HitOutbound, Evidence: hotline.HitObserved, Nature: hotline.HitAttack},
	}
	keys, news := hitsWorthPaging(hits, nil)
	if _, again := hitsWorthPaging(hits, keys); len(keys) != 1 || !keys["strong"] || !news || again {
		t.Errorf("strong: %v, new: %v, new again: %v", keys, news, again)
	}
}
