package desk

import (
	"errors"
	"testing"

	"example.org/hotline/hotline/hotlinetest"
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
