package write

import (
	"slices"
	"sync/atomic"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/officer/console/internal/session"
	"example.org/hotline/ops/officer/console/internal/web"
	"example.org/hotline/ops/officer/review"
	"example.org/hotline/ops/officer/words"
)

var warningReviewTemplate = web.NewTemplate[*warningReviewPage]("warn-review")

// plannedWarning is the act of signing the steps of a warning. It is its own only part.
type plannedWarning struct {
	usualAct
	progress
	*officer.Warning
	form atomic.Pointer[session.UnsentForm] // replaced if signing stops after the case was opened
}

func newPlannedWarning(w *officer.Warning, form *session.UnsentForm) *plannedWarning {
	p := &plannedWarning{Warning: w}
	p.form.Store(form)
	return p
}

func (w *plannedWarning) show(r *request, c *confirmation, frame signingPage) *web.Response {
	review, err := w.Review(r.Context(), r.reviewFormatter())
	if err != nil {
		return web.ErrorView(r.Request, err, w.form.Load().TypedText())
	}
	return warningReviewTemplate.Show(r.TranslateFormText("warn-review"), r.newWarningReview(c.in, w, review, frame))
}

// warningReviewPage shows all statements of a warning before they are signed.
type warningReviewPage struct {
	signingPage
	Alerts      []addressedAlert
	Meaning     []string        // what the alerts do not imply, once for all
	Decisions   []words.Row     // the convention's questions with their answers
	Records     []warningRecord // the detection and the assessments
	Neutral     []words.Row     // the facts of Records that say nothing
	Follows     *signingEffects
	Claims      []string // sentences that say which party lists each target as its own
	Cautions    cautions
	LabelOfCase hotline.TLP
}

// warningRecord is a statement of a warning that stays in our log.
type warningRecord struct {
	officer.WarningText
	IsAssessment bool
}

// Facts returns the coded facts of the alerts and assessments.
func (d *warningReviewPage) Facts() (rows []words.Row) {
	for _, a := range d.Alerts {
		rows = append(rows, a.Rows...)
	}
	for _, x := range d.Records {
		if x.IsAssessment {
			rows = append(rows, x.Rows...)
		}
	}
	return rows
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
	p, c := r.reviewFormatter(), new(signingEffects)
	unattended, outcome := w.DescribeAutomaticDelivery(p), w.DescribeWhoIsWarned(p)
	for _, text := range w.EffectsOfSigning(p) {
		if outcome == nil || slices.Contains(outcome, text) {
			c.Outcome = append(c.Outcome, signingEffect{text, text == unattended})
		} else {
			c.Rest = append(c.Rest, text)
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
func (r *request) newWarningReview(i *session.Session, w *plannedWarning, review *review.Review,
	frame signingPage) *warningReviewPage {
	p := r.FormatterWith(words.ExactTimes)
	d := &warningReviewPage{signingPage: frame, Follows: r.describeSigningEffects(w.Warning),
		Claims:   w.DescribeTargetOwners(r.Book),
		Cautions: r.showReview(w, review), LabelOfCase: w.LabelOfCase}
	d.Button.Act, d.Button.Back = r.TranslateFormText("warn-sign-below"), w.form.Load().URL()
	var to []hotline.Party
	act := codebook.Key("write.warn-sign")
	for n, text := range w.TextsToReview(p) {
		h := text.Header
		d.Button.Status = h.Status
		if h.Kind == hotline.KindAlert {
			to = append(to, h.To...)
			if len(h.Authors) > 1 {
				act = "write.warn-draft"
			}
			heading := r.TranslateFormText("will-read", "parties", p.PartyNames(h.To))
			alert := r.NewStatementLayout(r.Book, h, w.Steps[n].Body, text.Rows, h.To[0])
			d.Alerts = append(d.Alerts, addressedAlert{heading, alert})
			for _, sentence := range alert.Meaning {
				if !slices.Contains(d.Meaning, sentence) {
					d.Meaning = append(d.Meaning, sentence)
				}
			}
			continue
		}
		if c := &i.Convention().Convention; d.Decisions == nil && len(h.Answers) == len(c.Questions) {
			for k, yes := range h.Answers {
				d.Decisions = append(d.Decisions, words.Row{Name: words.TranslateDecisionText(r.Book, c, c.Questions[k]),
					Value: r.Text(map[bool]codebook.Key{true: "say.yes", false: "say.no"}[yes])})
			}
		}
		text.Rows = slices.DeleteFunc(text.Rows, func(row words.Row) bool {
			if row.Neutral && !slices.Contains(d.Neutral, row) {
				d.Neutral = append(d.Neutral, row)
			}
			return row.Neutral || row.Label == "answers" || row.Name == "" ||
				row.Label == "verdict" && h.Verdict == hotline.Notifiable
		})
		if len(text.Rows) > 0 {
			d.Records = append(d.Records, warningRecord{text, h.Kind == hotline.KindAssessment})
		}
	}
	if to != nil {
		d.Button.Act = r.Text(act, "parties", p.PartyNames(to))
	}
	return d
}
