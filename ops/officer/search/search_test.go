package search

import (
	"bytes"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
)

var names = map[hotline.Party]string{"XA": "XA", "XB": "XB", "NZ": "New Zealand"}

// sample returns an index with one case for each title. The case "hospital" has two statements.
func sample() *Index {
	x := new(Index)
	add := func(title string, from hotline.Party, day, text string, facts hotline.Facts) {
		at, _ := time.Parse(time.DateOnly, day)
		in := hotline.CaseID{Party: from}
		copy(in.ID[:], title)
		st := &hotline.Statement{ID: hotline.ID{0xab, 0xcd, 0xef, byte(len(x.Records))}, Header: hotline.Header{
			Kind: hotline.KindAlert, From: from, To: []hotline.Party{"XA"}, Case: &in, Status: hotline.Actual,
			Precedence: hotline.Routine}}
		facts.Title = title
		x.Records = slices.Insert(x.Records, 0, NewRecord(uint64(len(x.Records)), hotline.Time(at.UnixMilli()), st,
			&hotline.Alert{Facts: facts, Text: text, Language: "en"}))
	}
	health := uint16(1 + slices.Index(hotline.FactCodes["sector"], "health"))
	add("hospital", "XB", "2026-10-05", "Attaque contre l’Hôpital depuis 198.51.100.77:51877.",
		hotline.Facts{Ticket: "CERT-4711", Sectors: []uint16{health}})
	add("hospital", "XB", "2026-10-06", "The patient\u00a0portal is down. See hxxps://evil[.]example/x", hotline.Facts{})
	add("range", "NZ", "2026-11-03", "Portal of a patient; source:2001:DB8::1",
		hotline.Facts{Networks: []string{"192.0.2.0/25"}, Indicators: []string{
			"observed 2025-03-13T23:00:00.000Z/2025-03-15T01:00:00.000Z 192.0.2.1 -> *"}})
	add("chinese", "XB", "2026-11-20", "医院系统遭到来自203.0.113[.]9的攻击", hotline.Facts{})
	add("arabic", "XB", "2026-12-01", "هُجُوم على مُسْتَشْفَى الأطفال", hotline.Facts{})
	add("russian", "NZ", "2027-01-01", "Утечка из учётных записей. STRAẞE. http://198.51.100.7/a", hotline.Facts{})
	return x
}

// Promise: an officer finds a case by what they remember of it, however they or its author spelled
// it, and finds no case that only looks similar.
func TestQueriesFindExactlyTheirCases(t *testing.T) {
	x := sample()
	for query, want := range map[string]string{
		"198.51.100.77": "hospital", "198.51.100.7": "russian", "198[.]51[.]100[.]77": "hospital",
		"198.051.100.077": "hospital", "198.51.100.77:443": "hospital", "١٩٨.٥١.١٠٠.٧٧": "hospital",
		"１９８．５１．１００．７７": "hospital", "198.51.100.0/24": "russian hospital", "198.51.100": "russian hospital",
		"198.51.100.70 – 198.51.100.80": "hospital", "192.0.2.99": "range", "192.0.2.200": "", "192.0.0.0/16": "range",
		"203.0.113.9": "chinese", "2001:db8:0:0::1": "range", "[2001:db8::1]:443": "range", "2001:db8::/32": "range",
		"2001:db8::10": "", "evil.example": "hospital", "hxxps://evil[.]example": "hospital",
		"14.03.2025": "range", "2025-03-15": "range", "2025-03-16": "",
		"HOPITAL": "hospital", "l'hôpital": "hospital", "ho\u0302pital,": "hospital", "hopital portal": "hospital",
		"patient portal": "range hospital", `"patient portal"`: "hospital", "«patient portal»": "hospital",
		"医院": "chinese", "医院攻击": "chinese", "攻击203.0.113.9": "chinese", "医生": "",
		"مستشفى": "arabic", "المستشفي": "arabic", "اطفال": "arabic",
		"УТЕЧКА учетных": "russian", "strasse": "russian",
		"nz": "russian range", "new zealand": "russian range", "xb portal": "hospital", "health": "hospital",
		"2026-11": "chinese range", "2026-11-03": "range", "3.11.2026": "range", "2026-11-04..2026-12": "arabic chinese",
		"cert‑4711": "hospital", "abcdef02": "range", "XB/686f7370": "hospital", "hopital 2026-11": "", "flash": "",
	} {
		var got []string
		for _, m := range x.Find(Parse(query, codebook.Open(codebook.English), names), 0, 10).Matches {
			got = append(got, m.Title)
		}
		if strings.Join(got, " ") != want {
			t.Errorf("%q finds %q, want %q", query, got, want)
		}
	}
}

