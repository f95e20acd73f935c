package officer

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

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/sleep"
	"example.org/hotline/ops/ceremony"
	"example.org/hotline/ops/officer/view"
)

// Connection sends requests to our group and checks the form of the replies. The client under it
// fails over between nodes. It has no documents and signs no statements.
type Connection struct {
	client *desk.Client
	warn   warner
	// dryRun holds unsigned statements that lookups treat as if they were logged; see dry_run.go.
	dryRun []dryRunStatement
}

// sendRequest sends a request to the group and returns the part of the reply that pick names.
func sendRequest[V any](ctx context.Context, s *Connection, req *desk.Request, pick func(*desk.Reply) *V) (*V, error) {
	r, err := s.client.Do(ctx, req)
	if err != nil {
		return nil, explainUnsupportedRequest(err)
	}
	v := pick(r)
	if v == nil {
		return nil, badAnswer("the reply holds no %T", v)
	}
	return v, nil
}

// badAnswer returns the error for a reply that breaks the desk protocol.
func badAnswer(format string, args ...any) error {
	return fmt.Errorf("%w: %w", desk.ErrAnswer, fmt.Errorf(format, args...))
}

// explainUnsupportedRequest explains the refusal of a node that does not know a request, or a part
// of one.
func explainUnsupportedRequest(err error) error {
	var r *hotline.Refusal
	if !errors.As(err, &r) || r.Code != hotline.CodeMalformed || !strings.HasPrefix(r.Text, "not strict cbor") {
		return err
	}
	return Refuse(hotline.CodeVersion, "update hotlined on the nodes of your group",
		"the program of the node that answers is too old for this request")
}

// searchDepth limits the statements that one search reads.
const searchDepth = 100_000

// uploadTries limits the consecutive attempts that make no progress.
const uploadTries = 10

// maxDutyRows limits the duty rows accepted from a node. It is far above the number that a ledger
// can hold for one party.
const maxDutyRows = 16 * hotline.MaxUnanswered

func (s *Connection) streamOutgoingEnvelopes(ctx context.Context, r *desk.OutgoingRequest,
	take func(*desk.OutgoingView) error) error {
	err := s.client.Stream(ctx, &desk.Request{Outgoing: r}, func(reply *desk.Reply) error {
		if reply.Outgoing == nil {
			return badAnswer("no envelope")
		}
		return take(reply.Outgoing)
	})
	return explainUnsupportedRequest(err)
}

// uploadFile sends a sealed file to the group in pieces. If a node fails, it resumes at the offset
// that a quorum holds.
func (s *Connection) uploadFile(ctx context.Context, src io.ReaderAt, f *hotline.SealedFile) error {
	piece := make([]byte, hotline.DeskPiece)
	for held, tries := uint64(0), 0; held < f.Size; {
		part := piece[:min(uint64(len(piece)), f.Size-held)]
		if _, err := src.ReadAt(part, int64(held)); err != nil {
			return err
		}
		r, err := s.client.Do(ctx,
			&desk.Request{Keep: &desk.KeepRequest{Name: f.Hash, Size: f.Size, From: held, Piece: part}})
		if err != nil {
			return err
		}
		if r.Keep == nil {
			return badAnswer("no number of bytes")
		}
		if r.Keep.Held > held {
			tries = 0
		} else if tries++; tries == uploadTries || !sleep.For(ctx, hotline.DeskRetry) {
			return Say(hotline.CodeBusy, "hotline status shows the nodes", "file-refused")
		}
		held = min(r.Keep.Held, f.Size)
	}
	return nil
}

// Files returns the files that statements name, newest first.
func (s *Connection) Files(ctx context.Context) (list []desk.FileView, err error) {
	err = s.client.Stream(ctx, &desk.Request{Files: &desk.FilesRequest{}}, func(r *desk.Reply) error {
		if r.File == nil || len(list) >= hotline.MaxFileTags*hotline.MaxParties {
			return badAnswer("no file")
		}
		list = append(list, *r.File)
		return nil
	})
	return list, err
}

// downloadFile fetches a sealed file from the group. If the hash is wrong it retries once, which
// makes the node replace its damaged copy.
func (s *Connection) downloadFile(ctx context.Context, to *os.File, f *hotline.SealedFile) error {
	same, err := s.downloadPieces(ctx, to, f, false)
	if err == nil && !same {
		same, err = s.downloadPieces(ctx, to, f, true)
	}
	if err == nil && !same {
		err = Say(hotline.CodeMalformed, "hotline file list shows the progress", "file-differs")
	}
	return err
}

