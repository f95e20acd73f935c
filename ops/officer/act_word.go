package officer

import (
	"cmp"
	"context"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/ops/officer/compose"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/query"
)

// checkWordIsCurrent refuses a victim's word on the traffic if its attack has changed since the
// word was written. It would be logged after that news but dated before it, and its author was
// asked nothing about it. m may be nil.
//
// A case that cannot be read in time holds nothing up.
func (s *Session) checkWordIsCurrent(ctx context.Context, m *compose.Message) error {
	if m == nil || m.Case == nil || cmp.Or(m.Confirms, casefile.PhraseIn(m.Kind, m.Body)) == 0 {
		return nil
	}
	known := compose.KnownOf(m)
	if known == nil || len(known.Case.Entries) == 0 {
		return nil
	}

	ctx, cancel := context.WithTimeout(ctx, query.AdvisoryTimeout)
	defer cancel()
	now, err := s.Reader().FileOfCase(ctx, *m.Case)
	if err != nil {
		return nil
	}

	isNew := func(x *casefile.Statement) bool { return x != nil && known.Case.File.Find(x.ID) == nil }
	for _, to := range m.To {
		if slices.ContainsFunc(decisiveStatements(now, s.Party(), to), isNew) {
			return fault.Say(hotline.CodeStale, "hotline status shows how the attack stands now", "attack-changed")
		}
	}
	return nil
}

// decisiveStatements returns what has last changed an attack, and the retractions between its two
// parties. Some may be nil.
func decisiveStatements(f *casefile.File, victim, other hotline.Party) []*casefile.Statement {
	a := f.Between(victim, other)
	list := []*casefile.Statement{a.Last, a.Word}
	for _, x := range f.Retractions() {
		if x.From == other && slices.Contains(x.To, victim) || x.From == victim && slices.Contains(x.To, other) {
			list = append(list, x)
		}
	}
	return list
}
