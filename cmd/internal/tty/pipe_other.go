//go:build !unix

package tty

import "io"

// OutliveReader does nothing: only on Unix does a broken pipe end a program.
func OutliveReader() {}

// BeforeBrokenPipe does nothing, for the same reason.
func BeforeBrokenPipe(*io.Writer, func()) (restore func()) { return func() {} }
