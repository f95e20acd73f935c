package officer

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/schema"
	"example.org/hotline/ops/officer/compose"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/form"
	"example.org/hotline/ops/officer/guide"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/home"
	"example.org/hotline/ops/officer/query"
	"example.org/hotline/ops/officer/review"
	"example.org/hotline/ops/officer/words"
)

// Warning is the plan for going from a hit, an inquiry or the officer's own observation to an
// alert. It consists of a detection, an assessment and an alert, except those already in the log.
// [Composer.PlanWarning] makes it.
//
// Its act is refused if the case has changed since the plan was made. If a doubt, a missing
// addressee or a script's unfit content stops it, it still signs the detection, whose ladder then
// wakes a person.
type Warning struct {
	*Act
	Case *hotline.CaseID // nil until the detection can be made
	// Questions holds every question of the remaining steps, in the order in which to ask them.
	Questions []guide.Question
	// Missing holds the unanswered questions that an officer should see. Steps is built with their
	// defaults. If a required one has no default, Steps is empty and Err reports that.
	Missing []guide.Question
	// Unfit names the answers whose content has stopped a script's warning. Steps is then empty.
	Unfit []string
	// Hit and Traffic are those of the detection. They are empty until it can be made.
	Hit     *hotline.Hit
	Traffic hotline.Traffic
	// Victims says which party owns each target, according to the parties' lists of networks. It is
	// nil if there are no targets.
	Victims *guide.Victims
	// Attack says who attacks whom in the rows. It is nil once the detection is signed: the review
	// then has the cautions.
	Attack *guide.Attack
	// FactsOfCase holds the answers that would tell a further party what the case's newest warning
	// says, as far as that party may read it. The plan does not use them. Only a plan with defaults
	// has them, and only for a single addressee.
	FactsOfCase form.Answers
	// LabelOfCase is the strictest label in the case that the warning continues, or 0 if it opens
	// one. A screen that shows the case's rows names it.
	LabelOfCase hotline.TLP

	Done  []guide.WarningStep // statements that are already signed, oldest first
	Steps []guide.WarningStep // to be signed, in this order
	Below bool                // the case is below the threshold, so no one is warned

	// Due is the deadline for the alert, if Steps starts the duty to alert. If Automatic is set,
	// the group sends the assessment by itself at that time.
	Due       hotline.Time
	Automatic bool

	profile  *home.Profile
	source   *guide.Source
	from     history.Material // with the planned Steps in its case
	proposed bool             // made by PlanWarningWithDefaults

	detection *plannedDetection // nil if it is signed already, or cannot be made
	stop      error             // the refusal of unfit content, or nil
}

// plannedDetection is the first step of a warning, and the case that it opens.
type plannedDetection struct {
	part *Part
	in   *hotline.CaseID
}

// Err returns why there are no steps, or nil: answers are missing, or content is unfit.
func (w *Warning) Err() error { return cmp.Or(w.stop, guide.Unanswered(w.Missing)) }

// PlanWarning returns what remains to be signed to warn others of a hit, an inquiry or a case, or
// of the officer's own observation if sourceID is "". It signs nothing. Call it again with each new
// answer. If an answer is refused, the plan still has the questions that were reached. Unfit
// content is no error here, because the plan then has a detection to sign; see [Warning.Err].
//
// After an interruption, call [Signer.ResubmitPendingWarnings] first.
func (s *Composer) PlanWarning(ctx context.Context, sourceID string, answers form.Answers) (*Warning, error) {
	w, err := s.planWarning(ctx, sourceID, guide.Planner{Given: answers})
	if err != nil {
		err = s.stopAfterDetection(ctx, w, err)
	}
	return w, err
}

// PlanWarningToAsk is PlanWarning for a desk that puts each question of Missing to a person. These
// may have a default that is only a guess.
func (s *Composer) PlanWarningToAsk(ctx context.Context, sourceID string, answers form.Answers) (*Warning, error) {
	return s.planWarning(ctx, sourceID, guide.Planner{Given: answers, Attended: true})
}

