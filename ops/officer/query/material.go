package query

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/schema"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/form"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/prose"
	"example.org/hotline/ops/officer/seq"
)

// Gatherer fetches what a new statement is made from, and what it is compared with.
type Gatherer struct {
	*Log
	FallbackHit *hotline.Hit // a hit that can still be adopted after it has left triage, or nil
	// Record returns the duties that a party owed us in a period. It may be nil.
	Record func(ctx context.Context, of hotline.Party, from, until hotline.Time) (*hotline.Record, error)
}

// ForInput fetches the material of a filled form.
func (s *Gatherer) ForInput(ctx context.Context, in *form.Input) (from history.Material, err error) {
	id, err := s.addSubject(ctx, &from, in.Form, in.Refers)
	if err == nil {
		id, err = s.addReferences(ctx, &from, in.Refers, id)
	}
	if err == nil {
		from.Case, err = s.CaseOf(ctx, id, from.Hit)
	}
	if err != nil {
		return from, err
	}
	if mayNeedOwners(in, &from) {
		from.Owners, from.OwnersErr = s.ReadAddressOwners(ctx)
	}
	switch {
	case len(in.Wrong) > 0:
		AddLists(ctx, s.Log, from.Case)
		from.Linked, err = s.LinkedHistories(ctx, from.Case)
	case in.Refers.Onward != "":
		if err = s.addOnward(ctx, &from, in.Refers.Onward); err == nil && in.Kind == hotline.KindInquiry {
			from.Further, _ = furtherFiles(ctx, s.Log, from.Earlier) // only a caution needs them
		}
	case asksFurtherAgain(in, from.Case):
		err = s.addRepeatedRequest(ctx, &from, in.To[0])
	case form.HasOutcomeWithResult(in.Outcomes, hotline.ResultRefused), form.HasOutcomeWithResult(in.Outcomes, hotline.ResultNotFound):
		from.PassBack, _, err = s.resultToPassBack(ctx, from.Subject.ID)
	case in.Kind == hotline.KindTally:
		_, _, _, from.Count, err = s.CountQuestion(ctx, from.Subject.ID.String())
	case in.Kind == hotline.KindQuestion:
		body, _ := in.Body(nil) // Parse has built it once
		from.Record, err = s.fetchRecord(ctx, body.(*hotline.Question))
	case in.Kind == hotline.KindAdmission:
		for _, e := range from.Case.Entries {
			if e.Statement == nil && err == nil { // the history of a large case lacks some
				e.Record, e.Statement, err = s.Conn.Find(ctx, e.ID.String())
			}
		}
	}
	return from, err
}

// mayNeedOwners reports whether the rows of a statement can depend on the lists of networks. Those
// of a detection do only if some must be cut.
func mayNeedOwners(in *form.Input, from *history.Material) bool {
	if in.Kind == hotline.KindDetection {
		return in.Rows+len(from.Case.Traffic.Rows) > hotline.MaxTrafficRows
	}
	return form.HasTrafficField(in.Kind) &&
		(in.Rows+len(in.Observations)+len(in.Targets) > 0 || from.Case.Partial || from.Case.MayNameVictims())
}

