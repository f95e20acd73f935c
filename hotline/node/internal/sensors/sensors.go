// Package sensors tails the log files of intrusion detection systems and puts possible attacks that
// originate in the party's territory into the group's triage queue.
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
	"strings"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/hotline/sleep"
	"example.org/hotline/hotline/store"
	"example.org/hotline/ops/config"
	"example.org/hotline/ops/sensor"
)

// Follower tails the files of all configured sensors.
type Follower struct {
	Config *config.Config
	Store  *store.Store
	Log    *slog.Logger
	Now    func() time.Time
	// commits a command through the group's leader
	Commit func(context.Context, *ledger.Command) error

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
	counted   sensor.Stats // totals already added to the metrics
	lastError string       // last error logged, to avoid repeating it
	alarm     atomic.Pointer[string]
	broken    string    // alarm text for the latest unparsable lines
	since     time.Time // when unparsable lines were last seen
}

// brokenAlarmTime is how long the alarm lasts after a sensor wrote lines that cannot be parsed.
const brokenAlarmTime = time.Hour

// updateAlarm raises the feed's alarm if its file is unreadable or missing, or recently had lines
// that cannot be parsed, and clears it otherwise.
func (f *sensorFile) updateAlarm(now time.Time, broken uint64, example string, failed error) {
	if broken > 0 {
		f.since, f.broken = now,
			fmt.Sprintf("sensor %s: %d lines cannot be read, as: %s", f.name, f.counted.Broken, example)
	}
	text := ""
	switch {
	case failed != nil:
		text = fmt.Sprintf("sensor %s: %s", f.name, strings.ReplaceAll(failed.Error(), "\n", "; "))
	case !f.file.Living():
		text = "sensor " + f.name + " has no file: start the sensor, or correct its file in hotlined.toml"
	case now.Sub(f.since) < brokenAlarmTime:
		text = f.broken
	}
	f.alarm.Store(&text)
}

// Alarms describes each sensor file and lookup table that currently cannot be read.
func (fl *Follower) Alarms() (list []string) {
	if fl.tables != nil {
		list = append(list, strings.ReplaceAll(fl.tables.Error(), "\n", "; ")+"; then restart the node")
	}
	for _, f := range fl.files {
		if text := f.alarm.Load(); text != nil && *text != "" {
			list = append(list, *text)
		}
	}
	return list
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
func openSensorFiles(cfg *config.Config) (list []*sensorFile, offsetErrs []error, lookupTableErr, err error) {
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
		file, err := sensor.OpenFeed(sensor.FeedConfig{Source: s.Kind, Path: s.File,
			State:     filepath.Join(cfg.Data, "sensor-"+s.Name+".json"),
			Territory: territory, Options: o})
		if file == nil {
			return nil, nil, lookupTableErr, fmt.Errorf("sensor %s: %w", s.Name, err)
		}
		if err != nil {
			offsetErrs = append(offsetErrs, fmt.Errorf("sensor %s: %w", s.Name, err))
		}
		list = append(list, &sensorFile{name: s.Name, file: file})
	}
	return list, offsetErrs, lookupTableErr, nil
}

// Start opens the sensors' files, and uses spawn to run one goroutine for each.
func (fl *Follower) Start(spawn func(func(context.Context))) error {
	list, lost, tables, err := openSensorFiles(fl.Config)
	if err != nil {
		return err
	}
	if fl.tables = tables; tables != nil {
		fl.Log.Error("hits come without some hints", "why", tables)
	}
	for _, err := range lost {
		fl.Log.Error("the saved offset in a sensor's file is lost", "why", err)
	}
	if len(list) > 0 && len(fl.Config.Territory.Prefixes) == 0 {
		fl.Log.Warn("no territory prefixes are configured: the direction of a hit is unknown")
	}
	fl.files = list
	for _, f := range list {
		spawn(func(ctx context.Context) { fl.followLoop(ctx, f) })
	}
	return nil
}

