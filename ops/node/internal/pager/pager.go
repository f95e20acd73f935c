// Package pager wakes officers. Other packages decide that a page is due, and package ops/node/page has
// the channels, such as a telephone exchange or a mail server. This package chooses the channels,
// retries, and makes sure that some node of the group sends the page (SPEC §6.10 and §6.19).
//
// # Sending a page
//
// A party's ladder says whom to page at each step (rung) towards a deadline. It may also name
// channels for an officer; if not, the node's first channel is used. These are the officer's "own"
// channels, and all others are "spares". The pager tries the own channels and then the spares,
// until one takes the page (routes.go, deliver.go). If none does, it tries again for about eight
// minutes. If only a spare does, it tries the own channels for as long, because a spare may wake
// nobody (spare.go). An urgent page that nobody has answered goes over every channel at once
// (everywhere.go).
//
// If the own channels still lack the page after that first series, it gets single attempts at
// growing pauses for as long as it is open (later.go). A channel that may have delivered the page
// without saying so gets only a limited number of them (copies.go).
//
// One loop does this for every page (jobs.go). It reads the open pages from a source, and starts a
// job for each one that is due. There are three sources:
//
//   - The rungs of ladders (logged.go). The leader logs its intent before it sends such a page, and
//     the result afterwards. So a new leader finds in the log what is unfinished.
//   - Calls, which are all other reasons to wake somebody, such as a draft that waits (calls.go).
//     They are not logged, so the nodes tell each other which have gone out (sent.go).
//   - The pages that a follower sends in the leader's place (standin_pages.go).
//
// Every source describes a page as a ledger.Paging, which says how far the page has got, so the
// loop treats all three alike. For a rung, the ledger keeps that progress. The other two sources
// keep it in memory, in the type delivery.
//
// # When the leader's page fails
//
// A channel may fail on the leader alone, for example because its site has lost the telephone line.
// So each follower checks the leader once a second (standin.go):
//
//  1. It works out from its own copy of the ledger which pages are due (type need).
//  2. It asks the other nodes how far their pages have got for each officer (type pageReport).
//  3. It decides for each officer whether to send the page itself, by the table followersRule. The
//     officers who still need the page are called a gap.
//  4. It waits for its turn, so that two followers do not call at once, and then pages them.
//
// In doubt a follower sends, because a second call is better than none. Without a fault, nobody is
// paged twice.
//
// # Upkeep
//
// An on-call service keeps a page open as an incident. The pager refreshes and ends those
// (unresolved.go), also after the node that opened them has stopped (incidents.go). It tests each
// channel daily (selftest.go), and remembers across restarts which ones fail (failing.go).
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
