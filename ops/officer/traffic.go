package officer

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"net/netip"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/indicators"
	"example.org/hotline/ops/officer/view"
	"example.org/hotline/ops/strict"
)

// This file decides which observations (rows of observed traffic) a statement holds (SPEC §6.16).
// Forms offer no default for them, because the right rows depend on the addressee. Fill takes them
// from the hit or the case, and the officer sees them in the review.

// noRows is the value of the field "observation" that omits the observations of the hit or the
// case.
const noRows = "none"

func hasTrafficField(k hotline.Kind) bool {
	_, ok := reflect.TypeOf(k.Rules().Body()).Elem().FieldByName("Traffic")
	return ok
}

// observationFormFields returns the form fields about observations for a kind of statement.
func observationFormFields(k hotline.Kind) []Field {
	if !hasTrafficField(k) {
		return nil
	}
	list := []Field{{Name: "observation", Many: true, Body: true,
		Help: "traffic, as '2026-01-31 03:31:07 TCP 198.51.100.77:51877 -> 203.0.113.60:443', or an address; " +
			"may be given again; default: the addressee's rows of the hit or case; none: no rows"}}
	if k != hotline.KindDetection {
		list = append(list, Field{Name: "target", Many: true, Commas: true,
			Help: "address or network of targets that is the addressee's, whatever the lists of networks say"})
	}
	return list
}

// checkTraffic refuses observations and target addresses that cannot be parsed.
func (a Answers) checkTraffic() error {
	// Use a leap year, so that a date without a year is valid even on 29 February.
	now := time.Date(2096, time.December, 31, 0, 0, 0, 0, time.UTC)
	if err := a.parseObservations(&indicators.Paste{At: now, Now: now}); err != nil {
		return err
	}
	_, err := a.parseTargets()
	return err
}

// parseObservations parses the values of the field "observation" into p.
func (a Answers) parseObservations(p *indicators.Paste) error {
	given := a.nonEmptyValues("observation")
	if len(given) == 0 || len(given) == 1 && strings.EqualFold(strings.TrimSpace(given[0]), noRows) {
		return nil
	}
	for _, text := range given {
		var wrong *indicators.PasteError
		switch err := p.Read(text); {
		case errors.As(err, &wrong) && wrong.Ambiguous:
			return SayWrong("observation", "row-date", "line", wrong.Line, "text", view.OneLine(wrong.Text))
		case wrong != nil:
			return SayWrong("observation", "row-unread", "line", wrong.Line, "text", view.OneLine(wrong.Text))
		case err != nil:
			return SayWrong("observation", "rows-encoding")
		}
	}
	if len(p.Traffic.Rows) == 0 && p.Traffic.Omitted == 0 {
		return SayWrong("observation", "no-rows")
	}
	return nil
}

// parseTargets parses the values of the field "target" as networks.
func (a Answers) parseTargets() (list []netip.Prefix, err error) {
	for _, text := range a.nonEmptyValues("target") {
		networks, err := strict.Networks(text)
		if err != nil {
			return nil, SayWrong("target", "target-unread", "text", view.Cut(view.OneLine(text), 50))
		}
		list = append(list, networks...)
	}
	return list, nil
}

// caseObservations is what our own statements in a case say about its traffic.
type caseObservations struct {
	hit         *hotline.Hit
	detected    hotline.Time
	traffic     hotline.Traffic  // the observations in the case's detection
	assessments []caseAssessment // the case's NOTIFIABLE assessments, newest first
}

type caseAssessment struct {
	notify []hotline.Party
	body   hotline.Body
}

