package world

import (
	"fmt"
	"slices"
	"time"

	"example.org/hotline/hotline"
)

// nodeNote is a time in which a node had some fault.
type nodeNote struct {
	node string
	span
}

func hadFault(notes []*nodeNote, node string, s span) bool {
	return slices.ContainsFunc(notes, func(m *nodeNote) bool { return m.node == node && m.overlaps(s) })
}

func (n *night) allChannelsFailed(node string, s span) bool { return hadFault(n.mutes, node, s) }

// wasMute reports whether a page that a node sent only once may have reached nobody.
func (n *night) wasMute(node string, s span) bool {
	return n.allChannelsFailed(node, s) || hadFault(n.drops, node, s)
}

// faultEnd draws the end of a fault. It lies before the quiet hour is over.
func (n *night) faultEnd() hotline.Time { return min(n.Now()+n.minutes(5, 90), n.begin+170*minute) }

// retryPause outlasts the longest pause between two attempts to page, which no skip shortens.
const retryPause = 65 * time.Second

// breakChannels breaks the first waking channel, or all, of one node or of all.
func (n *night) breakChannels(p *Party) {
	seats := p.Seats
	if n.Chance(50) {
		seats = []*Seat{pick(n.World, seats...)}
	}
	n.breakChannelsOf(p, seats, []string{PhoneChannel, SpareChannel}[:1+n.Roll(2)])
}

// muteLeader breaks every channel of a leader whose followers have theirs. A FLASH arrives.
func (n *night) muteLeader(*Party) {
	p := n.Parties[0]
	if leader := p.Leader(); leader != nil && len(p.Seats) > 1 {
		n.breakChannelsOf(p, []*Seat{leader}, []string{PhoneChannel, SpareChannel})
		n.flashToSleepers(n.peerOf(p), p)
	}
}

func (n *night) breakChannelsOf(p *Party, seats []*Seat, channels []string) {
	if hasBrokenChannel(p) {
		return
	}
	how, until := pick(n.World, Refuses, Errs, Hangs), n.faultEnd()
	mute := len(channels) == 2 || seats[0].Config.Pages[len(seats[0].Config.Pages)-1].Name != SpareChannel
	set := func(how Breakage) {
		for _, s := range seats {
			for _, c := range channels {
				s.BreakChannel(c, how)
			}
		}
	}
	set(how)
	var notes []*nodeNote
	for _, s := range seats {
		n.note("on %s, each of %v %s until %s", s.Config.Node, channels, how, clockTime(until))
		notes = append(notes, &nodeNote{s.Config.Node, span{n.Now(), forever}})
	}
	n.faults = append(n.faults, notes...)
	if mute {
		n.mutes = append(n.mutes, notes...)
	}
	n.At(until, func() {
		set(Works)
		for _, note := range notes {
			note.until = n.Now()
		}
		if mute {
			time.Sleep(retryPause)
		}
	})
}

// noteMute notes a fault after which only the other nodes must page, and plans its end.
func (n *night) noteMute(s *Seat, what string, end func()) {
	note, until := &nodeNote{s.Config.Node, span{n.Now(), forever}}, n.faultEnd()
	n.mutes, n.faults = append(n.mutes, note), append(n.faults, note)
	n.note("on %s, %s until %s", s.Config.Node, what, clockTime(until))
	n.At(until, func() {
		end()
		note.until = n.Now()
		time.Sleep(retryPause)
	})
}

// mostlyLeader returns a node of the first party, or nil if that has no follower or no leader.
func (n *night) mostlyLeader() *Seat {
	p := n.Parties[0]
	if leader := p.Leader(); leader != nil && len(p.Seats) > 1 {
		return pick(n.World, leader, leader, leader, pick(n.World, p.Seats...))
	}
	return nil
}

// refuseOfficer has the service refuse one liaison's pages from one node. A FLASH arrives.
func (n *night) refuseOfficer(*Party) {
	p, s := n.Parties[0], n.mostlyLeader()
	if s == nil || hadFault(n.faults, s.Config.Node, span{n.Now(), forever}) {
		return
	}
	name := p.Name(pick(n.World, "L1", "L2"))
	s.RefuseOfficer(name)
	n.noteMute(s, "the phone refuses "+name, func() { s.RefuseOfficer("") })
	n.flashToSleepers(n.peerOf(p), p)
}

