package pager

import (
	"maps"
	"slices"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/node/internal/group"
)

// This file reads the facts for followersRule out of the nodes' reports, and lets the followers
// take turns.

// turn is how long a follower waits for each one ahead of it to begin the page.
const turn = 3 * time.Second

// reports holds the pages of some nodes by name.
type reports map[string][]pageReport

// survey is what a follower has learnt from its group in one check.
type survey struct {
	now hotline.Time
	// reach and channelUse describe this node's channels.
	reach      func(officer string) reach
	channelUse func(channel, officer string) channelUse

	leader               reports
	reportsAll, oddClock bool // see facts

	others, own reports // of the other nodes, and of this one; empty until the followers are asked
	ahead       int     // how many followers have their turn before this node
}

// gap holds the officers to whom this node should send a repetition of a page.
//
// If a channel fails, a node cannot tell whether the paging service is down or only its own
// connection to it. So each follower tries each repetition. But only one node retries within
// seconds, or an overloaded service would get each page many times.
type gap struct {
	*need
	// channel is "" for the page as the leader would send it. Otherwise the page has gone over
	// every channel, and only this one has failed.
	channel  string
	officers []string
	failed   []string // those of officers for whom this node's own try has failed

	needsSpare bool
	everywhere bool         // another node sends this repetition over every channel
	retries    bool         // this is the node that retries within seconds
	retryAfter hotline.Time // if retries is false, the pause between two tries
}

// comparison collects the gaps of one need.
type comparison struct {
	*survey
	need       *need
	fromLeader *pageReport     // nil if the leader is silent
	gaps       map[string]*gap // by channel
	mayChange  bool            // a later check may find another gap
}

// findGaps applies followersRule to each officer of a need, and notes whether the need is met.
func (s *survey) findGaps(n *need) map[string]*gap {
	c := &comparison{survey: s, need: n, fromLeader: s.leadersReport(n), gaps: map[string]*gap{}, mayChange: s.oddClock}
	f := facts{reportsAll: s.reportsAll, oddClock: s.oddClock, urgent: n.urgent, logged: n.logged}
	f.longSilence = n.silence.hasRun(c.fromLeader == nil && f.verdict() != excuseLeader, s.now, maxSilence)
	outcomes := map[string]outcome{}
	switch {
	case c.fromLeader != nil:
		outcomes = c.fromLeader.Officers
	case f.longSilence:
		for _, officer := range n.describe().officersToPage() {
			outcomes[officer] = silent
		}
	}
	for _, officer := range slices.Sorted(maps.Keys(outcomes)) {
		f.leader, f.here = outcomes[officer], s.reach(officer)
		c.compareOfficer(officer, f)
	}
	n.met = !c.mayChange && (len(outcomes) > 0 || c.leaderHasEnded())
	if len(c.gaps) == 0 {
		clear(n.turns)
	}
	return c.gaps
}

// leaderHasEnded reports whether the leader has reported its final result for this repetition.
func (c *comparison) leaderHasEnded() bool {
	return c.fromLeader != nil && c.need.isAnsweredBy(c.fromLeader) && !c.fromLeader.isOpen()
}

// compareOfficer first asks whether the page has reached an officer at all. If it goes over every
// channel, it then asks the same for each channel that has failed on some node.
func (c *comparison) compareOfficer(officer string, f facts) {
	others, own := c.need.standIns(c.others, "", officer), c.need.standIns(c.own, "", officer)
	elsewhere := slices.Clone(others)
	// If the leader is still sending the previous repetition, its report says nothing about the
	// channels of this one.
	if r := c.fromLeader; r != nil && (c.need.isAnsweredBy(r) || !r.Running) {
		elsewhere = append(elsewhere, *r)
	}
	channels := bestByChannel(elsewhere, officer)
	isSpared := func(r pageReport) bool { return r.Officers[officer] == spared }
	f.spareHasIt = f.leader == spared || slices.ContainsFunc(slices.Concat(others, own), isSpared)
	for channel, o := range channels {
		f.spareHasIt = f.spareHasIt || o != failed && c.channelUse(channel, officer) != personalOwn
		c.mayChange = c.mayChange || o == underWay
	}
	if g := c.apply(f, "", officer); g != nil {
		g.everywhere = g.everywhere || len(channels) > 0
		if len(own) == 0 {
			return // send the whole page first; a later check looks at single channels
		}
	}
	for channel, o := range channels {
		use := c.channelUse(channel, officer)
		// If a report lists no channels, assume that its page used the officer's own channels.
		usesOwn := func(r pageReport) bool {
			return use == personalOwn && r.Channels[officer] == nil && r.Officers[officer].suffices(f.here)
		}
		isOurs := bestByChannel(own, officer)[channel] != silent
		if o == failed && use != notPersonal && !isOurs && !slices.ContainsFunc(slices.Concat(others, own), usesOwn) {
			c.apply(facts{leader: failed, here: wokenInPerson, urgent: f.urgent}, channel, officer)
		}
	}
}

