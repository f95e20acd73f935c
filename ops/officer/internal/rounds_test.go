package internal_test

import (
	"slices"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/internal/sources"
)

// Promise: nothing is called new beside a sample, whose list may have had it, or may have more.
func TestSampleHasNothingNew(t *testing.T) {
	for _, c := range []struct {
		omittedFirst, omittedSecond uint64
		want                        []string
	}{{0, 0, []string{secondSource}}, {85, 0, nil}, {0, 85, nil}} {
		d := newMemoryDesk(t)
		first, second := inquiryAbout(firstSource), trafficFrom(secondSource)
		first.Traffic.Omitted, second.Omitted = c.omittedFirst, c.omittedSecond
		q := d.say("XB", "XA", hotline.KindInquiry, first, toStop)
		more := d.say("XB", "XA", hotline.KindInformation, &hotline.Information{Text: "More.", Traffic: second}, inCaseOf(q))
		f, err := d.session.Reader().FileOfCase(t.Context(), *q.InCase())
		d.must(err)
		if got := sources.Added(f, f.Find(more.ID)); !slices.Equal(got, c.want) {
			t.Errorf("%+v: new are %v", c, got)
		}
	}
}
