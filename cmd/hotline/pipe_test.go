package main

import (
	"os"
	"os/exec"
	"strconv"
	"syscall"

	"github.com/rogpeppe/go-internal/testscript"
)

// unread N ARGS… runs hotline N times, as a process whose output is a closed pipe. SIGPIPE must end
// it each time.
func unread(ts *testscript.TestScript, _ bool, args []string) {
	times, err := strconv.Atoi(args[0])
	ts.Check(err)
	r, w, err := os.Pipe()
	ts.Check(err)
	defer w.Close()
	ts.Check(r.Close())
	for i := range times {
		cmd := exec.Command("hotline", args[1:]...)
		cmd.Stdout, cmd.Stderr = w, w
		ts.Check(cmd.Start())
		err := cmd.Wait()
		if cmd.ProcessState.Sys().(syscall.WaitStatus).Signal() != syscall.SIGPIPE {
			ts.Fatalf("run %d was not ended by SIGPIPE: %v", i+1, err)
		}
	}
}
