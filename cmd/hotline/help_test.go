package main

import (
	"reflect"
	"strings"
	"testing"

	"example.org/hotline/cmd/internal/help"
	"example.org/hotline/ops/officer"
)

// Promise: the first screen of the help has the daily work of an officer and of a technician, and
// every other command has a section.
func TestHelpBeginsWithTheDailyCommands(t *testing.T) {
	var out strings.Builder
	root := newRootCmd()
	root.SetOut(&out)
	root.SetArgs([]string{"--help"})
	if err := root.Execute(); err != nil {
		t.Fatal(err)
	}
	screen := strings.Split(out.String(), "\n")[:24]
	for _, line := range screen {
		if len(line) > 80 {
			t.Errorf("wider than a terminal: %s", line)
		}
	}
	for _, verb := range []string{"console", "warn", "release", "ack", "status", "ready", "backup", "node"} {
		if !strings.Contains(strings.Join(screen, "\n"), "\n  "+verb+" ") {
			t.Errorf("the first screen lacks %s", verb)
		}
	}
	if _, rest, found := strings.Cut(out.String(), help.Unlisted); found {
		rest, _, _ = strings.Cut(rest, "\n\n")
		t.Errorf("give these a section in help.go%s", rest)
	}
}

// Promise: the help on the profile names each of its keys.
func TestHelpNamesEachKeyOfTheProfile(t *testing.T) {
	for field := range reflect.TypeFor[officer.Settings]().Fields() {
		key := field.Tag.Get("toml")
		if key != "" && key != "-" && !strings.Contains(profileHelp, "\n    "+key+" =") &&
			!strings.Contains(profileHelp, "\n    "+key+".") {
			t.Errorf("hotline help profile lacks %s", key)
		}
	}
}
