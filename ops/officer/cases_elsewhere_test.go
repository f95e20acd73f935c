package officer_test

import (
	"strings"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/ops/indicators"
	"example.org/hotline/ops/officer/board"
	"example.org/hotline/ops/officer/cases"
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
			open := []board.AttackRow{{First: casefile.Attack{Traffic: casefile.Seen}, Listings: oneIndicator(pair[0])}}
			got := ""
			for _, a := range cases.AttacksListing(open, pair[1:]) {
				got = strings.Join(a.Values, " ")
			}
			if got != x.want {
				t.Errorf("%q share %q, want %q", pair, got, x.want)
			}
		}
	}
}

type listings []indicators.Listing

func (l listings) Addresses() []indicators.Listing { return l }

// Promise: an attack's shared values stand under their own label, if that is stricter than its
// row's.
func TestSharedValuesKeepTheirLabel(t *testing.T) {
	const green, red = "198.51.100.31", "198.51.100.99"
	open := []board.AttackRow{{First: casefile.Attack{Traffic: casefile.Seen}, TLP: hotline.TLPGreen, Listings: listings{
		{Indicator: green, State: indicators.Added, TLP: hotline.TLPGreen},
		{Indicator: red, State: indicators.Added, TLP: hotline.TLPRed}}}}
	for value, want := range map[string]hotline.TLP{green: hotline.TLPGreen, "198.51.100.0/24": hotline.TLPRed} {
		if got := cases.AttacksListing(open, []string{value})[0].TLP; got != want {
			t.Errorf("what is shared with %s is %s, want %s", value, got, want)
		}
	}
	ours := []indicators.Listing{{Network: "198.51.100.0/24", State: indicators.Retracted, TLP: hotline.TLPAmber}}
	found := cases.Elsewhere{Attacks: cases.AttacksListing(open, []string{ours[0].Network})}
	if advice := strings.Join(found.Advice(inEnglish(), ours), " "); !strings.Contains(advice, red+" (TLP:RED)") {
		t.Errorf("the advice is %q", advice)
	}
}
