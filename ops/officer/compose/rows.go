package compose

import (
	"cmp"
	"errors"
	"net/netip"
	"slices"
	"strconv"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/schema"
	"example.org/hotline/ops/input/ipaddr"
	"example.org/hotline/ops/input/reading"
	"example.org/hotline/ops/input/reading/values"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/form"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/prose"
	"example.org/hotline/ops/officer/seq"
)

// This file decides which observations (rows of observed traffic) a statement holds (CORE §6.16 and
// SPEC §6.16). Forms offer no default for them, because the right rows depend on the addressee.
// Compose takes them from the hit or the case, and the officer sees them in the review.

// attachObservedTraffic sets the observations of a filled message. A target address may go only to
// the party that owns it, so a message for several victims is either split or holds no targets.
func (s *Composer) attachObservedTraffic(m *Message, in *form.Input, inherited hotline.Body) error {
	if !form.HasTrafficField(m.Kind) {
		return nil
	}
	c := m.known.Case
	entered, given, err := s.enteredTraffic(m, in)
	if err != nil {
		return err
	}
	if len(in.Observations) > 0 {
		m.noteEntered(entered)
	}
	if m.Kind == hotline.KindDetection || m.Kind == hotline.KindAssessment || m.Kind == hotline.KindAlert {
		m.addHitRemarks(c.Hit)
	}
	all, meant := m.chooseTraffic(entered, given, in, inherited)
	repeated, err := s.repeatedTraffic(m, in, given)
	if err != nil {
		return err
	}
	if len(repeated.Rows) > 0 {
		all, meant = MergeSamples(repeated, all), true
	}
	if (m.Kind == hotline.KindAssessment || m.Kind == hotline.KindAlert) && c.Adopts() == "" {
		all = in.Refers.Ends.Turn(all) // the detection may have been signed before the officer knew
	}
	all = m.correction.sampleOfRelist(m.withoutOtherRounds(all), entered)
	m.addDoubtRemark(in, entered, all)
	readers := history.SortedParties(slices.Concat(m.To, m.Notify))
	if len(readers) == 0 || !c.MayNameVictims() && !all.HasTargets() && in.Targets == nil {
		var owners *history.Owners
		if len(all.Rows) > hotline.MaxTrafficRows && all.HasTargets() {
			// A warning finds its addressees in the rows that the detection keeps.
			if owners, err = s.From.Owners, s.From.OwnersErr; err != nil {
				return err
			}
		}
		return s.setTraffic(m, all, readers, owners)
	}
	r, err := s.audienceOf(m, all, in.Targets, readers)
	if err != nil {
		return err
	}
	perVictim := m.Kind == hotline.KindAssessment || m.Kind == hotline.KindAlert
	// With more than one victim, an address that no party claims may belong to another victim.
	soleVictim := in.Targets == nil && !c.NotifiesOthersThan(readers) && (!perVictim || len(readers) == 1)
	r.Meant = meant && soleVictim
	t := r.TrafficFor(readers...)
	m.addWithheldTargetsRemarks(r, t)
	if s.From.Onward != nil || m.correctsForwarded() {
		t = withTrail(t, r, readers)
	} else if m.Kind == hotline.KindInquiry && len(readers) == 1 {
		t = r.withSourcesOf(readers[0], t, entered)
	}
	if len(readers) > 1 && t.HasTargets() {
		if m.Kind == hotline.KindAlert || perVictim && s.Convention().Suite >= hotline.Suite2 {
			if err := s.splitByVictim(m, in, r, readers); err != nil {
				return err
			}
		} else {
			m.addRemark("rows-shared", "parties", prose.JoinParties(readers))
		}
		t = t.WithoutTargets()
	}
	if err := s.setTraffic(m, hotline.Traffic{}, nil, nil); err != nil {
		return err
	}
	// In another party's case the check before signing finds a victim, and the officer decides.
	if m.Case == nil || m.Case.Party == s.Party() || all.HasTargets() {
		if hidden := r.Redact(m.Body, readers, soleVictim); len(hidden) > 0 {
			m.addRemark("targets-hidden", "list", strings.Join(hidden, ", "))
		}
	}
	return s.setTrafficFor(m, r, t, readers)
}