// readCaseTraffic returns the observations and assessments in the message's case. The result is
// empty unless we opened the case.
func (s *Reader) readCaseTraffic(ctx context.Context, m *Message) (*caseObservations, error) {
	c := &caseObservations{hit: m.Hit}
	if m.Hit != nil {
		c.detected, c.traffic = hotline.Time(m.Hit.First), m.Hit.Traffic()
	}
	if m.Case == nil || m.Case.Party != s.Party() || !hasTrafficField(m.Kind) {
		return c, nil
	}
	read := func(k hotline.Kind, id hotline.ID) error {
		_, st, body, err := s.Read(ctx, id.String())
		switch body := body.(type) {
		case *hotline.Detection:
			c.hit, c.detected, c.traffic = body.Hit, st.Header.Detected, hotline.TrafficOf(body)
		case *hotline.Assessment:
			c.assessments = append(c.assessments, caseAssessment{st.Header.Notify, body})
		}
		if err != nil && isSingleStatementError(err) {
			// Continue without this statement: a warning without observations is better than none.
			s.warn(skippedStatementWarning(k, id, s.Party(), err))
			return nil
		}
		return err
	}
	if err := read(hotline.KindDetection, m.Case.ID); err != nil || c.detected == 0 {
		return c, err
	}
	return c, s.conn.scanLog(ctx, desk.InboxRequest{Kinds: kindsAllowedInCase(), Case: m.Case},
		func(it *desk.InboxItem) (more bool, err error) {
			if isInCase(it, m.Case) && it.From == s.Party() && it.Kind == hotline.KindAssessment &&
				it.Verdict == hotline.Notifiable {
				err = read(it.Kind, it.ID)
			}
			return it.ID != m.Case.ID, err
		})
}

// newestAssessmentNotifyingAll returns the newest assessment that names all the parties, or nil.
func (c *caseObservations) newestAssessmentNotifyingAll(parties []hotline.Party) *caseAssessment {
	for i, x := range c.assessments {
		if containsAll(x.notify, parties) {
			return &c.assessments[i]
		}
	}
	return nil
}

// notifiesPartyOutside reports whether an assessment of the case names a party that is not among
// readers.
func (c *caseObservations) notifiesPartyOutside(readers []hotline.Party) bool {
	return slices.ContainsFunc(c.assessments, func(x caseAssessment) bool { return !containsAll(readers, x.notify) })
}

// bodyToInheritFrom returns the body whose facts a message inherits. An alert to a victim with an
// assessment of its own takes that one, since the newest may describe another victim.
func (c *caseObservations) bodyToInheritFrom(m *Message, subject hotline.Body) hotline.Body {
	if m.Kind != hotline.KindAlert || !slices.ContainsFunc(c.assessments, func(x caseAssessment) bool {
		return hotline.TrafficOf(x.body).HasTargets()
	}) {
		return subject
	}
	if own := c.newestAssessmentNotifyingAll(m.To); own != nil {
		return own.body
	}
	return subject
}

// victimAddressFilter decides which readers of a message may see each target address.
type victimAddressFilter struct {
	*addressOwners
	self   hotline.Party
	record *caseObservations
	// traffic holds all the observations entered or inherited for the message, before the victim
	// addresses that an addressee may not see are removed.
	traffic hotline.Traffic
	// allowOursAndUnclaimed is set if the officer entered the observations for these readers, or if
	// we are the victim. A reader may then also see targets that no party claims, and our own.
	allowOursAndUnclaimed bool
}

// attachObservedTraffic sets the observations of a filled message. A target address may go only to
// the party that owns it, so a message for several victims is either split or holds no targets.
func (s *Composer) attachObservedTraffic(ctx context.Context, f *Form, m *Message, subjectID string, a Answers,
	fromCase *caseObservations, referencedBody hotline.Body) error {
	if !hasTrafficField(m.Kind) {
		return nil
	}
	r := &victimAddressFilter{self: s.Party(), record: fromCase}
	if err := s.collectObservedTraffic(r, m, a, referencedBody); err != nil {
		return err
	}
	readers := uniqueSortedParties(slices.Concat(m.To, m.Notify))
	if len(readers) == 0 || len(r.mentionedVictimAddresses()) == 0 && a.Text("target") == "" {
		return s.setTraffic(m, r.traffic, readers)
	}
	if err := s.loadVictimAddressOwners(ctx, r, m, a, referencedBody, readers); err != nil {
		return err
	}
	perVictim := m.Kind == hotline.KindAssessment || m.Kind == hotline.KindAlert
	// With more than one victim, an address that no party claims may belong to another victim.
	soleVictim := a.Text("target") == "" && !fromCase.notifiesPartyOutside(readers) && (!perVictim || len(readers) == 1)
	r.allowOursAndUnclaimed = r.allowOursAndUnclaimed && soleVictim
	t := r.trafficForReaders(readers)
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
	if err := s.setTraffic(m, hotline.Traffic{}, nil); err != nil {
		return err
	}
	m.addHiddenTargetsRemark(r.redactForeignVictimAddresses(m.Body, readers, soleVictim))
	return s.setTraffic(m, t, readers)
}

