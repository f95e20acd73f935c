package faults

import (
	"context"
	"errors"
	"fmt"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/timing"
	"example.org/hotline/testnet/network"
)

// testPowerCut repeatedly cuts the power of all three nodes of a party at once, alternating between
// the parties. Their shared disk loses all unsynced data, and the nodes are killed. The cut comes,
// in turn: after an alert's receipt is committed, after its reception is committed, after its
// acceptance, and a few milliseconds after its submission.
func testPowerCut(ctx context.Context, x *Trial) error {
	disks := map[*network.Party]*network.LoopDisk{}
	for _, p := range x.Net.Parties {
		d, err := x.putNodesOnDisk(ctx, "disk-"+string(p.Code), p.Nodes...)
		if err != nil {
			return err
		}
		disks[p] = d
	}
	return repeatRounds(func(ctx context.Context, x *Trial, round int) error {
		// The parties alternate so that the last power cut hits XA, whose log holds the receipts.
		p := x.Net.Parties[(x.Rounds-1-round)%2]
		return x.cutPowerDuringAlert(ctx, p, disks[p], round/2%4)
	})(ctx, x)
}

// cutPowerDuringAlert submits an alert and cuts a party's power at the given stage of its delivery.
func (x *Trial) cutPowerDuringAlert(ctx context.Context, p *network.Party, d *network.LoopDisk, moment int) error {
	st, err := x.PrepareAlert(ctx, hotline.Flash)
	if err != nil {
		return err
	}
	// The moment is taken from a node's event: XA reports the receipt and the acceptance, and XB
	// the reception. That node may itself be one of those that lose power.
	ear, on := x.XA.Nodes[0], desk.EventSettled
	if moment == 1 {
		ear, on = x.XB.Nodes[0], desk.EventReceived
	} else if moment == 2 {
		on = desk.EventAccepted
	}
	w, end, err := x.subscribeToEvents(ctx, ear)
	if err != nil {
		return err
	}
	defer end()
	err = x.runDuringSubmit(ctx, st, func() error {
		if moment == 3 {
			timing.Sleep(ctx, time.Duration(x.chance.Int64N(int64(20*time.Millisecond))))
		} else if _, err := w.Wait(ctx, fmt.Sprintf("%s says %s", ear.Name, on), network.EventMatcher(on,
			st.ID)); err != nil {
			return err
		}
		return x.powerCycle(ctx, p, d)
	})
	if err != nil {
		return err
	}
	return x.AwaitHealthy(ctx)
}

// powerCycle cuts the power of a party and restores it.
func (x *Trial) powerCycle(ctx context.Context, p *network.Party, d *network.LoopDisk) error {
	for _, n := range p.Nodes {
		network.ExpectExit(n) // A node may notice that its disk is gone and exit before it is killed.
	}
	if err := d.CutPower(); err != nil {
		return err
	}
	var errs []error
	for _, n := range p.Nodes {
		errs = append(errs, n.Kill())
	}
	if err := errors.Join(append(errs, d.RestorePower(ctx))...); err != nil {
		return err
	}
	for _, n := range p.Nodes {
		if err := n.Start(ctx); err != nil {
			return err
		}
	}
	return nil
}
