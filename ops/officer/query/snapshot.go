package query

import (
	"context"
	"sync"

	"example.org/hotline/ops/officer/history"
)

// Snapshot holds what the check of every statement reads, and what is costly to verify. An act
// with a statement for each of forty states would otherwise verify it forty times.
type Snapshot struct {
	Owners *history.Owners
	Drafts []history.Draft // expired ones too
	bad    []*BadDraft

	readStrict sync.Once
	strictOnes StrictStatements
}

// strict reads the strict statements when they are first needed.
func (x *Snapshot) strict(ctx context.Context, s *Log) StrictStatements {
	x.readStrict.Do(func() { x.strictOnes = s.readStrict(ctx) })
	return x.strictOnes
}

type snapshotKey struct{}

// TakeSnapshot reads the lists of networks and the drafts. With the context that it returns, a
// [Log] answers from the snapshot, so use that context only until the group is changed.
func TakeSnapshot(ctx context.Context, s *Log) (_ context.Context, x *Snapshot, err error) {
	x = new(Snapshot)
	if x.Drafts, x.bad, err = s.StoredDrafts(ctx); err != nil {
		return ctx, nil, err
	}
	if x.Owners, err = s.ReadAddressOwners(ctx); err != nil {
		return ctx, nil, err
	}
	return context.WithValue(ctx, snapshotKey{}, x), x, nil
}

func snapshotOf(ctx context.Context) *Snapshot {
	x, _ := ctx.Value(snapshotKey{}).(*Snapshot)
	return x
}
