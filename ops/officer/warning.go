package officer

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/schema"
	"example.org/hotline/ops/officer/view"
)

// Warning is the plan for going from a hit, an inquiry or the officer's own observation to an
// alert. It consists of a detection, an assessment and an alert, except those already in the log.
// [Composer.PlanWarning] makes it, and [Signer.Warn] carries it out.
type Warning struct {
	Case *hotline.CaseID // nil until the detection can be made
	// Questions holds every question of the remaining steps, in the order in which to ask them.
	Questions []Question
	// Missing holds the unanswered questions that an officer should see. Steps is built with their
	// defaults. If a required one has no default, Steps is empty and Err reports that.
	Missing []Question
	// Hit and Traffic are those of the detection. They are empty until it can be made.
	Hit     *hotline.Hit
	Traffic hotline.Traffic
	// Victims says which party owns each target, according to the parties' lists of networks. It is
	// nil if there are no targets.
	Victims *Victims
	noLists bool // no other party's list of networks is in our log

	Done  []WarningStep // statements that are already signed, oldest first
	Steps []WarningStep // to be signed, in this order
	Below bool          // the case is below the threshold, so no one is warned

	// Due is the deadline for the alert, if Steps starts the duty to alert. If Automatic is set,
	// the group sends the assessment by itself at that time.
	Due       hotline.Time
	Automatic bool

	composer *Composer // sees the planned Steps as if they were logged
	source   *warningSource
	proposed bool        // made by PlanWarningWithDefaults
	unsigned []*Unsigned // the prepared statement of each form, with its message
}

// WarningStep is one of the statements that make up a [Warning]: its detection, an assessment or an
// alert.
type WarningStep struct {
	Statement *hotline.Statement
	Body      hotline.Body     // nil for a step in Warning.Done
	WaitsFor  *hotline.Officer // the releaser of a draft, or nil
}

// warningKinds lists the statements of a warning in their order.
var warningKinds = []hotline.Kind{hotline.KindDetection, hotline.KindAssessment, hotline.KindAlert}

// WarningFields lists the answers that a warning takes: those of its three forms. The answer "to"
// also names the parties to notify.
func WarningFields() (list []Field) {
	helps := map[string]string{
		"to":       "party to warn, may be given again; or all; default: those that list the targets as theirs",
		"text":     "your words to the parties, at most 200",
		"note":     "words of an automatic alert; default: those of --text",
		"releaser": "officer who releases the alert; default: the only one; '' sends alone where that is allowed",
		"verdict":  "notifiable or below-threshold; default: what the answers make it by the convention",
		"tlp":      "RED, AMBER+STRICT, AMBER, GREEN or CLEAR; default: AMBER, or the stricter label of the source",
	}
	for _, k := range warningKinds {
		for _, f := range FormOf(k).Fields() {
			if f.Name != "notify" && !slices.ContainsFunc(list, func(have Field) bool { return have.Name == f.Name }) {
				f.Help = cmp.Or(helps[f.Name], f.Help)
				list = append(list, f)
			}
		}
	}
	return list
}

// WarningTopics lists the headings under which a desk folds the less common questions of a warning.
var WarningTopics = []codebook.Key{"write.topic-event", "write.topic-advice", "write.topic-handling"}

// WarningFormSection returns the heading under which the warning form shows a field, or "" for a
// field in the form's main section.
func WarningFormSection(fieldName string) (heading codebook.Key) {
	switch fieldName {
	case "observation", "text", "to", "target", "precedence", "status", "answer", "always", "verdict":
		return ""
	case "advice", "taken", "measures", "help-offered", "indicator", "network":
		return "write.topic-advice"
	case "tlp", "ticket", "language", "note", "releaser", "detected":
		return "write.topic-handling"
	}
	return "write.topic-event"
}

