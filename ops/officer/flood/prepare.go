package flood

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"maps"
	"net/netip"
	"slices"
	"strconv"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/schema"
	"example.org/hotline/ops/input/reading"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/officer/compose"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/form"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/home"
	"example.org/hotline/ops/officer/prose"
	"example.org/hotline/ops/officer/query"
	"example.org/hotline/ops/officer/review"
	"example.org/hotline/ops/officer/seq"
	"example.org/hotline/ops/officer/words"
)

// This file decides which state gets which rows, and in which kind of statement.

// Choice is what the officer has chosen after reading a log.
type Choice struct {
	Targets Targets
	Least   uint64 // the count that a source must reach; it has no default
	// To holds the ticked states. If it is nil, each state for which there is something is ticked.
	To     []hotline.Party
	Ignore []hotline.Party // the states whose lists of networks count for nothing
	// NewCases says that this is another attack than the one about which we have asked before.
	NewCases bool
	// Answers are those to the form of an inquiry that hold for all states, such as the releaser,
	// the title and the officer's words. By default each state is asked to stop, as IMMEDIATE.
	Answers form.Answers
}

// setByState lists the answers that differ between states, and so cannot be given for all.
var setByState = append([]string{schema.To, schema.Observation, schema.Target, schema.Case, schema.Re, schema.Onward,
	schema.ReplaceObservations, schema.WholeBody}, form.EndFields...)

// Prepare plans the act for a log, and reviews it. Call it again after each change of the choice.
// The refusal of a choice or an answer names its field.
func Prepare(ctx context.Context, s *officer.Session, f *words.Formatter, l *Log, c Choice) (*Plan, error) {
	ctx, reads := desk.BeginAct(ctx)
	defer reads.End()
	status, err := checkChoice(s, l, c)
	if err != nil {
		return nil, err
	}
	tally, err := l.tally(c.Targets)
	if err != nil {
		return nil, err
	}
	ctx, p, err := newPlan(ctx, s, f)
	if err != nil {
		return nil, err
	}
	p.counts = l
	d := &divider{Plan: p, Choice: c, tally: tally}
	if err := d.begin(status); err != nil {
		return nil, err
	}
	if err := d.divide(ctx); err != nil {
		return nil, err
	}
	if err := p.review(ctx, c.To); err != nil {
		return nil, err
	}
	d.cautionOfChoices()
	return p, p.cautionOfOtherTargets(ctx)
}

// cautionOfChoices says which sources and requests go to nobody.
func (d *divider) cautionOfChoices() {
	if count, states := d.stillSeen(); count > 0 {
		text := d.format.Text("write.flood-still-seen", "parties", d.format.List(hotline.Strings(states)),
			"count", strconv.Itoa(count), "least", decimal(d.Least))
		d.caution(review.Caution{Code: review.LeftOut, Text: text, Next: "without --" + FieldLeast + ", the command shows the counts"})
	}
	if count, states := d.heldBack(); count > 0 {
		text := d.format.Text("write.flood-undrafted", "parties", d.format.List(hotline.Strings(states)), "count", strconv.Itoa(count))
		d.caution(review.Caution{Code: review.LeftOut, Text: text, Next: "hotline release lists the drafts"})
	}
	var unasked []hotline.Party
	var requests []string
	for _, l := range d.Ticked() {
		for _, r := range d.unasked[l.Party] {
			unasked = seq.Union(unasked, []hotline.Party{l.Party})
			requests = seq.Union(requests, []string{d.format.Text(codebook.Key("request." + r.String()))})
		}
	}
	if unasked != nil {
		text := d.format.Text("write.flood-unasked", "parties", d.format.List(hotline.Strings(unasked)), "list", strings.Join(requests, " "))
		d.caution(review.Caution{Code: review.LeftOut, Text: text, Next: "hotline inquire --case CASE --request REQUEST asks for it"})
	}
}

// cautionOfOtherTargets cautions if a state gets a new case while its attack on another target goes
// on. A mistyped target would otherwise turn a later round into a first one.
func (p *Plan) cautionOfOtherTargets(ctx context.Context) error {
	var asked []hotline.Party
	for _, l := range p.Ticked() {
		if l.Step == Ask {
			asked = append(asked, l.Party)
		}
	}
	if asked == nil || p.act.NewCases {
		return nil
	}
	from, targets, err := findOtherAttacks(ctx, p.log, p.act.matter(), asked)
	if from != nil {
		text := p.format.Text("write.flood-other-attack", "parties", p.format.List(hotline.Strings(from)),
			"list", joinTargets(targets), "address", joinTargets(p.Targets))
		p.caution(review.Caution{Code: review.OtherTarget, Text: text})
	}
	return err
}

