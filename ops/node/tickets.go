package node

import (
	"context"
	"crypto/sha256"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/hotline/store"
	"example.org/hotline/ops/node/internal/group"
	"example.org/hotline/ops/node/internal/keyring"
)

// ticketIndex lets the leader log one detection for each ticket (SPEC §12.2 rule 2). A ticket is in
// the sealed text of its detection, so it needs no new version of the protocol, and no auditor sees
// it. But the ledger cannot read it either. The index is built from the log at first use and only
// kept in memory, so no plaintext reaches the disk and a new leader needs nothing from the old one.
type ticketIndex struct {
	store   *store.Store
	keys    *keyring.Keyring
	propose func(context.Context, *ledger.Command) *group.Reply

	// lock guards the fields below. It is a channel so that a request can stop waiting while
	// another holds it during a commit.
	lock    chan struct{}
	entries map[ticketID]uint64 // the log index of each ticket's first detection
	indexed uint64              // all detections below this log index have been indexed
}

// ticketID identifies a ticket. The status is part of it, so that an exercise cannot suppress an
// actual detection.
type ticketID struct {
	status hotline.Status
	hash   [32]byte
}

// proposeIfTicketNew proposes a detection, unless the log has one with the same ticket. Then the
// reply names that entry.
func (x *ticketIndex) proposeIfTicketNew(ctx context.Context, c *ledger.Command) *group.Reply {
	st, err := c.ParseStatement()
	if err != nil {
		return group.Refusal(err)
	}
	id, ok := x.ticketOf(st)
	if !ok {
		return group.Refusal(hotline.Refuse(hotline.CodeMalformed, "the statement is no detection with a ticket"))
	}
	select {
	case x.lock <- struct{}{}:
		defer func() { <-x.lock }()
	case <-ctx.Done():
		return group.Refusal(group.RefusalFromReplicaError(ctx.Err()))
	}
	if t := x.replyForKnownTicket(ctx, id); t != nil {
		return t
	}
	// An earlier attempt may have timed out and still be on its way through Raft. Once a later
	// command is committed, that attempt is either in the log or never will be.
	if t := x.propose(ctx, &ledger.Command{Type: ledger.Tick}); t.Code != "" {
		return t
	}
	if t := x.replyForKnownTicket(ctx, id); t != nil {
		return t
	}
	return x.propose(ctx, c)
}

// replyForKnownTicket returns the reply for a ticket that is in the log, a refusal, or nil if the
// ticket is new.
func (x *ticketIndex) replyForKnownTicket(ctx context.Context, id ticketID) *group.Reply {
	if err := x.indexNewDetections(ctx); err != nil {
		return group.Refusal(err)
	}
	if i, ok := x.entries[id]; ok {
		return &group.Reply{Index: i, Existing: true, Placed: true}
	}
	return nil
}

// indexNewDetections indexes the tickets of the detections that were logged since the last call. If
// ctx ends first, the next call resumes where this one stopped.
func (x *ticketIndex) indexNewDetections(ctx context.Context) error {
	if err := x.store.Complete(); err != nil {
		return hotline.Refuse(hotline.CodeBusy, "%v: try again", err)
	}
	size := x.store.Size()
	var found []uint64
	for before := size; before > x.indexed; {
		list, rest, err := x.store.NewestOfKinds([]hotline.Kind{hotline.KindDetection}, true, before)
		if err != nil {
			return err
		}
		found, before = append(found, list...), rest
	}
	for _, i := range slices.Backward(found) {
		if i < x.indexed {
			continue
		}
		if ctx.Err() != nil {
			return hotline.Refuse(hotline.CodeBusy, "the leader still reads earlier detections: try again")
		}
		st, _, _, err := x.store.Statement(i)
		if err != nil {
			return err
		}
		if id, ok := x.ticketOf(st); ok && x.entries[id] == 0 { // entry 0 is the genesis
			x.entries[id] = i
		}
		x.indexed = i + 1
	}
	x.indexed = size
	return nil
}

// ticketOf returns the ticket in a detection's sealed body. ok is false if there is none, or if the
// body cannot be decrypted because its key was destroyed.
func (x *ticketIndex) ticketOf(st *hotline.Statement) (id ticketID, ok bool) {
	if st.Header.Kind != hotline.KindDetection {
		return id, false
	}
	body, err := x.keys.OpenBody(st)
	if err != nil {
		return id, false
	}
	ticket := body.(*hotline.Detection).Ticket()
	return ticketID{st.Header.Status, sha256.Sum256([]byte(ticket))}, ticket != ""
}
