package hotlinetest

import (
	"slices"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/crypto/seal"
	"example.org/hotline/hotline"
)

// Option changes the header of a statement before it is sealed and signed.
type Option func(*hotline.Header)

// To sets the addressees.
func To(parties ...hotline.Party) Option {
	return func(h *hotline.Header) { h.To = sortedParties(parties) }
}

// In puts the statement into a case.
func In(c hotline.CaseID) Option { return func(h *hotline.Header) { h.Case = &c } }

// Re makes the statement refer to another one, as a reply or an act upon it.
func Re(id hotline.ID) Option { return func(h *hotline.Header) { h.Re = &id } }

// Status sets ACTUAL, EXERCISE or TEST; ACTUAL is the default.
func Status(s hotline.Status) Option { return func(h *hotline.Header) { h.Status = s } }

// Precedence sets the precedence; IMMEDIATE is the default.
func Precedence(p hotline.Precedence) Option { return func(h *hotline.Header) { h.Precedence = p } }

// Detected sets the time of detection (T0).
func Detected(t hotline.Time) Option { return func(h *hotline.Header) { h.Detected = t } }

// Assessed sets the time of the assessment.
func Assessed(t hotline.Time) Option { return func(h *hotline.Header) { h.Assessed = t } }

// Judged returns an option that sets, in an assessment's header, whether the incident is notifiable
// and which parties to notify.
func Judged(v hotline.Verdict, notify ...hotline.Party) Option {
	return func(h *hotline.Header) { h.Verdict, h.Notify = v, sortedParties(notify) }
}

// Answers sets the answers to the decision questions.
func Answers(list ...bool) Option { return func(h *hotline.Header) { h.Answers = list } }

// Disposes returns an option that sets the decision which a statement's header conveys, such as
// Approved or Conclusive.
func Disposes(d hotline.Disposition) Option { return func(h *hotline.Header) { h.Disposition = d } }

// Cause sets the cause of a group's statement: 1 + index of the local entry that requires the
// statement.
func Cause(c uint64) Option { return func(h *hotline.Header) { h.Cause = c } }

// Reason sets the reason.
func Reason(c hotline.Code) Option { return func(h *hotline.Header) { h.Reason = c } }

func sortedParties(parties []hotline.Party) []hotline.Party {
	list := slices.Clone(parties)
	slices.Sort(list)
	return list
}

// Header returns the header of a statement of p, without the fields that depend on its kind. Make
// sets the authors.
func (p *Party) Header(kind hotline.Kind, issued hotline.Time, options ...Option) hotline.Header {
	h := hotline.Header{Kind: kind, Status: hotline.Actual, Precedence: hotline.Immediate, TLP: hotline.TLPAmber,
		From: p.Code, Convention: p.Convention.ID, ConventionVersion: p.Convention.Version,
		Directory: p.Number, Issued: issued}
	for _, o := range options {
		o(&h)
	}
	return h
}

// Seal seals body to the sender, the addressees and the parties to notify. It sets the header's
// commitment and returns the payload.
func (p *Party) Seal(h *hotline.Header, body []byte) []byte {
	to := []seal.Recipient{{Party: string(p.Code), Key: p.Sealing.Public()}}
	readers := append(slices.Clone(h.To), h.Notify...)
	slices.Sort(readers)
	for _, code := range slices.Compact(readers) {
		to = append(to, seal.Recipient{Party: string(code), Key: p.Peer(code).Sealing.Public()})
	}
	payload, blind, err := seal.SealBlinded(body, hotline.BodyContext(h.Convention, h.From, h.Status), to)
	if err != nil {
		panic("hotlinetest: " + err.Error())
	}
	// fails only for a body that a test malformed on purpose
	_ = p.Convention.Commit(h, blind, body)
	return payload
}

