package main

import (
	"errors"
	"strings"

	"github.com/spf13/cobra"

	"example.org/hotline/ops/officer"
)

// Exit codes of the program.
const (
	exitOK          = 0
	exitRefused     = 1
	exitUsage       = 2
	exitUnreachable = 3
	exitUnknown     = 4
	exitInterrupted = 130 // as a shell reports a program that an interrupt ended
)

var exitCodes = map[officer.Effect]int{officer.Refused: exitRefused, officer.Invalid: exitUsage,
	officer.Unreachable: exitUnreachable, officer.Unknown: exitUnknown}

// failureOf returns the failure of a command and the exit code. The flag of a wrong answer is
// named, and the help text of the command.
func failureOf(cmd *cobra.Command, err error) (*officer.Failure, int) {
	f := *officer.ExplainFile(err)
	if text := err.Error(); strings.HasPrefix(text, "unknown command") || strings.HasPrefix(text, "required flag") {
		// errors of cobra have no type
		f = officer.Failure{Effect: officer.Invalid, Code: officer.CodeUsage, Text: text}
	}
	if f.Effect == officer.Invalid && f.Next == "" {
		f.Next = "see " + cmd.CommandPath() + " --help"
	}
	if f.Field != "" {
		f.Text = "--" + f.Field + ": " + f.Text
	}
	return &f, exitCodes[f.Effect]
}

// usage returns the failure of a command line that cannot be understood.
func usage(format string, args ...any) error { return officer.Wrong("", format, args...) }

// inFile names the file, if any, of a refused body.
func inFile(path string, err error) error {
	var f *officer.Failure
	if path == "" || !errors.As(err, &f) || f.Field != "" {
		return err
	}
	named := *f
	named.Text = path + ": " + f.Text
	return &named
}
