package officer

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/chain"
	"example.org/hotline/hotline/schema"
	"example.org/hotline/ops/officer/compose"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/form"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/prose"
	"example.org/hotline/ops/officer/query"
	"example.org/hotline/ops/officer/seq"
	"example.org/hotline/ops/party/ceremony"
)

// One act of an officer, such as an alert to every party, may have more addressees than a statement
// can hold. It is then sent as a batch of statements. If the batch stops midway, repeating the
// command resumes it, so no party is told twice.

// actsDir is the subdirectory of home that holds one sendBatch file for each batch of statements.
const actsDir = "acts"

// sendBatch lists the statements that together carry one message to many parties. It is stored on
// disk, so that interrupted sending can resume.
type sendBatch struct {
	Issued     hotline.Time `cbor:"1,keyasint"`
	Statements []batchPart  `cbor:"2,keyasint"`
	// Question and Case are shared by all statements of a question to all parties (SPEC §4.36).
	Question *hotline.Question `cbor:"3,keyasint,omitempty"`
	Case     *hotline.CaseID   `cbor:"4,keyasint,omitempty"`

	path string
	left []*Unsigned // statements that an earlier attempt signed, whose outcome is unknown
}

// batchPart is one statement of a batch, with its addressees or the parties that it notifies.
type batchPart struct {
	ID      hotline.ID      `cbor:"1,keyasint"`
	Parties []hotline.Party `cbor:"2,keyasint"`
}

// partiesAlreadySent returns the parties that the batch's statements already cover.
func (a *sendBatch) partiesAlreadySent() (list []hotline.Party) {
	for _, part := range a.Statements {
		list = append(list, part.Parties...)
	}
	return history.SortedParties(list)
}

// messageForRemainingParties returns the message restricted to the parties that the batch has not
// reached, or nil if there are none.
func (a *sendBatch) messageForRemainingParties(m *compose.Message) *compose.Message {
	known := a.partiesAlreadySent()
	for _, u := range a.left {
		known = append(known, u.Header.To...)
		known = append(known, u.Header.Notify...)
	}
	part := *m
	part.To, part.Notify = seq.Without(m.To, known...), seq.Without(m.Notify, known...)
	if len(part.To)+len(part.Notify) == 0 {
		return nil
	}
	return &part
}

// resumeBatch loads the interrupted batch for a message, keeping only the statements that the group
// has. If there is no such batch, it returns an empty one.
func (s *Sealer) resumeBatch(ctx context.Context, m *compose.Message) (*sendBatch, error) {
	fresh := &sendBatch{path: s.actPath(s.composer().Fingerprint(m)), Question: compose.AsQuestionToAll(m), Case: m.Case}
	if fresh.Question == nil {
		// Older programs refuse a batch file with this field, so set it only where needed.
		fresh.Case = nil
	}
	before, err := s.readResumableSendBatch(fresh.path)
	if before == nil {
		return fresh, err
	}
	drafts, err := s.Drafts(ctx)
	if err != nil {
		return nil, err
	}
	signed, again := before.Statements, *m
	before.copyQuestionIntoMessage(&again)
	before.Statements = nil
	for _, part := range signed {
		if u, err := s.pendingStatement(part.ID, again.Body); err != nil {
			return nil, err
		} else if u != nil {
			before.left = append(before.left, u)
			continue
		}
		if !slices.ContainsFunc(drafts, func(d history.Draft) bool { return d.Statement.ID == part.ID }) {
			if _, _, err := s.Conn.Find(ctx, part.ID.String()); fault.IsNotFound(err) {
				continue // the statement was withdrawn, refused, or never sent
			} else if err != nil {
				return nil, err
			}
		}
		before.Statements = append(before.Statements, part)
	}
	if len(before.Statements) == len(signed) {
		// The earlier batch was sent completely, so the officer is repeating it on purpose.
		return fresh, nil
	}
	if before.Question != nil && len(before.Statements)+len(before.left) == 0 {
		// No statement of the earlier attempt was sent, so its case was never opened.
		return fresh, nil
	}
	if q := before.Question; q != nil && q.Closes != fresh.Question.Closes {
		s.Warn(fmt.Errorf("the question keeps the closing time of the first attempt, %s", prose.Clock(q.Closes)))
	}
	return before, nil
}

