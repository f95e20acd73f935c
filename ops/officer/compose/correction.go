package compose

import (
	"bytes"
	"cmp"
	"reflect"
	"slices"
	"strconv"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/schema"
	"example.org/hotline/ops/indicators"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/form"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/prose"
	"example.org/hotline/ops/officer/seq"
)

// A report's rows are its sender's whole present list. So a follow-up begins with what its
// addressees were told, and a value leaves that list only if the officer names it. Desks of earlier
// releases drop rows when they add one, so an omission proves nothing: indicators.Listings keeps
// such a row as no longer listed, and only a retraction clears it.

// inheritTold returns a body with the facts and rows that the addressees of a follow-up were last
// told, so that it does not undo a correction. If they were told nothing, it returns fallback.
func (m *Message) inheritTold(chosen hotline.TLP, fallback hotline.Body) hotline.Body {
	if m.told = m.known.Case.Told(m.To, chosen); m.told == nil {
		return fallback
	}
	if m.TLP = hotline.StrictestTLP(m.TLP, m.told.TLP); m.told.Withheld {
		m.addRemark("stricter-left-out")
	}
	return m.told.Body()
}

// takeOutValues removes the values under "wrong" and "remove" from what a follow-up inherits and
// from the lists among its answers, and plans the retractions that clear the wrong ones.
func (m *Message) takeOutValues(in *form.Input, inherited hotline.Body) (*form.Input, hotline.Body, error) {
	wrong := TypedValues(slices.Compact(slices.Sorted(slices.Values(in.Wrong))))
	all := slices.Concat(wrong, in.Remove)
	if len(all) == 0 {
		return in, inherited, nil
	}
	if slices.Contains(casefile.SaidAnew, m.Kind) {
		m.planCorrection(wrong)
		return in, inherited, nil
	}
	for i, value := range all {
		name := schema.Remove
		if i < len(wrong) {
			name = schema.Wrong
		}
		if m.told == nil || !slices.ContainsFunc(Correct(m.known.Case, m.To, TypedValues{value}).Retract,
			func(e *history.Entry) bool { // what stands only in words can be wrong, but is on no list
				return name == schema.Wrong || len(TypedValues{value}.ListedIn(e.Statement, e.Body)) > 0
			}) {
			return nil, nil, fault.WithHint(fault.SayWrong(name, "not-listed", "text", prose.OneLine(value)),
				"hotline show "+m.Re.Short()+" lists the addresses of the case")
		}
	}
	if in.WholeBody {
		return nil, nil, fault.SayWrong("", "no-body-to-correct")
	}
	rest := all.RemoveFrom(*wrong.TakeBack(*m.told))
	in = in.Without(&m.told.Facts, func(text string) bool { return all.Match(&indicators.Listing{Indicator: text}) })
	if len(wrong) == 0 && len(rest.Traffic.Rows) == 0 && len(m.told.Traffic.Rows) > 0 && len(in.Observations) == 0 {
		m.addRemark("rows-all-removed")
	}
	if i := slices.IndexFunc(m.known.Case.Alerts(), func(e *history.Entry) bool {
		return seq.Overlap(e.To, m.To) && e.Label() > m.TLP
	}); i >= 0 && len(all) > len(wrong) {
		m.addRemark("removal-unseen", "tlp", m.known.Case.Alerts()[i].Label().String())
	}
	m.planCorrection(wrong)
	return in, rest.Body(), nil
}

func (m *Message) planCorrection(wrong TypedValues) {
	correct := Correct
	if slices.Contains(casefile.SaidAnew, m.Kind) {
		correct = CorrectUnwarned
	}
	m.correction = messageCorrection{correct(m.known.Case, m.To, wrong), wrong}
}

// leaveCosignerToRetractions handles a correction by a statement that one officer signs. Its
// retractions still take two.
func (s *Composer) leaveCosignerToRetractions(m *Message) error {
	m.retractsWith, m.Cosigner = m.Cosigner, nil
	if m.retractsWith != nil {
		m.addRemark("retraction-waits", "releaser", m.retractsWith.Name)
	}
	return s.RequireSecondOfficer(&Message{Kind: hotline.KindRetract, Status: m.Status, Cosigner: m.retractsWith})
}

