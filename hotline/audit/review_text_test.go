package audit_test

import (
	"strings"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/audit/render"
	"example.org/hotline/hotline/audit/tally"
	"example.org/hotline/hotline/codebook"
)

// Promise: the text of a review draws each bar to scale and explains its parts. It marks a party
// whose logs are not whole, names who had nothing to do, and has a table only where something is
// counted.
func TestReviewDrawsItsBars(t *testing.T) {
	const hour = 3_600_000
	review := &tally.Review{
		Conduct:  &tally.Conduct{Parties: []tally.PartyConduct{{Party: "XB", Findings: []tally.Finding{{Code: tally.NoExport}}}}},
		Articles: []tally.ArticleReview{{Idle: []hotline.Party{"XA"}, IdleSoFar: []hotline.Party{"XC"}}},
		Stops: &tally.Stops{
			Parties: []tally.PartyStops{
				{Party: "XA", Period: tally.StopCount{New: 2, MedianToEnd: hour, LongestToEnd: 2 * hour}, Before: tally.StopCount{New: 7}},
				{Party: "XB", Period: tally.StopCount{New: 1, NotEnded: 1, OldestOpen: hour}},
				{Party: "XC"},
			},
			Bars: map[hotline.Party][]tally.BarPart{
				"XA": {{Stands: "confirmed_ended", Count: 2}},
				"XB": {{Stands: "no_word", Count: 1, PassedOnBy: "XA", PassedOnTo: []hotline.Party{"XD"}, Answer: "none"}},
			},
		},
	}
	var out strings.Builder
	if err := render.WriteReview(review, &out, render.TextOptions{}); err != nil {
		t.Fatal(err)
	}
	say := codebook.Open(codebook.English).Text
	for text, want := range map[string]int{
		"XA  " + strings.Repeat("=", 40) + "\n":                     1,
		"XB* " + strings.Repeat(">", 20) + "\n":                     1,
		say("audit.stops-passed-by", "party", "XB", "others", "XA"): 1,
		say("audit.stops-passed-on", "party", "XB", "others", "XD"): 1,
		say("audit.stops-said-none", "party", "XB"):                 1,
		say("audit.stops-time") + ": 1":                             1,
		say("audit.stops-oldest") + ": ":                            1,
		say("audit.stops-unasked", "parties", "XC"):                 1,
		say("audit.standing-partial"):                               1,
		" / 2":                                                      2, // below the bar, and in the table
		" 2 (7)\n":                                                  1,
		"\n  XB*\n":                                                 1,
		"\n  XC\n":                                                  0,
		"due: XA; nothing was due until the export: XC\n":           1,
	} {
		if got := strings.Count(out.String(), text); got != want {
			t.Errorf("%q appears %d times, want %d", text, got, want)
		}
	}
}
