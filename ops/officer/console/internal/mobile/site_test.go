package mobile

import (
	"bytes"
	"errors"
	"net/http"
	"net/http/httptest"
	"os"
	"strings"
	"testing"
)

// Promise: an officer with several conventions can tell their sites apart, and the desk knows which
// of them share their passkeys.
func TestSitesOfSeveralConventions(t *testing.T) {
	b := newBed(t, "L1")
	settings := b.desk.state.Settings
	settings.Name = "second"
	for address, shares := range map[string]bool{"https://desk.example:8443": true, "https://other.example": false} {
		settings.Mobile.Address = address
		second, err := New(b.desk, b.site.warn)
		b.must(err)
		if b.site.SharesHost(second) != shares || second.SharesHost(second) || second.config.title == "Hotline" {
			t.Errorf("%s has the title %q; shares the host: %v", address, second.config.title, b.site.SharesHost(second))
		}
	}
}

// Promise: a list of telephones that somebody has changed allows nothing, and the desk says so.
func TestChangedListAllowsNoRelease(t *testing.T) {
	b := newBed(t, "R1")
	text, err := os.ReadFile(b.site.telephones.path)
	b.must(err)
	b.must(os.WriteFile(b.site.telephones.path, bytes.ReplaceAll(text, []byte(phoneID), []byte("other")), 0o600))
	if s := b.site.Status(); s.Releases() || !errors.Is(s.Fault, errNotOurList()) {
		t.Errorf("releases: %v, fault: %v", s.Releases(), s.Fault)
	}
}

// Promise: telephones that were paired under the officer's previous key stay on the list. They can
// do nothing until the officer allows them again, and pairing another does not allow them.
func TestTelephonesOfThePreviousKey(t *testing.T) {
	for _, resumes := range []bool{true, false} {
		b := newBed(t, "R1")
		file := b.site.telephones
		old := file.key.Public()
		file.key = b.XA.Officer("L1")
		if s := b.site.Status(); !errors.Is(s.Fault, errNotOurList()) {
			t.Errorf("the list of an unknown key: %v", s.Fault)
		}
		file.previous = &old
		if s := b.site.Status(); len(s.Paired()) != 1 || s.InUse() || s.Releases() {
			t.Errorf("the list of the previous key: %+v", s.List)
		}
		if resumes {
			b.must(b.site.Resume([]string{phoneID}))
		} else {
			b.must(b.site.BeginPairing("new", nil))
		}
		file.previous = nil
		if l, err := file.read(); err != nil || l.InUse() != resumes {
			t.Errorf("allowed again: %t; the list is %+v, %v", resumes, l, err)
		}
	}
}

// Promise: style and script have their media types, without which "nosniff" makes browsers drop
// them.
func TestFilesHaveTheirTypes(t *testing.T) {
	for path, want := range map[string]string{"/mobile.css": "text/css", "/mobile.js": "text/javascript"} {
		w := httptest.NewRecorder()
		new(Site).routes()["GET "+path].ServeHTTP(w, httptest.NewRequest(http.MethodGet, path, nil))
		if got := w.Header().Get("Content-Type"); !strings.HasPrefix(got, want) {
			t.Errorf("%s has the type %q", path, got)
		}
	}
}
