package officer

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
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

func (q *inquiry) progress() []view.ReplyState { return q.in.Progress(q.Statement) }

func (s *Reader) requestsOf(ctx context.Context, q *inquiry) (*view.Requests, error) {
	r := &view.Requests{Inquiry: q.ID, Parties: q.progress()}
	step, reply, err := s.nextStep(ctx, q)
	if step == nil {
		return r, err
	}
	r.Next = &view.Step{Do: string(step.Do), Party: step.Party, Form: step.Form, About: step.About.ID,
		Command: history.Command(step)}
	if step.Do == casefile.ConfirmEnd {
		r.Next.Do, r.Next.Told = string(casefile.Confirm), true
	}
	if reply != nil {
		r.Next.Command = replyShellCommand(step.About.ID, reply)
		// A trail that still leads on does so to a state that we cannot ask.
		if step.Do == casefile.PassBack || reply.AnyRequestHasResult(hotline.ResultLeadsOn) {
			r.Next.Command += " --disposition final"
		}
	}
	return r, nil
}

// nextStep returns our next step about an inquiry, or nil. If that is a reply, it also returns the
// outcomes to propose.
func (s *Reader) nextStep(ctx context.Context, q *inquiry) (*casefile.Step, *view.ReplyState, error) {
	e, v := q.in.Find(q.ID), s.viewpoint()
	received, forwarded := q, q
	var err error
	switch origin := q.in.Origin(); {
	case e == nil:
		return nil, nil, nil
	case e.From != s.Party():
		var further []desk.InboxItem
		if further, err = s.findOnwardInquiries(ctx, &e.InboxItem); err == nil && len(further) > 0 {
			forwarded, err = s.readInquiry(ctx, further[0].ID)
		}
	case origin != nil && q.in.ID.ID == q.ID:
		if received, err = s.readInquiry(ctx, *origin); isSingleStatementError(err) {
			received, err = q, nil
		}
	}
	if err != nil {
		return nil, nil, err
	}
	v.Linked = []*casefile.File{received.in.File, forwarded.in.File}
	step := q.in.File.Next(v, q.ID)
	if step == nil || step.Form != hotline.KindReply {
		return step, nil, nil
	}
	reply := received.progress()[0]
	if step.Do == casefile.PassBack {
		reply = history.PassBack(&reply, forwarded.progress())
	}
	return step, &reply, nil
}

// findOnwardInquiries returns our standing inquiries that pass a received one on, the newest first.
func (s *Reader) findOnwardInquiries(ctx context.Context, received *desk.InboxItem) (list []desk.InboxItem, err error) {
	var all []desk.InboxItem
	err = s.conn.scanLog(ctx, *onwardInquiriesSince(received.Time), func(it *desk.InboxItem) (more bool, err error) {
		all = append(all, *it)
		if it.From == s.Party() && it.Re != nil && *it.Re == received.ID && it.Case != nil && it.Case.ID == it.ID {
			list = append(list, *it)
		}
		return it.Time >= received.Time, nil
	})
	return slices.DeleteFunc(list, history.FilesOf(all...).Retracted), err
}

func onwardInquiriesSince(t hotline.Time) *desk.InboxRequest {
	return &desk.InboxRequest{Limit: hotline.MaxDeskInbox, Since: t,
		Kinds: casefile.KindsFor(hotline.KindInquiry)}
}

// passBackDefaults returns the answers of a reply that passes a further party's result back, as the
// command of that step has them. It returns nil for any other form, and if a command line has the
// outcomes.
func (s *Reader) passBackDefaults(ctx context.Context, g *Guide, given Answers) (Answers, error) {
	if g.Kind != hotline.KindReply || given.Text("outcome") != "" || g.Subject == nil || len(g.Subject.Header.Requests) == 0 {
		return nil, nil
	}
	received, err := s.readInquiry(ctx, g.Subject.ID)
	if err != nil {
		return nil, err
	}
	step, r, err := s.nextStep(ctx, received)
	if r == nil || step.Do != casefile.PassBack {
		return nil, err
	}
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
