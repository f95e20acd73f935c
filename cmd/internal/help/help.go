// Package help lays out a program's help. Start at [Arrange], which orders its first page, so that
// a newcomer meets the daily commands first. [WriteManPages] writes the man pages, and [DidYouMean]
// answers a mistyped word.
package help

import (
	"fmt"
	"io"
	"slices"

	"github.com/spf13/cobra"
)

// Section is a heading with the names of its commands, the most used first.
type Section struct {
	Title    string
	Commands []string
}

// Unlisted heads the commands that no section names.
const Unlisted = "Other commands"

// Arrange makes root's help list its commands in sections. The help of subcommands stays as it is.
//
// Cobra's own groups would sort each section by name, and its templates make the linker keep every
// exported method.
func Arrange(root *cobra.Command, sections ...Section) {
	setUsage(root, func(w io.Writer) {
		writeCommands(w, root, sections, true)
		writeFlags(w, root)
	})
}

// ArrangeBriefly is like Arrange for a program with many commands. Its help lists only the daily
// sections. The topic "commands" lists those and the rare ones.
func ArrangeBriefly(root *cobra.Command, daily, rare []Section) {
	hint := fmt.Sprintf("\"%s help commands\" lists all commands by role.", root.Name())
	all := Topic("commands", "All commands, also those for setting up", hint)
	all.SetHelpFunc(func(c *cobra.Command, _ []string) {
		writeCommands(c.OutOrStdout(), root, slices.Concat(daily, rare), true)
	})
	root.AddCommand(all)
	setUsage(root, func(w io.Writer) {
		writeCommands(w, root, daily, false)
		writeFlags(w, root)
		fmt.Fprintln(w, hint)
	})
}

// setUsage replaces the usage text of root alone.
func setUsage(root *cobra.Command, write func(io.Writer)) {
	usual := root.UsageFunc()
	root.SetUsageFunc(func(c *cobra.Command) error {
		if c != root {
			return usual(c)
		}
		write(c.OutOrStderr())
		return nil
	})
}

// Topic returns a page that "help NAME" prints.
func Topic(name, summary, text string) *cobra.Command {
	return &cobra.Command{Use: name, Short: summary, Long: text}
}

// writeCommands lists the sections and the topics. With unlisted, it also lists the commands that
// no section names.
func writeCommands(w io.Writer, root *cobra.Command, sections []Section, unlisted bool) {
	var rest, topics []*cobra.Command
	width := 0
	for _, c := range root.Commands() {
		switch {
		case c.IsAvailableCommand():
			rest = append(rest, c)
		case c.IsAdditionalHelpTopicCommand():
			topics = append(topics, c)
		default:
			continue
		}
		width = max(width, len(c.Name()))
	}
	list := func(title string, commands []*cobra.Command) {
		if len(commands) > 0 {
			fmt.Fprintf(w, "\n%s:\n", title)
		}
		for _, c := range commands {
			fmt.Fprintf(w, "  %-*s  %s\n", width, c.Name(), c.Short)
		}
	}

	fmt.Fprintf(w, "Usage: %s [command]\n", root.Name())
	for _, s := range sections {
		var commands []*cobra.Command
		for _, name := range s.Commands {
			if i := slices.IndexFunc(rest, func(c *cobra.Command) bool { return c.Name() == name }); i >= 0 {
				commands = append(commands, rest[i])
				rest = slices.Delete(rest, i, i+1)
			}
		}
		list(s.Title, commands)
	}
	if unlisted {
		list(Unlisted, rest)
	}
	list("Help topics", topics)
}

func writeFlags(w io.Writer, root *cobra.Command) {
	fmt.Fprintf(w, "\nFlags:\n%s\n\"%s help NAME\" explains a command or a topic.\n",
		root.LocalFlags().FlagUsages(), root.Name())
}

// CompleteFlags has the shell complete the flags with these names, in cmd and the commands below.
func CompleteFlags(cmd *cobra.Command, wordsByFlag map[string][]string) {
	for name, words := range wordsByFlag {
		// This fails only for a command without that flag.
		_ = cmd.RegisterFlagCompletionFunc(name, cobra.FixedCompletions(words, cobra.ShellCompDirectiveNoFileComp))
	}
	for _, child := range cmd.Commands() {
		CompleteFlags(child, wordsByFlag)
	}
}
