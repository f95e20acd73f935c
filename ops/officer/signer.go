package officer

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"net/netip"
	"os"
	"path/filepath"
	"strings"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/ceremony"
	"example.org/hotline/ops/officer/view"
)

// Signer signs statements and submits them. It stores each submission on disk until the outcome
// is known, so that a retry is idempotent.
type Signer struct {
	Profile
	key      keys.Signer
	conn     *Connection
	reader   *Reader
	composer *Composer
	courier  *Courier
	allowed  []netip.Addr // see Allowing
}

// Send submits a fully signed statement, or leaves a draft for the next author. adoptedHitKey,
// unless "", is the key of the sensor hit that the statement is about, which then leaves triage.
func (s *Signer) Send(ctx context.Context, raw []byte, adoptedHitKey string) (*view.Sent, error) {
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
			s.conn.dismissHit(ctx, adoptedHitKey)
		}
		return sent, err
	}
	if !st.Complete() {
		_, err := s.savePendingAndSubmit(ctx, st, "")
		return &view.Sent{Statement: st, WaitsFor: s.Directory().Officer(st.Header.Authors[st.Signed])}, err
	}
	sent := &view.Sent{Statement: st}
	if sent.Place, err = s.savePendingAndSubmit(ctx, st, adoptedHitKey); err == nil && s.Offline() {
		sent.Kept = true
		sent.Files, err = s.courier.writeToOutbox(ctx, st)
	}
	if h := &st.Header; err != nil && h.Kind == hotline.KindAcknowledgement && h.Re != nil {
		err = s.reader.NameWhoHasIt(ctx, *h.Re, h.Case, err)
	}
	return sent, err
}

// pendingDir is the subdirectory of home for submissions whose outcome is unknown.
const pendingDir = "unsettled"

// pendingPath returns the file that holds a submission until its outcome is known.
func (s *Profile) pendingPath(id hotline.ID) string {
	return filepath.Join(s.Settings.Home, pendingDir, id.String())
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
	path = s.pendingPath(st.ID)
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
	b, err := ceremony.ReadFile(path, hotline.MaxDeskMessage)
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
	place, err := s.conn.sendSubmission(ctx, req)
	if err != nil && sentBefore && !desk.Decided(err) && hotline.CodeOf(err) != hotline.CodeUnknown {
		err = hotline.Refuse(hotline.CodeUnknown, "%s", view.OneLine(err.Error()))
	}
	if hotline.CodeOf(err) == hotline.CodeUnknown {
		return nil, err
	}
	if left := os.Remove(pendingFile); left != nil {
		s.warn(fmt.Errorf("%w; remove the file by hand", left))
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

// WithdrawDraft removes a draft, and its copies for further addressees, from the group, and returns
// its id. Either officer of the draft may do so.
func (s *Signer) WithdrawDraft(ctx context.Context, draftID string) (withdrawn hotline.ID, err error) {
	d, err := s.reader.findDraft(ctx, draftID)
	var bad *BadDraft
	if errors.As(err, &bad) {
		d, err = &view.Draft{Statement: &hotline.Statement{ID: bad.ID}}, nil
	}
	if err != nil {
		return withdrawn, err
	}
	for _, part := range append([]*view.Draft{d}, d.Further...) {
		if _, err := s.conn.client.Do(ctx,
			&desk.Request{Withdraw: &desk.WithdrawRequest{ID: part.Statement.ID}}); err != nil {
			return withdrawn, err
		}
	}
	return d.Statement.ID, nil
}

// Release adds this officer's signature to a draft and sends the statement, with all its parts. It
// refuses a draft that was withdrawn while this officer read it. The same release again, after a
// lost answer, returns the log index of the statement.
func (s *Signer) Release(ctx context.Context, d *view.Draft) (*view.Sent, error) {
	needs := NeedsToSign(&d.Statement.Header, d.Body)
	needs.Status, needs.Recent = false, nil // only cautions read these
	s.reader.Expect(ctx, needs)
	if _, err := s.reader.findDraft(ctx, d.Statement.ID.String()); err != nil &&
		Explain(err).Code != string(hotline.CodeDuplicate) {
		return nil, err
	}
	signed, err := s.countersign(ctx, d)
	if err != nil {
		return nil, err
	}
	sent, err := s.SendAll(ctx, signed, "")
	if err == nil && d.Statement.Header.Kind == hotline.KindInquiry && s.MayTriage() {
		s.dismissHitsAskedAbout(ctx, d)
	}
	return sent, err
}

// PrepareAndSign prepares and signs a message to at most MaxAddressees parties. The result is a
// draft if the message names a cosigner.
func (s *Signer) PrepareAndSign(ctx context.Context, m *Message) (signed []byte, err error) {
	if err := s.courier.SendFile(ctx, m); err != nil {
		return nil, err
	}
	u, err := s.composer.Prepare(ctx, m)
	if err != nil {
		return nil, err
	}
	return s.Sign(u)
}

// Deliver composes a message and sends the statement.
func (s *Signer) Deliver(ctx context.Context, m *Message) (*view.Sent, error) {
	if err := s.courier.SendFile(ctx, m); err != nil {
		return nil, err
	}
	u, err := s.composer.Prepare(ctx, m)
	if err != nil {
		return nil, err
	}
	signed, err := s.SignAll(u)
	if err != nil {
		return nil, err
	}
	hit := ""
	if m.Hit != nil {
		hit = m.Hit.Key
	}
	return s.SendAll(ctx, signed, hit)
}

// Sign signs a statement with this officer's key, unless its check has found a victim's address
// that the officer has not allowed.
func (s *Signer) Sign(u *Unsigned) ([]byte, error) {
	if u.signed != nil {
		return u.signed, nil
	}
	if err := s.Admit(u.check); err != nil {
		return nil, err
	}
	return hotline.Sign(u.Header, u.payload, s.key)
}

// countersign checks a draft as Sign does a new statement, and signs it with all its parts.
func (s *Signer) countersign(ctx context.Context, d *view.Draft) (signed [][]byte, err error) {
	found, err := s.composer.CheckDraft(ctx, d)
	if err = cmp.Or(err, s.Admit(found)); err != nil {
		return nil, err
	}
	if found != nil && found.ordered {
		if err := s.reader.checkTurnAgain(ctx, d); err != nil {
			return nil, err
		}
	}
	for _, part := range append([]*view.Draft{d}, d.Further...) {
		raw, err := hotline.Countersign(part.Statement.Raw, s.key)
		if err != nil {
			return nil, err
		}
		signed = append(signed, raw)
	}
	return signed, nil
}