// NoteUnusedReleaser tells an officer who has named a releaser if no part of m waits for one.
func NoteUnusedReleaser(m *Message, name string) {
	if name != "" && m.Cosigner == nil && m.retractsWith == nil {
		m.addRemark("releaser-unused", "releaser", name)
	}
}

// A correction is one act of several statements: the officer's supplement, the restatements, and
// the retractions. The program writes the last two from what their readers have already, so they
// keep the labels of what they replace. The officer's own words stay in the supplement. Under a
// stricter label, a reader would get the retraction and lose the rest. A restatement repeats the
// words of what it replaces, to the same readers, with the wrong values marked.

// messageCorrection is the part of a message that takes back wrong values.
type messageCorrection struct {
	Correction
	wrong TypedValues
}

// without returns the rows that remain of t.
func (c *messageCorrection) without(t hotline.Traffic) hotline.Traffic {
	return c.wrong.TakeBackFromTraffic(t)
}

// withoutOtherRounds returns t without the rows of the rounds that m does not say anew.
func (m *Message) withoutOtherRounds(t hotline.Traffic) hotline.Traffic {
	if m.correction.Round == nil {
		return t
	}
	own := m.correction.without(history.TrafficOf(m.correction.Round.Body))
	for _, e := range m.known.Case.Rounds(m.known.Case.Standing()) {
		other := m.correction.without(history.TrafficOf(e.Body))
		t.Rows = seq.Without(t.Rows, seq.Without(other.Rows, own.Rows...)...)
	}
	t.Omitted = own.Omitted
	return t
}

// sampleOfRelist returns t as a sample of the list that a correction sends anew, if there is one.
// It holds each source and target of that list at most once, and counts the others. So its total is
// that of the list, with any rows that the officer has entered.
func (c *messageCorrection) sampleOfRelist(t, entered hotline.Traffic) hotline.Traffic {
	if len(c.Relist) == 0 {
		return t
	}
	rows := slices.Clone(entered.Rows)
	for _, row := range seq.Without(t.Rows, unsampled(t.Rows, c.Relist)...) {
		rows = append(rows, unsampled([]hotline.TrafficRow{row}, rows)...)
	}
	return hotline.Traffic{Rows: rows, Omitted: uint64(len(unsampled(c.Relist, rows)))}
}

// correctsForwarded reports whether m replaces a request that we have passed on.
func (m *Message) correctsForwarded() bool {
	return slices.Contains(m.correction.Retract, history.Forwarded(m.known.Case))
}

// CorrectionMessages returns the restatements and then the retractions, so that the addressees are
// never without a warning.
func (s *Composer) CorrectionMessages(m *Message) (list []*Message, err error) {
	for _, r := range m.correction.Restate {
		if m.restates(r) {
			continue
		}
		x, err := s.restatements(m, r)
		if err != nil {
			return nil, err
		}
		list = append(list, x...)
	}
	for _, e := range m.correction.Retract {
		values := seq.Map(m.correction.wrong.In(e), strconv.Quote)
		text := prose.English("write.wrongly-lists", "values", strings.Join(values, ", "))
		for _, x := range append([]*history.Entry{e}, m.known.Case.ListsOf(e.ID)...) {
			list = append(list, &Message{Kind: hotline.KindRetract, Re: &x.ID, To: s.FilterAddressable(x.To), TLP: x.Label(),
				Precedence: hotline.UsualPrecedence(hotline.KindRetract, x.Precedence), Reason: "mistaken",
				Cosigner: m.retractsWith, Body: &hotline.Words{Language: "en", Text: text}})
		}
	}
	return list, nil
}

