package released

import (
	"slices"
	"testing"

	"github.com/spf13/cobra"
)

func exampleProgram() (root, send *cobra.Command) {
	root = &cobra.Command{Use: "tool"}
	send = &cobra.Command{Use: "send", Aliases: []string{"post"}, Run: func(*cobra.Command, []string) {}}
	send.Flags().StringP("label", "l", "AMBER", "the `LABEL`")
	send.Flags().Bool("yes", false, "")
	root.AddCommand(send)
	return root, send
}

// Promise: each way to break a command line is found, and a hidden forward is no break.
func TestLostVerbsAndFlagsAreFound(t *testing.T) {
	root, _ := exampleProgram()
	listed := describeVerb(root)
	for name, c := range map[string]struct {
		change func(send *cobra.Command)
		breaks bool
	}{
		"hidden":    {func(send *cobra.Command) { send.Hidden = true }, false},
		"renamed":   {func(send *cobra.Command) { send.Use, send.Aliases = "post", []string{"send"} }, false},
		"verb":      {func(send *cobra.Command) { send.Parent().RemoveCommand(send) }, true},
		"alias":     {func(send *cobra.Command) { send.Aliases = nil }, true},
		"flag":      {func(send *cobra.Command) { send.ResetFlags() }, true},
		"shorthand": {func(send *cobra.Command) { send.Flag("label").Shorthand = "" }, true},
		"type":      {func(send *cobra.Command) { send.Flag("yes").Value = send.Flag("label").Value }, true},
		"default":   {func(send *cobra.Command) { send.Flag("label").DefValue = "GREEN" }, true},
	} {
		root, send := exampleProgram()
		c.change(send)
		isBroken := func(line string) bool { return checkFlagLine(root, line) != nil }
		if slices.ContainsFunc(listed, isBroken) != c.breaks {
			t.Errorf("%s: a break is found: %v", name, !c.breaks)
		}
	}
}
