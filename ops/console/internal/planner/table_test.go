package planner

import (
	"reflect"
	"strings"
	"testing"

	"example.org/hotline/hotline/rota"
	"example.org/hotline/ops/officer"
)

// Promise: tables as spreadsheets save them give the same rota.
func TestSpreadsheetsGiveTheSameRota(t *testing.T) {
	want := []rota.Watch{{From: utc("2027-04-03 18:00"), Until: utc("2027-04-04 06:00"), Officers: liaisons[:2]}}
	for text, order := range map[string]DateOrder{
		"from (Europe/Zurich),until,officers\r\n2027-04-03 20:00,2027-04-04 08:00,XA-L1 XA-L2\r\n":         "",
		"\ufeffsep=;\rApril 2027;;\r;;\rvon;bis;wer\r03.04.2027 20:00;04.04.2027 08:00;xa-l2, xa-l1":       "",
		`"XA-L1/XA-L2","2027/4/3","20:00:00","2027/4/4","8:00:00"`:                                         "",
		"2027-04-03\t20:00-08:00\tXA-L1\n\n2027-04-03\t20:00\t08:00\tＸＡ－Ｌ２\u00a0":                          "",
		"2027-04-03T18:00:00Z,2027-04-04T08:00+02:00,XA-L1+XA-L2":                                          "",
		"2027-01-01 08:00 20:00 XA-L9\n2027-04-03 20:00 24:00 XA-L1 XA-L2\n4/4/2027 0:00 8:00 XA-L1 XA-L2": "",
		"4/3/27 8:00\u202fPM\t4/4/27 8:00 am\tXA-L1 XA-L2":                                                 MonthFirst,
		"03/04/2027 20:00\t04/04/2027 08:00\tXA-L1 XA-L2":                                                  DayFirst,
	} {
		if got, err := newParty().ReadTable(text, zurich, order); !reflect.DeepEqual(got, want) {
			t.Errorf("%q reads as %v, %v", text, got, err)
		}
	}
}

// Promise: an unclear row is refused with its number and its cause, and no date is guessed.
func TestUnclearRowsAreRefused(t *testing.T) {
	for _, c := range []struct{ row, field, cause, value string }{
		{"03/04/2027 08:00,20:00,XA-L1", "order", "order", "03/04/2027"},
		{"27/04/28 08:00,20:00,XA-L1", "order", "order", "27/04/28"},
		{"03/04 08:00,20:00,XA-L1", "table", "word", "03/04"},
		{"46480.33,46480.83,XA-L1", "table", "word", "46480.33"},
		{"2027-04-03 08:00,20:00,XA-L1,not XA-L2", "table", "word", "NOT"},
		{"2027-04-03 08:00,20:00,XA-L9", "table", "word", "XA-L9"},
		{"2027-04-03 08:00,20:00,", "table", "form", ""},
		{"2027-04-03,XA-L1,XA-L2", "table", "form", ""},
		{"2027-04-03,08:00,XA-L1,20:00,XA-L2", "table", "form", ""},
		{",,XA-L1", "table", "form", ""},
		{"2027-04-31 08:00,20:00,XA-L1", "table", "time", "2027-04-31"},
		{"2027-04-03 08:00,25:00,XA-L1", "table", "time", "25:00"},
		{"2027-04-03 20:00,2027-04-03 08:00,XA-L1", "table", "backwards", ""},
		{"2027-10-31 02:30,08:00,XA-L1", "table", "clocks", "02:30"},
		{"from (UTC),until,officers", "table", "zone", "UTC"},
	} {
		want := officer.SayWrong(c.field, "rota-row-"+c.cause, "row", 3, "value", c.value, "zone", zurich,
			"time", "2027-10-31T02:30+02:00")
		_, err := newParty().ReadTable("Rota\n\n"+c.row, zurich, "")
		if err == nil || err.Error() != want.Error() || officer.Explain(err).Field != c.field {
			t.Errorf("%s: got %v, want %v", c.row, err, want)
		}
	}
	if _, err := newParty().ReadTable(strings.Repeat("2027-04-03 08:00,20:00,XA-L1\n", maxRows+1), zurich, ""); err == nil {
		t.Error("a table may have any length")
	}
}

// Promise: a row with a mistyped year is not dropped as a past watch.
func TestWrongYearIsNamed(t *testing.T) {
	const good, early, late = "2027-04-03 08:00 20:00 XA-L1\n", "2026-04-04 08:00 20:00 XA-L2\n", "2028-04-14 08:00 20:00 XA-L2\n"
	for text, row := range map[string]int{good + early: 2, early + good: 1, good + late: 2} {
		_, err := newParty().ReadTable(text, zurich, "")
		if want := officer.SayWrong("table", "rota-row-year", "row", row); err == nil || err.Error() != want.Error() {
			t.Errorf("%q: got %v, want %v", text, err, want)
		}
	}
}
