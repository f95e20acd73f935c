package pager

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"io/fs"
	"maps"
	"math/bits"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/hotline/ready"
	"example.org/hotline/hotline/timing"
	"example.org/hotline/ops/node/internal/attention"
	"example.org/hotline/ops/node/page"
)

// An on-call service keeps an incident until it is told to end it, perhaps only by the account that
// opened it. So a node saves its incidents, and ends each whose page no running node has open. It
// may not live to do so, so nodes report their incidents, and the leader ends them too. Ending one
// twice does no harm. That of an urgent rung is kept while the duty is open, and refreshed at a
// channel where it would expire.

// IncidentsFile, in the data directory, holds the incidents that the node knows of.
const IncidentsFile = "incidents.json"

const (
	maxIncidents  = 256 // of one node, so that its report stays small
	incidentRound = 5 * time.Second
	// A node tries to end an incident after firstEnd rounds, when a new leader has resumed its
	// pages and the usual attempts are over. It then doubles the pause, up to maxEndPause rounds.
	// It gives up after about a week.
	firstEnd, maxEndPause, lastEnd = 1 << 4, 1 << 9, 1 << 17
	// firstRungEnd replaces firstEnd for a node's own page of a rung: the log shows when that ends.
	firstRungEnd = 2
)

// incident is a notice that a channel has taken, or may have, and that does not expire there or
// must not.
type incident struct {
	page.Notice
	Seat uint8  // hides that of Notice, whose zero value JSON cannot read back
	Via  string // the channel
	Page string // the key of the page, which may have several notices
	Idle uint   // for how many rounds the page has not been open at this node
}

func (x incident) is(other incident) bool { return x.Via == other.Via && x.Key == other.Key }

// incidents holds what this node knows of open incidents. The callers of add hold mu.
type incidents struct {
	mu      sync.Mutex
	self    string // the name of this node
	own     []incident
	heard   map[string][]incident // from the last report of each other node
	open    map[source][]hotline.PageKey
	needed  []hotline.PageKey        // see openPageKeys
	current bool                     // the node has a leader and has caught up, so needed can be trusted
	faults  map[hotline.PageKey]bool // whether the page about a channel is open
}

// add makes incidents this node's own. Beyond the limit they displace the oldest.
func (b *incidents) add(list ...incident) {
	for _, x := range list {
		x.Idle = 0
		i := slices.IndexFunc(b.own, x.is)
		if i < 0 {
			b.own = append(b.own[max(0, len(b.own)+1-maxIncidents):], x)
			continue
		}
		b.own[i].Repeat = max(b.own[i].Repeat, x.Repeat) // Alertmanager has an alert for each
		if x.Node == b.self {
			b.own[i].Node = b.self // two leaders have sent this page
		}
	}
}

func (b *incidents) forget(channel, key string) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.own = slices.DeleteFunc(b.own, incident{Notice: page.Notice{Key: key}, Via: channel}.is)
}

func (b *incidents) setOpen(from source, pages []hotline.PageKey) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.open[from] = pages; pages == nil {
		delete(b.open, from)
	}
}

func (b *incidents) setNeeded(pages []hotline.PageKey, current bool) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.current = current
	if current {
		b.needed = pages
	}
}

// openPageKeys returns the keys under which a leader or a follower may have sent the open pages.
func openPageKeys(rungs []openRung, calls []attention.Call) (keys []hotline.PageKey) {
	for _, r := range rungs {
		keys = append(keys, r.logged.Key, pageKeyOf(standInName(rungName(&r.logged))))
	}
	for _, c := range calls {
		keys = append(keys, pageKeyOf(c.Key), pageKeyOf(standInName(c.Queue)))
	}
	return keys
}

func (b *incidents) setFault(key hotline.PageKey, fails bool) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.faults[key] = fails
}

// pageKeyOf returns a key for a page that the ledger does not know.
func pageKeyOf(name string) hotline.PageKey {
	sum := sha256.Sum256([]byte(name))
	return hotline.PageKey(sum[:])
}

// learn takes in the reports of the other nodes. The leader takes over the incidents whose page
// has ended at their node. A follower then forgets those that it has not opened itself.
func (b *incidents) learn(reports []ready.Node, leader string) {
	b.mu.Lock()
	defer b.mu.Unlock()
	running := map[string]bool{}
	for _, r := range reports {
		var list []incident
		if json.Unmarshal(r.Incidents, &list) == nil {
			b.heard[r.Name], running[r.Name] = list, true
		}
	}
	leading := leader == b.self
	if !leading {
		b.own = slices.DeleteFunc(b.own, func(x incident) bool {
			return x.Node != b.self && x.Idle > 0 && slices.ContainsFunc(b.heard[leader], x.is)
		})
	}
	for node, list := range b.heard {
		for _, x := range list {
			switch i := slices.IndexFunc(b.own, x.is); {
			case running[node] && x.Idle == 0 && i >= 0:
				b.own[i].Idle = 0 // its page is open at that node
			case leading && (!running[node] || 0 < x.Idle && x.Idle < firstEnd):
				b.add(x)
			}
		}
		if leading && !running[node] {
			delete(b.heard, node)
		}
	}
}

