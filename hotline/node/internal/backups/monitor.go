package backups

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"sync"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/store"
)

const (
	monitorFile = "backup.json"
	// maxAge lets one daily backup fail, and gives the next one a day.
	maxAge = 72 * time.Hour
	// startGrace gives the timer of a machine that was switched off the time to catch up.
	startGrace = time.Hour
)

// Monitor remembers a node's last good backup. It expects backups only after the first good one,
// so that a party which backs up in another way is not paged. It is safe for concurrent use.
type Monitor struct {
	path    string
	now     func() hotline.Time
	started hotline.Time

	mu   sync.Mutex
	last outcome
}

type outcome struct {
	Good    hotline.Time `json:"good,omitempty"`    // time of the last good backup
	Failure string       `json:"failure,omitempty"` // why the last attempt since then failed
}

// OpenMonitor reads what the node's data directory says about earlier backups.
func OpenMonitor(data string, now func() hotline.Time, log *slog.Logger) *Monitor {
	m := &Monitor{path: filepath.Join(data, monitorFile), now: now, started: now()}
	b, err := os.ReadFile(m.path)
	if err == nil {
		err = json.Unmarshal(b, &m.last)
	}
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		log.Warn("the time of the last backup cannot be read", "file", m.path, "why", err)
	}
	return m
}

// Record notes an attempt. failure is empty if the backup is good.
func (m *Monitor) Record(failure string) error {
	m.mu.Lock()
	if m.last.Failure = failure; failure == "" {
		m.last.Good = m.now()
	}
	b, err := json.Marshal(m.last)
	m.mu.Unlock() // a stalled disk must not block the readiness report
	if err != nil {
		return err
	}
	return store.Replace(m.path, b, true)
}

// Alarm says that the last good backup is old, or returns "".
func (m *Monitor) Alarm() string {
	m.mu.Lock()
	defer m.mu.Unlock()
	since := func(t hotline.Time) time.Duration { return time.Duration(m.now()-t) * time.Millisecond }
	if m.last.Good == 0 || since(m.last.Good) < maxAge || since(m.started) < startGrace {
		return ""
	}
	text := fmt.Sprintf("the last good backup is from %s",
		m.last.Good.Std().Format("2006-01-02 15:04 UTC"))
	if m.last.Failure == "" {
		return text + ", and none has ended since"
	}
	return text + "; the last attempt failed: " + m.last.Failure
}

// HasSucceeded reports whether any backup of the node was good.
func (m *Monitor) HasSucceeded() bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.last.Good != 0
}

// FirstFailure says why no attempt has succeeded yet. It is empty without attempts.
func (m *Monitor) FirstFailure() string {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.last.Good != 0 {
		return ""
	}
	return m.last.Failure
}
