package compose

import (
	"slices"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/schema"
	"example.org/hotline/ops/officer/form"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/seq"
	"example.org/hotline/ops/sensor"
)

// Withholding is what was taken out of a body, because another party gave it to us under a label
// that keeps it from these readers.
type Withholding struct {
	Readers []hotline.Party
	Found   []history.Found
}

// Withhold takes out of a finished message each restricted value that the program has copied into
// it. What the officer has typed stays, and so does all of a body that a program gave whole.
func (s *Composer) Withhold(m *Message) error {
	if m.own == nil {
		return nil
	}
	for _, part := range append([]*Message{m}, m.splitByVictimParty()...) {
		readers := history.SortedParties(slices.Concat(part.To, part.Notify))
		r := m.known.Restricted(readers).Except(m.own.Add(m.known.Case.Assessed(readers)))
		found := slices.Concat(r.In(part.Body), withholdCodes(part.Body, r))
		if len(found) == 0 {
			continue
		}
		if part != m || !IsSplitByVictim(m) { // or else this body goes to nobody
			m.withheld = append(m.withheld, Withholding{readers, found})
		}
		if b, ok := part.Body.(*hotline.Admission); ok {
			s.addExcerpts(m, b, r)
			continue
		}
		t := hotline.TrafficOf(part.Body)
		if err := s.setTraffic(part, hotline.Traffic{}, nil, nil); err != nil {
			return err
		}
		if err := s.setTraffic(part, Withhold(part.Body, t, r), readers, nil); err != nil {
			return err
		}
	}
	if rest := m.keepLabelsOfRows(); rest != nil {
		return s.setTraffic(m, *rest, m.To, nil)
	}
	return nil
}

// MayHoldRestricted reports whether, by what is known so far, a message takes another party's
// restricted value or code to a further reader.
func MayHoldRestricted(m *Message) bool {
	return slices.ContainsFunc(SplitByAddressees(m), func(part *Message) bool {
		r := m.known.Restricted(slices.Concat(part.To, part.Notify))
		return len(r.Codes) > 0 || r.In(part.Body) != nil
	})
}

// WithheldFrom returns what Withhold has taken out of a message.
func WithheldFrom(m *Message) []Withholding { return m.withheld }

// OwnOf returns what the officer has typed for a message.
func OwnOf(m *Message) history.Own {
	if m.own == nil {
		return history.Own{}
	}
	return *m.own
}

// noteTyped records what is the officer's own among the answers. A desk returns what it proposed as
// an answer, so a line counts as typed only if it is none of those. inherited may be nil.
func (s *Composer) noteTyped(m *Message, in *form.Input, inherited hotline.Body) {
	if in.WholeBody {
		return
	}
	proposed := history.Texts(inherited)
	if facts := history.FactsOf(inherited); facts != nil {
		proposed = append(proposed, schema.Labels(facts)...)
	}
	if h := m.known.Case.Hit; h != nil && m.Kind == hotline.KindAssessment {
		incident, severity := sensor.Classify(h)
		proposed = slices.Concat(proposed, RuleTexts(h), HostPrefixes(h.From),
			[]string{history.Code(schema.Incident, incident), history.Code(schema.Severity, severity)})
	}
	for _, e := range s.From.Copied() {
		proposed = append(proposed, history.Texts(e.Body)...)
	}
	isProposed := seq.In(seq.Map(strings.Split(strings.Join(proposed, "\n"), "\n"), strings.TrimSpace))
	own := history.Own{Allowed: in.Allowed}
	for name, line := range in.TypedLines() {
		if name == schema.Incident || name == schema.Severity {
			line = history.Code(name, line)
		}
		if in.IsOwn(name) || !isProposed(line) {
			own.Words = append(own.Words, history.Words(&hotline.Note{Text: line})...)
		}
	}
	m.own = new(s.From.Own.Add(own))
}

// noteEntered adds the rows that the officer has entered to what is their own.
func (m *Message) noteEntered(t hotline.Traffic) {
	if m.own != nil {
		m.own = new(m.own.Add(history.Own{Rows: t.Rows, Words: history.Words(&hotline.Alert{Traffic: &t})}))
	}
}
