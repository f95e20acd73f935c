package backups

import (
	"bytes"
	"context"
	"errors"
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
	"example.org/hotline/testnet/powercut"
)

// writeKept makes a directory that claims to be the backup k. With generation 0 it is empty.
func writeKept(t *testing.T, k Kept) {
	t.Helper()
	key, err := keys.Generate(keys.Ed25519)
	if err := errors.Join(err, os.MkdirAll(k.Dir, 0o700)); err != nil {
		t.Fatal(err)
	}
	if k.Generation == 0 {
		return
	}
	note, err := tlog.SignCheckpoint(tlog.Checkpoint{Origin: tlog.Origin("XA", k.Generation), Size: k.Size}, key)
	if err := errors.Join(err, os.WriteFile(filepath.Join(k.Dir, hotline.BackupCheckpoint), note, 0o600),
		os.WriteFile(filepath.Join(k.Dir, hotline.BackupManifest), nil, 0o600)); err != nil {
		t.Fatal(err)
	}
}

// Promise: the backup just made is the newest, and outlasts the pruning. That holds also if the log
// has not grown, and the clock stands still or goes back.
func TestNewBackupIsTheNewest(t *testing.T) {
	f, start := Folder(t.TempDir()), time.Date(2027, 1, 1, 0, 0, 0, 0, time.UTC)
	for n, offset := range []time.Duration{0, 0, 0, -time.Hour, time.Hour} {
		tested := filepath.Join(f.Scratch(), "backup")
		writeKept(t, Kept{tested, 1, 10})
		added, err := f.Add(tested, start.Add(offset))
		if err := errors.Join(err, f.Prune(1), os.RemoveAll(f.Scratch())); err != nil {
			t.Fatal(err)
		}
		if newest, err := Newest(string(f)); newest != added || err != nil {
			t.Errorf("backup %d is %s, but the newest is %s: %v", n, added, newest, err)
		}
	}
}

// Promise: pruning goes by the log, not by a clock that was wrong. It spares the last backup of a
// closed generation and what people have put into the folder.
func TestPruneKeepsWhatExistsNowhereElse(t *testing.T) {
	f := Folder(t.TempDir())
	for _, k := range []Kept{{"2027-01-01T000000Z", 1, 10}, {"2027-01-02T000000Z", 1, 900}, {"by-hand", 2, 1},
		{"2099-01-01T000000Z", 2, 2}, {"2027-01-04T000000Z", 2, 3}, {"2027-01-05T000000Z", 2, 4},
		{"2027-01-06T000000Z", 0, 0}, {"notes", 0, 0}, {".unfinished", 0, 0}} {
		k.Dir = filepath.Join(string(f), k.Dir)
		writeKept(t, k)
	}
	if err := f.Prune(2); err != nil {
		t.Fatal(err)
	}
	entries, _ := os.ReadDir(string(f))
	var left []string
	for _, e := range entries {
		left = append(left, e.Name())
	}
	if want := []string{".unfinished", "2027-01-02T000000Z", "2027-01-04T000000Z", "2027-01-05T000000Z", "by-hand",
		"notes"}; !slices.Equal(left, want) {
		t.Errorf("left %q, want %q", left, want)
	}
	newest := filepath.Join(string(f), "2027-01-05T000000Z")
	for _, dir := range []string{string(f), newest} {
		if got, err := Newest(dir); got != newest || err != nil {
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

// Promise: an old backup raises an alarm, also after a restart, but not on a node that never had a
// good one, nor before the timer of a machine that was off has had its turn.
func TestAlarmOnlyWhenBackupsHaveStopped(t *testing.T) {
	data, now := t.TempDir(), hotline.Time(1e12)
	open := func() *Monitor {
		return OpenMonitor(data, func() hotline.Time { return now }, slog.New(slog.DiscardHandler))
	}
	m := open()
	after := func(d time.Duration, want string) {
		t.Helper()
		now += hotline.Time(d.Milliseconds())
		if got := m.Alarm(); !strings.Contains(got, want) || (got == "") != (want == "") {
			t.Errorf("alarm %q, want %q", got, want)
		}
	}
	record := func(failure, first string) {
		t.Helper()
		if err := m.Record(failure); err != nil || m.FirstFailure() != first {
			t.Errorf("first failure %q, want %q: %v", m.FirstFailure(), first, err)
		}
	}
	after(10*maxAge, "")
	record("no room", "no room")
	after(10*maxAge, "")
	record("", "")
	after(maxAge-time.Second, "")
	after(time.Second, "none has ended since")
	record("no room", "")
	m = open()
	after(time.Minute, "")
	after(startGrace, "failed: no room")
	record("", "")
	after(time.Hour, "")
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
		"not up to date":      {request: backup, reply: desk.Reply{Stale: &desk.Stale{Node: "XA-1"}}},
		"bad sector":          {request: backup, err: errors.New("bad sector")},
	} {
		host := hostFunc(func(send func(*desk.Reply) error) error { return errors.Join(send(&c.reply), c.err) })
		ask := Ask(func(ctx context.Context, request []byte) (io.ReadCloser, error) {
			var b bytes.Buffer
			err := Serve(ctx, host, request, &b)
			b.Truncate(b.Len() - c.cut)
			return io.NopCloser(&b), err
		})
		err := ask.Handle(t.Context(), timer, c.request, func(*desk.Reply) error { return nil })
		if (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
			t.Errorf("%v, want %q", err, want)
		}
	}
}

// Promise: a backup that was added survives a power cut, since older ones are pruned next.
func TestAddedBackupSurvivesAPowerCut(t *testing.T) {
	disk := powercut.Watch(t)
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
	disk.Restart(disk.Cut(powercut.Luck{}))
	if _, err := os.Stat(dir); err != nil {
		t.Error(err)
	}
}