// bestByChannel returns how far any of the pages has got over each of an officer's channels.
func bestByChannel(pages []pageReport, officer string) map[string]outcome {
	best := map[string]outcome{}
	for _, r := range pages {
		for channel, o := range r.Channels[officer] {
			if best[channel] != reached && (o != failed || best[channel] == silent) {
				best[channel] = o
			}
		}
	}
	return best
}

// apply completes the facts from the followers' reports, and acts on the verdict. It returns the
// gap to which it has added the officer, or nil.
func (c *comparison) apply(f facts, channel, officer string) *gap {
	others, own := c.need.standIns(c.others, channel, officer), c.need.standIns(c.own, channel, officer)
	suffices := func(r pageReport) bool { return r.Officers[officer].suffices(f.here) }
	f.followerHasIt = slices.ContainsFunc(others, suffices)
	c.mayChange = c.mayChange || slices.ContainsFunc(slices.Concat(others, own), pageReport.isOpen)
	v := f.verdict()
	switch v {
	case excuseLeader, wait:
		c.mayChange = true
		return nil
	case leaveToLeader:
		c.mayChange = c.mayChange || !c.leaderHasEnded()
		return nil
	case leaveToFollower:
		return nil
	}
	g := c.gaps[channel]
	if g == nil {
		g = &gap{need: c.need, channel: channel, retries: c.fromLeader == nil && c.ahead == 0,
			retryAfter: group.Millis(pageRetryPause) * hotline.Time(c.ahead+1)}
		c.gaps[channel] = g
	}
	g.officers = append(g.officers, officer)
	g.needsSpare = g.needsSpare || v == sendOverAll
	isSent := slices.ContainsFunc(own, suffices)
	if len(own) > 0 && !isSent {
		g.failed = append(g.failed, officer)
	}
	// Keep checking an urgent page that we have sent, because it may still be on its way over
	// further channels.
	c.mayChange = c.mayChange || !isSent || f.urgent
	return g
}

// turnWait is a follower's wait for its turn to fill one gap.
type turnWait struct {
	stopwatch
	isOver bool
}

// gapsInTurn returns the gaps of a need that the followers ahead of this one have left open for
// long enough.
func (s *survey) gapsInTurn(n *need) (list []*gap) {
	gaps := s.findGaps(n)
	before := n.turns
	n.turns = map[string]turnWait{}
	for channel, g := range gaps {
		w := before[channel]
		w.isOver = w.hasRun(true, s.now, time.Duration(s.ahead)*turn)
		n.turns[channel] = w
		if w.isOver {
			list = append(list, g)
		}
	}
	return list
}

// stopwatch holds since when a condition has been true, or 0.
type stopwatch hotline.Time

// hasRun notes whether the condition holds now, and reports whether it has held for d.
func (s *stopwatch) hasRun(holds bool, now hotline.Time, d time.Duration) bool {
	if !holds {
		*s = 0
		return false
	}
	if *s == 0 || hotline.Time(*s) > now {
		*s = stopwatch(now)
	}
	return now-hotline.Time(*s) >= group.Millis(d)
}

// leadersReport returns the leader's report about a need, or nil if it has none that is up to date.
func (s *survey) leadersReport(n *need) *pageReport {
	for _, name := range n.names {
		for _, r := range s.leader[name] {
			if n.isAnsweredBy(&r) || n.isKeptUpBy(&r) || s.oddClock {
				return &r
			}
		}
	}
	return nil
}

// isAnsweredBy reports whether a report of the leader is about this repetition, or a later one.
func (n *need) isAnsweredBy(r *pageReport) bool {
	if n.call == nil && r.Name == n.own {
		return r.Repeat >= n.repeat
	}
	return r.beganSince(n.due)
}

// isKeptUpBy reports whether the leader is on time, although its report is about an earlier page.
func (n *need) isKeptUpBy(r *pageReport) bool {
	switch {
	case r.Running:
		return true
	case n.call == nil:
		return r.Name != n.own // only the leader knows which pages of a flood it has merged
	}
	pages := n.call.Item.Pages
	return r.beganSince(pages.From) && (pages.Every == 0 || r.Age <= pages.Every)
}

// standIns returns the reports of the pages that followers have sent to an officer for this
// repetition. For channel, see gap.channel. If each node times the repetitions itself (need.pace),
// a page that began up to half an interval early counts too.
func (n *need) standIns(all reports, channel, officer string) (list []pageReport) {
	for _, name := range n.names {
		for _, r := range all[standInNameOver(name, channel)] {
			stillCalls := r.Running && !r.has(failed) // that node sends this repetition next
			if r.Officers[officer] != silent && (r.beganSince(n.due-n.pace/2) || stillCalls) {
				list = append(list, r)
			}
		}
	}
	return list
}
