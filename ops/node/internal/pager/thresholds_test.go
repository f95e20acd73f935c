package pager

import (
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/ledger"
)

// Promise: five duties towards a peer, or fifty of our own, page one by one. With one more they get
// one page, and a further duty waits for the pause. The last that is left is paged as itself.
func TestWhereMergingBegins(t *testing.T) {
	for peer, most := range map[hotline.Party]int{"XB": 5, "": 50} {
		var open []ledger.Paging
		for i := range uint64(most + 2) {
			open = append(open, ledger.Paging{Stage: ledger.PageIntend, Page: ledger.Effect{Index: 1 + i, Peer: peer}})
		}
		var m MergedPages
		for _, step := range []struct{ duties, pages, standsFor int }{
			{most, most, 0}, {most + 1, 1, most + 1}, {most + 2, 0, most + 2}, {1, 0, 0},
		} {
			pages := 0
			m.StartDuePages(open[:step.duties], 1, func(*ledger.Paging) bool {
				pages++
				return true
			})
			if count := m.MergedCount(&open[0]); pages != step.pages || count != step.standsFor {
				t.Errorf("peer %q, %+v: %d pages, which stand for %d", peer, step, pages, count)
			}
		}
	}
}
