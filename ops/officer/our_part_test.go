package officer_test

import (
	"slices"
	"strings"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/ops/officer/cases"
	"example.org/hotline/ops/officer/form"
)

// warnAndBeAsked logs our warning of two sources, and a request of XB that names only the first.
func (d *memoryDesk) warnAndBeAsked(label hotline.TLP) (received *hotline.Statement) {
	alert := d.say("XA", "XB", hotline.KindAlert,
		&hotline.Alert{Facts: hotlinetest.Facts(), Traffic: trafficFrom(firstSource, secondSource)}, withLabel(label),
		hotlinetest.In(hotline.CaseID{Party: "XA", ID: hotline.ID{1}}), hotlinetest.Re(hotline.ID{2}))
	return d.say("XB", "XA", hotline.KindInquiry, inquiryAbout(firstSource), toStop, inCaseOf(alert))
}

// Promise: a forwarded request has the sources that only we have reported, or says that it lacks
// them.
func TestForwardingKeepsOurOwnSources(t *testing.T) {
	for label, want := range map[hotline.TLP][]string{
		hotline.TLPAmber: {firstSource, secondSource},
		hotline.TLPRed:   {firstSource},
	} {
		d := newMemoryDesk(t)
		m := d.fillForm(hotline.KindInquiry, nil,
			form.Answers{"onward": {d.warnAndBeAsked(label).ID.String()}, "to": {"XC"}, "releaser": {"XA-R1"}})
		d.expectListed(m, hotline.KindInquiry, want...)

		isNamed := strings.Contains(strings.Join(d.review(m).Texts("left-out"), "\n"), secondSource)
		if isNamed != (len(want) == 1) {
			t.Errorf("%s: the cautions are %v", label, d.review(m).Cautions)
		}
	}
}

// Promise: a further state's answer is not proposed as ours for a source that it never got, or that
// is in our networks. The turn stays ours, and whoever signs an answer is told of those sources.
func TestFurtherAnswerCoversOnlyItsPart(t *testing.T) {
	both := []string{firstSource, secondSource}
	for name, c := range map[string]struct {
		forwarded, networks []string
		theirs              hotline.Result
		left                string
	}{
		"never got":          {forwarded: both[:1], theirs: hotline.ResultDone, left: secondSource},
		"ours, and disowned": {both, []string{firstSource + "/32"}, hotline.ResultNotOurs, firstSource},
		"ours, and done":     {both, []string{firstSource + "/32"}, hotline.ResultDone, firstSource},
		"all covered":        {forwarded: both, theirs: hotline.ResultDone},
	} {
		t.Run(name, func(t *testing.T) {
			d := newMemoryDesk(t)
			d.session.Settings.Prefixes = c.networks
			received := d.warnAndBeAsked(hotline.TLPAmber)
			d.answer(d.say("XA", "XC", hotline.KindInquiry, inquiryAbout(c.forwarded...), toStop, hotlinetest.Re(received.ID)), c.theirs)
			result, isCovered := casefile.PassedBackAs(c.theirs).String(), c.left == ""

			g, err := d.session.Composer().Guide(t.Context(), form.Of(hotline.KindReply), received.ID.String(), form.Answers{})
			d.must(err)
			for _, q := range g.Questions {
				proposesResult := len(q.Usual) > 0 && q.Usual[0] != form.Working
				if q.Name == "outcome-stop" && proposesResult != isCovered {
					t.Errorf("the form proposes %s=%v", q.Name, q.Usual)
				}
			}

			progress, err := d.session.Reader().InquiryRequestProgress(t.Context(), received)
			d.must(err)
			if strings.Contains(progress.Next.Command, "stop="+result) != isCovered {
				t.Errorf("the next command is %s", progress.Next.Command)
			}

			page, err := d.session.Reader().Case(t.Context(), new(cases.Index), *received.InCase(), 0)
			d.must(err)
			isOursToStop := page.Move.Do == string(casefile.MoveStop) && slices.Equal(page.Movers, []hotline.Party{"XA"})
			if isOursToStop == isCovered {
				t.Errorf("%v must %s", page.Movers, page.Move.Do)
			}
			for _, a := range page.Next {
				if a.Do == string(casefile.PassBack) && !isCovered {
					t.Error("the case offers to pass the answer back")
				}
			}

			r := d.review(d.fillForm(hotline.KindReply, received, form.Answers{"outcome": {"stop=" + result}, "releaser": {"XA-R1"}}))
			said := strings.Join(r.Texts("further-answer"), "\n")
			for _, source := range both {
				if strings.Contains(said, source) != (source == c.left) {
					t.Errorf("the review says %q", said)
				}
			}
		})
	}
}