// age counts a round. It returns the incidents to end in it, and those without a page that are kept
// because their duty is among owed.
func (b *incidents) age(leading bool, owed map[dutyName]bool) (due, kept []incident) {
	b.mu.Lock()
	defer b.mu.Unlock()
	open := map[string]bool{}
	for key, fails := range b.faults {
		open[hex.EncodeToString(key[:])] = fails
	}
	for _, pages := range append(slices.Collect(maps.Values(b.open)), b.needed) {
		for _, key := range pages {
			open[hex.EncodeToString(key[:])] = true
		}
	}
	for i := range b.own {
		x := &b.own[i]
		isOurs, first := x.Node == b.self && b.current, uint(firstEnd)
		if isOurs && x.Rung > 0 {
			first = firstRungEnd
		}
		switch x.Idle++; {
		case open[x.Page]:
			x.Idle = 0
		case !leading && !isOurs:
			x.Idle = 1
		case x.Rung > 0 && owed[dutyName{x.Duty, x.Statement, x.Peer, x.Seat}]:
			kept = append(kept, *x)
			x.Idle = 1 // so that the leader keeps it too
		case x.Idle >= first && (bits.OnesCount(x.Idle) == 1 || x.Idle%maxEndPause == 0):
			due = append(due, *x)
		}
	}
	b.own = slices.DeleteFunc(b.own, func(x incident) bool { return x.Idle >= lastEnd })
	return due, kept
}

// dutyName identifies a duty as an incident does.
type dutyName struct {
	class, statement string
	peer             hotline.Party
	seat             uint8
}

func nameOfDuty(d *ledger.Duty) dutyName {
	return dutyName{d.Class.String(), d.Subject.String(), d.Peer, uint8(d.Seat)}
}

func dutyOfPage(e *ledger.Effect) dutyName {
	return dutyName{e.Duty.String(), e.ID.String(), e.Peer, uint8(e.Seat)}
}

// urgentDuties returns the open duties whose pages only a person ends.
func (pg *Pager) urgentDuties() map[dutyName]bool {
	owed := map[dutyName]bool{}
	pg.Store.View(func(s *ledger.State) {
		for _, d := range s.OpenDuties() {
			if (hotline.Urgency{Status: d.Status, Precedence: d.Precedence}).IsUrgent() {
				owed[nameOfDuty(d)] = true
			}
		}
	})
	return owed
}

// encodeAll returns the content of IncidentsFile. It includes the incidents of the other nodes,
// because the backup of any node may be all that is left of the group.
func (b *incidents) encodeAll() []byte {
	b.mu.Lock()
	defer b.mu.Unlock()
	all := incidents{self: b.self}
	for _, node := range slices.Sorted(maps.Keys(b.heard)) {
		all.add(b.heard[node]...)
	}
	all.add(b.own...)
	raw, _ := json.Marshal(all.own) // plain data
	return raw
}

func (pg *Pager) loadIncidents() {
	pg.incidents.heard, pg.incidents.open = map[string][]incident{}, map[source][]hotline.PageKey{}
	pg.incidents.self = pg.Node
	pg.incidents.faults = map[hotline.PageKey]bool{}
	raw, err := os.ReadFile(filepath.Join(pg.DataDir, IncidentsFile))
	if err == nil {
		err = json.Unmarshal(raw, &pg.incidents.own)
	}
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		pg.Log.Error("the list of open incidents cannot be read: close them at the on-call service", "why", err)
	}
}

// recordIncident notes the incident that an attempt may have opened.
func (pg *Pager) recordIncident(key hotline.PageKey, n page.Notice, a *page.Attempt) {
	lasting, again := pg.Channels.Lasting(a.Channel)
	if lasting && (again == 0 || n.Rung > 0 && isUrgent(&n)) &&
		slices.Contains([]hotline.PageResult{hotline.PageTaken, hotline.PageTimedOut, hotline.PageCancelled}, a.Result) {
		pg.incidents.mu.Lock()
		defer pg.incidents.mu.Unlock()
		pg.incidents.add(incident{Notice: n, Seat: uint8(n.Seat), Via: a.Channel, Page: hex.EncodeToString(key[:])})
	}
}

// ReportIncidents returns the value of ready.Node.Incidents.
func (pg *Pager) ReportIncidents() json.RawMessage {
	pg.incidents.mu.Lock()
	defer pg.incidents.mu.Unlock()
	raw, _ := json.Marshal(pg.incidents.own) // plain data
	return raw
}

// EndOrphanedIncidents does this node's part in ending the incidents that have outlived their
// pages, until ctx ends.
func (pg *Pager) EndOrphanedIncidents(ctx context.Context, reports func() []ready.Node, leader func() (string, bool)) {
	for round := 0; timing.Sleep(ctx, incidentRound); round++ {
		name, _ := leader()
		pg.incidents.learn(reports(), name)
		due, kept := pg.incidents.age(name == pg.Node, pg.urgentDuties())
		for _, x := range due {
			x.Event, x.Notice.Seat = page.Over, hotline.Seats(x.Seat)
			pg.tell(ctx, x.Notice, x.Via)
		}
		for _, x := range kept {
			if _, again := pg.Channels.Lasting(x.Via); again > 0 && round%int(again/incidentRound) == 0 {
				x.Notice.Seat = hotline.Seats(x.Seat)
				pg.tell(ctx, x.Notice, x.Via)
			}
		}
		timing.Wake(pg.attempted)
	}
}
