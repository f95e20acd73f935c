package officer_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/hotline/schema"
	"example.org/hotline/ops/officer/form"
	"example.org/hotline/ops/officer/history"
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
		if got := history.AddedSources(f, f.Find(more.ID)); !slices.Equal(got, c.want) {
			t.Errorf("%+v: new are %v", c, got)
		}
	}
}

// freshTraffic returns a row of this moment from each source.
func (d *memoryDesk) freshTraffic(sources ...string) *hotline.Traffic {
	t := trafficFrom(sources...)
	for n := range t.Rows {
		t.Rows[n].First = d.now
	}
	return t
}

// askFurtherAgain returns our next request in the case that forwards one to XC.
func (d *memoryDesk) askFurtherAgain(onward *hotline.Statement) *hotline.Inquiry {
	d.Helper()
	return d.fillForm(hotline.KindInquiry, nil, form.Answers{schema.Case: {onward.ID.String()}, schema.To: {"XC"},
		schema.Request: {"stop"}, schema.Question: {"Stop it."}, schema.Releaser: {"XA-R1"}}).Body.(*hotline.Inquiry)
}

// Promise: when the victim asks again, our next request to the further state says so, and has the
// victim's newest rows, as far as their labels allow and without their targets.
func TestRepeatedRequestGoesAlongTheTrail(t *testing.T) {
	checkSignedLabels(t, func(label hotline.TLP) bool {
		d := newMemoryDesk(t)
		received, onward := d.passOn()
		d.answer(onward, hotline.ResultDone)
		d.answer(received, hotline.ResultDone)
		if q := d.askFurtherAgain(onward); len(q.Questions) != 1 {
			t.Errorf("before the victim asks again: %q", q.Questions)
		}
		again := inquiryAbout()
		again.Traffic = d.freshTraffic(firstSource)
		d.say("XB", "XA", hotline.KindInquiry, again, toStop, inCaseOf(received), withLabel(label))
		d.addSource(received, thirdSource, withLabel(hotline.TLPRed))
		q := d.askFurtherAgain(onward)
		rows := hotline.TrafficOf(q).Rows
		if strings.Contains(fmt.Sprint(rows), thirdSource) || slices.Contains(rows, again.Traffic.Rows[0]) {
			t.Errorf("%s: a restricted source or a target goes on: %v", label, rows)
		}
		hasRow := slices.Contains(rows, again.Traffic.WithoutTargets().Rows[0])
		if hasWord := len(q.Questions) == 2; hasWord != hasRow {
			t.Errorf("%s: %q goes with %v", label, q.Questions, rows)
		}
		return !hasRow
	})
}

// Promise: if not all rounds fit into what we pass on, the newest rows go.
func TestNewestRoundGoesAlongTheTrail(t *testing.T) {
	var all []string
	for n := range hotline.MaxTrafficRows {
		all = append(all, fmt.Sprint("198.51.100.", 100+n))
	}
	d := newMemoryDesk(t)
	received, first := d.ask("XB", "XA", all...), inquiryAbout(all...)
	*first.Traffic = first.Traffic.WithoutTargets()
	onward := d.say("XA", "XC", hotline.KindInquiry, first, toStop, hotlinetest.Re(received.ID))
	again := inquiryAbout()
	for range 2 {
		again.Traffic = d.freshTraffic(all...)
		d.say("XB", "XA", hotline.KindInquiry, again, toStop, inCaseOf(received))
	}
	message := d.fillForm(hotline.KindInformation, nil, form.Answers{schema.Case: {onward.ID.String()}, schema.To: {"XC"},
		schema.Onward: {received.ID.String()}, schema.Text: {"More."}})
	for _, body := range []hotline.Body{d.askFurtherAgain(onward), message.Body} {
		if rows := hotline.TrafficOf(body).Rows; !slices.Equal(rows, again.Traffic.WithoutTargets().Rows) {
			t.Errorf("%T has %d rows, the first is %v", body, len(rows), rows[0])
		}
	}
}