// checkChoice refuses what needs no look at our log. It returns the status of the act.
func checkChoice(s *officer.Session, l *Log, c Choice) (status hotline.Status, err error) {
	for _, name := range setByState {
		if c.Answers.Text(name) != "" {
			return 0, fault.SayWrong(name, "flood-not-for-all")
		}
	}
	for field, parties := range map[string][]hotline.Party{schema.To: c.To, FieldIgnore: c.Ignore} {
		for _, p := range parties {
			if p == s.Party() {
				return 0, fault.SayWrong(field, "own-party", "party", p)
			} else if s.Convention().Member(p) == nil {
				return 0, fault.SayWrong(field, "party-unknown", "party", p, "version", s.Convention().Version)
			}
		}
	}
	if err := cmp.Or(checkDoubts(l.Doubts), form.ParseCodeInto(c.Answers, schema.Status, form.StatusWords, &status),
		home.SparedList(s.Settings).Err()); err != nil {
		return 0, err
	}
	// As in a pasted text, a status is never taken from words that an attacker may have shaped.
	if marked := l.Marks.Status; status == 0 && marked != "" && marked != hotline.Actual.String() {
		return 0, fault.SayWrong(schema.Status, "rows-status", "status", marked)
	}
	if c.Least == 0 {
		return 0, fault.SayWrong(FieldLeast, "flood-no-least")
	}
	return cmp.Or(status, hotline.Actual), nil
}

// divider fills a plan with a job for each state.
type divider struct {
	*Plan
	Choice
	tally *reading.Tally

	owners reading.AddressOwners
	split  *reading.SplitByState // of the whole period
	// unasked holds the chosen requests that a state has not got, and that our word that the
	// traffic goes on cannot hold.
	unasked map[hotline.Party][]hotline.Request
}

func (d *divider) ownersOfSources() reading.AddressOwners {
	spared := home.SparedList(d.log.Settings)
	return reading.AddressOwners{Self: d.log.Party(), Of: d.claims.owners(d.Ignore).Of, IsSpared: func(addr netip.Addr) bool {
		why, _ := spared.Network(netip.PrefixFrom(addr, addr.BitLen()), nil)
		return why != ""
	}}
}

// begin splits the sources, and finds the act that the officer repeats, if any.
func (d *divider) begin(status hotline.Status) (err error) {
	d.owners = d.ownersOfSources()
	if d.split, err = d.tally.Split(d.Least, d.owners); err != nil {
		return err
	}
	attacked := map[string]bool{}
	name := sha256.New()
	name.Write([]byte(status.String()))
	for _, state := range d.split.States {
		rows := state.Sources.Rows()
		name.Write(reading.FormatList(rows))
		for _, row := range rows {
			attacked[row.Target] = true
		}
	}
	targets := slices.Sorted(maps.Keys(attacked))
	for _, target := range targets {
		if of := d.owners.Of(history.Addr(target)); len(of) > 0 && !slices.Contains(of, d.log.Party()) {
			err := fault.SayWrong(FieldTargets, "flood-foreign-target", "address", target, "parties", prose.JoinParties(of))
			return fault.WithHint(err, "choose only our own targets; --"+FieldIgnore+" PARTY ignores a list that is wrong")
		}
	}
	fresh := &act{Status: status, name: hex.EncodeToString(name.Sum(nil))}
	kept, err := d.store.load(fresh.name)
	d.log.Warn(err) // our log still shows who has been asked
	d.act = cmp.Or(kept, fresh)
	d.act.Releaser, d.act.Targets = d.Answers.Text(schema.Releaser), targets
	d.act.Ignored, d.act.NewCases = d.Ignore, d.NewCases
	d.findAliases(d.tally)
	return nil
}

