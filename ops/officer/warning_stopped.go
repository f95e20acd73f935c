package officer

import (
	"cmp"
	"context"

	"example.org/hotline/hotline/schema"
	"example.org/hotline/ops/officer/form"
	"example.org/hotline/ops/officer/guide"
	"example.org/hotline/ops/officer/seq"
)

// stopAfterDetection turns a plan whose content was refused into one that signs only a detection,
// without that content. So an attacker cannot keep a warning from a person by what it sends.
//
// It returns the error of a warning that signs nothing: refusal, or a mistake in the other answers.
func (s *Composer) stopAfterDetection(ctx context.Context, w *Warning, refusal error) error {
	if w.source == nil || w.source.Named || w.source.HasAlert() {
		return refusal
	}
	given := w.source.Given
	field, isUnfit := guide.UnfitContent(refusal, given)
	if !isUnfit {
		return refusal
	}
	w.Unfit = seq.Without([]string{field}, "")
	if w.source.In != nil { // an earlier attempt has logged the detection
		w.stop = refusal
		return nil
	}

	plan := func(a form.Answers) (*Warning, error) {
		return s.planWarning(ctx, w.source.About, guide.Planner{Given: a})
	}
	kept := guide.WithoutDetails(given)
	rest, err := plan(kept)
	if rest.detection == nil && given.Text(schema.Observation) != "" {
		kept = s.guide(w.from).WithoutRows(kept)
		w.Unfit = seq.Union(w.Unfit, []string{schema.Observation})
		rest, err = plan(kept)
	}
	detection := rest.detection
	if detection == nil {
		return refusal
	}

	// Words that are too long for an alert would hide a mistake in the other answers.
	if _, isUnfit := guide.UnfitContent(err, kept); isUnfit {
		delete(kept, schema.Text)
		rest, err = plan(form.WithDefault(kept, schema.Text, "…"))
	}
	if _, isUnfit := guide.UnfitContent(err, kept); err != nil && !isUnfit {
		return err
	}
	if !guide.LacksOnlyAddressee(rest.Missing) && rest.Err() != nil {
		return rest.Err()
	}

	w.Parts, w.Case, w.stop = []*Part{detection.part}, detection.in, refusal
	w.Hit = cmp.Or(w.Hit, rest.Hit)
	return nil
}
