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

// This file decides which observations a statement holds (SPEC §6.16). No form proposes rows as an
// answer, because the right rows depend on the addressee. Fill takes them from the hit or the case,
// and the officer sees them in the review.

// noRows is the answer "observation" that leaves the rows of the hit or the case out.
const noRows = "none"

func holdsTraffic(k hotline.Kind) bool {
	_, ok := reflect.TypeOf(k.Rules().Body()).Elem().FieldByName("Traffic")
	return ok
}

// trafficFields returns the answers about observations in the form of a kind.
func trafficFields(k hotline.Kind) []Field {
	if !holdsTraffic(k) {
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

// checkTraffic refuses rows and targets that cannot be read.
func (a Answers) checkTraffic() error {
	// in any leap year, every day exists
	now := time.Date(2096, time.December, 31, 0, 0, 0, 0, time.UTC)
	if err := a.paste(&indicators.Paste{At: now, Now: now}); err != nil {
		return err
	}
	_, err := a.targets()
	return err
}

// paste reads the answer "observation".
func (a Answers) paste(p *indicators.Paste) error {
	given := a.values("observation")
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

// targets reads the answer "target".
func (a Answers) targets() (list []netip.Prefix, err error) {
	for _, text := range a.values("target") {
		networks, err := strict.Networks(text)
		if err != nil {
			return nil, SayWrong("target", "target-unread", "text", view.Cut(view.OneLine(text), 50))
		}
		list = append(list, networks...)
	}
	return list, nil
}

// caseRecord is what our own statements in a case say about its traffic.
type caseRecord struct {
	hit         *hotline.Hit
	detected    hotline.Time
	traffic     hotline.Traffic // of the detection
	assessments []assessed      // the NOTIFIABLE ones, newest first
}

type assessed struct {
	notify []hotline.Party
	body   hotline.Body
}

// readCase returns the record of the message's case. It is empty unless we opened the case.
func (s *Reader) readCase(ctx context.Context, m *Message) (*caseRecord, error) {
	c := &caseRecord{hit: m.Hit}
	if m.Hit != nil {
		c.detected, c.traffic = hotline.Time(m.Hit.First), m.Hit.Traffic()
	}
	if m.Case == nil || m.Case.Party != s.Party() || !holdsTraffic(m.Kind) {
		return c, nil
	}
	read := func(k hotline.Kind, id hotline.ID) error {
		_, st, body, err := s.Read(ctx, id.String())
		switch body := body.(type) {
		case *hotline.Detection:
			c.hit, c.detected, c.traffic = body.Hit, st.Header.Detected, hotline.TrafficOf(body)
		case *hotline.Assessment:
			c.assessments = append(c.assessments, assessed{st.Header.Notify, body})
		}
		if err != nil && affectsOneStatement(err) { // a warning without rows is better than none
			s.warn(skippedWarning(k, id, s.Party(), err))
			return nil
		}
		return err
	}
	if err := read(hotline.KindDetection, m.Case.ID); err != nil || c.detected == 0 {
		return c, err
	}
	return c, s.conn.search(ctx, desk.InboxRequest{Kinds: caseKinds(), Case: m.Case},
		func(it *desk.InboxItem) (more bool, err error) {
			if isInCase(it, m.Case) && it.From == s.Party() && it.Kind == hotline.KindAssessment &&
				it.Verdict == hotline.Notifiable {
				err = read(it.Kind, it.ID)
			}
			return it.ID != m.Case.ID, err
		})
}

// assessmentFor returns the newest assessment that names all the parties, or nil.
func (c *caseRecord) assessmentFor(parties []hotline.Party) *assessed {
	for i, x := range c.assessments {
		if !slices.ContainsFunc(parties, func(p hotline.Party) bool { return !slices.Contains(x.notify, p) }) {
			return &c.assessments[i]
		}
	}
	return nil
}

// namesOthers reports whether an assessment of the case names a party that is not among readers.
func (c *caseRecord) namesOthers(readers []hotline.Party) bool {
	return slices.ContainsFunc(c.assessments, func(x assessed) bool {
		return slices.ContainsFunc(x.notify, func(p hotline.Party) bool { return !slices.Contains(readers, p) })
	})
}

// factsFor returns the body whose facts a message inherits. An alert to a victim with an assessment
// of its own takes that one, since the newest may describe another victim.
func (c *caseRecord) factsFor(m *Message, named hotline.Body) hotline.Body {
	if m.Kind != hotline.KindAlert ||
		!slices.ContainsFunc(c.assessments, func(x assessed) bool { return hotline.TrafficOf(x.body).HasTargets() }) {
		return named
	}
	if own := c.assessmentFor(m.To); own != nil {
		return own.body
	}
	return named
}

// routing decides who reads which target of one message.
type routing struct {
	*claims
	self    hotline.Party
	record  *caseRecord
	traffic hotline.Traffic // the candidates
	// chosen is set if the officer gave the rows for these readers, or if we are their victim. Then
	// a target needs no claim of the reader, only the absence of another party's.
	chosen bool
}

// observe sets the observations of a filled message. Targets go to their own party alone: a message
// for several victims is split, or else holds no targets.
func (s *Composer) observe(ctx context.Context, f *Form, m *Message, about string, a Answers,
	record *caseRecord, named hotline.Body) error {
	if !holdsTraffic(m.Kind) {
		return nil
	}
	r := &routing{self: s.Party(), record: record}
	if err := s.candidates(r, m, a, named); err != nil {
		return err
	}
	readers := uniqueSortedParties(slices.Concat(m.To, m.Notify))
	if len(readers) == 0 || len(r.knownTargets()) == 0 && a.Text("target") == "" {
		return s.setTraffic(m, r.traffic, readers)
	}
	if err := s.loadClaims(ctx, r, m, a, named, readers); err != nil {
		return err
	}
	perVictim := m.Kind == hotline.KindAssessment || m.Kind == hotline.KindAlert
	// If there is more than one victim, an address that nobody claims may be the other's.
	soleVictim := a.Text("target") == "" && !record.namesOthers(readers) && (!perVictim || len(readers) == 1)
	r.chosen = r.chosen && soleVictim
	t := r.rowsFor(readers)
	m.remarkWithheld(r, t)
	if len(readers) > 1 && t.HasTargets() {
		if m.Kind == hotline.KindAlert || perVictim && s.Convention().Suite >= hotline.Suite2 {
			if err := s.splitByVictim(ctx, f, m, about, a, r, readers); err != nil {
				return err
			}
		} else {
			m.remark("rows-shared", "parties", view.JoinParties(readers))
		}
		t = t.WithoutTargets()
	}
	if err := s.setTraffic(m, hotline.Traffic{}, nil); err != nil {
		return err
	}
	m.remarkHidden(r.redact(m.Body, readers, soleVictim))
	return s.setTraffic(m, t, readers)
}

// candidates sets the rows that a message could hold: the given ones, or else the inherited ones.
func (s *Composer) candidates(r *routing, m *Message, a Answers, named hotline.Body) error {
	now, territory := s.Time(), s.territory()
	at := min(cmp.Or(r.record.detected, now), now)
	if t, err := a.time("detected"); err == nil {
		at = t
	}
	p := &indicators.Paste{At: time.UnixMilli(int64(at)), Now: time.UnixMilli(int64(now)),
		// We warn of traffic from our territory, and ask about traffic into it.
		IsSource: func(addr netip.Addr) bool { return contains(territory, addr) != (m.Kind == hotline.KindInquiry) }}
	if err := a.paste(p); err != nil {
		return err
	}
	m.remarkPasted(p, at)
	m.remarkFuture(joinTraffic(p.Traffic, r.record.traffic), now)
	given := len(a.values("observation")) > 0
	if !given { // a body from a file, or rows among the indicators
		p.Traffic = hotline.TrafficOf(m.Body)
		given = len(p.Traffic.Rows) > 0 || a.Text("body") != ""
	}
	r.traffic, r.chosen = p.Traffic, given
	switch {
	case m.Kind == hotline.KindDetection && len(r.traffic.Rows) > 0:
		// its rows replace those of the hit
		r.traffic = joinTraffic(r.traffic, r.record.traffic)
	case m.Kind == hotline.KindDetection && len(m.asked.Rows) > len(r.record.traffic.Rows):
		r.traffic = m.asked
	case given, m.Kind == hotline.KindDetection:
	case m.Kind == hotline.KindInquiry && m.Hit != nil:
		r.traffic, r.chosen = r.record.traffic, m.Hit.Direction == hotline.HitInbound
	case m.Kind == hotline.KindAssessment && len(m.Notify) > 0:
		r.traffic = r.record.traffic
	case m.Kind == hotline.KindAlert:
		r.traffic = r.record.forAlert(m.To, a.Text("target") != "")
	case m.Kind == hotline.KindSupplement, m.Kind == hotline.KindFinal:
		r.traffic = view.TrafficOf(named)
	}
	return nil
}

// forAlert returns the rows for an alert: those of each addressee's own assessment. An assessment
// for several parties has no targets, so the detection supplies them.
func (c *caseRecord) forAlert(to []hotline.Party, retarget bool) (t hotline.Traffic) {
	for _, p := range to {
		own, rows := c.assessmentFor([]hotline.Party{p}), c.traffic
		if own != nil {
			rows = hotline.TrafficOf(own.body)
			shared := len(own.notify) > 1 && (len(rows.Rows) > 0 || rows.Omitted > 0)
			if retarget && rows.HasTargets() {
				rows = joinTraffic(rows, c.traffic)
			} else if (shared || retarget) && c.traffic.HasTargets() {
				rows = c.traffic
			}
		}
		t = joinTraffic(t, rows)
	}
	return t
}

// joinTraffic returns the rows of two samples of the same traffic, each once.
func joinTraffic(a, b hotline.Traffic) hotline.Traffic {
	t := hotline.Traffic{Rows: slices.Clone(a.Rows), Omitted: max(a.Omitted, b.Omitted)}
	for _, row := range b.Rows {
		if !slices.Contains(a.Rows, row) {
			t.Rows = append(t.Rows, row)
		}
	}
	return t
}

func contains(networks []netip.Prefix, addr netip.Addr) bool {
	return slices.ContainsFunc(networks, func(n netip.Prefix) bool { return n.Contains(addr) })
}

// loadClaims reads the lists of networks, and lets the officers' decisions override them, the
// newest last.
func (s *Composer) loadClaims(ctx context.Context, r *routing, m *Message, a Answers, named hotline.Body,
	readers []hotline.Party) (err error) {
	if r.claims, err = s.reader.claims(ctx); err != nil {
		return err
	}
	r.settleAsker(r.record.hit, r.record.traffic)
	for _, x := range slices.Backward(r.record.assessments) {
		if len(x.notify) == 1 {
			r.settle(x.notify[0], hotline.TrafficOf(x.body))
		}
	}
	if FormOf(m.Kind).To == Same && len(readers) == 1 && len(a["to"]) == 0 {
		r.settle(readers[0], view.TrafficOf(named)) // this party has them already
	}
	networks, err := a.targets()
	if len(networks) > 0 && len(readers) > 1 {
		return SayWrong("target", "target-one-party")
	}
	known := r.knownTargets()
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

// mayRead reports whether a target may go to p, if p is the only reader.
func (r *routing) mayRead(p hotline.Party, target netip.Addr, chosen bool) bool {
	owners := r.of(target)
	return r.only(target, p) || chosen && (len(owners) == 0 || slices.Contains(owners, r.self))
}

// rowsFor returns the rows that concern any of the readers.
func (r *routing) rowsFor(readers []hotline.Party) hotline.Traffic {
	return filterRows(r.traffic, func(target netip.Addr) bool {
		return slices.ContainsFunc(readers, func(p hotline.Party) bool { return r.mayRead(p, target, r.chosen) })
	})
}

// splitByVictim fills the form again for each victim, and once for all other readers.
func (s *Composer) splitByVictim(ctx context.Context, f *Form, m *Message, about string, a Answers, r *routing,
	readers []hotline.Party) error {
	var groups [][]hotline.Party
	var others []hotline.Party
	for _, p := range readers {
		if one := []hotline.Party{p}; r.rowsFor(one).HasTargets() {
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
		part, err := s.Fill(ctx, f, about, own)
		if err != nil {
			return err
		}
		part.remarks = nil // the whole message has them
		r.redact(part.Body, group, false)
		if err := s.setTraffic(part, r.rowsFor(group), group); err != nil {
			return err
		}
		m.shares, m.remarks = append(m.shares, share{group, part.Body}), append(m.remarks, part.remarks...)
	}
	return nil
}

// share is the body that some readers of a split message get.
type share struct {
	readers []hotline.Party
	body    hotline.Body
}

// sharedParts is Message.split for a split message. It skips readers that the message no longer
// has.
func (m *Message) sharedParts() (list []*Message) {
	for _, x := range m.shares {
		other := func(p hotline.Party) bool { return !slices.Contains(x.readers, p) }
		part := *m
		part.Body, part.shares = x.body, nil
		part.To, part.Notify = slices.DeleteFunc(slices.Clone(m.To), other),
			slices.DeleteFunc(slices.Clone(m.Notify), other)
		if len(part.To)+len(part.Notify) > 0 {
			list = append(list, part.splitByAddressees()...)
		}
	}
	return list
}

// setTraffic writes the rows into the body. If there are too many, each target keeps a row before
// any keeps a second one.
func (s *Composer) setTraffic(m *Message, t hotline.Traffic, readers []hotline.Party) error {
	if len(t.Rows) > hotline.MaxTrafficRows/2 {
		// before suite 3, rows share their room with indicators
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
		m.remark("rows-cut", "count", strconv.Itoa(cut))
	}
	return nil
}
