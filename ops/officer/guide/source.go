package guide

import (
	"cmp"
	"maps"
	"net/netip"
	"slices"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/schema"
	"example.org/hotline/ops/officer/compose"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/form"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/seq"
)

// Source holds what a warning is about, and which of its steps are already in the log.
type Source struct {
	About string
	Named bool // the officer named an existing case, not a hit or an inquiry
	Given form.Answers

	In       *hotline.CaseID  // nil before the detection
	From     history.Material // the case and its detection
	Done     []WarningStep
	newest   *hotline.Header  // the newest assessment, or nil
	facts    *hotline.Facts   // the facts of the newest assessment, or nil
	notified []hotline.Party  // parties that the assessments in force notify
	alerted  []hotline.Party  // parties that have an unretracted alert, or a draft of one
	values   []string         // that those alerts name
	told     []*hotline.Facts // the facts of those alerts
	label    hotline.TLP      // the strictest label of those drafts, or 0
}

// WarningStep is one of the statements that make up a warning: its detection, an assessment or an
// alert.
type WarningStep struct {
	Statement *hotline.Statement
	Body      hotline.Body     // nil for a step in Warning.Done
	WaitsFor  *hotline.Officer // the releaser of a draft, or nil
}

// FindProgress works out which steps are done, from the case and the drafts that wait.
func (src *Source) FindProgress(own *hotline.SignedDirectory, drafts []history.Draft) error {
	c := src.From.Case
	for _, e := range c.Ours(form.WarningKinds...) {
		if e.Statement == nil {
			return fault.Say(hotline.CodeUnreadable, "hotline show "+e.ID.Short()+" says why", "unread-assessment", "id", e.ID.Short())
		}
		src.Done, src.alerted = append(src.Done, WarningStep{Statement: e.Statement}), append(src.alerted, e.To...)
		if e.Kind == hotline.KindAlert && e.Body != nil {
			src.addAlert(e.Body)
		}
		if e.Kind == hotline.KindAssessment {
			src.newest, src.facts = &e.Statement.Header, history.FactsOf(e.Body)
		}
	}
	if src.notified = c.Notified(); len(src.notified) == 0 && src.newest != nil && src.newest.Verdict == hotline.Notifiable {
		// All alerts were retracted, so the ledger requires a new assessment before the next one.
		src.newest, src.facts = nil, nil
	}
	for _, d := range drafts {
		logged := c.Find(d.Statement.ID) != nil
		if h := &d.Statement.Header; compose.IsAlertInCase(h, src.In) && !logged {
			src.Done = append(src.Done, WarningStep{Statement: d.Statement, WaitsFor: own.Officer(d.Next())})
			src.alerted = append(src.alerted, h.To...)
			src.label = hotline.StrictestTLP(src.label, h.TLP)
			if d.Body != nil {
				src.addAlert(d.Body)
			}
		}
	}
	return nil
}

func (src *Source) addAlert(b hotline.Body) {
	src.values = append(src.values, history.Values(b)...)
	if facts := history.FactsOf(b); facts != nil {
		src.told = append(src.told, facts)
	}
}

// HasAlert reports whether the case has an alert, or a draft of one.
func (src *Source) HasAlert() bool { return len(src.alerted) > 0 }

// factsAreSigned reports for each given fact whether one of the alerts has it.
func (src *Source) factsAreSigned() (map[string]bool, error) {
	given, err := form.Normalized(src.Given)
	if err != nil {
		return nil, err
	}
	body, err := form.BodyFromAnswers(form.Of(hotline.KindAlert), given, nil)
	if err != nil {
		return nil, err
	}

	isSigned := map[string]bool{}
	plain := func(text string) string { return strings.Join(strings.Fields(text), " ") }
	for name, values := range form.AnswersFromFacts(history.FactsOf(body)) {
		// An alert hides the addresses of other parties' victims, so such a text may differ.
		addresses, networks := history.Mentions(&hotline.Note{Text: strings.Join(values, "\n")})
		mayDiffer := name != schema.Network && len(addresses)+len(networks) > 0
		isSigned[name] = mayDiffer || src.told == nil || slices.ContainsFunc(src.told, func(f *hotline.Facts) bool {
			return seq.Covers(seq.Map(form.AnswersFromFacts(f)[name], plain), seq.Map(values, plain))
		})
	}
	return isSigned, nil
}

// checkAnswersMatchDetection refuses an answer that contradicts the detection in the log.
func (src *Source) checkAnswersMatchDetection(a form.Answers) error {
	opening := &src.From.Subject.Statement.Header
	status := opening.Status
	if err := form.ParseCodeInto(a, schema.Status, form.StatusWords, &status); err != nil {
		return err
	}
	if status != opening.Status {
		return fault.SayWrong(schema.Status, "signed-before", "id", src.In.ID.Short())
	}
	if a.Text(schema.Detected) == "" {
		return nil
	}
	t, err := form.ParseTime(a, schema.Detected)
	if err == nil && t != opening.Detected {
		err = fault.SayWrong(schema.Detected, "signed-before", "id", src.In.ID.Short())
	}
	return err
}

