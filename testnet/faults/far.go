package faults

import (
	"context"
	"fmt"
	"strings"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/timing"
	"example.org/hotline/testnet/network"
)

const (
	// farRoundTrip is the round trip between XA's last node and its other two.
	farRoundTrip = 300 * time.Millisecond
	// farWatch is how long the two nodes that remain are watched in each round.
	farWatch = 10 * time.Second
	// maxFarElections limits the elections in that time. There should be none, but a busy machine
	// can cause some. A group that cannot bear the distance has one every two seconds.
	maxFarElections = 2
)

// testFarNode kills a near node of XA in each round, so that every commit needs the far one. It
// then sends a FLASH alert, and counts the elections after its receipt.
func testFarNode(ctx context.Context, x *Trial) error {
	near, far := x.XA.Nodes[:2], x.XA.Nodes[2]
	for _, n := range near {
		x.Net.Distance(n, far, farRoundTrip)
	}
	var first, later []time.Duration
	leadersKilled, elections := 0, 0
	err := repeatRounds(func(ctx context.Context, x *Trial, round int) error {
		victim, survivor := near[round%2], near[1-round%2]
		leader, err := x.XA.Leader(ctx, nil)
		if err != nil {
			return err
		}
		if leader == victim {
			leadersKilled++
		}
		took, err := x.timeTwoAlertsWithout(ctx, victim, survivor)
		if err != nil {
			return err
		}
		first, later = append(first, took[0]), append(later, took[1])

		count, err := countElections(ctx, survivor, far)
		if err != nil {
			return err
		}
		if elections += count; count > maxFarElections {
			return fmt.Errorf("%d new leaders in %v without %s", count, farWatch, victim.Name)
		}
		return x.restartNode(ctx, victim)
	})(ctx, x)
	if err != nil {
		return err
	}
	x.Tell("from the death of a near node (%d times the leader) to the receipt of a FLASH: %s", leadersKilled,
		formatPercentiles(first))
	x.Tell("the next FLASH, from submission to receipt: %s", formatPercentiles(later))
	x.Tell("%d new leaders in the %v after that", elections, time.Duration(x.Rounds)*farWatch)
	return nil
}

// timeTwoAlertsWithout kills a node, and times two FLASH alerts that are submitted at the survivor.
func (x *Trial) timeTwoAlertsWithout(ctx context.Context, victim, survivor *network.Node) (took [2]time.Duration, err error) {
	var alerts [2]*hotline.Statement
	for i := range alerts {
		if alerts[i], err = x.PrepareAlert(ctx, hotline.Flash); err != nil {
			return took, err
		}
	}
	w, end, err := x.subscribeToEvents(ctx, survivor)
	if err != nil {
		return took, err
	}
	defer end()
	o := network.CloneConnectedTo(x.XA.Officer("O1"), survivor)
	defer network.Disconnect(o)

	if err := victim.Kill(); err != nil {
		return took, err
	}
	for i, st := range alerts {
		begin := time.Now()
		if err := submitAndAwaitReceipt(ctx, o, w, st); err != nil {
			return took, err
		}
		took[i] = time.Since(begin)
	}
	return took, nil
}

// countElections returns how often the nodes begin to lead within farWatch.
func countElections(ctx context.Context, nodes ...*network.Node) (int, error) {
	const line = "this node leads its group"
	terms := func() (count int, err error) {
		for _, n := range nodes {
			text, err := network.LogSinceStart(n)
			if err != nil {
				return 0, err
			}
			count += strings.Count(text, line)
		}
		return count, nil
	}
	before, err := terms()
	if err != nil {
		return 0, err
	}
	if before == 0 {
		return 0, fmt.Errorf("the group works, but no node's log says %q", line)
	}
	timing.Sleep(ctx, farWatch)
	after, err := terms()
	return after - before, err
}
