// Package rootkey holds the verbs that make keys, and those that draft, sign, check and import the
// documents of root keys: the convention and the directories. Most of them work offline.
//
// setup.go leads a party through its first ceremony. Later changes are guided jobs (job.go): of
// officers in officer_jobs.go, of nodes in node.go, of keys in rotate.go, and after a total loss in
// recover.go. The verb key is in keyfile.go. node_list.go and officer_list.go ask a running group
// what has come of those jobs.
//
// convention.go and directory.go draft and sign one document each. document_file.go shows and
// verifies a convention's file, and documents.go lists what a desk holds.
package rootkey

import (
	"github.com/spf13/cobra"

	"example.org/hotline/cmd/hotline/internal/cli"
)

// Commands returns the verbs of this package.
func Commands(a *cli.App) []*cobra.Command {
	return []*cobra.Command{newSetupCmd(a), newPartyCmd(a), newOfficerCmd(a), newNodeCmd(a), newKeyCmd(a),
		newConventionCmd(a), newDirectoryCmd(a), newDocumentsCmd(a), newRecoverCmd(a)}
}
