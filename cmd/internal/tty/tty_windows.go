package tty

import (
	"errors"
	"io"
	"os"

	"golang.org/x/sys/windows"
)

const keyboardName, screenName = "CONIN$", "CONOUT$"

func enableEscapes(f *os.File) bool {
	var mode uint32
	h := windows.Handle(f.Fd())
	return windows.GetConsoleMode(h, &mode) == nil && windows.SetConsoleMode(h,
		mode|windows.ENABLE_PROCESSED_OUTPUT|windows.ENABLE_VIRTUAL_TERMINAL_PROCESSING) == nil
}

// ReadKeys reads what was typed on a keyboard in raw mode. Package os reports Ctrl-Z as the end of
// the input, but here it is a key like any other.
func ReadKeys(keyboard *os.File, b []byte) (int, error) {
	n, err := keyboard.Read(b)
	if errors.Is(err, io.EOF) {
		return copy(b, "\x1a"), nil
	}
	return n, err
}

// KeepRunning turns off the console's Quick Edit, with which one click into the window blocks all
// output, the bell too, until a key is pressed. Without a console it does nothing.
func KeepRunning() (restore func()) {
	keyboard, err := OpenKeyboard()
	if err != nil {
		return func() {}
	}
	var mode uint32
	h := windows.Handle(keyboard.Fd())
	if windows.GetConsoleMode(h, &mode) != nil {
		return func() { _ = keyboard.Close() }
	}
	// A console that refuses these modes has no Quick Edit. With mouse input on, Windows Terminal
	// would stop selecting text.
	const mouse = windows.ENABLE_QUICK_EDIT_MODE | windows.ENABLE_MOUSE_INPUT
	_ = windows.SetConsoleMode(h, mode&^mouse|windows.ENABLE_EXTENDED_FLAGS)
	return func() {
		_ = windows.SetConsoleMode(h, mode)
		_ = keyboard.Close()
	}
}
