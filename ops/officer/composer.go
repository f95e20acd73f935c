package officer

import (
	"cmp"
	"context"
	"crypto/rand"
	"maps"
	"slices"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/schema"
	"example.org/hotline/ops/internal/reading"
	"example.org/hotline/ops/officer/internal/compose"
	"example.org/hotline/ops/officer/internal/form"
	"example.org/hotline/ops/officer/internal/guide"
	"example.org/hotline/ops/officer/internal/history"
	"example.org/hotline/ops/officer/internal/profile"
	"example.org/hotline/ops/officer/internal/query"
	"example.org/hotline/ops/officer/internal/review"
	"example.org/hotline/ops/officer/internal/seq"
	"example.org/hotline/ops/officer/internal/settle"
	"example.org/hotline/ops/officer/internal/sign"
	"example.org/hotline/ops/officer/view"
)

// Composer turns an officer's answers into unsigned statements. It has no key.
type Composer struct {
	Profile
	query  query.Gatherer
	sealer sign.Sealer
}

// Composer returns the part that drafts statements.
func (s *Session) Composer() *Composer {
	log := s.Log()
	return &Composer{*s.Profile(), query.Gatherer{Log: log, Record: s.Record}, sign.Sealer{Log: log}}
}

// compose gives the pure step the present time and its randomness.
func (s *Composer) compose(from history.Material) *compose.Composer {
	c := &compose.Composer{Profile: profile.Frozen(s.identity), From: from, Warn: s.query.Warn}
	_, _ = rand.Read(c.Salt[:]) // never fails
	return c
}

func (s *Composer) guide(from history.Material) *guide.Asker {
	return &guide.Asker{Composer: s.compose(from)}
}

// Fill makes the message of a form. subjectID names the statement, case or hit that the form is
// about. For a follow-up to a party that we have not warned, the message is of another kind.
func (s *Composer) Fill(ctx context.Context, f *Form, subjectID string, a Answers) (*Message, error) {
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
	m, err := s.compose(from).Compose(in)
	if err != nil {
		return nil, err
	}
	_, err = s.Check(ctx, m) // which gives the message its final label
	for _, note := range compose.NotPassed(m) {
		s.query.Warn(note)
	}
	return m, err
}

// Check compares a message with its case; [Composer.ReviewMessage] shows the result. It takes out
// the copies of values that their owner's label keeps from a reader, and narrows a default label to
// that of the strictest value in the message. Prepare calls it too.
func (s *Composer) Check(ctx context.Context, m *Message) (*Check, error) {
	if !compose.SaysSomethingAbroad(m) {
		return nil, nil
	}
	if err := s.survey(ctx, m); err != nil {
		return nil, err
	}
	var drafts []view.Draft
	if form.IsFollowUp(m.Kind) && m.Case != nil {
		drafts, _ = s.query.Drafts(ctx) // only for a caution: the release checks the list
	}
	if err := s.compose(history.Material{}).Withhold(m); err != nil {
		return nil, err
	}
	compose.NarrowLabel(m)
	return review.OfMessage(m, drafts)
}

// survey is the second query, for the check. What it fetches depends on the addresses that the
// finished message names, and stays with the message.
func (s *Composer) survey(ctx context.Context, m *Message) error {
	if compose.KnownOf(m) == nil {
		c, err := s.query.CaseOf(ctx, m.Case, m.Hit)
		if err != nil {
			return err
		}
		compose.SetCase(m, c)
	}
	known := compose.KnownOf(m)
	if err := s.query.Survey(ctx, known, new(m.Header()), compose.Bodies(m)...); err != nil {
		return err
	}
	if !known.HasOwners && compose.MayHoldRestricted(m) {
		s.query.SurveyOwners(ctx, known)
	}
	return nil
}

// CheckDraft runs the check before signing on a draft and its further parts, for the officer who
// releases it. For a draft that is out of date it returns an error, and a Check that says so.
func (s *Composer) CheckDraft(ctx context.Context, d *view.Draft) (*Check, error) {
	found, _, err := s.checkDraft(ctx, messageOfDraft(d), d)
	return found, err
}

