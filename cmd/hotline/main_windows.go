package main

import (
	"os"

	"github.com/spf13/cobra"
)

func init() {
	// Cobra refuses to run when Explorer starts it. That suits a double click on the program, but
	// not a shortcut to one of its commands.
	if len(os.Args) > 1 {
		cobra.MousetrapHelpText = ""
	}
}
