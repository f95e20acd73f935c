package officer_test

import (
	"reflect"
	"testing"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/ops/officer/terminal"
	"example.org/hotline/ops/officer/words"
)

// Promise: JSON names the codes that a statement lacks, and no code that the statement has.
func TestAbsentCodesAreNamed(t *testing.T) {
	for _, c := range []struct {
		header hotline.Header
		want   []string
	}{
		{hotline.Header{Kind: hotline.KindAlert, Precedence: hotline.Flash, Status: hotline.Actual},
			[]string{"tlp", "verdict", "disposition"}},
		{hotline.Header{Kind: hotline.KindAssessment, Precedence: hotline.Flash, Status: hotline.Actual, Verdict: hotline.Notifiable},
			[]string{"tlp", "disposition"}},
	} {
		if got := words.JSONValue(c.header).(map[string]any)["absent"]; !reflect.DeepEqual(got, c.want) {
			t.Errorf("%v lacks %v, want %v", c.header.Kind, got, c.want)
		}
	}
}

// Promise: a time near midnight names the day in the reader's zone, so that no officer takes
// tonight for tomorrow.
func TestLocalDayIsNamed(t *testing.T) {
	p := terminal.NewSheet(nil, codebook.Open(codebook.English))
	p.Zone = time.FixedZone("EST", -5*3600)
	for at, want := range map[string]string{"2027-01-01T03:40:00Z": " (2026-12-31 22:40 EST)", "2027-01-01T12:00:00Z": " (07:00 EST)"} {
		moment, err := time.Parse(time.RFC3339, at)
		if err != nil {
			t.Fatal(err)
		}
		if got := p.Clock(hotline.Time(moment.UnixMilli())); got != at+want {
			t.Errorf("%s, want %s%s", got, at, want)
		}
	}
}
