package write

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/schema"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/officer/console/internal/session"
	"example.org/hotline/ops/officer/console/internal/web"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/form"
	"example.org/hotline/ops/officer/guide"
	"example.org/hotline/ops/officer/words"
)

var (
	warnTemplate      = web.NewTemplate[*warnPage]("warn")
	operatorsTemplate = web.NewTemplate[*operatorRequiredPage]("operators")
)

// warnPage is the form of a warning.
type warnPage struct {
	commonFormData
	Desks   []web.Tab // the conventions under which the officer can warn
	Open    []openForm
	Hit     *web.HitRow
	HitGone string      // says that the hit no longer waits, or is ""
	Case    string      // path of the case, if an earlier attempt has opened it
	Label   hotline.TLP // of that case
	Ends    *endsPart

	Paste                          *pasteFold // or nil
	To                             *field     // or nil
	Description, Sending, Decision []*field
	Folds                          []collapsibleSection
	Claims                         []string        // sentences that say which party lists each target as its own
	Missing                        []web.Link      // to the questions that still need an answer
	Follows                        *signingEffects // what happens when the officer signs
	// Cautions holds all if the form can sign, and otherwise only the grave ones.
	Cautions cautions
	// Sources holds the observed source addresses that the warning leaves out with their targets.
	Sources []string
	// Whole is set if the form shows everything that will be signed, so that the officer can sign
	// without a separate review page.
	Whole *warningReviewPage

	main   map[string]*field // those that are not folded away, by name
	fields []*field          // all fields, in the order in which the page shows them
}

// FirstSources returns the beginning of Sources.
func (d *warnPage) FirstSources() string { return firstOf(d.Sources, 5, " ") }

// These are the main questions of a warning, in the order of the page. They include each required
// question that may lack a proposal.
var (
	descriptionFields = []string{schema.Nature, schema.Title, schema.Text, "sector", schema.Incident, schema.State}
	sendingFields     = []string{schema.Target, schema.Precedence, schema.Status, schema.Releaser}
	decisionFields    = []string{schema.Answer, schema.Always, schema.Verdict}
	mainOrder         = slices.Concat([]string{schema.Observation}, descriptionFields, []string{schema.To}, sendingFields, decisionFields)
)

// mainFields returns those of the named fields that the form has.
func (d *warnPage) mainFields(names []string) (list []*field) {
	for _, name := range names {
		if x := d.main[name]; x != nil {
			list = append(list, x)
		}
	}
	return list
}

// warningFormView shows the form of a warning as the officer has left it.
func warningFormView(r *request) (*web.Response, error) {
	i, u, err := r.formOfDesk(session.WarningForm)
	if err != nil {
		return nil, err
	}
	if v := r.explainRestriction(i); v != nil {
		return v, nil
	}
	if !i.MayWarn() {
		d := &operatorRequiredPage{Operators: i.OfficersWith(hotline.Operator)}
		if i.MaySignKind(hotline.KindText) {
			d.WritePath = r.newBlankForm(i, hotline.KindText).Path
		}
		return operatorsTemplate.Show(r.Translate("nav-warn"), d), nil
	}
	u = cmp.Or(r.Site.Unsent.FindSavedVersion(u), u)
	defer i.KeepAnswersForAutosave(r.Context(), r.Act)
	for _, name := range []string{schema.To, schema.Nature} { // from the page of a state, or the list of jobs
		if answer := r.URL.Query().Get(name); answer != "" {
			u.Answers = copyAnswers(u.Answers)
			u.Answers[name] = []string{answer}
		}
	}
	if further := r.URL.Query().Get("further"); further != "" { // from the page of a case
		return r.beginFurtherWarning(i, u, hotline.Party(further))
	}
	return r.renderWarning(i, u, false, nil)
}

