package testnet_test

import (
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
func (n *night) faultEnd() hotline.Time { return min(n.now()+n.minutes(5, 90), n.begin+170*minute) }

// retryPause outlasts the longest pause between two attempts to page, which no skip shortens.
const retryPause = 65 * time.Second

// breakChannels breaks the first waking channel, or all, of one node or of all.
func (n *night) breakChannels(p *party) {
	seats, how, until := p.seats, pick(n.world, refuses, errs, hangs), n.faultEnd()
	if p.hasBrokenChannel() {
		return
	}
	if n.chance(50) {
		seats = []*seat{pick(n.world, seats...)}
	}
	channels := []string{phoneChannel, spareChannel}[:1+n.roll(2)]
	mute := len(channels) == 2 || seats[0].cfg.Pages[len(seats[0].cfg.Pages)-1].Name != spareChannel
	set := func(how breakage) {
		for _, s := range seats {
			for _, c := range channels {
				s.breakChannel(c, how)
			}
		}
	}
	set(how)
	var notes []*nodeNote
	for _, s := range seats {
		n.note("on %s, each of %v %s until %s", s.cfg.Node, channels, how, clockTime(until))
		if mute {
			notes = append(notes, &nodeNote{s.cfg.Node, span{n.now(), forever}})
		}
	}
	n.mutes = append(n.mutes, notes...)
	n.at(until, func() {
		set(works)
		for _, note := range notes {
			note.until = n.now()
		}
		if mute {
			time.Sleep(retryPause)
		}
	})
}

func (p *party) hasBrokenChannel() bool {
	return slices.ContainsFunc(p.seats, func(s *seat) bool { return s.breakageAt(channelServers[phoneChannel]) != works })
}

// dropPages has the first of two waking channels answer "queued" and wake nobody, as an on-call
// service does in a maintenance window. A FLASH arrives meanwhile.
func (n *night) dropPages(p *party) {
	if pages := p.seats[0].cfg.Pages; pages[len(pages)-1].Name != spareChannel || p.hasBrokenChannel() {
		return
	}
	until := n.faultEnd()
	n.note("on all nodes of %s, %s %s until %s", p.Code, phoneChannel, drops, clockTime(until))
	for _, s := range p.seats {
		note := &nodeNote{s.cfg.Node, span{n.now(), forever}}
		n.drops = append(n.drops, note)
		s.breakChannel(phoneChannel, drops)
		n.at(until, func() {
			s.breakChannel(phoneChannel, works)
			note.until = n.now()
		})
	}
	n.flashToSleepers(n.peerOf(p), p)
}

func (n *night) cutOneLine(p *party) { n.cut(p, n.faultEnd(), n.peerOf(p)) }

// cutAllLines leaves no third party to pass a statement on.
func (n *night) cutAllLines(p *party) { n.cut(p, n.faultEnd(), n.parties...) }

func (n *night) cut(p *party, until hotline.Time, peers ...*party) {
	for _, q := range peers {
		if q != p && !n.net.severed(p.code, q.code) {
			n.note("the line between %s and %s is cut until %s", p.Code, q.Code, clockTime(until))
			n.cutBetween(p, q, until)
		}
	}
}

// loseNodes stops a follower, a leader or a quorum.
func (n *night) loseNodes(p *party) {
	if n.chance(50) {
		p = n.parties[0] // only this party may have a node that can take over
	}
	time.Sleep(settle) // a node that is left alone pages for what it has heard of
	from := n.now()
	p.fail(n.faultEnd())
	for _, s := range p.seats {
		if s.running() == nil {
			n.story = append(n.story, storyLine{from, s.cfg.Node + " is down"})
		}
	}
}

// loseMajority leaves one node of three alone with an open FLASH.
func (n *night) loseMajority(*party) {
	p := n.parties[0]
	if len(p.seats) == 1 || p.failing.Swap(true) {
		return
	}
	n.flashToSleepers(n.peerOf(p), p)
	time.Sleep(settle)
	left := pick(n.world, p.seats...)
	n.note("all nodes but %s are down", left.cfg.Node)
	p.lose(slices.DeleteFunc(slices.Clone(p.seats), func(s *seat) bool { return s == left }), n.faultEnd())
	n.survivors = append(n.survivors, nodeNote{left.cfg.Node, span{n.now(), n.now() + minute}})
}
