package node

import (
	"context"
	"slices"
	"time"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/hotline/ready"
	"example.org/hotline/hotline/store"
)

// countTimeout limits the search for the cases under a key. The import must still fit the time of
// its command.
const countTimeout = 5 * time.Second

// addUnreadableCases says in the preview of a directory how many cases lose texts with the keys
// that it orders destroyed. The root key's machine has no log, so it may not have known.
func (n *Node) addUnreadableCases(ctx context.Context, p *ready.Preview, raw []byte) {
	next, err := hotline.ProveDirectory(raw, n.docs.ConventionsInLedger())
	if p == nil || err != nil || next.Party != n.docs.Party {
		return
	}
	var doomed []keys.ID
	for _, id := range n.keys.Group.IDs(keys.PurposeSealing, false) {
		if next.Destroys(id) && !n.docs.OwnDirectory().Destroys(id) {
			doomed = append(doomed, id)
		}
	}
	if len(doomed) == 0 {
		return
	}

	ctx, cancel := context.WithTimeout(ctx, countTimeout)
	defer cancel()
	cases := ledger.NewSealedCases(doomed...)
	p.Unreadable = &ready.Unreadable{AtLeast: n.findSealedCases(ctx, cases) != nil}
	p.Unreadable.Cases = cases.Count()
}

// findSealedCases adds all notes and statements to cases. After an error, some are missing.
func (n *Node) findSealedCases(ctx context.Context, cases *ledger.SealedCases) error {
	var notebooks []ledger.Notebook
	n.store.View(func(s *ledger.State) { notebooks = slices.Collect(s.Notebooks(nil)) })
	for _, b := range notebooks {
		cases.AddNotebook(b)
	}
	if err := n.store.Complete(); err != nil {
		return err
	}

	var kinds []hotline.Kind
	for _, r := range hotline.Kinds() {
		if r.Sealed || r.Kind == hotline.KindAutomaticAlert {
			kinds = append(kinds, r.Kind)
		}
	}
	log := &store.Cursor{Store: n.store}
	for before := n.store.Size(); before > 0; {
		list, rest, err := n.store.NewestOfKinds(kinds, true, before)
		if err != nil {
			return err
		}
		for _, i := range list {
			_, content, err := log.ReadEntry(i)
			if err != nil {
				return err
			}
			cases.AddEntry(content)
		}
		if before = rest; before > 0 && ctx.Err() != nil {
			return ctx.Err()
		}
	}
	return nil
}
