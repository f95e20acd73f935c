package keyring_test

import (
	"bytes"
	"testing"
	"time"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/ops/node/internal/group"
	"example.org/hotline/ops/node/internal/keyring"
	"example.org/hotline/ops/node/internal/nodetest"
)

// Promise: new keys come into force only if every node that stays holds them, and no directory
// destroys its own sealing key.
func TestNewKeysNeedEveryNode(t *testing.T) {
	nodetest.Run(t, func(t *testing.T, w *nodetest.World) {
		nodes := w.Group(2)
		n := nodes[0]
		w.A.Log = w.A.Key(keys.Ed25519, "next log key")
		r := &keyring.Rotation{Self: n.Name, Keys: n.Keys(), Docs: n.Docs, Store: n.Store, Group: n.Group}
		for name, c := range map[string]struct {
			answer, want hotline.Code
			nodes        int
			marks        []hotline.ID
		}{
			"all hold them":       {nodes: 2},
			"one lacks them":      {nodes: 2, answer: hotline.CodeNotFound, want: hotline.CodeDocument},
			"one does not answer": {nodes: 2, answer: hotline.CodeUnknown, want: hotline.CodeDocument},
			"but it is removed":   {nodes: 1, answer: hotline.CodeUnknown},
			"destroys its key": {nodes: 2, marks: []hotline.ID{hotline.DestructionMark(w.A.Sealing.Public().ID())},
				want: hotline.CodeDocument},
		} {
			nodes[1].Answer(func(*group.Request) *group.Reply { return &group.Reply{Code: c.answer} })
			d := w.A.Page(2)
			d.Nodes = d.Nodes[:c.nodes]
			d.Prefixes = c.marks
			err := r.CheckNewDirectory(t.Context(), &ledger.Command{Type: ledger.Document, Document: w.A.SignDirectory(d)})
			if hotline.CodeOf(err) != c.want {
				t.Errorf("%s: %v", name, err)
			}
		}
	})
}

// Promise: an order to destroy a key counts only in the present generation of the log. One that
// cannot be carried out is an alarm.
func TestOrderOfAnOldGenerationIsIgnored(t *testing.T) {
	nodetest.Run(t, func(t *testing.T, w *nodetest.World) {
		n := w.Alone()
		d := w.A.Page(2)
		d.Prefixes = []hotline.ID{hotline.DestructionMark(d.Sealing.ID())}
		n.Publish(w.A.SignDirectory(d))
		for generation, counts := range map[uint64]bool{1: true, 2: false} {
			n.Docs.Folder.Directories["XA"] = []*hotline.SignedDirectory{{Directory: hotline.Directory{Generation: generation}}}
			r := &keyring.Rotation{Keys: n.Keys(), Docs: n.Docs, Store: n.Store}
			stop := nodetest.Go(t, r.DestroyLoop)
			time.Sleep(6 * time.Second)
			stop()
			if alarm := r.UndestroyedKeyAlarm(); (alarm != "") != counts {
				t.Errorf("generation %d: the alarm is %q", generation, alarm)
			}
		}
	})
}

// Promise: each officer's search cache has a key of its own, which goes with the sealing key.
func TestSearchCacheKeyNeedsTheSealingKey(t *testing.T) {
	nodetest.Run(t, func(t *testing.T, w *nodetest.World) {
		ring := w.Alone().Keys()
		one, err := ring.SearchCacheKey(keys.ID{1})
		other, otherErr := ring.SearchCacheKey(keys.ID{2})
		nodetest.Must(t, err, otherErr, ring.Group.Destroy(w.A.Sealing.Public().ID()))
		if _, err := ring.SearchCacheKey(keys.ID{1}); bytes.Equal(one, other) || hotline.CodeOf(err) != hotline.CodeUnreadable {
			t.Errorf("the keys are %x and %x; after the destruction: %v", one, other, err)
		}
	})
}
