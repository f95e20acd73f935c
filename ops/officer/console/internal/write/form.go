package write

import (
	"cmp"
	"slices"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/schema"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/officer/console/internal/session"
	"example.org/hotline/ops/officer/console/internal/web"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/form"
	"example.org/hotline/ops/officer/guide"
	"example.org/hotline/ops/officer/prose"
	"example.org/hotline/ops/officer/words"
)

var formTemplate = web.NewTemplate[*formPage]("form")

// formPage is the form of one kind of statement.
type formPage struct {
	*guide.Guide
	commonFormData
	Heading      string
	Addition     *addition // nil unless this is the form Add
	Purpose      string
	OtherSubject string // path of the list from which the subject was picked, or ""
	About        *web.StatementLayout
	Hit          *web.HitRow
	Paste        *pasteFold // the box for what was seen, if the form begins with it
	Ends         *endsPart
	First        []*field           // the questions that an officer always answers
	More         collapsibleSection // optional questions, and those with a default
	Files        bool               // the form takes a file

	AwaitsFurther bool // see awaitsFurtherState
}

// renderForm shows a form with its present answers. failure is the refusal of the last attempt, or
// nil.
func (r *request) renderForm(i *session.Session, f *form.Form, u *session.UnsentForm,
	failure *fault.Failure) (*web.Response, error) {
	g, err := i.GuideTo(r.Context(), f, u.About, r.answersForGuide(u))
	if err != nil {
		return web.ErrorView(r.Request, err, u.TypedText()), nil
	}
	d := &formPage{Guide: g, commonFormData: r.newCommonFormData(u),
		More: collapsibleSection{ID: "more", Heading: r.TranslateFormText("more")}}
	d.Heading = r.KindName(f.Kind)
	if u.Change != session.AddForm || g.Subject == nil || g.Subject.InCase() == nil {
		d.addReferencedItem(r, i)
	} else if d.Addition, err = r.newAddition(i, g, u); err != nil {
		return web.ErrorView(r.Request, err, u.TypedText()), nil
	}
	blank := r.newBlankForm(i, f.Kind)
	d.Purpose = blank.Purpose
	if d.Addition != nil {
		d.Heading = r.Translate("seen-add-title")
	}
	if d.About != nil && f.About != "" {
		d.OtherSubject = blank.Path
	}
	shown, readAs := form.Answers{}, r.kindOfRows(i, f.Kind, u)
	for _, q := range g.Questions {
		answer, answered := u.Answers[q.Name]
		if !answered {
			answer = q.Usual
		}
		// Untouched, the label follows the values in the statement, and the language its words.
		isOpen := !answered && (q.Name == schema.TLP || q.Name == schema.Language)
		if !isOpen && (answered || len(answer) > 0) {
			shown[q.Name] = answer
		}
		// A victim that adds traffic must say whether it goes on, though the statement allows
		// silence.
		isRequired := d.Addition != nil && q.Name == schema.Traffic
		q.Must = q.Must || isRequired
		x := r.newField(i, &q, answer)
		x.required, x.Proposed = isRequired, isOpen || !answered && q.Name == schema.Precedence
		if q.Name == outcomePrefix+hotline.RequestStop.String() {
			x.Hint = r.sourcesToStop(i, g.Message.Case, g.Subject.Header.From)
		}
		if q.Name == schema.Choice {
			x.Hint = r.TranslateFormText("to-abstain")
		}
		leavesCase := f.Kind == hotline.KindQuestion && d.About != nil && u.Answers.Text(schema.Case) == ""
		if leavesCase && q.Name == schema.Text {
			x.Hint = r.TranslateFormText("question-alone")
		}
		x.Pasted = r.newPastedTable(i, readAs, x.Name, u.Answers)
		if d.asks(schema.Indicator) {
			x.Pasted.offerIndicators(u.Answers)
		}
		d.Files = d.Files || x.Shape == "file"
		d.place(r, x, failure == nil)
	}
	slices.SortStableFunc(d.First, func(a, b *field) int { return cmp.Compare(ranks[a.Name], ranks[b.Name]) })
	d.AwaitsFurther = awaitsFurtherState(g, shown)
	d.arrangeReply()
	d.addEnds(r, i)
	v := formTemplate.Show(codebook.Sentence(d.Heading), d)
	v.Refused = failure != nil
	if failure == nil {
		return v, d.addPreview(r, i, shown)
	}
	fields := slices.Concat(d.First, d.More.Fields)
	if d.Paste != nil {
		fields = slices.Insert(fields, 0, d.Paste.Field)
	}
	if d.Ends.Blocks() {
		d.Ends.Refused = true
	} else if !markInvalidFields(fields, failure) {
		d.Failure = failure
	}
	return v, nil
}

