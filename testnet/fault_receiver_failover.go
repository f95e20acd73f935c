package testnet

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/sleep"
)

// Limits of testReceiverFailover.
const (
	// target for 99% of FLASH alerts, from submission to the committed receipt
	receiptLatencyTarget = 2 * time.Second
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
// submission, in odd rounds during the delivery.
func testReceiverFailover(ctx context.Context, x *faultTrial) error {
	var before, during []time.Duration
	err := repeatRounds(func(ctx context.Context, x *faultTrial, round int) error {
		list, kill := &before, -time.Duration(x.chance.Int64N(int64(maxKillLead)))
		if round%2 == 1 {
			list, kill = &during, time.Duration(x.chance.Int64N(int64(maxKillDelay)))
		}
		took, err := x.timeAlertAcrossLeaderKill(ctx, kill)
		*list = append(*list, took)
		return err
	})(ctx, x)
	if err != nil {
		return err
	}
	x.Tell("from submission to committed receipt, XB's leader killed up to %v before: %s", maxKillLead,
		formatPercentiles(before))
	x.Tell("the same, killed during the delivery: %s", formatPercentiles(during))
	all := slices.Concat(before, during)
	if p99 := percentile(all, 990); p99 > receiptLatencyTarget && len(all) >= minRoundsForP99 {
		return fmt.Errorf("the 99th percentile of %d alerts took %v, more than %v", len(all), p99, receiptLatencyTarget)
	}
	return nil
}

// timeAlertAcrossLeaderKill submits a FLASH alert, and kills XB's leader the given time after the
// submission (before it, if negative). It returns the time from the submission to the committed
// receipt.
func (x *faultTrial) timeAlertAcrossLeaderKill(ctx context.Context,
	kill time.Duration) (took time.Duration, err error) {
	leader, err := x.xb.Leader(ctx, nil)
	if err != nil {
		return 0, err
	}
	st, err := x.prepareAlert(ctx, hotline.Flash)
	if err != nil {
		return 0, err
	}
	w, end, err := x.subscribeToEvents(ctx, x.xa.Nodes[0])
	if err != nil {
		return 0, err
	}
	defer end()
	killed := make(chan error, 1)
	submission := time.Now().Add(max(0, -kill))
	go func() { // The function waits for this goroutine before it returns.
		sleep.For(ctx, time.Until(submission.Add(kill)))
		killed <- leader.Kill()
	}()
	sleep.For(ctx, time.Until(submission))
	begin := time.Now()
	err = x.xa.Officer("O1").submitWithRetry(ctx, st)
	if err == nil {
		_, err = w.Wait(ctx, "XA has XB's receipt", eventMatcher(desk.EventSettled, st.ID))
	}
	took = time.Since(begin)
	if err := cmp.Or(err, <-killed); err != nil {
		return took, err
	}
	return took, x.restartNode(ctx, leader)
}
