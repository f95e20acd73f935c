package reading

import (
	"slices"

	"example.org/hotline/hotline"
)

// This file counts a log's events over time, so that the officer can see when the attack began.

// steps holds round lengths of time, each a multiple of the one before.
var steps = []hotline.Time{1000, 5000, 10_000, 30_000, minute, 5 * minute, 10 * minute, 30 * minute,
	hour, 3 * hour, 6 * hour, 12 * hour, Day}

// Lengths of time.
const (
	minute hotline.Time = 60_000
	hour                = 60 * minute
	Day                 = 24 * hour
)

// StepAfter returns the next longer round length of time, which is a multiple of step.
func StepAfter(step hotline.Time) hotline.Time {
	if i := slices.IndexFunc(steps, func(s hotline.Time) bool { return s > step }); i >= 0 {
		return steps[i]
	}
	return 2 * step
}

// maxSlots keeps the memory of a course independent of the log's length.
const maxSlots = 10_000

// course counts events in slots of one length. Only slots with events take room, so one line with
// a wrong year makes no slot longer.
type course struct {
	step  hotline.Time
	slots map[hotline.Time]uint64 // by their beginning
}

func (c *course) add(at hotline.Time, count uint64) {
	for c.slots == nil || len(c.slots) >= maxSlots {
		finer := c.slots
		c.step, c.slots = StepAfter(c.step), map[hotline.Time]uint64{}
		for from, n := range finer {
			c.add(from, n)
		}
	}
	from := at - at%c.step
	c.slots[from] = sum(c.slots[from], count)
}

// Course is the number of events in each of some slots of time that follow each other.
type Course struct {
	From, Step hotline.Time
	Counts     []uint64
}

// Course returns the events between two times in at most most slots, which must be two or more. It
// counts all targets, and ignores the period. The log must have an observation.
func (l *Flood) Course(from, to hotline.Time, most int) Course {
	step := l.course.step
	for int(to/step-from/step) >= most {
		step = StepAfter(step)
	}
	c := Course{From: from - from%step, Step: step, Counts: make([]uint64, to/step-from/step+1)}
	for at, n := range l.course.slots {
		if i := int((at - c.From) / step); at >= c.From && i < len(c.Counts) {
			c.Counts[i] = sum(c.Counts[i], n)
		}
	}
	return c
}
