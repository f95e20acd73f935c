package main

import (
	"context"
	"fmt"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/drill"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/officer/view"
)

// drillAnnouncement is the advance notice of an exercise, as recorded in our log.
type drillAnnouncement struct {
	index       uint64
	from, until hotline.Time
}

// findAnnouncement finds the announcement of a script. It refuses unless every other party has
// acknowledged the announcement and the window is open.
func (s *session) findAnnouncement(ctx context.Context, x *drill.Script) (*drillAnnouncement, error) {
	if !slices.Contains(x.Parties(), s.Party()) {
		return nil, officer.Refuse(hotline.CodeWrongSender,
			"give another script: hotline drill check FILE names the parties", "%s takes no part in the exercise %s",
			s.Party(), x.Name)
	}
	later := map[hotline.CaseID][]casefile.Statement{} // disputes and retractions
	var file *casefile.File
	var found desk.InboxItem
	var n *drillAnnouncement
	err := s.Connection().ForEachStatement(ctx, func(it *desk.InboxItem) (more bool, err error) {
		switch {
		case it.Case == nil || it.Code != "":
		case it.Re != nil && slices.Contains(casefile.KindsFor(hotline.KindDispute), it.Kind):
			later[*it.Case] = append(later[*it.Case], casefile.Statement{ID: it.ID, Re: *it.Re, Kind: it.Kind, From: it.From})
		case it.Kind == hotline.KindAdvanceNotice && it.From == x.Lead && it.Status == hotline.Actual:
			if file = casefile.New(*it.Case, later[*it.Case]); file.Retraction(it.From, it.ID) == nil {
				found = *it
				n, err = s.readIfAnnouncesScript(ctx, it, x)
			}
		}
		return n == nil, err
	})
	if err != nil {
		return nil, err
	}
	if n == nil {
		return nil, officer.Refuse(codeConsent,
			"ask an operator of "+string(x.Lead)+" to announce it: hotline drill announce FILE",
			"no announcement of this exact script (SHA-256 %x) is in the log", x.Digest)
	}
	if slices.ContainsFunc(file.Standing(hotline.KindDispute), func(d *casefile.Statement) bool { return d.Re == found.ID }) {
		return nil, officer.Refuse(codeConsent, "settle the dispute first: hotline inbox --kind dispute lists it",
			"the announcement %s is disputed", found.ID.Short())
	}
	return n, s.checkDrillConsent(x, &found, n)
}

// readIfAnnouncesScript decrypts an advance notice and returns it if it announces script x, or else
// nil.
func (s *session) readIfAnnouncesScript(ctx context.Context, it *desk.InboxItem,
	x *drill.Script) (*drillAnnouncement, error) {
	_, st, body, err := s.Reader().Read(ctx, it.ID.String())
	if err != nil {
		return nil, err
	}
	a, ok := body.(*hotline.AdvanceNotice)
	if !ok || a.Activity != exerciseActivity || !x.Announces(a.Text) || !slices.Equal(st.Header.To, x.With) {
		return nil, nil
	}
	return &drillAnnouncement{index: it.Index, from: a.From, until: a.Until}, nil
}

// checkDrillConsent returns an error unless every party has acknowledged the exercise's
// announcement and its window is open.
func (s *session) checkDrillConsent(x *drill.Script, it *desk.InboxItem, n *drillAnnouncement) error {
	if s.Party() != x.Lead && (it.Ack == nil || !it.Ack.Acknowledged) {
		return officer.Refuse(codeConsent, "hotline ack "+it.ID.Short(),
			"nobody of %s has acknowledged the announcement %s", s.Party(), it.ID.Short())
	}
	for _, a := range it.Addressees {
		if a.Stage != desk.StageAcknowledged {
			return officer.Refuse(codeConsent, "ask them to acknowledge it, as every party must",
				"nobody of %s has acknowledged the announcement %s", a.Party, it.ID.Short())
		}
	}
	if now := s.Time(); now < n.from || now >= n.until {
		return officer.Refuse(codeConsent, "begin within it, or announce another: hotline drill announce FILE",
			"the window of the exercise is %s to %s", view.Clock(n.from), view.Clock(n.until))
	}
	return nil
}

// drillRecord collects the statements of one exercise from our log.
type drillRecord struct {
	*session
	script *drill.Script // nil if the exercise is identified by its case alone
	// nil until the exercise's first statement is found by the script's marker in its text
	in    *hotline.CaseID
	since uint64 // log index before which the exercise has no entries

	walked  uint64 // index of the newest entry read so far
	known   drill.Record
	indexOf map[hotline.ID]int // index of each statement in known.Statements
}

// readNewStatements reads new statements, and asks again for sent statements that lack a receipt.
func (o *drillRecord) readNewStatements(ctx context.Context) error {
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
func (o *drillRecord) unprocessedStatements(ctx context.Context) (list []desk.InboxItem, err error) {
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
func (o *drillRecord) findCase(ctx context.Context, fresh []desk.InboxItem) error {
	for i := range fresh {
		it := &fresh[i]
		if it.From != o.script.Lead {
			continue
		}
		_, st, body, err := o.Reader().Read(ctx, it.ID.String())
		if err != nil {
			return err
		}
		if script, _, ok := drill.ReadMark(view.TextOf(body)); ok && script == o.script.Short() {
			o.in = st.InCase()
			return nil
		}
	}
	return nil
}

// addStatement fetches one statement and adds it to the exercise's record, with the times at which
// it was logged and received.
func (o *drillRecord) addStatement(ctx context.Context, id hotline.ID) error {
	v, st, body, err := o.Reader().Read(ctx, id.String())
	if err != nil {
		return err
	}
	h := &st.Header
	if h.Status != hotline.Exercise {
		return fmt.Errorf("%w: %s statement %s in a case of an exercise", desk.ErrAnswer, h.Status, st.ID.Short())
	}
	x := drill.Statement{ID: st.ID, Kind: h.Kind, From: h.From, To: h.To, Re: h.Re, Precedence: h.Precedence,
		Interim: h.Disposition == hotline.Interim,
		At:      v.Item.Time, Received: map[hotline.Party]hotline.Time{}}
	x.Script, x.Step, _ = drill.ReadMark(view.TextOf(body))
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
func (o *drillRecord) recordDetectionAndAssessment(h *hotline.Header, it *desk.InboxItem) {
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

// hasStatementFromScript reports whether any statement of the exercise carries the marker that
// identifies script x.
func (o *drillRecord) hasStatementFromScript(x *drill.Script) bool {
	return slices.ContainsFunc(o.known.Statements, func(st drill.Statement) bool { return st.Script == x.Short() })
}

func (o *drillRecord) evaluate() *drill.Evaluation {
	return drill.Evaluate(o.script, &o.known, &o.Documents.ConventionAt(o.known.Now).Terms)
}
