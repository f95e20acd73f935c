package main

import (
	"regexp"
	"strings"
	"testing"

	"github.com/rogpeppe/go-internal/testscript"

	"example.org/hotline/hotline/hotlinetest"
)

// TestPrintedCommandsAreThere: the program knows every command that help, cards, errors, hints and
// documents name, with its flags and arguments.
func TestPrintedCommandsAreThere(t *testing.T) {
	list, err := hotlinetest.PrintedCommands("../..", "hotline")
	if err != nil {
		t.Fatal(err)
	}
	whole := 0
	results := map[hotlinetest.PrintedCommand]error{} // a new command tree takes milliseconds
	for _, p := range list {
		command := hotlinetest.PrintedCommand{Line: p.Line, Whole: p.Whole}
		if _, tried := results[command]; !tried {
			results[command] = p.Try(newRootCmd())
		}
		if err := results[command]; err != nil {
			t.Errorf("%s: hotline %s: %v", p.Place, p.Line, err)
		}
		if p.Whole {
			whole++
		}
	}
	if whole < 30 {
		t.Errorf("only %d command lines were found", whole)
	}
}

// follow CARD HOME VERB NAME=VALUE... types the first command of a card that begins with the verb,
// with each name replaced.
func follow(ts *testscript.TestScript, neg bool, args []string) {
	if len(args) < 3 {
		ts.Fatalf("usage: follow CARD HOME VERB NAME=VALUE...")
	}
	card := strings.ReplaceAll(ts.ReadFile(args[0]), "\\\n", "")
	m := regexp.MustCompile(`(?m)^     hotline (` + args[2] + `( .*)?)$`).FindStringSubmatch(card)
	if m == nil {
		ts.Fatalf("the card does not say hotline %s", args[2])
	}
	typed := strings.Fields(m[1])
	for _, pair := range args[3:] {
		name, value, _ := strings.Cut(pair, "=")
		for i := range typed {
			if typed[i] == name {
				typed[i] = value
			}
		}
	}
	typeCommand(ts, neg, append([]string{args[1]}, typed...))
}

// rerun HOME ARG... runs a command that an error has shown. It splits each ARG at spaces.
func rerun(ts *testscript.TestScript, neg bool, args []string) {
	typeCommand(ts, neg, append(args[:1:1], strings.Fields(strings.Join(args[1:], " "))...))
}
