// Package sensors tails the log files of intrusion detection systems and puts possible attacks that
// originate in the party's territory into the group's triage queue. Start with [Tailer].
//
// A file's offset is saved only after the group has committed the hits before it. Lines that are
// read again after a crash yield the same keys, so they create no duplicates.
package sensors

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/hotline/store"
	"example.org/hotline/hotline/timing"
	"example.org/hotline/ops/node/internal/confine"
	"example.org/hotline/ops/party/config"
	"example.org/hotline/ops/sensor"
)

// Tailer follows the files of all configured sensors.
type Tailer struct {
	Config *config.Config
	Store  *store.Store
	Log    *slog.Logger
	Now    func() time.Time
	// commits a command through the group's leader
	Commit func(context.Context, *ledger.Command) error

	// Confine starts a child for a sensor's lines. If it is nil, they are parsed in this process.
	Confine func(parser string) *confine.Child

	Lines, Hits, Gaps *prometheus.CounterVec

	files  []*sensorFile
	tables error // why the shared lookup tables could not be read
}

const (
	sensorPoll  = 500 * time.Millisecond // pause between two reads of a file
	sensorRetry = time.Second            // pause after a failed read or commit
)

// sensorFile is one sensor's file, with the state behind its metrics and its alarm.
type sensorFile struct {
	name      string
	file      *sensor.Feed
	process   *process     // nil if the lines are parsed in this process
	counted   sensor.Stats // totals already added to the metrics
	lastError string       // last error logged, to avoid repeating it
	queued    queuedHits
	losses    lossFile
	alarms    atomic.Pointer[[]string]
}

// updateAlarms replaces the feed's alarms. hindrance says why it is not being read now, or is "".
// Each text carries its own advice, because the finding's fix is the same for all.
func (f *sensorFile) updateAlarms(hindrance string) {
	texts := []string{hindrance, f.losses.Gap.Text, f.losses.Broken.Text}
	if f.process.hasSetAside() {
		// These lines count as broken too.
		texts[2] = fmt.Sprintf("sensor %s: lines that stop its parser were set aside in %s: report them, and remove the file",
			f.name, f.process.asidePath)
	}
	f.alarms.Store(new(slices.DeleteFunc(texts, func(text string) bool { return text == "" })))
}

// describeReadFailure says why the last read found no file or failed, or returns "".
func (f *sensorFile) describeReadFailure(readErr error) string {
	const check = "sudo hotlined check on that node prints what its service lacks"
	switch {
	case readErr != nil:
		return fmt.Sprintf("sensor %s: %s; %s", f.name, strings.ReplaceAll(readErr.Error(), "\n", "; "), check)
	case !f.file.Living() && f.file.LostFile() != "":
		return fmt.Sprintf("sensor %s has lost its file %q: make the sensor reopen its logs; "+
			"if it no longer writes that file, put an empty one in its place", f.name, f.file.LostFile())
	case !f.file.Living():
		return "sensor " + f.name + " has no file: start or restart the sensor, or correct its file in hotlined.toml; " +
			"if the file is there, " + check
	}
	return ""
}

// Alarms describes each reason why hits may be missing, and each unreadable lookup table.
func (tl *Tailer) Alarms() (readFailures []string) {
	if tl.tables != nil {
		readFailures = append(readFailures, strings.ReplaceAll(tl.tables.Error(), "\n", "; ")+"; then restart the node")
	}
	for _, f := range tl.files {
		if texts := f.alarms.Load(); texts != nil {
			readFailures = append(readFailures, *texts...)
		}
	}
	return readFailures
}

// openIPLookupTables opens the tables that map IP addresses to countries and to parties. An
// unreadable table is nil, and hits are then reported without that information.
func openIPLookupTables(t *config.Territory,
	self hotline.Party) (countries *sensor.Countries, parties *sensor.Parties, err error) {
	if t.Countries != "" {
		countries, err = sensor.OpenCountries(t.Countries)
	}
	if t.Parties != "" {
		var failed error
		parties, failed = sensor.OpenParties(t.Parties, self)
		err = errors.Join(err, failed)
	}
	return countries, parties, err
}

