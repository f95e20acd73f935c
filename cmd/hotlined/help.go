package main

import (
	"github.com/spf13/cobra"

	"example.org/hotline/cmd/internal/help"
)

// addHelp orders root's commands by how often a technician needs them.
func addHelp(root *cobra.Command) {
	help.Arrange(root, []help.Section{
		{Title: "Each day", Commands: []string{"ready", "backup"}},
		{Title: "After a change", Commands: []string{"check", "test-page", "reload", "import", "keys"}},
		{Title: "Starting a node", Commands: []string{"run", "found"}},
		{Title: "After a loss", Commands: []string{"recover", "restore"}},
		{Title: "The program", Commands: []string{"version", "completion", "man"}},
	}...)
	root.AddCommand(help.Topic("exit-codes", "what the exit codes mean", exitCodesHelp))
}

const exitCodesHelp = `The exit codes of hotlined are:

    0  done, or stopped as asked
    1  the node had to stop, and its log says why; or the party is not ready; or a reload is not complete
    2  the command line, configuration, documents or keys are not fit to start with`
