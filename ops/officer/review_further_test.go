package officer_test

import (
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/ops/officer/form"
	"example.org/hotline/ops/officer/review"
)

// Promise: an officer who tells a victim that the traffic is stopped learns of a further state that
// has not stopped its part. That adds no question, which would halt a script at a terminal.
func TestStoppedSpeaksForTheFurtherStateToo(t *testing.T) {
	for name, c := range map[string]struct {
		theirs              hotline.Result
		disputed, retracted bool
		want                bool
	}{
		"no answer":             {want: true},
		"refused":               {theirs: hotline.ResultRefused, want: true},
		"done":                  {theirs: hotline.ResultDone},
		"done, and disputed":    {theirs: hotline.ResultDone, disputed: true, want: true},
		"not its network":       {theirs: hotline.ResultNotOurs, want: true},
		"our request retracted": {retracted: true},
	} {
		t.Run(name, func(t *testing.T) {
			d := newMemoryDesk(t)
			received, onward := d.passOn()
			if c.theirs != 0 {
				d.answer(onward, c.theirs)
			}
			if c.disputed {
				d.tell(onward, hotline.TrafficContinues)
			}
			if c.retracted {
				d.say("XA", "XC", hotline.KindRetract, &hotline.Words{Text: "A mistake."},
					inCaseOf(onward), hotlinetest.Re(onward.ID), hotlinetest.Reason("mistaken"))
			}
			check := func(k hotline.Kind, answers form.Answers, want bool) {
				m := d.fillForm(k, received, answers)
				r := d.review(m)
				if (r.Texts("further-open") != nil) != want || c.theirs == 0 && r.Asks(review.Consent{}) {
					t.Errorf("%v has the cautions %v", answers, r.Cautions)
				}
			}
			message := func(text string) form.Answers {
				return form.Answers{"to": {"XB"}, "re": {received.ID.String()}, "text": {text}}
			}
			check(hotline.KindReply, form.Answers{"outcome": {"stop=done"}, "releaser": {"XA-R1"}}, c.want)
			check(hotline.KindText, message(casefile.PhraseStopped), c.want)
			check(hotline.KindText, message("We have stopped one source."), false)
		})
	}
}
