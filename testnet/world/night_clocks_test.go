package world

import (
	"slices"
	"strings"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/officer/form"
	"example.org/hotline/testnet/invariants"
)

func init() {
	nightChecks = append(nightChecks, func() nightCheck { return wrongClockIsLoud{} },
		func() nightCheck { return oneClockDecidesNothing{} })
}

// clockNote is the time in which the clock of a party, or else the time of its log, was wrong.
type clockNote struct {
	party *Party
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
func (n *night) misstartClock(p *Party) {
	peer := n.peerOf(p)
	if n.seed%2 == 1 || n.wrongClock != nil || len(p.Seats) > 1 || peer.Leader() == nil ||
		n.Net.Severed(p.Subnet, peer.Subnet) || p.Failing.Swap(true) {
		return
	}
	skew := pick[hotline.Time](n.World, -45, -15, 15, 15, 45) * minute
	c := &clockNote{party: p, span: span{n.Now(), forever}, by: max(skew, -skew),
		size: p.Status(p.Seats[0].Running()).Size, written: map[uint64]hotline.Time{}}
	n.wrongClock, n.BeforeSkip = c, c.dateEntries
	n.restartWithClock(p, skew)
	for n.Now() < c.from+technicianWait && !c.pagedTechnician() {
		time.Sleep(time.Second)
		c.dateEntries()
	}
	n.flashToSleepers(peer, p)
	n.wait(n.minutes(1, 20))
	n.restartWithClock(p, 0)
	c.until = n.Now() + max(skew, 0)
	c.stands = span{n.Now(), c.until}
	p.Failing.Store(false)
	n.flashToSleepers(peer, p)
}

func (n *night) restartWithClock(p *Party, skew hotline.Time) {
	n.note("%s restarts with its clock %d minutes ahead", p.Code, skew/minute)
	n.wrongClock.dateEntries()
	p.Down()
	p.Stop(p.Seats[0], false)
	p.Skew.Store(int64(skew))
	p.Start(p.Seats[0])
	for p.Leader() == nil {
		time.Sleep(time.Second)
	}
	time.Sleep(Settle)
}

func (n *night) flashToSleepers(from, p *Party) {
	delete(n.asleep, from)
	n.write(from, hotline.KindText, "", form.Answers{"to": {string(p.Code)}, "precedence": {"FLASH"}, "status": {"ACTUAL"}})
	n.asleep[p] = max(n.asleep[p], n.Now()+n.minutes(15, 40))
	n.note("%s lets its desk wait until %s", p.Code, clockTime(n.asleep[p]))
}

func (c *clockNote) dateEntries() {
	p := c.party
	if node := p.Seats[0].Running(); node != nil && p.World.Now() <= c.until+minute {
		for size := p.Status(node).Size; c.size < size; c.size++ {
			c.written[c.size] = p.World.Now()
		}
	}
}

// affects reports whether a party's times were wrong during a span. c may be nil.
func (c *clockNote) affects(p *Party, s span) bool {
	return c != nil && c.party == p && s.overlaps(span{c.from, c.until + 2*minute})
}

// trueLog returns a party's log with the times at which its entries were really written.
func (n *night) trueLog(p *Party) []invariants.Logged {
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
	for _, l := range r.Leaders {
		if arose := min(it.open.from, max(it.made, it.subject.Header.Issued)); arose <= l.From &&
			c.affects(r.Party, span{arose, l.From}) {
			it.due = max(due, l.From) + c.by
		}
	}
}

// checkRepeated checks that the default ladder pages again within a minute for a FLASH that arrives
// while the log's time stands still.
func (r *partyRecord) checkRepeated(it *item) []breach {
	c, s := r.n.wrongClock, span{it.open.from + 20*second, it.open.from + minute + slack}
	if it.sort != toAcknowledge || it.precedence != hotline.Flash || !c.affects(r.Party, s) ||
		it.open.from < c.stands.from || min(it.open.until, c.stands.until) < s.until || !r.couldPage(s) ||
		slices.ContainsFunc(r.n.rotas, func(x rotaNote) bool { return x.party == r.Party && x.since < s.until }) ||
		r.lastPageOf("page", it, s.until) >= s.from {
		return nil
	}
	return []breach{{"silence after a clock was corrected", r.Party, s.until, "no page was repeated for " + it.String()}}
}

func (c *clockNote) pagedTechnician() bool {
	return slices.ContainsFunc(c.party.PagesSoFar(), func(x SentPage) bool {
		return x.At <= c.from+technicianWait && strings.Contains(x.Duty, "clock-contradicted")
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
	if c == nil || c.pagedTechnician() || n.wasMute(c.party.Seats[0].Config.Node, span{c.from, c.from + technicianWait}) {
		return nil
	}
	return []breach{{"silence about a wrong clock", c.party, c.from + technicianWait, "no technician was paged"}}
}

// electWrongClock restarts a group of three, of which one node has a wrong clock and is the first
// to call an election. One FLASH waits for that election, and another follows it.
func (n *night) electWrongClock(*Party) {
	p := n.Parties[0]
	if len(p.Seats) == 1 || p.Leader() == nil || p.Failing.Swap(true) {
		return
	}
	peer, odd, from := n.peerOf(p), pick(n.World, p.Seats...), n.Now()
	usual := odd.Config.Group
	odd.Skew = pick(n.World, -time.Hour, -time.Hour, -3*time.Minute, time.Hour, 24*time.Hour)
	n.note("%s restarts, with the clock of %s %v ahead", p.Code, odd.Config.Node, odd.Skew)
	p.Down()
	for _, s := range p.Seats {
		p.Stop(s, false)
	}
	odd.Config.Group.Heartbeat.Duration /= 2
	odd.Config.Group.Election.Duration /= 2
	time.Sleep(20 * time.Second) // a slow leader would date the FLASH before this
	n.flashToSleepers(peer, p)
	for _, s := range p.Seats {
		p.Start(s)
	}
	time.Sleep(Wary)
	n.flashToSleepers(peer, p)
	n.wait(n.minutes(1, 12))

	n.note("%s restarts with a right clock", odd.Config.Node)
	if odd == p.Leader() {
		p.Down()
	}
	p.Stop(odd, false)
	odd.Skew, odd.Config.Group = 0, usual
	p.Start(odd)
	time.Sleep(Wary)
	n.oddClocks = append(n.oddClocks, span{from, n.Now()})
	p.Failing.Store(false)
}

func (n *night) hadOddClock(p *Party, s span) bool {
	return p == n.Parties[0] && slices.ContainsFunc(n.oddClocks, s.overlaps)
}

// oneClockDecidesNothing checks that the wrong clock of one node in three dates no entry, and makes
// no page say OVERDUE.
type oneClockDecidesNothing struct{}

func (oneClockDecidesNothing) step(*night) {}

func (oneClockDecidesNothing) judge(n *night) (list []breach) {
	p := n.Parties[0]
	for _, e := range n.logs[p.Code] {
		if st := e.Statement; st != nil && st.Header.Kind.Rules().Class == hotline.ByOfficers {
			if at := st.Header.Issued; n.hadOddClock(p, span{at, at + 1}) && e.Entry.Time < at-5*second {
				list = append(list, breach{"a slow clock dates the log", p, at,
					describe(st) + " is logged at " + clockTime(e.Entry.Time)})
			}
		}
	}
	for _, x := range p.Pages {
		if wakes(x) && x.Overdue && n.hadOddClock(p, span{x.At, x.At + 1}) && x.Due.UnixMilli() > int64(x.At+5*second) {
			list = append(list, breach{"a fast clock pages early", p, x.At, x.Summary})
		}
	}
	return list
}