// beginFurtherWarning shows the form of a case's warning to a further state, with the facts of the
// case. What the officer has already written for that state stays.
func (r *request) beginFurtherWarning(i *session.Session, u *session.UnsentForm, to hotline.Party) (*web.Response, error) {
	if !slices.Contains(u.Answers[schema.To], string(to)) {
		w, _ := r.planWarning(i, u, form.Answers{schema.To: {string(to)}}) // the form shows a failure
		u.Answers = copyAnswers(w.FactsOfCase)
		u.Answers[schema.To] = []string{string(to)}
	}
	return r.renderWarning(i, u, false, nil)
}

// operatorRequiredPage tells an officer without the operator role who can start a warning.
type operatorRequiredPage struct {
	Operators []string
	WritePath string // of the form for a message; "" if the officer may sign none
}

// needsUnlistedTargetsAnswer reports whether q is the unanswered question whether unlisted targets
// belong to the addressee. Going on without an answer would silently withhold those targets.
func needsUnlistedTargetsAnswer(q guide.Question) bool {
	return q.Name == schema.Target && len(q.Usual) == 0
}

// planWarningFromForm plans the warning of a form. If its hit has left the queue, the form goes on
// with the copy that the officer saw.
func (r *request) planWarningFromForm(i *session.Session, u *session.UnsentForm) (*officer.Warning, *fault.Failure) {
	i.Reader().Expect(r.Context(), officer.NeedsOfWarning(u.About))
	w, failure := r.planWarning(i, u, u.Answers)
	if w.Hit != nil {
		i.ShownHits.Add(w.Hit)
	}
	if u.HitOrStatementID() == "" || len(w.Questions) > 0 || failure == nil ||
		failure.Code != string(hotline.CodeNotFound) {
		return w, failure
	}
	u.Dismissed = r.rememberedHit(i, u)
	u.HitGone = u.Dismissed == nil
	return r.planWarning(i, u, u.Answers)
}

// planWarning plans a warning. The plan has all its questions even if an answer is refused.
func (r *request) planWarning(i *session.Session, u *session.UnsentForm,
	typed form.Answers) (*officer.Warning, *fault.Failure) {
	given := copyAnswers(typed)
	if slices.Contains(given[schema.Answer], "") {
		delete(given, schema.Answer) // the verdict is open until every question has its answer
	}
	for _, name := range []string{schema.Observation, schema.Text, schema.Releaser} {
		if len(given[name]) == 0 {
			delete(given, name) // An emptied field counts as unanswered.
		}
	}
	w, err := i.Composer().WithFallbackHit(u.Dismissed).PlanWarningWithDefaults(r.Context(), u.HitOrStatementID(), given,
		i.ProposedReleaser(nil))
	for n := range w.Questions {
		i.ArrangeReleasers(&w.Questions[n])
	}
	if err == nil {
		return w, nil
	}
	f := *fault.Explain(err)
	if _, own := given[schema.Note]; f.Field == schema.Note && !own {
		f.Field = schema.Text // the assessment's note is a copy of the officer's text
	}
	return w, &f
}

// renderWarning shows the form of a warning. If submitted is set, the officer has asked for the
// review or has signed, and the form marks the fields at fault. signErr is why signing failed, or
// nil.
func (r *request) renderWarning(i *session.Session, u *session.UnsentForm, submitted bool, signErr error) (*web.Response, error) {
	w, failure := r.planWarningFromForm(i, u)
	if len(w.Questions) == 0 && failure != nil {
		return nil, cmp.Or(signErr, error(failure))
	}
	d := &warnPage{commonFormData: r.newCommonFormData(u), Desks: r.conventionTabs(u),
		Claims: w.DescribeTargetOwners(r.Book)}
	if w.Hit != nil {
		d.Hit = r.NewHitRow(w.Hit)
	}
	if u.HitGone {
		d.HitGone = r.Translate("warn-hit-gone")
	} else if u.Dismissed != nil {
		d.HitGone = r.Translate("warn-hit-kept")
	}
	if len(w.Done) > 0 {
		d.Case, d.Label = i.CaseURL(*w.Case), w.LabelOfCase
	}
	if u.About == "" {
		d.Open = r.openForms(func(x *session.UnsentForm) bool { return x.Kind == session.WarningForm && x.About != "" })
	}
	d.Ends = r.newEndsOfWarning(i, w.Attack, u.Answers)
	d.addFields(r, i, w)
	v := warnTemplate.Show(r.Translate("nav-warn"), d)
	v.Refused = submitted
	d.showFailureAtField(failure, submitted)
	if !d.Paste.showsRows() {
		d.Traffic = words.NewTrafficTable(w.Traffic, hotline.MaxTrafficRows, r.Now())
	}
	if signErr != nil {
		d.Failure = fault.Explain(signErr)
	}
	if d.Ends.Blocks() {
		d.Ends.Refused = submitted
		d.Missing = slices.Insert(d.Missing, 0, web.Link{Path: "#q-" + endsButton, Label: r.TranslateFormText("attack-who")})
	}
	if failure != nil || d.Ends.Blocks() {
		return v, nil
	}
	if d.Ends != nil && d.Hit == nil && d.Paste != nil && w.Attack.ByUs && d.Ends.Named == "" {
		d.Paste.Ends, d.Ends = d.Ends, nil // The rows and the addressee say the same.
	}
	return v, d.addAlertPreview(r, i, w)
}

