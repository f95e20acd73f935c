package query

import (
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"
	"time"

	"golang.org/x/sync/errgroup"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/chain"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/timing"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/form"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/prose"
	"example.org/hotline/ops/officer/seq"
	"example.org/hotline/ops/officer/words"
)

// Connection sends requests to our group and checks the form of the replies. The client under it
// fails over between nodes. It has no documents and signs no statements.
type Connection struct {
	Client *desk.Client
	Warn   func(error)
	// FindNodes, if set, gives Client the addresses to which the nodes may have moved.
	FindNodes func()
}

// findMovedNodes is for requests that wait out an outage: it may be one that lasts, because no node
// is left at an old address to announce the new ones.
func (s *Connection) findMovedNodes(err error) {
	if s.FindNodes != nil && errors.Is(err, desk.ErrUnreachable) {
		s.FindNodes()
	}
}

// SendRequest sends a request to the group and returns the part of the reply that pick names.
func SendRequest[V any](ctx context.Context, s *Connection, req *desk.Request, pick func(*desk.Reply) *V) (*V, error) {
	r, err := s.Client.Do(ctx, req)
	if err != nil {
		return nil, ExplainUnsupportedRequest(err)
	}
	v := pick(r)
	if v == nil {
		return nil, fault.BadAnswer("the reply holds no %T", v)
	}
	return v, nil
}

// ExplainUnsupportedRequest explains the refusal of a node that does not know a request, or a part
// of one.
func ExplainUnsupportedRequest(err error) error {
	var r *hotline.Refusal
	if !errors.As(err, &r) || r.Code != hotline.CodeMalformed || !strings.HasPrefix(r.Text, "not strict cbor") {
		return err
	}
	return fault.Refuse(hotline.CodeVersion, "update hotlined on the nodes of your group",
		"the program of the node that answers is too old for this request")
}

// SearchDepth limits the statements that one search reads.
const SearchDepth = 100_000

// uploadTries limits the consecutive attempts that make no progress.
const uploadTries = 10

// maxDutyRows limits the duty rows accepted from a node. It is far above the number that a ledger
// can hold for one party.
const maxDutyRows = 16 * hotline.MaxUnanswered

// StreamOutgoingEnvelopes calls take for each envelope that r asks for.
func (s *Connection) StreamOutgoingEnvelopes(ctx context.Context, r *desk.OutgoingRequest,
	take func(*desk.OutgoingView) error) error {
	err := s.Client.Stream(ctx, &desk.Request{Outgoing: r}, func(reply *desk.Reply) error {
		if reply.Outgoing == nil {
			return fault.BadAnswer("no envelope")
		}
		return take(reply.Outgoing)
	})
	return ExplainUnsupportedRequest(err)
}

// UploadFile sends a sealed file to the group in pieces. If a node fails, it resumes at the offset
// that a quorum holds.
func (s *Connection) UploadFile(ctx context.Context, src io.ReaderAt, f *hotline.SealedFile) error {
	piece := make([]byte, hotline.DeskPiece)
	for held, tries := uint64(0), 0; held < f.Size; {
		part := piece[:min(uint64(len(piece)), f.Size-held)]
		if _, err := src.ReadAt(part, int64(held)); err != nil {
			return err
		}
		r, err := s.Client.Do(ctx,
			&desk.Request{Keep: &desk.KeepRequest{Name: f.Hash, Size: f.Size, From: held, Piece: part}})
		if err != nil {
			return err
		}
		if r.Keep == nil {
			return fault.BadAnswer("no number of bytes")
		}
		if r.Keep.Held > held {
			tries = 0
		} else if tries++; tries == uploadTries || !timing.Sleep(ctx, hotline.DeskRetry) {
			return fault.Say(hotline.CodeBusy, "hotline status shows the nodes", "file-refused")
		}
		held = min(r.Keep.Held, f.Size)
	}
	return nil
}

