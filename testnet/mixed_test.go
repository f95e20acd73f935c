package testnet

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/testnet/faults"
	"example.org/hotline/testnet/long"
	"example.org/hotline/testnet/network"
)

// Promise: in a group with nodes of the last release and of this one, a warning goes its whole way
// under either leader and from either desk. Both desks show the same statement.
func TestMixedGroup(t *testing.T) {
	long.Test(t, "builds the last release and starts six processes")
	a := startMixed(t, hotline.Suite3, network.FaultTerms())
	xa, xb := a.XA, a.XB
	a.update(xa.Nodes[2]) // Commands try a party's first node first: at XA it is old, and at XB new.

	for _, oldLeader := range []bool{true, false} {
		a.leadWith(xa, oldLeader)
		a.leadWith(xb, oldLeader)
		for _, desk := range []string{a.oldDesk, a.newDesk} {
			words := fmt.Sprintf("Old leader: %t, old desk: %t.", oldLeader, desk == a.oldDesk)
			t.Log(words)
			a.warnAndAnswer(desk, xa, xb, words)
			a.warnAndAnswer(desk, xb, xa, words)
		}
	}
	a.must(a.CheckInvariants(t.Context()))
}

// warnAndAnswer has one party warn the other, which acknowledges, takes a note and answers.
func (a *amendment) warnAndAnswer(desk string, from, to *network.Party, words string) {
	a.t.Helper()
	operator := from.Officer("O1")
	line := append(strings.Fields("warn --yes --json --precedence PRIORITY --answer yes,yes,yes,yes "+
		"--nature attack --category other --relation origin --state ongoing"), "--to", string(to.Code), "--text", words)
	var warned struct{ Statements []struct{ ID string } }
	a.must(json.Unmarshal([]byte(a.run(desk, operator, line...)), &warned))
	alert := warned.Statements[len(warned.Statements)-1].ID[:8]
	a.run(desk, from.Officer("R1"), "release", "--yes", alert)
	a.must(contains(a.run(desk, operator, line...), alert)) // the same command finds it all signed

	a.read(desk, to, alert, words)
	liaison := to.Officer("L1")
	a.must(contains(a.run(desk, liaison, "inbox"), alert))
	a.must(contains(a.run(desk, liaison, "status"), alert))
	a.run(desk, liaison, "ack", alert)
	a.run(desk, liaison, "note", alert, "--text", "Noted. "+words)
	answer := a.send(desk, to, "send", "text", "--to", string(from.Code), "--re", alert, "--text", "We look into it.")

	for _, reader := range []string{a.oldDesk, a.newDesk} {
		a.read(reader, from, answer, "We look into it.")
		a.must(contains(a.run(reader, liaison, "note", alert), "Noted. "+words))
		a.must(contains(a.run(reader, to.Officer("T1"), "node", "list"), to.Nodes[2].Name))
	}
}

// needCommit skips a test that builds an older release, if the sources came without git's history.
func needCommit(t *testing.T, commit string) {
	t.Helper()
	err := network.CheckCommit(commit)
	if err != nil && os.Getenv("HOTLINE_HISTORY_REQUIRED") != "" {
		t.Fatal(err)
	}
	if err != nil {
		t.Skip(err)
	}
}

// startMixed starts a network in which all nodes run the last release, except XB-1, which follows
// the sensor.
func startMixed(t *testing.T, suite uint64, terms hotline.Terms, changes ...func(*network.Options)) *amendment {
	needCommit(t, network.LastRelease)
	dir, ctx := t.TempDir(), t.Context()
	old, current := filepath.Join(dir, "old"), filepath.Join(dir, "new")
	a := &amendment{t: t, oldNode: []string{filepath.Join(old, "testnet"), "node"},
		oldDesk: filepath.Join(old, "hotline"), newDesk: filepath.Join(current, "hotline")}
	a.must(network.BuildCommit(ctx, old, network.LastRelease, "testnet", "hotline"))
	a.must(os.Mkdir(current, 0o700))
	a.must(network.BuildWithEdits(ctx, current, nil, "hotline"))

	begin := time.Now()
	options := network.Options{Dir: filepath.Join(dir, "net"), Parties: 2, Nodes: 3, Terms: terms,
		Suite: suite, Territory: network.SampleTerritory, Sensor: true}
	for _, change := range changes {
		change(&options)
	}
	w, err := network.New(options)
	a.must(err)
	t.Cleanup(func() {
		if t.Logf("%v after the build", time.Since(begin).Round(time.Second)); t.Failed() {
			t.Log(w.Tails())
		}
		a.must(w.Close())
	})
	a.Trial = &faults.Trial{Run: faults.Run{Dir: w.Dir, Rounds: 1, Tell: t.Logf}, Net: w,
		XA: w.Parties[0], XB: w.Parties[1]}
	for _, n := range slices.Concat(a.XA.Nodes, a.XB.Nodes[1:]) {
		network.SetProgram(n, a.oldNode)
	}
	a.must(w.StartAndAwaitReady(ctx))
	return a
}

func (a *amendment) isOld(n *network.Node) bool { return slices.Equal(network.ProgramOf(n), a.oldNode) }

// update restarts a node with this version.
func (a *amendment) update(n *network.Node) { a.restartWith(n, nil) }

func (a *amendment) restartWith(n *network.Node, program []string) {
	a.must(n.Stop())
	network.SetProgram(n, program)
	a.must(n.Start(a.t.Context()))
	a.until(n.Name+" has caught up", func() error { return a.CheckCaughtUp(a.t.Context(), n) })
}

// leadWith restarts the leader until an old node leads, or a new one.
func (a *amendment) leadWith(p *network.Party, old bool) {
	for {
		leader, err := p.Leader(a.t.Context(), nil)
		if a.must(err); a.isOld(leader) == old {
			return
		}
		a.restartWith(leader, network.ProgramOf(leader))
	}
}
