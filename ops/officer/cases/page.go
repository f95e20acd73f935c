package cases

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/indicators"
	"example.org/hotline/ops/officer/board"
	"example.org/hotline/ops/officer/compose"
	"example.org/hotline/ops/officer/courier"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/form"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/prose"
	"example.org/hotline/ops/officer/query"
	"example.org/hotline/ops/officer/seq"
	"example.org/hotline/ops/officer/words"
)

// Reader builds, from verified statements, what the screens show: the lists of what waits, the
// pages of cases and conversations, the printed reports and the weekly picture.
type Reader struct{ *query.Log }

// Case reads a case, with a page of its conversation that leaves out the newest skip statements.
func (s *Reader) Case(ctx context.Context, index *Index, id hotline.CaseID, skip int) (*board.Case, error) {
	status, err := s.Conn.Status(ctx)
	if err == nil {
		err = index.indexNewStatements(ctx, s.Conn)
	}
	if err == nil && !index.File(id).Complete {
		err = index.indexCase(ctx, s.Conn, id)
	}
	if err != nil {
		return nil, err
	}
	file := index.File(id)
	past, err := s.historyWithOrigins(ctx, id)
	if err != nil {
		return nil, err
	}
	if len(past.Entries) == 0 {
		return nil, fault.Say(hotline.CodeNotFound, "", "unknown-case", "case", id)
	}
	past = file.withPhrases(past)
	index.learn(past.File)
	s.OwnSeatFirst(status.Duties)
	c := &board.Case{CaseSummary: summarize(past.File, s.Viewpoint(), dutiesByCase(status.Duties)[id]),
		TLP: past.StrictestLabel(), MoreDuties: status.MoreDuties}
	reports, err := s.reportsOf(ctx, past, func(*hotline.Statement) bool { return true })
	if err != nil {
		return nil, err
	}
	c.Addresses, c.AddressesCut = indicators.Listings(reports), past.Partial
	if c.Conversation, err = s.readConversation(ctx, &file, past, skip); err != nil {
		return nil, err
	}
	if c.Notebook, err = s.Notebook(ctx, id); err != nil {
		return nil, err
	}
	if c.Linked, err = s.LinkedCases(ctx, past); err != nil {
		return nil, err
	}
	if err := s.addTrail(ctx, c, past, status); err != nil {
		return nil, err
	}
	if err := s.addFlood(ctx, index, c, past, status); err != nil {
		return nil, err
	}
	all := withDecidingEntries(&c.Conversation, past)
	if status.Drafts > 0 {
		// Ignore errors: an officer who may not see drafts gets none, and the agenda reports
		// unreadable drafts.
		drafts, _, _ := s.StoredDrafts(ctx)
		c.Drafts = slices.DeleteFunc(drafts, func(d history.Draft) bool {
			return d.Expired(s.Time()) || !isDraftOf(c, &d.Statement.Header)
		})
	}
	summarizeCaseEntries(c, s.Party(), all)
	c.Uncarried = courier.Uncarried(&s.Profile, &c.CaseSummary)
	c.Unwarned = unwarned(c, past)
	if c.Questions, err = s.countQuestionsIn(ctx, &c.Conversation, all); err != nil {
		return nil, err
	}
	s.addNextActions(c, past, all)
	s.offerOptionalForms(c, all)
	return c, nil
}

// isDraftOf reports whether a draft belongs on the page of a case. That includes a draft that
// forwards one of its requests, although such a draft has no case yet, or belongs to our case with
// the further state.
func isDraftOf(c *board.Case, h *hotline.Header) bool {
	if h.Case == nil {
		return h.Re != nil && c.File.Find(*h.Re) != nil
	}
	return *h.Case == c.ID || h.Kind == hotline.KindInquiry &&
		slices.ContainsFunc(c.Linked, func(l words.LinkedCase) bool { return l.How == "passed-on" && l.ID == *h.Case })
}