// collectObservedTraffic sets r.traffic to the observations that a message could hold: those that
// the officer entered, or else those inherited from the hit or the case.
func (s *Composer) collectObservedTraffic(r *victimAddressFilter, m *Message, a Answers, referencedBody hotline.Body) error {
	now, territory := s.Time(), s.ourNetworks()
	at := min(cmp.Or(r.record.detected, now), now)
	if t, err := a.parseTime("detected"); err == nil {
		at = t
	}
	p := &indicators.Paste{At: time.UnixMilli(int64(at)), Now: time.UnixMilli(int64(now)),
		// We warn of traffic from our territory, and ask about traffic into it.
		IsSource: func(addr netip.Addr) bool {
			return anyNetworkContains(territory, addr) != (m.Kind == hotline.KindInquiry)
		}}
	if err := a.parseObservations(p); err != nil {
		return err
	}
	m.addPastedRowsRemarks(p, at)
	m.addFutureRowsRemark(mergeTrafficSamples(p.Traffic, r.record.traffic), now)
	given := len(a.nonEmptyValues("observation")) > 0
	if !given {
		// The body may hold observations already, if it came from a file or has them among its
		// indicators.
		p.Traffic = hotline.TrafficOf(m.Body)
		given = len(p.Traffic.Rows) > 0 || a.Text("body") != ""
	}
	r.traffic, r.allowOursAndUnclaimed = p.Traffic, given
	switch {
	case m.Kind == hotline.KindDetection && len(r.traffic.Rows) > 0:
		// A detection's own observations take the place of its hit's, so they must include those.
		r.traffic = mergeTrafficSamples(r.traffic, r.record.traffic)
	case m.Kind == hotline.KindDetection && len(m.asked.Rows) > len(r.record.traffic.Rows):
		r.traffic = m.asked
	case given, m.Kind == hotline.KindDetection:
	case m.Kind == hotline.KindInquiry && m.Hit != nil:
		r.traffic, r.allowOursAndUnclaimed = r.record.traffic, m.Hit.Direction == hotline.HitInbound
	case m.Kind == hotline.KindAssessment && len(m.Notify) > 0:
		r.traffic = r.record.traffic
	case m.Kind == hotline.KindAlert:
		r.traffic = r.record.trafficForAlert(m.To, a.Text("target") != "")
	case m.Kind == hotline.KindSupplement, m.Kind == hotline.KindFinal:
		r.traffic = view.TrafficOf(referencedBody)
	}
	return nil
}

// trafficForAlert returns the observations for an alert: those of each addressee's own assessment.
// An assessment for several parties has no targets, so the detection supplies them.
func (c *caseObservations) trafficForAlert(to []hotline.Party, addDetectedVictimAddresses bool) (t hotline.Traffic) {
	for _, p := range to {
		own, rows := c.newestAssessmentNotifyingAll([]hotline.Party{p}), c.traffic
		if own != nil {
			rows = hotline.TrafficOf(own.body)
			shared := len(own.notify) > 1 && (len(rows.Rows) > 0 || rows.Omitted > 0)
			if addDetectedVictimAddresses && rows.HasTargets() {
				rows = mergeTrafficSamples(rows, c.traffic)
			} else if (shared || addDetectedVictimAddresses) && c.traffic.HasTargets() {
				rows = c.traffic
			}
		}
		t = mergeTrafficSamples(t, rows)
	}
	return t
}

// mergeTrafficSamples merges two samples of the same traffic, without duplicate observations.
func mergeTrafficSamples(a, b hotline.Traffic) hotline.Traffic {
	t := hotline.Traffic{Rows: slices.Clone(a.Rows), Omitted: max(a.Omitted, b.Omitted)}
	for _, row := range b.Rows {
		if !slices.Contains(a.Rows, row) {
			t.Rows = append(t.Rows, row)
		}
	}
	return t
}

func anyNetworkContains(networks []netip.Prefix, addr netip.Addr) bool {
	return slices.ContainsFunc(networks, func(n netip.Prefix) bool { return n.Contains(addr) })
}