// ForQuestions fetches the material of a form that is still being filled in. For a form that needs
// no subject, r.Subject names the statement to reply to.
func (s *Gatherer) ForQuestions(ctx context.Context, f *form.Form, r form.References) (from history.Material, err error) {
	id, err := s.addSubject(ctx, &from, f, r)
	if err == nil && f.About == "" && from.Hit == nil && from.Report == nil && r.Subject != "" {
		v, st, body, failed := s.ReadNamed(ctx, r.Subject)
		if f.Kind == hotline.KindInquiry && fault.IsNotFound(failed) {
			_, failed = s.Hit(ctx, r.Subject) // most requests are about a hit
		}
		if st == nil {
			return from, failed
		}
		from.Subject, id = newEntry(v, st, body), st.InCase()
	}
	if err == nil && f.Kind == hotline.KindInquiry {
		if err = s.addOnward(ctx, &from, r.Onward); from.Onward != nil {
			// Or the form would default to the victim's case and party.
			from.Subject, id = nil, nil
		}
		if from.Hit != nil && len(from.Hit.SeenFrom()) == 0 { // only the lists can show whose it is
			from.Owners, from.OwnersErr = s.ReadAddressOwners(ctx)
		}
	}
	if err == nil && f.Kind == hotline.KindReply && len(from.Subject.Statement.Header.Requests) > 0 {
		_, from.PassBack, err = s.resultToPassBack(ctx, from.Subject.ID)
	}
	if err != nil {
		return from, err
	}
	id, _ = s.addReferences(ctx, &from, r, id) // ForInput refuses a wrong id, and names the cause
	from.Case, err = s.CaseOf(ctx, id, from.Hit)
	return from, err
}

// addSubject fetches the hit or the statement that a form is about, and returns its case or nil.
func (s *Gatherer) addSubject(ctx context.Context, from *history.Material, f *form.Form, r form.References) (in *hotline.CaseID, err error) {
	switch name := r.Subject; {
	case f.Kind == hotline.KindDetection:
		if name != "" {
			err = s.addHitToAdopt(ctx, from, name)
		}
	case f.Kind == hotline.KindInquiry && name != "":
		if from.Hit, err = s.Hit(ctx, name); fault.IsNotFound(err) {
			err = s.addReport(ctx, from, r) // not a hit, so name refers to a statement
		}
	case f.Kind == hotline.KindAssessment || f.To == form.Assessed:
		if _, in, err = s.FindCase(ctx, name); err == nil && f.Kind == hotline.KindAssessment {
			from.Subject, err = s.Entry(ctx, in.ID.String())
		}
	case f.About != "":
		if from.Subject, err = s.readSubject(ctx, f.Kind, name); err == nil {
			in = from.Subject.Statement.InCase()
		}
	}
	if err == nil && from.Hit != nil {
		from.HitEnds = slices.Concat(from.Hit.From, from.Hit.To)
		from.Hit, err = r.Ends.TurnHit(from.Hit)
	}
	return in, err
}

// addReport fetches the subject of an inquiry, if that is a third state's report, a reply that
// disowns the sources or part of a lost attack, and the officer has not put the inquiry into a
// case.
func (s *Gatherer) addReport(ctx context.Context, from *history.Material, r form.References) error {
	if r.Re+r.Case+r.Onward != "" || form.CheckID(r.Subject) != nil {
		return nil
	}
	e, err := s.Entry(ctx, form.StripPartyPrefix(r.Subject))
	if fault.IsSingleStatementError(err) || fault.IsNotFound(err) {
		return nil
	}
	if err != nil || e.Body == nil {
		return err
	}
	if e.Kind != hotline.KindThirdPartyReport && !Disowns(&e.Statement.Header) || e.From == s.Party() {
		if from.LostBy, err = s.whoHasLost(ctx, e); from.LostBy == "" {
			return err
		}
	}
	from.Report = e
	from.Owners, from.OwnersErr = s.ReadAddressOwners(ctx)
	from.Earlier, err = s.CaseOf(ctx, e.Statement.InCase(), nil)
	return err
}

// whoHasLost returns the party that we must ask anew about the attack whose sources a statement
// lists, or "".
func (s *Gatherer) whoHasLost(ctx context.Context, e *history.Entry) (hotline.Party, error) {
	v := s.Viewpoint()
	hasRecovered := func(p hotline.Party) bool { return p != v.Self && casefile.Recovery(v.Directories(p)) != nil }
	if !hasRecovered(e.From) && !slices.ContainsFunc(e.To, hasRecovered) {
		return "", nil
	}
	c, err := s.CaseOf(ctx, e.Statement.InCase(), nil)
	if err != nil {
		return "", err
	}
	for _, a := range c.File.AttacksFor(v, true) {
		if a.MustAskAnew(v.Self) && slices.Contains(a.Lists, c.File.Find(e.ID)) {
			return a.Other, nil
		}
	}
	return "", nil
}

