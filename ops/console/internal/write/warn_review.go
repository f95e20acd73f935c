package write

import (
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/console/internal/web"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/officer/view"
)

// warningReviewPage is the data of warn-review.html.
type warningReviewPage struct {
	signButton
	Back      string
	Act       string // the words of the button
	Alerts    []addressedAlert
	Decisions []view.Row            // the convention's questions with their answers
	Records   []officer.WarningText // the detection and the assessments
	Neutral   []view.Row            // the facts of Records that say nothing
	Follows   *signingEffects
	Claims    []string // sentences that say which party lists each target as its own
	Cautions  cautions
}

// signingEffect is one sentence that tells the officer what signing a warning will cause.
type signingEffect struct {
	Text       string
	Unattended bool // it happens automatically, without an officer's action
}

// signingEffects holds what follows from signing: who is warned, and the rest, which is folded.
type signingEffects struct {
	Outcome []signingEffect
	Rest    []string
}

func (r *request) describeSigningEffects(w *officer.Warning) *signingEffects {
	p, c := r.Formatter(), new(signingEffects)
	unattended, outcome := w.DescribeAutomaticDelivery(p), w.DescribeWhoIsWarned(p)
	for _, text := range w.EffectsOfSigning(p) {
		if outcome == nil || slices.Contains(outcome, text) {
			c.Outcome = append(c.Outcome, signingEffect{r.ShortenTimes(text), text == unattended})
		} else {
			c.Rest = append(c.Rest, r.ShortenTimes(text))
		}
	}
	return c
}

// addressedAlert is the preview of an alert, with a heading that names its addressees.
type addressedAlert struct {
	Heading string
	*web.StatementLayout
}

// newWarningReview lays out every statement of a warning, and all that follows from signing them.
func (r *request) newWarningReview(s *confirmation, review *officer.SigningReview, button signButton) *warningReviewPage {
	w, p := s.warning, r.Formatter()
	d := &warningReviewPage{signButton: button, Back: w.form.URL(),
		Act: r.TranslateFormText("warn-sign-below"), Follows: r.describeSigningEffects(w.Warning),
		Claims:   w.DescribeTargetOwners(r.Book),
		Cautions: r.showReview(s, review)}
	var to []hotline.Party
	act := "warn-sign"
	for n, text := range w.TextsToReview(p) {
		h := text.Header
		d.Status = h.Status
		if h.Kind == hotline.KindAlert {
			to = append(to, h.To...)
			if len(h.Authors) > 1 {
				act = "warn-draft"
			}
			heading := r.TranslateFormText("will-read", "parties", p.PartyNames(h.To))
			d.Alerts = append(d.Alerts,
				addressedAlert{heading, r.NewStatementLayout(r.Book, h, w.Steps[n].Body, text.Rows, h.To[0])})
			continue
		}
		if c := &s.in.Convention().Convention; d.Decisions == nil && len(h.Answers) == len(c.Questions) {
			for k, yes := range h.Answers {
				d.Decisions = append(d.Decisions, view.Row{Name: view.TranslateDecisionText(r.Book, c, c.Questions[k]),
					Value: r.Say(map[bool]string{true: "yes", false: "no"}[yes])})
			}
		}
		text.Rows = slices.DeleteFunc(text.Rows, func(row view.Row) bool {
			if row.Neutral && !slices.Contains(d.Neutral, row) {
				d.Neutral = append(d.Neutral, row)
			}
			return row.Neutral || row.Label == "answers" || row.Name == "" ||
				row.Label == "verdict" && h.Verdict == hotline.Notifiable
		})
		if len(text.Rows) > 0 {
			d.Records = append(d.Records, text)
		}
	}
	if to != nil {
		d.Act = r.TranslateFormText(act, "parties", p.PartyNames(to))
	}
	return d
}