// Err returns a failure that names the missing answers without which there are no steps, or nil.
func (w *Warning) Err() error {
	var names []string
	for _, q := range w.Missing {
		if q.Must && len(q.Usual) == 0 {
			names = append(names, "--"+q.Name)
		}
	}
	if names == nil {
		return nil
	}
	return SayWrong("", "warning-needs", "list", strings.Join(names, ", "))
}

// PlanWarning returns what remains to be signed to warn others of a hit, an inquiry or a case, or
// of the officer's own observation if sourceID is "". It signs nothing. Call it again with each new
// answer. If an answer is refused, the plan still has the questions that were reached.
//
// After an interruption, call [Signer.ResubmitPendingWarnings] first.
func (s *Composer) PlanWarning(ctx context.Context, sourceID string, answers Answers) (*Warning, error) {
	return s.planWarning(ctx, sourceID, &warningPlanner{given: answers})
}

// PlanWarningWithDefaults is like PlanWarning, for a form that shows all questions at once. Since
// the officer sees every default there, it also proposes neutral coded facts, such as "not
// assessed", and defaultReleaser as the releaser.
func (s *Composer) PlanWarningWithDefaults(ctx context.Context, sourceID string, answers Answers,
	defaultReleaser string) (*Warning, error) {
	answers = maps.Clone(answers)
	if s.isNotifiableByAnswers(answers) {
		// The convention requires notification, so drop any verdict left over from earlier answers:
		// the form no longer shows that field.
		delete(answers, "verdict")
	}
	return s.planWarning(ctx, sourceID, &warningPlanner{given: answers, proposes: true,
		defaultReleaser: defaultReleaser})
}

func (s *Composer) planWarning(ctx context.Context, sourceID string, p *warningPlanner) (*Warning, error) {
	p.Composer = s.copyForDryRun()
	p.w = &Warning{composer: p.Composer, proposed: p.proposes}
	if !s.MaySign(FormOf(hotline.KindAssessment)) {
		return p.w, Say(hotline.CodeRole, "hotline documents lists the names", "not-operator", "officer", s.Self.Name)
	}
	var err error
	if p.w.source, err = s.findWarningToResume(ctx, sourceID, p.given); err != nil {
		return p.w, err
	}
	p.w.Case, p.w.Done = p.w.source.in, p.w.source.done
	for _, stage := range []func(context.Context) error{p.planDetection, p.chooseAddressees,
		p.planAssessment, p.planAlert} {
		if err = stage(ctx); err != nil {
			break
		}
	}
	if err != nil || p.w.Err() != nil {
		p.w.Steps, p.w.unsigned = nil, nil
	}
	p.sortPrompts()
	return p.w, err
}

// warningPlanner fills the forms of a warning one after another. A stage that lacks an answer still
// adds its questions, so that a desk can show them all at once.
type warningPlanner struct {
	*Composer
	w     *Warning
	given Answers

	proposes        bool   // set by PlanWarningWithDefaults
	defaultReleaser string // the releaser to propose, or ""

	to       []hotline.Party
	targets  []string // the targets that the officer assigns to the one addressee
	assessed bool     // the plan includes a new assessment
}

// addQuestion adds a question to the plan, unless an earlier form has added it. An unanswered
// question also goes into Missing if requireAnswer is set, or if it is required and has no default.
func (p *warningPlanner) addQuestion(q Question, requireAnswer bool) {
	if slices.ContainsFunc(p.w.Questions, func(have Question) bool { return have.Name == q.Name }) {
		return
	}
	_, answered := p.given[q.Name]
	if !answered && (requireAnswer || q.Must && len(q.Usual) == 0) {
		p.w.Missing = append(p.w.Missing, q)
	}
	p.w.Questions = append(p.w.Questions, q)
}

