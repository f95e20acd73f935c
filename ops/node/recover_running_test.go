package node_test

import (
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/ops/node"
	"example.org/hotline/ops/party/recovery"
	"example.org/hotline/testnet/quick"
)

// Promise: no way of recovery writes a second log while another node of the group runs. Once the
// others are stopped it goes on, although they still have their disks.
func TestRecoveryIsRefusedWhileTheGroupRuns(t *testing.T) {
	quick.Omit(t, "a long story of several nodes")
	t.Parallel()
	w := newNetwork(t, hotlinetest.Terms("crisis"), 3, "XA", "XB")
	w.ready()
	a := w.parties["XA"]
	w.settled("XA", "XB")
	backup, nodes := w.backUp(a), a.nodes
	a.lose(t)
	a.nodes = nodes
	refused := func(way string, err error, running string) {
		t.Helper()
		if err == nil || !strings.Contains(err.Error(), "hotline node replace XA-1") ||
			!strings.Contains(err.Error(), running) {
			t.Fatalf("%s beside %s: %v", way, running, err)
		}
	}
	recoverFrom := func(o recovery.Order) error {
		o.Wait = deadline
		_, err := node.Recover(t.Context(), a.cfgs[0], o, recoveryOptions(t))
		return err
	}
	refused("recover --from", recoverFrom(recovery.Order{Sources: []string{backup}}), "XA-2, XA-3")
	refused("recover --no-backup", recoverFrom(recovery.Order{NoBackup: true}), "XA-2, XA-3")
	_, err := node.Restore(a.cfgs[0], backup, testPassphrase, slog.New(slog.DiscardHandler))
	refused("restore", err, "XA-2, XA-3")
	if _, err := os.Stat(a.cfgs[0].Data); err == nil {
		t.Fatal("a refused recovery has written a data directory")
	}

	a.stop(t, 1)
	a.stop(t, 2)
	a.recover(t, recovery.Order{NoBackup: true}, recovery.NeedsRoot)
	a.nodes[1], a.nodes[2] = w.start(a.cfgs[1]), w.start(a.cfgs[2])
	refused("a recovery that goes on", recoverFrom(recovery.Order{}), "XA-2, XA-3")
}

// Promise: a restored node that cannot sign does not keep the lead of a group that could.
func TestRestoredNodeGivesUpTheLead(t *testing.T) {
	t.Parallel()
	simulate(t, func(t *testing.T) {
		w := newNetwork(t, hotlinetest.Terms("crisis"), 3, "XA", "XB")
		w.ready()
		a, b := w.parties["XA"], w.parties["XB"]
		for i := range b.nodes {
			b.stop(t, i) // so that the restored node waits for ever
		}
		a.stop(t, 2)
		a.submit(t, 0, a.Detection(now())) // XA-3 lacks this entry, so only XA-1 can win
		a.stop(t, 0)
		a.stop(t, 1)
		if err := os.WriteFile(filepath.Join(a.cfgs[0].Data, recovery.RestoredFile), nil, 0o600); err != nil {
			t.Fatal(err)
		}
		a.nodes[0], a.nodes[2] = w.start(a.cfgs[0]), w.start(a.cfgs[2])
		st := a.Detection(now())
		until(t, "a statement is taken", func() bool {
			_, err := a.ask(t, 2, &desk.Request{Submit: &desk.SubmitRequest{Statement: st.Raw}})
			return err == nil
		})
	})
}

// Promise: the refusal of another party's backup says whose it is.
func TestBackupOfAnotherPartyIsNamed(t *testing.T) {
	t.Parallel()
	simulate(t, func(t *testing.T) {
		w := newNetwork(t, hotlinetest.Terms("crisis"), 1, "XA", "XB")
		w.ready()
		a, backup := w.parties["XA"], w.backUp(w.parties["XB"])
		a.lose(t)
		_, err := node.Recover(t.Context(), a.cfgs[0], recovery.Order{Sources: []string{backup}}, recoveryOptions(t))
		if err == nil || !strings.Contains(err.Error(), "a backup of XB") {
			t.Errorf("the recovery says %v", err)
		}
	})
}

// Promise: the only node of a group is not told to wait for another one.
func TestOnlyNodeCannotJoin(t *testing.T) {
	t.Parallel()
	simulate(t, func(t *testing.T) {
		cfg := prepare(t, hotlinetest.Terms("crisis"), 1, "XA", "XB").parties["XA"].cfgs[0]
		_, err := node.Recover(t.Context(), cfg, recovery.Order{Join: true}, recoveryOptions(t))
		if err == nil || !strings.Contains(err.Error(), "--join") || recovery.IsMarkedToJoin(cfg.Data) {
			t.Errorf("the recovery says %v", err)
		}
	})
}
