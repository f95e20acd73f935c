package review

import (
	"cmp"
	"net/netip"
	"reflect"
	"slices"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/schema"
	"example.org/hotline/ops/indicators"
	"example.org/hotline/ops/officer/compose"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/form"
	"example.org/hotline/ops/officer/guide"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/home"
	"example.org/hotline/ops/officer/prose"
	"example.org/hotline/ops/officer/seq"
	"example.org/hotline/ops/officer/words"
)

// adviser finds what looks like a mistake in one part of an act.
type adviser struct {
	*Part
	signer *home.Profile
	*cautions
}

func (x *adviser) advise() {
	h, rules := &x.Header, x.Header.Kind.Rules()
	if len(h.Notify) > 0 { // our group may send it as an automatic alert
		x.addMisdirected()
	}
	if x.Header.Kind == hotline.KindAlert && x.Case != nil {
		x.addMisdirected()
		x.addOvertaken()
		x.addNoFacts()
		if others := seq.Without(h.To, x.Around.Case.Notified()...); len(others) > 0 {
			x.say(Unassessed, "write.unnamed", "parties", x.List(hotline.Strings(others)))
		}
	}
	x.addOtherConventions()
	x.addWrongAct()
	x.addWiderLabel()
	x.addQuoted()
	if IsAlone(h) {
		x.say(Alone, "write.alone")
	}
	if err := x.EarlierReport(x.signer); err != nil {
		x.addFailure(Repeated, err)
	} else {
		x.addAskedTwice()
	}
	x.addNoVote()
	x.addEarlierCalls()
	if down := seq.Without(h.To, seq.Without(h.To, x.Around.Down...)...); len(down) > 0 && rules.Delivered {
		x.say(LineDown, "write.line-is-down", "parties", x.List(hotline.Strings(down)))
	}
	for _, text := range x.format.PreSigningCautions(x.Hit, nil) {
		x.add(HitMarking, text)
	}
	x.addOnlyText()
	x.addNotBlocked()
	x.addNoSourcePort()
	x.addOtherSources()
	x.addSealedWord()
	x.addEndOfLostCase()
	x.addFurtherOpen()
	x.addLeftToUs()
	x.addWakesNobody()
	x.addAnnounced()
	x.list = append(x.list, OfOtherCases(x.format, x.Around.OtherCases, x.label())...)
	x.addReplacedFacts()
}

// addReplacedFacts names the facts of a follow-up that a stricter one has changed. It quotes no
// value, because the review has the label of the follow-up.
func (x *adviser) addReplacedFacts() {
	told := compose.ToldOf(x.Message)
	if told == nil {
		return
	}
	facts := history.FactsOf(x.Body)
	progress, isProgress := x.Body.(*hotline.Progress)
	if isProgress {
		facts = &hotline.Facts{State: progress.State}
	}
	var revealed, outdated []string
	for _, r := range told.Replaced {
		switch {
		case facts == nil, isProgress && r.Field.Flag != schema.State:
		case r.IsRevealedBy(facts):
			revealed = append(revealed, x.Label(r.Field.Name))
		default:
			outdated = append(outdated, x.Label(r.Field.Name))
		}
	}
	if revealed != nil {
		x.say(StricterValue, "write.check-facts-revealed", "list", x.List(revealed))
	}
	if outdated != nil {
		x.say(LeftOut, "write.check-facts-replaced", "list", x.List(outdated))
	}
}

// addNoFacts cautions against a warning to a further party that has only the codes of the case.
func (x *adviser) addNoFacts() {
	if x.Body == nil || describesEvent(x.Body) {
		return
	}
	words := history.TextOf(x.Body)
	saysMore := func(e *history.Entry) bool {
		if e.Body == nil || seq.Covers(slices.Concat(e.To, e.Statement.Header.Notify), x.Header.To) {
			return false
		}
		earlier := history.TextOf(e.Body)
		return words == "" && earlier != "" || describesEvent(e.Body) && (earlier == "" || earlier != words)
	}
	if slices.ContainsFunc(slices.Concat(x.Around.Case.Alerts(), x.Around.Case.Assessments()), saysMore) {
		x.say(NoFacts, "write.check-no-facts", "parties", x.format.PartyNames(x.Header.To))
	}
}

