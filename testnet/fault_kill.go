package testnet

import (
	"context"
	"fmt"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
)

// The kills have two ways to hit the moment, in turn. In even rounds the test cuts the direction of
// the next message before it submits the statement, so that the kill certainly falls between the
// two commits. In odd rounds nothing is cut, and the kill follows the event of the commit: by
// chance it comes before, during or just after the next message.

// killSender kills XA's leader after it commits an alert and before the delivery.
func killSender(ctx context.Context, x *field, round int) error {
	return x.killBetween(ctx, x.xa, x.xb, round, desk.EventAccepted)
}

// killReceiver kills XB's leader after it commits an alert and before the receipt leaves.
func killReceiver(ctx context.Context, x *field, round int) error {
	return x.killBetween(ctx, x.xb, x.xa, round, desk.EventReceived)
}

// killBetween kills the leader of a party after the commit that the event tells of, and before the
// next message to the other party.
func (x *field) killBetween(ctx context.Context, from, to *Party, round int, on desk.EventType) error {
	leader, err := from.Leader(ctx, nil)
	if err != nil {
		return err
	}
	st, err := x.alert(ctx, hotline.Flash)
	if err != nil {
		return err
	}
	if round%2 == 0 {
		x.cutBetween(from, to)
	}
	return x.strike(ctx, leader, from.beside(leader), on, st)
}

// cutBetween drops every packet from one party to another.
func (x *field) cutBetween(from, to *Party) {
	for _, a := range from.Nodes {
		for _, b := range to.Nodes {
			x.w.Cut(a, b)
		}
	}
}

// strike submits a statement and kills victim when the node ear reports the event on about the
// statement. Then it mends the cut line, starts the node again, and waits until all nodes are well.
func (x *field) strike(ctx context.Context, victim, ear *Node, on desk.EventType, st *hotline.Statement) error {
	w, end, err := x.hear(ctx, ear)
	if err != nil {
		return err
	}
	defer end()
	err = x.whileSubmitted(ctx, st, func() error {
		defer x.w.Mend()
		if _, err := w.Wait(ctx, fmt.Sprintf("%s says %s", ear.Name, on), heard(on, st.ID)); err != nil {
			return err
		}
		return victim.Kill()
	})
	if err != nil {
		return err
	}
	if _, err := victim.party.Leader(ctx, victim); err != nil {
		return err
	}
	return x.restart(ctx, victim)
}
