package guard

import (
	"bytes"
	"context"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/hotline/store"
	"example.org/hotline/ops/node/internal/group"
)

// This file refuses tenders and receipts that were signed with a peer's old log key after the peer
// had replaced (retired) that key (SPEC §9.7 rule 11).
//
// A directory cannot say that a key was stolen, so every rotation is treated as if it was. On a
// direct connection, the sender must also have the TLS key of one of the peer's nodes. But an
// envelope comes as a file or through a third party, so anybody with a copy of the old key could
// have made it.
//
// We cannot refuse the old key altogether, because honest statements may still be on their way. But
// a party logs all entries under one key before the first under the next. So once we hold a tender
// for entry 500 under the new key, we accept the old key only for earlier entries.
//
// The check is made on arrival and never in the ledger, whose rules followers and auditors share
// with older releases. It keeps no state: our log holds the tenders.

// RetiredKeys checks the tenders and receipts that come by relay or envelope. It leaves all their
// other faults to the leader.
type RetiredKeys struct {
	Party hotline.Party // our party
	Store *store.Store
	Group *group.Group
}

// limit is a peer's tender under a later key, as our log holds it.
type limit struct {
	*hotline.Claims
	sequence uint64
	entry    uint64 // the index in our log
}

// follows reports whether the tendered entry comes after a signed entry of the same log.
func (l *limit) follows(c *hotline.Claims) bool {
	return c.Generation < l.Generation || c.Generation == l.Generation && c.Index < l.Index
}

// CheckTender refuses a delivery under a retired key, unless its index and sequence are below those
// of each tender under a later key.
func (f *RetiredKeys) CheckTender(ctx context.Context, d *hotline.Delivery) error {
	c := &ledger.Command{Type: ledger.Receive, Statement: d.Statement, Sender: d.Sender, Tender: d.Tender}
	sender, err := c.ParseSender()
	tender, tenderErr := c.ParseTender()
	if err != nil || tenderErr != nil {
		return nil
	}
	sequence, used := sender.Sent.SequenceFor(f.Party), false
	f.Store.View(func(s *ledger.State) {
		p := s.Pair(tender.Party)
		used = p != nil && p.In.Generation == tender.Generation && (sequence <= p.In.Watermark || p.In.Above[sequence])
	})
	if used {
		return nil // it can change nothing, and a repeated envelope gets its receipt again
	}
	ctx, cancel := context.WithTimeout(ctx, hotline.GroupExchange)
	defer cancel()
	directories, err := f.directoriesOf(ctx, tender.Party)
	if err != nil {
		return err
	}
	successors := successorsOf(directories, func(d *hotline.SignedDirectory) bool {
		return d.Number == sender.Sent.Directory
	})
	if len(successors) == 0 {
		return nil
	}
	if err := f.Store.Judge().Verify(c, f.Store.Own); err != nil {
		return err // so that only a holder of the key can make us search the log
	}
	return f.checkLimits(ctx, successors, hotline.CodeTender, func(l *limit) bool {
		return l.follows(&tender.Claims) && (tender.Generation < l.Generation || sequence < l.sequence)
	})
}

// CheckReceipt refuses a receipt under a retired key, unless we logged its statement before each
// tender under a later key, and its index is below theirs. sent is our delivery of that statement.
func (f *RetiredKeys) CheckReceipt(ctx context.Context, r *hotline.Receipt, st *hotline.Statement,
	sent *hotline.Delivery) error {
	var awaited bool
	var generation uint64
	f.Store.View(func(s *ledger.State) {
		p := s.Pair(r.Party)
		awaited = p != nil && p.Sent[st.ID] != nil && !p.Sent[st.ID].Receipted
		generation = s.Generation()
	})
	if !awaited && f.Store.Complete() == nil {
		return nil // it can change nothing
	}
	ctx, cancel := context.WithTimeout(ctx, hotline.GroupExchange)
	defer cancel()
	directories, err := f.directoriesOf(ctx, r.Party)
	if err != nil {
		return err
	}
	// A receipt names no directory.
	successors := successorsOf(directories, func(d *hotline.SignedDirectory) bool {
		return hotline.VerifyReceipt(r, r.Party, st, r.Of.Index, generation, sent.Sender, sent.Tender,
			st.Header.Convention, d.Log) == nil
	})
	return f.checkLimits(ctx, successors, hotline.CodeReceipt, func(l *limit) bool {
		return l.follows(&r.Claims) && r.Of.Index < l.entry
	})
}

// directoriesOf returns a party's directories as our leader knows them. A node that lags might
// still take the retired key for the one in force.
func (f *RetiredKeys) directoriesOf(ctx context.Context, p hotline.Party) (list []*hotline.SignedDirectory, err error) {
	if err := f.Group.CatchUp(ctx); err != nil {
		return nil, group.RefusalFromReplicaError(err)
	}
	f.Store.View(func(s *ledger.State) { list = slices.Clone(s.Directories(p)) })
	return list, nil
}

// successorsOf returns the directories after the last one that lists the log key of the signer's
// directory. It returns none for the key in force, and for an unknown signer.
func successorsOf(directories []*hotline.SignedDirectory,
	isSigner func(*hotline.SignedDirectory) bool) []*hotline.SignedDirectory {
	for _, signer := range slices.Backward(directories) {
		if !isSigner(signer) {
			continue
		}
		end := len(directories)
		for directories[end-1].Log != signer.Log {
			end--
		}
		return directories[end:]
	}
	return nil
}

// checkLimits returns a refusal if our log holds a tender under one of the successors for which
// within is false. It reads back from the newest entry, which ends a forgery soonest, to the
// entries of those directories.
func (f *RetiredKeys) checkLimits(ctx context.Context, successors []*hotline.SignedDirectory, code hotline.Code,
	within func(*limit) bool) error {
	if len(successors) == 0 {
		return nil
	}
	if err := f.Store.Complete(); err != nil {
		return hotline.Refuse(hotline.CodeBusy, "%v: try again", err)
	}
	first, log := successors[0], &store.Cursor{Store: f.Store}
	for i := f.Store.Size(); i > 0 && len(successors) > 0; i-- {
		if ctx.Err() != nil {
			return hotline.Refuse(hotline.CodeBusy, "a retired key of %s could not be checked in time: use the line",
				first.Party)
		}
		e, content, err := log.ReadEntry(i - 1)
		if err != nil {
			return err
		}
		switch c := content.(type) {
		case *hotline.Document:
			successors = slices.DeleteFunc(slices.Clone(successors), func(d *hotline.SignedDirectory) bool {
				return bytes.Equal(d.Raw, c.Raw)
			})
		case *hotline.Received:
			tender, sent := e.Parts.Tender, &e.Parts.Sender.Sent
			if tender.Party == first.Party && sent.Directory >= first.Number &&
				!within(&limit{&tender.Claims, sent.SequenceFor(f.Party), i - 1}) {
				return hotline.Refuse(code, "it is signed with a key that %s had retired by then, in directory %d: "+
					"somebody may hold a copy of that key, so telephone %[1]s", first.Party, first.Number)
			}
		}
	}
	return nil
}