// divide adds a line for each state.
func (d *divider) divide(ctx context.Context) error {
	m := d.act.matter()
	earlier, err := findEarlierCases(ctx, d.log, m)
	if err != nil {
		return err
	}
	requests, err := form.ParseRequests(d.Answers)
	if err != nil {
		return err
	}
	if err := d.findOwed(ctx, earlier); err != nil {
		return err
	}
	d.unasked = map[hotline.Party][]hotline.Request{}
	var later map[hotline.Party]*Later
	for _, state := range d.statesWith(earlier) {
		if x, err := d.resume(ctx, d.act.jobOf(state.Party)); err != nil {
			return err
		} else if x != nil && x.Step != TakenBack {
			d.add(x)
			continue
		}
		j, rows, c := &job{Party: state.Party, Step: Ask}, state.Sources.Rows(), earlier[state.Party]
		if c != nil && later == nil {
			if later, err = d.readLater(ctx, earlier); err != nil {
				return err
			}
		}
		if c != nil {
			rows = d.withoutCorrected(c.Case, later[j.Party].rows)
			j.Step = c.stepFor(rows)
		}
		if m.isDrafted(d.drafts, j.Party) {
			j.Step = Drafted
		}
		rows = d.addOwed(j, c, rows)
		if c == nil && d.Answers.Text(schema.TLP) == "" {
			j.FloodLabel = m.label(earlier, d.drafts)
		}
		if j.Step == GoesOn {
			d.unasked[j.Party] = slices.DeleteFunc(slices.Clone(requests), c.hasRequested)
		}
		j.Answers, j.List = d.answersFor(j, c, rows), string(reading.FormatList(rows))
		x := &item{Line: &Line{Party: j.Party, Step: j.Step, Later: later[j.Party]}, job: j}
		x.setRows(rows)
		if j.Step == Drafted {
			x.undrafted = m.countUndrafted(d.drafts, j.Party, rows)
			d.locate(x.Line, m.draftTo(d.drafts, j.Party).ID, d.drafts, nil)
		}
		d.add(x)
	}
	d.noteWhatIsNotSent(later != nil)
	return nil
}

// statesWith returns the states that have sources, and then the others that we have asked before.
func (d *divider) statesWith(earlier map[hotline.Party]*earlierCase) []reading.StateSources {
	states := slices.Clone(d.split.States)
	for _, p := range slices.Sorted(maps.Keys(earlier)) {
		if !slices.ContainsFunc(states, func(s reading.StateSources) bool { return s.Party == p }) {
			states = append(states, reading.StateSources{Party: p})
		}
	}
	return states
}

// hasRequested reports whether one of our requests in the case asks for r, and is not retracted.
func (c *earlierCase) hasRequested(r hotline.Request) bool {
	return slices.ContainsFunc(c.Entries, func(e *history.Entry) bool {
		return e.From == c.Self && e.Statement != nil && slices.Contains(e.Statement.Header.Requests, r) && !c.Retracted(e)
	})
}

func (c *earlierCase) stepFor(rows []hotline.TrafficRow) Step {
	switch {
	case len(rows) == 0:
		return NothingNew
	case c.needsRequest:
		return AskAgain
	}
	return GoesOn
}

// readLater reads the log again, and counts each state's sources only after the last word in its
// case. A log that has grown would otherwise lift an ordinary visitor over the least count, or tell
// a state that has acted of traffic from before.
func (d *divider) readLater(ctx context.Context, earlier map[hotline.Party]*earlierCase) (map[hotline.Party]*Later, error) {
	later := map[hotline.Party]*Later{}
	for p, c := range earlier {
		later[p] = &Later{Since: c.since, LogIsOlder: d.counts.Last <= c.since}
	}
	l, err := read(ctx, d.session, d.counts.reading, d.owners.After(timesOf(earlier)))
	if err != nil {
		return nil, err
	}
	chosen, err := d.counts.chosen(d.Targets)
	if err != nil {
		return nil, err
	}
	tally, err := l.Tally(chosen)
	if err != nil {
		return nil, err
	}
	seen, err := tally.Split(1, d.owners)
	if err != nil {
		return nil, err
	}
	isBusy := sourcesOfStates(d.split)
	for _, state := range seen.States {
		x := later[state.Party]
		if x == nil {
			continue
		}
		for _, s := range state.Sources {
			if s.Count >= d.Least {
				x.rows = append(x.rows, reading.Sources{s}.Rows()...)
				continue
			}
			x.Below++
			if isBusy[s.Addr] {
				x.StillSeen++
			}
		}
	}
	return later, nil
}

// sourcesOfStates returns the set of the sources that a split gives to states.
func sourcesOfStates(split *reading.SplitByState) map[netip.Addr]bool {
	set := map[netip.Addr]bool{}
	for _, state := range split.States {
		for _, s := range state.Sources {
			set[s.Addr] = true
		}
	}
	return set
}

