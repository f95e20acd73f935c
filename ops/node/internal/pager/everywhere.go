package pager

import (
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/ops/node/page"
)

// A webhook, a mail relay and an on-call service all answer "queued", whether or not anybody will
// hear of it. So only a person ends an urgent page: if it has to be repeated, it goes over every
// channel, and then again for each rung and once a term.

// termSlack, in milliseconds, allows for repetitions that are not exactly on time.
const termSlack hotline.Time = 5000

// everywhereTimes holds, by index, the open pages that have gone over every channel.
type everywhereTimes map[uint64]struct{ everywhere, paged hotline.Time }

// isDue reports whether a page that begins now must go over every channel: if it never has, or its
// next repetition would be more than a term after it last did.
func (e everywhereTimes) isDue(index uint64, now, term hotline.Time) bool {
	x, known := e[index]
	due := !known || now < x.paged || now+(now-x.paged) > x.everywhere+term+termSlack
	if x.paged = now; due {
		x.everywhere = now
	}
	e[index] = x
	return due
}

// isUrgentAgain reports whether a page is urgent, and not the first about what it stands for.
func (p *openPage) isUrgentAgain() bool {
	return isUrgent(&p.notice) && (p.Repeat > 0 || p.notice.Rung > 1 || p.notice.Overdue || p.reminds)
}

// keep forgets the pages that have ended.
func (e everywhereTimes) keep(open map[uint64]bool) {
	for index := range e {
		if !open[index] {
			delete(e, index)
		}
	}
}

func isUrgent(n *page.Notice) bool {
	return hotline.Urgency{Status: n.Status, Precedence: n.Precedence}.IsUrgent()
}

// term returns the convention's time to acknowledge a statement of the notice's precedence.
func (pg *Pager) term(n *page.Notice) (term hotline.Time) {
	pg.Store.View(func(s *ledger.State) {
		if c := s.Convention(max(pg.Now(), s.Time())); c != nil {
			term = hotline.Time(c.Terms.Acknowledge.At(n.Precedence))
		}
	})
	return term
}
