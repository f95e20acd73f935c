// Package compose decides what a new statement says. Start at [Composer.Compose], which takes a
// parsed form and the material that was fetched for it, and returns a [Message]. The package is
// pure: it has no connection, and is given the time and its randomness.
//
//	compose.go      the header and the body; inquiry.go, question.go and admission.go add to them
//	rows.go         the observed traffic; audience.go says which rows go to which reader
//	redact.go       hides targets in texts; withhold.go takes out restricted values
//	correction*.go  what a follow-up inherits, what a correction retracts, and its words
//	lists.go        the list that follows a flood's sample, with relisting.go
//	remarks.go      what the author must know about the result
//	draft.go        the drafts that wait for a second officer
package compose

import (
	"cmp"
	"fmt"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/schema"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/form"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/home"
	"example.org/hotline/ops/officer/seq"
	"example.org/hotline/ops/sensor"
)

// Composer makes the messages of one officer at one instant.
type Composer struct {
	home.Profile
	From history.Material
	Salt hotline.ID  // random, for a question to all
	Warn func(error) // is told which parties are left out
}

// NewMessage returns a message of the form's kind with the default status and precedence.
func NewMessage(f *form.Form) *Message {
	return &Message{Kind: f.Kind, Status: hotline.Actual, Precedence: hotline.Priority}
}

// Compose returns the message of a form.
func (s *Composer) Compose(in *form.Input) (*Message, error) {
	m, subject, err := s.CopyHeaderFromSubject(in.Form, in.TLP)
	if err != nil {
		return nil, err
	}
	if s.JoinCase(m); len(in.Requests) > 0 {
		FollowCase(m)
	}
	if labels := AllowedTLPLabels(m); int(in.TLP) > len(labels) {
		return nil, fault.InvalidChoice(schema.TLP, history.TLPWords[in.TLP-1], labels)
	}
	inherited := m.Status
	if m.take(in); m.asked != nil && m.Status != inherited {
		m.addRemark("adopted-status", "status", inherited.String(), "own", m.Status.String())
	}
	s.ExpandEverybodyToParties(m)
	m.dropAlreadyNotified()
	if len(history.SortedParties(m.Notify)) > hotline.MaxAddressees && s.Convention().Suite < hotline.Suite2 {
		return nil, fault.SayWrong(schema.Notify, "many-named", "most", hotline.MaxAddressees)
	}
	if m.Cosigner, err = s.findCosigner(in.Releaser); err != nil {
		return nil, err
	}
	if len(in.Wrong) > 0 && len(m.Kind.Rules().Authors) == 1 {
		err = s.leaveCosignerToRetractions(m)
	}
	if err := cmp.Or(err, s.RequireSecondOfficer(m)); err != nil {
		return nil, err
	}
	if err := s.fillBody(m, in, subject); err != nil {
		return nil, err
	}
	return m, nil
}

// take puts the officer's choices over what m has inherited.
func (m *Message) take(in *form.Input) {
	if in.To != nil {
		m.To = slices.Clone(in.To)
	}
	if in.TLP != 0 {
		m.TLP, m.defaultTLP = in.TLP, 0
	} else {
		m.setDefaultTLP(hotline.StrictestTLP(m.TLP, in.Quoted))
	}
	m.Status, m.Precedence = cmp.Or(in.Status, m.Status), cmp.Or(in.Precedence, m.Precedence)
	m.Notify, m.Verdict, m.Answers, m.Always = in.Notify, in.Verdict, in.Answers, in.Always
	m.Seats, m.Reason, m.Disposition = in.Seats, in.Reason, in.Disposition
	m.Requests, m.Outcomes, m.Confirms = in.Requests, in.Outcomes, in.Confirms
	m.File, m.typedMarks, m.quoted = in.Attached, in.Marks, in.Quoted
}

