package officer

import (
	"bytes"
	"cmp"
	"context"
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/ops/internal/prose"
	"example.org/hotline/ops/officer/internal/plan"
	"example.org/hotline/ops/officer/view"
)

// A correction is one act of several statements: the officer's supplement, the restatements, and
// the retractions. The program writes the last two from what their readers have already, so they
// keep the labels of what they replace. The officer's own words stay in the supplement.

// correction is the part of a message that takes back wrong values.
type correction struct {
	plan.Correction
	wrong plan.Values
}

func isRestatement(b hotline.Body) bool {
	return strings.HasPrefix(view.TextOf(b), prose.Restatement())
}

// maxRestatements is how many milliseconds before its supplement a restatement may be dated.
const maxRestatements = maxDecidingPerParty

// correctionParts returns the statements that follow the supplement of a correction.
func (s *Composer) correctionParts(ctx context.Context, m *Message, issued hotline.Time) (list []*Unsigned, err error) {
	parts, err := s.correctionMessages(m)
	for i, x := range parts {
		at := issued
		if x.Kind != hotline.KindRetract {
			// The report that was signed last has the present list, and that must be the
			// supplement.
			at -= hotline.Time(len(parts) - len(m.correction.Retract) - i)
		}
		x.Status, x.Case, x.Cosigner = m.Status, m.Case, m.Cosigner
		u, err := s.buildUnsigned(ctx, x, at)
		if err != nil {
			return nil, err
		}
		list = append(list, u)
	}
	return list, err
}

// correctionMessages returns the restatements and then the retractions, so that the addressees are
// never without a warning.
func (s *Composer) correctionMessages(m *Message) (list []*Message, err error) {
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
		var values []string
		for _, value := range m.correction.wrong.In(e) {
			values = append(values, strconv.Quote(value))
		}
		text := prose.English("write.wrongly-lists", "values", strings.Join(values, ", "))
		list = append(list, &Message{Kind: hotline.KindRetract, Re: &e.ID, To: s.FilterAddressable(e.To), TLP: e.Label(),
			Precedence: hotline.UsualPrecedence(hotline.KindRetract, e.Precedence), Reason: "mistaken",
			Body: &hotline.Words{Language: "en", Text: text}})
	}
	return list, nil
}

var quotedValue = regexp.MustCompile(`"(?:[^"\\]|\\.)*"`)

// namedAsWrong returns the values that the retraction of a correction names. It returns none for
// an officer's own words.
func namedAsWrong(retraction hotline.Body) (wrong plan.Values) {
	text := view.TextOf(retraction)
	quoted := quotedValue.FindAllString(text, -1)
	if text != prose.English("write.wrongly-lists", "values", strings.Join(quoted, ", ")) {
		return nil
	}
	for _, q := range quoted {
		if value, err := strconv.Unquote(q); err == nil {
			wrong = append(wrong, value)
		}
	}
	return wrong
}

// verifyCorrection works out the correction of m again from the values that its drafted retractions
// name, and refuses parts that differ. They keep old labels and skip the check of addresses, so
// they must hold nothing of the drafter's own.
func (s *Composer) verifyCorrection(m *Message, d *view.Draft) error {
	parts := CorrectionParts(d)
	if len(parts) == 0 {
		return nil
	}
	var wrong plan.Values
	for _, x := range parts {
		if x.Statement.Header.Kind != hotline.KindRetract {
			continue // the words of a restatement may quote anything
		}
		wrong = append(wrong, namedAsWrong(x.Body)...) // a text that is not ours is refused below
	}
	wrong = slices.Compact(slices.Sorted(slices.Values(wrong)))
	m.correction = correction{plan.Correct(m.known.Case, m.To, wrong), wrong}
	right, err := s.correctionMessages(m)
	if err != nil {
		return err
	}
	m.correction.Retract = nil
	for _, x := range parts {
		h := &x.Statement.Header
		if x.Body == nil || !slices.ContainsFunc(right, func(r *Message) bool {
			return r.Kind == h.Kind && r.TLP == h.TLP && slices.Equal(r.To, h.To) && reflect.DeepEqual(r.Re, h.Re) &&
				bytes.Equal(hotline.MustMarshal(r.Body), hotline.MustMarshal(x.Body))
		}) {
			return Say(hotline.CodeStale, "hotline withdraw "+d.Statement.ID.Short()+" removes it; then draft it anew",
				"correction-differs", "id", d.Statement.ID.Short())
		}
		if h.Kind == hotline.KindRetract {
			m.correction.Retract = append(m.correction.Retract, m.known.Case.Find(*h.Re))
		}
	}
	return nil
}