// VerifyCorrection works out the correction of m again from the values that its drafted retractions
// name, and refuses parts that differ. They keep old labels and skip the check of addresses, so
// they must hold nothing of the drafter's own.
func (s *Composer) VerifyCorrection(m *Message, d *history.Draft) error {
	parts := CorrectionParts(d)
	if len(parts) == 0 {
		return nil
	}
	var wrong TypedValues
	for _, x := range parts {
		if x.Statement.Header.Kind != hotline.KindRetract {
			continue // the words of a restatement may quote anything
		}
		wrong = append(wrong, prose.NamedAsWrong(x.Body)...) // a text that is not ours is refused below
	}
	wrong = slices.Compact(slices.Sorted(slices.Values(wrong)))
	m.planCorrection(wrong)
	right, err := s.CorrectionMessages(m)
	if err != nil {
		return err
	}
	m.correction.Retract, m.correction.Lists = nil, nil
	for _, x := range parts {
		h := &x.Statement.Header
		if x.Body == nil || !slices.ContainsFunc(right, func(r *Message) bool {
			return r.Kind == h.Kind && r.TLP == h.TLP && slices.Equal(r.To, h.To) && reflect.DeepEqual(r.Re, h.Re) &&
				bytes.Equal(hotline.MustMarshal(r.Body), hotline.MustMarshal(x.Body))
		}) {
			return fault.Say(hotline.CodeStale, "hotline withdraw "+d.Statement.ID.Short()+" removes it; then draft it anew",
				"correction-differs", "id", d.Statement.ID.Short())
		}
		if h.Kind == hotline.KindRetract {
			m.correction.Retract = append(m.correction.Retract, m.known.Case.Find(*h.Re))
		}
	}
	s.searchLinkedCases(m)
	return nil
}

// searchLinkedCases adds to the correction of m, if it has one, our statements that name a wrong
// value in the cases that an inquiry ties to its own.
func (s *Composer) searchLinkedCases(m *Message) {
	for _, c := range s.From.Linked {
		m.correction.Search(c, m.To, m.correction.wrong)
		m.known.Partial = m.known.Partial || c.Partial
	}
}

// restates reports whether the supplement itself says all that r would, to the same readers.
func (m *Message) restates(r *Restatement) bool {
	facts := cmp.Or(history.IncidentFactsOf(m.Body), new(hotline.Facts))
	return !casefile.IsAlert(r.Like.Kind) && !r.HasWords() && len(r.Details) == 0 && r.TLP == m.TLP &&
		seq.Covers(history.TrafficOf(m.Body).Rows, r.Traffic.Rows) &&
		seq.Covers(facts.Indicators, r.Facts.Indicators) && seq.Covers(facts.Networks, r.Facts.Networks)
}

// restatements returns the statements that replace the reports of r: one like the main report, and
// one of each kind whose details would otherwise be lost. If an alert has no room for all their
// words, a supplement has the whole text.
func (s *Composer) restatements(m *Message, r *Restatement) (list []*Message, _ error) {
	old := r.Like.Statement
	text, language := r.Text(prose.Restatement(), m.correction.wrong)
	add := func(k hotline.Kind, body hotline.Body) *Message {
		// It is as urgent as what it replaces, since an alert's precedence sets the terms.
		list = append(list, &Message{Kind: k, Re: m.Re, To: s.FilterAddressable(r.Like.To), TLP: r.TLP,
			Precedence: old.Header.Precedence, Seats: old.Header.Seats, Body: body})
		return list[len(list)-1]
	}
	short := text
	if casefile.IsAlert(r.Like.Kind) {
		short = firstWords(text, hotline.MaxAlertWords)
		x := add(hotline.KindAlert, &hotline.Alert{Facts: r.Facts, Language: language, Text: short})
		x.Re, x.Detected, x.Assessed = old.Header.Re, cmp.Or(old.Header.Detected, m.known.Case.Detected), old.Header.Assessed
		if carried := old.Carried(); carried != nil {
			x.Re, x.Assessed = &carried.ID, carried.Header.Assessed
		}
	}
	if b, ok := r.Details[hotline.KindSupplement].(*hotline.Supplement); ok || short != text || r.Like.Kind == hotline.KindSupplement {
		b = cmp.Or(b, new(hotline.Supplement))
		b.Facts, b.Language, b.Text = r.Facts, language, text
		add(hotline.KindSupplement, new(*b))
	}
	// The state alone is among the facts of the others.
	if b, ok := r.Details[hotline.KindProgress].(*hotline.Progress); ok && (b.Measures != "" || r.Like.Kind == hotline.KindProgress) {
		b.Language, b.Text = language, text
		add(hotline.KindProgress, new(*b))
	}
	if b, ok := r.Details[hotline.KindFinal].(*hotline.Final); ok {
		b.Facts, b.Language, b.Text = r.Facts, language, text
		add(hotline.KindFinal, new(*b))
	}
	for _, x := range list {
		x.undated = m.known.Case.Undated()
		if err := s.setTraffic(x, r.Traffic, x.To, nil); err != nil {
			return nil, err
		}
	}
	return list, nil
}
