package officer

import (
	"cmp"
	"context"
	"crypto/rand"
	"slices"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/schema"
	"example.org/hotline/ops/input/reading"
	"example.org/hotline/ops/officer/compose"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/form"
	"example.org/hotline/ops/officer/guide"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/home"
	"example.org/hotline/ops/officer/prose"
	"example.org/hotline/ops/officer/query"
	"example.org/hotline/ops/officer/review"
	"example.org/hotline/ops/officer/seq"
)

// Composer turns an officer's answers into unsigned statements. It has no key.
type Composer struct {
	home.Profile
	session *Session
	query   query.Gatherer
	sealer  Sealer
}

// Composer returns the part that drafts statements.
func (s *Session) Composer() *Composer {
	log := s.Log()
	return &Composer{*s.Profile(), s, query.Gatherer{Log: log, Record: s.Record}, Sealer{Log: log}}
}

// compose gives the pure step the present time and its randomness.
func (s *Composer) compose(from history.Material) *compose.Composer {
	c := &compose.Composer{Profile: home.Frozen(s.Profile), From: from, Warn: s.query.Warn}
	_, _ = rand.Read(c.Salt[:]) // never fails
	return c
}

func (s *Composer) guide(from history.Material) *guide.Asker {
	return &guide.Asker{Composer: s.compose(from)}
}

// Fill makes the message of a form. subjectID names the statement, case or hit that the form is
// about. A question without an answer gets the form's proposal. The message may be of another kind:
// see [guide.Asker.InsteadOf].
func (s *Composer) Fill(ctx context.Context, f *form.Form, subjectID string, given form.Answers) (*compose.Message, error) {
	ctx, reads := desk.BeginAct(ctx)
	defer reads.End()
	a, err := s.complete(ctx, f, subjectID, given)
	if err != nil {
		return nil, err
	}
	in, err := form.Parse(f, subjectID, a, s.Convention(), s.Time())
	if err != nil {
		return nil, err
	}
	from, err := s.query.ForInput(ctx, in)
	if err != nil {
		return nil, err
	}

	switch other, answers, err := s.guide(from).InsteadOf(f, a); {
	case err != nil:
		return nil, err
	case other != nil:
		m, err := s.Fill(ctx, other, "", answers)
		if err == nil {
			compose.NoteUnusedReleaser(m, in.Releaser)
		}
		return m, err
	}

	composer := s.compose(from)
	m, err := composer.Compose(in)
	if err != nil {
		return nil, err
	}
	composer.LeaveCaseOfOthers(m)
	s.joinEarlierRequest(ctx, m, from.Report)
	_, err = s.check(ctx, m) // which gives the message its final label
	for _, note := range compose.NotPassed(m) {
		s.query.Warn(note)
	}
	return m, err
}

// complete returns the answers with the defaults of package guide.
func (s *Composer) complete(ctx context.Context, f *form.Form, subjectID string, given form.Answers) (form.Answers, error) {
	if err := form.CheckSuiteAllowsRequests(s.Convention(), f, given); err != nil {
		return nil, err
	}
	given, err := form.Normalized(given)
	if err != nil {
		return nil, err
	}
	if subjectID, given, err = s.addressWord(ctx, f, subjectID, given); err != nil {
		return nil, err
	}
	from, err := s.query.ForQuestions(ctx, f, form.ReferencesOf(subjectID, given))
	if err != nil {
		return nil, err
	}
	if f.Kind == hotline.KindInquiry && from.Hit != nil {
		if err := s.checkMayAskAbout(ctx, from.Hit, given); err != nil {
			return nil, err
		}
	}
	s.addOwnersForRoles(ctx, &from, f.Kind, given)
	return s.guide(from).Complete(f, given)
}

// addressWord adds to a victim's word on the traffic whom it goes to, and what it is about. It
// returns the subject that is left for the form. Other answers stay as they are.
func (s *Composer) addressWord(ctx context.Context, f *form.Form, subjectID string, a form.Answers) (string, form.Answers, error) {
	about := cmp.Or(subjectID, a.Text(schema.Re))
	if a.Text(schema.Traffic) == "" || about == "" {
		return subjectID, a, nil
	}
	from, replier, err := s.query.ForWord(ctx, about)
	if err != nil {
		return "", nil, err
	}
	if f.About == "" {
		subjectID = ""
	}
	return subjectID, s.guide(from).AddressWord(f, a, from.InCase, replier), nil
}

