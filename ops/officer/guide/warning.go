package guide

import (
	"cmp"
	"maps"
	"net/netip"
	"slices"
	"strings"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/schema"
	"example.org/hotline/ops/officer/compose"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/form"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/seq"
	"example.org/hotline/ops/sensor"
)

// WarningFields lists the answers that a warning takes: those of its three forms. The answer "to"
// also names the parties to notify.
func WarningFields() (list []form.Field) {
	helps := map[string]string{
		schema.To:       "party to warn, may be given again; or all; default: those that list the targets as theirs",
		schema.Text:     "your words to the parties, at most 200",
		schema.Note:     "words of an automatic alert; default: those of --text",
		schema.Releaser: "officer who releases the alert; default: the only one; '' sends alone where that is allowed",
		schema.Verdict:  "notifiable or below-threshold; default: what the answers make it by the convention",
		schema.TLP:      "RED, AMBER+STRICT, AMBER, GREEN or CLEAR; default: AMBER, or the stricter label of the source or of a value",
	}
	for _, k := range form.WarningKinds {
		for _, f := range form.Of(k).Fields() {
			if f.Name != schema.Notify && !slices.ContainsFunc(list, func(have form.Field) bool { return have.Name == f.Name }) {
				f.Help = cmp.Or(helps[f.Name], f.Help)
				list = append(list, f)
			}
		}
	}
	return list
}

// FieldsAfterDetection returns the names of the answers that go into the assessment or the alert of
// a warning.
func FieldsAfterDetection() (names []string) {
	for _, f := range WarningFields() {
		isOfDetection := slices.ContainsFunc(form.Of(hotline.KindDetection).Fields(), func(x form.Field) bool { return x.Name == f.Name })
		isRepeated := slices.Contains([]string{schema.To, schema.Text, schema.Language, schema.TLP}, f.Name)
		if isRepeated || !isOfDetection {
			names = append(names, f.Name)
		}
	}
	return names
}

// WarningTopics lists the headings under which a desk folds the less common questions of a warning.
var WarningTopics = []codebook.Key{"write.topic-event", "write.topic-advice", "write.topic-handling"}

// WarningFormSection returns the heading under which the warning form shows a field, or "" for a
// field in the form's main section.
func WarningFormSection(fieldName string) (heading codebook.Key) {
	switch fieldName {
	case schema.Observation, schema.Nature, schema.Text, schema.To, schema.Target, schema.Precedence, schema.Status, schema.Answer,
		schema.Always, schema.Verdict:
		return ""
	case schema.Advice, schema.Taken, schema.Measures, schema.HelpOffered, schema.Indicator, schema.Network:
		return "write.topic-advice"
	case schema.TLP, schema.Ticket, schema.Language, schema.Note, schema.Releaser, schema.Detected:
		return "write.topic-handling"
	}
	return "write.topic-event"
}

// Unanswered returns a failure that names the required questions without a default, or nil.
func Unanswered(missing []Question) error {
	names := seq.Map(unanswered(missing), func(name string) string { return "--" + name })
	if len(names) == 0 {
		return nil
	}
	return fault.SayWrong("", "warning-needs", "list", strings.Join(names, ", "))
}

func unanswered(missing []Question) (names []string) {
	for _, q := range missing {
		if q.Must && len(q.Usual) == 0 {
			names = append(names, q.Name)
		}
	}
	return names
}

// LacksOnlyAddressee reports whether a warning lacks nothing but its addressee. A script may rely on
// the lists of networks for that, which another state can change at any time.
func LacksOnlyAddressee(missing []Question) bool {
	return slices.Equal(unanswered(missing), []string{schema.To})
}

