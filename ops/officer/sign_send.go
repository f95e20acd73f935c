package officer

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/chain"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer/compose"
	"example.org/hotline/ops/officer/courier"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/form"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/home"
	"example.org/hotline/ops/officer/prose"
	"example.org/hotline/ops/officer/query"
	"example.org/hotline/ops/officer/words"
)

// Send submits a fully signed statement, or leaves a draft for the next author. adoptedHitKey,
// unless "", is the key of the sensor hit that the statement is about, which then leaves triage.
func (s *Signer) Send(ctx context.Context, raw []byte, adoptedHitKey string) (*words.Sent, error) {
	st, err := hotline.Parse(raw)
	if err != nil {
		return nil, err
	}
	if st.Header.Status != hotline.Actual {
		adoptedHitKey = "" // after practice, the real hit still needs an officer
	}
	if adoptedHitKey != "" && st.Header.Kind != hotline.KindDetection {
		// The group removes the hit by itself only for a detection (SPEC §12 rule 11).
		sent, err := s.Send(ctx, raw, "")
		if err == nil && st.Complete() {
			// a draft may never be released: until then the hit waits in triage
			s.Conn.DismissHit(ctx, adoptedHitKey)
		}
		return sent, err
	}
	if err := s.withdrawReplacedHandovers(ctx, st); err != nil {
		return nil, err
	}
	if !st.Complete() {
		_, err := s.savePendingAndSubmit(ctx, st, "")
		return &words.Sent{Statement: st, WaitsFor: s.Directory().Officer(st.Header.Authors[st.Signed])}, err
	}
	sent := &words.Sent{Statement: st}
	for _, to := range st.Header.To {
		if !s.Offline() && courier.HasNoNodes(&s.Profile, to) {
			sent.ToCarry = append(sent.ToCarry, to)
		}
	}
	if sent.Place, err = s.savePendingAndSubmit(ctx, st, adoptedHitKey); err == nil && s.Offline() {
		sent.Kept = true
		sent.Files, err = s.courier.WriteToOutbox(ctx, st)
	}
	if h := &st.Header; err != nil && h.Kind == hotline.KindAcknowledgement && h.Re != nil {
		err = s.NameWhoHasIt(ctx, *h.Re, h.Case, err)
	}
	return sent, err
}

// withdrawReplacedHandovers comes before a handover is sent, so that no failure leaves both the
// handover and the draft that it corrects.
func (s *Signer) withdrawReplacedHandovers(ctx context.Context, st *hotline.Statement) error {
	replaced, err := s.HandoversReplacedBy(ctx, st)
	if err != nil {
		return err
	}
	for _, id := range replaced {
		_, err := s.Conn.Client.Do(ctx, &desk.Request{Withdraw: &desk.WithdrawRequest{ID: id}})
		if err != nil && !fault.IsNotFound(err) { // it may have been released just now
			return err
		}
		s.Warn(s.Kept().Remove(id))
	}
	return nil
}

// pendingDir is the subdirectory of home for submissions whose outcome is unknown.
const pendingDir = "unsettled"

// pendingPath returns the file that holds a submission until its outcome is known.
func pendingPath(s *home.Profile, id hotline.ID) string {
	return filepath.Join(s.Settings.Home, pendingDir, id.String())
}

// Pending returns the signed statement with this id if the outcome of its submission is unknown,
// and otherwise nil. Sending it again settles that.
func Pending(s *home.Profile, id hotline.ID) *hotline.Statement {
	st, _ := readPendingStatement(pendingPath(s, id)) // ResubmitPending reports a damaged file
	return st
}

// listPendingFiles returns the paths of the submissions whose outcome is unknown.
func (s *Signer) listPendingFiles() (paths []string, err error) {
	dir := filepath.Join(s.Settings.Home, pendingDir)
	entries, err := os.ReadDir(dir)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	for _, e := range entries {
		if !strings.HasPrefix(e.Name(), ".") { // not a temporary file of an interrupted write
			paths = append(paths, filepath.Join(dir, e.Name()))
		}
	}
	return paths, nil
}

// savePendingAndSubmit stores the submission on disk until its outcome is known, so that a retry
// sends the same statement.
func (s *Signer) savePendingAndSubmit(ctx context.Context, st *hotline.Statement,
	adoptedHitKey string) (*desk.SubmitView, error) {
	req := &desk.SubmitRequest{Statement: st.Raw, Adopts: adoptedHitKey}
	path, err := s.storePending(st, req)
	if errors.Is(err, fs.ErrExist) {
		return s.resubmit(ctx, path)
	}
	if err != nil {
		return nil, err
	}
	return s.sendPending(ctx, path, req, false)
}

