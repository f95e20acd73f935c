package audit_test

import (
	"errors"
	"strings"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/audit/export"
)

// Promise: the page shows the disclosed facts of an automatic alert with the officer who signed
// them, and says that no officer released the alert. A body from another log is refused.
func TestPageShowsAnAutomaticAlert(t *testing.T) {
	t.Parallel()
	w := lateStory(t)
	b := w.at("XB")
	auto := sentOf(t, w.at("XA"), hotline.KindAutomaticAlert)
	dirs := []string{b.export()}
	r := audited(t, dirs...)
	if err := r.AddDisclosedBodies(dirs, []string{b.disclosureOf(auto.Carried())}); err != nil {
		t.Fatal(err)
	}
	page := pageOf(t, r)
	for _, want := range []string{"assessment of XA, signed by XA-O1", "no officer released it", ">nature</th>", ">relation</th>"} {
		if !strings.Contains(page, want) {
			t.Errorf("%q is missing", want)
		}
	}
	other := newWorld(t, terms(), "XA", "XB").at("XA")
	if err := r.AddDisclosedBodies(dirs, []string{other.disclosureOf(other.submit(other.Detection(other.w.now)))}); !errors.Is(err, export.ErrUnusable) {
		t.Errorf("a body of another log: %v", err)
	}
}
