package sensor

import (
	"cmp"
	"fmt"
	"maps"
	"net/netip"
	"slices"
	"time"

	"example.org/hotline/hotline"
)

// parser turns the lines of a followed feed into hits. It uses no file and no clock.
type parser interface {
	// parse adds lines, and returns the hits that are new or have grown. It does not keep lines.
	parse(lines lineBatch, now time.Time) (parsed, error)
	// confirm notes that the group has the hits of the last parse.
	confirm(now time.Time)
	state() (parserState, error)
	restore(parserState) error
}

// parsed is the result of one batch of lines.
type parsed struct {
	Hits  []hotline.Hit
	Stats Stats
}

func (s *Stats) add(more Stats) {
	*s = Stats{Lines: s.Lines + more.Lines, Events: s.Events + more.Events, Skipped: s.Skipped + more.Skipped,
		Broken: s.Broken + more.Broken, Gaps: s.Gaps + more.Gaps, LeftOut: s.LeftOut + more.LeftOut,
		Problem: cmp.Or(more.Problem, s.Problem)}
}

// parserState is what a parser needs to go on after a restart.
type parserState struct {
	Hits []savedHit `json:"hits"`
	// Tables is by the name of the file.
	Tables map[string]savedTable `json:"tables,omitempty"`
	// Header is all that earlier releases save and read of the tables.
	Header string `json:"header,omitempty"`
}

// lineParser is the parser in this process. Its methods fail only for a state that is not its own.
type lineParser struct {
	g      *aggregator
	shared decoder // serves all files, unless they are tables
	files  map[string]*followedFile
	told   []*openHit // returned by parse, and not yet confirmed
}

// newLineParser returns a parser without open hits. Options.Settle must have been called.
func newLineParser(c *FeedConfig) (*lineParser, error) {
	p := &lineParser{g: newAggregator(c.Source, c.Territory, &c.Options), files: map[string]*followedFile{}}
	p.g.follow = true
	d, records, err := newDecoder(p.g, "")
	if err != nil {
		return nil, err
	}
	if records.table == nil {
		p.shared = d
	}
	return p, nil
}

func (p *lineParser) parse(lines lineBatch, now time.Time) (result parsed, _ error) {
	p.g.now = now
	var r Report
	p.addLines(lines, &r)
	p.g.pendingPacketsToEvents()
	p.told = p.hitsToCommit(now)
	for _, a := range p.told {
		result.Hits = append(result.Hits, p.g.buildHit(a))
	}
	result.Stats = Stats{Lines: uint64(r.Lines), Events: uint64(r.Events), Skipped: uint64(r.Skipped),
		Broken: uint64(r.Broken), LeftOut: p.g.left}
	if n := len(r.Problems); n > 0 {
		result.Stats.Problem = r.Problems[n-1].Text
	}
	p.g.left = 0
	return result, nil
}

func (p *lineParser) confirm(now time.Time) {
	for _, a := range p.told {
		a.dirty, a.told, a.toldAt = false, true, now
	}
	p.told = nil
}

// hitsToCommit returns the hits that the node must commit now: new ones, grown ones at most every
// updateInterval, and those that ended or were evicted.
func (p *lineParser) hitsToCommit(now time.Time) (due []*openHit) {
	consider := func(a *openHit, last bool) {
		switch {
		case !a.dirty || !a.reachedThreshold(p.g.opt):
		case a.room == &p.g.quotas[1]:
			p.g.countUnqueuedHit(a)
		case !a.told || last || now.Sub(a.toldAt) >= updateInterval:
			due = append(due, a)
		}
	}
	for _, a := range p.g.evicted {
		consider(a, true)
	}
	p.g.evicted = nil
	p.g.all = slices.DeleteFunc(p.g.all, func(a *openHit) bool {
		over := now.Sub(a.touched) > p.g.opt.Window
		consider(a, over)
		if over {
			p.g.removeHit(a)
		}
		return over
	})
	return due
}

// evictHits evicts hits from a full quota and reports whether a slot is now free. Among hits that
// ring it evicts the one idle for longest. The other hits are all evicted, because a followed feed
// only reports their number. A one-off read evicts nothing and refuses new hits.
func (g *aggregator) evictHits(exhausted *quota) (slotIsFree bool) {
	if !g.follow {
		return false
	}
	if exhausted == &g.quotas[1] {
		g.all = slices.DeleteFunc(g.all, func(a *openHit) bool {
			if a.room != exhausted {
				return false
			}
			g.countUnqueuedHit(a)
			g.removeHit(a)
			return true
		})
		return true
	}
	oldest := -1
	for i, a := range g.all {
		if a.room == exhausted && (oldest < 0 || a.touched.Before(g.all[oldest].touched)) {
			oldest = i
		}
	}
	if oldest < 0 {
		return false
	}
	a := g.all[oldest]
	g.all = slices.Delete(g.all, oldest, oldest+1)
	g.removeHit(a)
	g.evicted = append(g.evicted, a)
	return true
}