// chooseTraffic returns the observations that a message could hold: those that the officer entered,
// and those inherited from the hit or the case. meant is as in Audience.
func (m *Message) chooseTraffic(entered hotline.Traffic, given bool, in *form.Input,
	inherited hotline.Body) (_ hotline.Traffic, meant bool) {
	c := m.known.Case
	switch {
	case m.Kind == hotline.KindDetection && len(entered.Rows) > 0:
		// A detection's own observations take the place of its hit's, so they must include those.
		return MergeSamples(entered, c.Traffic), given
	case m.Kind == hotline.KindDetection && len(hotline.TrafficOf(m.asked).Rows) > len(c.Traffic.Rows):
		return hotline.TrafficOf(m.asked), given
	case form.IsFollowUp(m.Kind) && len(entered.Rows) > 0 && !in.WholeBody:
		return followUpTraffic(history.TrafficOf(inherited), entered), given
	case given, m.Kind == hotline.KindDetection:
	case m.Kind == hotline.KindInquiry && m.Hit != nil:
		return c.Traffic, m.Hit.Direction == hotline.HitInbound
	case m.Kind == hotline.KindInquiry && len(m.Requests) > 0 && len(m.To) == 1:
		// The addressee knows these rows, but can pass on only what the inquiry holds.
		return m.correction.without(MergeSamples(c.ReportedBy(m.To[0]), history.LastSentTo(c, m.To[0]))), true
	case m.Kind == hotline.KindAssessment && len(m.Notify) > 0:
		return ObservedRows(c), false
	case m.Kind == hotline.KindAlert:
		return ValuesTakenBack(c).TakeBackFromTraffic(alertTraffic(c, m.To, in.Targets != nil)), false
	case m.Kind == hotline.KindSupplement, m.Kind == hotline.KindFinal:
		return history.TrafficOf(inherited), false
	}
	return entered, given
}

// repeatedTraffic returns the rows of earlier statements that a victim or a third state says again.
// given is set if the officer has entered rows.
func (s *Composer) repeatedTraffic(m *Message, in *form.Input, given bool) (t hotline.Traffic, _ error) {
	switch {
	case m.Kind == hotline.KindInformation && len(in.StillSeen) > 0 && len(m.To) > 0:
		return m.stillSeen(in.StillSeen)
	case len(m.To) == 0:
	case len(m.To) == 1 && s.From.Report != nil && !given:
		for _, e := range s.From.Copied() {
			history.ReadUndated(&m.undated, e.Body)
			t = MergeSamples(t, history.TrafficOf(e.Body))
		}
		t.Rows = slices.DeleteFunc(t.Rows, func(row hotline.TrafficRow) bool {
			owners := cmp.Or(s.From.Owners, new(history.Owners)).Of(history.Addr(row.Source))
			if e := s.From.Report; e.Kind == hotline.KindReply { // it denies what its own list may say
				owners = seq.Without(owners, e.From)
			}
			return len(owners) > 0 && !slices.Contains(owners, m.To[0]) && m.To[0] != s.From.LostBy
		})
	case slices.Contains(casefile.SaidAnew, m.Kind) && len(m.correction.wrong) > 0:
		t = m.correction.without(history.SentToAll(m.known.Case, m.To))
	case len(m.To) == 1 && m.Kind == hotline.KindInformation && m.saysContinues():
		return m.stillSeen(in.StillSeen)
	}
	return t, nil
}

// audienceOf determines which party owns each target. It starts from the parties' lists of
// networks, and applies the officers' decisions on top, the newest last.
func (s *Composer) audienceOf(m *Message, t hotline.Traffic, networks []netip.Prefix,
	readers []hotline.Party) (*Audience, error) {
	if s.From.Owners == nil {
		return nil, cmp.Or(s.From.OwnersErr, errors.New("the lists of networks were not fetched"))
	}
	owners := s.From.Owners.Unsettled()
	r := NewAudience(m.known.Case, owners, t)
	if form.IsFollowUp(m.Kind) && len(readers) == 1 {
		if told := r.Case.Told(readers, 0); told != nil {
			// The reader has these targets already, whoever claims them now.
			owners.Settle(readers[0], history.Targets(nil, told.Traffic.Rows)...)
		}
	}
	if m.correctsForwarded() { // likewise for the targets that the victim let us pass on
		owners.Settle(readers[0], history.Targets(nil, history.SentTo(r.Case, readers[0]).Rows)...)
	}
	if len(networks) > 0 && len(readers) > 1 {
		return nil, fault.SayWrong(schema.Target, "target-one-party")
	}
	for _, network := range networks {
		found := false
		for _, addr := range r.Victims {
			if network.Contains(addr) {
				owners.Settle(readers[0], addr)
				found = true
			}
		}
		if !found {
			return nil, fault.SayWrong(schema.Target, "target-unseen", "network", network)
		}
	}
	m.known.SetOwners(owners, r.Victims)
	return r, nil
}

