package world

import (
	"fmt"
	"slices"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/officer/form"
	"example.org/hotline/testnet/invariants"
)

func init() { nightChecks = append(nightChecks, func() nightCheck { return new(noPageIsGivenUp) }) }

// noPageIsGivenUp checks that no open page is left without a next attempt. The game can't see a
// node's plans, so it demands their result: a rung's page that the phone has not taken arrives
// there once the party has been free of faults for a while, whatever its status and precedence.
// The pages beyond the ladders are in no log. somebodyIsWoken checks the urgent ones among them.
type noPageIsGivenUp struct{ moments []moment }

// moment is a time by the game's clock, which skips, and by that of the nodes' timers, which does
// not.
type moment struct {
	at     hotline.Time
	timers time.Time
}

// A page must arrive when a party has been free of faults for both of these times.
const (
	calmByClock  = 15*minute + slack // the longest pause between two attempts
	calmByTimers = 2 * retryPause
)

// longOutage outlasts the first series of attempts, which no skip shortens.
const longOutage = 10 * time.Minute

// losePhoneForLong breaks the phone of a party with one node. A statement arrives whose next page
// is not due for hours.
func (n *night) losePhoneForLong() {
	p := n.Parties[1]
	seat := p.Seats[0]
	note := &nodeNote{seat.Config.Node, span{n.Now(), forever}}
	n.faults, n.mutes = append(n.faults, note), append(n.mutes, note)
	n.note("on %s, %s %s for %v", note.node, PhoneChannel, Refuses, longOutage)
	seat.BreakChannel(PhoneChannel, Refuses)
	n.write(n.Parties[0], hotline.KindText, "",
		form.Answers{"to": {string(p.Code)}, "precedence": {"ROUTINE"}, "status": {"ACTUAL"}})
	time.Sleep(longOutage)
	seat.BreakChannel(PhoneChannel, Works)
	note.until = n.Now()
	time.Sleep(time.Second)
	n.step()
	time.Sleep(calmByTimers)
}

func (c *noPageIsGivenUp) step(n *night) { c.moments = append(c.moments, moment{n.Now(), time.Now()}) }

func (c *noPageIsGivenUp) judge(n *night) (list []breach) {
	for _, p := range n.Parties {
		r := n.recordOf(p)
		for _, x := range r.loggedPages() {
			calm, found := c.calmWithin(r, x.open)
			if !found || x.isExcused(r) {
				continue
			}
			for _, officer := range x.officers {
				if !x.hasArrived(r, officer, calm.until) {
					text := fmt.Sprintf("the phone has worked since %s, but %s never got the page of %s for the duty to %s (%s)",
						clockTime(calm.from), officer, clockTime(x.open.from), x.rung.Duty, x.rung.Subject.Short())
					list = append(list, breach{"a page is given up", p, calm.until, text})
				}
			}
		}
	}
	return list
}

// calmWithin returns the first part of s in which a party was free of faults for long enough.
func (c *noPageIsGivenUp) calmWithin(r *partyRecord, s span) (calm span, found bool) {
	for i, first := range c.moments {
		for _, last := range c.moments[i:] {
			calm = span{first.at, last.at}
			isLong := last.at-first.at >= calmByClock && last.timers.Sub(first.timers) >= calmByTimers
			if isLong && s.from <= calm.from && calm.until <= s.until && r.wasFreeOfFaults(calm) {
				return calm, true
			}
		}
	}
	return span{}, false
}

func (r *partyRecord) wasFreeOfFaults(s span) bool {
	hadAnyFault := func(seat *Seat) bool { return hadFault(r.n.faults, seat.Config.Node, s) }
	return r.couldPage(s) && !slices.ContainsFunc(r.Seats, hadAnyFault)
}

// loggedPage is a rung's first page, or one of its repeats.
type loggedPage struct {
	rung     *hotline.Due
	officers []string
	open     span // until the next repeat, the next rung, or the end of the duty
}

// loggedPages returns the pages whose intent is in the party's log.
func (r *partyRecord) loggedPages() (list []loggedPage) {
	log := r.n.logs[r.Code]
	for i, e := range log {
		intent, ok := e.Content.(*hotline.Page)
		if !ok || !intent.Intent() {
			continue
		}
		x := loggedPage{rung: log[intent.Due].Content.(*hotline.Due)}
		for _, route := range intent.Routes {
			x.officers = append(x.officers, route.Targets...)
		}
		x.open = span{e.Entry.Time, min(r.endOfDuty(x.rung, e.Entry.Time), x.replacedAt(intent, log[i+1:]))}
		list = append(list, x)
	}
	return list
}

// endOfDuty returns when the duty ended that a rung was for at a time, or 0 if none was open.
func (r *partyRecord) endOfDuty(rung *hotline.Due, at hotline.Time) hotline.Time {
	for _, o := range r.duties {
		isOfRung := o.Class == rung.Duty && o.Subject == rung.Subject && o.Peer == rung.Peer
		if open := openSpan(o); isOfRung && open.from <= at && at < open.until {
			subject, _ := r.find(o.Subject)
			it := &item{duty: o.Class, subject: subject, peers: []hotline.Party{o.Peer}, open: open}
			r.endWithVisit(it)
			return min(it.open.until, r.revised(o))
		}
	}
	return 0
}

// replacedAt returns the time of the next repeat or rung among the later entries.
func (x *loggedPage) replacedAt(intent *hotline.Page, later []invariants.Logged) hotline.Time {
	for _, e := range later {
		switch c := e.Content.(type) {
		case *hotline.Page:
			if c.Due == intent.Due && c.Intent() {
				return e.Entry.Time
			}
		case *hotline.Due:
			if c.Duty == x.rung.Duty && c.Subject == x.rung.Subject && c.Peer == x.rung.Peer {
				return e.Entry.Time
			}
		}
	}
	return forever
}

// isExcused reports whether the phone may have dropped the page, or its times in the log are wrong.
func (x *loggedPage) isExcused(r *partyRecord) bool {
	return hadFault(r.n.drops, r.Seats[0].Config.Node, x.open) || r.n.wrongClock.affects(r.Party, x.open)
}

// hasArrived reports whether the phone took the page from any node until a time. In a flood, one
// that counts the waiting duties stands for it.
func (x *loggedPage) hasArrived(r *partyRecord, officer string, until hotline.Time) bool {
	return slices.ContainsFunc(r.Pages, func(sent SentPage) bool {
		isSame := sent.Statement == x.rung.Subject.String() && slices.Contains(sent.Targets, officer)
		return wakes(sent) && sent.Server == ChannelServers[PhoneChannel] &&
			x.open.from-slack <= sent.At && sent.At <= until &&
			sent.Peer == x.rung.Peer && sent.Office == x.rung.Office && sent.Duty == x.rung.Duty.String() &&
			(isSame || sent.Waiting > 1)
	})
}
