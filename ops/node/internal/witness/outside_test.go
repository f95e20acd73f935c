package witness

import (
	"bytes"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/crypto/tlog"
	"example.org/hotline/hotline"
	"example.org/hotline/ops/node/internal/nodetest"
)

// outsideWitness cosigns a log whose checkpoints extend each other, as C2SP tlog-witness says.
type outsideWitness struct {
	key      *keys.Private
	status   atomic.Int32 // if set, its only answer
	requests atomic.Int32
	last     tlog.Checkpoint
}

func (w *outsideWitness) answer(request []byte) (status int, body []byte) {
	w.requests.Add(1)
	if status := w.status.Load(); status != 0 {
		return int(status), nil
	}
	x, err := tlog.ParseExtension(request)
	if err != nil {
		return http.StatusBadRequest, nil
	}
	if x.Old != w.last.Size {
		return http.StatusConflict, fmt.Appendln(nil, w.last.Size)
	}
	c, err := tlog.ClaimedCheckpoint(x.Note)
	if err != nil || x.Old > 0 && x.Extends(w.last.Root, c) != nil {
		return http.StatusUnprocessableEntity, nil
	}
	w.last = c
	line, _ := tlog.Cosign(c, "witness.example", 1, w.key)
	return http.StatusOK, line
}

func (w *outsideWitness) RoundTrip(r *http.Request) (*http.Response, error) {
	request, err := io.ReadAll(r.Body)
	status, body := w.answer(request)
	return &http.Response{StatusCode: status, Body: io.NopCloser(bytes.NewReader(body))}, err
}

// newClient returns a client that knows nothing yet, as after a change of leader.
func (w *outsideWitness) newClient() *Server {
	return &Server{Cosigner: tlog.Cosigner{Name: "witness.example", Key: w.key.Public()},
		url: "http://127.0.0.1:0", client: &http.Client{Transport: w}}
}

func headAt(t *testing.T, n *nodetest.Node, size uint64, key keys.Signer) *signedHead {
	root, err := n.Store.RootAt(size)
	nodetest.Must(t, err)
	c := tlog.Checkpoint{Origin: tlog.Origin("XA", 1), Size: size, Root: root}
	note, err := tlog.SignCheckpoint(c, key)
	nodetest.Must(t, err)
	return &signedHead{checkpoint: c, note: note}
}

// Promise: a new leader goes on from what the witness has cosigned. A witness that is ahead of our
// log needs a person, and one that is overloaded does not.
func TestOutsideWitnessGetsTheProofThatItNeeds(t *testing.T) {
	nodetest.Run(t, func(t *testing.T, w *nodetest.World) {
		n := w.Alone()
		far := &outsideWitness{key: w.B.Witness}
		for _, c := range []struct {
			size            uint64
			status          int32
			signed, refused bool
		}{
			{size: 2, signed: true}, {size: 4, signed: true}, {size: 4, signed: true}, {size: 3, refused: true},
			{size: 4, status: http.StatusConflict, refused: true},
			{size: 4, status: http.StatusInternalServerError},
			{size: 4, status: http.StatusTooManyRequests},
			{size: 4, status: http.StatusRequestTimeout},
		} {
			far.status.Store(c.status)
			line, err := far.newClient().cosign(t.Context(), n.Store, headAt(t, n, c.size, w.A.Log))
			if asked := far.requests.Swap(0); (line != nil) != c.signed || isRefusal(err) != c.refused || !c.signed && asked != 1 {
				t.Errorf("%+v: after %d requests: %q, %v", c, asked, line, err)
			}
		}
	})
}

