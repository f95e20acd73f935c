package review

import (
	"cmp"
	"net/netip"
	"slices"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/ops/officer/compose"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/form"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/prose"
	"example.org/hotline/ops/officer/seq"
)

// Check is the part of a review that comes before every signature. A nil Check has found nothing.
type Check struct {
	found       Result
	isDetection bool                 // which no doubt stops
	label       hotline.TLP          // the widest label of the statements
	retracts    []*history.Entry     // what a correction retracts
	takesAlong  []*history.Entry     // see compose.RetractedWith
	elsewhere   []*history.Entry     // our statements that go on naming what it takes back
	lost        []hotline.TrafficRow // whose targets it takes back with their wrong sources
	waiting     []hotline.ID         // drafted reports that a new one does not build on
	answers     []hotline.ID         // drafted answers to the same request
	withheld    []compose.Withholding
	missing     []compose.Withholding // withheld, as far as a releaser can tell
	refusal     error                 // why a draft cannot be released
	relisted    []string              // values that we have taken back as wrong
	draft       *history.Draft        // what was checked, if it is a draft
	news        []news                // from victims, since a draft was written
	later       []laterWord
	relists     bool     // a correction sends a list of sources anew
	earlier     bool     // and those of earlier rounds, apart
	wrong       []string // what it takes back
	listsAgain  bool     // see compose.UnsaidBy

	partsLeaveAs hotline.Precedence // see compose.Correction.UrgencyBeyond
}

// Addresses returns the victims' addresses that other parties would read, or all that may be such
// in a case that the officer cannot read. The signer refuses to sign unless the officer has allowed
// each; see [Consent].
func (c *Check) Addresses() (list []netip.Addr) {
	if c == nil {
		return nil
	}
	for _, x := range c.found.Victims {
		list = append(list, x.Addr)
	}
	if c.found.CaseUnread {
		list = append(list, c.found.Unchecked...)
	}
	return list
}

// maxCautioned limits the values that one caution quotes. Victims' addresses are all named, because
// the officer answers for each.
const maxCautioned = 5

// Refused returns the check of a draft that cannot be released.
func Refused(why error) *Check { return &Check{refusal: why} }

func (c *Check) addTo(all *cautions) {
	if c == nil {
		return
	}
	if c.refusal != nil {
		all.addFailure(NotReleasable, c.refusal)
	}
	for _, n := range c.news {
		all.addNews(n)
	}
	for _, w := range c.later {
		all.addLaterWord(w)
	}
	all.addEach(seq.Map(c.waiting, func(id hotline.ID) cautionAbout {
		text := all.Text("write.check-waiting", "id", id.Short())
		return cautionAbout{Caution: Caution{Code: DraftWaits, Text: text}, id: id.Short()}
	}))
	for _, id := range c.answers {
		all.say(DraftWaits, "write.check-answer-waits", "id", id.Short())
	}
	c.addValues(all)
	all.drawOn(c.found.Label)
	all.drawOn(c.found.PassedBack)
	if c.found.PassedBack != 0 {
		all.say(PassedBack, "write.check-passed-back", "source", c.found.PassedBack.String())
		all.doubtIf(c.found.CarriesAnswer)
	}
	for _, x := range c.found.Further {
		all.add(x.code, describeFurtherAnswer(all.Book, x))
	}
	if c.found.Assessed != 0 {
		all.say(LessUrgent, "write.check-slower", "precedence", c.found.Assessed.String())
	}
	if len(c.wrong) > 0 {
		all.say(Retracts, "attention.corrected-wrong", "values", prose.OneLine(strings.Join(c.wrong, ", ")))
	}
	all.addEach(seq.Map(c.retracts, func(e *history.Entry) cautionAbout {
		all.drawOn(e.Label()) // that of the wrong values
		key := codebook.Key("write.check-retracts")
		if e.Kind == hotline.KindInquiry {
			key = "write.check-asks-anew"
		}
		text := all.Text(key, "kind", all.Kind(e.Kind), "id", e.ID.Short())
		return cautionAbout{Caution{Code: Retracts, Text: text}, string(key), e.ID.Short()}
	}))
	for _, e := range c.takesAlong { // not folded: the review shows these retractions nowhere else
		all.say(Retracts, "write.check-retracts", "kind", all.Kind(e.Kind), "id", e.ID.Short())
	}
	if len(c.retracts) > 0 && casefile.IsReport(c.retracts[0].Kind) {
		all.say(Retracts, "write.check-restates")
	}
	if c.partsLeaveAs != 0 {
		all.say(Retracts, "write.check-parts-urgent", "precedence", c.partsLeaveAs.String())
	}
	if c.earlier {
		all.say(Retracts, "write.check-relists-earlier")
	}
	if c.relists {
		all.say(Retracts, "write.check-relists")
	}
	if c.listsAgain {
		all.say(Retracts, "write.check-lists-again")
	}
	if len(c.lost) > 0 {
		targets, example := seq.Map(c.lost, func(r hotline.TrafficRow) string { return r.Target }), c.lost[0]
		example.Source = "SOURCE"
		all.say(LeftOut, "write.check-target-lost", "list", quoteSome(targets), "text", example.String())
	}
	all.addEach(seq.Map(c.elsewhere, func(e *history.Entry) cautionAbout {
		to := prose.JoinParties(e.To)
		text := codebook.Sentence(all.Say("wrong-elsewhere", "id", e.ID.Short(), "parties", to))
		return cautionAbout{Caution{Code: WrongElsewhere, Text: text}, to, e.ID.Short()}
	}))
	if len(c.relisted) > 0 {
		all.say(Relisted, "write.check-relisted", "list", quoteSome(c.relisted))
	}
	if unchecked := seq.Map(c.found.Unchecked, netip.Addr.String); unchecked != nil {
		all.say(Unchecked, "write.check-unchecked", "list", strings.Join(unchecked, ", "))
	} else if c.found.Partial {
		all.say(Unchecked, "write.check-partial")
	}
	if c.found.FilePartial {
		all.say(Unchecked, "write.check-file-unread")
	}
}

