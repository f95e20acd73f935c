package node_test

import (
	"errors"
	"os"
	"path/filepath"
	"testing"
	"time"

	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/hotline/replica"
)

// Promise: a node whose log has been taken away signs no receipt, not even for a statement that it
// accepted before. It stops, also if it has nothing to write.
func TestRemovedDataGivesNoReceipt(t *testing.T) {
	t.Parallel()
	for name, folder := range map[string]string{"data directory": "", "ledger files": "ledger"} {
		t.Run(name, func(t *testing.T) {
			simulate(t, func(t *testing.T) {
				w := prepare(t, hotlinetest.Terms("crisis"), 1, "XA", "XB")
				a, b := w.parties["XA"], w.parties["XB"]
				w.startAll(a)
				stops := w.startStopping(b, nil)
				w.ready()
				atB := b.watch(t, 0)
				st := a.Text(now(), "XB", "words")
				a.submit(t, 0, st)
				index := wait(t, atB, func(e desk.Event) bool { return e.Type == desk.EventReceived && e.ID == st.ID }).Index
				if _, err := b.nodes[0].ReceiptFor(index); err != nil {
					t.Fatal(err)
				}
				dir := filepath.Join(b.cfgs[0].Data, folder)
				if err := errors.Join(os.Rename(dir, dir+".old"), os.CopyFS(dir, os.DirFS(dir+".old"))); err != nil {
					t.Fatal(err)
				}
				if _, err := b.nodes[0].ReceiptFor(index); err == nil {
					t.Error("the node signs a receipt")
				}
				select {
				case stop := <-stops:
					if !errors.Is(stop.why, replica.ErrFileGone) {
						t.Errorf("the node stopped with %v", stop.why)
					}
				case <-time.After(deadline):
					t.Error("the node goes on")
				}
			})
		})
	}
}
