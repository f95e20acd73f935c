package sensor

import (
	"fmt"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"example.org/hotline/hotline"
)

// partyFiles writes files of networks and opens them for XB.
func partyFiles(t *testing.T, files map[string]string) (*Parties, error) {
	t.Helper()
	dir := filepath.Join(t.TempDir(), "lists [XB]") // not a pattern
	if err := os.Mkdir(dir, 0o700); err != nil {
		t.Fatal(err)
	}
	for name, text := range files {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	return OpenParties(dir, "XB")
}

// flowNumbers counts the flows of inbound, so that no two alerts are one packet.
var flowNumbers atomic.Int64

// inbound returns EVE alerts from one address each into 203.0.113.0/24.
func inbound(signature string, sources ...string) string {
	var b strings.Builder
	for i, from := range sources {
		fmt.Fprintf(&b, `{"timestamp":"2026-11-20T09:15:%02d.000000+0000","flow_id":%d,"event_type":"alert","src_ip":%q,"src_port":4000,"dest_ip":"203.0.113.9","dest_port":445,"proto":"TCP","alert":{"signature":%q,"category":"x"}}`+"\n",
			i%60, flowNumbers.Add(1), from, signature)
	}
	return b.String()
}

// TestAttacksOfAPartyMakeOneHit: attacks out of another party's networks wait in triage as one hit
// for that party, whatever their source and rule, and name each party that lists the source. Too
// few of them, address lists alone, and sources that no party lists stay out.
func TestAttacksOfAPartyMakeOneHit(t *testing.T) {
	parties, err := partyFiles(t, map[string]string{
		"XA.txt": "198.51.100.0/24 # ministry\r\n\r\n2001:db8:a::/48\r\n", "XC.txt": "198.51.100.128/25\n192.0.2.0/24\n",
		"XB.txt": "203.0.113.0/24\n"})
	if err != nil {
		t.Fatal(err)
	}
	territory, err := NewPrefixes([]string{"203.0.113.0/24"})
	if err != nil {
		t.Fatal(err)
	}
	feed := inbound("ET EXPLOIT a", "198.51.100.1", "198.51.100.2") + inbound("ET SCAN b", "198.51.100.3") +
		// both claim it
		inbound("ET SCAN b", "198.51.100.200", "198.51.100.200", "198.51.100.201") +
		inbound("ET SCAN b", "192.0.2.1", "192.0.2.2") + // too few
		inbound("ET DROP listed", "192.0.2.1", "192.0.2.2", "192.0.2.3") +
		inbound("ET SCAN b", "2001:db8:f::1", "2001:db8:f::1", "2001:db8:f::1")
	opt := Options{Parties: parties, PartyThreshold: 3}
	r, err := Read(SourceSuricata, strings.NewReader(feed), territory, opt)
	if err != nil {
		t.Fatal(err)
	}
	if err := opt.Settle(); err != nil {
		t.Fatal(err)
	}
	var rings []string
	for _, h := range r.Hits {
		if err := h.Validate(); err != nil {
			t.Error(err)
		}
		if opt.Rings(&h) {
			rings = append(rings, fmt.Sprint(h.SeenFrom(), h.Count, h.FromTotal, h.Signatures))
		}
	}
	if want := []string{"[XA] 3 3 [ET EXPLOIT a ET SCAN b]", "[XA XC] 3 2 [ET SCAN b]"}; !slices.Equal(rings, want) {
		t.Errorf("rings %q, want %q", rings, want)
	}
}

// TestAFollowedFeedKeepsThePartyOfAHit: a hit that grows over a restart still names its party, and
// keeps its key.
func TestAFollowedFeedKeepsThePartyOfAHit(t *testing.T) {
	parties, err := partyFiles(t, map[string]string{"XA.txt": "198.51.100.0/24"})
	if err != nil {
		t.Fatal(err)
	}
	territory, err := NewPrefixes([]string{"203.0.113.0/24"})
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	c := FeedConfig{Source: SourceSuricata, Path: filepath.Join(dir, "eve.json"), State: filepath.Join(dir, "state"), Territory: territory,
		Options: Options{Parties: parties, PartyThreshold: 3}}
	now := time.Date(2026, 11, 20, 9, 16, 0, 0, time.UTC)
	if err := os.WriteFile(c.Path, nil, 0o600); err != nil {
		t.Fatal(err)
	}
	poll := func(lines string) []hotline.Hit {
		t.Helper()
		f, err := OpenFeed(c)
		if err != nil {
			t.Fatal(err)
		}
		old, err := os.ReadFile(c.Path)
		if err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(c.Path, append(old, lines...), 0o600); err != nil {
			t.Fatal(err)
		}
		now = now.Add(time.Minute)
		hits, _, err := f.Poll(now)
		if err != nil {
			t.Fatal(err)
		}
		if err := f.Commit(now); err != nil {
			t.Fatal(err)
		}
		if err := f.Close(now); err != nil {
			t.Fatal(err)
		}
		return hits
	}
	if hits := poll(inbound("ET SCAN b", "198.51.100.1", "198.51.100.2")); len(hits) != 0 {
		t.Fatalf("two events ring: %+v", hits)
	}
	first := poll(inbound("ET SCAN b", "198.51.100.3"))
	second := poll(inbound("ET SCAN b", "198.51.100.4"))
	if len(first) != 1 || len(second) != 1 || first[0].Key != second[0].Key || second[0].Count != 4 ||
		!slices.Equal(second[0].SeenFrom(), []hotline.Party{"XA"}) {
		t.Errorf("first %+v, then %+v", first, second)
	}
}

// Promise: a bad network list is refused with its file, line and the right form, since a silent gap
// would hide a party. The other lists are still read.
func TestNetworksOfPartiesNameTheirFaults(t *testing.T) {
	for want, files := range map[string]map[string]string{
		"holds no file such as XB.txt": {"XA.lst": "198.51.100.0/24"},
		"is not named after a party":   {"party a.txt": ""},
		"XA.txt: line 2: ":             {"XA.txt": "198.51.100.0/24\n198.51.100.1/24\n", "XC.txt": "192.0.2.0/24"},
	} {
		p, err := partyFiles(t, files)
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%v, want %q", err, want)
		}
		if files["XC.txt"] != "" && p.partiesForAddress(netip.MustParseAddr("192.0.2.1")) != "XC" {
			t.Error("a bad file keeps a good one back")
		}
	}
	if _, err := partyFiles(t, map[string]string{"XA.txt": "198.51.100.0/24", "._XA.txt": "\x00\x05"}); err != nil {
		t.Errorf("a hidden file is read: %v", err)
	}
}

// Promise: a summarised list holds the same public addresses as the list before, with the fewest
// networks.
func TestSummariseKeepsTheAddresses(t *testing.T) {
	var list []netip.Prefix
	for _, text := range []string{"198.51.100.64/26", "203.0.113.0/25", "198.51.100.0/26", "192.168.0.0/16",
		"198.51.100.128/25", "203.0.113.7/32", "2001:db8:1::/48", "203.0.114.0/24"} {
		list = append(list, netip.MustParsePrefix(text))
	}
	got := fmt.Sprint(Summarise(list))
	if want := "[198.51.100.0/24 203.0.113.0/25 203.0.114.0/24 2001:db8:1::/48]"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}