// followLoop tails one sensor's file and submits its hits until ctx ends.
func (fl *Follower) followLoop(ctx context.Context, f *sensorFile) {
	defer func() {
		if err := f.file.Close(fl.Now()); err != nil {
			fl.Log.Error("the offset in a sensor's file was not saved: reading will resume at the last saved one",
				"sensor", f.name, "why", err)
		}
	}()
	for ctx.Err() == nil {
		hits, more, err := f.file.Poll(fl.Now())
		fl.updateMetrics(f, err)
		f.logIfNewError(fl.Log, "a sensor's file cannot be read", err)
		if !fl.submitHits(ctx, f, hits) {
			return
		}
		if failed := f.file.Commit(fl.Now()); failed != nil {
			f.logIfNewError(fl.Log, "the offset in a sensor's file cannot be saved", failed)
			err = failed
		}
		switch {
		case err != nil:
			sleep.For(ctx, sensorRetry)
		case !more:
			sleep.For(ctx, sensorPoll)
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
func (fl *Follower) submitHits(ctx context.Context, f *sensorFile, hits []hotline.Hit) bool {
	for i := 0; i < len(hits) && ctx.Err() == nil; {
		err := fl.submitHit(ctx, &hits[i])
		switch hotline.CodeOf(err) {
		case "":
			fl.Hits.WithLabelValues(f.name, "taken").Inc()
			i++
		case hotline.CodeMalformed, hotline.CodeTooLarge:
			// Skip the hit: a retry would fail too, and would block the hits behind it.
			fl.Log.Error("a sensor's hit is refused", "sensor", f.name, "key", hits[i].Key, "why", err)
			fl.Hits.WithLabelValues(f.name, "refused").Inc()
			i++
		default:
			f.logIfNewError(fl.Log, "a sensor's hits wait: the group does not take them", err)
			sleep.For(ctx, sensorRetry)
		}
	}
	return ctx.Err() == nil
}

// submitHit adds one hit to the triage queue. If the queue is full it fails without asking the
// leader, because the ledger would count the hit as lost although we will retry it.
func (fl *Follower) submitHit(ctx context.Context, h *hotline.Hit) error {
	var full bool
	fl.Store.View(func(s *ledger.State) { full = len(s.Triage()) >= hotline.MaxTriage && !s.InTriage(h.Key) })
	if full {
		return hotline.Refuse(hotline.CodeBusy, "%d hits wait in triage; adopt or dismiss some", hotline.MaxTriage)
	}
	return fl.Commit(ctx, &ledger.Command{Type: ledger.Hit, Hit: h})
}

// updateMetrics updates the feed's metrics and alarm after a read, and logs lost or unparsable
// lines.
func (fl *Follower) updateMetrics(f *sensorFile, failed error) {
	now, old := f.file.Stats(), f.counted
	for what, grown := range map[string]uint64{"alert": now.Events - old.Events, "skipped": now.Skipped - old.Skipped,
		"broken": now.Broken - old.Broken} {
		fl.Lines.WithLabelValues(f.name, what).Add(float64(grown))
	}
	fl.Hits.WithLabelValues(f.name, "left-out").Add(float64(now.LeftOut - old.LeftOut))
	fl.Gaps.WithLabelValues(f.name).Add(float64(now.Gaps - old.Gaps))
	if now.Gaps > old.Gaps {
		fl.Log.Error("lines of a sensor may be lost: its file was rotated away and the rotated file was not found",
			"sensor", f.name)
	}
	if now.Broken > old.Broken {
		fl.Log.Warn("a sensor's lines cannot be used", "sensor", f.name, "lines", now.Broken-old.Broken,
			"last", now.Problem)
	}
	broken := now.Broken - old.Broken
	f.counted = now
	f.updateAlarm(fl.Now(), broken, now.Problem, failed)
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

// CheckFilesOpen opens and closes the configured sensors' files and lookup tables, and returns
// every error.
func CheckFilesOpen(cfg *config.Config) error {
	list, lost, tables, err := openSensorFiles(cfg)
	for _, f := range list {
		f.file.Discard()
	}
	return errors.Join(append(lost, tables, err)...)
}
