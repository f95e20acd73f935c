package testnet

import (
	"os"
	"path/filepath"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/testnet/long"
	"example.org/hotline/testnet/network"
)

// Promise: the sender of an unanswered FLASH is shown the peer's number, and can take the item. A
// group of old and new nodes survives that, and a change of leader in each direction.
func TestTakeBesideReleasedNodes(t *testing.T) {
	long.Test(t, "builds the released version and starts six processes")
	terms := network.FaultTerms()
	terms.Acknowledge[0] = 1000
	a := startMixed(t, hotline.Suite2, terms)
	ctx, xa := t.Context(), a.XA
	a.update(xa.Nodes[0])
	a.update(xa.Nodes[1])
	a.leadWith(xa, false)
	o := xa.Officer("O1")
	a.must(os.WriteFile(filepath.Join(o.Home, "contacts.toml"),
		[]byte("[[contact]]\nparty = 'XB'\noffice = 'duty desk'\nnumber = '+00 0 0100'\n"), 0o600))
	a.send(a.newDesk, xa, "send", "text", "--to", "XB", "--text", "Please answer.", "--precedence", "FLASH")
	a.until("the desk shows the number", func() error { return contains(a.run(a.newDesk, o, "status"), "+00 0 0100") })
	a.must(contains(a.run(a.newDesk, o, "status", "--telephoned", "XB"), "XA-O1 has telephoned XB"))

	for _, oldLeads := range []bool{true, false} {
		a.leadWith(xa, oldLeads)
		a.read(a.oldDesk, a.XB, a.send(a.oldDesk, xa, "send", "text", "--to", "XB", "--text", "The line works."))
	}
	for _, n := range xa.Nodes {
		a.until(n.Name+" knows of the take", func() error {
			b, _ := os.ReadFile(filepath.Join(a.Net.NodeConfig(xa, n).Data, "attention.json"))
			return contains(string(b), `"by":"XA-O1"`)
		})
	}
	a.must(contains(a.run(a.newDesk, o, "status"), "XA-O1 has telephoned XB"))
	a.must(a.CheckInvariants(ctx))
}
