package roster

import (
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/link"
	"example.org/hotline/hotline/replica"
)

// Promise: a guest may use only the group's protocol, and only while it is a guest.
func TestGuestIsAdmittedToTheGroupAlone(t *testing.T) {
	t.Parallel()
	changes := 0
	tracker := &Tracker{Changed: func() { changes++ }}
	tracker.installRoster(New("XA", nil))
	guest := hotline.Node{Name: "XA-4"}
	tracker.AdmitUnlistedNodes([]hotline.Node{guest})
	tracker.AdmitUnlistedNodes([]hotline.Node{guest})
	for alpn, want := range map[string]bool{replica.ALPN: true, link.ALPN: false, desk.ALPN: false} {
		if _, ok := tracker.CallerByKey(alpn, guest.Key); ok != want {
			t.Errorf("%s: admitted is %v, want %v", alpn, ok, want)
		}
	}
	tracker.AdmitUnlistedNodes(nil)
	if _, ok := tracker.CallerByKey(replica.ALPN, guest.Key); ok || changes != 2 {
		t.Errorf("former guest: admitted is %v after %d changes, want false after 2", ok, changes)
	}
}