// stillSeen counts the sources that reach the least count in the whole period, and are seen below
// it in a later round. It also returns their states.
func (t *Table) stillSeen() (count int, states []hotline.Party) {
	for _, l := range t.Lines {
		if l.Later != nil && l.Later.StillSeen > 0 {
			count, states = count+l.Later.StillSeen, append(states, l.Party)
		}
	}
	return count, history.SortedParties(states)
}

// heldBack counts the sources that waiting requests hold back, and returns their states.
func (t *Table) heldBack() (count int, states []hotline.Party) {
	for _, l := range t.Lines {
		if l.undrafted > 0 {
			count, states = count+l.undrafted, append(states, l.Party)
		}
	}
	return count, history.SortedParties(states)
}

// withoutCorrected takes out the addresses that we have called wrong in a case, and says so.
func (p *Plan) withoutCorrected(c *history.Case, rows []hotline.TrafficRow) []hotline.TrafficRow {
	wrong := compose.ValuesTakenBack(c)
	if len(wrong) == 0 {
		return rows
	}
	rest := wrong.TakeBackFromList(rows)
	if len(rest) < len(rows) {
		p.Notes = append(p.Notes, p.format.Text("write.flood-corrected", "list", strings.Join(wrong, ", ")))
	}
	return rest
}

func (d *divider) noteWhatIsNotSent(isLaterRound bool) {
	x, b := d.split, d.format.Book
	stillSeen, _ := d.stillSeen()
	below := x.Below + stillSeen
	notes := []string{d.counts.describePeriod(d.format),
		b.Text("write.flood-below", "least", decimal(d.Least), "count", strconv.Itoa(below))}
	notes = appendCount(notes, b, "write.flood-own", len(x.Own))
	notes = appendCount(notes, b, "write.flood-spared", len(x.Spared))
	notes = append(notes, d.describeUnlisted()...)
	notes = appendCount(notes, b, "write.flood-shared", len(x.Shared))
	if len(d.counts.Targets) > 0 && d.Targets.Server == "" {
		notes = appendCount(notes, b, "write.flood-untargeted", int(d.counts.Untargeted))
	}
	if others := d.tally.Others; others != nil {
		var count uint64
		for _, t := range others {
			count += t.Count
		}
		named := seq.Map(others[:min(len(others), maxTargetsShown+1)], func(t reading.FloodTarget) string { return t.Addr.String() })
		notes = append(notes, b.Text("write.flood-other-lines", "list", joinTargets(named), "count", decimal(count)))
	}
	if public := d.tally.Public; public.IsValid() {
		notes = append(notes, b.Text("write.flood-renamed", "list", joinTargets(d.act.Aliases), "address", public.String()))
	}
	notes = appendParties(notes, d.format, "write.flood-ignored", d.Ignore)
	if isLaterRound {
		notes = append(notes, b.Text("write.flood-later-round"))
	}
	d.Notes = append(notes, d.Notes...)
	d.NotSent = NotSent{Below: below, Own: len(x.Own), Spared: len(x.Spared), Unlisted: len(x.Unlisted), Shared: len(x.Shared),
		split: x}
}

// describeUnlisted counts the sources that no state of this convention lists. Those of a state in
// another convention of ours are counted apart, because the officer can ask that state there.
func (d *divider) describeUnlisted() (notes []string) {
	b, unowned := d.format.Book, len(d.split.Unlisted)
	owners := &history.Owners{Others: query.OtherConventions(d.log.Settings)}
	type state struct {
		under string
		party hotline.Party
	}
	var states []state
	counts := map[state]int{}
	for _, source := range d.split.Unlisted {
		claims := owners.ClaimsElsewhere(source.Addr)
		if claims != nil {
			unowned--
		}
		for _, c := range claims {
			s := state{c.Under.Name, c.Party}
			if counts[s]++; counts[s] == 1 {
				states = append(states, s)
			}
		}
	}
	for _, s := range states {
		notes = append(notes, b.Text("write.flood-other-convention", "instrument", s.under,
			"parties", d.format.PartyName(s.party), "count", strconv.Itoa(counts[s])))
	}
	for _, other := range owners.Others {
		if other.Owners == nil && unowned > 0 {
			notes = append(notes, b.Text("write.attack-other-unread", "instrument", other.Name))
		}
	}
	return appendCount(notes, b, "write.flood-unlisted", unowned)
}

