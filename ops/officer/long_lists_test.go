package officer

import (
	"fmt"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/schema"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/form"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/testnet/hazard"
	"example.org/hotline/testnet/quick"
)

// Promise: a list far past its limit is refused, with work that grows no faster than the list.
// Repetitions count only where they would be signed.
func TestLongListIsRefusedCheaply(t *testing.T) {
	quick.Omit(t, "lists of thousands of answers")
	s, _ := guided(t, "L1", hotline.KindText, nil)
	for _, test := range []struct {
		kind          hotline.Kind
		field, format string // format takes two numbers
		want          hotline.Code
	}{
		{hotline.KindInformation, schema.Network, "11.0.%d.%d/32", hotline.CodeTooLarge},
		{hotline.KindInformation, schema.Indicator, "%d-%d", hotline.CodeTooLarge},
		{hotline.KindInformation, "sector", "", ""},
		{hotline.KindInquiry, schema.Question, "Why %d or %d?", hotline.CodeMalformed},
	} {
		a := form.Answers{schema.To: {"XB"}, schema.Status: {"TEST"}, schema.Text: {"A list."}, schema.State: {"ongoing"}}
		for i := range 8000 {
			item := "health"
			if test.field != "sector" {
				item = fmt.Sprintf(test.format, i/256, i%256)
			}
			a[test.field] = append(a[test.field], item)
		}
		hazard.AllocatesWithin(t, test.field, func() {
			in, err := form.Parse(form.Of(test.kind), "", a, s.Convention(), s.Time())
			if err == nil {
				_, err = s.Composer().compose(history.Material{Case: history.OfHit("XA", nil)}).Compose(in)
			}
			var got hotline.Code
			if err != nil {
				got = hotline.Code(fault.Explain(err).Code)
			}
			if got != test.want {
				t.Errorf("%s: got %v, want code %q", test.field, err, test.want)
			}
		})
	}
}
