package officer

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer/view"
)

// codeWithheld marks the warnings about what an admission leaves out.
const codeWithheld hotline.Code = "withheld"

// withholdWords are the answers to what an admission withholds. The first is the default.
var withholdWords = []string{"observations", "text", "nothing"}

// ParseWithheld reads the names of the parts of a body that are to be withheld, or "nothing".
func ParseWithheld(words []string) (parts []hotline.BodyPart, err error) {
	for _, word := range words {
		n, err := codeForWord("withhold", word, withholdWords)
		if err != nil {
			return nil, err
		}
		part := hotline.BodyPartByName(withholdWords[n-1])
		if part == 0 && len(words) > 1 {
			return nil, invalidChoiceError("withhold", strings.Join(words, ","), withholdWords)
		}
		if part != 0 {
			parts = append(parts, part)
		}
	}
	return parts, nil
}

// adviserChoices lists the advisers of the convention.
func (s *Profile) adviserChoices() []Choice {
	list := []Choice{}
	for _, m := range s.Convention().Parties {
		if m.Adviser {
			list = append(list, Choice{Answer: string(m.Party)})
		}
	}
	return list
}

// admit adds the adviser to the addressees of an admission, and the statements of the case to its
// body. It warns of every statement that it leaves out or cuts down further than asked.
func (s *Composer) admit(ctx context.Context, m *Message, b *hotline.Admission, a Answers) error {
	if !s.Convention().Advises(b.Adviser) {
		return SayWrong("adviser", "no-adviser", "party", b.Adviser)
	}
	if m.Case == nil {
		return Say(hotline.CodeCase, "hotline inbox lists the statements with their cases", "no-case-to-admit")
	}
	m.To = append(m.To, b.Adviser)
	if a.Text("body") != "" {
		return nil // the body has its excerpts
	}
	words := a.values("withhold")
	if len(words) == 0 {
		words = withholdWords[:1]
	}
	withheld, err := ParseWithheld(words)
	if err != nil {
		return err
	}
	earlier, passed, err := s.reader.excerpts(ctx, m.Re, b.Adviser)
	if err != nil {
		return err
	}
	h := &hotline.Header{From: s.Party(), To: m.To, Case: m.Case, Status: m.Status,
		TLP: cmp.Or(m.TLP, hotline.TLPAmber), Convention: s.Convention().ID}
	room, more := bodyRoom(len(m.To)+1), 0
	for _, x := range earlier {
		e := s.passable(h, b, x, withheld)
		if e == nil || slices.ContainsFunc(passed[x.st.ID], func(old hotline.Excerpt) bool { return covers(&old, e) }) {
			continue
		}
		alone, with := *b, *b
		alone.Excerpts, with.Excerpts = []hotline.Excerpt{*e}, append(slices.Clone(b.Excerpts), *e)
		switch {
		case len(hotline.MustMarshal(&alone)) > room:
			s.warn(Say(codeWithheld, "hand it over as a file: hotline show ID --disclose FILE", "too-large-to-pass",
				"kind", x.st.Header.Kind, "id", x.st.ID.Short()))
		case len(hotline.MustMarshal(&with)) > room:
			more++
		default:
			*b = with
		}
	}
	if more > 0 {
		s.warn(Say(codeWithheld, "", "more-to-pass", "count", more))
	}
	return nil
}

// covers reports whether one excerpt of a statement shows every part that another shows.
func covers(e, other *hotline.Excerpt) bool {
	return !slices.ContainsFunc(e.Withheld(), func(p hotline.BodyPart) bool {
		return !slices.Contains(other.Withheld(), p)
	})
}

// bodyRoom returns the size of a body that fits a statement with so many readers (SPEC §3.6).
func bodyRoom(readers int) int {
	const headerAndSignatures, sealedKey, sizeClass, blindAndPadding = 2048, 1250, 4096, 64
	return (hotline.MaxStatement-headerAndSignatures-readers*sealedKey)/sizeClass*sizeClass - blindAndPadding
}

// passable returns what an admission may show of a statement, or nil.
func (s *Composer) passable(h *hotline.Header, b *hotline.Admission, x sealedStatement,
	withheld []hotline.BodyPart) *hotline.Excerpt {
	if x.whole == nil || b.MayHold(h, x.st) != nil {
		s.warn(Say(codeWithheld, "", "not-passed", "kind", x.st.Header.Kind, "id", x.st.ID.Short()))
		return nil
	}
	e, err := x.whole.Without(withheld...)
	if err == nil && slices.Contains(withheld, hotline.PartObservations) {
		if address := e.Address(); address != "" {
			if e, err = e.Without(hotline.PartText); err == nil {
				s.warn(Say(codeWithheld, "", "text-withheld",
					"kind", x.st.Header.Kind, "id", x.st.ID.Short(), "address", address))
			}
		}
	}
	if err != nil {
		s.warn(Say(codeWithheld, "", "only-whole", "kind", x.st.Header.Kind, "id", x.st.ID.Short()))
		return nil
	}
	return e
}

// sealedStatement is a statement with its whole body, which is nil if we can't read it.
type sealedStatement struct {
	st    *hotline.Statement
	whole *hotline.Excerpt
}

// excerpts returns the sealed statements in the case of a statement, oldest first. passed holds
// what earlier admissions showed the adviser of each.
func (s *Reader) excerpts(ctx context.Context, of *hotline.ID,
	adviser hotline.Party) (list []sealedStatement, passed map[hotline.ID][]hotline.Excerpt, err error) {
	v, _, err := s.conn.Find(ctx, of.String())
	if err != nil {
		return nil, nil, err
	}
	items, err := s.History(ctx, v)
	if err != nil {
		return nil, nil, err
	}
	items = slices.DeleteFunc(items, func(it desk.InboxItem) bool { return it.Code != "" })
	passed = map[hotline.ID][]hotline.Excerpt{}
	for _, it := range slices.Backward(items) {
		v, st, err := s.conn.Find(ctx, it.ID.String())
		if err != nil {
			return nil, nil, err
		}
		body, _ := view.OpenBody(st, v.Body, v.Blind) // a faulty body is not passed on
		x := sealedStatement{st: st.SealedPart()}
		if a, ok := body.(*hotline.Admission); ok && a.Adviser == adviser {
			for _, e := range a.Excerpts {
				if in, err := hotline.Parse(e.Statement); err == nil {
					passed[in.ID] = append(passed[in.ID], e)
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
	return list, passed, nil
}
