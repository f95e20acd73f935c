package internal_test

import (
	"strings"
	"testing"

	"example.org/hotline/hotline/casefile"
	"example.org/hotline/ops/indicators"
	"example.org/hotline/ops/officer/elsewhere"
	"example.org/hotline/ops/officer/view"
)

type oneIndicator string

func (o oneIndicator) Addresses() []indicators.Listing {
	return []indicators.Listing{{Indicator: string(o), State: indicators.Added}}
}

// Promise: two attacks share an address whatever its port or spelling, and also inside a network.
func TestAttacksShareAnAddressInAnySpelling(t *testing.T) {
	const host = "198.51.100.80"
	for _, x := range []struct{ one, other, want string }{
		{host, host + ":4444", host},
		{host + "/32", "hxxp://198.51.100[.]80/a", host},
		{host, "198.51.100.0/24", host},
		{"2001:DB8:0::1", "[2001:db8::1]:80", "2001:db8::1"},
		{"Bad[.]example", "bad.example", "bad.example"},
		{host, "198.51.100.8", ""},
		{host, host + " (victim)", ""},
		{"ET SCAN", "ET SCAN", ""},
	} {
		for _, pair := range [][2]string{{x.one, x.other}, {x.other, x.one}} {
			open := []view.Attack{{First: casefile.Attack{Traffic: casefile.Seen}, Listings: oneIndicator(pair[0])}}
			got := ""
			for _, a := range elsewhere.AttacksListing(open, pair[1:]) {
				got = strings.Join(a.Values, " ")
			}
			if got != x.want {
				t.Errorf("%q share %q, want %q", pair, got, x.want)
			}
		}
	}
}
