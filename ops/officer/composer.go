package officer

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/schema"
	"example.org/hotline/ops/officer/internal/history"
	"example.org/hotline/ops/officer/internal/plan"
	"example.org/hotline/ops/officer/internal/policy"
	"example.org/hotline/ops/officer/view"
)

// Composer turns an officer's answers into unsigned statements. It has no key.
type Composer struct {
	Profile
	conn   *Connection
	reader *Reader
	record func(ctx context.Context, of hotline.Party, from, until hotline.Time) (*hotline.Record, error)

	fallbackHit *hotline.Hit  // see WithFallbackHit
	fetched     *history.Case // a case that need not be fetched again, or nil
}

// Check refuses answers that could never make a valid statement. It needs neither key nor network.
func (f *Form) Check(subjectID string, a Answers) error {
	a, err := a.normalized()
	if err != nil {
		return err
	}
	if err := a.checkTraffic(); err != nil {
		return err
	}
	a = f.withAnswersFromOutcomes(a)
	switch {
	case f.Kind == hotline.KindDetection && subjectID == "" && a.Text("text") == "" && a.Text("observation") == "":
		return SayWrong("", "no-observation")
	case f.Kind == hotline.KindInquiry && subjectID+a.Text("onward") != "" && a.Text("to") == "":
		// FillDefaultAnswers will take the addressee from the hit or from our reply, so a missing
		// one is no error yet.
		return f.setRequestedActionCodes(new(Message), a)
	}
	if f.Kind == hotline.KindHandover && (a.Text("case") == "") != (a.Text("seat") == "") {
		missing := "case"
		if a.Text("seat") == "" {
			missing = "seat"
		}
		return SayWrong(missing, "case-and-seat")
	}
	if err := f.fillHeader(new(Message), a); err != nil {
		return err
	}
	if f.Kind == hotline.KindAssessment {
		if err := checkAnswersFitVerdict(a); err != nil {
			return err
		}
	}
	body, err := f.bodyFromAnswers(a, nil)
	if err == nil && f.Kind == hotline.KindText && view.TextOf(body) == "" {
		return SayWrong("text", "no-words")
	}
	return err
}

// fieldsRequiredIfNotifiable lists the form fields describing the incident that a NOTIFIABLE
// verdict requires.
var fieldsRequiredIfNotifiable = slices.Clip(flagsWhere(func(f *schema.Field) bool { return f.Decisive }))

// checkAnswersFitVerdict refuses a NOTIFIABLE assessment that lacks a required answer, and a
// BELOW-THRESHOLD one that names parties to notify.
func checkAnswersFitVerdict(a Answers) error {
	if strings.EqualFold(a.Text("verdict"), verdictWords[hotline.BelowThreshold-1]) {
		if len(a["notify"]) > 0 {
			return SayWrong("notify", "notifies-none")
		}
		return nil
	}
	var missing []codebook.Key
	for _, name := range append(fieldsRequiredIfNotifiable, "notify") {
		if a.Text(name) == "" {
			missing = append(missing, codebook.Key("label."+name))
		}
	}
	if len(missing) > 0 {
		return SayWrong("", "notifiable-needs", "list", missing)
	}
	return nil
}

// newMessage returns a message of the form's kind with the default status and precedence.
func (f *Form) newMessage() *Message {
	return &Message{Kind: f.Kind, Status: hotline.Actual, Precedence: hotline.Priority}
}

// Fill makes the message of a form. subjectID names the statement, case or hit that the form is
// about.
func (s *Composer) Fill(ctx context.Context, f *Form, subjectID string, a Answers) (*Message, error) {
	m, err := s.fill(ctx, f, subjectID, a)
	if err != nil {
		return m, err
	}
	_, err = s.Check(ctx, m) // which gives the message its final label
	return m, err
}

