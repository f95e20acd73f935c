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
			"runs goes on ringing, and its next signature asks for the passphrase, or for the PIN of a token.\n\n" + deskIsNotLocked,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			a.NameOtherConventions(cmd)
			open, err := officer.Lock(a.Home)
			if err != nil {
				return err
			}
			return a.PrintJSONOrTextf(map[string]bool{"was_open": open}, "%s\n%s\n", lockResult(a.Home), deskIsNotLocked)
		},
	}
}

// lockResult says whether the next signature in a terminal will need a typed secret.
func lockResult(home string) string {
	settings, _, _ := officer.Load(home) // a fault in the documents does not matter here
	switch {
	case settings == nil:
		return "the settings in " + view.OneLine(home) + " cannot be read. If your key is in another folder, name that with --home."
	case settings.Passphrase != "prompt":
		return "commands can still sign, because profile.toml says where they read the passphrase or PIN."
	}
	return "the key is locked for commands in a terminal"
}
