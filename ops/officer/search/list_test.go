package search

import (
	"net/netip"
	"slices"
	"strings"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/ops/officer/words"
)

var english = codebook.Open(codebook.English)

// addFlood adds the case of a flood with one state: a request with a sample, and its list.
func addFlood(x *Index, from, to hotline.Party, issued hotline.Time) {
	n := len(x.Records)
	in := hotline.CaseID{Party: from, ID: hotline.ID{byte(n + 1)}}
	h := hotline.Header{Kind: hotline.KindInquiry, From: from, To: []hotline.Party{to}, Case: &in, Issued: issued,
		TLP: hotline.TLPAmber}
	request := NewRecord(uint64(n), issued, &hotline.Statement{ID: in.ID, Header: h},
		&hotline.Inquiry{Title: "Portal", Questions: []string{english.Text("write.flood-forged")}})
	request.IsSample = true

	h.Kind, h.Re = hotline.KindEvidence, &in.ID
	list := NewRecord(uint64(n+1), issued, &hotline.Statement{ID: hotline.ID{byte(n + 2)}, Header: h},
		&hotline.Evidence{File: &hotline.File{Name: "hotline-sources.csv", TLP: hotline.TLPRed, Sealed: new(hotline.SealedFile)}})
	x.Records = slices.Insert(x.Records, 0, list, request)
}

func find(x *Index, query string) *words.Found { return x.Find(Parse(query, english, names), 0, 10) }

// Promise: a search finds exactly the sources of a list, under the list's label, and counts each
// list that it has not read.
func TestListsAreSearchedOrCounted(t *testing.T) {
	x := new(Index)
	addFlood(x, "XB", "XA", 1)
	if f := find(x, "192.0.2.9"); f.Total != 0 || f.Lists != 1 || find(x, "portal").Lists != 0 {
		t.Errorf("before the list is read: %+v", f)
	}
	if f := find(&Index{Records: x.Records[1:]}, "192.0.2.9"); f.Lists != 1 {
		t.Errorf("a sample without its list: %+v", f)
	}
	if f := find(&Index{Records: []Record{x.Records[1], x.Records[0]}}, "192.0.2.9"); f.Lists != 1 {
		t.Errorf("a list that came before its sample: %+v", f)
	}

	var sources []netip.Addr
	for text := range strings.FieldsSeq("203.0.113.200 2001:db8::5 192.0.2.9 ::ffff:198.51.100.1 192.0.2.9") {
		sources = append(sources, netip.MustParseAddr(text))
	}
	x.UnreadLists()[0].List.SetSources(sources)
	for query, want := range map[string]string{"192.0.2.9": "192.0.2.9", "192.0.2.8": "", "192.0.2.10": "",
		"203.0.113.200": "203.0.113.200", "203.0.113.201": "", "203.0.113.0/24": "203.0.113.200",
		"198.51.100[.]1 xb": "198.51.100.1", "2001:db8::/32": "2001:db8::5", "2001:db8::6": ""} {
		f, got := find(x, query), ""
		for _, m := range f.Matches {
			if got = m.Excerpts[0].Match; m.Excerpts[0].TLP != hotline.TLPRed {
				t.Errorf("%s: the excerpt is %s", query, m.Excerpts[0].TLP)
			}
		}
		if got != want || f.Lists != 0 {
			t.Errorf("%s finds %q and skips %d lists, want %q", query, got, f.Lists, want)
		}
	}
}

// Promise: lists take limited memory, and those of one party do not push out another's.
func TestListsOfOnePartyLeaveRoom(t *testing.T) {
	x, full := new(Index), strings.Repeat("\x01", maxListBytesOfParty)
	for _, from := range []hotline.Party{"XF", "XE", "XD", "XC", "XB", "XB", "XB", "XB"} {
		addFlood(x, from, "XA", 1)
		x.Records[0].List.state, x.Records[0].List.v4 = listRead, full
	}
	x.DropListsOverLimit()
	f := find(x, "1.1.1.1")
	var got []hotline.Party
	for _, m := range f.Matches {
		got = append(got, m.From)
	}
	if !slices.Equal(got, []hotline.Party{"XB", "XC", "XD", "XE"}) || f.Lists != 4 || len(x.UnreadLists()) != 0 {
		t.Errorf("the lists of %v are kept, and %d are counted", got, f.Lists)
	}
}

// Promise: a flood of ours is one result with all its states. Another party's cases stay apart.
func TestFloodIsOneResult(t *testing.T) {
	x := &Index{Self: "XA"}
	addFlood(x, "XA", "XB", 1)
	addFlood(x, "XA", "XC", 1)
	addFlood(x, "XD", "XA", 1)
	addFlood(x, "XD", "XA", 1)
	f := find(x, "portal")
	if f.Total != 3 {
		t.Fatalf("%d results, want 3", f.Total)
	}
	if m := f.Matches[2]; len(m.Cases) != 2 || !slices.Equal(m.Parties, []hotline.Party{"XA", "XB", "XC"}) {
		t.Errorf("the flood is %+v", m)
	}
}