// checkDraft also reports whether the draft is one that a correction can overtake. m is its message.
func (s *Composer) checkDraft(ctx context.Context, m *Message, d *view.Draft) (found *Check, ordered bool, err error) {
	h := &d.Statement.Header
	if !compose.SaysSomethingAbroad(m) {
		return nil, false, nil
	}
	if err := s.survey(ctx, m); err != nil {
		return nil, false, err
	}
	var drafts []view.Draft
	from := history.Material{Case: compose.KnownOf(m).Case}
	if ordered = h.Case != nil && from.Case.MayOutdate(h.Kind, m.To); ordered {
		drafts, err = s.query.Drafts(ctx)
	}
	if err == nil && len(CorrectionParts(d)) > 0 {
		query.AddLists(ctx, s.query.Log, from.Case)
		from.Linked, err = s.query.LinkedHistories(ctx, from.Case)
	}
	if err == nil {
		found, err = review.OfDraft(s.compose(from), m, d, drafts)
	}
	return found, ordered, err
}

// Prepare builds the unsigned statement for a message, and encrypts its body to our party, the
// addressees and the parties to notify. If an earlier attempt was interrupted, the result addresses
// only the parties that it did not reach. Every statement passes [Composer.Check] here.
func (s *Composer) Prepare(ctx context.Context, m *Message) (*Unsigned, error) {
	found, err := s.Check(ctx, m)
	if err != nil {
		return nil, err
	}
	return s.sealer.Seal(ctx, m, found)
}

// Guide returns the questions of a form, with defaults taken from its subject. subjectID names a
// statement, case or hit, or is "". For a form that needs no subject, subjectID names the statement
// to reply to. The answers given so far narrow the choices of other questions.
func (s *Composer) Guide(ctx context.Context, f *Form, subjectID string, answers Answers) (*Guide, error) {
	from, err := s.query.ForQuestions(ctx, f, form.ReferencesOf(subjectID, answers))
	if err != nil {
		return nil, err
	}
	return s.guide(from).Guide(f, answers)
}

// Choices is like Guide, but reads no statement from the log.
func (s *Composer) Choices(f *Form, a Answers) []Question {
	return s.guide(history.Material{}).Choices(f, a)
}

// CheckChoices refuses a given answer that is none of the choices of its question.
func (s *Composer) CheckChoices(f *Form, a Answers) error {
	return s.guide(history.Material{}).CheckChoices(f, a)
}

