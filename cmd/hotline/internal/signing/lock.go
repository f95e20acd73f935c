package signing

import (
	"github.com/spf13/cobra"

	"example.org/hotline/cmd/hotline/internal/cli"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/officer/view"
)

// deskIsNotLocked is needed because a console holds the key itself, and not in the agent.
const deskIsNotLocked = "This does not lock a desk in the browser: choose Lock signing there."

// newLockCmd returns the command that ends the sitting of the unlocked key.
func newLockCmd(a *cli.App) *cobra.Command {
	return &cobra.Command{
		Use:   "lock",
		Short: "Lock your key: the next command asks for the passphrase again",
		Long: "A typed passphrase opens the key for one sitting: 12 hours, or the time of sitting in profile.toml. lock ends the sitting. A hotline watch that\n" +
			"runs goes on ringing, and its next signature asks for the passphrase, or for the PIN of a token.\n\n" +
			"With a token, or with sitting = \"0s\", a watch never locks by itself: run lock when you leave.\n" +
			"A command that reads its passphrase or PIN from a file is never locked.\n" + deskIsNotLocked + "\n\n" +
			"With --json, locked is false if the settings cannot be read, or if they name such a file. The exit code is 0 even then.",
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			a.NameOtherConventions(cmd)
			open, err := officer.Lock(a.Home)
			if err != nil {
				return err
			}
			locked, text := lockResult(a.Home)
			return a.PrintJSONOrTextf(map[string]bool{"was_open": open, "locked": locked}, "%s\n%s\n", text, deskIsNotLocked)
		},
	}
}

// lockResult reports whether the next signature in a terminal will need a typed secret.
func lockResult(home string) (locked bool, text string) {
	settings, _, _ := officer.Load(home) // a fault in the documents does not matter here
	switch {
	case settings == nil:
		return false, "your key may still be UNLOCKED: the settings in " + view.OneLine(home) + " cannot be read.\n" +
			"Run hotline --home FOLDER lock, with the folder that your watch uses."
	case settings.Passphrase != "prompt":
		return false, "commands can still sign, because profile.toml says where they read the passphrase or PIN."
	}
	return true, "the key is locked for commands in a terminal that use the folder " + view.OneLine(home) + ".\n" +
		"If your watch uses a copy of that folder, lock the copy too, with --home."
}
