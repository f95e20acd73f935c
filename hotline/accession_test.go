package hotline_test

import (
	"testing"

	. "example.org/hotline/hotline"
	"example.org/hotline/hotline/hotlinetest"
)

// TestAccessionNeedsTheDepositaryAlone: a state joins an open convention by its own signature and
// that of the depositary. The accession changes nothing else, and the member votes only after an
// amendment has confirmed it (CORE §5.1 rule 13).
func TestAccessionNeedsTheDepositaryAlone(t *testing.T) {
	w := newWorld()
	d := hotlinetest.NewParty("XD", "1")
	version := func(before *SignedConvention, acceded bool, members ...*hotlinetest.Party) *Convention {
		c := hotlinetest.Draft(hotlinetest.Terms("crisis"), members...)
		c.Suite, c.Depositary = Suite2, "XA"
		if m := c.Member("XD"); m != nil {
			m.Acceded = acceded
		}
		if before != nil {
			c.Version, c.Previous = before.Version+1, before.Hash
		}
		return c
	}
	w.conv = hotlinetest.Amend(nil, version(nil, false, w.a, w.b, w.c), w.a, w.b, w.c)
	joining := func(change func(*Convention)) *Convention {
		c := version(w.conv, true, w.a, w.b, w.c, d)
		change(c)
		return c
	}
	same := func(*Convention) {}
	joined := hotlinetest.Amend(w.conv, joining(same), w.a, d)
	for name, v := range map[string]struct {
		before  *SignedConvention
		c       *Convention
		signers parties
		code    Code
	}{
		"depositary and newcomer": {w.conv, joining(same), parties{w.a, d}, ""},
		"newcomer alone":          {w.conv, joining(same), parties{d}, CodeMissingAuthor},
		"depositary alone":        {w.conv, joining(same), parties{w.a}, CodeMissingAuthor},
		"another member":          {w.conv, joining(same), parties{w.b, d}, CodeExtraAuthor},
		"with a vote at once": {w.conv, joining(func(c *Convention) { c.Member("XD").Acceded = false }),
			parties{w.a, d}, CodeMissingAuthor},
		"with other terms":          {w.conv, joining(func(c *Convention) { c.Terms.Final = 0 }), parties{w.a, d}, CodeDocument},
		"while another member goes": {w.conv, version(w.conv, true, w.a, w.b, d), parties{w.a, d}, CodeDocument},
		"the newcomer has no vote":  {joined, version(joined, true, w.a, w.b, w.c, d), parties{w.a, d}, CodeExtraAuthor},
		"an amendment confirms":     {joined, version(joined, false, w.a, w.b, w.c, d), parties{w.a, w.b}, ""},
		"a member that loses its vote": {w.conv, joining(func(c *Convention) { c.Member("XB").Acceded = true }),
			parties{w.a, d}, CodeDocument},
	} {
		_, err := ParseConvention(unchecked(w.conv.ID, v.c, v.signers...), v.before)
		wantCode(t, name, err, v.code)
	}
}
