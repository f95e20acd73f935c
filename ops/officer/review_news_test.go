package officer_test

import (
	"errors"
	"strings"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/officer/form"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/review"
)

// Promise: the releaser of "we have stopped it" hears what the victim has said since the draft was
// written, once, also if it comes during the review. The review takes the label of that news.
func TestReleaserHearsTheVictimsNews(t *testing.T) {
	red, f := withLabel(hotline.TLPRed), inEnglish()
	continues := f.Text("write.check-news-continues", "party", "XB")
	for name, c := range map[string]struct {
		want string
		then func(d *memoryDesk, request *hotline.Statement)
	}{
		"a known source": {"", func(d *memoryDesk, q *hotline.Statement) { d.addSource(q, firstSource) }},
		"it has ended":   {"", func(d *memoryDesk, q *hotline.Statement) { d.tell(q, hotline.TrafficEnded) }},
		"a new source": {f.Text("write.check-news-sources", "party", "XB", "list", secondSource+" (TLP:RED)"),
			func(d *memoryDesk, q *hotline.Statement) { d.addSource(q, secondSource, red) }},
		"it continues": {continues, func(d *memoryDesk, q *hotline.Statement) { d.tell(q, hotline.TrafficContinues, red) }},
		"asked again": {continues, func(d *memoryDesk, q *hotline.Statement) {
			d.say("XB", "XA", hotline.KindInquiry, inquiryAbout(firstSource), toStop, inCaseOf(q), red)
		}},
	} {
		d := newMemoryDesk(t)
		request := d.ask("XB", "XA", firstSource)
		draft := &history.Draft{Since: d.now, Body: &hotline.Words{Text: "Stopped."}}
		draft.Statement = d.sign("XA", "XB", hotline.KindReply, draft.Body, answering(request, hotline.ResultDone))
		composer := d.session.Composer()
		before := composer.ReviewDraft(t.Context(), f, draft)
		c.then(d, request)
		after := composer.ReviewDraft(t.Context(), f, draft)
		got := strings.TrimSuffix(strings.Join(after.Texts(review.VictimNews), ""), " "+f.Text("next.victim-news"))
		isNews := c.want != ""
		if got != c.want || (after.Label == hotline.TLPRed) != isNews || before.Label != hotline.TLPAmber {
			t.Errorf("%s: %q under %s, want %q", name, got, after.Label, c.want)
		}
		for shown, want := range map[*review.Review]bool{before: isNews, after: false} {
			act := d.session.PrepareRelease(draft)
			act.Parts[0].Skipped = true // only the look for news is of interest
			if err := act.Sign(t.Context(), review.Consent{Shown: shown}); errors.Is(err, officer.ErrOutdated) != want {
				t.Errorf("%s, during the review: %v", name, err)
			}
		}
	}
}

// Promise: a review has the label of what its cautions tell of. A telephone relies on that.
func TestReviewHasTheLabelOfItsCautions(t *testing.T) {
	for name, change := range map[string]func(*scene){
		"answers it":          func(x *scene) { x.Around.Re = x.Around.Case.Entries[1] },
		"repeats it":          func(x *scene) { x.say("XB", "See pump.example.org.") },
		"tells a third state": func(x *scene) { x.say("XC", "See pump.example.org.") },
		"quotes it in a handover": func(x *scene) {
			x.Kind, x.To = hotline.KindHandover, nil
			x.Around.Quotable = history.Quote(x.Around.Case.Entries)
			x.Body = &hotline.Words{Text: "Open: pump.example.org"}
		},
	} {
		x := newScene(t)
		x.toldInConfidence(hotline.TLPRed)
		change(x)
		if r := x.review(t); r.Label != hotline.TLPRed {
			t.Errorf("%s: %s with %v", name, r.Label, r.Cautions)
		}
	}
}

// Promise: a victim's phrase leaves in a form that auditors see. If it stays a message, its author
// learns that they cannot see it, and what they could see.
func TestPhraseReachesAuditorsOrIsCalledSealed(t *testing.T) {
	d := newMemoryDesk(t)
	request, phrase := d.ask("XA", "XB", firstSource), casefile.Phrase(hotline.TrafficEnded)
	d.answer(request, hotline.ResultDone)
	m := d.fillForm(hotline.KindText, nil, form.Answers{"to": {"XB"}, "re": {request.ID.String()}, "text": {phrase}})
	if h := m.Header(); h.Kind != hotline.KindInformation || h.Confirms != hotline.TrafficEnded {
		t.Errorf("the phrase leaves as %+v", h)
	}

	m = d.fillForm(hotline.KindText, nil, form.Answers{"to": {"XB"}, "re": {request.ID.String()}, "text": {"Words."}})
	m.Body = &hotline.Note{Text: phrase}
	r := d.review(m)
	if len(r.Cautions) != 1 || r.Cautions[0].Code != review.SealedWord || !strings.Contains(r.Cautions[0].Next, request.ID.Short()) {
		t.Errorf("%+v", r.Cautions)
	}
}
