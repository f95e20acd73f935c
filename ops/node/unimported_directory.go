package node

import (
	"context"
	"fmt"
	"sync"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/hotline/ready"
	"example.org/hotline/ops/node/internal/desks"
	"example.org/hotline/ops/node/internal/group"
	"example.org/hotline/ops/node/internal/keyring"
)

// unimportedDirectory remembers the newest directory of ours that another party has handed in.
// Other parties work with it, so our people must learn of it. A peer repeats its offer, so nothing
// needs to be stored.
type unimportedDirectory struct {
	mu     sync.Mutex
	newest *hotline.SignedDirectory
	from   hotline.Party
}

// note keeps the first party that hands in a directory, so that the finding's text stays the same.
func (u *unimportedDirectory) note(d *hotline.SignedDirectory, from hotline.Party) {
	u.mu.Lock()
	defer u.mu.Unlock()
	if u.newest == nil || d.Number > u.newest.Number {
		u.newest, u.from = d, from
	}
}

// findings returns a finding if that directory is newer than the one in force.
func (u *unimportedDirectory) findings(inForce *hotline.SignedDirectory) []ready.Finding {
	u.mu.Lock()
	defer u.mu.Unlock()
	if u.newest == nil || u.newest.Number <= inForce.Number {
		return nil
	}
	f := ready.Finding{Code: "directory-not-imported",
		Text: fmt.Sprintf("%s has our directory %d, but our nodes still use directory %d",
			u.from, u.newest.Number, inForce.Number)}
	if u.newest.Sealing.ID() != inForce.Sealing.ID() {
		f.Severity = ready.Broken
		f.Text += "; the new one has other keys, so we may be unable to read warnings"
	}
	return []ready.Finding{f}
}

// refuseOwnDirectory returns the refusal of a directory of ours that another party hands in, and
// notes a newer one. Only our own people import such a directory (SPEC §5.3 rule 18). It may be a
// mistake, or the work of whoever has stolen or replaced our root key, and would put their officers
// at our desks and their nodes into our group.
func (rv *receiver) refuseOwnDirectory(ctx context.Context, from hotline.Party, st *hotline.Statement) error {
	// A node that lags must not report a directory which its group has imported.
	ctx, cancel := context.WithTimeout(ctx, desks.ReadTimeout)
	defer cancel()
	if err := rv.group.CatchUp(ctx); err != nil {
		return group.RefusalFromReplicaError(err)
	}

	d, err := hotline.ProveDirectory(st.Raw, rv.docs.ConventionsInLedger())
	if err != nil {
		return err
	}
	if inForce := rv.docs.OwnDirectory(); d.Number <= inForce.Number {
		return hotline.Refuse(hotline.CodeOldNumber, "directory %d of %s is in force", inForce.Number, d.Party)
	}

	// Under a replaced root key another finding is open, and this one would advise the import.
	var rootReplaced bool
	rv.store.View(func(s *ledger.State) { rootReplaced = keyring.RootReplacedBy(s) != 0 })
	if !rootReplaced {
		rv.unimported.note(d, from)
	}
	return hotline.Refuse(hotline.CodeDenied,
		"%s takes its own directory only from its own people: they import it", d.Party)
}
