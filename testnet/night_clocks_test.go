package testnet_test

import (
	"slices"
	"strings"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/officer"
	"example.org/hotline/testnet"
)

func init() {
	nightChecks = append(nightChecks, func() nightCheck { return wrongClockIsLoud{} },
		func() nightCheck { return oneClockDecidesNothing{} })
}

// clockNote is the time in which the clock of a party, or else the time of its log, was wrong.
type clockNote struct {
	party *party
	span
	by      hotline.Time            // in either direction
	stands  span                    // the log waits for the corrected clock
	size    uint64                  // of the log, when last seen
	written map[uint64]hotline.Time // the true time of the entries of that span, by index
}

// technicianWait is how long a wrong clock may take to page.
const technicianWait = 3 * minute

// misstartClock restarts a party of one node with a wrong clock, and later with a right one. A
// FLASH arrives while the log's time is ahead. The audit of such a night proves less, so odd seeds
// have none.
func (n *night) misstartClock(p *party) {
	peer := n.peerOf(p)
	if n.seed%2 == 1 || n.wrongClock != nil || len(p.seats) > 1 || peer.leader() == nil ||
		n.net.severed(p.code, peer.code) || p.failing.Swap(true) {
		return
	}
	skew := pick[hotline.Time](n.world, -45, -15, 15, 15, 45) * minute
	c := &clockNote{party: p, span: span{n.now(), forever}, by: max(skew, -skew),
		size: p.status(p.seats[0].running()).Size, written: map[uint64]hotline.Time{}}
	n.wrongClock, n.beforeSkip = c, c.dateEntries
	n.restartWithClock(p, skew)
	for n.now() < c.from+technicianWait && !c.pagedTechnician() {
		time.Sleep(time.Second)
		c.dateEntries()
	}
	n.flashToSleepers(peer, p)
	n.wait(n.minutes(1, 20))
	n.restartWithClock(p, 0)
	c.until = n.now() + max(skew, 0)
	c.stands = span{n.now(), c.until}
	p.failing.Store(false)
	n.flashToSleepers(peer, p)
}

func (n *night) restartWithClock(p *party, skew hotline.Time) {
	n.note("%s restarts with its clock %d minutes ahead", p.Code, skew/minute)
	n.wrongClock.dateEntries()
	p.down()
	p.stop(p.seats[0], false)
	p.skew.Store(int64(skew))
	p.start(p.seats[0])
	for p.leader() == nil {
		time.Sleep(time.Second)
	}
	time.Sleep(settle)
}

func (n *night) flashToSleepers(from, p *party) {
	delete(n.asleep, from)
	n.write(from, hotline.KindText, "", officer.Answers{"to": {string(p.Code)}, "precedence": {"FLASH"}, "status": {"ACTUAL"}})
	n.asleep[p] = max(n.asleep[p], n.now()+n.minutes(15, 40))
	n.note("%s lets its desk wait until %s", p.Code, clockTime(n.asleep[p]))
}

func (c *clockNote) dateEntries() {
	p := c.party
	if node := p.seats[0].running(); node != nil && p.w.now() <= c.until+minute {
		for size := p.status(node).Size; c.size < size; c.size++ {
			c.written[c.size] = p.w.now()
		}
	}
}

// affects reports whether a party's times were wrong during a span. c may be nil.
func (c *clockNote) affects(p *party, s span) bool {
	return c != nil && c.party == p && s.overlaps(span{c.from, c.until + 2*minute})
}

// trueLog returns a party's log with the times at which its entries were really written.
func (n *night) trueLog(p *party) []testnet.Logged {
	log := slices.Clone(n.logs[p.Code])
	if c := n.wrongClock; c != nil && c.party == p {
		for i, at := range c.written {
			e := *log[i].Entry
			e.Time, log[i].Entry = at, &e
		}
	}
	return log
}

// allowForRestarts postpones an item whose age a node had to take from a wrong time in its log.
func (r *partyRecord) allowForRestarts(it *item) {
	c, due := r.n.wrongClock, it.due
	for _, l := range r.leaders {
		if arose := min(it.open.from, max(it.made, it.subject.Header.Issued)); arose <= l.from &&
			c.affects(r.party, span{arose, l.from}) {
			it.due = max(due, l.from) + c.by
		}
	}
}