// openSensorFiles opens the sensors' files. Only err is fatal: it means that the configuration is
// unusable on this machine. offsetErrs has an error for each unusable saved offset, and
// lookupTableErr says why the shared lookup tables could not be read.
func openSensorFiles(cfg *config.Config,
	newProcess func(sensor string) *process) (list []*sensorFile, offsetErrs []error, lookupTableErr, err error) {
	territory, err := sensor.NewPrefixes(cfg.Territory.Prefixes)
	if err != nil {
		return nil, nil, nil, err
	}
	countries, parties, lookupTableErr := openIPLookupTables(&cfg.Territory, hotline.Party(cfg.Party))
	for i := range cfg.Sensors {
		s := &cfg.Sensors[i]
		o, err := s.Options()
		if err != nil {
			return nil, nil, lookupTableErr, fmt.Errorf("sensor %s: %w", s.Name, err)
		}
		o.Countries, o.Parties = countries, parties
		feed := sensor.FeedConfig{Source: s.Kind, Path: s.File, Territory: territory, Options: o,
			State: filepath.Join(cfg.Data, "sensor-"+s.Name+".json")}
		process := newProcess(s.Name)
		if process != nil {
			feed.Process = process
		}
		file, err := sensor.OpenFeed(feed)
		if file == nil {
			return nil, nil, lookupTableErr, fmt.Errorf("sensor %s: %w", s.Name, err)
		}
		if err != nil {
			offsetErrs = append(offsetErrs, fmt.Errorf("sensor %s: %w", s.Name, err))
		}
		list = append(list, &sensorFile{name: s.Name, file: file, process: process, queued: queuedHits{}})
	}
	return list, offsetErrs, lookupTableErr, nil
}

// Start opens the sensors' files, and uses spawn to run one goroutine for each.
func (tl *Tailer) Start(spawn func(func(context.Context))) error {
	list, lost, tables, err := openSensorFiles(tl.Config, tl.newProcess)
	if err != nil {
		return err
	}
	if tl.tables = tables; tables != nil {
		tl.Log.Error("hits come without some hints", "why", tables)
	}
	for _, err := range lost {
		tl.Log.Error("the saved offset in a sensor's file is lost", "why", err)
	}
	if len(list) > 0 && len(tl.Config.Territory.Prefixes) == 0 {
		tl.Log.Warn("no territory prefixes are configured: the direction of a hit is unknown")
	}
	tl.files = list
	for _, f := range list {
		f.losses.path = filepath.Join(tl.Config.Data, "sensor-"+f.name+".alarms")
		if err := f.losses.load(); err != nil {
			tl.Log.Error("a sensor's alarms from before the restart are lost", "sensor", f.name, "why", err)
		}
		spawn(func(ctx context.Context) { tl.tailLoop(ctx, f) })
	}
	return nil
}

// tailLoop tails one sensor's file and submits its hits until ctx ends.
func (tl *Tailer) tailLoop(ctx context.Context, f *sensorFile) {
	defer f.process.runUntil(ctx)()
	defer func() {
		if err := f.file.Close(tl.Now()); err != nil {
			tl.Log.Error("the offset in a sensor's file was not saved: reading will resume at the last saved one",
				"sensor", f.name, "why", err)
		}
	}()
	for ctx.Err() == nil {
		hits, more, err := f.file.Poll(tl.Now())
		if ctx.Err() != nil {
			return
		}
		tl.countLines(f)
		// The alarms are saved before the offset moves past their lines.
		if failed := f.losses.expireAndSave(tl.Now()); failed != nil && err == nil {
			f.logIfNewError(tl.Log, "a sensor's alarms cannot be saved", failed)
		} else {
			f.logIfNewError(tl.Log, "a sensor's file cannot be read", err)
		}
		f.updateAlarms(f.describeReadFailure(err))
		if !tl.submitHits(ctx, f, hits) {
			return
		}
		if failed := f.file.Commit(tl.Now()); failed != nil {
			f.logIfNewError(tl.Log, "the offset in a sensor's file cannot be saved", failed)
			err = failed
		}
		switch {
		case err != nil:
			timing.Sleep(ctx, sensorRetry)
		case !more:
			timing.Sleep(ctx, sensorPoll)
		}
	}
}

// logIfNewError logs err unless it is the same as in the previous call.
func (f *sensorFile) logIfNewError(logger *slog.Logger, what string, err error) {
	text := ""
	if err != nil {
		text = what + err.Error()
	}
	if text != f.lastError && err != nil {
		logger.Error(what, "sensor", f.name, "why", err)
	}
	f.lastError = text
}

