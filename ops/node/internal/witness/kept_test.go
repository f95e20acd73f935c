package witness

import (
	"bytes"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/crypto/tlog"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/ops/node/internal/group"
	"example.org/hotline/ops/node/internal/nodetest"
)

// startOutside returns the components of a node that uses the witness far, as after its start.
func startOutside(t *testing.T, w *nodetest.World, n *nodetest.Node, far *outsideWitness, data string) (*HeadCache, *Outside) {
	o := NewOutside([]*Server{far.newClient()}, OpenKept(data, n.Group, nodetest.Log), n.Store, nodetest.Log, w.A.Log.Public, mayAlwaysSign)
	n.Answer(func(r *group.Request) *group.Reply {
		if r.KeepOutside != nil {
			o.Kept.Adopt(r.KeepOutside)
		}
		return &group.Reply{Cosigned: o.Kept.Note()}
	})
	return &HeadCache{Context: t.Context(), Store: n.Store, Now: nodetest.Now, Docs: n.Docs, Keys: n.Keys(), Group: n.Group,
		Collector: &Collector{Outside: o}}, o
}

func cosignedBy(t *testing.T, h *signedHead, name string, key keys.Signer) []byte {
	line, err := tlog.Cosign(h.checkpoint, name, 1, key)
	nodetest.Must(t, err)
	return line
}

// Promise: an outside cosignature outlives a restart and the node that got it, and every node gives
// it. No node submits its checkpoint again.
func TestOutsideCosignatureOutlivesItsLeader(t *testing.T) {
	nodetest.Run(t, func(t *testing.T, w *nodetest.World) {
		nodes := w.Group(3)
		far := &outsideWitness{key: w.A.Key(keys.Ed25519, "outside")}
		data := []string{t.TempDir(), t.TempDir(), t.TempDir()}
		_, leader := startOutside(t, w, nodes[0], far, data[0])
		startOutside(t, w, nodes[1], far, data[1])
		nodes[2].Answer(func(*group.Request) *group.Reply { return &group.Reply{Code: hotline.CodeMalformed} }) // an older release
		stop := nodetest.Go(t, leader.Run)
		h := headAt(t, nodes[0], 3, w.A.Log)
		leader.offer(h.checkpoint, h.note, nil)
		time.Sleep(time.Minute)
		stop()
		nodes[0].Stop()
		far.requests.Store(0)

		want := slices.Concat(h.note, cosignedBy(t, h, "witness.example", far.key))
		for i, n := range nodes {
			hc, o := startOutside(t, w, n, far, data[i])
			stop := nodetest.Go(t, o.Run)
			time.Sleep(time.Minute)
			stop()
			if got := hc.FetchOutside(t.Context(), 3, 4); got == nil || !bytes.Equal(got.Note, want) {
				t.Errorf("%s gives %+v", n.Name, got)
			}
			if i == 0 {
				n.Answer(func(*group.Request) *group.Reply { return &group.Reply{} })
			}
		}
		if asked := far.requests.Load(); asked != 0 {
			t.Errorf("the witness got %d requests for an old checkpoint", asked)
		}
	})
}

