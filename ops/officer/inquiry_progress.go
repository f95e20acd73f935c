package officer

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer/view"
)

// InquiryRequestProgress returns the progress of an inquiry's requests, and what our party should
// do next. st is the inquiry, a reply with outcomes or a confirmation; for any other statement the
// result is nil.
func (s *Reader) InquiryRequestProgress(ctx context.Context, st *hotline.Statement) (*view.Requests, error) {
	id := st.ID
	if h := &st.Header; len(h.Outcomes) > 0 || h.Confirms != 0 {
		id = *h.Re
	} else if len(h.Requests) == 0 {
		return nil, nil
	}
	v, inquiry, err := s.conn.Find(ctx, id.String())
	if err != nil || len(inquiry.Header.Requests) == 0 {
		return nil, err
	}
	r := &view.Requests{Inquiry: id}
	if r.Parties, err = s.inquiryProgress(ctx, v, inquiry); err != nil {
		return nil, err
	}
	if err := s.MarkRetracted(ctx, &v.Item); err != nil || v.Item.Retracted != nil || v.Item.Code != "" {
		return r, err
	}
	if inquiry.Header.From == s.Party() {
		r.Next, err = s.nextStepAsAsker(ctx, inquiry, r.Parties)
	} else {
		r.Next, err = s.nextStepAsAddressee(ctx, v, &r.Parties[0])
	}
	return r, err
}

// inquiryProgress returns how far each party that we asked has answered an inquiry's requests. For
// a received inquiry it returns only our own progress.
func (s *Reader) inquiryProgress(ctx context.Context, v *desk.ShowView,
	inquiry *hotline.Statement) ([]view.ReplyState, error) {
	asked := inquiry.Header.To
	if inquiry.Header.From != s.Party() {
		asked = []hotline.Party{s.Party()}
	}
	list := make([]view.ReplyState, len(asked))
	for i, p := range asked {
		list[i].Party = p
		for _, r := range inquiry.Header.Requests {
			list[i].Outcomes = append(list[i].Outcomes, view.Outcome{Request: r})
		}
	}
	items, err := s.StatementsInCase(ctx, v)
	if err != nil {
		return nil, err
	}
	for _, it := range slices.Backward(items) {
		if it.Kind != hotline.KindReply && it.Kind != hotline.KindInformation || it.Re == nil ||
			*it.Re != inquiry.ID || it.Code != "" ||
			isRetractedIn(items, &it) {
			continue
		}
		_, st, body, err := s.Read(ctx, it.ID.String())
		if st == nil { // the codes count even if the body is unreadable
			return nil, err
		}
		for i := range list {
			updateReplyState(&list[i], st, body)
		}
	}
	return list, nil
}

// updateReplyState updates a party's progress on an inquiry with the next reply or confirmation
// (SPEC §6.17 rules 2 and 5).
func updateReplyState(x *view.ReplyState, st *hotline.Statement, body hotline.Body) {
	h := &st.Header
	if h.Confirms != 0 && h.To[0] == x.Party {
		x.Traffic = h.Confirms
	}
	if h.Kind != hotline.KindReply || h.From != x.Party || x.Final {
		return
	}
	x.Reply, x.Final = &st.ID, h.Disposition.Concludes()
	for _, o := range h.Outcomes {
		if i := slices.IndexFunc(x.Outcomes,
			func(have view.Outcome) bool { return have.Request == o.Request }); i >= 0 {
			x.Outcomes[i].Result = o.Result
		}
	}
	r := hotline.AsReply(body)
	if slices.Contains(h.Answered(), hotline.RequestPreserve) {
		x.Preserved = r.Preserved
	}
	if r.LeadsTo != "" || !x.AnyRequestHasResult(hotline.ResultLeadsOn) {
		x.LeadsTo = r.LeadsTo
	}
	if r.Ground != 0 {
		x.Ground = groundWords[r.Ground-1]
	} else if !x.AnyRequestHasResult(hotline.ResultRefused) {
		x.Ground = ""
	}
}

// nextStepAsAsker returns the next step for our own inquiry: pass a result back, confirm, or wait.
func (s *Reader) nextStepAsAsker(ctx context.Context, inquiry *hotline.Statement,
	list []view.ReplyState) (*view.Step, error) {
	if h := &inquiry.Header; h.Case == nil && h.Re != nil {
		v, first, err := s.conn.Find(ctx, h.Re.String())
		if err != nil && !isSingleStatementError(err) {
			return nil, err
		}
		if err == nil && len(first.Header.Requests) > 0 && first.Header.From != s.Party() {
			ours, err := s.inquiryProgress(ctx, v, first)
			if err != nil {
				return nil, err
			}
			return nextStepAfterForwarding(first.ID, &ours[0], inquiry.ID, list), nil
		}
	}
	id := inquiry.ID
	for _, x := range list {
		if x.Final && x.Traffic != hotline.TrafficEnded {
			to := ""
			if len(list) > 1 {
				to = " --to " + string(x.Party)
			}
			return &view.Step{Do: "confirm", Party: x.Party, Form: hotline.KindInformation, About: id,
				Command: "hotline confirm " + id.Short() + to + " --traffic ended|continues"}, nil
		}
	}
	return stepIfReplyOutstanding(id, list), nil
}

