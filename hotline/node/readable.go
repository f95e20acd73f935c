package node

import (
	"context"
	"slices"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/crypto/seal"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/ledger"
)

// recheckSpan is the number of newest entries that a new leader opens again. Its predecessor may
// have stopped between receiving and opening.
const recheckSpan = 1024

// keepReading opens the bodies of received statements until ctx ends. It gives way to live traffic.
func (n *Node) keepReading(ctx context.Context) {
	at := n.store.Size()
	n.recheck(ctx, at)
	for n.store.Await(ctx, at+1) {
		n.awaitQuiet(ctx)
		for size := n.store.Size(); at < size && ctx.Err() == nil; at++ {
			n.checkReadable(ctx, at)
		}
	}
}

// recheck opens the newest bodies below entry size again. It skips bodies whose key is gone: the
// group opened each of them at its arrival, and a failure now would not be the sender's fault.
func (n *Node) recheck(ctx context.Context, size uint64) {
	for i := size - min(size, recheckSpan); i < size && ctx.Err() == nil; i++ {
		if st, err := n.store.Accepted(i); err != nil || !n.sealedBefore(st) {
			n.checkReadable(ctx, i)
		}
	}
}

// sealedBefore reports whether a statement is sealed to a key of ours that this node no longer
// holds.
func (n *Node) sealedBefore(st *hotline.Statement) bool {
	sealed := st.SealedPart()
	if sealed == nil {
		return false
	}
	list, err := seal.Recipients(sealed.Payload)
	if err != nil {
		return false
	}
	to := map[keys.ID]bool{}
	for _, r := range list {
		to[r.Key] = true
	}
	before := false
	n.store.View(func(s *ledger.State) {
		for _, d := range s.Directories(s.Self()) {
			before = before || to[d.Sealing.ID()]
		}
	})
	held := slices.ContainsFunc(n.keys.group.IDs(keys.PurposeSealing, false), func(id keys.ID) bool { return to[id] })
	return before && !held
}

// checkReadable opens the body of a received statement. If the body cannot be opened or breaks a
// rule of its kind, the sender is told: a warning that no person can read has not arrived.
func (n *Node) checkReadable(ctx context.Context, index uint64) {
	st, err := n.store.Accepted(index)
	if err != nil {
		if hotline.CodeOf(err) != hotline.CodeNotFound {
			// The fault is in this node, not in the statement.
			n.log.Error("a received statement cannot be read back", "entry", index, "why", err)
		}
		return
	}
	sealed := st.SealedPart()
	if sealed == nil {
		return
	}
	if _, _, err = n.openStatement(sealed); err == nil {
		return
	}
	n.log.Error("the body of a received statement cannot be read", "from", st.Header.From, "id",
		st.ID.Short(), "code", hotline.CodeOf(err))
	h := n.groupHeader(hotline.KindUnreadable)
	id := st.ID
	h.Status, h.Precedence, h.To, h.Case, h.Re = st.Header.Status, st.Header.Precedence,
		[]hotline.Party{st.Header.From}, st.InCase(), &id
	h.Cause, h.Reason = index+1, hotline.CodeUnreadable
	n.submitOwn(ctx, h, &hotline.Service{})
}
