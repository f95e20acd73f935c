package console

import (
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/ops/officer/form"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/review"
	"example.org/hotline/ops/officer/words"
)

// Promise: an officer learns that an answer to the same request waits for release. Once one has
// left, the other is shown as out of date before anybody signs it.
func TestSecondAnswerToOneRequest(t *testing.T) {
	b := newBedUnder(t, hotline.Suite3, "R1", "hotline")
	operator, releaser := b.session(b.Group, "O1"), b.session(b.Group, "R1")
	ctx, english := t.Context(), &words.Formatter{Book: codebook.Open(codebook.English)}
	toStop := func(h *hotline.Header) { h.Requests = []hotline.Request{hotline.RequestStop} }
	asked := b.XB.By(b.XB.Header(hotline.KindInquiry, b.Time(), hotlinetest.To("XA"), toStop),
		&hotline.Inquiry{Questions: []string{"Stop it."}}, "O1", "R1")
	b.Group.Take(asked)

	var drafts []*history.Draft
	for n, text := range []string{"It is off.", "We have stopped it."} {
		m, err := operator.Composer().Fill(ctx, form.Of(hotline.KindReply), asked.ID.String(),
			form.Answers{"outcome": {"stop=done"}, "text": {text}, "releaser": {"XA-R1"}})
		b.must(err)
		act, err := operator.PrepareMessages(ctx, m)
		b.must(err)
		shown, err := act.Review(ctx, english)
		b.must(err)
		if len(shown.Texts(review.DraftWaits)) != n {
			t.Errorf("answer %d has the cautions %v", n+1, shown.Cautions)
		}
		b.must(act.Sign(ctx, review.Consent{Shown: shown}))
		d, err := releaser.Reader().Draft(ctx, act.Sent().Statement.ID.String())
		b.must(err)
		drafts = append(drafts, d)
	}

	b.must(releaser.PrepareRelease(drafts[0]).Sign(ctx, review.Consent{}))
	if r := releaser.Composer().ReviewDraft(ctx, english, drafts[1]); r.Texts(review.NotReleasable) == nil {
		t.Errorf("the second answer has the cautions %v", r.Cautions)
	}
	b.Refresh()
	b.Until("/", english.Text("attention.draft-outdated"))
}