// Planner divides the answers of a warning among its three forms. A form that lacks an answer
// still adds its questions, so that a desk can show them all at once.
type Planner struct {
	*Asker
	Source *Source
	Given  form.Answers
	// Proposes is set for a desk that shows every default. It gets all questions even after a
	// refusal.
	Proposes bool
	// Attended is set if a person answers the questions, and so sees a default that is a guess.
	Attended        bool
	DefaultReleaser string // the releaser to propose, or ""
	// Label is the widest label that a step gets by default, or 0.
	Label hotline.TLP

	// The results so far, as in officer.Warning.
	Questions, Missing []Question
	Hit                *hotline.Hit
	Traffic            hotline.Traffic
	Victims            *Victims
	Below              bool
	Refused            error // the first refusal; the caller sets it if a statement cannot be made

	to       []hotline.Party
	targets  []string // the targets that the officer assigns to the one addressee
	assessed bool     // the plan includes a new assessment
	addsRows bool     // the given observations are not in the detection
}

// Next adds the questions of the next of the three forms, and returns its answers. It returns nil
// if that statement is not needed, or cannot be made yet. The material of s has the earlier
// statements.
func (p *Planner) Next(k hotline.Kind, s *Asker) (a form.Answers) {
	goesOn := func() bool { return p.Refused == nil || p.Proposes }
	if p.Asker = s; goesOn() && k == hotline.KindAssessment {
		p.refuse(p.chooseAddressees())
	}
	var err error
	switch {
	case !goesOn():
	case k == hotline.KindDetection:
		a, err = p.planDetection()
	case k == hotline.KindAssessment:
		a, err = p.planAssessment()
	default:
		a, err = p.planAlert()
	}
	p.sortPrompts()
	if p.refuse(err); p.Refused != nil || Unanswered(p.Missing) != nil {
		return nil
	}
	return a
}

// ProposeLabel makes the label that will be signed the default of its question. A pasted text, or
// another case with the same address, may have made it stricter than the usual one.
func (p *Planner) ProposeLabel(label hotline.TLP) {
	for i, q := range p.Questions {
		if q.Name == schema.TLP && p.Given.Text(schema.TLP) == "" {
			p.Questions[i].Usual = tlpAsFormAnswer(label)
		}
	}
}

func (p *Planner) refuse(err error) { p.Refused = cmp.Or(p.Refused, err) }

// detected reports whether the detection is logged or planned.
func (p *Planner) detected() bool { return len(p.From.Case.Entries) > 0 }

// addQuestion adds a question to the plan, unless an earlier form has added it. An unanswered
// question also goes into Missing if requireAnswer is set, or if it is required and has no default.
func (p *Planner) addQuestion(q Question, requireAnswer bool) {
	if slices.ContainsFunc(p.Questions, func(have Question) bool { return have.Name == q.Name }) {
		return
	}
	_, answered := p.Given[q.Name]
	if !answered && (requireAnswer || q.Must && len(q.Usual) == 0) {
		p.Missing = append(p.Missing, q)
	}
	p.Questions = append(p.Questions, q)
}

// sortPrompts puts the questions in the order of the officer's thought: what was seen, whom it
// concerns, how bad it is, and only then the words.
func (p *Planner) sortPrompts() {
	order := []string{schema.Observation, "required text", schema.To, schema.Target, schema.Precedence, schema.Answer, schema.Always, schema.Verdict,
		"", schema.Text, schema.Releaser}
	rank := func(q Question) int {
		if q.Name == schema.Text && q.Must {
			// If the free text is required, it is the detection's only content, so ask for it
			// early.
			return slices.Index(order, "required text")
		}
		if i := slices.Index(order, q.Name); i >= 0 {
			return i
		}
		return slices.Index(order, "")
	}
	for _, list := range [][]Question{p.Questions, p.Missing} {
		slices.SortStableFunc(list, func(a, b Question) int { return rank(a) - rank(b) })
	}
}