// PlanWarningWithDefaults is like PlanWarning, for a form that shows all questions at once. Since
// the officer sees every default there, it also proposes neutral coded facts, such as "not
// assessed", and DefaultReleaser as the releaser. The plan has all its questions even if an answer
// is refused.
func (s *Composer) PlanWarningWithDefaults(ctx context.Context, sourceID string, answers form.Answers,
	defaultReleaser string) (*Warning, error) {
	answers = maps.Clone(answers)
	if s.guide(history.Material{}).IsNotifiableByAnswers(answers) {
		// The convention requires notification, so drop any verdict left over from earlier answers:
		// the form no longer shows that field.
		delete(answers, schema.Verdict)
	}
	return s.planWarning(ctx, sourceID, guide.Planner{Given: answers, Proposes: true, Attended: true,
		DefaultReleaser: defaultReleaser})
}

// planWarning plans the steps so that none is wider than the alert, whose words they have. A value
// that only a later step holds may narrow the alert, and the earlier ones are then made again.
func (s *Composer) planWarning(ctx context.Context, sourceID string, p guide.Planner) (*Warning, error) {
	first, err := s.planSteps(ctx, sourceID, new(p))
	if err != nil || len(first.Steps) == 0 {
		return first, err
	}
	p.Label = first.Steps[len(first.Steps)-1].Statement.Header.TLP
	if !slices.ContainsFunc(first.Steps, func(x guide.WarningStep) bool { return x.Statement.Header.TLP > p.Label }) {
		return first, nil
	}

	w, err := s.planSteps(ctx, sourceID, &p)
	for i := range min(len(w.Parts), len(first.Parts)) {
		compose.KeepRaise(w.Parts[i].Message, first.Parts[i].Message)
	}
	return w, err
}

// planSteps composes, checks and seals the statements in turn. Each refers to the one before it,
// whose id is known once it is sealed.
func (s *Composer) planSteps(ctx context.Context, sourceID string, p *guide.Planner) (w *Warning, err error) {
	w = &Warning{profile: &s.query.Profile, proposed: p.Proposes}
	w.Act = s.session.newAct(warningSteps{w})
	if err := s.Restriction(s.Party()); err != nil && !s.Exchanges(hotline.KindAlert, 0) {
		return w, err
	}
	if !s.MaySign(form.Of(hotline.KindAssessment)) {
		return w, fault.Say(hotline.CodeRole, "hotline documents lists the names", "not-operator", "officer", s.Self.Name)
	}
	if w.source, err = s.findWarningToResume(ctx, sourceID, p.Given); err != nil {
		return w, err
	}
	p.Source, w.Case, w.Done, w.from = w.source, w.source.In, w.source.Done, w.source.From
	if w.Case == nil {
		if w.from, err = s.query.ForQuestions(ctx, form.Of(hotline.KindDetection), form.ReferencesOf(sourceID, p.Given)); err != nil {
			return w, err
		}
	}
	w.from.Owners, w.from.OwnersErr = s.query.ReadAddressOwners(ctx)
	if w.Case == nil {
		w.Attack = s.guide(w.from).Attack(hotline.KindDetection, p.Given)
	} else {
		w.LabelOfCase = w.from.Case.StrictestLabel()
	}
	if to := p.Given[schema.To]; p.Proposes && w.Case != nil && len(to) == 1 && w.from.OwnersErr == nil {
		w.FactsOfCase = guide.FactsForFurther(w.from.Case, w.from.Owners, hotline.Party(to[0]))
	}
	for _, k := range form.WarningKinds {
		if a := p.Next(k, s.guide(w.from)); a != nil {
			p.Refused = s.addStep(ctx, w, form.Of(k), a)
		}
	}
	if len(w.Steps) == 0 && p.Refused == nil && guide.Unanswered(p.Missing) == nil {
		p.Refused = w.source.CheckOptionsAreSigned()
	}
	if n := len(w.Steps); n > 0 && p.Proposes {
		p.ProposeLabel(w.Steps[n-1].Statement.Header.TLP)
	}
	w.Questions, w.Missing, w.Below = p.Questions, p.Missing, p.Below
	w.Hit, w.Traffic, w.Victims = p.Hit, p.Traffic, p.Victims
	if p.Refused != nil || w.Err() != nil {
		w.Steps, w.Parts = nil, w.detectionOnly()
	}
	if p.Refused != nil || w.Err() != nil && !guide.LacksOnlyAddressee(w.Missing) {
		w.Parts = nil
	}
	return w, p.Refused
}

