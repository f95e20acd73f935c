package readiness

import "testing"

// Promise: a listen_tcp that was forgotten when the node moved to another port is noticed.
func TestForgottenTCPPortIsNoticed(t *testing.T) {
	for tcp, want := range map[string]bool{"0.0.0.0:4870": true, "0.0.0.0:443": false, "[::]:443": false, "": false} {
		if got := PortsDiffer("0.0.0.0:443", tcp); got != want {
			t.Errorf("listen_tcp %q: got %v, want %v", tcp, got, want)
		}
	}
}
