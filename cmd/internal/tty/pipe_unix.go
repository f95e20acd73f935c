//go:build unix

package tty

import (
	"errors"
	"io"
	"io/fs"
	"os"
	"os/signal"
	"sync/atomic"
	"syscall"
	"time"

	"golang.org/x/sys/unix"
)

var (
	// brokenPipes is never read: package signal drops what does not fit.
	brokenPipes    = make(chan os.Signal, 1)
	outlivesReader atomic.Bool
)

// OutliveReader keeps the program running when the reader of its standard output or error ends.
// Writes then fail with an error. It catches SIGPIPE instead of ignoring it, because child programs
// would inherit an ignored signal, and their pipelines might never end.
func OutliveReader() {
	outlivesReader.Store(true)
	signal.Notify(brokenPipes, syscall.SIGPIPE)
}

// BeforeBrokenPipe makes the program call cleanUp before a write to *stream ends it with SIGPIPE,
// which runs no deferred function. It replaces *stream only if that is the standard output or
// error, and is a pipe or socket.
func BeforeBrokenPipe(stream *io.Writer, cleanUp func()) (restore func()) {
	unchanged := func() {}
	standard, _ := (*stream).(*os.File)
	if standard != os.Stdout && standard != os.Stderr {
		return unchanged
	}
	if info, err := standard.Stat(); err != nil || info.Mode()&(fs.ModeNamedPipe|fs.ModeSocket) == 0 {
		return unchanged
	}
	fd, err := unix.FcntlInt(standard.Fd(), unix.F_DUPFD_CLOEXEC, syscall.Stderr+1)
	if err != nil {
		return unchanged
	}
	pipe := guardedPipe{standard, os.NewFile(uintptr(fd), standard.Name()), cleanUp}
	*stream = pipe
	return func() {
		*stream = standard
		_ = pipe.duplicate.Close() // it has no buffer
	}
}

// A guardedPipe writes to a duplicate of a standard stream, because Go ends a program only for a
// broken pipe on the descriptors 1 and 2.
type guardedPipe struct {
	standard, duplicate *os.File
	cleanUp             func()
}

// cleanUpLimit ends the wait for cleanUp, which may need a lock that the writer holds.
const cleanUpLimit = 2 * time.Second

func (p guardedPipe) Write(b []byte) (int, error) {
	n, err := p.duplicate.Write(b)
	if !errors.Is(err, syscall.EPIPE) || outlivesReader.Load() {
		return n, err
	}
	done := make(chan struct{})
	go func() {
		defer close(done)
		p.cleanUp()
	}()
	select {
	case <-done:
	case <-time.After(cleanUpLimit):
	}
	_, _ = p.standard.Write(b[n:]) // this ends the program
	return n, err
}