// addTrail reads the cases that are linked to c by a forwarded request, in either direction. It
// then adds the rows of c's attacks, which combine what all these cases say.
func (s *Reader) addTrail(ctx context.Context, c *board.Case, past *history.Case, status *desk.StatusView) error {
	c.TrailTLP = c.TLP
	linked := slices.DeleteFunc(slices.Clone(c.Linked), func(l words.LinkedCase) bool {
		return l.How != "passes-on" && l.How != "passed-on"
	})
	read := []*history.Case{past}
	for _, l := range linked[:min(len(linked), query.MaxRequestSteps)] {
		other, err := s.History(ctx, l.ID)
		if err != nil {
			return err
		}
		read = append(read, other)
		c.Trail = append(c.Trail, other.File)
		c.TrailTLP = hotline.StrictestTLP(c.TrailTLP, other.StrictestLabel())
	}
	c.AttackRows = slices.DeleteFunc(s.rowsOf(read, status), func(a board.AttackRow) bool { return !slices.Contains(a.Cases, c.ID) })
	return nil
}

// unwarned returns our open duties to alert, once for each party that has neither an alert nor a
// draft of one.
func unwarned(c *board.Case, past *history.Case) (list []desk.DutyView) {
	waiting := seq.Without(past.Notified(), compose.WarnedParties(past, c.Drafts)...)
	for _, d := range c.Owed {
		assessment := past.File.Find(d.Subject)
		for _, p := range waiting {
			if d.Peer = p; d.Class == hotline.DutyAlert && assessment != nil && slices.Contains(assessment.Notify, p) {
				list = append(list, d)
			}
		}
	}
	return list
}

// withDecidingEntries returns the statements on one page of a case, together with those on other
// pages that decide what to do next.
func withDecidingEntries(page *words.Conversation, past *history.Case) []*words.Entry {
	all := slices.Clone(page.Entries)
	for _, e := range past.Entries {
		if e.Statement != nil && (history.Decides(e.Kind) || e.ID == past.ID.ID) &&
			!slices.ContainsFunc(page.Entries, func(x *words.Entry) bool { return x.ID == e.ID }) {
			all = append(all, viewEntry(past, e))
		}
	}
	slices.SortStableFunc(all, func(a, b *words.Entry) int { return cmp.Compare(a.Record.Item.Index, b.Record.Item.Index) })
	return all
}

func viewEntry(past *history.Case, e *history.Entry) *words.Entry {
	return &words.Entry{Statement: e.Statement, Body: e.Body, Record: e.Record, Ours: e.From == past.Self,
		Retracted: past.Retracted(e)}
}

// summarizeCaseEntries derives from a case's statements its TLP label, our alerts, what we can
// retract, and the statement that best describes the event.
func summarizeCaseEntries(c *board.Case, self hotline.Party, caseEntries []*words.Entry) {
	var others, lists []*words.Entry
	beginnings := c.File.Beginnings(self)
	for _, e := range caseEntries {
		if slices.Contains(beginnings, c.File.Find(e.ID)) {
			c.Beginnings = append(c.Beginnings, e)
		}
		c.TLP, c.Latest = hotline.StrictestTLP(c.TLP, e.Label()), e.Record
		if e.Retracted {
			continue
		}
		if e.Ours && casefile.IsAlert(e.Header.Kind) {
			c.Alerts = append(c.Alerts, e)
		}
		switch {
		case !form.CanReferTo(form.Of(hotline.KindRetract), &e.Record.Item, e.Ours):
		case casefile.IsAlert(e.Header.Kind):
			c.Retractable = append(c.Retractable, e)
		case history.IsSourceList(&e.Header, e.Body): // retracting its request takes it back too
			lists = append(lists, e)
		default:
			others = append(others, e)
		}
	}
	slices.Reverse(others)
	c.Retractable = slices.Concat(c.Retractable, others, lists)
	best := 0
	for _, e := range caseEntries {
		if n := rankByIncidentDetail(e); n > 0 && n >= best {
			c.Seen, best = e, n
		}
	}
}

