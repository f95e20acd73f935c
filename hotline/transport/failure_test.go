package transport

import (
	"syscall"
	"testing"

	"github.com/quic-go/quic-go"
)

// Promise: a firewall on this machine is named in plain words, but a peer's text proves nothing.
func TestLocalFirewallIsNamed(t *testing.T) {
	for remote, want := range map[bool]Cause{false: NoRoute, true: Other} {
		err := &quic.TransportError{ErrorCode: quic.InternalError, Remote: remote,
			ErrorMessage: "write udp 127.0.0.1:1->127.0.0.1:2: sendmsg: " + syscall.EPERM.Error()}
		if got := classifyFailure(err); got.Cause != want {
			t.Errorf("remote %t: %v, want %s", remote, got, want)
		}
	}
}