// describesEvent reports whether a warning has a title, an indicator or an address.
func describesEvent(b hotline.Body) bool {
	f := history.FactsOf(b)
	return f != nil && (f.Title != "" || len(f.Indicators)+len(f.Networks)+len(history.TrafficOf(b).Rows) > 0)
}

// addWakesNobody tells the author of urgent words that no ladder climbs for them, because their
// kind needs no acknowledgement. An admission pages its adviser all the same.
func (x *adviser) addWakesNobody() {
	h, rules := &x.Header, x.Header.Kind.Rules()
	pagesNobody := rules.Delivered && !rules.OpensAck && h.Kind != hotline.KindAdmission
	isUrgent := hotline.Urgency{Status: h.Status, Precedence: h.Precedence}.IsUrgent()
	if pagesNobody && isUrgent && prose.OwnWords(history.TextOf(x.Body)) != "" {
		x.say(WakesNobody, "write.wakes-nobody", "parties", x.format.PartyNames(h.To))
	}
}

// addAnnounced tells of the advance notices that match the traffic.
func (x *adviser) addAnnounced() {
	for _, r := range words.NoticeRemarks(x.format, &x.Around.Announced, x.label()) {
		c := Caution{Code: Announced, Text: r.Text}
		if !r.Notice.IsZero() {
			c.Notice, c.Next = r.Notice.String(), "hotline show "+r.Notice.Short()
		}
		x.list = append(x.list, c)
	}
}

// addSealedWord tells a victim that auditors will not see the phrase in its message, and what they
// would see.
func (x *adviser) addSealedWord() {
	h, says := &x.Header, casefile.PhraseIn(x.Header.Kind, x.Body)
	if h.Kind != hotline.KindText || says == 0 || x.Around.Case == nil {
		return
	}
	f := x.Around.Case.File
	for _, w := range f.Words(x.signer.Party()) {
		if w.Victim != x.signer.Party() || !slices.Contains(h.To, w.Other) {
			continue
		}
		c := Caution{Code: SealedWord, Text: x.Text("attention.phrase-sealed")}
		if q := f.Confirmable(w.Victim, w.Other); q != nil && x.signer.Convention().Suite >= hotline.Suite3 {
			c.Next = "auditors see this: hotline confirm " + q.ID.Short() + " --traffic " + says.String()
		}
		x.list = append(x.list, c)
	}
}

// addEndOfLostCase announces that a party will reject an end, because it has lost the case.
func (x *adviser) addEndOfLostCase() {
	for _, p := range x.Header.To {
		if x.Around.Case != nil && casefile.IsEndForOldLog(&x.Header, x.Body, p) &&
			x.Around.Case.File.AbsenceOf(x.signer.Viewpoint(), p, hotline.ID{}).HasLostLog() {
			x.say(Input, "write.end-of-lost-case", "party", x.format.PartyName(p))
		}
	}
}

// addWrongAct points from a warning to a request, and back, if the addresses say so. A warning
// makes its addressee the victim, and a request its author.
func (x *adviser) addWrongAct() {
	h, c := &x.Header, x.Around.Case
	switch {
	case h.Kind == hotline.KindAlert || h.Kind == hotline.KindAssessment && len(h.Notify) > 0:
		rows := slices.Concat(c.Traffic.Rows, history.TrafficOf(x.Body).Rows)
		if guide.AttackIn(x.signer, x.Around.Owners, rows, c.Hit).OnUs {
			x.list = append(x.list, Caution{Code: WeAreAttacked, Text: x.Text("write.check-we-are-attacked"),
				Next: "hotline inquire --to PARTY asks the state that it comes from; add --request stop"})
		}
	case casefile.IsReport(h.Kind) && x.addsAttackByReader():
		x.list = append(x.list, Caution{Code: WeAreAttacked, Text: x.Text("write.check-we-are-attacked"),
			Next: "hotline inquire --to PARTY asks that state; if its host only calls our server, add --attacker ADDRESS"})
	case h.Kind == hotline.KindInquiry && h.Case == nil && h.Re == nil:
		if guide.AttackIn(x.signer, x.Around.Owners, history.TrafficOf(x.Body).Rows, x.Hit).ByUs {
			x.list = append(x.list, Caution{Code: WeAreOrigin, Text: x.Text("write.check-we-are-origin"),
				Next: "hotline warn warns the state that is attacked"})
		}
	}
}