// rankByIncidentDetail ranks how well a statement describes the observed event; 0 means that it has
// no facts. A retracted statement still counts, because exporting it revokes its indicators.
func rankByIncidentDetail(e *words.Entry) int {
	f := history.IncidentFactsOf(e.Body)
	switch {
	case f == nil:
		return 0
	case len(history.TrafficOf(e.Body).Rows)+len(f.Indicators)+len(f.Networks)+len(f.Typed) == 0:
		return 1
	case !e.Header.Kind.Rules().Delivered:
		return 2
	case e.Retracted:
		return 3
	}
	return 4
}

// countQuestionsIn counts the positions on each question among the entries of a case.
func (s *Reader) countQuestionsIn(ctx context.Context, page *words.Conversation,
	all []*words.Entry) (list []words.Counted, err error) {
	var said []hotline.Said
	for _, e := range all {
		if k := e.Header.Kind; k == hotline.KindQuestion || k == hotline.KindAcknowledgement ||
			k == hotline.KindTally || query.TakesSides(k) {
			said = append(said, s.LocateStatementInLogs(e.Record, e.Statement, e.Body))
		}
	}
	var counted []*hotline.Statement
	for _, e := range all {
		asks, ok := e.Body.(*hotline.Question)
		if !ok || slices.ContainsFunc(counted, e.SameQuestion) {
			continue
		}
		counted = append(counted, e.Statement)
		x := words.Counted{InboxItem: e.Record.Item, Asks: asks}
		if page.Incomplete || page.Older+page.Newer > 0 {
			_, _, _, x.Count, err = s.CountQuestion(ctx, e.ID.String())
		} else {
			x.Count, err = s.CountSaid(e.Statement, asks, said)
		}
		if err == nil {
			list = append(list, x)
		} else if !fault.IsSingleStatementError(err) {
			return nil, err
		}
	}
	return list, nil
}

// addNextActions sets what a case needs from our party: acknowledgements and releases first, then
// the steps, the gravest first, then reports.
func (s *Reader) addNextActions(c *board.Case, past *history.Case, all []*words.Entry) {
	for n := range c.Owed {
		if d := &c.Owed[n]; d.Class == hotline.DutyAcknowledge {
			c.Next = append(c.Next, words.CaseAction{Do: "acknowledge", About: d.Subject, Party: d.Peer, Duty: d,
				Allowed: s.MayAcknowledge(d.Seat)})
		}
	}
	for n := range c.Drafts {
		d := &c.Drafts[n]
		if slices.ContainsFunc(c.Drafts, func(x history.Draft) bool { return compose.BelongsToCorrection(&x, d) }) {
			continue // it is released with its correction
		}
		c.Next = append(c.Next, words.CaseAction{Do: "release", About: d.Statement.ID,
			Allowed: d.Next() == s.Self.Key.ID()})
	}
	v := s.Viewpoint()
	v.Linked = c.Trail
	c.Attacks = s.Territory().Attacks(c.File, v, len(c.Owed) > 0 || c.MoreDuties > 0) // now with the trail
	c.Movers, c.Move = nextMove(c, v)
	for _, x := range s.Territory().OwnSteps(past.File, v, past.File.AllSteps(v)) {
		switch {
		case x.Idle:
		case x.Form == 0:
			c.Awaited = append(c.Awaited, desk.Item{Cause: desk.Cause(x.Do),
				DutyRow: desk.DutyRow{Duty: desk.DutyView{Class: x.Duty, Peer: x.Party}}})
		default:
			s.suggestNextStatement(c, words.CaseAction{Do: string(x.Do), Form: x.Form, About: x.About.ID, Party: x.Party, Step: &x})
		}
	}
	for _, q := range c.Questions {
		if !s.HasAddressee(form.Of(hotline.KindPosition), &q.InboxItem, q.Time) {
			continue
		}
		isOurPosition := func(e *words.Entry) bool {
			return e.Ours && !e.Retracted &&
				slices.ContainsFunc(q.Count.Positions, func(x hotline.Stand) bool { return x.Statement == e.ID.String() })
		}
		if casefile.VoteOn(q.Count, s.Time()).Result == casefile.VoteOpen && !slices.ContainsFunc(all, isOurPosition) {
			s.suggestNextStatement(c, words.CaseAction{Do: "position", Form: hotline.KindPosition, About: q.ID, Party: q.From})
			if c.Movers == nil {
				c.Movers, c.Move = []hotline.Party{v.Self}, words.CaseAction{Do: "form", Form: hotline.KindPosition}
			}
		}
	}
	for _, e := range past.Entries {
		if awaitsFinding(past, e, s.Time()) {
			s.suggestNextStatement(c, words.CaseAction{Do: "finding", Form: hotline.KindFinding, About: e.ID, Party: e.From})
			if c.Movers == nil {
				c.Movers, c.Move = []hotline.Party{v.Self}, words.CaseAction{Do: "form", Form: hotline.KindFinding}
			}
		}
	}
	for n := range c.Owed {
		if d := &c.Owed[n]; form.For(d.Class) != nil {
			action := words.CaseAction{Do: "duty", Form: d.Class.FulfilledBy(), About: d.Subject, Party: d.Peer, Duty: d}
			if e := past.Find(d.Subject); e != nil && e.Statement != nil {
				action.About = history.ToAnswer(action.Form, e.ID, &e.Statement.Header)
			}
			if form.IsFollowUp(action.Form) && c.File.IsOver(d.Subject) {
				action.Form = hotline.KindFinal // which also does for the other reports
			}
			s.suggestNextStatement(c, action)
		}
	}
}

