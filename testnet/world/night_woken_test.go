package world

import (
	"cmp"
	"encoding/hex"
	"fmt"
	"slices"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/testnet/invariants"
)

func init() { nightChecks = append(nightChecks, func() nightCheck { return new(somebodyIsWoken) }) }

// somebodyIsWoken checks that an urgent item pages somebody who can act once a term, stands above
// what is less urgent, and pages no more when it has ended.
type somebodyIsWoken struct{ screens []*screen }

const (
	// slack is how late a page may be, and how long a party must have been able to page. It allows
	// for one skip, and for the minute in which pages merge.
	slack    = 150 * second
	takenFor = 4 * hour
)

func (c *somebodyIsWoken) step(n *night) {
	p := pick(n.World, n.Parties...)
	n.as(p, pick(n.World, deskPosts...), "look at Now", func(d *atDesk) error {
		s, err := d.screen()
		if err == nil {
			c.screens = append(c.screens, s)
		}
		return err
	})
}

func (c *somebodyIsWoken) judge(n *night) (list []breach) {
	for _, p := range n.Parties {
		r := n.recordOf(p)
		for _, it := range r.items {
			if urgent(it.precedence) {
				list = slices.Concat(list, r.checkPaged(it), r.checkRepeated(it), r.checkPagedPastDrops(it))
			}
		}
		list = slices.Concat(list, r.checkRungs(), r.checkPagesStop())
		for _, s := range c.screens {
			if s.party == p && !n.wrongClock.affects(p, s.span) && !n.hadOddClock(p, s.span) {
				list = append(list, r.checkScreen(s)...)
			}
		}
	}
	return list
}

// wakes reports whether a page asks officers to act on an item of this check, and not technicians,
// the director (see notesStayHome) or nobody.
func wakes(x SentPage) bool {
	return !slices.Contains([]string{"over", "channel-test", "channel-fault", "not-ready", directorEvent}, x.Event)
}

// atLeast reports whether a page is an ACTUAL one of an urgent precedence, or of a higher one.
func atLeast(x SentPage, p hotline.Precedence) bool {
	return wakes(x) && x.Status == "ACTUAL" && (x.Precedence == "FLASH" || x.Precedence == p.String())
}

// The allowances of this check are the conditions of the README's guarantee 7: a running node with
// a working channel, a person who ends an item (taken), parties that take part (endWithVisit), and
// right clocks (allowForRestarts). A leap is none: the game has stopped the nodes' timers.

// couldPage reports whether the party had a leader all the time, and any running node with a
// working waking channel.
func (r *partyRecord) couldPage(s span) bool { return r.couldPageUnless(r.n.wasMute, s) }

func (r *partyRecord) couldPageUnless(wasMute func(node string, s span) bool, s span) bool {
	leaderless := func(o Outage) bool { return s.overlaps(span{o.From, cmp.Or(o.To, forever)}) }
	return !slices.ContainsFunc(r.Outages, leaderless) && r.hadPagingNode(wasMute, s.from, s)
}

// survivorCouldPage reports whether the party had no leader all the time, but a node from before
// with a working waking channel. That waits a minute for a leader.
func (r *partyRecord) survivorCouldPage(s span) bool {
	return slices.ContainsFunc(r.Outages, func(o Outage) bool {
		return o.From+minute <= s.from && s.until <= o.To && r.hadPagingNode(r.n.wasMute, o.From-second, s)
	})
}

// hadPagingNode reports whether some node ran from since to the end of s, and was not mute in s.
func (r *partyRecord) hadPagingNode(wasMute func(node string, s span) bool, since hotline.Time, s span) bool {
	ran := func(x Run) bool { return x.From <= since && s.until <= cmp.Or(x.To, forever) }
	return !slices.ContainsFunc(r.n.leaps, s.overlaps) && slices.ContainsFunc(r.Seats, func(seat *Seat) bool {
		return slices.ContainsFunc(seat.Runs, ran) && !wasMute(seat.Config.Node, s)
	})
}

// taken returns the times for which officers have taken an item that exists since a time.
func (r *partyRecord) taken(it *item, since hotline.Time) (list []span) {
	for _, t := range r.n.takes {
		if it.waitsForPeer() && t.party == r.Party && t.peer == it.peers[0] && since <= t.at {
			s := span{t.at, t.at + takenFor}
			if it.duty == 0 {
				s.until = forever // no answer of the peer could end it
			}
			list = append(list, s)
		}
	}
	return list
}

