package pager

import (
	"maps"
	"slices"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/node/internal/group"
)

// This file holds the rules by which a follower compares a need with what the nodes report.

const (
	// maxSilence is how long the leader may say nothing about a page that is due. It outlasts the
	// time until all nodes know that an officer has telephoned, and the page is no longer due.
	maxSilence = 12 * time.Second
	// turn is how long a follower waits for each one ahead of it to begin the page.
	turn = 3 * time.Second
)

// reports holds the pages of some nodes by name.
type reports map[string][]pageReport

// survey is what a follower has learnt from its group in one check.
type survey struct {
	now   hotline.Time
	reach func(officer string) reach // of this node

	leader     reports
	reportsAll bool // see allPages
	oddClock   bool // our clock is so far from the leader's that we disagree on what is due

	others, own reports // of the other nodes, and of this one
	ahead       int     // how many followers have their turn before this node
}

// watch is what a follower remembers about a need from one check to the next.
type watch struct {
	*need
	// met is set once this repetition has gone out to all its officers. It is then not sent again,
	// also if the node that has sent it stops or freezes.
	met bool
	gap map[string]outcome // the officers whom the leader has not reached

	silent     stopwatch // runs while the leader reports nothing about this repetition
	uncovered  stopwatch // runs while no other node has reached an officer
	hadTurn    bool
	leaderBusy bool // the leader has begun the page, and so makes its own retries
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

// follow takes the need's current state. The leader's silence runs on from one repetition to the
// next, and so does the wait for a turn, because repetitions may come faster than either ends.
func (w *watch) follow(n *need) {
	if w.need != nil && w.due != n.due {
		w.met = false
		if w.hadTurn {
			w.uncovered, w.hadTurn = 0, false
		}
	}
	w.need = n
}

// beganSince reports whether a reported page began at t or later, by our clock.
func (r pageReport) beganSince(t hotline.Time) bool { return r.began >= t-clockSlack }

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

// findGap sets w.gap from the leader's reports, and reports whether there is one.
func (s *survey) findGap(w *watch) bool {
	r := s.leadersReport(w.need)
	w.gap, w.leaderBusy = map[string]outcome{}, r != nil
	silenceCounts := !s.oddClock && (w.urgent || s.reportsAll && !w.logged)
	if w.silent.hasRun(r == nil && silenceCounts, s.now, maxSilence) {
		for _, officer := range w.describe().officersToPage() {
			w.gap[officer] = failed
		}
	}
	if r != nil {
		for officer, o := range r.Officers {
			if !o.suffices(s.reach(officer)) {
				w.gap[officer] = o
			}
		}
		w.met = len(w.gap) == 0 && w.isAnsweredBy(r) && !r.isOpen() && !s.oddClock
	}
	maps.DeleteFunc(w.gap, func(officer string, _ outcome) bool {
		// A leader of version 0.8 reports a message to a chat as failed while it is under way.
		return s.reach(officer) == unreachable || s.reach(officer) == informed && !s.reportsAll
	})
	if len(w.gap) == 0 {
		w.uncovered = 0
	}
	return len(w.gap) > 0
}

// suffices reports whether a node with this reach can leave an officer to another node's page.
func (o outcome) suffices(here reach) bool {
	switch o {
	case shared:
		return here < wokenInPerson
	case spared:
		return here < woken
	}
	return o == reached || o == underWay
}

// standIns returns the followers' pages that count for this repetition. Where nodes may be out of
// step, a page counts for the repetition that is nearest to it.
func (n *need) standIns(all reports) (list []pageReport) {
	for _, name := range n.names {
		for _, r := range all[standInName(name)] {
			stillCalls := r.Running && !r.has(failed) // that node sends this repetition next
			if r.beganSince(n.due-n.pace/2) || stillCalls {
				list = append(list, r)
			}
		}
	}
	return list
}

// decide returns the page that this node should send for a gap, or nil if it leaves that to others.
func (s *survey) decide(w *watch) *standInRequest {
	r := &standInRequest{need: w.need, page: w.describe(),
		retryAfter: group.Millis(pageRetryPause) * hotline.Time(s.ahead+1)}
	others, own := w.standIns(s.others), w.standIns(s.own)
	for _, officer := range slices.Sorted(maps.Keys(w.gap)) {
		covers := func(x pageReport) bool { return x.Officers[officer].suffices(s.reach(officer)) }
		hasSpare := func(x pageReport) bool { return x.Officers[officer] == spared }
		if slices.ContainsFunc(others, covers) {
			continue
		}
		r.officers = append(r.officers, officer)
		if w.gap[officer] != spared && !slices.ContainsFunc(slices.Concat(others, own), hasSpare) {
			r.needsSpare = true
		}
		if len(own) > 0 && !slices.ContainsFunc(own, covers) {
			r.failed = append(r.failed, officer)
		}
	}
	// Our own urgent page stays wanted, because it may still be on its way over further channels.
	isSent := len(r.officers) == 0 || !w.urgent && len(own) > 0 && len(r.failed) == 0
	// While the gap lacks one of the officers, the leader's page may yet fail for that one.
	isWhole := len(w.gap) >= len(r.page.officersToPage())
	w.met = isSent && isWhole && !s.oddClock && !slices.ContainsFunc(slices.Concat(others, own), pageReport.isOpen)
	if !w.uncovered.hasRun(len(r.officers) > 0, s.now, time.Duration(s.ahead)*turn) {
		return nil
	}
	w.hadTurn = true
	r.retries = !w.leaderBusy && s.ahead == 0
	return r
}

// isOpen reports whether the outcome of a page may still get worse.
func (r pageReport) isOpen() bool { return r.Running || r.has(underWay) }

func (r pageReport) has(o outcome) bool {
	return slices.Contains(slices.Collect(maps.Values(r.Officers)), o)
}
