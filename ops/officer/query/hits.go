package query

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/schema"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/form"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/prose"
	"example.org/hotline/ops/sensor"
)

func (s *Gatherer) addHitToAdopt(ctx context.Context, from *history.Material, name string) (err error) {
	if from.Hit, err = s.Hit(ctx, name); fault.IsNotFound(err) {
		if other := s.adoptInquiry(ctx, from, name); !fault.IsNotFound(other) {
			return other
		}
		if first := s.checkHitNotAdopted(ctx, name); first != nil {
			return first
		}
		if s.fallbackHitHasPrefix(name) {
			from.Hit, err = new(*s.FallbackHit), nil
		}
	}
	s.inheritTLPFromDetections(ctx, from.Hit)
	return err
}

// adoptInquiry bases a detection on another party's inquiry. That becomes a hit, so that the
// assessment and the alert are filled from it as from a sensor's.
func (s *Gatherer) adoptInquiry(ctx context.Context, from *history.Material, inquiryID string) error {
	v, st, body, err := s.Read(ctx, inquiryID)
	if st == nil {
		return err
	}
	q, ok := body.(*hotline.Inquiry)
	if !ok || st.Header.From == s.Party() {
		return fault.NotAdoptable(st)
	}
	territory, err := sensor.NewPrefixes(s.Settings.Prefixes)
	if err != nil {
		return err
	}
	from.Hit = sensor.FromInquiry(st.Header.From, st.ID, v.Item.Time, q, territory)
	from.Subject = newEntry(v, st, body)
	return nil
}

// checkHitNotAdopted returns a failure that names the detection which adopted the hit with this
// key; nil means there is none.
func (s *Gatherer) checkHitNotAdopted(ctx context.Context, key string) error {
	for _, e := range s.recentDetections(ctx) {
		if d, ok := e.Body.(*hotline.Detection); ok && e.Status == hotline.Actual && d.Hit != nil && strings.HasPrefix(d.Hit.Key, key) {
			return fault.Say(fault.CodeRepeated, "hotline show "+e.ID.Short()+" shows the first one", "reported-already",
				"kind", e.Kind, "id", e.ID.Short(), "time", prose.Clock(e.Time))
		}
	}
	return nil
}

// recentDetections ignores errors, so that they never block a warning.
func (s *Gatherer) recentDetections(ctx context.Context) []*history.Entry {
	list, _ := OpenNewest(ctx, s.Log, oursRequest(hotline.KindDetection, s.Time()-repeatSpan))
	return list
}

// AdoptedHits returns the cases that have adopted one of these hits before, by the hit's key. The
// ledger forgets old keys, so a file that is handed in again brings such a hit back. Only our
// newest detections are searched, and a failure leaves the hits unmarked.
func (s *Log) AdoptedHits(ctx context.Context, hits []hotline.Hit) map[string]hotline.ID {
	cases := map[string]hotline.ID{}
	if len(hits) == 0 {
		return cases
	}
	ctx, cancel := context.WithTimeout(ctx, AdvisoryTimeout)
	defer cancel()
	detections, err := OpenNewest(ctx, s, oursRequest(hotline.KindDetection, s.Time()-RecentSpan))
	s.Warn(err)
	for _, e := range detections {
		d, ok := e.Body.(*hotline.Detection)
		if !ok || e.Status != hotline.Actual || d.Hit == nil {
			continue
		}
		if slices.ContainsFunc(hits, func(h hotline.Hit) bool { return h.Key == d.Hit.Key }) {
			cases[d.Hit.Key] = e.ID // The oldest comes last.
		}
	}
	return cases
}

func (s *Gatherer) fallbackHitHasPrefix(hitKeyPrefix string) bool {
	return s.FallbackHit != nil && strings.HasPrefix(s.FallbackHit.Key, hitKeyPrefix)
}

