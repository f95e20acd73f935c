package sensor

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
)

const (
	// pollBytes is the approximate number of bytes that one Poll reads.
	pollBytes = 8 << 20
	// updateInterval is the minimum interval between updates of a hit that is still growing.
	updateInterval = 10 * time.Second
	// saveInterval is the interval at which the read position is saved. After a crash the feed
	// rereads the lines since the last save, which yields the same hits.
	saveInterval = 2 * time.Second
	// MaxOpenHits limits the hits that a followed feed is still adding events to. It applies
	// separately to hits that ring (alert an operator) and to all others.
	MaxOpenHits = 1024
	// maxState limits the state file of a feed in bytes.
	maxState = 128 << 20
	// stateVersion is the format version of the state file.
	stateVersion = 1
)

// FeedConfig holds the file of a feed and the rules for its hits.
type FeedConfig struct {
	Source    string // SourceSuricata, SourceIntelMQ or SourceZeek
	Path      string
	State     string // file that stores the read position; its directory must exist
	Territory *Prefixes
	Options   Options
	Process   Process // nil parses the lines in this process
}

// Stats are counts of a feed since it was opened.
type Stats struct {
	Lines, Events, Skipped, Broken uint64
	// Gaps counts the times that lines may have been lost, because the log was rotated and its
	// unread part was not found.
	Gaps uint64
	// LeftOut counts hits that the options exclude from the triage queue.
	LeftOut uint64
	// Problem is the reason why the last broken line could not be used.
	Problem string
}

// Feed tails a sensor's log file. A single goroutine calls Poll, delivers the hits, calls Commit,
// and repeats.
type Feed struct {
	cfg      FeedConfig
	tail     tailer
	presence presence
	parser   parser
	stats    Stats
	unparsed lineBatch     // lines that were read while the parser could not be reached
	told     []hotline.Hit // hits returned by Poll and not yet confirmed by Commit
	savedAt  time.Time
	saved    tailState
}

// OpenFeed returns a feed that resumes at the position in its state file, or starts at the
// beginning of the log. If the state file is unreadable it returns both a feed and an error: the
// feed starts over, and its hits have the same keys as before.
func OpenFeed(c FeedConfig) (*Feed, error) {
	if c.Source != SourceSuricata && c.Source != SourceIntelMQ && c.Source != SourceZeek {
		return nil, fmt.Errorf("sensor: %s writes whole files and none that grows: read them with hotline detect",
			c.Source)
	}
	if c.Options.MaxHits == 0 {
		c.Options.MaxHits = MaxOpenHits
	}
	if err := c.Options.Settle(); err != nil {
		return nil, err
	}
	f := &Feed{cfg: c, tail: newFileTailer(c.Path)}
	if isGlobPattern(c.Path) {
		f.tail = newGlobTailer(c.Path)
	}
	var err error
	if c.Process != nil {
		f.parser = newRemoteParser(&f.cfg)
	} else if f.parser, err = newLineParser(&f.cfg); err != nil {
		return nil, err
	}
	return f, f.loadState()
}

// Poll reads new lines and returns the hits for the triage queue that are new or have grown. Until
// Commit is called it reads nothing further and returns the same hits. more reports whether more
// input is ready. An error is an I/O problem worth retrying; hits returned with it are valid.
func (f *Feed) Poll(now time.Time) (hits []hotline.Hit, more bool, err error) {
	if f.told != nil {
		return slices.Clone(f.told), false, nil
	}
	if more = true; len(f.unparsed) == 0 {
		f.switchToPerThreadLogs()
		if err := f.saveInitialReadOffset(now); err != nil {
			return nil, false, err
		}
		more, err = f.tail.read(pollBytes, f.unparsed.add)
		f.stats.Gaps += uint64(f.tail.takeLineLossCount())
		f.notePresence(now)
	}
	result, failed := f.parser.parse(f.unparsed, now)
	if failed != nil {
		return nil, false, errors.Join(err, failed)
	}
	f.stats.add(result.Stats)
	if f.told, f.unparsed = result.Hits, f.unparsed[:0]; !more {
		f.unparsed = nil // a quiet feed keeps no large buffer
	}
	return slices.Clone(f.told), more, err
}

// switchToPerThreadLogs switches to Suricata's per-thread log files if the configured file never
// existed.
func (f *Feed) switchToPerThreadLogs() {
	if one, ok := f.tail.(*fileTailer); ok && one.file == nil && f.saved.Position.Offset == 0 {
		if threads := newThreadFilesTailer(f.cfg.Path); threads != nil {
			f.tail, f.saved = threads, tailState{}
		}
	}
}

