package write

import (
	"slices"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/ops/console/internal/session"
	"example.org/hotline/ops/console/internal/web"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/officer/view"
)

var (
	confirmationTemplate = web.NewTemplate[*confirmationPage]("sheet")
	reviewTemplate       = web.NewTemplate[*reviewPage]("review")
)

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

	Withdrawal *web.Withdrawal        // of the draft to release, or nil
	Parts      []*web.StatementLayout // the other statements of a drafted correction, or a second new one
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

// newConfirmationPage lays out a single statement or draft for signing.
func (r *request) newConfirmationPage(s *confirmation, review *officer.SigningReview, frame signingPage) *confirmationPage {
	st, body := s.previewSignedStatement()
	fields := web.NewLocalTimeFields(r.Book)
	if s.draft != nil {
		fields.AddStatement(s.in.Documents, st, body)
	} else {
		s.fresh.AddRows(fields, s.in.Documents)
	}
	h := &st.Header
	l := r.NewStatementLayout(r.Book, h, body, fields.AddDisclaimers(h, body, nil).Rows, s.in.Party())
	d := &confirmationPage{
		signingPage: frame, Says: s.Says, Letter: l, Answers: r.RepliedToExcerpt(s.in, h),
		InCase:  r.LinkToCase(s.in, h, s.in.ReadCaseTitleSource(r.Context(), h)),
		Readers: r.CapitalizeAndShortenTimes(review.Readers), Cautions: r.showReview(s, review),
	}
	d.AsksWords = s.proposal != nil
	d.Button.Status = h.Status
	if s.draft == nil && len(h.Authors) > 1 {
		d.Button.Act = r.Translate("sign-as-draft")
	}
	if slices.Contains(h.Answered(), hotline.RequestStop) {
		d.Sources = r.sourcesToStop(s.in, h.Case, h.To[0])
	}
	if h.Kind == hotline.KindRetract && h.Re != nil {
		d.TakesBack = r.newRetractedStatement(s.in, *h.Re)
	}
	// The readers are folded away, except for what the officer would not expect.
	if len(h.Notify) > 0 {
		l.Meaning, d.Readers = append(l.Meaning, d.Readers[0]), d.Readers[1:]
	}
	if s.draft != nil {
		d.Withdrawal = web.NewWithdrawal(s.in.Name, s.draft.Statement, d.Cautions.Grave != nil)
		for _, part := range officer.CorrectionParts(s.draft) {
			rows := web.NewLocalTimeFields(r.Book).AddStatement(s.in.Documents, part.Statement, part.Body).Rows
			d.Parts = append(d.Parts, r.NewStatementLayout(r.Book, &part.Statement.Header, part.Body, rows, s.in.Party()))
		}
	}
	if d.InCase != nil && d.Answers != nil && strings.HasPrefix(d.InCase.Words, strings.TrimSuffix(d.Answers.Words, "…")) {
		d.Answers = nil // The title of the case says the same.
	}
	return d
}

// addFurtherStatement adds what the same button signs next, with its cautions.
func (d *confirmationPage) addFurtherStatement(r *request, s *confirmation) error {
	review, err := r.reviewToSign(s)
	if err != nil {
		return err
	}
	second := r.newConfirmationPage(s, review, d.signingPage)
	d.Says += " " + second.Says
	d.Parts = append(d.Parts, second.Letter)
	d.Cautions.add(second.Cautions)
	return nil
}

// reviewPage shows the statements that the officer acknowledges together.
type reviewPage struct {
	*view.ReviewText
	signingPage
	Cautions    cautions
	Corrections []correctionCard
	Cards       []*web.ContentCard // the contents that are part of no correction
}

func (r *request) newReviewPage(s *confirmation, frame signingPage) *reviewPage {
	page := &reviewPage{ReviewText: s.in.Profile().DescribeBulkAck(*r.Formatter(), s.review), signingPage: frame}
	for _, content := range page.Contents {
		page.Cards = append(page.Cards, r.NewContentCard(content, s.in.Party()))
	}
	if s.inCase != nil {
		for _, card := range page.Cards {
			card.AddStanding(r.Request, s.in, *s.inCase)
		}
		page.addCautions(r, s.in)
	}
	for _, c := range s.corrections {
		page.addCorrection(r, s.in, c)
	}
	if s.then != nil { // the cases of further states
		rest := r.newReviewPage(s.then, frame)
		page.Cards = append(page.Cards, rest.Cards...)
		page.Corrections = append(page.Corrections, rest.Corrections...)
		page.LeftOut = append(page.LeftOut, rest.LeftOut...)
		page.Cautions.add(rest.Cautions)
		page.Title, page.Signs = r.Translate("nothing-signed"), r.TranslateFormText("flood-has-all", "officer", s.in.Self.Name)
	}
	return page
}

// addCautions adds those of the single acknowledgements. They depend only on the sender and the
// precedence, so one statement stands for all that are alike in these.
func (p *reviewPage) addCautions(r *request, i *session.Session) {
	for n, card := range p.Cards {
		isAlike := func(x *web.ContentCard) bool { return x.Header.From == card.Header.From && x.Urgency == card.Urgency }
		if slices.ContainsFunc(p.Cards[:n], isAlike) {
			continue
		}
		// Cautions are advice, and must never keep an officer from acknowledging.
		v, st, _, _ := i.Reader().Read(r.Context(), card.First.String())
		if st == nil {
			continue
		}
		m, err := i.Composer().Acknowledge(v, st, new(hotline.Note))
		if err != nil {
			continue
		}
		if review, err := i.Composer().ReviewMessage(r.Context(), r.Formatter(), m); err == nil {
			p.Cautions.add(r.showReview(nil, review))
		}
	}
}

// correctionCard shows a correction as one act, with its statements folded away.
type correctionCard struct {
	Heading  string
	TLP      hotline.TLP
	Words    web.Words
	Corrects []string
	Parts    []*web.ContentCard
}

// addCorrection moves the statements of a correction from the contents into a card.
func (p *reviewPage) addCorrection(r *request, i *session.Session, c *casefile.Correction) {
	card := correctionCard{Words: web.Words{Text: view.TextOf(c.Main.Body), Language: view.LanguageOf(c.Main.Body)}}
	card.TLP = c.Label()
	card.Heading, card.Corrects = r.DescribeCorrection(i, c)
	var others []*web.ContentCard
	for _, content := range p.Cards {
		if slices.ContainsFunc(c.Parts(), func(x *casefile.Statement) bool { return x.ID == content.First }) {
			card.Parts = append(card.Parts, content)
		} else {
			others = append(others, content)
		}
	}
	p.Cards = others
	p.Corrections = append(p.Corrections, card)
}