// fill is Fill without the check before signing.
func (s *Composer) fill(ctx context.Context, f *Form, subjectID string, a Answers) (*Message, error) {
	a, err := a.normalized()
	if err != nil {
		return nil, err
	}
	if err := cmp.Or(f.Check(subjectID, a), s.checkSuiteAllowsRequests(f, a)); err != nil {
		return nil, err
	}
	f, a = f.explanationFormIfRequested(a), f.withAnswersFromOutcomes(a)
	m := f.newMessage()
	m.chosenTLP = a.chosenTLP()
	subject, err := s.copyHeaderFromSubject(ctx, f, m, subjectID)
	if err != nil {
		return nil, err
	}
	if err := s.resolveReferences(ctx, m, a); err != nil {
		return nil, err
	}
	if err := s.inheritStrictestTLP(ctx, m); err != nil {
		return nil, err
	}
	if a.Text("request") != "" {
		m.followCase()
	}
	labels := m.allowedTLPLabels()
	if err := errors.Join(f.fillHeader(m, a), a.checkTimes(s.Time())); err != nil {
		return nil, err
	}
	if m.asked != nil && m.Status != m.askedStatus {
		m.addRemark("adopted-status", "status", m.askedStatus.String(), "own", m.Status.String())
	}
	if int(m.TLP) > len(labels) {
		return nil, invalidChoiceError("tlp", a.Text("tlp"), labels)
	}
	if a.Text("tlp") != "" {
		m.defaultTLP = 0
	}
	s.expandEverybodyToParties(m)
	m.dropAlreadyNotified()
	if len(uniqueSortedParties(m.Notify)) > hotline.MaxAddressees && s.Convention().Suite < hotline.Suite2 {
		return nil, SayWrong("notify", "many-named", "most", hotline.MaxAddressees)
	}
	if m.Cosigner, err = s.findCosigner(a.Text("releaser")); err != nil {
		return nil, err
	}
	if err := s.requireSecondOfficer(m); err != nil {
		return nil, err
	}
	if f.Kind == hotline.KindAssessment {
		if err := s.fillDecisionAnswers(m, a); err != nil {
			return nil, err
		}
	}
	return s.fillBody(ctx, f, m, subjectID, a, subject)
}

// fillBody adds the body to a message whose header is complete. subject is the body of the
// statement that the form refers to, or is nil.
func (s *Composer) fillBody(ctx context.Context, f *Form, m *Message, subjectID string, a Answers,
	subject hotline.Body) (*Message, error) {
	if m.Kind == hotline.KindAlert {
		subject = plan.AlertSource(m.known.Case, m.To, subject)
	}
	a, subject, err := m.takeOutValues(a, subject)
	if err == nil {
		err = s.searchLinkedCases(ctx, m)
	}
	if err != nil {
		return nil, err
	}
	if m.Body, err = f.bodyFromAnswers(a, subject); err != nil {
		return nil, err
	}
	if err := s.fillSuite3IncidentFields(m, a); err != nil {
		return nil, err
	}
	if err := m.attachFile(a); err != nil {
		return nil, err
	}
	if err := s.addDerivedBodyFields(ctx, m, subject); err != nil {
		return nil, err
	}
	if b, ok := m.Body.(*hotline.Admission); ok && b.Validate() == nil {
		if err := s.addAdviserAndExcerpts(ctx, m, b, a); err != nil {
			return nil, err
		}
	}
	m.appendTruncationNote()
	if err := s.attachObservedTraffic(ctx, f, m, subjectID, a, subject); err != nil {
		return nil, err
	}
	m.readTypedMarks(a)
	if err := s.completeInquiryOrReply(ctx, m, a); err != nil {
		return nil, err
	}
	if d, ok := m.Body.(*hotline.Detection); ok {
		d.Hit = m.Hit
	}
	if err := m.Body.Validate(); err != nil {
		return nil, f.findInvalidAnswer(a, subject, err)
	}
	if m.Kind == hotline.KindDetection {
		return m, s.setDetectionTime(m, a)
	}
	if err := checkEventStateGiven(m, a, subject); err != nil {
		return nil, err
	}
	return m, nil
}

