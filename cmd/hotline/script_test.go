package main

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"sync"
	"testing"

	"github.com/rogpeppe/go-internal/testscript"

	"example.org/hotline/cmd/hotline/internal/cli"
)

// In a script, "hotline" runs a command in the test's process, which is several times quicker than
// "exec hotline". Use that only for what needs a process: signals, a terminal, the background.

// scriptVariables are the parts of a script's environment that a command reads.
var scriptVariables = []string{"HOME", "HOTLINE_HOME", cli.LanguageVariable}

// oneCommand guards the working directory and scriptVariables, which all scripts share.
var oneCommand sync.Mutex

// runScripts runs the scripts in a directory below testdata, in parallel with each other. Their
// commands change the working directory, so t must not be parallel.
func runScripts(t *testing.T, dir string, p testscript.Params) {
	var err error
	p.Dir, err = filepath.Abs(filepath.Join("testdata", dir))
	must(t, err)
	t.Chdir(packageDir) // to return there; it panics in a parallel test
	for _, name := range scriptVariables {
		t.Setenv(name, os.Getenv(name))
	}
	p.Cmds["hotline"], p.Cmds["exits"], p.Cmds["pinned"] = typeCommand, exits, pinned
	if inSuite := p.Condition; inSuite != nil {
		p.Condition = func(name string) (bool, error) {
			if !regexp.MustCompile(`^suite[1-3]$`).MatchString(name) {
				return false, errors.New("no such condition") // or a misspelt one would skip its line
			}
			return inSuite(name)
		}
	}
	testscript.Run(t, p)
}

// Promise: no directory of scripts lies about without a test that runs it.
func TestEveryScriptIsRun(t *testing.T) {
	var sources []byte
	tests, err := filepath.Glob("*_test.go")
	must(t, err)
	for _, name := range tests {
		text, err := os.ReadFile(name)
		must(t, err)
		sources = append(sources, text...)
	}
	entries, err := os.ReadDir("testdata")
	must(t, err)
	for _, e := range entries {
		if e.IsDir() && e.Name() != "render" && !strings.Contains(string(sources), `Scenes(t, "`+e.Name()+`"`) {
			t.Errorf("no test calls runScenes for testdata/%s", e.Name())
		}
	}
}

// stream collects output. Like a file, it may be written by several goroutines.
type stream struct {
	mu   sync.Mutex
	text []byte
}

func (s *stream) Write(b []byte) (int, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.text = append(s.text, b...)
	return len(b), nil
}

func (s *stream) String() string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return string(s.text)
}

// runInScript runs a command line with the directory, environment and input of a script.
func runInScript(ts *testscript.TestScript, args []string) (exitCode int, stderr string) {
	var out, complaints stream
	exitCode = runWithStreams(ts, args, &out, &complaints)
	fmt.Fprint(ts.Stdout(), &out)
	fmt.Fprint(ts.Stderr(), &complaints)
	return exitCode, complaints.String()
}

func runWithStreams(ts *testscript.TestScript, args []string, out, complaints *stream) (exitCode int) {
	ts.Check(ts.Exec("cat")) // only a process can take what the script has set with "stdin"
	a := cli.NewApp(strings.NewReader(ts.ReadFile("stdout")), out, complaints)
	oneCommand.Lock()
	defer oneCommand.Unlock()
	err := os.Chdir(ts.MkAbs("."))
	for _, name := range scriptVariables {
		err = errors.Join(err, os.Setenv(name, ts.Getenv(name)))
	}
	ts.Check(err)
	defer func() { ts.Check(os.Chdir(packageDir)) }() // the script's directory may be removed next
	root := newRootCmdOf(a)
	root.SetOut(a.Out)
	root.SetErr(a.Err)
	return execute(a, root, args)
}

// hotline ARG... runs a command, which must succeed, or fail if the line begins with "!".
func typeCommand(ts *testscript.TestScript, neg bool, args []string) {
	if code, _ := runInScript(ts, args); (code != exitOK) != neg {
		ts.Fatalf("hotline %q: exit code %d", args, code)
	}
}

// exits CODE hotline ARG... runs a command whose exit code must be CODE, with one line on standard
// error unless it is 0.
func exits(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) < 2 || args[1] != "hotline" {
		ts.Fatalf("usage: exits CODE hotline ARG...")
	}
	want, err := strconv.Atoi(args[0])
	ts.Check(err)
	got, line := runInScript(ts, args[2:])
	if got != want {
		ts.Fatalf("exit code %d, want %d", got, want)
	}
	if got != 0 && (strings.Count(line, "\n") != 1 || !strings.HasPrefix(line, "hotline: ")) {
		ts.Fatalf("want one line of refusal, got %q", line)
	}
}