// storePending stores a submission on this machine and returns the path of its file.
func (s *Signer) storePending(st *hotline.Statement, req *desk.SubmitRequest) (path string, err error) {
	path = pendingPath(&s.Profile, st.ID)
	if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
		return "", err
	}
	return path, keys.Write(path, hotline.MustMarshal(req))
}

func (s *Signer) resubmit(ctx context.Context, path string) (*desk.SubmitView, error) {
	req, err := readPendingSubmission(path)
	if err != nil {
		return nil, err
	}
	return s.sendPending(ctx, path, req, true)
}

// readPendingSubmission reads a file written by storePending.
func readPendingSubmission(path string) (*desk.SubmitRequest, error) {
	b, err := chain.ReadFile(path, hotline.MaxDeskMessage)
	if err != nil {
		return nil, err
	}
	req := new(desk.SubmitRequest)
	return req, hotline.Unmarshal(b, req, hotline.MaxDeskMessage)
}

// readPendingStatement returns the statement in a file written by storePending.
func readPendingStatement(path string) (*hotline.Statement, error) {
	req, err := readPendingSubmission(path)
	if err != nil {
		return nil, err
	}
	return hotline.Parse(req.Statement)
}

// sendPending submits the request stored in pendingFile, and removes the file once the outcome is
// known. If it was sent before, the ledger may already hold it, so a busy or unreachable node
// leaves the outcome unknown.
func (s *Signer) sendPending(ctx context.Context, pendingFile string, req *desk.SubmitRequest,
	sentBefore bool) (*desk.SubmitView, error) {
	place, err := s.submitAndKeep(ctx, req)
	if err != nil && sentBefore && !desk.Decided(err) && hotline.CodeOf(err) != hotline.CodeUnknown {
		err = hotline.Refuse(hotline.CodeUnknown, "%s", prose.OneLine(err.Error()))
	}
	if hotline.CodeOf(err) == hotline.CodeUnknown {
		return nil, err
	}
	if left := os.Remove(pendingFile); left != nil {
		s.Warn(fmt.Errorf("%w; remove the file by hand", left))
	}
	if err != nil {
		return nil, err
	}
	return place, nil
}

// ResubmitPending resubmits each statement whose outcome is unknown. It returns the log positions
// now known and the number of statements tried.
func (s *Signer) ResubmitPending(ctx context.Context) (logPositions []*desk.SubmitView, statementsTried int, err error) {
	paths, err := s.listPendingFiles()
	if err != nil {
		return nil, 0, err
	}
	// Resubmit statements that open a case first: the other parts of a question to all depend on
	// that case.
	var opening, others []string
	for _, path := range paths {
		if st, err := readPendingStatement(path); err == nil && st.Header.Case == nil && st.InCase() != nil {
			opening = append(opening, path)
		} else {
			others = append(others, path)
		}
	}
	var failed error
	for _, path := range append(opening, others...) {
		switch v, err := s.resubmit(ctx, path); {
		case err == nil:
			logPositions = append(logPositions, v)
		case hotline.CodeOf(err) == hotline.CodeUnknown:
			// A submission that may or may not have been logged goes first, because the first error
			// decides the exit code.
			failed = errors.Join(fmt.Errorf("%s: %w", filepath.Base(path), err), failed)
		default:
			failed = errors.Join(failed, fmt.Errorf("%s: %w", filepath.Base(path), err))
		}
	}
	return logPositions, len(paths), failed
}

// WithdrawDraft removes a draft from the group, with its further parts and its lists of sources,
// and returns its id. Either officer of the draft may do so.
func (s *Signer) WithdrawDraft(ctx context.Context, draftID string) (withdrawn hotline.ID, err error) {
	d, err := s.FindDraft(ctx, draftID)
	var bad *query.BadDraft
	if errors.As(err, &bad) {
		d, err = &history.Draft{Statement: &hotline.Statement{ID: bad.ID}}, nil
	}
	if err != nil {
		return withdrawn, err
	}
	all, _, err := s.StoredDrafts(ctx)
	if err != nil {
		return withdrawn, err
	}
	// The lists go first, so that an interruption leaves none without its request.
	for _, part := range slices.Concat(compose.ListsOf(d.Statement.ID, all), []*history.Draft{d}, d.Further) {
		if _, err := s.Conn.Client.Do(ctx,
			&desk.Request{Withdraw: &desk.WithdrawRequest{ID: part.Statement.ID}}); err != nil {
			return withdrawn, err
		}
		s.Warn(s.Kept().Remove(part.Statement.ID))
	}
	return d.Statement.ID, nil
}

