package node_test

import (
	"bytes"
	"context"
	"io"
	"log/slog"
	"os"
	"slices"
	"testing"
	"time"

	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/hotline/ready"
	"example.org/hotline/ops/node"
	"example.org/hotline/ops/node/internal/backups"
)

// runBackupJob does what hotlined backup does on a party's first node, and keeps one backup.
func (p *party) runBackupJob(t *testing.T, folder string) (*node.BackupInfo, error) {
	job := node.BackupJob{Config: p.cfgs[0], Folder: folder, Keep: 1, Log: slog.New(slog.DiscardHandler),
		Ask: func(ctx context.Context, request []byte) (io.ReadCloser, error) {
			var answer bytes.Buffer
			return io.NopCloser(&answer), p.nodes[0].ServeBackup(ctx, request, &answer)
		}}
	return job.Run(t.Context())
}

func (p *party) mustRunBackupJob(t *testing.T, folder string) *node.BackupInfo {
	t.Helper()
	b, err := p.runBackupJob(t, folder)
	if err != nil {
		t.Fatal(err)
	}
	return b
}

// Promise: after a node has gone back in time, its backups go on in a new chain, and the old chain
// stays. Once it may not sign, it still gives a backup, which is no good one and displaces none.
func TestBackupsOfANodeThatWentBack(t *testing.T) {
	t.Parallel()
	simulate(t, func(t *testing.T) {
		w := newNetwork(t, hotlinetest.Terms("crisis"), 1, "XA", "XB")
		w.ready()
		a, b, folder := w.parties["XA"], w.parties["XB"], t.TempDir()
		early := w.backUp(a)
		w.settled("XA", "XB")
		first := a.mustRunBackupJob(t, folder)

		b.stop(t, 0)
		a.lose(t)
		a.restore(t, early)
		if err := node.ConfirmWithoutPeers(a.cfgs[0]); err != nil {
			t.Fatal(err)
		}
		w.startAll(a)
		a.untilBehind(t, false)
		var second *node.BackupInfo
		for second == nil || second.Manifest.Size <= first.Manifest.Size {
			a.submit(t, 0, a.Detection(now()))
			second = a.mustRunBackupJob(t, folder)
		}
		if tips, err := backups.Tips(folder); !slices.Equal(tips, []string{second.Dir, first.Dir}) {
			t.Fatalf("the chains end in %q: %v", tips, err)
		}

		a.submit(t, 0, a.Detection(now()))
		b.nodes = nil
		w.startAll(b)
		a.untilAlarmed(t, "XB holds a signed head")
		size := a.status(t).Size
		for range 2 {
			if _, err := a.runBackupJob(t, folder); err == nil {
				t.Error("the backup of a node that cannot sign passes for a good one")
			}
		}
		tips, _ := backups.Tips(folder)
		if all, _ := os.ReadDir(folder); len(all) != 3 || len(tips) != 3 || !slices.Contains(tips, second.Dir) {
			t.Fatalf("the folder holds %v, and the chains end in %q", all, tips)
		}
		a.lose(t)
		saved := slices.DeleteFunc(tips, func(dir string) bool { return dir == first.Dir || dir == second.Dir })[0]
		if m, err := node.RestoreOffline(a.cfgs[0], saved, testPassphrase, slog.New(slog.DiscardHandler)); err != nil || m.Size != size {
			t.Errorf("the node had %d entries, and its backup gives %+v: %v", size, m, err)
		}
	})
}

// Promise: the survivor of a group gives a backup without a leader, which is no good one.
func TestBackupWithoutALeader(t *testing.T) {
	t.Parallel()
	simulate(t, func(t *testing.T) {
		w := prepare(t, hotlinetest.Terms("crisis"), 2, "XA", "XB")
		a, folder := w.parties["XA"], t.TempDir()
		w.startAll(a)
		a.submit(t, 0, a.Detection(now()))
		size := a.status(t).Size
		a.stop(t, 1)
		time.Sleep(10 * time.Second)

		_, err := a.runBackupJob(t, folder)
		kept, _ := backups.Folder(folder).List()
		if err == nil || len(kept) != 1 || !kept[0].NotCurrent || kept[0].Size < size {
			t.Errorf("the log has %d entries, and the folder holds %+v: %v", size, kept, err)
		}
	})
}

// Promise: a party that has never had a backup is not ready after two days, across a restart.
func TestNoBackupIsAFinding(t *testing.T) {
	t.Parallel()
	simulate(t, func(t *testing.T) {
		w := prepare(t, hotlinetest.Terms("crisis"), 1, "XA", "XB")
		a := w.parties["XA"]
		a.cfgs[0].Backups = ""
		w.startAll(a)
		a.stop(t, 0)
		time.Sleep(48 * time.Hour)
		a.nodes = nil
		w.startAll(a)

		for _, failure := range []string{"no room", ""} {
			if err := a.nodes[0].RecordBackup(node.BackupAttempt{Failure: failure}); err != nil {
				t.Fatal(err)
			}
			if f := finding(a.nodes[0], ready.BackupOld); (f != nil) != (failure != "") {
				t.Errorf("after the failure %q, the finding is %+v", failure, f)
			}
		}
	})
}