// fillBody adds the body to a message whose header is complete. subject is the body of the
// statement that the form refers to, or is nil.
func (s *Composer) fillBody(m *Message, in *form.Input, subject hotline.Body) error {
	if m.Kind == hotline.KindAlert {
		subject = alertSource(m.known.Case, m.To, subject)
	}
	in, subject, err := m.takeOutValues(in, subject)
	if err != nil {
		return err
	}
	s.searchLinkedCases(m)
	if m.Body, err = in.Body(subject); err != nil {
		return err
	}
	if err := s.addDerivedBodyFields(m, in, subject); err != nil {
		return err
	}
	s.noteTyped(m, in, subject)
	m.appendTruncationNote()
	if err := s.attachObservedTraffic(m, in, subject); err != nil {
		return err
	}
	if err := s.completeInquiryOrReply(m, in); err != nil {
		return err
	}
	m.addDisputedRemark()
	if d, ok := m.Body.(*hotline.Detection); ok {
		if d.Hit, m.Detected = m.Hit.Portable(), in.Detected; m.Detected == 0 {
			s.setDetectionTime(m)
		}
	}
	return in.Validate(m.Body, subject)
}

// CopyHeaderFromSubject returns a message with the case, status, precedence and addressees of the
// form's subject, and the body whose facts it inherits. chosen is the officer's label, or zero.
func (s *Composer) CopyHeaderFromSubject(f *form.Form, chosen hotline.TLP) (m *Message, subject hotline.Body, err error) {
	m = NewMessage(f)
	m.Hit, m.known = s.From.Hit, &history.Known{Case: s.From.Case}
	if asked := s.From.Onward; asked != nil {
		m.Status = asked.Statement.Header.Status
	}
	switch e := s.From.Subject; {
	case f.Kind == hotline.KindDetection:
		if m.Precedence = hotline.Immediate; e != nil {
			h := &e.Statement.Header
			m.asked, m.Status, m.TLP = e.Body, h.Status, hotline.StrictestTLP(h.TLP, hotline.TLPAmber)
		}
	case s.From.Report != nil:
		// The link keeps the report's values its author's, although the request has a case of its
		// own.
		m.known.LinkTrail(s.From.Earlier)
		m.Status, m.TLP = s.From.Report.Status, s.From.Report.Label()
		m.Precedence = hotline.Immediate
		for _, e := range s.From.Copied() {
			m.TLP, m.Precedence = hotline.StrictestTLP(m.TLP, e.Label()), min(m.Precedence, e.Precedence)
		}
	case f.Kind == hotline.KindAssessment:
		h := &e.Statement.Header
		m.Status, m.Precedence, m.Assessed = h.Status, h.Precedence, s.Time()
		m.Case, m.Re = new(s.From.Case.ID), new(s.From.Case.ID.ID)
	case f.To == form.Assessed:
		subject, err = m.inheritFromAssessment()
		m.To = s.FilterAddressable(m.To)
	case f.About != "":
		if subject, err = s.copyHeaderFromStatement(f, m, e); form.IsFollowUp(f.Kind) && m.Case != nil {
			subject = m.inheritTold(chosen, subject)
		}
	}
	return m, subject, err
}

// JoinCase gives m the statement and the case that the officer has chosen, if any, with their
// status. It then sets the default label.
func (s *Composer) JoinCase(m *Message) {
	if e := s.From.Re; e != nil {
		m.Re, m.Case, m.Status = &e.ID, e.Statement.InCase(), e.Statement.Header.Status
	}
	if st := s.From.InCase; st != nil {
		m.Case, m.Status = st.InCase(), st.Header.Status
	}
	s.inheritStrictestTLP(m)
}