// checkRepeated checks that the default ladder pages again within a minute for a FLASH that arrives
// while the log's time stands still.
func (r *partyRecord) checkRepeated(it *item) []breach {
	c, s := r.n.wrongClock, span{it.open.from + 20*second, it.open.from + minute + slack}
	if it.sort != toAcknowledge || it.precedence != hotline.Flash || !c.affects(r.party, s) ||
		it.open.from < c.stands.from || min(it.open.until, c.stands.until) < s.until || !r.couldPage(s) ||
		slices.ContainsFunc(r.n.rotas, func(x rotaNote) bool { return x.party == r.party && x.since < s.until }) ||
		r.lastPageOf("page", it, s.until) >= s.from {
		return nil
	}
	return []breach{{"silence after a clock was corrected", r.party, s.until, "no page was repeated for " + it.String()}}
}

func (c *clockNote) pagedTechnician() bool {
	c.party.mu.Lock()
	defer c.party.mu.Unlock()
	return slices.ContainsFunc(c.party.pages, func(x sentPage) bool {
		return x.at <= c.from+technicianWait && strings.Contains(x.Duty, "clock-contradicted")
	})
}

// wrongClockIsLoud checks that a clock which all peers contradict pages the technician.
type wrongClockIsLoud struct{}

func (wrongClockIsLoud) step(n *night) {
	if n.wrongClock != nil {
		n.wrongClock.dateEntries()
	}
}

func (wrongClockIsLoud) judge(n *night) []breach {
	c := n.wrongClock
	if c == nil || c.pagedTechnician() || n.wasMute(c.party.seats[0].cfg.Node, span{c.from, c.from + technicianWait}) {
		return nil
	}
	return []breach{{"silence about a wrong clock", c.party, c.from + technicianWait, "no technician was paged"}}
}

// electWrongClock restarts a group of three, of which one node has a wrong clock and is the first
// to call an election. One FLASH waits for that election, and another follows it.
func (n *night) electWrongClock(*party) {
	p := n.parties[0]
	if len(p.seats) == 1 || p.leader() == nil || p.failing.Swap(true) {
		return
	}
	peer, odd, from := n.peerOf(p), pick(n.world, p.seats...), n.now()
	usual := odd.cfg.Group
	odd.skew = pick(n.world, -time.Hour, -time.Hour, -3*time.Minute, time.Hour, 24*time.Hour)
	n.note("%s restarts, with the clock of %s %v ahead", p.Code, odd.cfg.Node, odd.skew)
	p.down()
	for _, s := range p.seats {
		p.stop(s, false)
	}
	odd.cfg.Group.Heartbeat.Duration /= 2
	odd.cfg.Group.Election.Duration /= 2
	time.Sleep(20 * time.Second) // a slow leader would date the FLASH before this
	n.flashToSleepers(peer, p)
	for _, s := range p.seats {
		p.start(s)
	}
	time.Sleep(wary)
	n.flashToSleepers(peer, p)
	n.wait(n.minutes(1, 12))

	n.note("%s restarts with a right clock", odd.cfg.Node)
	if odd == p.leader() {
		p.down()
	}
	p.stop(odd, false)
	odd.skew, odd.cfg.Group = 0, usual
	p.start(odd)
	time.Sleep(wary)
	n.oddClocks = append(n.oddClocks, span{from, n.now()})
	p.failing.Store(false)
}

func (n *night) hadOddClock(p *party, s span) bool {
	return p == n.parties[0] && slices.ContainsFunc(n.oddClocks, s.overlaps)
}

// oneClockDecidesNothing checks that the wrong clock of one node in three dates no entry, and makes
// no page say OVERDUE.
type oneClockDecidesNothing struct{}

func (oneClockDecidesNothing) step(*night) {}

func (oneClockDecidesNothing) judge(n *night) (list []breach) {
	p := n.parties[0]
	for _, e := range n.logs[p.Code] {
		if st := e.Statement; st != nil && st.Header.Kind.Rules().Class == hotline.ByOfficers {
			if at := st.Header.Issued; n.hadOddClock(p, span{at, at + 1}) && e.Entry.Time < at-5*second {
				list = append(list, breach{"a slow clock dates the log", p, at,
					describe(st) + " is logged at " + clockTime(e.Entry.Time)})
			}
		}
	}
	for _, x := range p.pages {
		if x.wakes() && x.Overdue && n.hadOddClock(p, span{x.at, x.at + 1}) && x.Due.UnixMilli() > int64(x.at+5*second) {
			list = append(list, breach{"a fast clock pages early", p, x.at, x.Summary})
		}
	}
	return list
}