// lastPage returns the time of the last page until t that covers an item, or 0.
func (r *partyRecord) lastPage(it *item, t hotline.Time) hotline.Time { return r.lastPageOf("", it, t) }

// lastPageOf is lastPage for one event, or for any if that is "".
func (r *partyRecord) lastPageOf(event string, it *item, t hotline.Time) (last hotline.Time) {
	for _, x := range r.Pages {
		if x.At <= t && (event == "" || x.Event == event) && atLeast(x, it.precedence) && slices.Contains(it.peers, x.Peer) &&
			slices.ContainsFunc(x.Targets, func(o string) bool { return it.canAct(o, x.At) || it.canAct(o, x.At-slack) }) {
			last = x.At
		}
	}
	return last
}

func (r *partyRecord) checkPaged(it *item) []breach {
	term := max(hotline.Time(r.n.terms.Acknowledge.At(it.precedence)), minute)
	taken := r.taken(it, it.made)
	until := min(it.open.until, r.n.End)
	if len(taken) > 0 && it.pagesOnce() {
		until = min(until, taken[0].from)
	}
	for t := it.due + slack; t < until; t += 10 * second {
		recent := span{t - slack, t}
		if !r.couldPage(recent) && (it.pagesOnce() || !r.survivorCouldPage(recent)) ||
			slices.ContainsFunc(taken, recent.overlaps) {
			continue
		}
		oldest := t - term - slack
		if begin := it.open.from - second; it.pagesOnce() {
			oldest = min(oldest, begin) // another page about the peer may stand for it during one term
		} else if it.duty == 0 {
			oldest = max(oldest, begin) // it pages at once
		}
		if hadFault(r.n.drops, r.Seats[0].Config.Node, span{min(oldest, t-term-slack), t}) {
			continue // see checkPagedPastDrops
		}
		if last := r.lastPage(it, t); last < oldest {
			text := "nobody who can act was paged for " + it.String()
			if last >= it.open.from {
				text += " after " + clockTime(last)
			}
			return []breach{{"silence about " + it.sort, r.Party, t, text}}
		}
	}
	return nil
}

// checkPagedPastDrops checks that an item which pages again reaches somebody once a term, although
// the first channel drops what it accepts.
func (r *partyRecord) checkPagedPastDrops(it *item) []breach {
	term := max(hotline.Time(r.n.terms.Acknowledge.At(it.precedence)), minute)
	taken := r.taken(it, it.made)
	for t := it.due + term + slack; t < min(it.open.until, r.n.End) && !it.pagesOnce(); t += 10 * second {
		s := span{t - term - slack, t}
		if hadFault(r.n.drops, r.Seats[0].Config.Node, s) && r.couldPageUnless(r.n.allChannelsFailed, s) &&
			!slices.ContainsFunc(taken, s.overlaps) && r.lastPage(it, t) < s.from {
			return []breach{{"silence behind a queue", r.Party, t, "the second channel got no page for " + it.String()}}
		}
	}
	return nil
}

// checkRungs checks that each rung of an urgent item pages its people, whatever was taken. Only
// the first may be lost in a channel that drops it.
func (r *partyRecord) checkRungs() (list []breach) {
	paged := map[*item]bool{}
	for _, e := range r.n.logs[r.Code] {
		rung, ok := e.Content.(*hotline.Due)
		if !ok || len(rung.Targets) == 0 {
			continue
		}
		around := span{rung.Due - slack, rung.Due + slack}
		i := slices.IndexFunc(r.items, func(it *item) bool {
			return it.duty == rung.Duty && it.subject.ID == rung.Subject && it.peers[0] == rung.Peer &&
				urgent(it.precedence) && around.until < min(it.open.until, r.n.End)
		})
		if i < 0 {
			continue
		}
		wasMute := r.n.wasMute
		if paged[r.items[i]] {
			wasMute = r.n.allChannelsFailed
		}
		// A slow clock dates a rung before its statement really came.
		if paged[r.items[i]] = true; !r.couldPageUnless(wasMute, around) ||
			r.n.wrongClock.affects(r.Party, span{around.from, max(around.until, r.items[i].open.from)}) {
			continue
		}
		it := *r.items[i]
		it.canAct = func(officer string, _ hotline.Time) bool { return slices.Contains(rung.Targets, officer) }
		if r.lastPage(&it, around.until) < around.from {
			list = append(list, breach{"silent rung", r.Party, around.until,
				fmt.Sprintf("%v were not paged at %s for %s", rung.Targets, clockTime(rung.Due), &it)})
		}
	}
	return list
}