// Disowns reports whether a statement answers a request to stop with "not our network".
func Disowns(h *hotline.Header) bool {
	return slices.Contains(h.Outcomes, hotline.Outcome{Request: hotline.RequestStop, Result: hotline.ResultNotOurs})
}

// readSubject reads the statement that one of kind k refers to, if the officer has given name.
func (s *Gatherer) readSubject(ctx context.Context, k hotline.Kind, name string) (*history.Entry, error) {
	read := s.ReadNamed
	if k == hotline.KindRetract {
		read = s.Read // never guess which statement of a case is to be taken back
	}
	v, st, body, err := read(ctx, form.StripPartyPrefix(name))
	if st != nil && st.Header.From == s.Party() {
		if request := history.ToAnswer(k, st.ID, &st.Header); request != st.ID {
			v, st, body, err = s.Read(ctx, request.String())
		}
	}
	if err != nil {
		return nil, err
	}
	if !form.IsFollowUp(k) || st.InCase() == nil || st.Header.From == s.Party() && len(st.Header.To) > 0 {
		return newEntry(v, st, body), nil
	}
	// The officer named the case by a statement that is not ours or has no addressees. Take the
	// report's addressees from our alert instead.
	c, err := s.CaseOf(ctx, st.InCase(), nil)
	if err != nil {
		return nil, err
	}
	if e := newEntry(v, st, body); k == hotline.KindSupplement && history.TurnedTo(c, e) != "" {
		return e, nil
	}
	alert, err := alertToFollow(c)
	if err != nil {
		return nil, err
	}
	return s.Entry(ctx, alert.ID.String())
}

// addReferences fetches the statement and the case that the officer has chosen. It returns their
// case, or else in.
func (s *Gatherer) addReferences(ctx context.Context, from *history.Material, r form.References,
	in *hotline.CaseID) (_ *hotline.CaseID, err error) {
	if r.Re != "" {
		if from.Re, err = s.Entry(ctx, r.Re); err != nil {
			return in, err
		}
		in = from.Re.Statement.InCase()
	}
	var named *hotline.CaseID
	if r.Case != "" {
		from.InCase, named, err = s.FindCase(ctx, r.Case)
	}
	return cmp.Or(named, in), err
}

// addOnward fetches the received inquiry, if any, that a form forwards. That is id, or else the one
// to which our reply, the form's subject, gave the result "leads on", as its author has corrected
// it.
func (s *Gatherer) addOnward(ctx context.Context, from *history.Material, id string) (err error) {
	e := from.Subject
	followsReply := id == "" && e != nil && e.Statement.Header.From == s.Party() &&
		form.HasOutcomeWithResult(e.Statement.Header.Outcomes, hotline.ResultLeadsOn)
	if followsReply {
		id = e.Statement.Header.Re.String()
	}
	if id == "" {
		return nil
	}
	if from.Onward, err = s.readInquiryToForward(ctx, id); err != nil {
		return err
	}
	q, err := s.ReadInquiry(ctx, from.Onward.ID)
	if err != nil {
		return err
	}
	from.Earlier, from.LeadsTo = q.Case, q.Progress()[0].LeadsTo
	if followsReply && from.LeadsTo == "" { // a later reply has passed the further state's answer back
		from.LeadsTo = hotline.AsReply(e.Body).LeadsTo
	}
	if current := q.Case.File.Current(q.Case.File.Find(q.ID)); followsReply && current != nil && current.ID != q.ID {
		from.Onward, err = s.readInquiryToForward(ctx, current.ID.String())
	}
	return err
}