// checkMayAskAbout refuses a second inquiry about a hit, and one that could go to several parties.
func (s *Composer) checkMayAskAbout(ctx context.Context, h *hotline.Hit, a form.Answers) error {
	if d := s.query.FindDraftInquiries(ctx, []hotline.Hit{*h})[h.Key]; d != nil {
		id := d.Statement.ID.Short()
		return fault.Say(hotline.CodeDuplicate, "hotline withdraw "+id+" takes the question back", "asked-already", "id", id)
	}
	if from := h.SeenFrom(); len(from) > 1 && a.Text(schema.To) == "" {
		return fault.SayWrong(schema.To, "claimed", "parties", prose.JoinParties(from))
	}
	return nil
}

// joinEarlierRequest puts a request that was made from a third state's report into the case in
// which we already ask its addressee to stop one of the sources. In a second case, the answer to
// the first request would stay on the lists of both states, and in the audit. report may be nil.
func (s *Composer) joinEarlierRequest(ctx context.Context, m *compose.Message, report *history.Entry) {
	followsReport := report != nil && report.Kind == hotline.KindThirdPartyReport
	opensCase := m.Case == nil && m.Re == nil && len(m.To) == 1
	if followsReport && opensCase && slices.Contains(m.Requests, hotline.RequestStop) {
		m.Case = s.query.CaseAskingToStop(ctx, m.To[0], m.Status, casefile.Listed(m.Body))
	}
}

// RolesOfCase returns the answers to a form of kind k about subjectID, with the attackers that the
// case already knows. A form that shows them adds the answer [schema.RolesShown].
func (s *Composer) RolesOfCase(ctx context.Context, k hotline.Kind, subjectID string, a form.Answers) (form.Answers, error) {
	from, err := s.query.ForQuestions(ctx, form.Of(hotline.KindSupplement), form.References{Subject: subjectID})
	if err != nil {
		return nil, err
	}
	s.addOwnersForRoles(ctx, &from, k, a)
	return s.guide(from).KeepRoles(k, a), nil
}

// addOwnersForRoles fetches the lists of networks if they decide the roles in a further row.
func (s *Composer) addOwnersForRoles(ctx context.Context, from *history.Material, k hotline.Kind, a form.Answers) {
	if from.Owners == nil && s.guide(*from).RowsToBlamed(k, a) != nil {
		from.Owners, from.OwnersErr = s.query.ReadAddressOwners(ctx)
	}
}

// check compares a message with what we know; the review shows the result. It takes out the copies
// of values that their owner's label keeps from a reader, and narrows a default label to that of
// the strictest value in the message.
func (s *Composer) check(ctx context.Context, m *compose.Message) (*review.Check, error) {
	if !compose.NeedsCheck(m) {
		return nil, nil
	}
	if err := s.survey(ctx, m, nil); err != nil {
		return nil, err
	}
	var drafts []history.Draft
	if form.IsFollowUp(m.Kind) && m.Case != nil || form.IsAnswer(m.Kind) && m.Cosigner != nil {
		drafts, _ = s.query.Drafts(ctx) // only for a caution: the release checks the list
	}
	if err := s.compose(history.Material{}).Withhold(m); err != nil {
		return nil, err
	}
	compose.NarrowLabel(m)
	return review.OfMessage(m, drafts)
}