// givenAnswersForForm returns the given answers that a form takes.
func (p *Planner) givenAnswersForForm(f *form.Form) form.Answers {
	a := form.Answers{}
	for _, field := range f.Fields() {
		if list, ok := p.Given[field.Name]; ok {
			a[field.Name] = list
		}
	}
	// The form of a warning gives only the codes that the officer has chosen.
	a[schema.AllowAddress], a[schema.Own] = p.Given[schema.AllowAddress], slices.Clone(p.Given[schema.Own])
	for _, name := range []string{schema.Incident, schema.Severity} {
		if p.Proposes && a.Text(name) != "" {
			a[schema.Own] = append(a[schema.Own], name)
		}
	}
	if f.Kind == hotline.KindDetection { // These may contradict its rows.
		a[schema.Incident], a[schema.Indicator] = p.Given[schema.Incident], p.Given[schema.Indicator]
	}
	if f.Kind != hotline.KindDetection && !p.addsRows {
		// The observed traffic goes only into the detection. Later statements take from there the
		// rows that concern their addressee.
		a[schema.Pasted] = p.Given[schema.Observation] // its words may contradict their direction
		delete(a, schema.Observation)
	}
	if f.Kind != hotline.KindDetection && p.targets != nil {
		a[schema.Target] = p.targets
	}
	if label := hotline.StrictestTLP(p.Label, p.Source.label); label != 0 {
		a[schema.Quoted] = tlpAsFormAnswer(label)
	}
	return a
}

// narrowOnly lets the warning's label narrow the default of a step that stays in our log, and never
// widen it. If the label is too wide for the alert, a doubt says so.
func narrowOnly(a form.Answers) {
	var chosen, floor hotline.TLP
	if form.ParseTLPInto(a, &chosen) != nil || chosen == 0 {
		return // the form refuses a bad label
	}
	_ = form.ParseTLPInto(form.Answers{schema.TLP: a[schema.Quoted]}, &floor) // the planner has written it
	a[schema.Quoted] = tlpAsFormAnswer(hotline.StrictestTLP(chosen, floor))
	delete(a, schema.TLP)
}

// promptsForForm returns the questions of a form, with the proposals of the case if there is one
// yet.
func (p *Planner) promptsForForm(f *form.Form, a form.Answers) (*Guide, error) {
	if !p.detected() || f.Kind == hotline.KindAlert && (Unanswered(p.Missing) != nil || p.assessed && p.Refused != nil) {
		g := &Guide{Form: f, Message: compose.NewMessage(f), Body: &hotline.Detection{Hit: p.Hit}}
		p.BuildQuestions(g, nil, a)
		return g, nil
	}
	return p.Guide(f, a)
}

func (p *Planner) planDetection() (form.Answers, error) {
	src, f := p.Source, form.Of(hotline.KindDetection)
	a := p.givenAnswersForForm(f)
	if err := p.checkSizeOfRows(); err != nil {
		return nil, err
	}
	if src.In != nil {
		p.addsRows = src.Named || p.detectionLacksRows()
		return nil, src.checkAnswersMatchDetection(a)
	}
	g, err := p.Guide(f, a)
	if err != nil {
		return nil, err
	}
	var chosen hotline.TLP
	if form.ParseTLPInto(a, &chosen) == nil && int(chosen) > len(compose.AllowedTLPLabels(g.Message)) {
		narrowOnly(a)
	}
	own := src.About == ""
	for _, q := range g.Questions {
		switch q.Name {
		case schema.Text:
			q.Label, q.Words = "write.warn-ask-text", hotline.MaxAlertWords
			q.Must = own && len(form.NonEmptyValues(a, schema.Observation)) == 0
		case schema.Observation:
			q.Label = "write.warn-ask-rows"
		case schema.Status: // A secretariat must choose one only if somebody is to be warned.
			q.Must = q.Must && p.givenOrDerivedVerdict() != hotline.BelowThreshold
		}
		p.addQuestion(q, q.Name == schema.Precedence || q.Name == schema.Text ||
			q.Name == schema.Observation && own && a.Text(schema.Text) == "")
	}
	return a, nil
}

