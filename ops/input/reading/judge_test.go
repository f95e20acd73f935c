package reading

import (
	"net/netip"
	"testing"
	"time"

	"example.org/hotline/ops/input/reading/assign"
	"example.org/hotline/ops/input/reading/field"
	"example.org/hotline/ops/input/reading/values"
)

var (
	ours         = netip.MustParseAddr("198.51.100.7")
	theirs       = netip.MustParseAddr("203.0.113.9")
	judgeContext = Context{Now: time.Date(2026, 3, 20, 12, 0, 0, 0, time.UTC), IsSource: func(a netip.Addr) bool { return a == ours }}
)

func rowsOf(t *testing.T, prose assign.Prose, facts ...field.Facts) []Row {
	t.Helper()
	doc := &assign.Document{Prose: prose}
	for i, f := range facts {
		doc.Records = append(doc.Records, &assign.Record{Facts: f, Line: 2 + i})
	}
	verdict, wrong := judgeRows(judgeContext, doc)
	if wrong != nil {
		t.Fatal(wrong)
	}
	return verdict.Rows
}

// Promise: what a time lacks is filled in and marked, unless the prose has something unread that
// could be it.
func TestTimesAreCompletedOrLeftOut(t *testing.T) {
	record := field.Facts{Sources: []values.End{{Addr: ours}},
		First: values.Stamp{Date: values.Date{Month: 3, Day: 14}, Clock: 9 * time.Hour, HasClock: true}}
	east := assign.LineZone{Line: 1, Zone: values.ZoneAtStart("+03:00")}
	for _, x := range []struct {
		prose   assign.Prose
		hour    int // in UTC; 0 for no time
		guessed values.Guess
		unread  values.Cause
	}{
		{hour: 9, guessed: values.GuessedZone},
		{prose: assign.Prose{Zones: []assign.LineZone{east}}, hour: 6},
		{prose: assign.Prose{UnreadZone: "Atlantis"}, guessed: values.NoTime, unread: values.UnknownZone},
		{prose: assign.Prose{UnreadYears: []string{"2024"}}, guessed: values.NoTime, unread: values.UnknownDate},
	} {
		row := rowsOf(t, x.prose, record)[0]
		if want := time.Date(2026, 3, 14, x.hour, 0, 0, 0, time.UTC); x.hour != 0 && int64(row.First) != want.UnixMilli() ||
			x.hour == 0 && (row.First != 0 || row.Unread[0].Cause != x.unread) || row.Guessed&^values.NoSeconds != x.guessed {
			t.Errorf("%+v gives %v, guessed %b", x.prose, row, row.Guessed)
		}
	}
}

// Promise: ends without roles get them only if territory and ports agree, and a victim's answer is
// no attack.
func TestDirections(t *testing.T) {
	client, server := values.End{Addr: ours, Port: 40112}, values.End{Addr: theirs, Port: 22}
	request := field.Facts{Protocol: "TCP", Sources: []values.End{client}, Targets: []values.End{server}}
	answer := field.Facts{Protocol: "TCP", Sources: request.Targets, Targets: request.Sources,
		Packet: field.Packet{Flags: field.SYN | field.ACK}}
	for name, x := range map[string]struct {
		records []field.Facts
		isOpen  bool
	}{
		"territory and ports": {[]field.Facts{{Plain: []values.End{server, client}}}, false},
		"territory alone":     {[]field.Facts{{Protocol: "TCP", Plain: []values.End{{Addr: theirs}, {Addr: ours}}}}, true},
		"answer and request":  {[]field.Facts{answer, request}, false},
		"answer alone":        {[]field.Facts{answer}, true},
	} {
		rows := rowsOf(t, assign.Prose{}, x.records...)
		if len(rows) != 1 || (rows[0].Open != nil) != x.isOpen || !x.isOpen && rows[0].Source != ours.String() {
			t.Errorf("%s: %v", name, rows)
		}
	}
}