// Make returns a statement signed by the given signers as its authors, sealed if its kind requires
// it.
func (p *Party) Make(h hotline.Header, body hotline.Body, signers ...keys.Signer) *hotline.Statement {
	h.Authors = nil
	for _, s := range signers {
		h.Authors = append(h.Authors, s.Public().ID())
	}
	payload := hotline.MustMarshal(body)
	if h.Kind.Rules().Sealed {
		payload = p.Seal(&h, payload)
	}
	return must(hotline.Parse(must(hotline.Sign(h, payload, signers...))))
}

// By returns a statement signed by the officers at the given posts, as in By(h, body, "O1", "R1");
// see Make.
func (p *Party) By(h hotline.Header, body hotline.Body, posts ...string) *hotline.Statement {
	var signers []keys.Signer
	for _, post := range posts {
		signers = append(signers, p.Officer(post))
	}
	return p.Make(h, body, signers...)
}

// ByGroup returns a statement signed with the group's service key; see Make.
func (p *Party) ByGroup(h hotline.Header, body hotline.Body) *hotline.Statement {
	return p.Make(h, body, p.Service)
}

// CaseOf returns the case of st; an opening statement opens its own case.
func CaseOf(st *hotline.Statement) hotline.CaseID {
	if in := st.InCase(); in != nil {
		return *in
	}
	return hotline.CaseID{Party: st.Header.From, ID: st.ID}
}

// Facts returns coded facts without optional fields.
func Facts() hotline.Facts {
	return hotline.Facts{Nature: 1, Category: 4, Relation: 1, Actor: 1, State: 1}
}

// Detection returns a detection signed by the operator O1. The time of detection is the time of
// issue, unless an option sets another.
func (p *Party) Detection(issued hotline.Time, options ...Option) *hotline.Statement {
	h := p.Header(hotline.KindDetection, issued, append([]Option{Detected(issued)}, options...)...)
	return p.By(h, &hotline.Detection{Text: "Outbound connections to a control network"}, "O1")
}

// Assessment returns an assessment signed by O1: NOTIFIABLE with parties in notify, otherwise
// BELOW-THRESHOLD.
func (p *Party) Assessment(issued hotline.Time, detection *hotline.Statement, notify []hotline.Party,
	options ...Option) *hotline.Statement {
	verdict := hotline.BelowThreshold
	if len(notify) > 0 {
		verdict = hotline.Notifiable
	}
	all := append([]Option{In(CaseOf(detection)), Re(detection.ID), Assessed(issued), Judged(verdict, notify...),
		withSameUrgency(detection)}, options...)
	yes := verdict == hotline.Notifiable
	h := p.Header(hotline.KindAssessment, issued, append([]Option{Answers(yes, yes, false, false)}, all...)...)
	return p.By(h, &hotline.Assessment{Facts: Facts()}, "O1")
}

// Alert returns an alert signed by the operator O1 and the releaser R1. re is the assessment that
// it follows or, if there is none, the detection.
func (p *Party) Alert(issued hotline.Time, re *hotline.Statement, to []hotline.Party,
	options ...Option) *hotline.Statement {
	return p.By(p.alertHeader(issued, re, to, options...), AlertBody(), "O1", "R1")
}

// FlashAlert returns an alert of precedence FLASH, signed by R1 alone.
func (p *Party) FlashAlert(issued hotline.Time, re *hotline.Statement, to []hotline.Party,
	options ...Option) *hotline.Statement {
	h := p.alertHeader(issued, re, to, append([]Option{Precedence(hotline.Flash)}, options...)...)
	return p.By(h, AlertBody(), "R1")
}

func (p *Party) alertHeader(issued hotline.Time, re *hotline.Statement, to []hotline.Party,
	options ...Option) hotline.Header {
	all := append([]Option{withSameUrgency(re), In(CaseOf(re)), Re(re.ID), To(to...)}, options...)
	return p.Header(hotline.KindAlert, issued, all...)
}

// AlertBody returns the body of Alert and FlashAlert.
func AlertBody() *hotline.Alert {
	return &hotline.Alert{Facts: Facts(), Language: "en",
		Text: "Use of ICTs against a control network. Measures follow."}
}