// suggestNextStatement adds an action to c.Next, unless a waiting draft already covers it. A duty
// joins an action with the same form and subject, if there is one.
func (s *Reader) suggestNextStatement(c *board.Case, action words.CaseAction) {
	if slices.ContainsFunc(c.Drafts, func(d history.Draft) bool { return covers(&d.Whole().Header, &action) }) {
		return
	}
	for n := range c.Next {
		if x := &c.Next[n]; isSameFinalReport(c.File, x, &action) {
			if action.Duty.Deadline < x.Duty.Deadline {
				x.Duty = action.Duty
			}
			return
		}
		if x := &c.Next[n]; x.Form == action.Form && x.About == action.About && (action.Duty != nil || action.Form != hotline.KindText) {
			if x.Duty == nil && x.Do != string(casefile.Correct) {
				x.Duty = action.Duty
			}
			return
		}
	}
	action.Allowed = s.MaySign(form.Of(action.Form))
	c.Next = append(c.Next, action)
}

// isSameFinalReport reports whether one final report meets the duties of both actions. After a
// correction, the progress report and the final one are owed for different statements.
func isSameFinalReport(f *casefile.File, x, y *words.CaseAction) bool {
	isFinal := func(a *words.CaseAction) bool {
		return a.Form == hotline.KindFinal && a.Duty != nil && f.IsOver(a.About)
	}
	return isFinal(x) && isFinal(y) && slices.Equal(f.Find(x.About).To, f.Find(y.About).To)
}

// covers reports whether the draft with header h takes an action. An answer or a retraction does
// so only for its own subject.
func covers(h *hotline.Header, action *words.CaseAction) bool {
	switch {
	case h.Kind != action.Form:
		return false
	case h.Disposition != 0 || h.Kind == hotline.KindRetract:
		return h.Re != nil && *h.Re == action.About
	}
	return action.Party == "" || slices.Contains(h.To, action.Party)
}

