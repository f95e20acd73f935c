package compose

import (
	"cmp"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/schema"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/form"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/prose"
	"example.org/hotline/ops/officer/seq"
)

// codeWithheld is the error code of the non-fatal errors that tell the officer which content is
// withheld from an adviser.
const codeWithheld hotline.Code = "withheld"

// addAdviserAndExcerpts adds the adviser to the addressees of an admission, and excerpts of the
// case's statements to its body.
func (s *Composer) addAdviserAndExcerpts(m *Message, b *hotline.Admission, in *form.Input) error {
	if !s.Convention().IsAdviser(b.Adviser) {
		return fault.SayWrong(schema.Adviser, "no-adviser", "party", b.Adviser)
	}
	if m.Case == nil {
		return fault.Say(hotline.CodeCase, "hotline inbox lists the statements with their cases", "no-case-to-admit")
	}
	m.To = append(m.To, b.Adviser)
	if in.WholeBody {
		return nil // The officer gave the whole body as JSON, including its excerpts.
	}
	m.withholds = in.Withhold
	s.addExcerpts(m, b, history.Restricted{})
	return nil
}

// NotPassed tells of each statement that an admission omits, or cuts further than the officer asked.
func NotPassed(m *Message) []error { return m.notPassed }

func (m *Message) notPassing(why error) { m.notPassed = append(m.notPassed, why) }

// addExcerpts sets the excerpts of an admission, without the restricted values. If some do not fit,
// it ends the text with the line that says so.
func (s *Composer) addExcerpts(m *Message, b *hotline.Admission, r history.Restricted) {
	b.Excerpts, m.notPassed = nil, nil
	earlier, passed := sealedStatementsIn(m.known.Case, b.Adviser)
	h := &hotline.Header{From: s.Party(), To: m.To, Case: m.Case, Status: m.Status,
		TLP: cmp.Or(m.TLP, hotline.TLPAmber), Convention: s.Convention().ID}
	room, more := maxSealableBodySize(len(m.To)+1), 0
	question, _ := prose.QuestionIn(b)
	b.Text = question + "\n" + prose.English(prose.NotAllFit) // so that the line has room
	position := map[string]int{}
	for n, x := range earlier {
		position[string(x.st.Raw)] = n
	}
	slices.SortStableFunc(earlier, func(x, y sealedStatement) int { return cmp.Compare(x.rank(), y.rank()) })
	for _, x := range earlier {
		e := m.excerptForAdviser(h, b, x)
		if e != nil {
			e = m.withoutRestricted(e, x.st, r)
		}
		// Skip a statement of which the adviser has already seen at least as much.
		if e == nil || slices.ContainsFunc(passed[x.st.ID],
			func(old hotline.Excerpt) bool { return seq.Covers(e.Withheld(), old.Withheld()) }) {
			continue
		}
		alone, with := *b, *b
		alone.Excerpts, with.Excerpts = []hotline.Excerpt{*e}, append(slices.Clone(b.Excerpts), *e)
		switch {
		case len(hotline.MustMarshal(&alone)) > room:
			m.notPassing(fault.Say(codeWithheld, "hand it over as a file: hotline show ID --disclose FILE", "too-large-to-pass",
				"kind", x.st.Header.Kind, "id", x.st.ID.Short()))
		case len(hotline.MustMarshal(&with)) > room, more > 0 && x.rank() == forwardLast:
			more++
		default:
			*b = with
		}
	}
	slices.SortFunc(b.Excerpts, func(x, y hotline.Excerpt) int {
		return cmp.Compare(position[string(x.Statement)], position[string(y.Statement)])
	})
	if more == 0 || len(b.Text) > hotline.MaxText { // the line must not get a long question refused
		b.Text = question
	}
	if more > 0 {
		m.notPassing(fault.Say(codeWithheld, "", "more-to-pass", "count", more))
	}
}

// The order in which statements get the room of an admission.
const (
	forwardFirst = iota // warnings, requests and answers, and the retractions that void them
	forwardNext
	forwardLast // acknowledgements
)

func (x sealedStatement) rank() int {
	h := &x.st.Header
	leading := []hotline.Kind{hotline.KindInquiry, hotline.KindConsult, hotline.KindAssistanceRequest,
		hotline.KindReply, hotline.KindAssistanceResponse, hotline.KindRetract}
	switch {
	case h.Kind == hotline.KindAcknowledgement:
		return forwardLast
	case casefile.IsAlert(h.Kind), slices.Contains(leading, h.Kind):
		return forwardFirst
	}
	return forwardNext
}

