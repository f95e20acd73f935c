package officer

import (
	"context"
	"maps"
	"slices"
	"strconv"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/internal/reading"
	"example.org/hotline/ops/officer/internal/history"
	"example.org/hotline/ops/officer/internal/plan"
	"example.org/hotline/ops/officer/view"
)

// This file decides which observations (rows of observed traffic) a statement holds (SPEC §6.16).
// Forms offer no default for them, because the right rows depend on the addressee. Fill takes them
// from the hit or the case, and the officer sees them in the review.

// attachObservedTraffic sets the observations of a filled message. A target address may go only to
// the party that owns it, so a message for several victims is either split or holds no targets.
func (s *Composer) attachObservedTraffic(ctx context.Context, f *Form, m *Message, subjectID string, a Answers,
	inherited hotline.Body) error {
	if !hasTrafficField(m.Kind) {
		return nil
	}
	c := m.known.Case
	entered, given, err := s.enteredTraffic(m, a)
	if err != nil {
		return err
	}
	if m.Kind == hotline.KindDetection || m.Kind == hotline.KindAssessment || m.Kind == hotline.KindAlert {
		m.addHitRemarks(c.Hit)
	}
	all, meant := m.chooseTraffic(entered, given, a, inherited)
	readers := uniqueSortedParties(slices.Concat(m.To, m.Notify))
	if len(readers) == 0 || !c.MayNameVictims() && !all.HasTargets() && a.Text("target") == "" {
		var owners *history.Owners
		if len(all.Rows) > hotline.MaxTrafficRows && all.HasTargets() {
			// A warning finds its addressees in the rows that the detection keeps.
			if owners, err = s.reader.readAddressOwners(ctx); err != nil {
				return err
			}
		}
		return s.setTraffic(m, all, readers, owners)
	}
	r, err := s.audienceOf(ctx, m, all, a, readers)
	if err != nil {
		return err
	}
	perVictim := m.Kind == hotline.KindAssessment || m.Kind == hotline.KindAlert
	// With more than one victim, an address that no party claims may belong to another victim.
	soleVictim := a.Text("target") == "" && !c.NotifiesOthersThan(readers) && (!perVictim || len(readers) == 1)
	r.Meant = meant && soleVictim
	t := r.TrafficFor(readers...)
	m.addWithheldTargetsRemarks(r, t)
	if len(readers) > 1 && t.HasTargets() {
		if m.Kind == hotline.KindAlert || perVictim && s.Convention().Suite >= hotline.Suite2 {
			if err := s.splitByVictim(ctx, f, m, subjectID, a, r, readers); err != nil {
				return err
			}
		} else {
			m.addRemark("rows-shared", "parties", view.JoinParties(readers))
		}
		t = t.WithoutTargets()
	}
	if err := s.setTraffic(m, hotline.Traffic{}, nil, nil); err != nil {
		return err
	}
	// In another party's case the check before signing finds a victim, and the officer decides.
	if m.Case == nil || m.Case.Party == s.Party() || all.HasTargets() {
		m.addHiddenTargetsRemark(r.Redact(m.Body, readers, soleVictim))
	}
	return s.setTrafficFor(m, r, t, readers)
}

// chooseTraffic returns the observations that a message could hold: those that the officer entered,
// and those inherited from the hit or the case. meant is as in plan.Audience.
func (m *Message) chooseTraffic(entered hotline.Traffic, given bool, a Answers,
	inherited hotline.Body) (_ hotline.Traffic, meant bool) {
	c := m.known.Case
	switch {
	case m.Kind == hotline.KindDetection && len(entered.Rows) > 0:
		// A detection's own observations take the place of its hit's, so they must include those.
		return plan.Merge(entered, c.Traffic), given
	case m.Kind == hotline.KindDetection && len(hotline.TrafficOf(m.asked).Rows) > len(c.Traffic.Rows):
		return hotline.TrafficOf(m.asked), given
	case isFollowUp(m.Kind) && len(entered.Rows) > 0 && a.Text("body") == "":
		return plan.FollowUpTraffic(view.TrafficOf(inherited), entered), given
	case given, m.Kind == hotline.KindDetection:
	case m.Kind == hotline.KindInquiry && m.Hit != nil:
		return c.Traffic, m.Hit.Direction == hotline.HitInbound
	case m.Kind == hotline.KindAssessment && len(m.Notify) > 0:
		return c.Traffic, false
	case m.Kind == hotline.KindAlert:
		return plan.AlertTraffic(c, m.To, a.Text("target") != ""), false
	case m.Kind == hotline.KindSupplement, m.Kind == hotline.KindFinal:
		return view.TrafficOf(inherited), false
	}
	return entered, given
}