// findInvalidAnswer finds the field responsible for an invalid body: one without which the body is
// valid, or else one whose removal changes the error, or else a required one that is missing.
func (f *Form) findInvalidAnswer(a Answers, referencedBody hotline.Body, validationErr error) error {
	failure := invalidBodyFailure(validationErr)
	if a.Text("body") != "" {
		return failure
	}
	var suspect, missing string
	for _, field := range f.Fields() {
		// Outside a progress report, a missing "state" (whether the incident is ongoing) is left to
		// checkEventStateGiven.
		inFacts := field.Name == "state" && f.Kind != hotline.KindProgress
		if a.Text(field.Name) == "" && !inFacts && isFieldRequired(f.Kind, field.Name) {
			missing = cmp.Or(missing, field.Name)
		}
		if a.Text(field.Name) == "" || !field.Body {
			continue
		}
		rest := maps.Clone(a)
		delete(rest, field.Name)
		b, err := f.bodyFromAnswers(rest, referencedBody)
		if err == nil {
			err = b.Validate()
		}
		if err == nil {
			suspect = field.Name
			break
		} else if err.Error() != validationErr.Error() {
			suspect = cmp.Or(suspect, field.Name)
		}
	}
	if suspect != "" {
		failure.setInvalidField(suspect, a[suspect])
	} else if missing != "" {
		failure.Field, failure.name, failure.plain = missing, "needed", true
	}
	return failure
}

// copyHeaderFromSubject copies case, status, precedence and addressees from the form's subject into
// m, and returns the subject's body.
func (s *Composer) copyHeaderFromSubject(ctx context.Context, f *Form, m *Message,
	hitOrStatementID string) (referencedBody hotline.Body, _ error) {
	switch {
	case f.Kind == hotline.KindDetection:
		m.Precedence = hotline.Immediate
		if hitOrStatementID == "" {
			return nil, nil
		}
		var err error
		if m.Hit, err = s.reader.Hit(ctx, hitOrStatementID); isNotFound(err) {
			if other := s.adoptInquiry(ctx, m, hitOrStatementID); !isNotFound(other) {
				err = other
			} else if first := s.reader.checkHitNotAdopted(ctx, hitOrStatementID); first != nil {
				err = first
			} else if s.fallbackHitHasPrefix(hitOrStatementID) {
				kept := *s.fallbackHit
				m.Hit, err = &kept, nil
				s.reader.inheritTLPFromDetections(ctx, m.Hit)
			}
		} else if err == nil {
			s.reader.inheritTLPFromDetections(ctx, m.Hit)
		}
		return nil, err
	case f.Kind == hotline.KindInquiry && hitOrStatementID != "":
		var err error
		if m.Hit, err = s.reader.Hit(ctx, hitOrStatementID); isNotFound(err) {
			return nil, nil // not a hit, so subjectID refers to a statement
		}
		return nil, err
	case f.Kind == hotline.KindAssessment:
		_, in, err := s.reader.FindCase(ctx, hitOrStatementID)
		if err != nil {
			return nil, err
		}
		_, opening, err := s.conn.Find(ctx, in.ID.String())
		if err != nil {
			return nil, err
		}
		m.Status, m.Precedence, m.Case, m.Re, m.Assessed = opening.Header.Status, opening.Header.Precedence,
			in, &in.ID, s.Time()
		return nil, nil
	case f.To == Assessed:
		return s.inheritFromAssessment(ctx, m, hitOrStatementID)
	case f.About == "":
		return nil, nil
	}
	return s.copyHeaderFromStatement(ctx, f, m, hitOrStatementID)
}

