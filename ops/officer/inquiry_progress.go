package officer

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer/internal/history"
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
	q, err := s.readInquiry(ctx, id)
	if err != nil || len(q.Header.Requests) == 0 {
		return nil, err
	}
	return s.requestsOf(ctx, q)
}

// inquiry is an inquiry with the history of its case.
type inquiry struct {
	*hotline.Statement
	in *history.Case
}

func (s *Reader) readInquiry(ctx context.Context, id hotline.ID) (*inquiry, error) {
	_, st, err := s.conn.Find(ctx, id.String())
	if err != nil {
		return nil, err
	}
	if st.InCase() == nil {
		return &inquiry{st, history.OfHit(s.Party(), nil)}, nil
	}
	c, err := s.history(ctx, *st.InCase())
	return &inquiry{st, c}, err
}

func (q *inquiry) progress() []history.Progress { return q.in.Progress(q.Statement) }

func (q *inquiry) isRetracted() bool {
	e := q.in.Find(q.ID)
	return e != nil && q.in.Retracted(e)
}

func (s *Reader) requestsOf(ctx context.Context, q *inquiry) (r *view.Requests, err error) {
	r = &view.Requests{Inquiry: q.ID}
	for _, x := range q.progress() {
		r.Parties = append(r.Parties, x.ReplyState)
	}
	e := q.in.Find(q.ID)
	switch {
	case e == nil || q.isRetracted() && e.From == s.Party():
	case e.From == s.Party():
		r.Next, err = s.nextStepAsAsker(ctx, q)
	default:
		r.Next, err = s.nextStepAsAddressee(ctx, q, e)
	}
	return r, err
}

// nextStepAsAsker returns the next step for our own inquiry: pass a result back, confirm, or wait.
func (s *Reader) nextStepAsAsker(ctx context.Context, q *inquiry) (*view.Step, error) {
	if origin := q.in.Origin(); origin != nil && q.in.ID.ID == q.ID {
		first, err := s.readInquiry(ctx, *origin)
		if err != nil && !isSingleStatementError(err) {
			return nil, err
		}
		if err == nil && (len(first.Header.Requests) > 0 || first.isRetracted()) && first.Header.From != s.Party() {
			return nextStepAfterForwarding(first, q), nil
		}
	}
	list := q.progress()
	for _, x := range list {
		if x.Final && x.Traffic != hotline.TrafficEnded {
			step := confirmStep("confirm", q, x.Party, "ended|continues")
			step.Told = x.Traffic == hotline.TrafficContinues
			return step, nil
		}
	}
	return stepIfReplyOutstanding(q.ID, list), nil
}

func confirmStep(do string, q *inquiry, p hotline.Party, traffic string) *view.Step {
	to := ""
	if len(q.Header.To) > 1 {
		to = " --to " + string(p)
	}
	return &view.Step{Do: do, Party: p, Form: hotline.KindInformation, About: q.ID,
		Command: "hotline confirm " + q.ID.Short() + to + " --traffic " + traffic}
}

// stepIfReplyOutstanding returns the next step "wait" for the first party that has not sent a final
// reply, or nil if all have.
func stepIfReplyOutstanding(inquiry hotline.ID, list []history.Progress) *view.Step {
	i := slices.IndexFunc(list, func(x history.Progress) bool { return !x.Final })
	if i < 0 {
		return nil
	}
	return &view.Step{Do: "wait", Party: list[i].Party, About: inquiry, Command: "hotline show " + inquiry.Short()}
}

// nextStepAsAddressee returns the next step for a received inquiry: reply, ask further, wait, or
// pass the further party's result back.
func (s *Reader) nextStepAsAddressee(ctx context.Context, q *inquiry, e *history.Entry) (*view.Step, error) {
	id, ours := q.ID, &q.progress()[0]
	leadsOn := ours.LeadsTo != "" && ours.LeadsTo != e.From && s.Convention().Member(ours.LeadsTo) != nil
	further, err := s.findOnwardInquiries(ctx, &e.InboxItem)
	switch {
	case err != nil:
		return nil, err
	case len(further) > 0:
		next, err := s.readInquiry(ctx, further[0].ID)
		if err != nil {
			return nil, err
		}
		return nextStepAfterForwarding(q, next), nil
	case q.isRetracted():
		return nil, nil
	case leadsOn && e.Label() < hotline.TLPAmber && !q.in.WroteSince(e.From, ours.Replied):
		return textStep("ask-permission", q, e.From), nil
	case leadsOn && e.Label() >= hotline.TLPAmber:
		return &view.Step{Do: "onward", Party: ours.LeadsTo, Form: hotline.KindInquiry, About: *ours.Reply,
			Command: "hotline inquire --onward " + id.Short()}, nil
	case ours.Final:
		return stepIfTrafficContinues(q, ours), nil
	}
	command := replyShellCommand(id, &ours.ReplyState)
	if ours.AnyRequestHasResult(hotline.ResultLeadsOn) {
		// The trail leads to a state that we cannot ask, so our reply is the last one.
		command += " --disposition final"
	}
	return &view.Step{Do: "reply", Party: e.From, Form: hotline.KindReply, About: id, Command: command}, nil
}

