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

// This file handles statements whose subject is on the other side of a target's ceiling.

// findAllowed returns a statement if the target may get it. It returns nil if its label is
// stricter, or if the log lacks it.
func (t *target) findAllowed(ctx context.Context, id hotline.ID) (*hotline.Statement, error) {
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

// maxChain limits how many statements of groups are followed, each about the next.
const maxChain = 8

// isAboutStricter reports whether an event is a group's statement about one that the target may not
// get. A group labels everything AMBER, but reveals the id and the case of its subject.
func (t *target) isAboutStricter(ctx context.Context, e *client.Event) (bool, error) {
	if t.TLP.allows(hotline.TLPRed) {
		return false, nil
	}
	kind, re := e.Kind, e.Re
	for range maxChain {
		// An automatic alert already has the label of the assessment that it carries.
		if re == nil || kind.Rules().Class != hotline.ByGroup || kind == hotline.KindAutomaticAlert {
			return false, nil
		}
		st, err := t.findAllowed(ctx, *re)
		if st == nil {
			return true, err
		}
		kind, re = st.Header.Kind, st.Header.Re
	}
	return true, nil
}

// announceRetraction tells the target that a statement is no longer in force, if e is its withheld
// retraction. It stores the time too, because a retraction can overtake its statement.
func (t *target) announceRetraction(ctx context.Context, e *client.Event) error {
	if e.Kind != hotline.KindRetract || e.Re == nil {
		return nil
	}
	st, err := t.findAllowed(ctx, *e.Re)
	if err != nil {
		return err
	}
	if err := makeDir(filepath.Join(t.dir, retractedDir), 0o700); err != nil {
		return err
	}
	if err := writeJSON(t.retractedFile(e.From, *e.Re), e.Time); err != nil {
		return err
	}
	if st == nil || st.Header.From != e.From || st.InCase() == nil {
		return nil
	}
	h := &st.Header
	return t.sink.deliver(ctx, retractionNotice(client.Event{Type: e.Type, ID: st.ID, From: h.From, To: h.To,
		Case: st.InCase(), Precedence: h.Precedence, Status: h.Status, TLP: st.Label(), Cursor: e.Cursor}, e.Time))
}

// announceEarlyRetraction sends the notice for a statement that its withheld retraction overtook.
func (t *target) announceEarlyRetraction(ctx context.Context, e *client.Event) error {
	var at hotline.Time
	if err := readJSON(t.retractedFile(e.From, e.ID), &at); err != nil || at == 0 {
		return err
	}
	return t.sink.deliver(ctx, retractionNotice(*e, at))
}

// retractedDir is the subdirectory of a target's state with the time of each withheld retraction.
const retractedDir = "retracted"

func (t *target) retractedFile(by hotline.Party, id hotline.ID) string {
	return filepath.Join(t.dir, retractedDir, string(by)+"-"+id.String()+".json")
}

// retractionNotice turns the event of a statement into the notice that it is retracted. The notice
// has nothing of the retraction but its time, so its id is derived from that of the statement.
func retractionNotice(e client.Event, at hotline.Time) *item {
	of := e.ID
	e.ID, e.Kind, e.Re, e.Time = sha256.Sum256([]byte("hotline:retracted:"+of.String())), hotline.KindRetract, &of, at
	return &item{event: &e, unreadable: fmt.Sprintf(
		"%s has retracted statement %s. The retraction has a stricter label, and is not shown.", e.From, of.Short())}
}
