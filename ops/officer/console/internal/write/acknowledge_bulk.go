package write

import (
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/officer/console/internal/session"
	"example.org/hotline/ops/officer/console/internal/web"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/review"
	"example.org/hotline/ops/officer/words"
)

// bulkAcknowledgement is the act of acknowledging many statements together.
type bulkAcknowledgement struct {
	usualAct
	list []*waitingStatements // not empty; several for the cases of a flood
	back string               // where signing leads
}

func (a *bulkAcknowledgement) show(r *request, c *confirmation, frame signingPage) *web.Response {
	page := r.newReviewPage(c.in, a.list[0], frame)
	for _, s := range a.list[1:] {
		rest := r.newReviewPage(c.in, s, frame)
		page.Cards = append(page.Cards, rest.Cards...)
		page.Corrections = append(page.Corrections, rest.Corrections...)
		page.LeftOut = append(page.LeftOut, rest.LeftOut...)
		page.Ends = append(page.Ends, rest.Ends...)
		page.Cautions.add(rest.Cautions)
		page.Title, page.Signs = r.Translate("nothing-signed"), r.TranslateFormText("flood-has-all", "officer", c.in.Self.Name)
	}
	return reviewTemplate.Show(r.Translate("review"), page)
}

func (a *bulkAcknowledgement) parts() []part { return partsOf(a.list) }

func (a *bulkAcknowledgement) outcome(*request, *confirmation) string { return a.back }

// waitingStatements holds the statements of one party or one case that wait for an acknowledgement.
type waitingStatements struct {
	progress
	review      *officer.BulkAck
	inCase      *hotline.CaseID        // nil if review is of one party
	corrections []*casefile.Correction // those in review
}

// sign acknowledges the statements. After an error, another call continues with the rest.
func (s *waitingStatements) sign(r *request, c *confirmation, given review.Consent) error {
	if err := s.review.Sign(r.Context(), given); err != nil {
		c.in.ScheduleRefresh() // some may have been signed
		return err
	}
	c.in.NoteSigning()
	return nil
}

var reviewTemplate = web.NewTemplate[*reviewPage]("review")

// reviewPage shows the statements that the officer acknowledges together.
type reviewPage struct {
	*words.ReviewText
	signingPage
	Cautions    cautions
	Corrections []correctionCard
	Cards       []*web.ContentCard // the contents that are part of no correction
	Ends        []endQuestion
}

func (r *request) newReviewPage(i *session.Session, s *waitingStatements, frame signingPage) *reviewPage {
	page := &reviewPage{ReviewText: i.DescribeBulkAck(*r.FormatterWith(words.ExactTimes), s.review), signingPage: frame}
	for _, content := range page.Contents {
		page.Cards = append(page.Cards, r.NewContentCard(content, i.Party()))
	}
	// Without a note there is no doubt, and advice must never keep an officer from acknowledging.
	if review, err := s.review.Review(r.Context(), r.reviewFormatter()); err == nil {
		page.Cautions = r.showReview(s, review)
	}
	page.Ends = r.askAboutEnds(i, s.review.EndsToConfirm(r.Context()))
	if s.inCase != nil {
		for _, card := range page.Cards {
			card.AddStanding(r.Request, i, *s.inCase)
		}
		page.foldLists(r, i, *s.inCase)
	}
	for _, c := range s.corrections {
		page.addCorrection(r, i, c)
	}
	return page
}

// foldLists moves each list of sources into the card of its sample. The texts then give no count,
// since the officer sees fewer messages than are acknowledged.
func (p *reviewPage) foldLists(r *request, i *session.Session, in hotline.CaseID) {
	all := p.Cards
	if !slices.ContainsFunc(all, func(card *web.ContentCard) bool { return card.Traffic.Summary != "" }) {
		return
	}
	f, err := i.Reader().FileOfCase(r.Context(), in)
	if err != nil {
		return // each statement keeps its own card
	}
	p.Cards = nil
	for _, card := range all {
		whole := history.FoldedInto(f, f.Find(card.First))
		n := slices.IndexFunc(all, func(x *web.ContentCard) bool { return whole != nil && x.First == whole.ID })
		if n < 0 {
			p.Cards = append(p.Cards, card)
			continue
		}
		all[n].Lists = append(all[n].Lists, card)
		p.Title, p.Signs = r.Translate("nothing-signed"), r.TranslateFormText("flood-has-all", "officer", i.Self.Name)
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
	card := correctionCard{Words: web.Words{Text: history.TextOf(c.Main.Body), Language: history.LanguageOf(c.Main.Body)}}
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