// splitByVictim fills the form again for each victim, and once for all other readers.
func (s *Composer) splitByVictim(m *Message, in *form.Input, r *Audience, readers []hotline.Party) error {
	for _, group := range r.Groups(readers) {
		own := *in
		if own.Observations = []string{form.NoRows}; m.Kind == hotline.KindAssessment {
			own.Notify = group
		} else {
			own.To = group
		}
		part, err := s.Compose(&own)
		if err != nil {
			return err
		}
		part.remarks = nil // Remarks are reported once, on the unsplit message.
		part.undated = m.undated
		r.Redact(part.Body, group, false)
		if err := s.setTrafficFor(part, r, r.TrafficFor(group...), group); err != nil {
			return err
		}
		m.victimBodies = append(m.victimBodies, victimBody{group, part.Body})
		m.remarks = append(m.remarks, part.remarks...)
	}
	return nil
}

// victimBody is one version of a message's body, with the parties that get it. A message about
// several victims has one for each, so that none sees another's addresses.
type victimBody struct {
	readers []hotline.Party
	body    hotline.Body
}

// splitByVictimParty is SplitByAddressees for a message that has one body for each victim. It skips
// readers that are no longer among the message's addressees.
func (m *Message) splitByVictimParty() (list []*Message) {
	for _, x := range m.victimBodies {
		other := func(p hotline.Party) bool { return !slices.Contains(x.readers, p) }
		part := *m
		part.Body, part.victimBodies = x.body, nil
		part.To, part.Notify = slices.DeleteFunc(slices.Clone(m.To), other),
			slices.DeleteFunc(slices.Clone(m.Notify), other)
		if len(part.To)+len(part.Notify) > 0 {
			list = append(list, SplitByAddressees(&part)...)
		}
	}
	return list
}

// setTraffic writes observations into the body. If there are too many, each party keeps one before
// any keeps a second, and within a party each target and each source. owners may be nil.
func (s *Composer) setTraffic(m *Message, t hotline.Traffic, readers []hotline.Party, owners *history.Owners) error {
	partyOf := func(row hotline.TrafficRow) string {
		if owners == nil {
			return ""
		}
		return prose.JoinParties(owners.Of(history.Addr(row.Target)))
	}
	if len(t.Rows) > hotline.MaxTrafficRows/2 {
		// The limit can be reached early, because before suite 3 observations count against the
		// limit on indicators.
		t.Rows = orderInTurns(orderByEnds(t.Rows), partyOf)
	}
	values.SetUndatedNotes(m.Body, m.undated.Notes(t.Rows[:min(len(t.Rows), hotline.MaxTrafficRows)]))
	if err := s.Convention().SetTraffic(m.Body, t, readers); err != nil {
		return fault.InvalidBody(err)
	}
	kept := len(hotline.TrafficOf(m.Body).Rows)
	if kept >= len(t.Rows) {
		return nil
	}
	values.SetUndatedNotes(m.Body, m.undated.Notes(t.Rows[:kept]))
	m.addRemark("rows-cut", "count", strconv.Itoa(len(t.Rows)-kept))
	if m.Kind == hotline.KindDetection {
		m.addCutTargetsRemark(t.Rows[:kept], t.Rows[kept:], partyOf)
	}
	return nil
}

// setTrafficFor writes the observations that an audience has chosen for some readers, with the
// notes that they need to weigh them.
func (s *Composer) setTrafficFor(m *Message, r *Audience, t hotline.Traffic, readers []hotline.Party) error {
	if len(t.Rows) > 0 && t.Omitted < r.Traffic.Omitted {
		values.AddRowNote(m.Body, values.SampleNote)
	}
	if h := r.Case.Hit; sawAnswer(h) && slices.ContainsFunc(t.Rows, func(row hotline.TrafficRow) bool {
		return slices.Contains(h.From, row.Source)
	}) {
		values.AddRowNote(m.Body, values.AnswerNote)
	}
	return s.setTraffic(m, t, readers, nil)
}

// enteredTraffic returns the observations that the officer has entered, and whether any answer
// gives them. It also notes which times, of these or of inherited observations, were not observed.
func (s *Composer) enteredTraffic(m *Message, in *form.Input) (_ hotline.Traffic, given bool, _ error) {
	c := m.known.Case
	p, err := s.readCertainObservations(in)
	if err != nil {
		return hotline.Traffic{}, false, err
	}
	if err := m.applyPastedMarks(p.Marks, in); err != nil {
		return hotline.Traffic{}, false, err
	}
	m.addPastedRowsRemarks(p)
	m.addFutureRowsRemark(MergeSamples(p.Traffic(), c.Traffic), s.Time())
	for _, row := range p.Rows {
		if in.IsLog && row.Guessed&values.NoTime == 0 {
			m.logged = append(m.logged, row.TrafficRow)
		}
	}
	m.undated = c.Undated()
	for _, row := range p.With(values.NoTime) {
		m.undated.Add(row.TrafficRow)
	}
	history.ReadUndated(&m.undated, m.asked)
	if in.WholeBody || len(c.Entries) == 0 { // else its notes are inherited, and count other rows
		history.ReadUndated(&m.undated, m.Body)
	}
	if len(in.Observations) > 0 {
		return p.Traffic(), true, nil
	}
	// The body may hold observations already, if it came from a file or has them among its
	// indicators.
	t := hotline.TrafficOf(m.Body)
	return t, len(t.Rows) > 0 || in.WholeBody, nil
}

