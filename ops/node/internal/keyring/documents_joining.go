package keyring

import (
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/ledger"
)

// The ledger lets a party send before it takes part, but refuses every answer to it. That cannot
// change in a running log, so leaders keep such statements out (SPEC §5.1).

// JoinsAt is hotline.JoinsAt for a ledger, whose time never goes back.
func JoinsAt(s *ledger.State, p hotline.Party, t hotline.Time) hotline.Time {
	return hotline.JoinsAt(p, s.Conventions(), max(t, s.Time()))
}

// CheckSenderTakesPart refuses a statement that would open a duty before its sender takes part.
//
// Our officers may still answer: a peer whose clock is ahead may have warned us already. A peer's
// statement gets CodeBusy, so that it is delivered again when our own clock has reached the day.
func CheckSenderTakesPart(s *ledger.State, st *hotline.Statement, t hotline.Time) error {
	h, rules := &st.Header, st.Header.Kind.Rules()
	from := JoinsAt(s, h.From, t)
	if from == 0 {
		return nil
	}
	day := from.Std().Format("2006-01-02 15:04Z")
	if h.From != s.Self() {
		if rules.OpensAck || h.Kind == hotline.KindLineTest {
			return hotline.Refuse(hotline.CodeBusy,
				"%s takes part only from %s, and nobody can answer it before: deliver this again then", h.From, day)
		}
		return nil
	}
	begins := h.Case == nil && h.Re == nil && (rules.Opens || len(h.To) > 0)
	if rules.Class != hotline.ByOfficers || !begins || s.Submitted(st.ID) {
		return nil
	}
	return hotline.Refuse(hotline.CodeConvention, "%s takes part only from %s, and no party can acknowledge its "+
		"statements before: telephone if it is urgent", h.From, day)
}
