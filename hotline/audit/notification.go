package audit

import (
	"cmp"
	"errors"
	"fmt"

	"example.org/hotline/hotline"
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

// Widths summarizes the lengths of the time intervals within which other parties' signatures prove
// that alerts were logged.
type Widths struct {
	Notifications uint64 `json:"notifications"`
	// counts notifications that lack a signed time bound at either end
	Unbounded uint64 `json:"unbounded"`
	// Contradicting counts the alerts whose signed lower time bound is after their upper bound.
	Contradicting uint64 `json:"contradicting"`
	// median width of the remaining intervals in milliseconds; the lower one for an even count
	Median hotline.Time `json:"median,omitempty"`
}

// Bounded returns the number of alerts whose time has both a lower and an upper bound, in the right
// order.
func (w *Widths) Bounded() uint64 { return w.Notifications - w.Unbounded - w.Contradicting }

// summarizeAlertTimeBounds counts the notifications of all logs, each once. It sorts the widths in
// temporary files to find the median: the least width that at least half of them do not exceed.
func summarizeAlertTimeBounds(r *Report, notifications *spill.Sorter[dutyRow]) (w Widths, err error) {
	widths := spill.NewSorter(r.streams.Dir, "widths", func(a, b *hotline.Time) int { return cmp.Compare(*a, *b) })
	for same, err := range notifications.EqualRuns() {
		if err != nil {
			return w, err
		}
		_, alerts := mergeDutyRows(same)
		if err := r.setAlertTimeBounds(alerts); err != nil {
			return w, err
		}
		for _, a := range alerts {
			w.Notifications++
			switch i := a.Provable; {
			case i == nil || !i.Bounded():
				w.Unbounded++
			case i.After > i.Before:
				w.Contradicting++
			default:
				if err := widths.Add(new(i.Before - i.After)); err != nil {
					return w, err
				}
			}
		}
	}
	rank := uint64(0)
	for w.Median, err = range widths.All() {
		if rank++; err != nil || 2*rank >= w.Bounded() {
			break
		}
	}
	return w, err
}

// setAlertTimeBounds sets the provable intervals of notifications.
func (r *Report) setAlertTimeBounds(alerts map[hotline.ID]*Notification) (err error) {
	for _, a := range alerts {
		if a.Provable, err = r.TimeBoundsOrNil(a.Party, a.Generation, a.Entry); err != nil {
			return err
		}
	}
	return nil
}

// TimeBoundsOrNil returns the interval of an entry, or nil if its log was not given up to that
// entry or has two histories.
func (r *Report) TimeBoundsOrNil(party hotline.Party, generation, entry uint64) (*Interval, error) {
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
		after = fmt.Sprintf("after %s (signed by %s)", FormatTime(i.After), i.AfterBy)
	}
	switch {
	case i.Before != 0:
		before = fmt.Sprintf("before %s (signed by %s)", FormatTime(i.Before), i.BeforeBy)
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
