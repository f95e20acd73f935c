//go:build unix

package tty

import (
	"os"
	"os/signal"
	"syscall"
)

// brokenPipes is never read: package signal drops what does not fit.
var brokenPipes = make(chan os.Signal, 1)

// OutliveReader keeps the program running when the reader of its standard output or error ends.
// Writes then fail with an error. It catches SIGPIPE instead of ignoring it, because child programs
// would inherit an ignored signal, and their pipelines might never end.
func OutliveReader() { signal.Notify(brokenPipes, syscall.SIGPIPE) }