// copyHeaderFromStatement is copyHeaderFromSubject for a form whose subject is one statement.
func (s *Composer) copyHeaderFromStatement(ctx context.Context, f *Form, m *Message,
	referencedID string) (referencedBody hotline.Body, err error) {
	v, st, body, err := s.reader.Read(ctx, stripPartyPrefix(referencedID))
	if st != nil && st.Header.From == s.Party() {
		if request := policy.ToAnswer(f.Kind, st.ID, &st.Header); request != st.ID {
			v, st, body, err = s.reader.Read(ctx, request.String())
		}
	}
	if err == nil && isFollowUp(f.Kind) && st.InCase() != nil &&
		(st.Header.From != s.Party() || len(st.Header.To) == 0) {
		// The officer named the case by a statement that is not ours or has no addressees. Take the
		// report's addressees from our alert instead.
		m.Case = st.InCase()
		v, st, body, err = s.readAlertToFollow(ctx, m)
	}
	if err != nil {
		return nil, err
	}
	h := &st.Header
	if err := f.checkOwnSubject(st, &v.Item, h.From == s.Party()); err != nil {
		return nil, err
	}
	m.Re, m.Case, m.Status, m.Precedence, m.TLP = &st.ID, st.InCase(), h.Status,
		hotline.UsualPrecedence(f.Kind, h.Precedence), st.Label()
	if h.From != s.Party() && view.FactsOf(body) != nil {
		body = nil // never inherit another party's facts
	}
	switch f.To {
	case Same:
		m.To = s.FilterAddressable(h.To)
	case Sender:
		m.To = []hotline.Party{h.From}
	case Everyone:
		if f.Kind == hotline.KindPosition && h.Kind != hotline.KindQuestion {
			return nil, Say(hotline.CodeReference, "hotline question list lists the questions",
				"no-question", "id", st.ID.Short(), "kind", h.Kind)
		}
		m.To = s.FilterAddressable(slices.DeleteFunc(append(slices.Clone(h.To), h.From),
			func(p hotline.Party) bool { return p == s.Party() || s.Convention().IsAdviser(p) }))
		if f.Kind == hotline.KindPosition && h.Digest != nil && h.From != s.Party() {
			// A position on a question to all goes to the asker alone (SPEC §4.46).
			m.To = []hotline.Party{h.From}
		}
	case OwnLog:
		if err := m.chooseLateDuty(v.Late); err != nil {
			return nil, err
		}
	}
	if isFollowUp(f.Kind) && m.Case != nil {
		return s.inheritTold(ctx, m, body)
	}
	return body, nil
}

// readAlertToFollow reads the alert that a follow-up in m's case is about.
func (s *Composer) readAlertToFollow(ctx context.Context,
	m *Message) (*desk.ShowView, *hotline.Statement, hotline.Body, error) {
	c, err := s.caseOf(ctx, m)
	if err != nil {
		return nil, nil, nil, err
	}
	alert, err := alertToFollow(c)
	if err != nil {
		return nil, nil, nil, err
	}
	return s.reader.Read(ctx, alert.ID.String())
}

// chooseLateDuty selects the overdue duty that m gives a reason for: the first one about m.Re that
// has no reason yet. An explanation, which goes to another party, needs a duty towards that party,
// and may repeat a reason.
func (m *Message) chooseLateDuty(list []desk.LateView) error {
	tells, id := m.Kind == hotline.KindExplanation, m.Re.Short()
	list = slices.DeleteFunc(slices.Clone(list), func(l desk.LateView) bool {
		return l.Subject != *m.Re || tells && (!l.Class.Recorded() || l.Peer == "")
	})
	i := slices.IndexFunc(list, func(l desk.LateView) bool { return l.Reason == "" })
	switch {
	case tells && len(list) == 0:
		return Say(hotline.CodeNotOwed, "hotline show "+id+" lists the overdue duties", "nobody-to-tell", "id", id)
	case tells:
		i = max(i, 0)
		m.To, m.Duty = []hotline.Party{list[i].Peer}, list[i].Class
	case i < 0:
		return Say(hotline.CodeNotOwed, "hotline show "+id+" lists the overdue duties", "no-overdue", "id", id)
	}
	m.Cause = list[i].Entry + 1
	return nil
}

// inheritFromAssessment fills the header of an alert from the newest NOTIFIABLE assessment of a
// case, and returns that assessment's body. The addressees are all parties that are to be notified.
func (s *Composer) inheritFromAssessment(ctx context.Context, m *Message, name string) (_ hotline.Body, err error) {
	if _, m.Case, err = s.reader.FindCase(ctx, name); err != nil {
		return nil, err
	}
	c, err := s.caseOf(ctx, m)
	if err != nil {
		return nil, err
	}
	list := slices.DeleteFunc(c.Ours(hotline.KindAssessment),
		func(e *history.Entry) bool { return e.Verdict != hotline.Notifiable })
	if len(list) == 0 {
		return nil, Say(hotline.CodeNotOwed, "hotline assess "+c.ID.ID.Short()+" judges the case",
			"no-assessment", "case", m.Case)
	}
	e, opening := list[len(list)-1], c.Find(c.ID.ID)
	if view.FactsOf(e.Body) == nil || opening == nil || opening.Statement == nil {
		return nil, Say(hotline.CodeUnreadable, "hotline show "+e.ID.Short()+" says why",
			"unread-assessment", "id", e.ID.Short())
	}
	h := &e.Statement.Header
	m.Status, m.Precedence, m.Re, m.Detected, m.Assessed = h.Status, h.Precedence, &e.ID,
		opening.Statement.Header.Detected, h.Assessed
	if m.To = c.Notified(); len(m.To) == 0 {
		m.To = h.Notify // the ledger decides whether the case needs a new assessment first
	}
	return e.Body, nil
}