// Promise: a result marks the match in its author's spelling.
func TestExcerptMarksTheMatch(t *testing.T) {
	for query, want := range map[string]string{"hopital": "Hôpital", "مستشفى": "مُسْتَشْفَى", "strasse": "STRAẞE",
		"192.0.2.99": "192.0.2.0/25", "203.0.113.9": "203.0.113.9", "攻击": "攻击"} {
		m := sample().Find(Parse(query, codebook.Open(codebook.English), names), 0, 1).Matches[0]
		if len(m.Excerpts) != 1 || m.Excerpts[0].Match != want {
			t.Errorf("%q: excerpts %+v, want one that marks %q", query, m.Excerpts, want)
		}
	}
}

// Promise: the cache holds no plaintext, and a cache that the group's key no longer opens is
// removed.
func TestCacheOpensOnlyWithItsKey(t *testing.T) {
	path, key := filepath.Join(t.TempDir(), "cache"), bytes.Repeat([]byte{1}, 32)
	if err := sample().Save(path, key); err != nil {
		t.Fatal(err)
	}
	if raw, _ := os.ReadFile(path); bytes.Contains(raw, []byte("hospital")) {
		t.Error("the cache holds plaintext")
	}
	if x, err := Load(path, key); err != nil || x.Find(Parse("192.0.2.9", nil, nil), 0, 1).Total != 1 {
		t.Errorf("the loaded index does not find its network: %v", err)
	}
	if x, err := Load(path, make([]byte, 32)); err != nil || len(x.Records) != 0 {
		t.Errorf("another key loads %d records: %v", len(x.Records), err)
	}
	if _, err := os.Stat(path); !os.IsNotExist(err) {
		t.Errorf("the old cache stays: %v", err)
	}
}

// Promise: no query or text of another party crashes a search.
func FuzzSearch(f *testing.F) {
	f.Add(`"a" 1.2.3.4 ال 医院`, "1.2.3[.]4 \u0301ß\n::")
	f.Fuzz(func(t *testing.T, query, text string) {
		x := Index{Records: []Record{NewRecord(1, 1, &hotline.Statement{Header: hotline.Header{Kind: hotline.KindText}},
			&hotline.Note{Text: text})}}
		if q := Parse(query, codebook.Open(codebook.English), names); len(q) <= MaxTerms {
			x.Find(q, 0, 1)
		}
	})
}

// Promise: the cache keeps every field of a record, and a part of a cache is not taken for a whole.
func TestCacheKeepsEveryField(t *testing.T) {
	x := sample()
	x.Before = 7
	r := &x.Records[len(x.Records)-1]
	r.Index, r.Re, r.Unreadable, r.Nature, r.Incident, r.State = 300, "ab", true, 1, 2, 3
	r.TLP = hotline.TLPRed
	r.addObserved(r.Time, 0)
	r.Round, r.IsSample = 5, true
	r.List = List{File: "cd", state: listRead, tlp: hotline.TLPRed, v4: "1234", v6: "0123456789abcdef"}
	for field, value := range reflect.ValueOf(*r).Fields() {
		if value.IsZero() {
			t.Errorf("set %s in this test, and add it to codec.record", field.Name)
		}
	}
	data, got := x.encode(), new(Index)
	if !got.decode(data) || !reflect.DeepEqual(got, x) {
		t.Errorf("got %+v, want %+v", got, x)
	}
	for n := range data {
		if new(Index).decode(data[:n]) {
			t.Fatalf("the first %d of %d bytes are accepted", n, len(data))
		}
	}
}