// stepIfReplyOutstanding returns the next step "wait" for the first party that has not sent a final
// reply, or nil if all have.
func stepIfReplyOutstanding(inquiry hotline.ID, list []view.ReplyState) *view.Step {
	i := slices.IndexFunc(list, func(x view.ReplyState) bool { return !x.Final })
	if i < 0 {
		return nil
	}
	return &view.Step{Do: "wait", Party: list[i].Party, About: inquiry, Command: "hotline show " + inquiry.Short()}
}

// nextStepAsAddressee returns the next step for a received inquiry: reply, ask further, wait, or
// pass the further party's result back.
func (s *Reader) nextStepAsAddressee(ctx context.Context, v *desk.ShowView, ours *view.ReplyState) (*view.Step, error) {
	id := v.Item.ID
	next, inquiry, err := s.findOurOnwardInquiry(ctx, &v.Item)
	switch {
	case err != nil:
		return nil, err
	case inquiry != nil:
		further, err := s.inquiryProgress(ctx, next, inquiry)
		if err != nil {
			return nil, err
		}
		return nextStepAfterForwarding(id, ours, inquiry.ID, further), nil
	case ours.LeadsTo != "" && ours.LeadsTo != v.Item.From && s.Convention().Member(ours.LeadsTo) != nil:
		return &view.Step{Do: "onward", Party: ours.LeadsTo, Form: hotline.KindInquiry, About: *ours.Reply,
			Command: "hotline inquire --onward " + id.Short()}, nil
	case ours.Final:
		return nil, nil
	}
	command := replyShellCommand(id, ours)
	if ours.AnyRequestHasResult(hotline.ResultLeadsOn) {
		// The trail leads to a state that we cannot ask, so our reply is the last one.
		command += " --disposition final"
	}
	return &view.Step{Do: "reply", Party: v.Item.From, Form: hotline.KindReply, About: id, Command: command}, nil
}

// findOurOnwardInquiry returns our newest inquiry that forwards receivedInquiry to a further party,
// or nil.
func (s *Reader) findOurOnwardInquiry(ctx context.Context,
	receivedInquiry *desk.InboxItem) (v *desk.ShowView, st *hotline.Statement, err error) {
	retracted := map[hotline.ID]bool{}
	r := desk.InboxRequest{Kinds: []hotline.Kind{hotline.KindInquiry, hotline.KindRetract}, Since: receivedInquiry.Time}
	err = s.conn.scanLog(ctx, r, func(it *desk.InboxItem) (more bool, err error) {
		switch {
		case it.From != s.Party() || it.Re == nil || it.Case == nil || retracted[it.ID]:
		case it.Kind == hotline.KindRetract:
			retracted[*it.Re] = true
		case *it.Re == receivedInquiry.ID && it.Case.ID == it.ID:
			v, st, err = s.conn.Find(ctx, it.ID.String())
			return false, err
		}
		return it.Time >= receivedInquiry.Time, nil
	})
	return v, st, err
}

// nextStepAfterForwarding returns the next step after we have forwarded an inquiry. Once the
// further party has sent its final reply, its results replace our "leads on" in the reply to the
// original inquiry.
func nextStepAfterForwarding(receivedInquiry hotline.ID, ourReply *view.ReplyState, forwardedInquiry hotline.ID,
	theirReplies []view.ReplyState) *view.Step {
	if step := stepIfReplyOutstanding(forwardedInquiry, theirReplies); step != nil || ourReply.Final {
		return step
	}
	merged := theirReplies[0]
	merged.Outcomes = slices.Clone(ourReply.Outcomes)
	for i, o := range merged.Outcomes {
		n := slices.IndexFunc(theirReplies[0].Outcomes, func(x view.Outcome) bool { return x.Request == o.Request })
		switch {
		case n >= 0 && (o.Result == 0 || o.Result == hotline.ResultLeadsOn):
			merged.Outcomes[i] = theirReplies[0].Outcomes[n]
		case o.Request == hotline.RequestPreserve && o.Result == hotline.ResultDone:
			merged.Preserved = ourReply.Preserved
		case o.Result == hotline.ResultRefused:
			merged.Ground = ourReply.Ground
		case o.Result == hotline.ResultLeadsOn:
			merged.LeadsTo = ourReply.LeadsTo
		}
	}
	return &view.Step{Do: "pass-back", Party: merged.Party, Form: hotline.KindReply, About: receivedInquiry,
		Command: replyShellCommand(receivedInquiry, &merged) + " --disposition final"}
}

// replyShellCommand returns a "hotline reply" command line that answers each request of an inquiry
// with the outcome that reply holds for it.
func replyShellCommand(inquiry hotline.ID, reply *view.ReplyState) string {
	var b strings.Builder
	b.WriteString("hotline reply " + inquiry.Short())
	for _, o := range reply.Outcomes {
		result := "RESULT"
		if o.Result != 0 {
			result = o.Result.String()
		}
		fmt.Fprintf(&b, " --outcome %s=%s", o.Request, result)
		if o.Request == hotline.RequestPreserve && o.Result == hotline.ResultDone {
			b.WriteString(" --preserved-until " + view.Clock(reply.Preserved))
		}
	}
	if reply.AnyRequestHasResult(hotline.ResultLeadsOn) {
		b.WriteString(" --leads-to " + string(reply.LeadsTo))
	}
	if reply.AnyRequestHasResult(hotline.ResultRefused) {
		b.WriteString(" --ground " + reply.Ground)
	}
	return b.String()
}