// offerOptionalForms sets the forms that this officer may use in a case without being obliged to.
func (s *Reader) offerOptionalForms(c *board.Case, caseEntries []*words.Entry) {
	newest := func(accepts func(*words.Entry) bool) *words.Entry {
		for _, e := range slices.Backward(caseEntries) {
			if !e.Retracted && accepts(e) {
				return e
			}
		}
		return nil
	}
	add := func(k hotline.Kind, about *words.Entry) {
		f := form.Of(k)
		if about != nil && s.MaySign(f) && s.HasAddressee(f, &about.Record.Item, c.File.Opening().Time) {
			c.More = append(c.More, words.CaseAction{Do: "form", Form: k, About: about.ID, Allowed: true})
		}
	}
	addAboutSubject := func(kinds ...hotline.Kind) {
		for _, k := range kinds {
			add(k, newest(func(e *words.Entry) bool { return form.CanReferTo(form.Of(k), &e.Record.Item, e.Ours) }))
		}
	}
	addAboutSubject(hotline.KindSupplement, hotline.KindProgress)
	isOurAlert := func(e *words.Entry) bool { return slices.Contains(c.Alerts, e) }
	lacksFinal := func(e *words.Entry) bool {
		return isOurAlert(e) && slices.ContainsFunc(c.Owed, func(d desk.DutyView) bool {
			return d.Class == hotline.DutyFinal && slices.Contains(e.Header.To, d.Peer)
		})
	}
	add(hotline.KindFinal, cmp.Or(newest(lacksFinal), newest(isOurAlert)))
	if len(c.Retractable) > 0 {
		add(hotline.KindRetract, c.Retractable[0])
	}
	if c.State == words.CaseBelow || c.State == words.CaseRetracted {
		addAboutSubject(hotline.KindAssessment)
	}
	add(hotline.KindDetection, newest(func(e *words.Entry) bool { return s.Adoptable(e.Statement) }))
	// Inquiries, assistance requests and consultations take their addressees and case from the
	// statement that they refer to.
	shared := subjectOfCase(c.ID, caseEntries, func(e *words.Entry) bool { return e.Header.Kind.Rules().OpensAck })
	add(hotline.KindInquiry, subjectOfCase(c.ID, caseEntries, func(e *words.Entry) bool {
		return e.Header.Kind.Rules().OpensAck && !query.Disowns(&e.Header) // that one would go to another state
	}))
	for _, k := range []hotline.Kind{hotline.KindInformation, hotline.KindThirdPartyReport} {
		if s.NeedsInvitation(k) { // others begin these with a blank form
			add(k, shared)
		}
	}
	add(hotline.KindAssistanceRequest, shared)
	add(hotline.KindConsult, shared)
	for _, k := range []hotline.Kind{hotline.KindEvidence, hotline.KindAdmission} {
		add(k, subjectOfCase(c.ID, caseEntries, func(e *words.Entry) bool { return form.CanReferTo(form.Of(k), &e.Record.Item, e.Ours) }))
	}
	addAboutSubject(hotline.KindAssistanceDelivered, hotline.KindFinding)
	add(hotline.KindPosition, newest(func(e *words.Entry) bool {
		return slices.ContainsFunc(c.Questions, func(q words.Counted) bool {
			return q.ID == e.ID && casefile.VoteOn(q.Count, s.Time()).Result == casefile.VoteOpen
		})
	}))
	addAboutSubject(hotline.KindTally)
	// Most objections are to the warning, however much was said since.
	disputable := func(e *words.Entry) bool {
		return form.CanReferTo(form.Of(hotline.KindDispute), &e.Record.Item, e.Ours)
	}
	add(hotline.KindDispute, cmp.Or(
		newest(func(e *words.Entry) bool { return disputable(e) && casefile.IsAlert(e.Header.Kind) }),
		newest(func(e *words.Entry) bool { return disputable(e) && e.Header.Kind != hotline.KindText }),
		newest(disputable)))
	add(hotline.KindQuestion, shared)
	if c.Latest == nil {
		return
	}
	if n := slices.IndexFunc(c.Latest.Late, func(l desk.LateView) bool { return l.Reason == "" }); n >= 0 {
		add(hotline.KindLateReason, newest(func(e *words.Entry) bool { return e.ID == c.Latest.Late[n].Subject }))
	}
}

// maxQuestionsToRead is how many of the newest questions put to a vote QuestionsOpenForVoting
// reads.
const maxQuestionsToRead = 30