// sortPrompts puts the questions in the order of the officer's thought: what was seen, whom it
// concerns, how bad it is, and only then the words.
func (p *warningPlanner) sortPrompts() {
	order := []string{"observation", "required text", "to", "target", "precedence", "answer", "always", "verdict",
		"", "text", "releaser"}
	rank := func(q Question) int {
		if q.Name == "text" && q.Must {
			// If the free text is required, it is the detection's only content, so ask for it
			// early.
			return slices.Index(order, "required text")
		}
		if i := slices.Index(order, q.Name); i >= 0 {
			return i
		}
		return slices.Index(order, "")
	}
	for _, list := range [][]Question{p.w.Questions, p.w.Missing} {
		slices.SortStableFunc(list, func(a, b Question) int { return rank(a) - rank(b) })
	}
}

// givenAnswersForForm returns the given answers that a form takes.
func (p *warningPlanner) givenAnswersForForm(f *Form) Answers {
	a := Answers{}
	for _, field := range f.Fields() {
		if list, ok := p.given[field.Name]; ok {
			a[field.Name] = list
		}
	}
	if f.Kind != hotline.KindDetection && !p.w.source.named {
		// The observed traffic goes only into the detection. Later statements take from there the
		// rows that concern their addressee.
		delete(a, "observation")
	}
	if f.Kind != hotline.KindDetection && p.targets != nil {
		a["target"] = p.targets
	}
	return a
}

// promptsForForm returns the questions of a form, with the proposals of the case if there is one
// yet.
func (p *warningPlanner) promptsForForm(ctx context.Context, f *Form, a Answers) ([]Question, error) {
	if p.w.Case == nil || f.Kind == hotline.KindAlert && p.w.Err() != nil {
		return p.Choices(f, a), nil
	}
	g, err := p.Guide(ctx, f, p.w.Case.ID.String(), a)
	if err != nil {
		return nil, err
	}
	return g.Questions, nil
}

// addStep fills a form and adds its statements to the plan, unless a required answer is missing.
func (p *warningPlanner) addStep(ctx context.Context, f *Form, subjectID string, a Answers) error {
	if p.w.Err() != nil {
		return nil
	}
	m, err := p.Fill(ctx, f, subjectID, a)
	if err != nil {
		return err
	}
	u, err := p.Prepare(ctx, m)
	if err != nil {
		return err
	}
	for _, part := range append([]*Unsigned{u}, u.Further...) {
		st, err := p.conn.addDryRunStatement(part)
		if err != nil {
			return err
		}
		p.w.Case, p.w.Steps = st.InCase(), append(p.w.Steps, WarningStep{st, part.Body, m.Cosigner})
	}
	p.w.unsigned = append(p.w.unsigned, u)
	return nil
}

func (p *warningPlanner) planDetection(ctx context.Context) error {
	src, f := p.w.source, FormOf(hotline.KindDetection)
	a := p.givenAnswersForForm(f)
	if src.in != nil {
		return src.checkAnswersMatchDetection(a)
	}
	if label := strings.ToUpper(a.Text("tlp")); strings.HasSuffix(label, "GREEN") || strings.HasSuffix(label, "CLEAR") {
		delete(a, "tlp") // a case is never wider than AMBER; the alert may be
	}
	g, err := p.Guide(ctx, f, src.about, a)
	if err != nil {
		return err
	}
	own := src.about == ""
	for _, q := range g.Questions {
		switch q.Name {
		case "text":
			q.Label, q.Words = "write.warn-ask-text", hotline.MaxAlertWords
			q.Must = own && len(a.nonEmptyValues("observation")) == 0
		case "observation":
			q.Label = "write.warn-ask-rows"
		}
		p.addQuestion(q, q.Name == "precedence" || q.Name == "text" ||
			q.Name == "observation" && own && a.Text("text") == "")
	}
	return p.addStep(ctx, f, src.about, a)
}

