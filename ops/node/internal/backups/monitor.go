package backups

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"sync"
	"time"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/timing"
	"example.org/hotline/ops/party/config"
)

const (
	monitorFile = "backup.json"
	// maxAge is the time without a good backup that raises the alarm.
	maxAge = 48 * time.Hour
	// startGrace gives the timer of a machine that was switched off the time to catch up.
	startGrace = time.Hour
)

// Monitor watches that a node has a recent good backup, from the node's first start on. It is safe
// for concurrent use.
type Monitor struct {
	path      string
	elsewhere bool // people take and watch the backups in another way
	now       func() hotline.Time
	log       *slog.Logger

	saving sync.Mutex // held from a change until it is written; lock it before mu
	mu     sync.Mutex // never held while writing: a stalled disk must not block the readiness report
	state  monitorState
}

// Attempt says how one attempt to take a backup has ended.
type Attempt struct {
	Failure string // empty if the backup is good
	OwnDisk bool   // the backup lies on the file system of the node's data
}

type monitorState struct {
	Since   hotline.Time `json:"since,omitempty"`    // when the watching began
	Good    hotline.Time `json:"good,omitempty"`     // time of the last good backup
	OwnDisk bool         `json:"own_disk,omitempty"` // of that backup
	Failure string       `json:"failure,omitempty"`  // why the last attempt since then failed
	// Due is when the alarm began or begins, once a running node has found its backup too old. No
	// restart moves it.
	Due hotline.Time `json:"due,omitempty"`
}

// isOld also distrusts a time far in the future, which would otherwise silence the alarm.
func (s monitorState) isOld(now hotline.Time) bool {
	return now.Std().Sub(cmp.Or(s.Good, s.Since).Std()).Abs() >= maxAge
}

// OpenMonitor reads what the node's data directory says about earlier backups. Call Run next.
func OpenMonitor(cfg *config.Config, now func() hotline.Time, log *slog.Logger) *Monitor {
	m := &Monitor{path: filepath.Join(cfg.Data, monitorFile), elsewhere: cfg.Backups == config.BackupsElsewhere,
		now: now, log: log}
	b, err := os.ReadFile(m.path)
	if err == nil {
		err = json.Unmarshal(b, &m.state)
	}
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		log.Warn("the time of the last backup cannot be read", "file", m.path, "why", err)
	}
	if m.elsewhere {
		return m
	}

	m.changeOrWarn(func(s *monitorState) {
		s.Since = cmp.Or(s.Since, now())
		if s.Due == 0 && s.isOld(now()) {
			s.Due = hotline.TimeOf(now().Std().Add(startGrace))
		}
	})
	return m
}

// Run notes when the alarm begins, until ctx ends, so that a restart does not interrupt it.
func (m *Monitor) Run(ctx context.Context) {
	for !m.elsewhere && timing.Sleep(ctx, time.Minute) {
		m.noteAlarm()
	}
}

func (m *Monitor) noteAlarm() {
	m.changeOrWarn(func(s *monitorState) {
		if s.Due == 0 && s.isOld(m.now()) {
			s.Due = m.now()
		}
	})
}

// Record notes an attempt.
func (m *Monitor) Record(a Attempt) error {
	return m.change(func(s *monitorState) {
		s.Failure = a.Failure
		if a.Failure == "" {
			s.Good, s.OwnDisk, s.Due = m.now(), a.OwnDisk, 0
		}
	})
}

// change applies edit to the state, and saves the result if it differs.
func (m *Monitor) change(edit func(*monitorState)) error {
	m.saving.Lock()
	defer m.saving.Unlock()

	m.mu.Lock()
	before := m.state
	edit(&m.state)
	after := m.state
	m.mu.Unlock()
	if after == before {
		return nil
	}

	b, err := json.Marshal(after)
	if err != nil {
		return err
	}
	return keys.Replace(m.path, b, 0o600)
}

func (m *Monitor) changeOrWarn(edit func(*monitorState)) {
	if err := m.change(edit); err != nil {
		m.log.Warn("the age of the last backup cannot be saved", "file", m.path, "why", err)
	}
}

func (m *Monitor) current() monitorState {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.state
}

// Alarm says that the node has been too long without a good backup, or returns "".
func (m *Monitor) Alarm() string {
	s, now := m.current(), m.now()
	untilDue := s.Due.Std().Sub(now.Std())
	timerMayCatchUp := s.Failure == "" && untilDue > 0 && untilDue <= startGrace
	if m.elsewhere || !s.isOld(now) || timerMayCatchUp {
		return ""
	}

	const layout = "2006-01-02 15:04 UTC"
	text := fmt.Sprintf("the last good backup is from %s", s.Good.Std().Format(layout))
	if s.Good == 0 {
		text = fmt.Sprintf("there has been no good backup since %s", s.Since.Std().Format(layout))
	}
	if s.Failure != "" {
		return text + "; the last attempt failed: " + s.Failure
	}
	return text + `; if you take and watch backups in another way, set backups = "elsewhere" in hotlined.toml`
}

// HasSucceeded reports whether any backup of the node was good, or they are taken elsewhere.
func (m *Monitor) HasSucceeded() bool { return m.elsewhere || m.current().Good != 0 }

// FirstFailure says why no attempt has succeeded yet. It is empty without attempts.
func (m *Monitor) FirstFailure() string {
	if m.HasSucceeded() {
		return ""
	}
	return m.current().Failure
}

// SharesDisk reports whether the last good backup would be lost together with the node's data.
func (m *Monitor) SharesDisk() bool { return !m.elsewhere && m.current().OwnDisk }
