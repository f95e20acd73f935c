package testnet

import (
	"context"
	"syscall"

	"example.org/hotline/hotline"
)

// FreePorts is freePorts for tests that start daemons by themselves.
var FreePorts = freePorts

// SayJointly signs a letter, with its second officer if it has one, and submits it until the group
// has decided.
func (o *Officer) SayJointly(ctx context.Context, l Letter) (*hotline.Statement, error) {
	st, err := o.Sign(l)
	if err == nil && l.With != nil {
		if st.Raw, err = hotline.Countersign(st.Raw, l.With.key); err != nil {
			return nil, err
		}
	}
	if err != nil {
		return nil, err
	}
	return st, o.submitWithRetry(ctx, st)
}

// Wearing tests the fault harness itself: one node exits unexpectedly in each round while the run
// waits for it.
var Wearing = Fault{Name: "wearing", run: repeatRounds(func(ctx context.Context, x *faultTrial, _ int) error {
	n := x.xb.Nodes[0]
	if err := n.signal(syscall.SIGKILL); err != nil {
		return err
	}
	return x.awaitHealthy(ctx)
})}
