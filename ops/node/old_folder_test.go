package node_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/ops/node"
	"example.org/hotline/ops/party/recovery"
)

// Promise: a directory of ours under a skipped number is refused, since it would never be in force.
func TestSupersededDirectoryIsRefused(t *testing.T) {
	t.Parallel()
	w := newNetwork(t, hotlinetest.Terms("crisis"), 1, "XA", "XB")
	w.ready()
	a, same := w.parties["XA"], func(*hotline.Officer) {}
	a.publish(t, a.next(3, same))
	err := a.nodes[0].Import(t.Context(), a.without(2, "XA-L2"), false)
	if hotline.CodeOf(err) != hotline.CodeOldNumber || !strings.Contains(err.Error(), "directory 3 is in force") {
		t.Errorf("the import says %v", err)
	}
}

// Promise: if a peer holds another directory under the number that opened our generation, a finding
// says so, and a second recovery brings the line back.
func TestNumberUsedTwiceIsFoundAndRepaired(t *testing.T) {
	t.Parallel()
	w := newNetwork(t, hotlinetest.Terms("crisis"), 1, "XA", "XB")
	w.ready()
	a, b := w.parties["XA"], w.parties["XB"]
	warn := func(what string) {
		alert := w.warn("XA", "XB")
		until(t, what, func() bool { return b.hasDuty(t, alert.ID) })
	}
	recoverUnder := func(number uint64, order recovery.Order) {
		a.lose(t)
		r, page := a.recover(t, order, recovery.NeedsRoot), *a.page
		page.Number, page.Generation = number, r.Generation+1
		page.Closed = &hotline.ClosedLog{Size: r.LargestHead().Size, Root: hotline.ID(r.LargestHead().Root)}
		w.write(fmt.Sprintf("directory-XA-%d.cbor", number), a.SignDirectory(&page))
		a.recover(t, order, recovery.Opened)
		w.startAll(a)
		a.untilBehind(t, false)
	}
	a.publish(t, a.without(2, "XA-L2"))
	warn("an alert under the lost directory")
	recoverUnder(2, recovery.Order{NoBackup: true})
	w.warn("XA", "XB")
	a.untilAlarmed(t, "XB refuses our statements")

	recoverUnder(102, recovery.Order{Sources: []string{w.backUp(a)}})
	warn("an alert after the second recovery")
}

// Promise: given the folder with the backups of all nodes, a recovery names the one to take.
func TestRecoveryNamesTheFolderOfBackups(t *testing.T) {
	t.Parallel()
	w := newNetwork(t, hotlinetest.Terms("crisis"), 1, "XA", "XB")
	w.ready()
	a, all := w.parties["XA"], t.TempDir()
	ours := filepath.Join(all, "XA-1")
	if err := os.CopyFS(filepath.Join(ours, "first"), os.DirFS(w.backUp(a))); err != nil {
		t.Fatal(err)
	}
	a.lose(t)
	_, err := node.Recover(t.Context(), a.cfgs[0], recovery.Order{Sources: []string{all}}, recoveryOptions(t))
	if err == nil || !strings.Contains(err.Error(), "--from "+ours) {
		t.Errorf("the recovery says %v", err)
	}
}
