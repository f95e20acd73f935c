// Package confine runs parsers of strangers' files in a child process that has no keys, files or
// network. The child is the running program itself, so no installation can lack it.
//
// A [Child] sends requests over a pipe, and the program's main function calls [Serve] to answer
// them. Whatever a child returns is as untrusted as its input.
//
// hotlined starts one child for each sensor, and others for files that arrive from outside. Each
// has an empty environment. The node reads the files itself, and remembers how far it has read. A
// child gets only the bytes, and returns what it finds in them: a sensor's reports (hits), or
// envelopes. Other callers of node.Open parse in their own process unless they set ConfineParsers.
//
//   - One seccomp filter lists the calls that are allowed. It has no call that opens anything, so
//     Landlock would add nothing. The child has 768 MiB, and 20 seconds for a request.
//   - A sensor's child has state, because it merges many lines of input into one report (a hit).
//     The node keeps the last copy of that state and the lines since, and so can rebuild it after a
//     crash. It then tries the batch line by line, and sets aside the lines that crash a child
//     twice.
//   - A child has one second to parse an arriving file. If it takes longer or crashes, another
//     child tries that file in the background, so that the other files need not wait.
//
// The benchmarks of package sensors (-bench Feed) give the price in processor time.
package confine

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"os"
	"os/exec"
	"strings"
	"time"
)

// ErrCrashed means that the child ended, ran out of memory or took too long. Its state is gone.
var ErrCrashed = errors.New("the parser was stopped")

const (
	// startLimit is long, because a start says nothing about the input.
	startLimit = time.Minute
	// maxLastWords limits what is kept of a child's standard error.
	maxLastWords = 200
)

// Child is the parent's side of one parser. It starts a process when it needs one. It is not safe
// for concurrent use.
type Child struct {
	Parser string        // its name for Serve
	Limit  time.Duration // for one request
	Log    *slog.Logger

	process *process
	warned  bool
}

type process struct {
	cmd       *exec.Cmd
	in        io.WriteCloser
	out       io.Reader
	lastWords firstBytes
}

// Call sends the parts as one request, and returns the reply. An error other than ErrCrashed says
// nothing about the request.
func (c *Child) Call(ctx context.Context, parts ...[]byte) ([]byte, error) {
	if c.process == nil {
		unconfined, err := c.start(ctx)
		if err != nil {
			return nil, err
		}
		if unconfined != "" && !c.warned {
			c.warned = true
			c.Log.Warn("a parser runs apart from the keys, but is not confined", "parser", c.Parser, "why", unconfined)
		}
	}
	return c.exchange(ctx, c.Limit, parts)
}

// start starts the process, and returns why it is not confined, or "".
func (c *Child) start(ctx context.Context) (unconfined string, err error) {
	p := &process{cmd: &exec.Cmd{Args: []string{os.Args[0], childFlag, c.Parser}, Env: []string{}, Dir: "/"}}
	p.cmd.Stderr = &p.lastWords
	if p.cmd.Path, err = thisProgram(); err == nil {
		p.in, err = p.cmd.StdinPipe()
	}
	if err == nil {
		p.out, err = p.cmd.StdoutPipe()
	}
	if err == nil {
		err = p.cmd.Start()
	}
	var greeting []byte
	if err == nil {
		c.process = p
		greeting, err = c.exchange(ctx, startLimit, nil)
	}
	if err != nil {
		return "", fmt.Errorf("the process for parsing does not start: %v", err) // never ErrCrashed
	}
	return string(greeting), nil
}

func (c *Child) exchange(ctx context.Context, limit time.Duration, parts [][]byte) (reply []byte, err error) {
	p := c.process
	within, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	spare := context.AfterFunc(within, func() { _ = p.cmd.Process.Kill() })
	if err = writeFrame(p.in, parts...); err == nil {
		reply, err = readFrame(p.out, nil)
	}
	if spare() && err == nil {
		return reply, nil
	}
	late := within.Err() != nil
	c.Stop()
	switch words, _, _ := strings.Cut(p.lastWords.text.String(), "\n"); {
	case ctx.Err() != nil:
		return nil, ctx.Err()
	case late:
		return nil, fmt.Errorf("%w after %v", ErrCrashed, limit)
	case strings.HasPrefix(words, "SIGSEGV"):
		// Go's garbage collector crashes like this if it gets no memory. A parser's own fault
		// would be a panic.
		return nil, fmt.Errorf("%w, probably at its memory limit of %d MiB: %+q", ErrCrashed, maxMemory>>20, words)
	case words != "":
		return nil, fmt.Errorf("%w: %+q", ErrCrashed, words)
	}
	return nil, fmt.Errorf("%w: %v", ErrCrashed, p.cmd.ProcessState)
}

// Stop ends the process, if there is one. The next Call starts another.
func (c *Child) Stop() {
	if p := c.process; p != nil {
		_ = p.cmd.Process.Kill() // it may have ended
		_ = p.cmd.Wait()         // which reports the kill
		c.process = nil
	}
}

// Check starts a child for a parser, and returns an error if it does not start or is not confined.
func Check(ctx context.Context, parser string) error {
	c := &Child{Parser: parser}
	defer c.Stop()
	unconfined, err := c.start(ctx)
	if unconfined != "" {
		return fmt.Errorf("the process for parsing is not confined: %s", unconfined)
	}
	return err
}

// firstBytes keeps the beginning of what is written to it.
type firstBytes struct{ text bytes.Buffer }

func (f *firstBytes) Write(p []byte) (int, error) {
	f.text.Write(p[:min(len(p), maxLastWords-f.text.Len())])
	return len(p), nil
}
