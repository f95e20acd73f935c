package page

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"time"
)

// commandChannel runs a program of the party, without a shell, with the JSON of a page on standard
// input. A page is delivered if the program exits with 0. At the end of the attempt the whole
// process group is killed: a child process must not prolong the attempt or outlive it.
type commandChannel struct {
	oneShot
	argv []string
}

// killWait limits the wait for a paging program to exit after it was killed.
const killWait = time.Second

// commandPath is the whole environment of the program: the daemon's own environment may hold
// secrets.
var commandPath = []string{"PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"}

// CommandError is the error of a channel's program that has ended with a failure.
type CommandError struct {
	text string
	// Stderr is the beginning of what the program wrote to standard error, for a test only. It may
	// hold secrets, so it is no part of the error's text, which is logged.
	Stderr string
}

func (e *CommandError) Error() string { return e.text }

// maxStderr limits CommandError.Stderr, in bytes.
const maxStderr = 2048

// captureStderr collects the standard error of cmd. The returned function must be called once,
// after the program has ended. The pipe is our own, because Wait would wait for every child that
// holds one of its making.
func captureStderr(cmd *exec.Cmd) (finish func() string) {
	r, w, err := os.Pipe()
	if err != nil {
		return func() string { return "" }
	}
	cmd.Stderr = w
	text := make(chan []byte, 1)
	go func() {
		b, _ := io.ReadAll(io.LimitReader(r, maxStderr))
		_, _ = io.Copy(io.Discard, r)
		text <- b
	}()
	return func() string {
		w.Close()
		defer r.Close()
		defer time.AfterFunc(killWait, func() { r.Close() }).Stop() // a child may have left the group
		return string(<-text)
	}
}

func (c *commandChannel) Send(ctx context.Context, n *Notice) error {
	cmd := exec.CommandContext(ctx, c.argv[0], c.argv[1:]...)
	cmd.Env, cmd.Dir, cmd.WaitDelay = commandPath, "/", killWait
	cmd.Stdin = bytes.NewReader(append(n.JSON(), '\n'))
	killGroup := useOwnProcessGroup(cmd)
	cmd.Cancel = killGroup
	finish := func() string { return "" }
	if n.Event == Test {
		finish = captureStderr(cmd)
	}
	if err := cmd.Start(); err != nil {
		finish()
		return err
	}
	err := cmd.Wait()
	_ = killGroup() // Kill any child processes that the program left running.
	stderr := finish()
	var exit *exec.ExitError
	switch {
	case ctx.Err() != nil:
		return ctx.Err()
	case errors.As(err, &exit):
		return &CommandError{fmt.Sprintf("%s ended with %s", c.argv[0], exit.ProcessState), stderr}
	}
	return err
}
