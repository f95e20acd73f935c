package node_test

import (
	"os"
	"path/filepath"
	"slices"
	"testing"

	"example.org/hotline/crypto/tlog"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/testnet/quick"
)

// Promise: a backup after an earlier one restores without that one, and the restored node lists
// the statements of cases page by page, none twice and none missing.
func TestBackupAfterAnEarlierOneRestoresAlone(t *testing.T) {
	quick.Omit(t, "a long story of several nodes")
	t.Parallel()
	simulate(t, func(t *testing.T) {
		w := newNetwork(t, hotlinetest.Terms("crisis"), 1, "XA", "XB")
		w.ready()
		a := w.parties["XA"]
		for a.size(t) <= 256 { // more than one full bundle of entries
			w.warn("XA", "XB")
		}
		earlier, dir := w.backUp(a), filepath.Join(t.TempDir(), "later")
		w.warn("XA", "XB")
		w.parties["XB"].stop(t, 0)
		c, err := a.connectDesk(t, "T1")
		if err != nil {
			t.Fatal(err)
		}
		size, before := a.size(t), caseEntries(t, c, hotline.MaxDeskInbox)
		documents := map[string][]byte{}
		names, _ := filepath.Glob(filepath.Join(w.docs, "*"))
		for _, name := range names {
			if documents[filepath.Base(name)], err = os.ReadFile(name); err != nil {
				t.Fatal(err)
			}
		}
		_, err = c.IncrementalBackup(t.Context(), dir, a.Log.Public(), documents, func(w *tlog.ArchiveWriter) error {
			damage, err := w.Reuse(t.Context(), earlier, tlog.Origin("XA", 1))
			if damage != nil || w.Size() != 256 {
				t.Errorf("%d entries are reused: %v", w.Size(), damage)
			}
			return err
		})
		if err != nil {
			t.Fatal(err)
		}
		if err := os.RemoveAll(earlier); err != nil {
			t.Fatal(err)
		}
		a.lose(t)
		a.restore(t, dir)
		w.startAll(a)
		until(t, "the restored log", func() bool { return a.size(t) >= size })
		if c, err = a.connectDesk(t, "T1"); err != nil {
			t.Fatal(err)
		}
		if after := caseEntries(t, c, 7); len(before) < 20 || !slices.Equal(after, before) {
			t.Errorf("the restored node lists the entries %v, the lost one %v", after, before)
		}
	})
}

// caseEntries returns the indexes of the statements that belong to cases, read in pages of size
// limit.
func caseEntries(t *testing.T, c *desk.Client, limit uint64) (list []uint64) {
	t.Helper()
	for ask := (&desk.InboxRequest{Limit: limit, InCases: true}); ; {
		r, err := c.Do(t.Context(), &desk.Request{Inbox: ask})
		if err != nil {
			t.Fatal(err)
		}
		for _, it := range r.Inbox.Items {
			if it.Case == nil {
				t.Errorf("a %s without a case is listed", it.Kind)
			}
			list = append(list, it.Index)
		}
		if ask.Before = r.Inbox.Before; !r.Inbox.More {
			return list
		}
	}
}