// addStep fills a form and adds its statements to the plan.
func (s *Composer) addStep(ctx context.Context, w *Warning, f *form.Form, a form.Answers) error {
	in, err := form.Parse(f, w.source.About, s.guide(w.from).KeepRoles(f.Kind, a), s.Convention(), s.Time())
	if err != nil {
		return err
	}
	m, err := s.compose(w.from).Compose(in)
	if err != nil {
		return err
	}
	u, err := s.Seal(ctx, m)
	if err != nil {
		return err
	}
	for _, part := range append([]*Unsigned{u}, u.Further...) {
		st, err := Planned(part)
		if err != nil {
			return err
		}
		w.Steps = append(w.Steps, guide.WarningStep{Statement: st, Body: part.Body, WaitsFor: m.Cosigner})
		w.Case, w.from.Case = st.InCase(), w.from.Case.With(st, part.Body)
	}
	w.from.Own = compose.OwnOf(m)
	w.Parts = append(w.Parts, &Part{Message: m, Unsigned: u})
	if m.Kind == hotline.KindDetection {
		w.detection = &plannedDetection{w.Parts[0], w.Case}
		if asked := w.from.Subject; asked != nil && asked.Case != nil {
			w.from.Case.Origins = []*history.Case{history.New(*asked.Case, s.Party(), []*history.Entry{asked})}
		}
		w.from.Hit, w.from.Subject = nil, w.from.Case.Entries[0]
	} else if m.Verdict == hotline.Notifiable {
		w.Due, w.Automatic = w.profile.AlertDeadline(m.Precedence, w.from.Subject.Time), s.SendsAutomaticAlerts()
	}
	return nil
}

// findWarningToResume finds the case, if any, that was already opened for the hit, inquiry or
// observation, and reads which steps are done.
func (s *Composer) findWarningToResume(ctx context.Context, hitOrStatementID string, answers form.Answers) (*guide.Source, error) {
	if hitOrStatementID != "" {
		s.query.Expect(ctx, query.Needs{Hits: true, Drafts: true, Statements: []string{hitOrStatementID}})
	}
	src := &guide.Source{About: hitOrStatementID, Given: answers}
	var id hotline.ID
	var err error
	if hitOrStatementID == "" {
		id, err = s.sealer.ReadSavedDetectionID(ctx, answers)
	} else {
		id, src.Named, err = s.query.FindCaseDetection(ctx, hitOrStatementID, answers)
	}
	if err != nil || id.IsZero() {
		return src, err
	}
	return src, s.readWarningProgress(ctx, src, id)
}

// readWarningProgress reads our statements and drafts in the case of a detection.
func (s *Composer) readWarningProgress(ctx context.Context, src *guide.Source, id hotline.ID) error {
	// Drafts come first: one that is released meanwhile is then found in the log.
	drafts, err := s.query.Drafts(ctx)
	if err != nil {
		return err
	}
	opening, err := s.query.Entry(ctx, id.String())
	if err != nil {
		return err
	}
	if opening.Statement.Header.Kind != hotline.KindDetection {
		return fault.NotAdoptable(opening.Statement)
	}
	src.In, src.From.Subject = opening.Statement.InCase(), opening
	if src.From.Case, err = s.query.History(ctx, *src.In); err != nil {
		return err
	}
	return src.FindProgress(s.Directory(), drafts)
}

