package main

import (
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"

	"example.org/hotline/cmd/internal/help"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/ops/officer/home"
)

// dailyVerbs are the commands of an officer's and a technician's day.
var dailyVerbs = strings.Fields("console warn release watch ack status inbox show send search " +
	"ready line backup ladder officer node")

func printedBy(t *testing.T, args ...string) string {
	t.Helper()
	var out strings.Builder
	root := newRootCmd()
	root.SetOut(&out)
	root.SetArgs(append([]string{}, args...)) // with nil, cobra would read the test's own arguments
	if err := root.Execute(); err != nil {
		t.Fatal(err)
	}
	return out.String()
}

// Promise: the first help has only the daily commands, on one screen. It also has setup and every
// root flag, and says how to see the rest.
func TestHelpBeginsWithTheDailyCommands(t *testing.T) {
	for _, args := range [][]string{{}, {"--help"}, {"help"}} {
		out, root := printedBy(t, args...), newRootCmd()
		screen := strings.Split(out, "\n")[:24]
		for _, line := range screen {
			if len(line) > 80 {
				t.Errorf("wider than a terminal: %s", line)
			}
		}
		for _, verb := range dailyVerbs {
			if !strings.Contains(strings.Join(screen, "\n"), "\n  "+verb+" ") {
				t.Errorf("%v: the first screen lacks %s", args, verb)
			}
		}
		for _, c := range root.Commands() {
			isRare := c.IsAvailableCommand() && !slices.Contains(dailyVerbs, c.Name()) && c.Name() != "setup"
			if isRare && strings.Contains(out, "\n  "+c.Name()+" ") {
				t.Errorf("%v lists %s", args, c.Name())
			}
		}
		for _, want := range []string{"--home", "--json", "--lang", "--passphrase", "--verbose", "--version",
			"hotline help commands", "\n  setup "} {
			if !strings.Contains(out, want) {
				t.Errorf("%v lacks %s", args, want)
			}
		}
	}
}

// Promise: the full list, completion and the man pages have every command.
func TestNoCommandIsHidden(t *testing.T) {
	all, completed, pages := printedBy(t, "help", "commands"), "\n"+printedBy(t, "__complete", ""), t.TempDir()
	if err := help.WriteManPages(newRootCmd(), "1", pages); err != nil {
		t.Fatal(err)
	}
	for _, c := range newRootCmd().Commands() {
		if !c.IsAvailableCommand() {
			continue
		}
		if !strings.Contains(all, "\n  "+c.Name()+" ") {
			t.Errorf("hotline help commands lacks %s", c.Name())
		}
		if !strings.Contains(completed, "\n"+c.Name()+"\t") {
			t.Errorf("completion lacks %s", c.Name())
		}
		if _, err := os.Stat(filepath.Join(pages, "hotline-"+c.Name()+".1")); err != nil {
			t.Error(err)
		}
	}
	if _, rest, found := strings.Cut(all, help.Unlisted); found {
		rest, _, _ = strings.Cut(rest, "\n\n")
		t.Errorf("give these a section in help.go%s", rest)
	}
}

// Promise: each daily command has an example, and the program accepts it.
func TestDailyCommandsHaveExamples(t *testing.T) {
	for _, verb := range dailyVerbs {
		_, examples, found := strings.Cut(printedBy(t, verb, "--help"), "\nExamples:\n")
		if !found {
			t.Errorf("%s has no example", verb)
			continue
		}
		examples, _, _ = strings.Cut(examples, "\n\n")
		for line := range strings.SplitSeq(examples, "\n") {
			example := hotlinetest.PrintedCommand{Line: strings.TrimPrefix(line, "  hotline "), Whole: true}
			if err := example.Try(newRootCmd()); err != nil || !strings.HasPrefix(example.Line, verb) {
				t.Errorf("%s: %s: %v", verb, line, err)
			}
		}
	}
}

// Promise: the help on the profile names each of its keys.
func TestHelpNamesEachKeyOfTheProfile(t *testing.T) {
	for field := range reflect.TypeFor[home.Settings]().Fields() {
		key := field.Tag.Get("toml")
		if key != "" && key != "-" && !strings.Contains(profileHelp, "\n    "+key+" =") &&
			!strings.Contains(profileHelp, "\n    "+key+".") {
			t.Errorf("hotline help profile lacks %s", key)
		}
	}
}
