package officer_test

import (
	"cmp"
	"testing"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/ops/officer/form"
	"example.org/hotline/ops/officer/review"
)

// isPassedOn reports whether a message to XC with this text is stopped for another party's secret.
func (d *memoryDesk) isPassedOn(text string) bool {
	m := d.fillForm(hotline.KindText, nil, form.Answers{"to": {"XC"}, "text": {text}})
	return d.review(m).Texts(review.PassedOn) != nil && m.TLP == hotline.TLPRed
}

// Promise: only a real observation of our own frees an address that we were given under RED. A
// copy of the row does not, and neither does an exercise.
func TestOnlyOurOwnObservationFreesAValue(t *testing.T) {
	for name, c := range map[string]struct {
		later  time.Duration
		status string
		frees  bool
	}{
		"our own row": {time.Minute, "ACTUAL", true},
		"a copy":      {0, "ACTUAL", false},
		"an exercise": {time.Minute, "EXERCISE", false},
	} {
		d := newMemoryDesk(t)
		d.say("XB", "XA", hotline.KindInquiry, inquiryAbout(firstSource), withLabel(hotline.TLPRed))
		at := time.UnixMilli(int64(hotlinetest.Epoch)).Add(c.later).UTC().Format(time.RFC3339)
		m := d.fillForm(hotline.KindDetection, nil,
			form.Answers{"status": {c.status}, "observation": {at + " " + firstSource + " -> " + attacked}})
		d.say("XA", "", hotline.KindDetection, m.Body, func(h *hotline.Header) {
			h.To, h.Status, h.TLP, h.Detected = nil, m.Status, cmp.Or(m.TLP, hotline.TLPAmber), h.Issued
		})

		if d.isPassedOn("See "+firstSource+".") == c.frees {
			t.Errorf("%s: the address is free: %v", name, !c.frees)
		}
	}
}

// Promise: a longer name gives away the RED name in it. Its domain, and its neighbours, are free.
func TestNameBelowASecretNameIsSecret(t *testing.T) {
	d := newMemoryDesk(t)
	d.say("XB", "XA", hotline.KindText, &hotline.Note{Text: "Watch pump.example.net."}, withLabel(hotline.TLPRed))
	for name, want := range map[string]bool{"www.pump.example.net": true, "root@pump.example.net": true,
		"example.net": false, "mail.example.net": false, "heatpump.example.net": false} {
		if got := d.isPassedOn("See " + name + "."); got != want {
			t.Errorf("%s is stopped: %v", name, got)
		}
	}
}