// Ratification returns a ratification signed by A1.
func (p *Party) Ratification(issued hotline.Time, alert *hotline.Statement, options ...Option) *hotline.Statement {
	all := append([]Option{withSameUrgency(alert), In(CaseOf(alert)), Re(alert.ID), To(alert.Header.To...)}, options...)
	return p.By(p.Header(hotline.KindRatification, issued, all...), &hotline.Note{}, "A1")
}

// Text returns a free-text statement signed by the party's operator, O1.
func (p *Party) Text(issued hotline.Time, to hotline.Party, text string, options ...Option) *hotline.Statement {
	h := p.Header(hotline.KindText, issued, append([]Option{To(to)}, options...)...)
	return p.By(h, &hotline.Note{Language: "en", Text: text}, "O1")
}

// Acknowledgement returns an acknowledgement to the sender of a statement, signed by L1.
func (p *Party) Acknowledgement(issued hotline.Time, of *hotline.Statement, options ...Option) *hotline.Statement {
	all := append([]Option{referringTo(of), To(of.Header.From)}, options...)
	return p.By(p.Header(hotline.KindAcknowledgement, issued, all...), &hotline.Note{}, "L1")
}

// Rungs returns a ladder whose rungs page the party's officers L1, L2 and A1.
func (p *Party) Rungs(ladderNumber uint64) *hotline.Ladder {
	rung := func(permille uint64, office, post string) hotline.Rung {
		return hotline.Rung{Permille: permille, Office: office, Targets: []string{p.Name(post)}}
	}
	return &hotline.Ladder{Number: ladderNumber,
		Owing: []hotline.Rung{rung(500, "desk", "O1"), rung(750, "deputy", "R1"),
			rung(hotline.Deadline, "director", "A1"), rung(2000, "authority", "A1")},
		Receiving: []hotline.Rung{rung(0, "desk", "L1"), rung(300, "deputy", "L2"), rung(500, "second-site", "L2"),
			rung(hotline.Deadline, "director", "A1"), rung(2000, "voice", "A1"), rung(3000, "authority", "A1")},
	}
}

// Watches returns the ladder of Rungs, with a rota on the first receiving rung and page channels
// for every officer. The rota begins in the minute of rotaStart and lasts two hours: L1 has the
// first hour and a quarter, and L2 the second hour.
func (p *Party) Watches(ladderNumber uint64, rotaStart hotline.Time) *hotline.Ladder {
	l := p.Rungs(ladderNumber)
	l.From = rotaStart - rotaStart%60_000
	l.Until = l.From + 2*3600_000
	l.Rotas = []hotline.Rota{{Name: "desk", Zone: "Etc/UTC", People: []string{p.Name("L1"), p.Name("L2")},
		Watches: []hotline.Watch{{Minutes: 60, People: 1}, {Minutes: 15, People: 3}, {Minutes: 45, People: 2}}}}
	l.Receiving[0].Targets, l.Receiving[0].Repeat = []string{"desk"}, 100
	l.Owing[3].Repeat, l.Receiving[5].Repeat = 1000, 3000
	for _, post := range []string{"A1", "L1", "L2", "O1", "R1"} {
		l.Contacts = append(l.Contacts, hotline.Reach{Officer: p.Name(post), Channels: []string{"sms", "mail"}})
	}
	return l
}

// Ladder returns a statement, signed by the authority A1, that sets the ladder returned by Rungs.
func (p *Party) Ladder(issued hotline.Time, number uint64, options ...Option) *hotline.Statement {
	return p.By(p.Header(hotline.KindLadder, issued, options...), p.Rungs(number), "A1")
}

// AutomaticAlert returns an alert of the group with an assessment in it, to the parties that the
// assessment notifies.
func (p *Party) AutomaticAlert(issued hotline.Time, assessment *hotline.Statement, cause uint64,
	options ...Option) *hotline.Statement {
	all := append([]Option{referringTo(assessment), To(assessment.Header.Notify...), Cause(cause)}, options...)
	return p.ByGroup(p.Header(hotline.KindAutomaticAlert, issued, all...),
		&hotline.AutomaticAlert{Assessment: assessment.Raw})
}