// audienceOf determines which party owns each target. It starts from the parties' lists of
// networks, and applies the officers' decisions on top, the newest last.
func (s *Composer) audienceOf(ctx context.Context, m *Message, t hotline.Traffic, a Answers,
	readers []hotline.Party) (*plan.Audience, error) {
	owners, err := s.reader.readAddressOwners(ctx)
	if err != nil {
		return nil, err
	}
	r := plan.NewAudience(m.known.Case, owners, t)
	if isFollowUp(m.Kind) && len(readers) == 1 {
		if told := r.Case.Told(readers, 0); told != nil {
			// The reader has these targets already, whoever claims them now.
			owners.Settle(readers[0], history.Targets(nil, told.Traffic.Rows)...)
		}
	}
	networks, err := a.parseTargets()
	if len(networks) > 0 && len(readers) > 1 {
		return nil, SayWrong("target", "target-one-party")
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
			return nil, SayWrong("target", "target-unseen", "network", network)
		}
	}
	m.known.SetOwners(owners, r.Victims)
	return r, err
}

// splitByVictim fills the form again for each victim, and once for all other readers.
func (s *Composer) splitByVictim(ctx context.Context, f *Form, m *Message, subjectID string, a Answers, r *plan.Audience,
	readers []hotline.Party) error {
	name := "to"
	if m.Kind == hotline.KindAssessment {
		name = "notify"
	}
	inCase := *s
	inCase.fetched = r.Case
	for _, group := range r.Groups(readers) {
		own := maps.Clone(a)
		own[name], own["observation"] = hotline.Strings(group), []string{noRows}
		part, err := inCase.fill(ctx, f, subjectID, own)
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

// splitByVictimParty is splitByAddressees for a message that has one body for each victim. It skips
// readers that are no longer among the message's addressees.
func (m *Message) splitByVictimParty() (list []*Message) {
	for _, x := range m.victimBodies {
		other := func(p hotline.Party) bool { return !slices.Contains(x.readers, p) }
		part := *m
		part.Body, part.victimBodies = x.body, nil
		part.To, part.Notify = slices.DeleteFunc(slices.Clone(m.To), other),
			slices.DeleteFunc(slices.Clone(m.Notify), other)
		if len(part.To)+len(part.Notify) > 0 {
			list = append(list, part.splitByAddressees()...)
		}
	}
	return list
}

// setTraffic writes observations into the body. If there are too many, each party keeps one before
// any keeps a second, and within a party each target. owners may be nil.
func (s *Composer) setTraffic(m *Message, t hotline.Traffic, readers []hotline.Party, owners *history.Owners) error {
	partyOf := func(row hotline.TrafficRow) string {
		if owners == nil {
			return ""
		}
		return view.JoinParties(owners.Of(history.Addr(row.Target)))
	}
	if len(t.Rows) > hotline.MaxTrafficRows/2 {
		// The limit can be reached early, because before suite 3 observations count against the
		// limit on indicators.
		t.Rows = plan.InTurns(plan.InTurns(t.Rows, func(row hotline.TrafficRow) string { return row.Target }), partyOf)
	}
	reading.SetUndatedNotes(m.Body, m.undated.Notes(t.Rows[:min(len(t.Rows), hotline.MaxTrafficRows)]))
	if err := s.Convention().SetTraffic(m.Body, t, readers); err != nil {
		return invalidBodyFailure(err)
	}
	kept := len(hotline.TrafficOf(m.Body).Rows)
	if kept >= len(t.Rows) {
		return nil
	}
	reading.SetUndatedNotes(m.Body, m.undated.Notes(t.Rows[:kept]))
	m.addRemark("rows-cut", "count", strconv.Itoa(len(t.Rows)-kept))
	if m.Kind == hotline.KindDetection {
		m.addCutTargetsRemark(t.Rows[:kept], t.Rows[kept:], partyOf)
	}
	return nil
}

// setTrafficFor writes the observations that an audience has chosen for some readers, with the
// notes that they need to weigh them.
func (s *Composer) setTrafficFor(m *Message, r *plan.Audience, t hotline.Traffic, readers []hotline.Party) error {
	if len(t.Rows) > 0 && t.Omitted < r.Traffic.Omitted {
		reading.AddRowNote(m.Body, reading.SampleNote)
	}
	if h := r.Case.Hit; sawAnswer(h) && slices.ContainsFunc(t.Rows, func(row hotline.TrafficRow) bool {
		return slices.Contains(h.From, row.Source)
	}) {
		reading.AddRowNote(m.Body, reading.AnswerNote)
	}
	return s.setTraffic(m, t, readers, nil)
}
