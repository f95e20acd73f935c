package ladder_test

import (
	"bytes"
	"fmt"
	"os"
	"os/exec"
	"strings"
	"testing"

	"example.org/hotline/ops/party/ladder"
)

// Promise: an independent reader, with its own time zone rules, finds the watches at the local
// hours of the ladder's file, also across a change of the clocks.
func TestCalendarKeepsTheWatchesAcrossAClockChange(t *testing.T) {
	const python = "/usr/bin/python3"
	if exec.Command(python, "-c", "import icalendar").Run() != nil && os.Getenv("HOTLINE_PAGES_REQUIRED") == "" {
		t.Skip("python3-icalendar is missing")
	}
	night := []string{"XA-NIGHT-WATCH-OFFICER-ONE", "XA-NIGHT-WATCH-OFFICER-TWO", "XA-NIGHT-WATCH-OFFICER-THREE"}
	text := "party = 'XA'\nfrom = 2027-03-27T06:00:00Z\ndays = 2\n[channels.sms]\ntype = 'http'\n"
	for _, name := range append(night, "XA-O1", "XA-A1") {
		text += fmt.Sprintf("[[officer]]\nname = '%s'\nchannels = ['sms']\n", name)
	}
	text += "[[rota]]\nname = 'desk'\nzone = 'Europe/Zurich'\n"
	for _, s := range [][3]string{{"07:00", "19:00", "XA-O1"}, {"19:00", "07:00", strings.Join(night, "', '")}} {
		text += fmt.Sprintf("[[rota.shift]]\ndays = ['sat', 'sun', 'mon', 'tue', 'wed', 'thu', 'fri']\n"+
			"from = '%s'\nuntil = '%s'\nofficers = ['%s']\n", s[0], s[1], s[2])
	}
	for _, side := range []string{"owing", "receiving"} {
		text += "[[" + side + "]]\npermille = 0\noffice = 'reminder'\ntargets = ['desk']\n"
		text += "[[" + side + "]]\npermille = 1000\noverdue = true\noffice = 'director'\ntargets = ['XA-A1']\n"
	}
	l, err := ladder.Compile([]byte(text), ladder.Setting{Now: at("2027-03-27 06:00")})
	if err != nil {
		t.Fatal(err)
	}
	file := ladder.Calendar(l, "xa", "", now)
	if bytes.Count(file, []byte("TRANSP:TRANSPARENT")) != bytes.Count(file, []byte("BEGIN:VEVENT")) {
		t.Error("a watch makes the reader of the calendar busy")
	}
	for line := range bytes.Lines(file) {
		if len(line) > 75+2 || !bytes.HasSuffix(line, []byte("\r\n")) {
			t.Errorf("RFC 5545 does not allow the line %q", line)
		}
	}
	reader := exec.Command(python, "testdata/calendar_reader.py", "Europe/Zurich")
	reader.Stdin = bytes.NewReader(file)
	got, err := reader.CombinedOutput()
	want := strings.ReplaceAll(`Sat 07:00 Sat 19:00 12:00:00 XA-O1 (desk)
Sat 19:00 Sun 07:00 11:00:00 NIGHT (desk)
Sun 07:00 Sun 19:00 12:00:00 XA-O1 (desk)
Sun 19:00 Mon 07:00 12:00:00 NIGHT (desk)
Mon 07:00 Mon 08:00 1:00:00 XA-O1 (desk)
`, "NIGHT", strings.Join(l.OnCall([]string{"desk"}, at("2027-03-28 00:00")), ", "))
	if err != nil || string(got) != want || strings.Count(want, "NIGHT") != 2*len(night) {
		t.Errorf("%v\n%s\nwant\n%s", err, got, want)
	}
}
