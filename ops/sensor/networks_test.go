package sensor

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"example.org/hotline/hotline"
)

// Promise: a list in the forms of registries, routers and spreadsheets gives exactly the party's
// addresses, or is refused with its line.
func TestFormsOfNetworkLists(t *testing.T) {
	const registry = "2.3|ripencc|1772406000|6|19830705|20260301|+0100\nripencc|*|ipv4|*|2|summary\n" +
		"ripencc|XB|asn|64496|1|20100512|assigned\nripencc|XB|ipv4|203.0.113.0|192|20100512|assigned|id-1\n" +
		"ripencc|XB|ipv6|2001:db8:b::|48|20100512|allocated\nripencc|XC|ipv4|192.0.2.0|256|20100512|assigned\n" +
		"ripencc||ipv4|198.51.100.0|128||available|\nripencc|XB|ipv4|198.51.100.128|128||reserved\n"
	for text, want := range map[string]string{
		registry: "[203.0.113.0/25 203.0.113.128/26 2001:db8:b::/48]",
		"; of XB\n203.0.113.0-203.0.113.191\n203.0.113.224/28 ; ministries\n203.0.113.250": "[203.0.113.0/25 203.0.113.128/26 203.0.113.224/28 203.0.113.250/32]",

		"203.0.113.1 – 203.0.113.3\n2001:db8::-2001:db8::ff\n2001:db8:b::1": "[203.0.113.1/32 203.0.113.2/31 2001:db8::/120 2001:db8:b::1/128]",
		"203.0.113.0 255.255.255.128\n192.0.2.0/255.255.255.0":              "[203.0.113.0/25 192.0.2.0/24]",
		"\"203.0.113.0/24\",,\n;;\n,,\n192.0.2.0/24;;":                      "[203.0.113.0/24 192.0.2.0/24]",

		"203.0.113.0/24; 192.0.2.0/24":                          `line 1: "192.0.2.0/24" follows a semicolon`,
		"203.0.113.0/24, 192.0.2.0/24":                          "is not one network",
		"203.0.113.0 0.0.0.0":                                   "is not one network",
		"203.0.113.9-203.0.113.1":                               "write the lower address first",
		"203.0.113.1/24":                                        "write 203.0.113.0/24",
		"ripencc|XB|ipv4|255.255.255.0|257|20100512|assigned":   "number of addresses",
		"ripencc|XB|ipv4|203.0.113.0|256|20100512|assigned\nri": "line 2: ",
	} {
		name := filepath.Join(t.TempDir(), "XB.txt")
		if err := os.WriteFile(name, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		list, err := ReadNetworksOf(name, "XB")
		if err == nil && fmt.Sprint(list) != want || err != nil && !strings.Contains(err.Error(), want) {
			t.Errorf("%q: got %v, %v; want %s", text, list, err, want)
		}
	}
}

// Promise: a technician learns of each party without networks, and of each file that is not read.
func TestReportShowsGapsInTheLists(t *testing.T) {
	p, err := partyFiles(t, map[string]string{"XA.TXT": "198.51.100.0/24\n2001:db8:a::/48\n198.51.100.0/24", "XB.txt": "",
		"xc.txt": "", "XD.csv": "192.0.2.0/24", "XZ.txt": "192.0.2.0/24"})
	if err != nil {
		t.Fatal(err)
	}
	want := []string{"networks of XA: 2", "networks of XC: 0 (its file lists none", "networks of XD: 0 (no file",
		"networks of XZ: 1 (not a party", `networks: skipped "XB.txt"`, `networks: skipped "XD.csv"`}
	if got := p.DescribeNetworkLists([]hotline.Party{"XA", "XC", "XD"}); !slices.EqualFunc(got, want, strings.HasPrefix) {
		t.Errorf("got %q, want %q", got, want)
	}
}