// DownloadFile fetches a sealed file from the group. If the hash is wrong it retries once, which
// makes the node replace its damaged copy.
func (s *Connection) DownloadFile(ctx context.Context, to *os.File, f *hotline.SealedFile) error {
	same, err := s.downloadPieces(ctx, to, f, false)
	if err == nil && !same {
		same, err = s.downloadPieces(ctx, to, f, true)
	}
	if err == nil && !same {
		err = fault.Say(hotline.CodeMalformed, "hotline file list shows the progress", "file-differs")
	}
	return err
}

// downloadPieces writes the pieces of a sealed file, and reports whether they have its hash. With
// askNodeToReverify the node first reads its file again.
func (s *Connection) downloadPieces(ctx context.Context, dst *os.File, f *hotline.SealedFile,
	askNodeToReverify bool) (hashMatches bool, err error) {
	h := sha256.New()
	for held := uint64(0); held < f.Size; {
		r, err := s.Client.Do(ctx,
			&desk.Request{Piece: &desk.PieceRequest{Name: f.Hash, From: held, Verify: askNodeToReverify && held == 0}})
		if err != nil {
			return false, err
		}
		if r.Piece == nil || held+uint64(len(r.Piece.Bytes)) > f.Size {
			return false, fault.BadAnswer("no piece of the file")
		}
		if len(r.Piece.Bytes) == 0 {
			if v, _ := s.File(ctx, f.Hash); v != nil && v.Gone != "" {
				return false, FileGone(v.Gone)
			}
			return false, fault.Say(hotline.CodeBusy, "hotline file list shows the progress", "file-waits",
				"held", prose.Bytes(held), "size", prose.Bytes(f.Size))
		}
		h.Write(r.Piece.Bytes)
		if _, err := dst.Write(r.Piece.Bytes); err != nil {
			return false, err
		}
		held += uint64(len(r.Piece.Bytes))
	}
	_, err = dst.Seek(0, io.SeekStart)
	return hotline.ID(h.Sum(nil)) == f.Hash, err
}

// Status returns the state of the group, its lines and its duties.
func (s *Connection) Status(ctx context.Context) (*desk.StatusView, error) {
	return SendRequest(ctx, s, &desk.Request{Status: &desk.StatusRequest{}},
		func(r *desk.Reply) *desk.StatusView { return r.Status })
}

// Ladder returns the escalation ladder in force.
func (s *Connection) Ladder(ctx context.Context) (*hotline.Ladder, error) { return s.LadderOf(ctx, 0) }

// LadderOf gets the ladder in force for a seat, or for the party as a whole.
func (s *Connection) LadderOf(ctx context.Context, seat hotline.Seats) (*hotline.Ladder, error) {
	return SendRequest(ctx, s, &desk.Request{Ladder: &desk.LadderRequest{Seat: seat}},
		func(r *desk.Reply) *hotline.Ladder { return r.Ladder })
}

// LogProof returns the inclusion proof of a statement in our log. The caller must verify it.
func (s *Connection) LogProof(ctx context.Context, id string) (*desk.ProofView, error) {
	return SendRequest(ctx, s, &desk.Request{Proof: &desk.ProofRequest{ID: id}},
		func(r *desk.Reply) *desk.ProofView { return r.Proof })
}

// OutsideProof is like LogProof, under a checkpoint that an outside witness has cosigned.
func (s *Connection) OutsideProof(ctx context.Context, id string) (*desk.ProofView, error) {
	v, err := SendRequest(ctx, s, &desk.Request{Proof: &desk.ProofRequest{ID: id, Outside: true}},
		func(r *desk.Reply) *desk.ProofView { return r.Proof })
	if hotline.CodeOf(err) == hotline.CodeNeed {
		err = fault.WithHint(err, "have a technician add a witness on every node (WITNESSES.md), or run hotline proof ID")
	}
	return v, err
}

// Inbox returns at most limit statements before an entry of the log, the newest first; before 0
// means the end of the log.
func (s *Connection) Inbox(ctx context.Context, limit, before uint64) (*desk.InboxView, error) {
	return s.FetchInboxPage(ctx, &desk.InboxRequest{Limit: limit, Before: before})
}