// addFields adds the questions of a plan, with the officer's answers or the proposed ones.
func (d *warnPage) addFields(r *request, i *session.Session, w *officer.Warning) {
	d.main = map[string]*field{}
	topics := map[codebook.Key][]*field{}
	for _, q := range w.Questions {
		if q.Name == schema.Note || q.Name == schema.Answer && len(q.Asks) == 0 {
			// The form has no field for the assessment's note: the officer's text serves as the
			// note too.
			continue
		}
		x := r.newWarningField(i, w, q, d.Unsent.Answers)
		if slices.Contains(mainOrder, q.Name) && (q.Name != schema.Releaser || len(q.Choices) > 1) {
			d.main[q.Name] = x
		} else {
			topic := guide.WarningFormSection(q.Name)
			topics[topic] = append(topics[topic], x)
		}
	}
	if x, answers := d.main[schema.Verdict], d.main[schema.Answer]; x != nil &&
		(len(x.Choices) < 2 || answers != nil && answers.isUnanswered()) {
		// Ask for a verdict only if the answers to the convention's questions leave a choice.
		delete(d.main, schema.Verdict)
	}
	if x := d.main[schema.Observation]; x != nil {
		d.Paste = &pasteFold{Field: x, BesideHit: d.Hit != nil}
	}
	d.To = d.main[schema.To]
	d.Description = d.mainFields(descriptionFields)
	d.Sending = d.mainFields(sendingFields)
	d.Decision = d.mainFields(decisionFields)
	d.fields = d.mainFields(mainOrder)
	for _, topic := range guide.WarningTopics {
		if list := topics[topic]; list != nil {
			d.Folds = append(d.Folds,
				collapsibleSection{strings.TrimPrefix(string(topic), "write."), r.Text(topic), list})
			d.fields = append(d.fields, list...)
		}
	}
	headings := map[string]string{schema.Answer: r.Translate("warn-questions"), schema.Text: r.Translate("warn-seen")}
	for _, x := range d.fields {
		if x.isUnanswered() {
			d.Missing = append(d.Missing, web.Link{Path: "#q-" + x.Name, Label: cmp.Or(headings[x.Name], x.Label)})
		}
	}
	first := d.main[schema.Text]
	if d.Hit == nil && d.Unsent.Answers.Text(schema.Observation) == "" {
		first = d.main[schema.Observation]
	}
	if first != nil && !d.Ends.Blocks() {
		first.Focus = true
	}
}

