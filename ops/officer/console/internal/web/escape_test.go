package web

import "testing"

// Promise: an address beside right-to-left text gets an element of its own, except where a browser
// would show that element as text. All else stays as it is.
func TestAddressesAreIsolated(t *testing.T) {
	const isolated = `<bdi dir="ltr">192.0.2.1</bdi>`
	for _, c := range []struct {
		rightToLeft bool
		page, want  string
	}{
		{false, "<p>من 192.0.2.1 &lt;b&gt;</p>", "<p>من " + isolated + " &lt;b&gt;</p>"},
		{true, `<p title="192.0.2.1"><b></b>192.0.2.1</p>`, `<p title="192.0.2.1"><b></b>` + isolated + "</p>"},
		{false, "<p>from 192.0.2.1</p><p>من</p>", ""},
		{true, "<!doctype html>\n<title>192.0.2.1</title><textarea\nname=a>192.0.2.1</textarea>", ""},
		{true, `<option value="a">192.0.2.1</option><text x="1">192.0.2.1</text>`, ""},
	} {
		if c.want == "" {
			c.want = c.page
		}
		if got := isolateAddresses(c.page, c.rightToLeft); got != c.want {
			t.Errorf("got %s, want %s", got, c.want)
		}
	}
}
