package ledger

import (
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/hotlinetest"
)

// Promise: the ledger accepts a peer's automatic alert only if it holds the assessment that it
// names, and that assessment names us. Parse refuses the same faults first, so the test makes them
// in a parsed statement.
func TestPeerAutomaticAlertNeedsItsAssessment(t *testing.T) {
	a, b := hotlinetest.NewParty("XA", "1"), hotlinetest.NewParty("XB", "1")
	hotlinetest.Convention(hotlinetest.Terms("crisis"), a, b)
	const at = hotlinetest.Epoch
	alert := a.AutomaticAlert(at, a.Assessment(at, a.Detection(at), []hotline.Party{"XB"}), 1)
	d := a.Directory(1)
	for name, c := range map[string]struct {
		self   hotline.Party
		change func(*hotline.Statement)
		want   hotline.Code
	}{
		"unchanged":          {"XB", func(*hotline.Statement) {}, ""},
		"for another party":  {"XC", func(*hotline.Statement) {}, hotline.CodeWrongAddressee},
		"no assessment":      {"XB", func(st *hotline.Statement) { st.Payload = nil }, hotline.CodeMalformed},
		"another assessment": {"XB", func(st *hotline.Statement) { st.Header.Re = &hotline.ID{1} }, hotline.CodeReference},
		"another status":     {"XB", func(st *hotline.Statement) { st.Header.Status = hotline.Exercise }, hotline.CodeStatus},
	} {
		s := New()
		s.self = c.self
		s.directories["XA"] = []*hotline.SignedDirectory{d}
		st := *alert
		c.change(&st)
		if err := (&commandRun{s: s}).checkAutomaticAlert(&st, d); hotline.CodeOf(err) != c.want {
			t.Errorf("%s: %v, want the code %q", name, err, c.want)
		}
	}
}
