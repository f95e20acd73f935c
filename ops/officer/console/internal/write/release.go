package write

import (
	"example.org/hotline/hotline"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/officer/compose"
	"example.org/hotline/ops/officer/console/internal/mobile"
	"example.org/hotline/ops/officer/console/internal/session"
	"example.org/hotline/ops/officer/console/internal/web"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/flood"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/prose"
	"example.org/hotline/ops/officer/query"
	"example.org/hotline/ops/officer/review"
)

// release is the act of countersigning a colleague's draft, and any list that goes with it.
type release struct {
	usualAct
	progress
	act *officer.Act
}

func (a *release) first() *history.Draft { return a.act.Parts[0].Draft }

func (a *release) show(r *request, c *confirmation, frame signingPage) *web.Response {
	page, err := a.layOut(r, c.in, frame)
	if err != nil {
		return web.ErrorView(r.Request, err, "")
	}
	page.Handover = r.newsForSuccessor(c.in, a.first())
	return confirmationTemplate.Show(r.Translate("sign"), page)
}

// layOut reviews the drafts as things are now.
func (a *release) layOut(r *request, i *session.Session, frame signingPage) (*confirmationPage, error) {
	review, err := a.act.Review(r.Context(), r.reviewFormatter())
	if err != nil {
		return nil, err
	}
	a.shown.Store(review)
	page := r.layOutDraft(i, a.first(), review.Each[0], frame)
	for n, part := range a.act.Parts[1:] {
		page.addFurther(r.layOutDraft(i, part.Draft, review.Each[n+1], frame))
	}
	return page, nil
}

// layOutDraft shows a draft as it will be once this officer has signed.
func (r *request) layOutDraft(i *session.Session, d *history.Draft, review *review.Review, frame signingPage) *confirmationPage {
	st := d.Whole()
	st.Signed++
	fields := web.NewLocalTimeFields(r.Book).AddStatement(i.Documents, st, d.Body)
	page := r.newConfirmationPage(i, &st.Header, d.Body, fields, review, frame)
	page.Says, page.Cautions = r.releaseSummary(i, d), r.newCautions(review)
	page.Withdrawal = web.NewWithdrawal(i.Name, d.Statement, page.Cautions.Grave != nil)
	for _, part := range compose.CorrectionParts(d) {
		rows := web.NewLocalTimeFields(r.Book).AddStatement(i.Documents, part.Statement, part.Body).Rows
		page.Parts = append(page.Parts, r.NewStatementLayout(r.Book, &part.Statement.Header, part.Body, rows, i.Party()))
	}
	return page
}

func (a *release) parts() []part { return []part{a} }

func (a *release) sign(r *request, c *confirmation, given review.Consent) error {
	err := a.act.Sign(r.Context(), given)
	if sent := a.act.Sent(); sent != nil {
		c.in.NoteSigning(sent.All()...)
	}
	return err
}

// refused offers no second try for a draft that is gone.
func (a *release) refused(r *request, c *confirmation, err error) (*web.Response, error) {
	if fault.IsNotFound(err) && a.act.Sent() == nil {
		return nil, err
	}
	return a.usualAct.refused(r, c, err)
}

func (a *release) outcome(r *request, c *confirmation) string {
	return pathAfterSigning(r.Context(), c.in, a.act.Sent().Statement)
}

func (a *release) needs(bool) query.Needs {
	return query.NeedsToSign(&a.first().Whole().Header, a.first().Body)
}

func (a *release) signsFor(*request) hotline.ID { return a.first().Statement.ID }

// releaseSummary names the act of releasing a draft in one sentence.
func (r *request) releaseSummary(i *session.Session, d *history.Draft) string {
	kind := r.KindName(d.Statement.Header.Kind)
	if len(d.Statement.Header.To) == 0 {
		return r.TranslateFormText("sign-log", "officer", i.Self.Name, "kind", kind)
	}
	return r.Translate("sign-release", "officer", i.Self.Name, "kind", kind, "parties", prose.JoinParties(d.Whole().Header.To))
}

// MobileReview returns what the desk's page for a release shows, for a telephone.
func MobileReview(in *web.Request, i *session.Session, d *history.Draft) *mobile.DraftReview {
	r, a := &request{Request: in}, i.PrepareRelease(d)
	review, _ := a.Review(r.Context(), r.reviewFormatter()) // that of a release never fails
	page := r.layOutDraft(i, d, review, signingPage{})
	return &mobile.DraftReview{Readings: []mobile.Reading{page.Letter.ForTelephone()}, Act: a, Review: review,
		Says: page.Says, Readers: page.Readers, List: page.Cautions.List, Grave: page.Cautions.Grave}
}

// MobileFloodReview is MobileReview for all drafts of a flood.
func MobileFloodReview(in *web.Request, i *session.Session, t *flood.Table) *mobile.DraftReview {
	r := &request{Request: in}
	cautions := r.newCautions(t.Review)
	review := &mobile.DraftReview{Review: t.Review, Readers: web.Sentences(t.Review.Readers),
		List: cautions.List, Grave: cautions.Grave}
	for _, letter := range r.floodWordings(i, t) {
		review.Readings = append(review.Readings, letter.ForTelephone())
	}
	return review
}