// withoutRestricted returns as much of an excerpt as holds no restricted value, or nil. A signed
// statement cannot be edited, so whole parts go.
func (m *Message) withoutRestricted(e *hotline.Excerpt, st *hotline.Statement, r history.Restricted) *hotline.Excerpt {
	for _, parts := range [][]hotline.BodyPart{nil, {hotline.PartObservations}, {hotline.PartText},
		{hotline.PartObservations, hotline.PartText}} {
		rest, err := e.Without(parts...)
		if err != nil || len(r.In(&hotline.Admission{Excerpts: []hotline.Excerpt{*rest}})) > 0 {
			continue
		}
		if parts != nil {
			m.notPassing(fault.Say(codeWithheld, "", "copy-withheld", "kind", st.Header.Kind, "id", st.ID.Short()))
		}
		return rest
	}
	m.notPassing(fault.Say(codeWithheld, "", "only-whole", "kind", st.Header.Kind, "id", st.ID.Short()))
	return nil
}

// maxSealableBodySize returns the size of the largest body that fits in a statement sealed to this
// many readers (CORE §3.6).
func maxSealableBodySize(readerCount int) int {
	const headerAndSignatures, sealedKey, sizeClass, blindAndPadding = 2048, 1250, 4096, 64
	return (hotline.MaxStatement-headerAndSignatures-readerCount*sealedKey)/sizeClass*sizeClass - blindAndPadding
}

// excerptForAdviser returns the excerpt of a statement that an admission may show the adviser. If
// there is none, it notes that and returns nil.
func (m *Message) excerptForAdviser(h *hotline.Header, b *hotline.Admission, x sealedStatement) *hotline.Excerpt {
	if x.whole == nil || b.CheckDisclosable(h, x.st) != nil {
		m.notPassing(fault.Say(codeWithheld, "", "not-passed", "kind", x.st.Header.Kind, "id", x.st.ID.Short()))
		return nil
	}
	e, err := x.whole.Without(m.withholds...)
	if err == nil && slices.Contains(m.withholds, hotline.PartObservations) {
		if address := e.Address(); address != "" {
			if e, err = e.Without(hotline.PartText); err == nil {
				m.notPassing(fault.Say(codeWithheld, "", "text-withheld",
					"kind", x.st.Header.Kind, "id", x.st.ID.Short(), "address", address))
			}
		}
	}
	if err != nil {
		m.notPassing(fault.Say(codeWithheld, "", "only-whole", "kind", x.st.Header.Kind, "id", x.st.ID.Short()))
		return nil
	}
	return e
}

// sealedStatement is a statement with its whole body, which is nil if we can't read it.
type sealedStatement struct {
	st    *hotline.Statement
	whole *hotline.Excerpt
}

// sealedStatementsIn returns the sealed statements of a case, oldest first. alreadyShown holds, by
// statement, the excerpts that earlier admissions showed the adviser.
func sealedStatementsIn(c *history.Case,
	adviser hotline.Party) (list []sealedStatement, alreadyShown map[hotline.ID][]hotline.Excerpt) {
	alreadyShown = map[hotline.ID][]hotline.Excerpt{}
	for _, it := range c.Entries {
		v, st := it.Record, it.Statement
		body, _ := history.OpenBody(st, v.Body, v.Blind) // a faulty body is not passed on
		x := sealedStatement{st: st.SealedPart()}
		if a, ok := body.(*hotline.Admission); ok && a.Adviser == adviser {
			for _, e := range a.Excerpts {
				if in, err := hotline.Parse(e.Statement); err == nil {
					alreadyShown[in.ID] = append(alreadyShown[in.ID], e)
				}
			}
		}
		if x.st == nil || it.Kind == hotline.KindAdmission ||
			slices.ContainsFunc(list, func(y sealedStatement) bool { return y.st.ID == x.st.ID }) {
			continue
		}
		if body != nil && len(v.Blind) > 0 {
			x.whole = &hotline.Excerpt{Statement: x.st.Raw, Blind: v.Blind, Body: v.Body}
		}
		list = append(list, x)
	}
	return list, alreadyShown
}
