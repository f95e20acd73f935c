// Package tty hides how the terminals of Unix and the consoles of Windows differ. Start at
// [OpenKeyboard] and [OpenScreen].
package tty

import (
	"io"
	"os"

	"golang.org/x/term"
)

// TakesEscapes reports whether w is a terminal that obeys escape sequences. A console of Windows
// does so only when asked, which this function does.
func TakesEscapes(w io.Writer) bool {
	f, ok := w.(*os.File)
	return ok && term.IsTerminal(int(f.Fd())) && enableEscapes(f)
}

// TakesColour reports whether to write to w in colour.
func TakesColour(w io.Writer) bool { return os.Getenv("NO_COLOR") == "" && TakesEscapes(w) }

// OpenKeyboard opens the input of the terminal that started the program, whatever the standard
// input is.
func OpenKeyboard() (*os.File, error) { return os.OpenFile(keyboardName, os.O_RDWR, 0) }

// OpenScreen opens the output of that terminal.
func OpenScreen() (*os.File, error) { return os.OpenFile(screenName, os.O_RDWR, 0) }