// readResumableSendBatch reads a batch file. It returns nil if there is none, or if its statements
// are too old to be submitted.
func (s *Sealer) readResumableSendBatch(path string) (*sendBatch, error) {
	b, err := chain.ReadFile(path, hotline.MaxDeskMessage)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	batch := &sendBatch{path: path}
	if err == nil {
		err = hotline.Unmarshal(b, batch, hotline.MaxDeskMessage)
	}
	if err != nil || s.Time()-batch.Issued > query.SubmitWindow {
		return nil, err
	}
	return batch, nil
}

// pendingStatement returns the stored submission with this id whose outcome is unknown, or nil.
func (s *Sealer) pendingStatement(id hotline.ID, body hotline.Body) (*Unsigned, error) {
	st, err := readPendingStatement(pendingPath(&s.Profile, id))
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	return &Unsigned{Header: st.Header, Body: body, signed: st.Raw}, nil
}

// save records the signed statements on disk. Call it before sending them.
func (a *sendBatch) save(signed [][]byte) error {
	for _, raw := range signed {
		st, err := hotline.Parse(raw)
		if err != nil {
			return err
		}
		a.Issued = max(a.Issued, st.Header.Issued)
		a.Statements = append(a.Statements, batchPart{st.ID, slices.Concat(st.Header.To, st.Header.Notify)})
	}
	if err := os.MkdirAll(filepath.Dir(a.path), 0o700); err != nil {
		return err
	}
	return errors.Join(a.removeExpiredFiles(), ceremony.ReplaceDraft(a.path, hotline.MustMarshal(a)))
}

// removeExpiredFiles removes the files of batches that are too old to resume.
func (a *sendBatch) removeExpiredFiles() (failed error) {
	dir := filepath.Dir(a.path)
	entries, err := os.ReadDir(dir)
	for _, e := range entries {
		info, err := e.Info()
		if err == nil && info.ModTime().UnixMilli() < int64(a.Issued-query.SubmitWindow) {
			failed = errors.Join(failed, os.Remove(filepath.Join(dir, e.Name())))
		}
	}
	return errors.Join(err, failed)
}

func (s *Sealer) actPath(name hotline.ID) string {
	return filepath.Join(s.Settings.Home, actsDir, name.String())
}

// SaveDetectionID remembers the signed detection of an officer's own observation.
func (s *Sealer) SaveDetectionID(answers form.Answers, signed [][]byte) error {
	return (&sendBatch{path: s.savedDetectionIDPath(answers)}).save(signed)
}

// copyQuestionIntoMessage gives m the body, case and digest of the batch's question to all, if the
// batch has one.
func (a *sendBatch) copyQuestionIntoMessage(m *compose.Message) {
	if a.Question != nil {
		compose.JoinQuestion(m, a.Question, a.Case)
	}
}

// recordOpenedCase records the case that the first part of a question to all opens.
func (a *sendBatch) recordOpenedCase(u *Unsigned) error {
	if a.Question == nil || a.Case != nil {
		return nil
	}
	id, err := hotline.StatementID(u.Header, u.payload)
	a.Case = &hotline.CaseID{Party: u.Header.From, ID: id}
	return err
}

// savedDetectionIDPath returns the path of the file that remembers the case opened for an officer's
// own observation. The log cannot tell a repeated command from a new event, because an undated
// observation gets the time of each attempt.
func (s *Sealer) savedDetectionIDPath(answers form.Answers) string {
	seen := []string{strings.Join(answers[schema.Observation], "\n"), answers.Text(schema.Text), answers.Text(schema.Detected),
		strings.ToUpper(answers.Text(schema.Status))}
	// A script has the same words for every event.
	particulars := answers[schema.Ticket]
	if answers.Text(schema.Observation) == "" {
		particulars = slices.Concat(particulars, answers[schema.Indicator], answers[schema.Network])
	}
	seen = append(seen, seq.Without(particulars, "")...)
	return s.actPath(sha256.Sum256(hotline.MustMarshal(seen)))
}

// ReadSavedDetectionID returns the detection that these answers have made, if it is recent and in
// the log.
func (s *Sealer) ReadSavedDetectionID(ctx context.Context, answers form.Answers) (none hotline.ID, err error) {
	before, err := s.readResumableSendBatch(s.savedDetectionIDPath(answers))
	if before == nil || len(before.Statements) == 0 {
		return none, err
	}
	id := before.Statements[0].ID
	if _, _, err = s.Conn.Find(ctx, id.String()); fault.IsNotFound(err) {
		return none, nil
	}
	return id, err
}
