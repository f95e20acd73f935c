package witness

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"sync"
	"time"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/crypto/tlog"
	"example.org/hotline/hotline/store"
	"example.org/hotline/hotline/timing"
)

const (
	// outsidePause is the shortest time between two requests to an outside witness.
	outsidePause = 2 * time.Second
	// outsideRetryMax limits the pause after a failure, which doubles from outsidePause.
	outsideRetryMax = time.Minute
	outsideTimeout  = 10 * time.Second
)

// signedHead is a checkpoint of our log, with the lines that it has gathered.
type signedHead struct {
	checkpoint  tlog.Checkpoint
	note        []byte // with our signature alone
	verifierKey string
	parties     []byte            // the lines of the convention's witnesses
	outside     map[string][]byte // by the name of the witness
}

// failure is why a witness has not cosigned, and when it is asked again.
type failure struct {
	err          error
	since, retry time.Time
	pause        time.Duration
}

// Outside submits the Collector's checkpoints to witnesses outside the convention (SPEC §7.8 rule
// 10). No statement and no other checkpoint waits for them.
type Outside struct {
	Kept *Kept // gets each checkpoint that one of them has cosigned

	servers []*Server
	store   *store.Store
	log     *slog.Logger
	logKey  func() keys.Public
	maySign func() error // see Collector.MaySign
	offered chan struct{}

	mu       sync.Mutex
	newest   *signedHead // the newest checkpoint, or nil
	failures map[string]*failure
}

// NewOutside returns a submitter to these witnesses, of which there may be none.
func NewOutside(servers []*Server, kept *Kept, s *store.Store, log *slog.Logger, logKey func() keys.Public,
	maySign func() error) *Outside {
	return &Outside{Kept: kept, servers: servers, store: s, log: log, logKey: logKey, maySign: maySign,
		offered: make(chan struct{}, 1), failures: map[string]*failure{}}
}

// offer takes a checkpoint after the parties were asked for it, whether or not any has cosigned.
func (o *Outside) offer(c tlog.Checkpoint, note, linesOfParties []byte) {
	if !o.isConfigured() {
		return
	}
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.newest == nil || string(o.newest.note) != string(note) {
		o.newest = &signedHead{checkpoint: c, note: note, verifierKey: tlog.VerifierKey(c.Origin, o.logKey()),
			outside: map[string][]byte{}}
	}
	if len(linesOfParties) > len(o.newest.parties) {
		o.newest.parties = linesOfParties
		o.keep(o.newest)
	}
	timing.Wake(o.offered)
}

func (o *Outside) isConfigured() bool { return o != nil && len(o.servers) > 0 }

// Run submits checkpoints until ctx ends. Call it while this node leads.
func (o *Outside) Run(ctx context.Context) {
	defer o.forget()
	for o.isConfigured() && ctx.Err() == nil {
		h, due, missing := o.dueServers()
		if o.maySign() != nil {
			due = nil
		}
		var wg sync.WaitGroup
		for _, s := range due {
			wg.Go(func() {
				limited, cancel := context.WithTimeout(ctx, outsideTimeout)
				defer cancel()
				if line, err := s.cosign(limited, o.store, h); ctx.Err() == nil {
					o.record(s.Name, h, line, err)
				}
			})
		}
		wg.Wait()
		o.Kept.publish(ctx)
		if missing {
			timing.Sleep(ctx, outsidePause)
			continue
		}
		select {
		case <-o.offered:
		case <-ctx.Done():
		}
	}
}

// forget drops what another leader will outdate. A witness would take an old checkpoint for a fork.
func (o *Outside) forget() {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.newest = nil
	clear(o.failures)
}

// dueServers returns the newest checkpoint, the witnesses to ask for it now, and whether any lacks
// it.
func (o *Outside) dueServers() (h *signedHead, due []*Server, missing bool) {
	o.mu.Lock()
	defer o.mu.Unlock()
	for _, s := range o.servers {
		if o.newest == nil || o.newest.outside[s.Name] != nil {
			continue
		}
		if f := o.failures[s.Name]; f == nil || !time.Now().Before(f.retry) {
			due = append(due, s)
		}
		missing = true
	}
	return o.newest, due, missing
}

func (o *Outside) record(name string, h *signedHead, line []byte, err error) {
	o.mu.Lock()
	defer o.mu.Unlock()
	if err == nil {
		h.outside[name] = line
		o.keep(h)
		delete(o.failures, name)
		return
	}
	f := o.failures[name]
	if f == nil {
		f = &failure{since: time.Now()}
		o.failures[name] = f
	}
	if f.err == nil || isRefusal(err) != isRefusal(f.err) {
		o.log.Warn("an outside witness does not cosign", "witness", name, "why", err)
	}
	if isRefusal(err) || !isRefusal(f.err) { // an outage must not hide a refusal
		f.err = err
	}
	f.pause = min(max(2*f.pause, outsidePause), outsideRetryMax)
	f.retry = time.Now().Add(f.pause)
}

func isRefusal(err error) bool {
	_, is := errors.AsType[refusal](err)
	return is
}

// keep gives h with all its lines to Kept, if an outside witness has cosigned it. The caller must
// hold o.mu.
func (o *Outside) keep(h *signedHead) {
	if len(h.outside) == 0 {
		return
	}
	note := slices.Concat(h.note, h.parties)
	for _, s := range o.servers {
		note = append(note, h.outside[s.Name]...)
	}
	o.Kept.set(note)
}

// Alarms returns a text for each witness that refuses, and for each that has long been unreachable.
func (o *Outside) Alarms() (refusing, unreachable []string) {
	o.mu.Lock()
	defer o.mu.Unlock()
	for _, s := range o.servers {
		switch f := o.failures[s.Name]; {
		case f == nil:
		case isRefusal(f.err):
			refusing = append(refusing, fmt.Sprintf("the witness %s does not cosign our log: %v", s.Name, f.err))
		case time.Since(f.since) > cosignedLate:
			unreachable = append(unreachable, fmt.Sprintf("the witness %s has not been reached for %v: %v", s.Name,
				time.Since(f.since).Truncate(time.Minute), f.err))
		}
	}
	return refusing, unreachable
}