// sendAll sends signed statements in order. It is idempotent: after an error, call it again or use
// ResubmitPending.
func (s *Signer) sendAll(ctx context.Context, signed [][]byte, adoptedHitKey string) (first *words.Sent, err error) {
	if len(signed) > 1 {
		if err := s.saveAsPendingFiles(signed); err != nil {
			return nil, err
		}
	}
	for i, raw := range signed {
		sent, err := s.Send(ctx, raw, adoptedHitKey)
		if err != nil {
			return nil, s.explainPartialSend(signed, i, err)
		}
		if first == nil {
			first = sent
		} else {
			first.Further = append(first.Further, sent)
		}
	}
	return first, nil
}

// saveAsPendingFiles stores all statements of a batch before the first is sent. Signing them again
// after a crash would notify some parties twice.
func (s *Signer) saveAsPendingFiles(signedStatements [][]byte) error {
	for _, raw := range signedStatements {
		st, err := hotline.Parse(raw)
		if err != nil {
			return err
		}
		if _, err := s.storePending(st, &desk.SubmitRequest{Statement: raw}); err != nil &&
			!errors.Is(err, fs.ErrExist) {
			return err
		}
	}
	return nil
}

// explainPartialSend returns the error to report after statement i of a batch failed. If the group
// refused the first statement, it discards the whole batch.
func (s *Signer) explainPartialSend(signed [][]byte, i int, cause error) error {
	if len(signed) == 1 {
		return cause
	}
	if i == 0 && hotline.CodeOf(cause) != hotline.CodeUnknown {
		for _, raw := range signed[1:] {
			if st, err := hotline.Parse(raw); err == nil {
				cause = errors.Join(cause, os.Remove(pendingPath(&s.Profile, st.ID)))
			}
		}
		return cause
	}
	return hotline.Refuse(hotline.CodeUnknown, "the last %d of %d statements of this act wait on this machine: %s",
		len(signed)-i, len(signed), prose.OneLine(cause.Error()))
}

// sendOnce submits a signed detection, unless the log has one with the same ticket and status.
func (s *Signer) sendOnce(ctx context.Context, raw []byte) (*words.Sent, error) {
	st, err := hotline.Parse(raw)
	if err != nil {
		return nil, err
	}
	req := &desk.SubmitRequest{Statement: raw, Once: true}
	path, err := s.storePending(st, req)
	if err != nil {
		return nil, err
	}
	place, err := s.sendPending(ctx, path, req, false)
	if err != nil {
		return nil, query.ExplainUnsupportedRequest(err)
	}
	if place.ID != st.ID {
		if _, st, err = s.Conn.Find(ctx, place.ID.String()); err != nil {
			return nil, err
		}
	}
	return &words.Sent{Statement: st, Place: place}, nil
}

// ResubmitPendingWarnings submits again the detections, assessments and alerts whose outcome is
// unknown, so that a plan rests on what the log holds. A statement that the group refuses is only
// reported.
func (s *Signer) ResubmitPendingWarnings(ctx context.Context) error {
	pending, err := s.listPendingFiles()
	if err != nil {
		return err
	}
	paths := map[hotline.Kind][]string{}
	for _, path := range pending {
		// Skip a damaged file, so that it cannot delay the warning. ResubmitPending reports it.
		if st, err := readPendingStatement(path); err == nil {
			paths[st.Header.Kind] = append(paths[st.Header.Kind], path)
		}
	}
	for _, k := range form.WarningKinds {
		for _, path := range paths[k] {
			_, err := s.resubmit(ctx, path)
			if hotline.CodeOf(err) == hotline.CodeUnknown {
				return err
			}
			s.Warn(err)
		}
	}
	return nil
}

// dismissHitsAskedAbout removes from triage the hits that a released inquiry asks about.
func (s *Signer) dismissHitsAskedAbout(ctx context.Context, releasedInquiry *history.Draft) {
	hits, _, err := s.Hits(ctx)
	s.Warn(err)
	for i := range hits {
		if query.DraftAsksAboutHit(releasedInquiry, &hits[i]) {
			s.Conn.DismissHit(ctx, hits[i].Key)
		}
	}
}
