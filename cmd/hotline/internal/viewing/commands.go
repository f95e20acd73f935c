// Package viewing holds the verbs with which an officer reads the log, and the verb for internal
// notes. None of them sends anything to another party.
//
// The options of show have files of their own: format.go for other tools, disclose.go and
// withhold.go for a reader without a key, and report.go for a director. sent.go prints the result
// of any verb that has sent a statement.
package viewing

import (
	"github.com/spf13/cobra"

	"example.org/hotline/cmd/hotline/internal/cli"
)

// Commands returns the verbs of this package.
func Commands(a *cli.App) []*cobra.Command {
	return []*cobra.Command{newStatusCmd(a), newInboxCmd(a), newShowCmd(a), newSearchCmd(a), newFileCmd(a),
		newNoteCmd(a), newFiguresCmd(a), newCodebookCmd(a)}
}
