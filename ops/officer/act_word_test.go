package officer_test

import (
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/form"
	"example.org/hotline/ops/officer/review"
)

// Promise: a victim's word on the traffic is not signed if the attack has changed during its
// review. A mere message does not hold it up.
func TestVictimsWordWaitsForNews(t *testing.T) {
	for name, c := range map[string]struct {
		isNews bool
		then   func(d *memoryDesk, reported, request *hotline.Statement)
	}{
		"a greeting": {false, func(d *memoryDesk, _, q *hotline.Statement) { d.greet("XB", q, "Hello.") }},
		"an answer":  {true, func(d *memoryDesk, _, q *hotline.Statement) { d.answer(q, hotline.ResultDone) }},
		"a colleague asks again": {true, func(d *memoryDesk, _, q *hotline.Statement) {
			d.say("XA", "XB", hotline.KindInquiry, inquiryAbout(firstSource), toStop, inCaseOf(q))
		}},
		"a correction": {true, func(d *memoryDesk, r, _ *hotline.Statement) { d.correctReport(r, firstSource, hotline.TLPAmber) }},
	} {
		for _, says := range []hotline.Confirmation{hotline.TrafficEnded, hotline.TrafficContinues} {
			d := newMemoryDesk(t)
			reported := d.receiveReport(trafficFrom(firstSource, secondSource))
			request := d.say("XA", "XB", hotline.KindInquiry, inquiryAbout(firstSource, secondSource), toStop, inCaseOf(reported))
			act, err := d.session.Prepare(t.Context(), form.Of(hotline.KindText), "",
				form.Answers{"to": {"XB"}, "case": {request.ID.String()}, "text": {casefile.Phrase(says)}})
			d.must(err)
			shown, err := act.Review(t.Context(), inEnglish())
			d.must(err)

			c.then(d, reported, request)
			err = act.Sign(t.Context(), review.Consent{Shown: shown}) // this log takes no statement
			if isStale := fault.Explain(err).Code == string(hotline.CodeStale); isStale != c.isNews {
				t.Errorf("%s during the review of %s: %v", name, says, err)
			}
		}
	}
}