// answersForGuide returns the answers from which the guide works out the remaining questions.
func (r *request) answersForGuide(u *session.UnsentForm) form.Answers {
	given := form.Answers{}
	if _, answered := u.Answers[schema.Language]; !answered {
		given[schema.Language] = []string{string(r.Language())} // for the texts that the guide proposes
	}
	for name, values := range u.Answers {
		if len(values) > 0 {
			given[name] = values
		}
	}
	if u.Change == session.AddForm && given[schema.Observation] == nil {
		// A key with a nil value tells the guide that the officer is about to add traffic, so that
		// it does not propose to call the attack ended.
		given[schema.Observation] = nil
	}
	return given
}

func (d *formPage) asks(name string) bool {
	return slices.ContainsFunc(d.Questions, func(q guide.Question) bool { return q.Name == name })
}

// place puts a field where it belongs in the form. Add has no place for some.
func (d *formPage) place(r *request, x *field, mayFocus bool) {
	switch {
	case x.Name == schema.Observation && d.reportsAttack() && d.Hit == nil:
		x.Label, d.Paste = r.TranslateFormText("warn-paste"), &pasteFold{Field: x}
	case x.Name == schema.Observation && d.Addition != nil:
		x.Focus, d.Paste = mayFocus && x.Value == "", &pasteFold{Field: x}
	case d.Addition != nil && (x.Name == schema.Wrong || x.Name == schema.Remove):
		// The button Correct asks these.
	case d.Addition != nil && x.Name == schema.Releaser && !x.Must:
	case d.Addition != nil && x.Name == schema.Traffic:
		x.Shape = "segments" // In a closed menu, the victim would overlook "It goes on".
		d.First = append(d.First, x)
	case x.Must || x.Prominent || isOutcome(x.Name) || slices.Contains(prominent, x.Name) || slices.Contains(prominentIn[d.Kind], x.Name):
		d.First = append(d.First, x)
	default:
		d.More.Fields = append(d.More.Fields, x)
	}
}

// reportsAttack reports whether the form opens a case with an attack that we have seen.
func (d *formPage) reportsAttack() bool {
	return (d.Kind == hotline.KindInquiry || d.Kind == hotline.KindThirdPartyReport) && d.Message.Re == nil && d.Message.Case == nil
}

// addEnds adds who attacks whom, and points from a request to a warning if the addresses say so.
func (d *formPage) addEnds(r *request, i *session.Session) {
	a := r.attackInForm(i, d.Form, d.Unsent)
	d.Ends = r.newEndsPart(i, a)
	if d.Ends != nil && !d.Ends.Asks && a.ByUs && d.reportsAttack() && d.Kind == hotline.KindInquiry {
		d.Ends.WrongAct = r.TranslateFormText("check-we-are-origin")
		d.Ends.Instead = web.Option{Value: hotline.KindAlert.String(), Text: r.TranslateFormText("attack-by-us")}
	}
}

// attackInForm returns nil if the subject cannot be read, which the form reports itself.
func (r *request) attackInForm(i *session.Session, f *form.Form, u *session.UnsentForm) *guide.Attack {
	about := u.About
	if f.Kind == hotline.KindSupplement {
		about = "" // It is no hit.
	}
	a, _ := i.Composer().ReadAttack(r.Context(), r.kindOfRows(i, f.Kind, u), about, u.Answers)
	return a
}

