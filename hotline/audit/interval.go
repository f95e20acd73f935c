package audit

import (
	"errors"
	"fmt"
	"time"

	"example.org/hotline/hotline"
)

// The provable interval of an entry (SPEC §7.10) is the span in which it must have been logged,
// judging only by other parties' signatures. timeBounds collects the bounds while the logs are
// compared.

// Interval is the provable interval of an entry. Each end is in Unix milliseconds by the clock of
// its signer, and 0 if no signature bounds it.
type Interval struct {
	// After is the lower time bound: this entry or an earlier one holds a signature made at this
	// time.
	After hotline.Time `json:"after,omitempty"`
	// the party whose signature proves the lower time bound
	AfterBy hotline.Party `json:"after_by,omitempty"`
	// upper time bound: a signature made at this time covers the entry
	Before hotline.Time `json:"before,omitempty"`
	// the party whose signature proves the upper time bound
	BeforeBy hotline.Party `json:"before_by,omitempty"`
}

// Bounded reports whether both ends are bounded.
func (i Interval) Bounded() bool { return i.After != 0 && i.Before != 0 }

// Width returns the length of the interval. ok is false if an end is unbounded, or if the two ends
// contradict each other.
func (i Interval) Width() (d time.Duration, ok bool) {
	if !i.Bounded() || i.After > i.Before {
		return 0, false
	}
	return millisToDuration(i.Before - i.After), true
}

// Contradiction returns the time by which the two signers' clocks contradict each other. ok is
// false if they do not.
func (i Interval) Contradiction() (d time.Duration, ok bool) {
	if !i.Bounded() || i.After <= i.Before {
		return 0, false
	}
	return millisToDuration(i.After - i.Before), true
}

func millisToDuration(t hotline.Time) time.Duration { return time.Duration(t) * time.Millisecond }

// intersect combines two intervals that were proven for the same entry: it keeps the later lower
// bound and the earlier upper bound.
func (i Interval) intersect(o Interval) Interval {
	if o.After > i.After || o.After == i.After && o.AfterBy < i.AfterBy {
		i.After, i.AfterBy = o.After, o.AfterBy
	}
	if o.Before != 0 && (i.Before == 0 || o.Before < i.Before || o.Before == i.Before && o.BeforeBy < i.BeforeBy) {
		i.Before, i.BeforeBy = o.Before, o.BeforeBy
	}
	return i
}

var errNoInterval = errors.New("no provable interval")

// Interval returns the provable interval of an entry, shown or hidden. It may be called until
// Close. The error means that the exports lack the entry, that they show two histories of its log,
// or that a temporary file cannot be read.
func (r *Report) Interval(party hotline.Party, generation, entry uint64) (Interval, error) {
	var found Interval
	key := logID{party, generation}
	if r.bounds == nil || len(r.bounds.logs[key]) == 0 {
		return found, fmt.Errorf("%w: no log of %s (generation %d) was given", errNoInterval, party, generation)
	}
	if r.bounds.forked[key] {
		return found, fmt.Errorf("%w: two histories of the log of %s (generation %d) were given: entry %d has no one place; audit them apart",
			errNoInterval, party, generation, entry)
	}
	given := false
	for _, t := range r.bounds.logs[key] {
		if entry >= t.Size() {
			continue
		}
		given = true
		b, err := t.At(entry)
		if err != nil {
			return Interval{}, err
		}
		found = found.intersect(Interval(b))
	}
	if !given {
		return found, fmt.Errorf("%w: entry %d lies beyond the end of the export of the log of %s (generation %d)",
			errNoInterval, entry, party, generation)
	}
	return found, nil
}
