package desks

import (
	"context"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/hotline/ready"
)

// Admin handles requests that change who may act: publishing documents and suspending keys.
type Admin struct {
	Publish func(context.Context, desk.PublishRequest) error
	// commits a command through the group's leader
	Commit  func(context.Context, *ledger.Command) error
	CatchUp func(context.Context) error
	Reports func() []ready.Node // returns the readiness reports of the group's nodes
}

func (a *Admin) publishDocument(ctx context.Context, r *desk.PublishRequest, send sendFunc) error {
	if err := a.Publish(ctx, *r); err != nil {
		return err
	}
	return send(&desk.Reply{})
}

// suspendOfficer blocks an officer's key at an authority's request. It refuses if a node of the
// group is too old to enforce that.
func (a *Admin) suspendOfficer(ctx context.Context, who *desk.Officer, name string, send sendFunc) error {
	for _, x := range a.Reports() {
		if x.Unreported {
			return hotline.Refuse(hotline.CodeVersion, "node %s runs an older version, which would not "+
				"enforce a suspension: upgrade or stop it, or run hotline officer remove with the root key", x.Name)
		}
	}
	if err := a.Commit(ctx, &ledger.Command{Type: ledger.Suspend, Key: name, By: who.Name}); err != nil {
		return err
	}
	// Wait until this node has applied the suspension and disconnected the officer.
	_ = a.CatchUp(ctx)
	return send(&desk.Reply{})
}