// Acknowledge builds the acknowledgement of a received statement.
func (s *Composer) Acknowledge(v *desk.ShowView, st *hotline.Statement, note *hotline.Note) (*Message, error) {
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
func (s *Composer) Share(p *hotline.Picture, to ...hotline.Party) *Message {
	return s.compose(history.Material{}).NewRoutinePrecedenceMessage(hotline.KindPicture, to, p)
}

// FillDefaultAnswers fills in defaults for the missing answers of three forms: an inquiry about a
// sensor hit or a third state's report, an inquiry that forwards another, and a confirmation. In a
// follow-up it adds the given indicators and networks to the earlier ones. For other forms it
// returns answers unchanged.
func (s *Composer) FillDefaultAnswers(ctx context.Context, f *Form, subjectID string,
	answers Answers) (Answers, error) {
	if err := form.CheckSuiteAllowsRequests(s.Convention(), f, answers); err != nil {
		return nil, err
	}
	switch {
	case answers.Text(schema.Traffic) != "" && subjectID+answers.Text(schema.Re) != "":
		return s.addOutcomeConfirmationDefaults(ctx, f, cmp.Or(subjectID, answers.Text(schema.Re)), answers)
	case f.Kind == hotline.KindInquiry && answers.Text(schema.Onward) != "":
		return s.answersWithDefaults(ctx, f, subjectID, answers)
	case form.IsFollowUp(f.Kind) && answers.Text(schema.Indicator)+answers.Text(schema.Network) != "":
		from, err := s.query.ForQuestions(ctx, f, form.References{Subject: subjectID})
		if err != nil {
			return answers, err
		}
		return s.guide(from).AddToEarlierLists(f, answers)
	case f.Kind != hotline.KindInquiry || subjectID == "":
		return answers, nil
	}
	h, err := s.query.Hit(ctx, subjectID)
	if err != nil {
		if from, _ := s.query.ForQuestions(ctx, f, form.ReferencesOf(subjectID, answers)); from.Report != nil {
			return s.answersWithDefaults(ctx, f, subjectID, answers)
		}
		return nil, err
	}
	if d := s.query.FindDraftInquiries(ctx, []hotline.Hit{*h})[h.Key]; d != nil {
		return nil, Say(hotline.CodeDuplicate, "hotline withdraw "+d.Statement.ID.Short()+" takes the question back",
			"asked-already", "id", d.Statement.ID.Short())
	}
	if from := h.SeenFrom(); len(from) > 1 && answers.Text(schema.To) == "" {
		return nil, SayWrong(schema.To, "claimed", "parties", view.JoinParties(from))
	}
	return s.answersWithDefaults(ctx, f, subjectID, answers)
}

// answersWithDefaults returns the given answers, with the default for each unanswered question.
func (s *Composer) answersWithDefaults(ctx context.Context, f *Form, subjectID string,
	answers Answers) (Answers, error) {
	g, err := s.Guide(ctx, f, subjectID, answers)
	if err != nil {
		return nil, err
	}
	all := Answers{}
	for _, q := range g.Questions {
		all[q.Name] = q.Usual
	}
	all[schema.Precedence] = []string{g.Message.Precedence.String()} // a desk may propose a higher one
	if questions := all[schema.Question]; questions != nil {         // and pass on that life is at risk
		all[schema.Question] = seq.Without(questions, casefile.PhraseLives)
	}
	maps.Copy(all, answers)
	return all, nil
}

// addOutcomeConfirmationDefaults adds the inquiry and the asked party to the answers of a
// confirmation. inquiryOrReplyID names our inquiry or a reply to it. Any other statement, such as a
// warning, only gives its case and party. The same holds if f is a supplement and the inquiry has
// no reply yet. The ledger would refuse a confirmation then, so a fixed phrase says whether the
// traffic continues.
func (s *Composer) addOutcomeConfirmationDefaults(ctx context.Context, f *Form, inquiryOrReplyID string,
	a Answers) (Answers, error) {
	_, st, err := s.query.FindNamed(ctx, inquiryOrReplyID)
	if err != nil {
		return nil, err
	}
	if h := &st.Header; h.Kind == hotline.KindReply {
		a = form.WithDefault(a, schema.To, string(h.From))
		if _, st, err = s.query.Conn.Find(ctx, h.Re.String()); err != nil {
			return nil, err
		}
	}
	h := &st.Header
	switch {
	case h.From != s.Party():
		a = form.WithDefault(a, schema.To, string(h.From))
	case len(h.To) == 1:
		a = form.WithDefault(a, schema.To, string(h.To[0]))
	}
	confirms := profile.IsOwnInquiry(&s.identity, st)
	if confirms && f.Kind == hotline.KindSupplement {
		q, err := s.query.ReadInquiry(ctx, st.ID)
		if err != nil {
			return nil, err
		}
		confirms = slices.ContainsFunc(q.Case.File.RequestsOf(st.ID, s.Party()), func(x *casefile.Request) bool { return x.Answers != nil })
	}
	// The case of a third party's report may hold its reports of other attacks.
	isOfReport := h.Kind == hotline.KindThirdPartyReport && h.From != s.Party() && f.Kind == hotline.KindInformation
	if !confirms && !isOfReport {
		return form.WithDefault(a, schema.Case, st.ID.String()), nil
	}
	return form.WithDefault(a, schema.Re, st.ID.String()), nil
}

// PastedRows is what the field "observation" was understood to say, with the guesses in each row.
type PastedRows = reading.Result

// ReadObservations returns the rows in the answers to a form of this kind, for a desk to show.
// Unlike Fill, it also returns rows that could be read in two ways.
func (s *Composer) ReadObservations(k hotline.Kind, a Answers) (*PastedRows, error) {
	return s.guide(history.Material{}).ReadRows(k, a)
}

// Attack says who attacks whom in what an officer has seen, and which act follows from that.
type Attack = guide.Attack

// ReadAttack reads the pasted text in the answers to a form of kind k, and the hit if subjectID
// names one. k is zero while the officer has not chosen an act.
func (s *Composer) ReadAttack(ctx context.Context, k hotline.Kind, subjectID string, a Answers) (*Attack, error) {
	var from history.Material
	if subjectID != "" && (k == 0 || k == hotline.KindDetection || k == hotline.KindInquiry) {
		var err error
		from, err = s.query.ForQuestions(ctx, FormOf(cmp.Or(k, hotline.KindDetection)), form.ReferencesOf(subjectID, a))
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
	}
	return attack, nil
}

// SettleObservations asks about each pasted row that could be read in two ways, and adds the
// decisions to the answers. For a first report with indicators it also offers the text's links. ask
// returns one of the choices, or any text if there are none.
func (s *Composer) SettleObservations(b *codebook.Book, k hotline.Kind, a Answers,
	ask func(question string, choices []Choice) (string, error)) error {
	for i := range a[schema.Observation] {
		d := settle.Dialogue{Book: b, Context: s.guide(history.Material{}).ContextOfRows(k, a),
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
