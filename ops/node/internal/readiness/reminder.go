package readiness

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/ready"
	"example.org/hotline/ops/node/internal/attention"
)

const (
	// turn is how long a node waits for each node ahead of it to wake a technician. It covers a
	// telephone call and a poll of the group.
	turn = 45 * time.Second
	// pagedFor is how long a node reports that it has paged a finding. The same finding may be due
	// at another node up to usualGap later.
	pagedFor = usualGap + 5*time.Minute
)

// Reminder decides when this node pages the technicians. There may be no leader, so each node
// judges for itself, and the nodes take turns. A node stands down only when another reports that it
// has woken somebody, never because another ought to. The zero value is ready for concurrent use.
type Reminder struct {
	mu        sync.Mutex
	schedule  reminderSchedule
	call      *call
	paged     map[string]time.Time // when this node woke a technician, by findingKey
	now       time.Time            // of the last Update
	sightings map[string]*sighting // by findingKey
}

// sighting tells the pages about a finding's return from those about its earlier appearance. It is
// kept for as long as another node may report one of those.
type sighting struct {
	seen   time.Time
	absent bool
	// cleared is nil until the finding returns. It then holds the nodes that have since reported no
	// page about it. Reports give no time for a page, so only these nodes' pages are surely new.
	cleared map[string]bool
}

// trackReturns notes which findings have come back, and forgets our earlier pages about them.
func (t *Reminder) trackReturns(nodes []ready.Node, current []ready.Finding) {
	if t.sightings == nil {
		t.sightings = map[string]*sighting{}
	}
	for _, f := range current {
		if !pagesOnReturn(&f) {
			continue
		}
		key := findingKey(&f)
		s := cmp.Or(t.sightings[key], &sighting{})
		t.sightings[key] = s
		s.seen = t.now
		if s.absent {
			s.cleared = map[string]bool{}
			delete(t.paged, key)
		}
		for _, n := range nodes {
			if s.cleared != nil && n.Silent == 0 && !slices.Contains(n.Paged, key) {
				s.cleared[n.Name] = true
			}
		}
	}
	for key, s := range t.sightings {
		s.absent = !s.seen.Equal(t.now)
		if t.now.Sub(s.seen).Abs() >= usualGap+pagedFor {
			delete(t.sightings, key)
		}
	}
}

// hasPaged reports whether a node has woken a technician about a finding since its last return.
func (t *Reminder) hasPaged(n *ready.Node, key string) bool {
	s := t.sightings[key]
	return slices.Contains(n.Paged, key) && (s == nil || s.cleared == nil || s.cleared[n.Name])
}

// call is the newest page that was due.
type call struct {
	attention.Call
	findings []string // by findingKey
	since    time.Time
	sending  bool // it is this node's turn
	woke     bool
}

// Update takes the current facts and findings, and returns the findings that have just become due.
func (t *Reminder) Update(f *ready.Facts, current []ready.Finding, technicians []string) (due []ready.Finding) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.now = f.Now.Std()
	t.trackReturns(f.Nodes, current)
	if due = t.schedule.DueFindings(current, t.now); due != nil {
		t.schedule.RecordPage(due, t.now)
		t.call = newCall(f, due, technicians)
	}
	c := t.call
	if c == nil {
		return due
	}
	// The call lasts as long as the schedule remembers a finding, so that a flapping one is paged.
	// But once somebody is awake, it need not outlast a finding that would page again.
	open := slices.DeleteFunc(slices.Clone(c.findings), func(key string) bool {
		h := t.schedule.known[key]
		return h == nil || c.woke && t.sightings[key] != nil && t.now.Sub(h.seen) >= urgentGap
	})
	unpaged := func(key string) bool {
		return !slices.ContainsFunc(f.Nodes, func(n ready.Node) bool {
			return n.Name != f.Self && t.hasPaged(&n, key)
		})
	}
	if len(open) == 0 || !c.woke && !slices.ContainsFunc(open, unpaged) {
		t.call = nil
	} else if t.now.Sub(c.since).Abs() >= time.Duration(nodesAhead(f))*turn {
		c.sending = true
	}
	return due
}

func newCall(f *ready.Facts, due []ready.Finding, technicians []string) *call {
	c := &call{since: f.Now.Std(), Call: attention.Call{Since: f.Now,
		Key: fmt.Sprintf("not-ready-%s-%d", f.Self, f.Now), Item: attention.Finding(&due[0], f.Now)}}
	c.Item.Who, c.Item.Duty.Deadline = technicians, 0
	for _, x := range due {
		if c.findings = append(c.findings, findingKey(&x)); !slices.Contains(c.Codes, string(x.Code)) {
			c.Codes = append(c.Codes, string(x.Code))
		}
	}
	return c
}

// nodesAhead counts the nodes whose turn comes before this one's. The turns go by name, first to
// the nodes with a channel that is not known to fail, and then to the others with a channel.
func nodesAhead(f *ready.Facts) (n int) {
	for _, works := range []bool{true, false} {
		for _, x := range f.Nodes {
			switch {
			case len(x.Channels) == 0 || works != (len(x.Channels) > len(x.Failing)):
			case x.Name == f.Self:
				return n
			default:
				n++
			}
		}
	}
	return n
}

// Calls returns the page that this node has to send, if any.
func (t *Reminder) Calls() []attention.Call {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.call == nil || !t.call.sending {
		return nil
	}
	return []attention.Call{t.call.Call}
}

// Woke records that a channel which wakes people has taken the page with this key.
func (t *Reminder) Woke(key string) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.call == nil || t.call.Key != key {
		return
	}
	if t.call.woke = true; t.paged == nil {
		t.paged = map[string]time.Time{}
	}
	for _, finding := range t.call.findings {
		t.paged[finding] = t.now
	}
}

// Paged returns the value of ready.Node.Paged.
func (t *Reminder) Paged(now hotline.Time) []string {
	t.mu.Lock()
	defer t.mu.Unlock()
	maps.DeleteFunc(t.paged, func(_ string, at time.Time) bool {
		return now.Std().Sub(at).Abs() >= pagedFor
	})
	return slices.Sorted(maps.Keys(t.paged))
}
