// Package desks answers the requests of officers' desks. Package desk defines the protocol, and has
// checked a request's form and the officer's role before it arrives here. Every node answers
// requests, and forwards changes to the leader. Start with [Dispatcher].
//
// A desk may be too old for the protocol version (suite) that an amendment brings in. Desks do not
// report which suites they know. But such a desk refuses the amendment and then asks for it again,
// and so the node notices it (progress.go).
package desks

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"sync/atomic"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/hotline/store"
	"example.org/hotline/hotline/timing"
	"example.org/hotline/ops/node/internal/filestore"
)

// sendFunc sends one reply. A request that streams calls it several times.
type sendFunc = func(*desk.Reply) error

// Dispatcher passes each request to its handler. It implements desk.Host.
type Dispatcher struct {
	Node  string
	Store *store.Store
	Now   func() hotline.Time
	Log   *slog.Logger
	// CatchUp waits briefly until this node has applied all that the group has committed.
	CatchUp func(context.Context) error
	// Behind returns an error if a peer has proven entries that this node's log lacks.
	Behind func() error

	Reader    *Reader
	Submitter *Submitter
	Status    *Status
	Admin     *Admin
	Notes     *Notes
	Exporter  *Exporter
	Events    *Events
	Envelopes Envelopes
	Files     *filestore.Store

	Progress Progress
	Visitors *Visitors

	open        connLimiter
	lastCurrent atomic.Int64 // the hotline.Time at which a read last found this node current
}

// Envelopes holds the functions that export and import envelopes for officers to carry by hand.
type Envelopes struct {
	Outgoing func(context.Context, *desk.Officer, *desk.OutgoingRequest, sendFunc) error
	Incoming func(ctx context.Context, importerName string, envelope []byte) (*desk.IncomingView, error)
}

// Handle answers a request. It logs a fault of this node, because the desk is only told to look at
// the log.
func (d *Dispatcher) Handle(ctx context.Context, who desk.Officer, r *desk.Request, send sendFunc) error {
	var sendErr error
	err := d.catchUpAndDispatch(ctx, who, r, func(reply *desk.Reply) error {
		sendErr = send(reply)
		return sendErr
	})
	if _, refused := errors.AsType[*hotline.Refusal](err); err != nil && !refused && sendErr == nil && ctx.Err() == nil {
		d.Log.Error("a desk's request failed", "officer", who.Name, "why", err)
	}
	return err
}

// catchUpAndDispatch catches up with the leader before a read, so that an officer finds every
// statement that any node of the group has confirmed. If it cannot, it marks each reply as stale.
//
// So does a node that is behind. It may well have a leader: with an old or empty disk, it can lead
// a group of its own.
func (d *Dispatcher) catchUpAndDispatch(ctx context.Context, who desk.Officer, r *desk.Request, send sendFunc) error {
	if r.Changes() {
		err := d.dispatch(ctx, &who, r, send)
		if hotline.CodeOf(err) == hotline.CodeNotFound {
			return cmp.Or(d.Behind(), err)
		}
		return err
	}
	asked := d.Now()
	lags := d.CatchUp(ctx)
	behind := d.Behind()
	if lags == nil && behind == nil && d.Store.Complete() == nil {
		d.lastCurrent.Store(int64(asked))
		return d.dispatch(ctx, &who, r, send)
	}
	stale, empty := d.staleMark(), true
	if behind != nil {
		// The time of such a log proves nothing, and a desk must prefer any other node.
		stale = desk.NewStale(d.Node, 0, d.Now())
		lags = d.refusalOfReads(behind)
	}
	if lags != nil && r.Events != nil {
		return lags // a node that lags cannot tell whether there are newer events
	}
	mark := func(reply *desk.Reply) error {
		reply.Stale = cmp.Or(reply.Stale, stale) // a backup's own mark says more
		empty = false
		return send(reply)
	}
	err := d.dispatch(ctx, &who, r, mark)
	if err == nil && empty {
		return mark(new(desk.Reply)) // an empty list may be out of date too
	}
	if lags != nil && hotline.CodeOf(err) == hotline.CodeNotFound {
		return lags // another node may have the requested item
	}
	return err
}

// refusalOfReads gives an error of Behind the code at which desks of every release ask another
// node.
func (d *Dispatcher) refusalOfReads(behind error) error {
	return hotline.Refuse(hotline.CodeNotLeader, "node %s is not up to date (%v)", d.Node, behind)
}

// EndWatchesWhileBehind sends watching desks away from a node that is behind, until ctx ends. No
// alarm would reach them there.
func (d *Dispatcher) EndWatchesWhileBehind(ctx context.Context) {
	for timing.SleepToSecond(ctx) {
		// A sound follower may hear of an entry from a peer before it does from its leader.
		if d.Behind() == nil || d.CatchUp(ctx) != nil {
			continue
		}
		if behind := d.Behind(); behind != nil {
			d.Events.Watchers.endAll(d.refusalOfReads(behind))
		}
	}
}

