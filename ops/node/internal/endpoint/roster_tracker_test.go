package endpoint

import (
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/link"
	"example.org/hotline/hotline/replica"
)

// Promise: an unlisted node may use only the group's protocol, and only while it is admitted.
func TestGuestIsAdmittedToTheGroupAlone(t *testing.T) {
	t.Parallel()
	changes := 0
	tracker := &RosterTracker{Changed: func() { changes++ }}
	tracker.installRoster(newRoster("XA", nil))
	unlisted := hotline.Node{Name: "XA-4"}
	tracker.AdmitUnlistedNodes([]hotline.Node{unlisted})
	tracker.AdmitUnlistedNodes([]hotline.Node{unlisted})
	for alpn, want := range map[string]bool{replica.ALPN: true, link.ALPN: false, desk.ALPN: false} {
		if _, ok := tracker.CallerByKey(alpn, unlisted.Key); ok != want {
			t.Errorf("%s: admitted is %v, want %v", alpn, ok, want)
		}
	}
	tracker.AdmitUnlistedNodes(nil)
	if _, ok := tracker.CallerByKey(replica.ALPN, unlisted.Key); ok || changes != 2 {
		t.Errorf("formerly admitted node: admitted is %v after %d changes, want false after 2", ok, changes)
	}
}
