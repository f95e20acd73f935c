// Package pager wakes officers over the node's page channels (SPEC §6.10). It has one way to send a
// page (jobs.go), with one set of rules for routes, retries and spares. Pages come from three
// sources: the ledger, which logs the intent and the outcome of each (logged.go), the list of what
// needs a person (calls.go), and a follower's check of its leader (standin.go). The channels
// themselves are in ops/page.
//
// Pages of rungs leave only after their record. State.Pagings returns the open pages, and the
// leader compares them with its running attempts after each change and every second. The leader
// keeps no other memory that matters: a new leader finds the intents without a result and tries
// them again under the same key. Each channel has its own limited slots, so a hanging channel does
// not stop the others. A node keeps the names of its failing channels in its data directory,
// outside the ledger (failing.go), so that a restart does not clear their alarm.
//
// The ledger keeps the state of its own pages, and calls.go keeps the same state in memory for the
// others. So routes, retries, spares and resolving cannot differ.
//
// An officer gets the same pages at the same times, whichever node's channel works. Every node
// derives the pages that are due (needs.go), and reports how far its own have got (evidence.go). A
// follower sends a page to each officer for whom no report shows that it went out (gaps.go). A
// second call is better than none, but without a fault nobody is paged twice.
//
// Followers take turns, three seconds apart, and each makes one try. The rounds below are left to
// the leader, or to the first follower if the leader is silent. The node that makes them may be the
// one at fault, so the first follower tries again each minute, the second every two, and so on.
//
// When all channels fail, the next rounds follow after 5, 10, 20, 40 and then every 60 seconds,
// twelve in all. A page beyond the ladder begins again a minute after the last. An officer's own
// channels get twelve more rounds after a spare took the page, and so does a channel that fails
// when an urgent page goes over all. A channel without an address for the officer, such as syslog,
// is always a spare.
package pager

import (
	"context"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/internal/wake"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/hotline/node/internal/pulse"
	"example.org/hotline/hotline/store"
	"example.org/hotline/ops/config"
	"example.org/hotline/ops/page"
)

// Config is what a Pager needs.
type Config struct {
	Party    hotline.Party
	Node     string
	DataDir  string
	Channels *page.Pager
	Settings []config.Page // from which Channels was first opened
	Store    *store.Store
	Log      *slog.Logger
	Now      func() hotline.Time
	Pulse    *pulse.Monitor
	// commits a command, retrying while the error is transient
	Commit func(context.Context, *ledger.Command) error
	// Substitutes returns the officers to page instead if none of the targets has a valid key, and
	// nil otherwise.
	Substitutes func(duty hotline.Duty, targets []string) []string
	// Officers returns our officers, except those who are removed, revoked or suspended.
	Officers func() []*hotline.Officer

	Pages, Attempts, Ends *prometheus.CounterVec
	Failing               *prometheus.GaugeVec
}

// Pager delivers pages, and knows which channels fail.
type Pager struct {
	Config
	nudge          chan struct{} // signals that a page has changed
	attempted      chan struct{} // signals that an attempt has ended
	failingAtStart []string      // the lines of failingFile when the node started

	reloads  atomic.Uint64 // counts the calls of Reloaded
	reloaded chan struct{} // signals one to TestChannels

	evidence         evidence
	incidents        incidents
	incidentsAtStart string // as encodeAll returned them

	mu          sync.Mutex
	failedTests map[string]time.Time // when each channel failed a technician's test
	unreached   map[address]bool
	pauses      map[address]pause

	// by channel; guarded by mu
	certificates    map[string]certificate
	settingsDigests map[string]uint64
}

// New returns a Pager. It delivers pages while RunLadders or RunCalls runs.
func New(c Config) *Pager {
	pg := &Pager{Config: c, nudge: make(chan struct{}, 1), attempted: make(chan struct{}, 1),
		reloaded: make(chan struct{}, 1), failedTests: map[string]time.Time{}, unreached: map[address]bool{},
		pauses: map[address]pause{}}
	pg.evidence.pages, pg.evidence.failing = map[source][]namedProgress{}, map[string]bool{}
	pg.settingsDigests = digestSettings(c.Settings)
	pg.loadFailing()
	pg.loadIncidents()
	pg.incidentsAtStart = string(pg.incidents.encodeAll())
	pg.loadCertificates()
	return pg
}

// Reloaded tells the pager that Channels now has the channels of these settings. It then does what
// it does after a start: it tests the channels that have changed or fail, and takes up the open
// pages that have not reached their officers.
func (pg *Pager) Reloaded(settings []config.Page) {
	digests := digestSettings(settings)
	pg.mu.Lock()
	pg.settingsDigests = digests
	pg.mu.Unlock()
	pg.reloads.Add(1)
	wake.Up(pg.reloaded)
	wake.Up(pg.attempted)
	wake.Up(pg.nudge)
}