// countUnqueuedHit counts a hit that reached the threshold but will not enter the triage queue. It
// marks the hit, so that no hit is counted twice.
func (g *aggregator) countUnqueuedHit(a *openHit) {
	if a.dirty && !a.told && a.reachedThreshold(g.opt) {
		g.left++
	}
	a.dirty, a.told = false, true
}

// removeHit removes an open hit and returns its share of the quota.
func (g *aggregator) removeHit(a *openHit) {
	if o := g.timeWindowKey(a.id, a.anchor); g.open[o] == a {
		delete(g.open, o)
	}
	a.room.hits--
	a.room.spare += len(a.from) + len(a.to) + len(a.ports)
}

// savedHit is an open hit in the state file. It stores only how many distinct addresses and ports
// were seen, so after a restart the totals are lower bounds.
type savedHit struct {
	eventGroupID
	Anchor  time.Time   `json:"anchor"`
	Touched time.Time   `json:"touched"`
	Told    bool        `json:"told"`
	Dirty   bool        `json:"dirty"`
	Lines   int         `json:"lines"`
	Totals  [3]uint     `json:"totals"`
	Ports   []uint16    `json:"ports"` // null if there are no ports, or too many to save
	Remarks noteFlags   `json:"remarks"`
	Label   string      `json:"label,omitempty"`
	Hit     hotline.Hit `json:"hit"`
	Rows    []string    `json:"rows,omitempty"`
}

func (p *lineParser) state() (parserState, error) {
	st := parserState{Hits: []savedHit{}}
	st.Tables, st.Header = p.saveTables()
	for _, a := range p.g.all {
		var ports []uint16
		if len(a.ports) <= hotline.MaxHitAddresses {
			ports = slices.Sorted(maps.Keys(a.ports))
		}
		sources, targets, portCount := a.distinctCounts()
		st.Hits = append(st.Hits, savedHit{eventGroupID: a.id, Anchor: a.anchor, Touched: a.touched, Told: a.told,
			Dirty: a.dirty, Lines: a.lines, Totals: [3]uint{sources, targets, portCount}, Ports: ports,
			Remarks: a.notes, Label: a.label, Hit: a.hit, Rows: a.sample.formatRows()})
	}
	return st, nil
}

func (p *lineParser) restore(st parserState) error {
	g := newAggregator(p.g.source, p.g.territory, p.g.opt)
	for i := range st.Hits {
		if err := g.restoreHit(&st.Hits[i]); err != nil {
			return err
		}
	}
	p.g.all, p.g.open, p.g.quotas = g.all, g.open, g.quotas
	for _, a := range p.g.all {
		a.room = p.g.hitQuotaFor(&a.id)
	}
	p.restoreTables(st.Tables)
	return nil
}

// restoreHit reopens a hit from the state file.
func (g *aggregator) restoreHit(s *savedHit) error {
	a := &openHit{
		id:     s.eventGroupID,
		anchor: s.Anchor, touched: s.Touched, told: s.Told, dirty: s.Dirty, lines: s.Lines, base: s.Totals,
		notes: s.Remarks, label: s.Label, hit: s.Hit, sample: trafficSample{partiesOf: g.partiesOf},
		from: make(map[netip.Addr]struct{}), to: make(map[netip.Addr]struct{}), ports: make(map[uint16]struct{}),
	}
	a.room = g.hitQuotaFor(&a.id)
	for text, set := range map[*[]string]map[netip.Addr]struct{}{&a.hit.From: a.from, &a.hit.To: a.to} {
		for _, t := range *text {
			addr, err := netip.ParseAddr(t)
			if err != nil {
				return err
			}
			addToBoundedSet(set, addr, a.room)
		}
	}
	if err := a.sample.parseAndInsertRows(s.Rows); err != nil {
		return err
	}
	for _, port := range s.Ports {
		addToBoundedSet(a.ports, port, a.room)
	}
	if s.Totals[0] > uint(len(a.from)) || s.Totals[1] > uint(len(a.to)) || s.Totals[2] > uint(len(a.ports)) {
		a.notes |= noteInexact
	}
	if h := g.buildHit(a); h.Source != g.source || h.Validate() != nil {
		return fmt.Errorf("hit %.12s is not one of this feed", s.Hit.Key)
	}
	g.insertHit(a)
	return nil
}
