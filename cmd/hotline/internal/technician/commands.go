// Package technician holds the verbs that keep a party's service running:
//
//   - checks: ready, line
//   - whom to wake or call, and whose addresses are whose: ladder, contacts, networks, resend
//   - for a dead line: card, envelope
//   - copies of the log: backup, export, proof
//   - for other programs: events, bridge
//
// Start at [Commands]. Most verbs have a file of their name.
package technician

import (
	"github.com/spf13/cobra"

	"example.org/hotline/cmd/hotline/internal/cli"
)

// Commands returns the verbs of this package.
func Commands(a *cli.App) []*cobra.Command {
	return []*cobra.Command{newReadyCmd(a), newLineCmd(a), newLadderCmd(a), newContactsCmd(a), newNetworksCmd(a),
		newResendCmd(a), newCardCmd(a), newEnvelopeCmd(a), newBackupCmd(a), newExportCmd(a), newProofCmd(a),
		newEventsCmd(a), newBridgeCmd(a)}
}
