package officer

import (
	"cmp"
	"context"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/ops/officer/internal/history"
	"example.org/hotline/ops/officer/view"
)

// An inquiryToForward is a received inquiry whose requests we forward to a further party.
//
// The new inquiry opens its own case, because the id of the first case would name the victim. It
// refers to the first inquiry only by its hash, by which we find that inquiry again when the
// further party replies.
type inquiryToForward struct {
	st   *hotline.Statement
	body *hotline.Inquiry
}

// readInquiryToForward reads a received inquiry, and refuses it if its TLP label forbids
// forwarding.
func (s *Composer) readInquiryToForward(ctx context.Context, id string) (*inquiryToForward, error) {
	_, st, body, err := s.reader.Read(ctx, stripPartyPrefix(PlainID(id)))
	if err != nil {
		return nil, err
	}
	q, ok := body.(*hotline.Inquiry)
	if !ok || st.Header.From == s.Party() {
		return nil, withHint(SayWrong("onward", "not-onward", "id", st.ID.Short()),
			"hotline inbox --kind inquiry lists the inquiries")
	}
	if st.Header.TLP < hotline.TLPAmber && !q.PassOn {
		return nil, Say(hotline.CodeReference, "hotline send text asks "+string(st.Header.From)+" for permission",
			"onward-label", "label", st.Header.TLP.String())
	}
	return &inquiryToForward{st, q}, nil
}

// setOnwardInquiryDefaults sets g's defaults if the form forwards a received inquiry. That inquiry
// is named by the field "onward", or else is the one to which our reply, the form's subject, gave
// the result "leads on".
func (s *Composer) setOnwardInquiryDefaults(ctx context.Context, g *Guide, answers Answers) (err error) {
	id := answers.Text("onward")
	if st := g.Subject; id == "" && st != nil && st.Header.From == s.Party() &&
		hasOutcomeWithResult(st.Header.Outcomes, hotline.ResultLeadsOn) {
		id = st.Header.Re.String()
	}
	if id == "" || g.Kind != hotline.KindInquiry {
		return nil
	}
	o, err := s.readInquiryToForward(ctx, id)
	if err != nil {
		return err
	}
	// Clear the subject, or the form would default to the victim's case and party.
	g.Subject, g.Body = nil, nil
	g.Message.Re, g.Message.Case, g.Message.Status = &o.st.ID, nil, o.st.Header.Status
	g.onward, err = s.onwardInquiryDefaults(ctx, o, answers.Text("language"))
	return err
}

// onwardInquiryDefaults returns the default answers for forwarding an inquiry. Free text may name
// the victim, so the original questions are never copied, and the indicators only with the victim's
// permission.
func (s *Composer) onwardInquiryDefaults(ctx context.Context, received *inquiryToForward, language string) (Answers, error) {
	h, b := &received.st.Header, codebookFor(language)
	a := Answers{"onward": {received.st.ID.String()}, "status": {h.Status.String()}, "precedence": {h.Precedence.String()},
		"question": {codebook.WithoutIsolates(b.Text("write.onward-question"))}, "language": {string(b.Language())}}
	for _, r := range h.Requests {
		a["request"] = append(a["request"], r.String())
	}
	if received.body.PassOn {
		_, a["indicator"] = hotline.SplitTraffic(received.body.Indicators)
		a["network"] = received.body.Networks
	}
	q, err := s.reader.readInquiry(ctx, received.st.ID)
	if err != nil {
		return nil, err
	}
	a.setUnlessEmpty("to", string(q.progress()[0].LeadsTo))
	return a, nil
}

// fillOnwardInquiry copies the observations and coded facts of a received inquiry into q,
// which forwards it.
func (s *Composer) fillOnwardInquiry(ctx context.Context, m *Message, q *hotline.Inquiry, a Answers) error {
	if a.Text("onward") == "" {
		if a.isYes("replace-observations") {
			return SayWrong("replace-observations", "only-onward")
		}
		return nil
	}
	o, err := s.readInquiryToForward(ctx, a.Text("onward"))
	if err != nil {
		return err
	}
	if len(m.To) == 0 {
		return SayWrong("to", "no-addressee")
	}
	if m.Re != nil || m.Case != nil || m.Hit != nil {
		return SayWrong("onward", "onward-alone")
	}
	if m.Re = &o.st.ID; a.Text("status") == "" {
		m.Status = o.st.Header.Status
	}
	if a.Text("tlp") == "" {
		m.setDefaultTLP(hotline.StrictestTLP(o.st.Header.TLP, hotline.TLPAmber))
	}
	q.Incident, q.Severity = cmp.Or(q.Incident, o.body.Incident), cmp.Or(q.Severity, o.body.Severity)
	theirs, all := hotline.TrafficOf(o.body), hotline.TrafficOf(q)
	if len(all.Rows) == 0 {
		m.addRemark("onward-no-address", "parties", view.JoinParties(m.To))
	}
	passed := theirs
	if !o.body.PassOn {
		passed = theirs.WithoutTargets()
	} else if len(q.Typed) == 0 {
		q.Typed = o.body.Typed
	}
	if !a.isYes("replace-observations") {
		all.Rows, all.Omitted = slices.Concat(all.Rows, passed.Rows), all.Omitted+passed.Omitted
	}
	history.ReadUndated(&m.undated, o.body)
	return s.setTraffic(m, all, m.To, nil)
}
