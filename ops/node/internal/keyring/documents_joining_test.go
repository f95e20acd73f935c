package keyring

import (
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/hotline/ledger"
)

// Promise: a party that joins tomorrow gets no receipt today for what nobody could acknowledge. It
// is told to deliver that again, and its other statements pass.
func TestJoiningPartyWaitsForItsDay(t *testing.T) {
	const today, tomorrow = hotlinetest.Epoch, hotlinetest.Epoch + 24*3600_000
	a, b, c := hotlinetest.NewParty("XA", "1"), hotlinetest.NewParty("XB", "1"), hotlinetest.NewParty("XC", "1")
	first := hotlinetest.Convention(hotlinetest.Terms("crisis"), a, b)
	draft := hotlinetest.Draft(first.Terms, a, b, c)
	draft.Version, draft.Previous, draft.ValidFrom = 2, first.Hash, tomorrow
	s := ledger.New()
	s.Apply(&ledger.Command{Type: ledger.Genesis, Time: today,
		Genesis: &hotline.Genesis{Party: "XA", Generation: 1, Convention: first.ID, Rules: 1}})
	for _, raw := range [][]byte{first.Raw, hotlinetest.Amend(first, draft, a, b, c).Raw} {
		s.Apply(&ledger.Command{Type: ledger.Document, Time: today, Document: raw})
	}
	text := c.Text(today, "XA", "words")
	for name, x := range map[string]struct {
		st   *hotline.Statement
		at   hotline.Time
		want hotline.Code
	}{
		"a text":            {text, tomorrow - 1, hotline.CodeBusy},
		"a text on the day": {text, tomorrow, ""},
		"a line test":       {c.LineTest(today, "XA", 1, 1), today, hotline.CodeBusy},
		"a service message": {c.ServiceMessage(today, "XA", "maintenance"), today, ""},
	} {
		if err := CheckSenderTakesPart(s, x.st, x.at); hotline.CodeOf(err) != x.want {
			t.Errorf("%s: %v, want %q", name, err, x.want)
		}
	}
}
