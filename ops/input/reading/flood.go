package reading

import (
	"cmp"
	"context"
	"errors"
	"io"
	"net/netip"
	"slices"
	"strings"

	"example.org/hotline/hotline"
)

// The files flood*.go turn the log of an attack from many hosts into one list of sources for each
// state.
//
//	ReadFlood     counts each source and target within a period, and says what it could not read
//	Flood.Course  shows the events over time
//	Flood.Tally   sums the counts for the chosen targets, and shows how they are spread
//	Tally.Split   gives the sources that reach the least count to the states that list them
//	FormatList    writes a state's list, and ParseList reads it back for the releaser
//
// A log also holds ordinary visitors, whose addresses must not go to their governments. So the
// least count has no default, and a line in doubt is not counted until the officer has answered.
//
// Memory follows the sources, not the lines. So another period, or an answer to a doubt, needs
// another ReadFlood of the file. Other targets and another least count do not.

const (
	// MaxSources limits the distinct sources that are counted in one log.
	MaxSources = 500_000
	// MaxFloodRows limits its pairs of source and target, and so the rows of a list.
	MaxFloodRows = 1_000_000
	// maxCount is the most that a row of a statement can count.
	maxCount = 1<<53 - 1
)

// ErrTooManySources says that a log passes MaxSources or MaxFloodRows.
var ErrTooManySources = errors.New("the log has more than 500,000 sources, or a million pairs of source and target: " +
	"choose a shorter period")

// FloodOptions say how to read a log, and which of its observations count.
type FloodOptions struct {
	StreamOptions
	// From and To are the first and the last moment of the period. 0 leaves that end open. A record
	// that lasts, such as a flow, belongs to the moment at which it began.
	From, To hotline.Time
	// After, unless it is nil, returns the time up to which a source's observations do not count.
	// See [AddressOwners.After].
	After func(source netip.Addr) hotline.Time
}

// Flood is what a log says about each source and target.
type Flood struct {
	Summary
	// First and Last are the times of the earliest and the latest observation, whatever the period.
	First, Last hotline.Time
	// Outside counts the observations outside the period, and Earlier those that After excludes.
	Outside, Earlier int
	// Targets has the targets within the period, the busiest first. There may be very many.
	Targets []FloodTarget
	// Untargeted counts the events within the period whose lines name no target, as in the log of a
	// web server. They count only if the officer names one.
	Untargeted uint64
	// OwnOfProxies has the proxies that have also made requests of their own, which do not count.
	OwnOfProxies []netip.Addr
	// Repeating counts the lines of unknown kinds that were left out because they add no source.
	Repeating int

	pairs  []pair
	course course
}

// FloodTarget is an address at which traffic was aimed.
type FloodTarget struct {
	Addr    netip.Addr
	Count   uint64
	Sources int
}

// pair is the earliest observation of a source and a target, with the count and the end of all.
type pair struct {
	ends
	first, last            hotline.Time
	count                  uint64
	protocol               string
	sourcePort, targetPort uint16
}

type ends struct{ source, target netip.Addr }

// add counts another observation of the same ends.
func (p *pair) add(o pair) {
	count, last := sum(p.count, o.count), max(p.last, o.last)
	if o.first < p.first {
		*p = o
	}
	p.count, p.last = count, last
}

func (p *pair) row() hotline.TrafficRow {
	row := hotline.TrafficRow{First: p.first, Protocol: p.protocol, Count: p.count,
		Source: p.source.String(), SourcePort: p.sourcePort, TargetPort: p.targetPort}
	if p.target.IsValid() {
		row.Target = p.target.String()
	}
	if p.last > p.first {
		row.Last = p.last
	}
	return row
}

func sum(a, b uint64) uint64 { return min(a+b, maxCount) }

// ReadFlood counts the observations of a log. A record counts as often as it says, or else once;
// packets are not counted. The errors are ErrTooManySources, and those of [Stream].
func ReadFlood(ctx context.Context, file io.Reader, o FloodOptions) (*Flood, error) {
	c := newCounter(o)
	summary, err := Stream(ctx, file, o.StreamOptions, c.count)
	if err != nil {
		return nil, err
	}
	c.log.Summary = *summary
	c.log.leaveOutProxies()
	c.log.askAboutKinds()
	c.log.sumTargets()
	return c.log, nil
}

// counter fills a log.
type counter struct {
	FloodOptions
	log       *Flood
	index     map[ends]int32              // into log.pairs
	after     map[netip.Addr]hotline.Time // has each source within the period
	protocols map[string]string           // copies, since a name may be a part of its whole line
}

func newCounter(o FloodOptions) *counter {
	return &counter{FloodOptions: o, log: new(Flood), index: map[ends]int32{}, after: map[netip.Addr]hotline.Time{},
		protocols: map[string]string{}}
}

func (c *counter) count(row hotline.TrafficRow) error {
	l := c.log
	l.First, l.Last = min(cmp.Or(l.First, row.First), row.First), max(l.Last, row.First)
	l.course.add(row.First, max(row.Count, 1))
	if row.First < c.From || c.To != 0 && row.First > c.To {
		l.Outside++
		return nil
	}
	p := pair{first: row.First, last: max(row.First, row.Last), count: max(row.Count, 1),
		sourcePort: row.SourcePort, targetPort: row.TargetPort, protocol: c.protocolNamed(row.Protocol)}
	p.source, _ = netip.ParseAddr(row.Source) // The reader has checked both.
	if row.Target != "" {
		p.target, _ = netip.ParseAddr(row.Target)
	}
	after, known := c.after[p.source]
	if !known && c.After != nil {
		after = c.After(p.source)
	}
	if !known {
		c.after[p.source] = after
	}
	if row.First <= after {
		l.Earlier++
	} else if i, known := c.index[p.ends]; known {
		l.pairs[i].add(p)
	} else {
		c.index[p.ends] = int32(len(l.pairs))
		l.pairs = append(l.pairs, p)
	}
	if len(c.after) > MaxSources || len(l.pairs) > MaxFloodRows {
		return ErrTooManySources
	}
	return nil
}

func (c *counter) protocolNamed(name string) string {
	const most = 256
	kept, known := c.protocols[name]
	if !known {
		kept = strings.Clone(name)
		if len(c.protocols) < most {
			c.protocols[kept] = kept
		}
	}
	return kept
}

func (l *Flood) leaveOutProxies() {
	l.pairs = slices.DeleteFunc(l.pairs, func(p pair) bool {
		if l.Proxies[p.source] {
			l.OwnOfProxies = append(l.OwnOfProxies, p.source)
		}
		return l.Proxies[p.source]
	})
	slices.SortFunc(l.OwnOfProxies, netip.Addr.Compare)
	l.OwnOfProxies = slices.Compact(l.OwnOfProxies)
}

func (l *Flood) sumTargets() {
	index := map[netip.Addr]int{}
	for _, p := range l.pairs {
		if !p.target.IsValid() {
			l.Untargeted = sum(l.Untargeted, p.count)
			continue
		}
		i, known := index[p.target]
		if !known {
			i = len(l.Targets)
			index[p.target] = i
			l.Targets = append(l.Targets, FloodTarget{Addr: p.target})
		}
		l.Targets[i].Count = sum(l.Targets[i].Count, p.count)
		l.Targets[i].Sources++
	}
	slices.SortFunc(l.Targets, func(a, b FloodTarget) int { return cmp.Or(cmp.Compare(b.Count, a.Count), a.Addr.Compare(b.Addr)) })
}