// asksFurtherAgain reports whether a form is a request to stop in a case that forwards one, and
// leaves its observations to the desk.
func asksFurtherAgain(in *form.Input, c *history.Case) bool {
	hasOwnRows := in.Rows+len(in.Observations) > 0 || in.WholeBody || in.ReplaceObservations
	return slices.Contains(in.Requests, hotline.RequestStop) && len(in.To) == 1 && !hasOwnRows && c.Origin() != nil
}

// addRepeatedRequest fetches the victim's newest request to stop, if it came after our last one to
// a further state, and may be passed on.
func (s *Gatherer) addRepeatedRequest(ctx context.Context, from *history.Material, further hotline.Party) error {
	first, err := s.ReadInquiry(ctx, *from.Case.Origin())
	if fault.IsSingleStatementError(err) || fault.IsNotFound(err) {
		return nil
	} else if err != nil {
		return err
	}
	attack := first.Case.File.Between(first.Header.From, s.Party())
	theirs, ours := attack.Stop, from.Case.File.Between(s.Party(), further).Stop
	if !attack.GoesOn() || theirs == nil || ours == nil || theirs.Versions()[0].Index < ours.Versions()[0].Index {
		return nil
	}
	if q, ok := theirs.Body.(*hotline.Inquiry); ok && (q.PassOn || theirs.TLP.MayPassOn()) {
		from.Onward, from.Earlier = first.Case.Find(theirs.ID), first.Case
	}
	return nil
}

// resultToPassBack returns the reply to a received inquiry that passes a further party's result
// back. It is nil if we have not forwarded the inquiry, or a statement on the way cannot be read.
// proposed is what a form may propose of it: no result that is outdated or already passed back, and
// none for sources that are left to us.
func (s *Gatherer) resultToPassBack(ctx context.Context, id hotline.ID) (reply, proposed *history.ReplyState, err error) {
	v := s.Viewpoint()
	received, err := s.ReadInquiry(ctx, id)
	if err == nil {
		v.Linked, err = furtherFiles(ctx, s.Log, received.Case)
	}
	if fault.IsSingleStatementError(err) {
		return nil, nil, nil
	} else if err != nil {
		return nil, nil, err
	}
	f := received.Case.File
	for _, q := range f.RequestsOf(id, v.Self) {
		if q.Asked == v.Self {
			reply = history.ResultOfTrail(q, q.Forwarded(v))
		}
	}
	for _, step := range f.AllSteps(v) {
		if step.Do == casefile.PassBack && step.Form == hotline.KindReply && step.About.ID == id {
			proposed = history.ProposedReply(s.Territory().OwnStep(f, v, &step))
		}
	}
	return reply, proposed, nil
}

// LinkedHistories returns the cases that an inquiry ties to c. What cannot be read is marked
// as partial, which the check then says.
func (s *Gatherer) LinkedHistories(ctx context.Context, c *history.Case) (list []*history.Case, err error) {
	linked, err := s.LinkedCases(ctx, c)
	if fault.IsSingleStatementError(err) {
		return []*history.Case{history.Unread(hotline.CaseID{}, s.Party())}, nil
	}
	list = make([]*history.Case, len(linked))
	for i := 0; i < len(list) && err == nil; i++ {
		list[i], err = s.CaseOf(ctx, &linked[i].ID, nil)
	}
	return list, err
}

// alertToFollow returns our newest standing alert in a case. It refuses if our alerts went to
// different parties, because each may hold addresses that the others must not get.
func alertToFollow(c *history.Case) (*history.Entry, error) {
	var alerts []*history.Entry
	var choices []string
	for _, e := range slices.Backward(c.Alerts()) {
		if !slices.ContainsFunc(alerts, func(newer *history.Entry) bool { return slices.Equal(newer.To, e.To) }) {
			alerts, choices = append(alerts, e), append(choices, e.ID.Short()+" ("+prose.JoinParties(e.To)+")")
		}
	}
	switch len(alerts) {
	case 0:
		return nil, fault.Say(hotline.CodeReference, "hotline inbox --kind alert lists the alerts", "no-alert", "case", &c.ID)
	case 1:
		return alerts[0], nil
	}
	return nil, fault.Say(hotline.CodeReference, "give the id of one in place of the case: hotline show ID prints it",
		"several-alerts", "list", strings.Join(choices, ", "))
}

