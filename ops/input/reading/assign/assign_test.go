package assign

import (
	"fmt"
	"strings"
	"testing"

	"example.org/hotline/ops/input/reading/split"
)

var addresses = strings.NewReplacer("$A", "198.51.100.7", "$B", "203.0.113.9")

func documentOf(t *testing.T, text string) *Document {
	t.Helper()
	d, wrong := Read(&split.Text{Lines: strings.Split(addresses.Replace(text), "\n")}, split.MaxRows)
	if wrong != nil {
		t.Fatalf("%s: %v", text, wrong)
	}
	return d
}

// Promise: roles are certain only if the record itself gives them, and are otherwise likely or
// open.
func TestRolesAreCertainLikelyOrOpen(t *testing.T) {
	for text, want := range map[string]string{
		"src=$A dst=$B dpt=22":                  "certain $A $B 22",
		"rip=$A lip=$B lport=22":                "certain $A $B 22",
		"Target: $B\nPort: 22\nSource: $A":      "certain $A $B 22",
		"on $B from $A to port 22":              "certain $A $B 22",
		"local=$B remote=$A n=1":                "likely remote local",
		"source=$B src_ip=$A":                   "likely src_ip",
		`{"a":{"addr":"$A"},"b":{"addr":"$B"}}`: "open",
	} {
		d, got := documentOf(t, text), "open"
		if r := d.Records[0]; !r.Unassigned {
			got = fmt.Sprint("certain ", r.Sources[0].Addr, " ", r.Targets[0].Addr, " ", r.TargetPort)
		} else if q := d.Ask(r, Territory{}); q.IsLikely() {
			got = strings.TrimSpace("likely " + q.Proposed["source"] + " " + q.Proposed["target"])
		}
		if got != addresses.Replace(want) {
			t.Errorf("%s: %s, want %s", text, got, want)
		}
	}
}

// Promise: what the prose says reaches the judge as values, and changes no record.
func TestProseTravelsAsValues(t *testing.T) {
	d := documentOf(t, "This is what we saw on 14 March 2026.\nTimes are UTC+3.\nOur clocks show Atlantis Time.\n09:26:53 $A -> $B")
	p := d.Prose
	if len(p.Stamps) != 1 || p.Stamps[0].Line != 1 || p.Stamps[0].Day.Day != 14 ||
		len(p.Zones) != 1 || p.Zones[0].Line != 2 || p.Zones[0].Text != "UTC+3" || p.UnreadZone != "Atlantis" {
		t.Errorf("%+v", p)
	}
	if start := d.Records[0].Start(); start.Month != 0 || start.Zone.Text != "" {
		t.Errorf("the record has %+v", start)
	}
}
