package bridge

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"path/filepath"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/client"
	"example.org/hotline/ops/officer"
)

// This file handles statements that refer to another statement, when only one of the two is within
// a target's TLP ceiling.

// findIfTLPAllows returns a statement if the target may get it. It returns nil if the statement's
// TLP label is too strict, or if the log lacks it.
func (t *target) findIfTLPAllows(ctx context.Context, id hotline.ID) (*hotline.Statement, error) {
	st, err := t.find(ctx, id)
	if err == nil {
		if !t.TLP.allows(st.Label()) {
			return nil, nil
		}
		return st, nil
	}
	f := officer.Explain(err)
	aboveKey := f.Code == string(hotline.CodeDenied) && !errors.Is(err, desk.ErrKeyRefused)
	if aboveKey || f.Code == string(hotline.CodeNotFound) {
		return nil, nil
	}
	return nil, f
}

// maxChain limits how many references are followed from one group-signed statement to the next.
const maxChain = 8

// refersToRestrictedStatement reports whether an event is a group-signed statement that refers to
// one that the target may not get. Groups label all their statements TLP:AMBER, but these reveal
// the id and the case of what they refer to.
func (t *target) refersToRestrictedStatement(ctx context.Context, e *client.Event) (bool, error) {
	if t.TLP.allows(hotline.TLPRed) {
		return false, nil
	}
	kind, re := e.Kind, e.Re
	for range maxChain {
		// An automatic alert already has the TLP label of the assessment that it carries, so the
		// check need not follow its reference.
		if re == nil || kind.Rules().Class != hotline.ByGroup || kind == hotline.KindAutomaticAlert {
			return false, nil
		}
		st, err := t.findIfTLPAllows(ctx, *re)
		if st == nil {
			return true, err
		}
		kind, re = st.Header.Kind, st.Header.Re
	}
	return true, nil
}

// announceRetraction handles a retraction whose TLP label is too strict for the target: it sends a
// notice without the content. It also stores the time, because a retraction can arrive before the
// statement that it retracts.
func (t *target) announceRetraction(ctx context.Context, e *client.Event) error {
	if e.Kind != hotline.KindRetract || e.Re == nil {
		return nil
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
	return t.sink.deliver(ctx, newRetractionNotice(client.Event{Type: e.Type, ID: st.ID, From: h.From, To: h.To,
		Case: st.InCase(), Precedence: h.Precedence, Status: h.Status, TLP: st.Label(), Cursor: e.Cursor}, e.Time))
}

// sendDeferredRetractionNotice sends the retraction notice for a statement that arrived after its
// retraction, if the target could not be given that retraction.
func (t *target) sendDeferredRetractionNotice(ctx context.Context, e *client.Event) error {
	var at hotline.Time
	if err := readJSON(t.retractionTimestampFile(e.From, e.ID), &at); err != nil || at == 0 {
		return err
	}
	return t.sink.deliver(ctx, newRetractionNotice(*e, at))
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
	e.ID, e.Kind, e.Re, e.Time = sha256.Sum256([]byte("hotline:retracted:"+of.String())),
		hotline.KindRetract, &of, retractedAt
	return &outgoingStatement{event: &e, unreadable: fmt.Sprintf(
		"%s has retracted statement %s. The retraction has a stricter label, and is not shown.", e.From, of.Short())}
}
