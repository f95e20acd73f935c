package backups

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/crypto/tlog"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/party/config"
	"example.org/hotline/testnet/hazard"
)

// sample describes a backup. Its entries from index forkAt on, unless that is 0, are those of
// another history. With generation 0 it is an empty directory.
type sample struct {
	name                     string
	generation, size, forkAt uint64
	notCurrent               bool
}

func (s sample) writeTo(t *testing.T, dir string) {
	t.Helper()
	key, err := keys.Generate(keys.Ed25519)
	if err := errors.Join(err, os.MkdirAll(dir, 0o700)); err != nil {
		t.Fatal(err)
	}
	if s.generation == 0 {
		return
	}
	w := tlog.NewArchiveWriter(dir)
	for i := range s.size {
		err = errors.Join(err, w.Append(fmt.Append(nil, i, s.forkAt > 0 && i == s.forkAt)))
	}
	if s.notCurrent {
		err = errors.Join(err, MarkNotCurrent(dir, "no leader"))
	}
	c := tlog.Checkpoint{Origin: tlog.Origin("XA", s.generation), Size: s.size, Root: w.Root()}
	note, signErr := tlog.SignCheckpoint(c, key)
	if err := errors.Join(err, signErr, w.Finish(), os.WriteFile(filepath.Join(dir, hotline.BackupCheckpoint), note, 0o600),
		os.WriteFile(filepath.Join(dir, hotline.BackupManifest), nil, 0o600)); err != nil {
		t.Fatal(err)
	}
}

func day(n int) string { return fmt.Sprintf("2027-01-%02dT000000Z", n) }

func folderOf(t *testing.T, samples ...sample) Folder {
	t.Helper()
	f := Folder(t.TempDir())
	for _, s := range samples {
		s.writeTo(t, filepath.Join(string(f), s.name))
	}
	return f
}

// add adds a backup as a job does, and returns its path.
func (s sample) add(t *testing.T, f Folder, now time.Time, keep int) string {
	t.Helper()
	tested := filepath.Join(f.Scratch(), "backup")
	s.writeTo(t, tested)
	added, err := f.Add(tested, now)
	if err := errors.Join(err, f.Prune(added, keep), os.RemoveAll(f.Scratch())); err != nil {
		t.Fatal(err)
	}
	return added
}

// Promise: the backup just made is the newest, and outlasts the pruning. That holds also if the log
// has not grown or has begun another history, and the clock stands still or goes back.
func TestNewBackupIsTheNewest(t *testing.T) {
	f, start := Folder(t.TempDir()), time.Date(2027, 1, 1, 0, 0, 0, 0, time.UTC)
	for _, s := range []sample{{generation: 1, size: 10}, {generation: 1, size: 7, forkAt: 5}} {
		for n, offset := range []time.Duration{0, 0, 0, -time.Hour, time.Hour} {
			added := s.add(t, f, start.Add(offset), 1)
			if newest, err := Newest(string(f)); newest != added || err != nil {
				t.Errorf("backup %d is %s, but the newest is %s: %v", n, added, newest, err)
			}
		}
	}
}

// Promise: pruning goes by the log, not by a clock that was wrong. It spares other chains and what
// people have put into the folder. A backup that is not current displaces no good one.
func TestPruneKeepsWhatExistsNowhereElse(t *testing.T) {
	for name, c := range map[string]struct {
		kept    []sample
		added   sample
		removed []string
	}{
		"a new generation": {[]sample{{day(1), 1, 10, 0, false}, {day(2), 1, 900, 0, false}, {"by-hand", 2, 1, 0, false},
			{"2099-01-01T000000Z", 2, 2, 0, false}, {day(4), 2, 3, 0, false}, {name: day(6)}, {name: "notes"}},
			sample{generation: 2, size: 4}, []string{day(6), "2099-01-01T000000Z"}},
		"another history": {[]sample{{day(1), 1, 10, 0, false}, {day(2), 1, 300, 0, false}, {day(3), 1, 301, 0, false},
			{day(4), 1, 30, 20, false}, {day(5), 1, 400, 20, false}},
			sample{generation: 1, size: 600, forkAt: 20}, []string{day(4)}},
		"not current": {[]sample{{day(1), 1, 1, 0, false}, {day(2), 1, 2, 0, false}, {day(3), 1, 3, 0, true},
			{day(4), 1, 4, 0, true}}, sample{generation: 1, size: 5, notCurrent: true}, []string{day(3)}},
		"good again": {[]sample{{day(1), 1, 1, 0, true}, {day(2), 1, 2, 0, false}, {day(3), 1, 3, 0, true},
			{day(4), 1, 4, 0, true}}, sample{generation: 1, size: 5}, []string{day(1)}},
	} {
		f := folderOf(t, c.kept...)
		c.added.add(t, f, time.Date(2027, 2, 1, 0, 0, 0, 0, time.UTC), 2)
		for _, s := range c.kept {
			_, err := os.Stat(filepath.Join(string(f), s.name))
			if (err != nil) != slices.Contains(c.removed, s.name) {
				t.Errorf("%s: %s: %v", name, s.name, err)
			}
		}
	}
}

