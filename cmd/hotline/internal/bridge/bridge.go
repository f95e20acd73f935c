// Package bridge copies a party's statements to the tools of its response team: a MISP feed
// directory, a ticket queue, a webhook. Start at [Open] and [Bridge.Run].
//
// The log is the only queue. Each target follows it with its own goroutine and its own stored
// cursor, which moves only after the target has accepted a statement. So a target that is down
// delays no other and loses nothing, and a statement may arrive twice, under the same id. A
// feed ignores repeated statements, so it stores many at once (round.go).
//
// A feed includes hashes.csv for MISP's cache. MISP's database refuses characters above U+FFFF, so
// titles, comments and tags spell them like [U+1F525].
package bridge

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"sync"

	"github.com/gofrs/flock"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/client"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/officer/fault"
)

// stateDir is the subdirectory of home that has one directory for each target.
const stateDir = "bridge"

// Bridge is the set of targets in one home directory.
type Bridge struct {
	// Ceiling is the strictest label that the key could read when the bridge was opened.
	Ceiling hotline.TLP

	dir     string
	party   hotline.Party
	targets []*target
}

// Open reads the configuration in the home directory of a session, and the secrets that it names.
// language is that of the mails.
func Open(s *officer.Session, language string, log *slog.Logger) (*Bridge, error) {
	home, err := filepath.Abs(s.Settings.Home)
	if err != nil {
		return nil, err
	}
	configs, err := loadConfig(home)
	if err != nil {
		return nil, err
	}
	b, c := &Bridge{dir: filepath.Join(home, stateDir), party: s.Party()}, client.New(s)
	b.Ceiling = ceilingOf(s.Self)
	for _, cfg := range configs {
		if err := checkRole(s.Self, &cfg, hotline.CodeDenied); err != nil {
			return nil, err
		}
		t := &target{targetConfig: cfg, client: c, session: s, keyCeiling: b.Ceiling,
			dir: filepath.Join(b.dir, cfg.Name), log: log.With("target", cfg.Name)}
		t.find = t.findInLog
		if cfg.Kind == kindFeed {
			t.list = openList(cmp.Or(cfg.Spared, s.Settings.Spared))
		}
		if t.sink, err = newSink(t, language); err != nil {
			return nil, fault.Refuse(fault.CodeFile, "correct "+ConfigFile, "target %s: %v", cfg.Name, err)
		}
		b.targets = append(b.targets, t)
	}
	return b, nil
}

// Run serves all targets until ctx ends, and retries those that fail. It returns an error once the
// group denies the key, because only a new start reads a renewed key.
func (b *Bridge) Run(ctx context.Context) error {
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	var once sync.Once
	return b.forEachTarget(func(t *target) (first error) {
		if err := t.followLog(ctx); err != nil {
			t.log.Error("the bridge stops: start it again with a key that the group accepts")
			once.Do(func() { first = err })
			stop()
		}
		return first
	})
}

// RunOnce serves all targets up to the end of the log, and returns the errors of those that fail.
func (b *Bridge) RunOnce(ctx context.Context) error {
	return b.forEachTarget(func(t *target) error {
		if err := t.deliverAll(ctx, false); err != nil {
			t.recordFailure(err)
			return fault.Refuse(codeTarget, "nothing is lost: correct the cause, and run the bridge again",
				"target %s: %v", t.Name, err)
		}
		return nil
	})
}

// codeTarget is the error code for a delivery target, such as a webhook, that fails or lags.
const codeTarget hotline.Code = "target"