// addsAttackByReader reports whether a follow-up has a new row from a warned state to us. A row
// from elsewhere may show who steers our host, and is no mistake.
func (x *adviser) addsAttackByReader() bool {
	rows := history.TrafficOf(x.Body).Rows
	for _, e := range x.Around.Case.Entries {
		rows = seq.Without(rows, history.TrafficOf(e.Body).Rows...)
	}
	return slices.ContainsFunc(rows, func(row hotline.TrafficRow) bool {
		attack := guide.AttackIn(x.signer, x.Around.Owners, []hotline.TrafficRow{row}, nil)
		return attack.OnUs && seq.Overlap(attack.Sources.Parties, x.Header.To)
	})
}

// addNotBlocked names the indicators that the reader's exports keep from blocking, because they
// cover a victim or are spared, and the sources that may be victims.
func (x *adviser) addNotBlocked() {
	if history.IncidentFactsOf(x.Body) == nil {
		return
	}
	var list, bothEnds, spared []string
	for _, part := range compose.SplitByAddressees(x.Message) {
		report := history.ReportOf(&hotline.Statement{Header: x.Header}, part.Body)
		if casefile.IsReport(x.Header.Kind) && x.Around.Owners != nil {
			report.Foreign = x.Around.Owners.Foreign(report.Networks, x.signer.Party(), part.To...)
			x.addReadersOwn(report, part.To)
			x.addWideIndicators(report, part.To)
		}
		list = append(list, report.IndicatorsCoveringVictims()...)
		listings := indicators.Listings([]indicators.Report{*report})
		spared = append(spared, x.format.SparedAdvice(listings)...)
		// The reader's advice on indicators would repeat cautions that have codes of their own.
		rows := slices.DeleteFunc(listings, func(l indicators.Listing) bool { return l.Indicator+l.Network != "" })
		bothEnds = append(bothEnds, seq.Without(x.format.ListingAdvice(rows), x.format.SparedAdvice(rows)...)...)
	}
	for _, text := range seq.Unique(bothEnds) {
		x.add(BothEnds, text)
	}
	for _, text := range seq.Unique(spared) {
		x.add(Spared, text)
	}
	if list != nil {
		x.say(NotBlocked, "write.check-not-blocked", "list", quoteSome(seq.Unique(list)))
	}
}

// addReadersOwn names the indicators and sources of a warning that lie in the networks of a warned
// state. They may be a control server there, or else the attacked addresses in the wrong field.
func (x *adviser) addReadersOwn(report *indicators.Report, readers []hotline.Party) {
	for _, p := range readers {
		if own := x.Around.Owners.BlockedValuesOf(p, report); len(own) > 0 {
			x.say(BothEnds, "write.check-own-indicator", "party", string(p), "list", quoteSome(own))
		}
	}
}

// addWideIndicators names the indicators of a warning that are networks of other members. Unlike
// origin networks, exports block them whole.
func (x *adviser) addWideIndicators(report *indicators.Report, readers []hotline.Party) {
	owners := x.Around.Owners
	for _, f := range owners.Foreign(owners.WideIndicators(report, readers...), x.signer.Party()) {
		x.say(BothEnds, "write.check-wide-indicator", "list", f.Network.String(), "parties", strings.Join(f.Parties, ", "))
	}
}