// readInquiryToForward reads a received inquiry, and refuses it if its TLP label forbids
// forwarding.
func (s *Gatherer) readInquiryToForward(ctx context.Context, id string) (*history.Entry, error) {
	v, st, body, err := s.Read(ctx, form.StripPartyPrefix(form.PlainID(id)))
	if err != nil {
		return nil, err
	}
	q, ok := body.(*hotline.Inquiry)
	if !ok || st.Header.From == s.Party() {
		return nil, fault.WithHint(fault.SayWrong(schema.Onward, "not-onward", "id", st.ID.Short()),
			"hotline inbox --kind inquiry lists the inquiries")
	}
	if !st.Header.TLP.MayPassOn() && !q.PassOn { // a signed inquiry always has a label
		return nil, fault.Say(hotline.CodeReference, "hotline send text asks "+string(st.Header.From)+" for permission",
			"onward-label", "label", st.Header.TLP.String())
	}
	return newEntry(v, st, body), nil
}

// RecordPeriod is the default period, in milliseconds, that a question's record of a party's duties
// covers.
const RecordPeriod = 90 * 86400_000

// fetchRecord returns, for a question about a party's repeated lapses, the record of that party's
// duties from our log. Otherwise it returns nil. The ledger forgets what is settled, so the record
// comes from an audit on this machine.
func (s *Gatherer) fetchRecord(ctx context.Context, q *hotline.Question) (*hotline.Record, error) {
	if q.Matter != hotline.RepeatedLapses || len(q.Concerned) != 1 || s.Record == nil ||
		q.Record != nil && len(q.Record.Duties) > 0 {
		return nil, nil
	}
	until := s.Time()
	from := until - RecordPeriod
	if q.Record != nil {
		from = q.Record.From
	}
	if from >= until {
		return nil, fault.SayWrong(schema.Record, "future", "time", prose.Clock(from))
	}
	return s.Record(ctx, q.Concerned[0], from, until)
}

// ForWord fetches the statement that a victim's word on the traffic is about, and its case. If id
// names a reply, that is the inquiry, and replier is the party that has replied.
func (s *Gatherer) ForWord(ctx context.Context, id string) (from history.Material, replier hotline.Party, err error) {
	_, st, err := s.FindNamed(ctx, id)
	if err == nil && st.Header.Kind == hotline.KindReply {
		replier = st.Header.From
		_, st, err = s.Conn.Find(ctx, st.Header.Re.String())
	}
	if err != nil {
		return from, "", err
	}
	from.InCase = st
	from.Case, err = s.CaseOf(ctx, st.InCase(), nil)
	return from, replier, err
}

// CaseAskingToStop returns the case in which we already ask a party to stop one of some sources, and
// that attack goes on. It returns nil if there is none, or the log cannot be read.
func (s *Gatherer) CaseAskingToStop(ctx context.Context, p hotline.Party, status hotline.Status, sources []string) *hotline.CaseID {
	ours, _ := OpenNewest(ctx, s.Log, oursRequest(hotline.KindInquiry, s.Time()-RecentSpan))
	var cases []hotline.CaseID
	for _, e := range ours {
		if e.Status == status && e.Case != nil && slices.Contains(e.To, p) {
			cases = append(cases, *e.Case)
		}
	}
	for _, id := range seq.Unique(cases) {
		c, err := s.History(ctx, id)
		if err != nil {
			return nil
		}
		for _, a := range c.File.AttacksFor(s.Viewpoint(), true) {
			isOpen := a.GoesOn() && a.Stop != nil && !a.PassedOn && !a.MustAskAnew(s.Party())
			if isOpen && a.Other == p && seq.Overlap(a.Sources(), sources) {
				return &id
			}
		}
	}
	return nil
}
