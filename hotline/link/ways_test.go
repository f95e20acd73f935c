package link

import (
	"context"
	"errors"
	"sync/atomic"
	"testing"
	"testing/synctest"

	"example.org/hotline/hotline"
)

// Promise: a connection that has overtaken the dialled one is asked first, until the dialled one
// answers a hello.
func TestOvertakingConnectionIsAskedFirst(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		a, b, _ := virtualPair(t)
		node := a.line.peers["XB"].paths[0]
		first := func() *peerConn {
			a.line.mu.Lock()
			defer a.line.mu.Unlock()
			return node.readyConns(false)[0]
		}
		dialled := first()
		var asked atomic.Bool
		b.onDeliver(func(ctx context.Context, _ hotline.Party, _ *hotline.Delivery) *Answer {
			if !asked.Swap(true) {
				<-ctx.Done()
			}
			return &Answer{Receipt: []byte("receipt")}
		})
		mustReceipt(t, a, "XB", "words", "receipt")
		if first() == dialled {
			t.Error("the connection that gave no answer is still the first")
		}
		node.setConnReady(dialled, true)
		if first() != dialled {
			t.Error("after its hello, the dialled connection is not the first")
		}
	})
}

// Promise: a question that has tried all ways learns of a new connection. The lack of a detour does
// not make its node count as down.
func TestQuestionWaitsForANewConnection(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		a, _, _ := virtualPair(t)
		synctest.Wait()
		node := a.line.peers["XB"].paths[0]
		c := node.accepted
		node.setConnReady(c, false)
		if node.accepted != nil {
			t.Error("a connection that has ended is kept")
		}
		ways := &nodeWays{node: node, question: delivery("words")}
		ways.next() // the dialled connection
		detours, _ := ways.next()
		if _, err := detours.ask(t.Context()); err == nil || errors.Is(err, ErrDown) {
			t.Errorf("without a detour: %v", err)
		}
		_, opened := ways.next()
		node.attachConn(c)
		node.setConnReady(c, true)
		select {
		case <-opened:
		default:
			t.Error("the question is not woken")
		}
	})
}
