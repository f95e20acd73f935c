package main

import (
	"github.com/spf13/cobra"

	"example.org/hotline/cmd/hotline/internal/cli"
	"example.org/hotline/cmd/internal/help"
)

// newManCmd returns the command that generates the man pages.
func newManCmd(a *cli.App) *cobra.Command {
	return &cobra.Command{
		Use:   "man DIR",
		Short: "Write the man pages of all commands into a directory",
		Args:  cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			dir := args[0]
			if err := help.WriteManPages(cmd.Root(), "1", dir); err != nil {
				return err
			}
			return a.PrintJSONOrTextf(map[string]string{"dir": dir}, "man pages are in %s\n", dir)
		},
	}
}