// chooseAddressees determines whom to warn. The lists of networks only supply a default, because
// each list is a party's unverified claim.
func (p *warningPlanner) chooseAddressees(ctx context.Context) error {
	src := p.w.source
	proposed, err := p.proposeParties(ctx)
	if err != nil {
		return err
	}
	q := Question{Field: Field{Name: "to", Many: true, Commas: true}, Label: "write.warn-ask-to",
		Usual:   hotline.Strings(uniqueSortedParties(slices.Concat(proposed, src.notified))),
		Choices: p.addresseeChoices(hotline.KindAlert)}
	if len(q.Choices) == 1 {
		q.Usual = []string{q.Choices[0].Answer}
	} else if len(q.Choices) > 2 {
		q.Choices = append(q.Choices, Choice{Answer: Everybody, Text: "write.everybody"})
	}
	below := p.givenOrDerivedVerdict() == hotline.BelowThreshold
	q.Must = !below
	settled := len(src.notified) > 0 && len(q.Usual) == len(src.notified)
	p.addQuestion(q, !settled && !below)
	chosen := Answers{"to": q.Usual}
	if list := p.given.nonEmptyValues("to"); len(list) > 0 {
		chosen["to"] = list
	} else if _, emptied := p.given["to"]; emptied && p.proposes && !below {
		return SayWrong("to", "no-addressee")
	}
	m := &Message{Kind: hotline.KindAlert, Status: src.status}
	if m.To, err = chosen.parseParties("to"); err != nil {
		return err
	}
	if len(p.w.unsigned) > 0 {
		m.Status = p.w.unsigned[0].message.Status
	}
	p.expandEverybodyToParties(m)
	if p.to = uniqueSortedParties(m.To); len(p.to) == 1 && !below && len(subtractParties(p.to, src.notified)) == 1 {
		p.promptForUnclaimedAddresses()
	}
	return nil
}

// proposeParties returns the parties that list a target as theirs, and the party whose inquiry the
// case adopts.
func (p *warningPlanner) proposeParties(ctx context.Context) (list []hotline.Party, err error) {
	if p.w.Case == nil {
		return nil, nil
	}
	_, _, body, err := p.reader.Read(ctx, p.w.Case.ID.String())
	d, ok := body.(*hotline.Detection)
	if !ok {
		return nil, err
	}
	if d.Hit != nil {
		usual := Answers{}
		usual.addHitDefaults(d.Hit)
		if list, err = usual.parseParties("notify"); err != nil {
			return nil, err
		}
	}
	traffic := hotline.TrafficOf(d)
	p.w.Hit, p.w.Traffic = d.Hit, traffic
	if !traffic.HasTargets() {
		return list, nil
	}
	if p.w.Victims, err = p.reader.GroupTrafficByVictim(ctx, traffic, d.Hit); err != nil {
		return nil, err
	}
	for _, v := range p.w.Victims.Proposed {
		list = append(list, v.Party)
	}
	if len(list) == 0 {
		lists, err := p.reader.Networks(ctx)
		p.w.noLists = len(lists) == 0
		return nil, err
	}
	return p.FilterAddressable(list), nil
}

// unclaimedVictimAddresses returns the attacked addresses that are in no party's list of networks.
func (w *Warning) unclaimedVictimAddresses() (list []string) {
	if w.Victims == nil {
		return nil
	}
	for _, x := range w.Victims.Unassigned {
		if len(x.Claimants) == 0 && !slices.Contains(list, x.Row.Target) {
			list = append(list, x.Row.Target)
		}
	}
	return list
}

// promptForUnclaimedAddresses asks whether the targets that no party claims belong to the only
// addressee. The default is yes only if the officer has entered both the observations and the
// addressee.
func (p *warningPlanner) promptForUnclaimedAddresses() {
	unlisted := strings.Join(p.w.unclaimedVictimAddresses(), ",")
	if unlisted == "" {
		return
	}
	q := Question{Field: Field{Name: "target"}, Label: "write.warn-ask-target",
		Choices: []Choice{{Answer: unlisted, Text: "say.yes", Words: "y"}, {Text: "say.no", Words: "n"}}}
	if len(p.given.nonEmptyValues("observation")) > 0 && p.given.Text("to") != "" {
		q.Usual = []string{unlisted}
	}
	p.addQuestion(q, true)
	answer, ok := p.given["target"]
	if !ok {
		answer = q.Usual
	}
	p.targets = strings.Split(strings.Join(answer, ","), ",")
}