// arrangeReply puts the fields of each choice directly below it, and leaves out the others.
func (d *formPage) arrangeReply() {
	if !slices.ContainsFunc(d.First, func(x *field) bool { return isOutcome(x.Name) }) {
		return
	}
	belongs := func(x *field) bool { return slices.Contains(fieldsOfChoices, x.Name) }
	loose := slices.DeleteFunc(slices.Concat(d.First, d.More.Fields), func(x *field) bool { return !belongs(x) })
	d.More.Fields = slices.DeleteFunc(d.More.Fields, belongs)
	var arranged []*field
	for _, x := range slices.DeleteFunc(d.First, belongs) {
		arranged = append(arranged, x)
		loose = slices.DeleteFunc(loose, func(own *field) bool {
			owns := isOutcome(x.Name) && ownsField(x.Name, x.Value, own.Name, d.AwaitsFurther)
			if owns {
				arranged = append(arranged, own)
			}
			return owns
		})
	}
	d.First = arranged
}

// addReferencedItem adds the statement or the hit that the form is about.
func (d *formPage) addReferencedItem(r *request, i *session.Session) {
	h := d.Message.Hit
	if of, ok := d.Body.(*hotline.Detection); ok {
		h = of.Hit
	}
	if h != nil {
		d.Hit = r.NewHitRow(h)
	}
	if st := d.Subject; st != nil {
		d.About = r.NewStatementLayout(r.Book, &st.Header, d.Body, r.termsOf(d.Body), i.Party())
		wrong := r.TakenBackIn(i, st)
		d.About.Traffic = web.StrikeWrong(d.About.Traffic, wrong)
		d.About.Notes = append(d.About.Notes, prose.TakenBack(r.Book, wrong)...)
	}
}

// addPreview adds the statement that the answers make, if they make one yet.
func (d *formPage) addPreview(r *request, i *session.Session, answers form.Answers) error {
	// A record of lapses takes an audit of the whole log, which is too slow for each autosave. The
	// review has it.
	withoutRecord := *i.Session
	withoutRecord.Record = nil
	var u *officer.Unsigned
	if m, err := withoutRecord.Composer().Fill(r.Context(), d.Form, d.Unsent.About, r.answersToSign(d.Kind, d.Unsent, answers)); err == nil {
		// An error only leaves the preview empty; the confirmation page reports it.
		u, _ = i.Composer().Seal(r.Context(), m)
	}
	if u == nil {
		return nil
	}
	rows := u.AddRows(web.NewLocalTimeFields(r.Site.Book(d.Preview.Language)), i.Documents).Rows
	if d.Paste != nil && !d.Paste.showsRows() {
		d.Traffic = words.TrafficTableOf(u.Body, hotline.MaxTrafficRows, r.Now())
	}
	return r.renderPreview(&d.commonFormData, &u.Whole().Header, u.Body, rows)
}

// prominent lists the optional questions that are shown among the required ones.
var prominent = []string{schema.To, schema.Status, schema.Precedence, schema.Releaser, schema.Text, schema.Note, schema.Question, schema.State,
	schema.Always, "began", "impact", "outlook", schema.Ended, "cause", schema.Attached, schema.Request, schema.PassOn, schema.Traffic, schema.Tell,
	schema.Title}

// prominentIn adds to prominent for single kinds.
var prominentIn = map[hotline.Kind][]string{
	hotline.KindAdvanceNotice: {schema.Network}, // without them it matches no traffic
	hotline.KindConsult:       {"means", "proposed"},
	hotline.KindQuestion:      {schema.Share},
}

// ranks holds the sort keys of questions: the addressee first, then the content (0, the default),
// then status, precedence and releaser.
var ranks = map[string]int{schema.To: -1, schema.Status: 1, schema.Precedence: 2, schema.Releaser: 3}