// addNoSourcePort names the sources of a request to stop that no row gives with a port. Many
// subscribers can share one address, and a provider tells them apart by port and time. A state
// that only forwards a request has no ports to add.
func (x *adviser) addNoSourcePort() {
	forwards := x.Header.Case == nil && x.Header.Re != nil
	if forwards || !slices.Contains(x.Header.Requests, hotline.RequestStop) {
		return
	}
	var sources, traceable []string
	for _, row := range history.TrafficOf(x.Body).Rows {
		sources = append(sources, row.Source)
		if row.SourcePort != 0 || row.Source == "" || strings.Contains(strings.ToUpper(row.Protocol), "ICMP") {
			traceable = append(traceable, row.Source)
		}
	}
	if facts := history.IncidentFactsOf(x.Body); facts != nil && sources == nil {
		for _, p := range indicators.Networks(facts.Indicators) {
			if p.IsSingleIP() {
				sources = append(sources, p.Addr().String())
			}
		}
	}
	if list := seq.Without(seq.Unique(sources), traceable...); len(list) > 0 {
		x.say(NoSourcePort, "write.check-no-source-port", "list", quoteSome(list))
	}
}

// IsAlone reports whether a statement that usually takes two officers leaves with one signature.
func IsAlone(h *hotline.Header) bool {
	rules := h.Kind.Rules()
	return len(h.Authors) < 2 && len(rules.Authors) > 1 && rules.Delivered
}

// addMisdirected names the readers of a warning who get no targets, while a party that lists those
// of the case is not warned. A reader that has sent no list may own them too.
func (x *adviser) addMisdirected() {
	c := x.Around.Case
	var uninformed []hotline.Party
	for _, part := range compose.SplitByAddressees(x.Message) {
		if !history.TrafficOf(part.Body).HasTargets() {
			uninformed = slices.Concat(uninformed, part.To, part.Notify)
		}
	}
	if uninformed == nil || x.Body == nil || !c.Traffic.HasTargets() {
		return
	}
	if x.Around.Owners == nil {
		x.say(Unchecked, "write.check-owners-unknown")
		return
	}
	warned := slices.Concat(x.Header.To, compose.WarnedParties(c, x.Around.Drafts))
	if len(x.Header.Notify) > 0 {
		warned = slices.Concat(warned, x.Header.Notify, c.Notified())
	}
	victims := guide.GroupByVictim(c.Self, x.Around.Owners.Unsettled(), c.Traffic, c.Hit).Proposed
	if owners := seq.Without(seq.Map(victims, func(v guide.Victim) hotline.Party { return v.Party }), warned...); len(owners) > 0 {
		x.say(Misdirected, "write.check-misdirected", "parties", x.format.PartyNames(uninformed),
			"owners", x.format.PartyNames(owners))
		x.doubtIf(slices.ContainsFunc(uninformed, x.Around.Owners.HasList))
	}
}

// missingSources returns the sources of the case that an alert without rows does not name otherwise,
// and could.
func (x *adviser) missingSources() (list []string) {
	if x.Header.Kind != hotline.KindAlert || x.Body == nil {
		return nil
	}
	for _, part := range compose.SplitByAddressees(x.Message) {
		if len(history.TrafficOf(part.Body).Rows) > 0 {
			continue
		}
		named, networks := history.Mentions(part.Body)
		restricted := cmp.Or(compose.KnownOf(x.Message), &history.Known{Case: x.Around.Case}).Restricted(part.To)
		for _, row := range compose.ObservedRows(x.Around.Case).Rows {
			source, err := netip.ParseAddr(row.Source)
			if err == nil && !slices.Contains(named, source) && !compose.AnyNetworkContains(networks, source) &&
				restricted.Words[row.Source].Party == "" {
				list = append(list, row.Source)
			}
		}
	}
	return list
}

func (x *adviser) addOvertaken() {
	sent := x.Around.Case.Ours(hotline.KindAutomaticAlert)
	var told []hotline.Party
	for _, e := range sent {
		told = append(told, e.To...)
	}
	if len(sent) > 0 {
		x.say(Overtaken, "write.overtaken", "id", sent[0].ID.Short(), "time", x.format.UTC(sent[0].Time),
			"parties", x.List(hotline.Strings(history.SortedParties(told))))
	} else if x.Around.Unanswered {
		x.say(Overtaken, "write.overtaken-unknown")
	}
}

