package faults

import "context"

// testFailover kills XA's leader and submits a statement at another node at the same moment. The
// nodes use hotlined's default timeouts, and connect without proxies.
func testFailover(ctx context.Context, x *Trial) error {
	err := repeatRounds(func(ctx context.Context, x *Trial, _ int) error {
		leader, err := x.XA.Leader(ctx, nil)
		if err != nil {
			return err
		}
		if err := leader.Kill(); err != nil {
			return err
		}
		if err := x.commitViaOtherNode(ctx, leader); err != nil {
			return err
		}
		return x.restartNode(ctx, leader)
	})(ctx, x)
	if err == nil {
		x.Tell("from the leader's death to the next commit: %s", formatPercentiles(x.commits))
	}
	return err
}