// downloadPieces writes the pieces of a sealed file, and reports whether they have its hash. With
// askNodeToReverify the node first reads its file again.
func (s *Connection) downloadPieces(ctx context.Context, dst *os.File, f *hotline.SealedFile,
	askNodeToReverify bool) (hashMatches bool, err error) {
	h := sha256.New()
	for held := uint64(0); held < f.Size; {
		r, err := s.client.Do(ctx,
			&desk.Request{Piece: &desk.PieceRequest{Name: f.Hash, From: held, Verify: askNodeToReverify && held == 0}})
		if err != nil {
			return false, err
		}
		if r.Piece == nil || held+uint64(len(r.Piece.Bytes)) > f.Size {
			return false, badAnswer("no piece of the file")
		}
		if len(r.Piece.Bytes) == 0 {
			return false, Say(hotline.CodeBusy, "hotline file list shows the progress", "file-waits",
				"held", view.Bytes(held), "size", view.Bytes(f.Size))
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
	return sendRequest(ctx, s, &desk.Request{Status: &desk.StatusRequest{}},
		func(r *desk.Reply) *desk.StatusView { return r.Status })
}

// Ladder returns the escalation ladder in force.
func (s *Connection) Ladder(ctx context.Context) (*hotline.Ladder, error) { return s.LadderOf(ctx, 0) }

// LadderOf gets the ladder in force for a seat, or for the party as a whole.
func (s *Connection) LadderOf(ctx context.Context, seat hotline.Seats) (*hotline.Ladder, error) {
	return sendRequest(ctx, s, &desk.Request{Ladder: &desk.LadderRequest{Seat: seat}},
		func(r *desk.Reply) *hotline.Ladder { return r.Ladder })
}

// LogProof returns the inclusion proof of a statement in our log. The caller must verify it.
func (s *Connection) LogProof(ctx context.Context, id string) (*desk.ProofView, error) {
	return sendRequest(ctx, s, &desk.Request{Proof: &desk.ProofRequest{ID: id}},
		func(r *desk.Reply) *desk.ProofView { return r.Proof })
}

// Inbox returns at most limit statements before an entry of the log, the newest first; before 0
// means the end of the log.
func (s *Connection) Inbox(ctx context.Context, limit, before uint64) (*desk.InboxView, error) {
	return s.fetchInboxPage(ctx, &desk.InboxRequest{Limit: limit, Before: before})
}

func (s *Connection) fetchInboxPage(ctx context.Context, r *desk.InboxRequest) (*desk.InboxView, error) {
	v, err := sendRequest(ctx, s, &desk.Request{Inbox: r}, func(r *desk.Reply) *desk.InboxView { return r.Inbox })
	if err != nil && r.Answers && Explain(err).Code == string(hotline.CodeVersion) {
		r.Answers = false
		return s.fetchInboxPage(ctx, r)
	}
	if err != nil && (r.NoLineTests || r.InCases || r.Case != nil) && Explain(err).Code == string(hotline.CodeVersion) {
		// An older node rejects the filters for line tests and cases. Ask without them; the caller
		// must then filter the items itself.
		r.NoLineTests, r.InCases, r.Case = false, false, nil
		return s.fetchInboxPage(ctx, r)
	}
	if err == nil && uint64(len(v.Items)) > r.Limit {
		return nil, badAnswer("%d statements instead of %d", len(v.Items), r.Limit)
	}
	return v, err
}

// ForEachStatement calls visit for the newest statements of the log, the newest first, until visit
// returns false.
func (s *Connection) ForEachStatement(ctx context.Context, visit func(*desk.InboxItem) (more bool, err error)) error {
	return s.scanLog(ctx, desk.InboxRequest{}, visit)
}

// scanLog is ForEachStatement restricted by a request's filter. visit must check the filter again,
// because older nodes ignore it.
func (s *Connection) scanLog(ctx context.Context, r desk.InboxRequest,
	visit func(*desk.InboxItem) (more bool, err error)) error {
	if more, err := s.searchDryRunStatements(&r, visit); !more {
		return err
	}
	r.Limit = cmp.Or(r.Limit, hotline.MaxDeskInbox) // size of the first page
	for seen := 0; seen < searchDepth; {
		v, err := s.fetchInboxPage(ctx, &r)
		chooses := r.Kinds != nil || r.Since != 0
		if err != nil && chooses && Explain(err).Code == string(hotline.CodeVersion) {
			r.Kinds, r.Since = nil, 0
			continue
		}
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
	s.warn(fmt.Errorf("the search ended after %d statements: hotline inbox --before %d lists older ones",
		searchDepth, r.Before))
	return nil
}

// Find fetches a statement by its id or a unique prefix of it, and checks that the node sent that
// statement. If an assessment arrived only inside an automatic alert, its id finds the alert.
func (s *Connection) Find(ctx context.Context, id string) (*desk.ShowView, *hotline.Statement, error) {
	if err := CheckID(id); err != nil {
		return nil, nil, err
	}
	if p := s.findDryRunStatement(id); p != nil {
		return &desk.ShowView{Item: p.item}, p.statement, nil
	}
	v, err := sendRequest(ctx, s, &desk.Request{Show: &desk.ShowRequest{ID: id}},
		func(r *desk.Reply) *desk.ShowView { return r.Show })
	if err != nil {
		return nil, nil, err
	}
	st, err := hotline.Parse(v.Raw)
	if err != nil {
		return nil, nil, badAnswer("%w", err)
	}
	if !view.HasID(st, id) || st.ID != v.Item.ID {
		return nil, nil, badAnswer("asked for %s, got %s", id, st.ID)
	}
	return v, st, nil
}

// dismissHit takes a hit out of triage after a statement other than a detection has been sent about
// it.
func (s *Connection) dismissHit(ctx context.Context, key string) {
	_, err := s.client.Do(ctx, &desk.Request{Dismiss: &desk.DismissRequest{Key: key}})
	if !isNotFound(err) {
		s.warn(err)
	}
}

// newestPeerHead returns the newest cosigned head of an addressee's log that the group knows, or
// nil. Including it in a statement proves that the statement was made after it.
func (s *Connection) newestPeerHead(ctx context.Context, to []hotline.Party) (*hotline.PeerHead, error) {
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

// fetchOpenDuties returns the open duties that r asks for. It takes them from the status v if that
// lists them all, or if the node is too old for a DutiesRequest. Otherwise it asks the node.
func (s *Connection) fetchOpenDuties(ctx context.Context, v *desk.StatusView,
	r *desk.DutiesRequest) (*desk.DutiesView, error) {
	all := new(desk.DutiesView)
	add := func(reply *desk.Reply) error {
		if reply.Duties == nil || len(all.Rows) > maxDutyRows {
			return badAnswer("no list of duties")
		}
		all.Rows, all.More = append(all.Rows, reply.Duties.Rows...), all.More+reply.Duties.More
		return nil
	}
	if v.MoreDuties > 0 {
		err := s.client.Stream(ctx, &desk.Request{Duties: r}, add)
		if hotline.CodeOf(err) != hotline.CodeMalformed {
			return all, err
		}
	}
	all = &desk.DutiesView{More: v.MoreDuties}
	return all, r.Answer(v.Duties, add)
}

func (s *Connection) streamDocuments(ctx context.Context, req *desk.DocumentsRequest,
	take func(raw []byte) error) error {
	return s.client.Stream(ctx, &desk.Request{Documents: req}, func(r *desk.Reply) error {
		if r.Documents == nil {
			return badAnswer("no documents")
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
	return s.fetchDocuments(ctx, &desk.DocumentsRequest{})
}

func (s *Connection) fetchDocuments(ctx context.Context, req *desk.DocumentsRequest) (list [][]byte, err error) {
	err = s.streamDocuments(ctx, req, func(raw []byte) error {
		if len(list) == ceremony.MaxDocumentFiles {
			return badAnswer("too many documents")
		}
		list = append(list, raw)
		return nil
	})
	return list, err
}

// sendSubmission sends a complete statement to the log, and an incomplete one to the group's
// drafts. For a draft the result has only the id.
func (s *Connection) sendSubmission(ctx context.Context, req *desk.SubmitRequest) (*desk.SubmitView, error) {
	if st, err := hotline.Parse(req.Statement); err == nil && !st.Complete() {
		_, err := s.client.Do(ctx, &desk.Request{Draft: &desk.DraftRequest{Statement: req.Statement}})
		return &desk.SubmitView{ID: st.ID}, err
	}
	r, err := s.client.Do(ctx, &desk.Request{Submit: req})
	if err != nil {
		return nil, err
	}
	if r.Submit == nil {
		return nil, hotline.Refuse(hotline.CodeUnknown, "the node answers without the place of the statement")
	}
	return r.Submit, nil
}