// NotSent counts the sources that go to no state.
type NotSent struct {
	Below    int `json:"below"`    // do not reach the least count
	Own      int `json:"own"`      // are in our networks
	Spared   int `json:"spared"`   // must never be blocked
	Unlisted int `json:"unlisted"` // are in no state's list
	Shared   int `json:"shared"`   // are in the lists of several states

	split *reading.SplitByState
}

// File returns those of the sources that reach the least count, or nil if there are none. It has
// the columns of a list, and then the reason.
func (n *NotSent) File() []byte {
	if n.Own+n.Spared+n.Unlisted+n.Shared == 0 {
		return nil
	}
	file := []byte(reading.ListHeader + ",reason\n")
	add := func(reason string, sources reading.Sources) {
		_, rows, _ := strings.Cut(string(reading.FormatList(sources.Rows())), "\n")
		file = append(file, strings.ReplaceAll(rows, "\n", ","+reason+"\n")...)
	}
	add("own", n.split.Own)
	add("spared", n.split.Spared)
	add("unlisted", n.split.Unlisted)
	add("shared", n.split.Shared)
	return file
}

// answersFor returns the answers to the form of a job, with the sample of its rows. c is nil for a
// new case.
func (d *divider) answersFor(j *job, c *earlierCase, rows []hotline.TrafficRow) form.Answers {
	given := d.Answers
	words := slices.Concat(form.NonEmptyValues(given, schema.Question), form.NonEmptyValues(given, schema.Text))
	language := given.Text(schema.Language)
	if language == "" && len(words) == 0 {
		language = string(d.format.Language())
	}
	say := func(text codebook.Key) string { return form.CodebookFor(language).Text(text) }
	sample := compose.SampleRows(rows, d.roomForRows(j))
	closing := []string{say("write.flood-forged")}
	if sample.Omitted > 0 {
		closing = append(closing, say("write.flood-sample"))
	}
	a := form.Answers{}
	if j.Step == GoesOn {
		for _, name := range []string{schema.Precedence, schema.TLP, schema.AllowAddress} {
			a[name] = given[name]
		}
		a = form.WithDefault(a, schema.Precedence, c.request.Precedence.String())
		if d.log.Convention().Suite >= hotline.Suite3 {
			a[schema.Traffic] = []string{hotline.TrafficContinues.String()}
		} else { // which has no code for it
			closing = append(closing, casefile.Phrase(hotline.TrafficContinues))
		}
		words = append([]string{say("write.adds-traffic")}, seq.Without(words, say("write.stop-question"))...)
		a[schema.Text] = []string{strings.Join(append(words, closing...), "\n")}
	} else {
		urgency := hotline.Immediate
		if c != nil {
			urgency = min(urgency, c.request.Precedence)
		}
		maps.Copy(a, form.WithDefault(given, schema.Precedence, urgency.String()))
		if d.log.Convention().Suite >= hotline.Suite3 && a[schema.Request] == nil {
			a[schema.Request] = []string{hotline.RequestStop.String()}
		}
		if len(words) == 0 {
			words = []string{say("write.stop-question")}
		}
		delete(a, schema.Text)
		a[schema.Question] = append(words, closing...)
	}
	if c != nil {
		a[schema.Case] = []string{c.request.ID.String()}
	}
	a[schema.To] = []string{string(j.Party)}
	a[schema.Language] = []string{language}
	a[schema.Observation], a[schema.LogFile] = []string{d.asObservations(sample)}, []string{"yes"}
	// Naming the victims keeps the form from doubting the direction, which the officer has settled.
	a[schema.Victim] = seq.Unique(seq.Map(sample.Rows, func(row hotline.TrafficRow) string { return row.Target }))
	return a
}

// roomForRows returns how many rows the statement of a job holds. Before suite 3 they share the
// room of a request's indicators, and so does the count of those left out.
func (d *divider) roomForRows(j *job) int {
	if d.log.Convention().Suite >= hotline.Suite3 || j.Step == GoesOn {
		return hotline.MaxTrafficRows
	}
	return max(1, hotline.MaxIndicators-1-len(d.Answers[schema.Indicator]))
}

// asObservations returns a sample as the text that a form reads, with the label of the log.
func (d *divider) asObservations(sample hotline.Traffic) string {
	var holder hotline.Information
	asText := hotline.Convention{Suite: hotline.Suite1}
	_ = asText.SetTraffic(&holder, sample, nil) // the form refuses what this refuses, for want of rows
	if label := d.counts.Marks.Label; label != 0 {
		return label.String() + "\n" + holder.Text
	}
	return holder.Text
}
