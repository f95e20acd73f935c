package officer

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer/internal/history"
	"example.org/hotline/ops/officer/internal/policy"
	"example.org/hotline/ops/sensor"
)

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
		label := policy.HitLabel(h)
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
	own := cmp.Or(policy.HitLabel(h), hotline.TLPAmber)
	label := own
	for _, address := range h.From {
		label = hotline.StrictestTLP(label, l[address])
	}
	if label != own {
		h.Notes = slices.Insert(slices.Clone(h.Notes), 0, policy.StricterNote+label.String())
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
func (s *Reader) inheritTLPFromDetections(ctx context.Context, h *hotline.Hit) {
	if !isFromThreatReport(h) {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, advisoryTimeout)
	defer cancel()
	labels := tlpBySourceAddress{}
	_ = s.checkNotRecentlyReported(ctx, hotline.KindDetection, func(_ *hotline.Header, body hotline.Body) bool {
		if d, ok := body.(*hotline.Detection); ok {
			labels.recordHitTLP(d.Hit)
		}
		return false
	})
	labels.applyStrictestTLP(h)
}

// allowedTLPLabels returns the labels that an officer may give a message, the strictest first. The
// label of a detection or a handover is that of its case, and can only be narrowed.
func (m *Message) allowedTLPLabels() []string {
	if m.Kind != hotline.KindDetection && m.Kind != hotline.KindHandover {
		return policy.TLPWords
	}
	return policy.TLPWords[:hotline.StrictestTLP(m.TLP, hotline.TLPAmber)]
}

// sourceLabel returns the strictest label of the material behind a statement: its hit, its case,
// and the statement that it refers to. Zero means that none has a label.
func (s *Composer) sourceLabel(ctx context.Context, m *Message) (hotline.TLP, error) {
	c, err := s.caseOf(ctx, m)
	if err != nil {
		return 0, err
	}
	label := hotline.StrictestTLP(c.Label(), policy.HitLabel(m.Hit))
	if m.Re == nil {
		return label, nil
	}
	e := c.Find(*m.Re)
	if e == nil || e.Statement == nil {
		e = &history.Entry{InboxItem: desk.InboxItem{ID: *m.Re}}
		if err := s.conn.openEntries(ctx, []*history.Entry{e}); err != nil {
			return 0, err
		}
	}
	return hotline.StrictestTLP(label, e.Label()), nil
}

// inheritStrictestTLP gives a message its default label, as far as it is known without the body.
// Composer.Check narrows it by the values in the body.
func (s *Composer) inheritStrictestTLP(ctx context.Context, m *Message) error {
	label, err := s.sourceLabel(ctx, m)
	if err != nil {
		return err
	}
	// In the conversation, an officer may put anything of the case into other words. A report keeps
	// the label of its alert, or one RED message would hide all later addresses from the sensors.
	if f := FormOf(m.Kind); f != nil && (f.To == Chosen || f.To == Sender || m.Kind == hotline.KindEvidence) {
		label = hotline.StrictestTLP(label, m.known.Case.StrictestLabel())
	}
	m.setDefaultTLP(m.known.Label(hotline.StrictestTLP(m.TLP, label)))
	return nil
}

// setDefaultTLP sets a label that the officer has not chosen. A file with the message's label
// follows it.
func (m *Message) setDefaultTLP(label hotline.TLP) {
	if b, ok := m.Body.(*hotline.Evidence); ok && b.File != nil && b.File.TLP == cmp.Or(m.TLP, hotline.TLPAmber) {
		b.File.TLP = label
	}
	m.TLP, m.defaultTLP = label, label
}

// LooserTLPCaution returns a sentence if the TLP label of a statement allows more readers than
// that of its case, of the statement that it refers to, or of its hit. Otherwise it returns "". hit
// may be nil.
func (s *Reader) LooserTLPCaution(ctx context.Context, b *codebook.Book, h *hotline.Header, hit *hotline.Hit) string {
	own := cmp.Or(h.TLP, hotline.TLPAmber)
	if own == hotline.TLPRed || h.Kind == hotline.KindAcknowledgement || !h.Kind.Rules().Delivered {
		return ""
	}
	ctx, cancel := context.WithTimeout(ctx, advisoryTimeout)
	defer cancel()
	composer := &Composer{Profile: s.Profile, conn: s.conn, reader: s}
	label, err := composer.sourceLabel(ctx, &Message{Case: h.Case, Re: h.Re, Hit: hit})
	switch {
	case err != nil:
		return b.Text("write.wider-unknown", "tlp", own.String())
	case label == 0 || label >= own:
		return ""
	}
	return b.Text("write.wider", "tlp", own.String(), "source", label.String())
}

// tlpAsFormAnswer formats a TLP label as the value of the form field "tlp".
func tlpAsFormAnswer(t hotline.TLP) []string { return []string{strings.TrimPrefix(t.String(), "TLP:")} }

// parseTLPInto sets label to the one among the answers, if there is one.
func (a Answers) parseTLPInto(label *hotline.TLP) error {
	word := Answers{"tlp": {strings.TrimPrefix(strings.ToUpper(a.Text("tlp")), "TLP:")}}
	return parseCodeInto(word, "tlp", policy.TLPWords, label)
}

// chosenTLP returns the label among the answers. It is zero for none, and for one that the form
// goes on to refuse.
func (a Answers) chosenTLP() (label hotline.TLP) {
	_ = a.parseTLPInto(&label)
	return label
}
