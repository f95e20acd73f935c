package planner

import (
	"slices"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/rota"
)

// Turns returns watches in which officers follow each other, for some weeks. start is a time on the
// clocks of the zone, held as if it were UTC. Handovers keep their local hour when the clocks
// change.
func Turns(officers []string, start time.Time, each time.Duration, weeks int, zone *time.Location) (list []rota.Watch) {
	for wall := start; wall.Before(start.AddDate(0, 0, 7*weeks)); wall = wall.Add(each) {
		from, _, _ := rota.Resolve(wall, zone)
		until, _, _ := rota.Resolve(wall.Add(each), zone)
		list = append(list, rota.Watch{From: from, Until: until, Officers: []string{officers[len(list)%len(officers)]}})
	}
	return list
}

// turnLengths are those that the form offers, the longest first.
var turnLengths = []time.Duration{7 * 24 * time.Hour, 24 * time.Hour, 12 * time.Hour, 8 * time.Hour}

// Proposal suggests how to extend a rota: from when, with turns of what length, and in what order.
type Proposal struct {
	From     hotline.Time  // 0 if the rota has run out, and shows no order
	Each     time.Duration // 0 if it shows no order
	Officers []string      // nil if it shows no order
}

// NextTurns continues the turns of a rota where its plan ends, or now if that has passed. It
// proposes an order only if the watches show one, and ignores the watches during a cover. r should
// have the ladder's past watches too.
func NextTurns(r *rota.Rota, zone *time.Location, now hotline.Time) Proposal {
	end := r.RunsOut(now)
	regular := &rota.Rota{Watches: slices.DeleteFunc(r.Between(0, end),
		func(w rota.Watch) bool { return w.Covered || w.Unplanned })}
	if len(regular.Watches) > 0 {
		for _, each := range turnLengths {
			starts := turnStarts(regular.Watches, end, max(end, now), each, zone)
			owners, ok := turnOwners(regular, starts)
			if !ok {
				continue
			}
			// The last turn is the first of the proposal.
			if cycle := shortestCycle(owners, r.People); cycle != nil {
				next := (len(owners) - 1) % len(cycle)
				return Proposal{starts[len(owners)-1], each, slices.Concat(cycle[next:], cycle[:next])}
			}
			break
		}
	}
	if end <= now {
		return Proposal{}
	}
	return Proposal{From: lastUsualHandover(r, zone, end)}
}

// turnStarts divides time into turns of the length each, and returns their boundaries. The first
// turn contains the start of watches[0], and the final turn contains the time last.
func turnStarts(watches []rota.Watch, end, last hotline.Time, each time.Duration, zone *time.Location) []hotline.Time {
	// The rota may end in the middle of a turn, so align the turns with its last handover. With
	// only one handover, turns of any length would fit, so align them with the end instead.
	var handovers []hotline.Time
	for i := 1; i < len(watches); i++ {
		if watches[i-1].Until == watches[i].From {
			handovers = append(handovers, watches[i].From)
		}
	}
	anchor := end
	if len(handovers) > 1 {
		anchor = handovers[len(handovers)-1]
	}
	wall := wallClock(anchor, zone)
	start := func(n int) hotline.Time {
		t, _, _ := rota.Resolve(wall.Add(time.Duration(n)*each), zone)
		return t
	}
	n := 0
	for start(n) > watches[0].From {
		n--
	}
	starts := []hotline.Time{start(n)}
	for start(n) <= last {
		n++
		starts = append(starts, start(n))
	}
	return starts
}

// turnOwners returns the officer of each turn, or "" for a turn without watches. It fails if a turn
// has several officers.
func turnOwners(r *rota.Rota, starts []hotline.Time) (owners []string, ok bool) {
	owners = make([]string, len(starts)-1)
	for i := range owners {
		for _, w := range r.Between(starts[i], starts[i+1]) {
			if len(w.Officers) != 1 || owners[i] != "" && owners[i] != w.Officers[0] {
				return nil, false
			}
			owners[i] = w.Officers[0]
		}
	}
	return owners, true
}

// shortestCycle returns the shortest order that gives each turn to its owner when it is repeated.
// It returns nil if another order is as likely, because too few turns are known.
func shortestCycle(owners, people []string) []string {
	for length := 1; length <= len(owners); length++ {
		cycle, ok := cycleOfLength(owners, length)
		if !ok {
			continue
		}
		repeats := 0
		for i, name := range owners[length:] {
			if name != "" && name == owners[i] {
				repeats++
			}
		}
		// Any list fits a cycle that is as long as the list, so we need more evidence. If an
		// officer appears twice in the cycle, the whole cycle must have been repeated. Otherwise it
		// is enough that a second round has begun, or that the cycle includes everybody.
		proven := repeats >= length
		if len(rota.Names(cycle)) == length {
			proven = repeats > 0 || len(rota.Without(people, cycle...)) == 0
		}
		if !proven || slices.Contains(cycle, "") {
			return nil
		}
		return cycle
	}
	return nil
}

// cycleOfLength returns the officer at each position of a cycle, or "" where none is known. It
// fails if two officers have the same position.
func cycleOfLength(owners []string, length int) (cycle []string, ok bool) {
	cycle = make([]string, length)
	for i, name := range owners {
		switch known := cycle[i%length]; {
		case known == "":
			cycle[i%length] = name
		case name != "" && name != known:
			return nil, false
		}
	}
	return cycle, true
}
