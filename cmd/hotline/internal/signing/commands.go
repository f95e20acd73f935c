// Package signing holds the verbs with which an officer signs statements, and starts the two desks
// at which officers do so: watch and console.
//
// Most kinds of statement have no file here. form.go makes a verb of each form.Form (adopt,
// assess, inquire, reply, send and others), and form_prompt.go asks for what its flags leave open.
// Before a signature, attack.go asks who attacks whom, observations.go reads pasted traffic, and
// review.go shows the cautions.
package signing

import (
	"github.com/spf13/cobra"

	"example.org/hotline/cmd/hotline/internal/cli"
)

// Commands returns the verbs of this package.
func Commands(a *cli.App) []*cobra.Command {
	return append(newFormCmds(a), newWarnCmd(a), newDetectCmd(a), newTriageCmd(a), newReleaseCmd(a),
		newWithdrawCmd(a), newAckCmd(a), newRetryCmd(a), newPictureCmd(a), newDrillCmd(a), newWatchCmd(a),
		newConsoleCmd(a), newLockCmd(a))
}