// formFromURL returns the form that the path names, for a subject in the field about.
func (r *request) formFromURL() (*session.Session, *form.Form, *session.UnsentForm, error) {
	i, err := r.SessionFromURL()
	if err != nil {
		return nil, nil, nil, err
	}
	k, _ := hotline.KindByName(r.PathValue("kind"))
	f := form.Of(k)
	if f == nil {
		return nil, nil, nil, fault.Say(hotline.CodeNotFound, "", "no-form", "name", r.PathValue("kind"))
	}
	u, err := r.newUnsentForm(i, k.String())
	return i, f, u, err
}

// formView shows a form as the officer has left it. A form that needs a subject offers the
// statements for it first.
func formView(r *request) (*web.Response, error) {
	i, f, u, err := r.formFromURL()
	if err != nil {
		return nil, err
	}
	if f.About != "" && u.About == "" && (f.Kind != hotline.KindDetection || !r.URL.Query().Has("about")) {
		return subjectPickerView(r, i, f)
	}
	saved := r.Site.Unsent.FindSavedVersion(u)
	if f.Kind == hotline.KindReply && r.FormValue("proposed") == "stopped" {
		saved = nil // the officer has chosen another answer since
		if u.Answers, err = r.answersOfStopped(i, u.About); err != nil {
			return nil, err
		}
	}
	if saved != nil && f.Kind == hotline.KindReply {
		r.dropOutdatedResults(i, saved)
	}
	if saved == nil && r.URL.Query().Has("proposed") {
		if review, err := r.reviewProposal(i, f, u); err == nil { // or else the form asks for the rest
			return review, nil
		}
	}
	return r.renderForm(i, f, cmp.Or(saved, u), nil)
}

// reviewProposal leads to the review of a form that the officer has not changed.
func (r *request) reviewProposal(i *session.Session, f *form.Form, u *session.UnsentForm) (*web.Response, error) {
	a := copyAnswers(u.Answers)
	if a[schema.Language] == nil {
		a[schema.Language] = []string{string(r.Language())}
	}
	g, err := i.GuideTo(r.Context(), f, u.About, a)
	if err != nil {
		return nil, err
	}
	for _, q := range g.Questions {
		if a[q.Name] == nil && q.Name != schema.TLP { // the review shows each proposal
			a[q.Name] = append([]string{}, q.Usual...)
		}
	}
	s, err := r.prepareForm(i, f.Kind, u.About, a)
	if err != nil {
		return nil, err
	}
	if f.Kind != hotline.KindFinal {
		return r.storeConfirmationAndRedirect(i, statementsOf(s)), nil
	}
	proposal := &session.UnsentForm{Instrument: u.Instrument, Kind: u.Kind, About: u.About, Answers: a}
	return r.storeConfirmationAndRedirect(i, &proposedReport{statementsOf(s), proposal}), nil
}

// reviewWithWords puts an officer's words in place of the proposed text of a final report, and
// leads to a new review. If they are refused, it shows them in the form.
func (r *request) reviewWithWords(i *session.Session, proposal *session.UnsentForm, words string) (*web.Response, error) {
	f, u := form.Of(hotline.KindFinal), *proposal
	u.Answers, u.At = copyAnswers(u.Answers), r.Now()
	u.Answers[schema.Text] = []string{words}
	delete(u.Answers, schema.Language)
	s, err := r.prepareForm(i, f.Kind, u.About, u.Answers)
	if err != nil {
		return r.renderForm(i, f, &u, fault.Explain(err))
	}
	return r.storeConfirmationAndRedirect(i, statementsOf(s)), nil
}

// proposedReport is a final report that the desk has filled in. Its review has a field for the
// officer's own words.
type proposedReport struct {
	*newStatements
	proposal *session.UnsentForm
}

func (a *proposedReport) show(r *request, c *confirmation, frame signingPage) *web.Response {
	page, err := a.layOut(r, c.in, frame)
	if err != nil {
		return a.showError(r, err)
	}
	page.AsksWords = true
	return confirmationTemplate.Show(r.Translate("sign"), page)
}

func (a *proposedReport) revise(r *request, c *confirmation) (*web.Response, error) {
	words := officer.Typed(r.PostFormValue(schema.Text))
	if strings.TrimSpace(words) == "" {
		return nil, nil
	}
	return r.reviewWithWords(c.in, a.proposal, words)
}