// checkPagesStop checks that each urgent page has a reason.
func (r *partyRecord) checkPagesStop() (list []breach) {
	for _, x := range r.Pages {
		if atLeast(x, hotline.Immediate) && !r.isRung(&x) && !r.replacesRung(&x) && !r.tellsOfRemoval(&x) &&
			!slices.ContainsFunc(r.items, func(it *item) bool { return r.explains(it, &x) }) {
			list = append(list, breach{"needless page", r.Party, x.At,
				fmt.Sprintf("%v were paged for what has ended or is taken: %s", x.Targets, x.Summary)})
		}
	}
	return list
}

// isRung reports whether the log records a page, for a duty that was open.
func (r *partyRecord) isRung(x *SentPage) bool {
	log := r.n.logs[r.Code]
	return slices.ContainsFunc(log, func(e invariants.Logged) bool {
		intent, ok := e.Content.(*hotline.Page)
		if !ok || intent.Repeat != x.Repeat || !strings.HasPrefix(x.Key, hex.EncodeToString(intent.Key)) {
			return false
		}
		rung := log[intent.Due].Content.(*hotline.Due)
		subject, _ := r.find(rung.Subject)
		return subject != nil && subject.Header.Kind == hotline.KindRetract && rung.Duty >= hotline.DutySupplement ||
			slices.ContainsFunc(r.duties, func(o *invariants.Owed) bool {
				return o.Class == rung.Duty && o.Subject == rung.Subject && o.Peer == rung.Peer &&
					openSpan(o).overlaps(span{x.At - slack, x.At + second})
			})
	})
}

// replacesRung reports whether a page is for an open duty whose ladder the leader could not run.
func (r *partyRecord) replacesRung(x *SentPage) bool {
	recent := span{x.At - slack, x.At + slack}
	down := slices.ContainsFunc(r.Outages, func(o Outage) bool { return recent.overlaps(span{o.From, o.To}) })
	return slices.ContainsFunc(r.duties, func(o *invariants.Owed) bool {
		return o.Subject.String() == x.Statement && openSpan(o).overlaps(recent) &&
			(down || r.n.wrongClock.affects(r.Party, openSpan(o)) || r.mayStandIn(x, openSpan(o).from))
	})
}

// mayStandIn reports whether another node than a page's sender has had a fault since a time.
func (r *partyRecord) mayStandIn(x *SentPage, since hotline.Time) bool {
	return slices.ContainsFunc(r.Seats, func(s *Seat) bool {
		return s.Config.Node != x.Node && hadFault(r.n.faults, s.Config.Node, span{since - slack, x.At + second})
	})
}

// explains reports whether an item is a reason for a page that is no rung.
func (r *partyRecord) explains(it *item, x *SentPage) bool {
	recent := span{x.At - slack, x.At + second}
	misdated := r.n.wrongClock.affects(r.Party, span{it.open.from - slack, x.At})
	if misdated {
		recent.until += slack // the true time of an entry is noted after the act
	}
	switch {
	case !slices.Contains(it.peers, x.Peer) || x.Statement != "" && x.Statement != it.subject.ID.String(),
		!urgent(it.precedence) || it.precedence != hotline.Flash && x.Precedence == "FLASH",
		!recent.overlaps(span{it.open.from - second, it.lastsUntil}):
		return false
	case it.pagesOnce() && (r.followsSpare(x) || r.mayStandIn(x, it.open.from)), misdated: // a take does not outlast a wrong clock
		return true
	case it.pagesOnce():
		// It pages once, but a new leader can't know that its predecessor has done so. A page for
		// another reason does not tell the officers of it.
		last := r.lastPageOf(x.Event, it, recent.from)
		return last < it.open.from || slices.ContainsFunc(r.Leaders,
			func(l Leadership) bool { return l.From <= x.At && last < l.From })
	}
	return !slices.ContainsFunc(r.taken(it, it.open.from+second), func(s span) bool {
		// A call about other items does not cover one that was not late yet.
		return it.due+second < s.from && s.from <= recent.from && recent.until <= s.until
	})
}

// followsSpare reports whether another channel has taken this very page before. The officer's own
// channel is then tried further.
func (r *partyRecord) followsSpare(x *SentPage) bool {
	return slices.ContainsFunc(r.Pages, func(y SentPage) bool {
		return y.At < x.At && y.Key == x.Key && y.Repeat == x.Repeat && y.Server != x.Server
	})
}