// copyHeaderFromStatement is CopyHeaderFromSubject for a form whose subject is one statement.
func (s *Composer) copyHeaderFromStatement(f *form.Form, m *Message, e *history.Entry) (hotline.Body, error) {
	v, st, h, body := e.Record, e.Statement, &e.Statement.Header, e.Body
	if err := form.CheckOwnSubject(f, st, &v.Item, h.From == s.Party()); err != nil {
		return nil, err
	}
	m.Re, m.Case, m.Status, m.Precedence, m.TLP = &st.ID, st.InCase(), h.Status,
		hotline.UsualPrecedence(f.Kind, h.Precedence), st.Label()
	if h.From != s.Party() && history.FactsOf(body) != nil {
		body = nil // never inherit another party's facts
	}
	switch f.To {
	case form.Same:
		m.To = s.FilterAddressable(h.To)
	case form.Sender:
		m.To = []hotline.Party{h.From}
	case form.Everyone:
		if f.Kind == hotline.KindPosition && h.Kind != hotline.KindQuestion {
			return nil, fault.Say(hotline.CodeReference, "hotline question list lists the questions",
				"no-question", "id", st.ID.Short(), "kind", h.Kind)
		}
		m.To = s.FilterAddressable(slices.DeleteFunc(append(slices.Clone(h.To), h.From), func(p hotline.Party) bool {
			hasNoPart := s.Convention().Excludes(p, &hotline.Header{Kind: f.Kind}) == hotline.CodeNoPart
			return p == s.Party() || hasNoPart || s.Convention().IsAdviser(p)
		}))
		if f.Kind == hotline.KindPosition && h.Digest != nil && h.From != s.Party() {
			// A position on a question to all goes to the asker alone (SPEC §4.46).
			m.To = []hotline.Party{h.From}
		}
	case form.OwnLog:
		if err := m.chooseLateDuty(v.Late); err != nil {
			return nil, err
		}
	}
	return body, nil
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
		return fault.Say(hotline.CodeNotOwed, "hotline show "+id+" lists the overdue duties", "nobody-to-tell", "id", id)
	case tells:
		i = max(i, 0)
		m.To, m.Duty = []hotline.Party{list[i].Peer}, list[i].Class
	case i < 0:
		return fault.Say(hotline.CodeNotOwed, "hotline show "+id+" lists the overdue duties", "no-overdue", "id", id)
	}
	m.Cause = list[i].Entry + 1
	return nil
}

