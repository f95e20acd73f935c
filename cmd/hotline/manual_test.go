package main

import (
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/rogpeppe/go-internal/testscript"

	"example.org/hotline/hotline/hotlinetest"
)

// manualCommands returns the commands of the officers' manuals.
func manualCommands(ts *testscript.TestScript) (list []string) {
	all, err := hotlinetest.PrintedCommands(ts.Getenv("MANUAL"), "hotline")
	ts.Check(err)
	for _, p := range all {
		if !slices.Contains(list, p.Line) {
			list = append(list, p.Line)
		}
	}
	return list
}

// officersManuals lacks EXERCISES.md, whose commands need a running exercise.
var officersManuals = []string{
	"OFFICERS.md", "DESK.md", "WARNINGS.md", "ATTACKS.md", "FLOODS.md", "CRISIS.md", "REPORTS.md",
	"OUTAGES.md", "EXPORTS.md",
}

// copyManuals copies the officers' manuals to a directory of their own.
func copyManuals(env *testscript.Env) error {
	dir := env.WorkDir + "/manual"
	env.Setenv("MANUAL", dir)
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return err
	}
	for _, name := range officersManuals {
		text, err := os.ReadFile(filepath.Join(packageDir, "../../ops/docs", name))
		if err != nil {
			return err
		}
		if err := os.WriteFile(dir+"/"+name, text, 0o600); err != nil {
			return err
		}
	}
	return nil
}

// typeManual HOME LINE NAME=VALUE... types a command of the manual, with each name replaced.
func typeManual(ts *testscript.TestScript, neg bool, args []string) {
	if len(args) < 2 {
		ts.Fatalf("usage: manual HOME LINE NAME=VALUE...")
	}
	if !slices.Contains(manualCommands(ts), args[1]) {
		ts.Fatalf("the manual does not say hotline %s", args[1])
	}
	typed := []string{args[0]}
	for _, word := range strings.Fields(strings.Split(args[1], " > ")[0]) {
		for _, pair := range args[2:] {
			if name, value, _ := strings.Cut(pair, "="); name == word {
				word = value
			}
		}
		typed = append(typed, strings.Fields(word)...)
	}
	ts.Setenv("TYPED", ts.Getenv("TYPED")+args[1]+"\n")
	typeCommand(ts, neg, typed)
}

// typedAll OTHER... fails unless each command of the manual was typed, or is one of the others.
func typedAll(ts *testscript.TestScript, _ bool, args []string) {
	done := append(strings.Split(ts.Getenv("TYPED"), "\n"), args...)
	missing := slices.DeleteFunc(manualCommands(ts), func(line string) bool { return slices.Contains(done, line) })
	if len(missing) > 0 {
		ts.Fatalf("the manual has the commands %q: type them in testdata/desk/manual.txt", missing)
	}
}
