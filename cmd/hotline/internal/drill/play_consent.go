package drill

import (
	"context"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/officer/exercise"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/prose"
)

// codeConsent means that the exercise is not announced, or a party has not acknowledged that.
const codeConsent hotline.Code = "consent"

// findAnnouncement finds the newest announcement of a script that is not retracted. It refuses
// unless every other party has acknowledged the announcement and the window is open.
func findAnnouncement(ctx context.Context, s *officer.Session, x *exercise.Script) (*exercise.Exercise, error) {
	if !slices.Contains(x.Parties(), s.Party()) {
		return nil, fault.Refuse(hotline.CodeWrongSender,
			"give another script: hotline drill check FILE names the parties", "%s takes no part in the exercise %s",
			s.Party(), x.Name)
	}
	for e, err := range s.Reader().ExercisesOf(ctx, x) {
		if err != nil {
			return nil, err
		}
		if !e.Retracted {
			return e, checkConsent(s, e)
		}
	}
	return nil, fault.Refuse(codeConsent,
		"ask an operator of "+string(x.Lead)+" to announce it: hotline drill announce FILE",
		"no announcement of this exact script (SHA-256 %x) is in the log", x.Digest)
}

func checkConsent(s *officer.Session, e *exercise.Exercise) error {
	switch now := s.Time(); {
	case e.Disputed:
		return fault.Refuse(codeConsent, "settle the dispute first: hotline inbox --kind dispute lists it",
			"the announcement %s is disputed", e.ID.Short())
	case e.Awaited != nil:
		hint := "ask them to acknowledge it, as every party must"
		if e.Awaited[0] == s.Party() {
			hint = "hotline ack " + e.ID.Short()
		}
		return fault.Refuse(codeConsent, hint, "nobody of %s has acknowledged the announcement %s",
			e.Awaited[0], e.ID.Short())
	case e.Stopped != nil:
		return fault.Refuse(codeConsent, "announce another: hotline drill announce FILE",
			"%s has stopped the exercise", e.Stopped.Party)
	case now < e.From || now >= e.Until:
		return fault.Refuse(codeConsent, "begin within it, or announce another: hotline drill announce FILE",
			"the window of the exercise is %s to %s", prose.Clock(e.From), prose.Clock(e.Until))
	}
	return nil
}