// FetchInboxPage returns one page of the log.
func (s *Connection) FetchInboxPage(ctx context.Context, r *desk.InboxRequest) (*desk.InboxView, error) {
	v, err := SendRequest(ctx, s, &desk.Request{Inbox: r}, func(r *desk.Reply) *desk.InboxView { return r.Inbox })
	if err == nil && uint64(len(v.Items)) > r.Limit {
		return nil, fault.BadAnswer("%d statements instead of %d", len(v.Items), r.Limit)
	}
	return v, err
}

// ForEachStatement calls visit for the newest statements of the log, the newest first, until visit
// returns false.
func (s *Connection) ForEachStatement(ctx context.Context, visit func(*desk.InboxItem) (more bool, err error)) error {
	return s.ScanLog(ctx, desk.InboxRequest{}, visit)
}

// ScanLog is ForEachStatement restricted by a request's filter. visit must check the filter again,
// because an archive ignores it.
func (s *Connection) ScanLog(ctx context.Context, r desk.InboxRequest,
	visit func(*desk.InboxItem) (more bool, err error)) error {
	r.Limit = cmp.Or(r.Limit, hotline.MaxDeskInbox) // size of the first page
	for seen := 0; seen < SearchDepth; {
		v, err := s.FetchInboxPage(ctx, &r)
		if err != nil {
			return err
		}
		for i := range v.Items {
			if more, err := visit(&v.Items[i]); err != nil || !more {
				return err
			}
		}
		next := r.Next(v)
		if next == nil {
			return nil
		}
		r, seen = *next, seen+len(v.Items)
	}
	s.Warn(fmt.Errorf("the search ended after %d statements: hotline inbox --before %d lists older ones",
		SearchDepth, r.Before))
	return nil
}

// Find fetches a statement by its id or a unique prefix of it, and checks that the node sent that
// statement. If an assessment arrived only inside an automatic alert, its id finds the alert.
func (s *Connection) Find(ctx context.Context, id string) (*desk.ShowView, *hotline.Statement, error) {
	if err := form.CheckID(id); err != nil {
		return nil, nil, err
	}
	v, err := SendRequest(ctx, s, &desk.Request{Show: &desk.ShowRequest{ID: id}},
		func(r *desk.Reply) *desk.ShowView { return r.Show })
	if err != nil {
		return nil, nil, fault.OfShow(err)
	}
	st, err := hotline.Parse(v.Raw)
	if err != nil {
		return nil, nil, fault.BadAnswer("%w", err)
	}
	if !history.HasID(st, id) || st.ID != v.Item.ID {
		return nil, nil, fault.BadAnswer("asked for %s, got %s", id, st.ID)
	}
	return v, st, nil
}

// DismissHit takes a hit out of triage after a statement other than a detection has been sent about
// it.
func (s *Connection) DismissHit(ctx context.Context, key string) {
	_, err := s.DismissHits(ctx, []string{key})
	s.Warn(err)
}

// NewestPeerHead returns the newest cosigned head of an addressee's log that the group knows, or
// nil. Including it in a statement proves that the statement was made after it.
func (s *Connection) NewestPeerHead(ctx context.Context, to []hotline.Party) (*hotline.PeerHead, error) {
	v, err := s.Status(ctx)
	if err != nil {
		return nil, err
	}
	for _, p := range v.Peers {
		if slices.Contains(to, p.Party) && p.Head != nil {
			return p.Head, nil
		}
	}
	return nil, nil
}

// FetchOpenDuties returns the open duties that r asks for. It takes them from the status v if that
// lists them all. Otherwise it asks the node.
func (s *Connection) FetchOpenDuties(ctx context.Context, v *desk.StatusView,
	r *desk.DutiesRequest) (*desk.DutiesView, error) {
	all := new(desk.DutiesView)
	add := func(reply *desk.Reply) error {
		if reply.Duties == nil || len(all.Rows) > maxDutyRows {
			return fault.BadAnswer("no list of duties")
		}
		all.Rows, all.More = append(all.Rows, reply.Duties.Rows...), all.More+reply.Duties.More
		return nil
	}
	if v.MoreDuties > 0 {
		return all, s.Client.Stream(ctx, &desk.Request{Duties: r}, add)
	}
	return all, r.Answer(v.Duties, add)
}

