package desk

import (
	"context"
	"errors"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/hotline/ready"
)

// Promise: a desk finds a node at an earlier address, but accepts there only that node's key.
func TestEarlierAddressNeedsTheSameKey(t *testing.T) {
	t.Parallel()
	p := hotlinetest.NewParty("XA", "desk")
	first, second := startNode(t, p, "XA-1", new(fakeHost)), startNode(t, p, "XA-2", new(fakeHost))
	moved := Node{Name: first.Name, Key: first.Key, Addr: second.Addr, Earlier: [3]string{first.Addr}}
	if _, err := dial(t, p.Officer("L1"), &node{Node: moved}).Do(t.Context(), requests()["ready"]); err != nil {
		t.Errorf("at the earlier address: %v", err)
	}
	moved.Key = p.Nodes["XA-3"].Public()
	c, err := Connect(t.Context(), p.Officer("L1"), []Node{moved})
	if err == nil {
		c.Close()
	}
	if !errors.Is(err, ErrUnreachable) {
		t.Errorf("with another key at the earlier address: %v", err)
	}
}

// Promise: a node that cannot list desks still gives its findings.
func TestOlderNodeListsNoDesks(t *testing.T) {
	t.Parallel()
	p := hotlinetest.NewParty("XA", "desk")
	n := startNode(t, p, "XA-1", &fakeHost{handle: func(_ context.Context, _ Officer, r *Request, send func(*Reply) error) error {
		if r.Ready == nil || r.Ready.Desks {
			return hotline.Refuse(hotline.CodeMalformed, "unknown field")
		}
		return send(&Reply{Ready: &ready.Report{Party: "XA", Ready: true}})
	}})
	if r, err := dial(t, p.Officer("O1"), n).Ready(t.Context()); err != nil || !r.Ready {
		t.Errorf("%v, %v", r, err)
	}
}