// forEachTarget runs f for all targets concurrently, while no other bridge can use their state.
func (b *Bridge) forEachTarget(f func(*target) error) error {
	for _, t := range b.targets {
		// Without its list, a feed would mark for blocking what the team has listed.
		if problem := t.list.fault(); problem != "" {
			return fault.Refuse(fault.CodeFile, "correct the list, or its name in "+ConfigFile,
				"target %s: %s", t.Name, problem)
		}
		t.logList()
	}
	if err := os.MkdirAll(b.dir, 0o700); err != nil {
		return err
	}

	lock := flock.New(filepath.Join(b.dir, ".lock"), flock.SetFlag(os.O_CREATE|os.O_RDWR))
	locked, err := lock.TryLock()
	if err != nil {
		return fmt.Errorf("%s cannot be locked: %w", b.dir, err)
	}
	if !locked {
		return fault.Refuse(hotline.CodeBusy, "stop it first", "another bridge uses %s", b.dir)
	}
	defer lock.Unlock()

	for _, t := range b.targets {
		if t.Kind != kindFeed {
			continue
		}
		if err := t.offerDefinition(b.party); err != nil {
			t.log.Error("the feed's definition was not written: correct the cause, and start again", "err", err)
		}
	}
	errs := make([]error, len(b.targets))
	var wg sync.WaitGroup
	for i, t := range b.targets {
		wg.Go(func() { errs[i] = f(t) })
	}
	wg.Wait()
	return errors.Join(errs...)
}

// Status is the progress of one target.
type Status struct {
	Target  string       `json:"target"`
	Cursor  string       `json:"cursor"`
	Waiting int          `json:"waiting"`           // statements that the target has yet to get
	Oldest  hotline.Time `json:"oldest,omitempty"`  // when the oldest waiting statement was logged
	Error   string       `json:"error,omitempty"`   // why the last attempt failed
	Refused string       `json:"refused,omitempty"` // which addresses the last mail has missed

	TLP string `json:"tlp"` // the target's ceiling
	// Withheld counts the statements above TLP that the key may read. A count of stricter ones
	// would tell when each of them was logged.
	Withheld int `json:"withheld"`

	// Spared is the file of a feed's spared values, and SparedError says why it cannot be used.
	Spared      string `json:"spared,omitempty"`
	SparedError string `json:"spared_error,omitempty"`
	Skipped     int    `json:"spared_skipped,omitempty"` // its entries that cannot be used
}

// maxLag is how long a statement may wait before its target counts as failing, in milliseconds.
const maxLag = 60_000

// Status compares each target's stored cursor with the log, so it also notices a bridge that is not
// running.
func (b *Bridge) Status(ctx context.Context) (list []Status, err error) {
	for _, t := range b.targets {
		p, err := t.loadProgress()
		if err != nil {
			return nil, err
		}
		s := Status{Target: t.Name, Cursor: p.Cursor, Error: p.Error, Refused: p.Refused, TLP: t.TLP.String(),
			Withheld: p.Withheld}
		// The running bridge may lack a permission that this process has, so its word counts too.
		s.SparedError = cmp.Or(t.list.fault(), p.SparedError)
		s.Spared, s.Skipped = t.list.latest.Path(), t.list.latest.Skipped()
		for e, err := range t.client.Events(ctx, p.Cursor) {
			if err != nil {
				return nil, fmt.Errorf("target %s: %w", t.Name, err)
			}
			switch {
			case !t.wantsEvent(&e):
			case t.TLP.allows(e.TLP):
				if s.Waiting++; s.Waiting == 1 {
					s.Oldest = e.Time
				}
			case e.TLP >= b.Ceiling:
				s.Withheld++
			}
		}
		list = append(list, s)
	}
	return list, nil
}

// CheckHealth returns an error if the target fails, or a statement has waited for it over a minute.
func (s *Status) CheckHealth(now hotline.Time) error {
	switch {
	case s.Error != "":
		return fault.Refuse(codeTarget, "nothing is lost: correct the cause", "target %s fails: %s", s.Target, s.Error)
	case s.SparedError != "":
		return fault.Refuse(fault.CodeFile,
			"correct the list; until then a running bridge keeps the last good one, and a stopped one does not start",
			"target %s cannot use its list of spared values: %s", s.Target, s.SparedError)
	case s.Refused != "":
		return fault.Refuse(codeTarget, "correct or remove the address; this ends with the next mail",
			"target %s reaches only some of its addresses: %s", s.Target, s.Refused)
	case s.Waiting > 0 && now-s.Oldest > maxLag:
		return fault.Refuse(codeTarget, "check that hotline bridge runs", "target %s is behind the log", s.Target)
	}
	return nil
}
