package write

import (
	"sync"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/console/internal/mobile"
	"example.org/hotline/ops/console/internal/session"
	"example.org/hotline/ops/console/internal/web"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/officer/bystate"
	"example.org/hotline/ops/officer/view"
)

// release is the act of countersigning a colleague's draft, and any list that goes with it.
type release struct {
	usualAct
	drafts []*draftToRelease // not empty
}

func (a *release) show(r *request, c *confirmation, frame signingPage) *web.Response {
	page := a.drafts[0].layOut(r, c.in, frame)
	page.Handover = r.newsForSuccessor(c.in, a.drafts[0].draft)
	for _, d := range a.drafts[1:] {
		page.addFurther(d.layOut(r, c.in, frame))
	}
	return confirmationTemplate.Show(r.Translate("sign"), page)
}

func (a *release) parts() []part { return partsOf(a.drafts) }

func (a *release) outcome(r *request, c *confirmation) string {
	return pathAfterSigning(r.Context(), c.in, a.drafts[0].sent.Statement)
}

func (a *release) needs(bool) officer.Needs {
	d := a.drafts[0].draft
	return officer.NeedsToSign(&d.Whole().Header, d.Body)
}

func (a *release) signsFor(*request) hotline.ID { return a.drafts[0].draft.Statement.ID }

// draftToRelease is one draft of a release.
type draftToRelease struct {
	progress
	draft     *view.Draft
	reviewing sync.Mutex
	sent      *view.Sent
}

// layOut reviews the draft as things are now, and shows it as it will be once this officer has
// signed.
func (x *draftToRelease) layOut(r *request, i *session.Session, frame signingPage) *confirmationPage {
	d := x.draft
	x.reviewing.Lock()
	review := i.Composer().ReviewDraft(r.Context(), r.Formatter(), d)
	x.reviewing.Unlock()
	st := d.Whole()
	st.Signed++
	fields := web.NewLocalTimeFields(r.Book).AddStatement(i.Documents, st, d.Body)
	page := r.newConfirmationPage(i, &st.Header, d.Body, fields, review, frame)
	page.Says, page.Cautions = r.releaseSummary(i, d), r.showReview(x, review)
	page.Withdrawal = web.NewWithdrawal(i.Name, d.Statement, page.Cautions.Grave != nil)
	for _, part := range officer.CorrectionParts(d) {
		rows := web.NewLocalTimeFields(r.Book).AddStatement(i.Documents, part.Statement, part.Body).Rows
		page.Parts = append(page.Parts, r.NewStatementLayout(r.Book, &part.Statement.Header, part.Body, rows, i.Party()))
	}
	return page
}

func (x *draftToRelease) expires() bool { return !x.tried }

func (x *draftToRelease) sign(r *request, c *confirmation, by *officer.Signer) (err error) {
	if x.sent, err = by.Release(r.Context(), x.draft); err != nil {
		return err
	}
	c.in.NoteSigning(x.sent)
	return nil
}

// releaseSummary names the act of releasing a draft in one sentence.
func (r *request) releaseSummary(i *session.Session, d *view.Draft) string {
	kind := r.KindName(d.Statement.Header.Kind)
	if len(d.Statement.Header.To) == 0 {
		return r.TranslateFormText("sign-log", "officer", i.Self.Name, "kind", kind)
	}
	return r.Translate("sign-release", "officer", i.Self.Name, "kind", kind, "parties", view.JoinParties(d.Whole().Header.To))
}

// MobileReview returns what the desk's page for a release shows, for a telephone.
func MobileReview(in *web.Request, i *session.Session, d *view.Draft) *mobile.DraftReview {
	x := &draftToRelease{draft: d}
	page := x.layOut(&request{Request: in}, i, signingPage{})
	return &mobile.DraftReview{Readings: []mobile.Reading{page.Letter.ForTelephone()}, SigningReview: x.shown.Load(),
		Says: page.Says, Readers: page.Readers, List: page.Cautions.List, Grave: page.Cautions.Grave}
}

// MobileFloodReview is MobileReview for all drafts of a flood.
func MobileFloodReview(in *web.Request, i *session.Session, t *bystate.Table) *mobile.DraftReview {
	r := &request{Request: in}
	cautions := r.newCautions(t.Review)
	review := &mobile.DraftReview{SigningReview: t.Review, Readers: r.CapitalizeAndShortenTimes(t.Review.Readers),
		List: cautions.List, Grave: cautions.Grave}
	for _, letter := range r.floodWordings(i, t) {
		review.Readings = append(review.Readings, letter.ForTelephone())
	}
	return review
}