// addWiderLabel compares the label with those of the case, the hit, the statement referred to, and
// the text that the desk proposed.
func (x *adviser) addWiderLabel() {
	own, source := x.label(), compose.QuotedLabel(x.Message)
	if x.Header.Kind.Rules().Delivered && x.Header.Kind != hotline.KindAcknowledgement && own != hotline.TLPRed {
		if source = x.Around.Case.SourceLabel(x.Hit, x.Around.Re); x.Around.Unanswered {
			x.say(Unchecked, "write.wider-unknown", "tlp", own.String())
			return
		}
	}
	if source != 0 && source < own {
		x.drawOn(source)
		x.say(WiderLabel, "write.wider", "tlp", own.String(), "source", source.String())
	}
}

func (x *Part) label() hotline.TLP { return cmp.Or(x.Header.TLP, hotline.TLPAmber) }

// addQuoted finds the words that a handover repeats of stricter statements: their sentences, or the
// first words by which the desk names them. The check finds their values.
func (x *adviser) addQuoted() {
	const shortest = 4
	var quoted []string
	var strictest hotline.TLP
	text, words := strings.Join(strings.Fields(history.TextOf(x.Body)), " "), history.Words(x.Body)
	for _, e := range x.Around.Quotable {
		if e.Body == nil || e.Label() == 0 || e.Label() >= x.label() || e.IsRaisedHandover(x.Around.Quotable) {
			continue
		}
		labels, before := history.New(hotline.CaseID{}, x.signer.Party(), []*history.Entry{e.Entry}).Labels(), len(quoted)
		isOther := func(word string) bool { return labels[word] == 0 || history.IsValue(word) }
		quoted = append(quoted, slices.DeleteFunc(slices.Clone(words), isOther)...)
		hasWords := history.TitleOf(e.Body)+prose.OwnWords(history.TextOf(e.Body)) != ""
		for _, first := range []string{x.format.FirstWords(e.Body), x.format.FirstWordsAsSigned(e.Body)} {
			first = strings.TrimSuffix(codebook.WithoutIsolates(first), "…")
			if hasWords && len(first) >= shortest && strings.Contains(text, first) {
				quoted = append(quoted, first)
			}
		}
		if len(quoted) > before {
			strictest = hotline.StrictestTLP(strictest, e.Label())
		}
	}
	if x.Header.Kind == hotline.KindHandover && x.Around.Unanswered {
		x.say(Unchecked, "write.wider-unknown", "tlp", x.label().String())
	}
	if strictest != 0 {
		x.drawOn(strictest)
		x.say(StricterValue, "write.check-stricter", "list", quoteSome(seq.Unique(quoted)), "source", strictest.String(),
			"tlp", x.label().String())
	}
}

// addNoVote says why a position will not be counted.
func (x *adviser) addNoVote() {
	if !x.Header.Kind.IsPosition() || x.Header.Re == nil {
		return
	}
	if !x.mayVote() {
		x.say(NoVote, "write.voteless", "party", string(x.signer.Party()))
	} else if x.Around.Re != nil && compose.CheckStillOpen(x.Message, x.signer.Time()) == nil { // or nobody will see it
		if q, ok := x.Around.Re.Body.(*hotline.Question); ok && q.Closes <= x.signer.Time() {
			x.say(NoVote, "write.vote-closed", "time", x.format.UTC(q.Closes))
		}
	}
}

// mayVote goes by the version of the convention under which the question was put.
func (x *adviser) mayVote() bool {
	convention := x.signer.Convention()
	for _, c := range x.signer.Documents.Conventions {
		if q := x.Around.Re; q != nil && c.Version == q.Statement.Header.ConventionVersion {
			convention = c
		}
	}
	return convention.May(x.signer.Party(), hotline.ActVote)
}

// addOnlyText names the indicators that tools will not recognise. The rules of a sensor are not the
// officer's to correct.
func (x *adviser) addOnlyText() {
	facts := history.IncidentFactsOf(x.Body)
	if facts == nil {
		return
	}
	typed := &hotline.Alert{Facts: *facts}
	if hit := x.Around.Case.Hit; hit != nil {
		typed.Facts.Indicators = seq.Without(facts.Indicators, append(compose.RuleTexts(hit), compose.SensorEventsInHit(hit).String())...)
	}
	_, typed.Facts.Indicators = hotline.SplitTraffic(typed.Facts.Indicators)
	for _, text := range x.format.PreSigningCautions(nil, typed) {
		x.add(OnlyText, text)
	}
}

