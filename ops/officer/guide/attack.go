package guide

import (
	"cmp"
	"slices"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/schema"
	"example.org/hotline/ops/input/reading"
	"example.org/hotline/ops/input/reading/values"
	"example.org/hotline/ops/officer/form"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/home"
	"example.org/hotline/ops/officer/seq"
	"example.org/hotline/ops/sensor"
)

// Attack says who attacks whom, whose networks they are in, and which act follows from that.
type Attack struct {
	Rows             []hotline.TrafficRow
	Hit              *hotline.Hit // with its ends as the officer has said, or nil
	Sources, Targets End
	// Act is the kind of statement to propose: an alert, an inquiry or a third-party report. It is
	// zero if the officer must say where the attack comes from.
	Act hotline.Kind
	// Unsure is set if the text does not say which end attacks. Our networks could suggest it, but
	// must not decide both the direction and the act.
	Unsure bool
	ReadAs hotline.Kind // the form whose reading of the text gave the rows
	// OnUs and ByUs are set if by their addresses the rows show only attacks on us, or only
	// attacks from our networks.
	OnUs, ByUs  bool
	Doubt       *form.EndsDoubt // nil if there is nothing to ask or to offer
	Named       []string        // the ends about which the officer has decided
	ListsUnread bool            // our group did not give the other parties' lists of networks
	// Status is ACTUAL unless the text says that it is an exercise or a test.
	Status hotline.Status
	// Announced holds the advance notices that match the rows, while no act is chosen. Act ignores
	// them.
	Announced  history.Announced
	OtherCases history.OtherCases // likewise
	// FloodFrom holds the other states that alone list a source, if one request cannot hold the
	// rows: they come from several states, or from more sources than fit.
	FloodFrom []hotline.Party

	read  *reading.Result // of the pasted text
	self  hotline.Party
	suite uint64
	label hotline.TLP // of the text and the hit, or zero
}

// End is one end of an attack.
type End struct {
	Addresses []string
	Parties   []hotline.Party // those that list one of the addresses, sorted
	Unlisted  bool            // no party lists one of the addresses
	Contested bool            // several do

	sole      []hotline.Party // those that alone list one of the addresses, sorted
	elsewhere []hotline.Party // those that list one under another convention of ours
	isUnowned bool            // nobody lists one there either
}

// only returns the party that lists all addresses, or "".
func (e End) only() hotline.Party {
	if len(e.Parties) != 1 || e.Unlisted {
		return ""
	}
	return e.Parties[0]
}

// Attack reads the hit and the pasted text of a form of kind k. If k is zero, the act is still
// open, and the text is read both as a warning and as a request.
func (s *Asker) Attack(k hotline.Kind, answers form.Answers) *Attack {
	h := s.From.Hit
	read, as, unsure := s.readForAct(k, answers)
	rows := read.Traffic().Rows
	if h != nil {
		rows = append(rows, form.RowsOfHit(h)...)
	}
	a := AttackIn(&s.Profile, s.From.Owners, rows, h)
	a.Doubt, a.Named = s.doubtAbout(k, a, answers)
	a.ReadAs, a.ListsUnread = as, s.From.OwnersErr != nil
	a.Status = hotline.Actual
	for _, status := range []hotline.Status{hotline.Exercise, hotline.Test} {
		if read.Status == status.String() {
			a.Status = status
		}
	}
	a.label = hotline.StrictestTLP(read.Label, history.HitLabel(h))
	a.read, a.FloodFrom = read, a.floodFrom()
	if a.FloodFrom != nil && a.OnUs {
		a.Act = hotline.KindInquiry
	}
	if unsure {
		a.Act, a.Unsure, a.OnUs, a.ByUs = 0, true, false, false
	}
	return a
}

func (a *Attack) floodFrom() []hotline.Party {
	room := hotline.MaxTrafficRows
	if a.suite < hotline.Suite3 { // rows are among the indicators
		room = hotline.MaxIndicators - 1
	}
	states := seq.Without(a.Sources.sole, a.self)
	isTooMuch := len(states) > 1 || len(states) == 1 && len(a.Sources.Addresses) > room
	if a.Hit != nil || a.suite < hotline.Suite2 || !isTooMuch {
		return nil
	}
	return states
}

// AsLogs returns the pasted text in the forms in which it can be read as a log, the best first.
// That is the text itself, as a file would have it. But only its rows have what the officer has
// corrected, and only they remain of a text that is no log, such as a mail.
func (a *Attack) AsLogs(given form.Answers) (texts []string) {
	if !a.read.Corrected && len(a.Named) == 0 {
		texts = append(texts, strings.Join(given[schema.Observation], "\n"))
	}
	// As lines, a guessed direction or a missing time would pass for what was observed.
	if a.read.Unassigned != nil || a.read.FirstOpen() != nil || len(a.read.With(values.NoTime)) > 0 {
		return texts
	}
	return append(texts, strings.Join(seq.Map(a.Rows, hotline.TrafficRow.String), "\n"))
}