// survey is the second query, for the check. What it fetches depends on the addresses that the
// finished message names, and stays with the message. d is its draft, or nil.
func (s *Composer) survey(ctx context.Context, m *compose.Message, d *history.Draft) error {
	if compose.KnownOf(m) == nil {
		c, err := s.query.CaseOf(ctx, m.Case, m.Hit)
		if err != nil {
			return err
		}
		compose.SetCase(m, c)
	}
	known, bodies := compose.KnownOf(m), compose.Bodies(m)
	if d != nil {
		known.Written, known.Logged = compose.WrittenAt(d), compose.LoggedRowsOfDraft(d)
	} else {
		known.Logged = compose.LoggedRows(m)
	}
	known.Detection, _ = m.Body.(*hotline.Detection)
	known.Status = m.Status
	known.Reconsider()

	// A flood's list is our own log, and has a check of its own.
	e, isEvidence := m.Body.(*hotline.Evidence)
	hasFile := isEvidence && e.File != nil && (m.File != "" || d != nil && e.File.Sealed != nil && !compose.IsDraftedList(d))
	if hasFile && known.Attached == nil {
		known.Attached = s.query.ReadAttachment(ctx, e.File, m.File)
	}

	if err := s.query.Survey(ctx, known, new(m.Header()), bodies...); err != nil {
		return err
	}
	if file := known.InFile(); file != nil {
		bodies = append(bodies, file)
	}
	if !known.HasOwners && (compose.MayHoldRestricted(m) || known.OwesToOthers(bodies...)) {
		s.query.SurveyOwners(ctx, known)
	}
	if strict := known.RaisedByUs(cmp.Or(m.TLP, hotline.TLPAmber), bodies...); strict != nil && !known.HasEarlier {
		s.query.SurveyEarlier(ctx, known, m.Kind, strict)
	}
	return nil
}

// checkDraft is check for the officer who releases a draft, whose message is m. For a draft that is
// out of date it returns an error, and a Check that says so. It also reports whether the draft is
// one that a correction can overtake.
func (s *Composer) checkDraft(ctx context.Context, m *compose.Message, d *history.Draft) (found *review.Check, ordered bool, err error) {
	h := &d.Statement.Header
	if !compose.NeedsCheck(m) {
		return nil, false, nil
	}
	if err := s.survey(ctx, m, d); err != nil {
		return nil, false, err
	}
	var drafts []history.Draft
	from := history.Material{Case: compose.KnownOf(m).Case}
	if ordered = h.Case != nil && from.Case.MayOutdate(h.Kind, m.To); ordered {
		drafts, err = s.query.Drafts(ctx)
	}
	if err == nil && len(compose.CorrectionParts(d)) > 0 {
		query.AddLists(ctx, s.query.Log, from.Case)
		from.Linked, err = s.query.LinkedHistories(ctx, from.Case)
	}
	if err == nil {
		found, err = review.OfDraft(s.compose(from), m, d, drafts)
	}
	return found, ordered, err
}

// Seal builds the unsigned statement for a message, and encrypts its body to our party, the
// addressees and the parties to notify. If an earlier attempt was interrupted, the result addresses
// only the parties that it did not reach. Every statement passes its check here.
func (s *Composer) Seal(ctx context.Context, m *compose.Message) (*Unsigned, error) {
	found, err := s.check(ctx, m)
	if err != nil {
		return nil, err
	}
	return s.sealer.Seal(ctx, m, found)
}

// Guide returns the questions of a form, with defaults taken from its subject. subjectID names a
// statement, case or hit, or is "". For a form that needs no subject, subjectID names the statement
// to reply to. The answers given so far narrow the choices of other questions.
func (s *Composer) Guide(ctx context.Context, f *form.Form, subjectID string, answers form.Answers) (*guide.Guide, error) {
	from, err := s.query.ForQuestions(ctx, f, form.ReferencesOf(subjectID, answers))
	if err != nil {
		return nil, err
	}
	return s.guide(from).Guide(f, answers)
}

// Choices is like Guide, but reads no statement from the log.
func (s *Composer) Choices(f *form.Form, a form.Answers) []guide.Question {
	return s.guide(history.Material{}).Choices(f, a)
}

// CheckChoices refuses a given answer that is none of the choices of its question.
func (s *Composer) CheckChoices(f *form.Form, a form.Answers) error {
	return s.guide(history.Material{}).CheckChoices(f, a)
}

// Acknowledge builds the acknowledgement of a received statement.
func (s *Composer) Acknowledge(v *desk.ShowView, st *hotline.Statement, note *hotline.Note) (*compose.Message, error) {
	return s.compose(history.Material{}).Acknowledge(v, st, note)
}

