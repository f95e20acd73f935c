package main

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"github.com/rogpeppe/go-internal/testscript"

	"example.org/hotline/hotline/hotlinetest"
	_ "example.org/hotline/testnet/quick"
)

func TestMain(m *testing.M) {
	testscript.Main(m, map[string]func(){"hotline-audit": main})
}

// TestResults runs the scripts in testdata: an auditor's commands, their output, and the exit
// codes. XA is a sound log, bad a log with a broken rule.
func TestResults(t *testing.T) {
	testscript.Run(t, testscript.Params{
		Dir: "testdata",
		Setup: func(env *testscript.Env) error {
			good, id := writeTestExport(t, nil)
			bad, _ := writeTestExport(t, func(j *hotlinetest.Journal) {
				j.Send(j.Party.Text(hotlinetest.Epoch, "XB", "no voters yet"), hotlinetest.Epoch)
			})
			env.Setenv("ID", id.String())
			return errors.Join(os.CopyFS(filepath.Join(env.WorkDir, "XA"), os.DirFS(good)),
				os.CopyFS(filepath.Join(env.WorkDir, "bad"), os.DirFS(bad)))
		},
		Cmds: map[string]func(ts *testscript.TestScript, neg bool, args []string){"exits": exits, "private": private},
	})
}

// exits CODE COMMAND... runs a command and fails unless its exit code is CODE. Standard error must
// have one line for code 2, and be empty otherwise.
func exits(ts *testscript.TestScript, _ bool, args []string) {
	if len(args) < 2 {
		ts.Fatalf("usage: exits CODE COMMAND...")
	}
	want, err := strconv.Atoi(args[0])
	ts.Check(err)
	got := 0
	var failed *exec.ExitError
	if err := ts.Exec(args[1], args[2:]...); errors.As(err, &failed) {
		got = failed.ExitCode()
	} else {
		ts.Check(err)
	}
	if got != want {
		ts.Fatalf("exit code %d, want %d: %s", got, want, ts.ReadFile("stderr"))
	}
	if lines := strings.Count(ts.ReadFile("stderr"), "\n"); (lines == 1) != (want == 2) || lines > 1 {
		ts.Fatalf("standard error is %q", ts.ReadFile("stderr"))
	}
}

// private FILE fails unless only the owner may read the file and no partial file lies next to it.
func private(ts *testscript.TestScript, _ bool, args []string) {
	if len(args) != 1 {
		ts.Fatalf("usage: private FILE")
	}
	name := ts.MkAbs(args[0])
	info, err := os.Stat(name)
	ts.Check(err)
	if mode := info.Mode().Perm(); mode != 0o600 {
		ts.Fatalf("%s has mode %o", args[0], mode)
	}
	left, err := filepath.Glob(filepath.Join(filepath.Dir(name), ".new-*"))
	ts.Check(err)
	if len(left) > 0 {
		ts.Fatalf("left behind: %v", left)
	}
}