// Marks returns the label and the status that the pasted text states.
func (a *Attack) Marks() values.Marks { return a.read.Marks }

// readForAct returns the rows of the pasted text, and the form that has read them. A text that
// cannot be read has none: its form says why.
func (s *Asker) readForAct(k hotline.Kind, answers form.Answers) (_ *reading.Result, as hotline.Kind, unsure bool) {
	as = cmp.Or(k, hotline.KindDetection)
	read, err := s.ReadRows(as, answers)
	if err != nil {
		return new(reading.Result), as, false
	}
	isUnproven := func(row reading.Row) bool { return row.IsUnproven() }
	unsure = read.Unassigned != nil || slices.ContainsFunc(read.Rows, isUnproven)
	if k != 0 {
		return read, as, unsure
	}
	inbound, err := s.ReadRows(hotline.KindInquiry, answers)
	if err != nil {
		return read, as, true
	}
	unsure = unsure || !slices.EqualFunc(read.Rows, inbound.Rows, func(a, b reading.Row) bool {
		return a.Source == b.Source && a.Target == b.Target && (a.Guessed|b.Guessed)&values.GuessedRoles == 0
	})
	if len(inbound.With(values.AgainstBorder)) < len(read.With(values.AgainstBorder)) {
		return inbound, hotline.KindInquiry, unsure
	}
	return read, as, unsure
}

// AttackIn returns what the addresses of rows say. owners and the hit of the rows may be nil.
func AttackIn(p *home.Profile, owners *history.Owners, rows []hotline.TrafficRow, h *hotline.Hit) *Attack {
	a := &Attack{Rows: rows, self: p.Party(), suite: p.Convention().Suite, Hit: h}
	if owners == nil {
		owners = new(history.Owners)
		owners.AddList(a.self, p.OurNetworks())
	}
	owners = owners.Unsettled()
	settleBySensor(owners, a.self, h)
	var inward, outward, foreign bool
	for _, row := range rows {
		from, to := a.Sources.add(owners, row.Source), a.Targets.add(owners, row.Target)
		fromUs, toUs := slices.Contains(from, a.self), slices.Contains(to, a.self)
		// Without a list of our own, an attack out of another party's networks is most likely on
		// us.
		toUs = toUs || len(p.Settings.Prefixes) == 0 && len(to) == 0 && len(from) > 0 && !fromUs
		inward = inward || toUs && !fromUs
		outward = outward || !toUs && (fromUs || len(to) > 0)
		foreign = foreign || !fromUs && row.Source != ""
	}
	if h != nil && h.Source == sensor.SourceInquiry {
		return a // the party that asked has said who is attacked
	}
	a.OnUs = inward && !outward
	a.ByUs = outward && !inward && !foreign && a.Sources.Addresses != nil
	a.Sources.Addresses, a.Targets.Addresses = seq.Unique(a.Sources.Addresses), seq.Unique(a.Targets.Addresses)
	a.Act = a.proposal()
	return a
}

// settleBySensor adds what a sensor knows of addresses that no list at the desk has.
func settleBySensor(o *history.Owners, self hotline.Party, h *hotline.Hit) {
	settle := func(p hotline.Party, addresses []string) {
		for _, addr := range seq.Map(addresses, history.Addr) {
			if len(o.Of(addr)) == 0 {
				o.Settle(p, addr)
			}
		}
	}
	switch {
	case h == nil:
	case h.Direction == hotline.HitOutbound:
		settle(self, h.From)
	case h.Direction == hotline.HitInbound:
		settle(self, h.To)
		if from := h.SeenFrom(); len(from) == 1 {
			settle(from[0], h.From)
		}
	}
}

// add adds an address, which may be "", and returns the parties that list it.
func (e *End) add(o *history.Owners, address string) []hotline.Party {
	if address == "" {
		return nil
	}
	parties := o.Of(history.Addr(address))
	e.Addresses, e.Parties = append(e.Addresses, address), history.SortedParties(append(e.Parties, parties...))
	e.Unlisted, e.Contested = e.Unlisted || len(parties) == 0, e.Contested || len(parties) > 1
	if len(parties) == 1 {
		e.sole = history.SortedParties(append(e.sole, parties[0]))
	}
	claims := o.ClaimsElsewhere(history.Addr(address))
	for _, c := range claims {
		e.elsewhere = append(e.elsewhere, c.Party)
	}
	e.isUnowned = e.isUnowned || len(parties) == 0 && claims == nil
	return parties
}

func (a *Attack) proposal() hotline.Kind {
	from, to := a.Sources.only(), a.Targets
	switch {
	case from == "" || to.Parties == nil || to.Unlisted || to.Contested || slices.Contains(to.Parties, from):
		return 0
	case from == a.self:
		return hotline.KindAlert
	case to.only() == a.self:
		return hotline.KindInquiry
	case to.only() != "":
		return hotline.KindThirdPartyReport
	}
	return 0
}

