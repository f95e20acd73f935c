package officer_test

import (
	"slices"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/ops/officer/home"
	"example.org/hotline/ops/party/ceremony"
)

// Promise: a desk says who named a root key beside all that rests on it, whichever directory a
// statement claims and however often the key is changed, until a node calls it long known.
func TestDeskNamesWhoReplacedARootKey(t *testing.T) {
	a, b, c := hotlinetest.NewParty("XA", "1"), hotlinetest.NewParty("XB", "1"), hotlinetest.NewParty("XC", "1")
	holder, successor := hotlinetest.NewParty("XC", "holder"), hotlinetest.NewParty("XC", "successor")
	docs := new(ceremony.Documents)
	add := func(raw []byte) {
		if err := docs.Add(raw); err != nil {
			t.Fatal(err)
		}
	}
	name := func(next *hotlinetest.Party, number uint64, signers ...*hotlinetest.Party) {
		v := a.Convention.Convention
		v.Version, v.Previous, v.Parties = v.Version+1, a.Convention.Hash, slices.Clone(v.Parties)
		v.Member("XC").Root = next.Root.Public()
		add(hotlinetest.Amend(a.Convention, &v, append(signers, next)...).Raw)
		add(next.Directory(number).Raw)
	}
	want := func(from *hotlinetest.Party, namers ...hotline.Party) {
		t.Helper()
		h := hotline.Header{From: "XC", Directory: 1}
		h.Authors = append(h.Authors, from.Officer("O1").Public().ID())
		if got := home.KeyNamers(docs, &h); !slices.Equal(got, namers) {
			t.Errorf("the key was named by %v, want %v", got, namers)
		}
	}
	add(hotlinetest.Convention(hotlinetest.Terms("crisis"), a, b, c).Raw)
	add(c.Directory(1).Raw)
	name(holder, 2, a, b)
	want(c)
	want(holder, "XA", "XB")
	name(successor, 3, a, holder)
	want(successor, "XA", "XB")
	docs.LongKnown = map[hotline.Party]uint64{"XC": 2}
	want(successor)
}