// chooseAddressees determines whom to warn. The lists of networks only supply a default, because
// each list is a party's unverified claim.
func (p *Planner) chooseAddressees() error {
	src := p.Source
	proposed, err := p.proposeParties()
	if err != nil {
		return err
	}
	m := &compose.Message{Kind: hotline.KindAlert, Status: hotline.Actual}
	if p.detected() {
		m.Status = p.From.Subject.Statement.Header.Status
	}
	q := Question{Field: form.Field{Name: schema.To, Many: true, Commas: true}, Label: "write.warn-ask-to",
		Usual:   hotline.Strings(history.SortedParties(slices.Concat(proposed, src.notified))),
		Choices: p.AddresseeChoices(m.Kind, p.statusSoFar(m, p.Given))}
	if len(q.Choices) == 1 && len(q.Usual) == 0 && p.mayGuess(hotline.Party(q.Choices[0].Answer)) {
		q.Usual, q.Guessed = []string{q.Choices[0].Answer}, true
	} else if len(q.Choices) > 2 {
		q.Choices = append(q.Choices, form.Choice{Answer: form.Everybody, Text: "write.everybody"})
	}
	below := p.givenOrDerivedVerdict() == hotline.BelowThreshold
	q.Must = !below
	settled := len(src.notified) > 0 && len(q.Usual) == len(src.notified)
	p.addQuestion(q, !settled && !below)
	chosen := form.Answers{schema.To: q.Usual}
	if list := form.NonEmptyValues(p.Given, schema.To); len(list) > 0 {
		chosen[schema.To] = list
	} else if _, emptied := p.Given[schema.To]; emptied && p.Proposes && !below {
		p.refuse(fault.SayWrong(schema.To, "no-addressee"))
	}
	if m.To, err = form.ParseParties(chosen, schema.To); err != nil {
		return err
	}
	p.ExpandEverybodyToParties(m)
	if p.to = history.SortedParties(m.To); len(p.to) == 1 && !below && len(seq.Without(p.to, src.notified...)) == 1 {
		p.promptForUnclaimedAddresses()
	}
	if p.Proposes && p.targets == nil && !p.givenTargetsApply() {
		p.targets = []string{} // the answer is left over from other addressees or rows
	}
	return nil
}

// mayGuess reports whether to propose the only other state, although no address shows that it is the
// victim. The victim may also be a state that has left, or one of another convention.
func (p *Planner) mayGuess(only hotline.Party) bool {
	return p.Attended && !p.HasAnyLeft() && !p.isRuledOut(only, history.Targets(p.Hit, p.Traffic.Rows)...)
}

// isRuledOut reports whether targets are not to be proposed as those of a party, because states of
// another convention list them.
func (p *Planner) isRuledOut(party hotline.Party, targets ...netip.Addr) bool {
	return p.From.Owners != nil && p.From.Owners.BelongElsewhere([]hotline.Party{party}, targets...)
}

// proposeParties returns the parties that list a target as theirs, and the party whose inquiry the
// case adopts.
func (p *Planner) proposeParties() (list []hotline.Party, err error) {
	if p.Hit, p.Traffic = p.From.Case.Hit, compose.ObservedRows(p.From.Case); !p.detected() {
		if read, err := p.ReadRows(hotline.KindDetection, p.Given); err == nil && read.FirstOpen() == nil {
			p.Traffic = compose.MergeSamples(read.Traffic(), p.Traffic) // another answer was refused
		}
	}
	if p.Hit != nil && p.Hit.Source == sensor.SourceInquiry {
		list = append(list, hotline.Party(p.Hit.Sensor))
	}
	if !p.Traffic.HasTargets() {
		return list, nil
	}
	if p.From.OwnersErr != nil {
		return nil, p.From.OwnersErr
	}
	p.Victims = GroupByVictim(p.Party(), p.From.Owners.Unsettled(), p.Traffic, p.Hit)
	for _, v := range p.Victims.Proposed {
		list = append(list, v.Party)
	}
	return p.FilterAddressable(list), nil
}

// givenTargetsApply reports whether there is one addressee, and each given target was observed.
func (p *Planner) givenTargetsApply() bool {
	a, _ := form.Normalized(form.Answers{schema.Target: p.Given[schema.Target]}) // a list of targets always splits
	networks, err := form.ParseTargets(a)
	return err == nil && len(p.to) == 1 && !slices.ContainsFunc(networks, func(n netip.Prefix) bool {
		return !slices.ContainsFunc(history.Targets(p.Hit, p.Traffic.Rows), n.Contains)
	})
}