// StreamDocuments calls take for each document that req asks for. The caller must verify it.
func (s *Connection) StreamDocuments(ctx context.Context, req *desk.DocumentsRequest,
	take func(raw []byte) error) error {
	return s.Client.Stream(ctx, &desk.Request{Documents: req}, func(r *desk.Reply) error {
		if r.Documents == nil {
			return fault.BadAnswer("no documents")
		}
		for _, raw := range r.Documents.Raw {
			if err := take(raw); err != nil {
				return err
			}
		}
		return nil
	})
}

// FetchGroupDocuments returns the documents that the group holds. The group forgets its oldest
// directories.
func (s *Connection) FetchGroupDocuments(ctx context.Context) (list [][]byte, err error) {
	return s.FetchDocuments(ctx, &desk.DocumentsRequest{})
}

// FetchDocuments is StreamDocuments into a list.
func (s *Connection) FetchDocuments(ctx context.Context, req *desk.DocumentsRequest) (list [][]byte, err error) {
	err = s.StreamDocuments(ctx, req, func(raw []byte) error {
		if len(list) == chain.MaxFiles {
			return fault.BadAnswer("too many documents")
		}
		list = append(list, raw)
		return nil
	})
	return list, err
}

// SendSubmission sends a complete statement to the log, and an incomplete one to the group's
// drafts. For a draft the result has only the id.
func (s *Connection) SendSubmission(ctx context.Context, req *desk.SubmitRequest) (*desk.SubmitView, error) {
	if st, err := hotline.Parse(req.Statement); err == nil && !st.Complete() {
		_, err := s.Client.Do(ctx, &desk.Request{Draft: &desk.DraftRequest{Statement: req.Statement}})
		return &desk.SubmitView{ID: st.ID}, err
	}
	r, err := s.Client.Do(ctx, &desk.Request{Submit: req})
	if err != nil {
		return nil, err
	}
	if r.Submit == nil {
		return nil, hotline.Refuse(hotline.CodeUnknown, "the node answers without the place of the statement")
	}
	return r.Submit, nil
}

// StatusWithAttention returns the status with the list of what needs a person. An archive keeps no
// such list, so it is made from the duties.
func (s *Connection) StatusWithAttention(ctx context.Context) (*desk.StatusView, error) {
	r, err := s.Client.Do(ctx, &desk.Request{Status: &desk.StatusRequest{Attention: true, Steps: true, Attacks: true}})
	if err != nil {
		return nil, err
	}
	v := r.Status
	if v == nil {
		return nil, fault.BadAnswer("no status")
	}
	if r.Attention != nil {
		v.Attention = r.Attention
		return v, nil
	}
	if v.Rows, err = s.FetchOpenDuties(ctx, v, &desk.DutiesRequest{}); err != nil {
		return nil, err
	}
	v.Attention = words.AttentionFromStatus(v)
	return v, nil
}

// Take tells the group that this officer has telephoned a peer. For four hours, it then sends no
// reminders about what desk.TakeRequest covers at the time seen, or now if that is 0. No
// deadline or record changes.
func (s *Connection) Take(ctx context.Context, peer hotline.Party, seen hotline.Time) (*desk.TakeView, error) {
	return SendRequest(ctx, s, &desk.Request{Take: &desk.TakeRequest{Peer: peer, Seen: seen}},
		func(r *desk.Reply) *desk.TakeView { return r.Take })
}

// Events returns the next events of the log after a cursor. Package client iterates over them.
func (s *Connection) Events(ctx context.Context, r *desk.EventsRequest) (*desk.EventsView, error) {
	v, err := SendRequest(ctx, s, &desk.Request{Events: r}, func(r *desk.Reply) *desk.EventsView { return r.Events })
	s.findMovedNodes(err)
	switch hotline.CodeOf(err) {
	case hotline.CodeInconsistent:
		err = fault.WithHint(err, "hotline events without --after starts again: skip the statements that you have")
	case hotline.CodeMalformed:
		err = fault.WithHint(err, "hotline events lists the cursors")
	}
	return v, err
}

