package pager

import (
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/ops/node/internal/attention"
)

// IsWaived reports whether a page that the ledger asks for goes to nobody. Either our party can no
// longer sign what would end it, or its peer has lost the case and an officer has telephoned about
// that.
func (pg *Pager) IsWaived(e *ledger.Effect) (is bool) {
	if e.Duty != 0 && e.Duty.Owned() {
		pg.Store.View(func(st *ledger.State) { is = attention.IsBarred(st, e.Duty, pg.Now()) })
		return is
	}
	if !e.Duty.AwaitsReport() || pg.Shared == nil {
		return false
	}
	shared, d := pg.Shared(), dutyOf(e)
	if len(shared.LossCalls) > 0 {
		pg.Store.View(func(st *ledger.State) { is = shared.IsWaived(st, d, pg.Now()) })
	}
	return is
}

// dutyOf returns what a page says of its duty.
func dutyOf(e *ledger.Effect) *ledger.Duty {
	return &ledger.Duty{Class: e.Duty, Subject: e.ID, Peer: e.Peer, Case: e.Case}
}

// openPages returns the ledger's open pages without the waived ones. One whose intent is logged
// stays until its result is logged too.
func (pg *Pager) openPages(now hotline.Time) (list []ledger.Paging) {
	var all []ledger.Paging
	pg.Store.View(func(st *ledger.State) { all = st.Pagings(now) })
	for _, p := range all {
		switch {
		case !pg.IsWaived(&p.Page):
			list = append(list, p)
		case p.Stage == ledger.PageTry || p.Stage == ledger.PageBreak:
			p.Stage = ledger.PageBreak
			list = append(list, p)
		}
	}
	return list
}
