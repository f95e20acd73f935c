package planner

import (
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"example.org/hotline/hotline/rota"
	"example.org/hotline/ops/officer/fault"
)

// Promise: tables as spreadsheets save them give the same rota.
func TestSpreadsheetsGiveTheSameRota(t *testing.T) {
	want := []rota.Watch{{From: utc("2027-04-03 18:00"), Until: utc("2027-04-04 06:00"), Officers: liaisons[:2]}}
	for text, order := range map[string]DateOrder{
		"from (Europe/Zurich),until,officers\r\n2027-04-03 20:00,2027-04-04 08:00,XA-L1 XA-L2\r\n":                              "",
		"\ufeffsep=;\rApril 2027;;\r;;\rvon;bis;wer\r03.04.2027 20:00;04.04.2027 08:00;xa-l2, xa-l1":                            "",
		`"XA-L1/XA-L2","2027/4/3","20:00:00","2027/4/4","8:00:00"`:                                                              "",
		"2027-04-03\t20:00-08:00\tXA-L1\n\n2027-04-03\t20:00 08:00\tＸＡ－Ｌ２\u00a0":                                                "",
		"2027-04-03T18:00:00Z,2027-04-04T08:00+02:00,XA-L1+XA-L2":                                                               "",
		"2027-01-01 08:00 20:00 XA-L9\n2027-04-03 20:00 24:00 XA-L1 XA-L2\n4/4/2027 0:00 8:00 XA-L1 XA-L2":                      "",
		"4/3/27 8:00\u202fPM\t4/4/27 8:00 am\tXA-L1 XA-L2":                                                                      MonthFirst,
		"03/04/2027 20:00\t04/04/2027 08:00\tXA-L1 XA-L2":                                                                       DayFirst,
		"2027-04-03 20:00,L1 L2,2027-04-04 08:00":                                                                               "",
		"2027-04-03\t8:00 PM-8:00 AM\tL1 L2":                                                                                    "",
		"2027-04-03\t8PM-8AM\tL1 L2":                                                                                            "",
		"2027-04-03\t8:00-11:00 PM\tL1 L2\n2027-04-03\t11:00-8:00 AM\tL1 L2":                                                    "",
		"2027-04-03,20:00,08:00,l1 L2":                                                                                          "",
		"From,Until,Who\n2027-04-03 20:00,2027-04-04 08:00,\"XA-L1\nXA-L2\"":                                                    "",
		"From,Until,Who\n2027-04-03 20:00,2027-04-04 08:00,XA-L1; XA-L2":                                                        "",
		"Rota from 2027-04-01 08:00 to 2027-05-01 08:00, by XA-A1;;\nAs of;2027-03-01\nday;time;who\n3.4.2027;20.00-8.00;L1 L2": "",
		"DATE ET HEURE (CET);Fin, CEST;Qui est de garde\n2027-04-03 20h00;8h00;L1 L2":                                           "",
		"3/4/2027 8:00\u00a0p.\u00a0m.\t4/4/2027 8:00 a. m.\tL1 L2":                                                             DayFirst,
		"2027. 04. 03. 20:00\t2027. 04. 04. 8:00\tL1 L2":                                                                        "",
		"3. 4. 2027 20:00\t4. 4. 2027 8:00\tL1 L2":                                                                              "",
		"\u200f٣\u200f/٤\u200f/٢٠٢٧ ٨:٠٠ م\t4\u200f/4\u200f/2027 8:00 ص\tL1 L2":                                                 DayFirst,
		"2027年4月3日 下午8:00\t2027年4月4日 上午8:00\tL1 L2":                                                                             "",
	} {
		if got, err := newParty().ReadTable(text, zurich, TableAnswers{Order: order}); !reflect.DeepEqual(got, want) {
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
		{"2027-04-03 08:00,20:00,XA-L1 not XA-L2", "table", "word", "NOT"},
		{"2027-04-03 08:00,20:00,XA-L9", "table", "word", "XA-L9"},
		{"2027-04-03 08:00,20:00,", "table", "officer", ""},
		{"2027-04-03,\n2027-04-04,L1", "table", "officer", ""},
		{"2027-04-03,2027-04-05,XA-L1", "table", "form", ""},
		{"2027-04-03,08:00,XA-L1", "table", "form", ""},
		{"2027-04-03,08:00,20:00,XA-L1,✓", "table", "word", "✓"},
		{"2027-04-03,L9\n2027-04-04,L1", "table", "word", "L9"},
		{"2027-04-03,08:00,20:00,XA-L9\nMay\n2027-05-04,08:00,20:00,L1", "table", "word", "XA-L9"},
		{",,XA-L1", "table", "form", ""},
		{"2027-04-31 08:00,20:00,XA-L1", "table", "time", "2027-04-31"},
		{"2027-04-03 08:00,25:00,XA-L1", "table", "time", "25:00"},
		{"2027-04-03 20:00,2027-04-03 08:00,XA-L1", "table", "backwards", ""},
		{"2027-10-31 02:30,08:00,XA-L1", "table", "clocks", "02:30"},
		{"from (UTC),until,officers", "table", "zone", "UTC"},
		{"from EET,until,officers", "table", "zone", "EET"},
		{"from (msk),until,officers", "table", "zone", "msk"},
		{"from (CST),until,officers", "table", "zone", "CST"},
		{"from UTC+1,until,officers", "table", "zone", "UTC+1"},
		{"from (+03:00),until,officers", "table", "zone", "+03:00"},
		{"All times in Asia/Tokyo\nfrom,until,officers", "table", "zone", "Asia/Tokyo"},
	} {
		want := fault.SayWrong(c.field, "rota-row-"+c.cause, "row", 3, "value", c.value, "zone", zurich,
			"time", "2027-10-31T02:30+02:00")
		_, err := newParty().ReadTable("Rota\n\n"+c.row, zurich, TableAnswers{})
		if err == nil || err.Error() != want.Error() || fault.Explain(err).Field != c.field {
			t.Errorf("%s: got %v, want %v", c.row, err, want)
		}
	}
	if _, err := newParty().ReadTable(strings.Repeat("2027-04-03 08:00,20:00,XA-L1\n", maxRows+1), zurich, TableAnswers{}); err == nil {
		t.Error("a table may have any length")
	}
}

// Promise: a first row that lacks both a date and an officer is refused, not skipped as a heading.
func TestBadFirstRowIsNoHeading(t *testing.T) {
	const rest = "\n2027-04-04 08:00,20:00,XA-L1"
	for first, isRefused := range map[string]bool{
		"3 Apr 08:00,20:00,tbd":                    true,
		"From,Until,Who\nSat 3/4 08:00,20:00,open": true,
		"08:00,20:00,tbd":                          true,
		"From (e.g. 08:00),Until (e.g. 20:00),Who": false,
		"Week 14: 08:00-20:00,,\nFrom,Until,Who":   false,
	} {
		if _, err := newParty().ReadTable(first+rest, zurich, TableAnswers{}); (asksFor(err) == "table") != isRefused {
			t.Errorf("%q: %v", first, err)
		}
	}
}

// Promise: a row with a mistyped year is not dropped as a past watch, and replaces no other.
func TestWrongYearIsNamed(t *testing.T) {
	const good, early, late = "2027-04-03 08:00 20:00 XA-L1\n", "2026-04-04 08:00 20:00 XA-L2\n", "2028-04-14 08:00 20:00 XA-L2\n"
	const earlyStart = "2026-04-02 08:00 2027-04-03 08:00 XA-L2\n"
	for text, row := range map[string]int{good + early: 2, early + good: 1, good + late: 2, earlyStart + good: 1} {
		_, err := newParty().ReadTable(text, zurich, TableAnswers{})
		if want := fault.SayWrong("table", "rota-row-year", "row", row); err == nil || err.Error() != want.Error() {
			t.Errorf("%q: got %v, want %v", text, err, want)
		}
	}
}

// Promise: a heading's zone refuses the table unless it is the rota's own.
func TestZoneOfAHeading(t *testing.T) {
	for _, c := range []struct {
		rota, heading string
		refused       bool
	}{
		{"UTC", "CET", true}, {"UTC", "UTC+1", true}, {"UTC", "GMT", false}, {"Europe/London", "GMT", true},
		{"Europe/London", "BST", false}, {"Europe/Istanbul", "UTC+3", false}, {"Etc/GMT+5", "Etc/GMT+5", false},
	} {
		zone, _ := rota.LoadZone(c.rota)
		_, err := newParty().ReadTable("From "+c.heading+",Until,Who\n2027-04-03 08:00,20:00,L1", zone, TableAnswers{})
		if (err != nil) != c.refused {
			t.Errorf("%+v: %v", c, err)
		}
	}
}

func asksFor(err error) string {
	if err == nil {
		return ""
	}
	return fault.Explain(err).Field
}

// Promise: no officer of a second column is put on call unless a person chooses that column.
func TestPersonChoosesTheColumns(t *testing.T) {
	const text = "Day,From,Until,On leave,On call\n2027-04-03,08:00,20:00,,XA-L1\n2027-04-04,08:00,20:00,XA-L1 (ill),XA-L2"
	p := newParty()
	for _, separator := range []string{",", ";", "\t", " | "} {
		text := strings.ReplaceAll(text, ",", separator)
		columns := p.OfficerColumns(text)
		if want := []Column{{4, "On leave", "XA-L1"}, {5, "On call", "XA-L1"}}; !reflect.DeepEqual(columns, want) {
			t.Fatalf("%q has the columns %v", text, columns)
		}
		if _, err := p.ReadTable(text, time.UTC, TableAnswers{}); asksFor(err) != "column" {
			t.Errorf("%q without a choice: %v", text, err)
		}
		chosen := TableAnswers{Columns: []string{columns[1].Key()}}
		got, err := p.ReadTable(text, time.UTC, chosen)
		if len(got) != 2 || !reflect.DeepEqual(got[1].Officers, liaisons[1:2]) {
			t.Errorf("%q reads as %v, %v", text, got, err)
		}
		swapped := strings.NewReplacer("On leave", "On call", "On call", "On leave").Replace(text)
		if _, err := p.ReadTable(swapped, time.UTC, chosen); asksFor(err) != "column" {
			t.Errorf("the choice passes to another column: %v", err)
		}
	}
	if _, err := p.ReadTable("2027-04-03  08:00  20:00  XA-L1   XA-L2", time.UTC, TableAnswers{}); asksFor(err) != "column" {
		t.Errorf("columns that are aligned with spaces: %v", err)
	}
}

// Promise: in a table that is aligned with spaces, nobody moves into an empty cell of another
// column.
func TestAlignedTableKeepsItsEmptyCells(t *testing.T) {
	p := newParty()
	read := func(text string, column int) ([]rota.Watch, error) {
		answers := TableAnswers{Columns: []string{p.OfficerColumns(text)[column].Key()}, Handover: "08:00"}
		return p.ReadTable(text, time.UTC, answers)
	}
	const rows = `
2027-04-01  L2       L1
2027-04-02           L1
2027-04-03  L2       L1`
	if got, err := read("Day         On call  On leave"+rows, 0); err == nil {
		t.Errorf("a day without an officer on call reads as %v", got)
	}
	got, err := read("Day         Absent   On call"+rows, 1)
	if len(got) == 0 || got[len(got)-1].Until != utc("2027-04-04 08:00") || !reflect.DeepEqual(got[0].Officers, liaisons[:1]) {
		t.Errorf("a day without an absent officer reads as %v, %v", got, err)
	}
}

// Promise: with one row a day, a person names the handover. It keeps its hour when the clocks
// change.
func TestOneRowADay(t *testing.T) {
	const text = "Duty from 27.03.2027\nDay\tOfficer\n27.03.2027\tL1\n28.03.2027\tL2"
	if _, err := newParty().ReadTable(text, zurich, TableAnswers{}); asksFor(err) != "handover" {
		t.Errorf("without a handover: %v", err)
	}
	got, err := newParty().ReadTable(text, zurich, TableAnswers{Handover: "07:30"})
	want := []rota.Watch{{From: utc("2027-03-27 06:30"), Until: utc("2027-03-28 05:30"), Officers: liaisons[:1]},
		{From: utc("2027-03-28 05:30"), Until: utc("2027-03-29 05:30"), Officers: liaisons[1:2]}}
	if !reflect.DeepEqual(got, want) {
		t.Errorf("got %v, %v", got, err)
	}
}

// Promise: a layout in which a row is not one watch is refused as that.
func TestGridsAreRefused(t *testing.T) {
	for _, text := range []string{
		"Officer,2027-04-03,2027-04-04,2027-04-05\nXA-L1,day,night,\nXA-L2,night,,day",
		"Officer,2027-04-03,2027-04-04,2027-04-05\nL1,08:00-20:00,,\nD is day",
		"April,1,2,3,4,5,6,7\nL1,x,,x,,x,,x",
		"Day,XA-L1,XA-L2\n2027-04-03,x,\n2027-04-04,,x",
		"Shift,Mon,Tue\n08:00-20:00,L1,L2",
		"Day,08:00-20:00,20:00-08:00\n2027-04-03,L1,L2",
		"Week,Mon,Tue,Wed,Thu,Fri,Sat,Sun\n2027-04-05,L1,L2,L3,L4,L1,L2,L3",
		"2027-04-03,08:00,XA-L1,20:00,XA-L2",
	} {
		_, err := newParty().ReadTable(text, zurich, TableAnswers{Handover: "08:00"})
		if err == nil || err.Error() != unreadLayout().Error() {
			t.Errorf("%q: %v", text, err)
		}
	}
}

// watchesOf returns watches in UTC that follow each other. Times and officers take turns in list.
func watchesOf(list ...string) (watches []rota.Watch) {
	for n := 1; n < len(list); n += 2 {
		watches = append(watches, rota.Watch{From: utc(list[n-1]), Until: utc(list[n+1]), Officers: []string{"XA-" + list[n]}})
	}
	return watches
}

// Promise: a table that names the end before the beginning does not swap day and night.
func TestEndBeforeStart(t *testing.T) {
	const (
		forwards  = "2027-04-03,08:00,20:00,L1\n2027-04-03,20:00,08:00,L2\n2027-04-04,08:00,20:00,L3"
		backwards = "2027-04-03,20:00,08:00,L1\n2027-04-03,08:00,20:00,L2\n2027-04-04,20:00,08:00,L3"
		dated     = "2027-04-03 20:00,2027-04-03 08:00,L1\n2027-04-04T08:00Z,2027-04-03 20:00,L2\n" +
			"2027-04-04 20:00,2027-04-04T08:00Z,L3"
	)
	want := watchesOf("2027-04-03 08:00", "L1", "2027-04-03 20:00", "L2", "2027-04-04 08:00", "L3", "2027-04-04 20:00")
	for text, answer := range map[string]TimeOrder{
		"Day,End,Start,Officer\n" + backwards:                 "",
		"Day,To (UTC),From (UTC),Officer\n" + backwards:       "",
		"Jour,Heure de fin,Heure de début,Qui\n" + backwards:  "",
		"Día,Hasta,Desde,Oficial\n" + backwards:               "",
		"Дата,Окончание,Начало,Кто\n" + backwards:             "",
		"日期,结束时间,开始时间,人员\n" + backwards:                       "",
		"اليوم,النهاية,البداية,الضابط\n" + backwards:          "",
		"EndTime,StartTime,Officer\n" + dated:                 "",
		"Weekend day,Start,End,Handed over to\n" + forwards:   "",
		"Den,Začátek,Konec,Kdo\n" + forwards:                  "",
		"Den,Konec,Začátek,Kdo\n" + backwards:                 EndFirst,
		"Day,End,Relieves at,Officer\n" + backwards:           EndFirst,
		"Day,End of the last watch,Relieved,Who\n" + forwards: StartFirst,
		backwards: EndFirst,
		dated:     EndFirst,
		// The only date of a row may be that of its end.
		"08:00,2027-04-03 20:00,L1\n20:00,2027-04-04 08:00,L2\n08:00,2027-04-04 20:00,L3":                "",
		"End,Start,Who\n2027-04-03 20:00,08:00,L1\n2027-04-04 08:00,20:00,L2\n2027-04-04 20:00,08:00,L3": "",
	} {
		if _, err := newParty().ReadTable(text, time.UTC, TableAnswers{}); answer != "" && asksFor(err) != "times" {
			t.Errorf("%q is not asked about: %v", text, err)
		}
		if got, err := newParty().ReadTable(text, time.UTC, TableAnswers{Times: answer}); !reflect.DeepEqual(got, want) {
			t.Errorf("%q reads as %v, %v", text, got, err)
		}
	}
}

// Promise: a row for a week is never taken for a day, also if a handover has moved.
func TestOneRowAWeek(t *testing.T) {
	for text, want := range map[string][]rota.Watch{
		"Week,Officer\n2027-04-05,L1\n2027-04-12,L2": watchesOf("2027-04-05 08:00", "L1", "2027-04-12 08:00", "L2", "2027-04-19 08:00"),
		"2027-04-05,L1\n2027-04-13,L2\n2027-04-19,L3": watchesOf("2027-04-05 08:00", "L1", "2027-04-13 08:00", "L2",
			"2027-04-19 08:00", "L3", "2027-04-26 08:00"),
		"2027-04-13,L3\n2027-04-12,L2\n2027-04-05,L1": watchesOf("2027-04-05 08:00", "L1", "2027-04-12 08:00", "L2",
			"2027-04-13 08:00", "L3", "2027-04-20 08:00"),
		"2027-04-05,08:00,10:00,L1\n2027-04-12,10:00,08:00,L2\n2027-04-19,08:00,08:00,L3": watchesOf("2027-04-05 08:00", "L1",
			"2027-04-12 10:00", "L2", "2027-04-19 08:00", "L3", "2027-04-26 08:00"),
		// The first row is not past, although its first day is.
		"2027-02-24,L1\n2027-03-04,L2": watchesOf("2027-02-24 08:00", "L1", "2027-03-04 08:00", "L2", "2027-03-11 08:00"),
	} {
		a := TableAnswers{Handover: "08:00"}
		if _, err := newParty().ReadTable(text, time.UTC, a); asksFor(err) != "length" {
			t.Errorf("%q is not asked about: %v", text, err)
		}
		a.Length = UntilNext
		if got, err := newParty().ReadTable(text, time.UTC, a); !reflect.DeepEqual(got, want) {
			t.Errorf("%q reads as %v, %v", text, got, err)
		}
	}
	for text, answer := range map[string]RowLength{
		"2027-04-05,L1\n2027-05-01,L2":                               OneDay,
		"2027-04-03,L1\n2027-04-04,L2\n2027-04-10,L3\n2027-04-11,L4": "",
	} {
		got, err := newParty().ReadTable(text, time.UTC, TableAnswers{Handover: "08:00", Length: answer})
		if err != nil || slices.ContainsFunc(got, func(w rota.Watch) bool { return w.Until-w.From != 24*hour }) {
			t.Errorf("%q reads as %v, %v", text, got, err)
		}
	}
}