// freezeLoop stops any one loop of a node. A FLASH arrives.
func (n *night) freezeLoop(*Party) {
	p, s := n.Parties[0], n.mostlyLeader()
	if s == nil || p.Failing.Swap(true) {
		return
	}
	loop := pick(n.World, slices.DeleteFunc(s.Loops(), func(name string) bool { return name == LogReader })...)
	thaw := s.Freeze(loop)
	n.noteMute(s, fmt.Sprintf("the loop %q is frozen", loop), func() {
		thaw()
		p.Failing.Store(false)
	})
	n.flashToSleepers(n.peerOf(p), p)
	time.Sleep(Wary) // loops are timed in ticks, which no skip adds
}

// stallLog has nobody read the log of a leader, which excuses nothing. A FLASH arrives.
func (n *night) stallLog(p *Party) {
	s := p.Leader()
	if s == nil || p.Failing.Swap(true) {
		return
	}
	thaw, until := s.Freeze(LogReader), n.faultEnd()
	n.note("nobody reads the log of %s until %s", s.Config.Node, clockTime(until))
	n.At(until, func() {
		thaw()
		p.Failing.Store(false)
	})
	n.flashToSleepers(n.peerOf(p), p)
}

func hasBrokenChannel(p *Party) bool {
	return slices.ContainsFunc(p.Seats, func(s *Seat) bool { return s.BreakageAt(ChannelServers[PhoneChannel]) != Works })
}

// dropPages has the first of two waking channels answer "queued" and wake nobody, as an on-call
// service does in a maintenance window. A FLASH arrives meanwhile.
func (n *night) dropPages(p *Party) {
	if pages := p.Seats[0].Config.Pages; pages[len(pages)-1].Name != SpareChannel || hasBrokenChannel(p) {
		return
	}
	until := n.faultEnd()
	n.note("on all nodes of %s, %s %s until %s", p.Code, PhoneChannel, Drops, clockTime(until))
	for _, s := range p.Seats {
		note := &nodeNote{s.Config.Node, span{n.Now(), forever}}
		n.drops = append(n.drops, note)
		s.BreakChannel(PhoneChannel, Drops)
		n.At(until, func() {
			s.BreakChannel(PhoneChannel, Works)
			note.until = n.Now()
		})
	}
	n.flashToSleepers(n.peerOf(p), p)
}

func (n *night) cutOneLine(p *Party) { n.cut(p, n.faultEnd(), n.peerOf(p)) }

// cutAllLines leaves no third party to pass a statement on.
func (n *night) cutAllLines(p *Party) { n.cut(p, n.faultEnd(), n.Parties...) }

func (n *night) cut(p *Party, until hotline.Time, peers ...*Party) {
	for _, q := range peers {
		if q != p && !n.Net.Severed(p.Subnet, q.Subnet) {
			n.note("the line between %s and %s is cut until %s", p.Code, q.Code, clockTime(until))
			n.CutBetween(p, q, until)
		}
	}
}

// loseNodes stops a follower, a leader or a quorum.
func (n *night) loseNodes(p *Party) {
	if n.Chance(50) {
		p = n.Parties[0] // only this party may have a node that can take over
	}
	time.Sleep(Settle) // a node that is left alone pages for what it has heard of
	from := n.Now()
	p.Fail(n.faultEnd())
	for _, s := range p.Seats {
		if s.Running() == nil {
			n.story = append(n.story, storyLine{from, s.Config.Node + " is down"})
		}
	}
}

// loseMajority leaves one node of three alone with an open FLASH.
func (n *night) loseMajority(*Party) {
	p := n.Parties[0]
	if len(p.Seats) == 1 || p.Failing.Swap(true) {
		return
	}
	n.flashToSleepers(n.peerOf(p), p)
	time.Sleep(Settle)
	left := pick(n.World, p.Seats...)
	n.note("all nodes but %s are down", left.Config.Node)
	p.Lose(slices.DeleteFunc(slices.Clone(p.Seats), func(s *Seat) bool { return s == left }), n.faultEnd())
}