// saveInitialReadOffset saves where a new feed starts, including the time after which rotated files
// count as unread. Otherwise a stop before the first Commit would lose a file that was rotated
// meanwhile. It leaves the next Commit free to save at once.
func (f *Feed) saveInitialReadOffset(now time.Time) error {
	if !f.saved.equal(tailState{}) {
		return nil
	}
	if err := f.tail.startWithoutSavedPosition(now); err != nil {
		return err
	}
	err := f.saveState(now)
	f.savedAt = time.Time{}
	return err
}

// Commit confirms that the group has stored the hits of the last Poll, and saves the position so
// that those lines are not read again. After an error (a failing disk) a restart rereads them.
func (f *Feed) Commit(now time.Time) error {
	if f.told != nil {
		f.parser.confirm(now)
		f.told = nil
	}
	if len(f.unparsed) > 0 || f.tail.readOffsets().equal(f.saved) || now.Sub(f.savedAt) < saveInterval {
		return nil
	}
	return f.saveState(now)
}

// Close saves the position, if nothing waits to be confirmed, and closes the file.
func (f *Feed) Close(now time.Time) error {
	defer f.tail.close()
	if f.told != nil || len(f.unparsed) > 0 {
		return nil
	}
	return f.saveState(now)
}

// Discard closes the sensor's log file without saving the read position or the open hits.
func (f *Feed) Discard() { f.tail.close() }

// Living reports whether the sensor had a log file at the last Poll. One that is removed or renamed
// stops counting when a rotation would have replaced it.
func (f *Feed) Living() bool { return !f.presence.gone && (f.presence.seen || f.tail.hasCurrentFile()) }

// LostFile names a file of the feed's pattern for whose lack it is not [Feed.Living], or returns "".
func (f *Feed) LostFile() string { return f.presence.lost }

// Stats returns the feed's counters since it was opened.
func (f *Feed) Stats() Stats { return f.stats }

// feedState is the content of a feed's state file.
type feedState struct {
	Version int    `json:"version"`
	Source  string `json:"source"`
	Path    string `json:"path"`
	tailState
	parserState
}

func (f *Feed) saveState(now time.Time) error {
	open, err := f.parser.state()
	if err != nil {
		return fmt.Errorf("sensor position: %w", err)
	}
	st := feedState{Version: stateVersion, Source: f.cfg.Source, Path: f.cfg.Path, tailState: f.tail.readOffsets(),
		parserState: open}
	data, err := json.Marshal(&st)
	if err != nil {
		return fmt.Errorf("sensor position: %w", err)
	}
	if err := keys.Replace(f.cfg.State, data, 0o600); err != nil {
		return fmt.Errorf("sensor position: %w", err)
	}
	f.saved, f.savedAt = st.tailState, now
	return nil
}

// loadState reads the state file, and continues at its position. After an error the feed begins at
// the beginning.
func (f *Feed) loadState() error {
	info, err := os.Stat(f.cfg.State)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	var data []byte
	if err == nil && info.Size() > maxState {
		err = fmt.Errorf("it is larger than %d bytes", maxState)
	}
	if err == nil {
		data, err = os.ReadFile(f.cfg.State)
	}
	var st feedState
	if err == nil {
		err = json.Unmarshal(data, &st)
	}
	if err == nil && (st.Version != stateVersion || st.Source != f.cfg.Source || st.Path != f.cfg.Path ||
		st.Position.Offset < 0 || len(st.Hits) > len(aggregator{}.quotas)*f.cfg.Options.MaxHits) {
		err = fmt.Errorf("it is of version %d, source %q, file %s", st.Version, st.Source, st.Path)
	}
	if err == nil {
		err = f.parser.restore(st.parserState)
	}
	if err != nil {
		return fmt.Errorf("sensor position in %s cannot be used, the feed is read from its beginning: %w",
			f.cfg.State, err)
	}
	f.saved = st.tailState
	if one, ok := f.tail.(*fileTailer); ok && len(st.Files) > 0 {
		ext := filepath.Ext(one.path)
		f.tail = newGlobTailer(one.path, strings.TrimSuffix(one.path, ext)+".[0-9]*"+ext)
	}
	return errors.Join(f.tail.resume(st.tailState), f.resumeTables(&st.parserState))
}