// promptForUnclaimedAddresses asks whether the targets that no party claims belong to the only
// addressee. The default is yes only if the officer has entered both the observations and the
// addressee.
func (p *Planner) promptForUnclaimedAddresses() {
	var unclaimed []string
	for _, x := range cmp.Or(p.Victims, new(Victims)).Unassigned {
		if len(x.Claimants) == 0 && !p.isRuledOut(p.to[0], history.Addr(x.Row.Target)) {
			unclaimed = append(unclaimed, x.Row.Target)
		}
	}
	unlisted := strings.Join(seq.Unique(unclaimed), ",")
	if unlisted == "" {
		return
	}
	q := Question{Field: form.Field{Name: schema.Target}, Label: "write.warn-ask-target",
		Choices: []form.Choice{{Answer: unlisted, Text: "say.yes", Words: "y"}, {Text: "say.no", Words: "n"}}}
	if len(form.NonEmptyValues(p.Given, schema.Observation)) > 0 && p.Given.Text(schema.To) != "" &&
		p.From.Owners.KnowsAllBut(p.to[0]) {
		q.Usual = []string{unlisted}
	}
	p.addQuestion(q, true)
	answer, ok := p.Given[schema.Target]
	if !ok {
		answer = q.Usual
	}
	p.targets = strings.Split(strings.Join(answer, ","), ",")
}

// givenOrDerivedVerdict returns the given verdict, or that of the log, or else the one that follows
// from the decision questions. It returns 0 while these have no answer.
func (p *Planner) givenOrDerivedVerdict() (v hotline.Verdict) {
	src, c := p.Source, p.Convention()
	switch {
	case form.ParseCodeInto(p.Given, schema.Verdict, form.VerdictWords, &v) != nil || v != 0:
		return v
	case src.newest != nil:
		return src.newest.Verdict
	case c.Terms.Threshold == 0 || p.IsNotifiableByAnswers(p.Given):
		return hotline.Notifiable
	case len(p.Given[schema.Answer]) == len(c.Questions):
		return hotline.BelowThreshold
	}
	return 0
}

func (p *Planner) planAssessment() (form.Answers, error) {
	src, f, verdict := p.Source, form.Of(hotline.KindAssessment), p.givenOrDerivedVerdict()
	notify := seq.Without(p.to, slices.Concat(src.notified, src.alerted)...)
	p.Below = verdict == hotline.BelowThreshold
	switch {
	case p.Below && p.IsNotifiableByAnswers(p.Given):
		// The answers make the case notifiable, so the group would refuse a BELOW-THRESHOLD
		// assessment. Fail now, before the detection is signed.
		return nil, fault.SayWrong(schema.Verdict, "must-notify")
	case p.Below && src.newest != nil && src.newest.Verdict == verdict:
		return nil, nil
	case !p.Below && len(src.notified) > 0 && (len(notify) == 0 || p.Convention().Suite < hotline.Suite2):
		return nil, nil // suite 1 has one assessment, but an alert may go to further parties
	}
	a := src.answersFromAssessment(p.Convention())
	p.dropRestrictedCodes(a, hotline.Strings(notify))
	maps.Copy(a, p.givenAnswersForForm(f))
	narrowOnly(a)
	if verdict != 0 && a.Text(schema.Verdict) == "" {
		a[schema.Verdict] = form.VerdictWords[verdict-1:][:1]
	}
	if !p.Below {
		a[schema.Notify] = hotline.Strings(notify)
	}
	g, err := p.promptsForForm(f, a)
	if err != nil {
		return nil, err
	}
	for _, q := range g.Questions {
		if p.Proposes && q.Must && len(q.Usual) == 0 { // these decide the case, so nobody signs them unseen
			q.Usual = p.neutralDefaultAnswer(q.Name)
		}
		usual := q.Usual
		if list, ok := a[q.Name]; ok {
			q.Usual = list
		} else if q.Body && q.Name != schema.Observation && len(usual) > 0 {
			a[q.Name] = usual
		}
		if _, own := p.Given[schema.Note]; q.Name == schema.Note && !own {
			a[schema.Note] = []string{strings.Join(slices.Concat(form.NonEmptyValues(p.Given, schema.Text), usual), "\n")}
			q.Usual = form.NonEmptyValues(a, schema.Note)
		}
		// Below the convention's threshold the officer chooses the verdict, but only after
		// answering the decision questions.
		open := q.Name == schema.Verdict && src.newest == nil && verdict != 0 && !p.IsNotifiableByAnswers(a)
		if q.Name == schema.Verdict && verdict == 0 {
			q.Must = false
		}
		isOfAlert := q.Name == schema.TLP && !p.Below // which offers wider labels too
		if q.Name != schema.Notify && q.Name != schema.Target && !isOfAlert {
			p.addQuestion(q, open)
		}
	}
	p.assessed = true
	return a, nil
}