// givenOrDerivedVerdict returns the given verdict, or that of the log, or else the one that follows
// from the decision questions. It returns 0 while these have no answer.
func (p *warningPlanner) givenOrDerivedVerdict() (v hotline.Verdict) {
	src, c := p.w.source, p.Convention()
	switch {
	case parseCodeInto(p.given, "verdict", verdictWords, &v) != nil || v != 0:
		return v
	case src.newest != nil:
		return src.newest.Verdict
	case c.Terms.Threshold == 0 || p.isNotifiableByAnswers(p.given):
		return hotline.Notifiable
	case len(p.given["answer"]) == len(c.Questions):
		return hotline.BelowThreshold
	}
	return 0
}

func (p *warningPlanner) planAssessment(ctx context.Context) error {
	src, f, verdict := p.w.source, FormOf(hotline.KindAssessment), p.givenOrDerivedVerdict()
	notify := subtractParties(p.to, src.notified, src.alerted)
	p.w.Below = verdict == hotline.BelowThreshold
	switch {
	case p.w.Below && p.isNotifiableByAnswers(p.given):
		// The answers make the case notifiable, so the group would refuse a BELOW-THRESHOLD
		// assessment. Fail now, before the detection is signed.
		return SayWrong("verdict", "must-notify")
	case p.w.Below && src.newest != nil && src.newest.Verdict == verdict:
		return nil
	case !p.w.Below && len(src.notified) > 0 && (len(notify) == 0 || p.Convention().Suite < hotline.Suite2):
		return nil // suite 1 has one assessment, but an alert may go to further parties
	}
	a := src.answersFromAssessment(p.Convention())
	maps.Copy(a, p.givenAnswersForForm(f))
	if verdict != 0 && a.Text("verdict") == "" {
		a["verdict"] = verdictWords[verdict-1:][:1]
	}
	if !p.w.Below {
		a["notify"] = hotline.Strings(notify)
	}
	questions, err := p.promptsForForm(ctx, f, a)
	if err != nil {
		return err
	}
	for _, q := range questions {
		if p.proposes && q.Must && len(q.Usual) == 0 {
			q.Usual = p.neutralDefaultAnswer(q.Name)
		}
		usual := q.Usual
		if list, ok := a[q.Name]; ok {
			q.Usual = list
		} else if q.Body && q.Name != "observation" && len(usual) > 0 {
			a[q.Name] = usual
		}
		if _, own := p.given["note"]; q.Name == "note" && !own {
			a["note"] = []string{strings.Join(slices.Concat(p.given.nonEmptyValues("text"), usual), "\n")}
			q.Usual = a.nonEmptyValues("note")
		}
		// Below the convention's threshold the officer chooses the verdict, but only after
		// answering the decision questions.
		open := q.Name == "verdict" && src.newest == nil && verdict != 0 && !p.isNotifiableByAnswers(a)
		if q.Name == "verdict" && verdict == 0 {
			q.Must = false
		}
		if q.Name != "notify" && q.Name != "target" {
			p.addQuestion(q, open)
		}
	}
	if p.w.Case == nil {
		return nil
	}
	p.assessed = true
	if err := p.addStep(ctx, f, p.w.Case.ID.String(), a); err != nil || p.w.Below || p.w.Err() != nil {
		return err
	}
	m := p.w.unsigned[len(p.w.unsigned)-1].message
	p.w.Due, p.w.Automatic = p.alertDeadline(m.Precedence, cmp.Or(src.opened, p.Time())), p.SendsAutomaticAlerts()
	return nil
}

// recentEvent is how long after its last sighting an event is proposed as ongoing.
const recentEvent = hotline.Time(time.Hour / time.Millisecond)

