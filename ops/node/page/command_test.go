package page

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/party/config"
)

// program returns the path of a new executable shell script.
func program(t *testing.T, text string) string {
	t.Helper()
	path := write(t, "wake", []byte("#!/bin/sh\n"+text+"\n"))
	if err := os.Chmod(path, 0o700); err != nil {
		t.Fatal(err)
	}
	return path
}

func run(argv ...string) config.Page {
	return config.Page{Kind: "command", Argv: argv, Timeout: config.Duration{Duration: config.MaxPageTimeout}}
}

// Promise: a command gets the page as JSON on standard input and its arguments unchanged, without a
// shell and without the daemon's environment.
func TestCommandGetsThePage(t *testing.T) {
	t.Setenv("HOTLINE_SECRET", "not to be passed on")
	out := filepath.Join(t.TempDir(), "out")
	p := openOne(t, run(program(t, `cat >"$1"; printf '%s\n' "$2" >>"$1"; env >>"$1"`), out, `$(id) "; true`))
	try(t, p, alarm(), hotline.PageTaken)
	b, err := os.ReadFile(out)
	if err != nil {
		t.Fatal(err)
	}
	lines := strings.Split(string(b), "\n")
	var w struct{ Key, Status string }
	if err := json.Unmarshal([]byte(lines[0]), &w); err != nil || w.Key != alarm().Key || w.Status != "ACTUAL" {
		t.Errorf("the command got %q (%v)", lines[0], err)
	}
	if lines[1] != `$(id) "; true` {
		t.Errorf("its argument was %q", lines[1])
	}
	if strings.Contains(string(b), "HOTLINE_SECRET") {
		t.Error("it got the daemon's environment")
	}
}

// Promise: a page is delivered only if the command exits with 0; the command need not read its
// input.
func TestCommandThatFailsHasFailed(t *testing.T) {
	try(t, openOne(t, run(program(t, "exit 3"))), alarm(), hotline.PageRefused)
	try(t, openOne(t, run("/nowhere/at/all")), alarm(), hotline.PageRefused)
	try(t, openOne(t, run(program(t, "exit 0"))), alarm(), hotline.PageTaken)
}

// Promise: a failed test has the command's complaint for the technician, but not for the log, and a
// command that writes much does not block.
func TestFailedTestHasTheCommandsWords(t *testing.T) {
	p := openOne(t, run(program(t, "echo no modem >&2; head -c 200000 /dev/zero >&2; exit 3")))
	n := alarm()
	n.Event = Test
	err := p.Try(t.Context(), n, p.Names()[0]).Err
	if e, ok := errors.AsType[*CommandError](err); !ok || !strings.HasPrefix(e.Stderr, "no modem\n") ||
		len(e.Stderr) != maxStderr || strings.Contains(err.Error(), "modem") {
		t.Errorf("%.200q", err)
	}
}

// Promise: a command that hangs is killed with all its child processes after the time of one
// attempt.
func TestCommandThatHangsIsKilledWithItsGroup(t *testing.T) {
	out := write(t, "pids", nil)
	c := run(program(t, `trap '' TERM; sleep 1000 & echo $! $$ >"$1"; wait`), out)
	var child, shell int
	// A busy machine may kill the command before it has started its child.
	for c.Timeout.Duration = time.Second; shell == 0; c.Timeout.Duration *= 2 {
		p := openOne(t, c)
		try(t, p, alarm(), hotline.PageTimedOut)
		p.Close() // the channel has returned, so the kill is done
		pids, err := os.ReadFile(out)
		if err != nil {
			t.Fatal(err)
		}
		_, _ = fmt.Sscan(string(pids), &child, &shell)
	}
	gone(t, child)
	gone(t, shell)
}

// Promise: child processes that a command leaves running are killed.
func TestCommandLeavesNothingBehind(t *testing.T) {
	out := filepath.Join(t.TempDir(), "pid")
	try(t, openOne(t, run(program(t, `sleep 1000 >/dev/null 2>&1 </dev/null & echo $! >"$1"`), out)), alarm(), hotline.PageTaken)
	b, err := os.ReadFile(out)
	if err != nil {
		t.Fatal(err)
	}
	pid, err := strconv.Atoi(strings.TrimSpace(string(b)))
	if err != nil {
		t.Fatal(err)
	}
	gone(t, pid)
}

// gone waits until a killed process has ended; a zombie counts as ended.
func gone(t *testing.T, pid int) {
	t.Helper()
	for end := time.Now().Add(patience); time.Now().Before(end); <-time.After(5 * time.Millisecond) {
		if errors.Is(syscall.Kill(pid, 0), syscall.ESRCH) {
			return
		}
		b, err := os.ReadFile("/proc/" + strconv.Itoa(pid) + "/stat")
		if _, state, ok := strings.Cut(string(b), ") "); err != nil || (ok && state[0] == 'Z') {
			return
		}
	}
	t.Errorf("process %d is still there", pid)
}
