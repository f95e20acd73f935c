package officer

import (
	"slices"
	"strings"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/input/ipaddr"
	"example.org/hotline/ops/officer/compose"
	"example.org/hotline/ops/officer/form"
)

// Promise: a defanged address that the desk reads in one place, it reads in all.
func TestDefangedAddressIsReadEverywhere(t *testing.T) {
	for plain, spellings := range map[string][]string{
		"198.51.100.7": {"198.51.100[.]7", "198.51.100(.)7", "198.51.100{.}7", "198.51.100[dot]7",
			"198.51.100 (DOT) 7", `198\.51\.100\.7`},
		"192.0.2.7":   {`192\.0\.2\.7`},
		"2001:db8::7": {"2001[:]db8::7", "2001:db8(:)(:)7"},
	} {
		hits := []hotline.Hit{{From: []string{plain}}, {From: []string{"192.0.2.1"}}}
		for _, typed := range spellings {
			if got := FilterHits(hits, typed); len(got) != 1 || got[0].From[0] != plain {
				t.Errorf("the filter %q finds %d hits", typed, len(got))
			}
			said, err := form.ParseEnds(form.Answers{"attacker": {typed}})
			if err != nil || !slices.Equal(said.Attackers, []string{plain}) {
				t.Errorf("a form reads the attacker %q as %q: %v", typed, said.Attackers, err)
			}
			clean, err := form.Normalized(form.Answers{"network": {typed}})
			if err != nil || !strings.HasPrefix(clean.Text("network"), plain+"/") {
				t.Errorf("a form reads the network %q as %q: %v", typed, clean["network"], err)
			}
			if got := ipaddr.Refang(typed); got != plain {
				t.Errorf("a paste reads %q as %q", typed, got)
			}
		}
	}
}

// Promise: a name that was retracted is taken out of a text, however it is defanged there.
func TestRetractedNameIsMarkedInEverySpelling(t *testing.T) {
	retracted := compose.TypedValues{"bad.example", "me@mail.example", "https://x.example/a"}
	want := retracted.Mark("See bad.example now.", 100)
	for _, typed := range []string{"bad[.]example", "bad [dot] example", `bad\.example`, "me(at)mail.example",
		"hxxps[://]x.example/a", "hxtps://x.example[/]a"} {
		if got := retracted.Mark("See "+typed+" now.", 100); got != want {
			t.Errorf("%q stays: %q", typed, got)
		}
	}
}