// searchLinkedCases adds to the correction of m, if it has one, our statements that name a wrong
// value in the cases that an inquiry ties to its own.
func (s *Composer) searchLinkedCases(ctx context.Context, m *Message) error {
	if len(m.correction.wrong) == 0 {
		return nil
	}
	linked, err := s.reader.linkedCases(ctx, m.known.Case)
	for _, l := range linked {
		c, failed := s.reader.history(ctx, l.ID)
		if err = failed; err != nil {
			break
		}
		m.correction.Search(c, m.To, m.correction.wrong)
		m.known.Partial = m.known.Partial || c.Partial
	}
	if isSingleStatementError(err) {
		m.known.Partial, err = true, nil // which the check says
	}
	return err
}

// restates reports whether the supplement itself says all that r would, to the same readers.
func (m *Message) restates(r *plan.Restatement) bool {
	facts := cmp.Or(view.IncidentFactsOf(m.Body), new(hotline.Facts))
	return !casefile.IsAlert(r.Like.Kind) && !r.HasWords() && r.TLP == m.TLP &&
		hasAll(view.TrafficOf(m.Body).Rows, r.Traffic.Rows) &&
		hasAll(facts.Indicators, r.Facts.Indicators) && hasAll(facts.Networks, r.Facts.Networks)
}

func hasAll[T comparable](list, wanted []T) bool {
	return !slices.ContainsFunc(wanted, func(x T) bool { return !slices.Contains(list, x) })
}

// restatements returns the statement that replaces the reports of r. If that is an alert without
// room for all their words, a supplement with the whole text follows.
func (s *Composer) restatements(m *Message, r *plan.Restatement) ([]*Message, error) {
	old := r.Like.Statement
	text, language := r.Text(prose.Restatement(), m.correction.wrong)
	// It is as urgent as what it replaces, since an alert's precedence sets the terms.
	x := &Message{Kind: hotline.KindSupplement, Re: m.Re, To: s.FilterAddressable(r.Like.To), TLP: r.TLP,
		Precedence: old.Header.Precedence, Seats: old.Header.Seats,
		Body: &hotline.Supplement{Facts: r.Facts, Language: language, Text: text}}
	list := []*Message{x}
	if p, ok := r.Like.Body.(*hotline.Progress); ok {
		x.Kind, x.Body = hotline.KindProgress, &hotline.Progress{State: p.State, Language: language, Text: text,
			Measures: m.correction.wrong.Mark(p.Measures, hotline.MaxText)}
	}
	if casefile.IsAlert(r.Like.Kind) {
		short := plan.FirstWords(text, hotline.MaxAlertWords)
		if whole := *x; short != text {
			list = append(list, &whole)
		}
		x.Kind, x.Body = hotline.KindAlert, &hotline.Alert{Facts: r.Facts, Language: language, Text: short}
		x.Re, x.Detected, x.Assessed = old.Header.Re, cmp.Or(old.Header.Detected, m.known.Case.Detected), old.Header.Assessed
		if carried := old.Carried(); carried != nil {
			x.Re, x.Assessed = &carried.ID, carried.Header.Assessed
		}
	}
	for _, x := range list {
		x.undated = m.known.Case.Undated()
		if err := s.setTraffic(x, r.Traffic, x.To, nil); err != nil {
			return nil, err
		}
	}
	return list, nil
}

// CorrectionParts returns the restatements and retractions that leave with a drafted correction, in
// the order in which they were written. It returns none for another draft.
func CorrectionParts(d *view.Draft) []*view.Draft {
	parts := slices.DeleteFunc(slices.Clone(d.Further), func(x *view.Draft) bool { return !belongsToCorrection(d, x) })
	slices.SortStableFunc(parts, func(a, b *view.Draft) int {
		return cmp.Compare(a.Statement.Header.Issued, b.Statement.Header.Issued)
	})
	return parts
}

// belongsToCorrection reports whether x is a restatement or a retraction that was drafted with the
// supplement d.
func belongsToCorrection(d, x *view.Draft) bool {
	a, b := &d.Statement.Header, &x.Statement.Header
	if a.Kind != hotline.KindSupplement || b.Case == nil || *a.Case != *b.Case || !slices.Equal(a.Authors, b.Authors) ||
		isRestatement(d.Body) {
		return false
	}
	return b.Kind == hotline.KindRetract && a.Issued == b.Issued ||
		isRestatement(x.Body) && b.Issued < a.Issued && a.Issued-b.Issued <= maxRestatements
}
