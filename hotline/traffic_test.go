package hotline_test

import (
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"

	. "example.org/hotline/hotline"
)

const rowStart = "observed 2026-01-31T03:31:07.000Z"

var rowTexts = map[string]TrafficRow{
	rowStart + " TCP 198.51.100.77:51877 -> 203.0.113.60:443 x12": {First: 1769830267000, Protocol: "TCP",
		Source: "198.51.100.77", SourcePort: 51877, Target: "203.0.113.60", TargetPort: 443, Count: 12},
	rowStart + " 2001:db8::7 -> *": {First: 1769830267000, Source: "2001:db8::7"},
	rowStart + "/2026-01-31T03:31:07.001Z *:53 -> [2001:db8::7]:80": {First: 1769830267000, Last: 1769830267001,
		SourcePort: 53, Target: "2001:db8::7", TargetPort: 80},
}

// Promise: a row has one text form, and every other text stays what a person wrote.
func TestRowHasOneTextForm(t *testing.T) {
	for text, want := range rowTexts {
		if got, err := ParseTrafficRow(text); err != nil || got != want || want.String() != text {
			t.Errorf("%s: %#v, %v", text, got, err)
		}
	}
	for _, text := range []string{"", "observed", rowStart + " * -> *", rowStart + " tcp 192.0.2.1 -> *",
		rowStart + " 192.0.2.1:0 -> *", rowStart + " 192.0.2.1:080 -> *", rowStart + " 192.0.2.1:65536 -> *",
		rowStart + " [2001:db8::7] -> *", rowStart + " 192.0.2.1 -> * x0", rowStart + " 192.0.2.1 -> * and more",
		rowStart + " 192.0.2.1 -> *; and more", "observed 2026-01-31T03:31:07Z 192.0.2.1 -> *",
		"observations left out: 0", "observations left out: many"} {
		_, err := ParseTrafficRow(text)
		wantCode(t, text, err, CodeMalformed)
		if got, rest := SplitTraffic([]string{text}); len(got.Rows) > 0 || !slices.Equal(rest, []string{text}) {
			t.Errorf("%q is read as %v", text, got)
		}
	}
}

func FuzzParseTrafficRow(f *testing.F) {
	for text := range rowTexts {
		f.Add(text)
	}
	f.Add(longestRow().String())
	f.Fuzz(func(t *testing.T, text string) {
		row, err := ParseTrafficRow(text)
		if err == nil && (row.String() != text || row.Validate() != nil || len(text) > MaxHitText) {
			t.Fatalf("accepted %q as %#v", text, row)
		}
	})
}

func longestRow() TrafficRow {
	address := strings.Repeat("ffff:", 7) + "ffff"
	return TrafficRow{First: 1, Last: LastTime, Protocol: strings.Repeat("A", 16), Source: address, SourcePort: 65535,
		Target: address, TargetPort: 65535, Count: 1<<53 - 1}
}

func manyRows(n int) (t Traffic) {
	for i := range n {
		t.Rows = append(t.Rows, TrafficRow{First: at, Protocol: "TCP", Source: "198.51.100.77",
			SourcePort: uint16(50000 + i), Target: "203.0.113.60", TargetPort: 443})
	}
	return t
}

// Promise: the same observations reach the reader under every suite, in fields that the suite has,
// and removing them gives the body back as it was.
func TestTrafficTravelsUnderEverySuite(t *testing.T) {
	w := newWorld()
	for suite := uint64(Suite1); suite <= Suite3; suite++ {
		c := &Convention{Version: 1, Suite: suite}
		for _, k := range []Kind{KindDetection, KindAssessment, KindAlert, KindSupplement, KindProgress, KindFinal,
			KindInformation, KindInquiry, KindThirdPartyReport} {
			for _, full := range []bool{false, true} {
				name := fmt.Sprintf("%s, suite %d, full=%v", k, suite, full)
				h, b := w.suite3Header(k), body(w, k, full)
				wantCode(t, name, c.SetTraffic(b, manyRows(3), []Party{"XB"}), "")
				wantCode(t, name, c.SetTraffic(b, *fullTraffic(), []Party{"XB"}), "")
				wantCode(t, name, c.SetTraffic(b, manyRows(1), []Party{"XB", "XC"}), CodeWrongAddressee)
				read := must(DecodeBody(k, MustMarshal(b)))
				wantCode(t, name, c.CheckBody(&h, read), "")
				if got := TrafficOf(read); !reflect.DeepEqual(&got, fullTraffic()) {
					t.Errorf("%s: read back\n%s", name, got)
				}
				wantCode(t, name, c.SetTraffic(read, Traffic{}, nil), "")
				if !Encodes(read, MustMarshal(body(w, k, full))) {
					t.Errorf("%s: left %+v", name, read)
				}
			}
		}
		wantCode(t, "a text", c.SetTraffic(&Note{}, manyRows(1), nil), CodeMalformed)
	}
}

// Promise: a row that finds no room is counted, never dropped in silence.
func TestRowsWithoutRoomAreCounted(t *testing.T) {
	want := func(name string, got Traffic, rows int) {
		t.Helper()
		if !slices.Equal(got.Rows, manyRows(rows).Rows) || got.Omitted != uint64(100-rows) {
			t.Errorf("%s: %d rows and %d left out, want %d of 100", name, len(got.Rows), got.Omitted, rows)
		}
	}
	for suite, rows := range map[uint64]int{Suite2: MaxIndicators - 3, Suite3: MaxTrafficRows} {
		a := &Alert{Facts: fullFacts()}
		wantCode(t, "alert", (&Convention{Suite: suite}).SetTraffic(a, manyRows(100), nil), "")
		wantCode(t, "alert", a.Validate(), "")
		want("alert", TrafficOf(a), rows)
	}
	crowded := &Inquiry{Indicators: make([]string, MaxIndicators)}
	wantCode(t, "no room", (&Convention{Suite: Suite2}).SetTraffic(crowded, manyRows(1), nil), CodeTooLarge)

	hit := fullHit()
	wantCode(t, "hit", hit.SetTraffic(manyRows(100)), "")
	want("hit", hit.Traffic(), 16)
	want("detection", TrafficOf(&Detection{Text: "seen", Hit: hit}), 16)
	if err := hit.Validate(); err != nil || hit.Notes[0] != "one sensor" || len(hit.Notes) != MaxHitNotes-1 {
		t.Errorf("notes %q: %v", hit.Notes, err)
	}
	if err := hit.SetTraffic(Traffic{Rows: []TrafficRow{longestRow()}}); err != nil || hit.Validate() != nil {
		t.Errorf("the longest row does not fit a note: %v, %v", err, hit.Validate())
	}
	hit.Notes = slices.Repeat([]string{"note"}, MaxHitNotes)
	wantCode(t, "full notes", hit.SetTraffic(manyRows(1)), CodeTooLarge)
}

// Promise: rows for a third party keep what finds the source, and no address of the victim.
func TestWithoutTargets(t *testing.T) {
	all := manyRows(1)
	all.Rows = append(all.Rows, TrafficRow{First: at, Target: "203.0.113.61"})
	want := Traffic{Omitted: 1,
		Rows: []TrafficRow{{First: at, Protocol: "TCP", Source: "198.51.100.77", SourcePort: 50000, TargetPort: 443}}}
	if got := all.WithoutTargets(); !reflect.DeepEqual(got, want) || !all.HasTargets() {
		t.Errorf("got\n%s\nof\n%s", got, all)
	}
}
