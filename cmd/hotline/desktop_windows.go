package main

import (
	"os"

	"github.com/spf13/cobra"
	"golang.org/x/sys/windows"
)

func init() {
	// Cobra refuses to run when Explorer starts it. That suits a double click on the program, but
	// not a shortcut to one of its commands.
	if len(os.Args) > 1 {
		cobra.MousetrapHelpText = ""
	}
}

// openBrowser asks the desktop to show a file or an address. If that fails, the officer opens it by
// hand.
func openBrowser(place string) {
	if name, err := windows.UTF16PtrFromString(place); err == nil {
		// The call may wait for the officer to choose a program, and can't be cancelled.
		go windows.ShellExecute(0, nil, name, nil, nil, windows.SW_SHOWNORMAL)
	}
}
