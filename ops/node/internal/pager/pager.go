package pager

import (
	"context"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/hotline/store"
	"example.org/hotline/hotline/timing"
	"example.org/hotline/ops/node/internal/attention"
	"example.org/hotline/ops/node/internal/group"
	"example.org/hotline/ops/node/page"
	"example.org/hotline/ops/party/config"
)

// Config is what a Pager needs.
type Config struct {
	Party    hotline.Party
	Node     string
	DataDir  string
	Channels *page.Pager
	Settings []config.Page // from which Channels was first opened
	Store    *store.Store
	Group    *group.Group
	Log      *slog.Logger
	Now      func() hotline.Time
	Pulse    *group.PulseMonitor
	// commits a command, retrying while the error is transient
	Commit func(context.Context, *ledger.Command) error
	// Substitutes returns the officers to page instead if none of the targets has a valid key, and
	// nil otherwise.
	Substitutes func(duty hotline.Duty, targets []string) []string
	// Able returns the officers who can act on a duty, among those who are available.
	Able func(duty hotline.Duty, isAvailable func(officer string) bool) []string
	// Officers returns our officers, except those who are removed, revoked or suspended.
	Officers func() []*hotline.Officer
	// Shared returns what officers have recorded about their calls. It may be nil.
	Shared func() attention.Shared

	Pages, Attempts, Ends *prometheus.CounterVec
}

// Pager delivers pages, and knows which channels fail.
type Pager struct {
	Config
	nudge          chan struct{} // signals that a page has changed
	attempted      chan struct{} // signals that an attempt has ended
	failingAtStart []string      // the lines of failingFile when the node started

	reloads atomic.Uint64 // counts the calls of Reloaded
	retest  chan struct{} // makes TestChannels begin anew

	evidence         evidence
	sent             sentMemory
	successes        successes
	incidents        incidents
	incidentsAtStart string // as encodeAll returned them

	mu          sync.Mutex
	failedTests map[string]time.Time // when each channel failed a technician's test
	unreached   map[address]bool
	pauses      map[address]pause

	// by channel; guarded by mu
	failedOwnTest   map[string]bool // and has taken no message since
	certificates    map[string]certificate
	settingsDigests map[string]uint64
}

// New returns a Pager. It delivers pages while RunLadders or RunCalls runs.
func New(c Config) *Pager {
	pg := &Pager{Config: c, nudge: make(chan struct{}, 1), attempted: make(chan struct{}, 1),
		retest: make(chan struct{}, 1), failedTests: map[string]time.Time{}, unreached: map[address]bool{},
		pauses: map[address]pause{}, failedOwnTest: map[string]bool{}}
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
	timing.Wake(pg.retest)
	timing.Wake(pg.attempted)
	timing.Wake(pg.nudge)
}
