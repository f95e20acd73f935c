package officer_test

import (
	"slices"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/hotline/schema"
	"example.org/hotline/ops/officer/form"
)

// Promise: a row that the program repeats never gets a wider label. It is left out, unless that
// would unblock it: then the label stays.
func TestRepeatedRowKeepsItsLabel(t *testing.T) {
	d := newMemoryDesk(t)
	request := d.say("XA", "XB", hotline.KindInquiry, inquiryAbout(firstSource, thirdSource), toStop, withLabel(hotline.TLPGreen))
	d.addSource(request, secondSource, withLabel(hotline.TLPRed))

	m := d.fillForm(hotline.KindInquiry, nil, form.Answers{"to": {"XB"}, "case": {request.ID.String()}, "tlp": {"GREEN"},
		"request": {"stop"}, "question": {"Again?"}, "releaser": {"XA-R1"}})
	d.expectListed(m, hotline.KindInquiry, firstSource, thirdSource)
	if m.TLP != hotline.TLPGreen || !hasRemark(m, "rows-stricter") {
		t.Errorf("a new request: %+v", m)
	}

	a := takingBack(thirdSource)
	a["tlp"] = []string{"GREEN"}
	m = d.fillForm(hotline.KindSupplement, request, a)
	d.expectListed(m, hotline.KindInquiry, firstSource, secondSource)
	if m.TLP != hotline.TLPRed || !hasRemark(m, "rows-keep-label") {
		t.Errorf("a correction: %+v", m)
	}
}

// Promise: a further state gets only the sources that the victim has added since, without targets.
func TestOnlyNewSourcesArePassedOn(t *testing.T) {
	d := newMemoryDesk(t)
	received, onward := d.passOn()
	d.addSource(received, secondSource)
	m := d.fillForm(hotline.KindInformation, nil,
		form.Answers{"to": {"XC"}, "case": {onward.ID.String()}, "onward": {received.ID.String()}, "text": {"More."}})
	d.expectListed(m, hotline.KindInformation, secondSource)
	if holds(m, attacked) {
		t.Errorf("the victim is named: %+v", m.Body)
	}
}

// Promise: "it continues" lists an address that its owner has taken back only if the officer names
// it, and the review says which of the two has happened.
func TestTakenBackAddressNeedsNaming(t *testing.T) {
	d := newMemoryDesk(t)
	in := hotlinetest.In(hotline.CaseID{Party: "XB", ID: hotline.ID{1}})
	warn := func(sources ...string) *hotline.Statement {
		return d.say("XB", "XA", hotline.KindAlert, &hotline.Alert{Facts: hotlinetest.Facts(), Text: "Look.", Traffic: trafficFrom(sources...)},
			in, hotlinetest.Re(hotline.ID{1}), hotlinetest.Detected(d.now))
	}
	wrong, right := warn(firstSource, secondSource), warn(firstSource)
	d.say("XB", "XA", hotline.KindRetract, &hotline.Words{Text: "Wrong."}, in, hotlinetest.Re(wrong.ID), hotlinetest.Reason("mistaken"))
	a := form.Answers{"to": {"XB"}, "traffic": {"continues"}}
	if got := d.choices(hotline.KindInformation, right, a)[schema.StillSeen]; !slices.Equal(got, []string{secondSource}) {
		t.Errorf("the officer can name %q", got)
	}
	for remark, named := range map[string][]string{"not-relisted": nil, "blocked-again": {secondSource}} {
		a[schema.StillSeen] = named
		m := d.fillForm(hotline.KindInformation, right, a)
		d.expectListed(m, hotline.KindInformation, named...)
		if !hasRemark(m, remark) {
			t.Errorf("no remark %s", remark)
		}
	}
	a[schema.StillSeen] = []string{firstSource}
	if _, err := d.tryForm(hotline.KindInformation, right, a); err == nil {
		t.Error("an address that stands counts as taken back")
	}
}
