package node

import (
	"context"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/node/internal/pager"
	"example.org/hotline/ops/party/config"
)

// SetAddresses changes how an officer is paged, on every node of the group and without a restart.
// It sets the language, unless that is "", and the addresses that o names; an empty address is
// removed. It returns a sentence for each node that has not confirmed the change.
func (n *Node) SetAddresses(ctx context.Context, o config.Officer) (unconfirmed []string, err error) {
	_ = n.catchUpWithLeader(ctx) // without a leader, this node's directory must list the officer
	return n.local.addresses.Set(ctx, o)
}

// PagedOfficers returns the officers of a configuration with the changes of SetAddresses, as the
// node pages them. The node need not run. After an error the result is that of the configuration.
func PagedOfficers(cfg *config.Config) ([]config.Officer, error) {
	var directories []*hotline.SignedDirectory
	if docs, err := OpenDocuments(cfg); err == nil { // a test of the channels needs no documents
		directories = docs.Of(hotline.Party(cfg.Party))
	}
	return pager.SavedAddresses(cfg, directories)
}

// StrandedAddresses returns a warning for each change of SetAddresses that the renaming of a
// channel may have undone. The node need not run.
func StrandedAddresses(cfg *config.Config) []string { return pager.StrandedAddresses(cfg) }
