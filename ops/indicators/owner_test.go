package indicators

import (
	"encoding/csv"
	"slices"
	"strings"
	"testing"
	"time"

	"example.org/hotline/hotline"
)

// copiedCase returns a warning of XA with two rows and two indicators, and the request of XB that
// repeats them, one in another spelling.
func copiedCase() []Report {
	rows := []hotline.TrafficRow{{Source: "198.51.100.10", Target: "203.0.113.1"}, {Source: "198.51.100.11", Target: "203.0.113.1"}}
	at := time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)
	return []Report{
		{ID: "01", Party: "XA", To: []hotline.Party{"XB"}, Kind: hotline.KindAlert, Time: at, TLP: hotline.TLPAmber,
			Traffic: hotline.Traffic{Rows: rows}, Indicators: []string{"one.example", "two[.]example"}},
		{ID: "02", Party: "XB", To: []hotline.Party{"XA"}, Kind: hotline.KindInquiry, Time: at.Add(time.Minute), TLP: hotline.TLPAmber,
			Traffic: hotline.Traffic{Rows: rows}, Indicators: []string{"one.example", "two.example"}},
	}
}

// wantListingColumn compares the column "listing" of the CSV of a case.
func wantListingColumn(t *testing.T, reports []Report, want ...string) {
	t.Helper()
	data, err := WriteCase(CSV, "XA/01", reports)
	if err != nil {
		t.Fatal(err)
	}
	lines, err := csv.NewReader(strings.NewReader(string(data))).ReadAll()
	if err != nil {
		t.Fatal(err)
	}
	var got []string
	for _, line := range lines[1:] {
		got = append(got, line[slices.Index(lines[0], "listing")])
	}
	if !slices.Equal(got, want) {
		t.Errorf("want %q in\n%s", want, data)
	}
}

// Promise: the CSV tells a disputed address from one that is merely no longer listed.
func TestCSVSaysDisputed(t *testing.T) {
	reports := copiedCase()
	reports[0].Retracted = reports[1].Time.Add(time.Minute)
	wantListingColumn(t, reports, "retracted", "retracted", "retracted", "retracted", "retracted")
	reports = append(reports, Report{ID: "03", Party: "XB", To: reports[1].To, Kind: hotline.KindInformation,
		Time: reports[0].Retracted.Add(time.Minute), Confirms: hotline.TrafficContinues})
	wantListingColumn(t, reports, "disputed", "disputed", "disputed", "retracted", "disputed")
}

// Promise: a copy does not hide that its owner no longer lists a value, or that it lists it again.
func TestRemovalReachesACopy(t *testing.T) {
	const gone = "no-longer-listed"
	reports := copiedCase()
	less := reports[0]
	less.ID, less.Kind, less.Time = "03", hotline.KindSupplement, reports[1].Time.Add(time.Minute)
	less.Traffic.Rows, less.Indicators = less.Traffic.Rows[:1], less.Indicators[:1]
	reports = append(reports, less)
	wantListingColumn(t, reports, "added", gone, "added", gone, gone)
	for _, format := range []string{STIX, MISP} {
		if data, err := WriteCase(format, "XA/01", reports); err != nil || !strings.Contains(string(data), gone) {
			t.Errorf("the %s export has no mark: %v", format, err)
		}
	}
	again := reports[0]
	again.ID, again.Kind, again.Time = "04", hotline.KindSupplement, less.Time.Add(time.Minute)
	wantListingColumn(t, append(reports, again), "added", "added", "added", "added", "added")
}

// Promise: a victim's "continues" disputes a corrected address if our log had it before the
// correction, however that is dated. A later one does so only if it lists the address.
func TestContinuesAfterCorrectionMustListTheAddress(t *testing.T) {
	alert, request := copiedCase()[0], copiedCase()[1]
	alert.Indicators, request.Indicators = nil, nil
	alert.Retracted = request.Time.Add(time.Second)
	rest, retraction := alert, Report{Party: "XA", Kind: hotline.KindRetract, Time: alert.Retracted}
	rest.ID, rest.Retracted, rest.Traffic.Rows = "03", time.Time{}, alert.Traffic.Rows[1:]
	word := func(k hotline.Kind, minutes time.Duration, rows ...hotline.TrafficRow) Report {
		return Report{ID: "04", Party: "XB", Kind: k, Time: request.Time.Add(minutes * time.Minute),
			Confirms: hotline.TrafficContinues, Traffic: hotline.Traffic{Rows: rows}}
	}
	early := word(hotline.KindInformation, 1)
	for name, x := range map[string]struct {
		later    []Report
		disputed bool
	}{
		"before":            {[]Report{early, retraction}, true},
		"after":             {[]Report{retraction, early}, false},
		"listed":            {[]Report{retraction, word(hotline.KindInformation, 2, alert.Traffic.Rows[0])}, true},
		"no longer seen":    {[]Report{early, retraction, word(hotline.KindInformation, 2)}, false},
		"a text has no row": {[]Report{early, retraction, word(hotline.KindText, 2)}, true},
	} {
		if l := Listings(append([]Report{alert, request, rest}, x.later...))[0]; l.isDisputed() != x.disputed {
			t.Errorf("%s: the address is %s", name, l.State)
		}
	}
}