// inheritFromAssessment fills the header of an alert from the newest NOTIFIABLE assessment of a
// case, and returns that assessment's body. The addressees are all parties that are to be notified.
func (m *Message) inheritFromAssessment() (hotline.Body, error) {
	c := m.known.Case
	m.Case = new(c.ID)
	list := slices.DeleteFunc(c.Ours(hotline.KindAssessment),
		func(e *history.Entry) bool { return e.Verdict != hotline.Notifiable })
	if len(list) == 0 {
		return nil, fault.Say(hotline.CodeNotOwed, "hotline assess "+c.ID.ID.Short()+" judges the case",
			"no-assessment", "case", m.Case)
	}
	e, opening := list[len(list)-1], c.Find(c.ID.ID)
	if history.FactsOf(e.Body) == nil || opening == nil || opening.Statement == nil {
		return nil, fault.Say(hotline.CodeUnreadable, "hotline show "+e.ID.Short()+" says why",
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
	if others := seq.Without(m.Notify, m.known.Case.Notified()...); m.toAll && len(others) > 0 {
		m.Notify = others
	}
}

// RequireSecondOfficer refuses a message that needs a second officer and names none.
func (s *Composer) RequireSecondOfficer(m *Message) error {
	rules := m.Kind.Rules()
	if m.Cosigner != nil || len(rules.Authors) < 2 || rules.OneOfficer != nil && m.Status != hotline.Actual {
		return nil
	}
	if m.Kind != hotline.KindAlert {
		return fault.Say(hotline.CodeMissingAuthor, fault.SecondOfficer, "two-officers", "kind", m.Kind)
	}
	if m.Precedence == hotline.Flash && s.Self.Has(hotline.Releaser) && s.Convention().Terms.OneOfficer {
		return nil
	}
	return fault.Say(hotline.CodeMissingAuthor, fault.SecondOfficer, "alert-officers")
}

// setDetectionTime sets the time of a detection to the earliest of the hit's
// first event, the observations and now. An inquiry's rows say when the asker saw the traffic, so
// only its arrival counts (SPEC §4.24).
func (s *Composer) setDetectionTime(m *Message) {
	m.Detected = s.Time()
	if m.Hit != nil && m.Hit.First > 0 {
		m.Detected = min(hotline.Time(m.Hit.First), m.Detected) // the sensor's clock may be ahead
	}
	if m.Hit == nil || m.Hit.Source != sensor.SourceInquiry {
		for _, row := range hotline.TrafficOf(m.Body).Rows {
			m.Detected = min(row.First, m.Detected)
		}
	}
	const day = 24 * 3600_000
	if s.Time()-m.Detected > day {
		m.addTimedRemark("first-sight-old", m.Detected)
	}
}

// Acknowledge builds the acknowledgement of a received statement, on behalf of those of this
// officer's seats that still owe one.
func (s *Composer) Acknowledge(v *desk.ShowView, st *hotline.Statement, note *hotline.Note) (*Message, error) {
	h := &st.Header
	if v.Item.Direction != desk.Received || v.Item.Code != "" {
		return nil, fault.Say(hotline.CodeNotOwed, "hotline ack offers the statements that wait", "not-accepted",
			"kind", h.Kind, "id", st.ID.Short())
	}
	if v.Item.Ack != nil && v.Item.Ack.Acknowledged {
		next := "nothing more is to be done"
		if s.Offline() {
			next = fmt.Sprintf("hotline envelope write %s DIR writes the file again", h.From)
		}
		return nil, fault.Say(hotline.CodeNotOwed, next, "acknowledged-already", "kind", h.Kind, "id", st.ID.Short())
	}
	seats := s.Self.Among(h.Seats)
	if v.Item.Ack != nil && v.Item.Ack.Seats != 0 {
		if seats = s.Self.Among(v.Item.Ack.Seats); seats == 0 {
			return nil, fault.Say(hotline.CodeRole, "hotline documents lists the officers with their seats",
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
		return nil, fault.Say(hotline.CodeUnknownKey, "hotline documents lists the names", "no-officer",
			"number", own.Number, "party", own.Party, "officer", name)
	case o.Name == s.Self.Name:
		return nil, fault.Say(hotline.CodeSameOfficer, fault.SecondOfficer, "signs-already", "officer", name)
	default:
		return o, nil
	}
}

// FollowCase makes an inquiry in a case as urgent as what the case is about.
func FollowCase(m *Message) {
	if x := m.known.Case.File.Subject(); x != nil && m.Kind == hotline.KindInquiry {
		m.Precedence = min(m.Precedence, x.Precedence)
	}
}

// AllowedTLPLabels returns the labels that an officer may give a message, the strictest first. The
// label of a detection, an assessment or a handover is that of its case, and can only be narrowed.
func AllowedTLPLabels(m *Message) []string {
	if m.Kind != hotline.KindDetection && m.Kind != hotline.KindAssessment && m.Kind != hotline.KindHandover {
		return history.TLPWords
	}
	return history.TLPWords[:hotline.StrictestTLP(m.TLP, hotline.TLPAmber)]
}

// inheritStrictestTLP gives a message its default label, as far as it is known without the body.
// [NarrowLabel] narrows it by the values in the body.
func (s *Composer) inheritStrictestTLP(m *Message) {
	label := s.From.Case.SourceLabel(m.Hit, s.From.Find(*cmp.Or(m.Re, new(hotline.ID))))
	// In the conversation, an officer may put anything of the case into other words. A report keeps
	// the label of its alert, or one RED message would hide all later addresses from the sensors.
	// The retractions of a correction do not come here: they have no typed words, and keep the
	// label of what they retract, because a stricter retraction stops the bridges of release 0.9.
	if f := form.Of(m.Kind); f != nil && (f.To == form.Chosen || f.To == form.Sender ||
		m.Kind == hotline.KindEvidence || m.Kind == hotline.KindRetract) {
		label = hotline.StrictestTLP(label, m.known.Case.StrictestLabel())
	}
	// A warning may be stricter than its detection. That of a further party tells of the same
	// event.
	if m.Kind == hotline.KindAssessment {
		for _, e := range m.known.Case.Ours(hotline.KindAssessment, hotline.KindAlert) {
			label = hotline.StrictestTLP(label, e.Label())
		}
	}
	m.setDefaultTLP(m.known.Label(hotline.StrictestTLP(m.TLP, label)))
}

// setDefaultTLP sets a label that the officer has not chosen. A file with the message's label
// follows it.
func (m *Message) setDefaultTLP(label hotline.TLP) {
	if b, ok := m.Body.(*hotline.Evidence); ok && b.File != nil && b.File.TLP == cmp.Or(m.TLP, hotline.TLPAmber) {
		b.File.TLP = label
	}
	m.TLP, m.defaultTLP = label, label
}
