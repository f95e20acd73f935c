package node

import (
	"context"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"golang.org/x/time/rate"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/link"
	"example.org/hotline/ops/node/internal/nodetest"
)

// offeredTo connects a peer that is busy for envelopes and takes all documents. The result returns
// what the peer has got since the last call: the number of each directory, and 0 for anything else.
func offeredTo(w *nodetest.World, n *nodetest.Node) func() []uint64 {
	got := make(chan uint64, 100)
	n.Connect(func(q *link.Question) *link.Answer {
		var number uint64
		if d, err := hotline.ParseDirectory(q.Document, w.A.Convention); err == nil {
			number = d.Number
		}
		got <- number
		if q.Envelope != nil {
			return &link.Answer{Code: hotline.CodeBusy}
		}
		return &link.Answer{}
	})
	return func() (list []uint64) {
		for len(got) > 0 {
			list = append(list, <-got)
		}
		return list
	}
}

// Promise: a third party gets the replaced directory that a statement names. A busy addressee gets
// all replaced ones, newest first, and not again with each envelope.
func TestReplacedDirectoriesAreOfferedSparingly(t *testing.T) {
	nodetest.Run(t, func(t *testing.T, w *nodetest.World) {
		n := w.Alone()
		offered := offeredTo(w, n)
		entry := n.Submit(w.A.Text(nodetest.Now(), "XB", "words"))
		n.Publish(w.A.Directory(2).Raw)
		n.Publish(w.A.Directory(3).Raw)
		rl := &relay{party: "XA", store: n.Store, line: n.Line}
		rl.offerReplacedDirectory(t.Context(), "XB", entry)
		if got := offered(); !slices.Equal(got, []uint64{1}) {
			t.Errorf("the third party gets %v", got)
		}
		time.Sleep(link.RetryMax)
		for _, want := range [][]uint64{{0, 2, 0, 1, 0}, {0}} {
			_, err := rl.forwardWithDirectories(t.Context(), &hotline.EnvelopeHead{From: "XA", To: "XB"}, []byte("envelope"))
			if got := offered(); err != nil || !slices.Equal(got, want) {
				t.Errorf("the addressee gets %v, want %v: %v", got, want, err)
			}
		}
	})
}

// Promise: an offer is forgotten after the longest pause between retries, which makes room.
func TestOldOfferIsForgotten(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var o offeredDirectories
		d := new(hotline.SignedDirectory)
		o.add("XB", d)
		time.Sleep(link.RetryMax)
		due := o.isDue("XB", d)
		o.add("XC", d)
		if !due || len(o.at) != 1 {
			t.Errorf("due is %v; remembered: %v", due, o.at)
		}
	})
}

// Promise: a peer gets each current document once, at the pace of the limiter.
func TestAcceptedDocumentIsNotOfferedAgain(t *testing.T) {
	nodetest.Run(t, func(t *testing.T, w *nodetest.World) {
		n := w.Alone()
		offered := offeredTo(w, n)
		dl := &deliverer{store: n.Store, docs: n.Docs, line: n.Line, now: nodetest.Now}
		x := &sender{deliverer: dl, peer: "XB", documentsChanged: make(chan struct{}, 1),
			pool: &senders{ctx: t.Context(), offerLimiter: rate.NewLimiter(rate.Every(3*time.Second), 1)}}
		nodetest.Go(t, func(context.Context) { x.offerDocuments() })
		expect := func(wait time.Duration, want ...uint64) {
			t.Helper()
			time.Sleep(wait)
			if got := offered(); !slices.Equal(got, want) {
				t.Errorf("the peer gets %v, want %v", got, want)
			}
		}
		x.documentsChanged <- struct{}{}
		expect(2*time.Second, 0)
		expect(2*time.Second, 1)
		expect(time.Minute)
	})
}

// Promise: large documents are offered more slowly, but none is held back for good. The limiter
// refuses a weight that is above its burst.
func TestOffersAreWeighedBySize(t *testing.T) {
	const ordinaryDirectory, conventionOfAllParties = 7_000, 29_500
	for size, want := range map[int]int{ordinaryDirectory: 1, conventionOfAllParties: 4} {
		if got := offerWeight(size); got != want {
			t.Errorf("a document of %d bytes counts for %d offers, want %d", size, got, want)
		}
	}
	if got := offerWeight(hotline.MaxDocument); got > offerBurst {
		t.Errorf("the largest document counts for %d offers, but the limiter allows %d", got, offerBurst)
	}
}