// FindCaseDetection returns the detection of the case that a hit, an inquiry or a statement belongs
// to. It is zero for a hit or an inquiry that no one has adopted. isCaseStatement is set if the id
// names a statement of the case.
func (s *Gatherer) FindCaseDetection(ctx context.Context, hitOrStatementID string,
	answers form.Answers) (detection hotline.ID, isCaseStatement bool, err error) {
	since, key, status := s.Time()-repeatSpan, hitOrStatementID, hotline.Actual
	_, noHit := s.Hit(ctx, form.StripPartyPrefix(hitOrStatementID))
	if !fault.IsNotFound(noHit) {
		return detection, false, noHit // a hit leaves triage when it is adopted
	}
	v, st, err := s.Conn.Find(ctx, form.StripPartyPrefix(hitOrStatementID))
	switch {
	case fault.IsNotFound(err):
	case err != nil:
		return detection, false, err
	case s.Adoptable(st):
		key = history.InquiryHitKey(st.ID)
		if !st.Header.TLP.MayPassOn() { // a signed inquiry always has a label
			s.Conn.Client.Expect(ctx, oursRequest(hotline.KindDetection, s.Time()-RecentSpan)) // for SurveyOwners
		}
		since, status, noHit = v.Item.Time, st.Header.Status, nil
	case st.InCase() != nil && st.InCase().Party == s.Party():
		return st.InCase().ID, true, nil
	default:
		return detection, false, fault.NotAdoptable(st)
	}
	if err := form.ParseCodeInto(answers, schema.Status, form.StatusWords, &status); err != nil {
		return detection, false, err
	}
	adoption, err := s.findAdoption(ctx, key, since, status)
	if adoption != nil {
		return adoption.ID, false, err
	}
	if err == nil && !s.fallbackHitHasPrefix(hitOrStatementID) {
		err = noHit
	}
	return detection, false, err
}

// threatReports are the formats in which other teams report, and so restrict, an address.
var threatReports = []string{sensor.SourceSTIX, sensor.SourceMISP, sensor.SourceXARF,
	sensor.SourceShadowserver, sensor.SourceIntelMQ}

func isFromThreatReport(h *hotline.Hit) bool {
	return h != nil && slices.Contains(threatReports, h.Source)
}

// tlpBySourceAddress maps each address to the strictest TLP label that imported reports give it. A
// report reissued with another label creates new hits while the old ones still wait.
type tlpBySourceAddress map[string]hotline.TLP

func (l tlpBySourceAddress) recordHitTLP(h *hotline.Hit) {
	if isFromThreatReport(h) {
		label := history.HitLabel(h)
		for _, address := range h.From {
			l[address] = hotline.StrictestTLP(l[address], label)
		}
	}
}

// applyStrictestTLP adds a note to the hit of an imported report if another report gives one of its
// sources a stricter TLP label. The hit's case then takes that label.
func (l tlpBySourceAddress) applyStrictestTLP(h *hotline.Hit) {
	if !isFromThreatReport(h) {
		return
	}
	own := cmp.Or(history.HitLabel(h), hotline.TLPAmber)
	label := own
	for _, address := range h.From {
		label = hotline.StrictestTLP(label, l[address])
	}
	if label != own {
		h.Notes = slices.Insert(slices.Clone(h.Notes), 0, history.StricterNote+label.String())
		if len(h.Notes) > hotline.MaxHitNotes {
			// Re-encode the observations to free a note if possible; dropped ones are counted as
			// omitted.
			_ = h.SetTraffic(h.Traffic())
		}
		h.Notes = h.Notes[:min(len(h.Notes), hotline.MaxHitNotes)]
	}
}

// tightenTLPByAddress gives each waiting hit the strictest TLP label that an imported report among
// hits puts on one of its source addresses.
func tightenTLPByAddress(hits []hotline.Hit) {
	labels := tlpBySourceAddress{}
	for i := range hits {
		labels.recordHitTLP(&hits[i])
	}
	for i := range hits {
		labels.applyStrictestTLP(&hits[i])
	}
}

// inheritTLPFromDetections tightens the TLP label of an imported hit if a recent detection adopted
// a hit with the same source and a stricter label.
func (s *Gatherer) inheritTLPFromDetections(ctx context.Context, h *hotline.Hit) {
	if !isFromThreatReport(h) {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, AdvisoryTimeout)
	defer cancel()
	labels := tlpBySourceAddress{}
	for _, e := range s.recentDetections(ctx) {
		if d, ok := e.Body.(*hotline.Detection); ok {
			labels.recordHitTLP(d.Hit)
		}
	}
	labels.applyStrictestTLP(h)
}
