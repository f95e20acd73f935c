//go:build !unix

package tty

// OutliveReader does nothing: only on Unix does a broken pipe end a program.
func OutliveReader() {}