// Promise: a kept file that is damaged, or of another log, stops nothing and reaches no export. One
// under a retired log key is given under the key in force.
func TestKeptCheckpointIsVerified(t *testing.T) {
	nodetest.Run(t, func(t *testing.T, w *nodetest.World) {
		n := w.Group(1)[0]
		far := &outsideWitness{key: w.A.Key(keys.Ed25519, "outside")}
		h := headAt(t, n, 3, w.A.Log)
		line, party := cosignedBy(t, h, "witness.example", far.key), cosignedBy(t, h, tlog.WitnessName("XB"), w.B.Witness)
		damaged := func(line []byte) []byte {
			line = bytes.Clone(line)
			line[len(line)-20] = map[bool]byte{true: 'B', false: 'A'}[line[len(line)-20] == 'A']
			return line
		}
		other := func(c tlog.Checkpoint) []byte {
			note, err := tlog.SignCheckpoint(c, w.A.Log)
			nodetest.Must(t, err)
			return append(note, cosignedBy(t, &signedHead{checkpoint: c}, "witness.example", far.key)...)
		}
		fetch := func(file []byte) *OutsideHead {
			data := t.TempDir()
			nodetest.Must(t, os.WriteFile(filepath.Join(data, keptFile), file, 0o600))
			hc, _ := startOutside(t, w, n, far, data)
			return hc.FetchOutside(t.Context(), 1, n.Store.Size())
		}
		good := slices.Concat(h.note, party, line)
		for name, file := range map[string][]byte{
			"empty":              nil,
			"cut":                good[:len(good)-9],
			"cut at a line":      slices.Concat(h.note, party),
			"too large":          bytes.Repeat(good, tlog.MaxCheckpoint/len(good)+1),
			"the witness's line": slices.Concat(h.note, party, damaged(line)),
			"a party's line":     slices.Concat(h.note, damaged(party), line),
			"another witness":    slices.Concat(h.note, cosignedBy(t, h, "former.example", far.key)),
			"another history":    other(tlog.Checkpoint{Origin: h.checkpoint.Origin, Size: 3, Root: tlog.Hash{1}}),
			"a longer log":       other(tlog.Checkpoint{Origin: h.checkpoint.Origin, Size: 99, Root: h.checkpoint.Root}),
			"another generation": other(tlog.Checkpoint{Origin: tlog.Origin("XA", 2), Size: 3, Root: h.checkpoint.Root}),
		} {
			if got := fetch(file); got != nil {
				t.Errorf("%s: given as\n%s", name, got.Note)
			}
		}
		w.A.Log = w.A.Key(keys.Ed25519, "next log key")
		n.Publish(w.A.Directory(2).Raw)
		if got := fetch(good); got == nil || !bytes.Equal(got.Note, slices.Concat(headAt(t, n, 3, w.A.Log).note, party, line)) {
			t.Errorf("after a rotation: %+v", got)
		}
	})
}

// Promise: while an outside witness is down, exports keep its cosignature. Only the newer
// cosignature of a convention with a third party takes its place, and only after a day.
func TestExportsKeepTheOutsideCosignature(t *testing.T) {
	for _, parties := range []int{2, 3} {
		nodetest.Run(t, func(t *testing.T, w *nodetest.World) {
			n := w.Group(1)[0]
			if parties == 3 {
				c := hotlinetest.NewParty("XC", "1")
				draft := hotlinetest.Draft(hotlinetest.Terms("crisis"), w.A, w.B, c)
				first := w.A.Convention
				draft.Suite, draft.Version, draft.Previous, draft.ValidFrom = hotline.Suite2, 2, first.Hash, nodetest.Now()
				n.Publish(hotlinetest.Amend(first, draft, w.A, w.B, c).Raw)
			}
			far := &outsideWitness{key: w.A.Key(keys.Ed25519, "outside")}
			hc, o := startOutside(t, w, n, far, t.TempDir())
			h := headAt(t, n, n.Store.Size(), w.A.Log)
			outside := slices.Concat(h.note, cosignedBy(t, h, "witness.example", far.key))
			o.Kept.Adopt(outside)
			size := n.Submit(w.A.Text(nodetest.Now(), "XB", "words")) + 1
			newer := headAt(t, n, size, w.A.Log).note
			n.Answer(func(*group.Request) *group.Reply { return &group.Reply{Cosigned: newer} })
			for _, age := range []time.Duration{11 * time.Minute, 25 * time.Hour} {
				hc.Now = func() hotline.Time { return nodetest.Now() + group.Millis(age) }
				want := outside
				if parties == 3 && age > outsideGrace {
					want = newer
				}
				if got := hc.FetchForExport(t.Context(), size); !bytes.Equal(got, want) {
					t.Errorf("%d parties, after %v:\n%s", parties, age, got)
				}
			}
		})
	}
}
