package indicators

import (
	"strings"
	"testing"
	"time"

	"example.org/hotline/hotline"
)

// Promise: MISP's database can store an event whatever characters its title has, and none of them
// is dropped.
func TestMISPGetsNoCharacterOfFourBytes(t *testing.T) {
	r := Report{ID: "one", Party: "XA", TLP: hotline.TLPGreen, Time: time.Unix(1e9, 0), Title: "攻击 \U0001F525",
		Text: "text", Labels: []string{"sector:\U00020BB7"}}
	file, err := Write(MISP, &r)
	if err != nil {
		t.Fatal(err)
	}
	e, err := MergeCase("case", []Report{r}, r.Time)
	if err != nil {
		t.Fatal(err)
	}
	for _, text := range []string{string(file), string(e.File), string(e.Manifest)} {
		if strings.ContainsFunc(text, func(c rune) bool { return c > 0xFFFF }) || !strings.Contains(text, "攻击 [U+1F525]") {
			t.Error(text)
		}
	}
}

// Promise: an event is called retracted, in its title and by its tag, only if nothing stands in
// the place of what began its case.
func TestCorrectedCaseIsNotRetracted(t *testing.T) {
	began, corrected := time.Unix(1e9, 0), time.Unix(1e9+60, 0)
	stands := func(party string, kind hotline.Kind, at time.Time) Report {
		return Report{ID: party + kind.String() + at.String(), Party: party, Kind: kind, Time: at, TLP: hotline.TLPAmber}
	}
	gone := func(kind hotline.Kind) Report {
		r := stands("XA", kind, began)
		r.Retracted = corrected
		return r
	}
	request, report, news := hotline.KindInquiry, hotline.KindThirdPartyReport, hotline.KindInformation
	for name, c := range map[string]struct {
		reports   []Report
		retracted bool
	}{
		"corrected request":     {[]Report{gone(request), stands("XA", request, corrected)}, false},
		"corrected report":      {[]Report{gone(report), stands("XA", report, corrected)}, false},
		"corrected information": {[]Report{gone(news), stands("XA", news, corrected)}, false},
		"retracted list":        {[]Report{stands("XA", request, began), gone(hotline.KindEvidence)}, false},
		"list came first":       {[]Report{gone(hotline.KindEvidence), stands("XA", request, corrected)}, false},
		"retracted request":     {[]Report{gone(request), stands("XA", news, corrected)}, true},
		"apology":               {[]Report{gone(news), stands("XA", news, corrected.Add(time.Hour))}, true},
		"the other state asks":  {[]Report{gone(request), stands("XB", request, corrected)}, true},
		"the warner asks":       {[]Report{gone(hotline.KindAlert), stands("XA", request, corrected)}, true},
	} {
		e, err := MergeCase("case", c.reports, corrected)
		if err != nil {
			t.Fatal(err)
		}
		for _, mark := range []string{"RETRACTED", "hotline:retracted"} {
			if strings.Contains(string(e.Manifest), mark) != c.retracted {
				t.Errorf("%s: want %q to be there: %v, in %s", name, mark, c.retracted, e.Manifest)
			}
		}
	}
}
