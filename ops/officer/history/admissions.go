package history

import (
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/ops/officer/prose"
)

// UnfinishedAdmissions returns our newest admission of each adviser, if it says that not all
// statements fit.
func UnfinishedAdmissions(f *casefile.File, self hotline.Party) (list []*casefile.Statement) {
	seen := map[hotline.Party]bool{}
	for _, x := range slices.Backward(f.Statements) {
		a, ok := x.Body.(*hotline.Admission)
		if !ok || x.From != self || seen[a.Adviser] {
			continue
		}
		seen[a.Adviser] = true
		if _, isPartial := prose.QuestionIn(a); isPartial && f.Stands(x) {
			list = append(list, x)
		}
	}
	return list
}

// WithheldFromAdviser returns the answers to "withhold" with which the rest of a case follows our
// admissions of an adviser. No admission records what its author chose, so this errs towards
// withholding: the text goes only if the newest admission that withheld anything has shown some.
func WithheldFromAdviser(f *casefile.File, self, adviser hotline.Party) []string {
	observations := []string{hotline.PartObservations.String()}
	for _, x := range slices.Backward(f.Statements) {
		a, ok := x.Body.(*hotline.Admission)
		if !ok || x.From != self || a.Adviser != adviser {
			continue
		}
		hidesText := false
		for _, e := range a.Excerpts {
			parts := e.Withheld()
			if slices.Contains(parts, hotline.PartText) {
				hidesText = true
			} else if parts != nil {
				return observations
			}
		}
		if hidesText {
			return append(observations, hotline.PartText.String())
		}
	}
	return observations
}