// recentEvent is how long after its last sighting an event is proposed as ongoing.
const recentEvent = hotline.Time(time.Hour / time.Millisecond)

// neutralDefaultAnswer returns the default for a coded fact that asserts the least, such as "not
// assessed", or nil if the officer must choose.
func (p *Planner) neutralDefaultAnswer(fieldName string) []string {
	word := schema.ByFlag(fieldName).Neutral
	if fieldName == schema.State {
		last := p.Time() // Without observations, assume that the officer reports a current event.
		if rows := p.Traffic.Rows; len(rows) > 0 {
			last = 0
			for _, row := range rows {
				last = max(last, row.First, row.Last)
			}
		}
		if p.Time()-last < recentEvent {
			word = "ongoing"
		}
	}
	if word == "" {
		return nil
	}
	return []string{word}
}

func (p *Planner) planAlert() (form.Answers, error) {
	f := form.Of(hotline.KindAlert)
	to := seq.Without(p.to, p.Source.alerted...)
	if p.Below || len(to) == 0 && len(p.to) > 0 {
		return nil, nil
	}
	a := p.givenAnswersForForm(f)
	if a[schema.To] = hotline.Strings(to); p.assessed {
		delete(a, schema.Target) // The assessment has already assigned the targets to parties.
	}
	g, err := p.promptsForForm(f, a)
	if err != nil {
		return nil, err
	}
	for _, q := range g.Questions {
		switch q.Name {
		case schema.Releaser:
			p.proposeReleaser(&q, a)
		case schema.Text:
			if q.Label = "write.warn-ask-text"; p.assessed {
				q.Usual = nil
			}
		case schema.Target:
			continue
		}
		if _, ok := a[q.Name]; !ok && (q.Name == schema.Releaser || q.Name == schema.Text) {
			a[q.Name] = q.Usual
		}
		p.addQuestion(q, q.Name == schema.Text && len(q.Usual) == 0)
	}
	return a, nil
}

// proposeReleaser completes the question for the releaser. Sending without a second officer is
// never the default. A form offers it to a releaser who may, with the officer's own name as the
// answer, because a browser also posts an empty answer for a menu that nobody has touched.
func (p *Planner) proposeReleaser(q *Question, a form.Answers) {
	offersAlone := p.Proposes && !q.Must && len(q.Choices) > 0 && p.Self.Has(hotline.Releaser)
	q.Must = q.Must || len(q.Choices) > 0
	if len(q.Choices) == 1 {
		q.Usual = []string{q.Choices[0].Answer}
	} else if slices.Contains(q.Choices, form.Choice{Answer: p.DefaultReleaser}) {
		q.Usual = []string{p.DefaultReleaser}
	}
	if offersAlone {
		q.Choices = append(q.Choices, form.Choice{Answer: p.Self.Name, Text: "write.send-alone"})
	}
	switch {
	case !p.Proposes || a.Text(schema.Releaser) != p.Self.Name:
	case offersAlone:
		a[schema.Releaser] = []string{}
	default:
		delete(a, schema.Releaser) // the warning is no FLASH any more
	}
}