// CheckOptionsAreSigned refuses an option that the alerts in Done do not have. Call it if nothing is
// left to sign: the option would be dropped without a word.
func (src *Source) CheckOptionsAreSigned() error {
	var alerts []*hotline.Statement
	for _, step := range src.Done {
		if step.Statement.Header.Kind == hotline.KindAlert {
			alerts = append(alerts, step.Statement)
		}
	}
	if alerts == nil {
		return nil
	}

	var label hotline.TLP
	var urgency hotline.Precedence
	a := src.Given
	if err := cmp.Or(form.ParseTLPInto(a, &label), form.ParseCodeInto(a, schema.Precedence, form.PrecedenceWords, &urgency)); err != nil {
		return err
	}
	isSigned, err := src.factsAreSigned()
	if err != nil {
		return err
	}
	maps.Copy(isSigned, map[string]bool{
		schema.TLP:        slices.ContainsFunc(alerts, func(st *hotline.Statement) bool { return st.Label() == label }),
		schema.Precedence: slices.ContainsFunc(alerts, func(st *hotline.Statement) bool { return st.Header.Precedence == urgency }),
		schema.Indicator:  seq.Covers(src.values, history.Values(&hotline.Inquiry{Indicators: a[schema.Indicator]})),
	})
	for _, name := range slices.Sorted(maps.Keys(isSigned)) {
		if !isSigned[name] && isOption(a, name) && a.Text(name) != "" {
			id := alerts[len(alerts)-1].ID.Short()
			return fault.WithHint(fault.SayWrong(name, "warned-before", "id", id),
				"hotline withdraw "+id+" removes its draft; once it has left, hotline send supplement "+id+" adds to it")
		}
	}
	return nil
}

// answersFromAssessment returns the decisions and coded facts of the assessment in force, so that
// one for further parties need not ask again. Free text stays out, as it may describe another
// victim.
func (src *Source) answersFromAssessment(c *hotline.SignedConvention) form.Answers {
	a := form.Answers{}
	if len(src.notified) == 0 || src.facts == nil || src.newest.ConventionVersion != c.Version {
		return a
	}
	for name, list := range form.AnswersFromFacts(src.facts) {
		if schema.ByFlag(name).Codes != nil {
			a[name] = list
		}
	}
	for _, yes := range src.newest.Answers {
		a[schema.Answer] = append(a[schema.Answer], map[bool]string{true: "yes", false: "no"}[yes])
	}
	if n := src.newest.Always; n > 0 && n <= uint64(len(c.Always)) {
		a[schema.Always] = c.Always[n-1:][:1]
	}
	a[schema.Precedence] = []string{src.newest.Precedence.String()}
	return a
}

// Victims proposes which party owns each observed target address. It relies on the networks that
// parties claim for themselves, so an officer must confirm it.
//
// To act on it, fill an assessment and an alert for each party in Proposed: the composer gives
// each party its own observations from the case. To assign a target in Unassigned, or to override a
// proposal, give the address in the field "target" of that party's assessment.
type Victims struct {
	Proposed   []Victim // sorted by party
	Unassigned []UnassignedRow
}

// Victim is a party with the observations whose targets it alone claims, and those without a
// target.
type Victim struct {
	Party   hotline.Party
	Traffic hotline.Traffic
}

// UnassignedRow is an observation whose target could not be assigned to one other party.
type UnassignedRow struct {
	Row hotline.TrafficRow
	// Claimants is empty if no party lists the target. It holds several parties if the target is
	// contested, and our own if the target is in our territory.
	Claimants []hotline.Party
}

// GroupByVictim splits observations by the owners of their targets. sourceHit may be nil.
func GroupByVictim(self hotline.Party, c *history.Owners, observations hotline.Traffic, sourceHit *hotline.Hit) *Victims {
	in := history.OfHit(self, sourceHit)
	in.Traffic = observations
	in.Victims(c)
	v, parties := new(Victims), map[hotline.Party]bool{}
	for _, row := range observations.Rows {
		switch owners := c.Of(history.Addr(row.Target)); {
		case row.Target == "":
		case len(owners) == 1 && owners[0] != self:
			parties[owners[0]] = true
		default:
			v.Unassigned = append(v.Unassigned, UnassignedRow{row, owners})
		}
	}
	for _, p := range slices.Sorted(maps.Keys(parties)) {
		v.Proposed = append(v.Proposed, Victim{p, compose.FilterByTarget(observations, func(target netip.Addr) bool {
			return c.Only(target, p)
		})})
	}
	return v
}