// submitHits adds hits to the triage queue, retrying until the group has committed all of them. It
// returns false if ctx ends first.
func (tl *Tailer) submitHits(ctx context.Context, f *sensorFile, hits []hotline.Hit) (finished bool) {
	for i := 0; i < len(hits) && ctx.Err() == nil; {
		err := tl.submitHit(ctx, f, hits[i])
		switch hotline.CodeOf(err) {
		case "":
			tl.Hits.WithLabelValues(f.name, "taken").Inc()
			i++
		case hotline.CodeMalformed, hotline.CodeTooLarge:
			// Skip the hit: a retry would fail too, and would block the hits behind it.
			tl.Log.Error("a sensor's hit is refused", "sensor", f.name, "key", hits[i].Key, "why", err)
			tl.Hits.WithLabelValues(f.name, "refused").Inc()
			i++
		default:
			f.logIfNewError(tl.Log, "a sensor's hits wait: the group does not take them", err)
			if hotline.CodeOf(err) == hotline.CodeBusy {
				f.updateAlarms(fmt.Sprintf("sensor %s: its newer hits are held back: %v", f.name, err))
			}
			timing.Sleep(ctx, sensorRetry)
		}
	}
	return ctx.Err() == nil
}

// submitHit adds one hit to the triage queue. If the queue is full it fails without asking the
// leader, because the ledger would count the hit as lost although we will retry it.
func (tl *Tailer) submitHit(ctx context.Context, f *sensorFile, h hotline.Hit) error {
	var full bool
	tl.Store.View(func(s *ledger.State) {
		h.Key = f.queued.keyFor(&h, s.IsHitSettled)
		full = len(s.Triage()) >= hotline.MaxTriage && !s.InTriage(h.Key)
	})
	if full {
		return hotline.Refuse(hotline.CodeBusy, "%d hits wait: an operator must adopt or dismiss some (hotline triage)",
			hotline.MaxTriage)
	}
	return tl.Commit(ctx, &ledger.Command{Type: ledger.Hit, Hit: h.Portable()})
}

// countLines updates the feed's metrics after a read, and records lost or unparsable lines.
func (tl *Tailer) countLines(f *sensorFile) {
	now, old := f.file.Stats(), f.counted
	for what, grown := range map[string]uint64{"alert": now.Events - old.Events, "skipped": now.Skipped - old.Skipped,
		"broken": now.Broken - old.Broken} {
		tl.Lines.WithLabelValues(f.name, what).Add(float64(grown))
	}
	tl.Hits.WithLabelValues(f.name, "left-out").Add(float64(now.LeftOut - old.LeftOut))
	tl.Gaps.WithLabelValues(f.name).Add(float64(now.Gaps - old.Gaps))
	if now.Gaps > old.Gaps {
		tl.Log.Error("lines of a sensor may be lost: its file was rotated away and the rotated file was not found",
			"sensor", f.name)
		f.losses.Gap = loss{fmt.Sprintf("sensor %s: lines may be lost, because its file was truncated or replaced "+
			"and no copy was found: hand in the missing time with hotline detect", f.name), tl.Now()}
	}
	if now.Broken > old.Broken {
		tl.Log.Warn("a sensor's lines cannot be used", "sensor", f.name, "lines", now.Broken-old.Broken,
			"last", now.Problem)
		f.losses.Broken = loss{fmt.Sprintf("sensor %s: %d lines cannot be read, as: %s", f.name, now.Broken, now.Problem),
			tl.Now()}
	}
	f.counted = now
}

// DescribeRecentSensorOutput describes the newest lines of each sensor's file, by sensor name. If a
// file cannot be read, its description is the error.
func DescribeRecentSensorOutput(cfg *config.Config) (map[string]string, error) {
	territory, err := sensor.NewPrefixes(cfg.Territory.Prefixes)
	if err != nil {
		return nil, err
	}
	found := map[string]string{}
	for i := range cfg.Sensors {
		s := &cfg.Sensors[i]
		o, err := s.Options()
		if err != nil {
			return nil, fmt.Errorf("sensor %s: %w", s.Name, err)
		}
		text, err := sensor.Look(sensor.FeedConfig{Source: s.Kind, Path: s.File, Territory: territory, Options: o})
		if err != nil {
			text = err.Error()
		}
		found[s.Name] = text
	}
	return found, nil
}

// CheckFilesReadable opens and closes the configured sensors' files and lookup tables, and returns
// every error.
func CheckFilesReadable(cfg *config.Config) error {
	list, lost, tables, err := openSensorFiles(cfg, new(Tailer).newProcess)
	for _, f := range list {
		f.file.Discard()
	}
	return errors.Join(append(lost, tables, err)...)
}