// neutralDefaultAnswer returns the default for a coded fact that asserts the least, such as "not
// assessed", or nil if the officer must choose.
func (p *warningPlanner) neutralDefaultAnswer(fieldName string) []string {
	word := schema.ByFlag(fieldName).Neutral
	if fieldName == "state" {
		last := p.Time() // Without observations, assume that the officer reports a current event.
		if rows := p.w.Traffic.Rows; len(rows) > 0 {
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

func (p *warningPlanner) planAlert(ctx context.Context) error {
	f := FormOf(hotline.KindAlert)
	to := subtractParties(p.to, p.w.source.alerted)
	if p.w.Below || len(to) == 0 && len(p.to) > 0 {
		return nil
	}
	a := p.givenAnswersForForm(f)
	if a["to"] = hotline.Strings(to); p.assessed {
		delete(a, "target") // The assessment has already assigned the targets to parties.
	}
	questions, err := p.promptsForForm(ctx, f, a)
	if err != nil {
		return err
	}
	for _, q := range questions {
		switch q.Name {
		case "releaser": // Sending without a second officer is never the default.
			if q.Must = q.Must || len(q.Choices) > 0; len(q.Choices) == 1 {
				q.Usual = []string{q.Choices[0].Answer}
			} else if slices.Contains(q.Choices, Choice{Answer: p.defaultReleaser}) {
				q.Usual = []string{p.defaultReleaser}
			}
		case "text":
			if q.Label = "write.warn-ask-text"; p.assessed {
				q.Usual = nil
			}
		case "target":
			continue
		}
		if _, ok := a[q.Name]; !ok && (q.Name == "releaser" || q.Name == "text") {
			a[q.Name] = q.Usual
		}
		p.addQuestion(q, q.Name == "text" && len(q.Usual) == 0)
	}
	if p.w.Case == nil {
		return nil
	}
	return p.addStep(ctx, f, p.w.Case.ID.String(), a)
}

// subtractParties returns the parties of list that are in none of the others.
func subtractParties(list []hotline.Party, others ...[]hotline.Party) []hotline.Party {
	all := slices.Concat(others...)
	return slices.DeleteFunc(slices.Clone(list), func(p hotline.Party) bool { return slices.Contains(all, p) })
}

// DescribeTargetOwners returns sentences that tell the officer, who chooses the addressees, which
// party's list of networks contains each target.
func (w *Warning) DescribeTargetOwners(b *codebook.Book) (list []string) {
	if w.Victims == nil {
		return nil
	}
	for _, v := range w.Victims.Proposed {
		list = append(list, b.Text("write.warn-listed", "party", (&view.Formatter{Book: b}).PartyName(v.Party),
			"list", joinTargetAddresses(v.Traffic.Rows)))
	}
	claimed := map[string][]hotline.TrafficRow{}
	for _, x := range w.Victims.Unassigned {
		parties := view.JoinParties(x.Claimants)
		claimed[parties] = append(claimed[parties], x.Row)
	}
	for _, parties := range slices.Sorted(maps.Keys(claimed)) {
		text := codebook.Key("write.warn-contested")
		switch parties {
		case "":
			text = "write.warn-unlisted"
		case string(w.composer.Party()):
			text = "write.warn-ours"
		}
		list = append(list, b.Text(text, "parties", parties, "list", joinTargetAddresses(claimed[parties])))
	}
	if n := targetsWithoutRow(w.Hit); n > 0 && len(w.Steps) == 0 { // With steps, it is among the cautions.
		list = append(list, b.Say("targets-cut", "count", strconv.Itoa(n)))
	}
	switch {
	case w.noLists && w.composer.Convention().Suite < hotline.Suite2:
		list = append(list, b.Text("write.warn-lists-never"))
	case w.noLists:
		list = append(list, b.Text("write.warn-lists-none", "command", "hotline networks send"))
	}
	return list
}

// joinTargetAddresses lists the target addresses of observations, each once.
func joinTargetAddresses(rows []hotline.TrafficRow) string {
	var list []string
	for _, row := range rows {
		if row.Target != "" && !slices.Contains(list, row.Target) {
			list = append(list, row.Target)
		}
	}
	return strings.Join(list, ", ")
}
