package drill

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/officer/history"
)

// ErrOtherScript means that no statement of a case carries the mark of the given script.
var ErrOtherScript = errors.New("the case is not of this script")

// EvaluateLog judges the case of an exercise by our own log. If x is nil, the terms alone judge it.
func EvaluateLog(ctx context.Context, s *officer.Session, x *Script, in *hotline.CaseID) (*Evaluation, error) {
	o := &record{Session: s, script: x, in: in}
	if err := o.readNewStatements(ctx); err != nil {
		return nil, err
	}
	if x != nil && !slices.ContainsFunc(o.known.Statements, func(st Statement) bool { return st.Script == x.Short() }) {
		return nil, ErrOtherScript
	}
	return o.evaluate(), nil
}

// record collects the statements of one exercise from our log.
type record struct {
	*officer.Session
	script *Script // nil if the exercise is identified by its case alone
	// nil until the exercise's first statement is found by the script's marker in its text
	in    *hotline.CaseID
	since uint64 // log index before which the exercise has no entries

	walked  uint64 // index of the newest entry read so far
	known   Record
	indexOf map[hotline.ID]int // index of each statement in known.Statements
}

// readNewStatements reads new statements, and asks again for sent statements that lack a receipt.
func (o *record) readNewStatements(ctx context.Context) error {
	v, err := o.Connection().Status(ctx)
	if err != nil {
		return err
	}
	o.known.Party, o.known.Now = o.Party(), v.Clock
	fresh, err := o.unprocessedStatements(ctx)
	if err != nil {
		return err
	}
	if o.in == nil {
		if err := o.findCase(ctx, fresh); err != nil || o.in == nil {
			return err
		}
	}
	o.known.Case = *o.in
	for i := range o.known.Statements {
		st := &o.known.Statements[i]
		if st.From == o.Party() && len(st.Received) < len(st.To) {
			if err := o.addStatement(ctx, st.ID); err != nil {
				return err
			}
		}
	}
	for i := range fresh {
		it := &fresh[i]
		if _, ok := o.indexOf[it.ID]; !ok && (it.ID == o.in.ID || it.Case != nil && *it.Case == *o.in) {
			if err := o.addStatement(ctx, it.ID); err != nil {
				return err
			}
		}
		o.walked = max(o.walked, it.Index)
	}
	return nil
}

// unprocessedStatements returns the exercise statements not yet examined for the record, oldest
// first.
func (o *record) unprocessedStatements(ctx context.Context) (list []desk.InboxItem, err error) {
	err = o.Connection().ForEachStatement(ctx, func(it *desk.InboxItem) (more bool, err error) {
		if it.Index <= max(o.walked, o.since) {
			return false, nil
		}
		if it.Status == hotline.Exercise && it.Code == "" {
			list = append(list, *it)
		}
		// stop reading at the statement that opened the case
		return o.in == nil || it.ID != o.in.ID, nil
	})
	slices.Reverse(list)
	return list, err
}

// findCase finds the exercise's case by the script's marker in the leading party's first statement.
func (o *record) findCase(ctx context.Context, fresh []desk.InboxItem) error {
	for i := range fresh {
		it := &fresh[i]
		if it.From != o.script.Lead {
			continue
		}
		_, st, body, err := o.Reader().Read(ctx, it.ID.String())
		if err != nil {
			return err
		}
		if script, _, ok := ReadMark(history.TextOf(body)); ok && script == o.script.Short() {
			o.in = st.InCase()
			return nil
		}
	}
	return nil
}

// addStatement fetches one statement and adds it to the exercise's record, with the times at which
// it was logged and received.
func (o *record) addStatement(ctx context.Context, id hotline.ID) error {
	v, st, body, err := o.Reader().Read(ctx, id.String())
	if err != nil {
		return err
	}
	h := &st.Header
	if h.Status != hotline.Exercise {
		return fmt.Errorf("%w: %s statement %s in a case of an exercise", desk.ErrAnswer, h.Status, st.ID.Short())
	}
	x := Statement{ID: st.ID, Kind: h.Kind, From: h.From, To: h.To, Re: h.Re, Precedence: h.Precedence,
		Interim: h.Disposition == hotline.Interim,
		At:      v.Item.Time, Received: map[hotline.Party]hotline.Time{}}
	x.Script, x.Step, _ = ReadMark(history.TextOf(body))
	if v.Item.Direction == desk.Received {
		x.Received[o.Party()] = v.Item.Time
		if v.Tender != nil {
			x.At = v.Tender.Time
		}
	} else {
		for _, r := range v.Receipts {
			x.Received[r.Party] = r.Time
		}
	}
	o.recordDetectionAndAssessment(h, &v.Item)
	if i, ok := o.indexOf[st.ID]; ok {
		o.known.Statements[i] = x
		return nil
	}
	if o.indexOf == nil {
		o.indexOf = map[hotline.ID]int{}
	}
	o.indexOf[st.ID] = len(o.known.Statements)
	o.known.Statements = append(o.known.Statements, x)
	return nil
}

// recordDetectionAndAssessment records when the incident was detected, adopted and assessed, from
// our log entries or from a received header.
func (o *record) recordDetectionAndAssessment(h *hotline.Header, it *desk.InboxItem) {
	r := &o.known
	if r.T0 == 0 {
		r.T0 = h.Detected
	}
	switch {
	case h.Kind == hotline.KindDetection:
		r.Adopted = it.Time
	case h.Kind == hotline.KindAssessment && r.Assessed == 0:
		r.Assessed = it.Time
	case h.From != o.Party() && r.Assessed == 0:
		r.Assessed = h.Assessed
	}
}

func (o *record) evaluate() *Evaluation {
	return Evaluate(o.script, &o.known, &o.Documents.ConventionAt(o.known.Now).Terms)
}