// Watch calls event for each event of the group, until ctx ends. If the node disconnects, goes
// silent or loses its leader, Watch fails over to another; each new stream starts with EventBegin.
// It calls lost only if no node gives a stream. Both callbacks run in the caller's goroutine.
func (s *Connection) Watch(ctx context.Context, event func(*desk.Event), lost func(error)) {
	for ctx.Err() == nil {
		pause := watchRetry
		err := s.Client.Stream(ctx, &desk.Request{Watch: &desk.WatchRequest{}}, func(r *desk.Reply) error {
			if r.Event == nil {
				return fault.BadAnswer("no event")
			}
			pause = failoverDelay
			event(r.Event)
			return ctx.Err()
		})
		if err == nil {
			err = fmt.Errorf("%w: the node ended the watch", desk.ErrUnreachable)
		}
		if pause == watchRetry {
			lost(err)
			s.findMovedNodes(err)
		}
		timing.Sleep(ctx, pause)
	}
}

const (
	// watchRetry is the delay before trying again when no node gave a stream.
	watchRetry = time.Second
	// failoverDelay is the pause before trying the next node after an event stream that had been
	// working ends.
	failoverDelay = 50 * time.Millisecond
)

// Filter selects statements of the log.
type Filter struct {
	Kinds     []hotline.Kind // kinds of statement to list; nil means all
	Party     hotline.Party  // the author or addressee to match; empty means any
	Since     hotline.Time   // list only statements logged at this time or later
	LineTests bool           // include line tests and their replies; ignored if Kinds is set
}

// matches reports whether a statement passes the filter's conditions on kind and party.
func (f *Filter) matches(it *desk.InboxItem) bool {
	switch {
	case f.Kinds != nil && !slices.Contains(f.Kinds, it.Kind):
		return false
	case f.Kinds == nil && !f.LineTests && (it.Kind == hotline.KindLineTest || it.Kind == hotline.KindLineReply):
		return false
	}
	return f.Party == "" || it.From == f.Party || slices.Contains(it.To, f.Party)
}

// List returns at most limit statements that match a filter and precede the log index before,
// newest first.
func (s *Connection) List(ctx context.Context, f *Filter, limit, before uint64) (*desk.InboxView, error) {
	v := &desk.InboxView{}
	r := *listRequest(limit)
	r.Before, r.Kinds, r.Since = before, f.Kinds, f.Since
	r.NoLineTests = f.Kinds == nil && !f.LineTests
	err := s.ScanLog(ctx, r, func(it *desk.InboxItem) (bool, error) {
		if it.Time < f.Since {
			return false, nil
		}
		if f.matches(it) {
			if v.More = uint64(len(v.Items)) == limit; v.More {
				return false, nil
			}
			v.Items = append(v.Items, *it)
		}
		return true, nil
	})
	return v, err
}

// ReviewWorkers is the number of concurrent changes, so that the group commits many at once.
const ReviewWorkers = 16

// DismissHits takes hits out of the group's triage queue, for all officers and for good. It returns
// the keys that this call has taken out, also after an error. A hit that has left the queue
// meanwhile is no error.
func (s *Connection) DismissHits(ctx context.Context, keys []string) (dismissed []string, err error) {
	return ChangeEach(ctx, ReviewWorkers, keys, func(key string) (bool, error) {
		_, err := s.Client.Do(ctx, &desk.Request{Dismiss: &desk.DismissRequest{Key: key}})
		if fault.IsNotFound(err) {
			return false, nil
		}
		return err == nil, err
	})
}

// ChangeEach calls change concurrently for the items, and returns those that it has changed. An
// error starts no further call, but cancels none: its outcome would be unknown. No item may be
// the zero value.
func ChangeEach[E comparable](ctx context.Context, workers int, items []E, change func(E) (bool, error)) ([]E, error) {
	done := make([]E, len(items))
	g, failed := errgroup.WithContext(ctx)
	g.SetLimit(workers)
	for i, item := range items {
		g.Go(func() error {
			if err := failed.Err(); err != nil {
				return err
			}
			changed, err := change(item)
			if changed {
				done[i] = item
			}
			return err
		})
	}
	err := g.Wait()
	return seq.Without(done, *new(E)), err
}
