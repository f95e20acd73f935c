package write

import (
	"slices"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/ops/officer/console/internal/session"
	"example.org/hotline/ops/officer/console/internal/web"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/prose"
	"example.org/hotline/ops/officer/review"
	"example.org/hotline/ops/officer/words"
)

var confirmationTemplate = web.NewTemplate[*confirmationPage]("sheet")

// confirmationPage shows a single statement or draft before it is signed.
type confirmationPage struct {
	signingPage
	Says      string
	Letter    *web.StatementLayout
	InCase    *web.Quotation // nil for an alert, and outside a case
	Answers   *web.Quotation // first words of the other party's statement that this one answers
	Sources   string         // of the attack that a reply speaks of, or ""
	Readers   []string       // who may come to read the content, and when
	Cautions  cautions
	AsksWords bool // the page has a field whose words replace the proposed text

	TakesBack *retractedStatement // nil unless a retraction is signed
	Handover  *handoverNews       // nil unless the desk is handed over

	Withdrawal *web.Withdrawal        // of the draft to release, or nil
	Parts      []*web.StatementLayout // the other statements of a drafted correction, or a second new one
}

// handoverNews keeps the text of a handover from passing for the present.
type handoverNews struct {
	Signed  hotline.Time   // when its author signed; 0 before that
	Caution string         // why the text may be out of date, or ""
	Lines   []proposedLine // of the text that Shift proposes now, shown with a caution
	TLP     hotline.TLP    // of Lines

	Language codebook.Language // of Lines
	Replaces []hotline.ID      // the author's earlier drafts, which signing withdraws
}

type proposedLine struct {
	Text      string
	IsLacking bool // in the handover
}

// retractedStatement names the subject of a retraction.
type retractedStatement struct {
	web.Link
	Words string
	TLP   hotline.TLP // may be stricter than that of the retraction
}

// newRetractedStatement names a statement by its id if it cannot be read.
func (r *request) newRetractedStatement(i *session.Session, id hotline.ID) *retractedStatement {
	x := &retractedStatement{Link: web.Link{Path: "/statement/" + i.Name + "/" + id.String(), Label: id.Short()}}
	if o := i.CachedStatement(r.Context(), id); o != nil {
		x.Label = r.Formatter().Headline(&o.Header, nil, i.Party()) + ", " + r.Isolate(web.UTCTime(o.Header.Issued, r.Now()))
		x.Words = r.Formatter().FirstWords(o.Body)
		x.TLP = o.Label()
	}
	return x
}

// newConfirmationPage lays out a single statement or draft for signing. fields has its rows.
func (r *request) newConfirmationPage(i *session.Session, h *hotline.Header, body hotline.Body, fields *words.Fields,
	review *review.Review, frame signingPage) *confirmationPage {
	l := r.NewStatementLayout(r.Book, h, body, fields.AddDisclaimers(h, body, nil).Rows, i.Party())
	d := &confirmationPage{
		signingPage: frame, Letter: l, Answers: r.RepliedToExcerpt(i, h),
		InCase:  r.LinkToCase(i, h, i.ReadCaseTitleSource(r.Context(), h)),
		Readers: web.Sentences(review.Readers),
	}
	d.Button.Status = h.Status
	if slices.Contains(h.Answered(), hotline.RequestStop) {
		d.Sources = r.sourcesToStop(i, h.Case, h.To[0])
	}
	if h.Kind == hotline.KindRetract && h.Re != nil {
		d.TakesBack = r.newRetractedStatement(i, *h.Re)
	}
	// The readers are folded away, except for what the officer would not expect.
	if len(h.Notify) > 0 {
		l.Meaning, d.Readers = append(l.Meaning, d.Readers[0]), d.Readers[1:]
	}
	if d.InCase != nil && d.Answers != nil && strings.HasPrefix(d.InCase.Words, strings.TrimSuffix(d.Answers.Words, "…")) {
		d.Answers = nil // The title of the case says the same.
	}
	return d
}

// addFurther adds the page of what the same button signs next, with its cautions.
func (d *confirmationPage) addFurther(next *confirmationPage) {
	d.Says += " " + next.Says
	d.Parts = append(d.Parts, next.Letter)
	d.Cautions.add(next.Cautions)
}

// sourcesToStop names all sources of the attack that a reply to a victim speaks of, under their own
// label. The request lacks those that were added since. It returns "" if there are none.
func (r *request) sourcesToStop(i *session.Session, in *hotline.CaseID, victim hotline.Party) string {
	f, err := i.Reader().FileOfCase(r.Context(), *in)
	if err != nil {
		return r.Translate("seen-cut")
	}
	lists := history.WithoutEarlierRounds(f, f.Between(victim, i.Party()).Lists)
	var size string
	if newest := history.NewestRound(f, lists); newest != nil {
		size = history.FloodSize(r.Book, newest.Body)
	}
	var named []string
	label := hotline.TLPClear
	for _, x := range lists {
		if size != "" && history.IsRound(x.Body) { // the addresses of a sample would pass for all
			continue
		}
		label = hotline.StrictestTLP(label, x.TLP)
		known := append(f.WrongIn(x), named...)
		named = append(named, slices.DeleteFunc(casefile.Listed(x.Body), func(v string) bool { return slices.Contains(known, v) })...)
	}
	if len(named) == 0 {
		return size
	}
	text := r.Isolate(prose.OneLine(strings.Join(named, ", ")) + " (" + label.String() + ")")
	if size != "" {
		return size + " + " + text
	}
	return r.Translate("seen-sources") + ": " + text
}
