package board

import (
	"fmt"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/ops/input/strict"
	"example.org/hotline/ops/officer/seq"
)

// Command returns the command line that takes a step other than a reply.
func Command(s *casefile.Step) string {
	id := s.About.ID.Short()
	switch to := s.Addressee(); {
	case s.Do == casefile.PassSources:
		return fmt.Sprintf("hotline send information --case %s --to %s --onward %s --text TEXT", id, to, s.Origin.Short())
	case s.Do == casefile.PassNews && s.Untold.LifeAtRisk:
		return PhraseCommand(to, s.About, casefile.PhraseLives)
	case s.Do == casefile.PassNews:
		return fmt.Sprintf("hotline inquire --case %s --to %s --request stop --question TEXT", id, to)
	case s.Corrects():
		return correctionCommand(id, s.Wrong)
	case s.Early:
		return "hotline send supplement " + id + " --traffic " + s.Untold.Says.String()
	}
	switch s.Form {
	case hotline.KindInformation:
		if len(s.About.To) > 1 && s.About.From != s.Party {
			id += " --to " + string(s.Party)
		}
		if s.Do == casefile.Relay {
			return "hotline confirm " + id + " --traffic continues"
		}
		if s.Do == casefile.RelayEnd {
			return "hotline confirm " + id + " --traffic ended"
		}
		return "hotline confirm " + id + " --traffic ended|continues"
	case hotline.KindText:
		to := s.About.From
		if s.Do == casefile.LookAgain || s.Do == casefile.AwaitEnd {
			to = s.Party // the subject may be ours
		}
		return fmt.Sprintf("hotline send text --to %s --re %s --text TEXT", to, id)
	case hotline.KindInquiry:
		return "hotline inquire --onward " + s.About.Re.Short()
	case hotline.KindSupplement:
		return correctionCommand(id, nil)
	case hotline.KindRetract:
		return "hotline retract " + id + " --reason mistaken --text TEXT"
	}
	return "hotline show " + id
}

// correctionCommand returns the command line that takes back values. It has a placeholder if they
// are not known.
func correctionCommand(id string, wrong []string) string {
	if len(wrong) == 0 {
		wrong = []string{"VALUE"}
	}
	return "hotline send supplement " + id + " --wrong " + strings.Join(seq.Map(wrong, strict.Shell), " --wrong ")
}

// PhraseCommand returns the command line that sends a fixed phrase in the case of a statement.
func PhraseCommand(to hotline.Party, about *casefile.Statement, phrase string) string {
	return fmt.Sprintf("hotline send text --to %s --re %s --text %q", to, about.ID.Short(), phrase)
}