// Asks reports whether the officer must say which end is the attacker's.
func (a *Attack) Asks() bool { return a.Doubt != nil && a.Doubt.Suggested }

// Sentence says who attacks whom, or returns "" if that is not known.
func (a *Attack) Sentence(b *codebook.Book) string {
	if len(a.Rows) == 0 || a.Unsure || a.Asks() {
		return ""
	}
	return b.Text("write.attack-sentence", "source", a.describe(b, a.Sources), "target", a.describe(b, a.Targets))
}

func (a *Attack) describe(b *codebook.Book, e End) string {
	if e.Addresses == nil {
		return b.Text("write.attack-unknown")
	}
	var whose []string
	if slices.Contains(e.Parties, a.self) {
		whose = append(whose, b.Text("write.attack-ours"))
	}
	if others := seq.Without(history.SortedParties(slices.Concat(e.Parties, e.elsewhere)), a.self); len(others) > 0 {
		whose = append(whose, b.Text("write.attack-theirs", "parties", b.List(hotline.Strings(others))))
	}
	if e.isUnowned {
		whose = append(whose, b.Text("write.attack-unlisted"))
	}
	return b.Text("write.attack-end", "list", strings.Join(seq.Abridge(e.Addresses, 3), ", "), "who", b.List(whose))
}

// Addressees returns the parties that the lists suggest for an act.
func (a *Attack) Addressees(act hotline.Kind) []hotline.Party {
	end := a.Targets
	if act == hotline.KindInquiry {
		end = a.Sources
	}
	others := seq.Without(end.Parties, a.self)
	if a.Unsure || end.Contested || len(others) > 1 && act != hotline.KindAlert {
		return nil
	}
	return others
}

// carried lists the answers that mean the same in the forms of all three acts.
var carried = append([]string{schema.Observation, schema.Indicator, schema.Incident, schema.Severity, schema.Title,
	schema.Ticket, schema.Status, schema.Precedence, schema.TLP}, form.EndFields...)

// Begin returns the first answers of the form for an act, from those that the officer has given so
// far. keepsHit is false if that form cannot be about a hit, whose rows are then among the answers.
func (a *Attack) Begin(act hotline.Kind, given form.Answers, language codebook.Language) (_ form.Answers, keepsHit bool) {
	first := form.Answers{}
	for _, name := range carried {
		if list := form.NonEmptyValues(given, name); len(list) > 0 {
			first[name] = list
		}
	}
	own := codebook.Open(language).Text("write.stop-question")
	words := strings.Join(seq.Without(slices.Concat(given[schema.Text], given[schema.Question]), "", own), "\n")
	if act == hotline.KindAlert { // Its plan proposes the rest.
		setUnlessEmpty(first, schema.Text, words)
		return first, true
	}
	if to := a.Addressees(act); len(to) == 1 {
		first[schema.To] = hotline.Strings(to)
	}
	var chosen hotline.TLP
	_ = form.ParseTLPInto(given, &chosen) // the next form refuses a bad label
	if !cmp.Or(a.label, hotline.TLPAmber).MayPassOn() {
		first[schema.TLP] = tlpAsFormAnswer(hotline.StrictestTLP(a.label, chosen))
	}
	if act == hotline.KindThirdPartyReport {
		setUnlessEmpty(first, schema.Text, words)
		a.beginThirdPartyReport(first)
		return first, false
	}
	first = form.WithDefault(first, schema.Precedence, hotline.Immediate.String()) // as a warning has
	if a.suite >= hotline.Suite3 {
		first[schema.Request] = []string{hotline.RequestStop.String()}
	}
	if words == "" && a.Hit == nil {
		words, first[schema.Language] = own, []string{string(language)}
	}
	setUnlessEmpty(first, schema.Question, words)
	return first, true
}

func (a *Attack) beginThirdPartyReport(first form.Answers) {
	if origins := seq.Without(a.Sources.Parties, a.self); len(origins) > 0 && !a.Unsure {
		first[schema.Concerned] = hotline.Strings(origins)
	}
	if a.Hit == nil {
		return
	}
	lines := first[schema.Observation]
	for _, row := range a.Hit.Traffic().Rows {
		lines = append(slices.Clip(lines), row.String())
	}
	setUnlessEmpty(first, schema.Observation, strings.Join(lines, "\n"))
	delete(first, schema.Bystander) // The rows are without them already.
}

// AsText returns the rows as lines for a form that has neither a hit nor a field for the ends. A
// pasted text stays as it is where it can, with its marks and its guesses.
func (a *Attack) AsText(given form.Answers) []string {
	if a.Hit == nil && len(a.Named) == 0 {
		return given[schema.Observation]
	}
	var lines []string
	if a.label != 0 {
		lines = append(lines, a.label.String())
	}
	for _, row := range a.Rows {
		if row.First == 0 { // a hit without rows has only addresses
			lines = append(lines, row.Source+" -> "+cmp.Or(row.Target, "*"))
		} else {
			lines = append(lines, row.String())
		}
	}
	return lines
}
