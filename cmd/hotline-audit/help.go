package main

import (
	"github.com/spf13/cobra"

	"example.org/hotline/cmd/internal/help"
)

const introduction = `hotline-audit checks the signatures of exported logs, makes every decision again,
and compares the parties' logs. It attributes nothing, and makes no legal determination.`

// addHelp orders root's commands by an auditor's tasks.
func addHelp(root *cobra.Command) {
	help.Arrange(root, []help.Section{
		{Title: "An audit", Commands: []string{"report", "replay", "verdicts", "cross", "question"}},
		{Title: "For outsiders", Commands: []string{"dossier", "review", "stats"}},
		{Title: "Single proofs", Commands: []string{"inclusion", "proof"}},
		{Title: "For programs", Commands: []string{"json", "csv", "version", "completion", "man"}},
	}...)
	root.AddCommand(help.Topic("exit-codes", "what the exit codes mean", exitCodes+"\n"+exitCodeOfCheck))
}
