package ledger_test

import (
	"slices"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/hotline/ledger"
)

// Promise: a party that has left sends no new statement that needs an acknowledgement. Its earlier
// statements, and those that end a duty, are accepted until the overlap is over. A later version
// that names the party again lifts the limits.
func TestAPartyThatLeftSendsNothingNew(t *testing.T) {
	const hour = 3600_000
	w, a, _ := pairWorld(t, nil)
	c := w.members["XC"]
	left := w.now + hour
	amend := func(valid hotline.Time, without, observer hotline.Party) {
		next := w.convention.Convention
		next.Version, next.Previous, next.ValidFrom, next.Overlap = next.Version+1, w.convention.Hash, valid, hour
		next.Parties = slices.DeleteFunc(slices.Clone(a.state.Conventions()[0].Parties),
			func(m hotline.Member) bool { return m.Party == without })
		if observer != "" {
			next.Member(observer).Observer = true
		}
		signers := []*hotlinetest.Party{a.Party, w.members["XB"].Party}
		if without == "" {
			signers = append(signers, c.Party)
		}
		w.convention = hotlinetest.Amend(w.convention, &next, signers...)
		w.must(a, &ledger.Command{Type: ledger.Document, Document: w.convention.Raw})
	}
	amend(left, "XC", "")
	amend(left+10*hour, "", "")
	amend(left+20*hour, "", "XC")
	text := c.Text(w.now, "XA", "words")
	ack := c.Acknowledgement(w.now, a.Text(w.now, "XC", "words"))
	for _, x := range []struct {
		what      string
		st        *hotline.Statement
		logged, t hotline.Time
		want      hotline.Code
	}{
		{"a text before", text, left - 2, left - 1, ""},
		{"a text in flight", text, left - 1, left + hour - 1, ""},
		{"a new text", text, left, left, hotline.CodeConvention},
		{"an acknowledgement", ack, left + hour - 2, left + hour - 1, ""},
		{"an acknowledgement after the overlap", ack, left + hour - 2, left + hour, hotline.CodeConvention},
		{"a text after the overlap", text, left - 1, left + hour, hotline.CodeConvention},
		{"a text of a party again", text, left + 10*hour, left + 10*hour, ""},
		{"a text in the overlap of who only observes", text, left + 20*hour, left + 21*hour - 1, ""},
		{"a text of who only observes", text, left + 20*hour, left + 21*hour, hotline.CodeObserver},
		{"a text of another party", w.members["XB"].Text(w.now, "XA", "words"), left + hour, left + hour, ""},
	} {
		if got := hotline.CodeOf(a.state.StillGives(&x.st.Header, x.logged, x.t)); got != x.want {
			t.Errorf("%s: %q, want %q", x.what, got, x.want)
		}
	}
	if a.state.LineClosed("XC", left+hour-1) || !a.state.LineClosed("XC", left+hour) ||
		a.state.LineClosed("XC", left+10*hour) || a.state.LineClosed("XB", left+hour) {
		t.Error("the line is not closed exactly from the end of the overlap until the party is one again")
	}
}