// stepIfTrafficContinues returns a step if the party that asked us says that the traffic continues,
// and has not heard from us since. No duty runs then, so nothing else would show it.
func stepIfTrafficContinues(received *inquiry, ours *history.Progress) *view.Step {
	if ours.Traffic != hotline.TrafficContinues || received.in.WroteSince(received.Header.From, ours.Confirmed) {
		return nil
	}
	return textStep("look-again", received, received.Header.From)
}

// textStep returns a step that writes to the sender of a received inquiry, after our final reply.
func textStep(do string, received *inquiry, about hotline.Party) *view.Step {
	return &view.Step{Do: do, Party: about, Form: hotline.KindText, About: received.ID,
		Command: fmt.Sprintf("hotline send text --to %s --re %s --text TEXT", received.Header.From, received.ID.Short())}
}

// findOnwardInquiries returns our standing inquiries that pass a received one on, the newest first.
func (s *Reader) findOnwardInquiries(ctx context.Context, received *desk.InboxItem) (list []desk.InboxItem, err error) {
	var retractions history.Retractions
	err = s.conn.scanLog(ctx, *onwardInquiriesSince(received.Time), func(it *desk.InboxItem) (more bool, err error) {
		retractions = retractions.With(it)
		if it.From == s.Party() && it.Re != nil && *it.Re == received.ID && it.Case != nil && it.Case.ID == it.ID &&
			retractions.Of(it) == nil {
			list = append(list, *it)
		}
		return it.Time >= received.Time, nil
	})
	return list, err
}

func onwardInquiriesSince(t hotline.Time) *desk.InboxRequest {
	return &desk.InboxRequest{Limit: hotline.MaxDeskInbox, Since: t,
		Kinds: []hotline.Kind{hotline.KindInquiry, hotline.KindRetract}}
}

// nextStepAfterForwarding returns the next step after we have forwarded an inquiry. Once the
// further party has sent its final reply, its results replace our "leads on" in the reply to the
// original inquiry. If that reply was final already, they go back as a text.
func nextStepAfterForwarding(received, forwarded *inquiry) *view.Step {
	if received.isRetracted() {
		return &view.Step{Do: "take-back", Party: forwarded.Header.To[0], Form: hotline.KindRetract, About: forwarded.ID,
			Command: "hotline retract " + forwarded.ID.Short() + " --reason mistaken --text TEXT"}
	}
	ours, theirs := &received.progress()[0], forwarded.progress()
	if wait := stepIfReplyOutstanding(forwarded.ID, theirs); wait != nil && ours.Final {
		return cmp.Or(stepIfTrafficContinues(received, ours), wait)
	} else if wait != nil {
		return wait
	}
	for _, x := range theirs {
		switch {
		case ours.Traffic == hotline.TrafficContinues && ours.Confirmed > max(x.Replied, x.Confirmed):
			return confirmStep("relay", forwarded, x.Party, "continues")
		case ours.Final && !received.in.WroteSince(received.Header.From, x.Replied):
			return textStep("pass-back", received, x.Party)
		}
	}
	if ours.Final {
		return stepIfTrafficContinues(received, ours)
	}
	merged := history.PassBack(ours, theirs)
	return &view.Step{Do: "pass-back", Party: merged.Party, Form: hotline.KindReply, About: received.ID,
		Command: replyShellCommand(received.ID, &merged) + " --disposition final"}
}

// passBackDefaults returns the answers of a reply that passes a further party's result back, as the
// command of that step has them. It returns nil for any other form, and if a command line has the
// outcomes.
func (s *Reader) passBackDefaults(ctx context.Context, g *Guide, given Answers) (Answers, error) {
	if g.Kind != hotline.KindReply || given.Text("outcome") != "" || g.Subject == nil || len(g.Subject.Header.Requests) == 0 {
		return nil, nil
	}
	received, err := s.readInquiry(ctx, g.Subject.ID)
	if err != nil || received.in.Find(received.ID) == nil {
		return nil, err
	}
	further, err := s.findOnwardInquiries(ctx, &received.in.Find(received.ID).InboxItem)
	if err != nil || len(further) == 0 {
		return nil, err
	}
	forwarded, err := s.readInquiry(ctx, further[0].ID)
	if err != nil {
		return nil, err
	}
	if step := nextStepAfterForwarding(received, forwarded); step == nil || step.Form != hotline.KindReply {
		return nil, nil
	}
	r := history.PassBack(&received.progress()[0], forwarded.progress())
	a := Answers{"disposition": {"final"}}
	for _, o := range r.Outcomes {
		if o.Result != 0 {
			a[outcomePrefix+o.Request.String()] = []string{o.Result.String()}
		}
		switch {
		case o.Request == hotline.RequestPreserve && o.Result == hotline.ResultDone:
			a["preserved-until"] = []string{view.Clock(r.Preserved)}
		case o.Result == hotline.ResultLeadsOn:
			a["leads-to"] = []string{string(r.LeadsTo)}
		case o.Result == hotline.ResultRefused:
			a["ground"] = []string{r.Ground}
		}
	}
	return a, nil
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
