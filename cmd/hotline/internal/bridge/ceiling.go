package bridge

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/client"
	"example.org/hotline/ops/officer/fault"
)

// This file handles statements that refer to another statement, when only one of the two is within
// a target's TLP ceiling.

// findIfTLPAllows returns a statement if the target may get it. It returns nil if the statement or
// its subject has too strict a TLP label, or if the log lacks it.
func (t *target) findIfTLPAllows(ctx context.Context, id hotline.ID) (*hotline.Statement, error) {
	st, err := t.findIfKeyAllows(ctx, id)
	if st == nil {
		return nil, err
	}
	if label, err := t.labelOf(ctx, st); err != nil || !t.TLP.allows(label) {
		return nil, err
	}
	return st, nil
}

// findIfKeyAllows returns nil for a statement that the log lacks or the bridge's key may not read.
func (t *target) findIfKeyAllows(ctx context.Context, id hotline.ID) (*hotline.Statement, error) {
	st, err := t.find(ctx, id)
	if err == nil {
		return st, nil
	}
	f := fault.Explain(err)
	if isAboveKey(err) || f.Code == string(hotline.CodeNotFound) {
		return nil, nil
	}
	return nil, f
}

// isAboveKey reports whether the group has refused a statement because of its label.
func isAboveKey(err error) bool {
	return fault.Explain(err).Code == string(hotline.CodeDenied) && !errors.Is(err, desk.ErrKeyRefused)
}

func (t *target) labelOf(ctx context.Context, st *hotline.Statement) (hotline.TLP, error) {
	return desk.LabelOf(st, func(id hotline.ID) (*hotline.Statement, error) { return t.findIfKeyAllows(ctx, id) })
}

// announceRetraction handles a retraction whose TLP label is too strict for the target: it sends a
// notice without the content. It also stores the time, because a retraction can arrive before the
// statement that it retracts.
func (t *target) announceRetraction(ctx context.Context, e *client.Event) error {
	if e.Kind != hotline.KindRetract || e.Re == nil {
		return nil
	}
	if f, ok := t.sink.(*feed); ok {
		if err := f.retractWithdrawn(e); err != nil {
			return err
		}
	}
	st, err := t.findIfTLPAllows(ctx, *e.Re)
	if err != nil {
		return err
	}
	if err := makeDir(filepath.Join(t.dir, retractedDir), 0o700); err != nil {
		return err
	}
	if err := writeJSON(t.retractionTimestampFile(e.From, *e.Re), e.Time); err != nil {
		return err
	}
	if st == nil || st.Header.From != e.From || st.InCase() == nil {
		return nil
	}
	h := &st.Header
	return t.deliver(ctx, newRetractionNotice(client.Event{Type: e.Type, ID: st.ID, From: h.From, To: h.To,
		Case: st.InCase(), Precedence: h.Precedence, Status: h.Status, TLP: st.Label(), Cursor: e.Cursor}, e.Time))
}

// sendDeferredRetractionNotice sends the retraction notice for a statement that arrived after its
// retraction, if the target could not be given that retraction.
func (t *target) sendDeferredRetractionNotice(ctx context.Context, e *client.Event) error {
	var at hotline.Time
	if err := readJSON(t.retractionTimestampFile(e.From, e.ID), &at); err != nil || at == 0 {
		return err
	}
	return t.deliver(ctx, newRetractionNotice(*e, at))
}

// retractedDir is the subdirectory of a target's state that holds the time of each retraction that
// the target may not get.
const retractedDir = "retracted"

func (t *target) retractionTimestampFile(author hotline.Party, retracted hotline.ID) string {
	return filepath.Join(t.dir, retractedDir, string(author)+"-"+retracted.String()+".json")
}

// newRetractionNotice builds the notice that e's statement was retracted. The notice reveals only
// the time of the retraction, so its id is derived from the retracted statement's id.
func newRetractionNotice(e client.Event, retractedAt hotline.Time) *outgoingStatement {
	of := e.ID
	x := (&casefile.Statement{ID: of}).RetractionAt(retractedAt)
	e.ID, e.Kind, e.Re, e.Time = x.ID, x.Kind, &of, x.Time
	return &outgoingStatement{event: &e, unreadable: fmt.Sprintf(
		"%s has retracted statement %s. The retraction has a stricter label, and is not shown. "+
			"If it is part of a correction, the corrected statement may be withheld too.", e.From, of.Short())}
}
