package indicators

import (
	"net/netip"
	"testing"

	"example.org/hotline/ops/input/ipaddr"
	"example.org/hotline/ops/input/reading/values"
)

// Promise: nobody is warned about the note that the program itself adds to undated rows.
func TestUndatedNoteIsNoUnrecognisedIndicator(t *testing.T) {
	if got := FilterUnrecognised([]string{values.UndatedNote(1772595067000), "a task"}); len(got) != 1 {
		t.Errorf("unrecognised: %q", got)
	}
}

// Promise: an address is found in a text in each spelling, and no other address is touched.
func TestReplaceAddresses(t *testing.T) {
	hide := func(a netip.Addr) bool { return a.String() == "192.0.2.9" || a.String() == "2001:db8::9" }
	for text, want := range map[string]string{
		"192.0.2.9, 192.0.2.90 and 192.0.2.9.": "X, 192.0.2.90 and X.",
		"hxxp://192[.]0[.]2[.]9:80/a":          "hxxp://X:80/a",
		"192.000.002.009":                      "X",
		"[2001:DB8:0::9]:443 2001:db8::90":     "[X]:443 2001:db8::90",
		"at 03:31:07 2001[:]db8[:][:]9":        "at 03:31:07 X",
	} {
		if got := ipaddr.Replace(text, "X", hide); got != want {
			t.Errorf("%q: %q", text, got)
		}
	}
}