// dropAlreadyNotified removes, from an assessment that notifies "all", the parties named by earlier
// assessments of the case, unless that would leave none.
func (m *Message) dropAlreadyNotified() {
	if others := subtractParties(m.Notify, m.known.Case.Notified()); m.toAll && len(others) > 0 {
		m.Notify = others
	}
}

// resolveReferences looks up the answers "re" and "case" and sets them in m. The message inherits
// the status of the case, or else of the answered statement.
func (s *Composer) resolveReferences(ctx context.Context, m *Message, a Answers) error {
	if re := a.Text("re"); re != "" {
		_, st, err := s.conn.Find(ctx, re)
		if err != nil {
			return err
		}
		m.Re, m.Case, m.Status = &st.ID, st.InCase(), st.Header.Status
	}
	if name := a.Text("case"); name != "" {
		st, in, err := s.reader.FindCase(ctx, name)
		if err != nil {
			return err
		}
		m.Case, m.Status = in, st.Header.Status
	}
	return nil
}

// fillHeader sets the header fields of m from the answers.
func (f *Form) fillHeader(m *Message, a Answers) (err error) {
	if err := f.setRequestedActionCodes(m, a); err != nil {
		return err
	}
	rules := f.Kind.Rules()
	if len(a["to"]) > 0 || f.To == Chosen {
		if m.To, err = a.parseParties("to"); err != nil {
			return err
		}
		if len(m.To) == 0 {
			return SayWrong("to", "no-addressee")
		}
	}
	if rules.Reason == hotline.Must {
		list := reasonChoices(f.Kind)
		if m.Reason = hotline.Code(a.Text("reason")); !slices.Contains(list, string(m.Reason)) {
			return invalidChoiceError("reason", string(m.Reason), list)
		}
	}
	if rules.Dispositions != nil {
		n, err := parseNamedCode("disposition", a.Text("disposition"), dispositionChoices(rules))
		if err != nil {
			return err
		}
		m.Disposition = rules.Dispositions[n-1]
	}
	if f.Kind == hotline.KindAssessment {
		verdict, err := parseNamedCode("verdict", a.Text("verdict"), verdictWords)
		if err != nil {
			return err
		}
		m.Verdict = hotline.Verdict(verdict)
	}
	m.Notify, err = a.parseParties("notify")
	return errors.Join(err, parseCodeInto(a, "status", statusWords, &m.Status),
		parseCodeInto(a, "precedence", precedenceWords, &m.Precedence), parseCodeInto(a, "seat", seatWords, &m.Seats),
		a.parseTLPInto(&m.TLP))
}

// requireSecondOfficer refuses a message that needs a second officer and names none.
func (s *Composer) requireSecondOfficer(m *Message) error {
	rules := m.Kind.Rules()
	if m.Cosigner != nil || len(rules.Authors) < 2 || rules.OneOfficer != nil && m.Status != hotline.Actual {
		return nil
	}
	if m.Kind != hotline.KindAlert {
		return Say(hotline.CodeMissingAuthor, secondOfficer, "two-officers", "kind", m.Kind)
	}
	if m.Precedence == hotline.Flash && s.Self.Has(hotline.Releaser) && s.Convention().Terms.OneOfficer {
		return nil
	}
	return Say(hotline.CodeMissingAuthor, secondOfficer, "alert-officers")
}