// remarkCodes gives the code of each remark of package compose that is not about how the input was
// read.
var remarkCodes = map[string]Code{
	"rows-listed": Targets, "rows-other": Targets, "rows-unlisted": Targets, "rows-contested": Targets,
	"rows-shared": Targets, "targets-hidden": Targets, "targets-cut": Targets, "onward-no-address": Targets,
	"rows-label": Marking, "rows-label-wider": Marking, "rows-label-unknown": Marking, "rows-status-other": Marking,
	"adopted-status": Marking, "rows-keep-label": Marking,
	"stricter-left-out": LeftOut, "removal-unseen": LeftOut, "rows-all-removed": LeftOut, "rows-cut": LeftOut,
	"onward-wrong": LeftOut, "onward-sample": LeftOut, "rows-stricter": LeftOut, "onward-again": AskedTwice,
	"retraction-waits": Retracts, "all-but": LeftOut, "onward-ours": LeftOut,
}

// endsHints holds, for each remark that doubts a row, the options that settle it.
var endsHints = map[string]string{
	"ends-doubt": "--attacker ADDRESS turns the rows to that address, as does the pasted line “#! direction ATTACKER -> VICTIM”; " +
		"--victim ADDRESS keeps them; --bystander ADDRESS takes out a proxy; see hotline warn --help",
	"ends-harmless": "--bystander ADDRESS takes it out of the rows; --victim ADDRESS keeps them; " +
		"--attacker ADDRESS turns them to that address; see hotline warn --help",
}

// addRaise tells the author that other cases have made the default label stricter.
// hasChoice is set if the act lets the author choose a label.
func (x *adviser) addRaise(hasChoice bool) {
	r := compose.RaiseOf(x.Message)
	if r == nil {
		return
	}
	text := x.Text("write.check-raised-flood", "tlp", r.Label.String())
	if r.Values != nil {
		cases := seq.Map(r.Cases, hotline.ID.Short)
		text = x.Text("write.check-raised", "tlp", r.Label.String(), "cases", quoteSome(cases), "list", quoteSome(r.Values))
	}
	c := Caution{Code: RaisedLabel, Text: text}
	if hasChoice {
		c.Next = "--tlp chooses another label"
	}
	x.list = append(x.list, c)
}

func (x Part) asksForLabel() bool {
	f := form.Of(x.Header.Kind)
	return f != nil && slices.ContainsFunc(f.Fields(), func(field form.Field) bool { return field.Name == schema.TLP })
}

// addRemarks tells the author what became of their input. A draft has lost that.
func (x *adviser) addRemarks() {
	for name, args := range compose.EachRemark(x.Message, x.format.UTC) {
		if next := endsHints[name]; next != "" {
			x.list = append(x.list, Caution{Code: AttackerEnd, Text: x.Say(name, args...), Next: next})
			x.doubtIf(len(x.Header.To)+len(x.Header.Notify) > 0) // our own log accuses nobody
		} else if name == "not-relisted" {
			x.list = append(x.list, Caution{Code: Input, Text: x.Say(name, args...),
				Next: "hotline confirm ID with --still-seen ADDRESS lists it"})
		} else if !x.ShowsOwners || name != "rows-listed" {
			x.add(cmp.Or(remarkCodes[name], Input), x.Say(name, args...))
		}
	}
	x.addEach(seq.Map(compose.NotPassed(x.Message), func(err error) cautionAbout {
		reason, id := fault.ReasonAndID(err)
		return cautionAbout{x.ofFailure(NotPassed, err), reason, id}
	}))
}

// Two officers may report the same event at about the same time. The second is told of the first
// report before sending, and may still send.

// Detections by two officers within sameMinutes are probably of one event.
const sameMinutes = 10 * 60_000

