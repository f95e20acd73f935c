package main

import (
	"strings"

	"github.com/spf13/cobra"

	"example.org/hotline/cmd/hotline/internal/signing"
	"example.org/hotline/hotline/schema"
	"example.org/hotline/ops/officer/fault"
)

// The exit codes, beside cli.ExitInterrupted.
const (
	exitOK          = 0
	exitRefused     = 1
	exitUsage       = 2
	exitUnreachable = 3
	exitUnknown     = 4
)

var exitCodes = map[fault.Effect]int{fault.Refused: exitRefused, fault.Invalid: exitUsage,
	fault.Unreachable: exitUnreachable, fault.Unknown: exitUnknown}

// classifyFailure maps a command's error to a Failure and an exit code. For a usage error, it names
// the offending flag and points to the command's help.
func classifyFailure(cmd *cobra.Command, err error) (*fault.Failure, int) {
	f := *fault.ExplainFile(err)
	if text := err.Error(); strings.HasPrefix(text, "unknown command") || strings.HasPrefix(text, "required flag") {
		// cobra's usage errors have no type of their own
		f = fault.Failure{Effect: fault.Invalid, Code: fault.CodeUsage, Text: text}
	}
	if f.Effect == fault.Invalid && f.Next == "" {
		f.Next = "see " + cmd.CommandPath() + " --help"
	}
	if signing.IsRequestOutcomeField(f.Field) {
		f.Field = schema.Outcome // A single request has no flag.
	}
	if f.Field == schema.Observation && cmd.Flags().Changed(signing.TrafficFileFlag) {
		f.Field = signing.TrafficFileFlag
	}
	if f.Field != "" {
		f.Text = "--" + f.Field + ": " + f.Text
	}
	return &f, exitCodes[f.Effect]
}