// detectionOnly returns the part that is the detection, or nil if that is signed already.
func (w *Warning) detectionOnly() []*Part {
	if len(w.Parts) == 0 || w.Parts[0].Message.Kind != hotline.KindDetection {
		return nil
	}
	return w.Parts[:1]
}

// warningSteps holds the steps of the act of a warning.
type warningSteps struct{ *Warning }

func (warningSteps) expires(bool) bool { return true }

// review reviews all statements together. [Warning.EffectsOfSigning] tells of their readers in the
// order of time.
func (w warningSteps) review(ctx context.Context, a *Act, p *words.Formatter) (*review.Review, error) {
	var parts []review.Part
	for _, x := range a.Parts {
		u := x.Unsigned
		parts = append(parts, review.Part{Message: x.Message, Header: u.Whole().Header, Check: u.Check(), ShowsOwners: w.proposed})
	}
	return reviewParts(ctx, &a.session.Composer().query, p, parts...), nil
}

func (w warningSteps) sign(ctx context.Context, a *Act, r *review.Review, given review.Consent) error {
	parts, stop := a.Parts, cmp.Or(w.Err(), r.Admit(given))
	if stop != nil {
		parts = w.detectionOnly()
	}
	if parts != nil {
		if err := w.checkUnchanged(ctx); err != nil {
			return err
		}
	}

	for _, part := range parts {
		if part.Err = w.signPart(ctx, part, given); part.Err != nil {
			return part.Err
		}
	}
	if stop != nil && (parts != nil || w.Done != nil) {
		return fault.InOpenCase(stop, *w.Case)
	}
	return stop
}

// checkUnchanged refuses the plan if a step has been signed since it was made.
func (w *Warning) checkUnchanged(ctx context.Context) error {
	now, err := w.session.Composer().WithFallbackHit(w.Hit).findWarningToResume(ctx, w.source.About, w.source.Given)
	if err != nil {
		return err
	}
	if !slices.EqualFunc(now.Done, w.Done, func(a, b guide.WarningStep) bool { return a.Statement.ID == b.Statement.ID }) {
		return fault.Say(hotline.CodeDuplicate, "hotline warn CASE goes on from there", "case-changed")
	}
	return nil
}

func (w *Warning) signPart(ctx context.Context, p *Part, given review.Consent) (err error) {
	signer := w.session.Signer()
	if err := p.sign(signer, given); err != nil {
		return err
	}

	var hitKey string
	switch m := p.Message; {
	case m.Kind != hotline.KindDetection:
	case m.Hit != nil:
		hitKey = m.Hit.Key
	default:
		if err := w.session.Composer().sealer.SaveDetectionID(w.source.Given, p.signed); err != nil {
			return err
		}
	}
	p.Sent, err = signer.sendAll(ctx, p.signed, hitKey)
	return err
}

// GroupTrafficByVictim splits observations by the parties' lists of networks. sourceHit is the hit
// that they come from, or nil: the targets of an adopted inquiry are the asker's.
func (s *Session) GroupTrafficByVictim(ctx context.Context, observations hotline.Traffic,
	sourceHit *hotline.Hit) (*guide.Victims, error) {
	c, err := s.Log().ReadAddressOwners(ctx)
	if err != nil {
		return nil, err
	}
	return guide.GroupByVictim(s.Party(), c, observations, sourceHit), nil
}

// NeedsOfWarning returns what the plan of a warning reads. about is as in [Composer.PlanWarning].
func NeedsOfWarning(about string) query.Needs {
	// The case is left out, because it must be read after the drafts: a draft that is released in
	// between is then found in the log.
	return query.Needs{Status: true, Drafts: true, Hits: about != "", Networks: true, Strict: true, Notices: true, Statements: []string{about},
		Recent: []hotline.Kind{hotline.KindDetection, hotline.KindAlert}}
}
