package officer

import (
	"cmp"
	"context"
	"regexp"
	"slices"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/sensor"
)

// labelPattern matches a TLP label. A hit has no field for the label of its report, because
// released nodes refuse unknown fields: the label is part of the hit's texts.
var labelPattern = regexp.MustCompile(`\bTLP:(RED|AMBER\+STRICT|AMBER|GREEN|CLEAR)\b`)

// stricter returns the label that allows fewer readers. Zero means no label.
func stricter(a, b hotline.TLP) hotline.TLP { return min(cmp.Or(a, b), cmp.Or(b, a)) }

// hitLabel returns the strictest label in a hit, or zero. h may be nil.
func hitLabel(h *hotline.Hit) (label hotline.TLP) {
	if h == nil {
		return 0
	}
	for _, text := range slices.Concat(h.Signatures, h.Notes) {
		for _, m := range labelPattern.FindAllStringSubmatch(text, -1) {
			label = stricter(label, hotline.TLP(slices.Index(tlpWords, m[1])+1))
		}
	}
	return label
}

// stricterNote begins the note about a label from another report. The label ends the note.
const stricterNote = "another report labels this source "

func isReport(h *hotline.Hit) bool {
	return h != nil && (h.Source == sensor.SourceSTIX || h.Source == sensor.SourceMISP)
}

// sourceLabels holds the strictest label that reports of other teams put on each address. A report
// that is issued again with another label gives new hits, which wait beside the old ones.
type sourceLabels map[string]hotline.TLP

func (l sourceLabels) add(h *hotline.Hit) {
	if isReport(h) {
		label := hitLabel(h)
		for _, address := range h.From {
			l[address] = stricter(l[address], label)
		}
	}
}

// apply notes a stricter label in the hit of a report, so that its case takes that label.
func (l sourceLabels) apply(h *hotline.Hit) {
	if !isReport(h) {
		return
	}
	own := cmp.Or(hitLabel(h), hotline.TLPAmber)
	label := own
	for _, address := range h.From {
		label = stricter(label, l[address])
	}
	if label != own {
		h.Notes = slices.Insert(slices.Clone(h.Notes), 0, stricterNote+label.String())
		h.Notes = h.Notes[:min(len(h.Notes), hotline.MaxHitNotes)]
	}
}

// relabel gives each waiting hit the strictest label of its sources.
func relabel(hits []hotline.Hit) {
	labels := sourceLabels{}
	for i := range hits {
		labels.add(&hits[i])
	}
	for i := range hits {
		labels.apply(&hits[i])
	}
}

// relabelByAdopted does the same with the hits that recent detections took out of the queue.
func (s *Session) relabelByAdopted(ctx context.Context, h *hotline.Hit) {
	if !isReport(h) {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, reportsWait)
	defer cancel()
	labels := sourceLabels{}
	_ = s.reported(ctx, hotline.KindDetection, func(_ *hotline.Header, body hotline.Body) bool {
		if d, ok := body.(*hotline.Detection); ok {
			labels.add(d.Hit)
		}
		return false
	})
	labels.apply(h)
}

// hitCautions returns the notes of a hit that limit who may learn of it. h may be nil.
func (p *Sheet) hitCautions(h *hotline.Hit) (list []string) {
	if h == nil {
		return nil
	}
	if slices.ContainsFunc(h.Notes, func(note string) bool { return strings.HasPrefix(note, stricterNote) }) {
		list = append(list, p.Say("hit-stricter", "tlp", hitLabel(h).String()))
	}
	if slices.Contains(h.Notes, sensor.NoteUnknownMarking) {
		list = append(list, p.Say("hit-marking"))
	}
	return list
}

// labels returns the labels that an officer may give a message, the strictest first. The label of a
// detection is that of its case, and can only be narrowed.
func (m *Message) labels() []string {
	if m.Kind != hotline.KindDetection {
		return tlpWords
	}
	return tlpWords[:stricter(m.TLP, hotline.TLPAmber)]
}

// sourceLabel returns the strictest label of the material behind a statement: the hit, the first
// statement of the case, and the statement that it refers to. Zero means that none has a label.
func (s *Session) sourceLabel(ctx context.Context, h *hotline.Header, hit *hotline.Hit) (hotline.TLP, error) {
	var ids []hotline.ID
	if h.Case != nil {
		ids = append(ids, h.Case.ID)
	}
	if h.Re != nil {
		ids = append(ids, *h.Re)
	}
	label := hitLabel(hit)
	for _, id := range slices.Compact(ids) {
		_, st, body, err := s.Read(ctx, id.String())
		if isMissing(err) && h.Case != nil && id == h.Case.ID {
			st, err = s.newestOfOpener(ctx, h.Case)
		}
		if err != nil && !concernsOne(err) {
			return 0, err
		}
		if st == nil {
			continue
		}
		// Nobody chooses the AMBER of a statement that stays in our log.
		if of := &st.Header; of.Kind.Rules().Delivered || of.TLP < hotline.TLPAmber {
			label = stricter(label, of.TLP)
		}
		if d, ok := body.(*hotline.Detection); ok {
			label = stricter(label, hitLabel(d.Hit))
		}
	}
	return label, nil
}

// newestOfOpener returns the newest statement with content by the party that opened a case, or
// nil. It tells the label of a case whose detection stays in that party's log.
func (s *Session) newestOfOpener(ctx context.Context, in *hotline.CaseID) (st *hotline.Statement, err error) {
	err = s.search(ctx, desk.InboxRequest{Kinds: caseKinds(), InCases: true},
		func(it *desk.InboxItem) (more bool, err error) {
			if !inCase(it, in) || it.From != in.Party {
				return true, nil
			}
			if r := it.Kind.Rules(); r == nil || !r.Sealed && it.Kind != hotline.KindAutomaticAlert || !r.OpensAck {
				return true, nil
			}
			_, st, err = s.Find(ctx, it.ID.String())
			return false, err
		})
	return st, err
}

// inheritLabel narrows the default label of a message to that of its material.
func (s *Session) inheritLabel(ctx context.Context, m *Message) error {
	label, err := s.sourceLabel(ctx, &hotline.Header{Case: m.Case, Re: m.Re}, m.Hit)
	if label != 0 && label < cmp.Or(m.TLP, hotline.TLPAmber) {
		m.TLP = label
	}
	return err
}

// WiderLabel returns a sentence if the TLP label of a statement allows more readers than that of
// its case, of the statement that it refers to, or of its hit. Otherwise it returns "". hit may be
// nil.
func (s *Session) WiderLabel(ctx context.Context, b *codebook.Book, h *hotline.Header, hit *hotline.Hit) string {
	own := cmp.Or(h.TLP, hotline.TLPAmber)
	if own == hotline.TLPRed || h.Kind == hotline.KindAcknowledgement || !h.Kind.Rules().Delivered {
		return ""
	}
	ctx, cancel := context.WithTimeout(ctx, reportsWait)
	defer cancel()
	label, err := s.sourceLabel(ctx, h, hit)
	switch {
	case err != nil:
		return b.Text("write.wider-unknown", "tlp", own.String())
	case label == 0 || label >= own:
		return ""
	}
	return b.Text("write.wider", "tlp", own.String(), "source", label.String())
}

// labelAnswer returns a label as the answer to the question "tlp".
func labelAnswer(t hotline.TLP) []string { return []string{strings.TrimPrefix(t.String(), "TLP:")} }