// addValues adds the cautions about whose the values are, and under which labels we have them.
func (c *Check) addValues(all *cautions) {
	for _, group := range seq.Group(c.found.Victims, Address.owners) {
		name := codebook.Key("write.check-victim")
		if group[0].owners() == "" {
			name = "write.check-victim-unknown"
		}
		all.say(VictimAddress, name, "list", strings.Join(seq.Map(group, Address.text), ", "), "parties", group[0].owners())
	}
	all.addRestricted(PassedOn, "write.check-passed-on", "", c.found.PassedOn)
	all.addRestricted(Withheld, "write.check-withheld", "--allow-address ADDRESS keeps an address with its rows", c.unread(c.withheld))
	all.addRestricted(Withheld, "write.check-withheld", "", c.unread(c.missing))
	for _, group := range seq.Group(c.found.Foreign, Address.owners) {
		all.say(ForeignAddress, "write.check-foreign", "list", quoteSome(seq.Map(group, Address.text)), "parties", group[0].owners())
	}
	if c.found.Label != 0 {
		all.say(StricterValue, "write.check-stricter", "list", quoteSome(c.found.Stricter), "source", c.found.Label.String(),
			"tlp", c.label.String())
	}
}

// unread returns a list of withheld values without those that the same parties read elsewhere in
// the statement, such as in the officer's own words. To call those left out would be false comfort.
func (c *Check) unread(withheld []compose.Withholding) (list []compose.Withholding) {
	for _, w := range withheld {
		for _, passed := range c.found.PassedOn {
			if seq.Covers(passed.Readers, w.Readers) {
				w.Found = seq.Without(w.Found, passed.Found...)
			}
		}
		list = append(list, w)
	}
	return list
}

// addRestricted adds one caution for each party whose values are in the list.
func (c *cautions) addRestricted(code Code, text codebook.Key, next string, list []compose.Withholding) {
	var found []history.Found
	readers := map[history.Source][]hotline.Party{}
	for _, w := range list {
		for _, x := range w.Found {
			found, readers[x.Source] = append(found, x), seq.Union(readers[x.Source], seq.Without(w.Readers, x.Party))
		}
	}
	for _, group := range seq.Group(seq.Unique(found), func(x history.Found) history.Source { return x.Source }) {
		values := seq.Map(group, func(x history.Found) string {
			if x.Field != "" {
				return c.Label(x.Field)
			}
			return x.Value
		})
		of := group[0].Source
		c.drawOn(of.Label)
		c.list = append(c.list, Caution{Code: code, Next: next, Text: c.Text(text, "party", string(of.Party), "tlp", of.Label.String(),
			"parties", c.List(hotline.Strings(readers[of])), "list", quoteSome(values))})
	}
}

func describeFurtherAnswer(b *codebook.Book, x FurtherAnswer) string {
	outcome := prose.OutcomesAsText(b, []hotline.Outcome{{Request: x.Request, Result: x.Result}}, 0)
	sentences := []string{b.Text("write.check-further", "party", string(x.Party), "outcome", outcome)}
	if x.Ground == "other" {
		sentences = append(sentences, b.Text("write.check-further-reason"))
	} else if x.Ground != "" {
		sentences = append(sentences, b.Word("ground", x.Ground))
	}
	if x.Unsaid {
		sentences = append(sentences, b.Text("write.check-further-unsaid"))
	}
	if x.Unattributed {
		sentences = append(sentences, b.Text("write.check-further-whose"))
	}
	return strings.Join(sentences, " ")
}

