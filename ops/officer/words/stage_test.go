package words_test

import (
	"strings"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer/words"
)

// Promise: only a warning without a receipt is called undelivered. The case as a whole stays
// TENDERED for ever, and that says nothing about delivery.
func TestOnlyAnAddresseeIsNotDeliveredTo(t *testing.T) {
	p := &words.Formatter{Book: codebook.Open(codebook.English), Plain: true}
	rows := p.Fields().AddCase(&desk.ShowView{Case: &desk.CaseView{
		ID: hotline.CaseID{Party: "XA"}, Stage: desk.StageTendered,
		Lives: []desk.LifeView{
			{Teller: "XA", Told: "XB", Stage: desk.StageAcknowledged},
			{Teller: "XA", Told: "XC", Stage: desk.StageTendered},
		}}}).Rows
	for i, want := range []string{"Warned", "ACKNOWLEDGED", "Not delivered yet"} {
		if !strings.HasSuffix(rows[i].Value, want) {
			t.Errorf("%s: %q, want %q", rows[i].Name, rows[i].Value, want)
		}
	}
}
