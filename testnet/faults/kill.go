package faults

import (
	"context"
	"fmt"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/testnet/network"
)

// The kill tests alternate between two ways of timing the kill. In even rounds the path of the next
// message is cut before the statement is submitted, so the kill always falls between the two
// commits. In odd rounds nothing is cut and the kill follows the commit event, racing with the next
// message.

// killSendingLeader kills XA's leader after it commits an alert and before the delivery.
func killSendingLeader(ctx context.Context, x *Trial, round int) error {
	return x.killLeaderAfterCommit(ctx, x.XA, x.XB, round, desk.EventAccepted)
}

// killReceivingLeader kills XB's leader after it commits an alert and before the receipt leaves.
func killReceivingLeader(ctx context.Context, x *Trial, round int) error {
	return x.killLeaderAfterCommit(ctx, x.XB, x.XA, round, desk.EventReceived)
}

// killLeaderAfterCommit kills the leader of a party after the commit that the event reports, and
// before the next message to the other party. It then restores the network, restarts that node, and
// waits until all nodes are healthy.
func (x *Trial) killLeaderAfterCommit(ctx context.Context, from, to *network.Party, round int,
	on desk.EventType) error {
	leader, err := from.Leader(ctx, nil)
	if err != nil {
		return err
	}
	st, err := x.PrepareAlert(ctx, hotline.Flash)
	if err != nil {
		return err
	}
	if round%2 == 0 {
		x.Net.CutAll(from.Nodes, to.Nodes)
	}
	observer := network.OtherNode(from, leader)
	w, end, err := x.subscribeToEvents(ctx, observer)
	if err != nil {
		return err
	}
	defer end()
	err = x.runDuringSubmit(ctx, st, func() error {
		defer x.Net.Mend()
		if _, err := w.Wait(ctx, fmt.Sprintf("%s says %s", observer.Name, on),
			network.EventMatcher(on, st.ID)); err != nil {
			return err
		}
		return leader.Kill()
	})
	if err != nil {
		return err
	}
	if _, err := from.Leader(ctx, leader); err != nil {
		return err
	}
	return x.restartNode(ctx, leader)
}
