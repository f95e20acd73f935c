package indicators

import "testing"

// Promise: no tool is told to block a network that holds the recipient's internal hosts.
func TestOnlyPublicNetworksAreBlocked(t *testing.T) {
	for text, want := range map[string]bool{
		"198.51.100.7": true, "198.51.100.0/24": true, "2001:db8::7": true,
		"10.0.0.1": false, "100.64.0.1": false, "240.0.0.1": false, "224.0.0.1": false, "0.1.2.3": false,
		"fd00::1": false, "fe80::1": false, "64:ff9b::/96": false,
		"192.160.0.0/12": false, // begins with public addresses, and holds 192.168.0.0/16
	} {
		if got := parseObservables(text)[0].network().IsValid(); got != want {
			t.Errorf("%s is blocked: %t, want %t", text, got, want)
		}
	}
}