// loadVictimAddressOwners determines which party owns each target. It starts from the parties'
// lists of networks, and applies the officers' decisions on top, the newest last.
func (s *Composer) loadVictimAddressOwners(ctx context.Context, r *victimAddressFilter, m *Message, a Answers, referencedBody hotline.Body,
	readers []hotline.Party) (err error) {
	if r.addressOwners, err = s.reader.readAddressOwners(ctx); err != nil {
		return err
	}
	r.assignVictimsToInquirer(r.record.hit, r.record.traffic)
	for _, x := range slices.Backward(r.record.assessments) {
		if len(x.notify) == 1 {
			r.assignVictimAddresses(x.notify[0], hotline.TrafficOf(x.body))
		}
	}
	if FormOf(m.Kind).To == Same && len(readers) == 1 && len(a["to"]) == 0 {
		// The reader has already received these targets in the statement that this one refers to.
		r.assignVictimAddresses(readers[0], view.TrafficOf(referencedBody))
	}
	networks, err := a.parseTargets()
	if len(networks) > 0 && len(readers) > 1 {
		return SayWrong("target", "target-one-party")
	}
	known := r.mentionedVictimAddresses()
	for _, network := range networks {
		found := false
		for _, addr := range known {
			if network.Contains(addr) {
				r.settled[addr], found = readers, true
			}
		}
		if !found {
			return SayWrong("target", "target-unseen", "network", network)
		}
	}
	return err
}

// maySeeVictimAddress reports whether a target may go to p, if p is the only reader.
func (r *victimAddressFilter) maySeeVictimAddress(p hotline.Party, addr netip.Addr, allowOursAndUnclaimed bool) bool {
	owners := r.ownersOf(addr)
	return r.isOnlyClaimant(addr, p) || allowOursAndUnclaimed && (len(owners) == 0 || slices.Contains(owners, r.self))
}

// trafficForReaders returns the observations whose target at least one of the readers may see.
func (r *victimAddressFilter) trafficForReaders(readers []hotline.Party) hotline.Traffic {
	return filterTrafficByTarget(r.traffic, func(target netip.Addr) bool {
		return slices.ContainsFunc(readers, func(p hotline.Party) bool {
			return r.maySeeVictimAddress(p, target, r.allowOursAndUnclaimed)
		})
	})
}

// splitByVictim fills the form again for each victim, and once for all other readers.
func (s *Composer) splitByVictim(ctx context.Context, f *Form, m *Message, subjectID string, a Answers, r *victimAddressFilter,
	readers []hotline.Party) error {
	var groups [][]hotline.Party
	var others []hotline.Party
	for _, p := range readers {
		if one := []hotline.Party{p}; r.trafficForReaders(one).HasTargets() {
			groups = append(groups, one)
		} else {
			others = append(others, p)
		}
	}
	if others != nil {
		groups = append(groups, others)
	}
	name := "to"
	if m.Kind == hotline.KindAssessment {
		name = "notify"
	}
	for _, group := range groups {
		own := maps.Clone(a)
		own[name], own["observation"] = hotline.Strings(group), []string{noRows}
		part, err := s.Fill(ctx, f, subjectID, own)
		if err != nil {
			return err
		}
		part.remarks = nil // Remarks are reported once, on the unsplit message.
		r.redactForeignVictimAddresses(part.Body, group, false)
		if err := s.setTraffic(part, r.trafficForReaders(group), group); err != nil {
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

// setTraffic writes observations into the body. If there are too many, each target keeps one before
// any keeps a second.
func (s *Composer) setTraffic(m *Message, t hotline.Traffic, readers []hotline.Party) error {
	if len(t.Rows) > hotline.MaxTrafficRows/2 {
		// The limit can be reached early, because before suite 3 observations count against the
		// limit on indicators.
		rank, seen := map[hotline.TrafficRow]int{}, map[string]int{}
		for _, row := range t.Rows {
			rank[row] = seen[row.Target]
			seen[row.Target]++
		}
		t.Rows = slices.SortedStableFunc(slices.Values(t.Rows), func(a, b hotline.TrafficRow) int {
			return cmp.Compare(rank[a], rank[b])
		})
	}
	if err := s.Convention().SetTraffic(m.Body, t, readers); err != nil {
		return invalidBodyFailure(err)
	}
	if cut := len(t.Rows) - len(hotline.TrafficOf(m.Body).Rows); cut > 0 {
		m.addRemark("rows-cut", "count", strconv.Itoa(cut))
	}
	return nil
}
