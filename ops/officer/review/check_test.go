package review

import (
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/ops/officer/compose"
	"example.org/hotline/ops/officer/history"
)

// Promise: no sheet calls a value left out for a party that would read it.
func TestValueIsEitherReadOrLeftOut(t *testing.T) {
	value := history.Found{Source: history.Source{Party: "XB", Label: hotline.TLPRed}, Value: "198.51.100.7"}
	to := func(p hotline.Party) []compose.Withholding {
		return []compose.Withholding{{Readers: []hotline.Party{p}, Found: []history.Found{value}}}
	}
	for keptFrom, want := range map[hotline.Party]int{"XC": 1, "XD": 2} {
		all := &cautions{Book: codebook.Open(codebook.English)}
		c := &Check{found: Result{PassedOn: to("XC")}, withheld: to(keptFrom)}
		c.addTo(all)
		if len(all.list) != want || all.list[0].Code != PassedOn {
			t.Errorf("kept from %s: %v", keptFrom, all.list)
		}
	}
}