// Escalation returns an escalation, which tells the sender of a statement that no officer
// acknowledged it in time.
func (p *Party) Escalation(issued hotline.Time, of *hotline.Statement, cause uint64,
	options ...Option) *hotline.Statement {
	all := append([]Option{referringTo(of), To(of.Header.From), Cause(cause)}, options...)
	return p.ByGroup(p.Header(hotline.KindEscalation, issued, all...),
		&hotline.Escalation{Due: issued, Office: "director"})
}

// NonDelivery returns a record that no receipt for a local statement came from to.
func (p *Party) NonDelivery(issued hotline.Time, of *hotline.Statement, to hotline.Party, cause uint64,
	options ...Option) *hotline.Statement {
	all := append([]Option{referringTo(of), Cause(cause), Reason(hotline.CodeNoReceipt)}, options...)
	return p.ByGroup(p.Header(hotline.KindNonDelivery, issued, all...), &hotline.NonDelivery{To: to, Due: issued})
}

// LineTest returns a line test made by the party's first node.
func (p *Party) LineTest(issued hotline.Time, to hotline.Party, serial, cause uint64,
	options ...Option) *hotline.Statement {
	all := append([]Option{To(to), Cause(cause), Precedence(hotline.Routine)}, options...)
	return p.ByGroup(p.Header(hotline.KindLineTest, issued, all...),
		&hotline.LineTest{Serial: serial, Node: p.Name("1")})
}

// LineReply returns the reply to a line test, with its serial.
func (p *Party) LineReply(issued hotline.Time, test *hotline.Statement, cause uint64,
	options ...Option) *hotline.Statement {
	body := must(test.OpenBody()).(*hotline.LineTest)
	all := append([]Option{withSameUrgency(test), Re(test.ID), To(test.Header.From), Cause(cause)}, options...)
	return p.ByGroup(p.Header(hotline.KindLineReply, issued, all...),
		&hotline.LineTest{Serial: body.Serial, Node: p.Name("1")})
}

// Reject returns a reject of the statement of, with the given code and the sequence number that the
// statement used.
func (p *Party) Reject(issued hotline.Time, of *hotline.Statement, sequence, cause uint64, code hotline.Code,
	options ...Option) *hotline.Statement {
	all := append([]Option{referringTo(of), To(of.Header.From), Cause(cause), Reason(code)}, options...)
	return p.ByGroup(p.Header(hotline.KindReject, issued, all...), &hotline.Reject{Sequence: sequence})
}

// Unreadable returns a report to the sender that the sealed body cannot be read.
func (p *Party) Unreadable(issued hotline.Time, of *hotline.Statement, cause uint64,
	options ...Option) *hotline.Statement {
	all := append([]Option{referringTo(of), To(of.Header.From), Cause(cause), Reason(hotline.CodeUnreadable)},
		options...)
	return p.ByGroup(p.Header(hotline.KindUnreadable, issued, all...), &hotline.Service{})
}

// ServiceMessage returns a message to the other party's technicians.
func (p *Party) ServiceMessage(issued hotline.Time, to hotline.Party, text string,
	options ...Option) *hotline.Statement {
	h := p.Header(hotline.KindService, issued, append([]Option{To(to)}, options...)...)
	return p.ByGroup(h, &hotline.Service{Text: text})
}

// withSameUrgency copies status and precedence from another statement.
func withSameUrgency(st *hotline.Statement) Option {
	return func(h *hotline.Header) { h.Status, h.Precedence = st.Header.Status, st.Header.Precedence }
}

// referringTo makes the statement refer to another one, with the same case, status and precedence.
func referringTo(st *hotline.Statement) Option {
	return func(h *hotline.Header) {
		withSameUrgency(st)(h)
		Re(st.ID)(h)
		if in := st.InCase(); in != nil {
			In(*in)(h)
		}
	}
}