// fillDecisionAnswers copies into m the officer's answers to the convention's decision questions,
// and the chosen entry, if any, of its list of events that must always be notified.
func (s *Composer) fillDecisionAnswers(m *Message, a Answers) error {
	c := s.Convention()
	if item := a.Text("always"); item != "" {
		i := slices.Index(c.Always, item)
		if i < 0 {
			return invalidChoiceError("always", item, c.Always)
		}
		m.Always = uint64(i) + 1
	}
	given := a["answer"]
	if len(given) != len(c.Questions) {
		var list strings.Builder
		for i, q := range c.Questions {
			fmt.Fprintf(&list, " (%d) %s", i+1, q)
		}
		return SayWrong("answer", "answers-needed", "count", len(given), "questions", len(c.Questions),
			"list", strings.TrimSpace(list.String()))
	}
	for _, text := range given {
		n, err := parseNamedCode("answer", text, []string{"yes", "no"})
		if err != nil {
			return err
		}
		m.Answers = append(m.Answers, n == 1)
	}
	return nil
}

// setDetectionTime sets the time of a detection: the given one, or else the earliest of the hit's
// first event, the observations and now.
func (s *Composer) setDetectionTime(m *Message, a Answers) (err error) {
	m.Detected = s.Time()
	if m.Hit != nil && m.Hit.First > 0 {
		m.Detected = min(hotline.Time(m.Hit.First), m.Detected) // the sensor's clock may be ahead
	}
	for _, row := range hotline.TrafficOf(m.Body).Rows {
		m.Detected = min(row.First, m.Detected)
	}
	if a.Text("detected") == "" {
		const day = 24 * 3600_000
		if s.Time()-m.Detected > day {
			m.addRemark("first-sight-old", "time", view.Clock(m.Detected))
		}
		return nil
	}
	m.Detected, err = a.parseTime("detected")
	return err
}

// Acknowledge builds the acknowledgement of a received statement, on behalf of those of this
// officer's seats that still owe one.
func (s *Composer) Acknowledge(v *desk.ShowView, st *hotline.Statement, note *hotline.Note) (*Message, error) {
	h := &st.Header
	if v.Item.Direction != desk.Received || v.Item.Code != "" {
		return nil, Say(hotline.CodeNotOwed, "hotline ack offers the statements that wait", "not-accepted",
			"kind", h.Kind, "id", st.ID.Short())
	}
	if v.Item.Ack != nil && v.Item.Ack.Acknowledged {
		next := "nothing more is to be done"
		if s.Offline() {
			next = fmt.Sprintf("hotline envelope write %s DIR writes the file again", h.From)
		}
		return nil, Say(hotline.CodeNotOwed, next, "acknowledged-already", "kind", h.Kind, "id", st.ID.Short())
	}
	seats := s.Self.Among(h.Seats)
	if v.Item.Ack != nil && v.Item.Ack.Seats != 0 {
		if seats = s.Self.Among(v.Item.Ack.Seats); seats == 0 {
			return nil, Say(hotline.CodeRole, "hotline documents lists the officers with their seats",
				"other-seat", "seat", codebook.Key("seat."+v.Item.Ack.Seats.String()), "officer", s.Self.Name)
		}
	}
	// Without a note it says nothing of ours, and keeps the statement's label. Check narrows that
	// of a note.
	return &Message{Kind: hotline.KindAcknowledgement, Seats: seats, Status: h.Status, Precedence: h.Precedence,
		TLP: st.Label(), defaultTLP: st.Label(), To: []hotline.Party{h.From}, Case: st.InCase(),
		Re: &st.ID, Body: note}, nil
}

// findCosigner finds the officer who signs after this one, by name. It returns nil for no name.
func (s *Composer) findCosigner(name string) (*hotline.Officer, error) {
	if name == "" {
		return nil, nil
	}
	own := s.Directory()
	switch o := own.OfficerByName(name); {
	case o == nil:
		return nil, Say(hotline.CodeUnknownKey, "hotline documents lists the names", "no-officer",
			"number", own.Number, "party", own.Party, "officer", name)
	case o.Name == s.Self.Name:
		return nil, Say(hotline.CodeSameOfficer, secondOfficer, "signs-already", "officer", name)
	default:
		return o, nil
	}
}
