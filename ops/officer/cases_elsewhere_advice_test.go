package officer_test

import (
	"slices"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/ops/indicators"
	"example.org/hotline/ops/officer/board"
	"example.org/hotline/ops/officer/cases"
)

// Promise: nobody is advised to unblock an address that still stands, here or in another real
// attack, or that was not compared with all of them.
func TestAdviceToUnblock(t *testing.T) {
	f, here := inEnglish(), hotline.CaseID{Party: "XB"}
	retracted := []indicators.Listing{{Indicator: firstSource, State: indicators.Retracted, Owner: "XB"},
		{Indicator: secondSource, State: indicators.Retracted, Owner: "XB"}}
	request := &casefile.Statement{Kind: hotline.KindInquiry}
	all, second := f.Text("write.listing-advice-retracted"), f.Text("write.listing-advice-only", "list", secondSource)
	kept := f.Text("write.listing-advice-elsewhere", "list", firstSource)
	for name, c := range map[string]struct {
		change func(*board.AttackRow)
		unread int
		want   []string
	}{
		"another attack":   {func(*board.AttackRow) {}, 0, []string{kept, second}},
		"not all compared": {func(*board.AttackRow) {}, 1, []string{kept, f.Text("write.listing-advice-unchecked")}},
		"this case":        {func(a *board.AttackRow) { a.ID = here }, 0, []string{all}},
		"an exercise":      {func(a *board.AttackRow) { a.Status = hotline.Exercise }, 0, []string{all}},
		"ended":            {func(a *board.AttackRow) { a.First.Traffic = casefile.Ended }, 0, []string{all}},
		"our own request": {func(a *board.AttackRow) { a.First.Began, a.First.About = request, request }, 0, []string{
			f.Text("write.listing-advice-ours", "list", firstSource, "command", "hotline send supplement "+request.ID.Short()+" --wrong ADDRESS"),
			second}},
	} {
		other := board.AttackRow{First: casefile.Attack{Victim: "XA", Traffic: casefile.Seen}, Listings: oneIndicator(firstSource)}
		other.Status = hotline.Actual
		c.change(&other)
		if got := cases.ElsewhereOf(here, hotline.Actual, retracted, []board.AttackRow{other}, c.unread).Advice(f, retracted); !slices.Equal(got, c.want) {
			t.Errorf("%s: %q, want %q", name, got, c.want)
		}
	}
	open := []board.AttackRow{{First: casefile.Attack{Traffic: casefile.Seen}, Listings: oneIndicator(firstSource)}}
	if got := cases.ElsewhereOf(here, 0, retracted[:1], open, 0).Advice(f, retracted[:1]); !slices.Equal(got, []string{kept}) {
		t.Errorf("nothing is free: %q", got)
	}
	withPort := append(retracted, indicators.Listing{Indicator: firstSource + ":443", State: indicators.Added})
	if got := new(cases.Elsewhere).Advice(f, withPort); !slices.Equal(got, []string{second}) {
		t.Errorf("one stands with a port: %q", got)
	}
}