func (x Address) text() string { return x.Addr.String() }

func (x Address) owners() string { return prose.JoinParties(x.Owners) }

func quoteSome(values []string) string {
	var list []string
	for _, value := range seq.Abridge(values, maxCautioned) {
		list = append(list, prose.Cut(prose.OneLine(value), 50))
	}
	return strings.Join(list, ", ")
}

// OfMessage compares a message with what is known of it. drafts are those that wait, if it is a
// follow-up.
func OfMessage(m *compose.Message, drafts []history.Draft) (*Check, error) {
	known, x := compose.KnownOf(m), compose.CorrectionOf(m)
	if err := cmp.Or(checkStatus(known.Case, m), checkAnswerIsOwed(known.Case, m.Kind, m.Re), checkSubjectStands(known.Case, m)); err != nil {
		return nil, err
	}
	c := &Check{isDetection: m.Kind == hotline.KindDetection, label: m.TLP, elsewhere: x.Elsewhere, waiting: waitingReports(m, drafts),
		retracts: slices.Concat(x.Retract, x.Lists), takesAlong: compose.RetractedWith(m), relists: len(x.Relist) > 0,
		listsAgain: compose.UnsaidBy(m) != nil, withheld: compose.WithheldFrom(m), lost: compose.LostTargets(m)}
	c.answers = waitingAnswers(m, drafts)
	c.wrong, c.earlier, c.partsLeaveAs = compose.WrongOf(m), len(x.Earlier) > 0, x.UrgencyBeyond(m.Precedence)
	for _, part := range compose.SplitByAddressees(m) {
		c.compare(known, new(part.Header()), part.Body)
	}
	return c, nil
}

// compare adds what the check finds in one statement.
func (c *Check) compare(known *history.Known, h *hotline.Header, body hotline.Body) {
	c.found.Compare(known, h, body)
	if casefile.IsReport(h.Kind) || h.Kind == hotline.KindInquiry {
		again := compose.ValuesTakenBack(known.Trail()...).ListedIn(&hotline.Statement{Header: *h}, body)
		c.relisted = slices.Compact(slices.Sorted(slices.Values(append(c.relisted, again...))))
	}
}

// OfDraft is OfMessage for the officer who releases a draft, whose message is m. For a draft that
// is out of date it returns an error, and a Check that says so.
func OfDraft(s *compose.Composer, m *compose.Message, d *history.Draft, drafts []history.Draft) (*Check, error) {
	known, x := compose.KnownOf(m), compose.CorrectionOf(m)
	if err := cmp.Or(compose.CheckTurn(known.Case, d, drafts), compose.CheckListIsWanted(known.Case, d),
		CheckDraftIsOwed(known.Case, d)); err != nil {
		return Refused(err), err
	}
	if err := s.VerifyCorrection(m, d); err != nil {
		return nil, err
	}
	c := &Check{label: d.Statement.Header.TLP, retracts: x.Retract, elsewhere: x.Elsewhere, lost: compose.LostTargets(m),
		draft: d, news: newsSince(known.Case.File, d), later: laterWords(known, d)}
	c.wrong, c.partsLeaveAs = compose.WrongOf(m), x.UrgencyBeyond(d.Statement.Header.Precedence)
	along := compose.RetractedWith(m)
	for _, part := range append([]*history.Draft{d}, d.Further...) {
		if compose.RetractsListOf(d, part) {
			// The releaser is shown only d, so the other part must retract only what goes with it.
			e := known.Case.Find(*part.Statement.Header.Re)
			if !slices.Contains(along, e) {
				id := d.Statement.ID.Short()
				return nil, fault.Say(hotline.CodeStale, "hotline withdraw "+id+" removes it; then draft it anew",
					"correction-differs", "id", id)
			}
			c.takesAlong = append(c.takesAlong, e)
		}
		if !compose.BelongsToCorrection(d, part) {
			c.compare(known, &part.Statement.Header, part.Body)
			c.addMissing(known, &part.Statement.Header, part.Body)
		}
	}
	// An older desk has drafted d, or the case has changed since.
	c.elsewhere = slices.Concat(c.elsewhere, seq.Without(along, c.takesAlong...))
	return c, nil
}