// WithFallbackHit returns a composer that can still adopt h after a colleague has dismissed it. If
// a colleague has adopted it instead, a warning goes on in that case.
func (s *Composer) WithFallbackHit(h *hotline.Hit) *Composer {
	c := *s
	c.query.FallbackHit = h
	return &c
}

// Share returns the message that sends our weekly situation picture to other parties. to may be
// Everybody.
func (s *Composer) Share(p *hotline.Picture, to ...hotline.Party) *compose.Message {
	return s.compose(history.Material{}).NewRoutinePrecedenceMessage(hotline.KindPicture, to, p)
}

// ReadObservations returns the rows in the answers to a form of this kind, for a desk to show.
// Unlike Fill, it also returns rows that could be read in two ways.
func (s *Composer) ReadObservations(k hotline.Kind, a form.Answers) (*reading.Result, error) {
	return s.guide(history.Material{}).ReadRows(k, a)
}

// ReadAttack reads the pasted text in the answers to a form of kind k, and the hit if subjectID
// names one. k is zero while the officer has not chosen an act.
func (s *Composer) ReadAttack(ctx context.Context, k hotline.Kind, subjectID string, a form.Answers) (*guide.Attack, error) {
	var from history.Material
	if subjectID != "" && (k == 0 || k == hotline.KindDetection || k == hotline.KindInquiry) {
		var err error
		from, err = s.query.ForQuestions(ctx, form.Of(cmp.Or(k, hotline.KindDetection)), form.ReferencesOf(subjectID, a))
		if err != nil {
			return nil, err
		}
	}
	if from.Hit != nil || a.Text(schema.Observation) != "" {
		from.Owners, from.OwnersErr = s.query.ReadAddressOwners(ctx)
	}
	attack := s.guide(from).Attack(k, a)
	if k == 0 {
		attack.Announced = query.Announced(ctx, s.query.Log, attack.Rows, attack.Status, from.Owners)
		attack.Announced.IsSample = attack.Hit != nil && attack.Hit.Traffic().Omitted > 0
		sought := history.SoughtIn(slices.Concat(attack.Sources.Addresses, a[schema.Indicator]))
		attack.OtherCases = query.OtherCases(ctx, s.query.Log, sought, attack.Status, from.Owners)
	}
	return attack, nil
}

// SettleObservations asks about each pasted row that could be read in two ways, and adds the
// decisions to the answers. For a first report with indicators it also offers the text's links. ask
// returns one of the choices, or any text if there are none.
func (s *Composer) SettleObservations(b *codebook.Book, k hotline.Kind, a form.Answers,
	ask func(question string, choices []form.Choice) (string, error)) error {
	for i := range a[schema.Observation] {
		d := form.PasteDialogue{Book: b, Context: s.guide(history.Material{}).ContextOfRows(k, a),
			Memory: reading.Memory(s.Settings.Home), Ask: ask}
		if err := d.Settle(&a[schema.Observation][i]); err != nil {
			return err
		}
		// In a later report, a chosen link would take the place of the indicators that it inherits.
		if k != hotline.KindAssessment && k != hotline.KindInquiry && k != hotline.KindThirdPartyReport {
			continue
		}
		links, err := d.ChooseLinks(&a[schema.Observation][i])
		if err != nil {
			return err
		}
		if len(links) > 0 {
			a[schema.Indicator] = seq.Unique(slices.Concat(a[schema.Indicator], links))
		}
	}
	return nil
}

// Typed returns the text that an officer has typed into a form, with the line ends of the protocol.
func Typed(formInput string) string {
	return strings.TrimSpace(strings.ReplaceAll(formInput, "\r\n", "\n"))
}

// GuideToWord is Guide for a victim's word on the traffic, about any statement of the attack.
func (s *Composer) GuideToWord(ctx context.Context, subjectID string, answers form.Answers) (*guide.Guide, error) {
	f := form.Of(hotline.KindInformation)
	subjectID, answers, err := s.addressWord(ctx, f, subjectID, answers)
	if err != nil {
		return nil, err
	}
	return s.Guide(ctx, f, subjectID, answers)
}