// Promise: exports get the outside line, however long ago the log has moved on without it. A long
// outage is an alarm, a refusal is one at once, and no outage hides it.
func TestOutsideWitnessComesAndGoes(t *testing.T) {
	nodetest.Run(t, func(t *testing.T, w *nodetest.World) {
		n := w.Group(1)[0]
		far := &outsideWitness{key: w.B.Witness}
		kept := OpenKept(t.TempDir(), n.Group, nodetest.Log)
		o := NewOutside([]*Server{far.newClient()}, kept, n.Store, nodetest.Log, w.A.Log.Public, mayAlwaysSign)
		nodetest.Go(t, o.Run)
		const partyLine = "the line of a party\n"
		for i, step := range []struct {
			size                  uint64
			status                int32
			wait                  time.Duration
			exported              uint64
			refusing, unreachable int
		}{
			{size: 2, wait: time.Hour, exported: 2},
			{size: 3, status: http.StatusBadGateway, wait: time.Second, exported: 2},
			{size: 3, status: http.StatusBadGateway, wait: time.Hour, exported: 2, unreachable: 1},
			{size: 3, status: http.StatusForbidden, wait: 2 * time.Minute, exported: 2, refusing: 1},
			{size: 3, status: http.StatusBadGateway, wait: 2 * time.Minute, exported: 2, refusing: 1},
			{size: 3, wait: 2 * time.Minute, exported: 3},
		} {
			synctest.Wait()
			far.status.Store(step.status)
			h := headAt(t, n, step.size, w.A.Log)
			o.offer(h.checkpoint, h.note, []byte(partyLine))
			time.Sleep(step.wait)
			var want []byte
			if step.exported > 0 {
				h = headAt(t, n, step.exported, w.A.Log)
				line, err := tlog.Cosign(h.checkpoint, "witness.example", 1, far.key)
				nodetest.Must(t, err)
				want = slices.Concat(h.note, []byte(partyLine), line)
			}
			refusing, unreachable := o.Alarms()
			if !bytes.Equal(kept.Note(), want) || len(refusing) != step.refusing || len(unreachable) != step.unreachable {
				t.Errorf("step %d: %q, %q; exported: %s", i, refusing, unreachable, kept.Note())
			}
		}
	})
}

// Promise: an outside witness gets no checkpoint while our log may have forked, and gets it once
// the node may sign again.
func TestOutsideWitnessWaitsUntilWeMaySign(t *testing.T) {
	nodetest.Run(t, func(t *testing.T, w *nodetest.World) {
		n := w.Group(1)[0]
		far := &outsideWitness{key: w.B.Witness}
		kept := OpenKept(t.TempDir(), n.Group, nodetest.Log)
		var isBehind atomic.Bool
		isBehind.Store(true)
		o := NewOutside([]*Server{far.newClient()}, kept, n.Store, nodetest.Log, w.A.Log.Public, func() error {
			if isBehind.Load() {
				return hotline.Refuse(hotline.CodeBehind, "a party holds another head")
			}
			return nil
		})
		nodetest.Go(t, o.Run)
		h := headAt(t, n, 2, w.A.Log)
		o.offer(h.checkpoint, h.note, nil)
		for _, behind := range []bool{true, false} {
			isBehind.Store(behind)
			time.Sleep(time.Minute)
			if cosigned := kept.Note() != nil; cosigned == behind {
				t.Errorf("behind: %v; cosigned: %v", behind, cosigned)
			}
		}
	})
}

// mayAlwaysSign stands for the guard of a node whose log is right.
func mayAlwaysSign() error { return nil }

// Promise: the status 500, with which some witnesses answer a wrong log key, names our key.
func TestServerErrorNamesOurKey(t *testing.T) {
	const key = "hotline/XA/1+hash+key"
	if err := errorOfStatus(http.StatusInternalServerError, &signedHead{verifierKey: key}); !strings.Contains(err.Error(), key) {
		t.Error(err)
	}
}

// Promise: a checkpoint under a retired log key is served under the key in force, with its
// cosignatures. One under any other key is not served.
func TestCheckpointOutlivesItsKey(t *testing.T) {
	nodetest.Run(t, func(t *testing.T, w *nodetest.World) {
		n := w.Alone()
		old := headAt(t, n, 3, w.A.Log)
		line, err := tlog.Cosign(old.checkpoint, "witness.example", 1, w.B.Witness)
		nodetest.Must(t, err)
		w.A.Log = w.A.Key(keys.Ed25519, "next log key")
		n.Publish(w.A.Directory(2).Raw)
		hc := &HeadCache{Store: n.Store, Docs: n.Docs, Keys: n.Keys()}
		got := hc.firstUsable(4, headAt(t, n, 4, w.B.Log).note, append(old.note, line...))
		if !bytes.Equal(got, append(headAt(t, n, 3, w.A.Log).note, line...)) {
			t.Errorf("served: %s", got)
		}
	})
}