// addMissing finds the restricted values of an adopted inquiry that an alert goes without. A draft
// does not say what its author's desk took out.
func (c *Check) addMissing(known *history.Known, h *hotline.Header, body hotline.Body) {
	detection := known.Case.Find(known.Case.ID.ID)
	if h.Kind != hotline.KindAlert || known.Case.Adopts() == "" || detection == nil || detection.Body == nil {
		return
	}
	r := known.Restricted(h.To)
	if found := seq.Without(r.In(detection.Body), r.In(body)...); len(found) > 0 {
		c.missing = append(c.missing, compose.Withholding{Readers: h.To, Found: found})
	}
}

// The ledger takes any draft, and refuses only its release. The next three checks say the same
// before a second officer has been called.

// checkStatus refuses a statement in a case of another status.
func checkStatus(c *history.Case, m *compose.Message) error {
	if m.Case == nil || len(c.Entries) == 0 {
		return nil
	}
	status := c.Entries[0].Status
	if status == 0 || status == m.Status {
		return nil
	}
	return fault.Say(hotline.CodeStatus, fault.GroupHints[hotline.CodeStatus], "other-status",
		"own", codebook.Key("status."+strings.ToLower(m.Status.String())),
		"status", codebook.Key("status."+strings.ToLower(status.String())))
}

// checkSubjectStands refuses the draft of a second retraction, and of a report that follows no
// alert.
func checkSubjectStands(c *history.Case, m *compose.Message) error {
	if m.Cosigner == nil || m.Re == nil || c.Partial {
		return nil
	}
	if m.Kind == hotline.KindRetract && c.File.Retraction(c.Self, *m.Re) != nil {
		return fault.Say(hotline.CodeDuplicate, "nothing more is to be done: hotline inbox lists the retraction", "retracted-already", "id", m.Re.Short())
	}
	unwarned := m.To
	for _, alert := range c.Alerts() {
		unwarned = seq.Without(unwarned, alert.To...)
	}
	if form.IsFollowUp(m.Kind) && len(unwarned) > 0 {
		return fault.Say(hotline.CodeNotOwed, "hotline warn "+c.ID.ID.Short()+" warns again; hotline send text says it in your words",
			"no-standing-alert", "parties", prose.JoinParties(unwarned))
	}
	return nil
}

// checkAnswerIsOwed refuses an answer to a request that is retracted or has its final answer.
func checkAnswerIsOwed(c *history.Case, k hotline.Kind, re *hotline.ID) error {
	if !form.IsAnswer(k) || re == nil {
		return nil
	}
	asked := c.File.RequestsOf(*re, c.Self)
	if len(asked) == 0 || asked[0].From == c.Self {
		return nil
	}
	switch request, id := asked[0], re.Short(); {
	case request.Withdrawn():
		return fault.Say(hotline.CodeNotOwed, "hotline send text says it in your words", "request-retracted",
			"party", request.From, "id", id)
	case request.Concluded():
		answer := request.Answer.ID.Short()
		return fault.Say(hotline.CodeNotOwed, "hotline send text --to "+string(request.From)+" --re "+id+" adds to it; "+
			"hotline retract "+answer+" takes it back", "answered", "id", id, "answer", answer)
	}
	return nil
}

// CheckDraftIsOwed refuses a drafted answer whose request has got its last answer meanwhile.
func CheckDraftIsOwed(c *history.Case, d *history.Draft) error {
	if c.Find(d.Statement.ID) != nil {
		return nil // it has left, and may itself be the last answer
	}
	h := &d.Statement.Header
	if h.Re == nil || slices.ContainsFunc(c.File.RequestsOf(*h.Re, c.Self), (*casefile.Request).Withdrawn) {
		return nil // the review tells of a retraction or correction as the victim's news
	}
	return checkAnswerIsOwed(c, h.Kind, h.Re)
}

// waitingAnswers returns the drafts that answer the same request as m.
func waitingAnswers(m *compose.Message, drafts []history.Draft) (ids []hotline.ID) {
	for _, d := range drafts {
		if h := &d.Statement.Header; form.IsAnswer(m.Kind) && h.Kind == m.Kind && h.Re != nil && m.Re != nil && *h.Re == *m.Re {
			ids = append(ids, d.Statement.ID)
		}
	}
	return ids
}

// waitingReports returns the drafted follow-ups that wait in the case of a new one, for some of its
// addressees.
func waitingReports(m *compose.Message, drafts []history.Draft) (ids []hotline.ID) {
	for _, d := range drafts {
		if h := &d.Statement.Header; form.IsFollowUp(m.Kind) && form.IsFollowUp(h.Kind) && h.Case != nil && *h.Case == *m.Case &&
			seq.Overlap(h.To, m.To) && !compose.IsRestatement(d.Body) {
			ids = append(ids, d.Statement.ID)
		}
	}
	return ids
}
