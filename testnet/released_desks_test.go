package testnet

import (
	"encoding/json"
	"os"
	"slices"
	"strings"
	"testing"

	"example.org/hotline/testnet/internal/builds"
	"example.org/hotline/testnet/internal/network"
	"example.org/hotline/testnet/long"
)

// lastWithoutGather is the last release whose desks and nodes know no gather.
const lastWithoutGather = "e95e8a1"

// Promise: a warning goes its whole way with new desks at released nodes, with released desks at
// new nodes, and in a group of both. Either desk shows the same statement.
func TestDesksAndNodesOfBothVersions(t *testing.T) {
	long.Test(t, "builds the released version and starts six processes")
	if err := builds.CheckCommit(lastWithoutGather); err != nil && os.Getenv("HOTLINE_FAULTS_REQUIRED") == "" {
		t.Skip(err)
	}
	a := startMixed(t, lastWithoutGather, network.FaultTerms())
	xa, xb := a.XA, a.XB
	warn := func(desk, words string) {
		t.Helper()
		operator := xa.Officer("O1")
		line := append(strings.Fields("warn --yes --json --to XB --precedence PRIORITY --answer yes,yes,yes,yes "+
			"--nature attack --category other --relation origin --state ongoing --text"), words)
		var warned struct{ Statements []struct{ ID string } }
		a.must(json.Unmarshal([]byte(a.run(desk, operator, line...)), &warned))
		alert := warned.Statements[len(warned.Statements)-1].ID[:8]
		a.run(desk, xa.Officer("R1"), "release", "--yes", alert)
		a.must(contains(a.run(desk, operator, line...), alert)) // the same command finds it all signed
		a.read(desk, xb, alert, words)
		liaison := xb.Officer("L1")
		a.must(contains(a.run(desk, liaison, "inbox"), alert))
		a.must(contains(a.run(desk, liaison, "status"), alert))
		a.run(desk, liaison, "ack", alert)
		answer := a.send(desk, xb, "send", "text", "--to", "XA", "--re", alert, "--text", "We look into it.")
		for _, reader := range []string{a.oldDesk, a.newDesk} {
			a.read(reader, xa, answer, "We look into it.")
		}
	}
	warn(a.newDesk, "A new desk at released nodes.")
	a.update(xa.Nodes[0]) // commands try it first
	warn(a.newDesk, "A new desk at a new node of a released group.")
	for _, n := range slices.Concat(xa.Nodes[1:], xb.Nodes[1:]) {
		a.update(n)
	}
	warn(a.oldDesk, "A released desk at new nodes.")
	a.must(a.CheckInvariants(t.Context()))
}
