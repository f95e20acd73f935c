package main

import (
	"errors"
	"strings"

	"github.com/spf13/cobra"

	"example.org/hotline/hotline/schema"
	"example.org/hotline/ops/officer"
)

const (
	exitOK          = 0
	exitRefused     = 1
	exitUsage       = 2
	exitUnreachable = 3
	exitUnknown     = 4
	exitInterrupted = 130 // 128 + SIGINT, as shells report it
)

var exitCodes = map[officer.Effect]int{officer.Refused: exitRefused, officer.Invalid: exitUsage,
	officer.Unreachable: exitUnreachable, officer.Unknown: exitUnknown}

// classifyFailure maps a command's error to a Failure and an exit code. For a usage error, it names
// the offending flag and points to the command's help.
func classifyFailure(cmd *cobra.Command, err error) (*officer.Failure, int) {
	f := *officer.ExplainFile(err)
	if text := err.Error(); strings.HasPrefix(text, "unknown command") || strings.HasPrefix(text, "required flag") {
		// cobra's usage errors have no type of their own
		f = officer.Failure{Effect: officer.Invalid, Code: officer.CodeUsage, Text: text}
	}
	if f.Effect == officer.Invalid && f.Next == "" {
		f.Next = "see " + cmd.CommandPath() + " --help"
	}
	if isRequestOutcomeField(f.Field) {
		f.Field = schema.Outcome // The --outcome-REQUEST flags are hidden, so name the documented one.
	}
	if f.Field == schema.Observation && cmd.Flags().Changed(trafficFileFlag) {
		f.Field = trafficFileFlag
	}
	if f.Field != "" {
		f.Text = "--" + f.Field + ": " + f.Text
	}
	return &f, exitCodes[f.Effect]
}

// newUsageError returns an error that makes the program exit with code 2.
func newUsageError(format string, args ...any) error { return officer.Wrong("", format, args...) }

// addFileToError adds the file name, if there is one, to an error about a statement's body.
func addFileToError(path string, err error) error {
	var f *officer.Failure
	if path == "" || !errors.As(err, &f) || f.Field != "" {
		return err
	}
	named := *f
	named.Text = path + ": " + f.Text
	return &named
}