func (r *request) newWarningField(i *session.Session, w *officer.Warning, q guide.Question,
	typed form.Answers) *field {
	answer, answered := typed[q.Name]
	if !answered {
		answer = q.Usual
	}
	switch q.Name {
	case schema.Observation:
		q.Label = "write.warn-paste"
	case schema.Text:
		q.Words = hotline.MaxAlertWords
	case schema.Verdict:
		if len(q.Choices) == 2 { // the question is "Must others be told?"
			q.Choices = []form.Choice{{Answer: q.Choices[0].Answer, Text: "say.yes"},
				{Answer: q.Choices[1].Answer, Text: "say.no"}}
		}
	case schema.Target:
		if q.Must = true; answered && len(answer) == 0 {
			answer = []string{""} // The empty value stands for the answer "no".
		}
	}
	x := r.newField(i, &q, answer)
	x.Pasted = r.newPastedTable(i, hotline.KindDetection, x.Name, typed)
	x.Pasted.offerIndicators(typed)
	if q.Name == "sector" {
		x.Shape = "folded"
	}
	x.Proposed = !answered && (x.Shape != "segments" || len(answer) > 0)
	for n := range x.Options {
		switch o := &x.Options[n]; q.Name {
		case schema.Precedence:
			if term := i.Convention().Terms.Acknowledge[n]; term > 0 {
				o.Note = r.Formatter().Length(time.Duration(term) * time.Millisecond)
			}
			x.Hint = r.TranslateFormText("warn-term")
		case schema.To:
			// Of a single victim, the sentence below the field says the same.
			if w.Victims != nil && len(w.Victims.Proposed) > 1 && slices.ContainsFunc(w.Victims.Proposed, func(v guide.Victim) bool {
				return string(v.Party) == o.Value
			}) {
				o.Note = r.TranslateFormText("warn-lists")
			}
		}
	}
	return x
}

// showFailureAtField shows a refused answer at its field. Missing answers are marked only after an
// attempt.
func (d *warnPage) showFailureAtField(failure *fault.Failure, submitted bool) {
	if submitted {
		markInvalidFields(d.fields, cmp.Or(failure, new(fault.Failure)))
	}
	if failure == nil {
		return
	}
	if n := slices.IndexFunc(d.fields, func(x *field) bool { return x.Name == failure.Field }); n >= 0 {
		d.fields[n].Failure = failure
	} else {
		d.Failure = failure
	}
}

// addAlertPreview adds a preview of the alert, and the consequences of signing. While the
// convention's questions are unanswered, it assumes that every answer is yes.
func (d *warnPage) addAlertPreview(r *request, i *session.Session, w *officer.Warning) error {
	if x := d.main[schema.Answer]; x != nil && x.isUnanswered() {
		given := copyAnswers(d.Unsent.Answers)
		given[schema.Answer] = slices.Repeat([]string{"yes"}, len(x.Asks))
		w, _ = r.planWarning(i, d.Unsent, given)
	}
	if len(w.Steps) == 0 {
		return nil
	}
	review, err := w.Review(r.Context(), r.reviewFormatter())
	if err != nil {
		return err
	}
	d.Cautions.Grave, d.Sources = r.newCautions(review).Grave, review.Sources
	// The form can serve as the review only for a detection, an assessment and an alert to one
	// state. Anything larger, or probably wrong, gets a review page.
	last := &w.Steps[len(w.Steps)-1]
	if h := &last.Statement.Header; len(w.Steps) == 3 && len(w.Done) == 0 && len(h.To) == 1 && d.Missing == nil &&
		d.Failure == nil && d.Cautions.Grave == nil && d.Preview.Language == r.Language() &&
		!r.Site.Lock.IsLockedForConvention(i.Name) {
		plan := newPlannedWarning(w, d.Unsent)
		c := r.signing.previewedWarnings.add(&confirmation{in: i, act: plan})
		d.Whole = r.newWarningReview(i, plan, review, r.newSigningPage(c, nil))
		d.Cautions = d.Whole.Cautions.without("sources-missing")
	}
	d.Follows = r.describeSigningEffects(w)
	n := slices.IndexFunc(w.Steps, func(s guide.WarningStep) bool {
		return s.Statement.Header.Kind == hotline.KindAlert
	})
	if n < 0 {
		d.Preview.Heading = ""
		return nil
	}
	return r.renderPreview(&d.commonFormData, &w.Steps[n].Statement.Header, w.Steps[n].Body, nil)
}
