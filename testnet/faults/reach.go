package faults

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/timing"
	"example.org/hotline/testnet/network"
)

// Limits of testReceiverFailover.
const (
	// target for 99% of FLASH alerts, from submission to the committed receipt
	receiptLatencyTarget = 2 * time.Second
	// the same, if another node of the sender has to carry the alert
	carriedLatencyTarget = 3 * time.Second
	// maxKillLead limits the random time by which the kill of XB's leader precedes the submission.
	maxKillLead = 3 * time.Second
	// maxKillDelay limits the random time by which the kill follows the submission. It is short,
	// since a delivery takes only a few milliseconds.
	maxKillDelay = 10 * time.Millisecond
	// minRoundsForP99 is the number of rounds needed to judge the 99th percentile.
	minRoundsForP99 = 50
)

// testReceiverFailover kills XB's leader around the moment at which XA submits a FLASH alert, and
// measures the time until XA's log holds the receipt. In even rounds the leader dies before the
// submission, in odd rounds during the delivery. Each round also sends one while XA's leader is cut
// off from XB.
func testReceiverFailover(ctx context.Context, x *Trial) error {
	var before, during, cut []time.Duration
	err := repeatRounds(func(ctx context.Context, x *Trial, round int) error {
		list, kill := &before, -time.Duration(x.chance.Int64N(int64(maxKillLead)))
		if round%2 == 1 {
			list, kill = &during, time.Duration(x.chance.Int64N(int64(maxKillDelay)))
		}
		took, err := x.timeAlertAcrossLeaderKill(ctx, kill)
		*list = append(*list, took)
		if err != nil {
			return err
		}
		took, err = x.timeAlertWithoutUplink(ctx)
		cut = append(cut, took)
		return err
	})(ctx, x)
	if err != nil {
		return err
	}
	x.Tell("from submission to committed receipt, XB's leader killed up to %v before: %s", maxKillLead,
		formatPercentiles(before))
	x.Tell("the same, killed during the delivery: %s", formatPercentiles(during))
	x.Tell("the same, with XA's leader alive but cut off from XB: %s", formatPercentiles(cut))
	if p99 := percentile(cut, 990); p99 > carriedLatencyTarget && len(cut) >= minRoundsForP99 {
		return fmt.Errorf("the 99th percentile of %d carried alerts took %v, more than %v", len(cut), p99,
			carriedLatencyTarget)
	}
	all := slices.Concat(before, during)
	if p99 := percentile(all, 990); p99 > receiptLatencyTarget && len(all) >= minRoundsForP99 {
		return fmt.Errorf("the 99th percentile of %d alerts took %v, more than %v", len(all), p99, receiptLatencyTarget)
	}
	return nil
}

// timeAlertAcrossLeaderKill submits a FLASH alert, and kills XB's leader the given time after the
// submission (before it, if negative). It returns the time from the submission to the committed
// receipt.
func (x *Trial) timeAlertAcrossLeaderKill(ctx context.Context,
	kill time.Duration) (took time.Duration, err error) {
	leader, err := x.XB.Leader(ctx, nil)
	if err != nil {
		return 0, err
	}
	var killed chan error
	took, err = x.timeAlert(ctx, func() {
		killed = make(chan error, 1)
		submission := time.Now().Add(max(0, -kill))
		go func() { // The function waits for this goroutine before it returns.
			timing.Sleep(ctx, time.Until(submission.Add(kill)))
			killed <- leader.Kill()
		}()
		timing.Sleep(ctx, time.Until(submission))
	})
	if killed != nil {
		err = cmp.Or(err, <-killed)
	}
	if err != nil {
		return took, err
	}
	return took, x.restartNode(ctx, leader)
}

// timeAlertWithoutUplink cuts XA's leader off from XB, but not from its group, just before a FLASH
// alert. That is the worst moment: its connections still look open.
func (x *Trial) timeAlertWithoutUplink(ctx context.Context) (time.Duration, error) {
	leader, err := x.XA.Leader(ctx, nil)
	if err != nil {
		return 0, err
	}
	took, err := x.timeAlert(ctx, func() { x.cutOffFromXB(leader) })
	x.Net.Mend()
	if err != nil {
		return took, err
	}
	return took, x.AwaitHealthy(ctx)
}

// timeAlert submits a FLASH alert when fault has returned, and returns the time from then to the
// committed receipt.
func (x *Trial) timeAlert(ctx context.Context, fault func()) (time.Duration, error) {
	st, err := x.PrepareAlert(ctx, hotline.Flash)
	if err != nil {
		return 0, err
	}
	w, end, err := x.subscribeToEvents(ctx, x.XA.Nodes[0])
	if err != nil {
		return 0, err
	}
	defer end()
	fault()
	begin := time.Now()
	err = submitAndAwaitReceipt(ctx, x.XA.Officer("O1"), w, st)
	return time.Since(begin), err
}

// submitAndAwaitReceipt submits a statement of XA, and waits until w, a watch at XA, has seen its
// receipt.
func submitAndAwaitReceipt(ctx context.Context, o *network.Officer, w *network.Watch, st *hotline.Statement) error {
	if err := network.SubmitWithRetry(ctx, o, st); err != nil {
		return err
	}
	_, err := w.Wait(ctx, "XA has XB's receipt", network.EventMatcher(desk.EventSettled, st.ID))
	return err
}

// cutOffFromXB drops all datagrams between these nodes and those of XB.
func (x *Trial) cutOffFromXB(nodes ...*network.Node) {
	x.Net.CutAll(nodes, x.XB.Nodes)
	x.Net.CutAll(x.XB.Nodes, nodes)
}
