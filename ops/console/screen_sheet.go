package console

import (
	"context"
	"strings"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/officer/view"
)

// confirmationPage is the data of sheet.html.
type confirmationPage struct {
	signButton
	Says     string
	Letter   *statementLayout
	InCase   *link    // nil for an alert, and outside a case
	Answers  string   // first words of the other party's statement that this one answers
	Readers  []string // who may come to read the content, and when
	Cautions []string // warnings shown before signing

	Draft       *view.Draft        // the draft to release, or nil
	Parts       []*statementLayout // the other statements of a drafted correction
	Misdirected string             // see describeDraftVictimMismatch
}

// newConfirmationPage lays out a single statement or draft for signing.
func (r *request) newConfirmationPage(s *confirmation, button signButton) *confirmationPage {
	st, body := s.previewSignedStatement()
	fields := newLocalTimeFields(r.Book)
	if s.draft != nil {
		fields.AddStatement(s.in.Documents, st, body)
	} else {
		s.fresh.AddReviewRows(fields, s.in.Documents)
	}
	ctx, h, reader := r.Context(), &st.Header, s.in.Reader()
	l := r.newStatementLayout(r.Book, h, body, fields.AddDisclaimers(h, body, nil).Rows, s.in.Party())
	d := &confirmationPage{
		signButton: button, Says: s.Says, Letter: l, Answers: r.repliedToExcerpt(s.in, h),
		InCase:  r.linkToCase(s.in, h, s.in.readCaseTitleSource(ctx, h)),
		Readers: r.capitalizeAndShortenTimes(reader.DescribeWhoCanRead(ctx, r.Book, h)),
		Cautions: r.capitalizeAndShortenTimes(append(l.Remarks, reader.AlreadyAlertedCaution(ctx, r.Book, h),
			reader.LooserTLPCaution(ctx, r.Book, h, s.hit), reader.NoVotingRightCaution(ctx, r.Book, h),
			reader.LineDownWarning(ctx, r.Book, h))),
	}
	d.Status = h.Status
	// The readers are folded away, except for what the officer would not expect.
	if len(h.Notify) > 0 {
		l.Meaning, d.Readers = append(l.Meaning, d.Readers[0]), d.Readers[1:]
	}
	if hotline.StrictestTLP(s.quoted, h.TLP) != h.TLP {
		d.Cautions = append(d.Cautions, r.Text("write.wider", "tlp", h.TLP.String(), "source", s.quoted.String()))
	}
	if d.Draft = s.draft; d.Draft != nil {
		d.Misdirected = r.describeDraftVictimMismatch(s.in, d.Draft)
		for _, part := range officer.CorrectionParts(d.Draft) {
			rows := newLocalTimeFields(r.Book).AddStatement(s.in.Documents, part.Statement, part.Body).Rows
			d.Parts = append(d.Parts, r.newStatementLayout(r.Book, &part.Statement.Header, part.Body, rows, s.in.Party()))
		}
		found, _ := s.in.Composer().CheckDraft(ctx, d.Draft) // the release checks again, and reports an error
		d.Cautions = append(found.Cautions(r.Book), d.Cautions...)
		s.pointedOut.Store(new(found.Addresses()))
	} else {
		s.pointedOut.Store(new(s.fresh.Check().Addresses()))
	}
	if d.InCase != nil && strings.HasPrefix(d.InCase.Label, strings.TrimSuffix(d.Answers, "…")) {
		d.Answers = "" // The title of the case says the same.
	}
	return d
}

// reviewPage is the data of the review's template.
type reviewPage struct {
	*view.ReviewText
	signButton
	Corrections []message // only Heading and Corrects
}

// ownersWait limits the search for the owners of targets, which must not hold up a release.
const ownersWait = 5 * time.Second

// describeDraftVictimMismatch returns a caution for the releaser if a drafted alert carries none of
// the observed traffic while a party that owns its targets is not warned. Otherwise it returns "".
func (r *request) describeDraftVictimMismatch(i *conventionSession, d *view.Draft) string {
	h := &d.Statement.Header
	if h.Kind != hotline.KindAlert || h.Case == nil || len(view.TrafficOf(d.Body).Rows) > 0 {
		return ""
	}
	ctx, cancel := context.WithTimeout(r.Context(), ownersWait)
	defer cancel()
	o := i.cachedStatement(ctx, h.Case.ID)
	if o == nil {
		return ""
	}
	detection, ok := o.Body.(*hotline.Detection)
	if !ok || !hotline.TrafficOf(detection).HasTargets() {
		return ""
	}
	victims, err := i.Reader().GroupTrafficByVictim(ctx, hotline.TrafficOf(detection), detection.Hit)
	if err != nil {
		return r.translate("owners-unknown")
	}
	c, err := i.Reader().Case(ctx, &i.cases, *h.Case, 0)
	if err != nil {
		return r.translate("owners-unknown")
	}
	return r.describeUnwarnedVictims(victims, append(warnedParties(c), h.To...), h.To)
}