// AnyNetworkContains reports whether addr lies in one of the networks.
func AnyNetworkContains(networks []netip.Prefix, addr netip.Addr) bool {
	return slices.ContainsFunc(networks, func(n netip.Prefix) bool { return n.Contains(addr) })
}

// ReadingContext returns what helps to read pasted rows. detected is the case's time, or 0.
func (s *Composer) ReadingContext(k hotline.Kind, detected hotline.Time) reading.Context {
	// We warn of traffic from our territory, and ask about traffic into it.
	inbound := k == hotline.KindInquiry || k == hotline.KindInformation && s.isAttacked()
	c := reading.Context{Now: s.Time().Std(), Inbound: inbound}
	var territory ipaddr.Networks // A large state has 40,000 networks, and a log a million lines.
	for _, network := range s.OurNetworks() {
		territory.Add(network)
	}
	if territory.Len() > 0 {
		c.IsSource = func(addr netip.Addr) bool { return territory.Contains(addr) != inbound }
	}
	if detected != 0 {
		c.Detected = detected.Std()
	}
	return c
}

// isAttacked reports whether the case has an attack on us.
func (s *Composer) isAttacked() bool {
	return s.From.Case != nil && slices.ContainsFunc(s.From.Case.File.Attacks(), func(a casefile.Attack) bool {
		return a.Victim == s.Party() && !a.PassedOn
	})
}

// readCertainObservations refuses a row that could be read in two ways.
func (s *Composer) readCertainObservations(in *form.Input) (*reading.Result, error) {
	detected := cmp.Or(in.Detected, min(s.From.Case.Detected, s.Time()))
	c, said := s.ReadingContext(in.Kind, detected), in.Refers.Ends
	read, err := form.ReadCertainObservations(said.Correct(c, in.Observations), c)
	if err != nil {
		return nil, err
	}
	if err := s.checkEndsAreSeen(in, read.Traffic()); err != nil {
		return nil, err
	}
	said.TurnRead(read)
	return read, nil
}

// checkEndsAreSeen refuses an end that no row has: after a typing error, the victim would stay
// accused. A warning gives its ends to all three statements, and only the first has every row.
func (s *Composer) checkEndsAreSeen(in *form.Input, entered hotline.Traffic) error {
	if in.Kind == hotline.KindAssessment || in.Kind == hotline.KindAlert {
		return nil
	}
	var seen []string
	for _, row := range entered.Rows {
		seen = append(seen, row.Source, row.Target)
	}
	seen = append(seen, s.From.HitEnds...)
	said := in.Refers.Ends
	for i, named := range [][]string{said.Attackers, said.Victims, said.Bystanders} {
		if unseen := seq.Without(named, seen...); len(unseen) > 0 {
			return fault.SayWrong(form.EndFields[i], "end-unseen", "address", unseen[0])
		}
	}
	return nil
}

// applyPastedMarks keeps the label and the status that a pasted text has. A label narrows the
// default. A status is never taken from the text, which an attacker may have shaped: the author
// must give it.
func (m *Message) applyPastedMarks(marks values.Marks, in *form.Input) error {
	if own := hotline.StrictestTLP(m.TLP, hotline.TLPAmber); marks.Label != 0 && in.TLP == 0 && marks.Label < own {
		m.TLP = marks.Label
		m.addRemark("rows-label", "tlp", marks.Label.String())
	} else if marks.Label != 0 && marks.Label < cmp.Or(m.TLP, hotline.TLPAmber) {
		m.addRemark("rows-label-wider", "tlp", marks.Label.String())
	}
	if marks.UnknownLabel != "" {
		m.addRemark("rows-label-unknown", "text", prose.OneLine(marks.UnknownLabel))
	}
	switch {
	case marks.Status == "" || marks.Status == m.Status.String():
	case in.Status == 0 && m.Status == hotline.Actual:
		return fault.SayWrong(schema.Status, "rows-status", "status", marks.Status)
	default:
		m.addRemark("rows-status-other", "status", marks.Status, "own", m.Status.String())
	}
	return nil
}