// EarlierReport returns a failure that names a draft or a statement of ours about the same event,
// or nil.
func (x *Part) EarlierReport(s *home.Profile) error {
	h := &x.Header
	same := func(other *hotline.Header, body hotline.Body) bool {
		return other.Kind == h.Kind && h.Status == hotline.Actual && other.Status == h.Status && other.Seats == h.Seats &&
			(len(h.To) == 0 || seq.Overlap(other.To, h.To)) && x.isSameEvent(s, other, body) && !x.includes(other)
	}
	found := func(hint string, id hotline.ID, t hotline.Time) error {
		return fault.Say(fault.CodeRepeated, hint, "reported-already", "kind", h.Kind, "id", id.Short(), "time", t)
	}
	for _, d := range x.Around.Drafts {
		if same(&d.Statement.Header, d.Body) {
			return found("hotline release lists the drafts that wait", d.Statement.ID, d.Since)
		}
	}
	for _, e := range x.Around.Reported {
		if e.Statement != nil && same(&e.Statement.Header, e.Body) {
			return found("hotline show "+e.ID.Short()+" shows the first one", e.ID, e.Time)
		}
	}
	return nil
}

// includes reports whether a header is that of one of the drafts under review.
func (x *Part) includes(h *hotline.Header) bool {
	return slices.ContainsFunc(x.Signed, func(own *hotline.Header) bool { return reflect.DeepEqual(own, h) })
}

// addAskedTwice names another request that opens a case with the same state about the same matter:
// one that forwards the same request, or a draft with one of the same sources.
func (x *adviser) addAskedTwice() {
	h := &x.Header
	if h.Kind != hotline.KindInquiry || h.Case != nil {
		return
	}
	var others []*hotline.Statement
	forwardsSame := func(st *hotline.Statement) bool { return h.Re != nil && reflect.DeepEqual(st.Header.Re, h.Re) }
	for _, d := range x.Around.Drafts {
		if forwardsSame(d.Statement) || seq.Overlap(casefile.Listed(d.Body), casefile.Listed(x.Body)) {
			others = append(others, d.Statement)
		}
	}
	for _, e := range x.Around.Reported {
		if e.Statement != nil && forwardsSame(e.Statement) {
			others = append(others, e.Statement)
		}
	}
	for _, st := range others {
		if o := &st.Header; o.Kind == h.Kind && o.Case == nil && o.Status == h.Status && seq.Overlap(o.To, h.To) && !x.includes(o) {
			x.drawOn(o.TLP)
			x.say(AskedTwice, "write.check-asked-twice", "id", st.ID.Short(), "parties", x.List(hotline.Strings(o.To)))
			return
		}
	}
}

// isSameEvent reports whether an earlier statement probably reports the same event. That is so for
// the same body or sensor hit, for a later alert in the same case that is no more urgent, and for a
// detection a few minutes after another officer's.
func (x *Part) isSameEvent(s *home.Profile, earlier *hotline.Header, earlierBody hotline.Body) bool {
	switch b := x.Body.(type) {
	case *hotline.Alert:
		// An alert that drops something is a correction.
		if reflect.DeepEqual(earlier.Case, x.Case) && earlier.Precedence <= x.Header.Precedence && listsAllOf(b, earlierBody) {
			return true
		}
	case *hotline.Detection:
		if first, ok := earlierBody.(*hotline.Detection); ok && first.Hit != nil && b.Hit != nil {
			return first.Hit.Key == b.Hit.Key
		}
		if earlier.Authors[0] != s.Self.Key.ID() && s.Time()-earlier.Issued < sameMinutes {
			return true
		}
	}
	return reflect.DeepEqual(earlierBody, x.Body)
}

// listsAllOf reports whether an alert has every row and indicator of an earlier one.
func listsAllOf(later *hotline.Alert, earlierBody hotline.Body) bool {
	earlier, ok := earlierBody.(*hotline.Alert)
	return !ok || seq.Covers(hotline.TrafficOf(later).Rows, hotline.TrafficOf(earlier).Rows) &&
		seq.Covers(later.Facts.Indicators, earlier.Facts.Indicators) && seq.Covers(later.Facts.Networks, earlier.Facts.Networks)
}