// staleMark says how old this node's state is. The committed time alone would overstate the age,
// because it stands still while nothing happens.
func (d *Dispatcher) staleMark() *desk.Stale {
	asOf := hotline.Time(d.lastCurrent.Load())
	d.Store.View(func(s *ledger.State) { asOf = max(asOf, s.Time()) })
	return desk.NewStale(d.Node, asOf, d.Now())
}

// sendDocuments answers a request for documents, or for desk.DocumentsView.LongKnown.
func (d *Dispatcher) sendDocuments(who *desk.Officer, r *desk.DocumentsRequest, send sendFunc) error {
	if r.LongKnown {
		return send(&desk.Reply{Documents: &desk.DocumentsView{LongKnown: d.Status.Board.LongKnownKeys()}})
	}
	d.noteRequestForDocuments(who, r)
	return d.Reader.listDocuments(r, send)
}

// noteRequestForDocuments records what the readiness check learns about a desk from the request.
func (d *Dispatcher) noteRequestForDocuments(who *desk.Officer, r *desk.DocumentsRequest) {
	d.Store.View(func(s *ledger.State) { d.Progress.note(s, who.Name, r, d.Now()) })
	d.Visitors.note(who.Name)
}

// dispatch is the table of requests: one case for each field of desk.Request.
func (d *Dispatcher) dispatch(ctx context.Context, who *desk.Officer, r *desk.Request, send sendFunc) error {
	switch {
	case r.Status != nil:
		return d.Status.sendStatus(who, r.Status, send)
	case r.Take != nil:
		return d.Status.takeItems(who, r.Take, send)
	case r.Duties != nil:
		return d.Status.listDuties(r.Duties, send)
	case r.Paths != nil:
		return d.Status.listNetworkPaths(r.Paths, send)
	case r.Ready != nil:
		return d.Status.sendReadiness(r.Ready, send)
	case r.Build != nil:
		return send(&desk.Reply{Build: new(hotline.ThisBuild())})
	case r.Watch != nil:
		return d.Events.streamLiveEvents(ctx, who, send)
	case r.Events != nil:
		return d.Events.listEvents(ctx, who, r.Events, send)
	case r.Inbox != nil:
		return d.Reader.Inbox(ctx, who, r.Inbox, send)
	case r.Show != nil:
		return d.Reader.showStatement(who, r.Show, send)
	case r.Gather != nil:
		return d.Reader.gather(ctx, who, r.Gather, send)
	case r.Bodies != nil:
		return d.Reader.listDecryptedBodies(ctx, who, r.Bodies, send)
	case r.CacheKey != nil:
		return d.Reader.sendSearchCacheKey(who, r.CacheKey, send)
	case r.Documents != nil:
		return d.sendDocuments(who, r.Documents, send)
	case r.Drafts != nil:
		return d.Reader.listDrafts(who, send)
	case r.Triage != nil:
		return d.Reader.listTriage(send)
	case r.Ladder != nil:
		return d.Reader.showLadder(r.Ladder, send)
	case r.Submit != nil:
		return d.Submitter.submitStatement(ctx, r.Submit, send)
	case r.Draft != nil:
		return d.Submitter.commitAndReply(ctx, &ledger.Command{Type: ledger.Draft, Statement: r.Draft.Statement}, send)
	case r.Withdraw != nil:
		return d.Submitter.withdrawDraft(ctx, who, r.Withdraw.ID, send)
	case r.Note != nil:
		return d.Notes.addNote(ctx, who, r.Note, send)
	case r.Notes != nil:
		return d.Notes.listNotes(r.Notes, send)
	case r.Hits != nil:
		return d.Submitter.submitHits(ctx, who, r.Hits, send)
	case r.Dismiss != nil:
		return d.Submitter.dismissHit(ctx, who, r.Dismiss.Key, send)
	case r.Publish != nil:
		return d.Admin.publishDocument(ctx, r.Publish, send)
	case r.Suspend != nil:
		return d.Admin.suspendOfficer(ctx, who, r.Suspend.Officer, send)
	case r.Export != nil:
		return d.Exporter.export(ctx, r.Export, send)
	case r.Forks != nil:
		return d.Exporter.sendForkProofs(send)
	case r.Backup != nil:
		return d.Exporter.streamBackup(ctx, r.Backup, d.Node, send)
	case r.Proof != nil:
		return d.Exporter.sendInclusionProof(ctx, r.Proof, send)
	case r.Keep != nil:
		return d.Files.Upload(ctx, r.Keep, send)
	case r.Piece != nil:
		return d.sendPiece(ctx, who, r.Piece, send)
	case r.Files != nil:
		return d.listFiles(ctx, who, r.Files, send)
	case r.Outgoing != nil:
		return d.Envelopes.Outgoing(ctx, who, r.Outgoing, send)
	case r.Incoming != nil:
		v, err := d.Envelopes.Incoming(ctx, who.Name, r.Incoming.Envelope)
		if err != nil {
			return err
		}
		return send(&desk.Reply{Incoming: v})
	}
	return hotline.Refuse(hotline.CodeMalformed, "an empty request")
}