// QuestionsOpenForVoting returns those of the newest questions on which parties can still take a
// position, one for each case.
func (s *Reader) QuestionsOpenForVoting(ctx context.Context, index *Index) ([]*words.Entry, error) {
	var indexed []CaseEntry
	index.mu.Lock()
	for _, f := range index.files {
		for _, e := range slices.Backward(f.Entries) {
			if e.Kind == hotline.KindQuestion && !f.Retracted(e.from, e.ID) {
				indexed = append(indexed, e)
				break
			}
		}
	}
	index.mu.Unlock()
	slices.SortFunc(indexed, func(x, y CaseEntry) int { return cmp.Compare(y.Index, x.Index) })
	list, err := s.readAndLinkEntries(ctx, new(CaseFile), new(history.Case), indexed[:min(len(indexed), maxQuestionsToRead)])
	return slices.DeleteFunc(list, func(e *words.Entry) bool {
		q, ok := e.Body.(*hotline.Question)
		return !ok || q.Closes <= s.Time()
	}), err
}

// InquiryRequestProgress returns the progress of an inquiry's requests, and what our party should
// do next. st is the inquiry, a reply with outcomes or a confirmation; for any other statement the
// result is nil.
func (s *Reader) InquiryRequestProgress(ctx context.Context, st *hotline.Statement) (*words.Requests, error) {
	id := st.ID
	if h := &st.Header; len(h.Outcomes) > 0 || h.Confirms != 0 {
		id = *h.Re
	} else if len(h.Requests) == 0 {
		return nil, nil
	}
	q, err := s.ReadInquiry(ctx, id)
	if err != nil || len(q.Header.Requests) == 0 {
		return nil, err
	}
	// Once an inquiry is corrected, the replies come to its newest version.
	current := q.Case.File.Current(q.Case.File.Find(id))
	if id == st.ID && current != nil && current.ID != id {
		newest, err := s.ReadInquiry(ctx, current.ID)
		if err == nil {
			q = newest
		} else if !fault.IsSingleStatementError(err) { // a reader may not open a stricter version
			return nil, err
		}
	}
	return s.requestsOf(ctx, q)
}

func (s *Reader) requestsOf(ctx context.Context, q *query.Inquiry) (*words.Requests, error) {
	r := &words.Requests{Inquiry: q.ID, Parties: q.Progress()}
	v := s.Viewpoint()
	for _, x := range q.Case.File.RequestsOf(q.ID, v.Self) {
		absence := q.Case.File.AbsenceOf(v, x.Asked, q.ID)
		if x.From == v.Self && !x.Concluded() && !x.Withdrawn() && absence.IsAbsent() {
			r.Absent = append(r.Absent, absence)
		}
	}
	step, reply, err := s.NextStep(ctx, q)
	if step == nil {
		return r, err
	}
	r.Next = &words.Step{Do: string(step.Do), Party: step.Party, Form: step.Form, About: step.About.ID,
		Command: board.Command(step)}
	if step.Do == casefile.ConfirmEnd {
		r.Next.Do, r.Next.Told = string(casefile.Confirm), true
	}
	if reply != nil {
		open := "RESULT"
		if step.Do == casefile.PassBack && !reply.Final {
			open = form.Working
		}
		r.Next.Command = replyShellCommand(step.About.ID, reply, open)
		// A trail that still leads on does so to a state that we cannot ask.
		if open == form.Working {
			r.Next.Command += " --disposition interim"
		} else if step.Do == casefile.PassBack || reply.AnyRequestHasResult(hotline.ResultLeadsOn) {
			r.Next.Command += " --disposition final"
		}
	}
	return r, nil
}

// replyShellCommand returns a "hotline reply" command line that answers each request of an inquiry
// with the outcome that reply holds for it, or else with open.
func replyShellCommand(inquiry hotline.ID, reply *history.ReplyState, open string) string {
	var b strings.Builder
	b.WriteString("hotline reply " + inquiry.Short())
	for _, o := range reply.Outcomes {
		result := open
		if o.Result != 0 {
			result = o.Result.String()
		}
		fmt.Fprintf(&b, " --outcome %s=%s", o.Request, result)
		if o.Request == hotline.RequestPreserve && o.Result == hotline.ResultDone {
			b.WriteString(" --preserved-until " + prose.Clock(reply.Preserved))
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