// Promise: a recovery is offered the newest backup of every history, also where two histories
// differ only in one early entry.
func TestTipsOfAllChains(t *testing.T) {
	f := folderOf(t, sample{day(1), 1, 9, 0, false}, sample{day(2), 2, 10, 0, false}, sample{day(3), 2, 700, 0, false},
		sample{day(4), 2, 300, 20, false}, sample{day(5), 2, 512, 20, false}, sample{day(6), 2, 512, 20, true},
		sample{day(7), 2, 800, 30, true}, sample{day(8), 1, 12, 0, true}, sample{name: day(9)})
	var want []string
	for _, n := range []int{5, 3, 7, 8, 1} {
		want = append(want, filepath.Join(string(f), day(n)))
	}
	if got, err := Tips(string(f)); !slices.Equal(got, want) || err != nil {
		t.Errorf("the tips are %q, want %q: %v", got, want, err)
	}
	if got, err := Tips(want[1]); !slices.Equal(got, want[1:2]) || err != nil {
		t.Errorf("the tips of one backup are %q: %v", got, err)
	}
	for _, dir := range []string{string(f), want[0]} {
		if got, err := Newest(dir); got != want[0] || err != nil {
			t.Errorf("the newest in %s is %s, %v", dir, got, err)
		}
	}
}

// Promise: a backup does not fill the node's disk.
func TestNoRoomIsRefused(t *testing.T) {
	log, skip := t.TempDir(), t.Skip
	if os.Getenv("HOTLINE_FAULTS_REQUIRED") != "" {
		skip = t.Fatal
	}
	if err := Folder(log).CheckRoom(log, ""); err != nil {
		skip(err) // the disk is nearly full
	}
	tile := filepath.Join(log, "tile")
	if err := errors.Join(os.WriteFile(tile, nil, 0o600), os.Truncate(tile, 8<<40)); err != nil {
		skip(err) // no sparse files here
	}
	if err := Folder(log).CheckRoom(log, ""); err == nil || !strings.Contains(err.Error(), "make room") {
		t.Errorf("a log of 8 TiB: %v", err)
	}
}

// monitoredNode is a node's Monitor with a clock that the test moves.
type monitoredNode struct {
	*Monitor
	t   *testing.T
	cfg config.Config
	now time.Time
}

func startMonitored(t *testing.T, backups string) *monitoredNode {
	n := &monitoredNode{t: t, cfg: config.Config{Data: t.TempDir(), Backups: backups}, now: time.Unix(1e9, 0)}
	n.restartAfter(0)
	return n
}

func (n *monitoredNode) restartAfter(off time.Duration) {
	n.now = n.now.Add(off)
	n.Monitor = OpenMonitor(&n.cfg, func() hotline.Time { return hotline.TimeOf(n.now) }, slog.New(slog.DiscardHandler))
}

func (n *monitoredNode) wantAlarmAfter(d time.Duration, want bool) {
	n.t.Helper()
	n.now = n.now.Add(d)
	n.noteAlarm()
	if got := n.Alarm(); (got != "") != want {
		n.t.Errorf("the alarm is %q", got)
	}
}

func (n *monitoredNode) record(a Attempt) {
	n.t.Helper()
	if err := n.Record(a); err != nil {
		n.t.Fatal(err)
	}
}

