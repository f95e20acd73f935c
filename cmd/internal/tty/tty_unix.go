//go:build !windows

package tty

import "os"

const keyboardName, screenName = "/dev/tty", "/dev/tty"

func enableEscapes(*os.File) bool { return true }

// ReadKeys reads what was typed on a keyboard in raw mode.
func ReadKeys(keyboard *os.File, b []byte) (int, error) { return keyboard.Read(b) }

// KeepRunning does nothing: only on Windows does a click stop a terminal.
func KeepRunning() (restore func()) { return func() {} }
