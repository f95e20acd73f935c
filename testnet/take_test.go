package testnet

import (
	"os"
	"path/filepath"
	"testing"

	"example.org/hotline/testnet/internal/builds"
	"example.org/hotline/testnet/internal/network"
	"example.org/hotline/testnet/long"
)

// lastWithoutTakes is the last release whose nodes know no takes.
const lastWithoutTakes = "e95e8a1"

// Promise: the sender of an unanswered FLASH is shown the peer's number, and can take the item. A
// group of old and new nodes survives that, and a change of leader in each direction.
func TestTakeBesideReleasedNodes(t *testing.T) {
	long.Test(t, "builds the released version and starts six processes")
	if err := builds.CheckCommit(lastWithoutTakes); err != nil && os.Getenv("HOTLINE_FAULTS_REQUIRED") == "" {
		t.Skip(err)
	}
	terms := network.FaultTerms()
	terms.Acknowledge[0] = 1000
	a := startMixed(t, lastWithoutTakes, terms)
	ctx, xa := t.Context(), a.XA
	a.update(xa.Nodes[0])
	a.update(xa.Nodes[1])
	a.leadWithNewNode(xa)
	o := xa.Officer("O1")
	a.must(os.WriteFile(filepath.Join(o.Home, "contacts.toml"),
		[]byte("[[contact]]\nparty = 'XB'\noffice = 'duty desk'\nnumber = '+00 0 0100'\n"), 0o600))
	a.send(a.newDesk, xa, "send", "text", "--to", "XB", "--text", "Please answer.", "--precedence", "FLASH")
	a.until("the desk shows the number", func() error { return contains(a.run(a.newDesk, o, "status"), "+00 0 0100") })
	a.until("the officer has taken the item", func() error {
		out, _ := a.try(a.newDesk, o, "status", "--telephoned", "XB") // the old node refuses
		return contains(out, "XA-O1 has telephoned XB")
	})

	for _, oldLeads := range []bool{true, false} {
		for {
			leader, err := xa.Leader(ctx, nil)
			if a.must(err); a.isOld(leader) == oldLeads {
				break
			}
			a.restartWith(leader, network.ProgramOf(leader))
		}
		a.read(a.oldDesk, a.XB, a.send(a.oldDesk, xa, "send", "text", "--to", "XB", "--text", "The line works."))
	}
	a.update(xa.Nodes[2])
	for _, n := range xa.Nodes {
		a.until(n.Name+" knows of the take", func() error {
			b, _ := os.ReadFile(filepath.Join(a.Net.NodeConfig(xa, n).Data, "attention.json"))
			return contains(string(b), `"by":"XA-O1"`)
		})
	}
	a.must(contains(a.run(a.newDesk, o, "status"), "XA-O1 has telephoned XB"))
	a.must(a.CheckInvariants(ctx))
}
