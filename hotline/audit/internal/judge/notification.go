package judge

import (
	"cmp"
	"errors"
	"fmt"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/audit/internal/human"
	"example.org/hotline/hotline/audit/internal/spill"
)

// A notification is an alert in the log of the party that tendered it. A narrow provable interval
// (SPEC §7.10) makes its time more certain.

// Notification locates an alert or automatic alert in its sender's log, with the time span in which
// it was provably logged.
type Notification struct {
	Party      hotline.Party `json:"party"`
	Generation uint64        `json:"generation"`
	Entry      uint64        `json:"entry"`
	// Time is the time of the alert's entry, according to the log of Party.
	Time hotline.Time `json:"time"`
	// Provable is absent if the exports of the party's log do not reach this entry.
	Provable *Interval `json:"provable,omitempty"`
}

// Widths summarizes how tightly other parties' signatures prove the times of alerts.
type Widths struct {
	Notifications uint64 `json:"notifications"`
	// counts notifications that lack a signed time bound at either end
	Unbounded uint64 `json:"unbounded"`
	// Contradicting counts the alerts whose signed lower time bound is after their upper bound.
	Contradicting uint64 `json:"contradicting"`
	// median width of the remaining intervals in milliseconds; the lower one for an even count
	Median hotline.Time `json:"median,omitempty"`
}

// Bounded returns the number of intervals with a width.
func (w *Widths) Bounded() uint64 { return w.Notifications - w.Unbounded - w.Contradicting }

// widthCounter computes Widths. It sorts all interval widths in temporary files to find the median.
type widthCounter struct {
	Widths
	all *spill.Sorter[hotline.Time]
}

func newWidthCounter(dir string) *widthCounter {
	return &widthCounter{all: spill.NewSorter(dir, "widths",
		func(a, b *hotline.Time) int { return cmp.Compare(*a, *b) })}
}

func (w *widthCounter) add(i *Interval) error {
	w.Notifications++
	switch {
	case i == nil || !i.Bounded():
		w.Unbounded++
		return nil
	case i.After > i.Before:
		w.Contradicting++
		return nil
	}
	width := i.Before - i.After
	return w.all.Add(&width)
}

// finish sets the median: the least width that at least half of the widths do not exceed.
func (w *widthCounter) finish() (Widths, error) {
	place := uint64(0)
	for v, err := range w.all.All() {
		if err != nil {
			return w.Widths, err
		}
		if place++; 2*place >= w.Bounded() {
			w.Median = v
			break
		}
	}
	return w.Widths, nil
}

// countIntervalWidths counts the notifications of all logs, each once.
func (r *Report) countIntervalWidths(notifications *spill.Sorter[dutyRow]) (Widths, error) {
	w := newWidthCounter(r.streams.Dir)
	for same, err := range notifications.Groups() {
		if err != nil {
			return w.Widths, err
		}
		_, alerts := mergeDutyRows(same)
		if err := r.addAlertIntervals(alerts); err != nil {
			return w.Widths, err
		}
		for _, a := range alerts {
			if err := w.add(a.Provable); err != nil {
				return w.Widths, err
			}
		}
	}
	return w.finish()
}

// addAlertIntervals sets the provable intervals of notifications.
func (r *Report) addAlertIntervals(alerts map[hotline.ID]*Notification) (err error) {
	for _, a := range alerts {
		if a.Provable, err = r.IntervalOrNil(a.Party, a.Generation, a.Entry); err != nil {
			return err
		}
	}
	return nil
}

// IntervalOrNil returns the interval of an entry, or nil if its log was not given up to that entry
// or has two histories.
func (r *Report) IntervalOrNil(party hotline.Party, generation, entry uint64) (*Interval, error) {
	i, err := r.Interval(party, generation, entry)
	if errors.Is(err, errNoInterval) {
		return nil, nil
	}
	return &i, err
}

// Words returns an interval for display: both ends with their signers, and the width.
func (i *Interval) Words() string {
	if i == nil {
		return "not known: that part of the log is not given"
	}
	after, before := "no signature bounds its beginning", "none its end"
	if i.After != 0 {
		after = fmt.Sprintf("after %s (signed by %s)", human.Time(i.After), i.AfterBy)
	}
	switch {
	case i.Before != 0:
		before = fmt.Sprintf("before %s (signed by %s)", human.Time(i.Before), i.BeforeBy)
	case i.After != 0:
		before = "no signature bounds its end"
	}
	text := after + ", " + before
	if width, ok := i.Width(); ok {
		text += fmt.Sprintf(", %s wide", width)
	}
	if by, ok := i.Contradiction(); ok {
		text += fmt.Sprintf("; these signatures contradict each other by %s", by)
	}
	return text
}