// Promise: two days without a good backup raise an alarm, also if there has never been one. No
// restart moves or interrupts it.
func TestAlarmAfterTwoDaysWithoutAGoodBackup(t *testing.T) {
	n := startMonitored(t, "")
	for range 2 { // from the first start, and from a good backup
		n.wantAlarmAfter(24*time.Hour, false)
		n.restartAfter(0)
		n.wantAlarmAfter(24*time.Hour-time.Second, false)
		n.wantAlarmAfter(time.Second, true)
		n.restartAfter(time.Minute)
		n.wantAlarmAfter(0, true)
		n.record(Attempt{})
	}
	n.wantAlarmAfter(-365*24*time.Hour, true) // the clock was a year ahead
}

// Promise: the timer of a machine that was off gets one hour, once, and only until it fails.
func TestTimerMayCatchUpOnce(t *testing.T) {
	n := startMonitored(t, "")
	n.restartAfter(10 * maxAge)
	n.wantAlarmAfter(startGrace/2, false)
	n.restartAfter(0)
	n.wantAlarmAfter(startGrace/2, true)

	n.record(Attempt{})
	n.restartAfter(10 * maxAge)
	n.wantAlarmAfter(time.Minute, false)
	n.record(Attempt{Failure: "no room"})
	if !strings.Contains(n.Alarm(), "no room") {
		t.Errorf("the alarm is %q", n.Alarm())
	}
}

// Promise: the setting "elsewhere" ends the alarm and all advice.
func TestBackupsElsewhere(t *testing.T) {
	for backups, watched := range map[string]bool{"": true, config.BackupsElsewhere: false} {
		n := startMonitored(t, backups)
		n.record(Attempt{Failure: "no room"})
		advises := []bool{!n.HasSucceeded(), n.FirstFailure() != ""}
		n.record(Attempt{OwnDisk: true})
		n.restartAfter(0)
		if advises = append(advises, n.SharesDisk()); slices.Contains(advises, !watched) {
			t.Errorf("backups = %q: advice %v", backups, advises)
		}
		n.wantAlarmAfter(maxAge, watched)
	}
}

type hostFunc func(send func(*desk.Reply) error) error

func (f hostFunc) Handle(_ context.Context, _ desk.Officer, _ *desk.Request, send func(*desk.Reply) error) error {
	return f(send)
}

// Promise: the stream serves nothing but backups, and no answer that is cut, stale or failed passes
// for a whole one.
func TestStreamPassesOnlyWholeAnswers(t *testing.T) {
	backup := &desk.Request{Backup: &desk.BackupRequest{}}
	for want, c := range map[string]struct {
		request *desk.Request
		reply   desk.Reply
		err     error
		cut     int
	}{
		"":                    {request: backup},
		"no part of a backup": {request: &desk.Request{Export: &desk.ExportRequest{}}},
		"breaks off":          {request: backup, cut: 4},
		"not up to date":      {request: backup, reply: desk.Reply{Stale: &desk.Stale{Node: "XA-1", AsOf: 1}}},
		"cannot sign":         {request: backup, reply: desk.Reply{Stale: &desk.Stale{Node: "XA-1"}}},
		"bad sector":          {request: backup, err: errors.New("bad sector")},
	} {
		host := hostFunc(func(send func(*desk.Reply) error) error { return errors.Join(send(&c.reply), c.err) })
		source := &Source{Ask: func(ctx context.Context, request []byte) (io.ReadCloser, error) {
			var b bytes.Buffer
			err := Serve(ctx, host, request, &b)
			b.Truncate(b.Len() - c.cut)
			return io.NopCloser(&b), err
		}}
		err := source.Handle(t.Context(), timer, c.request, func(*desk.Reply) error { return nil })
		if why := source.NotCurrent(); why != "" {
			err = errors.New(why)
		}
		if (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
			t.Errorf("%v, want %q", err, want)
		}
	}
}

// Promise: a backup that was added survives a power cut, since older ones are pruned next.
func TestAddedBackupSurvivesAPowerCut(t *testing.T) {
	disk := hazard.WatchDisk(t)
	f := Folder(disk.Dir)
	tested := filepath.Join(f.Scratch(), "tested")
	if err := os.MkdirAll(tested, 0o700); err != nil {
		t.Fatal(err)
	}
	disk.Settle()
	dir, err := f.Add(tested, time.Now())
	if err != nil {
		t.Fatal(err)
	}
	disk.Restart(disk.Cut(hazard.Luck{}))
	if _, err := os.Stat(dir); err != nil {
		t.Error(err)
	}
}
