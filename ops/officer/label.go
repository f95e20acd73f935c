package officer

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer/internal/policy"
	"example.org/hotline/ops/sensor"
)

func isFromThreatReport(h *hotline.Hit) bool {
	return h != nil && (h.Source == sensor.SourceSTIX || h.Source == sensor.SourceMISP || h.Source == sensor.SourceXARF)
}

// tlpBySourceAddress maps each address to the strictest TLP label that imported reports give it. A
// report reissued with another label creates new hits while the old ones still wait.
type tlpBySourceAddress map[string]hotline.TLP

func (l tlpBySourceAddress) recordHitTLP(h *hotline.Hit) {
	if isFromThreatReport(h) {
		label := policy.HitLabel(h)
		for _, address := range h.From {
			l[address] = policy.StricterTLP(l[address], label)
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
		label = policy.StricterTLP(label, l[address])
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
// label of a detection is that of its case, and can only be narrowed.
func (m *Message) allowedTLPLabels() []string {
	if m.Kind != hotline.KindDetection {
		return policy.TLPWords
	}
	return policy.TLPWords[:policy.StricterTLP(m.TLP, hotline.TLPAmber)]
}

// strictestReferencedTLP returns the strictest label of the material behind a statement: the hit,
// the first statement of the case, and the statement that it refers to. Zero means that none has a
// label.
func (s *Reader) strictestReferencedTLP(ctx context.Context, h *hotline.Header, hit *hotline.Hit) (hotline.TLP, error) {
	var ids []hotline.ID
	if h.Case != nil {
		ids = append(ids, h.Case.ID)
	}
	if h.Re != nil {
		ids = append(ids, *h.Re)
	}
	label := policy.HitLabel(hit)
	for _, id := range slices.Compact(ids) {
		_, st, body, err := s.Read(ctx, id.String())
		if isNotFound(err) && h.Case != nil && id == h.Case.ID {
			st, err = s.newestFromCaseOpener(ctx, h.Case)
		}
		if err != nil && !isSingleStatementError(err) {
			return 0, err
		}
		if st == nil {
			continue
		}
		// On a statement that stays in our log, TLP:AMBER is only the default and restricts
		// nothing.
		if of := &st.Header; of.Kind.Rules().Delivered || of.TLP < hotline.TLPAmber {
			label = policy.StricterTLP(label, of.TLP)
		}
		if d, ok := body.(*hotline.Detection); ok {
			label = policy.StricterTLP(label, policy.HitLabel(d.Hit))
		}
	}
	return label, nil
}

// newestFromCaseOpener returns the newest statement with content by the party that opened a case,
// or nil. It tells the label of a case whose detection stays in that party's log.
func (s *Reader) newestFromCaseOpener(ctx context.Context, in *hotline.CaseID) (st *hotline.Statement, err error) {
	err = s.conn.scanLog(ctx, desk.InboxRequest{Kinds: kindsAllowedInCase(), Case: in},
		func(it *desk.InboxItem) (more bool, err error) {
			if !isInCase(it, in) || it.From != in.Party {
				return true, nil
			}
			if r := it.Kind.Rules(); r == nil || !r.Sealed && it.Kind != hotline.KindAutomaticAlert || !r.OpensAck {
				return true, nil
			}
			_, st, err = s.conn.Find(ctx, it.ID.String())
			return false, err
		})
	return st, err
}

// inheritStrictestTLP narrows the default TLP label of a message to the strictest label of its hit,
// case and referenced statement.
func (s *Composer) inheritStrictestTLP(ctx context.Context, m *Message) error {
	label, err := s.reader.strictestReferencedTLP(ctx, &hotline.Header{Case: m.Case, Re: m.Re}, m.Hit)
	if label != 0 && label < cmp.Or(m.TLP, hotline.TLPAmber) {
		m.TLP = label
	}
	return err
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
	label, err := s.strictestReferencedTLP(ctx, h, hit)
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
