package indicators

import (
	"slices"
	"strings"
	"testing"

	"example.org/hotline/hotline"
)

// Promise: another tool cannot mistake an exercise for a real alert, and every coded fact and text
// is exported.
func TestReportOfAnExerciseSaysSo(t *testing.T) {
	st := &hotline.Statement{Header: hotline.Header{Kind: hotline.KindAlert, Status: hotline.Exercise,
		Precedence: hotline.Flash, TLP: hotline.TLPGreen, From: "XA", Issued: 1.8e12}}
	facts := &hotline.Facts{Nature: 1, Category: 2, Relation: 3, Actor: 1, State: 3, Sectors: []uint16{1, 7},
		Measures: "filters", Help: "samples", Indicators: []string{"198.51.100.23"}}
	r := Of(st, facts, "We look into it.", "en")
	if !strings.HasPrefix(r.Title, "EXERCISE: alert ") || r.Text != "We look into it.\n\nMeasures: filters\n\nHelp: samples" ||
		r.Time.Year() != 2027 {
		t.Errorf("%+v", r)
	}
	want := []string{"status:exercise", "precedence:flash", "nature:attack", "category:cybercrime",
		"relation:hosting", "actor:not-assessed", "state:ended", "sector:health", "sector:water"}
	if !slices.Equal(r.Labels, want) {
		t.Errorf("%q, want %q", r.Labels, want)
	}
}
