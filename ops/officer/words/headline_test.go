package words_test

import (
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/ops/officer/words"
)

// Promise: a headline calls a sector "yours" only in a warning of an attack to the reader.
func TestHeadlines(t *testing.T) {
	p := &words.Formatter{Book: codebook.Open(codebook.English)}
	alert := func(nature uint8) hotline.Body {
		return &hotline.Alert{Facts: hotline.Facts{Nature: nature, State: 1, Sectors: []uint16{1}}}
	}
	for _, c := range []struct {
		kind   hotline.Kind
		body   hotline.Body
		reader hotline.Party
		want   string
	}{
		{hotline.KindAlert, alert(1), "XB", "XA warns: attack on your health sector, ongoing"},
		{hotline.KindAlert, alert(2), "XB", "XA warns: accident (health), ongoing"},
		{hotline.KindAlert, alert(3), "XB", "XA warns: health sector affected, ongoing"},
		{hotline.KindAlert, &hotline.Alert{Facts: hotline.Facts{Nature: 3, State: 1}}, "XB", "XA warns (ongoing)"},
		{hotline.KindAlert, alert(1), "XA", "Our warning to XB: attack (health), ongoing"},
		{hotline.KindAlert, nil, "XB", "XA warns"},
		{hotline.KindText, new(hotline.Note), "XB", "Message from XA"},
		{hotline.KindInquiry, new(hotline.Inquiry), "XA", "We ask XB a question"},
		{hotline.KindText, &hotline.Note{Text: "We still see the harmful traffic."}, "XB", "XA says that the traffic continues"},
	} {
		h := &hotline.Header{Kind: c.kind, From: "XA", To: []hotline.Party{"XB"}}
		if got := p.Headline(h, c.body, c.reader); got != c.want {
			t.Errorf("got %q, want %q", got, c.want)
		}
	}
}
