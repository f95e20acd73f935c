package tally

import (
	"cmp"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/audit/internal/spill"
)

// Delays collects the delays of numbered groups. It computes exact percentiles of more delays than
// memory can hold.
type Delays struct {
	all    spill.Sorted[delay]
	counts []uint64 // number of values in each group
}

// delay is one measured duration, with the number of the group whose percentiles it counts towards.
type delay struct {
	Group uint64
	Time  hotline.Time
}

// newDelays returns an empty collection, whose temporary files lie in dir.
func newDelays(dir string) *Delays {
	return &Delays{all: spill.NewSorter(dir, "delays", func(a, b *delay) int {
		return cmp.Or(cmp.Compare(a.Group, b.Group), cmp.Compare(a.Time, b.Time))
	})}
}

// Add records one delay for a group of duties. Groups are numbered from 0 without gaps.
func (d *Delays) Add(group uint64, time hotline.Time) error {
	for uint64(len(d.counts)) <= group {
		d.counts = append(d.counts, 0)
	}
	d.counts[group]++
	return d.all.Add(&delay{group, time})
}

// Count returns the number of delays in a group that has any.
func (d *Delays) Count(group uint64) uint64 { return d.counts[group] }

// Visit passes the requested percentiles of each group to the callback, in group order, skipping
// groups with too few delays. A percentile is by nearest rank: the smallest delay that the given
// percentage of the group does not exceed.
func (d *Delays) Visit(least uint64, percents []uint64,
	found func(group uint64, values []hotline.Time)) error {
	place := uint64(0) // rank within the group
	var values []hotline.Time
	for v, err := range d.all.All() {
		if err != nil {
			return err
		}
		place++
		n := d.counts[v.Group]
		for len(values) < len(percents) && place >= (n*percents[len(values)]+99)/100 {
			values = append(values, v.Time)
		}
		if place < n {
			continue
		}
		if n >= least {
			found(v.Group, values)
		}
		place, values = 0, nil
	}
	return nil
}
